"""Which logs this process owns and has in memory. Rooms and classes follow the same rules.

A process first claims a log, and then reads it. Another process may claim it at any time. From then on, the store
refuses new entries from the previous owner, which notices within about a second that it has lost the log.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager, suppress

from webapp.server.memory import Reservation
from webapp.store.log_store import OwnerStore, StoreFailed

# Unload a room or class after this long without a visitor. Its log brings it back.
UNLOAD_AFTER_S = 60.0

# How often to look for logs that another process has claimed.
CHECK_OWNERS_EVERY_S = 1.0


class Loaded(ABC):
    """A room or class in memory.

    Attributes:
        idle_since_s: When it was loaded, or when someone last left it, in wall-clock seconds.
        is_outdated: Whether it was unloaded, or another process has added to its log.
        needs_owner: False if its log never changes. Then several processes can have it at the same time.
    """

    idle_since_s: float
    reservation: Reservation
    is_outdated = False
    needs_owner = True

    @property
    @abstractmethod
    def is_unused(self) -> bool:
        """Whether no one is in it."""


class Owned[T: Loaded](dict[str, T]):
    """The loaded rooms, or the loaded classes, by ID. ``lock`` guards them and the store."""

    def __init__(self, store: OwnerStore, lock: AbstractContextManager[object]) -> None:
        super().__init__()
        self._store = store
        self._lock = lock
        self._next_check_s = 0.0

    def claim(self, name: str, read: Callable[[], T]) -> T:
        """Become the owner of a log, and then ``read`` it. Raises Refused, and then the log has no owner."""
        with self._lock:
            self._store.claim(name)
        try:
            return read()
        except BaseException:
            # A log with an owner counts as in use, so it would never expire.
            self._release([name])
            raise

    def idle(self, since_s: float) -> list[str]:
        """Return those that no one has been in since this wall-clock time."""
        return [name for name, loaded in self.items() if loaded.idle_since_s < since_s and loaded.is_unused]

    def forget(self, names: Iterable[str]) -> dict[str, T]:
        """Remove these from memory, and return those that were loaded."""
        with self._lock:
            removed = {name: self.pop(name) for name in list(names) if name in self}
            for loaded in removed.values():
                loaded.is_outdated = True
                loaded.reservation.release()
            return removed

    def unload(self, names: Iterable[str]) -> None:
        """Remove these from memory, and let other processes claim them."""
        with self._lock:
            self._release(self.forget(names))

    def _release(self, names: Iterable[str]) -> None:
        # If this fails, they count as released after a while.
        with self._lock, suppress(StoreFailed):
            self._store.release(names)

    def is_check_due(self, wall_s: float) -> bool:
        """Return True once in CHECK_OWNERS_EVERY_S seconds. Then call ``forget_lost``."""
        if wall_s < self._next_check_s:
            return False
        self._next_check_s = wall_s + CHECK_OWNERS_EVERY_S
        return True

    def forget_lost(self) -> dict[str, T]:
        """Remove those that another process has claimed, and return them."""
        # If this fails, others can't reach the store either, or the next check finds them.
        with self._lock, suppress(StoreFailed):
            claimed = [name for name, loaded in self.items() if loaded.needs_owner]
            if claimed:
                lost = self._store.lost(claimed)
                return self.forget(name for name in claimed if name in lost)
        return {}
