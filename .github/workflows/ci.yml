name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  everything:
    name: Everything (Linux)
    runs-on: ubuntu-latest
    timeout-minutes: 90
    env:
      # The runner has it; Ubuntu's own package of Chromium is a snap.
      CHROMIUM: google-chrome
    steps:
      - uses: actions/checkout@v4
        with:
          # The tests of releases read their files from the history.
          fetch-depth: 0
      - run: .ci/run

  oldest:
    name: The oldest Rust (Linux)
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - name: Install the version that Cargo.toml names
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --no-self-update
          echo "RUSTUP_TOOLCHAIN=$version" >>"$GITHUB_ENV"
      - run: .ci/oldest-rust --all
      - run: cargo test

  readers:
    name: What readers use (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: cargo test --package formats --package simulator --package course
      - run: cargo test --package checker --test built_once --test line_breaks
      - name: The first exercise is graded
        shell: bash
        # Its stub fails, with status 1. Any other status is a fault of the checker.
        run: |
          status=0
          cargo checker run request-reply || status=$?
          [ $status = 1 ]
