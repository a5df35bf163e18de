"""Which nodes store a key: consistent hashing (Karger et al. 1997) with virtual nodes (DeCandia et al. 2007, 4.2)."""

import hashlib
from bisect import bisect_left
from collections.abc import Collection, Iterator, Sequence
from functools import lru_cache

from msgspec import Struct, structs

from engine.model.datacenters import Datacenters, spread
from engine.model.settings import Settings

TOKEN_SPACE = 2**64
_GOLDEN_ANGLE = 0x61C8864680B583EB

_ORDERS_MAX = 1_000


def token_of(name: str) -> int:
    return int.from_bytes(hashlib.blake2b(name.encode(), digest_size=8).digest(), "big")


def _tokens_of(node: str, vnodes: int) -> list[int]:
    """Return a node's tokens. Single ones would be far too uneven at random, so operators choose them by hand.

    Here, each node is a golden angle after the one before. So a new one always lands in one of the largest gaps.
    """
    if vnodes == 1:
        return [(int(node[1:]) - 1) * _GOLDEN_ANGLE % TOKEN_SPACE]
    return [token_of(f"{node}#{number}") for number in range(vnodes)]


class HashRing:
    """Each node has ``vnodes`` tokens on the ring. A key belongs to the nodes that follow its own token clockwise."""

    def __init__(self, nodes: tuple[str, ...], vnodes: int) -> None:
        self._node_count = len(nodes)
        tokens = sorted((token, node) for node in nodes for token in _tokens_of(node, vnodes))
        self.tokens = [token for token, _ in tokens]
        self._owners = [node for _, node in tokens]
        self._orders: dict[str, tuple[str, ...]] = {}

    def order(self, key: str) -> tuple[str, ...]:
        """Return all nodes, in the order in which they follow the key: its preference list, then the fallbacks."""
        order = self._orders.get(key)
        if order is None:
            # A ring outlives its clusters, which can have any keys.
            if len(self._orders) >= _ORDERS_MAX:
                self._orders.clear()
            order = self._orders[key] = self._after(token_of(key))
        return order

    def owners_after(self, key: str) -> list[str]:
        """Return the owner of each virtual node, clockwise from a key."""
        start = bisect_left(self.tokens, token_of(key))
        return [*self._owners[start:], *self._owners[:start]]

    def _after(self, token: int) -> tuple[str, ...]:
        """Return all nodes, clockwise from a token."""
        start = bisect_left(self.tokens, token)
        nodes: dict[str, None] = {}
        for place in range(start - len(self._owners), start):
            nodes[self._owners[place]] = None
            if len(nodes) == self._node_count:
                break
        return tuple(nodes)

    def orders_after(self, tokens: Sequence[int]) -> list[tuple[str, ...]]:
        """Return all nodes, clockwise from each of these tokens. They must be sorted.

        This goes around the ring once, backward: each virtual node on the way moves its owner to the front.
        """
        order = list(self._after(0))
        place = len(self.tokens) - 1
        orders = []
        for token in reversed(tokens):
            while place >= 0 and self.tokens[place] >= token:
                order.remove(self._owners[place])
                order.insert(0, self._owners[place])
                place -= 1
            orders.append(tuple(order))
        return orders[::-1]

    def distance(self, token: int, node: str) -> int:
        """Return how far it is clockwise from a token to a node's next virtual node."""
        owned = (own for own, owner in zip(self.tokens, self._owners, strict=True) if owner == node)
        return min((own - token) % TOKEN_SPACE for own in owned)


@lru_cache(maxsize=8)
def hash_ring(nodes: tuple[str, ...], vnodes: int) -> HashRing:
    """Return the ring of these nodes. It's a pure function of them, so everyone can share one."""
    return HashRing(nodes, vnodes)


