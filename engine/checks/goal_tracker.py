"""Evaluate goals and measures while a run continues. They are entities with versions, like all others."""

from bisect import bisect_left, insort
from collections.abc import Iterator
from typing import TypeAlias

from engine.changes import Change, GoalState, MeasureState, State
from engine.checks.patterns import Derived, is_number, matcher, reader
from engine.goals import DERIVED, Goal, Measure, Pattern, What
from engine.scenario import Scenario
from engine.snapshot import without
from engine.units import Us

_Value: TypeAlias = int | float | str

# These entities happen one after another. For others, such as nodes, the last one is the one that changed last.
_EVENTS = ("coordination", "message", "note", "operation")


class _PatternTracker:
    """The progress of one pattern. It is open once its ``after`` goal is met, and closed when it no longer counts."""

    def __init__(self, pattern: Goal | Measure, derived: Derived) -> None:
        self.pattern = pattern
        self.is_open = pattern.after is None
        self.is_closed = False
        self._first = 0
        self._derived = derived
        self._compile()

    def _compile(self) -> None:
        """Create the functions that match entities."""
        self._matches = matcher(self.pattern.kind, self.pattern.where, self._derived)

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``_compile`` creates."""
        return without(self, "_matches", "_among", "_read")

    def __setstate__(self, state: dict[str, object]) -> None:
        self.__dict__.update(state)
        self._compile()

    def counts(self, begun: int) -> bool:
        """Return True if an entity's changes matter now. ``begun`` is the position of an operation."""
        if self.is_closed:
            return False
        if self.pattern.kind == "operation":
            return self.is_open and begun >= self._first
        # With ``together``, entities that matched before may still match afterward.
        return self.is_open or self.pattern.together

    def open(self, begun: int) -> None:
        """Count from now on. Operations count from the position ``begun``."""
        self.is_open, self._first = True, begun


class _GoalTracker(_PatternTracker):
    def __init__(self, goal: Goal, derived: Derived) -> None:
        super().__init__(goal, derived)
        self._at_least = goal.at_least
        self._found: dict[str, None] = {}
        self._met: tuple[Us, str] | None = None

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that changes the count."""
        matches = state is not None and self._matches(entity, state)
        if matches == (entity in self._found) or not (matches or self.pattern.together):
            return False
        if matches:
            self._found[entity] = None
        else:
            del self._found[entity]
        return True

    @property
    def is_enough(self) -> bool:
        return len(self._found) >= self._at_least

    def meet(self, at_us: Us) -> None:
        self._met = at_us, next(reversed(self._found))
        self.is_closed = True

    def state(self) -> GoalState:
        done_us, by = self._met or (None, None)
        return GoalState(done_us, by, len(self._found) if self.is_open else 0, self._at_least)


class _MeasureTracker(_PatternTracker):
    def __init__(self, measure: Measure, derived: Derived) -> None:
        self._measure = measure
        super().__init__(measure, derived)
        self._values = _Values(measure.what)

    def _compile(self) -> None:
        super()._compile()
        kind, among, of = self._measure.kind, self._measure.among, self._measure.of
        self._among = None if among is None else matcher(kind, among, self._derived)
        self._read = None if of is None else reader(kind, of, self._derived)

    def observe(self, entity: str, state: State | None) -> bool:
        """Add a new version of an entity. Return True if that may change the number."""
        value = None if state is None else self._value(entity, state)
        # Once an entity has counted, it still does.
        if not self.pattern.together and (value is None or (self._among and self._values.of.get(entity))):
            return False
        return self._values.put(entity, value, keep_order=self.pattern.kind in _EVENTS)

    def _value(self, entity: str, state: State) -> _Value | None:
        """Return an entity's current contribution, or None if it doesn't count."""
        matches = self._matches(entity, state)
        if self._among is not None:
            return int(matches) if self._among(entity, state) else None
        if not matches or self._read is None:
            return 1 if matches else None
        value: _Value | None = self._read(entity, state)
        return value if is_number(value) or (isinstance(value, str) and self._measure.what == "last") else None

    def state(self) -> MeasureState:
        values = self._values if self.is_open else _Values(self._measure.what)
        number = values.statistic()
        return MeasureState(round(number, 6) if isinstance(number, float) else number, len(values.of))


class _Values:
    """One value per entity, in the order in which they arrived, and a statistic of them."""

    def __init__(self, what: What) -> None:
        self.of: dict[str, _Value] = {}
        self._what = what
        self._sum: int | float = 0
        # Only for min and max.
        self._sorted: list[_Value] = []

    def put(self, entity: str, value: _Value | None, keep_order: bool) -> bool:
        """Set an entity's value, or remove it with None. Return True if the statistic may change."""
        before = self.of.get(entity)
        if before is not None and (value is None or not keep_order):
            del self.of[entity]
        if value is not None:
            self.of[entity] = value
        if before == value:
            return value is not None and not keep_order
        self._sum += _number(value) - _number(before)
        if self._what in ("min", "max"):
            if before is not None:
                del self._sorted[bisect_left(self._sorted, before)]
            if value is not None:
                insort(self._sorted, value)
        return True

    def statistic(self) -> _Value | None:
        match self._what:
            case "count":
                return len(self.of)
            case "last":
                return next(reversed(self.of.values()), None)
            case _ if not self.of:
                return None
            case "sum":
                return self._sum
            case "min":
                return self._sorted[0]
            case "max":
                return self._sorted[-1]
            case _:
                return self._sum / len(self.of)


