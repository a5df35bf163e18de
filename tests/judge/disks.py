"""What the disks must hold, given what the clients were told."""

from collections.abc import Iterable
from math import inf
from typing import Any

from tests.judge.linearizability import items
from tests.judge.observations import Call, Key


def have_converged(key: Key, replicas: Iterable[str]) -> bool:
    first, *others = (key.disks.get(node, {}) for node in replicas)
    return all(other == first for other in others)


def is_durable(key: Key) -> bool:
    """Some disk has the value of each acknowledged write, its expired record, or a higher version.

    A write needs none of these if an acknowledged write with a higher version has one.
    """
    records = [record for disk in key.disks.values() for record in disk.items()]

    def is_on_disk(write: Call) -> bool:
        return any(
            value == write.value or (version,) > write.versions or key.authors[version] == write.name
            for version, value in records
        )

    kept = [write for write in _acknowledged(key) if is_on_disk(write)]
    return all(write in kept or any(later.versions > write.versions for later in kept) for write in _acknowledged(key))


def keeps_concurrent_writes(key: Key, now: float) -> bool:
    """With version vectors: each acknowledged write is on a disk, or the client of one that is had heard of it."""
    writes = {call.name: call for call in key.calls if call.writes}
    stored = [(writes[key.authors[version]], value) for disk in key.disks.values() for version, value in disk.items()]
    kept = [*{write for write, value in stored if value == write.value or write.due <= now}]
    for write in kept:
        heard = [call for call in key.calls if call.client == write.client and call.answered <= write.start]
        kept += {writes.get(key.authors.get(version), call) for call in heard for version in call.versions} - {*kept}
    return {*kept} >= {*_acknowledged(key)}


def stays_deleted(key: Key, replicas: Iterable[str], *, has_vectors: bool) -> bool:
    """No value is on all replicas if an acknowledged delete has replaced every write of it."""

    def replaces(delete: Call, write: Call, stored: Any) -> bool:
        version = write.versions[0] if write.end < inf else stored
        heard = [call for call in key.calls if call.client == delete.client and call.end < delete.start]
        is_older = any(version in call.versions[-1:] for call in heard) if has_vectors else version < delete.versions[0]
        return write.start <= delete.end and is_older

    everywhere = set.intersection(*({*key.disks.get(node, {}).items()} for node in replicas))
    return not any(
        all(replaces(delete, write, version) for write in key.calls if write.writes and write.value == value)
        for version, value in everywhere
        for delete in _acknowledged(key)
        if value is not None and delete.kind == "delete"
    )


def has_right_sum(key: Key, total: str | None) -> bool:
    """A counter has all acknowledged increments, and any of the others, once each."""
    sums = {0}
    for call in (call for call in key.calls if call.writes):
        sums = {subtotal + int(call.value) for subtotal in sums} | (sums if call.end == inf else set())
    return int(total or 0) in sums


def has_right_items(key: Key, text: str | None) -> bool:
    """A set has the adds that no removal can have seen, and none that a removal must have seen."""

    def is_right(item: str) -> bool:
        adds = [call for call in key.calls if call.kind == "add_item" and call.value == item]
        removals = [
            call for call in key.calls if call.kind == "clear" or (call.kind, call.value) == ("remove_item", item)
        ]
        if item not in items(text):
            return all(any(add.start <= removal.start for removal in removals) for add in adds if add.end < inf)
        # A client has seen its own acknowledged adds.
        done = [removal for removal in removals if removal.end < inf]
        return any(all(removal.client != add.client or removal.start <= add.end for removal in done) for add in adds)

    return all(map(is_right, items(text) | {call.value for call in key.calls if call.kind == "add_item"}))


def _acknowledged(key: Key) -> list[Call]:
    return [call for call in key.calls if call.writes and call.end < inf]
