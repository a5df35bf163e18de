"""``quorumscope lab``: write a protocol, and search for a run that breaks it."""

import base64
import csv
import gzip
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import webbrowser
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from threading import Event
from typing import Literal
from urllib.parse import urlencode

import click
import msgspec

from engine.lab.findings import Findings, outcome_of
from engine.lab.runtime.data import Mistake
from engine.lab.runtime.exercise import Rubric
from engine.lab.runtime.goals import problem_of
from webapp import system
from webapp.assignments.spreadsheets import safe_cell
from webapp.cli.console import fail, json_option
from webapp.cli.status import Status, overall, status_help
from webapp.i18n.catalog import sentence
from webapp.lab.exercises import Exercise, exercises
from webapp.lab.feedback import Report, exercise_named, line_of, report_on, text_of
from webapp.text_files import file_text

MEGABYTES_MAX = 2_000
SECONDS_DEFAULT = 300
COLUMNS = ("file", "exercise", "result", "checks_passed", "checks", "failed_check", "line", "problem")
# How often a waiting thread looks whether the command was interrupted.
_POLL_S = 0.2


def _exercise_or_fail(name: str) -> Exercise:
    try:
        return exercise_named(name)
    except ValueError as error:
        fail(str(error))


@click.group()
def lab() -> None:
    """Write a protocol, and find out how it breaks. Begin with: quorumscope lab start 1"""


@lab.command("list")
def list_exercises() -> None:
    """List the exercises."""
    for number, exercise in enumerate(exercises().values(), 1):
        click.echo(f"{number:2}  {exercise.name:14}{exercise.title}")


@lab.command()
@click.argument("name", metavar="EXERCISE")
@click.argument("file", required=False, type=click.Path(dir_okay=False, path_type=Path))
def start(name: str, file: Path | None) -> None:
    """Create a file with an exercise's text, and code to start from. EXERCISE is its name, number, or file."""
    exercise = _exercise_or_fail(name)
    if exercise.name in exercises():
        file = file or Path(f"{exercise.name.replace('-', '_')}.py")
    else:
        try:
            Rubric(exercise.file)
        except Mistake as mistake:
            fail(text_of(problem_of(mistake)))
        file = file or Path(f"my_{Path(name).name}")
        exercise = msgspec.structs.replace(exercise, name=_path_from(file.parent, name))
    try:
        with file.open("x", encoding="utf-8", newline="\n") as stream:
            stream.write(exercise.file_with(exercise.start))
    except OSError as error:
        fail(f"cannot create {file}: {error.strerror}")
    command = system.command_line("quorumscope", "lab", "check", str(file))
    click.echo(f"{exercise.title}\n\n{exercise.text}\nEdit {file}, and then run: {command}")


def _path_from(folder: Path, file: str) -> str:
    """Return a file's path from a folder, with slashes, so that it also works on a teacher's other system."""
    try:
        return Path(os.path.relpath(file, folder)).as_posix()
    except ValueError:
        # It's on another drive.
        return Path(file).absolute().as_posix()


@lab.command()
@click.argument("name", metavar="EXERCISE")
def solution(name: str) -> None:
    """Print the solution of an exercise."""
    exercise = _exercise_or_fail(name)
    if not exercise.solution:
        fail(f"{name} has no SOLUTION")
    click.echo(exercise.file_with(exercise.solution), nl=False)


