"""Handle Socket.IO connections: limit and parse their events, pass them to the features, and answer."""

import logging
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qs
from wsgiref.types import WSGIEnvironment

import flask_socketio
import msgspec
from engineio.packet import Packet
from flask import Flask, request
from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH, Language
from webapp.i18n.languages import current_language
from webapp.server import HAS_LEFT, SOCKETS
from webapp.server.disk import Disk
from webapp.server.installation import installation
from webapp.server.limits.meter import Meter
from webapp.server.limits.rates import Limits, network
from webapp.server.limits.scheduling import Processor
from webapp.server.limits.usage import Sender, Usage, visitor
from webapp.server.listeners import Listeners
from webapp.server.monitoring import Metrics
from webapp.server.policy import Handler, Policy
from webapp.server.requests import Reconnect, Rejected, SocketRequest, parse, rejected
from webapp.server.transport.codec import MALFORMED, PACKET_BYTES_MAX, Json, PlainPacket
from webapp.server.transport.sessions import PING_EVERY_S, PONG_WITHIN_S, Session, beat_forever

# Spread out reconnections, so that not everyone comes back at the same moment.
BACK_AFTER_MS = 200
BACK_PER_S = 300

# An outdated page tries again after this time, and so repeats its message.
_REMIND_TO_RELOAD_S = 10

_log = logging.getLogger(__name__)


@dataclass(eq=False)
class Connection:
    """A connected client.

    Attributes:
        socket: Its ``Session``.
        post: Adds a packet to its queue.
        shard: The character by which a proxy has routed the connection, or "" if there's no such routing.
        is_closed: Returns True if the client has closed its WebSocket. During a request, Engine.IO doesn't notice.
        realm: The realm that it has entered.
        role: Its role in that realm. Roles take turns, too, so a teacher doesn't wait behind each student.
    """

    sid: str
    socket: Any
    post: Callable[[Packet], object]
    language: Language
    address: str
    shard: str
    is_closed: Callable[[], bool] = lambda: False
    realm: str | None = None
    role: str = ""

    def has_left(self) -> bool:
        return getattr(self.socket, "closed", False) or self.is_closed()

    def destination(self) -> str | None:
        """Return the ID by which a proxy should route its next connection."""
        return None

    def check_shard(self, requested: str) -> None:
        """Raise Refused if a proxy has routed the connection to the wrong worker for this ID."""
        if self.shard and requested[:1] != self.shard:
            raise Refused("wrong_worker")


