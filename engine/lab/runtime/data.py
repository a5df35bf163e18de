"""A learner's data: its text, its copies, and the error for code that can't continue.

Data is a plain value, a collection or a dict of data, or an object of one of the learner's classes that holds data.
"""

import marshal
import re
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from copy import deepcopy
from enum import Enum
from functools import partial
from typing import Any

from engine.lab.runtime.api import Actor, Message
from engine.model.changes import Fact

# The ``__name__`` in a learner's code. Dataclasses look up the module of their class, so it has to be one that exists.
LEARNER_MODULE = "engine.lab"
_PLAIN_TYPES = (str, int, float, bytes, range, Enum, type(None))
# The objects of these modules can't change either.
_PLAIN_MODULES = frozenset(("datetime", "decimal", "fractions", "uuid"))
COLLECTIONS = (list, tuple, set, frozenset, deque)
_DEPTH_SHOWN = 8


class Mistake(BaseException):
    """Something is wrong with the code itself. It isn't an Exception, so that ``except Exception`` doesn't hide it.

    Attributes:
        code: Names its sentence, ``exercise.mistake.<code>``, which the ``facts`` complete.
        line: Its line in the learner's source, or 0.
    """

    def __init__(self, code: str, line: int = 0, /, **facts: Fact) -> None:
        super().__init__(code)
        self.code = code
        self.line = line
        self.facts = facts


class Opaque(BaseException):
    """A process has something other than data in its memory, so two of its states can't be compared."""


def is_plain(value: object) -> bool:
    """Return whether a value has no parts that could change, so that its ``repr`` says everything."""
    return isinstance(value, _PLAIN_TYPES) or type(value).__module__ in _PLAIN_MODULES


def packed(value: Any) -> bytes:
    """Serialize some data, or a message's fields. Return empty bytes if it has a type that marshal can't handle."""
    try:
        # Version 2 always gives the same bytes for the same data.
        return marshal.dumps(vars(value) if isinstance(value, Message) else value, 2)
    except ValueError:
        return b""


class Payload(str):
    """The text of some data, which also keeps a private copy of it. So processes never share an object."""

    def __new__(cls, value: object) -> Payload:
        return super().__new__(cls, text_of(value))

    def __init__(self, value: object) -> None:
        self.type = type(value)
        # Unpacking is much quicker than a deep copy, which is only for data that can't be packed.
        self._packed = packed(value)
        self._value = None if self._packed else deepcopy(value)

    @property
    def value(self) -> Any:
        """A new copy of the data."""
        if not self._packed:
            return deepcopy(self._value)
        if not issubclass(self.type, Message):
            return marshal.loads(self._packed)
        message = object.__new__(self.type)
        vars(message).update(marshal.loads(self._packed))
        return message

    @property
    def arguments(self) -> Iterable[object]:
        """New copies of a message's fields."""
        fields = marshal.loads(self._packed) if self._packed else vars(self.value)
        return fields.values()


def text_of(value: object, *, sorts_dicts: bool = False) -> str:
    """Return a text that is the same for the same data. By default, the order of a dict counts, since code can see it.

    Raises Mistake if the value isn't plain data.
    """
    if is_plain(value):
        return repr(value)
    text_of_part = partial(text_of, sorts_dicts=True) if sorts_dicts else text_of
    return _container_text(value, text_of_part, sorts_dicts)


def result_text(result: str | None) -> str:
    """Return what a client got, for a sentence. An empty text needs quotes, or it would look like a missing word."""
    return f'"{result}"' if result is not None and not result.strip() else str(result)


def shown(value: object, ancestor_ids: tuple[int, ...] = ()) -> str:
    """Write some data as Python does, with an ellipsis for what isn't data, contains itself, or is too deep."""
    try:
        if is_plain(value):
            return repr(value)
        if id(value) in ancestor_ids or len(ancestor_ids) > _DEPTH_SHOWN:
            return "…"
        show_part = partial(shown, ancestor_ids=(*ancestor_ids, id(value)))
        text = _container_text(value, show_part, sorts_dicts=False)
        # A Counter equals a dict, and a frozenset a set, so only the text for people names these types.
        if isinstance(value, dict | frozenset) and type(value) is not dict:
            return f"{type(value).__name__}({text if value else ''})"
        return text
    # Even repr can fail, as it does for a huge number.
    except Mistake, Exception:
        return "…"


def _container_text(container: object, text_of_part: Callable[[object], str], sorts_dicts: bool) -> str:
    """Write a dict, a collection, or a learner's object much as ``repr`` does, but with sets in a fixed order."""
    if isinstance(container, dict):
        entries = [f"{text_of_part(key)}: {text_of_part(value)}" for key, value in container.items()]
        if sorts_dicts:
            entries.sort()
        return "{" + ", ".join(entries) + "}"

    if isinstance(container, set | frozenset):
        members = ", ".join(sorted(map(text_of_part, container)))
        return "{" + members + "}" if container else "set()"

    kind = type(container)
    is_named_tuple = hasattr(kind, "_fields")
    if isinstance(container, COLLECTIONS) and not is_named_tuple:
        items = ", ".join(map(text_of_part, container))
        if kind is list:
            return f"[{items}]"
        if kind is tuple:
            return f"({items},)" if len(container) == 1 else f"({items})"
        return f"{kind.__name__}([{items}])"

    fields = ", ".join(f"{name}={text_of_part(value)}" for name, value in fields_of(container).items())
    return f"{kind.__name__}({fields})"


def mentions(text: str, value: str | None) -> bool:
    """Return whether the text of some data has a value that a client has written: in quotes, or as a whole word."""
    if not value or value not in text:
        return False
    if repr(value) in text:
        return True
    # Without its quotes, a value as short as "12" could be a version.
    return len(value) > 2 and bool(re.search(rf"\b{re.escape(value)}\b", text))


def encodable(text: str) -> str:
    """Escape any lone surrogates, which neither JSON nor a terminal can take."""
    return text.encode(errors="backslashreplace").decode()


def fields_of(value: Any) -> dict[str, Any]:
    """Return the attributes of a named tuple, or of an object of the learner's. Raises Mistake for any other."""
    if isinstance(value, tuple):
        return dict(zip(getattr(value, "_fields", ()), value, strict=True))
    # SimpleNamespace is from "types".
    if type(value).__module__ not in (LEARNER_MODULE, "types") or isinstance(value, Actor):
        raise Mistake("not_data", kind=type(value).__name__)
    if hasattr(value, "__dict__"):
        return dict(vars(value))
    slots = [name for base in type(value).__mro__ for name in getattr(base, "__slots__", ())]
    return {name: getattr(value, name) for name in slots if hasattr(value, name)}


def mutables_in(value: object) -> Iterator[object]:
    """Yield the parts of some data that can change, once for each place where they are."""
    if is_plain(value) or isinstance(value, frozenset):
        return
    if not isinstance(value, tuple | Message):
        yield value
    if isinstance(value, set):
        return

    if isinstance(value, COLLECTIONS):
        parts = value
    elif isinstance(value, dict):
        parts = value.values()
    else:
        parts = fields_of(value).values()
    for part in parts:
        yield from mutables_in(part)
