"""A ``LogStore`` in memory. The worker copies its rooms to and from the browser's database."""

import time
from collections.abc import Iterable, Mapping

from msgspec import Struct, field, structs

from engine.model.units import Us
from webapp.store.log_store import Entry, RoomRow, SeqTaken


class SavedRoom(Struct):
    """A room as it is in the browser's database and in exported files. New fields need defaults."""

    row: RoomRow
    entries: list[Entry]
    created_s: float = field(default_factory=time.time)


class MemoryLogStore:
    """The rooms that this worker has used. It owns them all.

    ``changed`` has the IDs of those that need saving, and ``discarded`` of those to delete from the database.
    """

    owner = "browser"

    def __init__(self) -> None:
        self.saved: dict[str, SavedRoom] = {}
        self.changed: set[str] = set()
        self.discarded: set[str] = set()

    def _change(self, room_id: str, **row: object) -> SavedRoom:
        saved = self.saved[room_id]
        saved.row = structs.replace(saved.row, **row)
        self.changed.add(room_id)
        return saved

    def create(self, room: RoomRow, entries: Iterable[Entry] = (), *, claim: bool = False) -> None:
        self.saved[room.id] = SavedRoom(room, list(entries))
        self.changed.add(room.id)

    def extend(self, room_id: str, entries: Iterable[Entry]) -> None:
        self.saved[room_id].entries.extend(entries)

    def discard(self, room_id: str) -> None:
        del self.saved[room_id]
        self.changed.discard(room_id)
        self.discarded.add(room_id)

    def append(self, room_id: str, entry: Entry) -> None:
        if entry.seq != len(self.saved[room_id].entries) + 1:
            raise SeqTaken
        self._change(room_id, clock_us=entry.at_us).entries.append(entry)

    def rename(self, room_id: str, name: str) -> None:
        self._change(room_id, name=name)

    def mark_clocks(self, clocks: Mapping[str, Us]) -> None:
        for room_id, clock_us in clocks.items():
            if clock_us > self.saved[room_id].row.clock_us:
                self._change(room_id, clock_us=clock_us)

    def room(self, room_id: str) -> RoomRow | None:
        return self.saved[room_id].row if room_id in self.saved else None

    def entries(self, room_id: str, after_seq: int = 0, limit: int | None = None) -> list[Entry]:
        return self.saved[room_id].entries[after_seq:][:limit] if room_id in self.saved else []

    def branch_tree(self, root: str) -> list[tuple[RoomRow, int]]:
        rooms = sorted(self.saved.values(), key=lambda saved: saved.created_s)
        return [(saved.row, len(saved.entries)) for saved in rooms if saved.row.tree_id == root]

    def claim(self, name: str) -> bool:
        return name in self.saved

    def lost(self, names: Iterable[str]) -> set[str]:
        return set()

    # There are no other owners.

    def owner_of(self, name: str) -> None: ...
    def release(self, names: Iterable[str]) -> None: ...
    def check(self) -> None: ...
    def close(self) -> None: ...
