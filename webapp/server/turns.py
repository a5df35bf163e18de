"""Decide whose work runs next, so that no one keeps the others waiting."""

import threading
from collections import Counter, deque
from collections.abc import Callable
from typing import TypeVar

from msgspec import Struct

from engine.outcomes import Refused

# An estimate, because no one knows when a job will end.
RETRY_S = 2

# How often to check whether a visitor is still waiting.
CHECK_EVERY_S = 0.5

K = TypeVar("K")
V = TypeVar("V")


class Sender(Struct, frozen=True):
    """Someone who has requested work.

    Attributes:
        address: The network that the request comes from.
        group: The same for similar requests. A lecture hall often has one address, so its groups take turns, too.
        has_left: Returns True if no one is waiting for the answer anymore.
    """

    address: str = ""
    group: str = ""
    has_left: Callable[[], bool] = lambda: False


class Turn:
    """A job's place in the queue."""

    def __init__(self, visitor: Sender) -> None:
        self.visitor = visitor
        self.is_refused = False
        self.decided = threading.Event()


class Turns:
    """The jobs that run or wait. Addresses take turns, however many jobs each of them has, and so do their groups.

    Each group runs one job at a time. While several jobs can run, one place is always free for another address.
    """

    def __init__(self, places: int, waiting_max: int) -> None:
        self._places = places
        self._places_of_address = max(1, places - 1)
        self._waiting_max = waiting_max
        self._lock = threading.Lock()
        self._running: set[Turn] = set()
        # The waiting jobs by address and group. Whichever has waited longest for its turn comes first.
        self._waiting: dict[str, dict[str, deque[Turn]]] = {}
        self._closed = False
        self.waiting = 0

    def wait(self, visitor: Sender) -> Turn:
        """Wait for a place, and return the turn that must be ended.

        If too many jobs wait, the largest group of the address with the most loses its latest one.

        Raises:
            Refused: busy for that job, or canceled if the visitor has left.
        """
        turn = Turn(visitor)
        with self._lock:
            self._waiting.setdefault(visitor.address, {}).setdefault(visitor.group, deque()).append(turn)
            self.waiting += 1
            self._start_next()
            if self._closed or self.waiting > self._waiting_max:
                self._refuse_one()
        while not turn.decided.wait(CHECK_EVERY_S) and not visitor.has_left():
            pass
        if visitor.has_left():
            self.end(turn)
            raise Refused("canceled")
        if turn.is_refused:
            raise Refused("busy", retry_s=RETRY_S)
        return turn

    def end(self, turn: Turn) -> None:
        """Free the place of a job. It doesn't matter if that has already happened."""
        with self._lock:
            if not turn.decided.is_set():
                self._decide(turn)
            self._running.discard(turn)
            self._start_next()

    def close(self) -> None:
        """Refuse all waiting jobs, and all new ones."""
        with self._lock:
            self._closed = True
            while self._waiting:
                self._refuse_one()

    def _start_next(self) -> None:
        while not self._closed and len(self._running) < self._places and (turn := self._next()):
            _move_to_end(self._waiting[turn.visitor.address], turn.visitor.group)
            _move_to_end(self._waiting, turn.visitor.address)
            self._running.add(turn)
            self._decide(turn)

    def _next(self) -> Turn | None:
        of_address = Counter(turn.visitor.address for turn in self._running)
        busy_groups = {(turn.visitor.address, turn.visitor.group) for turn in self._running}
        for address, groups in self._waiting.items():
            if of_address[address] < self._places_of_address:
                for group, queue in groups.items():
                    if (address, group) not in busy_groups:
                        return queue[0]
        return None

    def _refuse_one(self) -> None:
        # Of several that are equally long, the newest.
        groups = max(reversed(self._waiting.values()), key=lambda each: sum(map(len, each.values())))
        turn = max(reversed(groups.values()), key=len)[-1]
        turn.is_refused = True
        self._decide(turn)

    def _decide(self, turn: Turn) -> None:
        """Take a job out of the queue, and wake it."""
        address, group = turn.visitor.address, turn.visitor.group
        groups = self._waiting[address]
        groups[group].remove(turn)
        if not groups[group]:
            del groups[group]
        if not groups:
            del self._waiting[address]
        self.waiting -= 1
        turn.decided.set()


def _move_to_end(ordered: dict[K, V], key: K) -> None:
    ordered[key] = ordered.pop(key)
