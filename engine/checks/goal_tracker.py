"""Evaluate goals and measures while a run continues. They are entities with versions, like all others.

Their patterns match entities by their fields, including the derived fields of operations.
"""

from bisect import bisect_left, insort
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from math import inf
from operator import attrgetter, eq, is_
from types import NoneType
from typing import Any, TypeAlias, get_args

from msgspec import UNSET

from engine.checks.stale_reads import LiveStaleReads
from engine.cluster import has_siblings
from engine.kernel.journal import World
from engine.model.changes import (
    STATES,
    AnswerState,
    Change,
    ClusterState,
    GoalState,
    MeasureState,
    OperationState,
    RecordState,
    State,
)
from engine.model.goals import DERIVED, Bounds, Condition, EventKind, Goal, Measure, Pattern, Saw, Test, Where
from engine.model.operations import writes
from engine.model.scenario import Scenario
from engine.model.units import MS, Us

# Returns the current value of a field, given an entity's id and state.
Read: TypeAlias = Callable[[str, Any], Any]
Holds: TypeAlias = Callable[[Any], bool]
_Value: TypeAlias = int | float | str

_SCALARS = {str, int, float, bool, NoneType}
_EVENTS = get_args(EventKind)
# A plain field is an attribute of the state. The others are derived, nested, or the ID.
_PLAIN_FIELDS = {state.kind: {*state.__struct_fields__} - {"id", *DERIVED.get(state.kind, ())} for state in STATES}


class Derived:
    """The fields of operations that aren't in their state. Only the ``requested`` ones are computed.

    - ``acks``: how many replicas have answered positively in this round, or 0 while a write asks for versions
    - ``took_ms``: the time from invocation to response
    - ``stale``: how many newer writes of its key had been acknowledged before a read began
    - ``behind_ms``: how long before the read began the first of them was acknowledged, or 0 if there are none
    - ``saw``: the outcome, at the end of a read, of the write that it returned
    - ``copies``: how many nodes store the value of a write
    - ``votes``: how many of the replies that an OK read waited for had the value that it returned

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
        self._is_ordered = True
        self._stale_reads = LiveStaleReads()
        # By the ID of a record: the writes whose values it has.
        self._writes_in: dict[str, tuple[str, ...]] = {}
        # By the ID of a read.
        self._stale: dict[str, int] = {}
        self._behind_ms: dict[str, float] = {}
        self._saw: dict[str, Saw] = {}
        # By the ID of a write.
        self._outcomes: dict[str, Saw] = {}
        self._copies: dict[str, int] = {}
        self._writes: dict[str, OperationState] = {}

    def observe(self, change: Change) -> Sequence[tuple[str, OperationState]]:
        """Add a change. Return the writes that are now on more or fewer nodes."""
        if self._needs_stale:
            self._measure_staleness(change)
        state = change.fields
        if isinstance(state, OperationState):
            effect = state.effect
            if writes(effect.type):
                self._observe_write(change.id, effect)
            elif effect.outcome == "ok":
                self._observe_read(change.id, effect)
        elif change.kind == "record":
            return self._observe_record(change.id, state)
        elif isinstance(state, ClusterState):
            self._is_ordered = not has_siblings(state) and state.datatype == "register"
        return ()

    def _measure_staleness(self, change: Change) -> None:
        for read in self._stale_reads.observe(change):
            if self._is_ordered:
                staleness = self._stale_reads.staleness(read)
                self._stale[read.operation.id] = staleness.missed
                self._behind_ms[read.operation.id] = staleness.behind_us / MS

    def _observe_write(self, write_id: str, write: OperationState) -> None:
        if self._needs_copies:
            self._writes[write_id] = write
        self._outcomes[write_id] = write.outcome

    def _observe_read(self, read_id: str, read: OperationState) -> None:
        """Compute the fields of a read that is OK, if it returned a single write. Late replies don't change them."""
        if len(read.siblings) > 1 or read.parts:
            return
        if self._needs_saw and read_id not in self._saw:
            self._saw[read_id] = "nothing" if read.write is None else self._outcomes.get(read.write, "unknown")

    def _observe_record(self, record_id: str, state: State | None) -> Sequence[tuple[str, OperationState]]:
        """Count the copies after a node's record has changed or is gone. Return the writes that it lost or gained."""
        siblings = (state.parts or state.siblings or (state,)) if isinstance(state, RecordState) else ()
        old_writes = self._writes_in.get(record_id, ())
        new_writes = tuple(dict.fromkeys(sibling.write for sibling in siblings))
        self._writes_in[record_id] = new_writes

        lost = [write for write in old_writes if write not in new_writes]
        gained = [write for write in new_writes if write not in old_writes]
        for write in lost:
            self._copies[write] -= 1
        for write in gained:
            self._copies[write] = self._copies.get(write, 0) + 1
        return [(write, self._writes[write]) for write in lost + gained if write in self._writes]

    def reader(self, kind: str, field: str) -> Read:
        """Return the function that reads any field of an entity. It returns None if there is no such field."""
        if field == "id":
            return lambda entity, _: entity
        if field not in DERIVED.get(kind, ()):
            path = field.split(".")
            return lambda _, state: _nested_field(state, path)
        readers: dict[str, Read] = {
            "acks": lambda _, state: 0 if writes(state.type) and state.round == 0 else state.have,
            "took_ms": lambda _, op: None if op.responded_us is None else (op.responded_us - op.invoked_us) / MS,
            "stale": lambda operation, _: self._stale.get(operation),
            "behind_ms": lambda operation, _: self._behind_ms.get(operation),
            "saw": lambda operation, _: self._saw.get(operation),
            "copies": lambda operation, state: self._copies.get(operation, 0) if writes(state.type) else None,
            "votes": lambda _, state: _votes(state),
        }
        return readers[field]


