"""Judge whether a run has kept a guarantee. The card, searches, challenges, "Show me", and ``check`` all ask here.

Only convergence is about the cluster as it is now. The others are about the whole run: a lost write stays a violation,
even after its key is written again. ``engine.model.guarantees.GUARANTEES`` has the definitions in words.
"""

from collections.abc import Iterable
from typing import get_args

from engine.checks.breaches import Breach, BreachUpdate, GuaranteeCheck
from engine.checks.convergence import converged
from engine.checks.forgetting import Needed
from engine.checks.linearizability.monitor import linearizable
from engine.checks.lost_writes import LiveLostWrites
from engine.checks.miscounts import LiveMiscounts
from engine.checks.missed_writes import LiveMissedWrites
from engine.checks.read_reports import LiveReadReports
from engine.checks.recorder import from_changes
from engine.checks.sessions import LiveSessions, sessions
from engine.checks.verdict import Verdict
from engine.checks.winners import LiveWinners
from engine.cluster import has_siblings
from engine.model.changes import Change, ClusterState, NoteState
from engine.model.guarantees import JudgedGuarantee, SessionGuarantee
from engine.simulation import Simulation

# If several checks share a guarantee, and none finds a breach, the last one gives the verdict.
_CHECKS = (LiveMissedWrites, LiveLostWrites, LiveWinners, LiveMiscounts)

# The kinds of changes that show what clients saw, and those that also show the disks.
OF_CLIENTS = frozenset({"cluster", "operation", "note"})
OF_CLIENTS_AND_DISKS = OF_CLIENTS | {"coordination", "record", "hint"}
_EVIDENCE_NOTES = ("purged", "tombstone_omitted", "write_lost")


def is_evidence(change: Change) -> bool:
    """Return True if a verdict may depend on this change. A run has these even without its details."""
    state = change.fields
    return state.code in _EVIDENCE_NOTES if type(state) is NoteState else change.kind in OF_CLIENTS_AND_DISKS


class LiveJudge:
    """Find breaches while a run continues. It needs all changes in order, with the reports on reads and sessions."""

    def __init__(self, only: JudgedGuarantee | None = None) -> None:
        self.checks: list[GuaranteeCheck] = [check() for check in _CHECKS if only in (None, *check.guarantees)]

    def observe(self, change: Change) -> list[BreachUpdate]:
        """Add any change, and return what it shows."""
        return [update for check in self.checks if change.kind in check.kinds for update in check.observe(change)]

    def forget(self, needed: Needed) -> None:
        for check in self.checks:
            check.forget(needed)


def verdict_of(guarantee: JudgedGuarantee, changes: Iterable[Change], simulation: Simulation) -> Verdict:
    """Return the verdict on a run so far, given its changes from the start. A violation names the first breach."""
    if guarantee == "convergence":
        return converged(simulation.snapshot(), simulation.replicas_of)
    if guarantee == "linearizability":
        return linearizable(from_changes(changes))

    evidence = list(filter(is_evidence, changes))
    all_settings = [change.fields for change in evidence if type(change.fields) is ClusterState]
    datatype = all_settings[-1].datatype
    fitting_datatypes = ("counter", "set") if guarantee == "changes_count_once" else ("register",)
    if datatype not in fitting_datatypes:
        return Verdict("unknown", "other_datatype", {"datatype": datatype})
    if guarantee in get_args(SessionGuarantee) and not any(map(has_siblings, all_settings)):
        return sessions(from_changes(evidence))[guarantee]
    return _replay(guarantee, evidence)


def _replay(guarantee: JudgedGuarantee, evidence: list[Change]) -> Verdict:
    """Give a finished run to the live checks of one guarantee."""
    if guarantee in LiveMissedWrites.guarantees:
        evidence = LiveSessions().watch(LiveReadReports().watch(evidence))
    judge = LiveJudge(only=guarantee)
    updates = (update for change in evidence for update in judge.observe(change) if update.guarantee == guarantee)
    breaches: dict[str, Breach] = {}
    for _, subject, breach in updates:
        if breach:
            breaches.setdefault(subject, breach)
        else:
            breaches.pop(subject, None)
    first = next(iter(breaches.values()), None)
    return first.verdict if first else judge.checks[-1].verdict_without_breach(guarantee)
