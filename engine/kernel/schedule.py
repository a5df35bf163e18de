"""The event queue and the virtual clock."""

import heapq
from collections.abc import Callable
from typing import Final

from engine.model.units import Us

# If both are due at the same time, a delivery comes before a timer. So a reply that arrives exactly at the timeout
# counts.
DELIVERY: Final = 0
TIMER: Final = 1
SCRIPT: Final = 2


class Schedule:
    """Events, sorted by time, priority, and order of arrival. They are data, not closures, so copying is cheap."""

    def __init__(self) -> None:
        self.now_us: Us = 0
        # Each entry has the time, the priority, a sequence number, and the event.
        self._heap: list[tuple[Us, int, int, object]] = []
        self._seq = 0

    @property
    def count(self) -> int:
        return len(self._heap)

    def push(self, at_us: Us, priority: int, event: object) -> None:
        self._seq += 1
        heapq.heappush(self._heap, (at_us, priority, self._seq, event))

    def next_us(self) -> Us | None:
        """Return when the next event is due, or None if there is none."""
        return self._heap[0][0] if self._heap else None

    def upcoming(self) -> list[tuple[Us, object]]:
        """Return all events with their times, in order."""
        return [(at_us, event) for at_us, _, _, event in sorted(self._heap)]

    def reschedule(self, new_time: Callable[[Us, object], Us]) -> None:
        """Move each event to the time that ``new_time`` returns for its old time and the event."""
        self._heap = [(new_time(at_us, event), priority, seq, event) for at_us, priority, seq, event in self._heap]
        heapq.heapify(self._heap)

    def peek(self) -> object | None:
        """Return the next event without removing it, or None."""
        return self._heap[0][3] if self._heap else None

    def discard(self) -> None:
        """Remove the next event without advancing the clock."""
        heapq.heappop(self._heap)

    def pop_until(self, at_us: Us) -> object | None:
        """Remove and return the next event that is due by ``at_us``, or None. Advance the clock to its time."""
        if not self._heap or self._heap[0][0] > at_us:
            return None
        self.now_us, _, _, event = heapq.heappop(self._heap)
        return event
