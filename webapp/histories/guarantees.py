"""Ask the judge about a run, or check a history that has no run."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple, get_args

from engine.checks import History
from engine.checks.winners import one_winner
from engine.model.changes import Change
from engine.model.guarantees import JudgedGuarantee
from webapp.histories.verdicts import NO_ANSWERS, Judgment, coverage_of, has_success, judge

if TYPE_CHECKING:
    from engine import Simulation

GUARANTEES: tuple[JudgedGuarantee, ...] = get_args(JudgedGuarantee)


class Evidence(NamedTuple):
    """A simulation as it is now, and those of its changes that the judge needs."""

    simulation: Simulation
    changes: Sequence[Change]


def judge_guarantee(guarantee: JudgedGuarantee, history: History, evidence: Evidence | None) -> Judgment:
    """Check a history, and the run that it's from.

    Raises:
        ValueError: The guarantee can't be checked here. The message says why.
    """
    if guarantee == "one_winner" and not any(operation.compares for operation in history.operations):
        raise ValueError("There's no compare-and-set, so one_winner has nothing to check.")
    if guarantee == "linearizability":
        return judge(history)
    if evidence:
        # A history file doesn't need the judge, which takes longer to import than most take to check.
        from engine.checks.judge import verdict_of

        verdict = verdict_of(guarantee, evidence.changes, evidence.simulation)
    elif guarantee == "one_winner":
        verdict = one_winner(history.operations)
    else:
        raise ValueError(f"Only a simulation can be checked for {guarantee}, because that needs the nodes' versions.")

    if not has_success(history) and guarantee != "convergence":
        verdict = NO_ANSWERS
    keys = {str(verdict.facts["key"]): verdict} if "key" in verdict.facts else {}
    return Judgment(verdict, keys, coverage_of(history), list(history.notes))
