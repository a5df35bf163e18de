"""Metrics for Prometheus. Labels only contain codes from the source, so their number is limited."""

import logging
import time
from collections.abc import Callable
from functools import wraps
from typing import Any, ParamSpec, TypeVar, cast

from prometheus_client import (
    CollectorRegistry,
    Counter,
    Gauge,
    GCCollector,
    Histogram,
    ProcessCollector,
    disable_created_metrics,
)

from webapp.server import logs
from webapp.server.errors import HTTP_STATUS
from webapp.server.logs import Throttled
from webapp.store.log_store import StoreFailed

_log = logging.getLogger(__name__)

# Skip the creation time of each metric, which would double the output.
disable_created_metrics()

PREFIX = "quorumscope_"

# Refusals because of a limit that visitors share.
LIMITS = frozenset({"busy", "disk_low"} | {code for code, status in HTTP_STATUS.items() if status == 429})

# Refusals that are also logged, because a limit may be too low or a proxy configured incorrectly.
LOGGED = LIMITS | {"cross_site", "other_host"}

_LATE_S = (0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5)
_APPEND_S = (0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0)


class Metrics:
    """All metrics. Updating one takes a microsecond or two. ``Site`` sets where the gauges get their values."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        self.connections = self._gauge("connections", "Open Socket.IO connections.")
        self.viewers = self._gauge("viewers", "Connections that watch a room.")
        self.viewers_behind = self._gauge("viewers_behind", "Viewers that get no new frames until they catch up.")
        self.rooms_awake = self._gauge("rooms_awake", "Rooms in memory.")
        self.classes_awake = self._gauge("classes_awake", "Classes in memory.")
        self.jobs_waiting = self._gauge("jobs_waiting", "Requests waiting for a child process.")
        self.disk_free = self._gauge("disk_free_bytes", "Free space on the disk of the SQLite database.")
        ProcessCollector(registry=self.registry)
        GCCollector(registry=self.registry)
        self._frames = self._counter("frames_sent", "Frames sent, counted once per viewer.")
        self._straight = self._counter("frames_straight", "Frames written directly to a socket.")
        self._bytes = self._counter("frame_bytes_sent", "Bytes of all frames sent.")
        self._behind = self._counter("fell_behind", "How often a viewer fell too far behind.")
        self.tick_late = self._histogram("tick_late_seconds", "How late the rooms' clock ticks.", _LATE_S)
        self.accepted = self._counter("requests_accepted", "Accepted Socket.IO requests.")
        self._refused = self._counter("requests_refused", "Refused requests, by error code.", "code")
        self._limited = self._counter("limits_hit", "Requests over a limit, by error code.", "code")
        self.append = self._histogram(
            "store_append_seconds", "How long it took to append an entry to a log.", _APPEND_S
        )
        self.store_failures = self._counter("store_failures", "Failed database operations.")
        self._refusal_log = Throttled(_log, "refused")

    def _gauge(self, name: str, meaning: str) -> Gauge:
        return Gauge(PREFIX + name, meaning, registry=self.registry)

    def _counter(self, name: str, meaning: str, *labels: str) -> Counter:
        return Counter(PREFIX + name, meaning, labels, registry=self.registry)

    def _histogram(self, name: str, meaning: str, buckets: tuple[float, ...]) -> Histogram:
        return Histogram(PREFIX + name, meaning, buckets=buckets, registry=self.registry)

    def sent(self, size: int, straight: int, queued: int) -> None:
        """Count a frame that was sent to several viewers.

        Args:
            size: The frame's length in bytes.
            straight: How many viewers got it directly on their socket.
            queued: How many viewers got it through their queue.
        """
        self._frames.inc(straight + queued)
        self._straight.inc(straight)
        self._bytes.inc(size * (straight + queued))

    def fell_behind(self) -> None:
        self._behind.inc()

    def refused(self, code: str) -> None:
        self._refused.labels(code).inc()
        if code in LIMITS:
            self._limited.labels(code).inc()
        if code in LOGGED:
            self._refusal_log.count(code)


P = ParamSpec("P")
T = TypeVar("T")

# The methods that run for each command, and for each event of a class.
APPENDS = ("append", "append_to_class")


class StoreMonitor:
    """The monitor of a database. All stores that use the database share it."""

    def __init__(self, metrics: Metrics, clock: Callable[[], float] = time.monotonic) -> None:
        self._metrics = metrics
        self._clock = clock
        self._failed_s: float | None = None

    def over(self, store: T) -> T:
        """Return the store with monitoring."""
        return cast(T, _Monitored(store, self._monitored))

    def _monitored(self, method: Callable[P, T]) -> Callable[P, T]:
        @wraps(method)
        def call(*args: P.args, **options: P.kwargs) -> T:
            began_s = self._clock()
            try:
                answer = method(*args, **options)
            except StoreFailed as failed:
                self._metrics.store_failures.inc()
                if self._failed_s is None:
                    self._failed_s = self._clock()
                    logs.emit(_log, "store_failed", logging.ERROR, reason=str(failed))
                raise
            if method.__name__ in APPENDS:
                self._metrics.append.observe(self._clock() - began_s)
            if self._failed_s is not None:
                logs.emit(_log, "store_recovered", after_s=round(self._clock() - self._failed_s, 1))
                self._failed_s = None
            return answer

        return call


class _Monitored:
    def __init__(self, store: object, monitored: Callable[[Callable[..., Any]], Callable[..., Any]]) -> None:
        self._store = store
        self._monitored = monitored

    def __getattr__(self, name: str) -> Any:
        found = getattr(self._store, name)
        if not callable(found):
            return found
        # Next time, Python finds the attribute without calling ``__getattr__``.
        method = self.__dict__[name] = self._monitored(found)
        return method
