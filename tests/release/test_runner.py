"""The runner goes on after a failure, and only calls a job passed if all of its tests have run."""

from pathlib import Path

import pytest

from tests.release.jobs import Job
from tests.release.runner import run_jobs

pytestmark = pytest.mark.release("tools")

TESTS = """
import os, pytest
def test_good(): print("Its figures")
def test_bad(): assert 1 == 2
def test_missing(): pytest.skip("there's no wine")
def test_crash(): os._exit(0)
"""


def job(names: str) -> Job:
    """Return a job with the tests in TESTS that ``-k`` finds."""
    return Job(
        "", cases=None, is_serial=True, selection=("--disable-plugin-autoload", "--assert", "plain", "-k", names)
    )


@pytest.fixture
def logs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    (tmp_path / "test_some.py").write_text(TESTS)
    monkeypatch.chdir(tmp_path)
    return tmp_path / "logs"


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
