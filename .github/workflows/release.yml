name: Release tests

on:
  workflow_dispatch:
    inputs:
      jobs:
        description: Which jobs to run, with spaces between them. Leave it empty for all.

permissions:
  contents: read

jobs:
  list:
    name: Choose the jobs
    runs-on: ubuntu-latest
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: >
          python3 -c 'import json, sys; from tests.release.jobs import JOBS;
          print("jobs=" + json.dumps(sys.argv[1].split() or list(JOBS)))' "$JOBS" >> "$GITHUB_OUTPUT"
        env:
          JOBS: ${{ inputs.jobs }}

  # Each job has its own runner, so they all run at the same time.
  # As root, the jobs install the programs that they need. A runner is thrown away afterward.
  test-release:
    name: ${{ matrix.job }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      # One test sets up a Debian machine, and clones this checkout into it.
      - run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo make test-release JOBS="$JOBS"
        env:
          JOBS: ${{ matrix.job }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.job }}
          path: dist/test-release
