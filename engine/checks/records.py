"""Check what the nodes store at one moment: whether replicas agree, and whether acknowledged writes are still there."""

import operator
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import TypeAlias

from engine.changes import Change, ClusterState, Fact, RecordState
from engine.checks.history import Operation
from engine.checks.verdict import Verdict
from engine.cluster import has_siblings
from engine.operations import TOMBSTONE
from engine.values import Version

_Stored: TypeAlias = frozenset[tuple[Version, str]]
"""What a node stores for a key: the version and the id of each write. There are several if there are siblings."""


def _stored(snapshot: Iterable[Change]) -> dict[str, dict[str, _Stored]]:
    """Return what is on each node's disk, by key and node. Nodes that are down have a disk, too."""
    keys: dict[str, dict[str, _Stored]] = defaultdict(dict)
    for change in snapshot:
        if isinstance(record := change.fields, RecordState):
            versions = record.parts or record.siblings or (record,)
            keys[record.key][record.node] = frozenset((one.version, one.write) for one in versions)
    return keys


def converged(snapshot: Iterable[Change], replicas: Callable[[str], tuple[str, ...]]) -> Verdict:
    """Check whether all replicas of each key have the same versions and writes.

    Eventual consistency promises this once writes have stopped and no messages are in flight (Vogels, "Eventually
    Consistent", CACM 52(1), 2009). Nodes that aren't replicas of a key don't matter.

    A violation names the first key in alphabetical order. There, ``nodes`` have the newest version. ``others`` are the
    replicas that have nothing (code ``missing``) or something else (``diverged``). The witness has the writes that some
    replica lacks.
    """
    for key, nodes in sorted(_stored(snapshot).items()):
        by_node = {node: nodes.get(node, frozenset()) for node in replicas(key)}
        if len(set(by_node.values())) < 2:
            continue
        newest = max(by_node.values(), key=lambda stored: sorted(stored, reverse=True))
        same = [node for node, stored in by_node.items() if stored == newest]
        others = [node for node in by_node if node not in same]
        partly = frozenset.union(*by_node.values()) - frozenset.intersection(*by_node.values())
        code = "diverged" if any(by_node[node] for node in others) else "missing"
        facts: dict[str, Fact] = {"key": key, "nodes": ", ".join(same), "others": ", ".join(others)}
        return Verdict("violated", code, facts, tuple(write for _, write in sorted(partly, reverse=True)))
    return Verdict("ok", "converged")


def durable(
    history: Iterable[Operation], snapshot: Iterable[Change], newer: Callable[[Version, Version], bool] = operator.gt
) -> Verdict:
    """Check whether each acknowledged write, or a newer version of its key, is on the disk of at least one node.

    The witness of a violation is the lost write that was acknowledged first. If a write without a version isn't on any
    disk, it may have been replaced, so the verdict is unknown. The run must not have purged any tombstones.

    Args:
        newer: Whether the first version has rightly replaced the second. The default is the total order of versions.
            For version vectors, it must be whether the first covers the second.
    """
    disks = {key: frozenset[tuple[Version, str]]().union(*nodes.values()) for key, nodes in _stored(snapshot).items()}
    doubt: Verdict | None = None
    acknowledged = [write for write in history if write.writes and write.end_us is not None]
    for write in sorted(acknowledged, key=lambda write: write.end_us or 0):
        on_disk, version = disks.get(write.key, frozenset()), write.version
        if any(name in (write.id, write.value) or (version and newer(other, version)) for other, name in on_disk):
            continue
        facts: dict[str, Fact] = {"key": write.key, "operation": write.id}
        if version or not on_disk:
            facts |= {"writer": write.client, "value": write.label}
            return Verdict("violated", "lost_from_disk", facts, (write.id,))
        doubt = doubt or Verdict("unknown", "no_versions", facts | {"client": write.client}, (write.id,))
    return doubt or Verdict("ok", "durable")


def stays_deleted(
    history: Sequence[Operation], snapshot: Sequence[Change], replicas: Callable[[str], tuple[str, ...]]
) -> Verdict:
    """Check that no value that an acknowledged delete has replaced is on all replicas. Repair them first.

    A delete replaces the older writes that have a lower version. With version vectors, these are the values that its
    client had written or read. The witness of a violation is the delete, and then the write.
    """
    has_vectors = any(isinstance(one.fields, ClusterState) and has_siblings(one.fields) for one in snapshot)
    records = [one.fields for one in snapshot if isinstance(one.fields, RecordState)]
    live = {one.write for record in records for one in record.siblings or (record,) if one.value != TOMBSTONE}
    stored, by_id = _stored(snapshot), {operation.id: operation for operation in history}
    for delete in history:
        if not delete.writes or delete.value is not None or delete.end_us is None or delete.version is None:
            continue
        ended = (one for one in history if one.end_us is not None and one.end_us < delete.start_us)
        seen = {one.value for one in ended if one.client == delete.client}
        copies = [stored[delete.key].get(node, frozenset()) for node in replicas(delete.key)]
        for version, name in sorted(frozenset.intersection(*copies)):
            if name not in live or (write := by_id[name]).start_us > delete.end_us:
                continue
            if name in seen if has_vectors else version < delete.version:
                facts: dict[str, Fact] = {"key": delete.key, "client": delete.client, "value": write.label}
                return Verdict("violated", "resurrected", facts, (delete.id, name))
    return Verdict("ok", "stays_deleted")
