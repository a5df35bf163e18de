"""Replay a learner's lines on a ticket's cluster, and judge them with a drill.

As in a challenge, each request has all moves. A live room would send its frames, which show the cause.
"""

import re
from random import Random
from typing import Annotated, Literal, TypeAlias

from msgspec import Meta, Struct, structs

from engine import SCENARIOS
from engine.checks.monitored import MonitoredCluster
from engine.model.changes import Change, ClusterState, ConsoleState, LineState, NodeState
from engine.model.units import Us
from engine.simulation import Simulation
from webapp.course.tickets import GUEST, Cause, Symptom, Ticket, drill, tickets
from webapp.server.jobs import Emit, Job

STREAK = 3
"""How many tickets in a row pass the check."""

LINES_MAX = 60

Lines: TypeAlias = Annotated[tuple[Annotated[str, Meta(max_length=1_000)], ...], Meta(max_length=LINES_MAX)]
TicketNumber: TypeAlias = Annotated[int, Meta(ge=0, le=999)]
TicketVerdict: TypeAlias = Literal["closed", "too_much", Symptom]

_DOCKER = re.compile(r"\s*docker\s+(start|stop)\s")
_NODE = re.compile(r"n[123]")


class TicketRun(Struct, frozen=True):
    """A run for the stage. The part from ``from_us`` is worth playing."""

    changes: list[Change]
    from_us: Us
    until_us: Us


class TicketView(Struct, frozen=True):
    """What a learner may know of a ticket. Until the drill, that's only its symptom, and their own lines."""

    lines: list[LineState]
    prompt: str
    symptom: Symptom | None = None
    verdict: TicketVerdict | None = None
    cause: Cause | None = None
    run: TicketRun | None = None


class WorkTicket(Job, frozen=True, forbid_unknown_fields=True):
    """Enter lines in one of a seed's tickets, and maybe run the drill. Number 0 is a healthy cluster, in plain view."""

    seed: Annotated[int, Meta(ge=0, lt=2**56)]
    number: TicketNumber
    lines: Lines = ()
    runs_drill: bool = False

    def run(self, emit: Emit) -> TicketView:
        if self.number == 0:
            shift = _Shift()
            lines = [shift.enter(text) for text in self.lines]
            return TicketView(lines, shift.prompt, run=shift.run_from(lines[-1] if lines else None))
        ticket, guest = draw_ticket(self.seed, self.number)
        return judge(ticket, self.lines, guest) if self.runs_drill else look(ticket, self.lines)


def draw_ticket(seed: int, number: int) -> tuple[Ticket, str]:
    """Return a seed's ticket, counted from 1, and its guest's name. It needs another fix than the one before it."""
    guest = f"{GUEST}{Random(f'{seed}/{number}').randrange(10_000)}"
    candidates = tickets(guest)
    random = Random(str(seed))
    drawn = [random.choice(candidates)]
    while len(drawn) < number:
        recent_causes = [ticket.cause for ticket in drawn[1 - STREAK :]]
        others = [ticket for ticket in candidates if ticket.cause not in recent_causes]
        drawn.append(random.choice([ticket for ticket in others if set(ticket.fix).isdisjoint(drawn[-1].fix)]))
    return drawn[-1], guest


def look(ticket: Ticket, texts: Lines) -> TicketView:
    """Return the replies to a learner's lines, without the fields that show more than a real console does."""
    shift = _Shift(*ticket.setup)
    lines = [
        structs.replace(line, began_us=0, level=None, up=None, disks={}, compared={})
        for line in map(shift.enter, texts)
    ]
    return TicketView(lines, shift.prompt, ticket.symptom)


