# Attaches the package that docs/installing.md explains to a release.
# Forks and copies get this file, but not the repository's variables, so it does nothing there: see docs/testing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  package:
    if: vars.FAULTLINE_CI == 'true'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Install the course, solve an exercise, and update
        run: cargo xtask try-installer
      - name: Attach the package to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          package=$(cargo xtask package)
          # The tag may have been made together with its release.
          gh release view "$GITHUB_REF_NAME" >/dev/null || gh release create "$GITHUB_REF_NAME" --generate-notes
          gh release upload "$GITHUB_REF_NAME" "$package" --clobber
