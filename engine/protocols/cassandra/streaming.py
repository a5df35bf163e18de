"""Where new replicas get their data from: consistent range movement (RangeStreamer.java, CASSANDRA-2434).

Each request has its own level, so no fixed number of old replicas is sure to have every acknowledged write. A node that
takes over from another gets that one's data, and then has every write that the other was counted for.
"""

from collections.abc import Collection

from engine.cluster import Placement
from engine.protocols.quorum.rebalancing import Transfer, ranges, without


def strict_transfers(old: Placement, new: Placement, lost: Collection[str]) -> tuple[Transfer, ...]:
    """Work out which nodes have to receive data when replicas change. The change waits for all that take part.

    If a replica is ``lost``, or the number of copies changes, it takes the data of all old replicas. That's stricter
    than Cassandra, which asks any one of them, and leaves the rest to a repair.
    """
    has_same_copies = _copies(old) == _copies(new)
    distinct: dict[Transfer, None] = {}
    for before, after in ranges(old, new):
        if has_same_copies:
            receivers = without(after, before)
            leaving = without(before, after)
            sources = without(before, lost) if any(node in lost for node in leaving) else leaving
        else:
            receivers = after
            sources = without(before, lost)
        if receivers:
            distinct[Transfer(sources, receivers, quorum=len(sources), enough=len(receivers))] = None
    return tuple(distinct)


def _copies(placement: Placement) -> tuple[int, list[int]]:
    """Return the number of copies in total, and in each data center."""
    return placement.n, [datacenter.n for datacenter in placement.datacenters]
