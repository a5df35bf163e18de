"""Make the errors of public functions say what to write instead, and warn about old spellings."""

import inspect
import warnings
from collections.abc import Callable, Iterable, Mapping
from functools import wraps
from typing import Any, ParamSpec, TypeVar

from msgspec import Struct, structs

from engine import Refused
from engine.checks import HistoryError
from engine.model.spelling import advice_on, example_call, wrong_call
from webapp.arguments import message_of

P = ParamSpec("P")
T = TypeVar("T")

# The sentences of refusals are written for the page. By code, this is what a program can do about them.
_REMEDIES = {
    "no_leader_here": 'For one with a leader, write Simulation(strategy="leader").',
    "time_runs_forward": "Times are microseconds since the start. To wait, write run_until(sim.now_us + 20 * MS).",
    "too_many_pending": "To wait, call run().",
    "unknown_client": "For more clients, write Simulation(clients=5), or apply AddClient().",
    "unknown_message": "The IDs of messages are in take_changes().",
    "unsupported": 'To choose another, write Simulation(strategy=...). For levels, choose "cassandra".',
    "wrong_datatype": 'For another one, write Simulation(datatype=...), with "register", "counter", or "set".',
}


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
                if problem := wrong_call(function, args, kwargs):
                    error.args = (f"{name}: {problem} For example, write {example or example_call(function)}.",)
                if problem or _is_raised_by_api(error):
                    error.__traceback__ = None
                raise

        return call

    return decorate


def explain_refusal(refused: Refused, given: Mapping[str, object]) -> None:
    """Give a refusal its sentence as the message, unless an inner call has done that."""
    if len(refused.args) > 1:
        remedy = _REMEDIES.get(refused.code)
        if refused.code == "out_of_range" and refused.field in ("n", "w", "r"):
            remedy = "There are at most as many replicas (n) as nodes, and w and r are at most n."
        refused.args = (" ".join(filter(None, (message_of(refused, given), remedy))),)
    refused.__suppress_context__ = True


def check_advice(names: Iterable[str], advice: Mapping[str, str]) -> None:
    """Raise Refused("invalid") for a keyword that a table for ``advice_on`` lists."""
    for name in names:
        if text := advice_on(name, advice):
            raise Refused("invalid", name, reason=f"Unknown setting. {text}")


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
