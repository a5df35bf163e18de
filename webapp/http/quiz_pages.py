"""The quiz page and its questions. The server reveals the correct choice only after an answer."""

import secrets
import time
from typing import Annotated, Any, TypeAlias

from flask import Blueprint, Response, make_response, request
from msgspec import Meta, Struct

from engine.outcomes import Refused
from webapp.http import responses
from webapp.http.lesson_pages import lesson_told
from webapp.http.request_context import arguments, site
from webapp.http.room_pages import page
from webapp.http.room_pages import refused as refused_page
from webapp.lessons.quiz.quiz import LEVELS, MAKERS, QUESTIONS, SEED_MAX, card, feedback, question_of

review_pages = Blueprint("review", __name__)

Seed: TypeAlias = Annotated[int, Meta(ge=0, le=SEED_MAX)]


class PageArguments(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters of the quiz. Without a seed, it's today's quiz. ``beat`` is the score of a friend."""

    seed: Seed | None = None
    beat: Annotated[int, Meta(ge=0, le=QUESTIONS)] | None = None


class QuestionArguments(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters for a question. ``number`` counts from 1."""

    seed: Seed
    number: Annotated[int, Meta(ge=1, le=QUESTIONS)]


class AnswerArguments(QuestionArguments, frozen=True, forbid_unknown_fields=True):
    """URL parameters for an answer. ``choice`` is the ID of one of the choices."""

    choice: Annotated[str, Meta(max_length=40)]


@review_pages.errorhandler(Refused)
def refused(error: Refused) -> Any:
    return refused_page(error) if request.endpoint == "review.review" else responses.refusal(error)


@review_pages.get("/lessons/review")
def review() -> Response:
    """Show a quiz. The page picks today's seed, because only the browser knows the learner's time zone."""
    wanted = arguments(PageArguments)
    quiz = {
        "seed": wanted.seed,
        "beat": wanted.beat,
        "next_seed": secrets.randbelow(SEED_MAX),
        "wall_ms": round(time.time() * 1000),
        "levels": [level.name for level in LEVELS for _ in range(level.questions)],
        "lessons": [lesson_told(lesson) for lesson in site().lessons if lesson.slug in MAKERS],
    }
    response = make_response(page("review.html", "js/pages/review.js", {"review": quiz}))
    response.headers["Cache-Control"] = "no-store"
    return response


@review_pages.get("/lessons/review/question")
def question() -> Response:
    """Return a question without its correct choice."""
    wanted = arguments(QuestionArguments)
    return responses.json(card(wanted.seed, wanted.number, site().rooms.yield_control))


@review_pages.get("/lessons/review/answer")
def answer() -> Response:
    """Return the feedback to an answer, and the run that shows why."""
    given = arguments(AnswerArguments)
    question = question_of(given.seed, given.number, site().rooms.yield_control)
    if given.choice not in question.choices:
        raise Refused("invalid", "choice", reason=f"one of {', '.join(question.choices)} is expected")
    return responses.json(feedback(question, given.choice))
