"""Copy the state of a simulation.

Pickle copies everything, so no field has to be listed, and its bytes never leave ``fork``. Parts leave out what only
connects them, such as bound methods, and restore it afterward.
"""

import io
import pickle
from collections.abc import Callable, Iterator
from typing import Any

from msgspec import Struct


def without(part: object, *names: str) -> dict[str, object]:
    """Return a part's attributes for its ``__getstate__``, except the named ones."""
    state = vars(part).copy()
    for name in names:
        state.pop(name, None)
    return state


def fork[T](root: T, yield_control: Callable[[], None] | None = None) -> T:
    """Return an independent copy. Strings, bytes, and frozen Structs, most of a state, are shared: they never change.

    A large state takes seconds. ``yield_control`` is called every few milliseconds, and must leave it unchanged.
    """
    return forker(root, yield_control)()


def forks[T](root: T, yield_control: Callable[[], None] | None = None) -> Iterator[T]:
    """Yield copies like ``fork``, without end. Those after the first are several times faster."""
    copy = forker(root, yield_control)
    while True:
        yield copy()


def forker[T](root: T, yield_control: Callable[[], None] | None = None) -> Callable[[], T]:
    """Return a function that copies a state as it is now. Several tasks can call it at the same time."""
    state = _buffer(b"", yield_control)
    pickler = _SharingPickler(state, pickle.HIGHEST_PROTOCOL)
    pickler.dump(root)
    pickled = state.getvalue()
    shared = pickler.shared
    return lambda: _SharingUnpickler(_buffer(pickled, yield_control), shared).load()


def _buffer(content: bytes, yield_control: Callable[[], None] | None) -> io.BytesIO:
    return _YieldingBuffer(content, yield_control) if yield_control else io.BytesIO(content)


class _YieldingBuffer(io.BytesIO):
    """A buffer that yields before each of pickle's frames, which have about 64 kB."""

    def __init__(self, content: bytes, yield_control: Callable[[], None]) -> None:
        super().__init__(content)
        self._yield_control = yield_control

    def write(self, frame: Any, /) -> int:
        self._yield_control()
        return super().write(frame)

    def read(self, size: int | None = -1, /) -> bytes:
        self._yield_control()
        return super().read(size)


class _NeverChanges(dict[type, bool]):
    """Whether the values of a type never change, computed once per type."""

    def __missing__(self, kind: type) -> bool:
        is_frozen_struct = issubclass(kind, Struct) and bool(kind.__struct_config__.frozen)
        self[kind] = kind in (str, bytes) or is_frozen_struct
        return self[kind]


_never_changes = _NeverChanges()


class _SharingUnpickler(pickle.Unpickler):
    """An unpickler that takes the values that never change from ``shared``."""

    def __init__(self, state: io.BytesIO, shared: list[object]) -> None:
        super().__init__(state)
        # A method would be slower.
        self.persistent_load = shared.__getitem__  # type: ignore[assignment]


class _SharingPickler(pickle.Pickler):
    """A pickler that puts values that never change into ``shared``, and only writes their index."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.shared: list[object] = []

    def persistent_id(self, part: object) -> int | None:
        if _never_changes[type(part)]:
            self.shared.append(part)
            return len(self.shared) - 1
        return None
