"""The processes of one run, with their history. The caller carries their messages."""

from collections import deque
from collections.abc import Iterable
from typing import Any

from msgspec import Struct

from engine.lab.runtime.data import Mistake, encodable, mentions, shown
from engine.lab.runtime.exercise import Check, Fault, Rubric, invokes_of
from engine.lab.runtime.goals import ClientHistory, ClientOperation, LabProblem, Undecided, judge, problem_of, values_in
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import Program

MESSAGES_MAX = 1_000


class ProcessStep(Struct, frozen=True):
    """A process handles one event, or the replies of a quorum.

    Attributes:
        outputs: The requests and replies that it sends, and the ``return`` of its operation.
        printed: The lines that it prints.
        disk: The text of its disk afterward, or None if that hasn't changed.
    """

    fault: Fault | None
    events: tuple[Event, ...]
    outputs: tuple[Event, ...] = ()
    printed: tuple[str, ...] = ()
    disk: str | None = None


class Delivery(Struct, frozen=True):
    """A request that a node has handled, with the ``reply`` if it has answered immediately."""

    source: str
    target: str
    message: Any
    reply: Any


class RunView:
    """What an invariant or a hint gets. It must not change anything but ``notes``.

    Attributes:
        notes: A dict that lasts for the run.
    """

    def __init__(self, cluster: "ProcessGroup") -> None:
        self._cluster = cluster
        self.notes: dict[Any, Any] = {}

    @property
    def nodes(self) -> list[Any]:
        """The objects of the learner's class, with all of their attributes. One that is down stays as it was."""
        return [self._cluster.processes[name].actor for name in self._cluster.nodes]

    @property
    def down(self) -> list[str]:
        """The names of the nodes that are down."""
        return sorted(self._cluster.down)

    @property
    def operations(self) -> list[ClientOperation]:
        """Those that have started, in their order."""
        return list(self._cluster.history.operations.values())

    @property
    def deliveries(self) -> list[Delivery]:
        """The requests that the nodes have handled, in their order."""
        return [
            Delivery(
                event.source,
                event.target,
                event.payload.value,
                next((one.payload.value for one in outputs if one.kind == "reply" and one.call == event.call), None),
            )
            for event, outputs in self._cluster.handled
            if event.kind == "request"
        ]


class ProcessGroup:
    """Creating one raises Mistake if a process can't start.

    Attributes:
        problem: Is set by the event that fails.
        had_fault: Whether operations may give up. The caller sets that, because it causes the faults.
    """

    def __init__(self, program: Program, rubric: Rubric, check: Check, seed: int = 0) -> None:
        self.program, self.rubric, self.check, self.seed, self.nodes = program, rubric, check, seed, check.node_names
        self.processes: dict[str, Process] = {}
        self.printed_at_start: dict[str, list[str]] = {}
        self.down: set[str] = set()
        self.history = ClientHistory()
        self.handled: list[tuple[Event, list[Event]]] = []
        self.problem: LabProblem | None = None
        self.had_fault = False
        self.view = RunView(self)
        for name in self.nodes:
            self.process(name)

    def process(self, name: str) -> Process:
        """Return a process. A client only starts when it's needed."""
        if name not in self.processes:
            self.processes[name] = Process(self.program, name, self.nodes, self.seed)
            self.printed_at_start[name] = self.program.printed
        return self.processes[name]

    def handle(self, event: Event) -> list[Event]:
        """Give an event to its process, judge the result, and return the outputs.

        Raises Undecided, or Mistake if the exercise has an error.
        """
        process = self.processes.get(event.target) or self.process(event.target)
        if event.kind == "crash":
            self.down.add(event.target)
            process.calls = {}
            return []
        if event.kind == "invoke":
            self._begin(event)
        elif event.kind == "restart":
            self.down.discard(event.target)
        try:
            outputs = process.step(event)
        except Mistake as mistake:
            if mistake.code == "exercise":
                raise
            self.problem = problem_of(mistake)
            return []
        self.handled.append((event, outputs))
        has_ended = False
        if not process.is_node:
            for one in outputs:
                if one.kind == "return":
                    last = self.history.add(one)
                    self.problem = judge(self.rubric.goal, self.check, self.history, last, had_fault=self.had_fault)
                    has_ended = True
        if self.rubric.invariants and (process.is_node or has_ended) and not self.problem:
            self.problem = self._broken_invariant()
        return outputs

    def step(self, event: Event, fault: Fault | None = None) -> ProcessStep:
        """Handle an event, and describe what has happened. That's much slower."""
        process = self.process(event.target)
        before, self.program.printed = shown(process.disk), []
        outputs, disk = self.handle(event), shown(process.disk)
        return ProcessStep(fault, (event,), (*outputs,), (*self.program.printed,), None if disk == before else disk)

    @property
    def written(self) -> list[str]:
        """The values that clients have written or proposed."""
        return [*dict.fromkeys(one.value for one in self.history.operations.values() if one.value)]

    def _begin(self, invoke: Event) -> None:
        one = self.history.add(invoke)
        if self.rubric.goal == "convergence":
            held = self.written
            for node in self.nodes:
                held = values_in(self.processes[node].disk.get(one.key), held)
            one.replaces = (*held,)

    def _broken_invariant(self) -> LabProblem | None:
        for invariant in self.rubric.invariants:
            try:
                if (result := invariant(self.view)) is not None and not result:
                    raise AssertionError
            except AssertionError as error:
                text = encodable(str(error))[:300]
                missing = next((value for value in self.written if mentions(text, value)), "")
                return LabProblem(
                    "exercise.problem.invariant", {"name": invariant.__name__, "text": text}, missing=missing
                )
            except Exception as error:
                raise self.rubric.mistake_of(error, "invariant") from None
        return None


class OperationCost(Struct, frozen=True):
    """What an operation takes if nothing fails or overlaps.

    ``round_trips`` is half of the longest chain of messages before it returns, rounded up. ``messages`` counts all
    requests that it causes, and the replies that were asked for.
    """

    operation: str
    round_trips: int
    messages: int


def costs(program: Program, rubric: Rubric) -> Iterable[OperationCost]:
    """Return the cost of each kind of operation in the first check, unless it needs a timer or a timeout to end.

    The clients take turns, and each operation starts after all messages have arrived, in the order of their sending.
    """
    cluster, found = ProcessGroup(program, rubric, rubric.first), dict[str, OperationCost]()
    for invoke in invokes_of(rubric.first.operations):
        queue, hops, messages = deque([(invoke, 0)]), 0, 0
        awaited: set[tuple[str, int]] = set()
        while queue and messages < MESSAGES_MAX and not cluster.problem:
            event, length = queue.popleft()
            try:
                outputs = cluster.handle(event)
            except Undecided:
                return found.values()
            awaited |= {(event.target, call) for call in cluster.processes[event.target].calls}
            for output in outputs:
                if output.kind == "return":
                    hops = length
                elif output.kind == "request" or (output.target, output.call) in awaited:
                    queue.append((output, length + 1))
                    messages += 1
        if cluster.history.open or cluster.problem:
            break
        method = invoke.payload.value[0]
        found.setdefault(method, OperationCost(method, (hops + 1) // 2, messages))
    return found.values()
