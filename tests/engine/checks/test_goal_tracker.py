"""Goals and measures are entities among a run's changes."""

import copy
from random import Random

import msgspec
import pytest
from msgspec import structs

from engine import SCENARIOS, Simulation
from engine.checks.goal_tracker import Derived, LiveGoals
from engine.checks.linearizability.monitor import LiveVerdict
from engine.model.changes import (
    Change,
    GoalState,
    HintState,
    MeasureState,
    NodeState,
    NoteState,
    RecordState,
    Sibling,
    State,
)
from engine.model.commands import Configure, Read, Workload
from engine.model.goals import Goal, Measure
from engine.model.scenario import Scenario
from engine.model.values import Version
from tests.support.seeds import each_seed
from tests.support.short_histories import changes_of

EMPTY = Scenario(name="t", title="", claim="")


def goal(**fields: object) -> Goal:
    return msgspec.convert({"id": "g", "kind": "node"} | fields, Goal)


def measure(**fields: object) -> Measure:
    return msgspec.convert({"id": "m", "kind": "node", "what": "count"} | fields, Measure)


def watching(*patterns: Goal | Measure) -> LiveGoals:
    return LiveGoals(
        msgspec.structs.replace(
            EMPTY,
            goals=tuple(pattern for pattern in patterns if isinstance(pattern, Goal)),
            measures=tuple(pattern for pattern in patterns if isinstance(pattern, Measure)),
        )
    )


def node(at_us: int, name: str, status: str = "up", **fields: object) -> Change:
    return Change(
        at_us, "node", name, msgspec.convert({"kind": "node", "place": 0, "status": status} | fields, NodeState)
    )


def note(at_us: int, number: int, code: str) -> Change:
    return Change(at_us, "note", f"note{number}", NoteState(code, {"node": "n1", "records": number}))


def states_of(changes: list[Change], entity: str) -> list[tuple[int, State | None]]:
    return [(change.at_us, change.fields) for change in changes if change.id == entity]


def final(live: LiveGoals, entity: str) -> State | None:
    return next(change.fields for change in live.present() if change.id == entity)


def done(state: State | None) -> tuple[int | None, str | None]:
    assert isinstance(state, GoalState)
    return state.done_us, state.by


def number(state: State | None) -> float | str | None:
    assert isinstance(state, MeasureState)
    return state.value


# Emitted changes


def test_changes_begin_with_all_goals_and_updates_follow_their_cause() -> None:
    live = watching(goal(where={"status": "down"}, at_least=2), measure(), measure(id="s", what="sum", of="slow"))
    changes = [node(5, "n1"), node(7, "n1", "down"), node(9, "n2", "down")]
    watched = live.watch(changes)
    assert [(change.at_us, change.kind, change.id) for change in watched] == [
        (5, "goal", "g"),
        (5, "measure", "m"),
        (5, "measure", "s"),
        (5, "node", "n1"),
        (5, "measure", "m"),
        (5, "measure", "s"),
        (7, "node", "n1"),
        (7, "goal", "g"),
        (9, "node", "n2"),
        (9, "goal", "g"),
        (9, "measure", "m"),
        (9, "measure", "s"),
    ]
    assert [state for _, state in states_of(watched, "g")] == [
        GoalState(None, None, 0, 2),
        GoalState(None, None, 1, 2),
        GoalState(9, "n2", 2, 2),
    ]
    assert [state for _, state in states_of(watched, "s")] == [
        MeasureState(None, 0),
        MeasureState(1, 1),
        MeasureState(2, 2),
    ]
    assert [change for change in watched if change.kind == "node"] == changes
    assert [change.fields for change in live.present()] == [
        GoalState(9, "n2", 2, 2),
        MeasureState(2, 2),
        MeasureState(2, 2),
    ]


