"""Check linearizability, during a run or for a whole history.

Each key is checked separately: a history is linearizable if and only if the history of each key is (Herlihy and Wing,
"Linearizability", ACM TOPLAS 12(3), 1990, section 3.1: locality).
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from itertools import accumulate
from operator import attrgetter, itemgetter

from engine.checks.forgetting import Needed
from engine.checks.history import DATATYPES, TAKES_VALUE, HistoryError, Operation
from engine.checks.linearizability.bounds import BOUNDS, BoundsCheck, within_bounds
from engine.checks.linearizability.register import LiveRegister, check_register, zones_of
from engine.checks.linearizability.search import BUDGET, search_order
from engine.checks.linearizability.zones import LINEARIZABLE, zone_order
from engine.checks.recorder import Event, Recorder
from engine.checks.verdict import Verdict, Word
from engine.model.changes import Change, VerdictState
from engine.model.operations import OPERATION_TYPES
from engine.model.units import Us


class Monitor:
    """A check that has a verdict after each response, usually in O(log n).

    Add invocations and responses in order of time, and invocations first if times are equal. A write can be added when
    it ends, unless a read may return its value before that.
    """

    def __init__(self) -> None:
        self._checks: defaultdict[str, LiveRegister | BoundsCheck] = defaultdict(LiveRegister)
        # The keys that may have each verdict other than ok, in the order in which they gave a reason for it.
        self._flagged: dict[Word, dict[str, None]] = {"violated": {}, "unknown": {}}
        self._now_us: Us | None = None
        self._recorder = Recorder()

    @property
    def verdict(self) -> Verdict:
        """The first violation of any key. Without one, the first key that can't be judged, or else ok."""
        for word, keys in self._flagged.items():
            for key in keys:
                verdict = self._checks[key].verdict
                if verdict.word == word:
                    return verdict
        return LINEARIZABLE

    def begin(self, operation: Operation) -> None:
        """Add the invocation of an operation. Those of reads don't matter.

        Raises:
            HistoryError: Only the search can check its kind (unknown_op), or its value was written before
                (written_twice).
        """
        check = self._check_of(operation)
        if operation.writes:
            check.begin(operation)
            self._flag(operation.key)

    def observe(self, operation: Operation) -> Verdict:
        """Add an operation that has ended, and return the verdict so far.

        Raises:
            HistoryError: The operation has no end (no_response), it ended before the last one (time_runs_forward), or
                ``begin`` would refuse it.
        """
        end_us = operation.end_us
        if end_us is None:
            raise HistoryError("no_response", "end_us")
        if self._now_us is not None and end_us < self._now_us:
            raise HistoryError("time_runs_forward", "end_us", value=end_us, min=self._now_us)
        self._now_us = end_us
        self._check_of(operation).respond(operation)
        self._flag(operation.key)
        return self.verdict

    def observe_change(self, change: Change) -> Verdict:
        """Add any change of a run, and return the verdict so far. Raises HistoryError like ``observe``."""
        return self.add(self._recorder.observe(change))

    def add(self, events: Iterable[Event]) -> Verdict:
        """Add events of a recorder, and return the verdict so far."""
        for kind, operation in events:
            if kind == "invoke":
                self.begin(operation)
            elif kind == "ok":
                self.observe(operation)
            elif kind == "fail":
                self._check_of(operation).cancel(operation)
                self._flag(operation.key)
        return self.verdict

    def forget(self, needed: Needed) -> None:
        """Free the memory of a run's old operations. No later verdict changes."""
        self._recorder.forget(needed)
        for check in self._checks.values():
            check.forget(needed)

    def operations_of(self, key: str) -> dict[str, Operation]:
        """Return the operations of a register that a search would use, by ID."""
        check = self._checks[key]
        return check.operations() if isinstance(check, LiveRegister) else {}

    def _flag(self, key: str) -> None:
        """Remember a key whose verdict isn't ok, so that ``verdict`` needn't look at all keys."""
        word = self._checks[key].verdict.word
        if word != "ok":
            self._flagged[word][key] = None

    def _check_of(self, operation: Operation) -> LiveRegister | BoundsCheck:
        """Return the check of an operation's key. It counts as a register until it's changed as a counter or a set."""
        if operation.kind not in OPERATION_TYPES:
            raise HistoryError("unknown_op", "kind", value=operation.kind, known=", ".join(OPERATION_TYPES))
        check = self._checks[operation.key]
        if operation.kind in DATATYPES and not isinstance(check, BoundsCheck):
            check = BOUNDS[DATATYPES[operation.kind]]()
            self._checks[operation.key] = check
        return check


