"""Handle Socket.IO events: parse requests, pass them to rooms and classes, and answer."""

import logging
import time
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, TypeAlias

import flask_socketio
import msgspec
from flask import request
from flask_socketio import SocketIO
from msgspec import Struct

from engine.outcomes import Refused
from webapp.classroom.classes import Classes
from webapp.classroom.classroom import everyone, staff
from webapp.classroom.commands import ClassCommand, Revoke, rooms_needed
from webapp.classroom.protocol import REQUESTS, Enter, Entered, InClass
from webapp.classroom.relay import Receiver
from webapp.classroom.sockets import Permission
from webapp.classroom.tokens import Access, is_staff
from webapp.i18n.catalog import ENGLISH
from webapp.i18n.languages import current_language
from webapp.paths import HAS_LEFT
from webapp.rooms.broadcast import BACKLOG_BYTES, Broadcaster
from webapp.rooms.frames import Frame, Joined
from webapp.rooms.protocol import Do, Join, Resync, Seen
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import CREATING, LessonOpening, RoomAnswer, RoomRequests, titled
from webapp.server.codec import Json
from webapp.server.limits import Limits, network
from webapp.server.long_work import visitor
from webapp.server.metrics import Metrics
from webapp.server.protocol import Again, Done, Rejected, parse, rejected
from webapp.server.storage import writer
from webapp.server.turns import Sender
from webapp.server.viewer import Viewer, cut
from webapp.store.log_store import StoreFailed

Answer: TypeAlias = RoomAnswer | Entered | Done

_log = logging.getLogger(__name__)

# Close connections that keep sending requests without reading the answers, once this many bytes or packets wait.
WAITING_MAX = 4 * BACKLOG_BYTES
PACKETS_WAITING_MAX = 5_000

# Spread out reconnections, so that not everyone comes back at the same moment.
BACK_AFTER_MS = 200
BACK_PER_S = 300