class Sockets:
    """The Socket.IO server. Its connections are of this ``kind``, and IDs created here begin with ``worker``.

    Attributes:
        requests: The type of each event's request.
        replies: The events that the server has asked for, so that they needn't wait for a turn.
        on_disconnect: Called with each connection that has ended.
    """

    def __init__(
        self,
        app: Flask,
        async_mode: str,
        policy: Policy[Any],
        kind: type[Connection],
        limits: Limits,
        usage: Usage,
        metrics: Metrics,
        worker: str,
        page_version: Callable[[], str],
        disk: Disk,
    ) -> None:
        self.connections: dict[str, Any] = {}
        self.requests: dict[str, type[SocketRequest]] = {}
        self.replies: set[str] = set()
        self.on_disconnect: Listeners[[Any]] = Listeners()
        self._handlers: dict[type[SocketRequest], Handler] = {}
        self._policy = policy
        self._kind = kind
        self._limits = limits
        self._metrics = metrics
        self._worker = worker
        self._page_version = page_version
        self._disk = disk
        self.socketio = socketio = flask_socketio.SocketIO(
            app,
            async_mode=async_mode,
            # Handle each connection's requests one after another, so that commands are logged in order.
            async_handlers=False,
            serializer=PlainPacket,
            json=Json,
            max_http_buffer_size=PACKET_BYTES_MAX,
            http_compression=False,
            ping_interval=PING_EVERY_S,
            ping_timeout=PONG_WITHIN_S,
            monitor_clients=False,
            # The gate checks the origin.
            cors_allowed_origins=[],
        )
        logging.getLogger("engineio.server").setLevel(logging.CRITICAL)
        metrics.gauge("connections", "Open Socket.IO connections.", lambda: len(self.connections))
        socketio.on_event("connect", self._connect)
        socketio.on_event("disconnect", self._disconnect)
        # One handler for all events, so that even unknown ones get an answer. Don't use Flask-SocketIO's handlers: they
        # create a Flask request for each event, which takes longer than most answers and needs garbage collection.
        socketio.server.on("*", self._on_any)
        self.processor = Processor(usage, Meter(usage, metrics), socketio.start_background_task)
        self._sessions: dict[str, Session] = socketio.server.eio.sockets
        self._adopt_sessions()

    def on(self, request: type[SocketRequest], handler: Handler) -> None:
        """Set the handler for a type of request."""
        self._handlers[request] = handler

    def _adopt_sessions(self) -> None:
        handlers = self.socketio.server.eio.handlers
        connect = handlers["connect"]

        def connected(eio_sid: str, environ: WSGIEnvironment) -> Any:
            Session.adopt(self._sessions[eio_sid], environ, self._limits, self._metrics)
            return connect(eio_sid, environ)

        handlers["connect"] = connected

    def beat_forever(self) -> None:
        beat_forever(self._sessions.values(), self.socketio.sleep)

    def principal_of(self, environ: WSGIEnvironment) -> str:
        """Return who a request is from, by its access token or its cookie, or "". A session already knows."""
        if environ.get("PATH_INFO", "").startswith(SOCKETS):
            eio_sids = parse_qs(environ.get("QUERY_STRING", "")).get("sid", [""])
            if session := self._sessions.get(eio_sids[0]):
                return session.principal
        if token := environ.get("HTTP_AUTHORIZATION", "").removeprefix("Bearer "):
            return self._policy.principal(token)
        return self._policy.principal_of_cookies(environ.get("HTTP_COOKIE", ""))

    # Connect and disconnect

    def _connect(self, _auth: object = None) -> None:
        address = request.remote_addr or ""
        language = current_language()
        sid = _sid()
        session = self._sessions[self.socketio.server.manager.eio_sid_from_sid(sid, "/")]
        try:
            _check_page_version(self._page_version)
        except Refused as refused:
            self._metrics.refused(refused.code)
            error = msgspec.to_builtins(rejected(refused, language).error)
            raise flask_socketio.ConnectionRefusedError(refused.code, error) from None
        can_watch = request.args.get("transport") == "websocket" and HAS_LEFT in request.environ
        is_closed = request.environ[HAS_LEFT] if can_watch else lambda: False
        self.connections[sid] = self._kind(sid, session, session.send, language, address, self._shard(), is_closed)

    def _shard(self) -> str:
        """Return the character by which a proxy has routed the connection: an ID's first one, or this worker's."""
        if not self._worker:
            return ""
        first = request.args.get("at", "")[:1]
        can_begin_id = first.isascii() and (first.isalnum() or first == "_")
        return first if can_begin_id else self._worker

    def _disconnect(self, *_reason: object) -> None:
        if (connection := self.connections.pop(_sid(), None)) is not None:
            self.on_disconnect(connection)

    def ask_to_reconnect(self, connections: Iterable[Connection]) -> None:
        """Ask clients to reconnect, one after another."""
        for number, connection in enumerate(list(connections)):
            event = Reconnect(BACK_AFTER_MS + number * 1_000 // BACK_PER_S, connection.destination())
            self.socketio.emit("reconnect", event, to=connection.sid)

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
        refused = installation.explained(refused)
        self._metrics.refused(refused.code)
        connection = self.connections.get(sid)
        if connection is not None and connection.socket.floods:
            # The client ignores refusals, and disconnecting it is cheaper than answering.
            self.socketio.server.disconnect(sid)
        answer = rejected(refused, connection.language if connection else ENGLISH)
        if event == MALFORMED:
            # Most invalid packets don't request an acknowledgment, so send the error as an event.
            self.socketio.emit("error", answer.error, to=sid)
        return answer

    def _answer(self, event: str, sid: str, args: tuple[Any, ...]) -> Struct:
        """Count an event toward the limits, parse it, wait for its turn, and pass it to its handler. Raises Refused."""
        connection = self.connections.get(sid)
        if connection is not None:
            connection.socket.count_event()
        if event == MALFORMED:
            raise Refused("malformed")
        if connection is None or event not in self.requests:
            raise Refused("unknown_event", events=", ".join(self.requests))
        parsed = parse(self.requests[event], args)
        # Otherwise, a lecture hall that's waiting to enter its class would count as strangers.
        if connection.realm is None and hasattr(parsed, "token"):
            connection.socket.count_for(self._policy.principal(parsed.token))
        group = f"{connection.role} {event}"
        sender = Sender(network(connection.address), group, connection.has_left, connection.socket.principal)
        visitor.set(sender)
        self.processor.meter.work_for(sender, _cause(event, parsed))
        if event not in self.replies:
            # Only now, so that sockets that never ask for anything can't take the places of those that do.
            connection.socket.admit()
            self.processor.wait_for_turn(sender)
        if sid not in self.connections:
            raise Refused("canceled")  # It has disconnected while it was waiting.
        handle = self._handlers[type(parsed)]
        if connection.realm is None:
            answer = handle(connection, parsed)
        else:
            answer = self._policy.answer(connection, event, parsed, handle)
        if parsed.needs_disk:
            self._disk.wait()
        return answer


def _cause(event: str, parsed: Struct) -> str:
    """Return the name of a request for the log, such as "command configure"."""
    command = getattr(parsed, "command", None)
    return f"{event} {command.__struct_config__.tag}" if isinstance(command, Struct) else event


def _check_page_version(page_version: Callable[[], str]) -> None:
    """Raise Refused if a page was opened before an upgrade, because it would misread the frames.

    Pages of 2.0 name their language, but no version. A script needs none.
    """
    is_page = request.user_agent.string.startswith("Mozilla/") and "lang" in request.args
    if is_page and request.args.get("version") != page_version():
        raise Refused("page_outdated", retry_s=_REMIND_TO_RELOAD_S)


def _sid() -> str:
    return request.sid  # type: ignore[attr-defined]
