"""Evaluate goals and measures while a run continues. They are entities with versions, like all others.

Their patterns match entities by their fields, including the derived fields of operations.
"""

from bisect import bisect_left, insort
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from math import inf
from operator import attrgetter, eq, is_
from types import NoneType
from typing import Any, TypeAlias, get_args

from msgspec import UNSET

from engine.checks.recorder import Recorder
from engine.checks.staleness import LOWEST, Acknowledged, Rank, rank_of
from engine.cluster import has_siblings
from engine.model.changes import (
    STATES,
    Change,
    ClusterState,
    GoalState,
    MeasureState,
    OperationState,
    RecordState,
    State,
)
from engine.model.goals import DERIVED, Bounds, EventKind, Goal, Measure, Pattern, Saw, Test, Where
from engine.model.operations import reads, writes
from engine.model.scenario import Scenario
from engine.model.units import Us

# Returns the current value of a field, given an entity's id and state.
Read: TypeAlias = Callable[[str, Any], Any]
Holds: TypeAlias = Callable[[Any], bool]
_Value: TypeAlias = int | float | str

_SCALARS = {str, int, float, bool, NoneType}
_EVENTS = get_args(EventKind)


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
        needs_operations = self._needs_stale or self._needs_saw or self._needs_copies
        needed = {"operation": needs_operations, "record": self._needs_copies, "cluster": self._needs_stale}
        # The kinds of entity that ``observe`` needs.
        self.kinds = {kind for kind, is_needed in needed.items() if is_needed}
        self._ordered = True
        self._recorder = Recorder()
        # By key and value: the highest version of a write that has ended, or expired.
        self._newest: dict[tuple[str, object], Rank] = {}
        self._acknowledged: defaultdict[str, Acknowledged] = defaultdict(Acknowledged)
        self._ranks: dict[str, Rank] = {}
        self._stale: dict[str, int] = {}
        self._behind_ms: dict[str, float] = {}
        self._saw: dict[str, Saw] = {}
        self._outcomes: dict[str, Saw] = {}
        self._writes_in: dict[str, tuple[str, ...]] = {}
        self._copies: dict[str, int] = {}
        self._writes: dict[str, OperationState] = {}

    def observe(self, change: Change) -> Sequence[tuple[str, OperationState]]:
        """Add a change. Return the writes that are now on more or fewer nodes."""
        fields = change.fields
        for kind, op in self._recorder.observe(change) if self._needs_stale else ():
            if op.expires or (op.writes and kind in ("ok", "info")):
                rank = self._ranks.get(str(op.expires), rank_of(op.version))
                self._newest[op.key, op.value] = max(rank, self._newest.get((op.key, op.value), LOWEST))
        if isinstance(fields, OperationState):
            self._operation(change.id, fields.effect)
        elif change.kind == "record":
            return self._record(change.id, fields)
        elif isinstance(fields, ClusterState):
            self._ordered = not has_siblings(fields) and fields.datatype == "register"
        return ()

    def _operation(self, operation: str, state: OperationState) -> None:
        if writes(state.type):
            if self._needs_copies:
                self._writes[operation] = state
            self._outcomes[operation] = state.outcome
            if self._needs_stale and state.outcome == "ok" and operation not in self._ranks:
                rank = self._ranks[operation] = rank_of(state.version)
                self._acknowledged[state.key].add(state.responded_us or 0, rank)
        elif reads(state.type) and state.outcome == "ok" and len(state.siblings) < 2 and not state.parts:
            if self._needs_saw and operation not in self._saw:
                self._saw[operation] = "nothing" if state.write is None else self._outcomes.get(state.write, "unknown")
            if self._needs_stale and self._ordered and operation not in self._stale:
                # Clients only see values, so a read counts as the newest write of its value.
                rank = max(rank_of(state.version), self._newest.get((state.key, state.value), LOWEST))
                self._stale[operation], since_us = self._acknowledged[state.key].newer(rank, state.invoked_us)
                self._behind_ms[operation] = (state.invoked_us - since_us) / 1000

    def _record(self, record: str, state: State | None) -> Sequence[tuple[str, OperationState]]:
        before = self._writes_in.get(record, ())
        versions = (state.parts or state.siblings or (state,)) if isinstance(state, RecordState) else ()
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
        plain = {field for state in STATES if state.kind == kind for field in state.__struct_fields__}
        plain -= {"id", *DERIVED.get(kind, ())}
        self._plain = [(attrgetter(name), _holds(test)) for name, test in where.items() if name in plain]
        self._others = [(derived.reader(kind, name), _holds(test)) for name, test in where.items() if name not in plain]

    def __reduce__(self) -> tuple[object, ...]:
        # A fork can't copy functions.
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
    return lambda value: _is_number(value) and low <= value <= high and not is_other(value)


