"""Load a learner's source, with guards against typical mistakes. The guards are not a sandbox."""

import ast
import builtins
import gc
import sys
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from traceback import walk_tb
from types import BuiltinMethodType, CellType, FunctionType, MethodType
from typing import Any, TypeVar

from engine.lab.runtime import api
from engine.lab.runtime.data import COLLECTIONS, LEARNER_MODULE, PLAIN, Mistake, Opaque, Payload, encodable, packed
from engine.lab.runtime.modules import Modules

FILENAME = "<protocol>"
# How many turns of loops and calls one step can take. Unlike a time, this limit is the same on every computer.
FUEL = 100_000
# This many turns take about as long as the lab's own part of a step.
TURNS_PER_STEP = 50
PROGRESS_EVERY = 2_000
PRINTED_MAX = 20
PAYLOADS_MAX = 20_000

# Their results differ between runs, or they reach outside of the simulation.
_BUILTINS_REFUSED = ("breakpoint", "hash", "id", "input", "open")
_HOLDERS = (BuiltinMethodType, CellType, MethodType, classmethod, partial, property, staticmethod)

T = TypeVar("T")


@contextmanager
def without_collecting_garbage() -> Iterator[None]:
    """A search keeps its states, so that would waste time. And a trace would see the coroutines of other runs end."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


def _hook(name: str, line: int, *arguments: ast.expr) -> ast.Call:
    return ast.Call(ast.Name(name, ast.Load()), [ast.Constant(line), *arguments], [])


def _unwind(_line: int) -> None:
    """Skip an ``except`` or ``finally`` that would hide a Mistake, or run when a crashed coroutine is collected."""
    if isinstance(error := sys.exc_info()[1], Mistake | GeneratorExit):
        raise error


class _Instrument(ast.NodeTransformer):
    """Charge fuel for each turn of a loop and each call, and record where a function returns."""

    def _charge(self, node: Any) -> Any:
        self.generic_visit(node)
        node.body.insert(0, ast.copy_location(ast.Expr(_hook("_charge_", node.lineno)), node))
        return node

    def _function(self, node: Any) -> Any:
        node.body.append(ast.copy_location(ast.Expr(_hook("_return_", node.end_lineno, ast.Constant(None))), node))
        return self._charge(node)

    visit_While = visit_For = visit_AsyncFor = _charge  # noqa: N815
    visit_FunctionDef = visit_AsyncFunctionDef = _function  # noqa: N815

    def visit_Try(self, node: ast.Try) -> ast.Try:
        self.generic_visit(node)
        for body in filter(None, (node.finalbody, *(handler.body for handler in node.handlers))):
            body.insert(0, ast.copy_location(ast.Expr(_hook("_unwind_", node.lineno)), node))
        return node

    def visit_comprehension(self, node: ast.comprehension) -> ast.comprehension:
        self.generic_visit(node)
        node.ifs.insert(0, ast.copy_location(_hook("_charge_", node.iter.lineno), node.iter))
        return node

    def visit_Return(self, node: ast.Return) -> ast.Return:
        self.generic_visit(node)
        if node.value:
            node.value = ast.copy_location(_hook("_return_", node.lineno, node.value), node)
        return node


def _check_awaits(tree: ast.Module, *, has_tasks: bool) -> None:
    """Raise Mistake if the code calls one of its async methods without ``await``."""
    nodes = list(ast.walk(tree))
    plain = [node for node in nodes if isinstance(node, ast.FunctionDef)]
    names = {"quorum", "ask"} | {node.name for node in nodes if isinstance(node, ast.AsyncFunctionDef)}
    names -= {function.name for function in plain}
    awaited: set[ast.AST] = set()
    for node in nodes:
        match node:
            case ast.Await(ast.Call() as call) | ast.AsyncFor(iter=call) | ast.comprehension(iter=call, is_async=1):
                awaited.add(call)
            case ast.Lambda():
                awaited.update(ast.walk(node))
            # It awaits something that it has created before, which may be any of its calls.
            case ast.AsyncFunctionDef() if any(
                isinstance(one, ast.Await) and not isinstance(one.value, ast.Call) for one in ast.walk(node)
            ):
                awaited.update(ast.walk(node))
    # Any call whose result is used may become a task.
    if has_tasks:
        awaited |= set(nodes) - {node.value for node in nodes if isinstance(node, ast.Expr)}
    # A plain function can leave the waiting to its caller.
    awaited |= {node.value for one in plain for node in ast.walk(one) if isinstance(node, ast.Return) and node.value}
    for node in nodes:
        match node:
            case ast.Await(ast.Subscript(ast.Call(ast.Attribute(ast.Name("self"), name)))) if name in names:
                raise Mistake("await_order", node.lineno, name=name)
            case ast.Call(ast.Attribute(ast.Name("self"), name)) if name in names and node not in awaited:
                raise Mistake("no_await", node.lineno, name=name)


def _refuse(name: str, *_: object, **__: object) -> None:
    raise Mistake("builtin", name=name)


def _public(names: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out what Python keeps for itself."""
    return {name: value for name, value in names.items() if not name[0] == name[-1] == "_"}


