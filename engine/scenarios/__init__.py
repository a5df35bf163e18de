"""The built-in scenarios, by name. Every scenario that one of these modules defines is listed, in that order."""

from engine.scenario import Scenario
from engine.scenarios import (
    datacenters,
    datatypes,
    deletes,
    faults,
    leader,
    placement,
    presets,
    quorums,
    repair,
    sessions,
    transactions,
    versions,
)

SCENARIOS: dict[str, Scenario] = {
    scenario.name: scenario
    for module in (
        quorums,
        faults,
        repair,
        versions,
        leader,
        sessions,
        placement,
        deletes,
        datacenters,
        datatypes,
        transactions,
        presets,
    )
    for scenario in vars(module).values()
    if isinstance(scenario, Scenario)
}
