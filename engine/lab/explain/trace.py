"""Replay a run line by line, and note what each line of the learner's code does to its process."""

import sys
from collections.abc import Iterator, Sequence
from types import FrameType
from typing import Any, NamedTuple

from msgspec import Struct

from engine.lab.runtime.data import shown
from engine.lab.runtime.process import WIRING, Event, Process
from engine.lab.runtime.process_group import ProcessStep
from engine.lab.runtime.program import FILENAME, without_collecting_garbage
from engine.lab.search.run import Action, ScheduledRun

# Of the actions that let a run settle, only the first ones are shown.
SETTLING_MAX = 150
# A loop can run thousands of lines in a step. After this many, the rest of its changes count for no line.
LINES_MAX = 300


class Place(NamedTuple):
    """An attribute of a process, or an entry of one that is a dict. ``key`` is the text of that entry's key."""

    attribute: str
    key: str = ""

    def __str__(self) -> str:
        return f"self.{self.attribute}" + (f"[{self.key}]" if self.key else "")

    @property
    def is_on_disk(self) -> bool:
        return self.attribute == "disk"


class PlaceChange(NamedTuple):
    """A line, or none with 0, has changed the text of a place. An empty text means that it doesn't exist."""

    line: int
    place: Place
    old: str
    new: str


class Moment(Struct):
    """One action of a run.

    Attributes:
        before: The text of each place of its process. ``after`` is the same for afterward.
        lines: Those that have run, in their order, each with the texts of its local variables.
    """

    action: Action
    row: int
    sent_at: int
    step: ProcessStep
    before: dict[Place, str]
    after: dict[Place, str]
    lines: list[tuple[int, dict[str, str]]]
    changes: list[PlaceChange]

    @property
    def event(self) -> Event:
        return self.step.events[0]

    @property
    def actor(self) -> str:
        return self.action.target


def places_of(process: Process) -> Iterator[tuple[Place, object]]:
    for name, value in list(vars(process.actor).items()):
        if isinstance(value, dict):
            yield from ((Place(name, shown(key)), item) for key, item in list(value.items()))
        elif name not in WIRING and shown(value) != "…":
            yield Place(name), value


def texts_of(process: Process) -> dict[Place, str]:
    return {place: shown(value) for place, value in places_of(process)}


class _Watcher:
    """A function for ``sys.settrace``."""

    def __init__(self, process: Process) -> None:
        self.process, self.state, self.line = process, texts_of(process), 0
        self.lines: list[tuple[int, dict[str, str]]] = []
        self.changes: list[PlaceChange] = []

    def __call__(self, frame: FrameType, kind: str, _: object) -> Any:
        code = frame.f_code
        if code.co_filename != FILENAME or code.co_name.startswith("<"):
            return None
        if len(self.lines) >= LINES_MAX:
            self.line = 0
            return None
        self.compare()
        if kind == "return" and frame.f_back and frame.f_back.f_code.co_filename == FILENAME:
            self.line = frame.f_back.f_lineno
        elif kind != "return" and frame.f_lineno != code.co_firstlineno:
            self.line = frame.f_lineno
            self.lines.append((self.line, {name: shown(value) for name, value in frame.f_locals.items()}))
        return self

    def compare(self) -> None:
        old, self.state = self.state, texts_of(self.process)
        self.changes += [
            PlaceChange(self.line, place, old.get(place, ""), self.state.get(place, ""))
            for place in old | self.state
            if old.get(place) != self.state.get(place)
        ]


@without_collecting_garbage()
def trace(run: ScheduledRun) -> Sequence[Moment]:
    """Return the moments of a run, from a replay on fresh processes."""
    replay, moments = run.again(), []
    count = len(run.actions) if run.settles_at is None else run.settles_at + SETTLING_MAX
    for index, (action, row) in enumerate(zip(run.actions[:count], run.rows(), strict=False)):
        event, fault = run.events[index], run.faults.get(index)
        watcher = _Watcher(replay.process(action.target))
        before, debugger = watcher.state, sys.gettrace()
        sys.settrace(watcher)
        try:
            step = ProcessStep(fault, (event,)) if fault == "loss" else replay.step(event, fault)
        finally:
            sys.settrace(debugger)
        watcher.compare()
        sent_at = run.sent_at(action) if action.call else index
        moments.append(Moment(action, row, sent_at, step, before, watcher.state, watcher.lines, watcher.changes))
    return moments
