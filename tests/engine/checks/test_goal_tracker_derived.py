"""Fields of operations that come from the checkers and the records."""

import msgspec
import pytest

from engine import SCENARIOS, Simulation
from engine.checks import from_changes
from engine.checks.goal_tracker import Derived
from engine.checks.stale_reads import rank_of
from engine.model.changes import Change, OperationState, RecordState, operations_in, with_full_states
from engine.model.commands import Command, Configure, Crash, Read, Restart, Wipe, Workload, Write
from engine.model.scenario import Scenario
from tests.support.seeds import IS_FUZZING, each_seed

ALL = ("acks", "took_ms", "stale", "saw", "copies")


def run(settings: Configure, *commands: tuple[int, Command], nodes: int = 3) -> list[Change]:
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=nodes, settings=settings), seed=1)
    for at_ms, command in commands:
        sim.run_until(at_ms * 1000)
        sim.apply(command)
    sim.run_until(sim.now_us + 500_000)
    return sim.take_changes()


def derived(changes: list[Change], field: str) -> dict[str, list[object]]:
    """Return the successive values of a field, by operation."""
    watch = Derived(ALL)
    read = watch.reader("operation", field)
    found: dict[str, list[object]] = {}
    for change in with_full_states(changes):
        seen = [(change.id, change.fields)] if isinstance(change.fields, OperationState) else []
        for operation, state in [*watch.observe(change), *seen]:
            values = found.setdefault(operation, [])
            if values[-1:] != [value := read(operation, state)]:
                values.append(value)
    return found


EVEN = Configure(versions="counter", latency="EVEN", w=2, r=2)
WRITE, READ = Write("A", "x", "apple"), Read("B", "x")


def test_acks_are_the_positive_answers_of_the_current_round() -> None:
    found = derived(run(EVEN, (0, Crash("n3")), (1, WRITE), (20, READ)), "acks")
    assert found == {"op1": [0, 1, 2], "op2": [0, 1, 2]}


def test_acks_count_up_from_none() -> None:
    changes = run(EVEN, (0, WRITE), (20, Write("A", "x", "pear")), (40, Write("B", "x", "fig")))
    acks = derived(changes, "acks")["op3"]
    assert acks[0] == 0 and acks[-1] == 3 and max(acks) == 3


def test_took_ms_is_known_at_the_end() -> None:
    assert derived(run(EVEN, (0, WRITE), (10, READ)), "took_ms") == {"op1": [None, 2.0], "op2": [None, 2.0]}
    assert derived(
        run(Configure(versions="counter", timeout_us=9_000, w=3, latency="EVEN"), (0, Crash("n1")), (0, WRITE)),
        "took_ms",
    ) == {"op1": [None, 2.0]}


@each_seed(1, fuzz=6)
def test_stale_agrees_with_counting_the_higher_versions(seed: int) -> None:
    settings = Configure(
        versions="counter", w=1, r=1, read_repair="async" if seed % 2 else "off", gossip_every_us=9_000 * (seed % 3)
    )
    sim = Simulation(Scenario(name="t", title="", claim="", settings=settings), seed)
    sim.apply(Workload(900, 0.5, 3))
    sim.run_until(100_000)
    sim.apply(Crash("n1"))
    sim.run_until(200_000)
    sim.apply(Restart("n1"))
    sim.run_until(300_000)
    changes = sim.take_changes()
    history = from_changes(changes)
    writes = [operation for operation in history if operation.writes]
    versions_behind = {
        read.id: sum(
            write.key == read.key and write.precedes(read) and rank_of(write.version) > rank_of(read.version)
            for write in writes
        )
        for read in history
        if read.reads
    }
    stale = derived(changes, "stale")
    found = {op: values[-1] for op, values in stale.items() if values[-1] is not None}
    assert found == versions_behind
    assert IS_FUZZING or max(versions_behind.values()) > 1
    assert all(len(values) <= 2 for values in stale.values()), "late answers change nothing"


