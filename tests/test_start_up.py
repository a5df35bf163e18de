"""Imports take as long as checking a large history, so a check must only import what it needs."""

import subprocess
import sys
from pathlib import Path

import pytest

NEEDLESS = {"jinja2", "flask", "webbrowser", "webapp.runs.run", "webapp.settings"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "arguments",
    [
        ["-m", "quorumscope", "check"],
        ["-c", "import sys, quorumscope as qs; assert qs.check(*qs.read_histories(sys.argv[1]))"],
    ],
    ids=["command", "python"],
)
def test_checking_a_file_imports_no_rooms_or_templates(arguments: list[str], tmp_path: Path) -> None:
    file = tmp_path / "drawing.txt"
    file.write_text("A: |--Wx1--|  |--Rx1--|\n", encoding="utf-8", newline="\n")
    command = [sys.executable, "-X", "importtime", *arguments, file]
    process = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=60, check=True)
    imported = {line.rpartition("|")[2].strip() for line in process.stderr.splitlines()}
    assert "engine.checks" in imported
    assert not imported & NEEDLESS
