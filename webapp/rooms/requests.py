"""The socket events about rooms, and what each one does.

The browser's types (dist/types/wire.d.ts) are generated from these types.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable
from functools import partial
from typing import Annotated, TypeAlias

from msgspec import Meta, Struct, structs

from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.i18n.catalog import Language
from webapp.rooms.answers import Accepted, Branches, Digest, Joined, Peeked, Shared
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Anonymize, Sharing, unchanged
from webapp.runs.commands import RoomCommand, RoomId
from webapp.runs.frames import Frame
from webapp.runs.replay import LINK_MAX, PACKED_MAX
from webapp.runs.scenarios import RoomStart
from webapp.server.requests import SocketRequest, register_status

Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
Name: TypeAlias = Annotated[str, Meta(min_length=1, max_length=40, pattern=r"\S")]


register_status(404, "unknown_room", "unknown_scenario")
register_status(409, "log_outdated", "moved")


class Open(SocketRequest, frozen=True):
    """Event `open`: create a room and join it.

    Without a `seed`, the server picks a random one, and a starting point gets the sandbox's `distance_us`.
    """

    scenario: Annotated[str, Meta(max_length=64)] = "five-masters"
    seed: Annotated[int, Meta(ge=0, le=2**53 - 1)] | None = None


class Join(SocketRequest, frozen=True):
    """Event `join`: watch a room, starting with its current state. This leaves the previous room."""

    room: RoomId


class SendCommand(SocketRequest, frozen=True):
    """Event `command`: send a command to the current room.

    A room from another engine version stays as it is. The command starts a branch, and is answered like `fork`.
    """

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


class Rewind(SocketRequest, frozen=True):
    """Event `rewind`: join a copy of the current room as it was earlier.

    The copy replaces the room if this connection created that with `lesson` or `rewind`, and no one else needs it.

    - `at_us`: Where the copy starts. A time in the future counts as now.
    - `running`: Whether the copy's clock runs.
    - `seq`: The most log entries to keep, because several can have the same time.
    """

    at_us: Moment
    running: bool
    seq: Annotated[int, Meta(ge=0, le=2**31)] | None = None


class StartOver(SocketRequest, frozen=True):
    """Event `start_over`: join a new run with the current room's settings, nodes, clients, speed, and comparison."""

    running: bool = True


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

    @property
    def needs_disk(self) -> bool:
        return True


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
    "rewind": Rewind,
    "start_over": StartOver,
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


RoomAnswer: TypeAlias = Joined | Accepted | Branches | Peeked | Shared | Digest

# Requests that always add a room or a recording.
CREATING = (Open, Copy, Unpack, Fork, StartOver, Share)


class Requester:
    """Someone who sends requests about rooms.

    Attributes:
        shard: The IDs of their new rooms begin with this.
        actor: Their name in the logs of rooms.
        realm: The realm that their new rooms belong to.
        room: The room that they watch.
        replaceable: The latest room that they've created for one attempt at something. Their next one may replace it.
    """

    language: Language
    shard = ""
    actor = "learner"
    realm: str | None = None
    room: str | None = None
    replaceable: str | None = None


