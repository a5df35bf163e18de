"""The parts of a running site, and how they work together. The web pages are separate, in ``webapp.app``."""

import time
from typing import TYPE_CHECKING

from flask_socketio import SocketIO
from msgspec import Struct

from webapp.accounts.accounts import Accounts
from webapp.classroom.classes import Classes
from webapp.classroom.relay import Relay
from webapp.lessons.checking import blocking_problems
from webapp.lessons.experiment import BrokenLesson
from webapp.lessons.lesson import SHIPPED, Library, built_in
from webapp.rooms.frames import Frame
from webapp.rooms.registry import Rooms, RoomTicker, TimeSlice
from webapp.rooms.scenarios import RoomStart
from webapp.server.health import SECRET, Health, doctor_signer
from webapp.server.limits import Limits, network
from webapp.server.long_work import LongWork
from webapp.server.memory import resident_bytes
from webapp.server.metrics import Metrics, StoreMonitor
from webapp.server.pool import Pool
from webapp.server.retention import Retention
from webapp.server.runtime_folder import runtime_folder
from webapp.server.sockets import Sockets
from webapp.server.storage import StorageLimits, writer
from webapp.server.ticker import tick_forever
from webapp.settings import ServerSettings
from webapp.store.account_store import AccountStore
from webapp.store.opening import open_database, snapshot_key
from webapp.store.sql_classes import SqlClassStore
from webapp.store.sql_logs import SqlLogStore

if TYPE_CHECKING:
    # Authlib is large, and most sites don't need it.
    from webapp.accounts.oidc import Provider

# How long to wait before starting the child processes. If one is needed earlier, it starts then.
WARM_AFTER_S = 30.0


class Site:
    """The parts of a site. Each is created after those that it needs."""

    def __init__(self, settings: ServerSettings, socketio: SocketIO) -> None:
        """Create the parts, but don't start the background tasks yet.

        Raises:
            StoreFailed: The database can't be opened.
            BrokenLesson: One of the site's own lessons has errors.
        """
        self.settings = settings
        self.socketio = socketio
        self.metrics = Metrics()
        self.lessons = _lessons(settings)
        self.runtime = runtime_folder(settings)

        # What's stored.
        monitor = StoreMonitor(self.metrics)
        store = SqlLogStore(open_database(settings))

        # What people share: rooms, and classes that have rooms.
        turns = TimeSlice(socketio.sleep, time.monotonic)
        self.long_work = LongWork(turns)
        self.rooms = Rooms(
            monitor.over(store),
            self._publish,
            time.monotonic,
            self.long_work.yield_control,
            turns.yield_now,
            snapshot_key(settings),
        )
        self.rooms.quotas.turn = self.long_work.turn
        self.rooms.quotas.address = lambda: network(writer.get() or "")
        class_store = monitor.over(SqlClassStore(store))
        self.classes = Classes(
            class_store,
            self.rooms,
            lambda slug: self.lessons.get(slug).experiment,
            self._class_opening,
            self._emit,
            time.monotonic,
            _wall_ms,
            settings.sleep_after_s,
        )
        self.accounts: Accounts | None = None
        if settings.accounts != "none":
            self.accounts = Accounts(AccountStore(store.database), settings.sign_up, _wall_ms, self.rooms.lock)
        # Set by ``webapp.app`` if people sign in with OpenID Connect.
        self.provider: Provider | None = None

        # Connections to browsers, and to the viewers at other workers.
        self.limits = Limits(settings)
        self.storage = StorageLimits(store.database, self.limits.stored, settings.disk_reserve_mb * 1_000_000)
        self.sockets = Sockets(
            socketio,
            self.rooms,
            self.classes,
            self.lessons.opening,
            self.limits,
            self.metrics,
            settings.worker,
        )
        self.relay: Relay | None = None
        if settings.redis_url:
            from webapp.classroom.relay_channel import Channel

            channel = Channel(settings.redis_url)
            self.relay = Relay(channel, self.rooms, self.classes, time.monotonic, socketio.start_background_task)
            self.relay.receiver.send_home = self.sockets.send_home
            self.sockets.watching = self.relay.receiver

        # Background tasks.
        self.health = Health(self.rooms.check_store, time.monotonic)
        self.doctor = doctor_signer(class_store.secret(SECRET))
        self.retention = Retention(settings, store, class_store, self.rooms, self.classes, socketio.sleep)
        self.pool = Pool()
        self._set_gauges()

    def _set_gauges(self) -> None:
        sockets = self.sockets
        self.metrics.connections.set_function(lambda: len(sockets.viewers))
        self.metrics.viewers.set_function(lambda: sockets.feeds.watching + sockets.watching.count)
        self.metrics.viewers_behind.set_function(lambda: sockets.feeds.behind)
        self.metrics.rooms_awake.set_function(lambda: len(self.rooms.loaded))
        self.metrics.classes_awake.set_function(lambda: self.classes.loaded)
        self.metrics.jobs_waiting.set_function(lambda: self.pool.waiting)
        self.metrics.disk_free.set_function(lambda: self.storage.free_bytes)

    def _publish(self, frame: Frame) -> None:
        """Send a room's new frame to its viewers."""
        self.sockets.feeds.publish(frame)
        if self.relay is not None:
            self.relay.publish(frame)

    def _class_opening(self, slug: str, step: str, show: bool) -> RoomStart:
        """Return the start of a class's new room, which counts toward the teacher's limit."""
        self.limits.made(writer.get() or "")
        return self.lessons.opening(slug, step, show)

    def _emit(self, event: str, value: Struct, to: str) -> None:
        """Send an event to members of a class."""
        if self.relay is None or not self.relay.emit(event, value, to):
            # All other members are connected to this worker.
            self.socketio.emit(event, value, to=to)

    def start(self) -> None:
        """Start the background tasks."""
        start = self.socketio.start_background_task
        ticks = RoomTicker(self.rooms, self.settings.sleep_after_s, self._is_short_of_memory).tick, self.classes.tick
        start(tick_forever, ticks, self.health.ticked, self.metrics.tick_late.observe, self.socketio.sleep)
        if self.relay is not None:
            start(self.relay.for_ever)
        start(self._warm_pool)
        start(self.retention.for_ever)

    def _is_short_of_memory(self) -> bool:
        return 0 < self.settings.memory_mb * 1_000_000 < resident_bytes()

    def _warm_pool(self) -> None:
        """Start the child processes, but let waiting visitors in first."""
        self.socketio.sleep(WARM_AFTER_S)
        self.pool.warm()

    def close(self) -> None:
        """End the child processes, and save the time of each room's clock."""
        self.pool.close()
        if self.accounts is not None:
            self.accounts.close()
        self.classes.close()
        self.rooms.close()


def _wall_ms() -> int:
    return time.time_ns() // 1_000_000


def _lessons(settings: ServerSettings) -> Library:
    """Load the built-in lessons and the site's own. Raises BrokenLesson."""
    if settings.lessons is None:
        return built_in()
    # This library only checks the lessons, and is discarded along with their runs.
    if problems := [problem for lesson in Library(settings.lessons) for problem in blocking_problems(lesson)]:
        raise BrokenLesson(*problems)
    return Library(SHIPPED, settings.lessons)
