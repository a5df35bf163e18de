"""Check a run for any guarantee, by the name that the search for counterexamples uses, too."""

from typing import TYPE_CHECKING, Literal, TypeAlias, cast, get_args

from engine import checks
from engine.checks import History
from engine.model.changes import ClusterState
from engine.model.guarantees import CheckedGuarantee
from webapp.histories.verdicts import NO_ANSWERS, Judgment, coverage_of, judge

if TYPE_CHECKING:
    from engine import Simulation

SessionGuarantee: TypeAlias = Literal["read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads"]
Guarantee: TypeAlias = Literal[CheckedGuarantee, SessionGuarantee]
GUARANTEES: tuple[Guarantee, ...] = get_args(Guarantee)


def judge_guarantee(guarantee: Guarantee, history: History, simulation: "Simulation | None") -> Judgment:
    """Check a history, and the simulation that it's from, as that is now.

    Raises:
        ValueError: The guarantee can't be checked here. The message says why.
    """
    if guarantee == "one_winner" and not any(operation.compares for operation in history.operations):
        raise ValueError("There's no compare-and-set, so one_winner has nothing to check.")
    if guarantee in ("linearizability", "one_winner"):
        return judge(history)
    if simulation is None:
        raise ValueError(f"Only a simulation can be checked for {guarantee}, because that needs the nodes' versions.")
    coverage = coverage_of(history)
    verdict = _verdict(guarantee, history, simulation)
    if coverage.has_no_answers and guarantee != "convergence":
        verdict = NO_ANSWERS
    keys = {str(verdict.facts["key"]): verdict} if "key" in verdict.facts else {}
    return Judgment(verdict, keys, coverage, list(history.notes))


def _verdict(guarantee: Guarantee, history: History, simulation: "Simulation") -> checks.Verdict:
    # A history file doesn't need these, which take longer to import than most take to check.
    from engine.cluster import has_siblings
    from engine.counterexamples.verdicts import verdict_of

    settings = cast(ClusterState, simulation.get("cluster", "cluster"))
    operations = history.operations
    if guarantee in get_args(SessionGuarantee):
        if has_siblings(settings):
            raise ValueError(f"With version vectors, {guarantee} can't be checked: versions have no single order.")
        return checks.sessions(operations)[guarantee]

    verdict = verdict_of(cast(CheckedGuarantee, guarantee), operations, simulation)
    # The disks alone can't show a change that counts twice, or tell a lost write from one that was deleted and purged.
    may_be_purged = settings.tombstone_gc != "never" and any(op.writes and op.value is None for op in operations)
    misses_duplicates = verdict.code == "durable" and guarantee == "changes_count_once"
    if misses_duplicates or (verdict.code == "lost_from_disk" and may_be_purged):
        raise ValueError(f"To check {guarantee} here, end the run with a read of all replicas of each key.")
    return verdict
