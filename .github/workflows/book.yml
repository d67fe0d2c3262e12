# This does nothing until you set the variable FAULTLINE_PAGES and enable Pages: see "On GitHub" in docs/testing.md.
name: Book

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

# A newer push waits, so that a deployment is never interrupted.
concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  publish:
    if: vars.FAULTLINE_PAGES == 'true'
    runs-on: ubuntu-latest
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - id: pages
        uses: actions/configure-pages@v6
      - run: cargo install mdbook --version 0.5.4 --locked
      - run: mdbook build book --dest-dir "$RUNNER_TEMP/book"
        env:
          # Preview images need the full address, and so do the styles of the page for a missing address.
          MDBOOK_OUTPUT__HTML__SITE_URL: ${{ steps.pages.outputs.base_url }}/
          MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/book
      - id: deployment
        uses: actions/deploy-pages@v5
