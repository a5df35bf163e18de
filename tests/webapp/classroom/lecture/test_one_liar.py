"""What the guide promises about a single liar in Be the node, for every size of group and order of answers."""

from collections.abc import Iterable, Mapping
from itertools import permutations, product

import pytest

from webapp.classroom.model.be_the_node import MESSAGES, NODES, BeTheNode
from webapp.classroom.model.events import ActivityAdvanced, GroupJoined, MessageAnswered, Reply

SIZES = range(1, len(NODES) + 1)
WRITES: tuple[Reply, ...] = ("correct", "skip_write", "silent")
READS: tuple[Reply, ...] = ("correct", "hide_record", "silent")


def is_stale(size: int, liar: str, lies: Mapping[int, Reply], orders: Mapping[int, Iterable[str]]) -> bool:
    """Play all messages. The students are named like their nodes, and tap from n1 up unless a step has an order."""
    students = NODES[:size]
    game = BeTheNode()

    def record(events: Iterable[ActivityAdvanced | GroupJoined | MessageAnswered]) -> None:
        for event in events:
            game.apply(event)

    record(game.due(students))
    for step, message in MESSAGES.items():
        record([ActivityAdvanced()])
        for node in orders.get(step, students):
            if node not in message.lost:
                reply = lies.get(step, "correct") if node == liar else "correct"
                record(game.answer(node, step, reply))
                # The server runs the cluster after each tap.
                game.view()
        record(game.due(()))
    record([ActivityAdvanced()])
    return game.view().groups == ("stale",)


def is_promised(liar: str, write: Reply, read: Reply) -> bool:
    """Ada got the liar's OK, and Ben gets a reply from it that doesn't have her value."""
    return liar in NODES[:3] and write != "silent" and read != "silent" and (write, read) != ("correct", "correct")


@pytest.mark.parametrize("size", SIZES)
def test_a_liar_fools_ben_even_if_everyone_else_is_faster(size: int) -> None:
    for liar, (write, read) in product(NODES[:size], [("skip_write", "correct"), ("correct", "hide_record")]):
        order = sorted(NODES[:size], key=lambda node: node == liar)
        assert is_stale(size, liar, {5: write, 6: read}, {5: order, 6: order}) == (liar in NODES[:3])
    assert not is_stale(size, "", {}, {})


@pytest.mark.release("course")
@pytest.mark.parametrize(("size", "liar"), [(size, liar) for size in SIZES for liar in NODES[:size]])
def test_every_lie_in_the_last_two_messages_in_every_order(size: int, liar: str) -> None:
    students = NODES[:size]
    writes = WRITES if liar in NODES[:3] else WRITES[:1]
    for write, read, first, second in product(writes, READS, permutations(students[:3]), permutations(students)):
        found = is_stale(size, liar, {5: write, 6: read}, {5: first, 6: second})
        assert found == is_promised(liar, write, read), (write, read, first, second)


@pytest.mark.release("course")
@pytest.mark.parametrize(("size", "liar"), [(size, liar) for size in SIZES for liar in NODES[:size]])
def test_no_lies_in_the_first_four_messages_are_enough(size: int, liar: str) -> None:
    """The liar taps first, so that it's in every quorum."""
    order = sorted(NODES[:size], key=lambda node: node != liar)
    late: tuple[Reply, ...] = ("correct", "overwrite")
    for lies in product(WRITES, READS, late, READS):
        assert not is_stale(size, liar, dict(enumerate(lies, 1)), dict.fromkeys(MESSAGES, order)), lies
