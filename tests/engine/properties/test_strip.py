"""The strips of random runs agree with the second judge. tests/page/draw/strip_property.test.js adds the page."""

from typing import Any

import pytest
from msgspec import structs

from engine.model.changes import Change
from engine.model.commands import (
    AddNode,
    Configure,
    Crash,
    Delete,
    Drop,
    Heal,
    Partition,
    Read,
    Restart,
    Traffic,
    Workload,
)
from engine.model.traffic import Counts
from engine.model.units import MS
from tests.engine.properties.strip import compare
from tests.judge.strip import judge
from tests.support.running import SANDBOX, Running
from tests.support.scripts import Script
from tests.support.seeds import with_seeds
from tests.support.traffic_runs import TrafficRun


@with_seeds(2, fuzz=30)
def test_the_strip_agrees_with_the_second_judge(seeds: range) -> None:
    runs = {seed: TrafficRun(seed) for seed in seeds}
    assert [(seed, problem) for seed, run in runs.items() for problem in compare(run, run.compared)[1]] == []


ONCE_WRONG = {
    "a change and a read at the same time": Script(
        nodes=4, settings={}, steps=[Traffic("steady"), 10 * MS, Configure(r=4), Read("A", "x"), 10 * MS]
    ),
    "a restart and a crash at the same time": Script(
        nodes=1, settings={}, steps=[Workload(201), Crash("n1"), 10 * MS, Restart("n1"), Crash("n1")]
    ),
    "a dropped message, and then a larger w": Script(
        nodes=5,
        settings={"versions": "counter", "timeout_us": 6 * MS},
        steps=[
            Workload(101),
            10 * MS,
            Crash("n2"),
            Crash("n5"),
            Delete("B", "y"),
            Drop("put_request B>n1"),
            Configure(r=1),
            MS,
            Configure(w=5),
            10 * MS,
        ],
        seed=73055,
    ),
    "a node crashes while it joins": Script(
        nodes=3, settings={"strategy": "leader"}, steps=[Traffic("steady"), 10 * MS, AddNode(), Crash("n4")]
    ),
    "a request begins between two quick changes": Script(
        nodes=5,
        settings={},
        steps=[Workload(501), 10 * MS, Crash("n4"), 10 * MS, Configure(r=5), 2 * MS, Configure(w=5), 10 * MS],
    ),
}


@pytest.mark.parametrize("name", ONCE_WRONG)
def test_a_strip_that_was_once_wrong(name: str) -> None:
    assert compare(ONCE_WRONG[name].play())[1] == []


@pytest.fixture(scope="module")
def changes() -> list[Change]:
    run = Running(SANDBOX).wait(1).do(Configure(w=1, r=1)).wait(3).do(Partition((("n1",), ("n2",))), Crash("n3"))
    return run.wait(1).do(Heal(), Traffic("fast")).wait(4).do(Traffic("steady")).wait(1).changes


@pytest.mark.parametrize(
    ("kind", "old", "new", "problem"),
    [
        ("mark", {"result": "stale"}, {"result": "ok"}, "A mark has the wrong result"),
        ("mark", {"result": "ok"}, {"to_us": 1}, "A mark has the wrong times"),
        ("lane", {"copy": "stale"}, {"copy": "fresh"}, "A lane has the wrong copy"),
        ("lane", {"status": "down"}, {"status": "up"}, "A lane has the wrong status"),
        ("phase", {"reads": Counts(ok=1)}, {"reads": Counts(ok=2)}, "A phase has a wrong count"),
        ("phase", {"number": 2}, {"subjects": ("nodes",)}, "A phase lacks the subjects"),
        ("bar", {"writes": Counts(ok=2)}, {"writes": Counts(ok=1, fail=1)}, "A bar has a wrong count"),
        ("bar", {}, {"stale_percent": {}}, "A bar has the wrong stale share"),
        ("cut", {}, {"to_us": None}, "The cuts are wrong"),
    ],
)
def test_the_judge_notices_a_lie(
    changes: list[Change], kind: str, old: dict[str, Any], new: dict[str, Any], problem: str
) -> None:
    def falsified(change: Change) -> Change:
        state = change.fields
        matches = change.kind == kind and state and all(getattr(state, name) == value for name, value in old.items())
        return structs.replace(change, fields=structs.replace(state, **new)) if matches else change

    assert judge(map(falsified, changes))[1][0].startswith(problem)
