"""The engine's main class: a cluster in virtual time. Its scenario, seed, and commands determine everything."""

from typing import TYPE_CHECKING

import msgspec

from engine.cluster.actor import Wake
from engine.cluster.cluster import Cluster
from engine.cluster.connections import ClientConnections
from engine.cluster.inspection import inspect, walk_ring
from engine.cluster.placement import Placement
from engine.cluster.preconditions import check
from engine.cluster.traffic import TrafficDue, TrafficGenerator
from engine.cluster.workload import ArrivalDue
from engine.kernel.copying import fork
from engine.kernel.journal import Journal
from engine.kernel.network import Envelope
from engine.kernel.reachability import reachable
from engine.kernel.rng import Streams
from engine.kernel.schedule import SCRIPT, Schedule
from engine.model.changes import Change, ClusterState, LineState, State
from engine.model.commands import COMMANDS, Command, EnterLine, Traffic
from engine.model.inspection import Inspection, RingWalk
from engine.model.outcomes import Refused, validated
from engine.model.scenario import Scenario, Scripted
from engine.model.settings import NODES_MAX
from engine.model.traffic import TrafficState
from engine.model.units import Us
from engine.model.values import Record
from engine.protocols import OWN_DEFAULTS  # This import also registers the built-in protocols.

if TYPE_CHECKING:
    from engine.console import Console

# Increase this whenever the same log would produce a different run. Rooms store the version that made them.
ENGINE_VERSION = 10

SEED_MAX = 2**53 - 1


