"""Run a learner's protocol in a simulation, and record what the lab's page shows of it."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import zip_longest
from typing import Annotated, Literal

from msgspec import Meta, Struct, structs

from engine.lab.explain.adapter import STRATEGY, Adapter
from engine.lab.explain.narration import Label, label_of, sentences_of, short
from engine.lab.explain.trace import Moment
from engine.lab.runtime.data import Mistake, shown
from engine.lab.runtime.exercise import Rubric
from engine.lab.runtime.goals import LabProblem, Undecided
from engine.lab.runtime.process import Event
from engine.lab.runtime.process_group import ProcessGroup, ProcessStep
from engine.lab.runtime.program import Program
from engine.lab.search.run import ScheduledRun
from engine.model import commands
from engine.model.changes import Change, MessageState
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario
from engine.model.sentence import Sentence
from engine.model.units import MS, Us
from engine.simulation import Simulation

# A protocol that keeps sending is stopped after this many moments or messages.
MOMENTS_MAX = 400
MESSAGES_MAX = 1_000
# Longer than any round trip of a live run.
TIMEOUT_US = 4 * MS
# In a failure, each message takes one millisecond, and waits after this much of it until its step comes.
WAITS_AFTER_US = 650
DISK_ENTRIES_MAX = 8


class TimedCommand(Struct, frozen=True, forbid_unknown_fields=True):
    """What a learner does in a live run, and when."""

    at_us: Annotated[Us, Meta(ge=0, le=2**40)]
    command: (
        commands.Write
        | commands.Read
        | commands.Crash
        | commands.Restart
        | commands.Partition
        | commands.Hold
        | commands.Release
        | commands.Drop
        | commands.Duplicate
        | commands.Gossip
    )


class Contents(Struct, frozen=True):
    """A message's data, and the line that has sent it. ``name`` is its class, or empty for a reply."""

    id: str
    name: str
    text: str
    label: Label
    line: int


class DiskEntry(Struct, frozen=True):
    """An entry of a disk. ``name`` is empty if it's the only key of the run."""

    name: str
    label: Label


class ReplyView(Struct, frozen=True):
    node: str
    label: Label


class ActorView(Struct):
    """A node or a client at one moment.

    Attributes:
        disk: The text of a node's disk, and ``entries`` are its parts.
        waits_at: The line at which it waits for ``need`` replies, or 0. With a ``need`` of 0, it counts them itself.
        operation: A client's latest operation, with the ``value`` that it writes, or else that it has returned.
        replies: Those to a client's latest call.
        printed: The lines that it prints at this moment.
    """

    id: str
    disk: str = ""
    entries: tuple[DiskEntry, ...] = ()
    waits_at: int = 0
    need: int = 0
    operation: str = ""
    is_pending: bool = False
    value: Label | None = None
    replies: tuple[ReplyView, ...] = ()
    printed: tuple[str, ...] = ()


class Keyframe(Struct, frozen=True):
    """Something happens to ``actor``, whose code gets to ``line``, or to none with 0. ``actors`` are from afterward."""

    at_us: Us
    actor: str
    line: int
    sentences: tuple[Sentence, ...]
    actors: tuple[ActorView, ...]


class Recording(Struct, frozen=True):
    """A run. It can be shown without its code.

    Attributes:
        kind: A failure only has the messages that matter.
        changes: Those of the nodes, the links, and the messages.
        problem: The problem at its last moment.
    """

    kind: Literal["live", "short"]
    nodes: tuple[str, ...]
    clients: tuple[str, ...]
    has_timer: bool
    operations: tuple[str, ...]
    changes: list[Change]
    messages: list[Contents]
    moments: list[Keyframe]
    problem: LabProblem | None


def record_live(program: Program, rubric: Rubric, moves: Iterable[TimedCommand]) -> Recording:
    """Run the cluster of an exercise until nothing moves, or something is wrong. Refused moves are skipped.

    Raises Mistake if a process can't start.
    """
    program.on_call = rubric.on_call
    recorder = _Recorder(ProcessGroup(program, rubric, rubric.first), ("A", "B"), {"x"}, TIMEOUT_US)
    with recorder.adapter.registered(), suppress(Undecided):
        recorder.start("UNIFORM")
        for move in sorted(moves, key=lambda move: move.at_us):
            recorder.play(move.at_us)
            if not recorder.is_over:
                recorder.command(move)
        recorder.play(None)
    return recorder.recording("live", recorder.run.problem or recorder.cutoff, rubric.methods)


