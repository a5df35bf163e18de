"""The quiz page. Its questions come from ``webapp.api.quiz``."""

import secrets
import time
from typing import Annotated

from flask import Blueprint, Response, make_response, request
from msgspec import Meta, Struct

from webapp.api.quiz import Seed
from webapp.http.lesson_pages import lesson_told
from webapp.http.request_context import arguments, site
from webapp.http.room_pages import SERVERLESS, page
from webapp.lessons.quiz.quiz import LEVELS, MAKERS, QUESTIONS, SEED_MAX

review_pages = Blueprint("review", __name__)


class PageArguments(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters of the quiz. Without a seed, it's today's quiz. ``beat`` is the score of a friend."""

    seed: Seed | None = None
    beat: Annotated[int, Meta(ge=0, le=QUESTIONS)] | None = None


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
    if SERVERLESS in request.environ:
        # The browser sets these. Otherwise, each build would look like a new version.
        del quiz["next_seed"], quiz["wall_ms"]
    response = make_response(page("review.html", "js/lessons/quiz_page.js", {"review": quiz}))
    response.headers["Cache-Control"] = "no-store"
    return response
