"""A teacher's random run in the sandbox, with what has really happened in it. ``truth.py`` compares that with the page.

The facts come from the disks and from the contents of the messages, not from what the engine reports about them.
"""

import random
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from engine.checks.monitored import MonitoredCluster
from engine.cluster.cluster import Cluster
from engine.kernel.network import Envelope, Message
from engine.model import commands
from engine.model.changes import Change, MessageState, OperationState
from engine.model.commands import Command
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario
from engine.model.values import Siblings
from engine.scenarios.starts import STARTS
from engine.simulation import Simulation
from tests.support.scripts import Script

KEYS = ("x", "y")
COMMANDS = 20
# The short waits end while messages are in flight.
WAITS_US = (400, 1300, 8000, 20_000, 20_000)
ACKS = ("put_ack", "repair_ack", "handoff_ack", "append_reply")
_CAUSES = {"repair_request": "read_repair", "handoff": "hint", "put_request": "write", "append": "write"}


@dataclass(frozen=True)
class Ack:
    """An acknowledgment of the ``offered`` records, and the node's copies of its key before and after."""

    id: str
    node: str
    offered: Siblings
    before: Siblings
    after: Siblings


@dataclass(frozen=True)
class Arrival:
    """A message that has changed a node's records of a key."""

    cause: str
    source: str
    target: str
    key: str


@dataclass(frozen=True)
class Moment:
    """A copy of the simulation, and the commands, arrivals, and acknowledgments so far."""

    simulation: Simulation
    log: tuple[Command, ...]
    arrivals: tuple[Arrival, ...]
    acks: tuple[Ack, ...]

    @property
    def cluster(self) -> Cluster:
        return self.simulation._cluster

    @property
    def operations(self) -> list[OperationState]:
        states = (self.simulation.get("operation", f"op{i + 1}") for i in range(self.cluster.operations))
        return [state for state in states if isinstance(state, OperationState)]

    @property
    def keys(self) -> list[str]:
        """The keys that have had an operation, or else the first one."""
        return [key for key in KEYS if any(operation.key == key for operation in self.operations)] or [KEYS[0]]


class TeacherRun:
    """A run with a moment after each command."""

    def __init__(self, scenario: Scenario, seed: int) -> None:
        self.scenario = scenario
        self._simulation = Simulation(self.scenario, seed)
        self._cluster = self._simulation._cluster
        self._monitored = MonitoredCluster(self._simulation)
        self._arrivals: list[Arrival] = []
        self.acks: list[Ack] = []
        self.changes: list[Change] = []
        self.moments: list[Moment] = []
        self._log: list[Command] = []

    def apply(self, command: Command) -> None:
        disks = self._disks()
        self._simulation.apply(command)
        self._note_own_changes(disks)
        self._log.append(command)

    def keep_moment_after(self, duration_us: int) -> None:
        self._wait(duration_us)
        self.moments.append(Moment(self._simulation.fork(), tuple(self._log), tuple(self._arrivals), tuple(self.acks)))
        # The page draws all changes of a moment, so the next command must have its own.
        self._wait(1)

    def _wait(self, duration_us: int) -> None:
        """Run one event at a time, to see what each message does."""
        simulation = self._simulation
        until_us = simulation.now_us + duration_us
        self.changes += self._monitored.drain()
        is_done = False
        while not is_done:
            envelopes = dict(self._cluster.network.in_flight)
            disks = self._disks()
            hints = {name: dict(getattr(node.storage, "hints", {})) for name, node in self._cluster.nodes.items()}
            is_done = simulation.run_slice(until_us, 1)
            changes = self._monitored.drain()
            self.changes += changes
            messages = {change.id: change.fields for change in changes if isinstance(change.fields, MessageState)}
            for name, message in messages.items():
                if message.fate == "delivered" and message.target in disks.keys() & self._cluster.nodes.keys():
                    target = message.target
                    self._note_arrivals(envelopes[name], disks[target])
                    self._note_acks(envelopes[name], messages, disks[target], hints[target])
            targets = {message.target for message in messages.values() if message.fate == "delivered"}
            self._note_own_changes({name: disk for name, disk in disks.items() if name not in targets})

    def _disks(self) -> dict[str, dict[str, Siblings]]:
        return {name: dict(node.storage.records) for name, node in self._cluster.nodes.items()}

    def _note_own_changes(self, disks: dict[str, dict[str, Siblings]]) -> None:
        """Note what nodes have stored without a message, such as their own hint, or a repair after a timeout."""
        for name in disks.keys() & self._cluster.nodes.keys():
            for key, records in self._cluster.nodes[name].storage.records.items():
                if records != disks[name].get(key):
                    self._arrivals.append(Arrival("own", name, name, key))

    def _note_arrivals(self, envelope: Envelope, before: dict[str, Siblings]) -> None:
        for key, records in self._cluster.nodes[envelope.target].storage.records.items():
            if records != before.get(key):
                self._arrivals.append(Arrival(_cause_of(envelope.body), envelope.source, envelope.target, key))

    def _note_acks(
        self,
        envelope: Envelope,
        messages: dict[str, MessageState],
        disk: dict[str, Siblings],
        hints: dict[tuple[str, str], Siblings],
    ) -> None:
        request: Any = envelope.body
        offers = [(entry.key, (entry.record,)) for entry in getattr(request, "entries", ()) if entry.key]
        offers += [(request.key, request.records)] if request.records else []
        if request.type not in _CAUSES or not offers:
            return
        key, offered = offers[-1]
        storage: Any = self._cluster.nodes[envelope.target].storage
        before, after = disk.get(key, ()), storage.records.get(key, ())
        hint: Any = getattr(request, "hint_for", None), key
        if hint in getattr(storage, "hints", ()):
            before, after = hints.get(hint, ()), storage.hints[hint]
        for name, message in messages.items():
            if message.type in ACKS and message.fate == "in_flight" and not message.code:
                self.acks.append(Ack(name, envelope.target, offered, before, after))


