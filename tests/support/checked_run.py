"""Play a short story in a cluster with all live checks."""

from typing import Any

from engine import SCENARIOS, Scenario, Simulation
from engine.checks.monitored import MonitoredCluster
from engine.model.commands import Command, Configure
from engine.model.units import MS, Us

_DEFAULTS: dict[str, Any] = {"latency": "EVEN", "versions": "counter"}


class CheckedRun:
    """A built-in scenario, or three nodes with these settings, whose messages take 1 ms."""

    def __init__(self, scenario: str = "", nodes: int = 3, **settings: Any) -> None:
        own = Scenario(name="t", title="", claim="", nodes=nodes, settings=Configure(**_DEFAULTS | settings))
        self.cluster = MonitoredCluster(Simulation(SCENARIOS[scenario] if scenario else own, 1))

    def do(self, *commands: Command, wait_us: Us = 30 * MS) -> CheckedRun:
        """Apply each command, and wait after each."""
        simulation = self.cluster.simulation
        for command in commands:
            simulation.apply(command)
            list(self.cluster.advance(simulation.now_us + wait_us))
        return self

    def all(self, kind: str) -> dict[str, Any]:
        """Return the entities of a kind that a new viewer gets, by ID."""
        return {change.id: change.fields for change in self.cluster.present() if change.kind == kind}
