"""Runs with traffic, with the problems that the second judge finds in them, for strip_property.test.js."""

from typing import Any

from engine.model.commands import Configure
from tests.engine.properties.strip import compare
from tests.support.observed_run import ObservedRun
from tests.support.traffic_runs import TrafficRun


def random_run(seed: int) -> tuple[ObservedRun, dict[str, Any]]:
    run = TrafficRun(seed)
    return run, {"compared": run.compared, "size": seed}


def describe(run: ObservedRun, compared: Configure | None = None, size: int = 0) -> dict[str, object]:
    """``compared`` has the settings of a second cluster. ``size`` is the number of the first drawing's size."""
    counts, problems, replay = compare(run, compared)
    keyframes = list(replay.keyframes.items())
    return {"counts": counts, "problems": problems, "clusters": replay.changes, "keyframes": keyframes, "size": size}
