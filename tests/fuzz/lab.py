"""The lab's search accepts each solution, and finds each wrong protocol that we know.

A learner always gets the same answer for the same code. So a seed only chooses the protocol.
"""

from collections.abc import Callable
from functools import partial

from engine.lab.findings import investigate
from tests.support import ROOT
from tests.support.lab_protocols import MUTATIONS, RETRIES_ELSEWHERE, SKIPS_ACCEPT, SUBTLE_BUGS, solution
from webapp.lab.exercises import exercises, read_exercise
from webapp.lab.feedback import report_on

ROWS_MAX = 12


def solution_passes(name: str) -> None:
    report = report_on(solution(name), name)
    assert report, f"The solution of {name} doesn't pass.\n{report}"


def wrong_line_is_caught(name: str, old: str, new: str) -> None:
    report = report_on(solution(name, old, new), name)
    assert report.problem and ".mistake." not in report.problem.code, f"{name} with {new!r} isn't caught.\n{report}"
    assert report.hint, f"{name} with {new!r} gets no hint.\n{report}"


def subtle_bug_is_caught(bug: str) -> None:
    name, source = SUBTLE_BUGS[bug]
    report = report_on(source, name)
    assert report.problem and report.problem.code != "exercise.mistake.exception", f"“{bug}” isn't caught.\n{report}"
    assert len(report.charts[0].rows) <= ROWS_MAX, f"The run for “{bug}” is too long.\n{report}"


def unfinished_attempt_is_caught(name: str, source: str) -> None:
    report = report_on(source, name)
    assert report.word == "violated", f"An unfinished attempt in {name} isn't caught.\n{report}"


def gossip_that_stops_after_many_rounds_is_caught() -> None:
    counts = "        self.rounds = getattr(self, 'rounds', 0) + bool(self.disk)\n"
    source = solution(
        "gossip", "        for peer in self.peers:", f"{counts}        for peer in self.peers * (self.rounds < 15):"
    )
    only_outage = f"{exercises()['gossip'].file}\nCHECKS = [check for check in CHECKS if check.name == 'A long outage']"
    assert investigate(source, only_outage).word == "violated", "Gossip that stops isn't caught."


def three_elections_give(comparison: str, word: str) -> None:
    source = read_exercise((ROOT / "examples" / "raft.py").read_text()).start
    source = source.replace("in (None, candidate)", f"in (None, candidate) and {comparison}")
    source = source.replace(
        '  self.disk["log"] = log', '  if self.disk["log"][: len(log)] != log: self.disk["log"] = log'
    )
    only_slow = (
        f"{exercises()['restarts'].file}\nCHECKS = [check for check in CHECKS if 'slow' in check.name]\nHINTS = []"
    )
    assert investigate(source, only_slow).word == word, f"Raft with {comparison} isn't {word}."


CASES: list[Callable[[], None]] = [
    *(partial(wrong_line_is_caught, *mutation) for mutation in MUTATIONS),
    *(partial(subtle_bug_is_caught, bug) for bug in SUBTLE_BUGS),
    partial(unfinished_attempt_is_caught, "writing-back", RETRIES_ELSEWHERE),
    partial(unfinished_attempt_is_caught, "paxos", SKIPS_ACCEPT),
    gossip_that_stops_after_many_rounds_is_caught,
    partial(three_elections_give, "last >= self.last()", "ok"),
    partial(three_elections_give, "last[1] >= self.last()[1]", "violated"),
    *(partial(solution_passes, name) for name in exercises()),
]


def lab(seed: int) -> list[str]:
    try:
        CASES[seed % len(CASES)]()
    except AssertionError as error:
        return [str(error)]
    return []
