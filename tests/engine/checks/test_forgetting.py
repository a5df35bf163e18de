"""Forgetting old operations changes nothing that the checks report."""

import random
from collections.abc import Sequence
from operator import itemgetter

import pytest

from engine import Scenario
from engine.checks.forgetting import Lineup, Needed
from engine.checks.history import Operation
from engine.checks.linearizability import register
from engine.checks.linearizability.monitor import Monitor
from engine.checks.monitored import MonitoredCluster
from engine.model.changes import Change, StaleReadState
from engine.model.commands import (
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Heal,
    Hold,
    Partition,
    Promote,
    Read,
    Release,
    Restart,
    Write,
)
from engine.model.guarantees import Rule
from engine.model.units import MS, SECOND
from tests.engine.properties.forgetting import Remembering, compare, reports
from tests.support.observed_run import ObservedRun, Step
from tests.support.seeds import each_seed, with_seeds


def story(nodes: int, **settings: object) -> ObservedRun:
    configure = Configure(latency="EVEN", **settings)
    scenario = Scenario(name="t", title="", claim="", nodes=nodes, settings=configure)
    return ObservedRun(Rule("convergence", (configure.strategy or "client",), (), ()), scenario, 1)


def beats(count: int, values: Sequence[str] = "abc") -> list[Step]:
    steps: list[Step] = []
    for beat in range(count):
        steps += [Write("A", "x", values[beat % len(values)]), 10 * MS, Read("B", "x"), 10 * MS]
    return steps


def same_reports(run: ObservedRun) -> list[Change]:
    expected = reports(run, Remembering, random.Random(0))
    assert reports(run, MonitoredCluster, random.Random(0)) == expected
    return expected


def message_to(node: str, run: ObservedRun) -> str:
    (message,) = (name for name, state in run.messages.items() if state.target == node)
    return message


def stale_values(changes: list[Change]) -> set[str]:
    """Return the values that reads have missed."""
    return {change.fields.value for change in changes if isinstance(change.fields, StaleReadState)}


@each_seed(3, fuzz=20)
def test_random_runs(seed: int) -> None:
    assert compare(seed) == []


@pytest.mark.parametrize("value", ["a", "old"])
def test_a_write_comes_back_from_the_disk_of_a_crashed_node(value: str) -> None:
    run = story(3, w=2, r=1)
    run.do(Write("A", "x", value), 10 * MS, Crash("n3"), *beats(39))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), Read("B", "x"), 10 * MS)
    assert stale_values(same_reports(run)) == {"c"}


def test_a_write_comes_back_from_a_held_message() -> None:
    run = story(3, w=2, r=1)
    run.do(Write("A", "x", "old"))
    message = message_to("n3", run)
    run.do(Hold(message), 10 * MS, Crash("n3"), *beats(30))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), Release(message), 10 * MS, Read("B", "x"), 10 * MS)
    assert stale_values(same_reports(run)) == {"c"}


def test_a_write_comes_back_from_the_middle_of_a_log() -> None:
    run = story(3, strategy="leader", w=1, follower_reads=True)
    run.do(Write("A", "x", "old"), SECOND, Promote("n2"))
    to_n1, to_n3 = message_to("n1", run), message_to("n3", run)
    run.do(Hold(to_n1), Hold(to_n3), Crash("n2", disk="lost"))
    for value in "abc" * 7:
        run.do(Write("A", "x", value), 10 * MS)
    run.do(Crash("n1"), Release(to_n3), 10 * MS, Read("B", "x", via="n3"), 10 * MS)
    assert run.sim.get("operation", run.sim.last_operation).value == "old"
    assert stale_values(same_reports(run)) == {"c"}


def test_a_lost_write_without_an_outcome_still_explains_a_read_of_its_value() -> None:
    run = story(3, w=2, r=1, versions="clock")
    run.do(Partition((("A",), ("n1", "n2", "n3"))), Write("A", "x", "a", timestamp_us=60 * SECOND), SECOND, Heal())
    run.do(Write("A", "x", "a"), 10 * MS, Crash("n3"), *beats(30))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), Read("B", "x"), 10 * MS)
    assert stale_values(same_reports(run)) == set()


