"""Try random sets of faults, for violations that take more of them than a search can enumerate.

Chance alone would rarely combine the right ones. So faults come together as they do in real incidents: several hit the
same node, and messages get lost in bursts.
"""

from collections.abc import Iterator, Sequence
from typing import TypeVar

from engine.counterexamples.space import Program, SearchSpace
from engine.counterexamples.trial import Trial
from engine.kernel.rng import Streams

_T = TypeVar("_T")


def samples(space: SearchSpace) -> Iterator[Trial]:
    """Yield random runs without end. A run that violates the guarantee has only the faults that it needs."""
    numbers = Streams(space.seed).endless(("samples",))

    def pick(choices: Sequence[_T]) -> _T:
        return choices[int(next(numbers) * len(choices))]

    while True:
        program, share, faults = pick(space.programs), pick((0.3, 0.6)), ()
        possible = space.actor_faults(program)
        for turn in range(len(program) + 1):
            due = [one for one in possible if one.turn + (one.kind == "wipe") == turn]
            routes = [one for one in due if one.kind == "reroute"]
            victim = pick(due).target if due and next(numbers) < share else None
            # A node that is down hides its other faults.
            hits = (one for one in due if one.target == victim and one not in routes)
            faults += tuple(one for one in hits if next(numbers) < (0.25 if one.kind == "crash" else 0.6))
            faults += (pick(routes),) if routes else ()
        trial = Trial(space, program, faults)
        yield _shrunk(space, program, trial)
        if trial.further and share < 0.5:
            first = pick(trial.further)
            alike = [one for one in trial.further if (one.kind, one.turn) == (first.kind, first.turn)]
            burst = (*faults, *alike[alike.index(first) :][: pick((1, 2, 2, 3))])
            yield _shrunk(space, program, Trial(space, program, burst))


def _shrunk(space: SearchSpace, program: Program, trial: Trial) -> Trial:
    """Leave out one fault after another, while the run still violates the guarantee."""
    for fault in trial.faults if trial.is_violation else ():
        shorter = Trial(space, program, tuple(one for one in trial.faults if one != fault))
        if shorter.is_violation:
            return _shrunk(space, program, shorter)
    return trial
