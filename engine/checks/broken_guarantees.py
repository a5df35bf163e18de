"""Report each row of the guarantees card that a run has broken, so that the card never contradicts the run.

The card's ✓ follows from the current settings, and leaves out some faults. This check only looks at what has happened.
Availability isn't checked: its row is only about crashes, and a run can't show whether a crash stopped an operation.
"""

from collections import Counter
from typing import NamedTuple, get_args

from msgspec import Struct

from engine.checks.guarantees import CardRow, card_rows, quorum_sum
from engine.checks.lost_writes import LiveLostWrites, Loss
from engine.checks.read_reports import MISSED
from engine.model.changes import (
    BreachCause,
    BrokenGuaranteeState,
    Change,
    ClusterState,
    NoteState,
    OperationState,
    ReadReportState,
    SessionState,
    StaleReadState,
    VerdictState,
)
from engine.model.commands import Misbehavior
from engine.model.guarantees import Guarantee
from engine.model.operations import TOMBSTONE, writes
from engine.model.units import Us

_CAUSES_BY_NOTE: dict[str, BreachCause] = {
    "promoted": "promoted",
    "disk_lost": "wiped",
    "disk_wiped": "wiped",
    "purged": "purged",
    **dict.fromkeys(get_args(Misbehavior), "mishandled"),
}
# With these bases of an overlap, a read didn't have to reach a node that had the write.
_FEW_NODES = ("too_small", "apart", "any", "follower")
_NEED_THE_LEADER: tuple[Guarantee, ...] = ("fresh_reads", "monotonic_reads", "no_lost_writes")
# The verdicts that show a wrong count. A stale read can explain the other violations of a counter or a set.
_MISCOUNTS = ("counted_twice", "item_unknown")


class _Promises(NamedTuple):
    """The card's rows, and the settings that make a difference even if the rows stay the same."""

    rows: dict[Guarantee, CardRow]
    settings: tuple[object, ...]

    @property
    def rely_on_sessions(self) -> bool:
        """Whether the card only promises that each client's own reads move forward."""
        row = self.rows.get("monotonic_reads")
        return row is not None and row.reason == "session"


class _Breach(Struct):
    """The operation that broke a guarantee, what had happened by then that no row covers, and the card at that time."""

    at_us: Us
    operation: str
    value: str
    causes: set[BreachCause]
    promises: _Promises


class _Winners:
    """Count the compare-and-sets that expected a value and won. Each write of that value only allows one."""

    def __init__(self) -> None:
        # By key and value.
        self._written: Counter[tuple[str, str]] = Counter()
        self._won: Counter[tuple[str, str]] = Counter()
        self._decided: set[str] = set()

    def begin(self, state: OperationState) -> None:
        """Count the values that a new operation may leave."""
        if writes(state.type):
            self._written[state.key, state.value or TOMBSTONE] += 1
        if state.ttl_us:
            self._written[state.key, TOMBSTONE] += 1

    def decide(self, operation_id: str, state: OperationState) -> bool:
        """Add the result of a compare-and-set. Return True if it's one winner too many."""
        if operation_id in self._decided:
            return False
        self._decided.add(operation_id)
        if not state.applied:
            self._written[state.key, state.value or TOMBSTONE] -= 1
            return False
        expected = state.key, state.expected or TOMBSTONE
        self._won[expected] += 1
        # Every key begins without a value.
        initial_count = 0 if state.expected else 1
        return self._won[expected] > self._written[expected] + initial_count


