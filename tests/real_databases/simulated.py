"""The engine, set up like one of the real databases."""

from collections.abc import Iterator
from itertools import count
from typing import Any

from msgspec.structs import replace

import quorumscope as qs
from engine.model.changes import HintState, MessageState, NodeState, RecordState
from engine.model.commands import CompareAndSet, Drop, Heal, OperationCommand, Read
from engine.model.settings import named
from engine.protocols.cassandra.defaults import CASSANDRA
from tests.real_databases.stories import Action, DeliverHints, EvictCaches, Lose, Story, Wait, compare, result_of

_QUORUMS = {"w": 2, "r": 2, "latency": "EVEN"}
# The real nodes get the same timeouts, and all their data centers are on one computer.
_TIMES = {"timeout_us": qs.SECOND, "speculate_after_us": 250 * qs.MS, "far_us": 0}
# These come from each database's documentation. Don't tune them to make a story agree.
SETTINGS: dict[str, dict[str, Any]] = {
    "garage": _QUORUMS | {"strategy": "coordinator", "versions": "ask", "read_repair": "async"},
    "swift": _QUORUMS | {"strategy": "client", "versions": "clock", "sloppy": True, "tombstone_gc": "timeout"},
    # Random latencies let each seed decide races differently.
    "cassandra": named(CASSANDRA) | _TIMES | {"latency": "UNIFORM"},
}
# Longer than any story, so hints wait for DeliverHints.
HANDOFF_EVERY_US = 60 * qs.SECOND
# How Cassandra's driver reports our outcomes. The object stores only say "error".
_FAILURES = {"commit_unavailable": "unavailable", "preempted": "unknown"}
# In Cassandra, a transaction reads and repairs with the same messages as any read.
_SAME_MESSAGES = {"paxos_read": "get_request", "paxos_repair": "repair_request"}


def simulation_for(database: str, story: Story, seed: int = 1) -> qs.Simulation:
    settings = {"n": 3, "handoff_every_us": HANDOFF_EVERY_US, "auto_compaction": False}
    return qs.Simulation(seed=seed, nodes=story.nodes, **{**settings, **SETTINGS[database], **story.settings})


def surprises(database: str, story: Story, seed: int = 1) -> Iterator[tuple[int, str]]:
    """Play a story on the engine. For each step with an unexpected result, yield its index and what happened."""
    cluster = SimulatedCluster(database, story, seed)
    for index, step in enumerate(story.steps):
        result = result_of(cluster.apply(step.command), cluster.disks())
        if surprise := compare(step, result, step.simulated(database)):
            yield index, surprise


class SimulatedCluster:
    def __init__(self, database: str, story: Story, seed: int) -> None:
        self._database = database
        self._sim = simulation_for(database, story, seed)
        self._key = next(key for key in map("k{}".format, count(1)) if self._is_on_the_first_nodes(key))
        self._lost: set[tuple[str, str]] = set()
        # As on a real cluster, the clocks are past the small timestamps that stories set by hand.
        self._wait(qs.SECOND)

    def _is_on_the_first_nodes(self, key: str) -> bool:
        settings = self._sim.settings
        local = [node for datacenter in settings.datacenters for node in datacenter.nodes[: datacenter.n]]
        return set(self._sim.replicas_of(key)) == set(local or sorted(self._nodes())[: settings.n])

    def apply(self, command: Action) -> str | None:
        """Run a command. If it's an operation, return the client's answer."""
        try:
            if isinstance(command, OperationCommand):
                return self._request(command)
            self._maintain(command)
        except qs.Refused:
            return "refused"
        return None

    def _maintain(self, command: Action) -> None:
        match command:
            case DeliverHints():
                self._wait(HANDOFF_EVERY_US)
            case EvictCaches():
                pass
            case Wait():
                self._wait(command.duration_us)
            case Lose():
                self._lost |= {(command.message, target) for target in command.targets}
            case Heal():
                self._lost.clear()
                self._sim.apply(command)
            case _:
                self._sim.apply(command)
        self._wait(200 * qs.MS)

    def _request(self, command: OperationCommand) -> str:
        sim = self._sim
        coordinator = command.via or min(node for node, is_up in self._nodes().items() if is_up)
        via = None if sim.settings.strategy == "client" else coordinator
        operation = sim.apply(replace(command, key=self._key, via=via))
        # Repairs continue in the background, and a silent replica gets its hint at the timeout.
        self._wait(sim.settings.timeout_us + 100 * qs.MS)
        while operation.outcome == "pending":
            self._wait(100 * qs.MS)

        if operation.outcome != "ok":
            return _FAILURES.get(operation.code, operation.code) if self._database == "cassandra" else "error"
        if isinstance(command, CompareAndSet):
            return "applied" if operation.applied else "not applied"
        if isinstance(command, Read):
            return "nothing" if operation.value in (None, "∅") else operation.value
        return "ok"

    def _wait(self, duration_us: int) -> None:
        sim = self._sim
        until_us = sim.now_us + duration_us
        self._lose_messages()
        while self._lost and sim.next_event_us is not None and sim.next_event_us <= until_us:
            sim.step()
            self._lose_messages()
        sim.run_until(until_us)

    def _lose_messages(self) -> None:
        latest = {change.id: change.fields for change in self._sim.take_changes() if change.kind == "message"}
        for name, message in latest.items():
            is_in_flight = isinstance(message, MessageState) and message.fate == "in_flight"
            if is_in_flight and (_SAME_MESSAGES.get(message.type, message.type), message.target) in self._lost:
                self._sim.apply(Drop(name))

    def disks(self) -> list[str]:
        states = [change.fields for change in self._sim.snapshot()]
        # Only a fallback node stores a hint with its other records.
        hints = [state for state in states if isinstance(state, HintState) and self._sim.settings.sloppy]
        values = {hint.holder: hint.value for hint in hints}
        values |= {state.node: state.value for state in states if isinstance(state, RecordState)}
        return [values.get(node, "-") if is_up else "." for node, is_up in sorted(self._nodes().items())]

    def _nodes(self) -> dict[str, bool]:
        """Return whether each node is up."""
        return {
            change.id: change.fields.status == "up"
            for change in self._sim.snapshot()
            if isinstance(change.fields, NodeState)
        }
