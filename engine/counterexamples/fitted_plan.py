"""Fit a protocol's plan into a search space, so that its run is one that the search could have tried.

A plan has its own operations, and may stop any message at any time. A search space only has the caller's operations,
kinds of faults, and seed. So the last operations of the two are matched, and each fault of the plan becomes the nearest
one that the space has. The rest is left out. Like the plan, the result is only a guess until its run has been judged.
"""

from collections.abc import Iterator
from typing import NamedTuple, TypeAlias

from engine.checks.guarantees import card_rows
from engine.cluster import first_settings
from engine.counterexamples.attempts import KnownViolation, Player, recipients_in
from engine.counterexamples.space import FaultKind, InjectedFault, Program, SearchSpace
from engine.counterexamples.trial import Trial
from engine.kernel.network import Envelope
from engine.model.commands import Crash, OperationCommand, Partition, Release, Restart, Skew, Wipe
from engine.model.guarantees import LOST_DISKS_REASON, CheckedGuarantee, Guarantee
from engine.model.operations import reads
from engine.model.plans import Intercept, Overlapping, Plan

# The rows of the card whose plans can also violate a guarantee, if it isn't only the row with the same name.
_ROWS: dict[CheckedGuarantee, tuple[Guarantee, ...]] = {
    "linearizability": ("fresh_reads", "no_lost_writes", "monotonic_reads"),
    "read_your_writes": ("fresh_reads", "no_lost_writes"),
}
# The ways to stop a message, in order of preference. If it's sent again, one lasting delay replaces many losses.
_ONE_MESSAGE: tuple[FaultKind, ...] = ("loss", "delay", "link_delay", "node_delay")
_WHOLE_LINK: tuple[FaultKind, ...] = ("link_delay", "node_delay", "loss", "delay")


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

    def without(self, fault: object) -> "FittedTrial":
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


def known_violation(space: SearchSpace) -> KnownViolation | None:
    """Return the confirmed run of a plan that has the fewest faults, or None."""
    for run in sorted(_violations(space), key=lambda run: run.fault_count):
        if counterexample := run.confirmed():
            # Runs with a single fault are quickly tried, and the search begins with those that are easiest to explain.
            simpler_faults_max = 1 if run.fault_count == 1 else run.fault_count - 1
            return KnownViolation(counterexample, run.fault_count, simpler_faults_max)
    return None


def _violations(space: SearchSpace) -> Iterator[FittedTrial]:
    """Yield violations from the protocol's plans: for what the card doesn't promise, and for lost disks."""
    for program in space.programs:
        rows = card_rows(first_settings(space.scenario(program)))
        player = _Fitter(space, program)
        for name in _ROWS.get(space.guarantee, (space.guarantee,)):
            row = rows.get(name)
            reasons = [] if row and row.holds == "yes" else [row.reason if row else ""]
            if "wipe" in space.faults:
                reasons.append(LOST_DISKS_REASON)
            for reason in reasons:
                if run := player.best_run(name, reason):
                    yield run


class _Fitter(Player[FittedTrial]):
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
        turn = self._turn_of(operation, plan)
        return recipients_in(self._calm_changes, kind, self._operation_in(turn))

    def play(self, number: int, plan: Plan) -> Iterator[FittedTrial]:
        """Yield the runs of a plan, unless it doesn't fit the program, or an earlier one had the same faults."""
        if not self._fits(plan):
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

    def _operations_of(self, plan: Plan) -> list[OperationCommand]:
        """Return a plan's operations. A trial checks the disks itself, so it doesn't need the reads at the end."""
        steps = (step.operation if isinstance(step, Overlapping) else step for step in plan)
        operations = [step for step in steps if isinstance(step, OperationCommand)]
        while self._space.checks_disks and reads(operations[-1].kind):
            operations.pop()
        return operations

    def _fits(self, plan: Plan) -> bool:
        """Return True if the plan and the program end with the same sequence of reads and writes."""
        pairs = zip(reversed(self._operations_of(plan)), reversed(self._program), strict=False)
        return all(reads(planned.kind) == reads(actual.kind) for planned, actual in pairs)

    def _turn_of(self, operation: str, plan: Plan) -> int:
        """Return the turn that matches an operation of a plan, such as op2. It's negative if that's left out."""
        first_turn = len(self._program) - len(self._operations_of(plan))
        return first_turn + int(operation.removeprefix("op")) - 1

    def _operation_in(self, turn: int) -> str:
        """Return the ID of a turn's operation. Writing the old value is an operation, too."""
        earlier = turn if self._space.old_value is None else turn + 1
        return f"op{earlier + 1}"

    def _faults_of(self, plan: Plan) -> list[_Fault]:
        """Translate a plan. Faults from before the program's first operation apply from the start."""
        turn = self._turn_of("op1", plan)
        wanted: list[InjectedFault] = []
        stops: list[_Fault] = []
        down: set[str] = set()
        far_side: set[str] = set()
        fast_clocks: set[str] = set()
        for step in plan:
            operation = step.operation if isinstance(step, Overlapping) else step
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
                    only = step.operation and self._operation_in(self._turn_of(step.operation, plan))
                    stops.append(_Stop(step.type, step.target, only, turn))
                case _ if isinstance(operation, OperationCommand):
                    if 0 <= turn < len(self._program):
                        wanted += self._faults_during(turn, operation, down, fast_clocks)
                    turn += 1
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
