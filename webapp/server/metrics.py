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
from webapp.server.errors import http_status
from webapp.server.logs import Throttled
from webapp.store.log_store import StoreFailed

_log = logging.getLogger(__name__)

# Skip the creation time of each metric, which would double the output.
disable_created_metrics()

PREFIX = "quorumscope_"

# Refusals because of a limit that visitors share, in addition to those with the status 429.
LIMITS = frozenset({"busy", "disk_low"})

# These are logged, as those for limits are: a limit may be too low, or a proxy configured incorrectly.
LOGGED = frozenset({"cross_site", "other_host"})

_APPEND_S = (0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0)


class Metrics:
    """The metrics of a site. Each part creates its own here. Updating one takes a microsecond or two."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        ProcessCollector(registry=self.registry)
        GCCollector(registry=self.registry)
        self._refused = self.counter("requests_refused", "Refused requests, by error code.", "code")
        self._limited = self.counter("limits_hit", "Requests over a limit, by error code.", "code")
        self._refusal_log = Throttled(_log, "refused")

    def gauge(self, name: str, meaning: str, measure: Callable[[], float]) -> None:
        Gauge(PREFIX + name, meaning, registry=self.registry).set_function(measure)

    def counter(self, name: str, meaning: str, *labels: str) -> Counter:
        return Counter(PREFIX + name, meaning, labels, registry=self.registry)

    def histogram(self, name: str, meaning: str, buckets: tuple[float, ...]) -> Histogram:
        return Histogram(PREFIX + name, meaning, buckets=buckets, registry=self.registry)

    def refused(self, code: str) -> None:
        self._refused.labels(code).inc()
        if is_limit(code):
            self._limited.labels(code).inc()
        if is_limit(code) or code in LOGGED:
            self._refusal_log.count(code)


def is_limit(code: str) -> bool:
    return code in LIMITS or http_status(code) == 429


P = ParamSpec("P")
T = TypeVar("T")

# The methods that run for each command, and for each event of a class.
APPENDS = ("append", "append_to_class")


class StoreMonitor:
    """The monitor of a database. All stores that use the database share it."""

    def __init__(self, metrics: Metrics) -> None:
        self._append = metrics.histogram(
            "store_append_seconds", "How long it took to append an entry to a log.", _APPEND_S
        )
        self._failures = metrics.counter("store_failures", "Failed database operations.")
        self._failed_s: float | None = None

    def over(self, store: T) -> T:
        """Return the store with monitoring."""
        return cast(T, _Monitored(store, self._monitored))

    def _monitored(self, method: Callable[P, T]) -> Callable[P, T]:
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
