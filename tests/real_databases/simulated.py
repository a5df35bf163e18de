"""The engine, set up like one of the real databases."""

from typing import Any

from msgspec.structs import replace

import quorumscope as qs
from engine.model.changes import HintState, NodeState, RecordState
from engine.model.commands import Command, Delete, Read, Write
from tests.real_databases.stories import DeliverHints

# These come from each database's documentation. Don't tune them to make a story agree.
SETTINGS: dict[str, dict[str, Any]] = {
    "garage": {"strategy": "coordinator", "versions": "ask", "read_repair": "async"},
    "swift": {
        "strategy": "client",
        "versions": "clock",
        "sloppy": True,
        "tombstone_gc": "timeout",
        "auto_compaction": False,
    },
}
# Longer than any story, so hints wait for DeliverHints.
HANDOFF_EVERY_US = 10 * qs.SECOND


class SimulatedCluster:
    def __init__(self, database: str, nodes: int) -> None:
        self._sim = qs.Simulation(
            nodes=nodes, n=3, w=2, r=2, latency="EVEN", handoff_every_us=HANDOFF_EVERY_US, **SETTINGS[database]
        )

    def apply(self, command: Command | DeliverHints) -> str | None:
        """Run a command. If it's an operation, return the client's answer."""
        sim = self._sim
        if isinstance(command, DeliverHints):
            sim.run_until(sim.now_us + HANDOFF_EVERY_US)
        elif isinstance(command, Write | Delete | Read):
            return self._request(command)
        else:
            sim.apply(command)
        self._settle()
        return None

    def _request(self, command: Write | Delete | Read) -> str:
        sim, coordinator = self._sim, min(node for node, is_up in self._nodes().items() if is_up)
        sim.apply(replace(command, via=coordinator) if sim.settings.strategy == "coordinator" else command)
        self._settle()
        *_, operation = sim.operations.values()
        if operation.outcome != "ok":
            return "error"
        if not isinstance(command, Read):
            return "ok"
        return "nothing" if operation.value in (None, "∅") else operation.value

    def _settle(self) -> None:
        self._sim.run()
        # Repairs continue in the background.
        self._sim.run_until(self._sim.now_us + 100 * qs.MS)

    def disks(self) -> list[str]:
        states = [change.fields for change in self._sim.snapshot()]
        values = {state.holder: state.value for state in states if isinstance(state, HintState)}
        values |= {state.node: state.value for state in states if isinstance(state, RecordState)}
        return [values.get(node, "-") if is_up else "." for node, is_up in sorted(self._nodes().items())]

    def _nodes(self) -> dict[str, bool]:
        """Return whether each node is up."""
        return {
            change.id: change.fields.status == "up"
            for change in self._sim.snapshot()
            if isinstance(change.fields, NodeState)
        }