def test_a_scenario_without_goals_costs_nothing() -> None:
    live = watching()
    changes = [node(0, "n1")]
    assert live.watch(changes) is changes
    assert live.present() == []
    assert live.comparisons == 0


def test_a_goal_stays_met_and_is_no_longer_checked() -> None:
    live = watching(goal(where={"status": "down"}, together=True))
    live.watch([node(1, "n1", "down")])
    comparisons_before = live.comparisons
    assert live.watch([node(2, "n1", "up"), node(3, "n2", "down")]) == [node(2, "n1", "up"), node(3, "n2", "down")]
    assert done(final(live, "g")) == (1, "n1")
    assert live.comparisons == comparisons_before


GOALS_AND_MEASURES: list[Goal | Measure] = [
    goal(id="ok", kind="operation", where={"type": "write", "outcome": "ok"}, at_least=3),
    goal(id="then", kind="operation", where={"type": "read", "outcome": ["ok", "fail"]}, after="ok"),
    goal(id="everywhere", kind="record", where={"version.counter": {"min": 2}}, together=True, at_least=3),
    goal(id="spread", kind="operation", where={"copies": {"min": 3}}),
    goal(id="old", kind="operation", where={"stale": {"min": 1}}, until="then"),
    goal(id="broken", kind="verdict", where={"word": {"not": "ok"}}),
    goal(id="acks-noted", kind="note", where={"code": "ack"}, at_least=7),
    measure(id="acks", kind="operation", where={"type": "write"}, what="last", of="acks"),
    measure(id="mean", kind="operation", where={"outcome": "ok"}, what="mean", of="took_ms"),
    measure(id="flying", kind="message", where={"fate": "in_flight"}, together=True),
    measure(id="stale", kind="operation", where={"stale": {"min": 1}}, what="share", among={"saw": ["ok", "fail"]}),
    measure(id="fewest", kind="operation", where={"type": "write"}, what="min", of="copies", after="ok"),
]


def busy(name: str) -> list[Change]:
    """Run a scenario, then continue it with a workload."""
    sim = Simulation(SCENARIOS[name], seed=3)
    sim.run_until(SCENARIOS[name].ends_us)
    sim.apply(Workload(300, 0.5, 2))
    sim.run_until(SCENARIOS[name].ends_us + 200_000)
    return LiveVerdict().watch(sim.take_changes())


@pytest.mark.slow
@pytest.mark.parametrize("name", ["read-repair", "leader-dies", "cart-siblings"])
def test_batches_of_changes_make_no_difference(name: str) -> None:
    changes = busy(name)
    whole, single, pieces = watching(*GOALS_AND_MEASURES), watching(*GOALS_AND_MEASURES), watching(*GOALS_AND_MEASURES)
    watched = whole.watch(changes)
    assert [change for change in watched if change.kind not in ("goal", "measure")] == changes
    assert watched == [emitted for change in changes for emitted in single.watch([change])]
    assert watched == [emitted for at in range(0, len(changes), 37) for emitted in pieces.watch(changes[at : at + 37])]
    assert whole.present() == single.present() == pieces.present()
    last = {change.id: change for change in watched if change.kind in ("goal", "measure")}
    assert {change.id: change for change in whole.present()} == last


def test_goals_do_not_affect_the_run() -> None:
    bare = msgspec.structs.replace(EMPTY, settings=Configure(w=1, r=1))
    goals = tuple(pattern for pattern in GOALS_AND_MEASURES if isinstance(pattern, Goal))
    digests = set()
    for scenario in (bare, msgspec.structs.replace(bare, goals=goals)):
        sim = Simulation(scenario, seed=4)
        sim.apply(Workload(200))
        sim.run_until(100_000)
        digests.add(sim.digest())
    assert len(digests) == 1


# Matching

NODES = [
    node(0, "n1", slow=1),
    node(0, "n2", "down", slow=5, role="leader", term=3),
    node(0, "n3", "frozen", slow=9, skew_us=-4),
]


