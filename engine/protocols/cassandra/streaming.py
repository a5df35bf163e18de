"""Where new replicas get their data from: consistent range movement (RangeStreamer.java, CASSANDRA-2434).

Each request has its own level, so no fixed number of old replicas is sure to have every acknowledged write. A node that
takes over from another gets that one's data, and then has every write that the other was counted for.
"""

from collections.abc import Collection

from engine.cluster import Placement
from engine.protocols.quorum.rebalancing import Transfer


def strict_transfers(old: Placement, new: Placement, lost: Collection[str]) -> tuple[Transfer, ...]:
    """Work out which nodes have to receive data when replicas change. The change waits for all that take part.

    If a replica is ``lost``, or the number of copies changes, it takes the data of all old replicas. That's stricter
    than Cassandra, which asks any one of them, and leaves the rest to a repair.
    """
    has_same_copies = old.n == new.n and [one.n for one in old.datacenters] == [one.n for one in new.datacenters]
    found: dict[Transfer, None] = {}
    for token in sorted({*old.ring.tokens, *new.ring.tokens}):
        before, after = old.after(token), new.after(token)
        sources = tuple(node for node in before if node not in after)
        if not has_same_copies or any(node in lost for node in sources):
            sources = tuple(node for node in before if node not in lost)
        receivers = tuple(node for node in after if node not in before or not has_same_copies)
        if receivers:
            found[Transfer(sources, receivers, len(sources), len(receivers))] = None
    return tuple(found)
