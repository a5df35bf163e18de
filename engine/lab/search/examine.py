"""Search for a run that breaks a learner's protocol: a few random runs, then every order, or else more random runs.

Budgets are in steps of the learner's code, which ``program.work`` counts. A run is undecided if ending or judging it
would take too long.
"""

from contextlib import suppress
from itertools import count
from typing import Literal

from msgspec import Struct

from engine.lab.runtime.data import Mistake, Opaque
from engine.lab.runtime.exercise import Check, LongRuns, Rubric, invokes_of
from engine.lab.runtime.goals import Undecided
from engine.lab.runtime.program import Program
from engine.lab.search.chance import Chance
from engine.lab.search.exhaustive import can_try_every_order, try_every_order
from engine.lab.search.process_table import OutOfSteps
from engine.lab.search.rivals import can_have_rival_proposers, can_have_rivals, play_proposers, play_rivals
from engine.lab.search.run import ScheduledRun
from engine.lab.search.scheduler import Scheduler
from engine.lab.search.settling import settle
from engine.lab.search.shrink import Shrinker
from engine.lab.search.workloads import random_check

# A check needs this many runs for a verdict.
RUNS_MIN = 20
# Those runs may take this many steps, even if the check's budget is smaller.
STEPS_FOR_RUNS_MIN = 100_000
# A verdict also needs this many runs that end for each one that doesn't.
ENDED_PER_UNDECIDED = 10
# The random runs of a Check get its budget divided by this.
RANDOM_DIVISOR = 2
# They get less if the search of every order has already tried many orders.
RANDOM_DIVISOR_AFTER_SEARCH = 16
# The share of runs that begin with two rivals, if the protocol may have elections.
RIVALS_SHARE = 0.25
# The share of runs that begin with unfinished proposals, if there are enough proposers.
PROPOSERS_SHARE = 0.5
# Each run has its own seed. No check has this many runs, so two seeds of a check share none.
RUN_SEEDS_PER_SEED = 1_000_000


class CheckResult(Struct, frozen=True):
    """The answer for one check.

    Attributes:
        word: With ``unknown``, too few runs have ended, or the lab can't run what the code does in ``run``.
        runs: How many random runs have ended.
        states: If every order was tried, how many states that took. Otherwise, 0.
        run: The run that fails, shrunk, from a fresh replay.
        operations: How many operations that run had at first.
    """

    check: Check | LongRuns
    word: Literal["ok", "violated", "unknown"]
    runs: int
    states: int = 0
    run: ScheduledRun | None = None
    operations: int = 0


def examine(program: Program, rubric: Rubric, check: Check | LongRuns, seed: int = 0) -> CheckResult:
    """Run one check. The same code and seed always get the same result.

    Raises Mistake if a process can't start, the processes share data, or a failure doesn't happen again in a replay.
    """
    program.on_call = rubric.on_call
    sampler = _Sampler(program, rubric, check, seed)
    # The first few random runs find most failures sooner than the search of every order.
    failure = sampler.find_failure(steps=0)

    state_count = 0
    random_steps = check.steps
    if not failure and isinstance(check, Check):
        random_steps = check.steps // RANDOM_DIVISOR
        if can_try_every_order(program, rubric):
            with suppress(OutOfSteps, Opaque, Undecided):
                state_count, failure = try_every_order(program, rubric, check)
                random_steps = check.steps // RANDOM_DIVISOR_AFTER_SEARCH

    is_proven = state_count > 0
    if not failure and not is_proven and sampler.ended >= RUNS_MIN:
        failure = sampler.find_failure(random_steps)
    program.check_shared()

    if failure:
        operation_count = len(failure.history.operations)
        word = "unknown" if failure.problem and failure.problem.cannot_run else "violated"
        return CheckResult(check, word, sampler.ended, run=_shrunk(failure, check), operations=operation_count)
    word = "ok" if is_proven or sampler.has_enough_runs else "unknown"
    return CheckResult(check, word, sampler.ended, states=state_count)


def _shrunk(failure: ScheduledRun, check: Check | LongRuns) -> ScheduledRun:
    """Return a replay of the shrunk failure, or else of the original. Raises Mistake if neither fails again."""
    nodes_min = min(check.nodes) if isinstance(check, LongRuns) else check.nodes
    smallest = Shrinker(failure, nodes_min).shrink()
    replay = _reproduce(smallest) or _reproduce(failure)
    if replay is None:
        raise Mistake("not_repeatable")
    return replay


def _reproduce(failure: ScheduledRun) -> ScheduledRun | None:
    """Replay exactly the same actions on fresh processes. Return None if they don't have the same problem."""
    replay = failure.fresh()
    try:
        for action in failure.schedule:
            if replay.problem or replay.take(action) is None:
                return None
        if failure.settles_at is not None:
            settle(replay)
    except Undecided:
        return None

    replay.program.check_shared()
    has_same_problem = replay.problem and failure.problem and replay.problem.code == failure.problem.code
    return replay if has_same_problem else None


class _Sampler:
    """The random runs of one check. It counts those that have ``ended``, and those that are ``undecided``."""

    def __init__(self, program: Program, rubric: Rubric, check: Check | LongRuns, seed: int) -> None:
        self.program = program
        self.rubric = rubric
        self.check = check
        self.ended = 0
        self.undecided = 0
        self._chance = Chance(seed, check.name)
        self._run_seeds = count(seed * RUN_SEEDS_PER_SEED)

    @property
    def has_enough_runs(self) -> bool:
        """Whether enough runs have ended to say that the check passes."""
        return self.ended >= RUNS_MIN and self.ended >= ENDED_PER_UNDECIDED * self.undecided

    def find_failure(self, steps: int) -> ScheduledRun | None:
        """Try random runs for this many steps, or longer until RUNS_MIN have ended. Return the first one that fails."""
        work_at_start = self.program.work
        while True:
            budget = steps if self.ended >= RUNS_MIN else max(self.check.steps, STEPS_FOR_RUNS_MIN)
            if self.program.work - work_at_start >= budget:
                return None

            try:
                run = self._random_run()
            except Undecided:
                self.undecided += 1
                continue
            self.ended += 1

            # Data that the processes share would make all later runs meaningless.
            if self.ended == 1:
                self.program.check_shared()
            if run.problem:
                return run

    def _random_run(self) -> ScheduledRun:
        """Play a new random run to its end, and return it. Can raise Undecided."""
        seed = next(self._run_seeds)
        check = self.check
        may_overtake = False
        if isinstance(check, LongRuns):
            check = random_check(check, self.rubric, seed, self._chance)
            may_overtake = True
        run = ScheduledRun(self.program, self.rubric, check, seed)
        invokes = invokes_of(check.operations)
        if can_have_rivals(run) and self._chance.random() < RIVALS_SHARE:
            invokes = play_rivals(run, invokes, self._chance)
        elif can_have_rival_proposers(run, invokes) and self._chance.random() < PROPOSERS_SHARE:
            invokes = play_proposers(run, invokes, self._chance)
        Scheduler(run, invokes, self._chance, may_overtake=may_overtake).complete()
        return run
