"""A clip is what one click in a figure shows, and a figure is a graph of them. static/js/essay/clips.js reads these."""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Self, TypeAlias

import msgspec
from msgspec import Struct

from engine import Scenario
from engine.kernel.copying import fork
from engine.model.changes import (
    Change,
    MessageState,
    NodeState,
    NoteState,
    OperationState,
    RecordState,
    StaleReadState,
    VerdictState,
    with_full_states,
)
from engine.model.commands import Command, Configure, Crash, Read, Restart, Slow, Write
from engine.model.units import MS, SECOND, Us
from webapp.i18n.catalog import ENGLISH
from webapp.runs.run import Run
from webapp.runs.scenarios import RoomStart

# The key that a sandbox shows first.
KEY = "x"
# How long a message takes on screen, and how long it takes to start reading a caption.
HOP_MS = 750
READING_MS = 1300
# The time before each command, so that no two operations touch.
GAP_US = 10

# A list names nodes. In a headline, ``value`` and ``other`` are shown as values: "plum", or "plum v2".
Facts: TypeAlias = dict[str, str | int | list[str]]


class ClipStep(Struct, omit_defaults=True):
    """A part of a clip, with the caption ``essay.SAY`` and its ``.detail``. The stage marks the ``operation``."""

    until_us: Us
    ms: int
    say: str
    facts: Facts = {}
    operation: str = ""


class Button(Struct, omit_defaults=True):
    """A button with the label ``essay.button.LABEL``. If its ``move`` begins with #, it's a link."""

    move: str
    label: str
    facts: Facts = {}
    is_primary: bool = False


