"""A running site: the server's own parts, those that the features add, and access to them during a request."""

import logging
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any

from flask import Flask, current_app, request
from msgspec import Struct

from engine.model.outcomes import Refused
from webapp import system
from webapp.server import CONNECTION
from webapp.server.disk import Disk
from webapp.server.endpoints import Parts, parse_json, parse_query
from webapp.server.jobs.pool import JobLimits, Pool
from webapp.server.limits.garbage import Collector
from webapp.server.limits.interrupts import Interrupts
from webapp.server.limits.rates import Limits
from webapp.server.limits.retention import Retention
from webapp.server.limits.scheduling import HALF_LIFE_S, WAITING_MAX, FairLock, LongWork
from webapp.server.limits.storage import StorageLimits
from webapp.server.limits.usage import SERVER, Usage
from webapp.server.memory import Memory
from webapp.server.monitoring import SECRET, Health, Metrics, StoreMonitor, decorated, doctor_signer
from webapp.server.policy import Policy
from webapp.server.transport.backend import offload_of
from webapp.server.transport.codec import PACKET_BYTES_MAX
from webapp.server.transport.sockets import Connection, Sockets
from webapp.settings import ServerSettings
from webapp.store.opening import open_upgraded
from webapp.store.platform_store import PlatformStore
from webapp.store.sql_store import SqlClassStore, SqlLogStore

TICK_S = 0.03
# The minimum pause between two ticks, so that other tasks can run even if the ticks are late.
REST_S = 0.01
_LATE_S = (0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5)

# How long to wait before starting the child processes. If one is needed earlier, it starts then.
WARM_AFTER_S = 30.0


_log = logging.getLogger(__name__)


class PageTexts(Struct, frozen=True):
    """A page's texts: a script with those it needs ``first``, and JSON for the parts it loads ``later``, if any."""

    version: str
    first: bytes
    later: bytes | None


