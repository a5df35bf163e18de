"""The runner reports what fuzzers find, whatever they do."""

import re
import subprocess
import sys
import time
from collections import Counter
from math import inf

import psutil
import pytest

from tests.fuzz.runner import Fuzzer, FuzzerProgress
from tests.support import ROOT


def search(arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "tests.fuzz.planted", *arguments.split()]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


def row_of(name: str, output: str) -> str:
    """Return a fuzzer's cases, failures, and result."""
    (row,) = re.findall(rf"^{name} +\d+ +(.*)", output, re.MULTILINE)
    return " ".join(row.split())


def test_it_goes_on_after_a_failure_and_prints_each_kind_once_with_a_command_that_repeats_it() -> None:
    ran = search("fails crashes --seed 100 --cases 2")
    assert (ran.returncode, row_of("fails", ran.stdout)) == (1, "2 0 ok")
    assert row_of("crashes", ran.stdout).startswith("2 2 FAILED")

    ran = search("fails --seed 100 --cases 30")
    assert row_of("fails", ran.stdout).startswith("30 6 FAILED")
    assert (ran.stdout.count("ends in 3"), ran.stdout.count("Traceback")) == (1, 1)
    assert ran.stdout.count("fails failed again:\n.venv/bin/python -m tests.fuzz.planted fails --seed 1") == 3
    ((seed, arguments),) = re.findall(r"(\d+) ends in 3\n.venv/bin/python -m tests.fuzz.planted (.*)", ran.stdout)
    again = search(arguments)
    assert (again.returncode, row_of("fails", again.stdout)) == (1, f"1 1 FAILED with seed {seed}")


def test_a_fuzzer_that_cannot_run_is_no_pass() -> None:
    ran = search("passes lacks --cases 2")
    assert (ran.returncode, row_of("passes", ran.stdout)) == (1, "2 0 ok")
    assert row_of("lacks", ran.stdout) == "0 0 NOT RUN, because there's no browser"


def test_a_hang_is_a_failure_with_a_stack_and_leaves_no_process() -> None:
    ran = search("hangs --seed 0 --cases 3")
    assert (ran.returncode, row_of("hangs", ran.stdout)) == (1, "3 1 FAILED with seed 1")
    assert "The case hangs" in ran.stdout
    assert sys.platform == "win32" or re.search(r'planted.py", line \d+ in hangs', ran.stdout)
    (sleeper,) = map(int, re.findall(r"Started (\d+)", ran.stdout))
    assert not psutil.pid_exists(sleeper) or psutil.Process(sleeper).status() == psutil.STATUS_ZOMBIE


@pytest.mark.slow
def test_it_ends_when_the_time_is_up() -> None:
    began_s = time.monotonic()
    ran = search("passes --seconds 2")
    assert 1.9 < time.monotonic() - began_s < 20
    assert (ran.returncode, row_of("passes", ran.stdout)[-4:]) == (0, "0 ok")


@pytest.mark.slow
def test_a_case_that_hangs_when_the_time_is_up_is_still_a_failure() -> None:
    ran = search("hangs --seed 1 --seconds 1")
    assert ran.returncode == 1
    assert row_of("hangs", ran.stdout).endswith("1 FAILED with seed 1")


@pytest.mark.slow
def test_fixed_cases_do_not_depend_on_the_machine_or_on_timing() -> None:
    ran = search("--seed 10 --seconds 1 --fixed")
    assert row_of("passes", ran.stdout) == "49 0 ok"
    assert "crashes" not in ran.stdout


def test_an_unknown_fuzzer_is_an_error() -> None:
    ran = search("pases")
    assert ran.returncode == 2
    assert "there's no fuzzer pases. Choose from: passes, " in ran.stderr


def test_each_fuzzer_gets_its_share_of_the_time_however_long_its_cases_take() -> None:
    fuzzers = Fuzzer("quick", "", share=1, usual_s=0.1), Fuzzer("slow", "", share=3, usual_s=10)
    progress = [FuzzerProgress(fuzzer, inf) for fuzzer in fuzzers]
    turns = Counter[str]()
    while sum(each.spent_s for each in progress) < 400:
        chosen = min(progress, key=FuzzerProgress.due)
        chosen.spent_s += chosen.fuzzer.usual_s
        turns[chosen.fuzzer.name] += 1
    assert turns == {"quick": pytest.approx(1000, abs=35), "slow": 30}
