"""The result of a log: a cluster, its comparison cluster, if any, and the pace. It needs no store and no real clock.

A *comparison cluster* gets the same commands as the first one, but has other settings. A *moment* is everything that
happens at one virtual time. Long work is done in *slices*: a generator yields the cost of each, so that its caller can
let other tasks run. A *stop* is a list of goals. Once they're all met, the clock pauses.
"""

import logging
import math
import sys
import textwrap
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress

import msgspec
from msgspec import structs

from engine import Scenario, Scripted, Simulation
from engine.checks.history import Note, clipped
from engine.checks.monitored import SLICE, MonitoredCluster
from engine.cluster.protocol import protocol_of
from engine.model.changes import Change, MessageState, NoteState
from engine.model.commands import (
    AddNode,
    Command,
    Compact,
    Configure,
    Gossip,
    OperationCommand,
    Promote,
    Repair,
    SkipTime,
    Traffic,
    as_new,
    combined,
)
from engine.model.outcomes import ProtocolError, Refused
from engine.model.settings import named
from engine.model.traffic import FAST_SPEEDUP, SHARED_BEAT_US, TrafficState, TrafficStopState, beat_for, far_speedup
from engine.model.units import HOUR, SECOND, Us
from webapp.i18n.text_validation import mark_hidden
from webapp.runs.commands import (
    COMMAND_DECODER,
    SPEED_DEFAULT,
    SPEED_MAX,
    SPEED_MIN,
    Compare,
    Pace,
    PaceCommand,
    Pause,
    RoomCommand,
    RunClock,
    SetSpeed,
    SetStops,
    Step,
    Stop,
)
from webapp.runs.footprint import MeasuredCluster
from webapp.runs.scenarios import LogSetup, is_from_other_engine, setup_of, with_settings
from webapp.server.jobs.plugins import SOURCES, where
from webapp.store.log_store import Entry, RoomRow

# The clock doesn't run or step toward an event that is further away, such as a purge in ten days. It takes SkipTime.
HORIZON_US = HOUR // 6

# A log of this length replays in a few seconds. No one clicks this often in one room.
LOG_MAX = 20_000

# Limit for the keys that a room's commands name. A keyframe has every node's record of each, and is sent in one piece.
KEYS_MAX = 300

# Limit for the virtual nodes on the ring. Each change of replicas needs time and memory for every one of them.
VNODES_MAX = 2_048

# Limit for the cost of a log from an unknown user, or of a comparison cluster: about a second of processor time.
WORK_MAX = 300_000

# How often a new comparison cluster catches up while the room continues, before its command waits for the rest.
CATCH_UPS = 3

# The characters for the names in a note, which can come from any link.
NAMES_MAX = 100

# At a stop, the clock runs on until a message has come this far. At their sender, messages would cover each other.
SPREAD = 0.4

# At the usual speed, a beat of the traffic lasts this many seconds.
BEAT_S = 5

# One side of a comparison may be able to run these while the other can't, such as a promotion if only one has a leader.
# The clusters still have the same nodes and operations afterward.
_ONE_SIDED = Promote | Gossip | Repair | Compact | SkipTime

# A message's type, source, target, and operation. Its ID can mean another message in a comparison cluster.
Route = tuple[str, str, str, str | None]

_log = logging.getLogger(__name__)

# Measured, and rounded up.
_BYTES_PER_CLUSTER = 20_000
_BYTES_PER_SCENARIO_CHARACTER = 10
# What a command takes besides its own object: its texts, its time, and its place in the list.
_BYTES_PER_COMMAND = 220


def route(simulation: Simulation, command: object) -> Route | None:
    """Return the route of the message that a command names, or None if there is none."""
    message = simulation.get("message", getattr(command, "message", ""))
    if not isinstance(message, MessageState):
        return None
    return message.type, message.source, message.target, message.operation


