"""Consistency levels: how many replicas each one waits for, and where.

The rules follow ``blockFor`` and ``blockForWrite`` in Cassandra's ConsistencyLevel.java.
A *pending* replica is a node that is about to become a replica of a key. While there are any, the cluster has two
placements: the old one and the new one.
"""

from collections.abc import Collection, Sequence
from functools import lru_cache
from typing import get_args

from msgspec import structs

from engine.cluster import Node, OperationRole, Placement
from engine.model.changes import AnswerState, LevelThresholds, Threshold
from engine.model.datacenters import Datacenter, Datacenters
from engine.model.settings import Settings, majority
from engine.model.values import Level, WriteLevel
from engine.protocols.tally import Quorum, TalliedOperation, Tally

_FIXED_COUNTS: dict[Level, int] = {"ANY": 1, "ONE": 1, "TWO": 2, "THREE": 3, "LOCAL_ONE": 1}


def is_local(level: Level) -> bool:
    """Return True if only the replicas in the coordinator's data center count."""
    return level.startswith("LOCAL_")


def block_for(level: Level, n: int, datacenters: Datacenters, local: str | None) -> dict[str | None, int]:
    """Return how many answers a level needs from each data center, by name. None stands for anywhere.

    That can be more than there are replicas: THREE needs three, even if n is 2.

    Args:
        local: The coordinator's data center.
    """
    copies: dict[str | None, int] = {None: n}
    if datacenters and level == "EACH_QUORUM":
        copies = {datacenter.name: datacenter.n for datacenter in datacenters if datacenter.n}
    elif datacenters and is_local(level):
        copies = {datacenter.name: datacenter.n for datacenter in datacenters if datacenter.name == local}
    if level in _FIXED_COUNTS:
        return dict.fromkeys(copies, _FIXED_COUNTS[level])
    if level == "ALL":
        return copies
    return {name: majority(count) for name, count in copies.items()}


# The search for a fix derives thousands of settings from one layout.
@lru_cache(maxsize=16)
def write_thresholds(n: int, datacenters: Datacenters) -> tuple[LevelThresholds, ...]:
    """Return what each level of writes needs, with a coordinator in any data center."""
    replicas = {None: n} | {datacenter.name: datacenter.n for datacenter in datacenters}
    coordinator_places = [datacenter.name for datacenter in datacenters] or [None]

    levels = []
    for level in get_args(WriteLevel):
        needed: dict[str | None, int] = {}
        for local in coordinator_places:
            needed |= block_for(level, n, datacenters, local)
        quorums = tuple(Threshold(place, count, replicas[place]) for place, count in needed.items())
        levels.append(LevelThresholds(level, bool(datacenters) and is_local(level), quorums))
    return tuple(levels)


def quorums_of(
    level: Level,
    replicas: tuple[str, ...],
    datacenters: Datacenters,
    local: str | None,
    *,
    pending: tuple[str, ...] = (),
    down: Collection[str] = (),
) -> tuple[Quorum, ...]:
    """Return the quorums that a level needs of a key's replicas. No replica is in two of them.

    Args:
        pending: The nodes that are about to become replicas. A write waits for one more answer for each, so that its
            quorum is large enough before and after the change.
        down: The replicas that aren't asked.
    """
    nodes_in = {datacenter.name: datacenter.nodes for datacenter in datacenters}
    quorums = []
    for name, needed in block_for(level, len(replicas), datacenters, local).items():
        candidates = [node for node in replicas + pending if name is None or node in nodes_in[name]]
        extra = 0 if level == "ANY" else sum(node in pending for node in candidates)
        quorums.append(Quorum(tuple(node for node in candidates if node not in down), needed + extra))
    return tuple(quorums)


def level_quorums(
    level: Level, key: str, placements: tuple[Placement, ...], local: str | None, down: tuple[str, ...], *, writes: bool
) -> tuple[Quorum, ...]:
    """Return the quorums of a request for a key. Only a request that ``writes`` involves pending replicas."""
    old = placements[0]
    new = placements[-1]
    if not writes or old is new:
        return quorums_of(level, old.replicas(key), old.datacenters, local, down=down)
    # The write needs a quorum before the change and after it. That's the same, unless the number of copies changes.
    by_replicas: dict[frozenset[str], Quorum] = {}
    for placement, other in ((old, new), (new, old)):
        replicas = placement.replicas(key)
        pending = tuple(node for node in other.replicas(key) if node not in replicas)
        datacenters = _with_nodes_of(placement.datacenters, other.datacenters)
        for quorum in quorums_of(level, replicas, datacenters, local, pending=pending, down=down):
            # Of two quorums of the same nodes, the larger one is enough.
            nodes = frozenset(quorum.replicas)
            earlier = by_replicas.get(nodes, quorum)
            by_replicas[nodes] = Quorum(earlier.replicas, max(earlier.needed, quorum.needed))
    return tuple(by_replicas.values())


def _with_nodes_of(datacenters: Datacenters, others: Datacenters) -> Datacenters:
    """Add another placement's racks to each data center. A node that is joining or leaving is only in one of them."""
    racks = {other.name: other.racks for other in others}
    return tuple(structs.replace(own, racks=own.racks + racks[own.name]) for own in datacenters)


