"""The tool for mutation testing tells a rule with a test from one without."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT
from tools.mutations import javascript

pytestmark = pytest.mark.release("tools")

RULE = """
import functools

@functools.cache
def overlaps(w, r, n):
    return w + r > n
"""
TRY_ALL = """
import pathlib, pytest, tempfile
from tools.mutations.operators import mutations_of
from tools.mutations.runner import MutationRunner

rule = pathlib.Path("rule.py").resolve()
report = lambda mutation, remark: print("SURVIVED", remark, mutation.describe())
scratch = pathlib.Path(tempfile.mkdtemp(dir=rule.parent))
runner = MutationRunner(mutations_of(rule), [rule], 60, report, pathlib.Path("cache"), scratch)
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


def test_a_boundary_in_javascript_survives_without_a_test(tmp_path: Path) -> None:
    rule, test = tmp_path / "rule.mjs", tmp_path / "rule.test.mjs"
    rule.write_text("export const overlaps = (w, r, n) => w + r > n;\nexport function unused() { return 1; }")
    test.write_text("""
        import assert from "node:assert";
        import { test } from "node:test";
        import { overlaps } from "./rule.mjs";
        test("quorums", () => assert(overlaps(2, 2, 3) && !overlaps(1, 1, 3)));
    """)
    survivors = []

    def report(mutation: javascript.ScriptMutation, remark: str) -> None:
        survivors.append((mutation.line, mutation.describe().splitlines()[-1].strip(), remark))

    javascript.try_mutations(javascript.mutations_of([rule]), [test], report, tmp_path)
    assert survivors == [(1, "+ w + r >= n", "it passes rule.test.mjs"), (2, "+ {}", "no test reaches it")]
