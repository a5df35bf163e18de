"""Load a learner's source, with guards against typical mistakes. The guards are not a sandbox."""

import ast
import builtins
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum
from functools import partial
from traceback import walk_tb
from types import FunctionType, SimpleNamespace
from typing import Any, TypeVar

from msgspec import Struct, structs

from engine.changes import Fact
from engine.lab import api

FILENAME = "<protocol>"
# How many turns of loops and calls one step can take. Unlike a time, this limit is the same on every computer.
FUEL = 100_000
PRINTED_MAX = 20

_API = SimpleNamespace(Client=api.Client, Message=api.Message, Node=api.Node, Timeout=api.Timeout)
_MODULES = (
    "__future__",
    "collections",
    "copy",
    "dataclasses",
    "enum",
    "functools",
    "itertools",
    "math",
    "operator",
    "typing",
)
_REASONS = {"time": "clock", "datetime": "clock", "random": "chance", "secrets": "chance", "uuid": "chance"}
# Their results differ between runs, or they reach outside of the simulation.
_BUILTINS_REFUSED = ("breakpoint", "hash", "id", "input", "open")
_PLAIN = (str, int, float, bytes, range, Enum, type(None))

T = TypeVar("T")


class Mistake(BaseException):
    """Something is wrong with the code itself. It isn't an Exception, so that ``except Exception`` doesn't hide it.

    Attributes:
        code: Names its sentence, ``exercise.mistake.<code>``, which the ``facts`` complete.
        line: Its line in the learner's source, or 0.
    """

    def __init__(self, code: str, line: int = 0, /, **facts: Fact) -> None:
        super().__init__(code)
        self.code, self.line, self.facts = code, line, facts


def text_of(value: object) -> str:
    """Return a text that is the same for the same data. The order of a dict counts, because code can see it.

    Raises Mistake if the value isn't plain data.
    """
    kind = type(value)
    if isinstance(value, _PLAIN):
        return repr(value)
    if isinstance(value, dict):
        return "{" + ", ".join(f"{text_of(key)}: {text_of(item)}" for key, item in value.items()) + "}"
    if isinstance(value, set | frozenset):
        return "{" + ", ".join(sorted(map(text_of, value))) + "}" if value else "set()"
    if isinstance(value, list | tuple | deque):
        items = ", ".join(map(text_of, value))
        return f"[{items}]" if kind is list else f"{'' if kind is tuple else kind.__name__}({items})"
    if isinstance(value, Struct) or (hasattr(value, "__dict__") and not callable(value)):
        fields = structs.asdict(value) if isinstance(value, Struct) else vars(value)
        return f"{kind.__name__}({', '.join(f'{name}={text_of(item)}' for name, item in fields.items())})"
    raise Mistake("not_data", kind=kind.__name__)


def _hook(name: str, line: int, *arguments: ast.expr) -> ast.Call:
    return ast.Call(ast.Name(name, ast.Load()), [ast.Constant(line), *arguments], [])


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

    def visit_comprehension(self, node: ast.comprehension) -> ast.comprehension:
        self.generic_visit(node)
        node.ifs.insert(0, ast.copy_location(_hook("_charge_", node.iter.lineno), node.iter))
        return node

    def visit_Return(self, node: ast.Return) -> ast.Return:
        self.generic_visit(node)
        if node.value:
            node.value = ast.copy_location(_hook("_return_", node.lineno, node.value), node)
        return node


def _check_awaits(tree: ast.Module) -> None:
    """Raise Mistake if the code calls one of its async methods without ``await``."""
    nodes = list(ast.walk(tree))
    plain = [node for node in nodes if isinstance(node, ast.FunctionDef)]
    names = {"quorum", "ask"} | {node.name for node in nodes if isinstance(node, ast.AsyncFunctionDef)}
    names -= {function.name for function in plain}
    awaited = {node.value for node in nodes if isinstance(node, ast.Await)}
    # A plain function can leave the waiting to its caller.
    awaited |= {node.value for one in plain for node in ast.walk(one) if isinstance(node, ast.Return) and node.value}
    for node in nodes:
        match node:
            case ast.Call(ast.Attribute(ast.Name("self"), name)) if name in names and node not in awaited:
                raise Mistake("no_await", node.lineno, name=name)


