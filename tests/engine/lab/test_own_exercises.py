"""An exercise is one file, which can have its own invariants, and its own mistakes."""

import re

import pytest

from engine.lab.findings import investigate
from tests.support import ROOT
from tests.support.lab_protocols import exercise_with, outcomes, solution
from webapp.lab.exercises import read_exercise
from webapp.lab.feedback import text_of

pytestmark = pytest.mark.slow

CHECK = "Check('one', ['A write x apple', 'B read x'], nodes=1, steps=1000)"
RAFT = (ROOT / "examples" / "raft.py").read_text()
# The three rules that the starting code lacks.
RULES = {
    "votes": ("in (None, candidate)", "in (None, candidate) and last >= self.last()"),
    "late messages": ('  self.disk["log"] = log', '  if self.disk["log"][: len(log)] != log: self.disk["log"] = log'),
    "figure 8": ("if log:", "if log and log[-1][0] == term:"),
}


@pytest.mark.parametrize(
    ("checks", "more", "sentence"),
    [
        ("", "", "CHECKS needs 1 to 20"),
        ("'one'", "", "CHECKS has to be a list of checks"),
        ("Check('one', ['A write apple'])", "", "line 5. 'A write apple' isn’t an operation like"),
        ("Check('one', 'A read x')", "", "have to be a list"),
        ("Check('one', ['A read x'], faults='restart')", "", "has to be a list, as in ['restart']"),
        ("Check('one', ['A read x'], size=3)", "", "Unexpected keyword argument 'size'"),
        ("Check('one', ['A propose x apple'])", "", "clients can only write and read"),
        ("LongRuns(nodes=[8])", "", "nodes can’t be 8"),
        ("LongRuns(workload=lambda: ['A propose x apple'])", "", "clients can only write and read"),
        ("LongRuns(workload=lambda: 1 / 0)", "", "line 5. ZeroDivisionError"),
        (CHECK, "GOAL = 'safety'", "GOAL can’t be 'safety'"),
        (CHECK, "HINTS = [Hint(['text'], when=['restarts'])]", "“when” can’t be 'restarts'"),
        (CHECK, "INVARIANT = []", "has to be spelled INVARIANTS"),
        (CHECK, "INVARIANTS = [lambda run: run.nodes[0].leads]", "Line 6 of the exercise couldn’t check"),
        (CHECK, "import os", "line 6. It can’t use os"),
    ],
)
def test_a_broken_exercise_is_not_blamed_on_the_learner(checks: str, more: str, sentence: str) -> None:
    findings = investigate(solution("one-node"), exercise_with(checks, more))
    assert findings.problem and sentence in text_of(findings.problem)
    assert (findings.word, findings.problem.line) == ("unknown", 0)


@pytest.mark.parametrize(
    ("body", "word"),
    [
        ("assert all(node.disk.get('x') in (None, 'apple') for node in run.nodes)", "ok"),
        ("assert not run.nodes[0].disk", "exercise.problem.invariant"),
        ("return all(operation.outcome != 'ok' for operation in run.operations)", "exercise.problem.invariant"),
    ],
)
def test_an_invariant_is_checked_after_each_step(body: str, word: str) -> None:
    assert outcomes(solution("one-node"), CHECK, f"def rule(run):\n    {body}\nINVARIANTS = [rule]") == [word]


@pytest.mark.parametrize(
    ("file", "sentence"),
    [("(", "can’t read line 1"), ("CHECKS = []", "needs a docstring"), (exercise_with("", "START = 2 * 'x'"), "plain")],
)
def test_a_file_that_is_no_exercise_is_refused_without_running_it(file: str, sentence: str) -> None:
    with pytest.raises(ValueError, match=sentence):
        read_exercise(file)


def test_the_guide_has_the_example() -> None:
    example = re.findall(r"```python\n(.*?)```", (ROOT / "docs/guides/exercises.md").read_text(), re.S)[-1]
    assert f"\n\n{example}\n\n" in RAFT


@pytest.mark.parametrize(
    "missing",
    ["votes", *(pytest.param(name, marks=pytest.mark.release("engine")) for name in ("late messages", "figure 8", ""))],
)
def test_the_example_needs_each_rule_of_raft(missing: str) -> None:
    source = read_exercise(RAFT).start
    for name, (old, new) in RULES.items():
        assert source.count(old) == 1
        source = source if name == missing else source.replace(old, new)
    problem = investigate(source, RAFT).problem
    assert (problem and problem.code) == ("exercise.problem.invariant" if missing else None)
