"""The socket events about rooms. Changes in a room are only sent as frames.

docs/PROTOCOL.md and the browser's types are generated from these types.
"""

from typing import Annotated, TypeAlias

from msgspec import Meta, Struct

from engine.units import Us
from webapp.rooms.commands import RoomCommand, RoomId
from webapp.rooms.frames import Frame
from webapp.rooms.replay import PACKED_MAX
from webapp.server.protocol import SocketRequest

Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
Name: TypeAlias = Annotated[str, Meta(min_length=1, max_length=40, pattern=r"\S")]


class Open(SocketRequest, frozen=True):
    """Event `open`: create a room and join it. Without a `seed`, the server picks a random one.

    The scenario `home` is the cluster on the home page. It always has the same seed.
    """

    scenario: Annotated[str, Meta(max_length=64)] = "five-masters"
    seed: Annotated[int, Meta(ge=0, le=2**53 - 1)] | None = None


class Join(SocketRequest, frozen=True):
    """Event `join`: watch a room, starting with its current state. This leaves the previous room."""

    room: RoomId


class Do(SocketRequest, frozen=True):
    """Event `command`: send a command to the current room."""

    command: RoomCommand


class Resync(SocketRequest, frozen=True):
    """Event `resync`: get the room's full state again, because you missed a frame."""


class Seen(SocketRequest, frozen=True):
    """Event `seen`: report the latest frame that you have read, in reply to `how_far`.

    If you do not reply, the server stops sending frames after a while. Once you have reported the last frame it sent,
    you get the room's full state. You can ignore the acknowledgment.
    """

    epoch: Annotated[str, Meta(max_length=32)]
    number: Annotated[int, Meta(ge=0, le=2**53 - 1)]


class Fork(SocketRequest, frozen=True):
    """Event `fork`: create a branch of the current room, and join it.

    - `at_us`: Where the branch starts. It cannot be later than now.
    - `command`: The first command in the branch.
    - `running`: Whether the branch's clock runs. By default, it is the same as in the current room at that time.
    """

    at_us: Moment
    command: RoomCommand | None = None
    running: bool | None = None
    name: Name | None = None


class ListBranches(SocketRequest, frozen=True):
    """Event `branches`: list all branches of the current room's tree."""


class Rename(SocketRequest, frozen=True):
    """Event `rename`: name a room in the current room's branch tree."""

    room: RoomId
    name: Name


class Peek(SocketRequest, frozen=True):
    """Event `peek`: get the full state of a room or recording without joining it."""

    room: RoomId


class Share(SocketRequest, frozen=True):
    """Event `share`: share a recording of the current room, up to `at_us` or until now."""

    at_us: Moment | None = None


class Copy(SocketRequest, frozen=True):
    """Event `copy`: create a room from another room or a recording, up to `at_us` or until now. You join it, paused."""

    room: RoomId
    at_us: Moment | None = None


class Unpack(SocketRequest, frozen=True):
    """Event `unpack`: create a room from a packed log. You join it, paused."""

    packed: Annotated[str, Meta(min_length=1, max_length=PACKED_MAX)]


class OpenLesson(SocketRequest, frozen=True):
    """Event `lesson`: create a room for a step of a lesson, and join it.

    All earlier steps have already happened, and the clock is running. With `show`, the step's tasks are then done
    automatically.
    """

    slug: Annotated[str, Meta(max_length=64, pattern=r"^[a-z][a-z0-9-]*\Z")]
    step: Annotated[str, Meta(min_length=1, max_length=40)]
    show: bool = False


class Fingerprint(SocketRequest, frozen=True):
    """Event `digest`: get the digest of the current room's run so far."""


ROOM_REQUESTS: dict[str, type[SocketRequest]] = {
    "open": Open,
    "join": Join,
    "command": Do,
    "resync": Resync,
    "seen": Seen,
    "fork": Fork,
    "branches": ListBranches,
    "rename": Rename,
    "peek": Peek,
    "share": Share,
    "copy": Copy,
    "unpack": Unpack,
    "lesson": OpenLesson,
    "digest": Fingerprint,
}


class HowFar(Struct, frozen=True):
    """Event `how_far`: the server asks which frames you have read. Reply immediately with `seen`."""


class Peeked(Struct, frozen=True):
    """The answer to `peek`: a frame with the full state."""

    frame: Frame
    accepted: bool = True
