"""Compare the strips of random runs with the second judge, and with the same runs in other slices."""

import random
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from itertools import groupby
from operator import itemgetter

from engine import ENGINE_VERSION, Refused
from engine.checks.read_reports import LiveReadReports
from engine.checks.strip import LiveStrip
from engine.kernel.copying import fork
from engine.model.changes import Change
from engine.model.commands import Configure
from engine.model.traffic import BarState, CutState, LaneState
from tests.judge.strip import PARTS, judge
from tests.support.observed_run import ObservedRun
from webapp.runs.commands import Compare
from webapp.runs.run import Run
from webapp.store.log_store import RoomRow

FORK_CHANCE = 0.05


class RoomReplay:
    """A run in a room, whose clock advances in random steps, and which is sometimes replaced by a copy.

    Attributes:
        changes: Those of each cluster.
        keyframes: The present of the first cluster, at some moments.
    """

    def __init__(self, run: ObservedRun, compared: Configure | None) -> None:
        self._rng = random.Random(run.sim.seed)
        self._room = Run(RoomRow("room", ENGINE_VERSION, "", run.sim.seed), scenario=run.scenario)
        self.changes: tuple[list[Change], list[Change]] = [], []
        self.keyframes: dict[int, list[Change]] = {}
        if compared:
            with suppress(Refused):
                self._room.apply("", Compare(compared))
        for at_us, command in run.log:
            self._advance(at_us)
            self._room.apply("", command)
        self._advance(run.sim.now_us)
        self._drain()

    def _advance(self, until_us: int) -> None:
        room, rng = self._room, self._rng
        while room.now_us < until_us:
            self._drain()
            if rng.random() < FORK_CHANCE:
                self.keyframes[room.now_us] = room.present()[0]
                room.first = fork(room.first)
            for _ in room.advance(min(until_us, room.now_us + rng.randint(1, (until_us - room.now_us) * 2))):
                pass
        # A command comes after all events of its moment.
        for _ in room.advance(until_us):
            pass

    def _drain(self) -> None:
        for changes, new in zip(self.changes, self._room.drain(), strict=True):
            changes.extend(new or [])


def _parts(changes: list[Change]) -> list[Change]:
    return [change for change in changes if change.kind in PARTS]


def _results(parts: list[Change]) -> tuple[object, ...]:
    """Return the states that each moment leaves. Within a moment, a slice can end between two commands."""
    states: dict[object, object] = {}
    lanes: dict[str, dict[int, object]] = defaultdict(dict)
    for change in parts:
        state = change.fields
        if isinstance(state, LaneState):
            lanes[state.node][state.from_us] = state.status, state.copy
        elif state:
            name = state.from_us if isinstance(state, BarState | CutState) else change.id
            states[change.at_us, change.kind, name] = state
    # A node that restarts and crashes in the same moment may have two pieces that look the same.
    looks = {node: [next(same) for _, same in groupby(lane.items(), itemgetter(1))] for node, lane in lanes.items()}
    return states, looks


def _differences(run: ObservedRun, replay: RoomReplay) -> Iterator[str]:
    parts = _parts(replay.changes[0])
    if _results(parts) != _results(_parts(LiveStrip().watch(LiveReadReports().watch(run.changes)))):
        yield "The strip depends on how the run is sliced"
    for at_us, keyframe in replay.keyframes.items():
        latest = {(change.kind, change.id): change for change in parts if change.at_us <= at_us}
        existing = {entity: change for entity, change in latest.items() if change.fields}
        if existing != {(change.kind, change.id): change for change in _parts(keyframe)}:
            yield f"The present differs from the changes so far: at {at_us} µs"


def compare(run: ObservedRun, compared: Configure | None = None) -> tuple[Counter[str], list[str], RoomReplay]:
    """Return how often a run has each kind of comparison and command, a line for each problem, and its changes.

    ``compared`` has the settings of a second cluster.
    """
    replay = RoomReplay(run, compared)
    counts = Counter(type(command).__name__ for _, command in run.log)
    problems = [*_differences(run, replay)]
    for changes in replay.changes:
        comparisons, found = judge(changes)
        counts += comparisons
        problems += found
    return counts, problems, replay
