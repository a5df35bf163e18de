"""A healthy cluster doesn't time out because it got another data center, or a farther one."""

from collections.abc import Callable
from typing import Any

import pytest

from engine import SCENARIOS
from engine.model.datacenters import lay_out
from engine.scenarios.presets import PRESETS, for_watching
from quorumscope import MS, SECOND, CompareAndSet, Configure, Read, Simulation, Write
from webapp.runs.scenarios import with_settings

TWO = lay_out({"near": 3, "far": 3})


def configured(*changes: dict[str, Any]) -> Simulation:
    sim = Simulation("cassandra")
    for settings in changes:
        sim.apply(Configure(**settings))
    return sim


CLUSTERS: dict[str, Callable[[], Simulation]] = {
    "Python": lambda: Simulation("cassandra", datacenters=TWO),
    "defaults": lambda: Simulation(nodes=6, strategy="cassandra", versions="clock", datacenters=TWO, far_us=90 * MS),
    "a room": lambda: Simulation(with_settings(SCENARIOS["cassandra"], Configure(datacenters=TWO))),
    "a command": lambda: configured({"datacenters": TWO}),
    "more distance": lambda: configured({"datacenters": TWO}, {"far_us": 150 * MS}),
    "the sandbox": lambda: Simulation("data-centers", versions="clock", read_repair="blocking"),
    "far, and slowed down": lambda: Simulation(
        for_watching(with_settings(PRESETS["cassandra"], Configure(datacenters=TWO, far_us=200 * MS)))
    ),
}


@pytest.mark.parametrize("name", CLUSTERS)
def test_no_operation_times_out(name: str) -> None:
    sim = CLUSTERS[name]()
    for key in "abcde":
        for command in (
            CompareAndSet("A", key, "apple", level="ONE"),
            CompareAndSet("B", key, "plum", "apple", level="ALL"),
            Read("A", key, level="SERIAL"),
            Write("A", key, "pear", level="ONE"),
            Read("B", key, level="ALL"),
        ):
            operation = sim.apply(command)
            while operation.outcome == "pending":
                sim.step()
            assert operation.outcome == "ok", command


@pytest.mark.parametrize(
    ("changes", "timeout_ms"),
    [
        ([{"datacenters": TWO}], 63),
        ([{"far_us": SECOND}], 15),
        ([{"datacenters": TWO, "timeout_us": 5 * MS}], 5),
        ([{"datacenters": TWO, "timeout_us": 5 * MS}, {"far_us": MS}, {"retries": 1}], 5),
        ([{"timeout_us": SECOND}, {"datacenters": TWO}], 1000),
        ([{"datacenters": TWO, "far_us": 60 * SECOND}], 60_000),
    ],
)
def test_only_more_distance_raises_a_timeout_that_is_too_short(changes: list[dict[str, Any]], timeout_ms: int) -> None:
    assert configured(*changes).settings.timeout_us == timeout_ms * MS
