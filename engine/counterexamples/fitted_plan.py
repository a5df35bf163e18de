"""Fit a protocol's plan into a search space, so that its run is one that the search could have tried.

A plan has its own operations, and may stop any message at any time. A search space only has the caller's operations,
kinds of faults, and seed. So the reads and writes of the two are matched, and each fault of the plan becomes the
nearest one that the space has. The rest is left out. Like the plan, the result is only a guess until it's been judged.
"""

from collections.abc import Iterator
from itertools import product
from typing import NamedTuple, TypeAlias

from engine.checks.guarantees import card_rows
from engine.cluster import first_settings
from engine.counterexamples.attempts import EFFORT_MAX, KnownViolation, PlanPlayer, recipients_in
from engine.counterexamples.space import FaultKind, InjectedFault, Program, SearchSpace
from engine.counterexamples.trial import Trial
from engine.kernel.network import Envelope
from engine.model.commands import Crash, OperationCommand, Partition, Release, Restart, Skew, Wipe
from engine.model.guarantees import LOST_DISKS_REASON, Guarantee, SearchableGuarantee
from engine.model.operations import reads
from engine.model.plans import Intercept, Overlapping, Plan, PlanStep

# The rows of the card whose plans can also violate a guarantee, if it isn't only the row with the same name.
_ROWS: dict[SearchableGuarantee, tuple[Guarantee, ...]] = {
    "linearizability": ("fresh_reads", "no_lost_writes", "monotonic_reads"),
    "fresh_reads": ("fresh_reads", "no_lost_writes"),
    "no_inversions": ("monotonic_reads",),
    "read_your_writes": ("fresh_reads", "no_lost_writes"),
}
# After this much effort, stop looking for a plan with fewer faults than those that have worked.
COMPARING_EFFORT_MAX = 20_000
# How long to look for a simpler run than a known violation. That's under a second.
IMPROVING_EFFORT_MAX = 25_000
# The ways to stop a message, in order of preference. If it's sent again, one lasting delay replaces many losses.
_ONE_MESSAGE: tuple[FaultKind, ...] = ("loss", "delay", "link_delay", "node_delay")
_WHOLE_LINK: tuple[FaultKind, ...] = ("link_delay", "node_delay", "loss", "delay")
# The turn of a plan's operation that has no counterpart in the program.
_LEFT_OUT = -1


class _Stop(NamedTuple):
    """From a turn on, stop the messages of this type to this target. No ``operation`` means any."""

    type: str
    target: str
    operation: str | None
    turn: int


_Fault: TypeAlias = InjectedFault | _Stop


class FittedTrial(Trial):
    """A trial that picks the faults of its messages as they're sent. Afterward, ``faults`` has them all.

    Attributes:
        missing: Each node that the plan keeps a message from, with the turn.
    """

    def __init__(
        self, space: SearchSpace, program: Program, planned: list[_Fault], kinds: tuple[FaultKind, ...]
    ) -> None:
        self.planned = planned
        self._stops = [fault for fault in planned if isinstance(fault, _Stop)]
        self._kinds = kinds
        self.missing: set[tuple[str, int]] = set()
        actor_faults = tuple(fault for fault in planned if isinstance(fault, InjectedFault))
        super().__init__(space, program, actor_faults)

    @property
    def fault_count(self) -> int:
        return len(self.faults)

    def without(self, fault: object) -> FittedTrial:
        others = [other for other in self.planned if other != fault]
        return FittedTrial(self._space, self._program, others, self._kinds)

    def _fault_of(self, message: Envelope, turn: int) -> InjectedFault | None:
        if self._is_stalled(message) or not any(_stops(stop, message, turn) for stop in self._stops):
            return None
        self.missing.add((message.target, turn))
        # Of several delays, the last one is the longest.
        offered = {fault.kind: fault for fault in self._space.message_faults(message, turn, len(self._program))}
        fault = next((offered[kind] for kind in self._kinds if kind in offered), None)
        if fault:
            self.faults += (fault,)
        return fault