@lab.command(
    epilog=status_help(
        ok="all checks pass",
        violated="a check fails",
        unknown="the verdict is unknown, or the time ran out",
        cannot_run="the code raised an exception, or the lab can't run it",
    )
)
@click.argument("path", metavar="FILE|FOLDER", type=click.Path(exists=True, path_type=Path))
@click.option("--exercise", "name", help="Its name, number, or file. [default: the one that each file names]")
@click.option(
    "--hints", type=click.IntRange(0), default=1, show_default=True, help="How many steps of the hint to show."
)
@click.option("--details", is_flag=True, help="Show every message and change of the failing run in full.")
@click.option("--open", "opens", is_flag=True, help="Show the code and its failing run in your browser.")
@click.option("--csv", "as_csv", is_flag=True, help="Print a table with a row for each file.")
@json_option
@click.option(
    "--seconds",
    type=click.IntRange(1, 3600),
    help=f"Limit each file's time, and print one line for it. [default: {SECONDS_DEFAULT} in a folder or table]",
)
def check(
    path: Path,
    name: str | None,
    hints: int,
    details: bool,
    opens: bool,
    as_csv: bool,
    as_json: bool,
    seconds: int | None,
) -> None:
    """Search for a run that breaks a protocol. In a folder, check each .py file in its own process.

    This runs the code with your permissions. For other people's files, use a container: see /docs/guides/exercises/.
    """
    name = name and _exercise_or_fail(name).name
    if as_csv and as_json:
        fail("Use either --csv or --json.")
    if as_csv or as_json or seconds or path.is_dir():
        if opens:
            fail("--open needs a single file, without --csv, --json, or --seconds")
        form = "csv" if as_csv else "json" if as_json else "text"
        sys.exit(_print_rows(path, name, seconds or SECONDS_DEFAULT, form))
    results_printed = 0

    def show(findings: Findings, percent: int) -> None:
        nonlocal results_printed
        if sys.stderr.isatty():
            # Erase the percentage before other lines follow.
            is_still_searching = len(findings.results) == results_printed and percent < 100
            click.echo(f"{percent:3}%\r" if is_still_searching else "    \r", nl=False, err=True)
        for result in findings.results[results_printed:]:
            click.echo(line_of(result))
        results_printed = len(findings.results)

    try:
        report = report_on(_source_of(path), name, path.parent, show)
    except (OSError, ValueError) as error:
        fail(f"{path}: {error}")
    show(report, 100)
    for line in report.conclusion(hints, has_details=details):
        click.echo(line)
    names = list(exercises())
    if report and report.exercise.name in names[:-1]:
        click.echo(sentence("exercise.next", {"name": names[names.index(report.exercise.name) + 1]}))
    if opens:
        _show_in_browser(report)
    sys.exit(_status_of(report))


def _source_of(file: Path) -> str:
    """Return a learner's code. Raises OSError, or ValueError if it's empty or isn't UTF-8."""
    source = file_text(file)
    if not source.strip():
        raise ValueError("it's empty")
    return source


def _status_of(report: Report) -> Status:
    """Return the exit status. An exception fails its check, but doesn't show that a guarantee is violated."""
    has_crashed = report.problem and report.problem.code == "exercise.mistake.exception"
    return Status.CANNOT_RUN if has_crashed else Status.of(report.word)


def _show_in_browser(report: Report) -> None:
    """Serve the lab's page until Ctrl+C, and open a link with the code and its run (static/js/lab/sharing.js)."""
    content = {"source": report.source, "recording": report.recording, "charts": report.charts}
    is_ours = report.exercise.name in exercises()
    page = f"lab/{report.exercise.name}" if is_ours else "lab"
    shared = gzip.compress(msgspec.json.encode(content if is_ours else content | {"exercise": report.exercise.file}))
    # This process has run the learner's code, so another one serves. It doesn't get the settings or the data of a site.
    environment = {"PYTHONPATH": os.pathsep.join(sys.path), "QUORUMSCOPE_SETTINGS": os.devnull}
    arguments = ["-m", "quorumscope", "serve", "--host", "127.0.0.1", "--port", "0"]
    with (
        _empty_folder() as folder,
        system.start_python(
            arguments, environment, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        ) as server,
        suppress(KeyboardInterrupt),
    ):
        try:
            # A shell script's background jobs start with SIGINT ignored.
            for number in system.STOP_SIGNALS:
                signal.signal(number, signal.default_int_handler)
            address = re.search(r"http://\S+", server.stdout.readline().decode() if server.stdout else "")
            if not address:
                fail("cannot start a server. To see why, run: quorumscope serve")
            link = f"{address[0]}{page}#{urlencode({'gzip': base64.b64encode(shared)})}"
            click.echo(f"\nOpening {address[0]}{page} in your browser. Press Ctrl+C to stop.")
            if not webbrowser.open(system.link_for_browser(link, Path(folder))):
                click.echo(f"There is no browser. Open this link yourself: {link}")
            server.communicate()
        finally:
            server.terminate()


def _empty_folder() -> tempfile.TemporaryDirectory[str]:
    # Windows can't delete a folder while a process uses it, and a killed one takes a moment to end.
    return tempfile.TemporaryDirectory(ignore_cleanup_errors=True)


