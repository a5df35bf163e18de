"""The built-in scenarios, by name: the sandbox's starting points, and then those that these modules define."""

from engine.model.scenario import Scenario
from engine.model.spelling import suggestion
from engine.scenarios import console, databases, faults, leader, placement, quorums, repair, versions
from engine.scenarios.starts import STARTS


class _Scenarios(dict[str, Scenario]):
    def __missing__(self, name: object) -> Scenario:
        raise KeyError(f"There is no scenario {name}. {suggestion(name, self)}")


SCENARIOS: dict[str, Scenario] = _Scenarios({start.scenario.name: start.scenario for start in STARTS})
SCENARIOS |= {
    scenario.name: scenario
    for module in (quorums, faults, repair, versions, leader, placement, databases, console)
    for scenario in vars(module).values()
    if isinstance(scenario, Scenario)
}
