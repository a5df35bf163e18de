"""Each network's share of the time and the memory for rooms, and the cache that counts toward it."""

from collections.abc import Callable, Hashable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field
from functools import partial

from webapp.server.memory import CLASS_ROOM, ROOM, Memory, Reservation, memory_full

# New rooms leave this part of a network's share of memory to those that are running.
GROWTH_MARGIN = 0.06
NEW_ROOM_BYTES = 250_000
MEMORY_WAIT_S = 30

CACHED_RUNS_MAX = 20


@dataclass
class Quotas:
    """Each network's share of a process's time and memory for rooms.

    By default, there's only one visitor, who never waits.

    Attributes:
        turn: Returns the context for a replay. It waits for the visitor's turn, and inside it, ``yield_control`` may
            raise Refused. Don't load a room in there: another request may be loading it, and waiting for this turn.
        address: Returns the network that the current request comes from.
        sleep: Waits for a number of seconds, and lets other tasks run.
        principal: Returns the owner of its access token, or "".
    """

    turn: Callable[..., AbstractContextManager[None]] = lambda **_options: nullcontext()
    address: Callable[[], str] = str
    principal: Callable[[], str] = str
    memory: Memory = field(default_factory=Memory)
    sleep: Callable[[float], object] = lambda _seconds: None

    def reservation(self, realm: str | None) -> Reservation:
        """Return an empty reservation for a room that the current request needs."""
        principal = self.principal()
        return Reservation(self.memory, CLASS_ROOM if realm and principal else ROOM, self.address(), principal)

    def wait_for_memory(self, realm: str | None) -> None:
        """If no other room can run now, wait a while for some to rest. Call this without the lock.

        So a lecture hall that presses a button together takes turns.

        Raises:
            Refused: memory_full.
        """
        for _ in range(MEMORY_WAIT_S):
            if self.reservation(realm).fits(NEW_ROOM_BYTES, GROWTH_MARGIN):
                return
            self.sleep(1)
        self.check(NEW_ROOM_BYTES, realm)

    @contextmanager
    def reserving_memory(self, realm: str | None, *, is_new: bool) -> Iterator[None]:
        """Hold memory for a room that's about to be loaded. This waits and raises like ``wait_for_memory``."""
        if realm and is_new:
            # A class creates its rooms one by one, so all would wait. Its pages try again instead.
            self.check(NEW_ROOM_BYTES, realm)
        else:
            self.wait_for_memory(realm)
        placeholder = self.reservation(realm)
        placeholder.record(NEW_ROOM_BYTES)
        try:
            yield
        finally:
            placeholder.cancel()

    def check(self, size: int, realm: str | None) -> None:
        """Raise Refused("memory_full") if the current request can't have another room of this size."""
        if not self.reservation(realm).fits(size):
            raise memory_full()


class RunCache[T]:
    """The latest things that save a replay. Each counts for the network that has last used it, and is evictable."""

    def __init__(self, quotas: Quotas, count_max: int = CACHED_RUNS_MAX) -> None:
        self._quotas = quotas
        self._count_max = count_max
        self._cached: dict[Hashable, tuple[T, Reservation]] = {}

    def get(self, key: Hashable) -> T | None:
        return self._cached[key][0] if key in self._cached else None

    def put(self, key: Hashable, value: T, size: int) -> None:
        address = self._quotas.address()
        _, reservation = self._cached.pop(key, None) or (None, Reservation(self._quotas.memory, ROOM, address))
        self._cached[key] = value, reservation
        reservation.move(address, "")
        reservation.record(size, partial(self._remove, key))
        if len(self._cached) > self._count_max:
            self._remove(next(iter(self._cached)))

    def clear(self) -> None:
        for key in list(self._cached):
            self._remove(key)

    def _remove(self, key: Hashable) -> None:
        _, reservation = self._cached.pop(key)
        reservation.release()
