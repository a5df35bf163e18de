"""Decide whose work runs next, so that no one keeps the others waiting.

A *turn* is a task's right to run, and a *place* is room for one running turn. ``FairQueue`` hands out turns in the
order of their senders' ``Usage``. ``Processor`` uses it to share the server's own process. ``LongWork`` uses it for
work that can't go to a child process, because its result is needed here. That's mostly replaying a log.
"""

import _thread
import math
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from functools import partial
from typing import TypeAlias

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.server.limits.meter import Meter
from webapp.server.limits.usage import SERVER, Sender, Turns, Usage, visitor
from webapp.server.memory import LONG_WORK, Memory, Reservation

# An estimate, because no one knows when a job will end.
RETRY_S = 2

# How often to check whether a visitor is still waiting.
CHECK_EVERY_S = 0.5

# After this long, processor time that an account has used counts half. It's short, because a newcomer goes first until
# it has used as much as the others, and they wait for about this long.
HALF_LIFE_S = 0.5

# Visitors outside of classes run at least this often, even if they've used up their share (``usage.OTHERS_MIN``).
# Reading new connections is charged to that share without a turn, so a flood of them could starve the queue.
OTHERS_EVERY_S = 0.25

# How many requests can do long work at a time, and how many can wait. One that hasn't started holds no memory, so
# the queue can be long enough for a large class that opens a lesson.
PLACES = 4
WAITING_MAX = 2_000

# After this much processor time, work moves to a second queue with fewer places, so that quick work isn't stuck behind
# it. It keeps its memory while it waits there, so that queue is short.
SLOW_AFTER_S = 1.0
SLOW_PLACES = 2
SLOW_WAITING_MAX = 4

PROCESSOR_S_MAX = 30.0

# A replay's memory isn't known until it ends, so it's estimated from its processor time. Short ones aren't counted.
COUNTED_AFTER_S = 0.3
BYTES_PER_S = 4_000_000
WORK_BYTES_MAX = 20_000_000

# Yield to other tasks after working for this long. The time is only checked between steps, so a task may run for about
# twice as long.
STRETCH_S = 0.001

# The server's own work that no one is waiting for, such as deleting old rooms. It queues like a visitor's.
BACKGROUND = Sender("background")


class Turn:
    """A request to run. While it waits, ``decided`` is a lock that's released once it starts, or is refused."""

    __slots__ = ("account", "decided", "is_refused", "visitor")

    def __init__(self, visitor: Sender) -> None:
        self.visitor = visitor
        self.account = visitor.account
        self.is_refused = False
        # A lock, because ``threading.Event`` is several times slower.
        self.decided: threading.Lock | None = None


# The waiting turns by account and group. If two have used the same time, the earlier one is next.
_Line: TypeAlias = dict[str, dict[str, deque[Turn]]]


