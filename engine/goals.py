"""The goals and measures of a lesson, as patterns that match entities of a run."""

from collections.abc import Iterator, Sequence
from functools import cache
from types import MappingProxyType
from typing import Annotated, Any, Literal, TypeAlias

from msgspec import UNSET, Meta, Struct, UnsetType
from msgspec import inspect as shapes

from engine.changes import STATES
from engine.outcomes import Word

# Only for our own types, which are few. Fields come from unknown users.
_type_info = cache(shapes.type_info)

# Limit for goals and measures together. It bounds the cost of a scenario from an unknown user.
GOALS_MAX = 100

Kind: TypeAlias = Literal[
    "client",
    "cluster",
    "coordination",
    "hint",
    "link",
    "message",
    "node",
    "note",
    "operation",
    "partition",
    "record",
    "stale_read",
    "verdict",
    "workload",
]
What: TypeAlias = Literal["count", "last", "mean", "max", "min", "sum", "share"]

GoalId: TypeAlias = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9-]{0,39}\Z")]
Field: TypeAlias = Annotated[str, Meta(min_length=1, max_length=60)]

_Number: TypeAlias = Annotated[int, Meta(ge=-(2**53), le=2**53)] | float
Scalar: TypeAlias = bool | _Number | Annotated[str, Meta(max_length=64)] | None


class Bounds(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, rename={"other_than": "not"}):
    """A test for a field: a number from ``min`` to ``max``, and not ``other_than`` (``not`` in JSON and YAML).

    All three are optional. An empty field counts as different from any value.
    """

    min: _Number | UnsetType = UNSET
    max: _Number | UnsetType = UNSET
    other_than: Scalar | UnsetType = UNSET


Test: TypeAlias = Scalar | Annotated[tuple[Scalar, ...], Meta(max_length=50)] | Bounds
Where: TypeAlias = Annotated[dict[Field, Test], Meta(max_length=10)]


class Pattern(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, omit_defaults=True):
    """A pattern that matches entities of one kind if every field in ``where`` passes its test.

    A test is a value, a list of accepted values, or Bounds. The fields are the ones in docs/PROTOCOL.md and in DERIVED.
    ``id`` is the entity's id, a dot selects a nested field (``version.counter``), and ``.count`` is the length of a
    list.

    An entity counts once it has matched, or, with ``together``, only while it matches. If ``after`` names a goal, only
    what happens after that goal is met counts. ``until`` names a goal that ends the counting. For an operation, its
    invocation decides. The change that meets a goal still belongs to the time before.
    """

    kind: Kind
    where: Where = {}
    after: GoalId | None = None
    until: GoalId | None = None
    together: bool = False


class Goal(Pattern, frozen=True, kw_only=True):
    """A goal that is met when ``at_least`` entities count, and then stays met."""

    id: GoalId
    at_least: Annotated[int, Meta(ge=1, le=100_000)] = 1


class Measure(Pattern, frozen=True, kw_only=True):
    """A number: how many entities count, or a statistic of their field ``of``.

    ``last`` is the value of the latest entity, and may be text. ``share`` is the ratio of entities that match ``where``
    to those that match ``among``, from 0 to 1.
    """

    id: GoalId
    what: What
    of: Field | None = None
    among: Where | None = None


Saw: TypeAlias = Word | Literal["nothing"]

# Extra fields that engine.checks.patterns computes while it watches a run.
DERIVED: MappingProxyType[str, dict[str, Any]] = MappingProxyType(
    {
        "operation": {"acks": int, "took_ms": float, "stale": int, "behind_ms": float, "saw": Saw, "copies": int},
        "coordination": {"acks": int},
    }
)

Problem: TypeAlias = tuple[str, str]


def problems(goals: Sequence[Goal], measures: Sequence[Measure]) -> list[Problem]:
    """Find mistakes in goals and measures that their types allow.

    Returns:
        Pairs of a place, such as ``goals[0].after``, and a reason.
    """
    found: list[Problem] = []
    if len(goals) + len(measures) > GOALS_MAX:
        found.append(("goals", f"there are more than {GOALS_MAX} goals and measures"))
    patterns: list[tuple[str, Goal | Measure]] = [
        *((f"goals[{place}]", goal) for place, goal in enumerate(goals)),
        *((f"measures[{place}]", measure) for place, measure in enumerate(measures)),
    ]
    references = {goal.id: goal for goal in goals}
    seen: set[tuple[type, str]] = set()
    for path, pattern in patterns:
        if (type(pattern), pattern.id) in seen:
            found.append((f"{path}.id", f"the ID {pattern.id} is used twice"))
        seen.add((type(pattern), pattern.id))
        for name in ("after", "until"):
            reference = getattr(pattern, name)
            if reference is not None and reference not in references:
                found.append((f"{path}.{name}", f"unknown goal {reference}"))
        if isinstance(pattern, Goal) and _waits_for_itself(pattern, references):
            found.append((path, f"{pattern.id} would have to be met before itself"))
        found += ((f"{path}.where.{field}", reason) for field, reason in _where_problems(pattern.kind, pattern.where))
        if isinstance(pattern, Measure):
            found += ((f"{path}.{field}", reason) for field, reason in _measure_problems(pattern))
    return found


