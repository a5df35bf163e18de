"""The processes (nodes and clients) of one run, with their history. The caller carries their messages."""

from typing import Any

from msgspec import Struct

from engine.lab.runtime.data import Mistake, encodable, mentions, shown
from engine.lab.runtime.exercise import Check, Fault, Rubric
from engine.lab.runtime.goals import ClientHistory, ClientOperation, LabProblem, judge, problem_of, values_in
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import CHARACTERS_MAX, Program
from engine.model.changes import Fact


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

    def __init__(self, group: ProcessGroup) -> None:
        self._group = group
        self.notes: dict[Any, Any] = {}

    @property
    def nodes(self) -> list[Any]:
        """The objects of the learner's class, with all of their attributes. One that is down stays as it was."""
        return [self._group.processes[name].actor for name in self._group.nodes]

    @property
    def down(self) -> list[str]:
        """The names of the nodes that are down."""
        return sorted(self._group.down)

    @property
    def operations(self) -> list[ClientOperation]:
        """Those that have started, in their order."""
        return list(self._group.history.operations.values())

    @property
    def deliveries(self) -> list[Delivery]:
        """The requests that the nodes have handled, in their order."""
        deliveries = []
        for event, outputs in self._group.handled:
            if event.kind == "request":
                replies = [output for output in outputs if output.kind == "reply" and output.call == event.call]
                reply = replies[0].payload.value if replies else None
                deliveries.append(Delivery(event.source, event.target, event.payload.value, reply))
        return deliveries


class ProcessGroup:
    """Nodes and clients without a network. Creating one raises Mistake if a node can't start.

    Attributes:
        handled: Each event so far, with the outputs that it has caused.
        problem: Is set by the event that fails.
        had_fault: Whether operations may give up. The caller sets that, because it causes the faults.
    """

    def __init__(self, program: Program, rubric: Rubric, check: Check, seed: int = 0) -> None:
        self.program = program
        self.rubric = rubric
        self.check = check
        self.seed = seed
        self.nodes = check.node_names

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
        """Return a process, and start it if this is its first use. Raises Mistake if it can't start."""
        if name not in self.processes:
            self.processes[name] = Process(self.program, name, self.nodes, self.seed)
            self.printed_at_start[name] = self.program.printed
        return self.processes[name]

    def handle(self, event: Event) -> list[Event]:
        """Give an event to its process, and return the outputs. Set ``problem`` if the run fails with this event.

        Raises Undecided, or Mistake if the exercise has an error.
        """
        process = self.processes.get(event.target) or self.process(event.target)
        if event.kind == "crash":
            self.down.add(event.target)
            process.calls = {}
            return []
        if event.kind == "invoke":
            self._begin_operation(event)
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

        # Invariants look at the nodes, and at how operations have ended.
        affects_invariants = process.is_node
        for output in outputs:
            if output.kind == "return":
                self._end_operation(output)
                affects_invariants = True
        if self.rubric.invariants and affects_invariants and not self.problem:
            self.problem = self._broken_invariant()
        return outputs

    def step(self, event: Event, fault: Fault | None = None) -> ProcessStep:
        """Handle an event, and describe what has happened. That's much slower than ``handle`` alone."""
        process = self.process(event.target)
        disk_before = shown(process.disk)
        self.program.printed = []
        outputs = self.handle(event)
        disk_after = shown(process.disk)
        return ProcessStep(
            fault=fault,
            events=(event,),
            outputs=tuple(outputs),
            printed=tuple(self.program.printed),
            disk=None if disk_after == disk_before else disk_after,
        )

    @property
    def written(self) -> list[str]:
        """The values that clients have written or proposed, in their order and without repeats."""
        values = [operation.value for operation in self.history.operations.values() if operation.value]
        return list(dict.fromkeys(values))

    @property
    def had_bad_luck(self) -> bool:
        """Whether any process has drawn a random number that was extreme on purpose."""
        return any(process.environment.had_bad_luck for process in self.processes.values())

    @property
    def keys(self) -> set[str]:
        """The keys that clients have used."""
        return {operation.key for operation in self.history.operations.values()}

    def _begin_operation(self, invoke: Event) -> None:
        """Add an operation to the history. For convergence, it replaces the values that all disks have for its key."""
        operation = self.history.add(invoke)
        if self.rubric.goal == "convergence":
            common_values = self.written
            for node in self.nodes:
                entry = self.processes[node].disk.get(operation.key)
                common_values = values_in(entry, common_values)
            operation.replaces = tuple(common_values)

    def _end_operation(self, return_event: Event) -> None:
        """Add an operation's end to the history, and judge whether that still meets the goal."""
        operation = self.history.add(return_event)
        self.problem = judge(self.rubric.goal, self.check, self.history, operation, had_fault=self.had_fault)

    def _broken_invariant(self) -> LabProblem | None:
        """Return the problem of the first invariant that fails an assertion, or returns a false value other than None.

        Raises Mistake if an invariant has any other error.
        """
        for invariant in self.rubric.invariants:
            try:
                result = invariant(self.view)
                if result is not None and not result:
                    raise AssertionError
            except AssertionError as error:
                text = encodable(str(error))[:CHARACTERS_MAX]
                # If the assertion's text names a written value, the explanation follows that value.
                missing = next((value for value in self.written if mentions(text, value)), "")
                facts: dict[str, Fact] = {"name": invariant.__name__, "text": text}
                return LabProblem("exercise.problem.invariant", facts, missing=missing)
            except Exception as error:
                raise self.rubric.mistake_of(error, "invariant") from None
        return None
