"""``quorumscope lab``: from the first file to a whole class."""

import csv
import subprocess
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorumscope.lab
from tests.support.lab_protocols import solution
from tests.support.server import CONSOLE
from webapp.cli.lab import lab


def test_a_learner_starts_fails_and_passes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    run, file = CliRunner().invoke, tmp_path / "one_node.py"
    assert "one-node" in run(lab, "list").output
    assert "quorumscope lab check one_node.py" in run(lab, "start 1").output
    failed = run(lab, "check one_node.py")
    assert failed.exit_code == 1 and "B read None, but A’s write" in failed.output
    assert not quorumscope.lab.check(file)

    file.write_text(run(lab, "solution one-node").output)
    assert "File exists" in run(lab, "start 1").output
    passed = run(lab, "check one_node.py")
    assert passed.exit_code == 0 and passed.output.endswith("Next: quorumscope lab start write-to-all\n")
    assert quorumscope.lab.check(file) and not quorumscope.lab.check(file, exercise=2)


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [("start 11", "there is no exercise '11'"), ("check .", "needs --csv"), ("check . --csv", "no .py files")],
)
def test_a_wrong_command_says_why(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, arguments: str, sentence: str
) -> None:
    monkeypatch.chdir(tmp_path)
    result = CliRunner().invoke(lab, arguments)
    assert result.exit_code == 2 and sentence in result.output


def _rows(folder: Path, *options: str) -> tuple[int, dict[str, dict[str, str]]]:
    command = [CONSOLE, "lab", "check", folder, "--csv", "--exercise", "majorities", *options]
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    return ran.returncode, {row["file"]: row for row in csv.DictReader(ran.stdout.splitlines())}


def test_a_folder_gets_a_row_for_each_file(tmp_path: Path) -> None:
    (tmp_path / "=right.py").write_text(solution("majorities"))
    (tmp_path / "easier.py").write_text(f"# Exercise: one-node\n{solution('one-node')}")
    status, rows = _rows(tmp_path)
    assert status == 1
    assert (rows["'=right.py"]["result"], rows["'=right.py"]["checks_passed"]) == ("ok", "2")
    assert (rows["easier.py"]["result"], rows["easier.py"]["failed_check"]) == ("violated", "A node stays down")


@pytest.mark.long
def test_a_file_that_takes_too_much_does_not_stop_the_others(tmp_path: Path) -> None:
    (tmp_path / "loops.py").write_text("sum(range(10**15))")
    (tmp_path / "grows.py").write_text("text = 'x' * 10**10")
    (tmp_path / "binary.py").write_bytes(b"\xff\xfe")
    (tmp_path / "right.py").write_text(solution("majorities"))
    _, rows = _rows(tmp_path, "--seconds", "15")
    assert (rows["right.py"]["result"], rows["loops.py"]["result"]) == ("ok", "unknown")
    assert rows["grows.py"]["result"] != "ok" and "can’t be read" in rows["binary.py"]["problem"]
