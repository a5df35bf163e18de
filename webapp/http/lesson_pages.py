"""Lesson pages: the overview, each lesson, embedded lessons, and the glossary."""

from typing import Any

import msgspec
from flask import Blueprint

from engine.commands import Workload, Write
from webapp.http.request_context import site
from webapp.http.room_pages import page, sandbox_boot
from webapp.i18n.languages import spoken, translating
from webapp.lessons.experiment import Experiment, LessonStep
from webapp.lessons.lesson import Lesson
from webapp.lessons.prose import TERMS
from webapp.lessons.rendering import heard, render

lesson_pages = Blueprint("lessons", __name__)


@lesson_pages.get("/lessons")
def contents() -> str:
    lessons = [lesson_told(lesson) for lesson in site().lessons]
    return page("contents.html", "js/lessons/contents_page.js", {"lessons": lessons}, lessons=lessons)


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
    words, lessons = spoken().words, site().lessons
    first = {term: lesson_told(lessons.get(slug)) for term, slug in lessons.introduced().items()}
    terms = sorted(TERMS, key=lambda term: words[f"term.{term}.word"].casefold())
    return page("glossary.html", "js/lessons/glossary_page.js", {}, terms=terms, first=first)


@lesson_pages.get("/linearizability")
def linearizability() -> str:
    """Show the page for drawing and checking histories. The history is in the URL's fragment."""
    return page("linearizability.html", "js/histories/linearizability_page.js", {})


def _lesson(slug: str, *, embedded: bool) -> str:
    """Render a lesson. Raises Refused("unknown_lesson")."""
    lesson = site().lessons.get(slug)
    order = list(site().lessons)
    following = order[order.index(lesson) + 1 :]
    told = lesson_boot(lesson)
    return page(
        "lesson.html",
        "js/lessons/lesson_page.js",
        sandbox_boot(scenario=None) | told.pop("boot"),
        next=lesson_told(following[0]) if following else None,
        embedded=embedded,
        **told,
    )


def lesson_boot(lesson: Lesson, *, feedback: bool = True) -> dict[str, Any]:
    """Return a lesson's data for the template, and for the page's script as ``boot``. See ``render``."""
    told = lesson_told(lesson)
    steps = [_step(lesson.experiment, place) for place in range(len(lesson.experiment.steps))]
    if feedback:
        # The name of this goal can give a prediction away.
        steps = [each | {"proof": step.proof} for each, step in zip(steps, lesson.experiment.steps, strict=True)]
    return {
        "boot": {"lesson": {"slug": lesson.slug, "title": told["title"], "steps": steps}},
        "lesson": told,
        "prose": render(lesson, translating(lesson.context), spoken().words["lesson.unsure"], feedback=feedback),
    }


def _workload(step: LessonStep) -> dict[str, float] | None:
    """Return the first workload that the step's script starts."""
    for command in (cue.command for cue in step.script):
        if isinstance(command, Workload) and command.rate:
            return {"rate": command.rate, "read_share": command.read_share, "keys": command.keys}
    return None


def lesson_told(lesson: Lesson) -> dict[str, Any]:
    title, claim = (heard(block, translating(lesson.context)) for block in lesson.prose.root[:2])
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
    # Only the last question gets feedback immediately. In a class, the teacher reveals the others.
    right = step.right if step.kind == "keep" else None
    commands = [cue.command for cue in step.script]
    near = [{"id": near.id, "at_least": near.at_least, "until": near.until} for near in step.near]
    return same | {
        "right": right,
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
