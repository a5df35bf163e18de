"""No question of a check can be answered from habit, or by ruling out choices that are never right."""

from collections import Counter
from itertools import groupby
from typing import NamedTuple

import pytest

from engine.model.commands import OperationCommand
from engine.model.datatypes import items_of
from webapp.course.decisions import DECISIONS, Decision
from webapp.course.drafts import FRUIT
from webapp.course.predictions import PREDICTIONS, Prediction
from webapp.course.question_kinds import draw
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE

# A decision takes several runs, and its variants take turns.
SEEDS = dict.fromkeys(PREDICTIONS, 300) | dict.fromkeys(DECISIONS, 36)
IN_CHECKS = [kind for chapter in OUTLINE.chapters for kind in chapter.questions if kind in SEEDS]

# As in static/js/course/check.js.
STREAK = 3
# Some questions only have two sensible answers, so both limits leave room above what a coin gives.
SHARE_MAX = 0.62
FREE_STREAKS_MAX = 0.2


class Asked(NamedTuple):
    """What a question's choices mean, and what the page tells it from the previous one by."""

    choices: list[str]
    right: str
    gist: object


def meaning(choice: str, question: Prediction | Decision) -> str:
    """Name a fruit by when it first appears in the script. Other choices are their own meaning."""
    commands = [step.command for step in question.start.scenario.script if isinstance(step.command, OperationCommand)]
    fruit = [value for command in commands if (value := getattr(command, "value", None)) in FRUIT]
    names = list(dict.fromkeys(fruit))
    parts = items_of(choice) if choice.startswith("{") else [choice]
    return " and ".join(sorted(f"number {names.index(part) + 1}" if part in names else part for part in parts))


def asked_in_turn(kind: str) -> list[Asked]:
    """Return the questions that a learner gets one after another. The page skips one that looks like the last."""
    asked = []
    for seed in range(SEEDS[kind]):
        question = draw(kind, seed)
        assert isinstance(question, Prediction | Decision)
        card = question.card
        choices = [meaning(choice, question) for choice, _label in card.choices]
        gist = (card.quorums, card.rules, card.situation, card.choices)
        asked.append(Asked(choices, meaning(question.answer.right, question), gist))
    return [next(same) for _gist, same in groupby(asked, lambda one: one.gist)]


def flaws(kind: str) -> set[str]:
    """Return the ways in which a kind can be answered without its rule."""
    asked = asked_in_turn(kind)
    rights = Counter(one.right for one in asked)
    # Each question, and the right answers that a learner needs after missing it.
    misses = [
        (one, [later.right for later in asked[place + 1 : place + 1 + STREAK]])
        for place, one in enumerate(asked[:-STREAK])
    ]
    free_streaks = sum({*later} == {missed.right} for missed, later in misses)

    # If problems take turns, each has its own choices. Then it's enough that the next two have other answers.
    takes_turns = all(missed.right not in later[:2] for missed, later in misses)
    has_one_candidate = any(len(rights.keys() & one.choices) == 1 for one in asked)

    found = {
        "one answer is usually right": max(rights.values()) > SHARE_MAX * len(asked),
        "a miss shows the next answers": free_streaks > FREE_STREAKS_MAX * len(misses),
        "the other choices are never right": has_one_candidate and not takes_turns,
    }
    return {flaw for flaw, is_found in found.items() if is_found}


@pytest.mark.release("course")
@pytest.mark.parametrize("kind", IN_CHECKS)
def test_the_right_answer_varies(kind: str) -> None:
    assert flaws(kind) == set()


def test_in_the_lessons_each_place_is_about_as_often_right() -> None:
    steps = [step for lesson in built_in() for step in lesson.experiment.steps if step.kind == "predict"]
    places = Counter(step.choices.index(step.right) for step in steps if step.right)
    assert all(0.25 <= places[place] / places.total() <= 0.42 for place in range(3)), places
