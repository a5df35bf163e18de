name: Tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: make test (${{ matrix.os }}, Python ${{ matrix.python }})
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        # The oldest and the newest version in pyproject.toml.
        python: ["3.14", "3.15"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      # Once a week, find out whether the locks can be upgraded.
      - if: github.event_name == 'schedule'
        run: make lock PYTHON=python ARGS=--upgrade
      # With the slow tests. The deployment needs services, which only the job `ci` installs.
      - run: make test PYTHON=python ARGS="-m 'not release' --ignore tests/deployment/test_two_workers.py"

  # What the README tells a teacher to do, in the system's own shell.
  laptop:
    name: Install and serve (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: windows-latest, programs: .venv/Scripts }
          - { os: macos-15-intel, programs: .venv/bin }
          - { os: macos-latest, programs: .venv/bin }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      # Runners have compilers, but laptops don't.
      - run: python run.py --install build-site
        env:
          PIP_ONLY_BINARY: ":all:"
      - run: ${{ matrix.programs }}/python -P tests/deployment/smoke.py

  # As root, the tests install the services that they need. A runner is thrown away afterward.
  ci:
    name: .ci/run
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # This takes the version in .python-version.
      - uses: actions/setup-python@v6
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo env "PATH=$PATH" .ci/run

  audit:
    name: Known vulnerabilities
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - run: pipx run pip-audit --disable-pip --requirement requirements/test.txt
      - run: npm audit
