"""Each field of a step is only accepted where it makes sense, and an error points to it."""

import copy
from pathlib import Path

import pytest
from msgspec import structs

from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.recorded import assert_recorded
from webapp.lessons.checking import _structure_problems
from webapp.lessons.lesson import Lesson, LessonFiles

LESSON = Lesson(Path("22-mine"), LessonFiles(PROSE, EXPERIMENT))
STEPS = LESSON.experiment.steps
PUZZLE = STEPS[-1]
EDITS = {
    **{f"as a {kind}": {"kind": kind} for kind in ("claim", "predict", "do", "goal", "number", "puzzle")},
    **{f"without {field}": {field: ()} for field in ("tasks", "script", "allowed", "choices")},
    **{f"with {field}": {field: getattr(PUZZLE, field)} for field in ("tasks", "script", "allowed", "actions")},
    **{f"with {field}": {field: True} for field in ("stops", "hides_threshold", "lucky_proof")},
    **{f"with {field}": {field: "down"} for field in ("select", "right", "proof")},
    **{f"with {field}": {field: 1} for field in ("speed", "lasts_ms")},
    "with a scenario": {"scenario": LESSON.experiment.scenario},
    "without a proof": {"proof": None},
    "with a repeated ID": {"id": "why"},
    "with a repeated choice": {"choices": ("yes", "yes")},
    "with unknown names": {"select": "no", "excerpt": ("down", "no"), "controls": ("settings:w", "no")},
    "with two lists": {"allowed": ({"type": ("crash", "restart"), "node": ("n1", "n2")},)},
    "impossible": {"impossible": PUZZLE.tasks},
    "as an impossible goal that stops": {"kind": "goal", "impossible": PUZZLE.tasks, "stops": True},
}


@pytest.mark.parametrize("kind", ["claim", "predict", "do", "puzzle"])
def test_the_problems_of_an_edited_step(kind: str) -> None:
    original = next(step for step in STEPS if step.kind == kind)
    problems = {}
    for name, fields in EDITS.items():
        steps = tuple(structs.replace(step, **fields) if step is original else step for step in STEPS)
        lesson = copy.copy(LESSON)
        lesson.experiment = structs.replace(LESSON.experiment, steps=steps)
        problems[name] = [f"{path}: {reason}" for path, reason in _structure_problems(lesson)]
    assert_recorded(__file__, kind, problems)
