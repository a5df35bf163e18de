"""An incident, and how to write one down briefly."""

from collections.abc import Mapping
from typing import Any, TypeAlias

from msgspec import Struct, structs

from engine.commands import Command, Configure, OperationCommand
from engine.scenario import Scenario, timed
from engine.scenarios.presets import CASSANDRA
from engine.units import MS

SEED = 1

Step: TypeAlias = tuple[float, Command]


class Fix(Struct, frozen=True):
    """What goes differently with the fix: its ``settings``, or some ``steps``.

    A step replaces those of the incident that have the same time.
    """

    title: str
    text: str
    settings: Mapping[str, Any] = {}
    steps: tuple[Step, ...] = ()


class Incident(Struct, frozen=True, kw_only=True):
    """A public report, and two runs. Its texts are translated like those of any scenario.

    Attributes:
        report: Two sentences that say no more than the ``source`` does.
        text: What the run shows, and where it differs from the real system.
        steps: Pairs of a time in milliseconds and a command.
        lasts_ms: How long the run continues after its last step.
    """

    name: str
    system: str
    source: str
    title: str
    report: str
    text: str
    nodes: int = 3
    settings: Configure
    steps: tuple[Step, ...]
    lasts_ms: int = 6
    fix: Fix

    @property
    def run(self) -> Scenario:
        return self._scenario(self.name, self.title, self.report, self.text, self.settings, self.steps)

    @property
    def fixed_run(self) -> Scenario:
        fix = self.fix
        kept = [step for step in self.steps if step[0] not in dict(fix.steps)]
        steps = tuple(sorted([*kept, *fix.steps], key=lambda step: step[0]))
        settings = structs.replace(self.settings, **fix.settings)
        return self._scenario(f"{self.name}-fix", fix.title, "", fix.text, settings, steps)

    def _scenario(
        self, name: str, title: str, claim: str, text: str, settings: Configure, steps: tuple[Step, ...]
    ) -> Scenario:
        script = timed(*steps)
        return Scenario(
            name=f"incident-{name}",
            title=title,
            claim=claim,
            text=text,
            nodes=self.nodes,
            clients=tuple(sorted({step.client for _, step in steps if isinstance(step, OperationCommand)})),
            settings=structs.replace(settings, latency="EVEN"),
            script=script,
            ends_us=script[-1].at_us + self.lasts_ms * MS,
        )


def cassandra(**settings: Any) -> Configure:
    """Return Cassandra's settings with waits that are short enough to watch. It keeps no hints unless they say so."""
    short = {"timeout_us": 8 * MS, "speculate_after_us": 3 * MS, "handoff_every_us": 2 * MS, "hint_window_us": 0}
    return structs.replace(CASSANDRA, **short | settings)
