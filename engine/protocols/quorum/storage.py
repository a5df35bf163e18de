"""What a replica or a client stores on its disk."""

from collections.abc import Iterator
from typing import TypeAlias

from engine.cluster import ClientReply, Node, Storage
from engine.model.units import Us
from engine.model.values import Record, Siblings, Version
from engine.protocols.quorum.merge import merge_all


class QuorumStorage(Storage):
    kinds = (*Storage.kinds, "hint")
    # Whether a tombstone stops working as soon as it may be purged, and not only once it is.
    omits_old_tombstones = False

    def clear(self) -> None:
        super().clear()
        # Hints, by target and key, and the date of each.
        self.hints: dict[tuple[str, str], Siblings] = {}
        self.hinted_us: dict[tuple[str, str], Us] = {}
        # The date of the oldest write that each hint has to deliver or has replaced.
        self.undelivered_us: dict[tuple[str, str], Us] = {}
        # The date at which the last complete repair of each key began, and its last tombstones that were purged.
        self.repaired_us: dict[str, Us] = {}
        self.purged: dict[str, Siblings] = {}
        # The versions chosen as coordinator: the last counter of each key, and the record of each write.
        self.issued: dict[str, int] = {}
        self.chosen: dict[str, Record] = {}
        # How many times a purge has erased the counter of each key.
        self.counter_resets: dict[str, int] = {}
        # The outcomes that it has sent as coordinator. A retry can arrive after a crash, and after its client has one.
        self.replies: dict[str, ClientReply] = {}
        # The sum of the increments that it has written, by key.
        self.sums: dict[str, int] = {}

    def issue(self, name: str, least: int = 1) -> int:
        """Return a counter that this disk has never used under this name."""
        counter = self.issued[name] = max(least, self.issued.get(name, 0) + 1)
        return counter

    def writer(self, owner: str) -> str:
        """Return the name that its owner signs with. It's a new one for each disk, which starts without counters."""
        return owner if self.disk == 1 else f"{owner}.{self.disk}"

    def entities(self, node: str) -> Iterator[tuple[str, str]]:
        yield from super().entities(node)
        yield from (("hint", f"{node}/{target}/{key}") for target, key in self.hints)

    def with_hints(self, key: str) -> Siblings:
        """Return everything that this node has for a key: its records and its hints."""
        stored = self.records.get(key, ())
        for (_, hinted_key), records in self.hints.items():
            if hinted_key == key:
                stored = merge_all(stored, records)
        return stored

    # What a read finds here. A fallback answers with its hints.
    stored = with_hints


Replica: TypeAlias = Node[QuorumStorage]


def shared_versions(node: Replica, peer: str) -> dict[str, tuple[Version, ...]]:
    """Return a node's versions of the keys that both it and a peer store."""
    shared = {}
    for key, versions in node.storage.versions().items():
        replicas = node.replicas(key)
        if peer in replicas and node.id in replicas:
            shared[key] = versions
    return shared
