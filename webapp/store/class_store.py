"""What classes need from a store. ``SqlClassStore`` implements it, but classes also run without SQLAlchemy."""

from collections.abc import Callable, Sequence
from typing import Protocol

from msgspec import Struct

from engine.units import Us
from webapp.store.log_store import Ownership, RoomRow


class ClassRow(Struct, frozen=True):
    """A class. ``code`` is None once it has ended, so that another class can have it."""

    id: str
    code: str | None
    created_at: str = ""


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


class Extent(Struct, frozen=True):
    """When a class had its first and last event (ms since 1970), and how many rooms and recordings it has.

    ``used_ms`` is when someone last used the class or one of its rooms.
    """

    first_ms: int
    last_ms: int
    used_ms: int
    rooms: int
    runs: int


class ClassStore(Ownership, Protocol):
    """A store of classes. All changes are committed when a method returns, or else it raises StoreFailed."""

    def secret(self, name: str) -> bytes:
        """Return 32 random bytes. They are created on the first request, and stay the same."""

    def create_class(self, row: ClassRow) -> None:
        """Store a new class. Raises CodeTaken."""

    def class_row(self, class_id: str) -> ClassRow | None: ...

    def class_by_code(self, code: str) -> ClassRow | None: ...

    def class_by_replaced_code(self, code: str) -> ClassRow | None:
        """Return the class that had this join code before it got another one."""

    def class_entries(self, class_id: str) -> list[ClassEntry]: ...

    def append_to_class(
        self, class_id: str, entries: Sequence[ClassEntry], *, free_code: bool = False, new_code: str | None = None
    ) -> None:
        """Append entries, all or nothing. Raises SeqTaken like ``append``.

        With ``free_code``, another class can have the code from now on. ``new_code`` replaces the code.
        """

    def rewrite_class(self, class_id: str, change: Callable[[list[ClassEntry]], list[ClassEntry]]) -> None:
        """Change the log of a class, for example to erase data. No process owns the class afterwards."""

    def class_rooms(self, class_id: str) -> list[tuple[RoomRow, str, int]]:
        """Return the rooms of a class, when each was created, and the length of its log."""

    def class_extent(self, class_id: str) -> Extent: ...

    def command_counts(self, class_id: str) -> list[tuple[str, str, int]]:
        """Count the commands in the rooms of a class, by actor and type of command."""

    def store_replay(self, run_id: str, class_id: str, outline: str) -> None: ...

    def class_replay(self, run_id: str) -> str | None:
        """Return the outline of a class recording, or None."""

    def class_replays(self, class_id: str) -> list[tuple[str, str]]:
        """Return the IDs and outlines of a class's recordings."""

    def delete_class(self, class_id: str) -> None:
        """Delete a class permanently, with its log, its rooms, and their logs."""


class CodeTaken(Exception):
    """Another class has this code."""
