"""Pages for learners: the lessons and the glossary."""

from collections.abc import Callable
from functools import partial
from typing import Any
from unicodedata import normalize

import msgspec
from flask import Response, json, request, url_for
from jinja2.utils import htmlsafe_json_dumps

from engine.model.commands import Command, Gossip, Workload, Write
from engine.model.outcomes import Refused
from engine.worksheets.worksheet import solution
from webapp.content.worksheets import WORKSHEETS
from webapp.i18n.catalog import Language
from webapp.i18n.languages import current_language
from webapp.lessons.checking import blocking_problems
from webapp.lessons.experiment import BrokenLesson, Experiment, LessonStep
from webapp.lessons.lesson import Lesson, Library, begins_us, built_in
from webapp.lessons.maps import saved_hints
from webapp.lessons.outline import ANSWERS, NUMBERS
from webapp.lessons.prose import TERMS
from webapp.lessons.rendering import plain_translation, render, withheld_words
from webapp.lessons.requests import LESSON_REQUESTS, OpenLesson
from webapp.rooms.answers import Joined
from webapp.rooms.broadcast import Viewer
from webapp.rooms.sockets import RoomSockets
from webapp.rooms.views import sandbox_boot
from webapp.server.feature import Feature
from webapp.server.http.responses import JsonResponse, page
from webapp.server.site import Site, site

feature = Feature("lessons", requests=LESSON_REQUESTS)


class WithheldWords(msgspec.Struct, frozen=True):
    """The pieces of text that a student's live page came without, up to the next vote."""

    pieces: list[str]


@feature.setup
def _set_up(site: Site) -> None:
    """Load the built-in lessons and the site's own. Raises BrokenLesson."""
    folder = site.settings.lessons
    # This library only checks the lessons, and is discarded along with their runs.
    own_lessons = Library(folder)
    if problems := [problem for lesson in own_lessons for problem in blocking_problems(lesson)]:
        raise BrokenLesson(*problems)
    lessons = site.add(Library(folder, base=built_in()))
    for lesson in own_lessons:
        lessons.get(lesson.slug).measured = lesson.measure()
    site.public_pages += [*(f"lessons/{lesson.slug}" for lesson in lessons), "glossary"]
    site.unlinked_pages += [f"embed/lessons/{lesson.slug}" for lesson in lessons]

    def open_lesson(viewer: Viewer, request: OpenLesson) -> Joined:
        start = partial(lessons.opening, request.slug, request.step, request.show)
        return site[RoomSockets].begin(viewer, start, replaces=request.replaces)

    site.sockets.on(OpenLesson, open_lesson)


@feature.get("/lessons/<slug>")
@feature.get("/embed/lessons/<slug>", endpoint="embedded_lesson", defaults={"embedded": True})
def lesson(slug: str, embedded: bool = False) -> str:
    """Render a lesson. Raises Refused("unknown_lesson")."""
    lesson = site()[Library].get(slug)
    data = lesson_boot(lesson, renderer=partial(render, printable=True))
    boot = sandbox_boot(scenario=None, first_frame=lesson.first_frame) | data.pop("boot")
    return page("lessons/lesson", boot, may_show_console=lesson.scenario.has_console, embedded=embedded, **data)


@feature.get("/lessons/<slug>/prose")
def prose(slug: str) -> str:
    """Return only a lesson's text and its plan, for a projector. Raises Refused("unknown_lesson")."""
    data = lesson_boot(site()[Library].get(slug))
    plan = htmlsafe_json_dumps(data["boot"]["lesson"], dumps=json.dumps)
    return f'{data["prose"]}<script type="application/json" id="plan">{plan}</script>'


@feature.get("/lessons/<slug>/words/<step>")
def words(slug: str, step: str) -> JsonResponse[WithheldWords]:
    """Return the words that a student's live page needs at a step. Raises Refused: unknown_lesson, unknown_step."""
    return JsonResponse(WithheldWords(withheld_words(site()[Library].get(slug), current_language(), step)))


@feature.get("/hints/<slug>.json")
def hints(slug: str) -> Response:
    """Return a lesson's maps by step, or none if they're out of date. Raises Refused("unknown_lesson")."""
    # Only listed lessons have hints, so there's no need to load a class for a teacher's own.
    lesson = next((lesson for lesson in site()[Library] if lesson.slug == slug), None)
    if lesson is None:
        raise Refused("unknown_lesson", "slug")
    saved = saved_hints(lesson)
    response = Response(msgspec.json.encode(saved.steps if saved else {}), mimetype="application/json")
    response.cache_control.no_cache = True
    response.add_etag()
    response.make_conditional(request)
    return response


