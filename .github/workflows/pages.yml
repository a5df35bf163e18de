name: Pages

# To turn this on, choose "GitHub Actions" as the source under Settings, Pages.
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      # All links of the site are relative, so it works below the repository's path. Only previews need its address.
      - run: make site
        env:
          QUORUMSCOPE_SITE: ${{ vars.QUORUMSCOPE_SITE }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist/site

  # The tools of the build never get these permissions.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - id: publish
        uses: actions/deploy-pages@v5
