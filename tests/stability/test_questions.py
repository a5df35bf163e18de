"""The course's questions stay as they were asked. Never change or regenerate the sample.

A hand-in only has the kind of its question and a seed. So to change a question, retire its kind, and add a new one.
"""

import json

import pytest
from msgspec import to_builtins

from tests.support.stability import lines, samples
from webapp.course.question_kinds import draw


@pytest.mark.slow
def test_a_kind_and_a_seed_still_give_the_same_question() -> None:
    for asked in (json.loads(line) for sample in samples("questions.jsonl") for line in lines(sample)):
        question = draw(asked["name"], asked["seed"])
        card = json.loads(json.dumps(to_builtins(question.card)))
        del card["changes"]
        assert (card, question.answer.right) == (asked["card"], asked["right"]), asked["name"]
