"""Let viewers watch a class that another worker has.

Their own worker has a ``Receiver``, which doesn't load the class or its rooms. For the class, all remote viewers with
the same access are one connection, and for the class cluster's room, one viewer.
"""

import logging
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from queue import Full, Queue
from typing import TypeAlias

import msgspec
from msgspec import Raw, Struct
from redis import Redis, RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry

from engine.checks.history import Note
from engine.model.outcomes import Refused
from webapp.classroom.access import Access, check
from webapp.classroom.classroom import everyone
from webapp.classroom.projections import ClassView
from webapp.classroom.registry import Classes
from webapp.rooms.frames import Frame, Joined
from webapp.rooms.requests import Join, Resync
from webapp.rooms.scenarios import setup_of
from webapp.rooms.sockets import BACKLOG_BYTES, EncodedEvent, Viewer
from webapp.server import logs

TICK_S = 0.05

# How often a worker requests updates for its viewers, and how often while some of them need the current state.
REQUEST_EVERY_S = 1.0
REQUEST_STATE_EVERY_S = 0.2

# If the class's worker doesn't answer for this long, viewers connect to it directly.
SILENT_S = 3.0

# How long a class keeps its remote viewers after the last request from their worker.
STAYS_S = 30.0

CHANNEL = "quorumscope"

# How many messages can wait for Redis. More than that are dropped.
OUTBOX_MAX = 1_000

TIMEOUT_S = 2.0
RETRY_AFTER_S = 0.5

_log = logging.getLogger(__name__)


class RelayRequest(Struct, frozen=True, tag="request"):
    """A request for the updates of a class, from a worker with viewers who have this access.

    Workers repeat it every second. With ``needs_state``, the class's worker also sends the current state.
    """

    access: Access
    needs_state: bool


class RelayUpdate(Struct, frozen=True, tag="update"):
    """Events for the viewers with this access. Without events, it only shows that the class's worker is running.

    Attributes:
        number: Updates are numbered without gaps.
        is_state: Whether this is the current state, for viewers who don't have it yet.
        stage_notes: With a ``class`` event, the notes of the class cluster's run. Only the class's worker knows them.
    """

    access: Access
    number: int
    events: list[tuple[str, Raw]]
    is_state: bool
    stage_notes: list[Note] = []


class RelayRefusal(Struct, frozen=True, tag="refusal"):
    """The access is no longer valid."""

    access: Access
    code: str


RelayMessage: TypeAlias = RelayRequest | RelayUpdate | RelayRefusal


_messages: msgspec.json.Decoder[RelayMessage] = msgspec.json.Decoder(RelayMessage)


class Channel:
    """The connection to all workers, including this one, through Redis publish/subscribe.

    No one waits for Redis, so messages can get lost. Updates are numbered, so their receivers know what they missed.
    """

    def __init__(self, url: str) -> None:
        self._redis = Redis.from_url(
            url,
            retry=Retry(NoBackoff(), 1),
            socket_connect_timeout=TIMEOUT_S,
            socket_timeout=TIMEOUT_S,
            socket_keepalive=True,
        )
        self._outbox: Queue[bytes] = Queue(OUTBOX_MAX)

    def send(self, message: RelayMessage) -> None:
        """Send a message soon, or drop it if too many are waiting."""
        with suppress(Full):
            self._outbox.put_nowait(msgspec.json.encode(message))

    def send_forever(self) -> None:
        while True:
            message = self._outbox.get()
            try:
                self._redis.publish(CHANNEL, message)
            except RedisError:
                time.sleep(RETRY_AFTER_S)

    def receive(self, timeout_s: float) -> Iterator[RelayMessage | None]:
        """Yield messages forever, and None if there's none within this time, or if Redis is down."""
        is_down = False
        while True:
            try:
                with self._redis.pubsub() as subscription:
                    subscription.subscribe(CHANNEL)
                    while True:
                        received = subscription.get_message(timeout=timeout_s)
                        if received and is_down:
                            is_down = False
                            logs.emit(_log, "queue_recovered")
                        has_message = received is not None and received["type"] == "message"
                        yield _messages.decode(received["data"]) if has_message else None
            except RedisError as error:
                if not is_down:
                    is_down = True
                    logs.emit(_log, "queue_failed", logging.ERROR, reason=type(error).__name__)
                time.sleep(RETRY_AFTER_S)
                yield None