def record_failure(run: ScheduledRun, moments: Sequence[Moment]) -> Recording | None:
    """Show the moments of a failure that have a row. Return None if the stage can't, as with too many messages."""
    last = max(index for index, one in enumerate(moments) if one.row)
    steps = [*_with_quorums([one.step for one in moments[: last + 1]])]
    if len(steps) > MOMENTS_MAX or sum(len(step.outputs) for step in steps) > MESSAGES_MAX:
        return None
    operations = run.history.operations.values()
    clients, keys = sorted({one.client for one in operations}), {one.key for one in operations}
    recorder = _Recorder(ProcessGroup(run.program, run.rubric, run.check, run.seed), clients or ["A"], keys, None)
    assert run.problem is not None
    with recorder.adapter.registered(), suppress(Mistake, Refused):
        recorder.start("EVEN")
        for index, step in enumerate(steps, 1):
            recorder.enact(step, {later.events[0] for later in steps[index:] if later.fault == "duplicate"})
        recorder.hide_bystanders(is_stuck=run.problem.code == "exercise.problem.stuck")
        return recorder.recording("short", run.problem, ())
    return None


def _call_of(step: ProcessStep) -> tuple[str, str, int]:
    return step.events[0].kind, step.events[0].target, step.events[0].call


def _with_quorums(steps: Sequence[ProcessStep]) -> Iterable[ProcessStep]:
    """Let the replies of a quorum arrive in one step."""
    events: tuple[Event, ...] = ()
    for step, following in zip_longest(steps, steps[1:]):
        events += step.events
        # The simulation delivers messages with the same time in the order of their release.
        is_silent = step.events[0].kind == "reply" and not (step.outputs or step.printed or step.disk or step.fault)
        is_continued = following and not following.fault and _call_of(following) == _call_of(step)
        if not (is_silent and is_continued):
            yield structs.replace(step, events=events)
            events = ()


