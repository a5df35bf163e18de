"""A run with stand-ins for its keys ends the same."""

from contextlib import suppress

from msgspec import json, structs

from engine import Scenario, Simulation
from engine.checks.guarantees import RULES
from engine.model.changes import OperationState, operations_in
from engine.model.commands import Command
from engine.model.outcomes import Refused
from engine.model.scenario import Scripted
from engine.model.units import MS
from tests.support.random_runs import Run
from tests.support.seeds import each_seed
from webapp.classroom.people.stand_ins import StandIns
from webapp.runs.scenarios import log_of
from webapp.store.log_store import Entry

NAMES = {"x": "zelda", "y": "S4711"}


def operations(scenario: Scenario, seed: int, entries: list[Entry]) -> list[OperationState]:
    simulation = Simulation(scenario, seed)
    for entry in entries:
        simulation.run_until(entry.at_us)
        with suppress(Refused):
            simulation.apply(json.decode(entry.command, type=Command))
    simulation.run_until(simulation.now_us + 100 * MS)
    return list(operations_in(simulation.take_changes()).values())


def with_name(command: Command) -> Command:
    return structs.replace(command, key=NAMES[command.key]) if getattr(command, "key", "") in NAMES else command


@each_seed(8, fuzz=100)
def test_a_random_run_ends_the_same(seed: int) -> None:
    run = Run(RULES[seed % len(RULES)], seed, steps_max=25)
    script = tuple(Scripted(at_us, with_name(command)) for at_us, command in run.log)
    row, entries = log_of(structs.replace(run.scenario, script=script), seed)
    stand_ins = StandIns(row, entries, lambda typed: typed.text if typed.kind == "key" else None, lambda: None)
    changed = list(map(stand_ins.in_entry, entries))
    assert [name for name in NAMES.values() for entry in changed if name in entry.command] == []

    before = operations(run.scenario, seed, entries)
    expected = [structs.replace(operation, key=stand_ins.of("key", operation.key)) for operation in before]
    assert operations(run.scenario, seed, changed) == expected