class RandomTeacherRun(TeacherRun):
    """Random commands at one of the sandbox's starting points."""

    def __init__(self, seed: int) -> None:
        self._rng = random.Random(seed)
        super().__init__((STARTS[0] if seed % 2 else self._rng.choice(STARTS)).scenario, seed)
        for number in range(COMMANDS):
            command = self._command(number) if number else self._first_settings()
            try:
                self.apply(command)
            except Refused:
                continue
            self.keep_moment_after(self._rng.choice(WAITS_US))

    def _first_settings(self) -> commands.Configure:
        """Return settings with which copies stay apart, or get repaired. Later changes would find those too rarely."""
        options: list[dict[str, Any]] = [
            {"w": 1, "write_to": "exact"},
            {"read_repair": "async"},
            {"w": 2},
            {"n": 3, "w": 2, "r": 2, "sloppy": True},
        ]
        return commands.Configure(**self._rng.choice(options))

    def _command(self, number: int) -> Command:
        rng = self._rng
        network = self._cluster.network
        nodes = list(self._cluster.nodes)
        client = rng.choice("AB")
        key = rng.choices(KEYS, (3, 1))[0]
        down = [name for name, node in self._cluster.nodes.items() if not node.up]
        side = rng.sample(nodes, len(nodes) // 2)
        choices: list[tuple[Command, int]] = [
            (commands.Write(client, key, f"a{number}"), 7),
            (commands.Read(client, key), 3),
            (commands.Read(client, key, read_from="one"), 2),
            (commands.Delete(client, key), 1),
            (commands.Crash(rng.choice(nodes)), 3),
            (commands.Restart(rng.choice(down or nodes)), 3),
            (commands.RestartAll(), 1),
            (commands.Wipe(rng.choice(nodes)), 1),
            (commands.Gossip(), 2),
            (self._configure(), 4),
            (commands.AddNode(), 1),
            (commands.RemoveNode(nodes[-1]), 1),
            (commands.Partition(((*side, "A"), (*(node for node in nodes if node not in side), "B"))), 1),
            (commands.Heal(), 1),
        ]
        writes = [envelope.id for envelope in network.envelopes() if envelope.body.type in _CAUSES]
        for message in rng.sample(writes, min(len(writes), 1)):
            is_held = network.is_held(message)
            choices += [(commands.Release(message), 5) if is_held else (commands.Hold(message), 30)]
            choices += [(commands.Duplicate(message), 2)]
        options, weights = zip(*choices, strict=True)
        return rng.choices(options, weights)[0]

    def _configure(self) -> commands.Configure:
        rng = self._rng
        settings = self._cluster.settings
        n = rng.randint(1, len(self._cluster.nodes))
        options: list[dict[str, Any]] = [
            {"n": n, "w": min(settings.w, n), "r": min(settings.r, n)},
            {"w": rng.randint(1, settings.n)},
            {"r": rng.randint(1, settings.n)},
            {"w": settings.n - settings.r + 1, "write_to": "all"},
            {"read_repair": rng.choice(["async", "blocking"])},
            {"sloppy": not settings.sloppy},
            {"catch_up_on_restart": True},
            {"strategy": rng.choice(["client", "coordinator", "leader"])},
        ]
        return commands.Configure(**rng.choice(options))


def scripted_run(script: Script) -> TeacherRun:
    """Play a script that begins with a command. Each of its pauses ends with a moment."""
    played = script.play()
    run = TeacherRun(script.scenario, script.seed)
    for (at_us, command), (next_us, _) in pairwise([*played.log, (played.sim.now_us, None)]):
        run.apply(command)
        if next_us > at_us:
            run.keep_moment_after(next_us - at_us - 1)
    return run


def _cause_of(message: Message) -> str:
    """Return why a message that has changed a disk was sent. "own": it made a coordinator store something."""
    if getattr(message, "change", 0) or getattr(message, "moved", None) is not None:
        return "move"
    if message.type.startswith("gossip"):
        return "gossip"
    return _CAUSES.get(message.type, "own")