@contextmanager
def _refusing(*expected: type[Exception]) -> Iterator[None]:
    """Log an unexpected error, and raise Refused("protocol_failed"). Only a ProtocolError shows its message."""
    try:
        yield
    except (MemoryError, *expected):
        raise
    except (Exception, SystemExit) as error:
        _log.exception("a protocol failed")
        cause = str(error) if isinstance(error, ProtocolError) else type(error).__name__
        if location := where(error):
            cause += f" ({location})"
        raise Refused("protocol_failed", error=cause) from None


class GuardedSimulation(Simulation):
    """A simulation that an error in a protocol stops forever, with a note.

    That's part of the run, so a replay stops at the same event, and you can still step back, branch, and share it.
    """

    _failure: dict[str, str | int] | None = None

    @property
    def next_event_us(self) -> Us | None:
        # If ``expects`` fails here, it fails again when its timer is due.
        with suppress(Exception):
            return super().next_event_us
        return self._schedule.next_us()

    def raise_if_failed(self) -> None:
        """Raise Refused("protocol_failed") if an error has stopped the simulation."""
        if self._failure:
            raise Refused("protocol_failed", None, **self._failure)

    def check(self, command: Command) -> None:
        self.raise_if_failed()
        with _refusing(Refused):
            super().check(command)

    def _dispatch(self, event: object) -> None:
        self._guard(super()._dispatch, event)

    def _execute(self, command: Command) -> None:
        self._guard(super()._execute, command)

    def _guard[T](self, step: Callable[[T], None], subject: T) -> None:
        """Run a step. If it fails, replace what it has shown with a note, and drop everything that's scheduled."""
        lines = self._journal.lines
        length_before = len(lines)
        try:
            with _refusing():
                step(subject)
                # The journal would only fail later, on a value that JSON doesn't have.
                for _, entity, content in lines[length_before:]:
                    msgspec.json.encode(content if isinstance(entity, str) else entity.state(content))  # type: ignore[arg-type]
        except Refused as failed:
            self._failure = failed.facts
            del lines[length_before:]
            self._journal.show(self.now_us, "", NoteState("protocol_failed", failed.facts))
            while self._schedule.peek() is not None:
                self._schedule.discard()


def _simulation(scenario: Scenario, seed: int) -> Simulation:
    """Create a simulation. It's only guarded if the operator has loaded protocols, because that takes time."""
    if not SOURCES:
        return Simulation(scenario, seed)
    with _refusing(Refused):
        return GuardedSimulation(scenario, seed)


class Comparison(MeasuredCluster):
    """A comparison cluster. While it catches up, ``seq`` is the number of log entries that it has played."""

    def __init__(self, first: Simulation, settings: Configure) -> None:
        """Create the cluster before its first command. Raises Refused if the settings conflict or are empty."""
        if not named(settings):
            raise Refused("nothing_to_change", "settings")
        self._fixed: dict[str, None] = dict.fromkeys(named(settings))
        script = tuple(Scripted(step.at_us, self._without_fixed(step.command)) for step in first.scenario.script)
        scenario = structs.replace(with_settings(first.scenario, settings), script=script)
        try:
            super().__init__(_simulation(scenario, first.seed))
        except Refused as refused:
            field = f"settings.{refused.field}" if refused.field else "settings"
            raise Refused(refused.code, field, **refused.facts) from None
        self.seq = 0

    def _without_fixed(self, command: Command) -> Command:
        """Return a command without its changes to the settings that are being compared."""
        return combined(command, self._fixed) if isinstance(command, Configure) else command

    def follow(self, command: Command, message_route: Route | None) -> None:
        """Run a command of the first cluster. Skip it if this cluster refuses it.

        ``message_route`` is the route of the message that the command names. If that message has another route
        here, it's a different one, so skip the command, too.
        """
        if message_route != route(self.simulation, command):
            return
        with suppress(Refused):
            self.simulation.apply(self._without_fixed(command))


