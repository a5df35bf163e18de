"""Inspect what the changes don't show: the inside of a node, and a key's place on the hash ring."""

from msgspec import structs

from engine.cluster.cluster import Cluster
from engine.cluster.placement import TOKEN_SPACE, Placement, token_of
from engine.model.inspection import Inspection, KeyPlacement, RingWalk
from engine.model.outcomes import Refused
from engine.model.units import Us

# How many of the nodes after the replicas a walk names.
FALLBACKS = 2
OTHER_KEYS = 7


def inspect(cluster: Cluster, node: str, at_us: Us) -> Inspection:
    """Inspect a node without changing anything. Raises Refused("unknown_node")."""
    replica = cluster.nodes.get(node)
    if replica is None:
        raise Refused("unknown_node", "node", nodes=", ".join(cluster.nodes))
    return Inspection(
        node=node,
        at_us=at_us,
        clock_us=max(0, at_us + replica.skew_us),
        keys=len(replica.storage.records),
        **{name: value for role in replica.roles for name, value in role.inspect().items()},
    )


def walk_ring(cluster: Cluster, key: str, at_us: Us) -> RingWalk:
    """Find a key's nodes on the ring without changing anything."""
    topology = cluster.topology
    stored_keys = cluster.stored_keys()
    latest = topology.placements[-1]
    earlier = topology.placements[0]
    # A finished move is still shown for the keys that took part in it, until another key is written.
    has_just_moved = not topology.is_changing and len(stored_keys) == topology.earlier_keys and key in stored_keys
    if has_just_moved and topology.earlier:
        earlier = topology.earlier

    placement = _key_placement(key, earlier, latest)
    ring = latest.ring
    token = token_of(key)
    other_keys = sorted(stored_keys - {key})[:OTHER_KEYS]
    return RingWalk(
        *structs.astuple(placement),
        at_us=at_us,
        is_moving=topology.is_changing,
        joined=tuple(node for node in latest.members if node not in earlier.members and latest.n == earlier.n),
        nodes={node: _degrees((token + ring.distance(token, node)) % TOKEN_SPACE) for node in ring.order(key)},
        fallbacks=tuple(node for node in ring.order(key) if node not in placement.replicas)[:FALLBACKS],
        others=tuple(_key_placement(other, earlier, latest) for other in other_keys),
    )


def _key_placement(key: str, earlier: Placement, latest: Placement) -> KeyPlacement:
    """Return a key's angle on the ring, its replicas, and its earlier replicas if they were others."""
    replicas = latest.replicas(key)
    earlier_replicas = earlier.replicas(key)
    has_moved = set(earlier_replicas) != set(replicas)
    return KeyPlacement(key, _degrees(token_of(key)), replicas, earlier_replicas if has_moved else ())


def _degrees(token: int) -> int:
    return 360 * token // TOKEN_SPACE
