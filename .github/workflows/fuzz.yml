name: Fuzz

on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Each run has new seeds. The log has a command that repeats each failure.
  fuzz:
    name: make fuzz
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: make fuzz SECONDS=1800
