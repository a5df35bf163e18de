"""The verdict is an entity among a run's changes."""

import pytest

from engine import Simulation
from engine.checks import HistoryError, from_changes, linearizable
from engine.checks.linearizability.monitor import LiveVerdict, Monitor, linearization
from engine.model.changes import Change, VerdictState
from engine.model.commands import Configure, Crash, Read, Restart, Workload, Write
from engine.model.scenario import Scenario
from tests.support.short_histories import changes_of, story, unknown, violated


def run(settings: Configure) -> list[Change]:
    """A write that only n1 stores, and a read that misses it."""
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=2, settings=settings), seed=1)
    sim.apply(Write("A", "x", "apple"))
    sim.run_until(10_000)
    sim.apply(Crash("n2"))
    sim.apply(Write("A", "x", "pear"))
    sim.run_until(20_000)
    for command in (Restart("n2"), Crash("n1"), Read("B", "x")):
        sim.apply(command)
    sim.run_until(30_000)
    return sim.take_changes()


STALE = run(Configure(latency="EVEN", w=1, r=1))


def verdicts(changes: list[Change]) -> list[tuple[int, str, str]]:
    states = [(change.at_us, change.fields) for change in changes if isinstance(change.fields, VerdictState)]
    return [(at_us, state.word, state.code) for at_us, state in states]


def test_the_verdict_changes_when_the_stale_read_ends() -> None:
    live = LiveVerdict()
    watched = live.watch(STALE)
    assert watched[0] == Change(0, "verdict", "verdict", VerdictState("ok", "linearizable", {}, ()))
    assert verdicts(watched) == [(0, "ok", "linearizable"), (22_000, "violated", "lost_write")]
    assert [change for change in watched if change.kind != "verdict"] == STALE
    place = next(number for number, change in enumerate(watched) if number and change.kind == "verdict")
    before = watched[place - 1]
    assert (before.kind, before.id, before.fields.outcome) == ("operation", "op3", "ok")
    assert live.present() == watched[place]


def test_it_agrees_with_the_checker() -> None:
    live = LiveVerdict()
    live.watch(STALE)
    present, verdict = live.present(), linearizable(from_changes(STALE))
    assert present is not None and isinstance(present.fields, VerdictState)
    state = present.fields
    assert (state.word, state.code, state.facts, state.witness) == (
        verdict.word,
        verdict.code,
        verdict.facts,
        verdict.witness,
    )


def test_batches_of_changes_make_no_difference() -> None:
    whole, pieces = LiveVerdict(), LiveVerdict()
    watched = [change for start in range(0, len(STALE), 7) for change in pieces.watch(STALE[start : start + 7])]
    assert watched == whole.watch(STALE)


def test_the_verdict_is_ok_before_anything_happens() -> None:
    live = LiveVerdict()
    assert live.present() is None
    assert live.watch([]) == [live.present()]
    assert live.watch([]) == []
    assert verdicts(live.watch(STALE)) == [(22_000, "violated", "lost_write")]


def test_siblings_are_unknown() -> None:
    sim = Simulation(
        Scenario(name="t", title="", claim="", nodes=1, settings=Configure(latency="EVEN", versions="vector")), seed=1
    )
    for command in (Write("A", "x", "apple"), Write("B", "x", "pear")):
        sim.apply(command)
    sim.run_until(10_000)
    sim.apply(Read("A", "x"))
    sim.run_until(20_000)
    assert [word for _, word, _ in verdicts(LiveVerdict().watch(sim.take_changes()))] == ["ok", "unknown"]


def test_it_agrees_with_a_monitor_after_every_change() -> None:
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=3, settings=Configure(w=1, r=1)), seed=2)
    sim.apply(Workload(300, 0.5, 3))
    sim.run_until(1_000_000)
    live, monitor = LiveVerdict(), Monitor()
    for change in sim.take_changes():
        verdict = monitor.observe_change(change)
        live.watch([change])
        present = live.present()
        assert present is not None and isinstance(present.fields, VerdictState)
        assert (present.fields.word, present.fields.witness) == (verdict.word, verdict.witness)
    assert monitor.verdict.word == "violated"


def test_the_first_violation_of_any_key_counts_more_than_a_doubt() -> None:
    changes = changes_of("increment(1) 0-? on z, r(0) 0-1 on z, r(a) 2-9 on y, r(b) 3-4")
    live = LiveVerdict()
    assert verdicts(live.watch(changes))[1:] == [(1, "unknown", "within_bounds"), (4, "violated", "value_from_nowhere")]
    assert (
        live.verdict
        == linearizable(from_changes(changes))
        == violated("value_from_nowhere", "4", reader="A", value="b")
    )


def test_the_first_verdict_has_the_time_of_the_first_change() -> None:
    assert verdicts(LiveVerdict().watch(changes_of("w(a) 5-6")[1:])) == [(5, "ok", "linearizable")]
    assert verdicts(LiveVerdict().watch([])) == [(0, "ok", "linearizable")]


def test_a_monitor_refuses_what_only_the_search_can_check() -> None:
    with pytest.raises(HistoryError) as refused:
        Monitor().begin(*story("append(a) 0-1"))
    assert (refused.value.code, refused.value.field, refused.value.facts["value"]) == ("unknown_op", "kind", "append")


# The order of each story, and whether it takes a search to find it.
LINEARIZATIONS = {
    "keys are merged by time": ("r(a) 0-9, w(a) 4-5, w(b) 1-2 on y, r(b) 6-7 on y", "3 2 1 4", False),
    "concurrent writes are ordered by their reads": (
        "w(a) 0-5, w(b) 1-6, r(a) 7-8, r() 2-3, w(c) 0-?, r(b) 9-?",
        "4 2 1 3",
        False,
    ),
    "a write without an answer is read": ("w(a) 0-?, r(a) 1-2, r(a) 1-99, w(b) 3-4", "1 2 3 4", False),
    "a compare-and-set waits for its value": ("cas(a>b) 0-5, w(a) 1-2", "2 1", True),
    "an empty read follows a delete": ("w(a) 0-1, d() 2-3, r() 4-5", "1 2 3", True),
    "a read names the wrong write of its value": ("w(a) 0-1 from 1, w(a) 2-3 from 2, r(a) 4-5 from 1", "1 2 3", True),
}


@pytest.mark.parametrize("name", LINEARIZATIONS)
def test_a_linearization_explains_the_history(name: str) -> None:
    text, order, needs_search = LINEARIZATIONS[name]
    assert [operation.id for operation in linearization(story(text)) or ()] == order.split()
    assert (linearization(story(text), budget=0) is None) == needs_search


@pytest.mark.parametrize("text", ["w(a) 0-1, r() 2-3", "w(a) 0-1, r(b|a) 2-3", "increment(1) 0-1"])
def test_violations_siblings_and_counters_have_no_linearization(text: str) -> None:
    assert linearization(story(text)) is None


def test_an_invocation_can_change_the_verdict() -> None:
    assert verdicts(LiveVerdict().watch(changes_of("increment(many) 1-?")))[1:] == [(1, "unknown", "not_merged")]


def test_an_equal_verdict_is_not_reported_again() -> None:
    changes = changes_of("increment(1) 0-?, increment(1) 0-9 refused, r(0) 1-2")
    assert verdicts(LiveVerdict().watch(changes))[1:] == [(2, "unknown", "within_bounds")]


def test_a_key_that_is_ok_does_not_hide_a_doubt() -> None:
    assert linearizable(story("r() 0-1 on y, r(a|b) 2-3")) == unknown("siblings", "2", reader="A", count=2)
