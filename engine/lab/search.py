"""Search for the shortest run that breaks a learner's protocol: random runs first, then every order of events."""

import gc
import math
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Literal, NamedTuple, TypeAlias

from msgspec import Struct

from engine.kernel.rng import Streams
from engine.lab.check import Check, Problem
from engine.lab.process import Event
from engine.lab.program import Program
from engine.lab.replay import Step, problem_of, replay
from engine.lab.states import Move, OverBudget, Processes, State, StateSpace

STATES_MAX = 1_000_000
# Once a random run has failed, this many states are tried for a shorter one.
STATES_TO_SHORTEN = 20_000
RUNS = 200
# Random runs stop early after this many steps of the learner's code. With fewer runs than RUNS_MIN, gossip is unknown.
BUDGET = 100_000
RUNS_MIN = 20
# A loop that retries, or a counter that grows, never repeats a state. So a process may only make this many calls.
CALLS_MAX = 16
# The longest random run, and how many more moves it gets to settle.
MOVES_MAX = 80
SETTLING_MAX = 300
# While it settles, a timer fires after this many moves at the latest.
TIMER_EVERY = 10
# How many rounds of timers without a change it takes to give up on a cluster.
ROUNDS_MAX = 12
PROGRESS_EVERY = 5_000

OnProgress: TypeAlias = Callable[[int], None]
"""Gets the number of states that the current check has visited."""


class Result(Struct, frozen=True):
    """The answer for one check.

    Attributes:
        word: With ``unknown``, no run has failed, but the search couldn't try every order.
        runs: How many random runs were tried.
        states: How many states were visited in trying every order.
        steps: The run that has the ``problem``.
        is_shortest: Whether no run of this check fails in fewer steps. The replies of a quorum count as one.
    """

    check: Check
    word: Literal["ok", "violated", "unknown"]
    runs: int
    states: int
    problem: Problem | None = None
    steps: tuple[Step, ...] = ()
    is_shortest: bool = False


class _Failure(NamedTuple):
    """A run that fails. The moves of ``settling`` follow the others, without any faults or new operations."""

    problem: Problem
    moves: list[Move]
    settling: Sequence[Move] = ()


def examine(
    program: Program, checks: Iterable[Check], states_max: int = STATES_MAX, on_progress: OnProgress = lambda _: None
) -> Iterator[Result]:
    """Yield the result of each check, up to the first one that fails. The same code always gets the same results.

    Raises Mistake if a process can't start, or if a failure doesn't happen again in a replay.
    """
    known: dict[int, Processes] = {}
    for check in checks:
        processes = known.setdefault(check.size, Processes(program, check.nodes))
        yield (result := _examine(processes, check, states_max, on_progress))
        if result.word == "violated":
            return


@contextmanager
def _without_collecting_garbage() -> Iterator[None]:
    """The search keeps all of its states, so looking for garbage among them would waste a quarter of the time."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


@_without_collecting_garbage()
def _examine(processes: Processes, check: Check, states_max: int, on_progress: OnProgress) -> Result:
    program = processes.program
    processes.budget = BUDGET
    runs, failure = _by_chance(StateSpace(processes, check, None))
    processes.budget = math.inf
    states, shortest, is_complete = 0, None, check.goal == "convergence" and runs >= RUNS_MIN
    # A timer can always fire again, so there is no end to the orders.
    if not program.has_timer and check.goal != "convergence":
        limit = min(states_max, STATES_TO_SHORTEN) if failure else states_max
        states, shortest, is_complete = _in_every_order(processes, check, limit, on_progress)
    if (failure := shortest or failure) is None:
        return Result(check, "ok" if is_complete else "unknown", runs, states)
    moves, settling = ([(move.fault, move.events) for move in part] for part in failure[1:])
    problem, steps = replay(program, check, moves, settling, failure.problem)
    return Result(check, "violated", runs, states, problem, steps, shortest is not None and is_complete)


def _problem(state: State, move: Move) -> Problem | None:
    """Return what is wrong right after a move."""
    return problem_of(move.mistake) if move.mistake else state[-2].problem


# Random runs


def _by_chance(space: StateSpace) -> tuple[int, _Failure | None]:
    """Return how many runs were tried, and the first failure, without the moves that it doesn't need."""
    chance = Streams(1).endless(("lab", space.check.name))
    for number in range(1, RUNS + 1):
        try:
            failure = _random_run(space, chance)
        except OverBudget:
            return number - 1, None
        if failure:
            return number, _shrunk(space, failure)
    return RUNS, None


def _random_run(space: StateSpace, chance: Iterator[float]) -> _Failure | None:
    state, moves = space.first, []
    while len(moves) < MOVES_MAX and not (moves and _problem(state, moves[-1])):
        luck = next(chance)
        options = space.special(state, "faults" if luck < 0.1 else "timers") if luck < 0.25 else []
        if not (options := options or space.moves(state) or space.special(state, "timeouts")):
            break
        moves.append(options[int(next(chance) * len(options))])
        state = space.apply(state, moves[-1])
    return _failure(space, state, moves)


