"""A cluster whose traffic is on, with everything that it has reported."""

from typing import Any

from msgspec import structs

from engine import Scenario, Simulation
from engine.checks.monitored import MonitoredCluster
from engine.model.changes import Change, MessageState, OperationState, operations_in
from engine.model.commands import Command, Configure, Traffic, combined
from engine.model.traffic import BEAT_US, PhaseState
from engine.scenarios.starts import STARTS, in_sandbox

SANDBOX = in_sandbox(STARTS[0].scenario)
# Each message takes 1 ms, so a write or a read takes 2 ms. Writes begin at 1 µs, 7,501 µs, and so on.
EVEN = Scenario(name="t", title="", claim="", nodes=5, settings=Configure(latency="EVEN", versions="counter"))


class Running:
    def __init__(self, scenario: Scenario = EVEN, seed: int = 1, first: Command | None = None, **settings: Any) -> None:
        """``first`` replaces the command that turns the traffic on."""
        self.sim = Simulation(structs.replace(scenario, settings=combined(scenario.settings, settings)), seed)
        self._cluster = MonitoredCluster(self.sim)
        self.changes: list[Change] = []
        self.do(first or Traffic("steady", faithful=True))

    def do(self, *steps: Command | int) -> Running:
        """Apply commands. A number is a time in µs to advance to."""
        for step in steps:
            if isinstance(step, int):
                for _ in self._cluster.advance(step):
                    pass
            else:
                self.sim.apply(step)
            self.changes += self._cluster.drain()
        return self

    def wait(self, beats: float) -> Running:
        return self.do(self.sim.now_us + round(beats * BEAT_US))

    def all(self, kind: str) -> list[Any]:
        """Return the entities of a kind that exist now."""
        return [change.fields for change in self._cluster.present() if change.kind == kind]

    @property
    def phases(self) -> list[PhaseState]:
        return self.all("phase")

    @property
    def operations(self) -> list[OperationState]:
        return list(operations_in(self.changes).values())

    @property
    def lanes(self) -> list[str]:
        """The copy of each node."""
        latest = {piece.node: piece.copy for piece in self.all("lane")}
        return list(latest.values())

    @property
    def gossips(self) -> list[tuple[int, str]]:
        """When each round began, and at which node."""
        messages = (change.fields for change in self.changes if isinstance(change.fields, MessageState))
        asking = (message for message in messages if message.operation is None and message.role == "request")
        return list(dict.fromkeys((message.sent_us, message.source) for message in asking))
