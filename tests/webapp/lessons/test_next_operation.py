"""A teacher's question about a paused cluster: copies run ahead, and find its one answer, or that it depends."""

from typing import Any, NamedTuple

import pytest

from engine.checks.monitored import MonitoredCluster
from engine.model.changes import operations_in
from engine.model.commands import AddItem, Command, Configure, Crash, Delete, Link, Read, RestartAll, Slow, Write
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario
from engine.model.units import SECOND
from engine.simulation import Simulation
from tests.support.recorded import assert_recorded
from tests.support.seeds import with_seeds
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.lessons.question import DEPENDS, VALUES_MAX, NextOperation, ask_next
from webapp.runs.replay import replay
from webapp.runs.run import Run
from webapp.runs.scenarios import row_of

READ, WRITE = Read("B", "x"), Write("A", "x", "pear")
MAJORITY = ("n1", "n2", "n3")


def paused(*done: Command, then: tuple[Command, ...] = ()) -> Run:
    """Return five nodes that have had time for each of the commands in ``done``, but not for those in ``then``."""
    run = replay(row_of("five-nodes", 1, 0), [])
    for command in done:
        run.apply("teacher", command)
        list(run.advance(run.now_us + SECOND))
    for command in then:
        run.apply("teacher", command)
    run.drain()
    return run


@pytest.mark.parametrize(
    ("before", "operation", "right", "outcome"),
    [
        ((), READ, "nothing", "ok"),
        ((WRITE,), READ, "pear", "ok"),
        ((WRITE, *map(Crash, MAJORITY)), READ, "fail", "fail"),
        ((), WRITE, "ok", "ok"),
        ((*map(Crash, MAJORITY),), WRITE, "fail", "fail"),
    ],
)
def test_the_answer_is_what_the_paused_cluster_will_do(
    before: tuple[Command, ...], operation: NextOperation, right: str, outcome: str
) -> None:
    run = paused(*before)
    digest, at_us = run.digest(), run.now_us
    card, answer = ask_next(run.first, operation)
    assert (run.digest(), run.now_us, run.drain()[0]) == (digest, at_us, [])
    assert answer.right == right
    assert_recorded(__file__, f"{type(operation).__name__} {right}", [card, answer])
    labels = {choice: sentence(label.code, label.facts, ENGLISH) for choice, label in card.choices}
    assert right in labels and len({*labels.values()}) == len(card.choices) > 1
    # Students get the card before they vote.
    assert max(change.at_us for change in card.changes) <= card.at_us == at_us
    # It shows the new operation, so that no one takes the previous one for it.
    *_, latest = operations_in(card.changes).values()
    assert (latest.client, latest.invoked_us, latest.outcome) == (operation.client, at_us, "pending")

    run.apply("teacher", operation)
    list(run.advance(answer.until_us))
    ((name, real),) = operations_in(run.drain()[0]).items()
    ahead = operations_in(answer.changes)[name]
    assert real.outcome == ahead.outcome == outcome
    assert (real.value, real.responded_us) == (ahead.value, ahead.responded_us)


def test_a_read_offers_few_values_in_an_order_that_does_not_give_the_answer_away() -> None:
    pending = tuple(Write("A", "x", value) for value in ("apple", "cherry", "fig", "grape", "lemon"))
    card, answer = ask_next(paused(WRITE, then=pending).first, READ)
    *values, failure, last = dict(card.choices)
    assert (values, len(values), failure, last) == (sorted(values), VALUES_MAX, "fail", DEPENDS)
    assert answer.right == DEPENDS


@pytest.mark.parametrize("value", ["fail", "nothing", DEPENDS])
def test_a_value_that_looks_like_another_choice_is_refused(value: str) -> None:
    with pytest.raises(Refused, match="no_outcome"):
        ask_next(paused(Write("A", "x", value)).first, READ)


def test_an_operation_that_the_cluster_refuses_is_no_question() -> None:
    with pytest.raises(Refused, match="unknown_client"):
        ask_next(paused().first, Read("Z", "x"))


class Setup(NamedTuple):
    """A cluster's settings, its commands and pauses in microseconds, and the results of its next operation."""

    settings: dict[str, Any]
    steps: list[Command | int]
    results: set[str]
    operation: NextOperation = READ
    nodes: int = 5

    def cluster(self, seed: int) -> MonitoredCluster:
        settings = Configure(**{"versions": "counter", "latency": "UNIFORM"} | self.settings)
        scenario = Scenario(name="it", title="", claim="", nodes=self.nodes, settings=settings)
        simulation = Simulation(scenario, seed)
        for step in self.steps:
            if isinstance(step, int):
                simulation.run_until(simulation.now_us + step)
            else:
                simulation.apply(step)
        return MonitoredCluster(simulation)


def plum_on(holders: int, nodes: int = 5) -> list[Command | int]:
    """Write pear to all nodes, and then plum to the last few."""
    crashes = [Crash(f"n{number + 1}") for number in range(nodes - holders)]
    return [WRITE, SECOND, *crashes, PLUM, SECOND, RestartAll()]


