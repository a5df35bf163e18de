"""The lab's asyncio. A process runs its own tasks, and the search chooses when a sleep or a timeout ends.

So durations don't matter: a short sleep can outlast any message, and a long one can end immediately.
"""

from collections import deque
from collections.abc import Callable, Coroutine, Generator, Iterable, Iterator
from contextlib import suppress
from typing import Any

from engine.lab.runtime.api import Timeout
from engine.lab.runtime.data import Mistake

# The functions that wait for a call without requests. It gets their name.
ALARMS = ("sleep", "wait")


class CancelledError(BaseException):
    """The result of a task that was canceled."""


class AnyOf(set[Any]):
    """Awaiting this waits until the process calls ``wake_waiters`` for one of these: a task that is done, or a lock."""

    def __await__(self) -> Generator[AnyOf]:
        yield self


def asyncio_names(current_process: Callable[[], Any]) -> dict[str, object]:
    """Return the contents of the module. ``current_process`` returns the one that is running, or None."""

    def create_task(awaitable: Any, **_: object) -> Any:
        return current_process().spawn(awaitable)

    def gather(*awaitables: Any, return_exceptions: bool = False) -> Any:
        tasks = [create_task(awaitable) for awaitable in awaitables]
        for task in tasks:
            task.is_gathered = True
        return create_task(_gather(tasks, return_exceptions))

    async def sleep(delay: float, result: object = None) -> object:
        current_process().environment.advance_clock(delay)
        await current_process().set_alarm("wake", "sleep")
        return result

    async def wait(awaitables: Iterable[Any], return_when: str = "ALL_COMPLETED", timeout: object = None) -> Any:
        tasks = {*map(create_task, awaitables)}
        if timeout is None:
            return await _wait(tasks, return_when)

        alarm = current_process().set_alarm("timeout", "wait")
        done_and_pending = await _wait(tasks, return_when, deadline=create_task(_until_timeout(alarm)))
        alarm.is_open = False
        return done_and_pending

    async def wait_for(awaitable: Any, timeout: object) -> object:
        task = create_task(awaitable)
        await wait([task], timeout=timeout)
        if not task.done():
            task.cancel()
            raise Timeout
        return task.result()

    def as_completed(awaitables: Iterable[Any]) -> Iterator[Coroutine[Any, Any, Any]]:
        remaining = {*map(create_task, awaitables)}

        async def next_result() -> Any:
            done, _ = await _wait(remaining, "FIRST_COMPLETED")
            # A task's hash is its number, so this is the oldest one.
            task: Any = min(done, key=hash)
            remaining.remove(task)
            return task.result()

        return (next_result() for _ in range(len(remaining)))

    functions = (create_task, gather, sleep, wait, wait_for, as_completed)
    bases = {"Event": _Flag, "Lock": _Semaphore, "Semaphore": _Semaphore, "Queue": _Queue}
    # Each file gets its own subclasses, which can find the process that creates an instance.
    attributes = {"_current_process": staticmethod(current_process)}
    return {
        **{function.__name__: function for function in functions},
        **{name: type(name, (base,), attributes) for name, base in bases.items()},
        **{name: name for name in ("ALL_COMPLETED", "FIRST_COMPLETED", "FIRST_EXCEPTION")},
        "ensure_future": create_task,
        "CancelledError": CancelledError,
        "TimeoutError": Timeout,
        "Task": object,
    }


async def _until_timeout(alarm: Any) -> None:
    with suppress(Timeout):
        await alarm


async def _wait(tasks: set[Any], return_when: str, deadline: Any = None) -> tuple[set[Any], set[Any]]:
    """Wait as ``asyncio.wait`` does, at most until the task ``deadline`` ends. Return those done, and the others."""
    while True:
        done = {task for task in tasks if task.done()}
        pending = tasks - done
        if not pending or (deadline and deadline.done()):
            return done, pending
        if return_when == "FIRST_COMPLETED" and done:
            return done, pending
        if return_when == "FIRST_EXCEPTION" and any(task.exception() for task in done):
            return done, pending
        await AnyOf({*pending, deadline} if deadline else pending)


async def _gather(tasks: list[Any], returns_exceptions: bool) -> list[Any]:
    """Return the results of some tasks in their order, as ``asyncio.gather`` does."""
    if returns_exceptions:
        await _wait(set(tasks), "ALL_COMPLETED")
    else:
        await _wait(set(tasks), "FIRST_EXCEPTION")
        for task in tasks:
            if task.error:
                raise task.error
    return [task.error or task.result() for task in tasks]


class _Synchronizer:
    """Something for which the tasks of one process can wait. Using a method that it lacks is a Mistake."""

    _current_process: Callable[[], Any]

    def __init__(self) -> None:
        self._process = self._current_process()
        if self._process is None:
            raise Mistake("outside_of_process", name=f"asyncio.{type(self).__name__}")

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        raise Mistake("unsupported", name=f"asyncio.{type(self).__name__}.{name}")

    async def _until(self, condition: Callable[[], object]) -> None:
        while not condition():
            await AnyOf([self])


class _Flag(_Synchronizer):
    """``asyncio.Event``."""

    _is_set = False
    _set_count = 0

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True
        self._set_count += 1
        self._process.wake_waiters(self)

    def clear(self) -> None:
        self._is_set = False

    async def wait(self) -> bool:
        # A waiter also continues if the flag is cleared again before its turn.
        count_before = self._set_count
        await self._until(lambda: self._is_set or self._set_count > count_before)
        return True


class _Semaphore(_Synchronizer):
    """``asyncio.Semaphore``, and with one permit ``asyncio.Lock``."""

    def __init__(self, value: int = 1) -> None:
        super().__init__()
        self._permits = value

    def locked(self) -> bool:
        return self._permits == 0

    async def acquire(self) -> bool:
        await self._until(lambda: self._permits > 0)
        self._permits -= 1
        return True

    def release(self) -> None:
        self._permits += 1
        self._process.wake_waiters(self)

    async def __aenter__(self) -> None:
        await self.acquire()

    async def __aexit__(self, *_: object) -> None:
        self.release()


class _Queue(_Synchronizer):
    """``asyncio.Queue``. It's never full."""

    def __init__(self, maxsize: int = 0) -> None:
        super().__init__()
        self.maxsize = maxsize
        self._items: deque[object] = deque()

    def qsize(self) -> int:
        return len(self._items)

    def empty(self) -> bool:
        return not self._items

    def put_nowait(self, item: object) -> None:
        self._items.append(item)
        self._process.wake_waiters(self)

    async def put(self, item: object) -> None:
        self.put_nowait(item)

    async def get(self) -> object:
        await self._until(lambda: self._items)
        return self._items.popleft()