class Site(Parts):
    """The parts of a site. Features ``add`` their own, and extend these attributes.

    Args:
        policy: Creates the site's policy, before there are any parts.
        connection: The type of the sockets' connections.
        page_version: Returns the version that a page needs in order to connect.

    Attributes:
        ticks: Called about 30 times a second.
        tasks: Each runs in the background, from ``start`` on.
        closing: What ``close`` does, in reverse order.
        boot: The data that the scripts of every page get.
        picked_texts: The prefixes of the codes of sentences that the server picks. A page gets these texts if its
            script spells out a code that starts with their key.
        texts: The pages' texts by the codes that they spell out and by language, once they're encoded.
        reserved_pool: For the jobs of classes, with ``quick_result``. Never let a stranger's request use it.
        public_pages: The paths that search engines may list, without the first slash. All other pages are ``noindex``.
        unlinked_pages: The paths that a static site needs although no page links to them, without the first slash.
    """

    def __init__[C: Connection](
        self,
        app: Flask,
        policy: Callable[[Site], Policy[C]],
        connection: type[C],
        settings: ServerSettings,
        async_mode: str,
        page_version: Callable[[], str],
    ) -> None:
        """Create the server's parts, but don't start the background tasks yet. Raises StoreFailed."""
        super().__init__()
        self.app = app
        self.settings = settings
        self.policy: Policy[Any] = policy(self)
        self.metrics = Metrics()
        self.store = SqlLogStore(open_upgraded(settings))
        usage = Usage(HALF_LIFE_S)
        # Only one thread at a time may use the database.
        self.lock = FairLock(usage)
        self._store_monitor = StoreMonitor(self.metrics)
        self.disk = Disk(self.store.database, offload_of(async_mode), self.lock, self._store_monitor)
        self.secret = SqlClassStore(self.store).secret
        self.limits = Limits(settings)
        self.collector = Collector(lambda: self.memory.held)
        self.memory = Memory(settings.memory_mb, system.trim_heap, self.collector.collect_after_connections)
        self.metrics.gauge("memory_reserved_bytes", "Memory that's counted for visitors.", lambda: self.memory.held)
        self.sockets = Sockets(
            app,
            async_mode,
            self.policy,
            connection,
            self.limits,
            usage,
            self.metrics,
            settings.worker,
            page_version,
            self.disk,
        )
        self.socketio = self.sockets.socketio
        self.processor = self.sockets.processor
        self.long_work = LongWork(usage, self.processor.time_slice, memory=self.memory)
        self.interrupts = Interrupts(self.lock, self.processor.meter.stretch_s, self._wait_in_interruption)
        self._ticking_task: int | None = None
        self.pool = Pool()
        # With a lower priority, these jobs would take ten times as long whenever they share a core with long work.
        self.reserved_pool = Pool(children=1, waiting_max=WAITING_MAX, limits=JobLimits(niceness=0))
        self.health = Health(self._check_store, time.monotonic)
        self.doctor = doctor_signer(self.secret(SECRET))
        self.retention = Retention(self.socketio.sleep)
        reserve_bytes = settings.disk_reserve_mb * 1_000_000
        self.storage = StorageLimits(self.store.database, self.limits.count_stored, reserve_bytes)
        pools = self.pool, self.reserved_pool
        self.metrics.gauge(
            "jobs_waiting", "Requests waiting for a child process.", lambda: sum(pool.waiting for pool in pools)
        )
        self.metrics.gauge("disk_free_bytes", "Free space on the disk of the SQLite database.", self.storage.free_bytes)
        self._late = self.metrics.histogram("tick_late_seconds", "How late the rooms' clock ticks.", _LATE_S)

        self.ticks: list[Callable[[], None]] = [self.processor.meter.report]
        self.tasks: list[Callable[[], None]] = [
            self._tick_forever,
            self._warm_pool,
            partial(self.collector.check_forever, self.socketio.sleep),
            self.sockets.beat_forever,
            self.retention.sweep_forever,
            partial(self.disk.sync_forever, self.socketio.sleep),
        ]
        self.closing = ExitStack()
        self.boot: dict[str, Any] = {}
        self.picked_texts: dict[str, list[str]] = {}
        self.texts: dict[tuple[frozenset[str], frozenset[str], str], PageTexts] = {}
        self.public_pages: list[str] = []
        self.unlinked_pages: list[str] = []

    def monitored[T](self, store: T) -> T:
        """Return a store of the site's database with monitoring."""
        return decorated(store, self._store_monitor)

    def has_platforms(self) -> bool:
        """Return True if a learning platform is registered."""
        return PlatformStore in self and bool(self.settings.lti or self[PlatformStore].registrations())

    def _check_store(self) -> None:
        with self.lock:
            self.monitored(self.store).check()

    def start(self) -> None:
        """Start the background tasks."""
        for task in self.tasks:
            self.socketio.start_background_task(task)

    def close(self) -> None:
        """End the child processes, and let the features save what they have in memory."""
        self.pool.close()
        self.reserved_pool.close()
        self.disk.stop()
        self.closing.close()

    def _tick_forever(self) -> None:
        self.processor.meter.work_for(SERVER, "tick")
        due_s = time.monotonic()
        self._ticking_task = threading.get_ident()
        while self._ticking_task == threading.get_ident():
            now_s = time.monotonic()
            self._late.observe(max(0.0, now_s - due_s))
            try:
                for tick in self.ticks:
                    tick()
                self.health.ticked()
            except Exception:
                # Keep going: the next tick may work again.
                _log.exception("cannot update the rooms' clocks")
            # Subtract the tick's duration from the pause.
            due_s = max(now_s + TICK_S, time.monotonic() + REST_S)
            self.socketio.sleep(due_s - time.monotonic())

    def _wait_in_interruption(self) -> None:
        """Yield to other tasks. If a tick is interrupted, a new task takes over, so that other rooms keep running."""
        if self._ticking_task == threading.get_ident():
            self._ticking_task = None
            self.socketio.start_background_task(self._tick_forever)
        # If no one is waiting for a turn yet, new requests still have to be read.
        self.socketio.sleep(0)
        self.processor.wait_for_turn(self.processor.meter.payer)

    def _warm_pool(self) -> None:
        """Start the child processes, but let waiting visitors in first."""
        self.socketio.sleep(WARM_AFTER_S)
        self.pool.warm()


def site() -> Site:
    """Return the site of the current request."""
    return current_app.extensions["site"]


def bearer_token() -> str:
    """Return the request's token (``Authorization: Bearer``), or "" if it has none."""
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    return token if scheme == "Bearer" else ""


def body[A: Struct](form: type[A]) -> A:
    """Parse the request's JSON body. Raises Refused: invalid or memory_full."""
    if request.mimetype != "application/json":
        # Browsers don't let other sites send this type without permission, which prevents cross-site requests.
        raise Refused("invalid", reason="expected application/json")
    if len(request.get_data()) > PACKET_BYTES_MAX:
        raise Refused("invalid", reason=f"expected at most {PACKET_BYTES_MAX:,} bytes")
    if connection := request.environ.get(CONNECTION):
        connection.reserve_for_json(request.get_data())
    return parse_json(request.get_data(), form)


def arguments[A: Struct](form: type[A]) -> A:
    """Parse the URL parameters, except for the language. Raises Refused("invalid") with the invalid one."""
    return parse_query(request.args, form)
