"""The goals and measures of a lesson, as patterns that match entities of a run."""

from collections.abc import Iterator, Mapping, Sequence
from functools import cache, reduce
from typing import Annotated, Any, Literal, TypeAlias

from msgspec import UNSET, Meta, Struct, UnsetType
from msgspec import field as struct_field
from msgspec import inspect as shapes

from engine.model.changes import STATES
from engine.model.outcomes import Word

# Only for our own types, which are few. Fields come from unknown users.
_type_info = cache(shapes.type_info)
_NUMBER_TYPES = (shapes.IntType, shapes.FloatType)
_TEXT_TYPES = (shapes.StrType, shapes.LiteralType)

# Limit for goals, measures, and their conditions together. It bounds the cost of a scenario from an unknown user.
GOALS_MAX = 100

# These entities happen one after another. For others, such as nodes, the last one is the one that changed last.
EventKind: TypeAlias = Literal["coordination", "line", "message", "note", "operation"]
Kind: TypeAlias = Literal[
    EventKind,
    "acceptor",
    "broken_guarantee",
    "client",
    "cluster",
    "console",
    "doubt",
    "hint",
    "link",
    "missing",
    "node",
    "partition",
    "read_report",
    "record",
    "session",
    "stale_read",
    "verdict",
    "workload",
]
What: TypeAlias = Literal["count", "last", "list", "mean", "max", "min", "sum", "share"]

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


class Condition(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, omit_defaults=True):
    """A state of the cluster: from ``at_least`` to ``at_most`` entities of one kind pass the tests in ``where``."""

    kind: Kind
    where: Where = {}
    at_least: Annotated[int, Meta(ge=0, le=100_000)] = 1
    at_most: Annotated[int, Meta(ge=0, le=100_000)] | None = None


class Pattern(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, omit_defaults=True):
    """A pattern that matches entities of one kind if every field in ``where`` passes its test.

    A test is a value, a list of accepted values, or Bounds. The fields come from a change, or from DERIVED.
    ``id`` is the entity's id, a dot selects a nested field (``version.counter``), and ``.count`` is the length of a
    list.

    An entity counts once it has matched, or, with ``together``, only while it matches. If ``after`` names a goal, only
    what happens after that goal is met counts. ``until`` names a goal that ends the counting. For an operation, its
    invocation decides. The change that meets a goal still belongs to the time before.

    Nothing counts unless all ``conditions`` hold (``while`` in JSON and YAML). The counting starts over whenever they
    begin to hold and, if one is about the cluster, whenever the settings change.
    """

    kind: Kind
    where: Where = {}
    after: GoalId | None = None
    until: GoalId | None = None
    together: bool = False
    conditions: Annotated[tuple[Condition, ...], Meta(max_length=4)] = struct_field(default=(), name="while")


class Goal(Pattern, frozen=True, kw_only=True):
    """A goal that is met when ``at_least`` entities count, and then stays met."""

    id: GoalId
    at_least: Annotated[int, Meta(ge=1, le=100_000)] = 1


class Measure(Pattern, frozen=True, kw_only=True):
    """A number: how many entities count, or a statistic of their field ``of``.

    ``last`` is the value of the latest entity, and may be text. ``list`` has the different texts of all entities,
    sorted, with spaces between them. ``share`` is the ratio of entities that match ``where`` to those that match
    ``among``, from 0 to 1.
    """

    id: GoalId
    what: What
    of: Field | None = None
    among: Where | None = None


Saw: TypeAlias = Word | Literal["nothing"]

# Extra fields that engine.checks.goal_tracker computes while it watches a run.
DERIVED: Mapping[str, Mapping[str, Any]] = {
    "operation": {
        "acks": int,
        "took_ms": float,
        "stale": int,
        "behind_ms": float,
        "saw": Saw,
        "copies": int,
        "votes": int,
    },
    "coordination": {"acks": int},
}

Problem: TypeAlias = tuple[str, str]


def problems(goals: Sequence[Goal], measures: Sequence[Measure]) -> list[Problem]:
    """Find mistakes in goals and measures that their types allow.

    Returns:
        Pairs of a place, such as ``goals[0].after``, and a reason.
    """
    mistakes: list[Problem] = []
    if sum(1 + len(pattern.conditions) for pattern in (*goals, *measures)) > GOALS_MAX:
        mistakes.append(("goals", f"there are more than {GOALS_MAX} goals and measures, with their conditions"))
    goals_by_id = {goal.id: goal for goal in goals}
    for group, patterns in (("goals", goals), ("measures", measures)):
        used_ids: set[str] = set()
        for place, pattern in enumerate(patterns):
            path = f"{group}[{place}]"
            if pattern.id in used_ids:
                mistakes.append((f"{path}.id", f"the ID {pattern.id} is used twice"))
            used_ids.add(pattern.id)
            mistakes += _reference_problems(path, pattern, goals_by_id)
            mistakes += _where_problems(f"{path}.where", pattern.kind, pattern.where)
            for number, condition in enumerate(pattern.conditions):
                mistakes += _condition_problems(f"{path}.while[{number}]", condition)
            if isinstance(pattern, Measure):
                mistakes += _measure_problems(path, pattern)
    return mistakes


