"""Pages for learners: the home page, the lessons, the glossary, and the quiz."""

import secrets
import time
from typing import Annotated, Any

import msgspec
from flask import Blueprint, Response, make_response, redirect, request, url_for
from msgspec import Meta, Struct
from werkzeug.wrappers import Response as AnyResponse

from engine.commands import Workload, Write
from webapp.i18n.languages import current_language, translating
from webapp.lessons.endpoints import Seed
from webapp.lessons.experiment import Experiment, LessonStep
from webapp.lessons.lesson import Lesson
from webapp.lessons.prose import TERMS
from webapp.lessons.quiz.quiz import LEVELS, MAKERS, QUESTIONS, SEED_MAX
from webapp.lessons.rendering import plain_translation, render
from webapp.rooms.scenarios import HOME
from webapp.rooms.views import sandbox_boot
from webapp.server.pages import SERVERLESS, page
from webapp.server.request_context import arguments, site

lesson_pages = Blueprint("lessons", __name__)


@lesson_pages.get("/lessons")
def contents() -> str:
    lessons = [lesson_summary(lesson) for lesson in site().lessons]
    return page("lessons/contents.html", "js/lessons/contents_page.js", {"lessons": lessons}, lessons=lessons)


@lesson_pages.get("/lessons/<slug>")
def lesson(slug: str) -> str:
    return _lesson(slug, embedded=False)


@lesson_pages.get("/lessons/<slug>/prose")
def prose(slug: str) -> str:
    """Return only a lesson's text, for pages that show parts of it. Raises Refused("unknown_lesson")."""
    return str(lesson_boot(site().lessons.get(slug))["prose"])


@lesson_pages.get("/embed/lessons/<slug>")
def embedded_lesson(slug: str) -> str:
    return _lesson(slug, embedded=True)


@lesson_pages.get("/glossary")
def glossary() -> str:
    """Show all terms in alphabetical order, each with the first lesson that uses it."""
    words, lessons = current_language().words, site().lessons
    first = {term: lesson_summary(lessons.get(slug)) for term, slug in lessons.introduced().items()}
    terms = sorted(TERMS, key=lambda term: words[f"term.{term}.word"].casefold())
    return page("lessons/glossary.html", "js/lessons/glossary_page.js", {}, terms=terms, first=first)


def _lesson(slug: str, *, embedded: bool) -> str:
    """Render a lesson. Raises Refused("unknown_lesson")."""
    lesson = site().lessons.get(slug)
    order = list(site().lessons)
    following = order[order.index(lesson) + 1 :]
    data = lesson_boot(lesson)
    return page(
        "lessons/lesson.html",
        "js/lessons/lesson_page.js",
        sandbox_boot(scenario=None) | data.pop("boot"),
        next=lesson_summary(following[0]) if following else None,
        embedded=embedded,
        **data,
    )


def lesson_boot(lesson: Lesson, *, feedback: bool = True) -> dict[str, Any]:
    """Return a lesson's data for the template, and for the page's script as ``boot``. See ``render``."""
    data = lesson_summary(lesson)
    steps = [_step(lesson.experiment, place) for place in range(len(lesson.experiment.steps))]
    if feedback:
        # The name of this goal can give a prediction away.
        steps = [each | {"proof": step.proof} for each, step in zip(steps, lesson.experiment.steps, strict=True)]
    return {
        "boot": {"lesson": {"slug": lesson.slug, "title": data["title"], "steps": steps}},
        "lesson": data,
        "prose": render(
            lesson, translating(lesson.context), current_language().words["lesson.unsure"], feedback=feedback
        ),
    }


def _workload(step: LessonStep) -> dict[str, float] | None:
    """Return the first workload that the step's script starts."""
    for command in (cue.command for cue in step.script):
        if isinstance(command, Workload) and command.rate:
            return {"rate": command.rate, "read_share": command.read_share, "keys": command.keys}
    return None


def lesson_summary(lesson: Lesson) -> dict[str, Any]:
    title, claim = (plain_translation(block, translating(lesson.context)) for block in lesson.prose.root[:2])
    return {
        "slug": lesson.slug,
        "number": lesson.number,
        "title": title,
        "claim": claim,
        "minutes": lesson.prose.minutes,
        "steps": len(lesson.experiment.steps),
    }


def _step(experiment: Experiment, place: int) -> dict[str, Any]:
    """Return a step for the page. See LessonStep in static/js/app.js."""
    step = experiment.steps[place]
    is_puzzle = step.kind == "puzzle"
    same = {
        name: getattr(step, name)
        for name in ("id", "kind", "controls", "choices", "view", "select", "stops", "actions")
    }
    tasks = [goal.id for goal in step.tasks]
    commands = [cue.command for cue in step.script]
    near = [{"id": near.id, "at_least": near.at_least, "until": near.until} for near in step.near]
    return same | {
        "tasks": tasks,
        "proofs": [goal.id for goal in step.proofs if tasks],
        "moves": msgspec.to_builtins({task: step.moves(task) for task in tasks}),
        "stopped": experiment.is_stopped(place) and not is_puzzle,
        "awaits": experiment.awaited(place),
        "allowed": msgspec.to_builtins(step.options),
        "solution": msgspec.to_builtins(commands if is_puzzle else []),
        "near": near,
        "show": bool(step.script),
        "writes": [{"client": each.client, "value": each.value} for each in commands if isinstance(each, Write)],
        "workload": _workload(step),
    }


home_page = Blueprint("home", __name__)


@home_page.get("/")
def home() -> str | AnyResponse:
    """Show a live cluster to break, and where to go next. A link that names a scenario opens it in a sandbox."""
    query = request.args
    if name := query.get("scenario"):
        return redirect(url_for("pages.scenario", name=name, seed=query.get("seed"), lang=query.get("lang")))
    lessons = [lesson_summary(lesson) for lesson in site().lessons]
    boot = {"room": None, "scenario": HOME.scenario.name, "seed": None, "run": None, "lessons": lessons}
    return page("lessons/home.html", "js/rooms/home_page.js", boot)


quiz_pages = Blueprint("quiz", __name__)


class PageArguments(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters of the quiz. Without a seed, it's today's quiz. ``beat`` is the score of a friend."""

    seed: Seed | None = None
    beat: Annotated[int, Meta(ge=0, le=QUESTIONS)] | None = None


@quiz_pages.get("/lessons/quiz")
def quiz_page() -> Response:
    """Show a quiz. The page picks today's seed, because only the browser knows the learner's time zone."""
    wanted = arguments(PageArguments)
    quiz = {
        "seed": wanted.seed,
        "beat": wanted.beat,
        "next_seed": secrets.randbelow(SEED_MAX),
        "wall_ms": round(time.time() * 1000),
        "levels": [level.name for level in LEVELS for _ in range(level.questions)],
        "lessons": [lesson_summary(lesson) for lesson in site().lessons if lesson.slug in MAKERS],
    }
    if SERVERLESS in request.environ:
        # The browser sets these. Otherwise, each build would look like a new version.
        del quiz["next_seed"], quiz["wall_ms"]
    response = make_response(page("lessons/quiz.html", "js/lessons/quiz_page.js", {"quiz": quiz}))
    response.headers["Cache-Control"] = "no-store"
    return response