class Sockets:
    """The Socket.IO server. ``worker`` is the first character of the IDs of rooms created here."""

    def __init__(
        self,
        socketio: SocketIO,
        rooms: Rooms,
        classes: Classes,
        lesson_opening: LessonOpening,
        limits: Limits,
        metrics: Metrics,
        worker: str = "",
    ) -> None:
        self._socketio = socketio
        self._rooms = rooms
        self._classes = classes
        self._limits = limits
        self._metrics = metrics
        self._worker = worker
        self._permission = Permission(rooms, classes)
        self.feeds = Broadcaster(metrics)
        self._requests = RoomRequests(
            rooms, lesson_opening, self._watch, self._subscriber, lambda to, tree: self.feeds.send(to, "branches", tree)
        )
        self.viewers: dict[str, Viewer] = {}
        # Viewers who watch classes of other workers.
        self.watching = Receiver(None, rooms, classes, time.monotonic)
        classes.send_out = self._send_out
        classes.on_lost = self.send_home
        classes.on_moved = self._stop_watching
        rooms.on_lost = self._rooms_lost
        socketio.on_event("connect", self._connect)
        socketio.on_event("disconnect", self._disconnect)
        # One handler for all events, so that even unknown ones get an answer. Don't use Flask-SocketIO's handlers: they
        # create a Flask request for each event, which takes longer than most answers and needs garbage collection.
        socketio.server.on("*", self._on_any)
        self._size = 0
        self._measure()
        self._limit_answers()

    def _measure(self) -> None:
        """Measure the size of each packet. This works because packets are handled one at a time."""
        handlers = self._socketio.server.eio.handlers
        handle = handlers["message"]

        def measured(eio_sid: str, data: Any) -> Any:
            # Invalid packets may already have been parsed as JSON.
            self._size = len(data if isinstance(data, str | bytes) else Json.dumps(data))
            return handle(eio_sid, data)

        handlers["message"] = measured

    def _limit_answers(self) -> None:
        """Close connections that don't read the answers to packets that aren't requests, and that no limit counts."""
        eio = self._socketio.server.eio
        connect = eio.handlers["connect"]

        def connected(eio_sid: str, environ: dict[str, Any]) -> Any:
            line = eio.sockets[eio_sid]
            receive = line.receive

            def limited(packet: object) -> None:
                if line.queue.qsize() > PACKETS_WAITING_MAX:
                    cut(line)
                elif not line.closed:
                    receive(packet)

            line.receive = limited
            return connect(eio_sid, environ)

        eio.handlers["connect"] = connected

    # Connect and disconnect

    def _connect(self, _auth: object = None) -> None:
        address, language = request.remote_addr or "", current_language()
        try:
            self._limits.connected(address)
        except Refused as refused:
            self._metrics.refused(refused.code)
            error = msgspec.to_builtins(rejected(refused, language).error)
            raise flask_socketio.ConnectionRefusedError(refused.code, error) from None
        sid = _sid()
        server = self._socketio.server
        eio_sid = server.manager.eio_sid_from_sid(sid, "/")
        line, post = server.eio.sockets.get(eio_sid), partial(server._send_eio_packet, eio_sid)
        viewer = Viewer(sid, line, post, language, address, self._shard(request.args.get("at", "")))
        if request.args.get("transport") == "websocket":
            viewer.is_closed = request.environ.get(HAS_LEFT, viewer.is_closed)
        self.viewers[sid] = viewer

    def _shard(self, at: str) -> str:
        """Return the character by which a proxy has routed the connection: an ID's first one, or this worker's."""
        if not self._worker:
            return ""
        return at[:1] if at[:1].isascii() and (at[:1].isalnum() or at[:1] == "_") else self._worker

    def _disconnect(self, *_reason: object) -> None:
        with self._rooms.lock:
            viewer = self.viewers.pop(_sid(), None)
            if viewer is None:
                return
            self._limits.disconnected(viewer.address)
            self._limits.forget(viewer.sid)
            self._leave_room(viewer)
            self.watching.leave(viewer)
            if viewer.access:
                self._classes.depart(viewer.access, viewer.sid)

    def _leave_room(self, viewer: Viewer) -> None:
        if viewer.room is not None:
            self._rooms.leave(viewer.room)
            self.feeds.leave(viewer, viewer.room)
            viewer.room = None

    def say_goodbye(self) -> None:
        """Ask all viewers to reconnect, one after another, because the server is stopping."""
        self._ask_to_reconnect(self.viewers.values())

    def _ask_to_reconnect(self, viewers: Iterable[Viewer]) -> None:
        for number, viewer in enumerate(list(viewers)):
            at = None if self.watching.has(viewer) else viewer.class_id or viewer.room
            again = Again(BACK_AFTER_MS + number * 1_000 // BACK_PER_S, at)
            self._socketio.emit("again", again, to=viewer.sid)

    def _stop_watching(self, sids: Iterable[str]) -> None:
        """Stop sending rooms to people who may no longer watch them. Their pages will request another room."""
        for viewer in [self.viewers[sid] for sid in sids if sid in self.viewers]:
            try:
                if viewer.room is not None:
                    self._permission.may_watch(viewer, viewer.room)
            except StoreFailed:
                pass  # The class hasn't forbidden it.
            except Refused:
                self._leave_room(viewer)

    def _rooms_lost(self, rooms: Iterable[str]) -> None:
        """Ask viewers to reconnect, because other processes have their rooms now."""
        viewers = self.feeds.viewers(rooms)
        self._ask_to_reconnect(viewers)
        for viewer in viewers:
            self._leave_room(viewer)

    def send_home(self, sids: Iterable[str]) -> None:
        """Ask viewers to reconnect, because another process has their class now."""
        viewers = [self.viewers[sid] for sid in sids if sid in self.viewers]
        self._ask_to_reconnect(viewers)
        for viewer in viewers:
            self._leave_class(viewer)

    # Requests

    def _on_any(self, event: str, sid: str, *args: Any) -> Struct:
        try:
            return self._answer(event, sid, args)
        except Refused as refused:
            return self._reject(event, sid, refused)
        except Exception:
            _log.exception("event %.40r failed", event)
            return self._reject(event, sid, Refused("internal"))

    def _reject(self, event: str, sid: str, refused: Refused) -> Rejected:
        self._metrics.refused(refused.code)
        viewer = self.viewers.get(sid)
        if viewer is not None and self._limits.floods(viewer.sid):
            # The client ignores refusals, and disconnecting it is cheaper than answering.
            self._socketio.server.disconnect(sid)
        answer = rejected(refused, viewer.language if viewer else ENGLISH)
        if event == "malformed":
            # Invalid packets can't request an acknowledgment, so send the error as an event.
            self._socketio.emit("error", answer.error, to=sid)
        return answer

    def _answer(self, event: str, sid: str, args: tuple[Any, ...]) -> Answer:
        viewer = self.viewers.get(sid)
        if viewer is not None:
            writer.set(viewer.address)
            visitor.set(Sender(network(viewer.address), f"{viewer.class_id} {event}", viewer.has_left))
            # ``seen`` depends on how much the server sends, so it doesn't count as a request of the address.
            address = viewer.address if event != "seen" else None
            self._limits.asked(viewer.sid, address, self._size, self._holder(viewer, event, args))
            if viewer.waiting > WAITING_MAX:
                cut(viewer.line)
                return Done()
        if event == "malformed":
            raise Refused("malformed")
        if viewer is None or event not in REQUESTS:
            raise Refused("unknown_event", events=", ".join(REQUESTS))
        requested = parse(REQUESTS[event], args)
        if isinstance(requested, Seen):
            if self.feeds.seen(viewer, requested.epoch, requested.number) and viewer.room is not None:
                self._rooms.resync(viewer.room, self._subscriber(viewer, viewer.room))
            return Done()
        if self.watching.has(viewer) and isinstance(requested, Join | Resync):
            return titled(self.watching.answer(viewer, requested), viewer.language)
        self._permission.check(viewer, event, requested)
        if self.watching.has(viewer) and not isinstance(requested, Enter):
            raise Refused("elsewhere")
        if isinstance(requested, CREATING):
            self._limits.made(viewer.address)
        match requested:
            case Enter(token):
                return self._enter(viewer, token)
            case InClass(command):
                return self._do_in_class(viewer, command)
            case Join(room):
                viewer.check_shard(room)
        answer = self._requests.answer(viewer, requested)
        if isinstance(requested, Do):
            self._metrics.accepted.inc()
            self._classes.lecture.notice(viewer.access, viewer.room or "", requested.command)
        return answer

    def _holder(self, viewer: Viewer, event: str, args: tuple[Any, ...]) -> str:
        """Return whose access token a request is for, or "" if there's none."""
        if event == "enter" and args and isinstance(args[0], dict):
            return self._classes.tokens.holder(args[0].get("key"))
        return "" if viewer.access is None else viewer.access.holder

    def _watch(self, viewer: Viewer, room: str, made: bool) -> Joined:
        if viewer.access is not None:
            self._classes.moved(viewer.access, viewer.room, room, made=made)
        left = viewer.room
        joined = self._rooms.join(room, self._subscriber(viewer, room))
        if left:
            self._rooms.leave(left)
            if left != room:
                self.feeds.leave(viewer, left)
        return joined

    def _subscriber(self, viewer: Viewer, room: str) -> Callable[[Frame], None]:
        """Return a function that sends the viewer the full state of a room, and subscribes it to new frames."""

        def enter(frame: Frame) -> None:
            # Loading the room may have taken a while. The viewer may have disconnected or lost access.
            if viewer.sid not in self.viewers:
                raise Refused("not_in_a_room")
            self._permission.may_watch(viewer, room)
            viewer.room = room
            self.feeds.send_keyframe(viewer, frame)
            self.feeds.join(viewer, room)

        return enter

    # Classes

    def _enter(self, viewer: Viewer, token: str) -> Entered:
        # Hold the lock, so that access can't be revoked between the check and entering.
        with self._rooms.lock:
            access = self._classes.tokens.read(token)
            is_elsewhere = self.watching.takes(viewer, access)
            if not is_elsewhere:
                viewer.check_shard(access.class_id)
                self._classes.access(token)
            if viewer.sid not in self.viewers:
                raise Refused("not_in_a_room")
            self._leave_class(viewer)
            viewer.access = access
            if is_elsewhere:
                return self.watching.enter(viewer, access)
            self._socketio.server.enter_room(viewer.sid, everyone(access.class_id))
            if is_staff(access):
                self._socketio.server.enter_room(viewer.sid, staff(access.class_id))
            self._classes.arrive(access, viewer.sid)
            self._classes.present(access, viewer.sid)
        return Entered(access.class_id, access.role)

    def _do_in_class(self, viewer: Viewer, command: ClassCommand) -> Done:
        access = viewer.access
        assert access is not None
        for _ in range(rooms_needed(command)):
            self._limits.made(viewer.address)
        if not isinstance(command, Revoke) or command.link != access.role:
            return Done(self._classes.do(access, command))
        # Staff who replace their own link stay connected. They get the new token before the old ones stop working.
        self._classes.depart(access, viewer.sid)
        try:
            token = self._classes.do(access, command)
            viewer.access = self._classes.access(token or "")
        finally:
            self._classes.arrive(viewer.access or access, viewer.sid)
        return Done(token)

    def _leave_class(self, viewer: Viewer) -> None:
        self.watching.leave(viewer)
        access, viewer.access = viewer.access, None
        if access is None:
            return
        self._classes.depart(access, viewer.sid)
        for group in (everyone(access.class_id), staff(access.class_id)):
            self._socketio.server.leave_room(viewer.sid, group, namespace="/")
        self._leave_room(viewer)

    def _send_out(self, sid: str, _access: Access, refused: Refused) -> None:
        """Remove a viewer from the class, and tell them why."""
        if (viewer := self.viewers.get(sid)) is not None:
            self._leave_class(viewer)
            self._socketio.emit("out", rejected(refused, viewer.language).error, to=sid)


def _sid() -> str:
    return request.sid  # type: ignore[attr-defined]
