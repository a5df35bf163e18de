"""What a room sends: frames, and answers to requests."""

from msgspec import Struct

from engine.checks.history import Note
from engine.model.changes import Change
from engine.model.units import Us
from webapp.rooms.commands import Pace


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


class Frame(Struct, frozen=True):
    """Event `frame`: the changes in a room, or its full state if `is_keyframe` is true.

    - `epoch` and `number`: Frames are numbered without gaps. If one is missing, request a `resync`. When the server
      loads the room again, a new epoch starts.
    - `quiet_until_us`: Nothing happens before this time unless someone sends a command. If nothing is scheduled, a
      running clock rests at this time until the next command, and a paused one has null here.
    - `seq`: The number of log entries so far.
    - `comparison`: The changes in the comparison cluster, or null if there is none. After a null, the first frame
      starts its whole history, which the next frames may continue. If the comparison cluster is replaced, there is a
      frame with null in between. A keyframe replaces a very long history.
    """

    room: str
    epoch: str
    number: int
    is_keyframe: bool
    now_us: Us
    quiet_until_us: Us | None
    seq: int
    pace: Pace
    changes: list[Change]
    comparison: list[Change] | None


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