def _reference_problems(path: str, pattern: Pattern, goals: dict[str, Goal]) -> Iterator[Problem]:
    for field, goal_id in (("after", pattern.after), ("until", pattern.until)):
        if goal_id is not None and goal_id not in goals:
            yield f"{path}.{field}", f"unknown goal {goal_id}"
    if isinstance(pattern, Goal) and _waits_for_itself(pattern, goals):
        yield path, f"{pattern.id} would have to be met before itself"


def _waits_for_itself(goal: Goal, goals: dict[str, Goal]) -> bool:
    """Return True if following ``after`` and ``until`` leads back to this goal."""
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


def _condition_problems(path: str, condition: Condition) -> Iterator[Problem]:
    yield from _where_problems(f"{path}.where", condition.kind, condition.where)
    # That field changes without a change of its operation.
    if "copies" in condition.where:
        yield f"{path}.where.copies", "a condition can't test copies. Count the records instead"
    if condition.at_most is not None and condition.at_most < condition.at_least:
        yield f"{path}.at_most", f"this never holds, because at_least is {condition.at_least}"


def _measure_problems(path: str, measure: Measure) -> Iterator[Problem]:
    needs_among = measure.what == "share"
    if needs_among != (measure.among is not None):
        yield f"{path}.among", "a share needs `among`, and nothing else can have it"
    yield from _where_problems(f"{path}.among", measure.kind, measure.among or {})

    needs_of = measure.what not in ("count", "share")
    if needs_of != (measure.of is not None):
        yield f"{path}.of", "count and share can't have `of`, and everything else needs it"
    elif measure.of is not None:
        types = _types_of(measure.kind, measure.of)
        allowed = {"last": _NUMBER_TYPES + _TEXT_TYPES, "list": _TEXT_TYPES}.get(measure.what, _NUMBER_TYPES)
        if not types:
            yield f"{path}.of", f"{measure.kind} has no field {measure.of}"
        elif not any(isinstance(shape, allowed) for shape in types):
            yield f"{path}.of", f"{measure.of} isn't {'text' if measure.what == 'list' else 'a number'}"


def _where_problems(path: str, kind: str, where: Where) -> Iterator[Problem]:
    for field, test in where.items():
        types = _types_of(kind, field)
        if not types:
            fields = next(state.__struct_fields__ for state in STATES if state.kind == kind)
            known = ", ".join(("id", *fields, *DERIVED.get(kind, ())))
            yield f"{path}.{field}", f"{kind} has no field {field}. Choose from {known}"
        elif choices := _choices(types):
            names = ", ".join(sorted(map(str, choices)))
            for expected in _scalars(test):
                if expected not in choices:
                    yield f"{path}.{field}", f"{field} must be one of {names}, not {expected}"


def _scalars(test: Test) -> tuple[Scalar, ...]:
    """Return the exact values that a test names."""
    if isinstance(test, Bounds):
        return () if test.other_than is UNSET else (test.other_than,)
    return test if isinstance(test, tuple) else (test,)


def _types_of(kind: str, field: str) -> list[shapes.Type]:
    """Return the types that an entity's field can have, or none if there is no such field."""
    first, *rest = field.split(".")
    extra = {"id": str, **DERIVED.get(kind, {})}
    state = _type_info(next(state for state in STATES if state.kind == kind))
    types = _members(_type_info(extra[first])) if first in extra else _inside([state], first)
    return reduce(_inside, rest, types)


def _inside(types: list[shapes.Type], name: str) -> list[shapes.Type]:
    """Return the types of the field ``name`` in a value of one of these types, or none if it has no such field."""
    for shape in types:
        if isinstance(shape, shapes.StructType):
            for field in shape.fields:
                if field.name == name:
                    return _members(field.type)
        elif isinstance(shape, shapes.DictType):
            return _members(shape.value_type)
        elif isinstance(shape, shapes.VarTupleType) and name == "count":
            return [_type_info(int)]
    return []


def _members(shape: shapes.Type) -> list[shapes.Type]:
    """Return the types that a value can have, without annotations."""
    if isinstance(shape, shapes.UnionType):
        return [member for alternative in shape.types for member in _members(alternative)]
    return _members(shape.type) if isinstance(shape, shapes.Metadata) else [shape]


def _choices(types: list[shapes.Type]) -> set[Scalar] | None:
    """Return all values that a field can have, or None if there is no short list of them."""
    choices: set[Scalar] = set()
    for shape in types:
        if isinstance(shape, shapes.LiteralType):
            choices.update(shape.values)
        elif isinstance(shape, shapes.BoolType):
            choices.update((True, False))
        elif isinstance(shape, shapes.NoneType):
            choices.add(None)
        else:
            return None
    return choices
