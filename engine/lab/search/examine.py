"""Search for a run that breaks a learner's protocol: a few random runs, then every order, or else more random runs."""

from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from itertools import count
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.lab.runtime.data import Mistake, Opaque
from engine.lab.runtime.exercise import Check, LongRuns, Rubric, invokes_of
from engine.lab.runtime.goals import Undecided
from engine.lab.runtime.process import Event
from engine.lab.runtime.program import Program, without_collecting_garbage
from engine.lab.search.run import Action, Chance, ScheduledRun
from engine.lab.search.scheduler import Scheduler, check_for
from engine.lab.search.shrink import Shrinker, chosen
from engine.lab.search.states import Move, OutOfSteps, Processes, State, StateSpace

# A check needs this many runs for a verdict. It can take the second number of steps for them, even on a small budget.
RUNS_MIN = 20
STEPS_FOR_RUNS_MIN = 100_000
# It also needs this many runs that end for each one that doesn't.
ENDED_PER_UNDECIDED = 10
# A small check's budget is divided by these for its random runs: by the second if many orders were already tried.
RANDOM_SHARE = 2
RANDOM_SHARE_AFTER_SEARCH = 16

_Filter: TypeAlias = Callable[[StateSpace, State, list[Move], Move], list[Move]]
"""Gets the moves from a state, and the one that has led there. Returns those to try."""


class CheckResult(Struct, frozen=True):
    """The answer for one check.

    Attributes:
        word: With ``unknown``, no run has failed, but too few have ended.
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
    sampler, states, steps = _Sampler(program, rubric, check, seed), 0, check.steps
    # The first few random runs find most failures sooner than the search of every order.
    failure = sampler.sample(steps=0)
    if not failure and isinstance(check, Check):
        steps //= RANDOM_SHARE
        if _has_few_orders(program, rubric):
            with suppress(OutOfSteps, Opaque, Undecided):
                states, failure = _in_every_order(program, rubric, check)
                steps = check.steps // RANDOM_SHARE_AFTER_SEARCH
    if not (failure or states) and sampler.ended >= RUNS_MIN:
        failure = sampler.sample(steps)
    program.check_shared()
    if failure is None:
        is_enough = sampler.ended >= max(RUNS_MIN, ENDED_PER_UNDECIDED * sampler.undecided)
        return CheckResult(check, "ok" if states or is_enough else "unknown", sampler.ended, states)
    sizes = check.nodes if isinstance(check, LongRuns) else [check.nodes]
    confirmed = _confirmed(Shrinker(failure, sizes).shrink()) or _confirmed(failure)
    if confirmed is None:
        raise Mistake("not_repeatable")
    return CheckResult(check, "violated", sampler.ended, 0, confirmed, len(failure.history.operations))


def _confirmed(failure: ScheduledRun) -> ScheduledRun | None:
    """Replay exactly the same actions on fresh processes. Return None if they don't have the same problem."""
    with suppress(Undecided):
        run = failure.again()
        if all(not run.problem and run.take(action) is not None for action in chosen(failure)):
            run = run if failure.settles_at is None else run.settle()
            run.program.check_shared()
            if run.problem and failure.problem and run.problem.code == failure.problem.code:
                return run
    return None


class _Sampler:
    """The random runs of one check. It counts those that have ``ended``, and those that are ``undecided``."""

    def __init__(self, program: Program, rubric: Rubric, check: Check | LongRuns, seed: int) -> None:
        self.program, self.rubric, self.check = program, rubric, check
        self.ended = self.undecided = 0
        self._chance, self._seeds = Chance(seed, check.name), count(seed * 1_000_000)

    def sample(self, steps: int) -> ScheduledRun | None:
        """Run for this many steps, and until there are RUNS_MIN runs. Return the first one that fails."""
        program, check, start = self.program, self.check, self.program.work
        while program.work < start + (steps if self.ended >= RUNS_MIN else max(check.steps, STEPS_FOR_RUNS_MIN)):
            seed = next(self._seeds)
            bounds = check if isinstance(check, Check) else check_for(check, self.rubric, seed, self._chance)
            run = ScheduledRun(program, self.rubric, bounds, seed)
            try:
                Scheduler(run, invokes_of(bounds.operations), self._chance, may_overtake=bounds is not check).complete()
            except Undecided:
                self.undecided += 1
                continue
            self.ended += 1
            # Data that the processes share would make all later runs meaningless.
            if self.ended == 1:
                program.check_shared()
            if run.problem:
                return run
        return None


