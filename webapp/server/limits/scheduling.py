"""Decide whose work runs next, so that no one keeps the others waiting.

``FairQueue`` orders the work. ``LongWork`` uses it for work that can't be a job, because its result stays in this
process. That's mostly replaying a log.
"""

import threading
import time
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar

from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.server.locks import LocksByKey
from webapp.server.memory import LONG_WORK, Memory, Reservation

# An estimate, because no one knows when a job will end.
RETRY_S = 2

# How often to check whether a visitor is still waiting.
CHECK_EVERY_S = 0.5

# Waiting for the first turn needs no memory, so there's room for a large class that opens a lesson.
PLACES = 4
WAITING_MAX = 2_000

# After this much processor time, work makes room for others, and needs one of fewer places. It keeps its memory while
# it waits, so only little of it can.
SLOW_AFTER_S = 1.0
SLOW_PLACES = 2
SLOW_WAITING_MAX = 4

PROCESSOR_S_MAX = 30.0

# No one knows how large a replay is before it ends, but it only grows so fast. Short ones aren't counted.
COUNTED_AFTER_S = 0.3
BYTES_PER_S = 4_000_000
WORK_BYTES_MAX = 20_000_000

# Yield to other tasks after working for this long. A slice of work takes about as long again at most.
STRETCH_S = 0.001

# The pause between the requests of a burst. Another request has several steps, and needn't wait before each of them.
BURST_PAUSE_S = 0.002


class Sender(Struct, frozen=True):
    """Someone who has requested work.

    Attributes:
        address: The network that the request comes from.
        group: The same for similar requests. A lecture hall often has one address, so its groups take turns, too.
        has_left: Returns True if no one is waiting for the answer anymore.
        principal: The owner of the request's access token, if it has one.
    """

    address: str = ""
    group: str = ""
    has_left: Callable[[], bool] = lambda: False
    principal: str = ""


class Turn:
    """A job's place in the queue."""

    def __init__(self, visitor: Sender) -> None:
        self.visitor = visitor
        self.is_refused = False
        self.decided = threading.Event()


class FairQueue:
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
        self._waiting: OrderedDict[str, OrderedDict[str, deque[Turn]]] = OrderedDict()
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
            self._waiting.setdefault(visitor.address, OrderedDict()).setdefault(visitor.group, deque()).append(turn)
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
        """Fill the free places. The address and the group of each job that starts go to the back of the line."""
        while not self._closed and len(self._running) < self._places:
            turn = self._next()
            if turn is None:
                return
            self._waiting[turn.visitor.address].move_to_end(turn.visitor.group)
            self._waiting.move_to_end(turn.visitor.address)
            self._running.add(turn)
            self._decide(turn)

    def _next(self) -> Turn | None:
        """Return the first waiting job whose address has a free place, and whose group has no running job."""
        running_by_address = Counter(turn.visitor.address for turn in self._running)
        busy_groups = {(turn.visitor.address, turn.visitor.group) for turn in self._running}
        for address, groups in self._waiting.items():
            if running_by_address[address] < self._places_of_address:
                for group, waiting in groups.items():
                    if (address, group) not in busy_groups:
                        return waiting[0]
        return None

    def _refuse_one(self) -> None:
        """Refuse the latest job in the largest group of the address with the most waiting jobs.

        Of several groups or addresses with equally many, take the newest.
        """

        def job_count(groups: OrderedDict[str, deque[Turn]]) -> int:
            return sum(map(len, groups.values()))

        # Reversed, because max returns the first of equal items.
        groups_of_busiest = max(reversed(self._waiting.values()), key=job_count)
        largest_group = max(reversed(groups_of_busiest.values()), key=len)
        turn = largest_group[-1]
        turn.is_refused = True
        self._decide(turn)

    def _decide(self, turn: Turn) -> None:
        """Take a job out of the queue, and wake it."""
        address = turn.visitor.address
        group = turn.visitor.group
        groups = self._waiting[address]
        groups[group].remove(turn)
        if not groups[group]:
            del groups[group]
        if not groups:
            del self._waiting[address]
        self.waiting -= 1
        turn.decided.set()


# The sender of the request that this task answers. The server's own tasks have no visitor, and never wait.
visitor: ContextVar[Sender | None] = ContextVar("visitor", default=None)


