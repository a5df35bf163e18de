"""What a learner's code can import. Three modules have stand-ins, because a run has no clock and has to repeat."""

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
_REASONS = {"time": "clock", "datetime": "clock", "secrets": "chance", "uuid": "chance"}


class CancelledError(Exception):
    """The result of a task that was canceled."""


class _StandIn(SimpleNamespace):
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
        is_level = name in ("debug", "info", "warning", "error", "exception", "critical")
        return self._log if is_level else 0 if name.isupper() else lambda *_, **__: self

    def _log(self, text: object, *arguments: object, **_: object) -> None:
        with suppress(TypeError, ValueError):
            self._show(str(text) % arguments if arguments else str(text))


def _dataclass(cls: type | None = None, **options: Any) -> Any:
    """A message is a dataclass already."""
    if cls is None:
        return partial(_dataclass, **options)
    return cls if issubclass(cls, api.Message) else dataclasses.dataclass(cls, **options)


class Modules:
    """The modules of one file.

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

    def load(self, name: str, _globals: object = None, _locals: object = None, names: Any = (), _: int = 0) -> object:
        """Stand in for ``__import__``."""
        self.imported.add(name)
        if name in ("quorumscope", "quorumscope.lab"):
            return self._lab if names and name != "quorumscope" else SimpleNamespace(lab=self._lab)
        if name in self._stand_ins:
            return self._stand_ins[name]()
        if name.partition(".")[0] not in MODULES:
            raise Mistake(_REASONS.get(name, "import"), name=name)
        return __import__(name, fromlist=names)

    def generator(self, seed: object) -> Any:
        """Return a new generator with a seed, or None if the file has no use for one."""
        return type(self.random)(seed) if self.random else None

    def _random(self) -> object:
        module = __import__("random")
        self.random = self.random or module.Random(0)

        def draw(name: str) -> Callable[..., object]:
            return lambda *arguments, **options: getattr(self.random, name)(*arguments, **options)

        # The run chooses the seed.
        own = {name: draw(name) for name in module.__all__ if name.islower()} | {"seed": lambda *_: None}
        return _StandIn(**own, Random=lambda seed=None: module.Random(self.random.random() if seed is None else seed))

    def _asyncio(self) -> object:
        def create_task(awaitable: Any, **_: object) -> Any:
            return self.process.spawn(awaitable)

        def gather(*awaitables: Any, return_exceptions: bool = False) -> Any:
            return create_task(_gather([*map(create_task, awaitables)], return_exceptions))

        async def wait(awaitables: Iterable[Any], return_when: str = "ALL_COMPLETED", timeout: object = None) -> Any:
            if timeout is not None:
                raise Mistake("unsupported", name="wait_for")
            return await _wait({*map(create_task, awaitables)}, return_when)

        def as_completed(awaitables: Iterable[Any]) -> Iterator[Coroutine[Any, Any, Any]]:
            left = {*map(create_task, awaitables)}

            async def first() -> Any:
                done, _ = await _wait(left, "FIRST_COMPLETED")
                task: Any = min(done, key=hash)
                left.remove(task)
                return task.result()

            return (first() for _ in range(len(left)))

        functions = {one.__name__: one for one in (create_task, gather, wait, as_completed)}
        constants = {name: name for name in ("ALL_COMPLETED", "FIRST_COMPLETED", "FIRST_EXCEPTION")}
        return _StandIn(
            **functions,
            **constants,
            ensure_future=create_task,
            CancelledError=CancelledError,
            TimeoutError=api.Timeout,
            Task=object,
        )


async def _wait(tasks: set[Any], until: str) -> tuple[set[Any], set[Any]]:
    while True:
        done = {task for task in tasks if task.done()}
        has_error = any(task.exception() for task in done)
        if done == tasks or (done and until == "FIRST_COMPLETED") or (has_error and until == "FIRST_EXCEPTION"):
            return done, tasks - done
        await AnyOf(tasks - done)


async def _gather(tasks: list[Any], returns_exceptions: bool) -> list[Any]:
    await _wait(set(tasks), "ALL_COMPLETED" if returns_exceptions else "FIRST_EXCEPTION")
    if not returns_exceptions and (error := next((task.error for task in tasks if task.error), None)):
        raise error
    return [task.error or task.result() for task in tasks]


class AnyOf(set[Any]):
    """Awaiting this waits until one of these tasks is done."""

    def __await__(self) -> Generator["AnyOf", None, None]:
        yield self