class LiveGuarantees:
    """A live check of the card. It needs all changes of a run in order, with those of the other live checks."""

    def __init__(self) -> None:
        self._now_us = 0
        self._disks = LiveLostWrites()
        self._winners = _Winners()
        self._causes: set[BreachCause] = set()
        self._promises = _Promises({}, ())
        self._is_register = True
        self._read_quorum = 0
        # By operation.
        self._clients: dict[str, str] = {}
        self._last_report = ReadReportState(())
        # By guarantee, and then by the check that has found them. Each guarantee only reports its first breach.
        self._breaches: dict[Guarantee, dict[str, _Breach]] = {}
        self._is_outdated = False
        self._reported: dict[Guarantee, Change] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by a ``broken_guarantee`` for every row that it breaks or restores."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            if change.kind in ("message", "answer"):
                continue
            self._now_us = change.at_us
            self._observe(change)
            if self._disks.observe(change):
                self._observe_losses()
            if self._is_outdated:
                watched += self._updates()
        return watched

    def present(self) -> list[Change]:
        """Return the rows that are broken now."""
        return list(self._reported.values())

    def _observe(self, change: Change) -> None:
        state = change.fields
        if type(state) is NoteState:
            if state.code in _CAUSES_BY_NOTE:
                self._add_cause(_CAUSES_BY_NOTE[state.code])
        elif type(state) is OperationState:
            self._observe_operation(change.id, state)
        elif type(state) is ReadReportState:
            self._observe_report(state)
        elif type(state) is StaleReadState:
            self._observe_stale_read(change.id, state)
        elif change.kind == "session" and change.id.endswith("/monotonic_reads"):
            if isinstance(state, SessionState):
                self._add("monotonic_reads", change.id, state.operation, state.value)
            else:
                self._remove("monotonic_reads", change.id)
        elif type(state) is VerdictState:
            if state.code in _MISCOUNTS:
                self._add("changes_count_once", "verdict", state.witness[0], "")
            else:
                self._remove("changes_count_once", "verdict")
        elif type(state) is ClusterState:
            self._observe_settings(state)

    def _add_cause(self, cause: BreachCause) -> None:
        """Remember a fault. Its note may come just after the breach that it causes, as when a disk is wiped."""
        self._causes.add(cause)
        if cause == "promoted":
            for guarantee in _NEED_THE_LEADER:
                self._breaches.setdefault(guarantee, {})
            self._is_outdated = True
        for breaches in self._breaches.values():
            for breach in breaches.values():
                if breach.at_us == self._now_us:
                    breach.causes.add(cause)
                    self._is_outdated = True

    def _observe_settings(self, settings: ClusterState) -> None:
        quorum_settings = settings.strategy, settings.quorums, settings.write_level, settings.read_level
        promises = _Promises(card_rows(settings), quorum_settings)
        has_operations = bool(self._clients)
        if promises != self._promises and has_operations:
            self._causes.add("settings")
        self._promises = promises
        self._is_register = settings.datatype == "register"
        quorums = quorum_sum(settings)
        self._read_quorum = quorums.replies if quorums else 0
        self._is_outdated = True

    def _observe_operation(self, operation_id: str, state: OperationState) -> None:
        if operation_id not in self._clients:
            self._clients[operation_id] = state.client
            self._winners.begin(state)
        if state.applied is False and not state.level:
            # Without Paxos, it returns what it has found, but doesn't write that back.
            self._add_cause("not_applied")
        if isinstance(state.applied, bool) and self._winners.decide(operation_id, state):
            self._add("one_winner", "race", operation_id, state.value or "")

    def _observe_report(self, report: ReadReportState) -> None:
        """Notice an early expiry, and a read that asks fewer nodes than the settings say or a missed write takes."""
        self._last_report = report
        for write in report.writes:
            if write.relation == "inversion" and "expired" in write.lacking.values():
                self._add_cause("expired")
            overlap = write.overlap
            if overlap is None:
                continue
            was_missed = write.relation in MISSED
            size_matters = overlap.basis == "too_small" or write.relation == "inversion"
            asks_fewer = size_matters and overlap.r < self._read_quorum
            if asks_fewer or (was_missed and overlap.basis in _FEW_NODES):
                self._add_cause("few_nodes")

    def _observe_stale_read(self, read_id: str, stale: StaleReadState) -> None:
        """Note which rows a read breaks. Its report has come just before."""
        if stale.reason == "outranked" or stale.reason == "expired":
            self._add_cause(stale.reason)
        if stale.reason != "inversion":
            self._add("fresh_reads", "read", read_id, stale.value)
        if stale.reason == "outranked":
            self._add("no_lost_writes", "read", stale.write, stale.value)
        if self._last_report.already_read:
            self._add("monotonic_reads", "any_client", read_id, self._last_report.already_read)

    def _observe_losses(self) -> None:
        keeps_writes: Guarantee = "no_lost_writes" if self._is_register else "changes_count_once"
        self._follow_first(keeps_writes, self._disks.lost)
        self._follow_first("stays_deleted", self._disks.undone)

    def _follow_first(self, guarantee: Guarantee, losses: dict[str, Loss]) -> None:
        """Keep a breach while its write is among these losses. After that, the first of them takes its place."""
        breach = self._breaches.get(guarantee, {}).get("disks")
        if breach and breach.operation in losses:
            return
        self._remove(guarantee, "disks")
        if loss := next(iter(losses.values()), None):
            self._add(guarantee, "disks", loss.write, loss.value)
            if loss.is_outranked:
                self._add_cause("outranked")

    def _add(self, guarantee: Guarantee, check: str, operation: str, value: str) -> None:
        breaches = self._breaches.setdefault(guarantee, {})
        # A breach with the current settings says more than one with earlier ones.
        if check not in breaches or self._had_other_settings(breaches[check]):
            breaches[check] = _Breach(self._now_us, operation, value, self._causes.copy(), self._promises)
            self._is_outdated = True

    def _had_other_settings(self, breach: _Breach) -> bool:
        return breach.promises != self._promises

    def _remove(self, guarantee: Guarantee, check: str) -> None:
        if self._breaches.get(guarantee, {}).pop(check, None):
            self._is_outdated = True

    def _updates(self) -> list[Change]:
        """Return a change for each row whose first breach isn't the one that was last reported."""
        self._is_outdated = False
        updates = []
        for guarantee in self._breaches:
            state = self._state_of(guarantee)
            reported = self._reported.get(guarantee)
            if state == (reported and reported.fields):
                continue
            update = Change(self._now_us, BrokenGuaranteeState.kind, guarantee, state)
            updates.append(update)
            if state:
                self._reported[guarantee] = update
            else:
                del self._reported[guarantee]
        return updates

    def _state_of(self, guarantee: Guarantee) -> BrokenGuaranteeState | None:
        """Return a row's first breach with the current settings, or else its first one with earlier settings."""
        breaches = self._breaches[guarantee].copy()
        if self._promises.rely_on_sessions:
            breaches.pop("any_client", None)
        if breaches:
            breach = min(breaches.values(), key=self._had_other_settings)
            client = self._clients[breach.operation]
            causes = tuple(name for name in get_args(BreachCause) if name in breach.causes)
            had_other_settings = self._had_other_settings(breach)
            return BrokenGuaranteeState(breach.operation, client, breach.value, causes, had_other_settings)
        if guarantee in _NEED_THE_LEADER and "promoted" in self._causes:
            return BrokenGuaranteeState(None, "", "", ("promoted",))
        return None
