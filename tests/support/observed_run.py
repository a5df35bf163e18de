"""A run of a cluster that a rule of the table of guarantees applies to, with everything that its checks need."""

from collections.abc import Sequence
from typing import TypeAlias

from engine import Scenario, Simulation
from engine.cluster import PROTOCOLS, Placement
from engine.model import commands
from engine.model.changes import Change, ClientState, ClusterState, MessageState, NodeState, NoteState, OperationState
from engine.model.commands import Command, Configure
from engine.model.guarantees import Rule
from engine.model.operations import OperationKind, writes
from engine.model.outcomes import Refused
from engine.model.settings import majority
from engine.model.units import MS, Us
from engine.model.values import Version
from engine.protocols.levels import quorums_of
from tests.support.catalog import documented_refusals, note_facts

NOTES = note_facts()
KEYS = "xy"

Step: TypeAlias = Command | Us
"""A command, or a pause in microseconds."""


def has_levels(rule: Rule) -> bool:
    return "read_level" in PROTOCOLS[rule.strategies[0]].settings


class ObservedRun:
    """A simulation, its changes so far, and the current state of its parts.

    Attributes:
        faults: Those that may happen in this run.
        log: The accepted commands, each with its time.
        messages: Those that are in flight or held, by ID.
        newest: The newest version that has been acknowledged or read, with its write, by key and type of operation.
        was_at_risk: Whether a quorum could have missed one of them at some point, even if none did.
    """

    settings: ClusterState

    def __init__(self, rule: Rule, scenario: Scenario, seed: int) -> None:
        self.rule = rule
        self.faults: set[str] = set(rule.faults)
        self.scenario = scenario
        self.sim = Simulation(scenario, seed)
        self.changes: list[Change] = []
        self.log: list[tuple[Us, Command]] = []
        self.clients: list[str] = []
        self.nodes: dict[str, NodeState] = {}
        self.messages: dict[str, MessageState] = {}
        self.newest: dict[tuple[str, OperationKind], tuple[Version, str | None]] = {}
        self.was_at_risk = False
        self.wait(0)

    @property
    def held(self) -> list[str]:
        return [name for name, message in self.messages.items() if message.fate == "held"]

    @property
    def leaders(self) -> list[str]:
        return [node for node, state in self.nodes.items() if state.role == "leader"]

    def stored(self, key: str) -> str | None:
        """Return the value that a key's first replica has."""
        return getattr(self.sim.get("record", f"{self.sim.replicas_of(key)[0]}/{key}"), "value", None)

    def do(self, *steps: Step) -> None:
        """Apply commands, unless they're refused, and make the pauses between them."""
        for step in steps:
            if isinstance(step, int):
                self.wait(step)
                continue
            try:
                self.sim.apply(step)
            except Refused as refused:
                if refused.code not in {"invalid", *documented_refusals(type(step))}:
                    raise AssertionError(f"The docstring of {step} doesn't list {refused.code}") from None
            else:
                self.log.append((self.sim.now_us, step))
                self.wait(0)

    def wait(self, duration_us: Us) -> None:
        self.sim.run_until(self.sim.now_us + duration_us)
        changes = self.sim.take_changes()
        self.changes += changes
        for change in changes:
            self._observe(change)
        if changes and not self.was_at_risk:
            self.was_at_risk = any(self._can_miss(key, kind) for key, kind in self.newest)

    def end_faults(self) -> None:
        """End all faults. Held messages arrive last, one at a time, with reads before and after each."""
        self.do(commands.Heal(), Configure(latency="EVEN", timeout_us=50 * MS))
        for node in list(self.nodes):
            self.do(commands.Thaw(node), commands.Slow(node, 1), commands.Restart(node))
        reads = [commands.Read(self.clients[0], key) for key in KEYS]
        self.do(20 * MS, *reads, 10 * MS)
        for message in self.held:
            self.do(commands.Release(message), 20 * MS, *reads, 10 * MS)
        self.wait(200 * MS)

    def _observe(self, change: Change) -> None:
        state = change.fields
        if isinstance(state, MessageState):
            if state.fate in ("in_flight", "held"):
                self.messages[change.id] = state
            else:
                self.messages.pop(change.id, None)
        elif isinstance(state, OperationState):
            if state.outcome == "ok" and state.version and state.applied is not False:
                result = state.version, state.write
                self.newest[state.key, state.type] = max(result, self.newest.get((state.key, state.type), result))
        elif isinstance(state, NodeState):
            self.nodes[change.id] = state
        elif change.kind == "node":
            self.nodes.pop(change.id, None)
        elif isinstance(state, ClientState) and change.id not in self.clients:
            self.clients.append(change.id)
        elif isinstance(state, ClusterState):
            self.settings = state
        elif isinstance(state, NoteState) and self.settings.strategy in self.rule.strategies:
            assert state.facts.keys() >= NOTES[state.code], state

    def _can_miss(self, key: str, kind: OperationKind) -> bool:
        """Return True if enough nodes for a read or an election lack a value that the rule protects.

        Waiting for exactly these nodes to form a quorum would take far more runs.
        """
        version, write = self.newest[key, kind]
        needs = self.rule.needs
        nodes = self.sim._cluster.nodes
        placement = next(iter(nodes.values())).placements[0]
        replicas = placement.replicas(key)
        disks = {node: nodes[node].storage for node in replicas if node in nodes}
        if "leader_knows_all" in needs and self.settings.failover_us and writes(kind):
            lacking = sum(all(entry.record.write != write for entry in reversed(disk.log)) for disk in disks.values())
            return lacking >= majority(placement.n)

        if has_levels(self.rule):
            protection = "levels_overlap" if writes(kind) else "reads_overlap"
        else:
            protection = "overlap" if writes(kind) else "write_back"
        if protection not in needs and f"{protection}_locally" not in needs:
            return False
        behind = {
            node
            for node, disk in disks.items()
            if all(record.version < version for record in disk.records.get(key, ()))
        }
        if has_levels(self.rule):
            return self._meet_read_level(behind, replicas, placement)
        return len(behind) >= placement.r

    def _meet_read_level(self, nodes: set[str], replicas: Sequence[str], placement: Placement) -> bool:
        """Return True if these nodes alone can answer a read, for a coordinator in a place that the rule covers."""
        covered = placement.datacenters[:1] if self.rule.is_local else placement.datacenters
        for local in [datacenter.name for datacenter in covered] or [None]:
            quorums = quorums_of(self.settings.read_level, replicas, placement.datacenters, local)
            if all(len(nodes.intersection(quorum.replicas)) >= quorum.needed for quorum in quorums):
                return True
        return False