def _votes(operation: OperationState) -> int | None:
    if writes(operation.type) or operation.outcome != "ok":
        return None
    values = [answer.value for answer in operation.answers if answer.reply_kind == "value"]
    return values[: operation.needed].count(operation.value)


class Matcher:
    """A test for entities of one kind, and a reader of their field ``of``. A missing field is like an empty one."""

    def __init__(self, kind: str, where: Where, derived: Derived, of: str | None = None) -> None:
        self._arguments = kind, where, derived, of
        self.read = None if of is None else derived.reader(kind, of)
        plain = _PLAIN_FIELDS[kind]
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


def _nested_field(value: Any, path: Sequence[str]) -> Any:
    """Follow a path of field names, such as version.counter. A tuple only has ``count``. A missing field is None."""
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
    choices = test if isinstance(test, tuple) else (test,)
    accepted = {(choice, type(choice) is bool) for choice in choices}
    return lambda value: type(value) in _SCALARS and (value, type(value) is bool) in accepted


def _within(bounds: Bounds) -> Holds:
    """Return the test for bounds. Without ``min`` and ``max``, the value needn't be a number."""
    low = -inf if bounds.min is UNSET else bounds.min
    high = inf if bounds.max is UNSET else bounds.max
    is_excluded: Holds = (lambda _: False) if bounds.other_than is UNSET else _holds(bounds.other_than)
    if bounds.min is UNSET and bounds.max is UNSET:
        return lambda value: not is_excluded(value)
    return lambda value: _is_number(value) and low <= value <= high and not is_excluded(value)


def _is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)


class _ConditionTracker:
    """The entities that pass a condition's tests now."""

    def __init__(self, condition: Condition, derived: Derived) -> None:
        self.condition = condition
        self._where = Matcher(condition.kind, condition.where, derived)
        self._matching: dict[str, None] = {}

    def observe(self, entity: str, state: State | None) -> None:
        if state is not None and self._where.matches(entity, state):
            self._matching[entity] = None
        else:
            self._matching.pop(entity, None)

    @property
    def holds(self) -> bool:
        at_most = self.condition.at_most
        return self.condition.at_least <= len(self._matching) <= (inf if at_most is None else at_most)


class _PatternTracker:
    """The progress of one pattern.

    It is open once its ``after`` goal is met, while its conditions hold. It is closed when it will never count again.
    """

    def __init__(self, pattern: Goal | Measure, derived: Derived) -> None:
        self.pattern = pattern
        self.conditions = [_ConditionTracker(condition, derived) for condition in pattern.conditions]
        self._is_due = pattern.after is None
        self.is_open = self._may_count
        self.is_closed = False
        # Operations count from this position on.
        self.first_position = 0
        self._where = Matcher(pattern.kind, pattern.where, derived, getattr(pattern, "of", None))

    @property
    def _may_count(self) -> bool:
        return self._is_due and all(condition.holds for condition in self.conditions)

    def begin(self, position: int) -> None:
        """Note that the ``after`` goal is met. ``position`` is the next operation's position."""
        self._is_due = True
        self._start_over(position)

    def observe_conditions(self, change: Change, position: int) -> bool:
        """Show a change to the conditions of its kind. Return True if the counting starts over, or pauses."""
        for tracker in self.conditions:
            if tracker.condition.kind == change.kind:
                tracker.observe(change.id, change.fields)
        if self._may_count == self.is_open and change.kind != "cluster":
            return False
        self._start_over(position)
        return True

    def _start_over(self, position: int) -> None:
        self.is_open = self._may_count
        self.first_position = position
        # With ``together``, only the current state counts.
        if not self.pattern.together:
            self._forget()

    def _forget(self) -> None:
        raise NotImplementedError

    def counts(self, position: int) -> bool:
        """Return True if an entity's changes matter now. Operations have a ``position``, in order of invocation."""
        if self.is_closed:
            return False
        if self.pattern.kind == "operation":
            return self.is_open and position >= self.first_position
        # With ``together``, entities that matched before may still match afterward.
        return self.is_open or self.pattern.together


