"""Answer a connection's requests about rooms. docs/PROTOCOL.md describes them."""

from abc import ABC, abstractmethod
from functools import partial
from typing import Generic, TypeAlias, TypeVar

from msgspec import Struct, structs

from engine.outcomes import Refused
from webapp.i18n.catalog import Language
from webapp.rooms.frames import Accepted, Branches, Digest, Frame, Joined, Shared
from webapp.rooms.protocol import (
    Copy,
    Fork,
    GetDigest,
    Join,
    ListBranches,
    Open,
    Peek,
    Peeked,
    Rename,
    Resync,
    SendCommand,
    Share,
    Unpack,
)
from webapp.rooms.registry import Rooms
from webapp.rooms.replay import LINK_MAX
from webapp.rooms.scenarios import HOME, RoomStart
from webapp.rooms.sharing import BranchTrees, Sharing

RoomAnswer: TypeAlias = Joined | Accepted | Branches | Peeked | Shared | Digest

# Requests that create a room or a recording.
CREATING = (Open, Copy, Unpack, Fork, Share)


class Requester:
    """Someone who sends requests about rooms.

    Attributes:
        shard: The IDs of their new rooms begin with this.
        actor: Their name in the logs of rooms.
        class_id: The class that their new rooms belong to.
        room: The room that they watch.
    """

    language: Language
    shard = ""
    actor = "learner"
    class_id: str | None = None
    room: str | None = None


V = TypeVar("V", bound=Requester)


class RoomRequests(ABC, Generic[V]):
    """The answers to requests about rooms. The server and the browser's worker each add a way to send events.

    Args:
        link_max: If a packed run has more characters, it is shared as a recording.
    """

    def __init__(self, rooms: Rooms, link_max: int = LINK_MAX) -> None:
        self.rooms = rooms
        self._branch_trees = BranchTrees(rooms, lambda to, tree: self.send(to, "branches", tree))
        self._sharing = Sharing(rooms, link_max)

    @abstractmethod
    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        """Send an event to the viewers of these rooms."""

    @abstractmethod
    def subscribe(self, viewer: V, keyframe: Frame) -> None:
        """Send a viewer the full state of a room, and make it the viewer's room. Raises Refused."""

    def watch(self, viewer: V, room: str, *, is_new: bool) -> Joined:
        """Move a viewer to a room. Raises Refused."""
        left = viewer.room
        joined = self.rooms.join(room, partial(self.subscribe, viewer))
        if left:
            self.rooms.leave(left)
        return titled(joined, viewer.language)

    def begin(self, viewer: V, start: RoomStart) -> Joined:
        """Create a room that begins in the middle of a scenario, and move the viewer there. Raises Refused."""
        return self.watch(viewer, self.rooms.begin(start, viewer.class_id, viewer.shard), is_new=True)

    def answer(self, viewer: V, request: Struct) -> RoomAnswer:
        """Answer a request that the viewer is allowed to make. Raises Refused."""
        match request:
            case Open(HOME.scenario.name):
                return self.begin(viewer, HOME)
            case Open(scenario, seed):
                room = self.rooms.open(scenario, seed, viewer.class_id, viewer.shard)
            case Join():
                return self.watch(viewer, request.room, is_new=False)
            case Copy(original, at_us):
                room = self._sharing.copy(original, at_us, viewer.actor, viewer.class_id, near=viewer.shard)
            case Unpack(packed):
                room = self._sharing.unpack(packed, viewer.actor, viewer.class_id, near=viewer.shard)
            case Peek():
                return Peeked(self.rooms.peek(request.room))
            case _:
                return self._answer_inside(viewer, request)
        return self.watch(viewer, room, is_new=True)

    def _answer_inside(self, viewer: V, request: Struct) -> RoomAnswer:
        """Answer a request that's only possible inside a room."""
        if (room := viewer.room) is None:
            # In a class, the others may have moved on to another room.
            raise Refused("not_in_a_room" if viewer.class_id is None else "not_your_room")
        match request:
            case SendCommand(command):
                return self.rooms.submit(room, viewer.actor, command)
            case Resync():
                return titled(self.rooms.resync(room, partial(self.subscribe, viewer)), viewer.language)
            case Fork():
                branch = self._branch_trees.fork(room, viewer.actor, *structs.astuple(request))
                joined = self.watch(viewer, branch, is_new=True)
                self._branch_trees.announce(room)
                return joined
            case ListBranches():
                return self._branch_trees.branches(room)
            case Rename(other, name):
                return self._branch_trees.rename(room, other, name)
            case Share(at_us):
                return self._sharing.share(room, at_us)
            case GetDigest():
                return self.rooms.digest(room)
        raise TypeError(f"nothing answers {type(request).__name__}")


def titled(joined: Joined, language: Language) -> Joined:
    """Return the answer with the room's title in a language."""
    return structs.replace(joined, title=language.title(joined.scenario, joined.title))