class _Audience(Struct):
    """The viewers at this worker who have the same access to a class.

    Attributes:
        updated_s: When the class's worker last sent something.
        current: The viewers who have the current state, and get updates.
        stage: The room of the class cluster. Its run has the ``stage_notes``.
        number: The number of the latest update.
    """

    updated_s: float
    viewers: dict[str, Viewer] = {}
    current: set[str] = set()
    stage: str = ""
    stage_notes: list[Note] = []
    number: int = 0
    requested_s: float = 0.0

    @property
    def waiting(self) -> list[Viewer]:
        """The viewers who need the current state. Slow viewers first have to read what they were sent."""
        return [viewer for sid, viewer in self.viewers.items() if sid not in self.current and not viewer.waiting]


@dataclass(eq=False)
class Receiver:
    """The viewers at this worker who watch classes elsewhere."""

    channel: Channel
    classes: Classes
    clock: Callable[[], float]
    _audiences: dict[Access, _Audience] = field(default_factory=dict)

    def should_relay(self, viewer: Viewer, access: Access) -> bool:
        """Return True if someone who enters a class should watch it from here. Raises Refused."""
        class_id = access.class_id
        is_elsewhere = viewer.shard and class_id[:1] != viewer.shard and class_id not in self.classes.loaded
        if access.role != "viewer" or not is_elsewhere:
            return False
        with self.classes.storage() as store:
            if store.owner_of(class_id) is None:
                return False  # If no worker has loaded the class, its own worker does.
        if access not in self._audiences:
            check(access, self.classes.state(class_id))
        return True

    def enter(self, viewer: Viewer, access: Access) -> None:
        """Add a viewer. The current state follows shortly."""
        self._audiences.setdefault(access, _Audience(self.clock())).viewers[viewer.sid] = viewer
        viewer.is_relayed = True

    def leave(self, viewer: Viewer, access: Access) -> None:
        if viewer.is_relayed:
            viewer.is_relayed = False
            audience = self._audiences[access]
            del audience.viewers[viewer.sid]
            audience.current.discard(viewer.sid)
            if not audience.viewers:
                del self._audiences[access]

    def answer(self, viewer: Viewer, access: Access, request: Join | Resync) -> Joined:
        """Answer a request for the class cluster. Its current state follows shortly.

        Raises:
            Refused: not_your_room.
        """
        audience = self._audiences[access]
        if isinstance(request, Join) and request.room != audience.stage:
            raise Refused("not_your_room")
        audience.current.discard(viewer.sid)
        row = self.classes.rooms.row(audience.stage)
        scenario = setup_of(row).scenario
        return Joined(row.id, scenario.name, scenario.title, row.seed, audience.stage_notes)

    def update(self, update: RelayUpdate) -> None:
        """Pass an update on to the viewers."""
        audience = self._audiences.get(update.access)
        if audience is None:
            return
        if update.number != audience.number + 1:
            # An update got lost, so everyone needs the current state again.
            audience.current.clear()
        audience.number = update.number
        audience.updated_s = self.clock()
        if update.is_state:
            viewers = audience.waiting
            audience.current.update(viewer.sid for viewer in viewers)
        else:
            viewers = [viewer for sid, viewer in audience.viewers.items() if sid in audience.current]
        for event, value in update.events:
            if event == "class":
                audience.stage = msgspec.json.decode(value)["stage"]
                audience.stage_notes = update.stage_notes
            message = EncodedEvent(event, value)
            for viewer in viewers:
                message.send(viewer)
        too_slow = [viewer.sid for viewer in viewers if viewer.waiting > BACKLOG_BYTES]
        audience.current.difference_update(too_slow)

    def refuse(self, refusal: RelayRefusal) -> None:
        if (audience := self._audiences.get(refusal.access)) is not None:
            for sid in list(audience.viewers):
                self.classes.on_access_ended(sid, refusal.access, Refused(refusal.code, "token"))

    def tick(self) -> None:
        """Request updates. If a class's worker is silent, send the viewers there."""
        now_s = self.clock()
        for access, audience in list(self._audiences.items()):
            if now_s - audience.updated_s > SILENT_S:
                viewers = dict(audience.viewers)
                for viewer in viewers.values():
                    self.leave(viewer, access)
                self.classes.on_lost(list(viewers))
                continue
            needs_state = bool(audience.waiting)
            interval_s = REQUEST_STATE_EVERY_S if needs_state else REQUEST_EVERY_S
            if now_s - audience.requested_s >= interval_s:
                audience.requested_s = now_s
                self.channel.send(RelayRequest(access, needs_state))


class _Subscription(Struct):
    """The remote viewers with the same access to a class of this worker.

    Attributes:
        sid: Their name among the class's connections.
        room: The class cluster that they watch.
        number: The number of the latest update.
        until_s: When to drop them, unless their worker sends another request.
        needs_state: Whether some of them need the current state.
    """

    access: Access
    sid: str
    room: str | None = None
    number: int = 0
    until_s: float = 0.0
    needs_state: bool = True


