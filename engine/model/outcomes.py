"""The outcomes of operations, each with a code, and the exception for refused commands.

Three words reach the screen: OK, FAIL, and UNKNOWN. After most kinds of FAIL, a write may still take effect: a replica
may have stored it, or a delayed request may still arrive. An outcome is only *definite* if it's OK, or if no node has
accepted the request.
"""

import re
from collections.abc import Sequence
from typing import Literal

from msgspec import Struct, ValidationError, convert

Word = Literal["pending", "ok", "fail", "unknown"]


class Outcome(Struct, frozen=True):
    """One state that an operation can be in. If it's ``definite``, the client knows what happened to its write."""

    word: Word
    definite: bool = False


OUTCOMES: dict[str, Outcome] = {
    "pending": Outcome("pending"),
    "quorum_reached": Outcome("ok", definite=True),
    "quorum_impossible": Outcome("fail"),
    "timeout": Outcome("fail"),
    "leader_changed": Outcome("fail"),
    "too_old": Outcome("fail", definite=True),
    "preempted": Outcome("fail"),
    "all_refused": Outcome("fail", definite=True),
    "unavailable": Outcome("fail", definite=True),
    "commit_unavailable": Outcome("fail"),
    "no_leader": Outcome("fail", definite=True),
    "no_answer": Outcome("unknown"),
    "interrupted": Outcome("unknown"),
}
"""The outcomes by code. The catalog explains those that aren't OK, as ``outcome.<code>``."""


class ProtocolError(TypeError):
    """A protocol uses the engine incorrectly. The message says how, and never has a key or value that a user typed."""


class Refused(Exception):
    """A refused command. Nothing has changed.

    Attributes:
        code: The reason, such as "already_down".
        field: The field of the command that is wrong, or None if it isn't a single field.
        facts: The names and numbers that the error message needs.
    """

    def __init__(self, code: str, field: str | None = None, **facts: str | int) -> None:
        super().__init__(code, field, facts)
        self.code = code
        self.field = field
        self.facts = facts

    def __reduce__(self) -> tuple[object, ...]:
        # The arguments of __init__ differ from ``args``, so the default would fail in a process pool.
        return type(self).__new__, (type(self), *self.args), vars(self)


# The parser's paths are short. A longer one is user input that looks like a path.
_AT = re.compile(r" - at `(?P<path>\$[^`]{0,60})`$")
# Don't repeat long user input in an error message.
_REASON_LENGTH_MAX = 200


def invalid(error: ValidationError) -> Refused:
    """Convert a validation error to a refusal that names the invalid field."""
    reason = str(error)
    field = None
    if match := _AT.search(reason):
        field = match["path"].removeprefix("$.") or None
        reason = reason[: match.start()]
    if len(reason) > _REASON_LENGTH_MAX:
        reason = reason[: _REASON_LENGTH_MAX - len("...")] + "..."
    return Refused("invalid", field, reason=reason)


def validated[T](value: object, shape: type[T], *, strict: bool = True) -> T:
    """Convert plain data to a type. Without ``strict``, numbers may be text. Raises Refused("invalid")."""
    try:
        return convert(value, shape, strict=strict)
    except ValidationError as error:
        raise invalid(error) from None


def check_unique(names: Sequence[str], field: str) -> None:
    """Raise Refused("named_twice") if a field repeats a name."""
    for place, name in enumerate(names):
        if name in names[:place]:
            raise Refused("named_twice", field, actor=name)
