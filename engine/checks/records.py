"""Check what the nodes store at one moment: whether replicas agree, and whether acknowledged writes are still there."""

import operator
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import TypeAlias

from engine.checks.history import DATATYPES, Operation
from engine.checks.verdict import Verdict, distinct
from engine.cluster import has_siblings
from engine.model.changes import Change, ClusterState, Fact, RecordState
from engine.model.operations import TOMBSTONE
from engine.model.values import Version

# These violations are about the moment of the check. Their witnesses may have ended long before.
DISK_VIOLATIONS = frozenset({"diverged", "missing", "lost_from_disk", "resurrected"})

_Stored: TypeAlias = dict[tuple[Version, str], str]
"""What a node stores for a key: each version and value, with the ID of its write."""


def _stored(snapshot: Iterable[Change]) -> dict[str, dict[str, _Stored]]:
    """Return what is on each node's disk, by key and node. Nodes that are down have a disk, too."""
    keys: dict[str, dict[str, _Stored]] = defaultdict(dict)
    for change in snapshot:
        if isinstance(record := change.fields, RecordState):
            siblings = record.parts or record.siblings or (record,)
            keys[record.key][record.node] = {(sibling.version, sibling.value): sibling.write for sibling in siblings}
    return keys


def _on_any_disk(nodes: dict[str, _Stored]) -> _Stored:
    return {record: write for stored in nodes.values() for record, write in stored.items()}


def _newest_first(records: Iterable[tuple[Version, str]]) -> list[tuple[Version, bool]]:
    """Return a sort key for how new a node's records are. A tombstone is newer than a value with its version."""
    return sorted(((version, value == TOMBSTONE) for version, value in records), reverse=True)


def converged(snapshot: Iterable[Change], replicas: Callable[[str], tuple[str, ...]]) -> Verdict:
    """Check whether all replicas of each key have the same versions and values. An expired value is a tombstone.

    Eventual consistency promises this once writes have stopped and no messages are in flight (Vogels, "Eventually
    Consistent", CACM 52(1), 2009). Nodes that aren't replicas of a key don't matter.

    A violation names the first key in alphabetical order. There, ``nodes`` have the newest version. ``others`` are the
    replicas that have nothing (code ``missing``) or something else (``diverged``). The witness has the writes that some
    replica lacks.
    """
    for key, nodes in sorted(_stored(snapshot).items()):
        by_replica = {node: frozenset(nodes.get(node, ())) for node in replicas(key)}
        if len(set(by_replica.values())) < 2:
            continue

        newest = max(by_replica.values(), key=_newest_first)
        up_to_date = [node for node, records in by_replica.items() if records == newest]
        others = [node for node in by_replica if node not in up_to_date]
        code = "diverged" if any(by_replica[node] for node in others) else "missing"
        facts: dict[str, Fact] = {"key": key, "nodes": ", ".join(up_to_date), "others": ", ".join(others)}

        anywhere = frozenset.union(*by_replica.values())
        everywhere = frozenset.intersection(*by_replica.values())
        write_of = _on_any_disk(nodes)
        witness = [write_of[record] for record in sorted(anywhere - everywhere, reverse=True)]
        return Verdict("violated", code, facts, distinct(*witness))
    return Verdict("ok", "converged")


def durable(
    history: Iterable[Operation], snapshot: Iterable[Change], newer: Callable[[Version, Version], bool] = operator.gt
) -> Verdict:
    """Check whether the value of each acknowledged write, or a newer version of its key, is on at least one disk.

    The witness of a violation is the lost write that was acknowledged first. If a write without a version isn't on any
    disk, it may have been replaced, so the verdict is unknown. The run must not have purged any tombstones.

    Args:
        newer: Whether the first version has rightly replaced the second. The default is the total order of versions.
            For version vectors, it must be whether the first covers the second.
    """
    disks = {key: _on_any_disk(nodes) for key, nodes in _stored(snapshot).items()}
    doubt: Verdict | None = None
    acknowledged = [write for write in history if write.writes and write.end_us is not None]
    for write in sorted(acknowledged, key=lambda write: write.end_us or 0):
        on_disk = disks.get(write.key, {})
        if _is_stored(write, on_disk):
            continue
        if write.version and any(newer(version, write.version) for version, _ in on_disk):
            continue

        facts: dict[str, Fact] = {"key": write.key, "operation": write.id}
        if write.version or not on_disk:
            facts |= {"writer": write.client, "value": write.label}
            return Verdict("violated", "lost_from_disk", facts, (write.id,))
        doubt = doubt or Verdict("unknown", "no_versions", facts | {"client": write.client}, (write.id,))
    return doubt or Verdict("ok", "durable")


def _is_stored(write: Operation, on_disk: _Stored) -> bool:
    """Return True if a write's own record is on a disk. For a register, any record with its value is as good."""
    if write.id in on_disk.values():
        return True
    return write.kind not in DATATYPES and any(value == (write.value or TOMBSTONE) for _, value in on_disk)


def stays_deleted(
    history: Sequence[Operation], snapshot: Sequence[Change], replicas: Callable[[str], tuple[str, ...]]
) -> Verdict:
    """Check that no value that an acknowledged delete has replaced is on all replicas. Repair them first.

    A delete replaces the older writes that have a lower version: the one that was acknowledged, or else the one on the
    disks. With version vectors, it replaces what its client had written or read. A value only counts as replaced if
    all of its writes are. The witness of a violation is the delete, and then the write.
    """
    has_vectors = any(isinstance(change.fields, ClusterState) and has_siblings(change.fields) for change in snapshot)
    disks = _stored(snapshot)
    acknowledged_deletes = [op for op in history if op.writes and op.value is None and op.end_us is not None]
    for delete in acknowledged_deletes:
        of_key = [op for op in history if op.key == delete.key]
        context = _versions_seen(delete, of_key) if has_vectors else None
        copies = [frozenset(disks[delete.key].get(node, ())) for node in replicas(delete.key)]
        for version, value in sorted(frozenset.intersection(*copies)):
            writes = [op for op in of_key if op.writes and op.value == value]
            if writes and all(_replaces(delete, write, version, context) for write in writes):
                facts: dict[str, Fact] = {"key": delete.key, "client": delete.client, "value": writes[-1].label}
                return Verdict("violated", "resurrected", facts, (delete.id, writes[-1].id))
    return Verdict("ok", "stays_deleted")


def _versions_seen(delete: Operation, of_key: Iterable[Operation]) -> set[Version | None]:
    """Return the versions that a delete's client had written or read before it."""
    return {op.version for op in of_key if op.client == delete.client and op.precedes(delete)}


def _replaces(delete: Operation, write: Operation, on_disk: Version, context: set[Version | None] | None) -> bool:
    """Return True if a delete replaces a write whose value is stored with the version ``on_disk``.

    With version vectors, ``context`` has the versions that the delete's client had seen. Otherwise, it's None.
    """
    if delete.version is None or delete.precedes(write):
        return False
    version = write.version if write.version and write.end_us is not None else on_disk
    return version < delete.version if context is None else version in context
