"""``quorumscope lab``: from the first file to a whole class."""

import csv
import os
import re
import subprocess
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorumscope.lab
from tests.support import ROOT
from tests.support.lab_protocols import solution
from tests.support.recorded import assert_recorded
from tests.support.server import CONSOLE
from webapp.cli.lab import lab

pytestmark = pytest.mark.slow


def test_a_learner_starts_fails_and_passes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    run, file = CliRunner().invoke, tmp_path / "one_node.py"
    assert "one-node" in run(lab, "list").output
    assert "quorumscope lab check one_node.py" in run(lab, "start 1").output
    failed = run(lab, "check one_node.py")
    assert failed.exit_code == 1 and "Ben read None after Ada had written apple" in failed.output
    assert (failed.output.count("Hint: "), run(lab, "check one_node.py --hints 2").output.count("Hint: ")) == (1, 2)
    assert "Put(key='x', value='apple') from Ada" in run(lab, "check one_node.py --details").output
    assert not quorumscope.lab.check(file)

    file.write_text(run(lab, "solution one-node").output)
    assert "File exists" in run(lab, "start 1").output
    passed = run(lab, "check one_node.py")
    assert passed.exit_code == 0 and passed.output.endswith("Next: quorumscope lab start write-to-all\n")
    assert quorumscope.lab.check(file) and not quorumscope.lab.check(file, exercise=2)


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [("start 11", "there is no exercise '11'"), ("start none.py", "cannot read"), ("check .", "no .py files")],
)
def test_a_wrong_command_says_why(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, arguments: str, sentence: str
) -> None:
    monkeypatch.chdir(tmp_path)
    result = CliRunner().invoke(lab, arguments)
    assert result.exit_code == 2 and sentence in result.output


@pytest.mark.parametrize(
    ("body", "status", "result"),
    [
        ("pass", 1, "A write and a read: fails"),
        ("1 / 0", 4, "A write and a read: fails"),
        ("(", 4, "Python can’t read this"),
        ("import socket", 4, "A write and a read: stopped at code that the lab can’t run"),
    ],
)
def test_code_that_cannot_run_has_its_own_exit_status(tmp_path: Path, body: str, status: int, result: str) -> None:
    (tmp_path / "mine.py").write_text(solution("one-node", "self.disk[key] = value", body))
    ran = CliRunner().invoke(lab, ["check", str(tmp_path / "mine.py"), "--exercise", "one-node"])
    assert ran.exit_code == status and result in ran.output


def test_a_table_says_which_check_has_failed(tmp_path: Path) -> None:
    (tmp_path / "ada.py").write_text(solution("one-node", "self.disk[key] = value", "pass"))
    ran = CliRunner().invoke(lab, ["check", str(tmp_path), "--csv", "--exercise", "one-node"])
    assert ran.exit_code == 1
    assert_recorded(__file__, "table", list(csv.DictReader(ran.stdout.splitlines())))


def _rows(folder: Path, *options: str) -> tuple[int, dict[str, dict[str, str]]]:
    command = [CONSOLE, "lab", "check", folder, "--csv", "--exercise", "majorities", *options]
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    return ran.returncode, {row["file"]: row for row in csv.DictReader(ran.stdout.splitlines())}


def test_a_folder_gets_a_row_for_each_file(tmp_path: Path) -> None:
    (tmp_path / "=right.py").write_text(solution("majorities"))
    (tmp_path / "easier.py").write_text(f"# Exercise: one-node\n{solution('one-node')}")
    (tmp_path / "broken.py").write_text("(")
    (tmp_path / "raises.py").write_text(solution("one-node", "self.disk[key] = value", "1 / 0"))
    (tmp_path / "binary.py").write_bytes(b"\xff\xfe")
    status, rows = _rows(tmp_path)
    assert rows["binary.py"]["result"] == "bad_input"
    assert rows["raises.py"]["result"] == "cannot_run"
    assert status == 1 and rows["broken.py"]["result"] == "cannot_run"
    assert (rows["'=right.py"]["result"], rows["'=right.py"]["checks_passed"]) == ("ok", "4")
    assert (rows["easier.py"]["result"], rows["easier.py"]["failed_check"]) == ("violated", "A node stays down")


def test_a_teacher_follows_the_guide(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    example = re.findall(r"```python\n(.*?)```", (ROOT / "docs/guides/exercises.md").read_text(), re.S)[0]
    Path("one_copy.py").write_text(example)
    Path("solutions").mkdir()
    run = CliRunner().invoke
    assert run(lab, "start one_copy.py solutions/wrong.py").exit_code == 0
    assert "Hint: What survives a restart?" in run(lab, "check solutions/wrong.py").output
    Path("solutions/right.py").write_text(solution("one-node"))
    assert "names no exercise" in run(lab, "check solutions/right.py").output
    folder = run(lab, "check solutions --exercise one_copy.py")
    assert folder.exit_code == 1 and folder.output.startswith("right.py: passes\nwrong.py: fails. Ben read None")


def test_a_pipe_gets_utf_8_whatever_the_system_prefers(tmp_path: Path) -> None:
    CliRunner().invoke(lab, ["start", "1", str(tmp_path / "mine.py")])
    command = [CONSOLE, "lab", "check", tmp_path / "mine.py"]
    done = subprocess.run(command, capture_output=True, env=os.environ | {"PYTHONIOENCODING": "cp1252"}, check=False)
    assert "✓" in done.stdout.decode()


@pytest.mark.release("server")
def test_a_file_that_takes_too_much_does_not_stop_the_others(tmp_path: Path) -> None:
    (tmp_path / "loops.py").write_text("sum(range(10**15))")
    (tmp_path / "grows.py").write_text("text = 'x' * 10**10")
    (tmp_path / "binary.py").write_bytes(b"\xff\xfe")
    (tmp_path / "right.py").write_text(solution("majorities"))
    _, rows = _rows(tmp_path, "--seconds", "15")
    assert (rows["right.py"]["result"], rows["loops.py"]["result"]) == ("ok", "unknown")
    assert rows["grows.py"]["result"] != "ok" and "can’t be checked" in rows["binary.py"]["problem"]
