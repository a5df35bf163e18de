"""The rows and errors of the stores, and what rooms need from theirs. Rooms also run without SQLAlchemy."""

from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from typing import Protocol, TypeAlias

from msgspec import Struct, field

from engine.model.outcomes import Refused
from engine.model.units import Us

# The actor of all entries from elsewhere, and of those that are shared publicly. Otherwise, a link could show what a
# student never did.
NOBODY = "someone"

# The bytes of a row's IDs and numbers, including the indexes.
_ROOM_BYTES = 300
ENTRY_BYTES = 70


class RoomRow(Struct, frozen=True):
    """A room without its log. ``clock_us`` is its virtual time when it was last saved, or that of its last entry.

    A branch split off from its ``parent`` at ``forked_us``, and ``root`` is the first room of the branch tree. No one
    can enter a recording. The site's policy guards the rooms of a ``realm``. That is a class, and they are deleted
    with it.
    """

    id: str
    engine_version: int
    scenario: str
    seed: int
    clock_us: Us = 0
    root: str | None = None
    parent: str | None = None
    forked_us: Us | None = None
    name: str | None = None
    is_recording: bool = False
    realm: str | None = field(default=None, name="class_id")

    @property
    def stored_bytes(self) -> int:
        """About how much of the database it needs without its log."""
        return _ROOM_BYTES + len(self.scenario.encode())

    @property
    def tree_id(self) -> str:
        """The root of the room's branch tree, which may be the room itself."""
        return self.root or self.id


class Entry(Struct, frozen=True):
    """An accepted command. ``seq`` counts from 1 without gaps, and ``command`` is JSON."""

    seq: int
    at_us: Us
    actor: str
    command: str

    @property
    def stored_bytes(self) -> int:
        """About how much of the database it needs."""
        return ENTRY_BYTES + len(self.actor) + len(self.command.encode())


class RoomInfo(Struct, frozen=True):
    """A room for the site operator: when it was created (UTC) and last used, and the length of its log."""

    row: RoomRow
    created_at: str
    used_ms: int
    entries: int
    owner: str | None


# While a class is being deleted, its code is this and its ID. No one can type that.
DELETED = "deleted "

Step: TypeAlias = Callable[[], AbstractContextManager[object]]
"""Surrounds each short use of the store. A server holds its lock inside, and lets others run afterward."""


class ClassRow(Struct, frozen=True):
    """A class. ``code`` is None once it has ended, so that another class can have it."""

    id: str
    code: str | None
    created_at: str = ""

    @property
    def is_deleted(self) -> bool:
        """Whether its deletion has begun. No one may read what's left of its log: revoked links would work again."""
        return self.code == DELETED + self.id


class ClassEntry(Struct, frozen=True):
    """An event of a class. ``seq`` counts from 1 without gaps, and ``event`` is JSON.

    ``wall_ms`` is when it happened, in ms since 1970. ``room`` was the class cluster then, and ``at_us`` its virtual
    time.
    """

    seq: int
    wall_ms: int
    actor: str
    room: str
    at_us: Us
    event: str


class SeqTaken(Exception):
    """Another process has stored an entry with this seq, or owns the room now."""


class CodeTaken(Exception):
    """Another class has this code."""


class StoreFailed(Refused):
    """The database can't store or read something. ``str`` returns the reason."""

    def __init__(self, reason: str, code: str = "not_stored") -> None:
        super().__init__(code, reason=reason)

    def __str__(self) -> str:
        return str(self.facts["reason"])


class DiskFull(StoreFailed):
    """The database's disk is full."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason, "disk_full")


class OwnerStore(Protocol):
    """Which process owns which rooms, or which classes. Only the owner can append to a log.

    ``owner`` names this process, and is random at each start.
    """

    owner: str

    def claim(self, name: str) -> bool:
        """Make this process the owner of a log. Return False if it doesn't exist."""

    def release(self, names: Iterable[str]) -> None:
        """Release logs. Skip those that another process owns."""

    def lost(self, names: Iterable[str]) -> set[str]:
        """Return the logs that this process no longer owns."""

    def owner_of(self, name: str) -> str | None:
        """Return the last known owner. It may be a process that was killed."""


class LogStore(OwnerStore, Protocol):
    """A store of rooms. All changes are committed when a method returns, or else it raises StoreFailed."""

    def create(self, room: RoomRow, entries: Iterable[Entry] = (), *, claim: bool = False) -> None:
        """Store a new room with the beginning of its log, all or nothing. With ``claim``, this process owns it."""

    def extend(self, room_id: str, entries: Iterable[Entry]) -> None:
        """Store more of the log of a new room, which no one uses yet."""

    def discard(self, room_id: str) -> None:
        """Delete a room with its log."""

    def room(self, room_id: str) -> RoomRow | None: ...

    def entries(self, room_id: str, after_seq: int = 0, limit: int | None = None) -> list[Entry]: ...

    def branch_tree(self, root: str) -> list[tuple[RoomRow, int]]:
        """Return the rooms of a branch tree, the oldest first, and the length of each log."""

    def rename(self, room_id: str, name: str) -> None: ...

    def append(self, room_id: str, entry: Entry) -> None:
        """Append an entry. Raises SeqTaken if its seq isn't the next one, or if another process owns the room."""

    def mark_clocks(self, clocks: Mapping[str, Us]) -> None:
        """Save the virtual times of rooms. Skip those that another process owns."""

    def check(self) -> None:
        """Write something and delete it again, to check that the store works. Raises StoreFailed."""

    def close(self) -> None: ...
