"""Tell a story about a protocol, and compare what happens with a trace: one line for each event.

A story's steps are commands, numbers of milliseconds to wait, and the steps below. Every message takes 1 ms. One from a
node to itself takes no time, and has no line. A line begins with the milliseconds since the trace began:

    0 A > n1 n2: put_request apple@1         A sends two messages, with the value apple in version 1.
    1 record n1/f: apple@1                   n1 stores it under the key f.
    2 ack client=A node=n1 have=1 needed=2   A note, with its facts.
    2 outcome op1: quorum_reached apple      The client has its answer.
"""

from collections.abc import Callable
from typing import Any, TypeAlias

from msgspec import Struct, convert, structs, to_builtins

from engine import Refused, Scenario, Simulation
from engine.cluster import Message, Timer, first_settings
from engine.cluster.actor import Wake
from engine.model import changes
from engine.model.changes import Kept
from engine.model.commands import Command, Configure, Delete, OperationCommand, Read, Write
from engine.model.datacenters import lay_out
from engine.model.units import MS
from engine.model.values import Record, Version
from engine.protocols.leader.log import Ballot, LogEntry
from engine.protocols.paxos.messages import Proposal

# On the ring, this key is followed by n1, n2, n3, n4, and n5, in that order.
KEY = "f"
# This one is followed by n1, n3, n4, n5, and n2. So with three copies, a new n4 takes it over from n2.
MOVING_KEY = "i"

StoryStep: TypeAlias = "Command | float | Callable[[TracedCluster], object]"


def write(value: str, client: str = "A", key: str = KEY, **options: Any) -> Write:
    return Write(client, key, value, **options)


def read(client: str = "A", key: str = KEY, **options: Any) -> Read:
    return Read(client, key, **options)


def delete(client: str = "A", key: str = KEY, **options: Any) -> Delete:
    return Delete(client, key, **options)


def record(value: str, counter: int, writer: str = "Z", **fields: Any) -> Record:
    """Return a record that was written before the story began."""
    return Record(value, Version(counter, writer), "op0", **fields)


APPLE = record("apple", 1)
PEAR = record("pear", 2)


def stored(nodes: str, *records: Record, key: str = KEY) -> StoryStep:
    """Put records on the disks of some nodes, such as "n1 n2"."""
    return lambda cluster: [cluster.actor(node).store(key, records) for node in nodes.split()]


def lose(kind: str, nodes: str) -> StoryStep:
    """From now on, lose the messages of a type: requests to these nodes, or replies from them."""
    return lambda cluster: cluster.faults.update({(kind, node): cluster.network.drop for node in nodes.split()})


def hold(kind: str, nodes: str) -> StoryStep:
    """Like ``lose``, but the messages continue after ``release``."""
    return lambda cluster: cluster.faults.update({(kind, node): cluster.network.hold for node in nodes.split()})


def release(cluster: TracedCluster) -> None:
    """Stop losing and holding messages. The held ones continue."""
    cluster.faults.clear()
    for envelope in cluster.network.envelopes():
        if cluster.network.is_held(envelope.id):
            cluster.network.release(envelope.id)


def arrives(source: str, target: str, message: Message) -> StoryStep:
    """Deliver a message now, as if it had been delayed."""
    return lambda cluster: cluster.actor(target).receive(source, message)


def due(node: str, timer: Timer) -> StoryStep:
    """Let a timer go off now. This way, a story can choose which node's random wait ends first."""
    return lambda cluster: cluster.actor(node).wake(Wake(node, 0, timer))


def _scenario(nodes: int = 3, copies: tuple[int, ...] = (), sizes: tuple[int, ...] = (), **settings: Any) -> Scenario:
    if copies:
        settings["datacenters"] = lay_out({f"dc{number}": n for number, n in enumerate(copies, 1)}, nodes=sizes)
        nodes = sum(sizes or copies)
    return Scenario(name="t", title="", claim="", nodes=nodes, settings=Configure(latency="EVEN", **settings))


def settings_of(**settings: Any) -> changes.ClusterState:
    """Return the settings of three nodes, of other ``nodes``, or of data centers with ``copies`` and ``sizes``."""
    return first_settings(_scenario(**settings))


