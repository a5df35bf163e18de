"""Distance within a cluster that has no data centers: who is far from whom, and what that costs.

The nodes stand in a row. The first client is at its left end, with the left half of the nodes, and the second client is
at its right end, with the right half. A node in the very middle, and any further client, is near everyone.

A request to the other end takes longer: all of the distance if it writes, and half of it if it only reads. Replies take
no longer. So a read can overtake a write, as it does in real clusters, where a write also waits for the disk.
"""

from collections.abc import Sequence
from typing import Literal, TypeAlias

from engine.model.units import Us

End: TypeAlias = Literal["left", "right"]


def ends_of(nodes: Sequence[str], clients: Sequence[str]) -> dict[str, End]:
    """Return the end of each actor that is at one.

    >>> ends_of(["n1", "n2", "n3"], ["A", "B", "C"])
    {'n1': 'left', 'A': 'left', 'n3': 'right', 'B': 'right'}
    """
    half = len(nodes) // 2
    left: dict[str, End] = dict.fromkeys([*nodes[:half], *clients[:1]], "left")
    right: dict[str, End] = dict.fromkeys([*nodes[len(nodes) - half :], *clients[1:2]], "right")
    return left | right


def are_apart(ends: dict[str, End], source: str, target: str) -> bool:
    """Return True if two actors are at opposite ends."""
    return source in ends and target in ends and ends[source] != ends[target]


def crossing_us(distance_us: Us, *, only_reads: bool) -> Us:
    """Return how much longer a request takes to the other end."""
    return distance_us // 2 if only_reads else distance_us
