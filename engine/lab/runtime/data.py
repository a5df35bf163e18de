"""A learner's data: its text, its copies, and the error for code that can't continue."""

import marshal
import re
from collections import deque
from collections.abc import Iterable, Iterator
from copy import deepcopy
from enum import Enum
from functools import partial
from typing import Any

from engine.lab.runtime.api import Actor, Message
from engine.model.changes import Fact

# The ``__name__`` in a learner's code. Dataclasses look up the module of their class, so it has to be one that exists.
LEARNER_MODULE = "engine.lab"
PLAIN = (str, int, float, bytes, range, Enum, type(None))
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
        self.code, self.line, self.facts = code, line, facts


class Opaque(BaseException):
    """A process has something other than data in its memory, so two of its states can't be compared."""


def packed(value: Any) -> bytes:
    """Return some data, or a message's fields, in marshal's format. That's empty unless it only has built-in types."""
    try:
        # Version 2 always gives the same bytes for the same data.
        return marshal.dumps(vars(value) if isinstance(value, Message) else value, 2)
    except ValueError:
        return b""


class Payload(str):
    """The text of some data, which also keeps a private copy of it. So processes never share an object."""

    def __new__(cls, value: object) -> "Payload":
        return super().__new__(cls, text_of(value))

    def __init__(self, value: object) -> None:
        # Unpacking is much quicker than a deep copy.
        self.type, self._packed = type(value), packed(value)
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
        return (marshal.loads(self._packed) if self._packed else vars(self.value)).values()


def text_of(value: object, *, sorts_dicts: bool = False) -> str:
    """Return a text that is the same for the same data. By default, the order of a dict counts, since code can see it.

    Raises Mistake if the value isn't plain data.
    """
    if isinstance(value, PLAIN):
        return repr(value)
    return _joined(value, partial(text_of, sorts_dicts=True) if sorts_dicts else text_of, sorts_dicts)


def shown(value: object, within: tuple[int, ...] = ()) -> str:
    """Return a text for people. It has an ellipsis for anything that isn't data, or that contains itself."""
    try:
        if isinstance(value, PLAIN):
            return repr(value)
        if id(value) not in within and len(within) <= _DEPTH_SHOWN:
            return _joined(value, partial(shown, within=(*within, id(value))), False)
    # Even repr can fail, as it does for a huge number.
    except (Mistake, Exception):
        pass
    return "…"


def _joined(value: object, text: Any, sorts_dicts: bool) -> str:
    kind = type(value)
    if isinstance(value, dict):
        entries = [f"{text(key)}: {text(item)}" for key, item in value.items()]
        return "{" + ", ".join(sorted(entries) if sorts_dicts else entries) + "}"
    if isinstance(value, set | frozenset):
        return "{" + ", ".join(sorted(map(text, value))) + "}" if value else "set()"
    if isinstance(value, COLLECTIONS):
        items = ", ".join(map(text, value))
        return f"[{items}]" if kind is list else f"{'' if kind is tuple else kind.__name__}({items})"
    return f"{kind.__name__}({', '.join(f'{name}={text(item)}' for name, item in fields_of(value).items())})"


def mentions(text: str, value: str | None) -> bool:
    """Return whether a text has a written value, perhaps inside a longer string. A short one could be a version."""
    if not value or value not in text:
        return False
    return repr(value) in text or (len(value) > 2 and bool(re.search(rf"\b{re.escape(value)}\b", text)))


def encodable(text: str) -> str:
    """Escape any lone surrogates, which neither JSON nor a terminal can take."""
    return text.encode(errors="backslashreplace").decode()


def fields_of(value: Any) -> dict[str, Any]:
    """Return the attributes of an object of the learner's. Raises Mistake for any other."""
    if type(value).__module__ in (LEARNER_MODULE, "types") and not isinstance(value, Actor):
        if hasattr(value, "__dict__"):
            return dict(vars(value))
        slots = [name for kind in type(value).__mro__ for name in getattr(kind, "__slots__", ())]
        return {name: getattr(value, name) for name in slots if hasattr(value, name)}
    raise Mistake("not_data", kind=type(value).__name__)


def mutables_in(value: object) -> Iterator[object]:
    """Yield the parts of some data that can change, once for each place where they are."""
    if isinstance(value, (*PLAIN, frozenset)):
        return
    if not isinstance(value, tuple | Message):
        yield value
    if not isinstance(value, set):
        parts = (
            value
            if isinstance(value, COLLECTIONS)
            else (value if isinstance(value, dict) else fields_of(value)).values()
        )
        for part in parts:
            yield from mutables_in(part)
