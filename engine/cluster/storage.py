"""The data on a node's disk."""

from msgspec import Struct

from engine.cluster.versions import lacks, merge_all
from engine.values import Record, Siblings, Version

Ballot = tuple[int, str, int]
"""A term, the node that leads in it, and that node's disk. Terms are compared first.

A node that has lost its disk may use a term again. Its new disk keeps followers from confusing the two logs.
"""

NO_BALLOT: Ballot = (0, "", 0)


class LogEntry(Struct, frozen=True, gc=False):
    """An entry of the replication log: a record, and the ballot of the leader that accepted it."""

    ballot: Ballot
    key: str
    record: Record


class Storage:
    """A node's disk. It survives a crash, unless it is lost. ``disk`` counts the disks that the node has had."""

    def __init__(self) -> None:
        self.disk = 1
        self._clear()

    def _clear(self) -> None:
        self.records: dict[str, Siblings] = {}
        # Hints, by target and key.
        self.hints: dict[tuple[str, str], Siblings] = {}
        # The versions chosen as coordinator: the last counter of each key, and the record of each write.
        self.issued: dict[str, int] = {}
        self.chosen: dict[str, Record] = {}
        # With a single leader: the log, the newest known ballot, and the latest vote.
        self.log: list[LogEntry] = []
        self.ballot = NO_BALLOT
        self.vote = NO_BALLOT
        # Whether the node has lost its log, and no leader has replaced it yet.
        self.is_recovering = self.disk > 1

    @property
    def has_lost_log(self) -> bool:
        """Whether the log is lost and not back. An empty log from a leader doesn't count: that leader may be old."""
        return self.is_recovering or (self.disk > 1 and not self.log)

    def lose(self) -> None:
        """Replace the disk with an empty one."""
        self.disk += 1
        self._clear()

    def put(self, key: str, new: Siblings) -> bool:
        """Store records that aren't superseded. Return True if any were stored."""
        held = self.records.get(key, ())
        merged = merge_all(held, new) if held else new
        if merged is held or not merged:
            return False
        self.records[key] = merged
        return True

    def held(self, key: str) -> Siblings:
        """Return everything that this node has for a key: its records and its hints."""
        held = self.records.get(key, ())
        if self.hints:
            for (_, hinted), records in self.hints.items():
                if hinted == key:
                    held = merge_all(held, records)
        return held

    def versions(self) -> dict[str, tuple[Version, ...]]:
        return {key: tuple(record.version for record in records) for key, records in self.records.items()}

    def covers(self, key: str, records: Siblings) -> bool:
        return not lacks(self.records.get(key, ()), records)