class FairLock:
    """A reentrant lock. Of a hundred similar requests that need it, another one waits for two at most."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._group_locks = LocksByKey()
        self._owner: int | None = None
        self._depth = 0

    def __enter__(self) -> None:
        if self._owner != threading.get_ident():
            sender = visitor.get()
            # Only one request of each group waits for the main lock. The rest wait for their group's.
            with self._group_locks[sender.address, sender.group] if sender else nullcontext():
                self._lock.acquire()
            self._owner = threading.get_ident()
        self._depth += 1

    def __exit__(self, *_: object) -> None:
        self._depth -= 1
        if self._depth == 0:
            self._owner = None
            self._lock.release()


class RequestPacer:
    """Lets the requests of an address begin one by one. Otherwise, a hundred short ones would run like a long one.

    Its groups take turns, so a request doesn't wait for the whole burst of another kind.
    """

    def __init__(self, sleep: Callable[[float], object], burst_pause_s: float = BURST_PAUSE_S) -> None:
        self._sleep = sleep
        self._burst_pause_s = burst_pause_s
        self._group_locks = LocksByKey()
        self._address_locks = LocksByKey()

    def enter(self, sender: Sender) -> None:
        """Let all other tasks run, and then make this sender the current ``visitor``."""
        lock = self._group_locks[sender.address, sender.group]
        is_burst = lock.locked()
        with lock:
            if is_burst:
                self._sleep(self._burst_pause_s)
            with self._address_locks[sender.address]:
                self._sleep(0)
        visitor.set(sender)


class TimeSlice:
    """A function that yields to other tasks when it's time. Call it often during long work; most calls do nothing.

    Args:
        sleep: ``sleep(0)`` lets all other tasks run.
        clock: Returns seconds.
    """

    def __init__(self, sleep: Callable[[float], object], clock: Callable[[], float]) -> None:
        self._sleep = sleep
        self._clock = clock
        self._since_s = clock()
        # However many tasks do long work, only one of them runs between two turns of the stream.
        self._turn = threading.Lock()

    def __call__(self) -> None:
        if self._clock() - self._since_s < STRETCH_S:
            return
        with self._turn:
            self._sleep(0)
        # Other tasks may have used the processor until now, so the time starts here.
        self._since_s = self._clock()

    def yield_now(self) -> None:
        """Yield without waiting for other long work. Use this for work that people are waiting for."""
        if self._clock() - self._since_s >= STRETCH_S:
            self._sleep(0)
            self._since_s = self._clock()


def visitor_address() -> str:
    """Return the network that the current request comes from, or "" in the server's own tasks."""
    return (visitor.get() or Sender()).address


def visitor_principal() -> str:
    """Return the owner of the current request's access token, or ""."""
    return (visitor.get() or Sender()).principal


class _Work(Struct):
    """The work for one request, and its turn."""

    queue: FairQueue
    turn: Turn
    can_stop: bool
    resumed_s: float
    reservation: Reservation
    spent_s: float = 0.0


_current: ContextVar[_Work | None] = ContextVar("work", default=None)


class LongWork:
    """The long work of all requests. Visitors take turns, so little of it is in memory at a time.

    Args:
        time_slice: Lets other tasks run if it's time.
        clock: Returns the processor time in seconds.
    """

    def __init__(
        self,
        time_slice: Callable[[], None],
        clock: Callable[[], float] = time.process_time,
        memory: Memory | None = None,
    ) -> None:
        self._memory = memory or Memory()
        self._time_slice = time_slice
        self._clock = clock
        self._quick = FairQueue(PLACES, WAITING_MAX)
        self._slow = FairQueue(SLOW_PLACES, SLOW_WAITING_MAX)

    @contextmanager
    def turn(self, *, can_stop: bool = True) -> Iterator[None]:
        """Wait for the visitor's turn. Inside, ``yield_control`` may raise Refused, so change nothing before the end.

        Args:
            can_stop: Whether the work stops at the time limit, or if the visitor leaves.

        Raises:
            Refused: busy or canceled.
        """
        requester = visitor.get()
        if requester is None or _current.get() is not None:
            yield
            return
        reservation = Reservation(self._memory, LONG_WORK, requester.address)
        work = _Work(self._quick, self._quick.wait(requester), can_stop, self._clock(), reservation)
        _current.set(work)
        try:
            yield
        finally:
            _current.set(None)
            reservation.release()
            # Work that never yields would otherwise follow itself without a pause.
            self._time_slice()
            work.queue.end(work.turn)

    def yield_control(self) -> None:
        """Let other tasks run. Call it often.

        Raises:
            Refused: Only inside a ``turn``: took_too_long, memory_full, busy, or canceled.
        """
        work = _current.get()
        if work is None:
            self._time_slice()
            return
        work.spent_s += self._clock() - work.resumed_s
        self._time_slice()
        if work.can_stop and work.spent_s > PROCESSOR_S_MAX:
            raise Refused("took_too_long", seconds=f"{PROCESSOR_S_MAX:g}")
        if work.can_stop and work.turn.visitor.has_left():
            raise Refused("canceled")
        if work.spent_s > COUNTED_AFTER_S:
            work.reservation.resize(min(WORK_BYTES_MAX, int(BYTES_PER_S * work.spent_s)))
        if work.spent_s > SLOW_AFTER_S and work.queue is self._quick:
            self._quick.end(work.turn)
            sender = work.turn.visitor
            if not work.can_stop:
                sender = structs.replace(sender, has_left=lambda: False)
            work.turn = self._slow.wait(sender)
            work.queue = self._slow
        work.resumed_s = self._clock()