PLUM = Write("A", "x", "plum")
EITHER = {"pear", "plum"}
LOSSY = [Link("A", node, loss=0.001) for node in MAJORITY]
SETUPS = {
    "a failed write": Setup({}, plum_on(1), EITHER),
    "an OK write": Setup({}, plum_on(3), {"plum"}),
    "an OK write, with long tails": Setup({"latency": "LNKD-DISK"}, plum_on(3), {"plum"}),
    "replies that are due together": Setup({"latency": "EVEN"}, plum_on(1), EITHER),
    "one order in 352,716": Setup({"r": 11}, plum_on(10, 21), EITHER, nodes=21),
    "one sample in 352,716": Setup({"r": 11, "read_from": "one"}, plum_on(10, 21), EITHER, nodes=21),
    "one coordinator in 30": Setup({"strategy": "coordinator", "r": 1}, plum_on(1, 30), EITHER, nodes=30),
    "a slow node that can be in time": Setup({}, [*plum_on(1), Slow("n5", 2)], EITHER),
    "a slow node that can't": Setup({}, [*plum_on(1), Slow("n5", 4)], {"pear"}),
    "a write in flight": Setup({}, [WRITE, SECOND, PLUM, 400], EITHER),
    "a write that's too far ahead": Setup({"latency": "EVEN"}, [WRITE, SECOND, PLUM, 400], {"plum"}),
    "a write from when its node was slow": Setup(
        {"latency": "EVEN"}, [WRITE, SECOND, Slow("n1", 9), PLUM, 400, Slow("n1", 1)], {"pear"}, nodes=1
    ),
    "three rare losses": Setup({}, [*LOSSY], {"ok", "fail"}, WRITE),
    "losses that don't matter": Setup({}, [*LOSSY[:2]], {"ok"}, WRITE),
    "a tight timeout": Setup({"timeout_us": 2900}, [], {"ok", "fail"}, WRITE),
    "a reply exactly at the timeout": Setup({"timeout_us": 2000, "latency": "EVEN"}, [], {"ok"}, WRITE),
    "gossip that may have started": Setup(
        {"r": 1, "w": 1, "latency": "EVEN", "gossip_mode": "push_pull"},
        [*plum_on(1, 2), Link("B", "n2", cut=True), Link("B", "n1", reorder=1.0), Configure(gossip_every_us=30_000)],
        EITHER,
        nodes=2,
    ),
}


@pytest.mark.slow
@with_seeds(1, fuzz=8)
@pytest.mark.parametrize("name", SETUPS)
def test_no_seed_decides_the_answer(name: str, seeds: range) -> None:
    setup = SETUPS[name]
    for seed in seeds:
        card, answer = ask_next(setup.cluster(seed), setup.operation)
        assert card.choices[-1][0] == DEPENDS
        if len(setup.results) == 1:
            assert ({answer.right}, answer.possible) == (setup.results, ())
        else:
            assert answer.right == DEPENDS
            assert {label.facts["value"] for label in answer.possible} == setup.results


@pytest.mark.parametrize(
    ("name", "cause", "results"),
    [
        ("a failed write", "don’t all have the same value", {"pear (was on n1, n2, n3, n4)", "plum (was on n5)"}),
        ("one coordinator in 30", "don’t all have the same value", {"pear (was on 29 nodes)", "plum (was on n30)"}),
        ("a write in flight", "still in progress", {"pear (was on n1, n2, n3, n4, n5)", "plum"}),
        ("a tight timeout", "enough answers arrive in time", {"OK", "FAIL"}),
    ],
)
def test_the_answer_says_what_decides(name: str, cause: str, results: set[str]) -> None:
    _, answer = ask_next(SETUPS[name].cluster(1), SETUPS[name].operation)
    assert answer.why and cause in sentence(answer.why.code, answer.why.facts, ENGLISH)
    assert {sentence(label.code, label.facts, ENGLISH) for label in answer.possible} == results


def test_the_choices_are_the_same_whether_it_depends_or_not() -> None:
    race, no_race = (ask_next(Setup({}, plum_on(holders), set()).cluster(1), READ)[0] for holders in (1, 3))
    assert race.choices == no_race.choices


def test_a_single_answer_needs_all_runs_within_the_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.lessons.question.RERUNS_WORK_MAX", 500)
    costs: list[int] = []
    _, answer = ask_next(SETUPS["a failed write"].cluster(1), READ, count_work=costs.append)
    assert answer.right == DEPENDS
    assert 400 < sum(costs) < 600
    with pytest.raises(Refused, match="no_outcome"):
        ask_next(SETUPS["an OK write"].cluster(1), READ)


@pytest.mark.parametrize(
    ("settings", "write"), [({"versions": "vector"}, Write), ({"datatype": "set"}, AddItem)], ids=["siblings", "set"]
)
def test_a_read_offers_what_merging_gives(settings: dict[str, str], write: type[Write | AddItem]) -> None:
    steps = [write("A", "x", "pear"), write("B", "x", "plum"), SECOND]
    card, answer = ask_next(Setup(settings, steps, set(), nodes=3).cluster(1), READ)
    assert answer.right == "{pear, plum}"
    assert answer.right in dict(card.choices)


def test_a_read_of_a_deleted_value_can_find_nothing() -> None:
    card, answer = ask_next(paused(WRITE, Delete("A", "x")).first, READ)
    assert answer.right == "nothing"
    assert_recorded(__file__, "deleted", [card, answer])
