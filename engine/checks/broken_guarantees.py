"""Report each guarantee that the judge finds broken, so that the card never contradicts the run.

The card's ✓ follows from the current settings, and leaves out some faults. This only looks at what has happened.
Availability isn't checked: its row is only about crashes, and a run can't show whether a crash stopped an operation.
"""

from collections import defaultdict
from typing import NamedTuple

from msgspec import Struct

from engine.checks.breaches import Breach, BreachUpdate
from engine.checks.causes import CauseTracker
from engine.checks.forgetting import Needed
from engine.checks.guarantees import CardRow, card_rows
from engine.checks.judge import LiveJudge
from engine.model.changes import BreachCause, BrokenGuaranteeState, Change, ClusterState, NoteState
from engine.model.guarantees import Guarantee, JudgedGuarantee
from engine.model.units import Us

_NEED_THE_LEADER: tuple[JudgedGuarantee, ...] = ("fresh_reads", "monotonic_reads", "no_lost_writes")


class _Promises(NamedTuple):
    """The card's rows, and the settings that make a difference even if the rows stay the same."""

    rows: dict[Guarantee, CardRow]
    settings: tuple[object, ...]


class _ExplainedBreach(Struct):
    """A breach, with its causes and the card at that time."""

    at_us: Us
    guarantee: JudgedGuarantee
    breach: Breach
    causes: tuple[BreachCause, ...]
    promises: _Promises


class LiveGuarantees:
    """A live check of the card. It needs all changes of a run in order, with the reports on reads and sessions."""

    def __init__(self) -> None:
        self._judge = LiveJudge()
        self._causes = CauseTracker()
        self._promises = _Promises({}, ())
        # By guarantee and subject.
        self._breaches: defaultdict[JudgedGuarantee, dict[str, _ExplainedBreach]] = defaultdict(dict)
        self._since_last_note: list[_ExplainedBreach] = []
        self._outdated: set[JudgedGuarantee] = set()
        self._reported: dict[JudgedGuarantee, Change] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by a ``broken_guarantee`` for every one that it breaks or restores."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            if change.kind in ("message", "answer"):
                continue
            self._causes.observe(change)
            state = change.fields
            if type(state) is NoteState:
                self._observe_note(change.at_us, state)
            elif type(state) is ClusterState:
                self._observe_settings(change.at_us, state)
            for update in self._judge.observe(change):
                self._add(change.at_us, update)
            if self._outdated:
                watched += self._updates(change.at_us)
        return watched

    def present(self) -> list[Change]:
        """Return the guarantees that are broken now."""
        return list(self._reported.values())

    def forget(self, needed: Needed) -> None:
        for explained in self._since_last_note:
            needed.operations.update(explained.breach.verdict.witness)
        self._judge.forget(needed)
        for breaches in self._breaches.values():
            self._forget_repeats(breaches, needed)
            needed.operations.update(explained.breach.operation for explained in breaches.values())
        self._causes.forget(needed)

    @staticmethod
    def _forget_repeats(breaches: dict[str, _ExplainedBreach], needed: Needed) -> None:
        """Of the writes that are lost for good, only the first with each card can ever be reported."""
        cards: list[_Promises] = []
        for subject, explained in [*breaches.items()]:
            is_final = subject == explained.breach.operation and subject not in needed.operations
            if is_final and explained.promises in cards:
                del breaches[subject]
            elif is_final:
                cards.append(explained.promises)

    def _observe_note(self, at_us: Us, note: NoteState) -> None:
        """Explain the latest breaches again. The note about a wipe or a purge comes just after what it causes."""
        if note.code == "promoted":
            self._outdated.update(_NEED_THE_LEADER)
        while self._since_last_note:
            explained = self._since_last_note.pop()
            if explained.at_us == at_us:
                explained.causes = self._causes.explain(explained.guarantee, explained.breach)
                self._outdated.add(explained.guarantee)

    def _observe_settings(self, at_us: Us, settings: ClusterState) -> None:
        quorum_settings = settings.strategy, settings.quorums, settings.write_level, settings.read_level
        promises = _Promises(card_rows(settings), quorum_settings)
        if promises == self._promises:
            return
        if self._causes.has_operations:
            self._causes.add("settings", at_us)
        self._promises = promises
        self._outdated.update(self._breaches)

    def _add(self, at_us: Us, update: BreachUpdate) -> None:
        guarantee, subject, breach = update
        if guarantee == "read_your_writes":
            return  # The card has no such row. A session entity reports it.
        breaches = self._breaches[guarantee]
        if breach is None:
            breaches.pop(subject, None)
        # A breach with the current settings says more than one with earlier ones.
        elif subject not in breaches or self._had_other_settings(breaches[subject]):
            causes = self._causes.explain(guarantee, breach)
            breaches[subject] = _ExplainedBreach(at_us, guarantee, breach, causes, self._promises)
            self._since_last_note.append(breaches[subject])
        self._outdated.add(guarantee)

    def _had_other_settings(self, explained: _ExplainedBreach) -> bool:
        return explained.promises != self._promises

    def _updates(self, at_us: Us) -> list[Change]:
        """Return a change for each guarantee whose first breach isn't the one that was last reported."""
        updates = []
        for guarantee in sorted(self._outdated):
            state = self._state_of(guarantee)
            reported = self._reported.get(guarantee)
            if state == (reported and reported.fields):
                continue
            update = Change(at_us, BrokenGuaranteeState.kind, guarantee, state)
            updates.append(update)
            if state:
                self._reported[guarantee] = update
            else:
                del self._reported[guarantee]
        self._outdated.clear()
        return updates

    def _state_of(self, guarantee: JudgedGuarantee) -> BrokenGuaranteeState | None:
        """Return the first breach with the current settings, or else the first one with earlier settings."""
        breaches = self._breaches[guarantee].values()
        if not breaches:
            is_in_doubt = guarantee in _NEED_THE_LEADER and self._causes.has_promotion
            return BrokenGuaranteeState(None, "", "", ("promoted",)) if is_in_doubt else None
        current = (explained for explained in breaches if not self._had_other_settings(explained))
        first = next(current, None) or next(iter(breaches))
        breach = first.breach
        client = self._causes.client_of(breach.operation)
        return BrokenGuaranteeState(
            breach.operation, client, breach.value, first.causes, self._had_other_settings(first)
        )
