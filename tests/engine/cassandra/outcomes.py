"""What Cassandra's tests and source expect, and clusters of the Cassandra preset to try it on.

outcomes.json restates the facts, each with its source.
"""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from msgspec import structs

from engine import Scenario, Simulation
from engine.model.changes import CoordinationState, OperationState
from engine.model.commands import Command
from engine.model.datacenters import lay_out
from engine.protocols.cassandra.defaults import CASSANDRA
from tests.support.engine import Story

OUTCOMES = json.loads(Path(__file__).with_name("outcomes.json").read_text(encoding="utf-8"))


def rows(*tables: str) -> list[dict[str, Any]]:
    return [row for table in tables for row in OUTCOMES[table]["rows"]]


class Ring(Story):
    """A cluster with these copies and nodes in dc1, dc2, and so on. Messages take 1 ms, or 4 ms to another one."""

    def __init__(self, rf: Sequence[int], nodes: Sequence[int] = (), *, seed: int = 1, **settings: Any) -> None:
        self.datacenters = lay_out({f"dc{place + 1}": n for place, n in enumerate(rf)}, nodes=nodes)
        changed = structs.replace(CASSANDRA, **{"datacenters": self.datacenters, "latency": "EVEN"} | settings)
        scenario = Scenario(name="t", title="", claim="", nodes=sum(nodes or rf), settings=changed)
        super().__init__(Simulation(scenario, seed))

    def run(self, command: Command) -> OperationState:
        """Run an operation until it has its outcome."""
        self.do(command)
        while (operation := self.last_operation()).outcome == "pending":
            self.sim.step()
        return operation

    def coordination(self) -> CoordinationState:
        """Return the coordinator's view of the latest operation."""
        states = {change.id: change.fields for change in self.sim.snapshot()}
        operation = self.last_operation()
        name = next(name for name, state in states.items() if state == operation)
        state = states[f"{name}@{operation.via}"]
        assert isinstance(state, CoordinationState)
        return state

    def holders(self, value: str, key: str = "x") -> list[str]:
        """Return the nodes that store a value."""
        records = [change.fields for change in self.sim.snapshot() if change.kind == "record"]
        return sorted(record.node for record in records if (record.key, record.value) == (key, value))
