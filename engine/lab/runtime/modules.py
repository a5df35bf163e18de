"""What a learner's code can import. Some modules have stand-ins, because a run has no clock and has to repeat."""

import dataclasses
from collections.abc import Callable, Coroutine, Generator, Iterable, Iterator
from contextlib import suppress
from functools import partial
from types import SimpleNamespace
from typing import Any

from engine.lab.runtime import api
from engine.lab.runtime.data import Mistake

MODULES = (
    *("__future__", "abc", "bisect", "collections", "contextlib", "copy", "dataclasses", "enum", "functools"),
    *("heapq", "itertools", "json", "math", "operator", "random", "string", "types", "typing", "zlib"),
)
API = {name: getattr(api, name) for name in ("Client", "Failed", "Message", "Node", "Timeout")}
# Importing one of these gets a more helpful sentence than other modules that are missing.
_MISTAKE_CODES = {"time": "clock", "datetime": "clock", "secrets": "chance", "uuid": "chance"}


class CancelledError(Exception):
    """The result of a task that was canceled."""


class _StandIn(SimpleNamespace):
    """A module with only some of its names. Using any other public name is a Mistake."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        raise Mistake("unsupported", name=name)


class _Logger:
    """The logging module, and every logger. A record is printed, and any set-up is ignored."""

    def __init__(self, show: Callable[[str], None]) -> None:
        self._show = show

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        if name in ("debug", "info", "warning", "error", "exception", "critical"):
            return self._log
        # A constant, such as logging.INFO.
        if name.isupper():
            return 0
        # Any other function, such as getLogger or basicConfig.
        return lambda *_, **__: self

    def _log(self, text: object, *arguments: object, **_: object) -> None:
        with suppress(TypeError, ValueError):
            self._show(str(text) % arguments if arguments else str(text))


def _dataclass(cls: type | None = None, **options: Any) -> Any:
    """Stand in for ``@dataclass``, with or without options. It skips a Message, which already is a dataclass."""
    if cls is None:
        return partial(_dataclass, **options)
    return cls if issubclass(cls, api.Message) else dataclasses.dataclass(cls, **options)


class Modules:
    """The modules that one file can import.

    Args:
        show: Gets each line that the file logs.
        names: The contents of ``quorumscope.lab``.

    Attributes:
        imported: The names of those that it has imported.
        process: The process whose step is running. asyncio's tasks belong to it.
        random: The generator behind the functions of ``random``, once that's imported. Each process brings its own.
    """

    def __init__(self, show: Callable[[str], None], names: dict[str, Any] = API) -> None:
        self.imported: set[str] = set()
        self.process: Any = None
        self.random: Any = None
        self._lab = SimpleNamespace(**names)
        self._stand_ins: dict[str, Callable[[], object]] = {
            "asyncio": self._asyncio,
            "dataclasses": lambda: SimpleNamespace(**vars(dataclasses) | {"dataclass": _dataclass}),
            "logging": lambda: _Logger(show),
            "random": self._random,
        }

    def load(
        self, name: str, _globals: object = None, _locals: object = None, fromlist: Any = (), _level: int = 0
    ) -> object:
        """Stand in for ``__import__``. Raises Mistake for a module that the lab doesn't offer."""
        self.imported.add(name)
        if name == "quorumscope.lab" and fromlist:
            return self._lab
        if name in ("quorumscope", "quorumscope.lab"):
            return SimpleNamespace(lab=self._lab)
        if name in self._stand_ins:
            return self._stand_ins[name]()
        package = name.partition(".")[0]
        if package not in MODULES:
            raise Mistake(_MISTAKE_CODES.get(name, "import"), name=name)
        return __import__(name, fromlist=fromlist)

    def generator(self, seed: object) -> Any:
        """Return a new ``random.Random`` with a seed, or None if the file hasn't imported ``random``."""
        return type(self.random)(seed) if self.random else None

    def _random(self) -> object:
        """Build a ``random`` whose functions use the generator that is in ``self.random`` when they're called."""
        module = __import__("random")
        self.random = self.random or module.Random(0)

        def forward(name: str) -> Callable[..., object]:
            return lambda *arguments, **options: getattr(self.random, name)(*arguments, **options)

        def new_generator(seed: object = None) -> object:
            return module.Random(self.random.random() if seed is None else seed)

        functions = {name: forward(name) for name in module.__all__ if name.islower()}
        # The run chooses the seed.
        functions["seed"] = lambda *_: None
        return _StandIn(**functions, Random=new_generator)

    def _asyncio(self) -> object:
        """Build an ``asyncio`` that can only start tasks in the current process, and wait for them."""

        def create_task(awaitable: Any, **_: object) -> Any:
            return self.process.spawn(awaitable)

        def gather(*awaitables: Any, return_exceptions: bool = False) -> Any:
            tasks = [create_task(awaitable) for awaitable in awaitables]
            return create_task(_gather(tasks, return_exceptions))

        async def wait(awaitables: Iterable[Any], return_when: str = "ALL_COMPLETED", timeout: object = None) -> Any:
            if timeout is not None:
                raise Mistake("unsupported", name="wait_for")
            return await _wait({*map(create_task, awaitables)}, return_when)

        def as_completed(awaitables: Iterable[Any]) -> Iterator[Coroutine[Any, Any, Any]]:
            remaining = {*map(create_task, awaitables)}

            async def next_result() -> Any:
                done, _ = await _wait(remaining, "FIRST_COMPLETED")
                # A task's hash is its number, so this is the oldest one.
                task: Any = min(done, key=hash)
                remaining.remove(task)
                return task.result()

            return (next_result() for _ in range(len(remaining)))

        functions = {function.__name__: function for function in (create_task, gather, wait, as_completed)}
        constants = {name: name for name in ("ALL_COMPLETED", "FIRST_COMPLETED", "FIRST_EXCEPTION")}
        return _StandIn(
            **functions,
            **constants,
            ensure_future=create_task,
            CancelledError=CancelledError,
            TimeoutError=api.Timeout,
            Task=object,
        )


async def _wait(tasks: set[Any], return_when: str) -> tuple[set[Any], set[Any]]:
    """Wait as ``asyncio.wait`` does. Return the tasks that are done, and those that are pending."""
    while True:
        done = {task for task in tasks if task.done()}
        pending = tasks - done
        if not pending:
            return done, pending
        if return_when == "FIRST_COMPLETED" and done:
            return done, pending
        if return_when == "FIRST_EXCEPTION" and any(task.exception() for task in done):
            return done, pending
        await AnyOf(pending)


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


class AnyOf(set[Any]):
    """Awaiting this waits until one of these tasks is done."""

    def __await__(self) -> Generator["AnyOf", None, None]:
        yield self