@pytest.mark.parametrize(
    ("where", "count"),
    [
        ({}, 3),
        ({"status": "down"}, 1),
        ({"status": ["down", "frozen"]}, 2),
        ({"status": []}, 0),
        ({"status": {"not": "down"}}, 2),
        ({"slow": 5}, 1),
        ({"slow": 5.0}, 1),
        ({"slow": "5"}, 0),
        ({"slow": True}, 0),
        ({"slow": {"min": 5}}, 2),
        ({"slow": {"max": 5}}, 2),
        ({"slow": {"min": 2, "max": 8}}, 1),
        ({"slow": {"min": 1, "not": 5}}, 2),
        ({"skew_us": {"max": -0.5}}, 1),
        ({"role": None}, 2),
        ({"role": ["leader", None]}, 3),
        ({"role": {"not": None}}, 1),
        ({"role": {"not": "leader"}}, 2),
        ({"term": {"min": 0}}, 1),
        ({"status": {"min": 0}}, 0),
        ({"id": "n2"}, 1),
        ({"id": ["n1", "n2", "n9"]}, 2),
        ({"id": "n2", "status": "up"}, 0),
        ({"status": "down", "slow": {"min": 5}}, 1),
        ({"no_such": 1}, 0),
        ({"id": "n2", "no_such": 1}, 0),
        ({"__class__": {"not": None}}, 0),
        ({"status.upper": {"not": None}}, 0),
        ({"term.real": 3}, 0),
    ],
)
def test_every_test_of_a_field(where: dict[str, object], count: int) -> None:
    live = watching(measure(where=where))
    live.watch(NODES)
    assert number(final(live, "m")) == count


def test_a_dot_selects_a_nested_field() -> None:
    hint = HintState("n1", "n2", "x", "pear", Version(4, "A"), "op1")
    change = Change(0, "hint", "n1/n2/x", hint)
    for where, count in (
        ({"version.counter": {"min": 4}}, 1),
        ({"version.counter": 5}, 0),
        ({"version.writer": "A"}, 1),
        ({"version.writer.count": 1}, 0),
        ({"version.none": None}, 1),
    ):
        live = watching(measure(kind="hint", where=where))
        live.watch([change])
        assert number(final(live, "m")) == count, where
    live = watching(measure(kind="note", where={"facts.records": {"min": 2}}))
    live.watch([note(0, 1, "moves"), note(0, 2, "moves")])
    assert number(final(live, "m")) == 1


# What counts, and when


def test_one_match_is_enough_unless_together() -> None:
    down = {"where": {"status": "down"}, "at_least": 2}
    live = watching(goal(id="ever", **down), goal(id="now", together=True, **down))
    live.watch([node(1, "n1", "down"), node(2, "n1", "up"), node(3, "n2", "down")])
    assert done(final(live, "ever")) == (3, "n2")
    assert final(live, "now") == GoalState(None, None, 1, 2)
    live.watch([Change(4, "node", "n2", None), node(5, "n1", "down")])
    assert final(live, "now") == GoalState(None, None, 1, 2), "what is gone is not there"
    live.watch([node(6, "n3", "down")])
    assert done(final(live, "now")) == (6, "n3")


def test_after_ignores_what_happened_before_the_goal() -> None:
    live = watching(
        goal(id="b", where={"status": "down"}, after="a"),
        goal(id="a", where={"id": "n1", "status": "down"}),
        measure(where={"status": "down"}, after="a"),
    )
    live.watch([node(1, "n2", "down"), node(2, "n1", "down")])
    assert final(live, "b") == GoalState(None, None, 0, 1), "what meets a is not after it"
    assert final(live, "m") == MeasureState(0, 0)
    live.watch([node(3, "n2", "down", slow=2)])
    assert done(final(live, "b")) == (3, "n2")
    assert number(final(live, "m")) == 1


