"""Decide when Python collects garbage.

A full collection visits every object of every room and class, and nothing can interrupt it. On a busy server, that
takes half a second, and usually finds nothing, because rooms and requests break their own cycles. Python would start
one whenever there are many new objects. We only start one if the process has grown more than the memory that's
counted for visitors.
"""

import gc
import math
from collections.abc import Callable
from contextlib import suppress

import psutil

from webapp import system

# Python looks at the newest objects after this many more, and at the somewhat older ones after this many such looks.
# By default, it does the first more often than necessary here. Much higher values would cause long pauses.
_YOUNG_AFTER = 5_000
_MIDDLE_AFTER = 3
_NEVER = 2**31 - 1

# How much the process may grow. Caches and replays aren't counted exactly.
UNEXPLAINED_BYTES_MAX = 30_000_000
AFTER_CONNECTIONS_BYTES_MAX = 15_000_000
# Only collect if the process is too large in this many checks in a row. Temporary data, such as a large frame, is
# freed sooner, but garbage stays.
CHECKS_IN_A_ROW = 12
CHECK_EVERY_S = 0.25


class Collector:
    """The full collections of this process. It makes none until ``start``.

    Args:
        counted_bytes: Returns the memory that's counted for visitors.
    """

    def __init__(self, counted_bytes: Callable[[], int]) -> None:
        self._counted_bytes = counted_bytes
        self._process = psutil.Process()
        # A process doesn't shrink right away when the count does.
        self._counted_peak = 0
        # What the process needs besides the counted memory: the most that was left after any full collection.
        self._own_bytes = math.inf
        self._checks_too_large = 0

    def start(self) -> None:
        """Take over from Python. Everything that exists now stays in memory, so it's never visited again."""
        gc.collect()
        gc.freeze()
        gc.set_threshold(_YOUNG_AFTER, _MIDDLE_AFTER, _NEVER)
        gc.enable()
        # Return the heap's free gaps before measuring. Otherwise, garbage could fill them without growing the process.
        system.trim_heap()
        self._own_bytes = self._uncounted_bytes()

    def collect_if_grown(self) -> None:
        """Check the process's size, and collect if it has been too large for a while."""
        self._checks_too_large = self._checks_too_large + 1 if self._has_grown_by(UNEXPLAINED_BYTES_MAX) else 0
        if self._checks_too_large >= CHECKS_IN_A_ROW:
            self._collect_all()

    def collect_after_connections(self) -> None:
        """Collect now if many connections or large bodies have ended, and their memory hasn't come back."""
        if self._has_grown_by(AFTER_CONNECTIONS_BYTES_MAX):
            # Most of their objects are new, so a quick collection of the young generations may be enough.
            gc.collect(1)
        if self._has_grown_by(AFTER_CONNECTIONS_BYTES_MAX):
            self._collect_all()

    def _has_grown_by(self, size: int) -> bool:
        self._counted_peak = max(self._counted_peak, self._counted_bytes())
        if self._growth_bytes() > size:
            # It may only be gaps in the heap, and those are much quicker to give back.
            system.trim_heap()
        return self._growth_bytes() > size

    def _collect_all(self) -> None:
        gc.collect()
        system.trim_heap()
        self._own_bytes = max(self._own_bytes, self._uncounted_bytes())

    def check_forever(self, sleep: Callable[[float], object]) -> None:
        while True:
            sleep(CHECK_EVERY_S)
            # Measuring opens a file, which fails while connections use all file descriptors.
            with suppress(OSError):
                self.collect_if_grown()

    def _growth_bytes(self) -> float:
        return self._uncounted_bytes() - self._own_bytes

    def _uncounted_bytes(self) -> int:
        return self._process.memory_info().rss - self._counted_peak
