"""Engine.IO's sessions, with limits for all of their packets, and a heartbeat that a busy server doesn't confuse.

The library reads a pong only after the request before it has been answered, and its timeouts run on the wall clock. So
it would close the connections that wait for the server. This relies on its internals, which tests/test_internals.py
checks.
"""

import logging
import re
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any
from wsgiref.types import StartResponse, WSGIEnvironment

import engineio.socket
from engineio.exceptions import ContentTooLongError, EngineIOError, SocketIsClosedError, UnknownPacketError
from engineio.packet import PING, Packet

from engine.model.outcomes import Refused
from webapp.server import CONNECTION
from webapp.server.limits.rates import Limits
from webapp.server.limits.tcp import TcpConnection
from webapp.server.memory import SOCKET, UNREAD_PACKETS, Reservation
from webapp.server.monitoring import Metrics

# The heartbeat's clock ticks once a second. A page reconnects if it gets no ping for both times together, and the
# server closes a session that has been silent for as long.
PING_EVERY_S = 10
PONG_WITHIN_S = 10
# If a tick is later than this, the server may have packets that it hasn't read yet. So that second isn't silence.
LATE_S = 0.2
# While the server is slow, a client's packets pile up, and then arrive together. The rate limits allow for a backlog of
# up to this many seconds.
BACKLOG_S_MAX = 60

# Close a session once this many bytes wait for its client.
WAITING_MAX = 16_000_000

# Measured, and rounded up.
_SESSION_BYTES = 18_000
_WEBSOCKET_BYTES = 46_000
_BYTES_PER_PACKET = 300
# On its way to the socket, a text is copied, encoded, and framed.
_COPIES_WHILE_SENDING = 3

# In the body of a POST, this character separates the packets.
_PACKET = re.compile("[^\x1e]+")

_log = logging.getLogger(__name__)


