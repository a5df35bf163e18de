"""Try random sets of faults, for violations that take more of them than a search can enumerate.

Chance alone would rarely combine the right ones. So faults come together as they do in real incidents: several hit the
same node, and messages get lost in bursts.
"""

from collections.abc import Iterator, Sequence

from engine.counterexamples.space import InjectedFault, Program, SearchSpace
from engine.counterexamples.trial import Trial
from engine.kernel.rng import Streams

# The chance that a node or client is hit before an operation. Only a calm run is repeated with a burst on top.
CALM_CHANCE = 0.3
ROUGH_CHANCE = 0.6
# The chance of each fault that its victim can have. A crash is rarer, because it hides the node's other faults.
FAULT_CHANCE = 0.6
CRASH_CHANCE = 0.25
# How many messages in a row have the same fault.
BURST_SIZES = (1, 2, 2, 3)


def samples(space: SearchSpace) -> Iterator[Trial]:
    """Yield random runs without end. A run that violates the guarantee has only the faults that it needs."""
    numbers = Streams(space.seed).endless(("samples",))
    while True:
        program = _pick(numbers, space.programs)
        victim_chance = _pick(numbers, (CALM_CHANCE, ROUGH_CHANCE))
        faults = tuple(_actor_faults(numbers, space, program, victim_chance))
        trial = Trial(space, program, faults)
        yield _shrunk(space, program, trial)

        if trial.further and victim_chance == CALM_CHANCE:
            burst = _burst(numbers, trial.further)
            yield _shrunk(space, program, Trial(space, program, (*faults, *burst)))


def _pick[T](numbers: Iterator[float], choices: Sequence[T]) -> T:
    return choices[int(next(numbers) * len(choices))]


def _actor_faults(
    numbers: Iterator[float], space: SearchSpace, program: Program, victim_chance: float
) -> Iterator[InjectedFault]:
    """For each operation, yield a random coordinator, and sometimes a few faults of one node or client."""
    possible = space.actor_faults(program)
    for turn in range(len(program) + 1):
        due = [fault for fault in possible if _first_affected_turn(fault) == turn]
        if due and next(numbers) < victim_chance:
            victim = _pick(numbers, due).target
            for fault in due:
                chance = CRASH_CHANCE if fault.kind == "crash" else FAULT_CHANCE
                if fault.target == victim and fault.kind != "reroute" and next(numbers) < chance:
                    yield fault

        routes = [fault for fault in due if fault.kind == "reroute"]
        if routes:
            yield _pick(numbers, routes)


def _first_affected_turn(fault: InjectedFault) -> int:
    """Return the index of the first operation that a fault affects. A wipe comes after its own."""
    return fault.turn + 1 if fault.kind == "wipe" else fault.turn


def _burst(numbers: Iterator[float], message_faults: list[InjectedFault]) -> list[InjectedFault]:
    """Choose the fault of one message, and the same fault for the next few messages."""
    first = _pick(numbers, message_faults)
    similar = [fault for fault in message_faults if fault.kind == first.kind and fault.turn == first.turn]
    start = similar.index(first)
    return similar[start : start + _pick(numbers, BURST_SIZES)]


def _shrunk(space: SearchSpace, program: Program, trial: Trial) -> Trial:
    """Leave out one fault after another, while the run still violates the guarantee."""
    if not trial.is_violation:
        return trial
    for left_out in trial.faults:
        shorter = Trial(space, program, tuple(fault for fault in trial.faults if fault != left_out))
        if shorter.is_violation:
            return _shrunk(space, program, shorter)
    return trial
