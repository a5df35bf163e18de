"""A group's cluster. It records its commands as a script, so that an ordinary room can replay the same run."""

from msgspec import structs

from engine import Scenario, Scripted, Simulation
from engine.changes import MessageState, OperationState, RecordState, StaleReadState
from engine.checks.stale_reads import LiveStaleReads
from engine.commands import Command, Configure, Read, Write
from engine.operations import writes
from engine.units import MS, Us
from webapp.classroom.activities.views import OperationResult, Versioned
from webapp.i18n.catalog import sentence

SEED = 1
KEY = "x"
WRITER, READER = "A", "B"
VALUES = ("apple", "pear", "plum", "fig", "kiwi", "lime", "mango", "peach", "melon", "cherry")


class GroupRun:
    """A simulation with one key, one writer, and one reader. A message takes 1 ms, unless its node is slow.

    Attributes:
        operations: The latest state of each operation, in order.
        stale_reads: The checker's findings, by operation.
    """

    def __init__(self, kind: str, nodes: int, settings: Configure) -> None:
        # With one writer, a write doesn't need to ask for the latest version first.
        settings = structs.replace(settings, versions="counter", latency="EVEN")
        title = sentence(f"activity.{kind}", {})
        self.simulation = Simulation(Scenario(name=kind, title=title, claim="", nodes=nodes, settings=settings), SEED)
        self.nodes = tuple(f"n{number + 1}" for number in range(nodes))
        self.operations: dict[str, OperationState] = {}
        self.stale_reads: dict[str, StaleReadState] = {}
        self._checker = LiveStaleReads()
        self._script: list[Scripted] = []

    @property
    def scenario(self) -> Scenario:
        """The scenario that repeats this run, with SEED."""
        return structs.replace(self.simulation.scenario, script=tuple(self._script), ends_us=self.simulation.now_us)

    @property
    def next_value(self) -> str:
        return VALUES[sum(writes(operation.type) for operation in self.operations.values()) % len(VALUES)]

    def do(self, command: Command) -> dict[str, str]:
        """Run a command now. Return the IDs of the messages that it sent, by target."""
        self.simulation.apply(command)
        self._script.append(Scripted(self.simulation.now_us, command))
        return self._observe()

    def write(self) -> dict[str, str]:
        return self.do(Write(WRITER, KEY, self.next_value))

    def read(self) -> dict[str, str]:
        return self.do(Read(READER, KEY))

    def wait(self, duration_us: Us) -> None:
        self.simulation.run_until(self.simulation.now_us + duration_us)
        self._observe()

    def settle(self) -> None:
        """Run until nothing is scheduled, and a little longer, so that the next operation isn't concurrent."""
        while self.simulation.step():
            pass
        self.wait(MS)

    def _observe(self) -> dict[str, str]:
        sent = {}
        for change in self._checker.watch(self.simulation.take_changes()):
            match change.fields:
                case OperationState() as operation:
                    self.operations[change.id] = operation
                case StaleReadState() as stale:
                    self.stale_reads[change.id] = stale
                case MessageState(fate="in_flight", target=target):
                    sent[target] = change.id
        return sent

    def record(self, node: str) -> Versioned:
        """Return what a node stores. It must have a record."""
        record = self.simulation.get("record", f"{node}/{KEY}")
        assert isinstance(record, RecordState)
        return Versioned(record.value, record.version.counter)

    def latest(self) -> OperationResult:
        """Return the latest operation."""
        name, operation = next(reversed(self.operations.items()))
        stale = self.stale_reads.get(name)
        nodes = tuple(answer.node for answer in operation.answers if answer.says in ("ack", "value"))
        return OperationResult(
            type=operation.type,
            status="stale" if stale else operation.outcome,
            value=operation.value,
            nodes=nodes[: operation.needed],
            needed=operation.needed,
            missed=stale.value if stale else None,
        )