def _waits_for_itself(goal: Goal, goals: dict[str, Goal]) -> bool:
    seen: set[str] = set()
    waiting = [goal.after, goal.until]
    while waiting:
        name = waiting.pop()
        if name == goal.id:
            return True
        if name in goals and name not in seen:
            seen.add(name)
            waiting += [goals[name].after, goals[name].until]
    return False


def _measure_problems(measure: Measure) -> Iterator[Problem]:
    if (measure.among is None) == (measure.what == "share"):
        yield "among", "a share needs `among`, and nothing else can have it"
    for field, reason in _where_problems(measure.kind, measure.among or {}):
        yield f"among.{field}", reason
    if (measure.of is None) != (measure.what in ("count", "share")):
        yield "of", "count and share can't have `of`, and everything else needs it"
    elif measure.of is not None:
        shape = _shape_of(measure.kind, measure.of)
        if shape is None:
            yield "of", f"{measure.kind} has no field {measure.of}"
        elif not _can_be(shape, (shapes.IntType, shapes.FloatType)) and not (
            measure.what == "last" and _can_be(shape, (shapes.StrType, shapes.LiteralType))
        ):
            yield "of", f"{measure.of} isn't a number"


def _where_problems(kind: str, where: Where) -> Iterator[Problem]:
    for field, test in where.items():
        shape = _shape_of(kind, field)
        if shape is None:
            yield field, f"{kind} has no field {field}"
            continue
        choices = _choices(shape)
        for expected in _scalars(test):
            if choices is not None and expected not in choices:
                yield field, f"{field} must be one of {', '.join(sorted(map(str, choices)))}, not {expected}"


def _scalars(test: Test) -> tuple[Scalar, ...]:
    if isinstance(test, Bounds):
        return () if test.other_than is UNSET else (test.other_than,)
    return test if isinstance(test, tuple) else (test,)


def _shape_of(kind: str, field: str) -> shapes.Type | None:
    """Return the type of an entity's field, or None if there is no such field."""
    first, *rest = field.split(".")
    if first == "id":
        shape: shapes.Type | None = _type_info(str)
    elif first in DERIVED.get(kind, {}):
        shape = _type_info(DERIVED[kind][first])
    else:
        state = next(state for state in STATES if state.kind == kind)
        shape = _inside(_type_info(state), first)
    for name in rest:
        shape = _inside(shape, name) if shape is not None else None
    return shape


def _inside(shape: shapes.Type, name: str) -> shapes.Type | None:
    for member in _members(shape):
        if isinstance(member, shapes.StructType):
            for field in member.fields:
                if field.name == name:
                    return field.type
        elif isinstance(member, shapes.DictType):
            return member.value_type
        elif isinstance(member, shapes.VarTupleType) and name == "count":
            return _type_info(int)
    return None


def _members(shape: shapes.Type) -> Iterator[shapes.Type]:
    """Yield the types that a value can have, without annotations."""
    if isinstance(shape, shapes.Metadata):
        yield from _members(shape.type)
    elif isinstance(shape, shapes.UnionType):
        for member in shape.types:
            yield from _members(member)
    else:
        yield shape


def _can_be(shape: shapes.Type, kinds: tuple[type[shapes.Type], ...]) -> bool:
    return any(isinstance(member, kinds) for member in _members(shape))


def _choices(shape: shapes.Type) -> set[Scalar] | None:
    """Return all values that a field can have, or None if there is no short list of them."""
    choices: set[Scalar] = set()
    for member in _members(shape):
        if isinstance(member, shapes.LiteralType):
            choices |= set(member.values)
        elif isinstance(member, shapes.BoolType):
            choices |= {True, False}
        elif isinstance(member, shapes.NoneType):
            choices.add(None)
        else:
            return None
    return choices