class Session(engineio.socket.Socket):
    """A client's session, by WebSocket or by polling.

    Attributes:
        direct: On eventlet, its WebSocket for direct writes.
    """

    direct: Any = None

    @classmethod
    def adopt(cls, socket: Any, environ: WSGIEnvironment, limits: Limits, metrics: Metrics) -> None:
        """Turn a new socket into a session. The library has no option for its class."""
        socket.__class__ = cls
        socket._begin(environ[CONNECTION], limits, metrics)

    def _begin(self, first: TcpConnection, limits: Limits, metrics: Metrics) -> None:
        self._limits = limits
        self._metrics = metrics
        # Pongs and the like have the same limits as events, but don't use those up.
        self._key_for_others = f"{self.sid}/others"
        self._reservation = Reservation(first.memory, SOCKET, first.network, first.principal)
        self._unread = Reservation(first.memory, UNREAD_PACKETS, first.network, first.principal)
        self._websocket: TcpConnection | None = None
        self._is_admitted = False
        self._is_aborted = False

        self._queued_bytes = 0
        self._sending_bytes = 0
        self._direct_bytes = 0
        self._waiting_polls = 0

        self._uncounted_bytes: int | None = None
        self._requests_in_progress = 0
        self._backlog_s = 0.0
        self._silent_s = 0
        self._pinged_s = time.monotonic()
        # Socket.IO keeps the headers of the first request.
        self._reserve(_SESSION_BYTES + first.head_bytes)

    # Memory

    def admit(self) -> None:
        """Keep the session, which is evictable until then. Raises Refused("memory_full")."""
        if not self._is_admitted:
            self._reservation.resize(self._reservation.size)
            self._is_admitted = True

    @property
    def principal(self) -> str:
        """The owner of its access token, or ""."""
        return self._reservation.principal

    def count_for(self, principal: str) -> None:
        """Count its time and its memory toward the allowance of this principal, or of no one ("")."""
        network = self._reservation.network
        self._reservation.move(network, principal)
        self._unread.move(network, principal)
        if self._websocket:
            self._websocket.move(network, principal)

    def _reserve(self, size: int) -> None:
        try:
            self._reservation.resize(size, None if self._is_admitted else self._drop)
        except Refused:
            self._drop()

    def _drop(self) -> None:
        """End the session because its network has no memory for it."""
        self._metrics.refused("memory_full")
        self.abort()

    def _upgrade_websocket(self, environ: WSGIEnvironment, start_response: StartResponse) -> Any:
        """Handle the session's WebSocket until it ends."""
        connection: TcpConnection = environ[CONNECTION]
        size_before = self._reservation.size
        size = size_before + _WEBSOCKET_BYTES + (connection.head_bytes if self.connected else 0)
        if self._websocket is not None or (self._is_admitted and not self._reservation.fits(size)):
            return self.server._bad_request()
        self._websocket = connection
        connection.begin_websocket()
        self._reserve(size)
        try:
            return super()._upgrade_websocket(environ, start_response)
        finally:
            self._websocket = self.direct = None
            self.upgrading = False
            # After a failed upgrade, polling continues.
            if self.upgraded or not self.connected or self.closed:
                connection.close()
                self.close(abort=True)
            else:
                self._reserve(size_before)

    # From the client

    def handle_post_request(self, environ: WSGIEnvironment) -> None:
        """Handle all packets of a POST in order, or raise EngineIOError. That ends the session, so the client knows.

        The library answers 200 after any other error. It also drops a POST with over 16 packets, or without a length.
        """
        body = environ["wsgi.input"].read()
        if len(body) > self.server.max_http_buffer_size:
            raise ContentTooLongError
        try:
            # One at a time, because a body has room for millions. The rate limits end such a flood early.
            for encoded in _PACKET.finditer(body.decode()):
                self.receive(Packet(encoded_packet=encoded[0]))
        except EngineIOError:
            raise
        except Exception as error:
            is_malformed = isinstance(error, ValueError)
            if not is_malformed:
                _log.exception("cannot handle a packet")
            raise EngineIOError from error

    def receive(self, pkt: Packet) -> None:
        """Handle a packet. If it isn't an event, it counts toward the connection's limits anyway."""
        if self.closed or self._is_aborted:
            raise SocketIsClosedError
        # During an upgrade, packets still come by polling.
        websocket = self._websocket if self.upgraded else None
        if websocket:
            # The heartbeat replaces the timeout that the library has set.
            websocket.socket.settimeout(None)
        # Invalid packets may already have been parsed as JSON.
        content = pkt.data if isinstance(pkt.data, str | bytes) else Packet.json.dumps(pkt.data)
        self._uncounted_bytes = len(content)
        self._requests_in_progress += 1
        began_s = time.monotonic()
        try:
            with suppress(UnknownPacketError):
                super().receive(pkt)
        finally:
            self._requests_in_progress -= 1
            self._silent_s = 0
            self._note_wait(time.monotonic() - began_s)
            # The library keeps the packet until the next one.
            pkt.data = None
            if websocket:
                websocket.end_message()
        if self._uncounted_bytes is not None and not self.closed:
            self._count_other_packet(self._uncounted_bytes)

    def _count_other_packet(self, size: int) -> None:
        """Count a packet that isn't an event. It can't be refused, but a flood ends the session."""
        try:
            self._limits.count_event(self._key_for_others, size)
        except Refused:
            if self._limits.floods(self._key_for_others):
                self.abort()

    def count_event(self) -> None:
        """Count the event that has just arrived. Raises Refused like ``Limits.count_event``."""
        size = self._uncounted_bytes or 0
        self._uncounted_bytes = None
        try:
            self._limits.count_event(self.sid, size)
        except Refused as refused:
            if refused.code != "too_fast" or self._backlog_s < 1:
                raise
            # They only arrive together because the server was slow.
            self._backlog_s -= 1
            self._limits.restart_shortest_window(self.sid)
            self._limits.count_event(self.sid, 0)

    @property
    def floods(self) -> bool:
        return self._limits.floods(self.sid)

    def _note_wait(self, waited_s: float) -> None:
        if waited_s >= 1:
            self._backlog_s = min(BACKLOG_S_MAX, self._backlog_s + waited_s)

    # To the client

    def send(self, pkt: Packet) -> None:
        if self.closed or self._is_aborted:
            return
        self.queue.put(pkt)
        self._queued_bytes += _BYTES_PER_PACKET + pkt.data.__sizeof__()
        # If a poll is waiting, the packet only waits for the server.
        if not self._waiting_polls:
            self._count_unread()

    def handle_get_request(self, environ: WSGIEnvironment, start_response: StartResponse) -> Any:
        """Answer a poll, or handle a WebSocket. A poll only ends early with its session."""
        if "HTTP_UPGRADE" in environ:
            return super().handle_get_request(environ, start_response)
        on_close = environ[CONNECTION].on_close
        on_close.append(self.abort)
        try:
            return super().handle_get_request(environ, start_response)
        finally:
            on_close.remove(self.abort)

    def poll(self) -> list[Any]:
        """Wait for packets to send, or return none once the session has ended. The previous ones have been sent."""
        self._sending_bytes = 0
        self._count_unread()
        self._waiting_polls += 1
        try:
            packets = [self.queue.get(), *self._drain()]
        finally:
            self._waiting_polls -= 1
        if None in packets:
            # For the next poll.
            self.queue.put(None)
        # With polling, the HTTP response has its own reservation.
        self._sending_bytes = _COPIES_WHILE_SENDING * self._queued_bytes if self.upgraded else 0
        self._queued_bytes = 0
        self._count_unread()
        return [] if self._is_aborted else [_SentOnce(packet) for packet in packets if packet]

    def count_direct(self, size: int) -> None:
        """Count the rest of a direct write that the socket hasn't taken yet."""
        self._direct_bytes = _COPIES_WHILE_SENDING * size
        self._count_unread()

    def _count_unread(self) -> None:
        if self.closed or self._is_aborted:
            return
        # Never refuse a student's bytes. When a whole class reconnects, its garbage could make ``resize`` fail.
        count = self._unread.record if self.principal else self._unread.resize
        try:
            count(self._queued_bytes + self._sending_bytes + self._direct_bytes, self.abort)
        except Refused:
            self.abort()
        if self._queued_bytes > WAITING_MAX:
            self.abort()

    def _drain(self) -> list[Packet | None]:
        return [self.queue.get() for _ in range(self.queue.qsize())]

    # The heartbeat, and the end

    def schedule_ping(self) -> None:
        """Do nothing. ``tick`` sends pings whether the last one was answered or not."""

    def tick(self, now_s: float, late_s: float) -> None:
        """Send a ping if it's time, or close a silent session."""
        self._note_wait(late_s)
        if self._websocket and self._websocket.was_heard:
            # A pong can't overtake a long message.
            self._websocket.was_heard = False
            self._silent_s = 0
        elif late_s < LATE_S and not self._requests_in_progress:
            self._silent_s += 1
        if self._silent_s > PING_EVERY_S + PONG_WITHIN_S:
            self.abort()
        elif now_s - self._pinged_s > PING_EVERY_S - 1:
            self._pinged_s = now_s
            self.send(Packet(PING))

    def abort(self) -> None:
        """End the session without sending what's in its queue. This never waits, so it's safe anywhere."""
        if self._is_aborted:
            return
        self._is_aborted = True
        self._drain()
        self.queue.put(None)
        if self._websocket:
            self._websocket.close()
        self.server.start_background_task(self.close, abort=True)

    def close(self, wait: bool = False, abort: bool = False, reason: str | None = None) -> None:
        """End the session. Never ``wait`` for the client to read the rest, because it may not."""
        super().close(wait=False, abort=abort, reason=reason)
        self._limits.forget(self.sid)
        self._limits.forget(self._key_for_others)
        # As long as there's a WebSocket, its tasks hold the memory. When they end, this method is called again.
        if self._websocket is None:
            self._reservation.release()
            self._unread.release()
            self.server.sockets.pop(self.sid, None)
        else:
            self._websocket.close()


class _SentOnce:
    """A packet that's forgotten once it's encoded. The library keeps the last one until it has another to send."""

    def __init__(self, packet: Packet) -> None:
        self._packets = [packet]

    def encode(self, b64: bool = False) -> str | bytes:
        # A packet keeps its encoding, and this one may also be waiting for other clients.
        packet = self._packets.pop()
        return Packet(packet.packet_type, packet.data).encode(b64)


def beat_forever(sessions: Iterable[Session], sleep: Callable[[float], object]) -> None:
    """Let the heartbeat of all sessions tick. ``sessions`` is a live view of them."""
    while True:
        due_s = time.monotonic() + 1
        sleep(1)
        now_s = time.monotonic()
        for session in list(sessions):
            session.tick(now_s, now_s - due_s)
