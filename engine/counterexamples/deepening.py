"""Try all runs without a fault, then all with one, and so on. So the first violation has the fewest faults.

Each set of faults is built in only one order: operation by operation, the faults of nodes and clients first, then those
of messages in the order of sending. A run is the same as its parent up to the added fault, so the ID of that message is
still right. A run stops if it reaches a state that was seen before, because the earlier run had no more faults, and its
children try everything that can follow.

If the runs with some number of faults are too many, they get half of the remaining runs, and random ones get the rest.
"""

import sys
from collections.abc import Hashable, Iterator
from itertools import islice
from typing import Literal, NamedTuple, TypeAlias

from msgspec import Struct, structs

from engine.counterexamples.sampling import samples
from engine.counterexamples.space import LASTING_DELAYS, InjectedFault, Program, SearchSpace
from engine.counterexamples.trial import Counterexample, Trial

_Faults: TypeAlias = tuple[InjectedFault, ...]

# How hard a fault is to explain.
_ACTOR_RANK = 0
_MESSAGE_RANK = 1
_LASTING_RANK = 2


class _Parent(NamedTuple):
    """A run that has been tried. Each of its children has one of the ``next_faults``, too."""

    program: Program
    faults: _Faults
    next_faults: list[InjectedFault]


class SearchResult(Struct, frozen=True):
    """How far a search has come.

    All runs of the search space with up to ``depth`` faults have been tried, and none violates the guarantee. It is -1
    until that is true of the runs without faults.
    """

    status: Literal["searching", "found", "none", "out_of_runs"]
    runs: int
    depth: int
    counterexample: Counterexample | None = None


def deepen(
    space: SearchSpace | None, faults_max: int, runs_max: int, effort_max: int = sys.maxsize
) -> Iterator[SearchResult]:
    """Yield the progress after each run, and then the result. ``effort_max`` limits the sum of the runs' efforts."""
    if space is None:
        yield SearchResult("out_of_runs", runs=0, depth=-1)
        return
    runs = effort = 0
    for depth, trial in trials(space, faults_max, set(), runs_max):
        if runs >= runs_max or effort >= effort_max:
            yield SearchResult("out_of_runs", runs, depth)
            return
        runs += 1
        effort += trial.effort
        if len(trial.faults) <= faults_max and (counterexample := trial.confirmed()):
            has_fewest_faults = len(trial.faults) == depth + 1
            yield SearchResult(
                "found", runs, depth, structs.replace(counterexample, has_fewest_faults=has_fewest_faults)
            )
            return
        yield SearchResult("searching", runs, depth)
    yield SearchResult("none", runs, faults_max)


def trials(
    space: SearchSpace, faults_max: int, seen: set[Hashable] | None, runs_left: int = sys.maxsize
) -> Iterator[tuple[int, Trial]]:
    """Yield each run with the depth that is complete. Without a set for the ``seen`` states, none is skipped."""
    actor_faults = {program: space.actor_faults(program) for program in space.programs}
    candidates: Iterator[tuple[Program, _Faults]] = ((program, ()) for program in space.programs)
    candidate_count = len(space.programs)
    for depth in range(faults_max + 1):
        complete_depth = depth - 1
        if candidate_count > runs_left:
            for program, faults in islice(candidates, (runs_left + 1) // 2):
                yield complete_depth, Trial(space, program, faults, seen)
            for trial in samples(space):  # These never end: the caller stops when it's out of runs.
                yield complete_depth, trial

        parents: list[_Parent] = []
        for program, faults in candidates:
            trial = Trial(space, program, faults, seen)
            yield complete_depth, trial
            if depth < faults_max:
                parents.append(_Parent(program, faults, _next_faults(trial, actor_faults[program])))

        runs_left -= candidate_count
        candidates = _children(parents)
        candidate_count = sum(len(parent.next_faults) for parent in parents)


def _next_faults(trial: Trial, actor_faults: _Faults) -> list[InjectedFault]:
    """Return the faults that come after a run's last one, in the order in which sets of faults are built."""
    turns = trial.later_turns
    if trial.faults and not trial.faults[-1].is_of_message:
        # Other nodes and clients can still fail in the same turn.
        last = trial.faults[-1]
        actor_faults = actor_faults[actor_faults.index(last) + 1 :]
        turns = [last.turn, *turns]
    message_faults = trial.further[trial.earlier :]
    return [fault for fault in actor_faults if fault.turn in turns] + message_faults


def _children(parents: list[_Parent]) -> Iterator[tuple[Program, _Faults]]:
    """Yield every run with one more fault. Those that are easiest to explain come first."""
    for rank in (_ACTOR_RANK, _MESSAGE_RANK, _LASTING_RANK):
        for parent in parents:
            parent_rank = max(map(_rank, parent.faults), default=_ACTOR_RANK)
            for fault in parent.next_faults:
                if max(parent_rank, _rank(fault)) == rank:
                    yield parent.program, (*parent.faults, fault)


def _rank(fault: InjectedFault) -> int:
    if fault.kind in LASTING_DELAYS:
        return _LASTING_RANK
    return _MESSAGE_RANK if fault.is_of_message else _ACTOR_RANK
