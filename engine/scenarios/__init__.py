"""The built-in scenarios, by name: the sandbox's starting points, and then those that these modules define."""

from engine.model.scenario import Scenario
from engine.scenarios import databases, faults, leader, placement, quorums, repair, versions
from engine.scenarios.starts import STARTS

SCENARIOS: dict[str, Scenario] = {start.scenario.name: start.scenario for start in STARTS} | {
    scenario.name: scenario
    for module in (quorums, faults, repair, versions, leader, placement, databases)
    for scenario in vars(module).values()
    if isinstance(scenario, Scenario)
}
