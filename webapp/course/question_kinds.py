"""All kinds of question that end the chapters, by the names that course.yaml uses."""

from collections.abc import Callable

from engine.worksheets.worksheet import GENERATORS
from webapp.course.decisions import DECISIONS, Decision
from webapp.course.drafts import QuestionDraft
from webapp.course.predictions import PREDICTIONS, Prediction

DRAFTS_MAX = 200

KINDS: dict[str, Callable[[QuestionDraft], Prediction | Decision | None]] = {**PREDICTIONS, **DECISIONS}
"""The kinds that have choices."""

ALL_KINDS = (*KINDS, *GENERATORS)
"""With those that are worked by hand."""


def draw(name: str, seed: int, yield_control: Callable[[], None] = lambda: None) -> Prediction | Decision:
    """Return a question of a kind. ``yield_control`` is called between drafts, to let other tasks run."""
    for attempt in range(DRAFTS_MAX):
        question = KINDS[name](QuestionDraft(name, seed, attempt))
        yield_control()
        if question:
            return question
    raise RuntimeError(f"{name} finds nothing to ask in {DRAFTS_MAX} drafts with seed {seed}")
