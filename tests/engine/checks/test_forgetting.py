"""Forgetting old operations changes nothing that the checks report."""

import random
from collections.abc import Sequence

import pytest

from engine import Scenario
from engine.checks.forgetting import Lineup
from engine.checks.monitored import MonitoredCluster
from engine.model.changes import Change, StaleReadState
from engine.model.commands import (
    CompareAndSet,
    Configure,
    Crash,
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
from engine.model.units import MS
from tests.engine.properties.forgetting import Remembering, compare, reports
from tests.support.observed_run import ObservedRun, Step
from tests.support.seeds import each_seed


def story(nodes: int, **settings: object) -> ObservedRun:
    configure = Configure(**settings)  # type: ignore[arg-type]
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


@each_seed(6, fuzz=20)
def test_random_runs(seed: int) -> None:
    assert compare(seed) == []


@pytest.mark.parametrize("value", ["a", "old"])
def test_a_write_comes_back_from_the_disk_of_a_crashed_node(value: str) -> None:
    run = story(3, w=2, r=1)
    run.do(Write("A", "x", value), 10 * MS, Crash("n3"), *beats(39))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), Read("B", "x"), 10 * MS)
    stale = {change.fields.value for change in same_reports(run) if isinstance(change.fields, StaleReadState)}
    assert stale == {"c"}


def test_a_write_comes_back_from_a_held_message() -> None:
    run = story(3, w=2, r=1)
    run.do(Write("A", "x", "old"))
    (message,) = (name for name, state in run.messages.items() if state.target == "n3")
    run.do(Hold(message), 10 * MS, Crash("n3"), *beats(30))
    run.do(Crash("n1"), Crash("n2"), Restart("n3"), Release(message), 10 * MS, Read("B", "x"), 10 * MS)
    assert any(isinstance(change.fields, StaleReadState) for change in same_reports(run))


def test_a_write_comes_back_from_the_middle_of_a_log() -> None:
    run = story(3, strategy="leader", w=1, follower_reads=True)
    run.do(Write("A", "x", "old"), 10 * MS, Partition((("A", "B", "n1", "n3"), ("n2",))), Promote("n2"), Heal())
    run.do(Partition((("A", "B", "n1", "n3"), ("n2",))), *beats(20), Heal(), Write("B", "y", "y", via="n2"), 20 * MS)
    run.do(Read("B", "x"), 20 * MS)
    assert run.stored("x") == "old"
    same_reports(run)


def test_a_compare_and_set_is_judged_with_all_earlier_writes() -> None:
    run = story(3, strategy="coordinator", w=1, r=1)
    run.do(Write("A", "x", "old"), 10 * MS, Crash("n3"), *beats(60))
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
