"""Try all runs without a fault, then all with one, and so on. So the first violation has the fewest faults.

Each set of faults is built in only one order: the faults of nodes and clients first, then those of messages in the
order of sending. A run is the same as its parent up to the added fault, so the ID of that message is still right.
"""

from collections import deque
from collections.abc import Iterator
from itertools import combinations
from typing import Literal, TypeAlias

import msgspec
from msgspec import Struct, structs

from engine.checks import Verdict
from engine.outcomes import Refused, invalid
from engine.scenario import Scenario
from engine.search.space import InjectedFault, Program, SearchSpace
from engine.search.trial import Trial

FAULTS_DEFAULT = 3
RUNS_DEFAULT = 20_000

_Faults: TypeAlias = tuple[InjectedFault, ...]
# A program, the faults of one of its runs, and the message faults that can be added to them.
_Parent: TypeAlias = tuple[Program, _Faults, list[InjectedFault]]


class Counterexample(Struct, frozen=True):
    """A run that violates the guarantee. To replay it, run ``scenario`` with ``seed`` until its ``ends_us``.

    As in the table of guarantees, a read that returns siblings counts. Its verdict is unknown, with the code siblings.
    """

    scenario: Scenario
    seed: int
    faults: tuple[InjectedFault, ...]
    verdict: Verdict


class SearchResult(Struct, frozen=True):
    """How far a search has come.

    All runs of the search space with up to ``depth`` faults have been tried, and none violates the guarantee. It is -1
    until that is true of the runs without faults.
    """

    status: Literal["searching", "found", "none", "out_of_runs"]
    runs: int
    depth: int
    counterexample: Counterexample | None = None


def find(space: SearchSpace, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT) -> SearchResult:
    """Return the last result of ``search``."""
    return deque(search(space, faults_max, runs_max), maxlen=1)[0]


def search(
    space: SearchSpace, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT
) -> Iterator[SearchResult]:
    """Yield the progress after each run, and then the result. Raises Refused if the search space is invalid."""
    space = _validated(space)
    runs = 0
    parents: list[_Parent] = []
    for depth in range(faults_max + 1):
        candidates, parents = _candidates(space, depth, parents), []
        for program, faults in candidates:
            if runs >= runs_max:
                yield SearchResult("out_of_runs", runs, depth - 1)
                return
            trial = Trial(space, program, faults)
            runs += 1
            if trial.verdict.word == "violated" or trial.verdict.code == "siblings":
                scenario = structs.replace(trial.scenario, script=tuple(trial.script), ends_us=trial.now_us)
                found = Counterexample(scenario, space.seed, faults, trial.verdict)
                yield SearchResult("found", runs, depth - 1, found)
                return
            if depth < faults_max:
                parents.append((program, faults, trial.further))
            yield SearchResult("searching", runs, depth - 1)
    yield SearchResult("none", runs, faults_max)


def _candidates(space: SearchSpace, depth: int, parents: list[_Parent]) -> Iterator[tuple[Program, _Faults]]:
    """Yield every run with ``depth`` faults, given all runs with one fault fewer."""
    for program in space.programs:
        for faults in combinations(space.actor_faults(program), depth):
            yield program, faults
    # Mixed sets are by far the most numerous, so they come last.
    for program, faults, further in sorted(parents, key=lambda run: sum(not one.is_of_message for one in run[1])):
        for fault in further:
            yield program, (*faults, fault)


def _validated(space: SearchSpace) -> SearchSpace:
    try:
        space = msgspec.convert(msgspec.to_builtins(space), SearchSpace)
    except msgspec.ValidationError as error:
        raise invalid(error) from None
    if len({operation.key for operation in space.operations}) > 1:
        raise Refused("invalid", "operations", reason="Expected the same key in all operations")
    return space
