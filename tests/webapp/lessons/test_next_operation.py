"""A teacher's question about a paused cluster: a copy runs ahead, and finds the answer that the class will see."""

import pytest

from engine.model.changes import operations_in
from engine.model.commands import Command, Crash, Read, Write
from engine.model.outcomes import Refused
from engine.model.units import SECOND
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.lessons.question import VALUES_MAX, NextOperation, ask_next
from webapp.rooms.replay import replay
from webapp.rooms.run import Run
from webapp.rooms.scenarios import row_of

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
    labels = {choice: sentence(label.code, label.facts, ENGLISH) for choice, label in card.choices}
    assert right in labels and len({*labels.values()}) == len(card.choices) > 1
    # Students get the card before they vote.
    assert max(change.at_us for change in card.changes) <= card.at_us == at_us

    run.apply("teacher", operation)
    list(run.advance(answer.until_us))
    ((name, real),) = operations_in(run.drain()[0]).items()
    ahead = operations_in(answer.changes)[name]
    assert real.outcome == ahead.outcome == outcome
    assert (real.value, real.responded_us) == (ahead.value, ahead.responded_us)


def test_a_read_offers_few_values_in_an_order_that_does_not_give_the_answer_away() -> None:
    pending = tuple(Write("A", "x", value) for value in ("apple", "cherry", "fig", "grape", "lemon"))
    card, answer = ask_next(paused(WRITE, then=pending).first, READ)
    *values, last = dict(card.choices)
    assert (values, len(values), last) == (sorted(values), VALUES_MAX, "fail")
    assert answer.right in values


@pytest.mark.parametrize("value", ["fail", "nothing"])
def test_a_value_that_looks_like_another_choice_is_refused(value: str) -> None:
    with pytest.raises(Refused, match="no_outcome"):
        ask_next(paused(Write("A", "x", value)).first, READ)


def test_an_operation_that_the_cluster_refuses_is_no_question() -> None:
    with pytest.raises(Refused, match="unknown_client"):
        ask_next(paused().first, Read("Z", "x"))