def _stops(stop: _Stop, message: Envelope, turn: int) -> bool:
    is_same_kind = (stop.type, stop.target) == (message.body.type, message.target)
    return is_same_kind and turn >= stop.turn and stop.operation in (None, message.body.operation)


def _unwrapped(step: PlanStep) -> PlanStep:
    """Return a step without its overlap. In a trial, operations take turns."""
    return step.operation if isinstance(step, Overlapping) else step


def known_violation(space: SearchSpace) -> KnownViolation | None:
    """Return the confirmed run of a plan that has the fewest faults, or None."""
    for run in sorted(_violations(space), key=lambda run: run.fault_count):
        if counterexample := run.confirmed():
            # Runs with a single fault are quickly tried, and the search begins with those that are easiest to explain.
            simpler_faults_max = 1 if run.fault_count == 1 else run.fault_count - 1
            return KnownViolation(counterexample, run.fault_count, simpler_faults_max, IMPROVING_EFFORT_MAX)
    return None


def _violations(space: SearchSpace) -> list[FittedTrial]:
    """Return the best run of each program and each kind of plan. In a large cluster, the first one is enough."""
    fitters = [_Fitter(space, program) for program in space.programs]
    violations = []
    for fitter, (name, reason) in product(fitters, _weak_spots(space)):
        if run := fitter.best_run(name, reason):
            violations.append(run)
        effort = sum(fitter.effort for fitter in fitters)
        if effort >= (COMPARING_EFFORT_MAX if violations else EFFORT_MAX):
            break
    return violations


def _weak_spots(space: SearchSpace) -> Iterator[tuple[Guarantee, str]]:
    """Yield the rows of the card to attack, each with a reason: what the card doesn't promise, and lost disks."""
    rows = card_rows(first_settings(space.scenario(space.programs[0])))
    for name in _ROWS.get(space.guarantee, (space.guarantee,)):
        if name not in rows:
            yield name, ""
        elif rows[name].holds != "yes":
            yield name, rows[name].reason
        if "wipe" in space.faults:
            yield name, LOST_DISKS_REASON


