"""Interrupt a long call into the engine, so that other tasks can run.

Most calls take less than a millisecond. But a single command can take seconds in a large cluster, for example
if a frozen node continues with 20,000 messages. The engine has no clock, so it can't know when to yield. Instead, a
timer's signal interrupts it, and the handler waits for the next turn. That changes nothing in a run, because the engine
is pure. The same goes for parsing and rendering a lesson.

Windows has no such timer, so a task only yields where its code asks for it.
"""

import gc
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from types import FrameType
from typing import TypeAlias

from webapp import system
from webapp.server.limits.scheduling import FairLock

# Usual work never takes this long without yielding, so it's never interrupted.
DUE_AFTER_S = 0.015
CHECK_EVERY_S = 0.005

# These only compute, and change nothing that others use, apart from a room's run.
_PURE = ("engine.", "webapp.lessons.", "webapp.player.files", "webapp.i18n.text_validation")
# The server's code also calls ``engine.model``, even halfway through changing shared state. So that package counts as
# a library: it's only interrupted if its caller is pure.
_VOCABULARY = "engine.model."
# Other tasks must not see a module that's half imported. And they could change a run while it's being copied, so the
# code for copies decides itself when to yield.
_NEVER_INTERRUPTED = ("importlib", "engine.kernel.copying")

# Returns a context that keeps others away from what the interrupted task is changing.
Guard: TypeAlias = Callable[[], AbstractContextManager[object]]

_guard: ContextVar[Guard | None] = ContextVar("guard", default=None)


class Interrupts:
    """The interruptions of this thread's tasks. A task that holds ``lock`` is only interrupted in ``allowed``.

    Args:
        stretch_s: Returns the processor time since the last switch between tasks.
        wait_for_turn: Lets other tasks run.
    """

    def __init__(self, lock: FairLock, stretch_s: Callable[[], float], wait_for_turn: Callable[[], None]) -> None:
        self._lock = lock
        self._stretch_s = stretch_s
        self._wait_for_turn = wait_for_turn
        self._is_collecting = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """Run the timer. That needs the main thread."""
        gc.callbacks.append(self._note_collection)
        try:
            with system.processor_timer(CHECK_EVERY_S, self._on_timer):
                yield
        finally:
            gc.callbacks.remove(self._note_collection)

    @contextmanager
    def allowed(self, guard: Guard) -> Iterator[None]:
        """In this block, an interruption releases the lock, unless the task has taken it more than once."""
        token = _guard.set(guard)
        try:
            yield
        finally:
            _guard.reset(token)

    def yield_if_due(self) -> None:
        """Interrupt this task here, if it has run for long. The timer skips impure code, so that has to call this."""
        if self._stretch_s() < DUE_AFTER_S:
            return
        depth = self._lock.own_depth
        guard = _guard.get()
        if depth == 0:
            self._wait_for_turn()
        elif depth == 1 and guard:
            with guard(), self._lock.released():
                self._wait_for_turn()

    def _on_timer(self, frame: FrameType | None) -> None:
        # The garbage collector can call Python code. It keeps its lists on the C stack, which greenlet moves when it
        # switches tasks, so never switch during a collection.
        if self._stretch_s() >= DUE_AFTER_S and not self._is_collecting and _is_pure(frame):
            self.yield_if_due()

    def _note_collection(self, phase: str, _info: object) -> None:
        self._is_collecting = phase == "start"


def _is_pure(frame: FrameType | None) -> bool:
    """Return True if this is pure code, or a library that pure code has called."""
    own_modules = []
    while frame:
        module = frame.f_globals.get("__name__") or ""
        # A finalizer can run anywhere.
        if frame.f_code.co_name == "__del__" or module.startswith(_NEVER_INTERRUPTED):
            return False
        if module.startswith(("engine.", "webapp.")) and not module.startswith(_VOCABULARY):
            own_modules.append(module)
        frame = frame.f_back
    return bool(own_modules) and own_modules[0].startswith(_PURE)