# Every order


def _has_few_orders(program: Program, rubric: Rubric) -> bool:
    """A timer can always fire again, and the tables know nothing of random choices, tasks, or an invariant's notes."""
    is_plain = not program.has_timer and not program.modules.imported & {"asyncio", "random"}
    return is_plain and not rubric.invariants and rubric.goal != "convergence"


@without_collecting_garbage()
def _in_every_order(program: Program, rubric: Rubric, check: Check) -> tuple[int, ScheduledRun | None]:
    """Return how many states there are, or 0 if some orders were left out, and the first run that fails."""
    processes, kept = Processes(program, check.node_names, check.steps), set[Event]()

    def search(keep: _Filter | None) -> tuple[int, list[Move] | None]:
        while True:
            space = StateSpace(processes, rubric.goal, check, kept)
            states, moves = _breadth_first(space, keep)
            if moves is not None or not (wrong := space.wrongly_dropped()):
                return 0 if space.has_timed_out and not keep else states, moves
            kept.update(wrong)

    # Each of these has far more orders than the one before, and most failures are in the first two.
    for keep, growth in ((_one_at_a_time, 6), (_prompt, 20), (None, 0)):
        states, moves = search(keep)
        if moves is not None:
            return 0, _followed(ScheduledRun(program, rubric, check), moves)
        if states * growth > check.steps:
            return 0, None
    return states, None


def _one_at_a_time(space: StateSpace, state: State, moves: list[Move], last: Move) -> list[Move]:
    """Keep the prompt moves of one operation. So each ends, or stalls until a timeout, and nothing is late."""
    return _prompt(space, state, [move for move in moves if space.is_current(state, move, last)], last)


def _prompt(_: StateSpace, state: State, moves: list[Move], last: Move) -> list[Move]:
    """Keep the moves in which replies arrive as soon as they can, and a call that only asks isn't interrupted.

    Nodes are mostly alike, so of those that haven't changed yet, only the first one may.
    """
    if replies := [move for move in moves if move.events[0].kind == "reply"]:
        return replies
    if last.asks and (same := [move for move in moves if move.asks == last.asks]):
        return same
    new = [
        move.place
        for move in moves
        if move.events[0].kind == "request" and not move.asks and not state[move.place].state.inputs
    ]
    return [move for move in moves if move.asks or move.place not in new or move.place == new[0]] if new else moves


def _breadth_first(space: StateSpace, keep: _Filter | None) -> tuple[int, list[Move] | None]:
    """Return how many states were visited, and the moves of the first run that fails."""
    parents: dict[State, tuple[State, Move] | None] = {space.first: None}
    queue = deque(parents)

    def moves_to(state: State) -> list[Move]:
        moves = []
        while parent := parents[state]:
            state, move = parent
            moves.append(move)
        return moves[::-1]

    while queue:
        state = queue.popleft()
        space.processes.visit()
        moves = space.moves(state)
        if not moves and space.is_waiting(state):
            return len(parents), moves_to(state)
        faults = space.special(state, "faults") if moves else []
        if keep and (parent := parents[state]):
            moves = keep(space, state, moves + faults, parent[1])
        else:
            moves += faults
        for move in moves:
            after = space.apply(state, move)
            if move.is_mistake or space.is_wrong(after):
                return len(parents), [*moves_to(state), move]
            if after not in parents and not space.is_complete(after):
                parents[after] = state, move
                queue.append(after)
    return len(parents), None


def _followed(run: ScheduledRun, moves: Sequence[Move]) -> ScheduledRun:
    """Make the moves of the tables in a run, which then has to fail."""
    for root, (fault, event) in enumerate(((move.fault, one) for move in moves for one in move.events), 1000):
        if event.kind in ("invoke", "restart", "crash"):
            number = event.call if event.kind == "invoke" else root
            run.take(Action(event.kind, event.source, event.target, number, operation=event.payload))
        elif found := next((one for one, sent in (run.in_flight | run.arrived).items() if sent == event), None):
            # The tables don't deliver replies that are too few for a quorum.
            while event.kind == "timeout" and not fault and run.is_early(found):
                run.take(next(one for one in run.in_flight if one.kind != "timeout" and run.is_awaited(one)))
            run.take(found._replace(kind="loss") if fault == "loss" else found)
    if not run.settle().problem:
        run.program.check_shared()
        raise Mistake("not_repeatable")
    return run