class _Fitter(PlanPlayer[FittedTrial]):
    """Plays plans with one program of a search space. Every attempt has the space's seed."""

    def __init__(self, space: SearchSpace, program: Program) -> None:
        super().__init__(space.scenario(program))
        self._space = space
        self._program = program
        self._offered = space.actor_faults(program)
        calm_run = Trial(space, program, (), has_details=True)
        self._replicas = calm_run.replicas_of(program[0].key)
        self._calm_changes = calm_run.take_changes()
        self._tried: set[tuple[_Fault, ...]] = set()

    def replicas(self, number: int) -> tuple[str, ...]:
        return self._replicas

    def recipients(self, number: int, plan: Plan, kind: str, operation: str) -> list[str]:
        return recipients_in(self._calm_changes, kind, self._counterpart(operation, plan))

    def play(self, number: int, plan: Plan) -> Iterator[FittedTrial]:
        """Yield the runs of a plan, unless it doesn't fit the program, or an earlier one had the same faults."""
        if self.effort >= EFFORT_MAX:
            return  # The caller's settings can make every run very long.
        # The first operation often just writes an old value.
        if _LEFT_OUT in self._turns_of(plan)[1:]:
            return
        planned = self._faults_of(plan)
        if tuple(planned) in self._tried:
            return
        self._tried.add(tuple(planned))
        run = FittedTrial(self._space, self._program, planned, _ONE_MESSAGE)
        if not run.missing:
            yield run
            return
        # A node that's down misses all messages of a turn with one fault, and isn't asked for its version.
        for turn in sorted({turn for _, turn in run.missing}):
            crashes = {InjectedFault("crash", node, turn) for node, when in run.missing if when == turn}
            yield FittedTrial(self._space, self._program, self._with(planned, crashes), _ONE_MESSAGE)
        yield run
        if self._space.resends:
            yield FittedTrial(self._space, self._program, planned, _WHOLE_LINK)

    def _with(self, planned: list[_Fault], more: set[InjectedFault]) -> list[_Fault]:
        """Add those faults of nodes that the space offers. The stops come last, so shrinking drops them first."""
        stops = [fault for fault in planned if isinstance(fault, _Stop)]
        return [*(fault for fault in self._offered if fault in planned or fault in more), *stops]

    def _turns_of(self, plan: Plan) -> list[int]:
        """Return the turn that each operation of a plan stands for. Reads and writes are matched from the end."""
        operations = [step for step in map(_unwrapped, plan) if isinstance(step, OperationCommand)]
        while self._space.checks_disks and reads(operations[-1].kind):
            operations.pop()  # A trial checks the disks itself.

        turns = []
        turn = len(self._program)
        for operation in reversed(operations):
            similar = [other for other in range(turn) if reads(self._program[other].kind) == reads(operation.kind)]
            turn = max(similar, default=_LEFT_OUT)
            turns.insert(0, turn)
        return turns

    def _counterpart(self, operation: str, plan: Plan) -> str:
        """Return the ID that an operation of a plan, such as op2, has in a trial. It's empty if there is none."""
        turns = {f"op{place + 1}": turn for place, turn in enumerate(self._turns_of(plan))}
        turn = turns.get(operation, _LEFT_OUT)
        if turn == _LEFT_OUT:
            return ""
        earlier_operations = turn if self._space.old_value is None else turn + 1
        return f"op{earlier_operations + 1}"

    def _faults_of(self, plan: Plan) -> list[_Fault]:
        """Translate a plan. Each of its faults starts with the turn of the next operation."""
        end = len(self._program)
        turns = iter(self._turns_of(plan))
        turn = next(turns)
        wanted: list[InjectedFault] = []
        stops: list[_Fault] = []
        down: set[str] = set()
        far_side: set[str] = set()
        fast_clocks: set[str] = set()
        for step in map(_unwrapped, plan):
            match step:
                case Crash(node):
                    down.add(node)
                case Restart(node):
                    down.discard(node)
                case Wipe(node):
                    wanted.append(InjectedFault("wipe", node, turn - 1))
                case Skew(actor):
                    fast_clocks.add(actor)
                case Partition(groups):
                    # Nodes can only move to the far side.
                    side = min((group for group in groups if far_side <= set(group)), key=len, default=())
                    wanted += self._partitions(set(side) - far_side, max(turn, 0))
                    far_side.update(side)
                case Intercept() if step.action is not Release:
                    only = step.operation and self._counterpart(step.operation, plan)
                    stops.append(_Stop(step.type, step.target, only, turn))
                case _ if isinstance(step, OperationCommand):
                    if turn not in (_LEFT_OUT, end):
                        wanted += self._faults_during(turn, step, down, fast_clocks)
                    turn = next(turns, end)
        return self._with(stops, set(wanted))

    def _faults_during(
        self, turn: int, planned: OperationCommand, down: set[str], fast_clocks: set[str]
    ) -> Iterator[InjectedFault]:
        """Yield the faults that give a turn the conditions of a plan's operation."""
        for node in down:
            yield InjectedFault("crash", node, turn)
        if planned.via:
            yield InjectedFault("reroute", planned.via, turn)
        if planned.via in fast_clocks:
            yield InjectedFault("skew", planned.via, 0)
        if planned.client in fast_clocks:
            yield InjectedFault("skew", self._program[turn].client, 0)

    def _partitions(self, nodes: set[str], turn: int) -> Iterator[InjectedFault]:
        """Yield the faults that cut off these nodes. Whole data centers are offered first."""
        for fault in self._offered:
            targets = set(fault.target.split())
            if (fault.kind, fault.turn) == ("partition", turn) and targets <= nodes:
                nodes = nodes - targets
                yield fault
