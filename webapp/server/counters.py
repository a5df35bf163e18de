"""Counters for rate limits, either in this process or shared through Redis."""

import logging
import time
from collections.abc import Callable
from itertools import islice
from typing import ParamSpec, TypeVar

from limits.errors import StorageError
from limits.storage import RedisStorage, Storage

# An address needs about six entries. If there are too many addresses, the oldest entries are dropped, which resets
# their counts.
ENTRIES_MAX = 60_000

# How long to wait for Redis, and how long to count without it if it doesn't answer.
ANSWER_WITHIN_S = 0.5
ALONE_S = 5.0

_log = logging.getLogger(__name__)

P = ParamSpec("P")
T = TypeVar("T")


class Counters(Storage):
    """In-memory storage for the ``limits`` library, with a limited size.

    The library's own storage keeps every entry until its window ends, and scans all of them in a thread up to 100 times
    a second.

    Args:
        clock: Returns the time in seconds, from any starting point.
    """

    STORAGE_SCHEME = None

    def __init__(self, clock: Callable[[], float] = time.time, entries_max: int = ENTRIES_MAX) -> None:
        super().__init__()
        self._clock = clock
        self._entries_max = entries_max
        # The count and the end of its window by key, oldest windows first.
        self._counts: dict[str, tuple[int, float]] = {}

    def __len__(self) -> int:
        return len(self._counts)

    @property
    def base_exceptions(self) -> type[Exception]:
        """Counting in memory can't fail, but the library needs an exception type."""
        return MemoryError

    def incr(self, key: str, expiry: int, amount: int = 1) -> int:
        now_s = self._clock()
        count, ends_s = self._counts.get(key, (0, 0.0))
        if ends_s > now_s:
            self._counts[key] = (count + amount, ends_s)
            return count + amount
        self._counts.pop(key, None)
        if len(self._counts) >= self._entries_max:
            self._make_room(now_s)
        self._counts[key] = (amount, now_s + expiry)
        return amount

    def get(self, key: str) -> int:
        count, ends_s = self._counts.get(key, (0, 0.0))
        return count if ends_s > self._clock() else 0

    def get_expiry(self, key: str) -> float:
        return self._counts.get(key, (0, self._clock()))[1]

    def clear(self, key: str) -> None:
        self._counts.pop(key, None)

    def reset(self) -> int:
        count = len(self._counts)
        self._counts.clear()
        return count

    def check(self) -> bool:
        return True

    def _make_room(self, now_s: float) -> None:
        """Drop expired windows. If that frees less than a tenth of the space, also drop the oldest ones."""
        self._counts = {key: kept for key, kept in self._counts.items() if kept[1] > now_s}
        too_many = len(self._counts) - self._entries_max * 9 // 10
        for key in list(islice(self._counts, max(0, too_many))):
            del self._counts[key]


class SharedCounters(Counters):
    """Counters in Redis, shared between processes. While Redis doesn't answer, each process counts alone."""

    def __init__(self, uri: str) -> None:
        """Connect to Redis. The ``uri`` has the same format as REDIS_URL."""
        super().__init__()
        uri = f"redis+{uri}" if uri.startswith("unix:") else uri
        self._redis = RedisStorage(
            uri, wrap_exceptions=True, socket_timeout=ANSWER_WITHIN_S, socket_connect_timeout=ANSWER_WITHIN_S
        )
        self._alone_until_s = 0.0

    def incr(self, key: str, expiry: int, amount: int = 1) -> int:
        return self._count(self._redis.incr, super().incr, key, expiry, amount)

    def get(self, key: str) -> int:
        return self._count(self._redis.get, super().get, key)

    def get_expiry(self, key: str) -> float:
        return self._count(self._redis.get_expiry, super().get_expiry, key)

    def _count(self, shared: Callable[P, T], alone: Callable[P, T], *args: P.args, **options: P.kwargs) -> T:
        if time.monotonic() >= self._alone_until_s:
            try:
                return shared(*args, **options)
            except StorageError as error:
                _log.warning(
                    "Redis failed, so this worker counts alone for %g s: %s", ALONE_S, type(error.__cause__).__name__
                )
                self._alone_until_s = time.monotonic() + ALONE_S
        return alone(*args, **options)
