"""The result of a log: a cluster, its comparison cluster, if any, and the pace. It needs no store and no real clock."""

from collections.abc import Callable, Iterator, Sequence

import msgspec
from msgspec import Struct

from engine import Scenario, Simulation
from engine.changes import Change
from engine.commands import Configure
from engine.outcomes import Refused
from engine.snapshot import fork, without
from engine.units import Us
from webapp.rooms.clock import Pace
from webapp.rooms.commands import Compare, PaceCommand, Pause, RoomCommand, RunClock, Step
from webapp.rooms.comparison import SLICE, Comparison, Route, Watched, route
from webapp.rooms.scenarios import scenario_of, with_settings
from webapp.store.log_store import Entry, RoomRow

# A log of this length replays in a few seconds. No one clicks this often in one room.
LOG_MAX = 20_000

# Limit for the cost of a log from an unknown user, or of a comparison cluster: about a second of processor time.
WORK_MAX = 300_000

CATCH_UPS = 3

_decoder: msgspec.json.Decoder[RoomCommand] = msgspec.json.Decoder(RoomCommand)


class Stopped(Struct, frozen=True):
    """Where the replay of an older version's log stopped: before the first command that is refused now.

    ``command`` is the command's type. ``code`` and ``facts`` say why it is refused.
    """

    at_us: Us
    command: str
    code: str
    facts: dict[str, str | int]


class Ready(Struct, frozen=True):
    """A command that can run now, with its log entry and the comparison cluster that it adds, if any."""

    entry: Entry
    command: RoomCommand
    twin: Comparison | None


