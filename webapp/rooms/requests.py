"""Answer a connection's requests about rooms. docs/PROTOCOL.md describes them."""

from collections.abc import Callable
from typing import Generic, Protocol, TypeAlias, TypeVar

from msgspec import Struct, structs

from webapp.i18n.catalog import Language
from webapp.rooms.frames import Accepted, Branches, Digest, Frame, Joined, Shared
from webapp.rooms.protocol import (
    Copy,
    Do,
    Fingerprint,
    Fork,
    Join,
    ListBranches,
    Open,
    OpenLesson,
    Peek,
    Peeked,
    Rename,
    Resync,
    Share,
    Unpack,
)
from webapp.rooms.registry import Rooms
from webapp.rooms.replay import LINK_MAX
from webapp.rooms.scenarios import HOME, RoomStart
from webapp.rooms.sharing import BranchTrees, Notify, Sharing

# Returns the start of a lesson's step, by its slug, step, and whether to run the step's script. Raises Refused.
LessonOpening: TypeAlias = Callable[[str, str, bool], RoomStart]

RoomAnswer: TypeAlias = Joined | Accepted | Branches | Peeked | Shared | Digest

# Requests that create a room or a recording.
CREATING = (Open, Copy, Unpack, OpenLesson, Fork, Share)


class Requester(Protocol):
    """A connection. The IDs of its new rooms begin with ``shard``."""

    language: Language
    shard: str

    @property
    def actor(self) -> str:
        """Its name in the logs of rooms."""

    @property
    def class_id(self) -> str | None:
        """The class that its new rooms belong to."""

    @property
    def room_now(self) -> str:
        """The room that it watches. Raises Refused if there is none."""


V = TypeVar("V", bound=Requester)


class RoomRequests(Generic[V]):
    """The table of requests about rooms.

    Args:
        watch: Moves a viewer to a room. The last argument says whether the room is new.
        subscriber: Returns a function that sends a viewer a keyframe of a room.
        notify: Sends a branch tree to the viewers of its rooms.
        link_max: If a packed run has more characters, it is shared as a recording.
    """

    def __init__(
        self,
        rooms: Rooms,
        lesson_opening: LessonOpening,
        watch: Callable[[V, str, bool], Joined],
        subscriber: Callable[[V, str], Callable[[Frame], None]],
        notify: Notify,
        link_max: int = LINK_MAX,
    ) -> None:
        self._rooms = rooms
        self._lesson_opening = lesson_opening
        self._watch = watch
        self._subscriber = subscriber
        self._branch_trees = BranchTrees(rooms, notify)
        self._sharing = Sharing(rooms, link_max)

    def answer(self, viewer: V, request: Struct) -> RoomAnswer:
        """Answer a request that the viewer is allowed to make. Raises Refused."""
        match request:
            case Open(HOME.scenario.name):
                room = self._rooms.begin(HOME, viewer.class_id, viewer.shard)
            case Open(scenario, seed):
                room = self._rooms.open(scenario, seed, viewer.class_id, viewer.shard)
            case Join():
                room = request.room
            case Copy(original, at_us):
                room = self._sharing.copy(original, at_us, viewer.actor, viewer.class_id, near=viewer.shard)
            case Unpack(packed):
                room = self._sharing.unpack(packed, viewer.actor, viewer.class_id, near=viewer.shard)
            case OpenLesson(slug, step, show):
                room = self._rooms.begin(self._lesson_opening(slug, step, show), viewer.class_id, viewer.shard)
            case Peek():
                return Peeked(self._rooms.peek(request.room))
            case _:
                return self._answer_inside(viewer, viewer.room_now, request)
        return titled(self._watch(viewer, room, not isinstance(request, Join)), viewer.language)

    def _answer_inside(self, viewer: V, room: str, request: Struct) -> RoomAnswer:
        """Answer a request that's only possible inside a room."""
        match request:
            case Do(command):
                return self._rooms.submit(room, viewer.actor, command)
            case Resync():
                return titled(self._rooms.resync(room, self._subscriber(viewer, room)), viewer.language)
            case Fork():
                branch = self._branch_trees.fork(room, viewer.actor, *structs.astuple(request))
                joined = self._watch(viewer, branch, True)
                self._branch_trees.announce(room)
                return titled(joined, viewer.language)
            case ListBranches():
                return self._branch_trees.branches(room)
            case Rename(other, name):
                return self._branch_trees.rename(room, other, name)
            case Share(at_us):
                return self._sharing.share(room, at_us)
            case Fingerprint():
                return self._rooms.digest(room)
        raise TypeError(f"nothing answers {type(request).__name__}")


def titled(joined: Joined, language: Language) -> Joined:
    """Return the answer with the room's title in a language."""
    return structs.replace(joined, title=language.title(joined.scenario, joined.title))
