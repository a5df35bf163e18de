"""A run with stand-ins for its keys and values ends the same."""

from contextlib import suppress
from itertools import combinations

import pytest
from msgspec import json, structs

from engine import SCENARIOS, Scenario, Simulation
from engine.checks.guarantees import RULES
from engine.model.changes import OperationState, operations_in
from engine.model.commands import Command, Configure, EnterLine, Read, Write
from engine.model.outcomes import Refused
from engine.model.scenario import Scripted
from engine.model.units import MS
from engine.protocols.quorum.merkle import LEVELS, leaf
from tests.support.random_runs import Run
from tests.support.seeds import each_seed
from webapp.classroom.model.events import MemberJoined
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.anonymity import without_names
from webapp.classroom.people.stand_ins import StandIns
from webapp.runs.scenarios import log_of
from webapp.store.log_store import Entry, RoomRow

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


CASSANDRA = structs.replace(SCENARIOS["five-nodes"], settings=Configure(versions="clock", ties="cassandra"))


def log_with(scenario: Scenario, steps) -> tuple[RoomRow, list[Entry]]:
    return log_of(structs.replace(scenario, script=tuple(Scripted(*step) for step in steps)), 1)


def for_names(row: RoomRow, entries: list[Entry]) -> StandIns:
    """Here, a name is any text with an l."""
    return StandIns(row, entries, lambda typed: typed.text if "l" in typed.text else None, lambda: None)


@pytest.mark.parametrize(
    "values",
    [("zelda", "fig"), ("Al", "Bob"), ("zelda", "zelda2", "wilma"), ("hi Ben", "hi Zelda", "hi Ada"), ("李", "李 l")],
)
def test_the_same_write_wins_a_tie(values: tuple[str, ...]) -> None:
    writes = [Write(client="A", key="x", value=value, timestamp_us=5) for value in values]
    steps = [(100 * MS * place, write) for place, write in enumerate(writes)]
    row, entries = log_with(CASSANDRA, [*steps, (500 * MS, Read(client="A", key="x"))])
    stand_ins = for_names(row, entries)
    changed = list(map(stand_ins.in_entry, entries))
    assert len(stand_ins.replaced) == sum("l" in value for value in values)
    assert operations(CASSANDRA, 1, changed)[-1].value == stand_ins.of("value", max(values))


@pytest.mark.parametrize(("apart_us", "has_prefix"), [(0, True), (1, False)])
def test_a_stand_in_only_keeps_its_order_if_there_can_be_a_tie(apart_us: int, has_prefix: bool) -> None:
    steps = [(0, Write(client="A", key="x", value="zelda")), (apart_us, Write(client="B", key="x", value="fig"))]
    assert for_names(*log_with(CASSANDRA, steps)).of("value", "zelda").startswith("g_anon") == has_prefix


def test_a_tie_in_the_console_has_the_same_winner() -> None:
    line = "UPDATE shop.orders USING TIMESTAMP 5 SET cake = '{}' WHERE name = 'ada';"
    steps = [(0, EnterLine(text=line.format(cake))) for cake in ("it''s Ben", "it''s Zelda", "it''s a cake")]
    row, entries = log_with(SCENARIOS["console"], steps)
    changed = json.decode(for_names(row, entries).in_entry(entries[1]).command)["text"]
    assert changed.startswith(line.partition("{}")[0] + "it''s C_anon_")


def test_keys_share_the_same_branches_of_a_merkle_tree_also_after_an_interruption() -> None:
    def shared_branches(keys: list[str]) -> list[bool]:
        levels = range(1, LEVELS + 1)
        return [leaf(a, levels=level) == leaf(b, levels=level) for a, b in combinations(keys, 2) for level in levels]

    scenario = structs.replace(SCENARIOS["five-nodes"], settings=Configure(gossip_digest="merkle", vnodes=1))
    keys = [f"{name}{number}" for name in ("zelda", "row") for number in range(10)]
    row, entries = log_with(scenario, [(0, Read(client="A", key=key)) for key in keys * 2])
    stand_ins = for_names(row, entries)
    changed_keys = [stand_ins.of("key", key) for key in keys]
    assert len(set(changed_keys) - set(keys)) == 10
    assert shared_branches(changed_keys) == shared_branches(keys)

    half_done = [*map(stand_ins.in_entry, entries[:20]), *entries[20:]]
    resumed = StandIns(row, half_done, lambda typed: typed.text if "zelda" in typed.text else None, lambda: None)
    assert [resumed.of("key", key) for key in keys] == changed_keys


def test_a_class_that_continues_a_shared_run_gets_other_stand_ins() -> None:
    state = ClassState()
    state.apply(MemberJoined("m1", "Zelda Quux"), 0)
    steps = [(0, Write(client="A", key=name, value=name)) for name in ("zelda", "quux")]
    row, (first, second) = log_with(SCENARIOS["five-nodes"], steps)

    [shared] = without_names(state.people, row, [structs.replace(first, actor="m1")], lambda: None)
    continued = [structs.replace(shared, actor=first.actor), structs.replace(second, actor="m1")]
    earlier, later = (json.decode(entry.command) for entry in without_names(state.people, row, continued, lambda: None))
    assert earlier["key"] != later["key"] != "quux"
    assert earlier["value"] != later["value"] != "quux"
