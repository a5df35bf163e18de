"""The search is tuned by hand, and most mistakes in it only make it weaker. So its choices are recorded.

If they change on purpose, `make bench NAME=lab` shows whether it still finds every wrong protocol.
"""

import zlib
from collections import Counter

import pytest

from engine.lab.runtime.exercise import Rubric
from engine.lab.runtime.program import Program
from engine.lab.search.examine import _Sampler
from tests.support.lab_protocols import PRIMARY_BACKUP, exercise_with, solution
from tests.support.recorded import assert_recorded
from webapp.lab.exercises import exercises

pytestmark = pytest.mark.slow

ALL_FAULTS = exercise_with("LongRuns(faults=['restart', 'crash', 'duplicate', 'loss', 'timeout'], faults_max=6)")
CASES = {name: (solution(name), exercise.file, 6) for name, exercise in list(exercises().items())[-3:]}
CASES["all faults"] = PRIMARY_BACKUP, ALL_FAULTS, 30


@pytest.mark.parametrize("name", CASES)
def test_the_same_seed_gives_the_same_random_runs(name: str) -> None:
    source, file, run_count = CASES[name]
    program, rubric = Program(source), Rubric(file)
    program.on_call = rubric.on_call
    summaries = {}
    for check in rubric.checks:
        sampler = _Sampler(program, rubric, check, seed=0)
        actions = [action for _ in range(run_count) for action in sampler._random_run().actions]
        order = " ".join(f"{action.kind} {action.source} {action.target} {action.message}" for action in actions)
        summaries[check.name] = {**Counter(action.kind for action in actions), "order": zlib.crc32(order.encode())}
    assert_recorded(__file__, name, summaries)
