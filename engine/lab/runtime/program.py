"""Load a learner's source, with guards against typical mistakes. The guards are not a sandbox.

A step is one call into the learner's code. It starts with a fixed amount of fuel, and each turn of a loop and each call
of a function uses one unit. The hooks that count them come from ``syntax.py``.
"""

import ast
import builtins
import gc
import sys
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from traceback import walk_tb
from types import BuiltinMethodType, CellType, CodeType, FunctionType, MethodType
from typing import Any

from engine.lab.runtime import api, syntax
from engine.lab.runtime.data import COLLECTIONS, LEARNER_MODULE, Mistake, Opaque, Payload, encodable, is_plain, packed
from engine.lab.runtime.environment import Random
from engine.lab.runtime.modules import Modules

FILENAME = "<protocol>"
# How many turns of loops and calls one step can take. Unlike a time, this limit is the same on every computer.
FUEL = 100_000
# This many turns take about as long as the lab's own part of a step.
TURNS_PER_STEP = 50
# A new payload counts as steps, too: by its size if it can be packed, and as a fixed number if it needs a deep copy.
PACKED_BYTES_PER_STEP = 100
STEPS_PER_DEEP_COPY = 2
STEPS_PER_PROGRESS_REPORT = 2_000
PRINTED_LINES_MAX = 20
CACHED_PAYLOADS_MAX = 20_000
# Of a printed line, or the text of an error.
CHARACTERS_MAX = 300

# Their results differ between runs, or they reach outside of the simulation.
_BUILTINS_REFUSED = ("breakpoint", "hash", "id", "input", "open")
# These keep other objects inside, which can change.
_HOLDERS = (BuiltinMethodType, CellType, MethodType, classmethod, partial, property, staticmethod)


@contextmanager
def without_collecting_garbage() -> Iterator[None]:
    """Pause the garbage collector.

    A search keeps its states, so collecting would waste time. And a trace would see the coroutines of other runs end.
    """
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


def _unwind(_line: int) -> None:
    """Skip an ``except`` or ``finally`` that would hide a Mistake, or run when a crashed coroutine is collected."""
    error = sys.exception()
    if isinstance(error, Mistake | GeneratorExit):
        raise error


def _refuse(name: str, *_: object, **__: object) -> None:
    raise Mistake("builtin", name=name)