class LiveVerdict(Monitor):
    """A live check for linearizability. It needs all changes of a run from the start, in order."""

    _reported: Verdict | None = None
    _present: Change | None = None

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by its new verdict, if any. The first call begins with the verdict ok."""
        watched: list[Change] = []
        if not self._present:
            start_us = changes[0].at_us if changes else 0
            watched.append(self._report(start_us, LINEARIZABLE))
        for change in changes:
            watched.append(change)
            if change.kind not in ("operation", "cluster"):
                continue
            if events := self._recorder.observe(change):
                verdict = self.add(events)
                if verdict is not self._reported and verdict != self._reported:
                    watched.append(self._report(change.at_us, verdict))
        return watched

    def _report(self, at_us: int, verdict: Verdict) -> Change:
        self._reported = verdict
        state = VerdictState(verdict.word, verdict.code, verdict.facts, verdict.witness)
        self._present = Change(at_us, "verdict", "verdict", state)
        return self._present

    def present(self) -> Change | None:
        """Return the latest verdict, or None before the first call of ``watch``."""
        return self._present


def linearizable(history: Iterable[Operation]) -> Verdict:
    """Check whether one order of all operations agrees with their times and explains every response.

    The witness of a violation begins with the first operation whose response nothing explains. A write that isn't known
    to have finished may take effect at any later time, or never. A read without a response says nothing. If all values
    written to a key are distinct, reads and writes take O(n log n). Otherwise, this needs a search, which may return
    ``unknown``.
    """
    operations = list(history)
    return most_important(linearizable_by_key(operations), operations)


def most_important(verdicts: Mapping[str, Verdict], history: Iterable[Operation]) -> Verdict:
    """Return the verdict on all keys: the violation whose offending operation ended first, unknown, or ok."""
    violated = [verdict for verdict in verdicts.values() if verdict.word == "violated"]
    if len(violated) > 1:
        offending = {verdict.witness[0]: verdict for verdict in violated}
        ended = (op for op in history if op.id in offending and op.end_us is not None)
        return offending[min(ended, key=attrgetter("end_us")).id]
    if violated:
        return violated[0]
    return next((verdict for verdict in verdicts.values() if verdict.word == "unknown"), LINEARIZABLE)


def linearizable_by_key(history: Iterable[Operation], budget: int = BUDGET) -> dict[str, Verdict]:
    """Return the verdict on each key, in order of first appearance. A key's search stops after ``budget`` steps."""
    return {key: within_bounds(ops) or check_register(ops, budget) for key, ops in by_key(history).items()}


def linearization(history: Iterable[Operation], budget: int = BUDGET) -> list[Operation] | None:
    """Return an order in which a single copy could have run the operations, or None unless the verdict is ok.

    Counters and sets have none. Operations without a response are left out if they don't take effect in this order.
    """
    points: list[tuple[Us, Operation]] = []
    for operations in by_key(history).values():
        order = _order_of_key(operations, budget)
        if order is None:
            return None
        # Merge the keys by the earliest moment at which each operation can take effect.
        earliest_us = accumulate((op.start_us for op in order), max)
        points += zip(earliest_us, order, strict=True)
    return [operation for _, operation in sorted(points, key=itemgetter(0))]


def _order_of_key(operations: list[Operation], budget: int) -> list[Operation] | None:
    """Return a linearization of one key, or None. Only search for it if the zone test can't tell."""
    if any(op.siblings > 1 or op.kind in DATATYPES for op in operations):
        return None
    zones = zones_of(operations)
    if zones is None:
        return search_order(operations, budget)
    if zones.verdict.word == "violated":
        return None if zones.is_proven() else search_order(operations, budget)
    has_deletes = any(op.writes and op.kind not in TAKES_VALUE for op in operations)
    return search_order(operations, budget) if has_deletes else zone_order(operations)


def by_key(history: Iterable[Operation]) -> dict[str, list[Operation]]:
    """Return the operations of each key, in order of first appearance."""
    keys: dict[str, list[Operation]] = {}
    for operation in history:
        keys.setdefault(operation.key, []).append(operation)
    return keys