def test_with_together_earlier_matches_count_if_they_still_match() -> None:
    live = watching(
        goal(id="c", where={"status": "up"}, together=True, after="b", at_least=2),
        goal(id="b", where={"status": "down"}, together=True, after="a"),
        goal(id="a", where={"id": "n9"}),
        measure(where={"status": "up"}, together=True, after="b"),
    )
    live.watch([node(1, "n1", "down"), node(2, "n2"), node(3, "n3")])
    assert final(live, "c") == GoalState(None, None, 0, 2)
    watched = live.watch([node(4, "n9")])
    assert [change.id for change in watched] == ["n9", "a", "b", "c", "m"]
    assert done(final(live, "b")) == (4, "n1")
    assert done(final(live, "c")) == (4, "n9")
    assert number(final(live, "m")) == 3


def test_until_ends_the_counting() -> None:
    live = watching(
        goal(id="late", where={"status": "down"}, until="a", at_least=3),
        goal(id="a", where={"id": "n2", "status": "down"}),
        measure(where={"status": "down"}, until="a"),
        measure(id="none", where={"status": "down"}, after="a", until="a"),
    )
    live.watch([node(at, f"n{at}", "down") for at in (1, 2, 3, 4)])
    assert final(live, "m") == MeasureState(2, 2), "what meets the goal still counts"
    assert final(live, "late") == GoalState(None, None, 2, 3)
    assert final(live, "none") == MeasureState(0, 0)


def test_a_goal_after_an_unknown_one_is_never_met() -> None:
    live = watching(goal(after="nowhere"))
    live.watch(NODES)
    assert final(live, "g") == GoalState(None, None, 0, 1)


# Measures


def test_every_kind_of_measure() -> None:
    measures = [measure(id=what, what=what, of="slow") for what in ("last", "mean", "max", "min", "sum")]
    measures += [
        measure(id="among", what="share", where={"status": "down"}, among={"slow": {"min": 2}}),
        measure(id="lasting", what="share", where={"status": "down"}, among={"slow": {"min": 2}}, together=True),
        measure(id="text", what="last", of="status"),
        measure(id="truth", what="last", of="role"),
        measure(id="nobody", what="mean", of="slow", where={"id": "n9"}),
    ]
    live = watching(*measures)

    def values() -> list[float | str | None]:
        return [number(final(live, pattern.id)) for pattern in measures]

    live.watch([node(0, "n1", slow=4)])
    assert values() == [4, 4, 4, 4, 4, 0, 0, "up", None, None]
    live.watch([node(1, "n2", "down", slow=6), node(2, "n3", slow=2)])
    assert values() == [2, 4, 6, 2, 12, 0.333333, 0.333333, "up", None, None]
    live.watch([node(3, "n2", "up", slow=1)])
    assert values() == [1, 2.333333, 4, 1, 7, 0.333333, 0, "up", None, None]
    live.watch([node(4, "n1", "down", slow=9)])
    assert values() == [9, 4, 9, 1, 12, 0.666667, 0.5, "down", None, None]


def test_the_last_node_changed_last_and_the_last_note_came_last() -> None:
    live = watching(measure(what="last", of="slow"), measure(id="n", kind="note", what="last", of="facts.records"))
    live.watch([node(0, "n1", slow=2), node(0, "n2", slow=3), note(0, 1, "moves"), note(0, 2, "moves")])
    live.watch([node(1, "n1", slow=4), note(1, 1, "moves")])
    assert (number(final(live, "m")), number(final(live, "n"))) == (4, 2)


