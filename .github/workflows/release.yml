name: Release tests

on:
  workflow_dispatch:
    inputs:
      jobs:
        description: Which jobs to run, with spaces between them. Leave it empty for all.

permissions:
  contents: read

jobs:
  # As root, the jobs install the programs that they need. A runner is thrown away afterward.
  test-release:
    name: make test-release
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      # One test sets up a Debian machine, and clones this checkout into it.
      - run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo make test-release JOBS="$JOBS"
        env:
          JOBS: ${{ inputs.jobs }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: dist/test-release
