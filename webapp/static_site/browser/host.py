"""The rooms of a worker, their viewers, and the endpoints. Values cross to JavaScript as JSON."""

import logging
import re
import time
from collections.abc import Callable, Iterator
from functools import partial
from io import BytesIO
from typing import TypeAlias
from urllib.parse import parse_qsl, unquote, urlsplit

import msgspec
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.guarantees.endpoints import endpoints as guarantee_endpoints
from webapp.i18n.catalog import Language
from webapp.lessons.requests import LESSON_REQUESTS, OpenLesson
from webapp.player.endpoints import BlankPlayers
from webapp.player.endpoints import endpoints as player_endpoints
from webapp.player.jobs import StreamEmbed
from webapp.rooms.clock import RoomTicker
from webapp.rooms.endpoints import endpoints as room_endpoints
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import ROOM_REQUESTS, Requester, RoomRequests
from webapp.runs.endpoints import endpoints as run_endpoints
from webapp.runs.frames import Frame
from webapp.runs.jobs import StreamHistory, StreamPackedHistory
from webapp.runs.replay import PACKED_MAX
from webapp.server.endpoints import ApiCall, Attachment, JobStream, Parts, Route, error_body, translated
from webapp.server.jobs import Answer, last_line, refusal_in
from webapp.server.policy import OpenPolicy
from webapp.server.requests import http_status, parse, rejected
from webapp.static_site.browser.content import PreparedContent, player_file
from webapp.static_site.browser.memory_logs import MemoryLogStore, SavedRoom

# No viewer falls behind here.
_REQUESTS = {event: request for event, request in (ROOM_REQUESTS | LESSON_REQUESTS).items() if event != "seen"}

_log = logging.getLogger(__name__)

# Gets each part of a response with an HTTP status. Only the first status counts.
Respond: TypeAlias = Callable[[int, str], None]

