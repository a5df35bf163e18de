"""The strips of random runs agree with the second judge. tests/page/draw/strip_property.test.js adds the page."""

from typing import Any

import pytest
from msgspec import structs

from engine.model.changes import Change
from engine.model.commands import Configure, Crash, Heal, Partition, Traffic
from engine.model.traffic import Counts
from tests.engine.properties.strip import compare
from tests.judge.strip import judge
from tests.support.running import SANDBOX, Running
from tests.support.seeds import with_seeds


@with_seeds(8, fuzz=30)
def test_the_strip_agrees_with_the_second_judge(seeds: range) -> None:
    assert [(seed, problem) for seed in seeds for problem in compare(seed)[1]] == []


@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(70063, id="a change and a read at once"),
        pytest.param(70476, id="a restart and a crash at once"),
        pytest.param(73055, id="dropped messages, and then a larger w"),
    ],
)
def test_a_strip_that_was_once_wrong(seed: int) -> None:
    assert compare(seed)[1] == []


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
