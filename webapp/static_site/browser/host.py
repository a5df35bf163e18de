"""The rooms of a worker, and the viewers who watch them. Values cross to JavaScript as JSON."""

import logging
import time
from collections.abc import Callable
from functools import partial

import msgspec
from msgspec import Struct, structs

from engine.outcomes import Refused
from webapp.i18n.catalog import Language
from webapp.lessons.endpoints import LESSON_REQUESTS, OpenLesson
from webapp.rooms.endpoints import LogAccess
from webapp.rooms.frames import Frame
from webapp.rooms.protocol import ROOM_REQUESTS
from webapp.rooms.registry import Rooms, RoomTicker
from webapp.rooms.replay import PACKED_MAX
from webapp.rooms.requests import Requester, RoomRequests
from webapp.server.endpoints import Parts
from webapp.server.protocol import parse, rejected
from webapp.static_site.browser.content import PreparedContent
from webapp.static_site.browser.memory_logs import MemoryLogStore, SavedRoom

# No viewer falls behind here.
_REQUESTS = {event: request for event, request in (ROOM_REQUESTS | LESSON_REQUESTS).items() if event != "seen"}

_log = logging.getLogger(__name__)


class _Viewer(Requester):
    def __init__(self, number: int, language: Language) -> None:
        self.number = number
        self.language = language


class BrowserHost(RoomRequests[_Viewer]):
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
        rooms = Rooms(self._store, lambda frame: self.send([frame.room], "frame", frame), time.monotonic)
        # No one else could open a recording, so even a very long link is better.
        super().__init__(rooms, PACKED_MAX)
        self.tick = RoomTicker(rooms).tick
        self.parts = Parts()
        self.parts.add(rooms)
        self.parts.add(LogAccess())

    def ask(self, number: int, language: str, event: str, request: str) -> str:
        """Answer a viewer's request (docs/PROTOCOL.md). A new number is a new viewer."""
        viewer = self._viewers.setdefault(number, _Viewer(number, self.content.language(language)))
        try:
            if event not in _REQUESTS:
                raise Refused("unknown_event", events=", ".join(_REQUESTS))
            parsed = parse(_REQUESTS[event], (msgspec.json.decode(request),))
            if isinstance(parsed, OpenLesson):
                return _json(self.begin(viewer, self.content.opening(parsed.slug, parsed.step, parsed.show)))
            return _json(self.answer(viewer, parsed))
        except Refused as refused:
            return _json(rejected(refused, viewer.language))
        except Exception:
            _log.exception("event %.40r failed", event)
            return _json(rejected(Refused("internal"), viewer.language))

    def disconnect(self, number: int) -> None:
        if (viewer := self._viewers.pop(number, None)) and viewer.room:
            self.rooms.leave(viewer.room)

    def subscribe(self, viewer: _Viewer, keyframe: Frame) -> None:
        viewer.room = keyframe.room
        self._emit(viewer.number, "frame", _json(keyframe))

    def _watching(self, rooms: list[str]) -> list[_Viewer]:
        return [viewer for viewer in self._viewers.values() if viewer.room in rooms]

    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        for viewer in self._watching(rooms):
            self._emit(viewer.number, event, _json(value))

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
        is_changed = known is None or known.row.name != saved.row.name
        if known and len(known.entries) >= len(saved.entries):
            known.row = structs.replace(known.row, name=saved.row.name)
        else:
            self._store.saved[room] = saved
            self.rooms.forget([room])
            for viewer in self._watching([room]):
                self.rooms.join(room, partial(self.subscribe, viewer))
        if is_changed:
            self._branch_trees.announce(room)


def _json(value: object) -> str:
    return msgspec.json.encode(value).decode()