class _GoalTracker(_PatternTracker):
    """The entities that count toward a goal, and when and by which of them it was met."""

    def __init__(self, goal: Goal, derived: Derived) -> None:
        super().__init__(goal, derived)
        self._at_least = goal.at_least
        self._counted: dict[str, None] = {}
        self._met: tuple[Us, str] | None = None

    def _forget(self) -> None:
        self._counted.clear()

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that changes the count."""
        matches = state is not None and self._where.matches(entity, state)
        was_counted = entity in self._counted
        if matches and not was_counted:
            self._counted[entity] = None
            return True
        # Only with ``together`` does an entity have to keep matching.
        if was_counted and not matches and self.pattern.together:
            del self._counted[entity]
            return True
        return False

    def meet(self, at_us: Us) -> bool:
        """Meet the goal if that's possible now, and return whether it was."""
        if not self.is_open or len(self._counted) < self._at_least:
            return False
        last_entity = next(reversed(self._counted))
        self._met = (at_us, last_entity)
        self.is_closed = True
        return True

    def state(self) -> GoalState:
        done_us, by = self._met or (None, None)
        return GoalState(done_us, by, len(self._counted) if self.is_open else 0, self._at_least)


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

    def _forget(self) -> None:
        self._values.clear()
        self._sum = 0
        self._sorted.clear()

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that may change the number."""
        old_value = self._values.get(entity)
        new_value = None if state is None else self._value(entity, state)
        # Without ``together``, an entity that has counted still does, also as a match in a share.
        has_matched_in_share = self._among and old_value
        if not self.pattern.together and (new_value is None or has_matched_in_share):
            return False

        # An event keeps its place. Any other entity becomes the last one whenever it changes.
        moves_to_end = self.pattern.kind not in _EVENTS
        if new_value is None or moves_to_end:
            self._values.pop(entity, None)
        if new_value is not None:
            self._values[entity] = new_value
        if old_value == new_value:
            return new_value is not None and moves_to_end

        self._sum += _number(new_value) - _number(old_value)
        if self._what in ("min", "max"):
            if old_value is not None:
                del self._sorted[bisect_left(self._sorted, old_value)]
            if new_value is not None:
                insort(self._sorted, new_value)
        return True

    def _value(self, entity: str, state: State) -> _Value | None:
        """Return an entity's current contribution, or None if it doesn't count."""
        matches = self._where.matches(entity, state)
        if self._among is not None:
            return int(matches) if self._among.matches(entity, state) else None
        if not matches:
            return None
        if self._where.read is None:
            return 1
        value: _Value | None = self._where.read(entity, state)
        return value if _is_number(value) or (isinstance(value, str) and self._what in ("last", "list")) else None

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
            case "list":
                # The length comes first, so that n10 follows n9.
                texts = dict.fromkeys(map(str, self._values.values()))
                return " ".join(sorted(texts, key=lambda text: (len(text), text)))
            case "sum":
                return self._sum
            case "min":
                return self._sorted[0]
            case "max":
                return self._sorted[-1]
            case _:
                # A mean, or a share, whose values are 0 and 1.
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
        self._derived = Derived({field for pattern in patterns for field in _derived_fields(pattern)})
        self._trackers: list[_Tracker] = [
            *(_GoalTracker(goal, self._derived) for goal in scenario.goals),
            *(_MeasureTracker(measure, self._derived) for measure in scenario.measures),
        ]
        self._index()
        # The position of each operation. It's needed only if operations count from some moment on.
        self._positions: dict[str, int] = {}
        self._needs_positions = any(
            (pattern.after or pattern.conditions) and pattern.kind == "operation" for pattern in patterns
        )
        self._present: dict[tuple[str, str], Change] = {}
        self._requests = World()
        self.comparisons = 0

    def _index(self) -> None:
        """Update which trackers look at which kind of entity. A goal that is met no longer looks at any."""
        active = [tracker for tracker in self._trackers if not tracker.is_closed]
        self._with_condition: dict[str, list[_Tracker]] = {}
        for tracker in active:
            for kind in dict.fromkeys(condition.kind for condition in tracker.pattern.conditions):
                self._with_condition.setdefault(kind, []).append(tracker)
        kinds = {tracker.pattern.kind for tracker in active} | self._derived.kinds | self._with_condition.keys()
        self._of_kind = {kind: [tracker for tracker in active if tracker.pattern.kind == kind] for kind in kinds}
        self._of_copies = [tracker for tracker in active if "copies" in _derived_fields(tracker.pattern)]

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by its effects on goals and measures.

        The first call begins with their initial states.
        """
        if not self._trackers:
            return changes
        watched: list[Change] = []
        if not self._present:
            start_us = changes[0].at_us if changes else 0
            watched += self._emit(start_us, self._trackers)
        for change in changes:
            watched.append(change)
            version = self._with_full_state(change)
            if version is None or version.kind not in self._of_kind:
                continue
            if affected := self._observe(version, self._of_kind[version.kind]):
                watched += self._settle(change.at_us, affected)
        return watched

    def _with_full_state(self, change: Change) -> Change | None:
        """Return a change, or for an answer, the next version of its entity. None: that has been forgotten."""
        if type(change.fields) is AnswerState:
            return self._requests.add_answer(change, change.fields)
        if change.kind == "line" and change.fields is None:
            return None  # It has only scrolled out of the transcript, so conditions still count it.
        if change.kind in ("operation", "coordination"):
            self._requests.record(change)
        return change

    def _observe(self, change: Change, trackers: list[_Tracker]) -> list[_Tracker]:
        """Show a change to the trackers for its kind. Return the ones that it affected."""
        recounted_writes = self._derived.observe(change)
        if self._needs_positions and change.kind == "operation":
            self._positions.setdefault(change.id, len(self._positions))
        conditional = self._with_condition.get(change.kind, ())
        self.comparisons += len(conditional)
        affected = [tracker for tracker in conditional if tracker.observe_conditions(change, len(self._positions))]
        affected += self._compare(change.id, change.fields, trackers)
        if not recounted_writes and not conditional:
            return affected
        # Look at each write again if the number of nodes that store its value has changed.
        for write_id, write in recounted_writes:
            affected += self._compare(write_id, write, self._of_copies)
        return list(dict.fromkeys(affected))

    def _compare(self, entity: str, state: State | None, trackers: list[_Tracker]) -> list[_Tracker]:
        """Show an entity to the trackers for which it counts. Return the ones that it affected."""
        self.comparisons += len(trackers)
        position = self._positions.get(entity, 0)
        return [tracker for tracker in trackers if tracker.counts(position) and tracker.observe(entity, state)]

    def _settle(self, at_us: Us, affected: list[_Tracker]) -> list[Change]:
        """Meet all goals that can be met, and then those that depend on them. Return the new states."""
        changes: list[Change] = []
        while affected:
            met_goals: set[str] = set()
            for tracker in affected:
                if isinstance(tracker, _GoalTracker) and tracker.meet(at_us):
                    met_goals.add(tracker.pattern.id)
            changes += self._emit(at_us, affected)
            affected = self._update_dependents(met_goals) if met_goals else []
        return changes

    def _update_dependents(self, goals: set[str]) -> list[_Tracker]:
        """Open and close the trackers that depend on these goals. Return the ones that count from now on."""
        opened: list[_Tracker] = []
        for tracker in self._trackers:
            if tracker.pattern.until in goals:
                tracker.is_closed = True
            if tracker.pattern.after in goals:
                tracker.begin(len(self._positions))
                if not tracker.is_closed:
                    opened.append(tracker)
        self._index()
        return opened

    def _emit(self, at_us: Us, trackers: list[_Tracker]) -> Iterator[Change]:
        """Yield a change for each tracker whose state isn't the one that was last emitted."""
        for tracker in trackers:
            state: GoalState | MeasureState = tracker.state()
            entity = tracker.pattern.id
            previous = self._present.get((state.kind, entity))
            if previous is None or previous.fields != state:
                change = Change(at_us, state.kind, entity, state)
                self._present[state.kind, entity] = change
                yield change

    def goal(self, goal_id: str) -> GoalState | None:
        """Return the latest state of a goal, or None if there is none."""
        change = self._present.get(("goal", goal_id))
        return change.fields if change and isinstance(change.fields, GoalState) else None

    def present(self) -> list[Change]:
        """Return the latest state of each goal and measure, or nothing before the first call of ``watch``."""
        return list(self._present.values())


def _derived_fields(pattern: Pattern) -> set[str]:
    """Return the derived fields that a pattern needs."""
    named = {*pattern.where}
    of_conditions = {
        field
        for condition in pattern.conditions
        for field in condition.where
        if field in DERIVED.get(condition.kind, ())
    }
    if isinstance(pattern, Measure):
        named |= {*(pattern.among or ()), pattern.of or ""}
    return named.intersection(DERIVED.get(pattern.kind, ())) | of_conditions
