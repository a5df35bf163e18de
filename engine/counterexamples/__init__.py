"""Find a run that violates a guarantee. docs/guides/python.md says which runs are searched."""

from collections import deque
from collections.abc import Iterator

from engine.counterexamples.claim import Claim
from engine.counterexamples.deepening import Counterexample, SearchResult, deepen
from engine.counterexamples.space import FAULT_KINDS, InjectedFault, SearchSpace

__all__ = ["FAULT_KINDS", "Claim", "Counterexample", "InjectedFault", "SearchResult", "SearchSpace", "find", "search"]

FAULTS_DEFAULT = 3
RUNS_DEFAULT = 20_000


def search(
    target: SearchSpace | Claim, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT
) -> Iterator[SearchResult]:
    """Yield the progress after each run, and then the result. Raises Refused if the target is invalid.

    For a claim of the card, this tries the protocol's known violations first. Then it tries all runs with few faults
    (``deepening``), and random ones with more (``sampling``).
    """
    if isinstance(target, SearchSpace):
        yield from deepen(target, faults_max, runs_max)
    elif counterexample := target.known_violation():
        yield SearchResult("found", runs=0, depth=-1, counterexample=counterexample)
    elif target.space is None:
        yield SearchResult("out_of_runs", runs=0, depth=-1)
    else:
        yield from deepen(target.space, faults_max, runs_max)


def find(target: SearchSpace | Claim, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT) -> SearchResult:
    """Return the last result of ``search``."""
    return deque(search(target, faults_max, runs_max), maxlen=1)[0]