@each_seed(1, fuzz=5)
def test_measures_agree_with_a_new_count(seed: int) -> None:
    sim = Simulation(msgspec.structs.replace(EMPTY, settings=Configure(w=2, r=2)), seed)
    sim.apply(Workload(400, 0.4, 2))
    sim.run_until(300_000)
    changes = sim.take_changes()
    flying = {"kind": "message", "where": {"fate": "in_flight"}, "together": True, "of": "due_us"}
    ever = {"kind": "message", "of": "due_us"}
    measures = [measure(id=f"now-{what}", what=what, **flying) for what in ("mean", "max", "min", "sum")]
    measures += [measure(id=f"ever-{what}", what=what, **ever) for what in ("mean", "max", "min", "sum")]
    live = watching(*measures)
    last: dict[str, State | None] = {}
    for place, change in enumerate(changes):
        live.watch([change])
        last |= {change.id: change.fields} if change.kind == "message" else {}
        if place % 97:
            continue
        now = [state.due_us for state in last.values() if state.fate == "in_flight"]
        ever_seen = [state.due_us for state in last.values()]
        for name, due in (("now", now), ("ever", ever_seen)):
            for what, value in (
                ("mean", round(sum(due) / len(due), 6) if due else None),
                ("max", max(due, default=None)),
                ("min", min(due, default=None)),
                ("sum", sum(due) if due else None),
            ):
                assert number(final(live, f"{name}-{what}")) == value, (name, what, change.at_us)


# Operations


def test_an_operation_counts_if_it_began_after_the_goal() -> None:
    is_ok = {"kind": "operation", "where": {"outcome": "ok"}}
    live = watching(goal(id="first", **is_ok), goal(id="next", after="first", together=True, **is_ok))
    live.watch(changes_of("w(a) 0-2, w(b) 1-3, w(c) 4-5"))
    assert (live.goal("first"), live.goal("next")) == (GoalState(2, "1", 1, 1), GoalState(5, "3", 1, 1))


@pytest.mark.parametrize(
    ("text", "field", "value"),
    [
        ("w(a)@1 0-1000, w(b)@2 0-2000, r() 3500-4000", "stale", 2),
        ("w(a)@1 0-1000, w(b)@2 0-2000, r() 3500-4000", "behind_ms", 2.5),
        ("w(a)@1 0-1, r(a)@1 2-3", "behind_ms", 0),
        ("w(a)@1 0-1 timed out, r() 2-3", "stale", 0),
        ("w(a)@3 0-1, w(b)@2 0-1, w(a)@1 0-2, r(a)@1 4-5", "stale", 0),
        ("w(a)@1 0-1, d()@2 2-3 timed out, r() 4-5", "stale", 0),
        ("w(a)@1 0-1 ttl 2, r() 4-5", "stale", 0),
        ("w(b)@2 0-1, w(a)@3 0-?, r(a)@3 2-3", "stale", 0),
        ("w(a)@3 0-1, w(b)@2 2-3, r(a)@3 4-5", "stale", 1),
        ("w(b)@2 0-1, r(a)@3 2-3, r(a)@1 4-5", "stale", 1),
        ("r() 0-1 timed out", "stale", None),
        ("r() 0-1", "saw", "nothing"),
        ("r() 0-1", "asked", None),
        ("w(a)@1 0-1, r(a)@1 2-3", "saw", "ok"),
        ("r(a)@1 2-3 from 9", "saw", "unknown"),
        ("w(a)@1 0-1, w(b)@1 0-1, r(a|b)@1 2-3", "saw", None),
        ("w(a)@1 0-1, w(b)@1 0-1, r(a|b)@1 2-3", "siblings.count", 2),
        ("r() 0-1", "siblings.value", None),
    ],
)
def test_a_field_of_the_last_read(text: str, field: str, value: object) -> None:
    live = watching(measure(kind="operation", what="last", of=field))
    each_twice = [change for change in changes_of(text) for _ in range(2)]
    live.watch(each_twice)
    assert number(final(live, "m")) == value


@pytest.mark.parametrize(("settings", "share"), [({}, 1), ({"versions": "vector"}, None), ({"datatype": "set"}, None)])
def test_only_ordered_versions_can_be_stale(settings: dict[str, str], share: int | None) -> None:
    live = watching(measure(kind="operation", what="share", among={"stale": 1}))
    live.watch(changes_of("w(a)@1 0-1, r() 2-3", **settings))
    assert number(final(live, "m")) == share


