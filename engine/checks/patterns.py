"""Match entities against patterns, and compute the derived fields of operations."""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from functools import partial
from math import inf
from operator import attrgetter, eq, is_
from types import NoneType
from typing import Any, TypeAlias

from msgspec import UNSET

from engine.changes import STATES, Change, ClusterState, OperationState, RecordState, State
from engine.checks.staleness import LOWEST, Acknowledged, Rank, rank_of
from engine.cluster import has_siblings
from engine.goals import DERIVED, Bounds, Saw, Test, Where
from engine.operations import reads, writes

# Returns the current value of a field, given an entity's id and state.
Read: TypeAlias = Callable[[str, Any], Any]
Holds: TypeAlias = Callable[[Any], bool]

_SCALARS = {str, int, float, bool, NoneType}


class Derived:
    """The fields of operations that aren't in their state. Only the ``requested`` ones are computed.

    - ``acks``: how many replicas have answered positively in this round, or 0 while a write asks for the newest version
    - ``took_ms``: the time from invocation to response
    - ``stale``: how many newer writes of its key had been acknowledged before a read began
    - ``behind_ms``: how long before the read began the first of them was acknowledged, or 0 if there are none
    - ``saw``: the outcome, at the end of a read, of the write that it returned
    - ``copies``: how many nodes store the value of a write

    ``stale``, ``behind_ms``, and ``saw`` need a read that is OK. They are None if it returned siblings. The first two
    are also None if versions aren't totally ordered.
    """

    def __init__(self, requested: Collection[str]) -> None:
        self._needs_stale = not {"stale", "behind_ms"}.isdisjoint(requested)
        self._needs_saw = "saw" in requested
        self._needs_copies = "copies" in requested
        self._ordered = True
        self._acknowledged: defaultdict[str, Acknowledged] = defaultdict(Acknowledged)
        self._ranks: dict[str, Rank] = {}
        self._stale: dict[str, int] = {}
        self._behind_ms: dict[str, float] = {}
        self._saw: dict[str, Saw] = {}
        self._outcomes: dict[str, Saw] = {}
        self._writes_in: dict[str, tuple[str, ...]] = {}
        self._copies: dict[str, int] = {}
        self._writes: dict[str, OperationState] = {}

    @property
    def kinds(self) -> set[str]:
        """The kinds of entity that ``observe`` needs."""
        kinds = {"operation"} if self._needs_stale or self._needs_saw or self._needs_copies else set()
        kinds |= {"record"} if self._needs_copies else set()
        return kinds | ({"cluster"} if self._needs_stale else set())

    def observe(self, change: Change) -> Sequence[tuple[str, OperationState]]:
        """Add a change. Return the writes that are now on more or fewer nodes."""
        fields = change.fields
        if isinstance(fields, OperationState):
            self._operation(change.id, fields)
        elif change.kind == "record":
            return self._record(change.id, fields)
        elif isinstance(fields, ClusterState):
            self._ordered = not has_siblings(fields)
        return ()

    def _operation(self, operation: str, state: OperationState) -> None:
        if writes(state.type):
            if self._needs_copies:
                self._writes[operation] = state
            self._outcomes[operation] = state.outcome
            if self._needs_stale and state.outcome == "ok" and operation not in self._ranks:
                rank = self._ranks[operation] = rank_of(state.version)
                self._acknowledged[state.key].add(state.responded_us or 0, rank, operation)
        elif reads(state.type) and state.outcome == "ok" and len(state.siblings) < 2:
            if self._needs_saw and operation not in self._saw:
                self._saw[operation] = "nothing" if state.write is None else self._outcomes.get(state.write, "unknown")
            if self._needs_stale and self._ordered and operation not in self._stale:
                # A write that was sent in several rounds has a version for each.
                rank = max(rank_of(state.version), self._ranks.get(state.write or "", LOWEST))
                self._stale[operation], since_us, _ = self._acknowledged[state.key].newer(rank, state.invoked_us)
                self._behind_ms[operation] = (state.invoked_us - since_us) / 1000

    def _record(self, record: str, state: State | None) -> Sequence[tuple[str, OperationState]]:
        before = self._writes_in.get(record, ())
        versions = (state.siblings or (state,)) if isinstance(state, RecordState) else ()
        now = self._writes_in[record] = tuple(dict.fromkeys(version.write for version in versions))
        changed = [write for write in (*before, *now) if (write in before) != (write in now)]
        for write in changed:
            self._copies[write] = self._copies.get(write, 0) + (1 if write in now else -1)
        return [(write, self._writes[write]) for write in changed if write in self._writes]

    def reader(self, kind: str, field: str) -> Read:
        """Return the function that reads any field of an entity. It returns None if there is no such field."""
        if field not in DERIVED.get(kind, ()):
            path = field.split(".")
            return (lambda entity, _: entity) if field == "id" else lambda _, state: _inside(state, path)
        readers: dict[str, Read] = {
            "acks": lambda _, state: 0 if writes(state.type) and state.round == 0 else state.have,
            "took_ms": lambda _, op: None if op.responded_us is None else (op.responded_us - op.invoked_us) / 1000,
            "stale": lambda operation, _: self._stale.get(operation),
            "behind_ms": lambda operation, _: self._behind_ms.get(operation),
            "saw": lambda operation, _: self._saw.get(operation),
            "copies": lambda operation, state: self._copies.get(operation, 0) if writes(state.type) else None,
        }
        return readers[field]