class Run:
    """The clusters and the pace of a room.

    ``comparison`` is the comparison cluster. ``work`` is the cost of all clusters so far (see MonitoredCluster).
    If the log is from another engine, ``notes`` say what that means, and ``cutoff_us`` is as in its ``LogSetup``.
    ``stops`` are those that the clock still has to make (see SetStops).
    """

    def __init__(self, room: RoomRow, settings: Configure | None = None, scenario: Scenario | None = None) -> None:
        """Create the run of a room before its first command. ``settings`` replace those of the scenario.

        A ``scenario`` replaces the room's. It's trusted, so it may be beyond the limits of a room.

        Raises:
            Refused: unknown_scenario, or a problem with the scenario or the settings.
        """
        setup = LogSetup(scenario) if scenario else setup_of(room)
        self.cutoff_us = setup.cutoff_us
        self.notes = [Note("other_engine")] if is_from_other_engine(room) else []
        if setup.left_out:
            names = textwrap.shorten(", ".join(map(clipped, setup.left_out)), NAMES_MAX, placeholder=" …")
            self.notes.append(Note("left_out", {"names": mark_hidden(names)}))
        scenario = with_settings(setup.scenario, settings or Configure())
        self.first = MeasuredCluster(_simulation(scenario, room.seed))
        self.comparison: Comparison | None = None
        self._usual_speed = SPEED_DEFAULT * far_speedup(scenario.settings.far_us or 0)
        self._chosen_pace = Pace(speed=self._usual_speed)
        # A speed that someone has set during the current fast-forward, and that ends with it.
        self._fast_speed: float | None = None
        self.stops: tuple[Stop, ...] = ()
        self.work = 0
        self.has_had_traffic = False
        self._scenario_bytes = _BYTES_PER_CLUSTER + _BYTES_PER_SCENARIO_CHARACTER * len(room.scenario)
        # Each command so far with its time, so that a new comparison cluster can catch up.
        self._past: list[tuple[Us, RoomCommand, Route | None]] = []
        self._past_bytes = 0
        script = (step.command for step in scenario.script)
        self._keys = {command.key for command in script if isinstance(command, OperationCommand)}
        self._postponed: Comparison | None = None

    @property
    def scenario(self) -> Scenario:
        return self.first.simulation.scenario

    @property
    def traffic(self) -> TrafficState | None:
        """The traffic of the first cluster, while it's on."""
        return self.first.simulation.traffic

    @property
    def pace(self) -> Pace:
        if self.traffic is None:
            return self._chosen_pace
        if self.is_fast_forwarding and self._fast_speed:
            return structs.replace(self._chosen_pace, speed=self._fast_speed)
        return _times(self._chosen_pace, self._speedup)

    @property
    def _speedup(self) -> float:
        """How many times as fast as chosen the clock runs, because of the traffic."""
        traffic = self.traffic
        if traffic is None:
            return 1
        speed = traffic.beat_us / SECOND / BEAT_S * (FAST_SPEEDUP if traffic.pace == "fast" else 1)
        return speed / self._usual_speed

    @property
    def _shared_beat_us(self) -> Us | None:
        """The beat that's long enough for both clusters, if there are two."""
        if self.comparison is None:
            return None
        return max(beat_for(cluster.simulation.settings, SHARED_BEAT_US) for cluster in self.clusters)

    @property
    def traffic_correction(self) -> Traffic | None:
        """The command that makes the traffic fit the comparison, or None if it does."""
        if self._has_only_one_had_its_beats:
            return Traffic("off", reason="beats")
        if self.traffic is None or self.traffic.shared_beat_us == self._shared_beat_us:
            return None
        # This also ends a fast-forward, whose length was planned for the other beat.
        return Traffic("steady", shared_beat_us=self._shared_beat_us)

    @property
    def traffic_renewal(self) -> Traffic | None:
        """The command that ends an old log's false gossip once someone continues its run, or None if there's none."""
        if self.traffic is None or self.first.simulation.is_traffic_faithful:
            return None
        if all(protocol_of(cluster.simulation.settings).gossips_data for cluster in self.clusters):
            return None
        return Traffic(self.traffic.pace, shared_beat_us=self._shared_beat_us, faithful=True)

    @property
    def _has_only_one_had_its_beats(self) -> bool:
        """Whether the faster of two clusters has reached the limit of beats, while the other still runs."""
        stopped = [cluster.simulation for cluster in self.clusters if cluster.simulation.traffic is None]
        if self.comparison is None or len(stopped) != 1:
            return False
        return stopped[0].get("traffic_stop", "traffic") == TrafficStopState("beats")

    def as_requested(self, command: RoomCommand) -> RoomCommand:
        """Return the command that a viewer's request stands for. Only the room decides on a reason or a shared beat."""
        if not isinstance(command, Traffic):
            return command
        shared_beat_us = None if command.pace == "off" else self._shared_beat_us
        return structs.replace(command, reason=None, shared_beat_us=shared_beat_us)

    def pause_unlogged(self) -> None:
        """Pause the clock of a log that can't get another entry."""
        self._chosen_pace = self._chosen_pace.after(Pause())

    @property
    def memory_bytes(self) -> int:
        """An estimate of its memory."""
        clusters_bytes = sum(self._scenario_bytes + cluster.memory_bytes for cluster in self.clusters)
        return clusters_bytes + self._past_bytes

    def raise_if_protocol_failed(self) -> None:
        """Raise Refused("protocol_failed") if an error in a protocol has stopped the first cluster."""
        if isinstance(self.first.simulation, GuardedSimulation):
            self.first.simulation.raise_if_failed()

    @property
    def clusters(self) -> tuple[MeasuredCluster, ...]:
        return (self.first, self.comparison) if self.comparison else (self.first,)

    @property
    def seq(self) -> int:
        """The number of log entries that have been played."""
        return len(self._past)

    @property
    def now_us(self) -> Us:
        return self.first.simulation.now_us

    @property
    def next_event_us(self) -> Us | None:
        """The time of the next event in either cluster, or None if there is none within the horizon."""
        due = [cluster.simulation.next_event_us for cluster in self.clusters]
        return min((at_us for at_us in due if at_us is not None and at_us < self.now_us + HORIZON_US), default=None)

    def digest(self) -> str:
        """Return the digest of the first cluster."""
        return self.first.simulation.digest()

    def drain(self) -> tuple[list[Change], list[Change] | None]:
        """Return the changes of each cluster since the last call. For a new comparison cluster, that's its history."""
        return self.first.drain(), self.comparison.drain() if self.comparison else None

    def present(self) -> tuple[list[Change], list[Change] | None]:
        """Return the latest version of every existing entity in each cluster."""
        return self.first.present(), self.comparison.present() if self.comparison else None

    # Live commands

    def apply(
        self,
        actor: str,
        command: RoomCommand,
        comparison: Comparison | None = None,
        store: Callable[[Entry], None] = lambda _entry: None,
    ) -> Entry:
        """Check a command, run it, and return its log entry.

        A step may stop in the middle of its moment. To complete it, call ``advance``.

        Args:
            comparison: The comparison cluster that ``comparison_for`` has already created for the command.
            store: Gets the entry before the command runs. If it raises an error, the command doesn't run.

        Raises:
            Refused: log_full, protocol_failed, one of the codes in the command's docstring, or like ``check_size``.
        """
        command = as_new(command)
        at_us = self.next_event_us if isinstance(command, Step) else self.now_us
        if at_us is None:
            raise Refused("nothing_scheduled")
        self._check(command)
        if not isinstance(command, PaceCommand | Compare):
            self._check_in_cluster(command)
        self.check_growth(command)
        if self.seq >= LOG_MAX:
            raise Refused("log_full", max=LOG_MAX)
        comparison = comparison or comparison_for(self, command, lambda: None)
        if comparison is not None:
            # The room may have advanced a little since this cluster was created.
            for _ in self.catch_up(comparison):
                pass
        entry = Entry(self.seq + 1, at_us, actor, msgspec.json.encode(command).decode())
        store(entry)
        spent = 0
        for cost in self.advance(at_us):
            spent += cost
            if spent >= SLICE and isinstance(command, Step) and self.now_us == at_us:
                break
        self._execute(at_us, command, comparison)
        return entry

    def _check_in_cluster(self, command: Command) -> None:
        """Raise Refused if the first cluster can't run a command, unless it's only meant for the comparison cluster."""
        if self.comparison and self._passes_over_first(command):
            try:
                self.comparison.simulation.check(command)
                return
            except Refused as refused:
                # Give the reason of the cluster that has such a command at all.
                if refused.code not in ("no_leader_here", "unsupported"):
                    raise
        self.first.simulation.check(command)

    def _passes_over_first(self, command: Command) -> bool:
        """Return True if a command is left to the comparison cluster, because the first one would refuse it."""
        if not isinstance(command, _ONE_SIDED) or not (self.comparison or self._postponed):
            return False
        try:
            self.first.simulation.check(command)
        except Refused:
            return True
        return False

    def check_size(self) -> None:
        """Raise Refused (too_many_keys or too_many_vnodes) if the run is too large for a room."""
        _check_keys(len(self._keys))
        for cluster in self.clusters:
            _check_ring(cluster.simulation.settings.nodes, cluster.simulation.settings.vnodes, "packed")

    def check_growth(self, command: RoomCommand) -> None:
        """Raise Refused if a command would make the run too large. A stored run that's too large can continue."""
        match command:
            case _ if isinstance(command, OperationCommand) and command.key not in self._keys:
                _check_keys(len(self._keys) + 1)
            case AddNode():
                for cluster in self.clusters:
                    _check_ring(cluster.simulation.settings.nodes + 1, cluster.simulation.settings.vnodes, "type")
            case Configure() if command.vnodes:
                _check_ring(self.first.simulation.settings.nodes, command.vnodes, "vnodes")
            case Compare(settings) if settings and settings.vnodes:
                _check_ring(self.first.simulation.settings.nodes, settings.vnodes, "settings.vnodes")

    # Time

    def advance(self, until_us: Us, *, in_step: bool = True) -> Iterator[int]:
        """Advance to a time, in slices. Yield the cost of each.

        You may stop between slices, even in the middle of a moment, when no command is allowed. Another call continues
        from there.

        Args:
            in_step: Never let one cluster get more than a moment ahead of the other. That's slower.
        """
        clusters = self.clusters
        if in_step and self.comparison is not None:
            until_us = max(until_us, *(cluster.simulation.now_us for cluster in clusters))
            while True:
                next_us = self.next_event_us
                if next_us is None or next_us > until_us:
                    break
                # One of them may have stopped in the middle of a moment.
                at_us = max(next_us, *(cluster.simulation.now_us for cluster in clusters))
                for cluster in clusters:
                    yield from self._advance(cluster, at_us)
        for cluster in clusters:
            yield from self._advance(cluster, until_us)
        if in_step:
            self.shrink()

    def skip_to(self, until_us: Us) -> None:
        """Move the clock to a time before the next event. Unlike ``advance``, that never takes long."""
        for cluster in self.clusters:
            cluster.simulation.run_until(max(until_us, cluster.simulation.now_us))

    def shrink(self, *, is_urgent: bool = False) -> None:
        """Free the memory of old operations. If it's urgent, that's worth more processor time."""
        # Operations by hand are too few to be worth it.
        if not self.has_had_traffic:
            return
        for cluster in self.clusters:
            cluster.shrink(is_urgent=is_urgent)

    def _advance(self, cluster: MonitoredCluster, until_us: Us) -> Iterator[int]:
        for cost in cluster.advance(until_us):
            self.work += cost
            yield cost

    # Stops

    @property
    def stop_us(self) -> Us | None:
        """The time at which the running clock must stop, or None if that isn't before the next event."""
        if not self.stops or not self.pace.running or not all(map(self._is_met, self.stops[0])):
            return None
        next_us = self.next_event_us
        if next_us is None:
            return self.now_us
        if next_us <= self.now_us:
            return None  # The moment isn't over yet.
        if self._has_workload:
            return self.now_us

        # Run on until the first message is clear of its sender, but stop before the next event.
        states = (change.fields for change in self.first.simulation.snapshot())
        in_flight = (state for state in states if isinstance(state, MessageState) and state.fate == "in_flight")
        spread_us = min(map(_spread_us, in_flight), default=self.now_us)
        return max(self.now_us, min(spread_us, next_us - 1))

    @property
    def is_at_stop(self) -> bool:
        return self.stop_us == self.now_us

    @property
    def _has_workload(self) -> bool:
        return self.first.simulation.get("workload", "workload") is not None

    @property
    def is_fast_forwarding(self) -> bool:
        return self.traffic is not None and self.traffic.pace == "fast"

    def _is_met(self, goal_id: str) -> bool:
        goal = self.first.goal(goal_id)
        if goal is None or goal.done_us is None:
            return False
        if self.comparison is None or not self._has_workload:
            return True
        # Wait while the comparison cluster is counting a workload's operations, or its numbers would be cut short.
        compared = self.comparison.goal(goal_id)
        is_still_counting = compared is not None and compared.done_us is None and compared.count != 0
        return not is_still_counting

    def advance_to_stop(self, until_us: Us) -> Iterator[int]:
        """Advance like ``advance``, but not beyond the next stop, or the end of a fast-forward."""
        was_fast = self.is_fast_forwarding
        # Any moment may meet a goal, or end the fast-forward, so go through them one by one.
        while self.stops or was_fast:
            if (stop_us := self.stop_us) is not None:
                until_us = min(until_us, stop_us)
            next_us = self.next_event_us
            if next_us is None or next_us > until_us:
                break
            yield from self.advance(next_us)
            if was_fast and not self.is_fast_forwarding:
                return
        yield from self.advance(until_us)

    # Commands from a log

    def play(self, entry: Entry, *, present_only: bool = False) -> Iterator[int]:
        """Run a log entry at its time, in slices.

        With ``present_only``, no one needs the changes, so a comparison cluster waits until ``settle`` adds it.

        Raises:
            Refused: The command can't run.
            msgspec.ValidationError: There is no such command.
        """
        command = COMMAND_DECODER.decode(entry.command)
        yield from self.advance(entry.at_us, in_step=False)
        self._check(command)

        comparison = None
        if isinstance(command, Compare):
            # This may raise an error, so do it before anything changes.
            requested = Comparison(self.first.simulation, command.settings) if command.settings else None
            if present_only:
                self._postponed = requested
            else:
                self._postponed = None
                comparison = requested
        if comparison is not None:
            yield from self.catch_up(comparison)
        self._execute(entry.at_us, command, comparison)

    def settle(self) -> Iterator[int]:
        """Add the comparison cluster that ``play`` has postponed, and free the memory that the replay has left."""
        if self._postponed is not None:
            yield from self.catch_up(self._postponed)
            self.comparison = self._postponed
            self._postponed = None
        self.shrink()

    def catch_up(self, comparison: Comparison) -> Iterator[int]:
        """Advance a comparison cluster to the time of the first one. If that has moved on since, call this again."""
        while comparison.seq < self.seq:
            at_us, command, message_route = self._past[comparison.seq]
            yield from self._advance(comparison, at_us)
            if not isinstance(command, PaceCommand | Compare):
                comparison.follow(command, message_route)
            comparison.seq += 1
            yield 0
        yield from self._advance(comparison, self.now_us)

    def _check(self, command: RoomCommand) -> None:
        """Raise Refused if a command to the clock or the comparison doesn't apply. The cluster checks the others."""
        match command:
            case RunClock() if self.pace.running:
                raise Refused("already_running")
            case Pause() if not self.pace.running:
                raise Refused("already_paused")
            case SetStops(stops) if not self._are_distinct_goals([goal for stop in stops for goal in stop]):
                raise Refused("invalid", "stops", reason="Expected goals of the scenario, each at most once")
            case Compare(None) if self.comparison is None and self._postponed is None:
                raise Refused("nothing_compared")

    def _are_distinct_goals(self, goal_ids: list[str]) -> bool:
        scenario_goals = {goal.id for goal in self.scenario.goals}
        has_duplicates = len(set(goal_ids)) < len(goal_ids)
        return scenario_goals.issuperset(goal_ids) and not has_duplicates

    def _execute(self, at_us: Us, command: RoomCommand, comparison: Comparison | None) -> None:
        message_route = route(self.first.simulation, command)
        if isinstance(command, SetSpeed) and self.is_fast_forwarding:
            self._fast_speed = command.speed
        elif isinstance(command, PaceCommand):
            self._chosen_pace = self._chosen_pace.after(command)
            if isinstance(command, SetSpeed) and self.traffic:
                self._chosen_pace = _times(self._chosen_pace, 1 / self._speedup)
            if isinstance(command, SetStops):
                self.stops = command.stops
        elif isinstance(command, Compare):
            self.comparison = comparison
        else:
            if not self._passes_over_first(command):
                self.first.simulation.apply(command)
            if isinstance(command, Traffic):
                self.has_had_traffic = True
                self._fast_speed = None
            if isinstance(command, OperationCommand):
                self._keys.add(command.key)
            if self.comparison is not None:
                self.comparison.follow(command, message_route)
        self._past.append((at_us, command, message_route))
        self._past_bytes += _BYTES_PER_COMMAND + sys.getsizeof(command)


