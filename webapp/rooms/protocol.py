"""The socket events about rooms. Changes in a room are only sent as frames.

docs/PROTOCOL.md and the browser's types are generated from these types.
"""

from typing import Annotated, TypeAlias

from msgspec import Meta, Struct

from engine.units import Us
from webapp.rooms.commands import RoomCommand, RoomId
from webapp.rooms.frames import Frame
from webapp.rooms.replay import PACKED_MAX
from webapp.server.errors import register_errors
from webapp.server.protocol import SocketRequest

Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
Name: TypeAlias = Annotated[str, Meta(min_length=1, max_length=40, pattern=r"\S")]


ERRORS = {
    "unknown_room": (404, "No room has this ID."),
    "unknown_scenario": (404, "No scenario has this name."),
    "not_in_a_room": (400, "The connection must open or join a room first."),
    "nothing_scheduled": (400, "A single step was requested, but there is no next event."),
    "already_running": (400, "The room's clock is already running."),
    "already_paused": (400, "The room's clock is already paused."),
    "log_full": (400, "The room's log has reached its limit of commands."),
    "other_engine": (
        409,
        "The room was created with another version of the engine, and this version cannot replay it.",
    ),
    "moved": (
        409,
        "Another process has continued the room. The client gets the room's current state, and can try again.",
    ),
    "memory_full": (503, "The server is short of memory, and the rooms of this address use much of it."),
    "nothing_compared": (400, "There is no comparison cluster to remove."),
    "too_long": (400, "The run is too long to be calculated again in one request."),
    "bad_log": (400, "The packed log is invalid, or this server cannot replay it."),
    "replay_stopped": (400, "The room's log could only be replayed in part. Only a copy or a branch can continue."),
    "is_recording": (400, "The room is a recording. It can be copied, but not joined."),
    "other_branch_tree": (400, "The room is not in the same branch tree as the viewer's room."),
    "too_many_branches": (400, "The branch tree has reached its limit of branches."),
}
register_errors(ERRORS)


class Open(SocketRequest, frozen=True):
    """Event `open`: create a room and join it. Without a `seed`, the server picks a random one.

    The scenario `home` is the cluster on the home page. It always has the same seed.
    """

    scenario: Annotated[str, Meta(max_length=64)] = "five-masters"
    seed: Annotated[int, Meta(ge=0, le=2**53 - 1)] | None = None


class Join(SocketRequest, frozen=True):
    """Event `join`: watch a room, starting with its current state. This leaves the previous room."""

    room: RoomId


class SendCommand(SocketRequest, frozen=True):
    """Event `command`: send a command to the current room."""

    command: RoomCommand


class Resync(SocketRequest, frozen=True):
    """Event `resync`: get the room's full state again, because you missed a frame."""


class Seen(SocketRequest, frozen=True):
    """Event `seen`: report the latest frame that you have read, in reply to `request_seen`.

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


class GetDigest(SocketRequest, frozen=True):
    """Event `digest`: get the digest of the current room's run so far."""


ROOM_REQUESTS: dict[str, type[SocketRequest]] = {
    "open": Open,
    "join": Join,
    "command": SendCommand,
    "resync": Resync,
    "seen": Seen,
    "fork": Fork,
    "branches": ListBranches,
    "rename": Rename,
    "peek": Peek,
    "share": Share,
    "copy": Copy,
    "unpack": Unpack,
    "digest": GetDigest,
}


class RequestSeen(Struct, frozen=True):
    """Event `request_seen`: the server asks which frames you have read. Reply immediately with `seen`."""


class Peeked(Struct, frozen=True):
    """The answer to `peek`: a frame with the full state."""

    frame: Frame
    accepted: bool = True
