"""Match entities against patterns, and compute the derived fields of operations."""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from functools import partial
from math import inf
from operator import attrgetter, eq, is_
from typing import Any, TypeAlias

from msgspec import UNSET

from engine.changes import STATES, Change, ClusterState, CoordinationState, OperationState, RecordState, State
from engine.checks.staleness import LOWEST, Acknowledged, Rank, rank_of
from engine.cluster import has_siblings
from engine.goals import DERIVED, Bounds, Saw, Scalar, Test, Where
from engine.operations import reads, writes

# Returns the current value of a field, given an entity's id and state.
Read: TypeAlias = Callable[[str, Any], Any]
Holds: TypeAlias = Callable[[Any], bool]
Matches: TypeAlias = Callable[[str, State], bool]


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
        self._wants_stale = not {"stale", "behind_ms"}.isdisjoint(requested)
        self._wants_saw = "saw" in requested
        self._wants_copies = "copies" in requested
        self._ordered = True
        self._acknowledged: defaultdict[str, Acknowledged] = defaultdict(Acknowledged)
        self._ranks: dict[str, Rank] = {}
        self._stale: dict[str, int | None] = {}
        self._behind_ms: dict[str, float | None] = {}
        self._outcomes: dict[str, Saw] = {}
        self._saw: dict[str, Saw | None] = {}
        self._writes_in: dict[str, tuple[str, ...]] = {}
        self._copies: dict[str, int] = {}
        self._writes: dict[str, OperationState] = {}

    @property
    def kinds(self) -> frozenset[str]:
        """The kinds of entity that ``observe`` needs."""
        kinds = {"operation"} if self._wants_stale or self._wants_saw or self._wants_copies else set()
        kinds |= {"record"} if self._wants_copies else set()
        return frozenset(kinds | ({"cluster"} if self._wants_stale else set()))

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
            if self._wants_copies:
                self._writes[operation] = state
            self._outcomes[operation] = state.outcome
            if self._wants_stale and state.outcome == "ok" and operation not in self._ranks:
                self._acknowledge(operation, state)
        elif reads(state.type) and state.outcome == "ok":
            if self._wants_saw and operation not in self._saw:
                saw: Saw = "nothing" if state.write is None else self._outcomes.get(state.write, "unknown")
                self._saw[operation] = None if len(state.siblings) > 1 else saw
            if self._wants_stale and operation not in self._stale:
                self._stale[operation], self._behind_ms[operation] = self._newer(state)

    def _acknowledge(self, operation: str, state: OperationState) -> None:
        if state.responded_us is not None:
            rank = self._ranks[operation] = rank_of(state.version)
            self._acknowledged[state.key].add(state.responded_us, rank, operation)

    def _newer(self, read: OperationState) -> tuple[int | None, float | None]:
        """Return ``stale`` and ``behind_ms`` of a read."""
        if not self._ordered or len(read.siblings) > 1:
            return None, None
        # A write that was sent in several rounds has a version for each.
        rank = max(rank_of(read.version), self._ranks.get(read.write or "", LOWEST))
        newer, since_us, _ = self._acknowledged[read.key].newer(rank, read.invoked_us)
        return newer, (read.invoked_us - since_us) / 1000

    def _record(self, record: str, state: State | None) -> Sequence[tuple[str, OperationState]]:
        before = self._writes_in.get(record, ())
        now = tuple(_write_ids(state)) if isinstance(state, RecordState) else ()
        if now == before:
            return ()
        self._writes_in[record] = now
        changed = [write for write in before if write not in now]
        for write in changed:
            self._copies[write] -= 1
        for write in now:
            if write not in before:
                self._copies[write] = self._copies.get(write, 0) + 1
                changed.append(write)
        return [(write, self._writes[write]) for write in changed if write in self._writes]

    def read(self, field: str) -> Read:
        """Return the function that reads a derived field."""
        readers: dict[str, Read] = {
            "acks": _acks,
            "took_ms": _took_ms,
            "stale": lambda operation, _: self._stale.get(operation),
            "behind_ms": lambda operation, _: self._behind_ms.get(operation),
            "saw": lambda operation, _: self._saw.get(operation),
            "copies": lambda operation, state: self._copies.get(operation, 0) if writes(state.type) else None,
        }
        return readers[field]


def _acks(_: str, state: OperationState | CoordinationState) -> int:
    return 0 if writes(state.type) and state.round == 0 else state.have


def _took_ms(_: str, state: OperationState) -> float | None:
    return None if state.responded_us is None else (state.responded_us - state.invoked_us) / 1000


def _write_ids(record: RecordState) -> dict[str, None]:
    """Return the writes whose values are in a record, without duplicates."""
    return dict.fromkeys([sibling.write for sibling in record.siblings] or [record.write])


def matcher(kind: str, where: Where, derived: Derived) -> Matches:
    """Return a test for entities of this kind. A missing field is like one without a value."""
    id_tests = [test for field, test in where.items() if field == "id"]
    fields = [field for field in where if field != "id"]
    # Check the cheapest fields first, because most entities fail early.
    fields.sort(key=lambda field: (field in DERIVED.get(kind, {}), "." in field))
    names = [_holds(test) for test in id_tests]
    simple = [(attrgetter(field), _holds(where[field])) for field in fields if _is_plain(kind, field)]
    others = [(reader(kind, field, derived), _holds(where[field])) for field in fields if not _is_plain(kind, field)]

    def matches(entity: str, state: State) -> bool:
        for get, holds in simple:
            if not holds(get(state)):
                return False
        return all(holds(entity) for holds in names) and all(holds(read(entity, state)) for read, holds in others)

    return matches


def reader(kind: str, field: str, derived: Derived) -> Read:
    """Return the function that reads a field of an entity. It returns None if there is no such field."""
    if field == "id":
        return lambda entity, _: entity
    if field in DERIVED.get(kind, {}):
        return derived.read(field)
    first, *rest = field.split(".")
    if not _is_plain(kind, first):
        return lambda _, __: None
    get = attrgetter(first)
    return lambda _, state: _inside(get(state), rest)


def _is_plain(kind: str, field: str) -> bool:
    return any(field in state.__struct_fields__ for state in STATES if state.kind == kind)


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
    if isinstance(test, Bounds):
        return _within(test)
    if isinstance(test, tuple):
        return _any_of(test)
    if isinstance(test, str):
        return partial(eq, test)
    if test is None or isinstance(test, bool):
        return partial(is_, test)
    return lambda value: value == test and not isinstance(value, bool)


def _any_of(values: tuple[Scalar, ...]) -> Holds:
    """Return a test for several values. It takes the same time for any number of them."""
    texts = frozenset(value for value in values if isinstance(value, str))
    numbers = frozenset(value for value in values if is_number(value))
    others = [one for one in (None, True, False) if any(one is value for value in values)]

    def holds(value: Any) -> bool:
        if isinstance(value, str):
            return value in texts
        return value in numbers if is_number(value) else any(value is one for one in others)

    return holds


def _within(bounds: Bounds) -> Holds:
    low = -inf if bounds.min is UNSET else bounds.min
    high = inf if bounds.max is UNSET else bounds.max
    is_other: Holds = (lambda _: False) if bounds.other_than is UNSET else _holds(bounds.other_than)
    if bounds.min is UNSET and bounds.max is UNSET:
        return lambda value: not is_other(value)
    return lambda value: is_number(value) and low <= value <= high and not is_other(value)


def is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)