def _is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)


class _PatternTracker:
    """The progress of one pattern. It is open once its ``after`` goal is met, and closed when it no longer counts."""

    def __init__(self, pattern: Goal | Measure, derived: Derived) -> None:
        self.pattern = pattern
        self.is_open = pattern.after is None
        self.is_closed = False
        # Operations count from this position on.
        self.first = 0
        self._where = Matcher(pattern.kind, pattern.where, derived, getattr(pattern, "of", None))

    def counts(self, begun: int) -> bool:
        """Return True if an entity's changes matter now. ``begun`` is the position of an operation."""
        if self.is_closed:
            return False
        if self.pattern.kind == "operation":
            return self.is_open and begun >= self.first
        # With ``together``, entities that matched before may still match afterward.
        return self.is_open or self.pattern.together


class _GoalTracker(_PatternTracker):
    def __init__(self, goal: Goal, derived: Derived) -> None:
        super().__init__(goal, derived)
        self._at_least = goal.at_least
        self._found: dict[str, None] = {}
        self._met: tuple[Us, str] | None = None

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that changes the count."""
        matches = state is not None and self._where.matches(entity, state)
        if matches == (entity in self._found) or not (matches or self.pattern.together):
            return False
        if matches:
            self._found[entity] = None
        else:
            del self._found[entity]
        return True

    def meet(self, at_us: Us) -> bool:
        """Meet the goal if that's possible now, and return whether it was."""
        if not self.is_open or len(self._found) < self._at_least:
            return False
        self._met, self.is_closed = (at_us, next(reversed(self._found))), True
        return True

    def state(self) -> GoalState:
        done_us, by = self._met or (None, None)
        return GoalState(done_us, by, len(self._found) if self.is_open else 0, self._at_least)