def _print_rows(path: Path, name: str | None, seconds: int, form: Literal["text", "csv", "json"]) -> Status:
    """Check each file of a folder, except for the exercise, and return the exit status."""
    if name and name.endswith(".py"):
        name = str(Path(name).resolve())
    files = _learner_files(path, name)
    writer = csv.DictWriter(sys.stdout, COLUMNS, lineterminator="\n")
    if form == "csv":
        writer.writeheader()

    statuses = set()
    stopped = Event()
    with ThreadPoolExecutor(os.cpu_count()) as pool, ExitStack() as on_exit:
        # After Ctrl+C or a closed pipe, the pool would wait for all files.
        on_exit.callback(stopped.set)
        results = pool.map(partial(_row_from_process, name, seconds, stopped), files)
        for file, (status, row) in zip(files, results, strict=True):
            row["file"] = (file.relative_to(path) if path.is_dir() else file).as_posix()
            if form == "csv":
                writer.writerow({column: safe_cell(text) for column, text in row.items()})
            elif form == "json":
                click.echo(json.dumps({column: row.get(column, "") for column in COLUMNS}))
            else:
                title = row["file"]
                if not name and row.get("exercise"):
                    # Each file can name another exercise.
                    title += f" ({row['exercise']})"
                click.echo(sentence(f"exercise.file.{row['result']}", {"file": title, "problem": row["problem"]}))
            sys.stdout.flush()
            statuses.add(status)
    return overall(statuses)


def _learner_files(path: Path, exercise_path: str | None) -> list[Path]:
    """Return a file, or the Python files in a folder, but not the exercise. If there are none, exit with an error."""
    candidates = sorted(filter(Path.is_file, path.rglob("*.py"))) if path.is_dir() else [path]
    files = [file for file in candidates if str(file.resolve()) != exercise_path]
    if not files:
        fail(f"there are no .py files in {path}")
    return files


def _row_from_process(name: str | None, seconds: int, stopped: Event, file: Path) -> tuple[Status, dict[str, str]]:
    """Check one file in a new process. If that takes too long, or is ``stopped``, the result is unknown."""
    if stopped.is_set():
        return Status.INTERRUPTED, {}
    # The process gets none of our secrets, and an empty folder. With a fixed seed, sets have the same order each time.
    environment = {"PYTHONHASHSEED": "0", "PYTHONPATH": os.pathsep.join(sys.path)}
    with (
        _empty_folder() as folder,
        system.process_group(
            ["-m", __name__, str(file.absolute()), name or "", str(seconds)],
            environment,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        ) as process,
    ):
        deadline_s = time.monotonic() + seconds
        while time.monotonic() < deadline_s and not stopped.is_set():
            try:
                status, row = json.loads(process.communicate(timeout=_POLL_S)[0])
            except subprocess.TimeoutExpired:
                continue
            except ValueError:
                return _without_verdict(Status.CANNOT_RUN, name, "no_verdict")
            return Status(status), row
    return _without_verdict(Status.UNKNOWN, name, "too_much")


def _without_verdict(status: Status, name: str | None, why: str, **facts: str) -> tuple[Status, dict[str, str]]:
    problem = sentence(f"exercise.mistake.{why}", facts)
    return status, {"exercise": name or "", "result": status.name.lower(), "problem": problem}


def _row(file: Path, name: str, seconds: int) -> tuple[Status, dict[str, str]]:
    """Check one file in this process."""
    system.limit_memory(MEGABYTES_MAX, is_hard=True)
    # If the command is killed, nothing else would end this process.
    system.limit_processor_time(seconds + 1)
    try:
        report = report_on(_source_of(file), name, file.parent)
    except (OSError, ValueError) as error:
        return _without_verdict(Status.BAD_INPUT, name, "unreadable", reason=str(error))
    problem = report.problem or next((outcome_of(result) for result in report.results if result.word != "ok"), None)
    lines = [mark.line for chart in report.charts for mark in chart.marks] + [getattr(problem, "line", 0)]
    status = _status_of(report)
    return status, {
        "exercise": Path(report.exercise.name).name,
        "result": status.name.lower(),
        "checks_passed": str(sum(result.word == "ok" for result in report.results)),
        "checks": str(len(report.checks) or ""),
        "failed_check": report.failed.check.name if report.failed else "",
        "line": str(next(filter(None, lines), "")),
        "problem": text_of(problem) if problem else "",
    }


if __name__ == "__main__":
    print(json.dumps(_row(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]))))
