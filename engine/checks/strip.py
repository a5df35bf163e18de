"""Make the strip while traffic or a workload runs. ``engine.model.traffic`` explains its parts."""

from collections import Counter, deque
from typing import Any, TypeAlias

from msgspec import Struct, structs

from engine.checks import conditions
from engine.checks.conditions import Difference, LiveConditions
from engine.checks.phases import (
    SAMPLE_MIN,
    Phase,
    TimedRequest,
    added,
    effect_of,
    is_detour,
    is_outage,
    is_refuted,
    phase_of,
)
from engine.checks.stale_copies import StaleCopies
from engine.model.changes import (
    Change,
    NoteState,
    OperationState,
    ReadReportState,
    RecordState,
    StaleReadState,
    State,
    WorkloadState,
)
from engine.model.operations import reads
from engine.model.settings import named
from engine.model.traffic import (
    FAST_SPEEDUP,
    BarState,
    Copy,
    CutState,
    LaneState,
    MarkState,
    Obstacle,
    Scale,
    StripState,
    TrafficState,
)
from engine.model.units import SECOND, Us

# How far the strip reaches back. A unit is as wide as a steady beat.
UNITS = 18
# This many requests of a fast-forward or a workload are one unit wide.
REQUESTS_PER_UNIT = 50

# In beats, which are shown in five seconds each: a headline stays for three, and changes within three are one change.
# A fast-forward doesn't stretch the latter, or dozens of requests would count for conditions that they never met.
HEADLINE_BEATS = 0.6
ONE_CHANGE_BEATS = 0.6
ONE_CHANGE_BEATS_MAX = 1.5

_NOT_YET_REACHED = ("not_stored", "in_flight", "down", "lost", "hint")

Source: TypeAlias = TrafficState | WorkloadState


class _Cluster:
    """What a strip needs to know from before its start."""

    def __init__(self) -> None:
        self.conditions = LiveConditions()
        self.copies = StaleCopies()
        self.records: dict[str, RecordState] = {}

    def copy_at(self, node: str, key: str) -> Copy:
        if node not in self.conditions.nodes or not self.conditions.is_replica(node, key):
            return "none"
        record = self.records.get(f"{node}/{key}")
        is_register = self.conditions.settings.datatype == "register"
        if is_register and self.copies.is_stale(key, record, self.conditions.settings):
            return "stale"
        return "fresh" if record else "none"


