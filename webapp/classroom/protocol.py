"""The messages about classes, and the tables of all messages. A site without a server doesn't load these."""

import time
from typing import Annotated

import msgspec
from msgspec import Meta, Struct

from webapp.classroom.commands import ClassCommand
from webapp.classroom.projections import Role
from webapp.classroom.tokens import TOKEN_MAX
from webapp.rooms.frames import Accepted, Branches, Digest, Joined, Shared
from webapp.rooms.protocol import ROOM_REQUESTS, Peeked
from webapp.server.protocol import Done, Error, Rejected, SocketRequest


class Enter(SocketRequest, frozen=True):
    """Event `enter`: enter a class with an access token."""

    key: Annotated[str, Meta(min_length=1, max_length=TOKEN_MAX)]


class InClass(SocketRequest, frozen=True):
    """Event `class`: send a command to the current class."""

    command: ClassCommand


class Entered(Struct, frozen=True):
    """The answer to `enter`. The class then sends the events `class`, `seat`, `look`, and, for staff, `roster`.

    `now_ms` is the server's time in ms since 1970, so that timers do not depend on the clock of a phone.
    """

    class_id: str
    role: Role
    now_ms: int = msgspec.field(default_factory=lambda: time.time_ns() // 1_000_000)
    accepted: bool = True


REQUESTS: dict[str, type[SocketRequest]] = {**ROOM_REQUESTS, "enter": Enter, "class": InClass}

ANSWERS: tuple[type[Struct], ...] = (
    Joined,
    Accepted,
    Branches,
    Peeked,
    Shared,
    Digest,
    Entered,
    Done,
    Rejected,
    Error,
)