def test_a_deleted_value_comes_back_after_many_generations() -> None:
    run = story(3, w=2, r=2, versions="vector", tombstone_gc="timeout", gc_grace_us=100 * MS)
    run.do(Write("A", "x", "old"))
    message = message_to("n3", run)
    run.do(Hold(message), 10 * MS, Crash("n3"), *beats(20), Delete("A", "x"), SECOND)
    run.do(Restart("n3"), Release(message), 10 * MS)
    assert ("broken_guarantee", "stays_deleted") in {(change.kind, change.id) for change in same_reports(run)}


def test_an_answer_is_too_late_after_100_operations_whose_answers_were_lost() -> None:
    run = story(3, w=2, r=2)
    run.do(Write("A", "x", "old"))
    message = message_to("n3", run)
    run.do(Hold(message), Partition((("A", "n1", "n2"), ("n3",))), *[Write("A", "x", "a"), 10 * MS] * 101)
    run.do(Heal(), Release(message), 10 * MS)
    same_reports(run)


def test_a_compare_and_set_is_judged_with_all_earlier_writes() -> None:
    run = story(3, strategy="coordinator", w=1, r=1)
    run.do(Write("A", "x", "old"), SECOND, Crash("n3"), *beats(60))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), CompareAndSet("B", "x", "new", "old"), 10 * MS)
    assert any((change.kind, change.id) == ("broken_guarantee", "one_winner") for change in same_reports(run))


def test_a_forgotten_entry_keeps_its_place_and_a_removed_one_does_not() -> None:
    lineup = Lineup[int]()
    for number, name in enumerate("abcd"):
        lineup.append(name, number)
    lineup.forget("b")
    assert (dict(lineup.latest(3)), lineup.oldest_beyond(3)) == ({"d": 3, "c": 2}, "a")
    lineup.remove("c")
    assert (dict(lineup.latest(3)), lineup.oldest_beyond(3)) == ({"d": 3, "a": 0}, None)


def mostly_linearizable(rng: random.Random) -> list[Operation]:
    """Return overlapping operations on one register. A few reads return an old write, and a few writes don't end."""
    values = rng.choice((["a", "b"], [*"abcdefgh"], [*"abcd", None], [str(number) for number in range(99)]))
    history: list[Operation] = []
    writes: list[Operation] = []
    for number in range(40):
        name = f"op{number}"
        start_us, end_us = 10 * number - rng.choice((1, 1, 10, 25)), 10 * number + rng.choice((1, 1, 10, 25))
        if not writes or rng.random() < 0.6:
            value = rng.choice(values)
            end = None if rng.random() < 0.05 else end_us
            writes.append(Operation(name, "A", "write" if value else "delete", "x", value, start_us, end, source=name))
            history.append(writes[-1])
        else:
            write = rng.choice(writes) if number > 15 and rng.random() < 0.2 else writes[-1]
            history.append(Operation(name, "B", "read", "x", write.value, start_us, end_us, source=write.id))
    return history


@with_seeds(24, fuzz=1000)
def test_the_verdict_on_a_register_is_the_same_with_only_the_writes_that_are_still_read(
    seeds: range, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(register, "PACK_MIN", 4)
    for seed in seeds:
        history = mostly_linearizable(random.Random(seed))
        monkeypatch.setattr(register, "OPERATIONS_MAX", (10, 100)[seed % 2])
        events = [(op.start_us, "invoke", op) for op in history]
        events += [(op.end_us, "ok", op) for op in history if op.end_us is not None]
        events.sort(key=itemgetter(0, 1))
        remembering, forgetting = Monitor(), Monitor()
        for place, (at_us, kind, operation) in enumerate(events):
            if place % 4 == 0:
                later = [op for _, _, op in events[place:]]
                named = {name for op in later for name in (op.id, op.source)}
                forgetting.forget(Needed(named, set(), min(op.start_us for op in later)))
            assert forgetting.add([(kind, operation)]) == remembering.add([(kind, operation)]), (seed, at_us)