def test_a_record_can_meet_a_goal_about_the_copies_of_a_write() -> None:
    live = watching(goal(kind="operation", where={"copies": 2}), measure(kind="operation"))
    live.watch(changes_of("w(a) 0-1"))
    version = Version(1, "A")
    both = (Sibling("a", version, "1"), Sibling("b", version, "2"))
    live.watch([Change(5, "record", "n1/x", RecordState("n1", "x", "b", version, "2", siblings=both))] * 2)
    live.watch([Change(6, "record", "n2/x", RecordState("n2", "x", "b", version, "2", parts=both))])
    assert live.goal("g") == GoalState(6, "1", 1, 1)
    assert live.comparisons == 6, "both patterns see the write begin and end, and the goal sees each new copy"


@pytest.mark.parametrize(
    ("text", "fields", "where", "count"),
    [
        ("w(a) 0-1", {"round": 0, "have": 2}, {"acks": 0}, 1),
        ("r() 0-1", {"round": 0, "have": 2}, {"acks": 2}, 1),
        ("r() 0-1", {"parts": (Sibling("1", Version(1, "A"), "1"),)}, {"saw": None}, 1),
        ("cas(>a) 0-1", {"applied": True}, {"applied": {"min": 0}}, 0),
        ("w(a) 0-1", {}, {"fallbacks": 1}, 0),
    ],
    ids=["asking for versions", "a read's replies", "a counter has no single write", "true isn't 1", "nor is a dict"],
)
def test_an_unusual_answer(text: str, fields: dict[str, object], where: dict[str, object], count: int) -> None:
    answer = changes_of(text)[-1]
    live = watching(measure(kind="operation", where=where))
    live.watch([structs.replace(answer, fields=structs.replace(answer.fields, **fields))])
    assert number(final(live, "m")) == count


def test_with_together_a_count_follows_each_change() -> None:
    is_down = {"where": {"status": "down"}}
    live = watching(
        goal(together=True, at_least=2, **is_down),
        measure(together=True, **is_down),
        measure(id="ever", **is_down),
        measure(id="share", what="share", among={"id": "n1"}, **is_down),
    )

    def after(change: Change) -> list[object]:
        live.watch([change])
        return [live.goal("g").count, *(number(final(live, name)) for name in ("m", "ever", "share"))]

    assert after(node(1, "n1", "down")) == after(node(2, "n1", "down", slow=2)) == [1, 1, 1, 1]
    assert after(node(3, "n1", "up")) == [0, 0, 1, 1]
    assert after(node(4, "n1", "down")) == [1, 1, 1, 1]
    assert after(Change(5, "node", "n1", None)) == [0, 0, 1, 1]


def test_an_operation_that_has_ended_is_no_longer_counted_as_pending() -> None:
    live = watching(measure(kind="operation", where={"outcome": "pending"}, together=True))
    watched = live.watch(changes_of("r() 1-2"))
    assert [number(state) for _, state in states_of(watched, "m")] == [0, 1, 0]


def test_a_node_becomes_the_last_one_even_if_its_value_stays() -> None:
    live = watching(measure(what="last", of="slow"), measure(id="text", what="max", of="status"))
    live.watch([node(0, "n1", slow=2), node(1, "n2", slow=3), node(2, "n1", "down", slow=2)])
    assert (number(final(live, "m")), number(final(live, "text"))) == (2, None)


def test_a_copy_continues_from_the_initial_states() -> None:
    live = watching(goal(where={"id": "n2"}))
    assert live.watch([]) == [Change(0, "goal", "g", GoalState(None, None, 0, 1))]
    fork = copy.deepcopy(live)
    fork.watch(NODES)
    assert (live.goal("g").count, fork.goal("g").count) == (0, 1)


