"""The runner goes on after a failure, and only calls a job passed if all of its tests have run."""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import psutil
import pytest

from tests.release.__main__ import main
from tests.release.jobs import JOBS, Job
from tests.release.runner import run_jobs
from tests.support import ROOT

TESTS = """
import os, signal, pytest
def test_good(): print("Its figures")
def test_bad(): assert 1 == 2
def test_missing(): pytest.skip("there's no wine")
def test_crash(): os._exit(0)
def test_ctrl_c():
    print(f"Process {os.getpid()}")
    os.kill(os.getppid(), signal.SIGINT)
    signal.pause()
"""


def job(names: str) -> Job:
    """Return a job with the tests in TESTS that ``-k`` finds."""
    return Job("", is_serial=True, selection=("--disable-plugin-autoload", "--assert", "plain", "-k", names))


@pytest.fixture
def logs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    (tmp_path / "test_some.py").write_text(TESTS)
    monkeypatch.chdir(tmp_path)
    # A shell's background commands ignore Ctrl+C.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield tmp_path / "logs"
    signal.signal(signal.SIGINT, before)


def rows(output: str) -> list[str]:
    """Return the table's rows, without the header and the times."""
    _, table, _ = output.split("\n\n")
    return [" ".join(word for word in row.split() if ":" not in word) for row in table.splitlines()[1:]]


def test_it_goes_on_after_a_failure_and_says_what_did_not_run(logs: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert not run_jobs({"bad": job("bad or good"), "wine": job("missing"), "good": job("good")}, logs)
    assert rows(capsys.readouterr().out) == [
        "bad FAILED 1 1 0",
        "wine NOT RUN 0 0 1 1 skipped, because there's no wine",
        "good passed 1 0 0",
    ]
    assert "assert 1 == 2" in (logs / "bad.log").read_text()
    assert "Its figures" in (logs / "good.log").read_text()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("tried", "row"),
    [
        (job("missing"), "NOT RUN 0 0 1 1 skipped, because there's no wine"),
        (job("good or missing"), "INCOMPLETE 1 0 1 1 skipped, because there's no wine"),
        (job("nothing"), "FAILED 0 0 0 it selects no test"),
        (job("crash"), "FAILED 0 0 0 pytest ended with status 0"),
        (job("good")._replace(prepare=("-c", "1/0")), "FAILED 0 0 0 `python -c 1/0` failed"),
    ],
)
def test_a_job_does_not_pass_without_all_of_its_tests(
    logs: Path, capsys: pytest.CaptureFixture[str], tried: Job, row: str
) -> None:
    # An earlier run's report must not count.
    assert run_jobs({"job": job("good")}, logs)
    capsys.readouterr()
    assert not run_jobs({"job": tried}, logs)
    assert rows(capsys.readouterr().out) == [f"job {row}"]


@pytest.mark.slow
def test_ctrl_c_stops_the_job_and_still_gives_the_table(logs: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert not run_jobs({"first": job("good"), "second": job("bad or ctrl_c"), "third": job("good")}, logs)
    assert rows(capsys.readouterr().out) == [
        "first passed 1 0 0",
        "second STOPPED 0 1 0",
        "third NOT RUN 0 0 0 you stopped the run before it",
    ]
    process_id = (logs / "second.log").read_text().partition("Process ")[2].split()[0]
    assert not psutil.pid_exists(int(process_id))


def test_jobs_are_listed_and_an_unknown_one_is_refused(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys, "argv", ["release", "--list"])
    assert main()
    assert [line.split()[0] for line in capsys.readouterr().out.splitlines()] == list(JOBS)
    monkeypatch.setattr(sys, "argv", ["release", "wine", "beer"])
    with pytest.raises(SystemExit, match="2"):
        main()
    assert "there's no job beer. Choose from: translations pictures" in capsys.readouterr().err


MARKED = """
import pytest
pytestmark = pytest.mark.release("lab")
def test_in_the_job_of_its_file(): pass
@pytest.mark.release({job})
def test_in_its_own_job(): pass
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("marked", "status", "line"),
    [
        ('"wine"', 0, "1 passed, 1 deselected"),
        ('"beer"', 2, "test_in_its_own_job: release(...) needs the name of one job in tests/release/jobs.py"),
        ("", 2, "test_in_its_own_job: release(...) needs the name of one job in tests/release/jobs.py"),
    ],
)
def test_each_release_test_is_in_one_known_job(tmp_path: Path, marked: str, status: int, line: str) -> None:
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests" / "test_some.py").write_text(MARKED.format(job=marked))
    plugins = ("-p", "tests.conftest", "--disable-plugin-autoload", "-p", "xdist")
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *plugins, "--rootdir", tmp_path, tmp_path, "--job", "lab"],
        cwd=ROOT,
        env=os.environ | {"PYTEST_ADDOPTS": "--color=no"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, line in done.stdout) == (status, True), done.stdout + done.stderr
