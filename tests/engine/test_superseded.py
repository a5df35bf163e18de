"""With version vectors, the engine says which stored writes are out of date."""

from typing import Any

import pytest

from engine.model.changes import SupersededState
from engine.model.commands import Crash, Partition, Restart, Wipe, Write
from engine.protocols.quorum.merge import merge_all
from tests.support.running import SANDBOX, Running
from tests.support.seeds import with_seeds

SETTINGS: list[dict[str, Any]] = [
    {"versions": "vector"},
    {"versions": "vector", "strategy": "coordinator"},
    {"datatype": "counter", "merge": "crdt"},
    {"datatype": "set", "merge": "crdt"},
    {"datatype": "set", "merge": "timestamps"},
]


def dropped_by_merging(run: Running) -> set[str]:
    """Return the writes that the protocol's own merge of all disks would drop."""
    nodes = run.sim._cluster.nodes.values()
    records = [record for node in nodes for record in node.storage.records.get("x", ())]
    return {record.write for record in records} - {record.write for record in merge_all((), records)}


@with_seeds(1, fuzz=20)
@pytest.mark.parametrize("settings", SETTINGS, ids=lambda settings: "-".join(settings.values()))
def test_superseded_writes_are_those_that_merging_all_disks_drops(settings: dict[str, Any], seeds: range) -> None:
    cut = Partition((("A", "n1", "n2"), ("B", "n3", "n4", "n5")))
    for seed in seeds:
        run = Running(SANDBOX, seed, w=1, r=1, **settings)
        found = set()
        for command in (Crash("n2"), cut, Restart("n2"), Wipe("n1"), Wipe("n2")):
            run.wait(3).do(command)
            for _ in range(10):
                writes = {write for state in run.all("superseded") for write in state.writes}
                assert writes == dropped_by_merging(run)
                found |= writes
                run.wait(0.1)
        assert found


def test_a_write_is_no_longer_superseded_once_its_successors_are_wiped() -> None:
    run = Running(first=Write("A", "x", "apple"), versions="vector").wait(1)
    run.do(Crash("n5"), Write("A", "x", "plum")).wait(1)
    assert run.all("superseded") == [SupersededState(("op1",))]
    assert run.do(Wipe("n1"), Wipe("n2"), Wipe("n3")).all("superseded")
    assert not run.do(Wipe("n4")).all("superseded")
