"""The runner reports what fuzzers find, whatever they do."""

import re
import subprocess
import sys

import psutil
import pytest

from tests.support import ROOT


def search(arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "tests.fuzz.planted", *arguments.split()]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


def row_of(name: str, output: str) -> str:
    """Return a fuzzer's cases, failures, and result."""
    (row,) = re.findall(rf"^{name} +\d+ +(.*)", output, re.MULTILINE)
    return " ".join(row.split())


def test_it_goes_on_after_each_kind_of_trouble_and_leaves_no_process() -> None:
    ran = search("--seed 1 --cases 3")
    assert ran.returncode == 1
    assert row_of("fails", ran.stdout).startswith("3 2 FAILED")
    assert row_of("crashes", ran.stdout) == "3 1 FAILED with seed 1"
    assert row_of("hangs", ran.stdout) == "3 1 FAILED with seed 1"
    assert row_of("lacks", ran.stdout) == "0 0 NOT RUN, because there's no browser"
    assert "A planted problem\n.venv/bin/python -m tests.fuzz.planted fails --seed 3 --cases 1" in ran.stdout
    (sleeper,) = map(int, re.findall(r"Started (\d+)", ran.stdout))
    assert not psutil.pid_exists(sleeper) or psutil.Process(sleeper).status() == psutil.STATUS_ZOMBIE


@pytest.mark.slow
def test_a_search_without_failures_passes_when_the_time_is_up() -> None:
    ran = search("fails --seed 4 --seconds 1")
    assert (ran.returncode, row_of("fails", ran.stdout)[-4:]) == (0, "0 ok")
