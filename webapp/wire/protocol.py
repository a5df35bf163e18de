"""The messages between browser and server.

A request is a Socket.IO event with one object. Its acknowledgment is an answer such as ``Accepted``, or ``Rejected``.
Changes in a room are only sent as frames. docs/PROTOCOL.md and the browser's types are generated from this file.
"""

from typing import Annotated, Any, TypeAlias, TypeVar

import msgspec
from msgspec import Meta, Struct

from engine.outcomes import Refused, invalid
from engine.units import Us
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.rooms.commands import RoomCommand, RoomId
from webapp.rooms.frames import Frame
from webapp.rooms.link_codec import PACKED_MAX
from webapp.text_validation import clean, each_text

Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
Name: TypeAlias = Annotated[str, Meta(min_length=1, max_length=40, pattern=r"\S")]


class SocketRequest(Struct, frozen=True, forbid_unknown_fields=True):
    pass


class Open(SocketRequest, frozen=True):
    """Event `open`: create a room and join it. Without a `seed`, the server picks a random one.

    The scenario `bakery` is the cluster on the home page. It always has the same seed.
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


class Error(Struct, frozen=True):
    """The reason for a refusal.

    - `code`: One of the codes under “Refusals”.
    - `sentence`: A message for the user.
    - `field`: The invalid field, or null if it is not about a single one.
    - `retry_s`: How many seconds to wait before you try again.
    """

    code: str
    sentence: str
    field: str | None = None
    retry_s: int | None = None


class Rejected(Struct, frozen=True):
    """The answer to a refused request. Nothing has changed."""

    error: Error
    accepted: bool = False


class HowFar(Struct, frozen=True):
    """Event `how_far`: the server asks which frames you have read. Reply immediately with `seen`."""


class Again(Struct, frozen=True):
    """Event `again`: reconnect after `in_ms` milliseconds, then join the same room.

    Another process has the room now, or this one is about to stop. If there is an `at`, send it as the parameter `at`
    in the URL of the new connection.
    """

    in_ms: int
    at: str | None = None


class Peeked(Struct, frozen=True):
    """The answer to `peek`: a frame with the full state."""

    frame: Frame
    accepted: bool = True


class Done(Struct, frozen=True):
    """The answer to `class`. If you requested an access token, it is in `key`."""

    key: str | None = None
    accepted: bool = True


R = TypeVar("R", bound=SocketRequest)


def parse(request: type[R], args: tuple[Any, ...]) -> R:
    """Parse the arguments of an event, with each text on one line.

    Raises Refused with the field: invalid, or hidden_text if others couldn't see what someone typed.
    """
    if len(args) != 1 or not isinstance(args[0], dict):
        raise Refused("invalid", reason="expected exactly one object")
    try:
        # Check the form first, because it limits how deeply values are nested.
        parsed = msgspec.convert(args[0], request)
        cleaned = each_text(args[0], clean)
        return parsed if cleaned == args[0] else msgspec.convert(cleaned, request)
    except msgspec.ValidationError as error:
        raise invalid(error) from None


def rejected(refused: Refused, language: Language = ENGLISH) -> Rejected:
    said = sentence(f"refused.{refused.code}", refused.facts, language)
    retry_s = refused.facts.get("retry_s")
    return Rejected(Error(refused.code, said, refused.field, retry_s if isinstance(retry_s, int) else None))
