"""Each exercise of the lab rejects its starting code and small changes of its solution, and accepts that solution.

These searches are short. The long ones are in the fuzzer ``lab``.
"""

import re
from pathlib import Path

import pytest

from engine.lab.explain.hints import hints_for
from engine.lab.findings import Findings, _with_explanation, investigate
from engine.lab.runtime.exercise import Rubric, invokes_of
from engine.lab.runtime.program import Program
from engine.lab.search.run import Action, ScheduledRun
from tests.support import ROOT
from tests.support.lab_protocols import LAZY_CACHE, MUTATIONS, RETRIES_ELSEWHERE, SKIPS_ACCEPT, solution
from tests.support.recorded import assert_recorded, checksum
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on, text_of

pytestmark = pytest.mark.slow

SCHEDULES = Path(__file__).parent / "schedules"


def with_first_check(name: str, folder: Path) -> str:
    """Return the path of an exercise whose first check stands for the others."""
    file = folder / "short.py"
    # Hints may name the other checks.
    file.write_text(f"{exercises()[name].file}\nCHECKS = CHECKS[:1]\nHINTS = []\n", encoding="utf-8")
    return str(file)


@pytest.fixture
def without_shrinking(monkeypatch: pytest.MonkeyPatch) -> None:
    """If only the verdict counts, shrinking would take most of the time."""
    monkeypatch.setattr("engine.lab.search.shrink.BUDGET", 0)


@pytest.mark.parametrize("name", exercises())
def test_the_starting_code_fails_with_a_hint(name: str) -> None:
    exercise = exercises()[name]
    report = report_on(exercise.file_with(exercise.start))
    assert (report.exercise, report.word) == (exercise, "violated")
    assert "\nHint: " in str(report)
    assert report.charts[0].marks and len(report.charts[0].rows) <= 6
    assert_recorded(__file__, name, str(report))
    others = [(chart.name, chart.title, chart.why, [row.text for row in chart.rows]) for chart in report.charts[1:]]
    assert_recorded(__file__, f"{name} passing", others)


@pytest.mark.parametrize("name", exercises())
def test_a_solution_gets_its_evidence_and_its_costs(name: str, tmp_path: Path) -> None:
    report = report_on(solution(name), with_first_check(name, tmp_path))
    assert report, str(report)
    assert_recorded(__file__, f"{name} solved", str(report))


@pytest.mark.parametrize(("name", "old", "new"), MUTATIONS[2::6])
def test_a_wrong_line_gets_a_short_run_and_its_cause(name: str, old: str, new: str) -> None:
    report = report_on(solution(name, old, new), name)
    assert_recorded(__file__, f"{name} with {checksum(new)}", "\n".join(report.conclusion(hints=3)))


@pytest.mark.parametrize(
    ("old", "new", "hint"),
    [
        ("self.round, self.name", "self.round, ''", "Compare the ballots"),
        ("max(promises)", "min(promises)", "How does it choose"),
        ('self.disk.setdefault("promised", NEVER)', 'self.disk["promised"] = NEVER', "before its restart"),
        ('if ballot < self.disk["promised"]', "if False", "What is its promise worth"),
        ('if ballot < self.disk["promised"]', 'if ballot != self.disk["promised"]', "No other proposer was in the way"),
        ("if all(votes)", "if any(votes)", "really decided"),
    ],
)
def test_the_hint_for_paxos_fits_the_bug(old: str, new: str, hint: str) -> None:
    assert hint in str(report_on(solution("paxos", old, new), "paxos"))


def stored_run(name: str, source: str, check_name: str) -> ScheduledRun:
    """Replay an exercise's schedule. Each line has an action's kind, source, target, root, call, and message."""
    rubric = Rubric(exercises()[name].file)
    program = Program(source)
    program.on_call = rubric.on_call
    (check,) = (check for check in rubric.checks if check.name == check_name)
    invokes = invokes_of(check.operations)
    run = ScheduledRun(program, rubric, check)
    for line in (SCHEDULES / f"{name}.txt").read_text(encoding="utf-8").splitlines():
        kind, sender, target, root, call, *message = line.split()
        action = Action(kind, sender, target, int(root), int(call), *message)
        if kind == "invoke":
            action = action._replace(operation=invokes[action.root].payload)
        assert run.take(action) is not None, line
    return run


@pytest.mark.parametrize(
    ("name", "source", "check", "hint"),
    [
        ("writing-back", RETRIES_ELSEWHERE, "Two writes", "even after its retry"),
        ("paxos", SKIPS_ACCEPT, "Five proposers", "ballots in which they did"),
    ],
    ids=["a retry at another coordinator", "equal values skip the second round"],
)
def test_a_bug_with_unfinished_attempts_gets_its_hint(name: str, source: str, check: str, hint: str) -> None:
    findings = _with_explanation(Findings(), stored_run(name, source, check), operations_before_shrinking=0)
    assert hint in text_of(findings.hint)


@pytest.mark.parametrize("refusal", ["False", "{'ok': False}", "(False, 0)", "'no'"])
def test_a_hint_takes_no_refusal_for_a_yes(refusal: str) -> None:
    # The only bug is in how a proposer chooses.
    source = solution("paxos", "max(promises)", "min(promises)").replace("return False", f"return {refusal}")
    source = source.replace("all(promises)", f"{refusal} not in promises").replace(
        "all(votes)", f"{refusal} not in votes"
    )
    run = _run_with_refusal(source)
    assert text_of(hints_for(run, "ignored")[0]).startswith("The proposer heard")


