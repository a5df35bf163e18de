"""Inspect a node: its clock, its Merkle tree, and what it believes about the leader."""

from msgspec import Struct

from engine.cluster.cluster import Cluster
from engine.outcomes import Refused
from engine.protocols.quorum.merkle import Tree, leaf
from engine.units import Us


class MerkleLeaf(Struct, frozen=True):
    """A non-empty leaf of a Merkle tree: its number, its hash (12 hex digits), and its keys."""

    leaf: int
    hash: str
    keys: tuple[str, ...]


class Inspection(Struct, frozen=True, kw_only=True):
    """The internal state of a node at one moment. ``clock_us`` is its wall clock. ``keys`` and ``hints`` are counts.

    The Merkle tree covers all keys of the node, and its root has 12 hex digits. With a single leader, ``log`` is the
    length of the node's replication log, and ``term`` and ``leader`` are what the node believes. Otherwise, they are
    null. ``merkle_branches`` has the non-empty hashes below the root, by path: one hex digit for each level.
    """

    node: str
    at_us: Us
    clock_us: Us
    keys: int
    hints: int = 0
    merkle_root: str
    merkle_leaves: tuple[MerkleLeaf, ...]
    merkle_branches: dict[str, str] = {}
    log: int | None = None
    term: int | None = None
    leader: str | None = None


def inspect(cluster: Cluster, node: str, at_us: Us) -> Inspection:
    """Inspect a node without changing anything. Raises Refused("unknown_node")."""
    replica = cluster.nodes.get(node)
    if replica is None:
        raise Refused("unknown_node", "node", nodes=", ".join(cluster.nodes))
    storage = replica.storage
    tree = Tree(storage.versions())
    keys: dict[int, list[str]] = {}
    for key in sorted(storage.records):
        keys.setdefault(leaf(key), []).append(key)
    leaves = [MerkleLeaf(place, _hex(digest), tuple(keys[place])) for place, digest in tree.leaves().items()]
    return Inspection(
        node=node,
        at_us=at_us,
        clock_us=max(0, at_us + replica.skew_us),
        keys=len(storage.records),
        merkle_root=_hex(tree.hashes(0, [0])[0]),
        merkle_leaves=tuple(leaves),
        merkle_branches={path: _hex(digest) for path, digest in tree.branches().items()},
        **{name: value for role in replica.roles for name, value in role.inspect().items()},
    )


def _hex(digest: int) -> str:
    return f"{digest:012x}"