@feature.get("/glossary")
def glossary() -> str:
    """Show the short answers. Then show all terms in alphabetical order, each with the first lesson that uses it."""
    words = current_language().words
    lessons = site()[Library]
    first_lessons = {term: lesson_summary(lessons.get(slug)) for term, slug in lessons.introduced().items()}

    def spelling(term: str) -> str:
        # Accents don't count. A term in another script is found by the English one, which is next to it.
        heading = words[f"term.{term}.word"] + current_language().english_term(term)
        return normalize("NFD", heading).encode("ascii", "ignore").decode().casefold()

    terms = sorted(TERMS, key=spelling)
    return page("lessons/glossary", answers=ANSWERS, numbers=NUMBERS, terms=terms, first=first_lessons)


def lesson_boot(lesson: Lesson, *, renderer: Callable[[Lesson, Language], str] = render) -> dict[str, Any]:
    """Return a lesson's data for the template, and for the page's script as ``boot``."""
    summary = lesson_summary(lesson)
    bystanders = _idle_clients(lesson.experiment.story)
    steps = [_step(lesson.experiment, place, bystanders) for place in range(len(lesson.experiment.steps))]
    picture = {
        "hides_quorums": lesson.experiment.hides_quorums,
        "prepared_us": begins_us(lesson.experiment, 0),
        "has_gossip": any(isinstance(command, Gossip) for command in _commands(lesson.experiment)),
    }
    has_hints = lesson.hints_file is not None and lesson.hints_file.exists()
    goals = {
        "hints": url_for("lessons.hints", slug=lesson.slug) if has_hints else None,
        "hides_impossible": lesson.experiment.hides_impossible,
    }
    boot = {"lesson": {"slug": lesson.slug, "title": summary["title"], "steps": steps, **picture, **goals}}
    return {"boot": boot, "lesson": summary, "prose": renderer(lesson, current_language())}


def lesson_summary(lesson: Lesson) -> dict[str, Any]:
    title, claim, topics = (plain_translation(block, lesson, current_language()) for block in lesson.prose.root[:3])
    return {
        "slug": lesson.slug,
        "number": lesson.number,
        "title": title,
        "claim": claim,
        "topics": topics,
        "minutes": lesson.prose.minutes,
        "steps": len(lesson.experiment.steps),
    }


def _step(experiment: Experiment, place: int, bystanders: list[str]) -> dict[str, Any]:
    """Return a step for the page. See LessonStep in static/js/app.js."""
    step = experiment.steps[place]
    is_puzzle = step.kind == "puzzle"
    fields = ("id", "kind", "controls", "choices", "view", "cluster", "select", "stops", "actions", "proof")
    tasks = [goal.id for goal in step.tasks]
    commands = [cue.command for cue in step.script]
    writes = [command for command in commands if isinstance(command, Write)]
    return {name: getattr(step, name) for name in fields} | {
        "tasks": tasks,
        "worksheet": _worksheet(step),
        "is_puzzle": experiment.is_graded and place == len(experiment.steps) - 1,
        "excerpt": step.excerpt,
        "is_goal": step.is_goal,
        "takes_any_line": step.takes_any_line,
        "impossible": [goal.id for goal in step.impossible],
        "numbers": [number.id for number in step.numbers],
        "proofs": [goal.id for goal in step.proofs] if tasks else [],
        "moves": msgspec.to_builtins({task: step.moves(task) for task in tasks}),
        "stopped": experiment.is_stopped(place) and not is_puzzle,
        "hides_threshold": experiment.hides_threshold(place),
        "prepared_us": begins_us(experiment.part_of(step.id)[0], 0),
        "awaits": experiment.awaited(place),
        "allowed": msgspec.to_builtins(step.options),
        "solution": msgspec.to_builtins(commands if step.is_goal else []),
        "near": [{name: getattr(near, name) for name in ("id", "at_least", "until", "together")} for near in step.near],
        "writes": [{"client": write.client, "value": write.value} for write in writes],
        "bystanders": [] if is_puzzle else bystanders,
    }


def _worksheet(step: LessonStep) -> dict[str, str] | None:
    """Return the name of a step's worksheet, and the taps that it starts with."""
    if not step.worksheet:
        return None
    return {"name": step.worksheet, "taps": solution(WORKSHEETS[step.worksheet]) if step.kind == "why" else ""}


def _commands(experiment: Experiment) -> list[Command]:
    """Return the commands of the scripts, and those that the story's steps allow."""
    scripted = [cue.command for step in experiment.steps for cue in step.script]
    return scripted + [command for step in experiment.steps if step.kind != "puzzle" for command in step.commands]


def _idle_clients(story: Experiment) -> list[str]:
    """Return the clients that no step of a story uses, unless it uses none. A workload uses them all."""
    commands = _commands(story)
    if any(isinstance(command, Workload) for command in commands):
        return []
    used = {getattr(command, "client", None) for command in commands}
    return [client for client in story.scenario.clients if client not in used] if any(used) else []
