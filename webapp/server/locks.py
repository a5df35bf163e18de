"""A lock for each room, class, or group of requests."""

import threading
from collections.abc import Hashable
from weakref import WeakValueDictionary


class LocksByKey:
    """A lock for every key: ``with locks[room_id]``. It only takes memory while someone holds it or waits for it."""

    def __init__(self) -> None:
        self._locks: WeakValueDictionary[Hashable, threading.Lock] = WeakValueDictionary()

    def __getitem__(self, key: Hashable) -> threading.Lock:
        return self._locks.get(key) or self._locks.setdefault(key, threading.Lock())
