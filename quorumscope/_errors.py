"""Make the errors of public functions say what to write instead."""

import inspect
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import wraps
from typing import Any

from msgspec import Struct, structs

from engine import Refused
from engine.checks import HistoryError
from engine.model.spelling import did_you_mean, suggestion
from quorumscope import _advice
from webapp.arguments import EXAMPLES, message_of, setting_with

# The text in these arguments is the user's own, so it says nothing about what they're trying to do.
_FREE_TEXT = ("expected", "client", "actor", "source", "target", "via", "command")


def explained[**P, T](example: str = "") -> Callable[[Callable[P, T]], Callable[P, T]]:
    """Decorate a public function, so that the caller's mistakes get a helpful message and no traceback of our code.

    Args:
        example: A correct call. By default, it's one with the required arguments.
    """

    def decorate(function: Callable[P, T]) -> Callable[P, T]:
        name = function.__qualname__.removesuffix(".__init__").rpartition(".")[2]

        @wraps(function)
        def call(*args: Any, **kwargs: Any) -> T:
            try:
                return function(*args, **kwargs)
            except Refused as refused:
                explain_refusal(refused, _given(function, args, kwargs))
                refused.__traceback__ = None
                raise
            except (TypeError, ValueError, HistoryError) as error:
                if problem := _wrong_call(function, args, kwargs):
                    error.args = (f"{name}: {problem} A valid call is {example or example_call(function)}.",)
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


def check_keywords(names: Iterable[str], choices: Sequence[str], noun: str, listed: str = "") -> None:
    """Raise Refused("invalid") for a keyword that isn't one of the choices. ``listed`` replaces a long list of them."""
    for name in names:
        if name not in choices:
            instead = did_you_mean(name, choices) or listed or suggestion(name, choices)
            raise Refused("invalid", name, reason=f"Unknown {noun}. {instead}")


def unknown_attribute(owner: object, name: str) -> AttributeError:
    """Return an error with the nearest name. Python only suggests one in its own tracebacks, not in a notebook's."""
    problem = f"{type(owner).__name__} has no attribute {name}."
    # Pickle and notebooks probe for many private names.
    if name.startswith("_"):
        return AttributeError(problem)
    public = [other for other in dir(owner) if not other.startswith("_")]
    return AttributeError(f"{problem} {suggestion(name, public)}")


def example_call(function: Callable[..., object]) -> str:
    """Return a call with the required arguments, such as ``qs.Crash(node="n1")`` or ``sim.inspect(node="n1")``."""
    required = [parameter.name for parameter in _parameters(function) if parameter.default is parameter.empty]
    arguments = ", ".join(f"{name}={EXAMPLES.get(name, '...')}" for name in required)
    owner = "sim" if "." in function.__qualname__ else "qs"
    return f"{owner}.{function.__name__}({arguments})"


def _wrong_call(function: Callable[..., object], args: tuple[object, ...], kwargs: Mapping[str, object]) -> str:
    """Say why arguments don't fit a function's signature. Return "" if they do."""
    signature = inspect.signature(function)
    names = [parameter.name for parameter in _parameters(function)]
    takes_any = any(parameter.kind is parameter.VAR_KEYWORD for parameter in signature.parameters.values())
    for name in kwargs:
        if name not in names and not takes_any:
            problem = f"There's no argument {name}."
            return f"{problem} {suggestion(name, names)}" if names else problem
    try:
        signature.bind(*args, **kwargs)
    except TypeError as error:
        return f"{str(error).capitalize()}."
    return ""


def _parameters(function: Callable[..., object]) -> list[inspect.Parameter]:
    parameters = inspect.signature(function).parameters.values()
    return [each for each in parameters if each.name != "self" and each.kind is not each.VAR_KEYWORD]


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
    owner = setting_with(value) if isinstance(value, str) and field not in _FREE_TEXT else None
    if owner and owner[0] != field:
        return f'That belongs to another setting. Write qs.Simulation({owner[0]}="{owner[1]}").'
    return None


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