class FairQueue:
    """The work that runs or waits, in the order of its ``usage``.

    Each group of requests runs one turn at a time. If there are several places, no account gets all of them. And if
    strangers have them all, a class gets an extra one.

    Args:
        others_every_s: However busy classes are, a visitor outside of them gets a place after this long.
    """

    def __init__(
        self,
        usage: Usage,
        places: int,
        waiting_max: float = math.inf,
        others_every_s: float = math.inf,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._clock = clock
        self._others_every_s = others_every_s
        self._others_started_s = self._clock()
        self._usage = usage
        self._places = places
        self._places_of_account = max(1, places - 1)
        self._waiting_max = waiting_max
        # No task yields while it holds this lock. So it doesn't need a lock for green threads, which is slower.
        self._lock = _thread.RLock()
        self._running: set[Turn] = set()
        self._server: _Line = {}
        self._classes: _Line = {}
        self._others: _Line = {}
        self._closed = False
        self.waiting = 0

    def wait(self, visitor: Sender, *, can_cancel: bool = True) -> Turn:
        """Wait for a place, and return the turn that must be ended.

        If too many wait, the latest turn of the account with the most is refused. Strangers' turns are refused first.

        Raises:
            Refused: busy if this turn is refused, or canceled if the visitor has left and ``can_cancel`` is set.
        """
        turn = Turn(visitor)
        with self._lock:
            if not self._running and not self._closed:
                self._running.add(turn)
                decided = None
            else:
                decided = self._add(turn)
        if decided and can_cancel:
            self._wait_unless_left(turn, decided)
        elif decided:
            decided.acquire()
        if can_cancel and visitor.has_left():
            self.end(turn)
            raise Refused("canceled")
        if turn.is_refused:
            raise Refused("busy", retry_s=RETRY_S)
        return turn

    def _wait_unless_left(self, turn: Turn, decided: threading.Lock) -> None:
        wake = partial(self.end, turn)
        turn.visitor.on_close.append(wake)
        while not decided.acquire(timeout=CHECK_EVERY_S) and not turn.visitor.has_left():
            pass
        turn.visitor.on_close.remove(wake)

    def end(self, turn: Turn) -> None:
        """Free a place. It doesn't matter if that has already happened."""
        with self._lock:
            if turn.decided:
                self._decide(turn)
            self._running.discard(turn)
            self._start_next()

    def close(self) -> None:
        """Refuse everything that waits, or comes later."""
        with self._lock:
            self._closed = True
            while self.waiting:
                self._refuse_one()

    @property
    def is_class_waiting(self) -> bool:
        return bool(self._classes)

    def comes_first(self, sender: Sender) -> bool:
        """Return True unless another account is waiting, and would be ahead of this sender."""
        own_line = self._line_of(sender)
        for line in self._lines():
            if line is own_line:
                break
            if line and line is not self._server:
                return False
        own_s = self._usage.of_account(sender.account)
        return all(self._usage.of_account(account) >= own_s for account in own_line)

    def _line_of(self, sender: Sender) -> _Line:
        if sender.principal:
            return self._classes
        return self._others if sender.address else self._server

    def _lines(self) -> tuple[_Line, ...]:
        if self._usage.classes_go_first:
            return self._server, self._classes, self._others
        return self._server, self._others, self._classes

    def _add(self, turn: Turn) -> threading.Lock:
        """Put a turn into the queue, and return the lock to wait for."""
        decided = turn.decided = threading.Lock()
        decided.acquire()
        self._line_of(turn.visitor).setdefault(turn.account, {}).setdefault(turn.visitor.group, deque()).append(turn)
        self.waiting += 1
        self._start_next()
        if self._closed or self.waiting > self._waiting_max:
            self._refuse_one()
        return decided

    def _start_next(self) -> None:
        """Fill the free places. The account and the group of each turn that starts go to the back of the line."""
        while self.waiting and not self._closed:
            turn = self._next()
            if turn is None:
                return
            line = self._line_of(turn.visitor)
            if line is self._others:
                self._others_started_s = self._clock()
            groups = line[turn.account] = line.pop(turn.account)
            groups[turn.visitor.group] = groups.pop(turn.visitor.group)
            self._running.add(turn)
            self._decide(turn)

    def _next(self) -> Turn | None:
        """Return the first waiting turn whose account has a free place, and whose group has none yet."""
        if len(self._running) < self._places:
            are_others_due = self._clock() - self._others_started_s > self._others_every_s
            lines = (self._server, self._others, self._classes) if are_others_due else self._lines()
        elif self._places > 1 and not any(turn.visitor.principal for turn in self._running):
            lines = (self._classes,)
        else:
            return None
        running_accounts = [turn.account for turn in self._running]
        running_groups = {(turn.account, turn.visitor.group) for turn in self._running}
        for line in lines:
            for account in sorted(line, key=self._usage.of_account):
                free = [group for group in line[account] if (account, group) not in running_groups]
                if free and running_accounts.count(account) < self._places_of_account:
                    least_used = min(free, key=partial(self._usage.of_group, account))
                    return line[account][least_used][0]
        return None

    def _refuse_one(self) -> None:
        """Find the account with the most waiting turns, and refuse the latest turn of its largest group."""

        def turn_count(groups: dict[str, deque[Turn]]) -> int:
            return sum(map(len, groups.values()))

        line = self._others or self._classes or self._server
        # In a tie, take the newest. That needs the reverse order, because max returns the first of equal items.
        groups_of_busiest = max(reversed(line.values()), key=turn_count)
        largest_group = max(reversed(groups_of_busiest.values()), key=len)
        turn = largest_group[-1]
        turn.is_refused = True
        self._decide(turn)

    def _decide(self, turn: Turn) -> None:
        """Take a waiting turn out of the queue, and wake it."""
        assert turn.decided
        line = self._line_of(turn.visitor)
        groups = line[turn.account]
        group = turn.visitor.group
        groups[group].remove(turn)
        if not groups[group]:
            del groups[group]
        if not groups:
            del line[turn.account]
        self.waiting -= 1
        turn.decided.release()
        turn.decided = None


class FairLock:
    """A reentrant lock. Waiting tasks get it in the order of their senders' ``usage``."""

    def __init__(self, usage: Usage) -> None:
        self._queue = FairQueue(usage, places=1)
        self._turn: Turn | None = None
        self._owner: int | None = None
        self._depth = 0

    def __enter__(self) -> None:
        if self._owner != threading.get_ident():
            self._turn = self._queue.wait(visitor.get() or SERVER, can_cancel=False)
            self._owner = threading.get_ident()
        self._depth += 1

    def __exit__(self, *_: object) -> None:
        self._depth -= 1
        if self._depth == 0 and self._turn:
            self._owner = None
            self._queue.end(self._turn)

    @property
    def own_depth(self) -> int:
        """How many times the current task has taken it."""
        return self._depth if self._owner == threading.get_ident() else 0

    @contextmanager
    def released(self) -> Iterator[None]:
        """Let others have it for a while. The current task must have taken it once."""
        self.__exit__()
        try:
            yield
        finally:
            self.__enter__()


class Processor(Turns):
    """The turns of the server's own process. A turn lasts until its task waits for anything.

    Args:
        spawn: Calls a function with its arguments in a new task, once the current one waits.
        clock: Returns seconds.
    """

    def __init__(
        self, usage: Usage, meter: Meter, spawn: Callable[..., object], clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._usage = usage
        self.meter = meter
        self._spawn = spawn
        self._clock = clock
        self._queue = FairQueue(usage, places=1, others_every_s=OTHERS_EVERY_S, clock=clock)
        self._turn_began_s = clock()

    @property
    def is_class_waiting(self) -> bool:
        return self._queue.is_class_waiting

    def rank(self, payer: Sender, /) -> tuple[bool, float]:
        return self._usage.rank(payer)

    def comes_first(self, payer: Sender, /) -> bool:
        return self._queue.comes_first(payer)

    def charging(self, payer: Sender, cause: str, /) -> AbstractContextManager[None]:
        return self.meter.working_for(payer, cause)

    def wait_for_turn(self, sender: Sender, *, can_cancel: bool = False) -> None:
        """Wait for a sender's turn. Raises Refused("canceled") if they can cancel, and have left."""
        turn = self._queue.wait(sender, can_cancel=can_cancel)
        # End the turn from a new task, which only runs once this one yields. By then, this turn's time is charged, and
        # this task may be in the queue again, so the choice of the next turn takes both into account.
        self._spawn(self._queue.end, turn)
        self._turn_began_s = self._clock()

    def time_slice(self) -> None:
        """Wait for another turn if it's time. Call it often during long work; most calls do nothing."""
        if visitor.get() is None and not self.meter.has_payer:
            self.meter.work_for(BACKGROUND, "background task")
        self._continue(visitor.get() or self.meter.payer)

    def urgent_time_slice(self) -> None:
        """Like ``time_slice``, but the server's own tasks go first. Use this for work that people are waiting for."""
        self._continue(visitor.get() or SERVER)

    def _continue(self, sender: Sender) -> None:
        if self._clock() - self._turn_began_s >= STRETCH_S:
            self.wait_for_turn(sender)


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
    """The long work of all requests. Only a few run at a time, which limits their memory.

    Args:
        time_slice: Lets other tasks run if it's time.
        clock: Returns the processor time in seconds.
    """

    def __init__(
        self,
        usage: Usage,
        time_slice: Callable[[], None],
        clock: Callable[[], float] = time.process_time,
        memory: Memory | None = None,
    ) -> None:
        self._memory = memory or Memory()
        self._time_slice = time_slice
        self._clock = clock
        self._quick = FairQueue(usage, PLACES, WAITING_MAX)
        self._slow = FairQueue(usage, SLOW_PLACES, SLOW_WAITING_MAX)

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
        reservation = Reservation(self._memory, LONG_WORK, requester.address, requester.principal)
        work = _Work(self._quick, self._quick.wait(requester), can_stop, self._clock(), reservation)
        _current.set(work)
        try:
            yield
        finally:
            _current.set(None)
            reservation.release()
            # If the work has never yielded, the next request's would otherwise start without a pause for other tasks.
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
            work.turn = self._slow.wait(work.turn.visitor, can_cancel=work.can_stop)
            work.queue = self._slow
        work.resumed_s = self._clock()