class _MeasureTracker(_PatternTracker):
    """One value per entity, in the order in which they arrived, and a statistic of them."""

    def __init__(self, measure: Measure, derived: Derived) -> None:
        super().__init__(measure, derived)
        self._what = measure.what
        self._among = None if measure.among is None else Matcher(measure.kind, measure.among, derived)
        self._values: dict[str, _Value] = {}
        self._sum: int | float = 0
        # Only for min and max.
        self._sorted: list[_Value] = []

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that may change the number."""
        before, value = self._values.get(entity), None if state is None else self._value(entity, state)
        # Once an entity has counted, it still does.
        if not self.pattern.together and (value is None or (self._among and before)):
            return False
        keeps_order = self.pattern.kind in _EVENTS
        if value is None or not keeps_order:
            self._values.pop(entity, None)
        if value is not None:
            self._values[entity] = value
        if before == value:
            return value is not None and not keeps_order
        self._sum += _number(value) - _number(before)
        if self._what in ("min", "max"):
            if before is not None:
                del self._sorted[bisect_left(self._sorted, before)]
            if value is not None:
                insort(self._sorted, value)
        return True

    def _value(self, entity: str, state: State) -> _Value | None:
        """Return an entity's current contribution, or None if it doesn't count."""
        matches = self._where.matches(entity, state)
        if self._among is not None:
            return int(matches) if self._among.matches(entity, state) else None
        if not matches or self._where.read is None:
            return 1 if matches else None
        value: _Value | None = self._where.read(entity, state)
        return value if _is_number(value) or (isinstance(value, str) and self._what == "last") else None

    def state(self) -> MeasureState:
        if not self.is_open or not self._values:
            return MeasureState(0 if self._what == "count" else None, 0)
        number = self._statistic()
        return MeasureState(round(number, 6) if isinstance(number, float) else number, len(self._values))

    def _statistic(self) -> _Value:
        match self._what:
            case "count":
                return len(self._values)
            case "last":
                return next(reversed(self._values.values()))
            case "sum":
                return self._sum
            case "min" | "max":
                return self._sorted[0 if self._what == "min" else -1]
            case _:
                return self._sum / len(self._values)


def _number(value: _Value | None) -> int | float:
    return value if isinstance(value, int | float) else 0


_Tracker: TypeAlias = _GoalTracker | _MeasureTracker


class LiveGoals:
    """The goals and measures of a run. They need all changes from the start, in order, including the verdicts.

    ``comparisons`` counts how many times an entity was compared with a pattern. That's what determines the cost.
    """

    def __init__(self, scenario: Scenario) -> None:
        patterns: list[Pattern] = [*scenario.goals, *scenario.measures]
        self._derived = Derived({field for pattern in patterns for field in _fields(pattern)})
        self._trackers: list[_Tracker] = [
            *(_GoalTracker(goal, self._derived) for goal in scenario.goals),
            *(_MeasureTracker(measure, self._derived) for measure in scenario.measures),
        ]
        self._index()
        # The position of each operation. It's needed only if operations count after a goal.
        self._places: dict[str, int] = {}
        self._needs_places = any(pattern.after and pattern.kind == "operation" for pattern in patterns)
        self._present: dict[tuple[str, str], Change] = {}
        self.comparisons = 0

    def _index(self) -> None:
        """Update which trackers look at which kind of entity. A goal that is met no longer looks at any."""
        active = [tracker for tracker in self._trackers if not tracker.is_closed]
        kinds = {tracker.pattern.kind for tracker in active} | self._derived.kinds
        self._of_kind = {kind: [tracker for tracker in active if tracker.pattern.kind == kind] for kind in kinds}
        self._of_copies = [tracker for tracker in active if "copies" in _fields(tracker.pattern)]

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by its effects on goals and measures.

        The first call begins with their initial states.
        """
        if not self._trackers:
            return changes
        watched = [] if self._present else [*self._emit(changes[0].at_us if changes else 0, self._trackers)]
        for change in changes:
            watched.append(change)
            trackers = self._of_kind.get(change.kind)
            if trackers is not None and (affected := self._observe(change, trackers)):
                watched += self._settle(change.at_us, affected)
        return watched

    def _observe(self, change: Change, trackers: list[_Tracker]) -> list[_Tracker]:
        """Show a change to the trackers for its kind. Return the ones that it affected."""
        copied = self._derived.observe(change)
        entity, state = change.id, change.fields
        place = 0
        if self._needs_places and change.kind == "operation":
            place = self._places.setdefault(entity, len(self._places))
        affected = [one for one in trackers if one.counts(place) and one.observe(entity, state)]
        self.comparisons += len(trackers)
        # Look at each write again if the number of nodes that store its value has changed.
        for write, its_state in copied:
            place = self._places.get(write, 0)
            affected += [one for one in self._of_copies if one.counts(place) and one.observe(write, its_state)]
            self.comparisons += len(self._of_copies)
        return list(dict.fromkeys(affected)) if copied else affected

    def _settle(self, at_us: Us, affected: list[_Tracker]) -> list[Change]:
        """Meet all goals that can be met, and then those that depend on them. Return the new states."""
        emitted: list[Change] = []
        while affected:
            met = {one.pattern.id for one in affected if isinstance(one, _GoalTracker) and one.meet(at_us)}
            emitted += self._emit(at_us, affected)
            affected = self._met(met) if met else []
        return emitted

    def _met(self, goals: set[str]) -> list[_Tracker]:
        """Open and close the trackers that depend on these goals. Return the ones that count from now on."""
        opened: list[_Tracker] = []
        for tracker in self._trackers:
            if tracker.pattern.until in goals:
                tracker.is_closed = True
            if tracker.pattern.after in goals:
                tracker.is_open, tracker.first = True, len(self._places)
                if not tracker.is_closed:
                    opened.append(tracker)
        self._index()
        return opened

    def _emit(self, at_us: Us, trackers: list[_Tracker]) -> Iterator[Change]:
        for tracker in trackers:
            state: GoalState | MeasureState = tracker.state()
            kind, entity = state.kind, tracker.pattern.id
            known = self._present.get((kind, entity))
            if known is None or known.fields != state:
                change = self._present[kind, entity] = Change(at_us, kind, entity, state)
                yield change

    def goal(self, goal_id: str) -> GoalState | None:
        """Return the latest state of a goal, or None if there is none."""
        change = self._present.get(("goal", goal_id))
        return change.fields if change and isinstance(change.fields, GoalState) else None

    def present(self) -> list[Change]:
        """Return the latest state of each goal and measure, or nothing before the first call of ``watch``."""
        return list(self._present.values())


def _fields(pattern: Pattern) -> set[str]:
    """Return the derived fields that a pattern needs."""
    named = {*pattern.where}
    if isinstance(pattern, Measure):
        named |= {*(pattern.among or ()), pattern.of or ""}
    return named.intersection(DERIVED.get(pattern.kind, ()))
