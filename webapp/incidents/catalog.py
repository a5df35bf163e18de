"""The incidents. Each is a file ``name.yaml``, with settings and a script as in a lesson."""

from typing import Annotated, Literal

from msgspec import Meta, Struct, structs

from engine.model.commands import Configure, OperationCommand, combined
from engine.model.scenario import Scenario, timed
from engine.model.settings import Count, named
from engine.model.units import MS
from engine.protocols.cassandra.defaults import CASSANDRA
from webapp.lessons.experiment import Cue, Ms, read_yaml
from webapp.paths import CONTENT

SEED = 1

# Cassandra's waits are short enough to watch here, and it only keeps hints if an incident is about them.
_CASSANDRA = structs.replace(
    CASSANDRA, timeout_us=8 * MS, speculate_after_us=3 * MS, handoff_every_us=2 * MS, hint_window_us=0
)


class Remedy(Struct, frozen=True, forbid_unknown_fields=True):
    """What goes differently with the fix. A command in its ``script`` replaces the incident's at the same time."""

    title: str
    text: str
    settings: Configure = Configure()
    script: tuple[Cue, ...] = ()


class IncidentStep(Struct, frozen=True, forbid_unknown_fields=True):
    """A sentence about the run, and the moment at which the cluster shows what it says."""

    until_ms: Ms
    text: str


class IncidentSource(Struct, frozen=True, forbid_unknown_fields=True):
    system: str
    source: Annotated[str, Meta(pattern="^https://")]


class Incident(IncidentSource, frozen=True, kw_only=True):
    """An incident's file: a public report, its run, and its fix.

    Attributes:
        report: Two sentences that say no more than the ``source`` does.
        steps: What happens in the run.
        text: Where the run differs from the real system.
        also: Similar reports, by name. Their titles are ``incidents.also.<name>`` in the word catalog.
        preset: The system whose defaults the ``settings`` change.
        ends_after_ms: How long the run continues after its last command.
    """

    title: str
    report: str
    steps: tuple[IncidentStep, ...] = ()
    text: str = ""
    also: dict[str, IncidentSource] = {}
    nodes: Count = 3
    preset: Literal["cassandra"] | None = None
    settings: Configure = Configure()
    script: Annotated[tuple[Cue, ...], Meta(min_length=1)]
    ends_after_ms: Ms = 6
    fix: Remedy

    def runs(self, name: str) -> tuple[Scenario, Scenario]:
        """Return the scenario of the incident, and the same one with its fix."""
        fix = self.fix
        replaced_ms = {cue.at_ms for cue in fix.script}
        kept_cues = [cue for cue in self.script if cue.at_ms not in replaced_ms]
        settings = combined(self.settings, named(fix.settings))
        fixed = structs.replace(
            self, title=fix.title, report="", text=fix.text, settings=settings, script=(*kept_cues, *fix.script)
        )
        return self.scenario(name), fixed.scenario(f"{name}-fix")

    def scenario(self, name: str) -> Scenario:
        cues = sorted(self.script, key=lambda cue: cue.at_ms)
        defaults = structs.replace(_CASSANDRA if self.preset else Configure(), latency="EVEN")
        return Scenario(
            name=f"incident-{name}",
            title=self.title,
            claim=self.report,
            text=self.text,
            nodes=self.nodes,
            clients=tuple(sorted({cue.command.client for cue in cues if isinstance(cue.command, OperationCommand)})),
            settings=combined(defaults, named(self.settings)),
            script=timed(*((cue.at_ms, cue.command) for cue in cues)),
            ends_us=round((cues[-1].at_ms + self.ends_after_ms) * MS),
        )


INCIDENTS = {path.stem: read_yaml(path, Incident)[0] for path in sorted((CONTENT / "incidents").glob("*.yaml"))}
RUNS = {name: incident.runs(name) for name, incident in INCIDENTS.items()}
"""The run of each incident, and that of its fix. Their texts are translated like those of any scenario."""


def incident_runs() -> list[Scenario]:
    return [run for runs in RUNS.values() for run in runs]


def steps_of(name: str) -> dict[str, str]:
    """Return an incident's steps by their codes in a translation."""
    steps = enumerate(INCIDENTS[name].steps, 1)
    return {f"scenario.incident-{name}.step{number}": step.text for number, step in steps}