def _run_with_refusal(source: str) -> ScheduledRun:
    """Return a failure of Paxos, after which an old request arrives again, and is refused."""
    failed = report_on(source, "paxos").failed
    assert failed and failed.run
    run = failed.run
    last_prepare = next(event for event in reversed(run.events) if "Prepare" in event.payload)
    first_prepare = next(event for event in run.events if "Prepare" in event.payload)
    run.handle(first_prepare._replace(target=last_prepare.target))
    assert run.view.deliveries[-1].message.ballot < last_prepare.payload.value.ballot
    return run


@pytest.mark.parametrize(
    "name", ["majorities", "versions", "two-writers", "writing-back", "duplicates", "restarts", "paxos"]
)
@pytest.mark.usefixtures("without_shrinking")
def test_half_of_four_nodes_is_no_majority(name: str) -> None:
    source = solution(name).replace("self.majority", "(len(self.nodes) + 1) // 2")
    only_four_nodes = f"{exercises()[name].file}\nCHECKS = [check for check in CHECKS if check.nodes == 4]"
    findings = investigate(source, only_four_nodes)
    assert findings.word == "violated" and findings.hint
    assert re.search("four nodes|Are they a majority", text_of(findings.hint))


def test_a_failure_says_where_the_value_was_lost_and_the_runs_that_pass_show_it() -> None:
    failing, *passing = report_on(LAZY_CACHE, "restarts").charts
    lines = LAZY_CACHE.splitlines()
    assert [lines[mark.line - 1].strip() for mark in failing.marks] == [
        "self.cache = {}",
        "if version > self.cache.get(key, EMPTY)[0]:",
    ]
    restart, late = (failing.rows[mark.row - 1] for mark in failing.marks)
    assert [(cell.place, cell.kind) for cell in restart.cells] == [("memory", "wiped")]
    assert {(cell.label.value, cell.is_blamed) for cell in late.cells} == {("pear", True)}
    assert text_of(failing.rows[late.sent_in - 1].text) == "Ada sends Put pear"
    # Only the replies to Get say something.
    assert [bool(reply.label) for row in failing.rows for reply in row.replies] == [True, True, False, False] * 3
    assert [reply.label.value for row in failing.rows for reply in row.replies if reply.decides] == ["pear"] * 2
    assert [text_of(chart.name) for chart in passing] == ["Without the restart", "With the Put on time"]
    assert {text_of(chart.rows[-1].end.text) for chart in passing} == {"Read apple"}


@pytest.mark.parametrize(
    ("name", "old", "new", "advice"),
    [
        ("one-node", "self.disk.get(key)", "self.disk[key]", "`.get(key)` returns None"),
        ("one-node", "self.disk[key] =", "disk[key] =", "Put `self.` before"),
        ("one-node", "self.disk[key] =", "self.disk =", "has to stay a dict"),
        ("one-node", "on_get(self, key)", "on_get(key)", "A handler’s parameters"),
        ("one-node", "Put(key, value))", "Put(key, value, 1))", "one argument for each field"),
        ("write-to-all", "Get(key), 1)", "Get(key))", "how many replies"),
        ("write-to-all", "Get(key), 1)", "Get(key), 1)[0]", "needs parentheses"),
        ("write-to-all", "replies[0]", "replies", "only the value"),
        ("write-to-all", "replies[0]", "replies", "no one had written that"),
        ("write-to-all", "return replies[0]", "replies[0]", "need a `return`"),
        ("one-node", "return self.disk", "self.disk", "need a `return`"),
        ("write-to-all", "replies[0]", "max(replies + replies)", "Skip those replies"),
        ("one-node", "self.disk[key] =", "self.data[key] =", "Create any other attribute"),
        ("majorities", "Get(key), self.majority", "Get(key), self.majority()", "takes no parentheses"),
        ("versions", "key, self.version,", "key, (self.version, self.name),", "need the same form"),
        ("one-node", 'await self.ask("n1", Put(key, value))', "return False", "has given up"),
        ("duplicates", "acks.add(node)", "acks.add(reply)", "No node is down"),
    ],
)
def test_a_slip_gets_its_own_advice(name: str, old: str, new: str, advice: str) -> None:
    assert advice in str(report_on(solution(name, old, new), name))


def test_writing_to_all_nodes_is_not_gossip() -> None:
    source = solution("versions", "self.majority)\n\n    async def read", "3)\n\n    async def read")
    source = source.replace("EMPTY = 0,", "EMPTY = (0, ''),")
    source = source.replace("key, self.version,", "key, (self.version, self.name),")
    assert report_on(source, "gossip").word == "violated"


def test_costs_are_compared_with_the_solution(tmp_path: Path) -> None:
    asks_twice = "        await self.quorum(Get(key), 1)\n        replies ="
    source = solution("majorities", "        replies =", asks_twice)
    report = str(report_on(source, with_first_check("majorities", tmp_path)))
    assert "write: round trips 1, messages 6. Our solution: 1 and 6." in report
    assert "read: round trips 2, messages 12. Our solution: 1 and 6." in report


def test_the_guide_shows_what_its_example_prints() -> None:
    guide = (ROOT / "docs" / "guides" / "lab.md").read_text()
    code, output = (re.findall(rf"```{kind}\n(.*?)```", guide, re.S)[0] for kind in ("python", "text"))
    assert output in str(report_on(code, "writing-back"))
