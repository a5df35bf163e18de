"""Repeated values, compare-and-set, appends, and versions: the search agrees with brute force."""

import pytest
from hypothesis import given

from engine.checks import Operation, linearizable
from engine.checks.linearizability.monitor import linearization
from engine.checks.linearizability.search import search
from tests.support.brute_force import explained, is_linearization, prefix
from tests.support.check_codes import REASONS
from tests.support.random_histories import SERVICES, histories
from webapp.i18n.catalog import sentence


@pytest.mark.parametrize("service", SERVICES)
def test_the_search_agrees_with_brute_force(service: str) -> None:
    @given(histories(service))
    def agrees(history: list[Operation]) -> None:
        verdict = search(history)
        assert verdict.word == ("ok" if explained(history) else "violated")
        assert set(verdict.facts) == set(REASONS[verdict.code])
        assert sentence(f"check.{verdict.code}", verdict.facts)
        if verdict.word == "violated":
            proves(history, verdict.witness)
        order = linearization(history)
        assert verdict.word == "violated" if order is None else is_linearization(order, history)

    agrees()


def proves(history: list[Operation], witness: tuple[str, ...]) -> None:
    """Check that the counterexample alone is a violation, and starts with the first unexplained answer."""
    alone = [op for op in history if op.id in witness]
    assert len(alone) == len(witness)
    assert not explained(alone)
    ended = sorted(op.end_us for op in history if op.end_us is not None)
    first = next(count for count in range(1, len(ended) + 1) if not explained(prefix(history, count)))
    assert next(op.end_us for op in history if op.id == witness[0]) == ended[first - 1]


Step = tuple[str, str, int | str | None, int | None]


@pytest.mark.parametrize(
    ("steps", "explanation"),
    [
        (
            [("A", "write", 1, None), ("A", "write", 2, None), ("A", "write", 1, None), ("B", "read", 2, None)],
            "Client B read x = 2, but it had already changed to 1, and no one wrote 2 again.",
        ),
        (
            [("A", "write", 1, None), ("A", "cas", 1, 1), ("B", "read", None, None)],
            "Client B read x and got nothing, but 1 was already there.",
        ),
        (
            [("A", "write", 1, None), ("B", "cas", 3, 2)],
            "Client B changed x from 2 to 3, but no order of these operations leads to 2.",
        ),
        (
            [("A", "append", "a", None), ("B", "append", "b", None), ("C", "read", "a", None)],
            'Client C read x = "a", but client B had already appended "b".',
        ),
        (
            [("A", "append", "a", None), ("B", "read", None, None)],
            'Client B read x and got nothing, but client A had already appended "a".',
        ),
        (
            [("A", "put", "a", 0), ("B", "put", "b", 0)],
            "Clients B and A both replaced version 0 of x. Only one of them can have succeeded.",
        ),
        (
            [("A", "put", "a", 0), ("B", "refused", "b", 1)],
            "Client B couldn’t replace version 1 of x, but no order of these operations leads to another version.",
        ),
        (
            [("A", "write", 1, None), ("A", "write", 1, None), ("B", "read", "1", None)],
            'Client B read x = "1", but only 1 was written. Numbers and text are different values.',
        ),
    ],
)
def test_a_violation_is_explained(steps: list[Step], explanation: str) -> None:
    """Each step starts after the previous one has ended."""
    history = [
        Operation(str(at), client, kind, "x", value, 2 * at, 2 * at + 1, expected=expected)
        for at, (client, kind, value, expected) in enumerate(steps)
    ]
    verdict = linearizable(history)
    assert sentence(f"check.{verdict.code}", verdict.facts) == explanation


def test_too_many_orders_are_unknown() -> None:
    """Twelve concurrent writes. Two write the same value, so the fast checker can't be used."""
    writes = [Operation(f"w{number}", "A", "write", "x", number % 11, 0, 9) for number in range(12)]
    history = [*writes, Operation("r", "B", "read", "x", 5, 10, 11)]
    assert search(history).word == "ok"
    verdict = search(history, budget=1000)
    assert (verdict.word, verdict.facts) == ("unknown", {"key": "x", "count": 1000})
    assert "1000 steps" in sentence("check.undecided", verdict.facts)
