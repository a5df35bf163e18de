"""A learner's runs, with what the second judge says about each read, for reads_property.test.js."""

from typing import Any

from tests.engine.properties.card import checked, kinds_of_reads
from tests.support.learner_runs import learner_run
from tests.support.observed_run import ObservedRun


def random_run(seed: int) -> tuple[ObservedRun, dict[str, Any]]:
    return learner_run(seed), {}


def describe(run: ObservedRun) -> dict[str, object]:
    return {"changes": checked(run.changes), "reads": kinds_of_reads(run)}
