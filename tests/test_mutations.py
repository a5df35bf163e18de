"""The tool for mutation testing tells a rule with a test from one without."""

import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT
from tools.mutations import javascript
from tools.mutations.changes import changed_lines

pytestmark = pytest.mark.slow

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


def mutate(folder: Path, assertion: str, rule: str = RULE) -> subprocess.CompletedProcess[str]:
    (folder / "rule.py").write_text(rule)
    (folder / "test_rule.py").write_text(f"import os\nfrom rule import overlaps\ndef test_rule(): assert {assertion}")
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
    assert broken.stdout.count("SURVIVED") == 2
    assert "also fails without a mutation" in broken.stdout


def test_another_process_also_has_the_mutation(tmp_path: Path) -> None:
    command = shlex.join([sys.executable, "-c", "import rule; assert rule.overlaps(2, 2, 3)"])
    assert mutate(tmp_path, f"os.system({command!r}) == 0").stdout.count("SURVIVED") == 1
    assert (tmp_path / "rule.py").read_text() == RULE


def test_what_a_test_reaches_is_remembered_until_that_code_changes(tmp_path: Path) -> None:
    assert "what 1 new or affected" in mutate(tmp_path, "overlaps(2, 2, 3)").stdout

    moved = mutate(tmp_path, "overlaps(2, 2, 3)", f"def unused():\n    return 1\n{RULE}").stdout
    assert "what 0 new or affected" in moved
    assert "SURVIVED no test reaches it unused" in moved
    assert moved.count("SURVIVED") == 2

    assert "what 1 new or affected" in mutate(tmp_path, "overlaps(2, 2, 3)", RULE.replace("w + r", "r + w")).stdout


@pytest.mark.skipif(not shutil.which("git"), reason="Git isn't installed")
def test_moved_lines_are_old_and_uncommitted_ones_are_new(tmp_path: Path) -> None:
    (checkout := tmp_path / "checkout").mkdir()
    git = ["git", "-C", checkout, "-c", "user.name=Ada", "-c", "user.email=ada@example.org"]
    (checkout / "rule.py").write_text(RULE)
    (checkout / "same.py").write_text("n = 3\n")
    for command in ("init", "add .", "commit --no-gpg-sign --no-verify --message first"):
        subprocess.run([*git, *command.split()], check=True)
    (checkout / "rule.py").rename(checkout / "moved.py").write_text(RULE.replace(">", ">="))
    (checkout / "new.js").write_text("let w;\nlet r;\n")

    assert changed_lines(checkout, "HEAD", tmp_path) == {checkout / "moved.py": {6}, checkout / "new.js": {1, 2}}
    assert b"?? new.js" in subprocess.check_output([*git, "status", "--porcelain"])


@pytest.mark.release("stryker")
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
