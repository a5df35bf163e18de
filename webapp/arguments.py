"""Convert what people write in Python or on the command line to the engine's types, or say what's wrong with it."""

import math
import reprlib
from collections.abc import Iterable, Iterator, Mapping, Set
from datetime import date, datetime, timedelta
from functools import cache
from typing import Any

import msgspec
from msgspec import Struct, inspect, structs

from engine import SCENARIOS, Refused
from engine.cluster.protocol import PROTOCOLS, declared_settings
from engine.kernel.latency import PROFILES
from engine.model.outcomes import invalid
from engine.model.spelling import nearest, suggestion
from engine.model.units import MS
from webapp.i18n.catalog import explain

# Otherwise, msgspec would turn these into text.
_NOT_TEXT = (bytes, bytearray, date, datetime, timedelta)
# The choices of these fields aren't in their types.
_NAMED: dict[str, Mapping[str, object]] = {"latency": PROFILES, "strategy": PROTOCOLS}
# By the code of a refusal: the fact that lists the choices.
_CHOICES_FACTS = {
    "unknown_actor": "actors",
    "unknown_client": "clients",
    "unknown_latency": "profiles",
    "unknown_node": "nodes",
    "unknown_strategy": "strategies",
}
# Values for the examples in error messages.
EXAMPLES = {
    "client": '"A"',
    "key": '"x"',
    "value": '"apple"',
    "node": '"n1"',
    "actor": '"n1"',
    "source": '"A"',
    "target": '"n1"',
    "message": '"m1"',
    "groups": '[["A", "n1"], ["B", "n2", "n3"]]',
    "operations": '[qs.Write("A", "x", "apple"), qs.Read("B", "x")]',
    "faults": '["crash", "loss"]',
    "script": '[qs.Scripted(20 * qs.MS, qs.Crash("n1"))]',
    "command": 'qs.Crash("n1")',
    "path": '"history.edn"',
    "at_ms": "[0, 10]",
    "rate": "100",
    "factor": "10",
    "at_us": "20 * qs.MS",
    "skew_us": "20 * qs.MS",
    "duration_us": "3600 * qs.SECOND",
}


def plain(value: object) -> Any:
    """Return a value with built-in types in place of NumPy's, and with tuples for all sequences.

    Raises Refused("invalid") if it contains a struct with an invalid field.
    """
    if isinstance(value, Struct):
        return checked_fields(value)
    if isinstance(value, type):
        return value
    # NumPy's numbers, texts, and arrays have this method, and so do the columns of pandas.
    if tolist := getattr(value, "tolist", None):
        value = tolist()
    if isinstance(value, Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, Set):
        # The order of a set differs between processes, and the run must not.
        value = sorted(value, key=str)
    if isinstance(value, Iterable) and not isinstance(value, str | bytes):
        return tuple(map(plain, value))
    return value


def checked(name: str, value: object, kind: Any, *, strict: bool = True) -> Any:
    """Convert an argument to a type. Without ``strict``, numbers may be text. Raises Refused("invalid")."""
    value = plain(value)
    if isinstance(value, float):
        value = _rounded(value, is_time=name.endswith("_us"))
    try:
        return msgspec.convert(msgspec.to_builtins(value, builtin_types=_NOT_TEXT), kind, strict=strict)
    except msgspec.ValidationError as error:
        # Only the parser can explain a pattern, or a field of a nested struct.
        if "regex" in str(error) or "field" in str(error) or "]." in str(error):
            reason = str(invalid(error).facts["reason"])
        else:
            reason = _mismatch(name, value, kind, is_python=strict)
    except TypeError:
        reason = _mismatch(name, value, kind, is_python=strict)
    raise Refused("invalid", name, reason=reason)


def checked_fields[S: Struct](struct: S) -> S:
    """Return a struct, such as a command, with each field converted to its type. Raises Refused("invalid")."""
    changes = {
        field.name: checked(field.name, value, field.type)
        for field in _fields(type(struct))
        if (value := getattr(struct, field.name)) is not field.default
    }
    return structs.replace(struct, **changes)


def checked_settings(values: Mapping[str, object], *, strict: bool = True) -> dict[str, Any]:
    """Convert each setting to its type. None stands for the default. Raises Refused("invalid")."""
    declared = declared_settings()
    for name in values:
        if name not in declared:
            raise Refused("invalid", name, reason=f"Unknown setting. {suggestion(name, declared)}")
    return {
        name: None if value is None else checked(name, value, declared[name], strict=strict)
        for name, value in values.items()
    }


def setting_with(text: str) -> tuple[str, str] | None:
    """Return a setting that has a text among its choices, and its spelling there."""
    for name, kind in declared_settings().items():
        for choice in _NAMED.get(name) or _choices(inspect.type_info(kind)):
            if choice.casefold() == text.casefold():
                return name, choice
    return None