def _import(name: str, _globals: object = None, _locals: object = None, names: Any = (), _level: int = 0) -> object:
    if name in ("quorumscope", "quorumscope.lab"):
        return _API if names and name != "quorumscope" else SimpleNamespace(lab=_API)
    if name.partition(".")[0] not in _MODULES:
        raise Mistake(_REASONS.get(name, "import"), name=name)
    return __import__(name, fromlist=names)


def _refuse(name: str, *_: object, **__: object) -> None:
    raise Mistake("builtin", name=name)


class Program:
    """A learner's code, ready to run. Loading it runs its top level, and raises Mistake if that fails.

    Attributes:
        node: Its last subclass of Node.
        client: Its last subclass of Client.
        returned_at: The line at which one of its functions has returned last.
        printed: The lines that it has printed in the current step.
    """

    def __init__(self, source: str) -> None:
        self.returned_at = 0
        self.printed: list[str] = []
        self._fuel = FUEL
        own = {name: partial(_refuse, name) for name in _BUILTINS_REFUSED} | {
            "print": self._print,
            "__import__": _import,
        }
        # Dataclasses look up the module of their class, so it has to be one that exists.
        self._names: dict[str, Any] = {"__name__": __package__, "__builtins__": vars(builtins) | own}
        self._names |= {"_charge_": self._charge, "_return_": self._return}
        try:
            tree = ast.parse(source, FILENAME)
            _check_awaits(tree)
            code = compile(ast.fix_missing_locations(_Instrument().visit(tree)), FILENAME, "exec")
        except (SyntaxError, ValueError, RecursionError) as error:
            line, reason = getattr(error, "lineno", None) or 0, getattr(error, "msg", str(error))
            raise Mistake("syntax", line, reason=reason) from None
        with self.running():
            exec(code, self._names)
        self._classes = [one for one in self._names.values() if isinstance(one, type) and one.__module__ == __package__]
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
        self._shared_at_first = self._shared()

    @property
    def has_timer(self) -> bool:
        return hasattr(self.node, "on_timer")

    def _last(self, base: type[T]) -> type[T]:
        if found := [one for one in self._classes if issubclass(one, base)]:
            return found[-1]
        raise Mistake("no_class", name=base.__name__)

    @contextmanager
    def running(self) -> Iterator[None]:
        """Run one step of the learner's code. Whatever goes wrong becomes a Mistake with a line."""
        self._fuel, self.printed, self.returned_at = FUEL, [], 0
        try:
            yield
        except (Exception, SystemExit, Mistake) as error:
            lines = [line for frame, line in walk_tb(error.__traceback__) if frame.f_code.co_filename == FILENAME]
            if not isinstance(error, Mistake):
                reason = f"{type(error).__name__}: {error}".removesuffix(": ")
                raise Mistake("exception", lines[-1] if lines else self.returned_at, reason=reason[:300]) from None
            error.line = error.line or (lines[-1] if lines else self.returned_at)
            raise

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
            self.printed.append(sep.join(map(str, values))[:300])

    def _shared(self) -> dict[tuple[int, str], str]:
        """Return the data that all processes can see: globals, attributes of classes, and default arguments."""
        found = {}
        for place, names in enumerate((self._names, *map(vars, self._classes))):
            for name, value in names.items():
                data = value.__defaults__ if isinstance(value, FunctionType) else value
                is_data = isinstance(data, (*_PLAIN, dict, list, set, tuple, deque)) or type(data) in self._classes
                if is_data and not name.startswith("__") and not name.endswith("_"):
                    try:
                        found[place, name] = text_of(data)
                    except Mistake:
                        # A table of functions, for example.
                        found[place, name] = repr(data)
        return found

    def check_shared(self) -> None:
        """Raise Mistake if something has changed that all nodes share. It would replicate without any message."""
        for (place, name), text in self._shared().items():
            if self._shared_at_first.get((place, name)) != text:
                raise Mistake("shared", self._assigned_at.get(name, 0), name=name)
