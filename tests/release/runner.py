"""Run jobs one after another, whatever becomes of them, and end with a table of their results."""

import os
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Literal
from xml.etree import ElementTree

import pytest

from tests.release.jobs import Job

Verdict = Literal["passed", "FAILED", "INCOMPLETE", "NOT RUN", "STOPPED"]

# This only ends tests that hang.
TEST_WITHIN_S = 3_600
# After Ctrl+C, the tests get this long to stop their servers.
STOPS_WITHIN_S = 30


@dataclass(frozen=True)
class Result:
    """What became of a job.

    Attributes:
        verdict: INCOMPLETE means that some tests passed and the others were skipped. NOT RUN means that none ran.
        counts: How many tests "passed", "failed", and were "skipped".
        reasons: Why the verdict isn't "passed", unless the counts say it all.
    """

    verdict: Verdict
    reasons: Sequence[str] = ()
    counts: Counter[str] = field(default_factory=Counter)


def run_jobs(jobs: Mapping[str, Job], logs: Path) -> bool:
    """Run the jobs, and print the table, also after Ctrl+C. Return True if every test of every job has passed.

    Each job's output goes to ``NAME.log`` in the folder ``logs``.
    """
    logs.mkdir(parents=True, exist_ok=True)
    results = dict.fromkeys(jobs, Result("NOT RUN", ["you stopped the run before it"]))
    seconds = dict.fromkeys(jobs, 0.0)
    for number, (name, job) in enumerate(jobs.items(), 1):
        log = logs / f"{name}.log"
        began_s = time.monotonic()
        try:
            print(f"[{number}/{len(jobs)}] {name}, with its output in {log} ... ", end="", flush=True)
            results[name] = _run_job(name, job, log)
        except KeyboardInterrupt:
            so_far = _read_result(log.with_suffix(".xml"), pytest.ExitCode.INTERRUPTED)
            results[name] = Result("STOPPED", counts=so_far.counts)
            break
        finally:
            seconds[name] = time.monotonic() - began_s
            print(results[name].verdict, flush=True)
    print(f"\n{_table(results, seconds)}")
    return all(result.verdict == "passed" for result in results.values())


def _run_job(name: str, job: Job, log: Path) -> Result:
    report = log.with_suffix(".xml")
    report.unlink(missing_ok=True)
    # If a program can't be installed, its tests are skipped, and say why.
    provide = ("-m", "tools.programs", *job.programs) if job.programs else ()
    # As a separate argument, a name like "engine" would count as a path, and pytest would miss our conftest.py.
    selection = job.selection or (f"--job={name}",)
    sample = (f"--cases={job.cases}",) if job.cases else ()
    workers = ("--capture", "no") if job.is_serial else ("--numprocesses", "auto", "--dist", "worksteal")
    options = ("--junit-xml", str(report), "--override-ini", f"faulthandler_timeout={TEST_WITHIN_S}")
    with log.open("wb", buffering=0) as output:
        for step in filter(None, (provide, job.prepare)):
            if _run_python(step, {}, output):
                return Result("FAILED", [f"`python {' '.join(step)}` failed"])
        status = _run_python(("-m", "pytest", *workers, *options, *sample, *selection), job.environment, output)
    return _read_result(report, status)


def _run_python(arguments: Sequence[str], environment: Mapping[str, str], output: IO[bytes]) -> int:
    """Return the command's exit status. After Ctrl+C, wait until it has stopped."""
    # With CI, pytest would report a missing program as a failure. The table tells them apart.
    variables = {**os.environ, "CI": "", "PYTHONUNBUFFERED": "1", **environment}
    process = subprocess.Popen(
        [sys.executable, *arguments],
        env=variables,
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=output,
        start_new_session=True,
    )
    try:
        return process.wait()
    except KeyboardInterrupt:
        _stop(process)
        raise


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Interrupt a command and its children. If that takes too long, or after another Ctrl+C, kill them."""
    if process.poll() is not None:
        return
    os.killpg(process.pid, signal.SIGINT)
    try:
        process.wait(STOPS_WITHIN_S)
    except subprocess.TimeoutExpired, KeyboardInterrupt:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def _read_result(report: Path, status: int) -> Result:
    """Judge a run of pytest by its JUnit report and its exit status."""
    if status == pytest.ExitCode.NO_TESTS_COLLECTED:
        return Result("FAILED", ["it selects no test"])
    counts: Counter[str] = Counter()
    skipped: Counter[str] = Counter()
    # A test that was interrupted has no name.
    for test in ElementTree.parse(report).iterfind(".//testcase[@name]") if report.exists() else ():
        skip = test.find("skipped")
        if test.find("failure") is not None or test.find("error") is not None:
            counts["failed"] += 1
        elif skip is not None and skip.get("type") != "pytest.xfail":
            counts["skipped"] += 1
            skipped[skip.get("message", "")] += 1
        else:
            counts["passed"] += 1

    reasons = [f"{count} skipped, because {reason}" for reason, count in skipped.items()]
    if counts["failed"]:
        return Result("FAILED", reasons, counts)
    if status != pytest.ExitCode.OK or not counts:
        return Result("FAILED", [f"pytest ended with status {status}", *reasons], counts)
    if not counts["passed"]:
        return Result("NOT RUN", reasons, counts)
    return Result("INCOMPLETE" if skipped else "passed", reasons, counts)


def _table(results: Mapping[str, Result], seconds: Mapping[str, float]) -> str:
    width = max(map(len, ["Job", *results]))

    def row(name: str, verdict: str, counts: Sequence[object], duration: str, why: str) -> str:
        numbers = "  ".join(f"{count:>7}" for count in counts)
        return f"{name:<{width}}  {verdict:<10}  {numbers}  {duration:>6}  {why}".rstrip()

    rows = [row("Job", "Result", ("Passed", "Failed", "Skipped"), "Time", "Why")]
    for name, result in results.items():
        counts = [result.counts[outcome] for outcome in ("passed", "failed", "skipped")]
        minutes, rest_s = divmod(round(seconds[name]), 60)
        rows.append(row(name, result.verdict, counts, f"{minutes}:{rest_s:02}", "; ".join(result.reasons)))
    passed = sum(result.verdict == "passed" for result in results.values())
    return "\n".join([*rows, "", f"Jobs that passed: {passed} of {len(results)}."])
