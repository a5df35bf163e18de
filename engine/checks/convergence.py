"""Check whether the replicas agree at one moment."""

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import TypeAlias

from engine.checks.verdict import Verdict, distinct
from engine.model.changes import Change, Fact, RecordState
from engine.model.operations import TOMBSTONE
from engine.model.values import Version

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