def test_a_late_reply_does_not_change_how_stale_a_read_was() -> None:
    live = watching(measure(kind="operation", what="last", of="stale"))
    changes = changes_of("w(a)@1 0-1, r() 2-3, d()@2 4-5")
    (answer,) = (change for change in changes if change.at_us == 3)
    live.watch([*changes, answer])
    assert number(final(live, "m")) == 1


def test_each_derived_field_only_asks_for_the_entities_that_it_needs() -> None:
    assert Derived({"acks"}).kinds == set()
    assert Derived({"saw"}).kinds == {"operation"}
    assert Derived({"copies"}).kinds == {"operation", "record"}
    assert Derived({"behind_ms"}).kinds == {"operation", "cluster"}


def test_a_measure_can_select_by_a_derived_field() -> None:
    live = watching(measure(kind="operation", where={"stale": 1}))
    live.watch(changes_of("w(a)@1 0-0, r() 1-2, r(a)@1 3-4"))
    assert number(final(live, "m")) == 1


def test_one_record_can_meet_a_goal_about_records_and_one_about_copies() -> None:
    live = watching(goal(id="record", kind="record"), goal(id="copy", kind="operation", where={"copies": 1}))
    record = RecordState("n1", "x", "a", Version(1, "A"), "1")
    live.watch([*changes_of("w(a) 0-?"), Change(5, "record", "n1/x", record)])
    assert [done(live.goal(name)) for name in ("record", "copy")] == [(5, "n1/x"), (5, "1")]


TWO_DOWN = {"kind": "node", "where": {"status": "down"}, "at_least": 2, "at_most": 2}


@pytest.mark.parametrize("seed", range(20))
def test_with_conditions_only_what_happened_since_they_last_began_to_hold_counts(seed: int) -> None:
    random = Random(seed)
    live = watching(measure(kind="note", **{"while": [TWO_DOWN]}))
    statuses: dict[str, str] = {}
    notes: list[bool] = []
    for at_us in range(100):
        if is_note := random.random() < 0.5:
            live.watch([note(at_us, at_us, "purged")])
        else:
            name = f"n{random.randint(1, 4)}"
            statuses[name] = random.choice(["up", "down"])
            live.watch([node(at_us, name, statuses[name])])
        notes = [*notes, is_note] if list(statuses.values()).count("down") == 2 else []
        assert number(final(live, "m")) == sum(notes)


def test_a_state_meets_its_goal_as_soon_as_the_conditions_hold() -> None:
    live = watching(goal(where={"status": "up"}, together=True, **{"while": [TWO_DOWN]}))
    live.watch([node(0, "n1"), node(1, "n2", "down")])
    assert done(final(live, "g")) == (None, None)
    live.watch([node(2, "n3", "down"), node(3, "n3")])
    assert done(final(live, "g")) == (2, "n1")


def test_a_change_of_settings_starts_the_count_over_without_the_operations_in_flight() -> None:
    reads = measure(kind="operation", where={"outcome": "ok"}, **{"while": [{"kind": "cluster"}]})
    simulation = Simulation(EMPTY, 1)
    live = watching(reads)
    counts = []
    for commands in ([Read("A", "x")], [Read("A", "x"), Configure(r=1)], [Read("A", "x")]):
        for command in commands:
            simulation.apply(command)
        simulation.run_until(simulation.now_us + 100_000)
        live.watch(simulation.take_changes())
        counts.append(number(final(live, "m")))
    assert counts == [1, 0, 1]


def test_a_list_has_each_text_once_in_the_order_of_names() -> None:
    live = watching(measure(where={"status": "down"}, together=True, what="list", of="id"))
    live.watch([node(0, name, "down") for name in ("n10", "n2", "n9", "n2", "n1")] + [node(1, "n1")])
    assert number(final(live, "m")) == "n2 n9 n10"