class LiveStrip:
    """The strip of a run. It needs all changes from the start, in order, with the reports on reads."""

    def __init__(self) -> None:
        self._cluster = _Cluster()
        self._strip: _Strip | None = None
        # When the conditions have changed. One command can change a thousand links, so the strip waits for its end.
        self._changed_us: Us | None = None
        # What has changed since. If one of these changes again, that may be another command, which undoes the first.
        self._changed: set[tuple[str, str]] = set()

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by those that it causes in the strip."""
        watched: list[Change] = []
        for change in changes:
            is_condition = change.kind in conditions.KINDS
            entity = change.kind, change.id
            is_same_command = is_condition and change.at_us == self._changed_us and entity not in self._changed
            if self._changed_us is not None and not is_same_command:
                watched += self._follow_conditions()
            watched.append(change)
            if is_condition:
                self._cluster.conditions.observe(change)
                if self._strip:
                    self._changed_us = change.at_us
                    self._changed.add(entity)
            elif change.kind not in ("message", "answer"):
                watched += self._observe(change)
        return watched + self._follow_conditions()

    def present(self) -> list[Change]:
        """Return all parts of the strip."""
        return list(self._strip.parts.values()) if self._strip else []

    def _follow_conditions(self) -> list[Change]:
        if self._strip is None or self._changed_us is None:
            return []
        self._strip.now_us = self._changed_us
        self._changed_us = None
        self._changed.clear()
        self._strip.follow_conditions()
        return self._strip.take_changes()

    def _observe(self, change: Change) -> list[Change]:
        state = change.fields
        cluster = self._cluster
        if isinstance(state, TrafficState | WorkloadState) and not self._is_for(state):
            ended = self._end(change.at_us)
            self._strip = _Strip(cluster, state, change.at_us)
            return ended + self._strip.take_changes()
        if state is None and self._strip and change.kind == self._strip.source.kind:
            return self._end(change.at_us)

        has_new_ok_write = False
        if type(state) is OperationState:
            has_new_ok_write = cluster.copies.observe(change, state, cluster.conditions.settings)
        elif type(state) is RecordState:
            cluster.records[change.id] = state
        elif change.kind == "record":
            cluster.records.pop(change.id, None)
        if self._strip is None:
            return []
        self._strip.now_us = change.at_us
        self._strip.observe(change, has_new_ok_write=has_new_ok_write)
        return self._strip.take_changes()

    def _is_for(self, source: Source) -> bool:
        """Return True if the current strip continues with this traffic or workload."""
        return self._strip is not None and self._strip.source.kind == source.kind and self._strip.key == _key_of(source)

    def _end(self, at_us: Us) -> list[Change]:
        ended = [Change(at_us, part.kind, part.id, None) for part in self.present()]
        self._strip = None
        return ended


def _key_of(source: Source) -> str:
    """Return the key that the lanes are about."""
    if isinstance(source, TrafficState):
        return source.key
    return "k1" if source.keys > 1 else "x"


class _Counted(Struct, eq=False):
    """A request, with the bar that it began in, and the phase and the bar that it counts for.

    Attributes:
        replied_us: As in its ``read_report``.
        was_early: Whether it got a reply from a node that the write it missed hadn't reached yet.
    """

    request: TimedRequest
    first_bar: str | None
    phase: Phase | None = None
    bar: str | None = None
    replied_us: Us | None = None
    was_early: bool = False


class _Strip:
    """One strip, from the start of the traffic or a workload to its end. Set ``now_us`` before each call.

    Attributes:
        parts: The latest change of each entity, by its kind and ID.
    """

    def __init__(self, cluster: _Cluster, source: Source, now_us: Us) -> None:
        self.source = source
        self.key = _key_of(source)
        self.now_us = now_us
        self.parts: dict[tuple[str, str], Change] = {}
        self._cluster = cluster
        self._changes: list[Change] = []
        self._ids = 0
        # The time, kind, and ID of each part that has ended, in order.
        self._ended: deque[tuple[Us, str, str]] = deque()
        self._scales: list[Scale] = []
        self._snapshot = cluster.conditions.snapshot()
        self._phases = [Phase(1, now_us, now_us, self._snapshot.conditions, self._find_obstacles())]
        # Until then, the effect of the latest phase only changes if it's no longer true.
        self._headline_until_us = now_us
        self._has_new_counts = False
        self._in_progress: dict[str, _Counted] = {}
        self._finished: dict[str, _Counted] = {}
        # By key: the ID of the latest write, and when it began.
        self._latest_writes: dict[str, tuple[str, Us]] = {}
        # The IDs of the parts that haven't ended.
        self._bar: str | None = None
        self._cut: str | None = None
        self._lanes: dict[str, str] = {}
        # The bar of each phase in the current or last fast-forward, by the phase's number.
        self._bars: dict[int, str] = {}
        # For the current bar: since when each node has been stale, and for how long it was before.
        self._stale_since_us: dict[str, Us] = {}
        self._stale_us: Counter[str] = Counter()
        self._follow_source(source)
        self._show_phase(self._phases[0])
        self._follow_partition()

    def take_changes(self) -> list[Change]:
        changes = self._changes
        self._changes = []
        return changes

    def observe(self, change: Change, *, has_new_ok_write: bool) -> None:
        state = change.fields
        if type(state) is OperationState:
            if has_new_ok_write and state.key == self.key:
                self._follow_lanes()
            self._follow_operation(change.id, state)
        elif change.kind == "record":
            node, _, key = change.id.partition("/")
            if key == self.key:
                self._follow_lane(node)
        elif type(state) is ReadReportState and change.id in self._finished:
            self._follow_report(self._finished[change.id], state)
        elif type(state) is StaleReadState and change.id in self._finished and state.reason != "inversion":
            self._follow_stale_read(change.id, state)
        elif type(state) is NoteState:
            if state.code in conditions.WIPES:
                self._change(conditions.wipe_in(state))
            # The verdict on a read comes before the next note. Earlier, it might still turn out to be stale.
            if self._has_new_counts:
                self._follow_effect()
        elif isinstance(state, TrafficState | WorkloadState):
            self._follow_source(state)

    # Parts

    def _get(self, kind: str, entity: str) -> Any:
        return self.parts[kind, entity].fields

    def _show(self, entity: str, state: State) -> None:
        shown = self.parts.get((state.kind, entity))
        if shown is None or shown.fields != state:
            change = self.parts[state.kind, entity] = Change(self.now_us, state.kind, entity, state)
            self._changes.append(change)

    def _add(self, state: State) -> str:
        self._ids += 1
        entity = f"{state.kind}{self._ids}"
        self._show(entity, state)
        return entity

    def _end(self, kind: str, entity: str) -> None:
        self._ended.append((self.now_us, kind, entity))

    def _remove(self, kind: str, entity: str) -> None:
        del self.parts[kind, entity]
        self._changes.append(Change(self.now_us, kind, entity, None))

    def _forget_old_parts(self) -> None:
        start_us = self._start_us()
        while self._ended and self._ended[0][0] < start_us:
            _, kind, entity = self._ended.popleft()
            self._remove(kind, entity)
        while len(self._phases) > 2 and self._phases[1].from_us < start_us:
            self._remove("phase", f"phase{self._phases.pop(0).number}")
        while len(self._scales) > 1 and self._scales[1].from_us < start_us:
            del self._scales[0]
            self._show_strip()

    # Time

    def _start_us(self) -> Us:
        """Return the oldest moment that the strip shows."""
        units_left: float = UNITS
        until_us = self.now_us
        for scale in reversed(self._scales):
            units = (until_us - scale.from_us) / scale.unit_us
            if units >= units_left:
                return until_us - round(units_left * scale.unit_us)
            units_left -= units
            until_us = scale.from_us
        return until_us

    @property
    def _beat_us(self) -> Us:
        """The time of one write and one read."""
        source = self.source
        return source.beat_us if isinstance(source, TrafficState) else 2 * SECOND // source.rate

    @property
    def _has_bars(self) -> bool:
        return self._scales[-1].has_bars

    def _follow_source(self, source: Source) -> None:
        self.source = source
        has_bars = isinstance(source, WorkloadState) or source.pace == "fast"
        unit_us = self._beat_us * REQUESTS_PER_UNIT // 2 if has_bars else self._beat_us
        if self._scales and (self._scales[-1].unit_us, self._has_bars) == (unit_us, has_bars):
            return
        fast_forward = self._scales[-1] if self._scales and self._has_bars and not has_bars else None
        self._scales.append(Scale(self.now_us, unit_us, has_bars))
        self._forget_old_parts()
        self._show_strip()
        if has_bars:
            self._bars = {}
        self._begin_bar()
        self._follow_lanes()
        if fast_forward:
            self._end_fast_forward(fast_forward.from_us)
        else:
            self._hold_headline()

    def _end_fast_forward(self, began_us: Us) -> None:
        """Sum it up right away, unless a change or an outage has taken its headline, and needs the rest of its time."""
        # Otherwise, the numbers would change again.
        for operation, counted in self._in_progress.items():
            counted.first_bar = None
            self._show(operation, MarkState(counted.request.is_read, counted.request.from_us))
        phase = self._phases[-1]
        reads = self._get("bar", self._bars[phase.number]).reads
        phase.sample = reads if reads.total >= SAMPLE_MIN else None
        self._has_new_counts = True
        if phase.changed_us > began_us or is_outage(phase.effect):
            self._headline_until_us = self.now_us + max(0, self._headline_until_us - self.now_us) // FAST_SPEEDUP
            return
        phase.effect = effect_of(phase) if phase.sample else None
        self._show_phase(phase)
        self._hold_headline()

    def _show_strip(self) -> None:
        finds_stale = self._snapshot.settings.datatype == "register"
        self._show("strip", StripState(self.key, tuple(self._scales), finds_stale))

    # Phases

    def follow_conditions(self) -> None:
        before = self._snapshot
        self._snapshot = self._cluster.conditions.snapshot()
        difference = conditions.difference(before, self._snapshot)
        if difference.subjects:
            self._change(difference)
        else:
            # The key may have other replicas, or a write may have to ask another number of them for versions.
            phase = self._phases[-1]
            phase.obstacles = self._find_obstacles()
            if phase.effect and is_refuted(phase.effect, phase):
                self._follow_effect()
        self._show_strip()
        self._follow_partition()
        self._follow_lanes()

    def _find_obstacles(self) -> tuple[Obstacle | None, Obstacle | None]:
        """Return those of the writer and the reader. In a workload, any client does both."""
        if not isinstance(self.source, TrafficState):
            return None, None
        of_writes = self._cluster.conditions.obstacle(self.source.writer, self.key, is_read=False)
        of_reads = self._cluster.conditions.obstacle(self.source.reader, self.key, is_read=True)
        return of_writes, of_reads

    def _change(self, difference: Difference) -> None:
        """Begin a phase, or add to the change that began the latest one."""
        phase = self._phases[-1]
        changes = phase.changes + 1
        if not self._is_same_change(phase):
            phase = Phase(phase.number + 1, self.now_us, self.now_us, phase.conditions, phase.obstacles)
            self._phases.append(phase)
            self._begin_bar()
        phase.changed_us = self.now_us
        phase.changes = changes
        phase.conditions = self._snapshot.conditions
        phase.obstacles = self._find_obstacles()
        phase.effect = phase.sample = None
        self._has_new_counts = True
        if phase.number > 1:
            phase.difference = phase.difference.then(difference)
            phase.subjects_us |= dict.fromkeys(difference.subjects, self.now_us)
        if phase.difference.settings:
            phase.setting_value = named(self._snapshot.settings).get(phase.difference.settings[0])
        self._hold_headline()
        self._show_phase(phase)
        for counted in self._finished.values():
            if counted.request.to_us > phase.from_us:
                self._count(counted)

    def _is_same_change(self, phase: Phase) -> bool:
        if phase.number == 1 and phase.writes.total + phase.reads.total > 0:
            return False  # No earlier phase could take over its requests.
        if self.now_us == phase.changed_us:
            return True
        if phase.number > 1 and is_detour(self._phases[-2].conditions, phase.conditions, self._snapshot.conditions):
            return False
        follows_quickly = self.now_us - phase.changed_us < ONE_CHANGE_BEATS * self._beat_us
        is_short = self.now_us - phase.from_us < ONE_CHANGE_BEATS_MAX * self._beat_us
        return follows_quickly and is_short

    def _hold_headline(self) -> None:
        is_fast = isinstance(self.source, TrafficState) and self.source.pace == "fast"
        beats = HEADLINE_BEATS * (FAST_SPEEDUP if is_fast else 1)
        self._headline_until_us = self.now_us + round(beats * self._beat_us)

    def _follow_effect(self) -> None:
        phase = self._phases[-1]
        is_held = self.now_us < self._headline_until_us
        if is_held and not (phase.effect and is_refuted(phase.effect, phase)):
            return
        effect = effect_of(phase)
        self._has_new_counts = False
        if effect == phase.effect:
            return
        phase.effect = effect
        self._hold_headline()
        self._show_phase(phase)

    def _show_phase(self, phase: Phase) -> None:
        if phase in self._phases:
            self._show(f"phase{phase.number}", phase.state())

    def _follow_partition(self) -> None:
        partition = self._cluster.conditions.partition
        groups = partition.groups if partition else None
        cut = self._get("cut", self._cut) if self._cut else None
        if groups == (cut and cut.groups):
            return
        if self._cut:
            self._show(self._cut, structs.replace(self._get("cut", self._cut), to_us=self.now_us))
            self._end("cut", self._cut)
        self._cut = self._add(CutState(groups, self.now_us)) if groups else None

    # Requests

    def _follow_operation(self, operation: str, state: OperationState) -> None:
        is_new = operation not in self._in_progress and operation not in self._finished
        if is_new and state.invoked_us == self.now_us and state.responded_us in (None, self.now_us):
            self._begin_request(operation, state)
        if state.outcome == "pending" or operation not in self._in_progress:
            return
        counted = self._finished[operation] = self._in_progress.pop(operation)
        counted.request.to_us = self.now_us
        counted.request.result = state.outcome
        self._count(counted)
        self._show_mark(operation, counted)
        if counted.first_bar is None:
            self._end("mark", operation)

    def _forget_old_requests(self) -> None:
        """Keep those that may still count differently: after a quick change, or if a write that excuses them fails."""
        in_progress = (counted.request for counted in self._in_progress.values())
        first_write_us = next((request.from_us for request in in_progress if not request.is_read), self.now_us)
        since_us = min(first_write_us, self.now_us - ONE_CHANGE_BEATS_MAX * self._beat_us)
        while self._finished:
            oldest = next(iter(self._finished))
            if self._finished[oldest].request.to_us >= since_us:
                return
            del self._finished[oldest]

    def _begin_request(self, operation: str, state: OperationState) -> None:
        self._forget_old_parts()
        self._forget_old_requests()
        request = TimedRequest(reads(state.type), self.now_us, self._phases[-1].changes)
        counted = self._in_progress[operation] = _Counted(request, self._bar)
        if self._bar is None:
            self._show(operation, MarkState(counted.request.is_read, self.now_us))
        if not counted.request.is_read:
            self._latest_writes[state.key] = operation, self.now_us

    def _follow_report(self, counted: _Counted, report: ReadReportState) -> None:
        if report.replied_us:
            counted.replied_us = report.replied_us
            missed = report.writes[0]
            counted.was_early = missed.relation == "missed" and all(
                cause in _NOT_YET_REACHED for cause in missed.lacking.values()
            )

    def _follow_stale_read(self, operation: str, stale: StaleReadState) -> None:
        counted = self._finished[operation]
        self._uncount(counted)
        counted.request.result = "stale"
        counted.request.missed_us = dict(self._latest_writes.values()).get(stale.write)
        self._count(counted)
        self._show_mark(operation, counted)

    def _show_mark(self, operation: str, counted: _Counted) -> None:
        request = counted.request
        if ("mark", operation) in self.parts:
            replied_us = counted.replied_us if request.result == "stale" else None
            self._show(
                operation, MarkState(request.is_read, request.from_us, request.to_us, request.result, replied_us)
            )

    def _count(self, counted: _Counted) -> None:
        """Count a finished request where it belongs now."""
        phase = phase_of(counted.request, self._phases)
        if phase is counted.phase:
            return
        self._uncount(counted)
        counted.phase = phase
        is_in_latest_bars = counted.first_bar in self._bars.values()
        counted.bar = self._bars.get(phase.number, counted.first_bar) if is_in_latest_bars else counted.first_bar
        if counted.request.result == "stale" and not counted.was_early:
            phase.were_early = False
        self._add_to_counts(counted, 1)

    def _uncount(self, counted: _Counted) -> None:
        self._add_to_counts(counted, -1)
        counted.phase = None

    def _add_to_counts(self, counted: _Counted, amount: int) -> None:
        result = counted.request.result
        row = "reads" if counted.request.is_read else "writes"
        if counted.phase is None or result is None:
            return
        setattr(counted.phase, row, added(getattr(counted.phase, row), result, amount))
        self._has_new_counts = True
        self._show_phase(counted.phase)
        if counted.bar and ("bar", counted.bar) in self.parts:
            self._show_bar(counted.bar, **{row: added(getattr(self._get("bar", counted.bar), row), result, amount)})

    # Bars and lanes

    def _begin_bar(self) -> None:
        """End the current bar. Begin another one, if the requests are too many for marks."""
        if self._bar:
            self._show_bar(self._bar, to_us=self.now_us)
            self._end("bar", self._bar)
        self._bar = None
        self._stale_us.clear()
        self._stale_since_us = dict.fromkeys(self._stale_since_us, self.now_us)
        if self._has_bars:
            self._bar = self._bars[self._phases[-1].number] = self._add(BarState(self.now_us))
            self._bars = {number: bar for number, bar in self._bars.items() if ("bar", bar) in self.parts}

    def _show_bar(self, entity: str, **fields: object) -> None:
        bar = self._get("bar", entity)
        if entity == self._bar and self.now_us > bar.from_us:
            stale_us = self._stale_us + Counter(
                {node: self.now_us - at_us for node, at_us in self._stale_since_us.items()}
            )
            percents = {node: round(100 * time_us / (self.now_us - bar.from_us)) for node, time_us in stale_us.items()}
            fields["stale_percent"] = {node: percent for node, percent in sorted(percents.items()) if percent}
        self._show(entity, structs.replace(bar, **fields))

    def _follow_lanes(self) -> None:
        for node in dict.fromkeys([*self._cluster.conditions.nodes, *self._lanes]):
            self._follow_lane(node)

    def _follow_lane(self, node: str) -> None:
        state = self._cluster.conditions.nodes.get(node)
        if state is None and node not in self._lanes:
            return
        status = "gone" if state is None else state.status if state.status in ("down", "frozen") else "up"
        copy = self._cluster.copy_at(node, self.key)
        self._time_staleness(node, is_stale=status == "up" and copy == "stale")
        if self._has_bars and status == "up" and copy != "none":
            copy = "varies"

        lane = LaneState(node, self.now_us, status, copy)
        current = self._lanes.get(node)
        shown = self._get("lane", current) if current else None
        if shown and (shown.status, shown.copy) == (status, copy):
            return
        if current:
            self._end("lane", current)
        self._lanes[node] = self._add(lane)
        if status == "gone":
            self._end("lane", self._lanes.pop(node))

    def _time_staleness(self, node: str, *, is_stale: bool) -> None:
        if is_stale:
            self._stale_since_us.setdefault(node, self.now_us)
        elif node in self._stale_since_us:
            self._stale_us[node] += self.now_us - self._stale_since_us.pop(node)