def _public(names: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out the names that begin and end with an underscore: those of Python, and the hooks."""
    return {name: value for name, value in names.items() if not (name.startswith("_") and name.endswith("_"))}


class Program:
    """A learner's code, ready to run. Loading it runs its top level, and raises Mistake if that fails.

    Attributes:
        node: Its last subclass of Node.
        client: Its last subclass of Client.
        returned_at: The line of its last ``return``, or the ``def`` of a function that has ended without one.
        without_return: The names of its functions that have no ``return`` with a value.
        printed: The lines that it has printed in the current step.
        work: How many steps it has taken. A long one counts as several. Budgets use this instead of a clock.
        on_work: Is called regularly while it runs.
        on_call: Gets the name of the method and the message, for each request that it sends.
    """

    def __init__(self, source: str) -> None:
        self.source = source
        self.returned_at = 0
        self.printed: list[str] = []
        self.work = 0
        self.on_work: Callable[[], None] = lambda: None
        self.on_call: Callable[[str, api.Message], None] | None = None
        self.modules = Modules(self._print)
        self._reported_work = 0
        self._fuel = FUEL
        self._payloads: dict[Hashable, Payload] = {}

        self._globals = self._initial_globals()
        self.run(exec, self._compile(), self._globals)

        classes = [value for value in self._globals.values() if isinstance(value, type)]
        self._classes = [cls for cls in classes if cls.__module__ == LEARNER_MODULE]
        self.node = self._last_subclass(api.Node)
        self.client = self._last_subclass(api.Client)
        self._initial_snapshots = self.run(self._snapshot_shared_data)

    def _initial_globals(self) -> dict[str, Any]:
        """Return the globals that the learner's code starts with: the hooks, and the lab's version of the builtins."""
        refused = {name: partial(_refuse, name) for name in _BUILTINS_REFUSED}
        replaced = {"print": self._print, "__import__": self.modules.load}
        return {
            "__name__": LEARNER_MODULE,
            "__builtins__": vars(builtins) | refused | replaced,
            "_charge_": self._charge,
            "_return_": self._note_return,
            "_unwind_": _unwind,
        }

    def _compile(self) -> CodeType:
        """Check the source, note what its syntax reveals, and compile it with the hooks. Raises Mistake."""
        try:
            tree = ast.parse(self.source, FILENAME)
            syntax.check_awaits(tree, has_tasks="asyncio" in syntax.imported_names(tree))
            self.without_return = syntax.functions_without_return(tree)
            self._definition_lines = syntax.definition_lines(tree)
            return compile(syntax.with_hooks(tree), FILENAME, "exec")
        except (SyntaxError, ValueError, RecursionError) as error:
            line = getattr(error, "lineno", None) or 0
            reason = getattr(error, "msg", str(error))
            raise Mistake("syntax", line, reason=reason) from None

    @property
    def has_timer(self) -> bool:
        return hasattr(self.node, "on_timer")

    def _last_subclass[T](self, base: type[T]) -> type[T]:
        subclasses = [cls for cls in self._classes if issubclass(cls, base)]
        if not subclasses:
            raise Mistake("no_class", name=base.__name__)
        return subclasses[-1]

    def payload(self, value: object) -> Payload:
        """Return the payload of some data. Most of it is sent many times, so it's cached if it can be packed.

        Raises Mistake if the value isn't data.
        """
        packed_value = packed(value)
        if not packed_value:
            self.work += STEPS_PER_DEEP_COPY
            return Payload(value)

        key = (type(value), packed_value)
        payload = self._payloads.get(key)
        if payload is None:
            if len(self._payloads) > CACHED_PAYLOADS_MAX:
                self._payloads.clear()
            self.work += len(packed_value) // PACKED_BYTES_PER_STEP
            payload = self._payloads[key] = Payload(value)
        return payload

    def spend(self, work: int) -> None:
        """Count some work, and call ``on_work`` if a progress report is due."""
        self.work += work
        if self.work > self._reported_work + STEPS_PER_PROGRESS_REPORT:
            self._reported_work = self.work
            self.on_work()

    def run[T](self, function: Callable[..., T], *arguments: object) -> T:
        """Run one step of the learner's code. Whatever goes wrong becomes a Mistake with a line."""
        turns_of_previous_step = FUEL - self._fuel
        self.spend(1 + turns_of_previous_step // TURNS_PER_STEP)
        self._fuel = FUEL
        self.printed = []
        self.returned_at = 0

        try:
            return function(*arguments)
        except KeyboardInterrupt, Opaque:
            raise
        except Mistake as mistake:
            mistake.line = mistake.line or self.line_of(mistake)
            raise
        except BaseException as error:
            reason = type(error).__name__
            # A learner's own exception can have a broken __str__.
            with suppress(Exception):
                reason = encodable(f"{reason}: {error}").removesuffix(": ")
            raise Mistake("exception", self.line_of(error), reason=reason[:CHARACTERS_MAX]) from None

    def line_of(self, error: BaseException) -> int:
        """Return the learner's line that an error comes from."""
        lines = [line for frame, line in walk_tb(error.__traceback__) if frame.f_code.co_filename == FILENAME]
        return lines[-1] if lines else self.returned_at

    def _charge(self, line: int) -> bool:
        """Use one unit of fuel. This returns True, so that it can be a condition in a comprehension."""
        self._fuel -= 1
        if self._fuel < 0:
            raise Mistake("endless_loop", line, turns=FUEL)
        return True

    def _note_return[T](self, line: int, value: T) -> T:
        self.returned_at = line
        return value

    def _print(self, *values: object, sep: str = " ", **_: object) -> None:
        if len(self.printed) < PRINTED_LINES_MAX:
            text = sep.join(map(str, values))
            self.printed.append(encodable(text)[:CHARACTERS_MAX])

    # Data that all processes share

    def check_shared(self) -> None:
        """Raise Mistake if something has changed that all nodes share. It would replicate without any message."""
        for (namespace, name), snapshot in self.run(self._snapshot_shared_data).items():
            is_new = (namespace, name) not in self._initial_snapshots
            if is_new or snapshot != self._initial_snapshots[namespace, name]:
                raise Mistake("shared", self._definition_lines.get(name, 0), name=name)

    def _snapshot_shared_data(self) -> dict[tuple[int, str], object]:
        """Return a snapshot of each global and each attribute of a class, by its namespace's number and its name."""
        classes = (*self._classes, api.Actor, api.Client, api.Message, api.Node, api.Timeout)
        namespaces = [self._globals, *map(vars, classes)]
        seen_ids = set(map(id, classes))
        snapshots = {}
        for number, namespace in enumerate(namespaces):
            for name, value in _public(namespace).items():
                snapshots[number, name] = self._snapshot(value, name, seen_ids)
        return snapshots

    def _snapshot(self, value: Any, name: str, seen_ids: set[int]) -> object:
        """Return something that is different once a value has changed, even in a closure or a default argument.

        Raises Mistake for an iterator, whose position can't be seen. ``name`` is the variable to blame for that.
        """
        if is_plain(value):
            return repr(value)
        if id(value) in seen_ids:
            return id(value)
        if isinstance(value, FunctionType) and value.__code__.co_filename != FILENAME:
            # A decorator from a library can wrap one of the learner's functions.
            return value, self._snapshot(getattr(value, "__wrapped__", None), name, seen_ids)
        if isinstance(value, Iterator) and not isinstance(value, (dict, *COLLECTIONS)):
            raise Mistake("shared_iterator", self._definition_lines.get(name, 0), name=name)

        if isinstance(value, Random):
            return value.getstate()

        seen_ids.add(id(value))
        return [self._snapshot(part, name, seen_ids) for part in _parts_of(value)]


def _parts_of(value: Any) -> Iterable[object]:
    """Return the objects directly inside a value, in which a learner's code could keep data."""
    if isinstance(value, FunctionType):
        defaults = value.__defaults__ or ()
        closure = value.__closure__ or ()
        keyword_defaults = value.__kwdefaults__ or {}
        return [*defaults, *closure, *keyword_defaults.values(), *vars(value).values()]
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, COLLECTIONS):
        return value
    if isinstance(value, type):
        return _public(vars(value)).values() if value.__module__ == LEARNER_MODULE else ()
    if type(value).__module__ == LEARNER_MODULE:
        # Python creates an object's dict on first use. If that happened later, it would look like a change.
        getattr(value, "__dict__", None)
        return gc.get_referents(value)
    if isinstance(value, _HOLDERS):
        return gc.get_referents(value)
    return ()