class RoomRequests[V: Requester](ABC):
    """The answers to requests about rooms. The server and the browser's worker each add a way to send events.

    Args:
        link_max: If a packed run has more characters, it is shared as a recording.
    """

    def __init__(self, rooms: Rooms, link_max: int = LINK_MAX, anonymize: Anonymize = unchanged) -> None:
        self.rooms = rooms
        self._sharing = Sharing(rooms, link_max, anonymize)

    @abstractmethod
    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        """Send an event to the viewers of these rooms."""

    @abstractmethod
    def subscribe(self, viewer: V, keyframe: Frame) -> None:
        """Send a viewer the full state of a room, and make it the viewer's room. Raises Refused."""

    def watch(self, viewer: V, room: str, *, is_new: bool) -> Joined:
        """Move a viewer to a room. Raises Refused."""
        previous_room = viewer.room
        joined = self.rooms.join(room, partial(self.subscribe, viewer))
        if previous_room:
            self.rooms.leave(previous_room)
        return _titled(joined, viewer.language)

    def count_created(self, viewer: V) -> None:  # noqa: B027
        """Count another room toward the viewer's limit, if there is one. Raises Refused."""

    def begin(self, viewer: V, start: Callable[[], RoomStart], *, replaces: bool) -> Joined:
        """Create a room that begins in the middle of a scenario, and move the viewer there. Raises Refused.

        ``start`` is only called within the viewer's limit. With ``replaces``, their current room may be deleted.
        """

        def create() -> str:
            return self.rooms.begin(start(), viewer.realm, viewer.shard)

        return self._move_to_new_room(viewer, create, replaces=replaces)

    def _move_to_new_room(self, viewer: V, create: Callable[[], str], *, replaces: bool) -> Joined:
        """Move a viewer to a replaceable room. If it replaces their current one, it doesn't count toward a limit."""
        replaced = viewer.replaceable if replaces else None
        if replaced is None or replaced != viewer.room or not self.rooms.is_private(replaced):
            replaced = None
            self.count_created(viewer)
        room = viewer.replaceable = create()
        joined = self.watch(viewer, room, is_new=True)
        if replaced is not None:
            self.rooms.discard(replaced)
        return joined

    def announce(self, room: str) -> Branches:
        """Send a room's branch tree to everyone who is in one of its rooms."""
        tree = self._sharing.branches(room)
        self.send([branch.room for branch in tree.branches], "branches", tree)
        return tree

    def answer(self, viewer: V, request: Struct) -> RoomAnswer:
        """Answer a request that the viewer is allowed to make. Raises Refused."""
        realm = viewer.realm
        shard = viewer.shard
        match request:
            case Open(scenario, seed):
                return self.watch(viewer, self.rooms.open(scenario, seed, realm, shard), is_new=True)
            case Join():
                return self.watch(viewer, request.room, is_new=False)
            case Copy(original, at_us):
                copy = self._sharing.copy(original, at_us, viewer.actor, realm, shard=shard)
                return self.watch(viewer, copy, is_new=True)
            case Unpack(packed):
                return self.watch(viewer, self._sharing.unpack(packed, viewer.actor, realm, shard=shard), is_new=True)
            case Peek():
                return Peeked(self.rooms.peek(request.room))
        if viewer.room is None:
            # In a realm, the others may have moved on to another room.
            raise Refused("not_in_a_room" if realm is None else "not_your_room")
        return self._answer_in_room(viewer, viewer.room, request)

    def _answer_in_room(self, viewer: V, room: str, request: Struct) -> RoomAnswer:
        """Answer a request that's about the viewer's current room."""
        match request:
            case SendCommand(command) if self.rooms.is_read_only(room):
                return self.answer(viewer, Fork(self.rooms.row(room).clock_us, command))
            case SendCommand(command):
                return self.rooms.submit(room, viewer.actor, command)
            case Resync():
                return _titled(self.rooms.resync(room, partial(self.subscribe, viewer)), viewer.language)
            case Fork(at_us, command, running, name):
                branch = self._sharing.fork(room, viewer.actor, at_us, command, running, name)
                joined = self.watch(viewer, branch, is_new=True)
                self.announce(room)
                return joined
            case Rewind(at_us, running, seq):
                create = partial(self._sharing.rewind, room, viewer.actor, at_us, seq, running=running)
                return self._move_to_new_room(viewer, create, replaces=True)
            case StartOver(running=running):
                new_room, notes = self._sharing.start_over(room, viewer.actor, running=running)
                joined = self.watch(viewer, new_room, is_new=True)
                return structs.replace(joined, notes=[*joined.notes, *notes])
            case ListBranches():
                return self._sharing.branches(room)
            case Rename(other, name):
                self._sharing.rename(room, other, name)
                return self.announce(room)
            case Share(at_us):
                return self._sharing.share(room, at_us)
            case GetDigest():
                return self.rooms.digest(room)
        raise TypeError(f"nothing answers {type(request).__name__}")


def _titled(joined: Joined, language: Language) -> Joined:
    """Return the answer with the room's title in a language."""
    return structs.replace(joined, title=language.title(joined.scenario, joined.title))