def _check_keys(keys: int) -> None:
    if keys > KEYS_MAX:
        raise Refused("too_many_keys", "key", max=KEYS_MAX)


def _check_ring(nodes: int, vnodes: int, field: str) -> None:
    if nodes * vnodes > VNODES_MAX:
        raise Refused("too_many_vnodes", field, nodes=nodes, vnodes=vnodes, max=VNODES_MAX)


def _times(pace: Pace, factor: float) -> Pace:
    """Return a pace whose speed is multiplied, within its limits."""
    speed = round(pace.speed * factor, 9)
    return structs.replace(pace, speed=min(max(speed, SPEED_MIN), SPEED_MAX))


def _spread_us(message: MessageState) -> Us:
    """Return when a message will have come the share SPREAD of its way."""
    return message.sent_us + math.ceil(SPREAD * (message.due_us - message.sent_us))


def comparison_for(run: Run, command: RoomCommand, yield_control: Callable[[], None]) -> Comparison | None:
    """Create the comparison cluster that a command asks for, and advance it to the run's current time.

    Args:
        yield_control: Called repeatedly, so that other tasks can run.

    Raises:
        Refused: The settings are invalid, or the cluster is too large (too_many_vnodes) or costs too much (too_long).
    """
    if not isinstance(command, Compare) or command.settings is None:
        return None
    run.check_growth(command)
    comparison = Comparison(run.first.simulation, command.settings)
    # The room continues in the meantime, but each time there's less left to do.
    for _ in range(CATCH_UPS):
        for _ in run.catch_up(comparison):
            if comparison.work > WORK_MAX:
                raise Refused("too_long", max=WORK_MAX, purpose="comparison")
            yield_control()
    return comparison


def last_comparison(entries: Sequence[Entry]) -> Compare | None:
    """Return the comparison at the end of a log, or None."""
    # Decoding all of a long log would keep others waiting.
    commands = (COMMAND_DECODER.decode(entry.command) for entry in reversed(entries) if '"compare"' in entry.command)
    last = next((command for command in commands if isinstance(command, Compare)), Compare())
    return None if last.settings is None else last