def _failure(space: StateSpace, state: State, moves: list[Move]) -> _Failure | None:
    """Judge the moves that have led to a state. If nothing is wrong yet, let the cluster settle."""
    if moves and (problem := _problem(state, moves[-1])):
        return _Failure(problem, moves)
    settling: list[Move] = []
    timers: list[int] = []
    since: dict[tuple[Event, ...], int] = {}
    unchanged, stored = 0, space.stored(state)
    while len(settling) < SETTLING_MAX:
        options = [move for move in space.moves(state) if move.events[0].kind != "invoke"]
        options = options or space.special(state, "timeouts")
        # The timers fire together. Then nodes that only swap their values never agree.
        if not options or timers or len(settling) % TIMER_EVERY == TIMER_EVERY - 1:
            if not timers:
                # A node may turn to another peer each time, so one round without a change isn't enough.
                unchanged, stored = (unchanged + 1) * (stored == space.stored(state)), space.stored(state)
                rounds = ROUNDS_MAX if space.check.judge_end(state[-2].history, stored, True) else space.check.size
                timers = [move.place for move in space.special(state, "timers") if unchanged <= rounds]
            if timers:
                place = timers.pop(0)
                options = [move for move in space.special(state, "timers") if move.place == place]
        if not options:
            break
        # The oldest goes first, so no message waits forever.
        settling.append(min(options, key=lambda move: since.setdefault(move.events, len(settling))))
        state = space.apply(state, settling[-1])
        if problem := _problem(state, settling[-1]):
            return _Failure(problem, moves + settling)
    problem = space.check.judge_end(state[-2].history, space.stored(state), len(settling) < SETTLING_MAX)
    return _Failure(problem, moves, settling) if problem else None


def _shrunk(space: StateSpace, failure: _Failure) -> _Failure:
    """Leave out moves, for as long as the same kind of problem remains."""
    space.processes.budget = BUDGET
    with suppress(OverBudget):
        while True:
            for place in reversed(range(len(failure.moves))):
                found = _failure(space, *_follow(space, failure.moves[:place] + failure.moves[place + 1 :]))
                if found and found.problem.code == failure.problem.code and len(found.moves) < len(failure.moves):
                    failure = found
                    break
            else:
                break
    return failure


def _follow(space: StateSpace, wanted: list[Move]) -> tuple[State, list[Move]]:
    """Make moves like these, and skip those that aren't possible anymore. The messages may have other contents now."""

    def outline(move: Move) -> list[object]:
        return [move.fault, move.place, move.events[0].kind, move.events[0].call, *senders(move.events)]

    def senders(events: tuple[Event, ...]) -> list[str]:
        return [event.source for event in events]

    state, moves = space.first, []
    for one in wanted:
        options = space.moves(state)
        options = (options or space.special(state, "timeouts")) + space.special(state, "faults")
        options += space.special(state, "timers")
        same = [move for move in options if outline(move) == outline(one)]
        # If one of a quorum's replies is gone, another one may do.
        similar = [move for move in options if len(move.events) > 1 and outline(move)[:4] == outline(one)[:4]]
        if move := next(iter(same + similar), None):
            moves.append(move)
            state = space.apply(state, move)
            if _problem(state, move):
                break
    return state, moves


# Every order


def _in_every_order(
    processes: Processes, check: Check, states_max: int, on_progress: OnProgress
) -> tuple[int, _Failure | None, bool]:
    """Return how many states were visited, the first failure, and whether every order before it was tried."""
    kept: set[Event] = set()
    visited = 0
    while True:
        space = StateSpace(processes, check, kept)
        states, failure, is_complete = _breadth_first(space, states_max, on_progress)
        visited += states
        wrong = space.wrongly_dropped() if failure or is_complete else None
        if not wrong:
            return visited, failure, is_complete
        kept |= wrong


def _breadth_first(space: StateSpace, states_max: int, on_progress: OnProgress) -> tuple[int, _Failure | None, bool]:
    parents: dict[State, tuple[State, Move] | None] = {space.first: None}
    queue, is_complete = deque(parents), True

    def moves_to(state: State) -> list[Move]:
        moves = []
        while parent := parents[state]:
            state, move = parent
            moves.append(move)
        return moves[::-1]

    def stuck(state: State) -> _Failure | None:
        if space.moves(state) or space.special(state, "timeouts"):
            return None
        problem = space.check.judge_end(state[-2].history, {}, is_quiet=True)
        return _Failure(problem, moves_to(state)) if problem else None

    while queue and len(parents) <= states_max:
        state = queue.popleft()
        moves = space.moves(state) or space.special(state, "timeouts")
        if not moves and (failure := stuck(state)):
            return len(parents), failure, is_complete
        for move in moves + space.special(state, "faults") if moves and state[-1] else moves:
            after = space.apply(state, move)
            if move.mistake or after[-2].problem:
                problem = _problem(after, move)
                assert problem is not None
                failure = _Failure(problem, [*moves_to(state), move])
                # A state in the queue may be stuck, with one move less.
                other = next(filter(None, map(stuck, queue)), failure)
                return len(parents), other if len(other.moves) < len(failure.moves) else failure, is_complete
            if after in parents or after[-2].is_complete:
                continue
            if move.after.state and move.after.state.count > CALLS_MAX:
                is_complete = False
                continue
            parents[after] = state, move
            queue.append(after)
            if not len(parents) % PROGRESS_EVERY:
                on_progress(len(parents))
    return len(parents), None, is_complete and not queue