def shared(settings: Settings, write: Level, read: Level, places: Collection[str] = ()) -> int:
    """Return the fewest replicas that a write and a read at these levels can have in common.

    Args:
        places: The data centers in which the coordinators may be. By default, that's all of them.
    """
    datacenters = settings.datacenters
    if write == "ANY":
        return 0
    copies: dict[str | None, int] = {None: settings.n}
    if datacenters:
        copies = {datacenter.name: datacenter.n for datacenter in datacenters}

    def in_both(acks: dict[str | None, int], replies: dict[str | None, int]) -> int:
        # As with w + r - n, they share what doesn't fit into the replicas side by side.
        by_datacenter = sum(max(0, acks.get(name, 0) + replies.get(name, 0) - n) for name, n in copies.items())
        in_total = sum(acks.values()) + sum(replies.values()) - settings.n
        return max(by_datacenter, in_total)

    writes = [block_for(write, settings.n, datacenters, local) for local in places or copies]
    reads = [block_for(read, settings.n, datacenters, local) for local in places or copies]
    return min(in_both(acks, replies) for acks in writes for replies in reads)


def overlaps(settings: Settings, write: Level, read: Level, places: Collection[str] = ()) -> bool:
    """Return True if every read at one level hears from a replica that acknowledged any write at the other."""
    return shared(settings, write, read, places) > 0


def homes(settings: Settings) -> Datacenters:
    """Return the data centers that have copies or clients. The first one has all clients that aren't listed."""
    first = settings.datacenters[:1]
    others = settings.datacenters[1:]
    return first + tuple(datacenter for datacenter in others if datacenter.n or datacenter.clients)


def spare(settings: Settings, level: Level, places: Datacenters = ()) -> int:
    """Return how many replicas a level can do without in the worst place. Below 0, some client can never meet it.

    The coordinator is in one of ``places``, or by default in any of ``homes``.
    """
    copies = {None: settings.n} | {datacenter.name: datacenter.n for datacenter in settings.datacenters}
    coordinator_places = [datacenter.name for datacenter in places or homes(settings)]
    return min(
        copies[name] - needed
        for local in coordinator_places or [None]
        for name, needed in block_for(level, settings.n, settings.datacenters, local).items()
    )


class LevelTally(Tally):
    """The answers for a level. Its quorums are in different data centers, so ``have`` and ``needed`` are sums."""

    def recount(self) -> None:
        self.have = len(counted(self))
        self.needed = sum(quorum.needed for quorum in self.quorums)


def counted(tally: Tally) -> tuple[str, ...]:
    """Return the nodes whose answers count, in order of arrival: the first ones of each quorum."""
    nodes: set[str] = set()
    for quorum in tally.quorums:
        responders = [node for node in tally.yes if node in quorum.replicas]
        nodes.update(responders[: quorum.needed])
    return tuple([node for node in tally.yes if node in nodes])


def with_counts(update: AnswerState, operation: TalliedOperation) -> AnswerState:
    """Add whether an operation's latest answer is among those that are ``counted``."""
    is_current = update.answer.round == operation.round
    return structs.replace(update, counts=is_current and update.answer.node in counted(operation.tally))


def surroundings(node: Node) -> tuple[str | None, tuple[str, ...]]:
    """Return the name of a node's data center, and the nodes that it believes to be down."""
    home = node.datacenter
    local = home.name if home else None
    return local, node.believed_down


def nearest(coordinator: Node, nodes: Sequence[str], count: int) -> list[str]:
    """Choose some of these nodes: the coordinator, then random ones in its data center, then any."""
    datacenter = coordinator.datacenter
    local = datacenter.nodes if datacenter else nodes
    chosen: list[str] = []
    for group in ((coordinator.id,), local, nodes):
        candidates = [node for node in nodes if node in group and node not in chosen]
        chosen += coordinator.out.sample(candidates, count - len(chosen), "replicas")
    return chosen


def read_tally(coordinator: Node, quorums: tuple[Quorum, ...]) -> Tally:
    """Return the tally of a read, which asks as few replicas as it needs, the nearest first."""
    tally = LevelTally(quorums, asked=())
    for quorum in quorums:
        tally.ask(tuple(nearest(coordinator, quorum.replicas, quorum.needed)))
    return tally


def is_unavailable(role: OperationRole, operation: TalliedOperation, level: Level, quorums: tuple[Quorum, ...]) -> bool:
    """Return True if one of a level's quorums has too few replicas that are up, and add a note about it."""
    for quorum in quorums:
        if len(quorum.replicas) < quorum.needed:
            operation.tally = LevelTally(quorums, asked=())
            role.note("unavailable", operation, level=level, up=len(quorum.replicas), needed=quorum.needed)
            return True
    return False


def can_be_left_out(datacenter: Datacenter, settings: Settings) -> bool:
    """Return True if a majority of all replicas can miss a majority of those in a data center."""
    return datacenter.n > 0 and majority(datacenter.n) + majority(settings.n) <= settings.n
