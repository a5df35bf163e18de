"""The first sandbox shows 1 ms in a second, so these times are how many seconds a learner waits."""

import pytest

from engine import SCENARIOS, Simulation
from engine.model.commands import Command, Crash, Freeze, Partition, Read, Write
from tests.support.engine import MS, Story

APPLE = Write("A", "x", "apple")


def played(seed: int, *commands: Command) -> tuple[str, int, float, tuple[str, ...]]:
    """Return the last operation's outcome, its rounds, its time in ms, and the nodes in the order of their answers."""
    story = Story(Simulation(SCENARIOS["five-nodes"], seed))
    story.play(*commands)
    last = story.last_operation()
    assert last.responded_us is not None
    return (
        last.outcome,
        last.round,
        (last.responded_us - last.invoked_us) / MS,
        tuple(answer.node for answer in last.answers),
    )


@pytest.mark.parametrize(
    ("commands", "outcome", "rounds", "most_ms"),
    [
        ((APPLE,), "ok", 1, 3),
        ((APPLE, Read("B", "x")), "ok", 1, 3),
        ((APPLE, Crash("n1"), Crash("n2"), Write("B", "x", "pear")), "ok", 1, 3),
        ((APPLE, Read("B", "x"), Write("B", "x", "pear")), "ok", 1, 3),
        ((Crash("n1"), Crash("n2"), Crash("n3"), APPLE), "fail", 1, 3),
        ((Freeze("n1"), Freeze("n2"), Freeze("n3"), APPLE), "fail", 1, 6),
        ((Partition((("A", "n1", "n2"), ("n3", "n4", "n5"))), APPLE), "fail", 1, 6),
    ],
)
def test_an_operation_ends_within_seconds(
    commands: tuple[Command, ...], outcome: str, rounds: int, most_ms: int
) -> None:
    for seed in range(20):
        found = played(seed, *commands)
        assert found[:2] == (outcome, rounds)
        assert 1 <= found[2] <= most_ms


def test_the_nodes_answer_in_different_orders() -> None:
    assert len({played(seed, APPLE)[3] for seed in range(10)}) > 5