class Run:
    """The clusters and the pace of a room.

    ``twin`` is the comparison cluster. ``work`` is the cost of all clusters so far (see Watched).
    """

    # Set if an older version's log couldn't be replayed to its end. Copies and snapshots don't include it.
    stopped: Stopped | None = None

    def __init__(self, room: RoomRow, settings: Configure | None = None) -> None:
        """Create the run of a room before its first command. ``settings`` replace those of the scenario.

        Raises:
            Refused: other_engine, unknown_scenario, or a problem with the scenario or the settings.
        """
        scenario = scenario_of(room.scenario, room.engine_version)
        self.first = Watched(Simulation(with_settings(scenario, settings) if settings else scenario, room.seed))
        self.twin: Comparison | None = None
        self.pace = Pace()
        self.work = 0
        self._past: list[tuple[Us, RoomCommand, Route | None]] = []
        self._late: Comparison | None = None

    def __getstate__(self) -> dict[str, object]:
        return without(self, "stopped")

    def fork(self) -> "Run":
        """Return an independent copy that continues from here. That's much cheaper than another replay of the log."""
        return fork(self)

    @property
    def scenario(self) -> Scenario:
        return self.first.simulation.scenario

    @property
    def clusters(self) -> tuple[Watched, ...]:
        return (self.first, self.twin) if self.twin else (self.first,)

    @property
    def seq(self) -> int:
        """The number of log entries that have been played."""
        return len(self._past)

    @property
    def now_us(self) -> Us:
        return self.first.simulation.now_us

    @property
    def changes(self) -> int:
        """The number of changes so far in both clusters."""
        return sum(cluster.changes for cluster in self.clusters)

    @property
    def next_event_us(self) -> Us | None:
        """The time of the next event in either cluster, or None."""
        due = [cluster.simulation.next_event_us for cluster in self.clusters]
        return min((at_us for at_us in due if at_us is not None), default=None)

    def digest(self) -> str:
        """Return the digest of the first cluster."""
        return self.first.simulation.digest()

    def drain(self) -> tuple[list[Change], list[Change] | None]:
        """Return the changes of each cluster since the last call. For a new comparison cluster, that's its history."""
        return self.first.drain(), self.twin.drain() if self.twin else None

    def present(self) -> tuple[list[Change], list[Change] | None]:
        """Return the latest version of every existing entity in each cluster."""
        return self.first.present(), self.twin.present() if self.twin else None

    # Live commands

    def ready(self, actor: str, command: RoomCommand, twin: Comparison | None = None) -> Ready:
        """Check that a command can run next. Raises Refused.

        ``twin`` is the comparison cluster that ``beside`` has already created for it.
        """
        at_us = self.now_us
        if isinstance(command, Step):
            next_us = self.next_event_us
            if next_us is None:
                raise Refused("nothing_scheduled")
            at_us = next_us
        elif isinstance(command, PaceCommand | Compare):
            self._check(command)
        else:
            self.first.simulation.check(command)
        if self.seq >= LOG_MAX:
            raise Refused("log_full", max=LOG_MAX)
        twin = twin or beside(self, command, lambda: None)
        if twin is not None:
            # The room may have advanced a little since this cluster was created.
            for _ in self.catch_up(twin):
                pass
        return Ready(Entry(self.seq + 1, at_us, actor, msgspec.json.encode(command).decode()), command, twin)

    def carry_out(self, ready: Ready) -> None:
        """Run a command. A step may stop in the middle of its moment. To complete it, call ``advance``."""
        spent = 0
        for cost in self.advance(ready.entry.at_us):
            spent += cost
            if spent >= SLICE and isinstance(ready.command, Step) and self.now_us == ready.entry.at_us:
                break
        self._do(ready.entry.at_us, ready.command, ready.twin)

    def apply(self, actor: str, command: RoomCommand, twin: Comparison | None = None) -> Entry:
        """Check and run a command that needn't be stored first, and return its log entry. Raises Refused."""
        ready = self.ready(actor, command, twin)
        self.carry_out(ready)
        return ready.entry

    def pause(self, actor: str) -> list[Entry]:
        """Pause the clock if it's running, and return the new log entries."""
        return [self.apply(actor, Pause())] if self.pace.running else []

    # Time

    def advance(self, until_us: Us, *, in_step: bool = True) -> Iterator[int]:
        """Advance to a time, in slices. Yield the cost of each.

        You may stop between slices, even in the middle of a moment, when no command is allowed. Another call continues
        from there.

        Args:
            in_step: Never let one cluster get more than a moment ahead of the other. That's slower.
        """
        clusters = self.clusters
        if in_step and self.twin is not None:
            until_us = max(until_us, *(cluster.simulation.now_us for cluster in clusters))
            while (next_us := self.next_event_us) is not None and next_us <= until_us:
                # One of them may have stopped in the middle of a moment.
                at_us = max(next_us, *(cluster.simulation.now_us for cluster in clusters))
                for cluster in clusters:
                    yield from self._advance(cluster, at_us)
        for cluster in clusters:
            yield from self._advance(cluster, until_us)

    def _advance(self, cluster: Watched, until_us: Us) -> Iterator[int]:
        for cost in cluster.advance(until_us):
            self.work += cost
            yield cost

    # Commands from a log

    def play(self, entry: Entry, *, present_only: bool = False) -> Iterator[int]:
        """Run a log entry at its time, in slices.

        With ``present_only``, no one needs the changes, so a comparison cluster waits until ``settle`` adds it.

        Raises:
            Refused: The command can't run.
            msgspec.ValidationError: There is no such command.
        """
        command = _decoder.decode(entry.command)
        yield from self.advance(entry.at_us, in_step=False)
        twin = None
        if isinstance(command, PaceCommand | Compare):
            self._check(command)
        if isinstance(command, Compare):
            # This may raise an error, so do it before anything changes.
            twin = self.new_twin(command.settings) if command.settings is not None else None
            self._late = None
            if twin is not None and present_only:
                twin, self._late = None, twin
            elif twin is not None:
                yield from self.catch_up(twin)
        self._do(entry.at_us, command, twin)

    def settle(self) -> Iterator[int]:
        """Add the comparison cluster that ``play`` has postponed."""
        if self._late is not None:
            yield from self.catch_up(self._late)
            self.twin, self._late = self._late, None

    def new_twin(self, settings: Configure) -> Comparison:
        """Create a comparison cluster before its first command. Raises Refused."""
        first = self.first.simulation
        return Comparison(first.scenario, first.seed, settings)

    def catch_up(self, twin: Comparison) -> Iterator[int]:
        """Advance a comparison cluster to the time of the first one. If that has moved on since, call this again."""
        while twin.seq < self.seq:
            at_us, command, about = self._past[twin.seq]
            yield from self._advance(twin, at_us)
            if not isinstance(command, PaceCommand | Compare):
                twin.do(command, about)
            twin.seq += 1
            yield 0
        yield from self._advance(twin, self.now_us)

    def _check(self, command: PaceCommand | Compare) -> None:
        match command:
            case RunClock() if self.pace.running:
                raise Refused("already_running")
            case Pause() if not self.pace.running:
                raise Refused("already_paused")
            case Compare(None) if self.twin is None and self._late is None:
                raise Refused("nothing_compared")

    def _do(self, at_us: Us, command: RoomCommand, twin: Comparison | None) -> None:
        about = route(self.first.simulation, command)
        if isinstance(command, PaceCommand):
            self.pace = self.pace.after(command)
        elif isinstance(command, Compare):
            self.twin = twin
        else:
            self.first.simulation.apply(command)
            if self.twin is not None:
                self.twin.do(command, about)
        self._past.append((at_us, command, about))


def beside(run: Run, command: RoomCommand | None, yield_control: Callable[[], None]) -> Comparison | None:
    """Create the comparison cluster that a command asks for, and advance it to the run's current time.

    Args:
        yield_control: Called repeatedly, so that other tasks can run.

    Raises:
        Refused: The settings are invalid, or the cluster costs too much (too_long).
    """
    if not isinstance(command, Compare) or command.settings is None:
        return None
    twin = run.new_twin(command.settings)
    # The room continues in the meantime, but each time there's less left to do.
    for _ in range(CATCH_UPS):
        for _ in run.catch_up(twin):
            if twin.work > WORK_MAX:
                raise Refused("too_long", max=WORK_MAX)
            yield_control()
    return twin


def comparison(entries: Sequence[Entry]) -> Compare | None:
    """Return the comparison at the end of a log, or None."""
    for entry in reversed(entries):
        command = _decoder.decode(entry.command)
        if isinstance(command, Compare):
            return command if command.settings is not None else None
    return None
