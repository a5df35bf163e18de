"""Comparison clusters: the same scenario, randomness, and commands, but other settings."""

from collections.abc import Iterator
from contextlib import suppress

from msgspec import structs

from engine import Scenario, Simulation
from engine.changes import Change, MessageState
from engine.checks.goal_tracker import LiveGoals
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.stale_reads import LiveStaleReads
from engine.commands import Command, Configure
from engine.outcomes import Refused
from engine.settings import named
from engine.units import Us
from webapp.rooms.scenarios import with_settings

# Limit for the events or changes in a slice of work: about a millisecond. With many patterns to match, there are fewer.
SLICE = 80
PATTERNS_PER_SLICE = 10

# This many pattern matches cost as much as one change.
LOOKS_PER_CHANGE = 4


Route = tuple[str, str, str, str | None]


def route(simulation: Simulation, command: object) -> Route | None:
    """Return the type, source, target, and operation of the message that a command names, or None if there is none."""
    message = simulation.get("message", getattr(command, "message", ""))
    if not isinstance(message, MessageState):
        return None
    return message.type, message.source, message.target, message.operation


class Watched:
    """A cluster whose changes include the verdict on its history, its stale reads, its goals, and its measures.

    ``work`` is the cost so far: the number of changes, or of events without any. ``changes`` is the number of changes.
    """

    def __init__(self, simulation: Simulation) -> None:
        self.simulation = simulation
        self.work = 0
        self.changes = 0
        self._verdict = LiveVerdict()
        self._stale_reads = LiveStaleReads()
        self._goals = LiveGoals(simulation.scenario)
        self._looked = 0
        self._news: list[Change] = []

    def __getstate__(self) -> dict[str, object]:
        """Evaluate the changes that weren't taken yet, and leave them out. They stay with the original."""
        self._gather()
        return vars(self) | {"_news": []}

    def advance(self, until_us: Us) -> Iterator[int]:
        """Advance to a time, in slices, so that other tasks can run. Yield the cost of each.

        Between two slices, the cluster may be in the middle of a moment (see ``Simulation.go_on``).
        """
        scenario = self.simulation.scenario
        patterns = len(scenario.goals) + len(scenario.measures)
        slice_max = SLICE * PATTERNS_PER_SLICE // max(PATTERNS_PER_SLICE, patterns)
        there = False
        while not there:
            there = self.simulation.go_on(until_us, slice_max)
            cost = max(1 if there else slice_max, self._gather())
            self.work += cost
            yield cost

    def _gather(self) -> int:
        """Evaluate everything that has happened since the last call. Return the cost, as a number of changes."""
        changes = self.simulation.take_changes()
        if not changes:
            return 0
        changes = self._goals.watch(self._verdict.watch(self._stale_reads.watch(changes)))
        self._news += changes
        self.changes += len(changes)
        looked, self._looked = self._looked, self._goals.comparisons // LOOKS_PER_CHANGE
        return len(changes) + self._looked - looked

    def drain(self) -> list[Change]:
        """Return the changes since the last call, in order."""
        self._gather()
        news, self._news = self._news, []
        return news

    def present(self) -> list[Change]:
        """Return the latest version of every existing entity."""
        self._gather()
        verdict = self._verdict.present()
        stale_reads = [read for read in self._stale_reads.present() if self.simulation.get("operation", read.id)]
        return [*self.simulation.snapshot(), *stale_reads, *([verdict] if verdict else []), *self._goals.present()]


class Comparison(Watched):
    """A comparison cluster. While it catches up, ``seq`` is the number of log entries that it has played."""

    def __init__(self, scenario: Scenario, seed: int, settings: Configure) -> None:
        """Create the cluster before its first command. Raises Refused if the settings conflict or are empty."""
        if not named(settings):
            raise Refused("nothing_to_change", "settings")
        self._fixed: dict[str, None] = dict.fromkeys(named(settings))
        try:
            super().__init__(Simulation(self._of(scenario, settings), seed))
        except Refused as refused:
            field = f"settings.{refused.field}" if refused.field else "settings"
            raise Refused(refused.code, field, **refused.facts) from None
        self.seq = 0

    def _of(self, scenario: Scenario, settings: Configure) -> Scenario:
        script = tuple(
            structs.replace(scripted, command=self._without_fixed(scripted.command)) for scripted in scenario.script
        )
        return structs.replace(with_settings(scenario, settings), script=script)

    def _without_fixed(self, command: Command) -> Command:
        return structs.replace(command, **self._fixed) if isinstance(command, Configure) else command

    def do(self, command: Command, about: Route | None) -> None:
        """Run a command of the first cluster. Skip it if this cluster refuses it.

        ``about`` is the route of the message that the command names. If that message has another route here, it's a
        different one, so skip the command, too.
        """
        if about != route(self.simulation, command):
            return
        with suppress(Refused):
            self.simulation.apply(self._without_fixed(command))
