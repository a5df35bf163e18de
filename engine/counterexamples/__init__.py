"""Find a run that violates a guarantee. docs/guides/python.md says which runs are searched.

Every search takes the same steps:

1. Try the plans that the protocol knows (``attempts``). They take a few runs, however many faults they have.
2. Try all runs without a fault, then all with one, and so on (``deepening``). After a known violation, this only looks
   for a simpler one, and only for a moment.
3. Confirm the counterexample by replaying its script in a new simulation.

A ``Claim`` plays the plans as they're written, because the card may choose the operations, their times, and the seed.
A ``SearchSpace`` fixes these, so the plans are fitted to it (``fitted_plan``).
"""

import sys
from collections import deque
from collections.abc import Iterator

from msgspec import structs

from engine.counterexamples.claim import Claim
from engine.counterexamples.deepening import SearchResult, deepen
from engine.counterexamples.fitted_plan import known_violation
from engine.counterexamples.space import FAULT_KINDS, InjectedFault, SearchSpace
from engine.counterexamples.trial import Counterexample

__all__ = ["FAULT_KINDS", "Claim", "Counterexample", "InjectedFault", "SearchResult", "SearchSpace", "find", "search"]

FAULTS_DEFAULT = 3
RUNS_DEFAULT = 20_000


def search(
    target: SearchSpace | Claim,
    faults_max: int | None = None,
    runs_max: int = RUNS_DEFAULT,
    *,
    needs_fewest: bool = False,
) -> Iterator[SearchResult]:
    """Yield the progress after each run, and then the result. Raises Refused if the target is invalid.

    Args:
        faults_max: The most faults in one run. Without it, a known violation may have any number, and the other runs
            have up to FAULTS_DEFAULT.
        runs_max: The limit for the runs of the second step.
        needs_fewest: Use all of these runs, if it takes them to show that a counterexample has the fewest faults.
    """
    if isinstance(target, Claim):
        space = target.space
        known = target.known_violation()
    else:
        space = target.validated()
        known = known_violation(space)

    if known is None or (faults_max is not None and known.fault_count > faults_max):
        yield from deepen(space, FAULTS_DEFAULT if faults_max is None else faults_max, runs_max)
        return

    effort_max = sys.maxsize if needs_fewest else known.improving_effort_max
    for result in deepen(space, known.simpler_faults_max, runs_max, effort_max):
        if result.status in ("searching", "found"):
            yield result
        else:
            depth = min(result.depth, known.fault_count - 1)
            counterexample = structs.replace(known.counterexample, has_fewest_faults=known.fault_count == depth + 1)
            yield SearchResult("found", result.runs, depth, counterexample)


def find(
    target: SearchSpace | Claim,
    faults_max: int | None = None,
    runs_max: int = RUNS_DEFAULT,
    *,
    needs_fewest: bool = False,
) -> SearchResult:
    """Return the last result of ``search``."""
    return deque(search(target, faults_max, runs_max, needs_fewest=needs_fewest), maxlen=1)[0]
