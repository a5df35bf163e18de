"""The tool for mutation testing tells a rule with a test from one without."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT

pytestmark = pytest.mark.slow

RULE = """
import functools

@functools.cache
def overlaps(w, r, n):
    return w + r > n
"""
TRY_ALL = """
import pathlib, pytest
from tools.mutations.operators import mutations_of
from tools.mutations.runner import MutationRunner

runner = MutationRunner(mutations_of(pathlib.Path("rule.py").resolve()), budget_s=60)
raise SystemExit(pytest.main(["-p", "no:schemathesis"], plugins=[runner]))
"""


def mutate(folder: Path, assertion: str) -> subprocess.CompletedProcess[str]:
    (folder / "rule.py").write_text(RULE)
    (folder / "test_rule.py").write_text(f"from rule import overlaps\ndef test_rule(): assert {assertion}")
    command = [sys.executable, "-c", TRY_ALL]
    return subprocess.run(command, cwd=folder, env={"PYTHONPATH": ROOT}, capture_output=True, text=True, check=False)


def test_a_boundary_survives_until_it_has_a_test(tmp_path: Path) -> None:
    weak = mutate(tmp_path, "overlaps(2, 2, 3)")
    assert weak.stdout.count("SURVIVED") == 1
    assert "+ >= n" in weak.stdout

    strong = mutate(tmp_path, "overlaps(2, 2, 3) and not overlaps(2, 1, 3)")
    assert strong.returncode == 0
    assert "SURVIVED" not in strong.stdout


def test_a_broken_test_catches_nothing(tmp_path: Path) -> None:
    broken = mutate(tmp_path, "False")
    assert broken.returncode != 0
    assert "also fails without a mutation" in broken.stdout
