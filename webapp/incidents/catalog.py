"""The gallery's incidents, by topic. tests/webapp/incidents checks how each run ends."""

from engine.scenario import Scenario
from webapp.incidents import clocks, copies, deletes, leaders, places, timeouts
from webapp.incidents.incident import Incident

TOPICS: dict[str, list[Incident]] = {
    module.__name__.rpartition(".")[2]: [one for one in vars(module).values() if isinstance(one, Incident)]
    for module in (deletes, clocks, timeouts, copies, places, leaders)
}
INCIDENTS = {incident.name: incident for incidents in TOPICS.values() for incident in incidents}


def incident_runs() -> list[Scenario]:
    """Return the run of each incident, and that of its fix."""
    return [run for incident in INCIDENTS.values() for run in (incident.run, incident.fixed_run)]
