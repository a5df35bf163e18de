"""Limits for long work that can't be a job, because its result stays in this process. That's mostly replaying a log."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from engine.outcomes import Refused
from webapp.server.turns import Sender, Turns

# The sender of the request that this task answers. The server's own tasks have no visitor, and never wait.
visitor: ContextVar[Sender | None] = ContextVar("visitor", default=None)

# Waiting for the first turn needs no memory, so there's room for a large class that opens a lesson.
PLACES = 4
WAITING_MAX = 2_000

# After this much processor time, work makes room for others, and needs one of fewer places. It keeps its memory while
# it waits, so only little of it can.
SLOW_AFTER_S = 1.0
SLOW_PLACES = 2
SLOW_WAITING_MAX = 4

PROCESSOR_S_MAX = 30.0


class _Work:
    """The work for one request, and its turn."""

    def __init__(self, requester: Sender, turns: Turns, can_stop: bool) -> None:
        self.visitor = requester
        self.can_stop = can_stop
        self.turns = turns
        self.turn = turns.wait(requester)
        self.spent_s = 0.0
        self.resumed_s = 0.0


_current: ContextVar[_Work | None] = ContextVar("work", default=None)


class LongWork:
    """The long work of all requests. Visitors take turns, so little of it is in memory at a time.

    Args:
        time_slice: Lets other tasks run if it's time.
        clock: Returns the processor time in seconds.
    """

    def __init__(self, time_slice: Callable[[], None], clock: Callable[[], float] = time.process_time) -> None:
        self._time_slice = time_slice
        self._clock = clock
        self._quick = Turns(PLACES, WAITING_MAX)
        self._slow = Turns(SLOW_PLACES, SLOW_WAITING_MAX)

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
        work = _Work(requester, self._quick, can_stop)
        _current.set(work)
        work.resumed_s = self._clock()
        try:
            yield
        finally:
            _current.set(None)
            # Work that never yields would otherwise follow itself without a pause.
            self._time_slice()
            work.turns.end(work.turn)

    def yield_control(self) -> None:
        """Let other tasks run. Call it often.

        Raises:
            Refused: Only inside a ``turn``: took_too_long, busy, or canceled.
        """
        work = _current.get()
        if work is None:
            self._time_slice()
            return
        work.spent_s += self._clock() - work.resumed_s
        self._time_slice()
        if work.can_stop and work.spent_s > PROCESSOR_S_MAX:
            raise Refused("took_too_long", seconds=f"{PROCESSOR_S_MAX:g}")
        if work.can_stop and work.visitor.has_left():
            raise Refused("canceled")
        if work.spent_s > SLOW_AFTER_S and work.turns is self._quick:
            self._quick.end(work.turn)
            work.turn, work.turns = self._slow.wait(work.visitor), self._slow
        work.resumed_s = self._clock()