_spread = lru_cache(maxsize=1024)(spread)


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
    datacenters: Datacenters = ()

    @property
    def ring(self) -> HashRing:
        return hash_ring(self.members, self.vnodes)

    def replicas(self, key: str) -> tuple[str, ...]:
        """Return the preference list of a key: the ``n`` nodes that store it."""
        order = hash_ring(self.members, self.vnodes).order(key)
        return _spread(order, self.datacenters) if self.datacenters else order[: self.n]

    def replicas_at(self, tokens: Sequence[int]) -> Iterator[tuple[str, ...]]:
        """Yield the replicas of the keys at each of these tokens. They must be sorted."""
        for order in self.ring.orders_after(tokens):
            yield spread(order, self.datacenters) if self.datacenters else order[: self.n]

    def neighbors(self, node: str) -> list[str]:
        """Return the other nodes that share a range of tokens with this one."""
        sharing = _sharing(self.members, self.vnodes, self.n, self.datacenters).get(node, ())
        return [other for other in self.members if other in sharing and other != node]

    def has_replicas_of(self, other: Placement) -> bool:
        """Return True if every key has the same replicas in both."""
        layout = [(datacenter.n, datacenter.racks) for datacenter in self.datacenters]
        other_layout = [(datacenter.n, datacenter.racks) for datacenter in other.datacenters]
        return self.members == other.members and self.n == other.n and layout == other_layout

    @property
    def repaired(self) -> int:
        """The number of replicas that must have a record so that no read quorum misses it."""
        return self.n - self.r + 1


# It takes a walk around the whole ring, and neither quorums nor epochs change the result.
@lru_cache(maxsize=8)
def _sharing(members: tuple[str, ...], vnodes: int, n: int, datacenters: Datacenters) -> dict[str, set[str]]:
    """Return for each node all replicas of the ranges that it stores."""
    placement = Placement(members, vnodes, n, w=n, r=n, datacenters=datacenters)
    sharing: dict[str, set[str]] = {node: set() for node in members}
    for replicas in set(map(frozenset, placement.replicas_at(placement.ring.tokens))):
        for node in replicas:
            sharing[node].update(replicas)
    return sharing


class Topology:
    """The current replicas, and a change in progress.

    Attributes:
        placements: Where the keys are stored. During a change, there are two: reads use the old one, writes both.
        earlier: The placement before the latest change, once that change has finished moving data.
        earlier_keys: The number of keys at that moment. Keys that came later haven't moved.
        lost: The old members that were removed before the change was done, so that their data is gone.
    """

    def __init__(self, members: tuple[str, ...], settings: Settings) -> None:
        first = Placement(members, settings.vnodes, *settings.quorums, 0, settings.datacenters)
        self.placements: tuple[Placement, ...] = (first,)
        self.earlier: Placement | None = None
        self.earlier_keys = 0
        self.lost: list[str] = []
        self._epoch = 0

    @property
    def is_changing(self) -> bool:
        return len(self.placements) > 1

    @property
    def members(self) -> tuple[str, ...]:
        """The nodes that will share the keys when all changes are done."""
        return self.placements[-1].members

    def change(
        self, members: tuple[str, ...], settings: Settings, nodes: Collection[str], *, has_data: bool, moves_data: bool
    ) -> None:
        """Switch to other members or settings: immediately if no data has to move, otherwise once it has moved.

        Without ``moves_data``, another number of copies takes effect immediately, and the data stays where it is.
        """
        old = self.placements[0]
        new = Placement(members, settings.vnodes, *settings.quorums, old.epoch, settings.datacenters)
        keeps_replicas = old.has_replicas_of(new)
        moves_nothing = keeps_replicas or (not moves_data and old.members == new.members)
        is_immediate = not has_data or old == new or (moves_nothing and not self.is_changing)
        if is_immediate:
            self.placements = (new,)
            if not keeps_replicas:
                self.earlier = None
            return

        # A move in progress only starts over if it has another target, or has lost another source.
        target = self.placements[-1]
        has_new_target = structs.replace(new, epoch=target.epoch) != target
        lost = [node for node in old.members if node not in nodes]
        if has_new_target or lost != self.lost:
            self._epoch += 1
            self.placements = (old, structs.replace(new, epoch=self._epoch))
            self.lost = lost

    def finish(self, keys: int) -> tuple[str, ...]:
        """End the change for this many keys, and return the nodes that have joined."""
        old, new = self.placements
        self.placements = (new,)
        self.earlier = old
        self.earlier_keys = keys
        return tuple(node for node in new.members if node not in old.members)