def judge(ticket: Ticket, texts: Lines, guest: str = GUEST) -> TicketView:
    """Run the drill after a learner's lines. Any fix closes the ticket, if it passes and is only one change."""
    shift = _Shift(*ticket.setup)
    before = shift.settings
    lines = [shift.enter(text) for text in texts]
    changes = _changes(lines, before, shift.settings, {"ada", "ben", guest}, shift.repairing_scans)

    verdict: TicketVerdict = "closed" if len(changes) <= 1 else "too_much"
    shown_from = len(lines)
    for text, cake in drill(ticket, shift.level, guest):
        line = shift.enter(text)
        # The drill sets the app's level in its next line.
        lines.append(structs.replace(line, note=None) if line.shape == "connect" else line)
        if cake and (line.outcome, line.value) != ("ok", cake):
            verdict = "stale" if line.outcome == "ok" else "errors"
            shown_from = -1
            break
    return TicketView(lines, shift.prompt, ticket.symptom, verdict, ticket.cause, shift.run_from(lines[shown_from]))


def _changes(
    lines: list[LineState],
    before: dict[str, object],
    after: dict[str, object],
    customers: set[str],
    repairing_scans: list[LineState],
) -> set[str]:
    """Return what a learner has changed, or tried to. A level or a node that they've put back was only for looking."""
    changes = {name for name in before if before[name] != after[name]}
    # New copies need a repair. So may a node that was down, and the writes at ONE.
    includes_repair = any(name == "copies" or before[name] in ("down", "ONE") for name in changes)
    touched_nodes: set[str] = set()
    for line in lines:
        has_effect = line.outcome in ("ok", "timeout")
        is_repair = line.shape == "repair" or line in repairing_scans
        nodes = set(_NODE.findall(line.text))
        if line.shape == "alter" and has_effect:
            changes.add("copies")
        elif line.shape == "write" and has_effect and line.key in customers:
            changes.add("rows")
        elif is_repair and has_effect and not includes_repair:
            changes.add("repair")
        elif line.shape in ("start", "stop"):
            touched_nodes |= nodes
        elif line.note == "no_effect" and (docker := _DOCKER.match(line.text)):
            # Otherwise, starting or restarting every node would be a free guess.
            changes.update(node if docker[1] == "start" else "stop" for node in nodes - touched_nodes)
    return changes


class _Shift:
    """A cluster with a console.

    Attributes:
        level: The app's, which is the last that a line has set, even in an earlier cqlsh.
        repairing_scans: The scans that have changed a copy. Any other has only looked.
    """

    def __init__(self, *setup: str) -> None:
        self._simulation = Simulation(SCENARIOS["console"], 1)
        self._monitored = MonitoredCluster(self._simulation)
        self.level = "ONE"
        self.repairing_scans: list[LineState] = []
        # A line waits for Ada's first order.
        for text in ("CONSISTENCY;", *setup):
            self.enter(text)

    def enter(self, text: str) -> LineState:
        records = self._records
        line = self._simulation.enter(text)
        if line.shape == "select" and line.key is None and self._records != records:
            self.repairing_scans.append(line)
        if line.shape == "consistency" and line.value:
            self.level = line.value
        elif line.shape in ("connect", "consistency") and line.level != self.level:
            return structs.replace(line, note="app_level", facts={"level": self.level})
        return line

    @property
    def _records(self) -> dict[str, object]:
        return {entity.id: entity.fields for entity in self._simulation.snapshot() if entity.kind == "record"}

    @property
    def prompt(self) -> str:
        console = self._simulation.get("console", "console")
        assert isinstance(console, ConsoleState)
        return console.prompt

    @property
    def settings(self) -> dict[str, object]:
        """What a learner can change and put back: the level, the number of copies, and each node's switches."""
        settings: dict[str, object] = {"level": self.level}
        for entity in self._simulation.snapshot():
            if isinstance(entity.fields, NodeState):
                settings[entity.id] = entity.fields.status
                settings[f"{entity.id} hints"] = entity.fields.stores_hints
            elif isinstance(entity.fields, ClusterState):
                settings["copies"] = entity.fields.n
        return settings

    def run_from(self, line: LineState | None) -> TicketRun:
        now_us = self._simulation.now_us
        return TicketRun(self._monitored.drain(), line.began_us if line else now_us, now_us)
