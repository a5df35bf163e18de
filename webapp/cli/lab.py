"""``quorumscope lab``: write a protocol, and search for a run that breaks it."""

import base64
import csv
import gzip
import json
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
import webbrowser
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from urllib.parse import urlencode

import click
import msgspec

from webapp.assignments.results import safe_cell
from webapp.cli.console import fail
from webapp.i18n.catalog import sentence
from webapp.lab.exercises import Exercise, exercise_named, exercises
from webapp.lab.feedback import Report, line_of, report_on

MEGABYTES_MAX = 2_000
COLUMNS = ("file", "exercise", "result", "checks_passed", "checks", "failed_check", "line", "problem")
_EXIT_CODES = {"ok": 0, "violated": 1, "unknown": 3}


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
    """Create a file with an exercise's text, and code to start from. EXERCISE is its name or its number."""
    exercise = _exercise_or_fail(name)
    file = file or Path(f"{exercise.name.replace('-', '_')}.py")
    try:
        with file.open("x", encoding="utf-8") as stream:
            stream.write(exercise.file_with(exercise.start))
    except OSError as error:
        fail(f"cannot create {file}: {error.strerror}")
    click.echo(f"{exercise.title}\n\n{exercise.text}\nEdit {file}, and then run: quorumscope lab check {file}")


@lab.command()
@click.argument("name", metavar="EXERCISE")
def solution(name: str) -> None:
    """Print our solution of an exercise."""
    exercise = _exercise_or_fail(name)
    click.echo(exercise.file_with(exercise.solution), nl=False)


@lab.command()
@click.argument("path", metavar="FILE|FOLDER", type=click.Path(exists=True, path_type=Path))
@click.option("--exercise", "name", help="Use this exercise's checks. [default: the one in the file's first line]")
@click.option("--csv", "as_csv", is_flag=True, help="Print a row for each file, and check each in its own process.")
@click.option(
    "--seconds", type=click.IntRange(1, 3600), default=120, show_default=True, help="With --csv: a file's time."
)
@click.option("--open", "opens", is_flag=True, help="Show the code and its failing run in your browser.")
def check(path: Path, name: str | None, as_csv: bool, seconds: int, opens: bool) -> None:
    """Search for the shortest run that breaks a protocol.

    This runs the code with your permissions. To check other people's files, use a container: see /docs/guides/lab/.

    Exit status: 0 if all checks pass, 1 if one fails, and 3 if the search couldn't try everything.
    """
    name = name and _exercise_or_fail(name).name
    if as_csv and opens:
        fail("--open doesn't work with --csv")
    if as_csv:
        sys.exit(_print_rows(path, name, seconds))
    if path.is_dir():
        fail("a folder needs --csv")
    try:
        report = report_on(path.read_text(encoding="utf-8-sig"), name, lambda result: click.echo(line_of(result)))
    except (OSError, ValueError) as error:
        fail(f"{path}: {error}")
    for line in report.conclusion():
        click.echo(line)
    names = list(exercises())
    if report and report.exercise and report.exercise.name in names[:-1]:
        click.echo(sentence("exercise.next", {"name": names[names.index(report.exercise.name) + 1]}))
    if opens:
        _show_in_browser(report)
    sys.exit(_EXIT_CODES[report.word])


def _show_in_browser(report: Report) -> None:
    """Serve the lab's page until Ctrl+C, and open a link with the code and its run (static/js/lab/sharing.js)."""
    shared = gzip.compress(msgspec.json.encode({"source": report.source, "recording": report.recording}))
    # A file without an exercise got the checks of one.
    checks = report.exercise and report.exercise.checks
    name = next((one.name for one in exercises().values() if one.checks == checks), "restarts")
    # This process has run the learner's code, so another one serves. It doesn't get the settings or the data of a site.
    environment = {"PYTHONPATH": os.pathsep.join(sys.path), "QUORUMSCOPE_SETTINGS": os.devnull}
    command = [sys.executable, "-m", "quorumscope", "serve", "--host", "127.0.0.1", "--port", "0"]
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen(
            command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
        ) as server,
        suppress(KeyboardInterrupt),
    ):
        try:
            # A shell script's background jobs start with SIGINT ignored.
            for number in (signal.SIGINT, signal.SIGTERM):
                signal.signal(number, signal.default_int_handler)
            address = re.search(r"http://\S+", server.stdout.readline() if server.stdout else "")
            if not address:
                fail("cannot start a server. To see why, run: quorumscope serve")
            link = f"{address[0]}lab/{name}#{urlencode({'gzip': base64.b64encode(shared)})}"
            click.echo(f"\nOpening {address[0]}lab/{name} in your browser. Press Ctrl+C to stop.")
            if not webbrowser.open(link):
                click.echo(f"There is no browser. Open this link yourself: {link}")
            server.communicate()
        finally:
            server.terminate()


def _print_rows(path: Path, name: str | None, seconds: int) -> int:
    """Check each file of a folder, and return the exit status."""
    files = sorted(file for file in path.rglob("*.py") if file.is_file()) if path.is_dir() else [path]
    if not files:
        fail(f"there are no .py files in {path}")
    writer, words = csv.DictWriter(sys.stdout, COLUMNS, extrasaction="ignore", lineterminator="\n"), set()
    writer.writeheader()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for file, row in zip(files, pool.map(partial(_row_from_process, name, seconds), files), strict=True):
            row["file"] = str(file.relative_to(path) if path.is_dir() else file)
            writer.writerow({column: safe_cell(text) for column, text in row.items()})
            sys.stdout.flush()
            words.add(row["result"])
    return next((_EXIT_CODES[word] for word in ("violated", "unknown") if word in words), 0)


def _row_from_process(name: str | None, seconds: int, file: Path) -> dict[str, str]:
    # The process gets none of our secrets, and an empty folder. With a fixed seed, sets have the same order each time.
    environment = {"PYTHONHASHSEED": "0", "PYTHONPATH": os.pathsep.join(sys.path)}
    command = [sys.executable, "-m", __name__, str(file.absolute()), name or ""]
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen(
            command,
            cwd=folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        ) as process,
    ):
        try:
            row: dict[str, str] = json.loads(process.communicate(timeout=seconds)[0])
        except (subprocess.TimeoutExpired, ValueError):
            row = {"exercise": name or "", "result": "unknown", "problem": sentence("exercise.mistake.too_much")}
        finally:
            with suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
    return row


def _row(file: Path, name: str) -> dict[str, str]:
    """Check one file in this process."""
    # macOS refuses this limit.
    with suppress(OSError, ValueError):
        resource.setrlimit(resource.RLIMIT_AS, (MEGABYTES_MAX * 1_000_000,) * 2)
    try:
        report = report_on(file.read_text(encoding="utf-8-sig"), name)
    except (OSError, ValueError) as error:
        return {"result": "violated", "problem": sentence("exercise.mistake.unreadable", {"reason": str(error)})}
    exercise, problem = report.exercise, report.problem
    return {
        "exercise": exercise.name if exercise else "",
        "result": report.word,
        "checks_passed": str(sum(result.word == "ok" for result in report.results)),
        "checks": str(len(exercise.checks)) if exercise else "",
        "failed_check": next((result.check.name for result in report.results if result.problem), ""),
        "line": str(problem.line or "") if problem else "",
        "problem": sentence(problem.code, problem.facts) if problem else "",
    }


if __name__ == "__main__":
    print(json.dumps(_row(Path(sys.argv[1]), sys.argv[2])))
