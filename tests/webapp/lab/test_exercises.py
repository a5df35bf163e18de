"""Each exercise of the lab rejects its starting code and small changes of its solution, and accepts that solution."""

import re
from pathlib import Path

import pytest

from engine.lab.explain.hints import hints_for
from engine.lab.findings import investigate
from engine.lab.search.run import ScheduledRun
from tests.support import ROOT
from tests.support.lab_protocols import LAZY_CACHE, MUTATIONS, RETRIES_ELSEWHERE, SKIPS_ACCEPT, SUBTLE_BUGS, solution
from tests.support.recorded import assert_recorded, checksum
from webapp.lab.exercises import exercises, read_exercise
from webapp.lab.feedback import report_on, text_of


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
    """The first check stands for the others."""
    file = tmp_path / "short.py"
    file.write_text(f"{exercises()[name].file}\nCHECKS = CHECKS[:1]\n", encoding="utf-8")
    assert_recorded(__file__, f"{name} solved", str(report_on(solution(name), str(file))))


@pytest.mark.parametrize(("name", "old", "new"), MUTATIONS[2::6])
def test_a_wrong_line_gets_a_short_run_and_its_cause(name: str, old: str, new: str) -> None:
    report = report_on(solution(name, old, new), name)
    assert_recorded(__file__, f"{name} with {checksum(new)}", "\n".join(report.conclusion(hints=3)))


# The later exercises take the longest.
@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=pytest.mark.release("course") if place > 4 else ())
        for place, name in enumerate(exercises())
    ],
)
def test_the_solution_passes(name: str) -> None:
    report = report_on(solution(name), name)
    assert report, str(report)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "old", "new"), MUTATIONS)
def test_a_wrong_line_is_caught(name: str, old: str, new: str) -> None:
    report = report_on(solution(name, old, new), name)
    assert report.problem and ".mistake." not in report.problem.code, str(report)
    assert "\nHint: " in str(report)


@pytest.mark.slow
@pytest.mark.parametrize("bug", SUBTLE_BUGS)
def test_a_subtle_bug_is_caught(bug: str) -> None:
    name, source = SUBTLE_BUGS[bug]
    report = report_on(source, name)
    assert report.problem and report.problem.code != "exercise.mistake.exception", str(report)
    assert len(report.charts[0].rows) <= 12


@pytest.mark.slow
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


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "source", "hint"),
    [("writing-back", RETRIES_ELSEWHERE, "even after its retry"), ("paxos", SKIPS_ACCEPT, "ballots in which they did")],
    ids=["a retry at another coordinator", "equal values skip the second round"],
)
def test_a_bug_with_unfinished_attempts_is_caught_and_gets_its_hint(name: str, source: str, hint: str) -> None:
    report = report_on(source, name)
    assert report.word == "violated" and hint in str(report), str(report)


@pytest.mark.slow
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


@pytest.mark.slow
@pytest.mark.usefixtures("without_shrinking")
def test_gossip_that_stops_after_many_rounds_is_caught() -> None:
    counts = "        self.rounds = getattr(self, 'rounds', 0) + bool(self.disk)\n"
    source = solution(
        "gossip", "        for peer in self.peers:", f"{counts}        for peer in self.peers * (self.rounds < 15):"
    )
    only_outage = f"{exercises()['gossip'].file}\nCHECKS = [check for check in CHECKS if check.name == 'A long outage']"
    assert investigate(source, only_outage).word == "violated"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("comparison", "word"), [("last >= self.last()", "ok"), ("last[1] >= self.last()[1]", "violated")]
)
@pytest.mark.usefixtures("without_shrinking")
def test_a_bug_that_takes_three_elections_is_caught(comparison: str, word: str) -> None:
    source = read_exercise((ROOT / "examples" / "raft.py").read_text()).start
    source = source.replace("in (None, candidate)", f"in (None, candidate) and {comparison}")
    source = source.replace(
        '  self.disk["log"] = log', '  if self.disk["log"][: len(log)] != log: self.disk["log"] = log'
    )
    only_slow = (
        f"{exercises()['restarts'].file}\nCHECKS = [check for check in CHECKS if 'slow' in check.name]\nHINTS = []"
    )
    assert investigate(source, only_slow).word == word


@pytest.mark.slow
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


@pytest.mark.slow
def test_costs_are_compared_with_the_solution() -> None:
    asks_twice = "        await self.quorum(Get(key), 1)\n        replies ="
    report = str(report_on(solution("majorities", "        replies =", asks_twice), "majorities"))
    assert "write: round trips 1, messages 6. Our solution: 1 and 6." in report
    assert "read: round trips 2, messages 12. Our solution: 1 and 6." in report


def test_the_guide_shows_what_its_example_prints() -> None:
    guide = (ROOT / "docs" / "guides" / "lab.md").read_text()
    code, output = (re.findall(rf"```{kind}\n(.*?)```", guide, re.S)[0] for kind in ("python", "text"))
    assert output in str(report_on(code, "writing-back"))