class Clip:
    """A run that's being recorded.

    Attributes:
        parent: The clip that it continues. Its log and its changes come first.
        next: What each move plays. A move is a button's, a node's name for its switch, or the values of sliders. With
            several clips, they take turns.
    """

    def __init__(self, nodes: int = 5, seed: int = 1, **settings: Any) -> None:
        usual = {"latency": "EVEN", "timeout_us": SECOND, "versions": "counter"}
        configured = Configure(**usual | settings)
        scenario = Scenario(name="essay", title="From the essay", claim="", nodes=nodes, settings=configured)
        self.row, _ = RoomStart(scenario=scenario, seed=seed).log()
        self.run = Run(self.row)
        self.nodes = [f"n{number + 1}" for number in range(nodes)]
        self.operation = ""
        self._latest: dict[str, Any] = {}
        self._begin(None)

    def _begin(self, parent: Clip | None) -> None:
        self.parent = parent
        self.log: list[tuple[Us, Command]] = []
        self.changes: list[Change] = []
        self.steps: list[ClipStep] = []
        self.buttons: list[Button] = []
        self.next: dict[str, list[Clip]] = {}
        self._caption: tuple[str, Facts] | None = None

    def branch(self) -> Clip:
        """Return a clip that starts where this one ends."""
        other = object.__new__(Clip)
        vars(other).update(vars(self), run=fork(self.run), _latest=dict(self._latest))
        other._begin(self)
        return other

    def _take_changes(self) -> list[Change]:
        """Record the new changes, and return them. They have full states, so that each can replace an earlier one."""
        changes = list(with_full_states(self.run.drain()[0], self._latest))
        self.changes += changes
        return changes

    # What the run is like now

    def states[S](self, kind: type[S]) -> dict[str, S]:
        return {change.id: change.fields for change in self.run.present()[0] if isinstance(change.fields, kind)}

    @property
    def down(self) -> list[str]:
        return [name for name, node in self.states(NodeState).items() if node.status == "down"]

    @property
    def values(self) -> list[str | None]:
        records = self.states(RecordState)
        return [records[f"{node}/{KEY}"].value for node in self.nodes]

    @property
    def last(self) -> OperationState:
        return self.states(OperationState)[self.operation]

    @property
    def result(self) -> tuple[str, str | None]:
        """The last operation's outcome, or what's wrong with a read, and its value."""
        stale = self.states(StaleReadState).get(self.operation)
        if not stale:
            return self.last.outcome, self.last.value
        anomaly = "back" if stale.reason == "inversion" else "stale"
        return anomaly, self.last.value

    @property
    def shown(self) -> str:
        """The last operation's value with its version."""
        assert self.last.version
        return f"{self.last.value} v{self.last.version.counter}"

    @property
    def verdict(self) -> str:
        return next(iter(self.states(VerdictState).values())).code

    def quorum(self, operation: OperationState | None = None) -> list[str]:
        """Return the nodes whose replies have counted for an operation, by default the last one."""
        operation = operation or self.last
        nodes = [answer.node for answer in operation.answers if answer.reply_kind != "refused"]
        return sorted(nodes[: operation.needed])

    # Recording

    def say(self, code: str, **facts: Any) -> Self:
        """Set the caption of what follows. Until a clip has one, it only sets the scene."""
        assert {f"essay.{code}", f"essay.{code}.detail"} <= ENGLISH.words.keys(), code
        self._caption = code, facts
        return self.pause(0)

    def pause(self, ms: int = READING_MS) -> Self:
        """Show the caption for this long, while the run's time doesn't move."""
        if self._caption:
            self.steps = [step for step in self.steps if step.ms or step.until_us != self.run.now_us]
            self.steps.append(ClipStep(self.run.now_us, ms, *self._caption, self.operation))
        return self

    def wait(self, time_us: Us, ms: int | None = None) -> Self:
        """Advance the run. On screen, that takes ``ms``, by default at the usual pace of a message."""
        deque(self.run.advance(self.run.now_us + time_us), maxlen=0)
        self._take_changes()
        if self._caption:
            ms = round(time_us / MS * HOP_MS) if ms is None else ms
            self.steps.append(ClipStep(self.run.now_us, ms, *self._caption, self.operation))
        return self

    def do(self, *commands: Command) -> Self:
        """Run some commands at the same time."""
        self.wait(GAP_US, 0)
        for command in commands:
            self.run.apply("essay", command)
            self.log.append((self.run.now_us, command))
        changes = self._take_changes()
        pending_operation = self.operation if self.operation and self.last.outcome == "pending" else ""
        self.operation = next((change.id for change in changes if change.kind == "operation"), pending_operation)
        return self

    def until(self, is_done: Callable[[], object], hop_ms: int = HOP_MS) -> Self:
        """Run event by event until the condition holds, and record all of that as one step."""
        began_us = self.run.now_us
        caption = self._caption
        self._caption = None
        while not is_done():
            assert self.run.next_event_us is not None
            self.wait(self.run.next_event_us - self.run.now_us)
        self._caption = caption
        return self.wait(0, round((self.run.now_us - began_us) / MS * hop_ms))

    def settle(self, hop_ms: int = HOP_MS) -> Self:
        """Wait until no message is in flight."""
        return self.until(
            lambda: all(message.fate != "in_flight" for message in self.states(MessageState).values()), hop_ms
        )

    def start(self, command: Command, first: Iterable[str] = ()) -> Self:
        """Start an operation. If some nodes should reply ``first``, its messages to the others take twice as long."""
        slow = [node for node in self.nodes if node not in (*first, *self.down)] if first else []
        return self.do(*(Slow(node, 2) for node in slow), command, *(Slow(node, 1) for node in slow))

    def operate(self, command: Command, first: Iterable[str] = (), hop_ms: int = HOP_MS) -> Self:
        """Run an operation until its client has an outcome."""
        return self.start(command, first).until(lambda: self.last.outcome != "pending", hop_ms)

    def write(self, value: str, w: int = 3, hop_ms: int = HOP_MS) -> Self:
        """Let Ada write. The first ``w`` nodes that are up reply first."""
        return self.operate(Write("A", KEY, value), [node for node in self.nodes if node not in self.down][:w], hop_ms)

    def read(self, first: Iterable[str] = (), hop_ms: int = HOP_MS) -> Self:
        return self.operate(Read("B", KEY), first, hop_ms)

    def switch(self, *nodes: str) -> Self:
        """Crash these nodes, or restart those that are down."""
        return self.do(*(Restart(node) if node in self.down else Crash(node) for node in nodes)).settle()

    def miss(self, value: str, *nodes: str) -> Self:
        """Write a value while these nodes are down."""
        return self.switch(*nodes).write(value, len(self.nodes)).settle().switch(*nodes)

    def still(self, code: str, *, is_marked: bool = False, **facts: Any) -> Self:
        """Keep only the last state of a first clip. If it ``is_marked``, the stage marks the last operation."""
        self.settle()
        self.changes = sorted(self.run.present()[0], key=lambda change: change.at_us)
        self.operation = self.operation if is_marked else ""
        return self.say(code, **facts)

    def offer(self, *buttons: Button) -> Self:
        assert all(f"essay.button.{button.label}" in ENGLISH.words for button in buttons), buttons
        self.buttons = list(buttons)
        return self


