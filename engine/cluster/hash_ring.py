"""Which nodes store a key: consistent hashing (Karger et al. 1997) with virtual nodes (DeCandia et al. 2007, 4.2)."""

import hashlib
from bisect import bisect_left
from collections.abc import Collection
from functools import lru_cache
from itertools import islice

from msgspec import Struct


def _token(name: str) -> int:
    return int.from_bytes(hashlib.blake2b(name.encode(), digest_size=8).digest(), "big")


class HashRing:
    """Each node has ``vnodes`` tokens on the ring. A key belongs to the nodes that follow its own token clockwise."""

    def __init__(self, nodes: tuple[str, ...], vnodes: int) -> None:
        self._nodes = len(nodes)
        tokens = sorted((_token(f"{node}#{number}"), node) for node in nodes for number in range(vnodes))
        self.tokens = [token for token, _ in tokens]
        self._owners = [node for _, node in tokens]
        self._orders: dict[str, tuple[str, ...]] = {}

    def order(self, key: str) -> tuple[str, ...]:
        """Return all nodes, in the order in which they follow the key: its preference list, then the fallbacks."""
        known = self._orders.get(key)
        if known is None:
            known = self._orders[key] = self.after(_token(key), self._nodes)
        return known

    def after(self, token: int, n: int) -> tuple[str, ...]:
        """Return the first ``n`` nodes clockwise from a token, or all if there are fewer."""
        start = bisect_left(self.tokens, token)
        found: dict[str, None] = {}
        for owner in islice(self._owners + self._owners, start, start + len(self._owners)):
            found[owner] = None
            if len(found) == n:
                break
        return tuple(found)


@lru_cache(maxsize=64)
def hash_ring(nodes: tuple[str, ...], vnodes: int) -> HashRing:
    """Return the ring of these nodes. It's a pure function of them, so everyone can share one."""
    return HashRing(nodes, vnodes)


class Placement(Struct, frozen=True):
    """The nodes that share the keys, the number of replicas of each key, and its quorums.

    ``epoch`` changes whenever a change of replicas has to move data.
    """

    members: tuple[str, ...]
    vnodes: int
    n: int
    w: int
    r: int
    epoch: int = 0

    @property
    def ring(self) -> HashRing:
        return hash_ring(self.members, self.vnodes)

    def replicas(self, key: str) -> tuple[str, ...]:
        """Return the preference list of a key: the ``n`` nodes that store it."""
        return self.ring.order(key)[: self.n]

    @property
    def repaired(self) -> int:
        """The number of replicas that must have a record so that no read quorum misses it."""
        return self.n - self.r + 1


def same_replicas(one: Placement, other: Placement) -> bool:
    """Return True if both put each key on the same nodes, whatever their quorums are."""
    return (one.members, one.n) == (other.members, other.n)


class Transfer(Struct, frozen=True):
    """The data that has to move for some of the keys before their new replicas may answer reads.

    Each of the ``receivers`` asks the old replicas for these keys, and has them when ``quorum`` of the ``sources`` have
    answered. ``enough`` is how many receivers must have them.
    """

    sources: tuple[str, ...]
    receivers: tuple[str, ...]
    quorum: int
    enough: int


def transfers(old: Placement, new: Placement, lost: Collection[str]) -> tuple[Transfer, ...]:
    """Work out which nodes have to receive data when replicas change.

    What no read could miss is on ``old.repaired`` replicas, and has to be on ``new.repaired`` afterward. A write may
    have left more copies, but a read or an earlier change hasn't. Usually, only the nodes that are new to a key need
    its data. If so few old replicas stay that a read could miss it, all new replicas need it.

    Args:
        lost: Nodes that were removed while they were down, so their data can no longer be read.
    """
    found: dict[Transfer, None] = {}
    for token in sorted({*old.ring.tokens, *new.ring.tokens}):
        before, after = old.ring.after(token, old.n), new.ring.after(token, new.n)
        gaining = tuple(node for node in after if node not in before)
        copies = max(0, old.repaired - len(set(before) - set(after)))
        needed = new.repaired
        sources = tuple(node for node in before if node not in lost)
        quorum = min(old.r, len(sources))
        if copies + len(gaining) >= needed:
            if gaining:
                found[Transfer(sources, gaining, quorum, max(0, needed - copies))] = None
        else:
            found[Transfer(sources, after, quorum, needed)] = None
    return tuple(found)
