"""Measure the processor time of the server's own process, charge it, and report stalls.

Green threads only take turns when one of them yields. A *stretch* is the time from one such switch to the next, and a
*stall* is a stretch that's long enough for people to notice.
"""

import gc
import logging
import math
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

import greenlet

from webapp import system
from webapp.server import logs
from webapp.server.limits.usage import SERVER, Sender, Usage
from webapp.server.monitoring import Metrics

STALL_S = 0.1
EXACT_EVERY_S = 0.002

# The sender who pays for the current task, and what the task does.
_UNASSIGNED = SERVER, "server"
_charge: ContextVar[tuple[Sender, str]] = ContextVar("charge", default=_UNASSIGNED)

_log = logging.getLogger(__name__)


class ProcessorClock:
    """This thread's processor time in seconds. It's never more than ``EXACT_EVERY_S`` ahead, and never goes back.

    Reading it exactly is a system call, which is too slow for every switch between tasks. So between two exact
    readings, it adds the wall clock's time. If the process is idle then, one task is charged too much, and the next one
    too little. That doesn't matter, because the order only counts on a busy server, which isn't idle.
    """

    def __init__(self) -> None:
        self._wall_s = -math.inf
        self._exact_s = self._latest_s = 0.0

    def __call__(self) -> float:
        since_s = time.perf_counter() - self._wall_s
        if since_s > EXACT_EVERY_S:
            self._exact_s = system.work_time()
            self._wall_s = time.perf_counter()
            since_s = 0.0
        self._latest_s = max(self._latest_s, self._exact_s + since_s)
        return self._latest_s


class Meter:
    """The meter of this thread. It measures nothing until ``start``.

    Args:
        clock: Returns the thread's processor time in seconds.

    Attributes:
        longest_s: The longest stretch so far.
    """

    def __init__(self, usage: Usage, metrics: Metrics, clock: Callable[[], float] | None = None) -> None:
        self._usage = usage
        self._clock = clock or ProcessorClock()
        self._stalls = metrics.counter("stalls", "Times that work has kept all others waiting, by cause.", "cause")
        metrics.gauge(
            "longest_stretch_seconds", "The longest that work has kept others waiting.", lambda: self.longest_s
        )
        self.longest_s = 0.0
        self._is_running = False
        self._current = _charge.get()
        self._stretch_began_s = self._charged_s = self._collection_began_s = 0.0
        self._collecting_s = 0.0
        # A stretch has a part for each payer and cause. This is the longest one so far: its seconds, and its cause.
        self._longest_part = 0.0, ""
        self._unreported: deque[tuple[str, float, float]] = deque()

    def start(self) -> None:
        self._is_running = True
        self._stretch_began_s = self._charged_s = self._clock()
        greenlet.settrace(self._end_stretch)
        gc.callbacks.append(self._time_collection)

    @property
    def payer(self) -> Sender:
        """The sender who pays for the current task."""
        sender, _ = _charge.get()
        return sender

    @property
    def has_payer(self) -> bool:
        """Whether the current task has named its payer."""
        return _charge.get() is not _UNASSIGNED

    def stretch_s(self) -> float:
        """Return how long the current stretch has lasted."""
        return self._clock() - self._stretch_began_s if self._is_running else 0.0

    def work_for(self, sender: Sender, cause: str) -> None:
        """Charge this task's time to a sender from now on. ``cause`` is for the log, so it must be from a fixed set."""
        _charge.set((sender, cause))
        if self._is_running:
            self._end_part()

    @contextmanager
    def working_for(self, sender: Sender, cause: str) -> Iterator[None]:
        """Like ``work_for``, but only inside the ``with`` block."""
        before = _charge.get()
        self.work_for(sender, cause)
        try:
            yield
        finally:
            self.work_for(*before)

    def _end_part(self) -> None:
        """Charge the time up to now, and note who pays next."""
        now_s = self._clock()
        seconds = now_s - self._charged_s
        sender, cause = self._current
        if sender is not SERVER:
            self._usage.charge(sender, seconds)
        if seconds > self._longest_part[0]:
            self._longest_part = seconds, cause
        self._charged_s = now_s
        self._current = _charge.get()

    def _end_stretch(self, _event: str, _tasks: object) -> None:
        """Handle a switch. greenlet calls this in the task that runs next."""
        self._end_part()
        seconds = self._charged_s - self._stretch_began_s
        _, cause = self._longest_part
        collecting_s = self._collecting_s
        self._stretch_began_s = self._charged_s
        self._longest_part = 0.0, ""
        self._collecting_s = 0.0
        self.longest_s = max(self.longest_s, seconds)
        if seconds > STALL_S:
            # Logging takes a lock, and no task may wait in the middle of a switch.
            self._unreported.append((cause, seconds, collecting_s))

    def report(self) -> None:
        """Log and count the stalls since the last call."""
        while self._unreported:
            cause, seconds, collecting_s = self._unreported.popleft()
            self._stalls.labels(cause).inc()
            times = {"seconds": round(seconds, 3), "garbage_collection_s": round(collecting_s, 3)}
            logs.emit(_log, "stalled", logging.WARNING, cause=cause, **times)

    def _time_collection(self, phase: str, _info: object) -> None:
        if phase == "start":
            self._collection_began_s = self._clock()
        else:
            self._collecting_s += self._clock() - self._collection_began_s