Moves: TypeAlias = Callable[[Clip], Mapping[str, Callable[[Clip], Clip]]]


def explore(start: Clip, moves: Moves, look: Callable[[Clip], object]) -> Clip:
    """Record all ``moves`` from the start on, and return it. Clips with the same ``look`` share their next ones."""
    first_by_look: dict[str, Clip] = {}
    clips = [start]
    # The list grows while moves are recorded.
    for clip in clips:
        first_alike = first_by_look.setdefault(repr(look(clip)), clip)
        if first_alike is clip:
            clip.next = {move: [play(clip.branch()).settle()] for move, play in moves(clip).items()}
            clips += [next_clip for (next_clip,) in clip.next.values()]
        clip.next = first_alike.next
        clip.buttons = first_alike.buttons
    return start


class Figure(Struct, frozen=True):
    """A figure, whose clips all follow from the first.

    Attributes:
        still: The moves that lead to its picture for paper. For a move with several clips, that's the first one.
        clients: Those that the stage shows.
        has_quorums: Whether the text has explained them.
        hides_late: Whether the text has yet to explain late replies.
        lists_reads: Whether Ben's earlier reads stay on screen.
        hides_versions: Whether the first clip only shows what Ben would see without them.
        is_menu: Whether the first clip's moves and buttons also follow all others.
    """

    first: Clip
    still: Sequence[str]
    clients: str = "AB"
    has_quorums: bool = False
    hides_late: bool = False
    lists_reads: bool = False
    hides_versions: bool = False
    is_menu: bool = False

    def clips(self) -> list[Clip]:
        """Return the first clip, and all others, each after its parent."""
        ordered: list[Clip] = []
        queue = [self.first]
        while queue:
            clip = queue.pop(0)
            if clip.parent and clip.parent not in ordered:
                queue = [clip.parent, clip, *queue]
            elif clip not in ordered:
                ordered.append(clip)
                queue += [next_clip for clips in clip.next.values() for next_clip in clips]
        return ordered

    def pictured(self) -> Clip:
        """Return the clip whose end is the figure's picture for paper."""
        clip = self.first
        for move in self.still:
            clip = (self.first if self.is_menu else clip).next[move][0]
        return clip

    def encode(self) -> str:
        """Return JSON with a line for each clip."""
        clips = self.clips()
        before = dict[str, Any]()
        lines = []
        for clip in clips:
            row = clip.row
            header = {"engine_version": row.engine_version, "scenario": row.scenario, "seed": row.seed}
            fields = {
                **({"parent": clips.index(clip.parent)} if clip.parent else {"header": header}),
                "steps": clip.steps,
                "buttons": clip.buttons,
                "next": {move: [clips.index(target) for target in targets] for move, targets in clip.next.items()},
                "log": clip.log,
                "changes": list(differences(clip.changes, before)),
            }
            lines.append(msgspec.json.encode(fields).decode())
        options = {name: getattr(self, name) for name in self.__struct_fields__[2:]}
        return f'{msgspec.json.encode(options).decode()[:-1]},"clips":[\n' + ",\n".join(lines) + "\n]}"


def drawn(changes: Iterable[Change]) -> list[Change]:
    """Return the changes that the stage needs: of each entity, only the last one at each time."""
    latest = {}
    for number, change in enumerate(changes):
        if change.kind in ("verdict", "session", "broken_guarantee"):
            continue
        if isinstance(change.fields, NoteState) and not change.fields.code.startswith("gossip"):
            continue
        # Changes without an ID never replace each other.
        latest[change.at_us, change.kind, change.id or number] = change
    return list(latest.values())


def differences(changes: Iterable[Change], before: dict[str, Any]) -> Iterator[list[Any]]:
    """Yield each change with only the fields that differ from that entity's last, or else the last of its kind."""
    for change in drawn(changes):
        name = f"{change.kind} {change.id}"
        fields = msgspec.to_builtins(change.fields)
        base = before.get(name) or before.get(change.kind, {})
        if fields is None:
            yield [change.at_us, change.kind, change.id, None]
            continue
        before[name] = before[change.kind] = fields
        removed = [key for key in base if key not in fields]
        differing = {key: value for key, value in fields.items() if key not in base or base[key] != value}
        row = [change.at_us, change.kind, change.id, differing]
        yield [*row, removed] if removed else row
