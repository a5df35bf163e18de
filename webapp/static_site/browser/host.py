"""The rooms of a worker, and the viewers who watch them. Values cross to JavaScript as JSON."""

import logging
import time
from collections.abc import Callable

import msgspec
from msgspec import Struct, structs

from engine.outcomes import Refused
from webapp.i18n.catalog import Language
from webapp.rooms.frames import Branches, Frame, Joined
from webapp.rooms.protocol import ROOM_REQUESTS
from webapp.rooms.registry import Rooms, RoomTicker
from webapp.rooms.replay import PACKED_MAX
from webapp.rooms.requests import RoomRequests
from webapp.rooms.sharing import BranchTrees
from webapp.server.protocol import parse, rejected
from webapp.static_site.browser.content import PreparedContent
from webapp.static_site.browser.memory_logs import MemoryLogStore, SavedRoom

# No viewer falls behind here.
_EVENTS = [event for event in ROOM_REQUESTS if event != "seen"]

_log = logging.getLogger(__name__)


class _Viewer(Struct):
    """A ``Requester``."""

    number: int
    language: Language
    room: str | None = None
    actor: str = "learner"
    class_id: None = None
    shard: str = ""

    @property
    def room_now(self) -> str:
        if self.room is None:
            raise Refused("not_in_a_room")
        return self.room


class BrowserHost:
    """What the server is to its connections. Call ``tick`` about 30 times a second.

    Args:
        read: Returns one of the runtime's files.
        emit: Gets a viewer's number, an event, and its value.
    """

    def __init__(self, read: Callable[[str], bytes], emit: Callable[[int, str, str], None]) -> None:
        self.content = PreparedContent(read)
        self._emit = emit
        self._viewers: dict[int, _Viewer] = {}
        self._store = MemoryLogStore()
        self.rooms = Rooms(self._store, lambda frame: self._send([frame.room], "frame", frame), time.monotonic)
        self.tick = RoomTicker(self.rooms).tick
        # No one else could open a recording, so even a very long link is better.
        self._requests = RoomRequests(
            self.rooms, self.content.opening, self._watch, self._subscriber, self._send_branches, PACKED_MAX
        )

    def ask(self, number: int, language: str, event: str, request: str) -> str:
        """Answer a viewer's request (docs/PROTOCOL.md). A new number is a new viewer."""
        viewer = self._viewers.setdefault(number, _Viewer(number, self.content.language(language)))
        try:
            if event not in _EVENTS:
                raise Refused("unknown_event", events=", ".join(_EVENTS))
            return _json(self._requests.answer(viewer, parse(ROOM_REQUESTS[event], (msgspec.json.decode(request),))))
        except Refused as refused:
            return _json(rejected(refused, viewer.language))
        except Exception:
            _log.exception("event %.40r failed", event)
            return _json(rejected(Refused("internal"), viewer.language))

    def disconnect(self, number: int) -> None:
        if (viewer := self._viewers.pop(number, None)) and viewer.room:
            self.rooms.leave(viewer.room)

    def _watch(self, viewer: _Viewer, room: str, _is_new: bool) -> Joined:
        left = viewer.room
        joined = self.rooms.join(room, self._subscriber(viewer, room))
        if left:
            self.rooms.leave(left)
        return joined

    def _subscriber(self, viewer: _Viewer, room: str) -> Callable[[Frame], None]:
        def enter(keyframe: Frame) -> None:
            viewer.room = room
            self._emit(viewer.number, "frame", _json(keyframe))

        return enter

    def _watching(self, rooms: list[str]) -> list[_Viewer]:
        return [viewer for viewer in self._viewers.values() if viewer.room in rooms]

    def _send(self, rooms: list[str], event: str, value: Struct) -> None:
        for viewer in self._watching(rooms):
            self._emit(viewer.number, event, _json(value))

    def _send_branches(self, rooms: list[str], branches: Branches) -> None:
        self._send(rooms, "branches", branches)

    # The browser's database

    def in_use(self) -> str:
        """Return the IDs of the rooms that ``unsaved`` may return. Restore them first, in the same transaction."""
        return _json(self._store.changed | {room.row.id for room in self.rooms.loaded})

    def unsaved(self) -> str:
        """Return each ``SavedRoom`` that has changed since the last call, as ``{id, tree, json}``."""
        self.rooms.save_clocks()
        rooms = [self._store.saved[room] for room in self._store.changed]
        self._store.changed.clear()
        return _json([{"id": saved.row.id, "tree": saved.row.tree_id, "json": _json(saved)} for saved in rooms])

    def restore(self, json: str) -> None:
        """Take a ``SavedRoom``. If another tab has added to its log, its viewers get the new state."""
        try:
            self._restore(msgspec.json.decode(json, type=SavedRoom))
        except (msgspec.DecodeError, Refused) as error:
            # It may come from a damaged file, or from a newer version. The other rooms still work.
            _log.warning("cannot restore a room: %s", error)

    def _restore(self, saved: SavedRoom) -> None:
        room = saved.row.id
        known = self._store.saved.get(room)
        is_news = known is None or known.row.name != saved.row.name
        if known and len(known.entries) >= len(saved.entries):
            known.row = structs.replace(known.row, name=saved.row.name)
        else:
            self._store.saved[room] = saved
            self.rooms.forget([room])
            for viewer in self._watching([room]):
                self.rooms.join(room, self._subscriber(viewer, room))
        if is_news:
            BranchTrees(self.rooms, self._send_branches).announce(room)


def _json(value: object) -> str:
    return msgspec.json.encode(value).decode()