def message_of(refused: Refused, given: Mapping[str, object]) -> str:
    """Return a refusal's sentence after its field, with the choice that's nearest to what was ``given`` for that."""
    field = f"{refused.field}: " if refused.field else ""
    value = given.get(refused.field or "")
    if refused.code == "invalid":
        reason = str(refused.facts["reason"])
        return field + reason + ("" if reason.endswith((".", "?")) else ".")
    if refused.code == "unknown_scenario":
        return f"{field}Unknown scenario. {suggestion(value, SCENARIOS)}"
    if refused.code in _CHOICES_FACTS:
        choices = str(refused.facts[_CHOICES_FACTS[refused.code]]).split(", ")
        unknown = next((text for text in _texts_in(value) if text not in choices), None)
        if unknown and (intended := nearest(unknown, choices)):
            return f"{explain(refused)} Did you mean {intended} instead of {unknown}?"
    return explain(refused)


@cache
def _fields(struct: type[Struct]) -> tuple[structs.FieldInfo, ...]:
    return structs.fields(struct)


def _texts_in(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, list | tuple):
        for item in value:
            yield from _texts_in(item)


def _rounded(number: float, *, is_time: bool) -> float:
    """Return an int for a float that stands for one, such as 4.1 * SECOND, which is 4099999.9999999995."""
    if not math.isfinite(number):
        return number
    # A small fraction, such as 2.5, was probably meant in another unit.
    is_long_time = is_time and abs(number) >= MS
    return round(number) if is_long_time or math.isclose(number, round(number), rel_tol=1e-12) else number


def _mismatch(name: str, value: object, kind: Any, *, is_python: bool) -> str:
    """Say what an argument has to be. Examples in Python don't help on the command line."""
    info = inspect.type_info(kind)
    choices = list(_NAMED.get(name, ())) or _choices(info)
    expected = f"one of {', '.join(map(repr, choices))}" if name in _NAMED else _described(info)
    reason = f"Expected {expected}, got {reprlib.repr(value)}."
    unknown = next((text for text in _texts_in(value) if text not in choices), None)
    if unknown and (intended := nearest(unknown, choices)):
        return f"{reason} Did you mean {intended!r}?"
    if not is_python:
        return f"{reason} Times are in microseconds." if name.endswith("_us") else reason
    if expected.startswith("a list") and name in EXAMPLES:
        return f"{reason} For example, write {EXAMPLES[name]}."
    if name.endswith("_us"):
        return f"{reason} Times are in microseconds, as in 2.5 * qs.MS or 2.5 * qs.SECOND."
    if expected.startswith("text") and isinstance(value, int | float):
        return f"{reason} Write {str(value)!r}."
    return reason


def _choices(info: inspect.Type) -> list[str]:
    """Return the texts that a type, or the type of its items, is limited to."""
    match info:
        case inspect.LiteralType():
            return [str(value) for value in info.values]
        case inspect.Metadata(type=inner) | inspect.VarTupleType(item_type=inner):
            return _choices(inner)
        case inspect.UnionType():
            return [choice for member in info.types for choice in _choices(member)]
    return []


def _described(info: inspect.Type) -> str:
    """Describe the values of a type, as in "a whole number from 1 to 50"."""
    match info:
        case inspect.Metadata():
            description = (info.extra_json_schema or {}).get("description", "")
            # Names describe themselves, as in "A node, such as `n1`."
            if isinstance(info.type, inspect.StrType) and description.startswith("A "):
                return f"a {description.removeprefix('A ').removesuffix('.')}".replace("`", "'")
            return _described(info.type)
        case inspect.UnionType():
            members = [member for member in info.types if not isinstance(member, inspect.NoneType)]
            return " or ".join(map(_described, members))
        case inspect.LiteralType():
            return f"one of {', '.join(map(repr, info.values))}"
        case inspect.BoolType():
            return "True or False"
        case inspect.IntType():
            return "a whole number" + _limits(info.ge, info.le)
        case inspect.FloatType():
            return "a number" + _limits(info.ge, info.le)
        case inspect.StrType():
            return f"text of {info.min_length or 0} to {info.max_length} characters" if info.max_length else "text"
        case inspect.VarTupleType():
            if choices := _choices(info):
                return f"a list of some of {', '.join(map(repr, choices))}"
            return "a list of lists" if _described(info.item_type).startswith("a list") else "a list"
        case inspect.StructType():
            return f"{info.cls.__name__}(...)"
    return "a dict" if isinstance(info, inspect.DictType) else "another type"


def _limits(least: float | None, most: float | None) -> str:
    if least is None:
        return ""
    return f" of at least {least:,}" if most is None else f" from {least:,} to {most:,}"
