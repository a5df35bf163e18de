"""The search says what evidence it has, its tables and reductions lose no run, and shrinking invents none."""

from collections import deque

import pytest

from engine.lab.findings import investigate
from engine.lab.runtime.exercise import Check, Rubric, invokes_of
from engine.lab.runtime.process import Event
from engine.lab.runtime.program import Program
from engine.lab.search.chance import Chance
from engine.lab.search.process_table import ProcessTable
from engine.lab.search.run import ScheduledRun
from engine.lab.search.scheduler import Scheduler
from engine.lab.search.states import HISTORY, StateSpace, appended
from tests.support.lab_protocols import ABD, MUTATIONS, PRIMARY_BACKUP, exercise_with, outcomes, solution
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on

pytestmark = pytest.mark.slow

TWO_WRITES = ["A write x apple", "A write x pear", "B read x"]


def _histories(source: str, check: Check, drops_late_requests: bool) -> set[tuple[Event, ...]]:
    table = ProcessTable(Program(source), check.node_names, 10**9)
    kept = set() if drops_late_requests else None
    while True:
        space = StateSpace(table, "linearizability", check, kept)
        queue = deque([space.initial])
        seen = {space.initial}
        while queue:
            state = queue.popleft()
            moves = space.normal_moves(state) + space.fault_moves(state)
            found = {space.apply(state, move) for move in moves} - seen
            seen |= found
            queue += found
        if not (wrong := space.wrongly_dropped()):
            return {state[HISTORY].events for state in seen}
        kept |= wrong


def _random_history(program: Program, check: Check, seed: int) -> tuple[Event, ...]:
    """Deliver single messages, without tables."""
    run = ScheduledRun(program, Rubric(exercises()["restarts"].file), check)
    Scheduler(run, invokes_of(check.operations), Chance(seed, "test"), may_overtake=False).explore(100)
    history: tuple[Event, ...] = ()
    for event in (event for cause, outputs in run.handled for event in (cause, *outputs)):
        history = appended(history, event) if event.kind in ("invoke", "return") else history
    return history


SOURCES = {
    "write to all": solution("write-to-all"),
    "counts acknowledgments": exercises()["duplicates"].start,
    "forgets the disk": exercises()["restarts"].start,
    "primary and backup": PRIMARY_BACKUP.replace("timeout=node != self.nodes[-1]", "timeout=False"),
}
SMALL = (
    Check("restart", TWO_WRITES, nodes=2, faults=["restart"]),
    Check("duplicate", TWO_WRITES, nodes=2, faults=["duplicate"]),
    Check("three nodes", ["A write x apple", "B read x"], faults=["restart"]),
)


@pytest.mark.parametrize("name", SOURCES)
@pytest.mark.parametrize(
    "check",
    [
        pytest.param(check, id=check.name, marks=pytest.mark.release("engine") if check.nodes > 2 else ())
        for check in SMALL
    ],
)
def test_the_reductions_lose_no_history(name: str, check: Check) -> None:
    found = _histories(SOURCES[name], check, drops_late_requests=True)
    assert found == _histories(SOURCES[name], check, drops_late_requests=False)
    program = Program(SOURCES[name])
    assert {_random_history(program, check, seed) for seed in range(50)} <= found


def test_a_late_request_that_only_matters_later_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    # The first write's request changes nothing while its value is there. It does after the second write.
    monkeypatch.setattr("engine.lab.search.examine.RUNS_MIN", 0)
    check = f"Check('late', {TWO_WRITES}, nodes=1, faults=['duplicate'])"
    [result] = investigate(solution("one-node"), exercise_with(check)).results
    assert result.run and result.runs == 0


def test_a_protocol_that_never_answers_fails_even_if_its_clients_overlap() -> None:
    polls = solution("one-node", "        return await", "        while True:\n            await")
    assert outcomes(polls, "Check('two', ['A read x', 'B read x'], nodes=1)") == ["exercise.problem.endless"]


@pytest.mark.parametrize(
    ("source", "steps", "is_exhaustive"),
    [
        (ABD, 20_000, True),
        (ABD, 1000, False),
        (ABD.replace("    def on_get", "    def on_timer(self):\n        pass\n\n    def on_get"), 2000, False),
        (ABD.replace("return value", "import random\n        random.random()\n        return value"), 20_000, False),
        (ABD.replace("return value", "import asyncio\n        return await asyncio.sleep(1, value)"), 30_000, True),
    ],
    ids=["plain", "a small budget", "a timer", "random", "a sleep"],
)
def test_only_a_finished_search_claims_every_order(source: str, steps: int, is_exhaustive: bool) -> None:
    check = f"Check('small', ['A write x apple', 'B read x'], steps={steps})"
    [result] = investigate(source, exercise_with(check)).results
    assert (result.word, bool(result.states)) == ("ok", is_exhaustive) and result.runs >= 20


def test_there_is_progress_until_the_end() -> None:
    percents: list[int] = []
    investigate(ABD, exercise_with("LongRuns(steps=10_000)"), lambda _, percent: percents.append(percent))
    assert percents == sorted(percents) and len(set(percents)) >= 5


@pytest.mark.parametrize(("name", "old", "new"), MUTATIONS[::12])
def test_a_shrunk_run_only_has_messages_that_were_sent_and_faults_that_are_allowed(
    name: str, old: str, new: str
) -> None:
    result = report_on(solution(name, old, new), name).failed
    assert result and result.run
    run = result.run
    sent = []
    arrived = []
    for event, outputs in run.handled:
        if event.kind in ("request", "reply"):
            assert event in sent and ("duplicate" in result.check.faults or event not in arrived)
            arrived.append(event)
        sent += outputs
    faults = [action.kind for action in run.actions if action.kind in ("restart", "crash", "loss")]
    assert {*faults} <= {*result.check.faults} and len(faults) <= result.check.faults_max


def test_a_long_run_is_shrunk_to_what_its_failure_needs() -> None:
    workload = "lambda: ['D write y fig', 'A write x apple', *['B read x', 'D read y', 'C read x'] * 3]"
    checks = f"LongRuns(workload={workload}, nodes=[5, 5, 5, 5, 3], faults=['duplicate'])"
    chart = investigate(solution("two-writers"), exercise_with(checks)).charts[0]
    assert (len(chart.nodes), len(chart.rows)) == (3, 4)
    assert chart.origin and chart.origin.facts["count"] == 3