class Simulation:
    """A simulated cluster. Virtual time advances only through calls such as ``run_until``, never with the wall clock.

    A call that raises Refused changes nothing.
    """

    def __init__(self, scenario: Scenario, seed: int, *, has_details: bool = True) -> None:
        """Create a cluster. Raises Refused if the scenario or seed is invalid, or if the settings conflict.

        Args:
            has_details: Without details, the same run is faster. But it has no digest, and its changes may lack
                the messages, the replicas, the rankings, and the notes and answers of operations.
        """
        _check_form(scenario, Scenario)
        if type(seed) is not int or not 0 <= seed <= SEED_MAX:
            raise Refused("out_of_range", "seed", min=0, max=SEED_MAX, value=str(seed)[:40])
        nodes = {f"n{number + 1}" for number in range(NODES_MAX)}
        for place, client in enumerate(scenario.clients):
            if client in scenario.clients[:place] or client in nodes:
                raise Refused("named_twice", "clients", actor=client)
        self.scenario = scenario
        self.seed = seed
        self._schedule = Schedule()
        self._streams = Streams(seed)
        self._journal = Journal(OWN_DEFAULTS, has_details=has_details)
        self._cluster = Cluster(scenario, self._schedule, self._streams, self._journal)
        self._traffic = TrafficGenerator(self._cluster, self._schedule, self._journal)
        self._console: Console | None = None
        if scenario.has_console:
            from engine import console  # Other runs don't have to load it.

            self._console = console.Console(scenario, self._cluster, self._schedule, self._journal)
        for scripted in scenario.script:
            self._schedule.push(scripted.at_us, SCRIPT, scripted)

    # Time

    @property
    def has_messages_in_flight(self) -> bool:
        """Whether any message is on its way. Held ones don't count."""
        return bool(self._cluster.network.in_flight)

    @property
    def now_us(self) -> Us:
        """The virtual time, in microseconds since the start."""
        return self._schedule.now_us

    @property
    def next_event_us(self) -> Us | None:
        """The time of the next event, or None if nothing happens until the next command."""
        schedule = self._schedule
        while (event := schedule.peek()) is not None:
            if self._traffic.expects(event) if type(event) is TrafficDue else self._cluster.is_expected(event):
                break
            schedule.discard()  # It's void, like a timer from before a crash.
        return schedule.next_us()

    def run_until(self, at_us: Us) -> None:
        """Run all events that are due by ``at_us``, and advance the clock to it.

        Raises:
            Refused: The time has passed ("time_runs_forward") or isn't an integer ("invalid").
        """
        schedule = self._schedule
        _check_time(at_us, schedule.now_us)
        pop = schedule.pop_until
        dispatch = self._dispatch
        while (event := pop(at_us)) is not None:
            dispatch(event)
        schedule.now_us = at_us

    def run_slice(self, at_us: Us, work_max: int) -> bool:
        """Run the events that are due by ``at_us``, but only up to a limit.

        This may stop in the middle of a moment, when no command is allowed. So before ``apply``, call it until
        ``moment_is_over``.

        Args:
            at_us: The new time.
            work_max: Stop after this many events, or when this many changes are waiting to be taken.

        Returns:
            True if all events have run and the clock is at ``at_us``.

        Raises:
            Refused: As in ``run_until``.
        """
        schedule = self._schedule
        _check_time(at_us, schedule.now_us)
        lines = self._journal.lines
        for _ in range(work_max):
            if (event := schedule.pop_until(at_us)) is None:
                schedule.now_us = at_us
                return True
            self._dispatch(event)
            if len(lines) >= work_max:
                break
        return False

    @property
    def moment_is_over(self) -> bool:
        """Whether all events that are due by now have run."""
        next_us = self._schedule.next_us()
        return next_us is None or next_us > self._schedule.now_us

    def step(self) -> bool:
        """Advance to the next moment with an event. Return False if there is none."""
        next_us = self.next_event_us
        if next_us is None:
            return False
        self.run_until(next_us)
        return True

    def _dispatch(self, event: object) -> None:
        """Run one event: a message, a timer, or a step of the script, a workload, the traffic, or the console."""
        cluster = self._cluster
        if type(event) is Envelope:
            cluster.deliver(event)
        elif isinstance(event, Wake):
            actor = cluster.actors.get(event.owner)
            if actor is not None and actor.expects(event):
                actor.wake(event)
        elif isinstance(event, Scripted):
            self._attempt(event.command)
        elif isinstance(event, ArrivalDue) and cluster.is_expected(event):
            cluster.arrive()
        elif type(event) is TrafficDue:
            self._traffic.wake(event)
        elif self._console and event is self._console:
            self._console.wake()
        if cluster.is_changing or cluster.network.loopback or self._journal.keys_to_compare:
            cluster.settle()
        if self._traffic.awaited:
            self._traffic.follow()

    def _attempt(self, command: Command) -> None:
        """Run a command of the scenario's script, unless it's refused."""
        try:
            self._check_possible(command)
        except Refused:
            return
        self._execute(command)

    # Commands

    def check(self, command: Command) -> None:
        """Raise Refused if ``apply`` would. Change nothing."""
        if not isinstance(command, COMMANDS):
            raise Refused("invalid", reason=f"Expected a command, got `{type(command).__name__}`")
        _check_form(command, type(command))
        self._check_possible(command)

    def _check_possible(self, command: Command) -> None:
        if not isinstance(command, EnterLine | Traffic):
            check(command, self._cluster)
        elif isinstance(command, EnterLine) and self._console:
            self._console.check()
        elif isinstance(command, Traffic) and not self._console:
            self._traffic.check(command)
        else:
            raise Refused("unsupported", strategy=self._cluster.settings.strategy)

    def apply(self, command: Command) -> None:
        """Run a command now, without advancing the clock. So an operation only starts.

        Raises:
            Refused: A field has the wrong type or range ("invalid"), or the command isn't possible now. Each command's
                docstring lists the codes for that. Nothing has changed.
        """
        self.check(command)
        self._execute(command)

    def enter(self, text: str) -> LineState:
        """Enter a line in the console, run until it's finished, and return it. Raises Refused like ``apply``."""
        self.apply(EnterLine(text))
        self.finish_lines()
        assert self._console
        return self._console.line

    def finish_lines(self) -> None:
        """Run until the console has finished all its lines. Without a console, do nothing."""
        while self._console and self._console.is_busy and self.step():
            pass

    def _execute(self, command: Command) -> None:
        if self._console:
            if isinstance(command, EnterLine):
                self._console.enter(command.text)
                return
            self._console.notice(command)
        if isinstance(command, Traffic):
            self._traffic.do(command)
            return
        self._cluster.do(command)
        self._traffic.notice(command)
        self._cluster.settle()
        if self._traffic.awaited:
            self._traffic.follow()

    @property
    def settings(self) -> ClusterState:
        return self._cluster.settings

    @property
    def traffic(self) -> TrafficState | None:
        """The traffic, while it's on."""
        return self._traffic.state

    @property
    def is_traffic_faithful(self) -> bool:
        """False if the traffic is from an old log, so that it gossips with any strategy."""
        return self._traffic.is_faithful

    @property
    def last_operation(self) -> str:
        """The ID of the operation that began last."""
        return f"op{self._cluster.operations}"

    @property
    def operation_count(self) -> int:
        """How many operations have begun."""
        return self._cluster.operations

    # State and changes

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call, in order."""
        return self._journal.drain()

    def snapshot(self) -> list[Change]:
        """Return the latest version of every existing entity, for a viewer who joins now."""
        return self._journal.world.entities()

    def get(self, kind: str, entity: str) -> State | None:
        """Return the current state of an entity, as in ``get("node", "n1")``, or None if it doesn't exist."""
        return self._journal.world.get(kind, entity)

    def has_operation(self, operation: str) -> bool:
        """Return True if an operation is among the latest ones, which a snapshot has."""
        return self._journal.world.has_operation(operation)

    def replicas_of(self, key: str) -> tuple[str, ...]:
        """Return the nodes that answer reads of a key: its replicas."""
        return self._cluster.topology.placements[0].replicas(key)

    def records_of(self, key: str) -> list[Record]:
        """Return what the disks of all nodes have for a key, with the contexts that changes leave out."""
        return [record for node in self._cluster.nodes.values() for record in node.storage.records.get(key, ())]

    def inspect(self, node: str) -> Inspection:
        """Inspect a node. Raises Refused("unknown_node")."""
        return inspect(self._cluster, node, self.now_us)

    def walk_ring(self, key: str) -> RingWalk:
        """Return where a key is on the hash ring, and which nodes follow it."""
        return walk_ring(self._cluster, key, self.now_us)

    def counts(self) -> dict[str, int]:
        """Return how many it has of each thing that takes memory."""
        return {
            "actors": len(self._cluster.nodes) + len(self._cluster.clients),
            "entities": self._journal.world.count,
            "events": self._schedule.count,
            "handlers": sum(actor.handler_count for actor in self._cluster.actors.values()),
            "operations": self._cluster.operations,
            "streams": self._streams.count,
        }

    def tidy(self) -> None:
        """Free some memory, at the price of slower snapshots. That changes nothing in the run."""
        self._cluster.tidy()
        self._streams.tidy()
        self._journal.world.pack()

    @property
    def pending_since_us(self) -> Us:
        """When the oldest operation in progress began, or else the current time."""
        return min((operation.invoked_us for operation in self._journal.world.pending()), default=self.now_us)

    def parts(self) -> list[object]:
        """Return every object from which a later change can get an operation's ID or a version. Don't change them.

        That's whatever is on a disk, in a process, in a message, or in a timer, with any protocol.
        """
        cluster = self._cluster
        revivable = cluster.protocol.revivable(cluster.undelivered())
        skipped = (Journal, Streams, Scenario, Placement, ClientConnections, *cluster.protocol.archived)
        return [*reachable((self, revivable), skipped)]

    def digest(self) -> str:
        """Return a digest of the whole run so far, in 32 hex digits. The same log gives the same digest anywhere."""
        return self._journal.digest()

    def fork(self) -> Simulation:
        """Return an independent copy that continues from here."""
        return fork(self)

    def reroll(self, streams: Streams) -> None:
        """Continue with other random numbers, also for the messages in flight and the random timers that are set.

        This is for copies that try other luck. No log can repeat the run, and messages still show their old times.
        """
        self._streams = streams
        self._cluster.attach(self._schedule, streams, self._journal)
        self._cluster.network.break_ties()
        self._schedule.reschedule(self._rerolled_us)

    def _rerolled_us(self, at_us: Us, event: object) -> Us:
        if isinstance(event, Envelope):
            return self._cluster.network.redrawn_us(event)
        if isinstance(event, Wake) and event.window_us:
            times_left = range(max(event.window_us.start, self.now_us), event.window_us.stop)
            return times_left[self._streams.below(len(times_left), ("timer", event.owner))]
        return at_us

    def __setstate__(self, state: dict[str, object]) -> None:
        self.__dict__.update(state)
        self._cluster.attach(self._schedule, self._streams, self._journal)


def _check_time(at_us: Us, now_us: Us) -> None:
    if type(at_us) is not int:
        raise Refused("invalid", "at_us", reason="Expected `int`")
    if at_us < now_us:
        raise Refused("time_runs_forward", "at_us", now_us=now_us)


def _check_form(value: object, kind: type) -> None:
    """Raise Refused("invalid") if a value from Python code doesn't match its type or contains invalid Unicode."""
    fields = msgspec.to_builtins(value)
    validated(fields, kind)
    if not _is_unicode(fields):
        field = next(field for field, part in fields.items() if not _is_unicode(part))
        raise Refused("invalid", field, reason="Expected valid Unicode")


def _is_unicode(value: object) -> bool:
    try:
        msgspec.json.encode(value)
    except UnicodeEncodeError:
        return False
    return True
