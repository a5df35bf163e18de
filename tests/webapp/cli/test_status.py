"""Each way in which a command can end has its own exit status, the same in every command."""

import json
import os
import re
import signal
import subprocess
from pathlib import Path

import psutil
import pytest
from click.testing import CliRunner, Result

from tests.support import ROOT
from tests.support.protocol_files import CHAIN
from tests.support.server import CONSOLE
from webapp.cli import main
from webapp.cli.status import Status

pytestmark = pytest.mark.slow

FILES = {
    "ok": "|--Wx1--|  |--Rx1--|",
    "violated": "|--Wx1--|  |--Rx--|",
    "unknown": '{"id": 1, "ops": [{"client": 0, "op": "w", "value": 7, "start": 0, "end": null}]}',
    "damaged": '{"ops": [',
    "empty.py": "",
    "broken.py": "(",
    "endless.py": "sum(range(10**18))",
    "22-empty.html": "",
    "22-empty.yaml": "",
}


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "nothing").mkdir()
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)


def run(arguments: str) -> Result:
    return CliRunner().invoke(main, arguments)


@pytest.mark.parametrize("form", ["", "--json"])
@pytest.mark.parametrize(
    ("arguments", "status"),
    [
        ("check ok", 0),
        ("check violated ok", 1),
        ("check damaged violated unknown missing", 1),
        ("check damaged unknown ok", 2),
        ("check missing ok", 2),
        ("check empty.py", 2),
        ("check nothing", 2),
        ("check unknown ok", 3),
        ("check sleeping-node", 0),
        ("check just-misses", 1),
        ("check just-misses --guarantee read-your-writes", 0),
        ("check ok --guarantee read_your_writes", 2),
        ("find --max-faults 0", 0),
        ("find --w 1 --r 1", 1),
        ("find --w 1 --r 1 --log missing/found.jsonl", 1),
        pytest.param("find --w 1 --r 1 --html missing/found.html", 1, marks=pytest.mark.slow),
        ("find --w 4", 2),
        ("find --set read_repair=blocking --max-runs 2", 3),
        ("lessons check 22-empty.html", 2),
        ("lab check nothing", 2),
        pytest.param("lab check empty.py --exercise 1", 2, marks=pytest.mark.slow),
        pytest.param("lab check broken.py --exercise 1", 4, marks=pytest.mark.slow),
    ],
)
def test_the_status_has_the_verdict(arguments: str, status: int, form: str) -> None:
    done = run(f"{arguments} {form}")
    assert done.exit_code == status, done.output
    if form:
        assert all(map(json.loads, done.stdout.splitlines()))


@pytest.mark.parametrize(
    ("guarantee", "settings"),
    [
        ("linearizability", "w=1,r=1"),
        ("monotonic_reads", "w=1,r=1"),
        ("read_your_writes", "w=1,r=1"),
        ("no_lost_writes", "versions=clock"),
        ("stays_deleted", "tombstone_gc=timeout"),
        ("one_winner", "w=1,r=1"),
        ("changes_count_once", "datatype=counter,merge=lww"),
        ("convergence", "w=1,r=1"),
    ],
)
def test_check_confirms_what_find_has_found(guarantee: str, settings: str) -> None:
    assert run(f"find --guarantee {guarantee} --set {settings} --log found.jsonl").exit_code == 1
    checked = run(f"check found.jsonl --guarantee {guarantee}")
    assert checked.exit_code == 1, checked.output


@pytest.mark.parametrize("path", ["nothing", "22-empty.html"])
def test_a_missing_or_empty_lesson_is_bad_input(path: str) -> None:
    assert run(f"lessons check {path}").exit_code == 2


def test_the_json_of_lessons_has_each_problem() -> None:
    problem = json.loads(run("lessons check 22-empty.html --json").stdout.splitlines()[0])
    assert problem["file"].startswith("22-empty.") and problem["reason"] and not problem["is_warning"]


def test_a_folder_that_cannot_be_created_is_bad_input() -> None:
    assert run("lessons new 22-mine --folder ok/lessons").exit_code == 2


@pytest.mark.parametrize("command", ["check", "find", "run", "lab check", "lessons check", "doctor"])
def test_the_help_has_the_statuses(command: str) -> None:
    text = run(f"{command} --help").stdout
    assert "Exit status:" in text


def test_the_docs_have_every_status() -> None:
    table = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8")
    assert list(map(int, re.findall(r"^\|(\d+)\|", table, re.M))) == list(Status)


@pytest.mark.parametrize(
    ("error", "status"), [(ZeroDivisionError, 70), (MemoryError, 70), (OSError, 70), (KeyboardInterrupt, 130)]
)
def test_our_own_crash_is_not_a_verdict(monkeypatch: pytest.MonkeyPatch, error: type[Exception], status: int) -> None:
    def crash(*_: object) -> None:
        raise error

    monkeypatch.setattr("webapp.histories.verdicts.verdicts_of", crash)
    assert run("check ok").exit_code == status


@pytest.mark.parametrize(
    ("command", "mistake"),
    [("run sleeping-node --digest", "self.out.sned("), ("find", "__import__('sys').exit(0); self.out.send(")],
)
def test_a_protocol_that_crashes_is_not_a_verdict(command: str, mistake: str) -> None:
    code = CHAIN.read_text(encoding="utf-8")
    Path("mine.py").write_text(code.replace("self.out.send(", mistake), encoding="utf-8")
    arguments = [CONSOLE, *command.split(), "--protocol", "mine.py", "--set", "strategy=chain"]
    done = subprocess.run(arguments, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 4 and "mine.py, line" in done.stderr.splitlines()[-1], done.stderr


@pytest.mark.parametrize(("arguments", "status"), [("check ok", 141), ("--help", 141), ("check damaged", 2)])
def test_a_closed_pipe_is_not_a_verdict(arguments: str, status: int) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with os.fdopen(writer, "wb") as closed:
        done = subprocess.run([CONSOLE, *arguments.split()], stdout=closed, stderr=closed, timeout=60, check=False)
    assert done.returncode == status


def test_a_file_that_takes_too_long_is_unknown() -> None:
    assert run("lab check endless.py --exercise 1 --seconds 1").exit_code == 3


@pytest.mark.release("server")
def test_ctrl_c_stops_the_processes_of_a_folder() -> None:
    arguments = [CONSOLE, "lab", "check", ".", "--exercise", "1"]
    # A background job ignores SIGINT, and would pass that on.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    with subprocess.Popen(arguments, stdout=subprocess.PIPE) as process:
        signal.signal(signal.SIGINT, previous)
        assert process.stdout
        # Only the endless file is left after these.
        assert [process.stdout.readline().split(b":")[0] for _ in range(2)] == [b"broken.py", b"empty.py"]
        children = psutil.Process(process.pid).children()
        process.send_signal(signal.SIGINT)
        assert process.wait(20) == 130
    assert not any(child.is_running() for child in children)