def _number(value: _Value | None) -> int | float:
    return value if isinstance(value, int | float) else 0


_Tracker: TypeAlias = _GoalTracker | _MeasureTracker


class LiveGoals:
    """The goals and measures of a run. They need all changes from the start, in order, including the verdicts.

    ``comparisons`` counts how many times an entity was compared with a pattern. That's what determines the cost.
    """

    def __init__(self, scenario: Scenario) -> None:
        patterns: list[Pattern] = [*scenario.goals, *scenario.measures]
        requested = {field for pattern in patterns for field in _fields(pattern)}
        self._derived = Derived(requested)
        self._trackers: list[_Tracker] = [
            *(_GoalTracker(goal, self._derived) for goal in scenario.goals),
            *(_MeasureTracker(measure, self._derived) for measure in scenario.measures),
        ]
        self._of_kind: dict[str, list[_Tracker]] = {}
        self._of_copies: list[_Tracker] = []
        self._index()
        # The position of each operation. It's needed only if operations count after a goal.
        self._places: dict[str, int] | None = (
            {} if any(pattern.after and pattern.kind == "operation" for pattern in patterns) else None
        )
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
        watched: list[Change] = []
        if not self._present:
            watched += self._emit(changes[0].at_us if changes else 0, self._trackers)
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
        if self._places is not None and change.kind == "operation":
            place = self._places.setdefault(entity, len(self._places))
        affected = [one for one in trackers if one.counts(place) and one.observe(entity, state)]
        self.comparisons += len(trackers)
        for write, its_state in copied:
            affected += self._observe_copies(write, its_state)
        return list(dict.fromkeys(affected)) if copied else affected

    def _observe_copies(self, operation: str, state: State) -> list[_Tracker]:
        """Look at a write again, because the number of nodes that store its value has changed."""
        place = 0 if self._places is None else self._places[operation]
        self.comparisons += len(self._of_copies)
        return [tracker for tracker in self._of_copies if tracker.counts(place) and tracker.observe(operation, state)]

    def _settle(self, at_us: Us, affected: list[_Tracker]) -> list[Change]:
        """Meet all goals that can be met, and then those that depend on them. Return the new states."""
        emitted: list[Change] = []
        while affected:
            met = [one for one in affected if isinstance(one, _GoalTracker) and one.is_open and one.is_enough]
            for tracker in met:
                tracker.meet(at_us)
            emitted += self._emit(at_us, affected)
            affected = self._met({tracker.pattern.id for tracker in met}) if met else []
        return emitted

    def _met(self, goals: set[str]) -> list[_Tracker]:
        """Open and close the trackers that depend on these goals. Return the ones that count from now on."""
        opened: list[_Tracker] = []
        for tracker in self._trackers:
            if tracker.pattern.until in goals:
                tracker.is_closed = True
            if tracker.pattern.after in goals:
                tracker.open(len(self._places or ()))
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

    def present(self) -> list[Change]:
        """Return the latest state of each goal and measure, or nothing before the first call of ``watch``."""
        return list(self._present.values())


def _fields(pattern: Pattern) -> set[str]:
    """Return the derived fields that a pattern needs."""
    named = {*pattern.where}
    if isinstance(pattern, Measure):
        named |= {*(pattern.among or ()), *([pattern.of] if pattern.of else ())}
    return {field for field in named if field in DERIVED.get(pattern.kind, {})}
