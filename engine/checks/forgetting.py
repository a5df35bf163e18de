"""The rule by which the live checks forget operations, so that a run can go on for hours in constant memory.

Age is no reason: a write may come back at any time from a crashed node's disk, a hint, or a held message. But once
nothing in the cluster names an operation, no later change can. So a check only needs those that are still named, and
what it would compare them with. Its ``forget`` drops the rest, and changes nothing that it reports.
"""

from collections.abc import Iterator

from msgspec import Struct

from engine.model.units import Us
from engine.model.values import Version


class Needed(Struct):
    """What later changes can refer to. It goes through the checks in the same order as the changes.

    Attributes:
        operations: The IDs that a later change can name. Each check adds those that its own changes can.
        versions: The versions that a later response can have, apart from new ones.
        since_us: No operation that is in progress, or still to come, begins before this time.
    """

    operations: set[str]
    versions: set[Version | None]
    since_us: Us

    def among[V](self, by_operation: dict[str, V]) -> dict[str, V]:
        """Return the entries of the needed operations, in the same order."""
        return {name: entry for name, entry in by_operation.items() if name in self.operations}


class Lineup[V]:
    """Entries by operation, oldest first, for rules about "the latest 100". A forgotten entry still takes its place."""

    def __init__(self) -> None:
        self.entries: dict[str, V] = {}
        self._places: dict[str, int] = {}
        self._length = 0

    def append(self, name: str, entry: V) -> None:
        self.entries[name] = entry
        self._places[name] = self._length
        self._length += 1

    def remove(self, name: str) -> None:
        """Take an entry out, as if it had never been there."""
        for later in reversed(self.entries):
            if later == name:
                break
            self._places[later] -= 1
        self._length -= 1
        self.forget(name)

    def forget(self, name: str) -> None:
        del self.entries[name]
        del self._places[name]

    def latest(self, count: int) -> Iterator[tuple[str, V]]:
        """Yield the entries in the last ``count`` places, newest first."""
        for name, entry in reversed(self.entries.items()):
            if self._places[name] < self._length - count:
                return
            yield name, entry

    def oldest_beyond(self, count: int) -> str | None:
        """Return the name of the oldest entry, unless it's in the last ``count`` places."""
        oldest = next(iter(self.entries), None)
        return oldest if oldest and self._places[oldest] < self._length - count else None
