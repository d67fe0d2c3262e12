# Grades a class on GitHub Actions. Copy this file to .github/workflows/grade.yml in a *private* repository with the course:
# logs and artifacts contain the points of every student.
#
# Settings > Secrets and variables > Actions:
#   secret COURSE_SECRET       the course's secret, from `openssl rand -hex 32`
#   secret SUBMISSIONS_TOKEN   a token that can read the repository with the submissions
#   variable SUBMISSIONS       that repository, as in my-school/submissions, with one folder or zip archive per student
name: grade
on: workflow_dispatch

permissions:
  contents: read

env:
  SHARDS: 5
  RUSTUP_TOOLCHAIN: 1.100.1

jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      # If one shard fails, the others continue. "Re-run failed jobs" starts it again.
      fail-fast: false
      matrix:
        # From 1 to SHARDS.
        shard: [1, 2, 3, 4, 5]
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.SUBMISSIONS }}
          token: ${{ secrets.SUBMISSIONS_TOKEN }}
          persist-credentials: false
          path: class
      # The results of an earlier attempt. A saved cache never changes, so each attempt has its own.
      - uses: actions/cache/restore@v5
        with:
          path: grades
          key: grades-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
          restore-keys: grades-${{ github.run_id }}-${{ matrix.shard }}-
      - name: Grade
        env:
          COURSE_SECRET: ${{ secrets.COURSE_SECRET }}
          SHARD: ${{ matrix.shard }}
        run: |
          (umask 077; printf %s "$COURSE_SECRET" >"$RUNNER_TEMP/secret")
          unset COURSE_SECRET
          cargo checker grade class/* --course-secret "$RUNNER_TEMP/secret" \
            --shard "$SHARD/$SHARDS" --out "grades/shard-$SHARD"
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: grades
          key: grades-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: grades/shard-${{ matrix.shard }}
          overwrite: true

  merge:
    needs: shard
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      # Each artifact becomes a folder with the same name.
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: grades
      - name: Merge
        env:
          COURSE_SECRET: ${{ secrets.COURSE_SECRET }}
        run: |
          (umask 077; printf %s "$COURSE_SECRET" >"$RUNNER_TEMP/secret")
          unset COURSE_SECRET
          cargo checker grade merge grades/shard-* --course-secret "$RUNNER_TEMP/secret" --out grades
      # The reports explain a merge that ends with exit code 5.
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: grades
          path: grades
          overwrite: true