class Program:
    """A learner's code, ready to run. Loading it runs its top level, and raises Mistake if that fails.

    Attributes:
        node: Its last subclass of Node.
        client: Its last subclass of Client.
        returned_at: The line at which one of its functions has returned last.
        without_return: The names of its functions that have no ``return`` with a value.
        printed: The lines that it has printed in the current step.
        work: How many steps it has taken. A long one counts as several. Budgets use this instead of a clock.
        on_work: Is called regularly while it runs.
        on_call: Gets the name of the method and the message, for each request that it sends.
    """

    def __init__(self, source: str) -> None:
        self.source, self.returned_at = source, 0
        self.printed: list[str] = []
        self.work = self._reported = 0
        self.on_work: Callable[[], None] = lambda: None
        self.on_call: Callable[[str, api.Message], None] | None = None
        self.modules = Modules(self._print)
        self._fuel = FUEL
        self._payloads: dict[Hashable, Payload] = {}
        own = {name: partial(_refuse, name) for name in _BUILTINS_REFUSED} | {
            "print": self._print,
            "__import__": self.modules.load,
        }
        # Dataclasses look up the module of their class, so it has to be one that exists.
        self._names: dict[str, Any] = {"__name__": LEARNER_MODULE, "__builtins__": vars(builtins) | own}
        self._names |= {"_charge_": self._charge, "_return_": self._return, "_unwind_": _unwind}
        try:
            tree = ast.parse(source, FILENAME)
            imported = {one.name for one in ast.walk(tree) if isinstance(one, ast.alias)}
            imported |= {one.module for one in ast.walk(tree) if isinstance(one, ast.ImportFrom) and one.module}
            # The search has to know about these before a method gets to import them.
            for name in imported & {"asyncio", "random"}:
                self.modules.load(name)
            _check_awaits(tree, has_tasks="asyncio" in self.modules.imported)
            self.without_return = {
                function.name
                for function in ast.walk(tree)
                if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef)
                and not any(isinstance(one, ast.Return) and one.value for one in ast.walk(function))
            }
            code = compile(ast.fix_missing_locations(_Instrument().visit(tree)), FILENAME, "exec")
        except (SyntaxError, ValueError, RecursionError) as error:
            line, reason = getattr(error, "lineno", None) or 0, getattr(error, "msg", str(error))
            raise Mistake("syntax", line, reason=reason) from None
        self.run(exec, code, self._names)
        self._classes = [
            one for one in self._names.values() if isinstance(one, type) and one.__module__ == LEARNER_MODULE
        ]
        self.node, self.client = self._last(api.Node), self._last(api.Client)
        self._assigned_at = {
            node.id: node.lineno
            for node in reversed(list(ast.walk(tree)))
            if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)
        } | {
            node.name: node.lineno
            for node in ast.walk(tree)
            if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        }
        self._shared_at_first = self.run(self._shared)

    @property
    def has_timer(self) -> bool:
        return hasattr(self.node, "on_timer")

    def _last(self, base: type[T]) -> type[T]:
        if found := [one for one in self._classes if issubclass(one, base)]:
            return found[-1]
        raise Mistake("no_class", name=base.__name__)

    def payload(self, value: object) -> Payload:
        """Return the payload of some data. Most of it is sent many times, so it's kept."""
        if not (data := packed(value)):
            self.work += 2
            return Payload(value)
        if (found := self._payloads.get(key := (type(value), data))) is None:
            if len(self._payloads) > PAYLOADS_MAX:
                self._payloads.clear()
            self.work += len(data) // 100
            found = self._payloads[key] = Payload(value)
        return found

    def spend(self, work: int) -> None:
        self.work += work
        if self.work > self._reported + PROGRESS_EVERY:
            self._reported = self.work
            self.on_work()

    def run(self, function: Callable[..., T], *arguments: object) -> T:
        """Run one step of the learner's code. Whatever goes wrong becomes a Mistake with a line."""
        self.spend(1 + (FUEL - self._fuel) // TURNS_PER_STEP)
        self._fuel, self.printed, self.returned_at = FUEL, [], 0
        try:
            return function(*arguments)
        except (KeyboardInterrupt, Opaque):
            raise
        except BaseException as error:
            if not isinstance(error, Mistake):
                reason = type(error).__name__
                with suppress(Exception):
                    reason = encodable(f"{reason}: {error}").removesuffix(": ")
                raise Mistake("exception", self.line_of(error), reason=reason[:300]) from None
            error.line = error.line or self.line_of(error)
            raise

    def line_of(self, error: BaseException) -> int:
        """Return the learner's line that an error comes from."""
        lines = [line for frame, line in walk_tb(error.__traceback__) if frame.f_code.co_filename == FILENAME]
        return lines[-1] if lines else self.returned_at

    def _charge(self, line: int) -> bool:
        self._fuel -= 1
        if self._fuel < 0:
            raise Mistake("endless_loop", line, turns=FUEL)
        return True

    def _return(self, line: int, value: T) -> T:
        self.returned_at = line
        return value

    def _print(self, *values: object, sep: str = " ", **_: object) -> None:
        if len(self.printed) < PRINTED_MAX:
            self.printed.append(encodable(sep.join(map(str, values)))[:300])

    def _shared(self) -> dict[tuple[int, str], object]:
        """Return the data that all processes can reach from the globals and the classes."""
        classes = (*self._classes, api.Actor, api.Client, api.Message, api.Node, api.Timeout)
        seen = set(map(id, classes))
        return {
            (place, name): self._snapshot(value, name, seen)
            for place, names in enumerate((self._names, *map(vars, classes)))
            for name, value in _public(names).items()
        }

    def _snapshot(self, value: Any, name: str, seen: set[int]) -> object:
        """Return something that is different once a value has changed, even in a closure or a default argument."""
        if isinstance(value, PLAIN):
            return repr(value)
        if id(value) in seen:
            return id(value)
        parts: Iterable[object] = ()
        if isinstance(value, FunctionType):
            if value.__code__.co_filename != FILENAME:
                return value
            parts = [*(value.__defaults__ or ()), *(value.__closure__ or ())]
            parts += [*(value.__kwdefaults__ or {}).values(), *vars(value).values()]
        elif isinstance(value, dict):
            parts = [*value, *value.values()]
        elif isinstance(value, COLLECTIONS):
            parts = value
        elif isinstance(value, type):
            parts = _public(vars(value)).values() if value.__module__ == LEARNER_MODULE else ()
        elif isinstance(value, Iterator):
            raise Mistake("shared_iterator", self._assigned_at.get(name, 0), name=name)
        elif type(value).__module__ == LEARNER_MODULE:
            # This moves its attributes into a dict, where they stay.
            getattr(value, "__dict__", None)
            parts = gc.get_referents(value)
        elif isinstance(value, _HOLDERS):
            parts = gc.get_referents(value)
        elif hasattr(type(value), "cache_info"):
            return value.cache_info().currsize
        elif type(value).__name__ == "Random":
            return value.getstate()
        seen.add(id(value))
        return [self._snapshot(part, name, seen) for part in parts]

    def check_shared(self) -> None:
        """Raise Mistake if something has changed that all nodes share. It would replicate without any message."""
        for (place, name), snapshot in self.run(self._shared).items():
            if (place, name) not in self._shared_at_first or self._shared_at_first[place, name] != snapshot:
                raise Mistake("shared", self._assigned_at.get(name, 0), name=name)
