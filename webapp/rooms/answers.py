"""The answers to requests about rooms. Changes in a room are only sent as frames."""

from msgspec import Struct

from engine.checks.history import Note
from engine.model.units import Us
from webapp.runs.frames import Frame


class Joined(Struct, frozen=True):
    """The answer to `open`, `join`, `resync`, `fork`, `rewind`, `start_over`, `copy`, `unpack`, and `lesson`.

    A run from another engine version has `notes`.
    """

    room: str
    scenario: str
    title: str
    seed: int
    notes: list[Note] = []
    accepted: bool = True


class Accepted(Struct, frozen=True):
    """The answer to a command: its position in the room's log, and when it took effect."""

    seq: int
    at_us: Us
    accepted: bool = True


class Branch(Struct, frozen=True):
    """A room in a branch tree. The root has no `parent`. `entries` is the length of the room's log."""

    room: str
    parent: str | None
    name: str | None
    forked_us: Us | None
    clock_us: Us
    entries: int


class Branches(Struct, frozen=True):
    """The answer to `branches` and `rename`: all rooms in the branch tree, oldest first.

    When a branch is added or renamed, everyone in the tree gets the same list as an event `branches`.
    """

    branches: list[Branch]
    accepted: bool = True


class Shared(Struct, frozen=True):
    """The answer to `share`: a packed log for a link, or the ID of a stored recording if the log is too long.

    The recording ends at `at_us`, after `entries` log entries, and `digest` is its digest.
    """

    packed: str | None
    run: str | None
    digest: str
    at_us: Us
    entries: int
    accepted: bool = True


class Digest(Struct, frozen=True):
    """The answer to `digest`: 32 hex digits that identify all changes so far, without the comparison cluster."""

    digest: str
    seq: int
    at_us: Us
    accepted: bool = True


class Peeked(Struct, frozen=True):
    """The answer to `peek`: a frame with the full state."""

    frame: Frame
    accepted: bool = True
