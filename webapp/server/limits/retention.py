"""Delete what no one has used for its retention period. Each feature adds the rules for its own data."""

import logging
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from itertools import batched

from msgspec import Struct

from engine.model.outcomes import Refused

SWEEP_EVERY_S = 3_600.0

# Everyone has to wait while a batch is deleted, so batches are small, with pauses between them.
BETWEEN_S = 0.05

DAY_MS = 24 * 3_600 * 1_000

_log = logging.getLogger(__name__)


def wall_ms() -> int:
    """Return the time of day in ms since 1970."""
    return time.time_ns() // 1_000_000


class RetentionRule(Struct, frozen=True):
    """When and how to delete one kind of data.

    Attributes:
        name: The plural for the log.
        days: How long unused items stay. 0 means forever.
        unused: Returns the IDs of the items that were last used before a time, in ms since 1970.
        delete: Gets that time and a batch. Deletes the items that are still unused, and returns their number.
        lock: Guards both functions.
    """

    name: str
    days: int
    unused: Callable[[int], list[str]]
    delete: Callable[[int, list[str]], int]
    batch_size: int
    lock: AbstractContextManager[object]


class Retention:
    """The regular cleanup of expired data. ``sleep`` waits for a number of seconds, and lets other tasks run."""

    def __init__(self, sleep: Callable[[float], object], clock_ms: Callable[[], int] = wall_ms) -> None:
        self.rules: list[RetentionRule] = []
        self._sleep = sleep
        self._clock_ms = clock_ms

    def sweep_forever(self) -> None:
        """Clean up every hour."""
        while True:
            try:
                # Log only the counts: anyone who has a room's ID can open it.
                if deleted := ", ".join(f"{count} {name}" for name, count in self.sweep().items()):
                    _log.info("deleted after their retention period: %s", deleted)
            except Refused as failed:
                _log.warning("cannot delete expired data, will try again: %s", failed)
            self._sleep(SWEEP_EVERY_S)

    def sweep(self) -> dict[str, int]:
        """Delete expired data in small batches. Return the counts by name, without zeros. Raises Refused."""
        counts = {rule.name: self._apply(rule) for rule in self.rules if rule.days}
        return {name: count for name, count in counts.items() if count}

    def _apply(self, rule: RetentionRule) -> int:
        """Delete a rule's expired items, and return their number."""
        before_ms = self._clock_ms() - rule.days * DAY_MS
        with rule.lock:
            expired = rule.unused(before_ms)
        deleted = 0
        for batch in batched(expired, rule.batch_size, strict=False):
            with rule.lock:
                deleted += rule.delete(before_ms, list(batch))
            self._sleep(BETWEEN_S)
        return deleted
