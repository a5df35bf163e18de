"""Make the errors of public functions say what to write instead, and warn about old spellings."""

import inspect
import warnings
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import wraps
from typing import Any, ParamSpec, TypeVar

from msgspec import Struct, structs

from engine import Refused
from engine.checks import HistoryError
from engine.model.commands import COMMANDS
from engine.model.spelling import advice_on, example_call, instead_of, wrong_call
from quorumscope import _advice
from quorumscope._topics import PROCESSES, TOPICS
from webapp.arguments import message_of, setting_with

P = ParamSpec("P")
T = TypeVar("T")

# The text in these arguments is the user's own, so it says nothing about what they're trying to do.
_FREE_TEXT = ("expected", "client", "actor", "source", "target", "via", "command")


def explained(example: str = "", renamed: Mapping[str, str] = {}) -> Callable[[Callable[P, T]], Callable[P, T]]:
    """Decorate a public function, so that the caller's mistakes get a helpful message and no traceback of our code.

    Args:
        example: A correct call. By default, it's one with the required arguments.
        renamed: The new name of each argument that had another one in an earlier version.
    """

    def decorate(function: Callable[P, T]) -> Callable[P, T]:
        name = function.__qualname__.removesuffix(".__init__").rpartition(".")[2]

        @wraps(function)
        def call(*args: Any, **kwargs: Any) -> T:
            if kwargs:
                for old, new in renamed.items():
                    if old in kwargs and new not in kwargs:
                        deprecated(f"{name}({old}=...)", f"{name}({new}=...)", calls=1)
                        kwargs[new] = kwargs.pop(old)
            try:
                return function(*args, **kwargs)
            except Refused as refused:
                explain_refusal(refused, _given(function, args, kwargs))
                refused.__traceback__ = None
                raise
            except (TypeError, ValueError, HistoryError) as error:
                if problem := wrong_call(function, args, kwargs, TOPICS):
                    valid = f"A valid call is {example or example_call(function)}."
                    misplaced = None if name == "apply" else _misplaced([*args, *kwargs.values()])
                    error.args = (f"{name}: {problem} {misplaced or valid}",)
                if problem or _is_raised_by_api(error):
                    error.__traceback__ = None
                raise

        return call

    return decorate


def explain_refusal(refused: Refused, given: Mapping[str, object]) -> None:
    """Give a refusal its sentence as the message, unless an inner call has done that."""
    if len(refused.args) > 1:
        refused.args = (" ".join(filter(None, (message_of(refused, given), _remedy(refused, given)))),)
    refused.__suppress_context__ = True


def check_keywords(
    names: Iterable[str], choices: Sequence[str], noun: str, topics: Mapping[str, str] = TOPICS, otherwise: str = ""
) -> None:
    """Raise Refused("invalid") for a keyword that isn't one of the choices. ``instead_of`` says what to write."""
    for name in names:
        if name not in choices:
            raise Refused("invalid", name, reason=f"Unknown {noun}. {instead_of(name, choices, topics, otherwise)}")


def _remedy(refused: Refused, given: Mapping[str, object]) -> str | None:
    """Say what a program can do about a refusal, unless its own sentence does."""
    field = refused.field or ""
    if refused.code == "out_of_range" and field in ("n", "w", "r"):
        return "There are at most as many replicas (n) as nodes, and w and r are at most n."
    if refused.code in _advice.REMEDIES:
        return _advice.REMEDIES[refused.code]
    is_wrong_value = str(refused.facts.get("reason")).startswith("Expected") or refused.code.startswith("unknown_")
    if not is_wrong_value or field not in given:
        return None
    if any(correction in message_of(refused, given) for correction in ("Did you mean", "Write '")):
        return None
    value = given[field]
    if advice := next((text for fields, text in _advice.WRONG_VALUE.items() if field in fields.split()), None):
        return advice
    if isinstance(value, str) and field not in _FREE_TEXT:
        return _meant_by(value, field)
    return None if field == "operations" else _misplaced([value])


def _meant_by(text: str, field: str) -> str | None:
    """Say which other setting has a text among its choices, or else what to write for the text's topic."""
    advice = advice_on(text, TOPICS)
    if not advice and (owner := setting_with(text)) and owner[0] != field:
        return f'That belongs to another setting. Write qs.Simulation({owner[0]}="{owner[1]}").'
    return advice


def _misplaced(values: Iterable[object]) -> str | None:
    """Say what to do with a command or a process that was passed to something that doesn't take it."""
    for value in values:
        if isinstance(value, COMMANDS):
            return f"To send a command, write sim.apply(qs.{value!r})."
        if inspect.isgenerator(value) or inspect.iscoroutine(value) or inspect.isfunction(value):
            return PROCESSES
        if isinstance(value, list | tuple) and any(isinstance(item, COMMANDS) for item in value):
            return "To send several commands, write: for command in commands: sim.apply(command)"
    return None


def deprecated(old: str, new: str, *, calls: int) -> None:
    """Warn about an old spelling. The user's line is this many ``calls`` above the function that warns."""
    warnings.warn(f"{old} is deprecated. Write {new} instead.", DeprecationWarning, stacklevel=calls + 2)


def _given(function: Callable[..., object], args: tuple[object, ...], kwargs: Mapping[str, object]) -> dict[str, Any]:
    """Return the arguments of a call by name, and the fields of those that are commands."""
    given = dict(zip(inspect.signature(function).parameters, args, strict=False)) | dict(kwargs)
    for value in list(given.values()):
        if isinstance(value, Struct):
            given |= structs.asdict(value)
    return given


def _is_raised_by_api(error: Exception) -> bool:
    """Return False for an error from deeper down, such as in the user's own protocol. It needs its traceback."""
    traceback = error.__traceback__
    while traceback and traceback.tb_next:
        traceback = traceback.tb_next
    return traceback is not None and traceback.tb_frame.f_globals.get("__package__") == __package__
