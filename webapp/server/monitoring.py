"""Health checks, the diagnosis for `quorumscope doctor`, and metrics for Prometheus.

Labels only contain codes from the source, so their number is limited.
"""

import logging
import time
from collections.abc import Callable
from functools import wraps
from typing import Any, Literal, TypeAlias, cast

import prometheus_client as prometheus
from itsdangerous import TimestampSigner
from msgspec import Struct

from webapp.server import logs
from webapp.server.logs import Throttled
from webapp.server.requests import http_status
from webapp.store.log_store import DiskFull, StoreFailed

Fault: TypeAlias = Literal["stopping", "not_ticking", "store_failed", "disk_full"]

# Rooms update 30 times a second. After this time without an update, viewers notice that nothing moves.
TICK_S_MAX = 2.0

# How often to check the store, at most.
CHECK_STORE_EVERY_S = 1.0

# The doctor's requests are valid for this long. The clocks of two computers may differ a little.
VALID_S = 300

# The site's secret that signs these requests. It also signs access tokens.
SECRET = "class tokens"

PREFIX = "quorumscope_"

# Refusals because of a limit that visitors share, in addition to those with the status 429.
LIMITS = frozenset({"busy", "disk_low", "memory_full"})

# These are logged, as those for limits are: a limit may be too low, or a proxy configured incorrectly.
LOGGED = frozenset({"cross_site", "other_host", "unknown_host"})

_APPEND_S = (0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0)


# The methods that run for each command, and for each event of a class.
APPENDS = ("append", "append_to_class")

_log = logging.getLogger(__name__)


class Health:
    """The server's health.

    Args:
        check_store: Tries to write to the store. Raises StoreFailed.
        clock: Returns the time in seconds.
    """

    def __init__(self, check_store: Callable[[], None], clock: Callable[[], float]) -> None:
        self.stopping = False
        self.check_store = check_store
        self._clock = clock
        self._ticked_s = clock()
        self._checked_s = -CHECK_STORE_EVERY_S
        self._store_faults: list[Fault] = []

    def ticked(self) -> None:
        """Note that all rooms have been updated."""
        self._ticked_s = self._clock()

    def faults(self) -> list[Fault]:
        """Return the reasons why this server shouldn't get new visitors. If there are none, it's ready."""
        now_s = self._clock()
        if now_s - self._checked_s >= CHECK_STORE_EVERY_S:
            # Set this before the check, so that other requests don't start another one while the store is slow.
            self._checked_s = now_s
            try:
                self.check_store()
                self._store_faults = []
            except StoreFailed as failed:
                self._store_faults = ["disk_full" if isinstance(failed, DiskFull) else "store_failed"]

        faults: list[Fault] = []
        if self.stopping:
            faults.append("stopping")
        if now_s - self._ticked_s > TICK_S_MAX:
            faults.append("not_ticking")
        return faults + self._store_faults


class Diagnosis(Struct):
    """What the server knows.

    Attributes:
        host: The request's Host header.
        forwarded_for: The addresses in its X-Forwarded-For header, one for each proxy.
        open_files: How many files the server can open.
        settings: The settings that differ from their defaults, without secrets.
        is_disk_low: Whether only the disk's reserve is left.
        needs_restart: Whether its files have been replaced. Versions before 4.0 don't say.
        refused: How many seconds ago each limit has last refused someone, by error code.
    """

    version: str
    host: str
    forwarded_for: list[str]
    open_files: int
    settings: dict[str, str]
    is_disk_low: bool = False
    needs_restart: bool = False
    refused: dict[str, int] = {}


def doctor_signer(secret: bytes) -> TimestampSigner:
    """Return the signer of the doctor's requests, so that others get no answer."""
    return TimestampSigner(secret, salt="doctor")


# Skip the creation time of each metric, which would double the output.
prometheus.disable_created_metrics()


class Metrics:
    """The metrics of a site. Each part creates its own here. Updating one takes a microsecond or two."""

    def __init__(self) -> None:
        self.registry = prometheus.CollectorRegistry()
        prometheus.ProcessCollector(registry=self.registry)
        prometheus.GCCollector(registry=self.registry)
        self._refused = self.counter("requests_refused", "Refused requests, by error code.", "code")
        self._limited = self.counter("limits_hit", "Requests over a limit, by error code.", "code")
        self._refusal_log = Throttled(_log, "refused")
        self._limited_s: dict[str, float] = {}

    def gauge(self, name: str, meaning: str, measure: Callable[[], float]) -> None:
        prometheus.Gauge(PREFIX + name, meaning, registry=self.registry).set_function(measure)

    def counter(self, name: str, meaning: str, *labels: str) -> prometheus.Counter:
        return prometheus.Counter(PREFIX + name, meaning, labels, registry=self.registry)

    def histogram(self, name: str, meaning: str, buckets: tuple[float, ...]) -> prometheus.Histogram:
        return prometheus.Histogram(PREFIX + name, meaning, buckets=buckets, registry=self.registry)

    def refused(self, code: str) -> None:
        self._refused.labels(code).inc()
        if is_limit(code):
            self._limited.labels(code).inc()
            self._limited_s[code] = time.monotonic()
        if is_limit(code) or code in LOGGED:
            self._refusal_log.count(code)

    def limits_hit(self) -> dict[str, int]:
        """Return how many seconds ago each limit has last refused someone."""
        return {code: int(time.monotonic() - at_s) for code, at_s in self._limited_s.items()}


def is_limit(code: str) -> bool:
    return code in LIMITS or http_status(code) == 429


class StoreMonitor:
    """A decorator that monitors the methods of stores. All stores that use the same database share it."""

    def __init__(self, metrics: Metrics) -> None:
        self._append = metrics.histogram(
            "store_append_seconds", "How long it took to append an entry to a log.", _APPEND_S
        )
        self._failures = metrics.counter("store_failures", "Failed database operations.")
        self._failed_s: float | None = None

    def __call__[**P, T](self, method: Callable[P, T]) -> Callable[P, T]:
        @wraps(method)
        def call(*args: P.args, **options: P.kwargs) -> T:
            began_s = time.monotonic()
            try:
                answer = method(*args, **options)
            except StoreFailed as failed:
                self._failures.inc()
                if self._failed_s is None:
                    self._failed_s = time.monotonic()
                    logs.emit(_log, "store_failed", logging.ERROR, reason=str(failed))
                raise
            if method.__name__ in APPENDS:
                self._append.observe(time.monotonic() - began_s)
            if self._failed_s is not None:
                logs.emit(_log, "store_recovered", after_s=round(time.monotonic() - self._failed_s, 1))
                self._failed_s = None
            return answer

        return call


def decorated[T](store: T, decorator: Callable[[Any], Any]) -> T:
    """Return a proxy for a store that applies a decorator to each of its methods."""

    class Proxy:
        def __getattr__(self, name: str) -> Any:
            attribute = getattr(store, name)
            if callable(attribute):
                # Next time, Python finds the attribute without calling ``__getattr__``.
                attribute = self.__dict__[name] = decorator(attribute)
            return attribute

    return cast(T, Proxy())
