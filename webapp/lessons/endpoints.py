"""Endpoints of the quiz. They reveal the correct choice only after an answer."""

from typing import Annotated, TypeAlias

from msgspec import Meta

from engine.outcomes import Refused
from webapp.lessons.quiz.quiz import QUESTIONS, SEED_MAX, Feedback, QuestionCard, card, feedback, question_of
from webapp.server.endpoints import ApiCall, Arguments

Seed: TypeAlias = Annotated[int, Meta(ge=0, le=SEED_MAX)]


class QuestionArguments(Arguments, frozen=True):
    """URL parameters for a question. ``number`` counts from 1."""

    seed: Seed
    number: Annotated[int, Meta(ge=1, le=QUESTIONS)]


class AnswerArguments(QuestionArguments, frozen=True):
    """URL parameters for an answer. ``choice`` is the ID of one of the choices."""

    choice: Annotated[str, Meta(max_length=40)]


def question(call: ApiCall, wanted: QuestionArguments) -> QuestionCard:
    """Return a question without its correct choice."""
    return card(wanted.seed, wanted.number, call.rooms.yield_control)


def answer(call: ApiCall, given: AnswerArguments) -> Feedback:
    """Return the feedback to an answer, and the run that shows why."""
    question = question_of(given.seed, given.number, call.rooms.yield_control)
    if given.choice not in question.choices:
        raise Refused("invalid", "choice", reason=f"one of {', '.join(question.choices)} is expected")
    return feedback(question, given.choice)
