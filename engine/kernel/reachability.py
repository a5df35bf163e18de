"""Find everything that a state refers to, as a garbage collector does. No field has to be listed."""

import gc
from collections.abc import Iterator
from types import BuiltinFunctionType, FunctionType, ModuleType

from msgspec import Struct
from msgspec.structs import astuple

_CODE = (type, ModuleType, FunctionType, BuiltinFunctionType)


def reachable(root: object, skipped: tuple[type, ...] = ()) -> Iterator[object]:
    """Yield each object that can be reached from ``root``, once. Code and instances of ``skipped`` are dead ends."""
    dead_ends = _CODE + skipped
    visited: set[int] = set()
    stack = [root]
    while stack:
        part = stack.pop()
        if id(part) in visited:
            continue
        visited.add(id(part))
        if type(part) is str or type(part) is int:
            yield part
        elif not isinstance(part, dead_ends):
            yield part
            # The collector doesn't know the fields of most Structs, nor keys that are strings.
            stack += astuple(part) if isinstance(part, Struct) else gc.get_referents(part)
            if isinstance(part, dict):
                stack += part