@pytest.mark.parametrize("name", SCENARIOS)
def test_stale_and_saw_exist_only_for_reads_that_are_ok(name: str) -> None:
    sim = Simulation(SCENARIOS[name], seed=1)
    sim.run_until(SCENARIOS[name].ends_us)
    changes = sim.take_changes()
    last = operations_in(changes)
    # A compare-and-set that wasn't applied has read. A counter or a set has no single write that a read returns.
    reads = {op: state for op, state in last.items() if state.type == "read" or state.applied is False}
    ok = {op for op, state in reads.items() if state.outcome == "ok" and not state.siblings and not state.parts}
    stale, saw = derived(changes, "stale"), derived(changes, "saw")
    vector = any(getattr(change.fields, "versions", "") == "vector" for change in changes)
    vector |= SCENARIOS[name].settings.datatype not in (None, "register")
    is_purged = SCENARIOS[name].settings.tombstone_gc not in (None, "never")
    assert {op for op, values in stale.items() if values[-1] is not None} == (set() if vector else ok)
    assert {op for op, values in saw.items() if values[-1] is not None} == ok
    for op in ok:
        write = last[op].write
        # After a purge, it's the delete that explains an empty read.
        assert (
            saw[op][-1] == "nothing"
            if write is None and not is_purged
            else saw[op][-1] in ("ok", "fail", "pending", "unknown")
        )


def test_a_read_can_see_nothing_an_ok_write_or_a_failed_write() -> None:
    all_three = Configure(latency="EVEN", w=3, r=1)
    changes = run(all_three, (0, READ), (10, WRITE), (20, READ), (30, Crash("n3")), (40, WRITE), (60, READ))
    saw = {op: values[-1] for op, values in derived(changes, "saw").items()}
    assert saw == {"op1": "nothing", "op2": None, "op3": "ok", "op4": None, "op5": "fail"}


def test_a_write_that_fails_later_was_pending_when_it_was_read() -> None:
    write = OperationState("A", "write", "x", "v", None, None, ("n1",), 1, 1, (), "pending", "pending", None, 0, None)
    read = msgspec.structs.replace(write, type="read", write="op1", outcome="ok", code="quorum_reached", responded_us=5)
    failed = msgspec.structs.replace(write, outcome="fail", code="timeout", responded_us=9)
    stream = [
        Change(0, "operation", "op1", write),
        Change(5, "operation", "op2", read),
        Change(9, "operation", "op1", failed),
        Change(9, "operation", "op2", msgspec.structs.replace(read, attempt=2)),
    ]
    assert derived(stream, "saw")["op2"] == ["pending"]


def test_copies_are_the_nodes_that_store_the_value_now() -> None:
    changes = run(EVEN, (0, WRITE), (10, Wipe("n1")), (20, Write("A", "x", "pear")), (40, READ))
    assert derived(changes, "copies") == {"op1": [0, 1, 2, 3, 2, 1, 0], "op2": [0, 1, 2, 3], "op3": [None]}


@pytest.mark.parametrize("name", ["cart-siblings", "siblings", "node-leaves", "sloppy-quorum", "leader-dies"])
def test_copies_match_the_records(name: str) -> None:
    sim = Simulation(SCENARIOS[name], seed=2)
    sim.apply(Workload(200, 0.3, 2))
    sim.run_until(SCENARIOS[name].ends_us + 50_000)
    changes = sim.take_changes()
    records: dict[str, RecordState] = {}
    for change in changes:
        if isinstance(change.fields, RecordState):
            records[change.id] = change.fields
        elif change.kind == "record":
            records.pop(change.id)
    copies = derived(changes, "copies")
    assert copies
    for write, values in copies.items():
        holders = [
            record
            for record in records.values()
            if write in [*(sibling.write for sibling in record.parts or record.siblings), record.write]
        ]
        assert values[-1] in (len(holders), None), write
        assert values[-1] is not None or not holders