# Replaying a run with this many changes takes about a quarter of a second, much less than starting another Python.
SHORT_WORK_MAX = 20_000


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
        self.parts.add(BlankPlayers(lambda language: read(player_file(language.code))))

    def on_request(self, number: int, language: str, event: str, request: str) -> str:
        """Answer a viewer's request (``webapp.rooms.requests``). A new number is a new viewer."""
        viewer = self._viewers.setdefault(number, _Viewer(number, self.content.language(language)))
        try:
            if event not in _REQUESTS:
                raise Refused("unknown_event", events=", ".join(_REQUESTS))
            parsed = parse(_REQUESTS[event], (msgspec.json.decode(request),))
            if isinstance(parsed, OpenLesson):
                start = partial(self.content.opening, parsed.slug, parsed.step, parsed.show)
                return _json(self.begin(viewer, start, replaces=parsed.replaces))
            return _json(self.answer(viewer, parsed))
        except Refused as refused:
            return _json(rejected(refused, viewer.language))
        except Exception:
            _log.exception("event %.40r failed", event)
            return _json(rejected(Refused("internal"), viewer.language))

    def disconnect(self, number: int) -> None:
        viewer = self._viewers.pop(number, None)
        if viewer and viewer.room:
            self.rooms.leave(viewer.room)

    def subscribe(self, viewer: _Viewer, keyframe: Frame) -> None:
        viewer.room = keyframe.room
        self._emit(viewer.number, "frame", _json(keyframe))

    def _watching(self, rooms: list[str]) -> list[_Viewer]:
        return [viewer for viewer in self._viewers.values() if viewer.room in rooms]

    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        for viewer in self._watching(rooms):
            self._emit(viewer.number, event, _json(value))

    # Endpoints

    def fetch(self, language: str, method: str, url: str, body: bytes, respond: Respond) -> str | None:
        """Answer a request for a path without its first slash.

        Returns:
            None, or a job that would delay the rooms. Then another worker must answer, with ``stream``.
        """
        parts = urlsplit(url)
        query = dict(parse_qsl(parts.query, keep_blank_values=True))
        call = ApiCall(self.parts, OpenPolicy(), self.content.language(language), BytesIO(bytes(body)), _result)
        try:
            match _handle(call, method, f"/{unquote(parts.path)}", query):
                case JobStream(make_job):
                    job = make_job()
                    json = job.encode().decode()
                    is_replay = isinstance(job, StreamHistory | StreamPackedHistory | StreamEmbed)
                    if not is_replay or any(room.run.work > SHORT_WORK_MAX for room in self.rooms.loaded):
                        return json
                    self.stream(language, json, respond)
                case Attachment(_, content):
                    respond(200, content.decode())
                case value:
                    respond(200, _json(value))
        except Refused as refused:
            respond(http_status(refused.code), error_body(refused, call.language).decode())
        return None

    def stream(self, language: str, job: str, respond: Respond) -> None:
        """Run a job, and respond with each line of its output."""

        def emit(answer: object) -> None:
            line = msgspec.json.encode(answer) + b"\n"
            refused = refusal_in(line)
            status = http_status(refused.code) if refused else 200
            respond(status, translated(line, self.content.language(language)).decode())

        emit(last_line(job.encode(), emit))

    # The browser's database

    def in_use(self) -> str:
        """Return the IDs of the rooms that ``unsaved`` may return. Restore them first, in the same transaction."""
        return _json(self._store.changed | {room.row.id for room in self.rooms.loaded})

    def unsaved(self) -> str:
        """Return each ``SavedRoom`` that has changed since the last call, as ``{id, tree, json}``."""
        self.rooms.save_clocks(self.rooms.loaded)
        rooms = [self._store.saved[room] for room in self._store.changed]
        self._store.changed.clear()
        return _json([{"id": saved.row.id, "tree": saved.row.tree_id, "json": _json(saved)} for saved in rooms])

    def discarded(self) -> str:
        """Return the IDs of the rooms that were deleted since the last call."""
        rooms = _json(self._store.discarded)
        self._store.discarded.clear()
        return rooms

    def restore(self, json: str) -> None:
        """Take a ``SavedRoom``. If another tab has added to its log, its viewers get the new state."""
        try:
            self._restore(msgspec.json.decode(json, type=SavedRoom))
        except (msgspec.DecodeError, Refused) as error:
            # It may come from a damaged file, or from a newer version. The other rooms still work.
            _log.warning("cannot restore a room: %s", error)

    def _restore(self, saved: SavedRoom) -> None:
        """Keep the longer of the two logs of a room, ours or the saved one. The saved name always counts."""
        room = saved.row.id
        in_memory = self._store.saved.get(room)
        is_new_or_renamed = in_memory is None or in_memory.row.name != saved.row.name
        if in_memory and len(in_memory.entries) >= len(saved.entries):
            in_memory.row = structs.replace(in_memory.row, name=saved.row.name)
        else:
            self._store.saved[room] = saved
            self.rooms.owned.forget([room])
            for viewer in self._watching([room]):
                self.rooms.join(room, partial(self.subscribe, viewer))
        if is_new_or_renamed:
            self.announce(room)


def _json(value: object) -> str:
    return msgspec.json.encode(value).decode()


def routes() -> Iterator[Route]:
    """Yield the endpoints of all features that work without a server. Most pages only need to import the first ones."""
    for endpoints in (run_endpoints, room_endpoints, player_endpoints, guarantee_endpoints):
        yield from endpoints.routes
    from webapp.challenges import endpoints as challenges
    from webapp.course import endpoints as course
    from webapp.histories import endpoints as histories

    yield from challenges.endpoints.routes
    yield from histories.endpoints.routes
    yield from course.endpoints.routes


def _handle(call: ApiCall, method: str, path: str, query: dict[str, str]) -> object:
    for route in routes():
        if route.method != method:
            continue
        # Each <name> in a route stands for one segment of the path.
        pattern = re.sub(r"<\w+>", r"(?P\g<0>[^/]+)", re.escape(route.path))
        if match := re.fullmatch(pattern, path):
            return route.answer(call, query, match.groupdict())
    raise Refused("invalid", reason=f"{method} {path} needs a server")


def _result(job: JobStream) -> Answer:
    """Run a job here. Its result goes through JSON, as it would from a server's child process."""
    return msgspec.json.decode(msgspec.json.encode(job.make_job().run(lambda _part: None)))