class Matcher:
    """A test for entities of one kind, and a reader of their field ``of``. A missing field is like an empty one."""

    def __init__(self, kind: str, where: Where, derived: Derived, of: str | None = None) -> None:
        self._arguments = kind, where, derived, of
        self.read = None if of is None else derived.reader(kind, of)
        plain = {field for state in STATES if state.kind == kind for field in state.__struct_fields__} - {"id"}
        self._plain = [(attrgetter(name), _holds(test)) for name, test in where.items() if name in plain]
        self._others = [(derived.reader(kind, name), _holds(test)) for name, test in where.items() if name not in plain]

    def __reduce__(self) -> tuple[object, ...]:
        # A snapshot can't store functions.
        return Matcher, self._arguments

    def matches(self, entity: str, state: State) -> bool:
        # Check the cheapest fields first, because most entities fail early.
        for get, holds in self._plain:
            if not holds(get(state)):
                return False
        return not self._others or all(holds(read(entity, state)) for read, holds in self._others)


def _inside(value: Any, path: Sequence[str]) -> Any:
    for name in path:
        if isinstance(value, dict):
            value = value.get(name)
        elif isinstance(value, tuple):
            value = len(value) if name == "count" else None
        else:
            value = getattr(value, name) if name in getattr(value, "__struct_fields__", ()) else None
    return value


def _holds(test: Test) -> Holds:
    """Return the function for a test. For a list, it takes the same time for any number of values."""
    if isinstance(test, Bounds):
        return _within(test)
    if isinstance(test, str):
        return partial(eq, test)
    if test is None or isinstance(test, bool):
        return partial(is_, test)
    # True equals 1, but doesn't match it.
    accepted = {(value, type(value) is bool) for value in (test if isinstance(test, tuple) else (test,))}
    return lambda value: type(value) in _SCALARS and (value, type(value) is bool) in accepted


def _within(bounds: Bounds) -> Holds:
    low = -inf if bounds.min is UNSET else bounds.min
    high = inf if bounds.max is UNSET else bounds.max
    is_other: Holds = (lambda _: False) if bounds.other_than is UNSET else _holds(bounds.other_than)
    if bounds.min is UNSET and bounds.max is UNSET:
        return lambda value: not is_other(value)
    return lambda value: is_number(value) and low <= value <= high and not is_other(value)


def is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)