class _Recorder:
    def __init__(self, run: ProcessGroup, clients: Sequence[str], keys: set[str], timeout_us: Us | None) -> None:
        self.run, self._clients, self._keys = run, (*clients,), keys
        # A learner can cause any fault, and a failure has been judged already.
        run.had_fault = True
        self.adapter = Adapter(self.run, self._on_step, timeout_us)
        self.moments: list[Keyframe] = []
        self._changes: list[Change] = []
        self._messages: dict[str, MessageState] = {}
        self._views = {name: ActorView(name) for name in (*run.nodes, *clients)}
        # The latest call of each client.
        self._calls: dict[str, int] = {}

    def start(self, latency: str) -> None:
        size, settings = len(self.run.nodes), commands.Configure(strategy=STRATEGY, latency=latency)
        scenario = Scenario(name="", title="", claim="", nodes=size, clients=self._clients, settings=settings)
        self._simulation = Simulation(scenario, 1)
        self._add_moment("", 0, ())

    def recording(
        self, kind: Literal["live", "short"], problem: LabProblem | None, operations: Iterable[str]
    ) -> Recording:
        messages = [self._contents(name) for name in self._take_changes()]
        changes = [one for one in self._changes if one.kind != "message" or one.id in self._messages]
        cluster = self.run.nodes, self._clients, self.run.program.has_timer, (*operations,)
        return Recording(kind, *cluster, changes, messages, self.moments, problem)

    # Live runs

    @property
    def cutoff(self) -> LabProblem | None:
        is_long = len(self.moments) >= MOMENTS_MAX or len(self.adapter.sent) >= MESSAGES_MAX
        return LabProblem("exercise.problem.too_long") if is_long else None

    @property
    def is_over(self) -> bool:
        return bool(self.run.problem or self.cutoff)

    def play(self, until_us: Us | None) -> None:
        simulation = self._simulation
        while not self.is_over and (next_us := simulation.next_event_us) is not None:
            if until_us is not None and next_us > until_us:
                break
            simulation.run_until(next_us)

    def command(self, move: TimedCommand) -> None:
        command = move.command
        self._simulation.run_until(move.at_us)
        with suppress(Refused):
            self._simulation.apply(command)
            if isinstance(command, commands.Partition):
                groups = " | ".join(", ".join(group) for group in command.groups)
                self._add_moment("", 0, [Sentence("exercise.step.partition", {"groups": groups})])
            elif isinstance(command, commands.MessageCommand):
                self._take_changes()
                event, verb = self._event(command.message), type(command).__name__.lower()
                facts = {"payload": short(event.payload), "source": event.source, "target": event.target}
                self._add_moment("", 0, [Sentence(f"exercise.step.by_hand.{verb}", {**facts})])

    # Failures

    def enact(self, step: ProcessStep, repeated: set[Event]) -> None:
        """Let one step happen, and hold all other messages. Those that are ``repeated`` later leave a copy behind."""
        simulation, event, before = self._simulation, step.events[0], len(self.moments)
        end_us = simulation.now_us + MS
        messages = [self._held(one) for one in step.events if one.kind in ("request", "reply")]
        for message in messages:
            simulation.apply(commands.Release(message))
        simulation.run_until(simulation.now_us + 1)
        if event.kind == "restart":
            simulation.apply(commands.Crash(event.target))
        simulation.run_until(end_us - WAITS_AFTER_US - 1)
        for message, sent in zip(messages, step.events, strict=False):
            if step.fault == "loss" or sent in repeated:
                simulation.apply((commands.Drop if step.fault == "loss" else commands.Duplicate)(message))
        simulation.run_until(end_us - WAITS_AFTER_US)
        self._cause(event)
        line = self.moments[-1].line if len(self.moments) > before else 0
        del self.moments[before:]
        self._add_moment(event.target, line, sentences_of(step), step.printed)
        simulation.run_until(end_us)
        for name, state in self._take_changes().items():
            if state.fate == "in_flight":
                simulation.apply(commands.Hold(name))

    def _cause(self, event: Event) -> None:
        """Cause an event that isn't a message."""
        apply, name = self._simulation.apply, event.target
        if event.kind == "invoke":
            _, key, *value = event.payload.value
            apply(commands.Write(name, key, value[0]) if value else commands.Read(name, key))
        elif event.kind == "timeout":
            self.adapter.roles[name].handle(event)
        elif event.kind in ("timer", "restart", "crash"):
            apply({"timer": commands.Gossip, "restart": commands.Restart, "crash": commands.Crash}[event.kind](name))

    def _held(self, event: Event) -> str:
        for name, state in self._take_changes().items():
            if state.fate == "held" and self._event(name) == event:
                return name
        raise Mistake("not_repeatable", event.line)

    def hide_bystanders(self, *, is_stuck: bool) -> None:
        """Leave out the messages that never arrive, unless they take a value to a node, or someone is stuck."""
        for name, state in list(self._take_changes().items()):
            event = self._event(name)
            is_awaited = is_stuck and event.call in self.run.processes[event.source].calls
            matters = event.kind == "request" and (is_awaited or self._contents(name).label.value)
            if state.fate == "held" and not matters:
                del self._messages[name]

    # The picture

    def _take_changes(self) -> dict[str, MessageState]:
        """Return the latest state of each message."""
        for change in self._simulation.take_changes():
            if isinstance(change.fields, MessageState):
                if int(str(change.fields.operation)) >= MESSAGES_MAX:
                    continue
                self._messages[change.id] = change.fields
            if change.kind in ("node", "link", "message"):
                self._changes.append(change)
        return self._messages

    def _event(self, message: str) -> Event:
        return self.adapter.sent[int(str(self._messages[message].operation))]

    def _contents(self, message: str) -> Contents:
        event = self._event(message)
        name = type(event.payload.value).__name__ if event.kind == "request" else ""
        return Contents(message, name, short(event.payload), self._message_label(event), event.line)

    def _message_label(self, event: Event) -> Label:
        """Name the request that an acknowledgment answers, so that it doesn't look like the reply to an empty read."""
        if event.is_acknowledgment:
            call = "request", event.target, event.call
            request = next(one for one in self.adapter.sent if (one.kind, one.source, one.call) == call)
            return Label("", f"✓ {request.payload.type.__name__}")
        return self._label(event.payload.value)

    def _label(self, data: object) -> Label:
        return label_of(data, self.run.written, self._keys)

    def _on_step(self, step: ProcessStep) -> None:
        event = step.events[0]
        name, view = event.target, self._views[event.target]
        if event.kind == "invoke":
            view.operation, _, *value = event.payload.value
            view.is_pending, view.replies, view.value = True, (), Label(value[0], "") if value else None
        elif event.kind == "reply" and view.is_pending and event.call == self._calls.get(name):
            others = [reply for reply in view.replies if reply.node != event.source]
            view.replies = (*others, ReplyView(event.source, self._message_label(event)))
        for output in step.outputs:
            if output.kind == "return":
                view.is_pending = False
                view.value = view.value if view.operation == "write" else self._label(output.payload.value)
            elif output.kind == "request":
                self._calls[name], view.replies = output.call, ()
        self._add_moment(name, step.outputs[-1].line if step.outputs else 0, sentences_of(step), step.printed)

    def _add_moment(self, actor: str, line: int, sentences: Iterable[Sentence], printed: tuple[str, ...] = ()) -> None:
        for name, view in self._views.items():
            process = self.run.processes[name]
            call = next((call for call in reversed(process.calls.values()) if call.task), None)
            view.waits_at, view.need = (call.line, call.need or 0) if call else (0, 0)
            view.printed = (printed if name == actor else ()) if self.moments else (*self.run.printed_at_start[name],)
            if process.is_node and actor in (name, ""):
                view.disk, entries = short(shown(process.disk)), list(process.disk.items())[:DISK_ENTRIES_MAX]
                view.entries = tuple(DiskEntry(self._name_of(key), self._label(data)) for key, data in entries)
        views = tuple(structs.replace(view) for view in self._views.values())
        self.moments.append(Keyframe(self._simulation.now_us, actor, line, (*sentences,), views))

    def _name_of(self, key: object) -> str:
        return "" if {key} == self._keys else short(key if isinstance(key, str) else shown(key))