class Relay:
    """The connection to other workers: it sends this worker's classes to viewers there, and has the ``receiver``."""

    def __init__(self, channel: Channel, classes: Classes) -> None:
        self._channel = channel
        self._classes = classes
        self._rooms = classes.rooms
        self._clock = classes.rooms.clock
        self._subscriptions: dict[Access, _Subscription] = {}
        self.receiver = Receiver(channel, classes, self._clock)

    def receive_forever(self) -> None:
        next_tick_s = 0.0
        for message in self._channel.receive(TICK_S):
            try:
                match message:
                    case RelayRequest():
                        self._answer(message)
                    case RelayUpdate():
                        self.receiver.update(message)
                    case RelayRefusal():
                        self.receiver.refuse(message)
                if self._clock() >= next_tick_s:
                    next_tick_s = self._clock() + TICK_S
                    self._tick()
                    self.receiver.tick()
            except Refused:
                pass  # The other side asks again.
            except Exception:
                # A failure in one class must not affect the others.
                _log.exception("cannot send updates to remote viewers")

    # The rooms and classes call these while they hold the lock.

    def publish(self, frame: Frame) -> None:
        """Send a frame to the remote viewers of its room."""
        for subscription in self._subscriptions.values():
            if subscription.room == frame.room:
                self._send(subscription, [("frame", frame)])

    def emit(self, event: str, value: Struct, to: str) -> None:
        """Send an event of a class to its remote viewers."""
        for subscription in self._subscriptions.values():
            if to in (subscription.sid, everyone(subscription.access.class_id)):
                self._send(subscription, [(event, value)])

    def end_access(self, sid: str, access: Access, refused: Refused) -> None:
        """Disconnect someone whose access was revoked, if they're at another worker."""
        subscription = self._subscriptions.get(access)
        if subscription is not None and subscription.sid == sid:
            self._drop(access)
            self._channel.send(RelayRefusal(access, refused.code))

    def _send(self, subscription: _Subscription, events: list[tuple[str, Struct]], *, is_state: bool = False) -> None:
        subscription.number += 1
        encoded = [(event, Raw(msgspec.json.encode(value))) for event, value in events]
        class_view = dict(events).get("class")
        stage_notes = self._rooms.notes(class_view.stage) if isinstance(class_view, ClassView) else []
        self._channel.send(RelayUpdate(subscription.access, subscription.number, encoded, is_state, stage_notes))

    def _drop(self, access: Access) -> None:
        if (subscription := self._subscriptions.pop(access, None)) is not None:
            self._classes.depart(access, subscription.sid)
            if subscription.room is not None:
                self._rooms.leave(subscription.room)

    def _answer(self, request: RelayRequest) -> None:
        """Send updates from now on, unless another worker has the class. Raises Refused."""
        access = request.access
        with self._rooms.lock:
            if access.class_id not in self._classes.loaded:
                return
            try:
                check(access, self._classes.state(access.class_id))
            except Refused as refused:
                self._channel.send(RelayRefusal(access, refused.code))
                return
            subscription = self._subscriptions.get(access)
            if subscription is None:
                sid = f"remote:{access.class_id}:{access.token_id}"
                subscription = self._subscriptions[access] = _Subscription(access, sid)
                self._classes.arrive(access, sid)
            subscription.until_s = self._clock() + STAYS_S
            subscription.needs_state |= request.needs_state
            self._send(subscription, [])

    def _tick(self) -> None:
        """Drop remote viewers whose worker went silent, and show the others the current class cluster."""
        for access, subscription in list(self._subscriptions.items()):
            with self._rooms.lock:
                if access.class_id not in self._classes.loaded or subscription.until_s < self._clock():
                    self._drop(access)
                    continue
            with suppress(Refused):  # For example, the store is unavailable. Try again next time.
                self._watch(subscription)

    def _watch(self, subscription: _Subscription) -> None:
        """Watch the class cluster for remote viewers. Call this without the lock, because it may load the room."""

        def enter(frame: Frame) -> None:
            if self._subscriptions.get(subscription.access) is not subscription:
                raise Refused("not_in_a_room")
            subscription.room = frame.room
            subscription.needs_state = False
            self._send(subscription, [*classroom.overview(subscription.access), ("frame", frame)], is_state=True)

        classroom = self._classes.read(subscription.access.class_id)
        stage = classroom.state.stage
        previous_room = subscription.room
        if previous_room != stage or not self._rooms.is_loaded(stage):
            self._rooms.join(stage, enter)
            if previous_room is not None and previous_room != stage:
                self._rooms.leave(previous_room)
        elif subscription.needs_state:
            self._rooms.resync(stage, enter)