class TracedCluster:
    """A cluster as in ``settings_of``. By default, its versions come from a counter, which takes no extra round.

    Attributes:
        via: The node that gets an operation that names none. With None, the client chooses.
    """

    def __init__(self, seed: int = 1, **settings: Any) -> None:
        self.sim = Simulation(_scenario(**{"versions": "counter", **settings}), seed)
        self.network = self.sim._cluster.network
        self.via = "n1" if self.sim._cluster.protocol.has_coordinator else None
        self.faults: dict[tuple[str, str], Callable[[str], None]] = {}
        self._bodies: dict[str, Message] = {}

    def run(self, *steps: StoryStep) -> TracedCluster:
        for step in steps:
            if isinstance(step, int | float):
                self._wait(self.sim.now_us + round(step * MS))
            elif isinstance(step, OperationCommand):
                self.sim.apply(structs.replace(step, via=step.via or self.via))
            elif isinstance(step, Struct):
                self.sim.apply(step)
            else:
                step(self)
                self.sim._cluster.settle()
            self._intercept()
        return self

    def _wait(self, end_us: int) -> None:
        while self.sim.now_us < end_us:
            self.sim.run_until(min(self.sim.next_event_us or end_us, end_us))
            self._intercept()

    def _intercept(self) -> None:
        for name, envelope in list(self.network.in_flight.items()):
            body = self._bodies[name] = envelope.body
            node = envelope.target if body.role == "request" else envelope.source
            if fault := self.faults.get((body.type, node)):
                fault(name)

    def trace(self, *steps: StoryStep, only: str = "") -> list[str]:
        """Run steps, and return what happens.

        Args:
            only: The types of messages, codes of notes, and kinds of entities to show, separated by spaces. By default,
                that's everything but the progress of an "operation" or a "coordination".
        """
        latest: dict[str, Any] = {
            c.id: c.fields for c in self.sim.snapshot() if c.kind in ("operation", "coordination")
        }
        self.sim.take_changes()
        start_us = self.sim.now_us
        old_messages = set(self._bodies)
        self.run(*steps)

        lines: list[str] = []
        for change in changes.with_full_states(self.sim.take_changes(), latest):
            if change.id in old_messages:
                continue
            if change.kind == "message":
                old_messages.add(change.id)
            name, text = self._describe(change)
            is_shown = name in only.split() if only else name not in ("operation", "coordination")
            if text and is_shown:
                _check_types(change.fields)
                _add_line(lines, f"{(change.at_us - start_us) / MS:g} {text}".rstrip())
        return lines

    def _describe(self, change: changes.Change) -> tuple[str, str]:
        """Return the name by which ``only`` selects a change, and its text, which is empty if it has no line."""
        match state := change.fields:
            case changes.MessageState():
                return state.type, f"{state.source} > {state.target}: {_message(self._bodies[change.id])}"
            case changes.NoteState():
                facts = [f"{name}={fact}" for name, fact in state.facts.items() if name != "operation"]
                return state.code, " ".join([state.code, *facts])
            case changes.OperationState() if state.responded_us == change.at_us:
                return "outcome", f"outcome {change.id}: {state.code} {state.value or ''}"
            case changes.OperationState() | changes.CoordinationState():
                text = f"{state.code}, round {state.round}, {state.have} of {state.needed}, asked {_short(state.asked)}"
            case changes.RecordState() | changes.HintState():
                text = f"{state.value}@{state.version.counter}"
            case changes.AcceptorState():
                text = f"promised={_short(state.promised)} accepted={_short(state.accepted)} value={state.value}"
            case changes.NodeState():
                text = f"{state.status} {state.role} term={state.term} follows={state.leader or None}"
            case None:
                text = "gone"
            case _:
                return change.kind, ""
        return change.kind, f"{change.kind} {change.id}: {text}"

    def actor(self, name: str) -> Any:
        return self.sim._cluster.actors[name]

    def state(self, kind: str, name: str) -> Any:
        state = self.sim.get(kind, name)
        _check_types(state)
        return state

    def records(self, node: str, key: str = KEY) -> tuple[Record, ...]:
        return self.actor(node).storage.records.get(key, ())

    def disks(self, key: str = KEY) -> list[str]:
        """Return what each node stores under a key, such as "apple@1", or "" for nothing."""
        return [_short(self.records(node, key)) for node in self.sim._cluster.nodes]

    def timers(self, name: str) -> list[tuple[float, str]]:
        """Return the timers that an actor still waits for, each with the milliseconds until it's due."""
        return [
            ((at_us - self.sim.now_us) / MS, type(event.timer).__name__)
            for at_us, event in self.sim._schedule.upcoming()
            if isinstance(event, Wake) and event.owner == name and self.actor(name).expects(event)
        ]

    def refusal(self, command: Command) -> tuple[object, ...] | None:
        """Return the code, the field, and the facts with which a command would be refused, or None."""
        try:
            self.sim.check(command)
        except Refused as refused:
            return refused.code, refused.field, refused.facts
        return None


def _check_types(value: Struct | None) -> None:
    """Raise ValidationError if a field doesn't have its declared type. That also covers those that no line shows."""
    if value is not None:
        convert(to_builtins(value), type(value))


def _add_line(lines: list[str], line: str) -> None:
    """Add a line. The same message to several targets takes only one, and so does an outcome with its late answers."""
    if " outcome " in line and line in lines:
        return
    if lines and " > " in line:
        route, message = line.split(": ", 1)
        sender, target = route.split(" > ")
        if lines[-1].startswith(f"{sender} > ") and lines[-1].endswith(f": {message}"):
            lines[-1] = lines[-1].replace(": ", f" {target}: ", 1)
            return
    lines.append(line)


# Fields that would only add noise. Empty and false ones are left out, too.
_HIDDEN = {"operation", "key", "records", "round", "request", "options", "hashes", "context", "chosen_for"}
_USUAL = {"attempt": 1, "disk": 1}


def _message(body: Message) -> str:
    _check_types(body)
    words = [body.type, _short(body.records)]
    for name, value in structs.asdict(body).items():
        if value and name not in _HIDDEN and value != _USUAL.get(name) and _short(value):
            words.append(name if value is True else f"{name}={_short(value)}")
    return " ".join(filter(None, words))


def _short(value: object) -> str:
    match value:
        case Kept(winners=winners):
            return ",".join(f"{winner.value}@{winner.version.counter}" for winner in winners)
        case Record():
            return f"{value.value}@{value.version.counter}"
        case Version(number, node) | Ballot(number, node):
            return f"{number}.{node or '?'}" if number else ""
        case LogEntry():
            return _short(value.record) if value.key else "no-op"
        case Proposal():
            return _short(value.records or value.ballot)
        case tuple():
            return ",".join(map(_short, value))
        case dict():
            return ";".join(f"{key}:{_short(part)}" for key, part in value.items())
    return str(value)
