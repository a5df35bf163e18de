"""The pages of the course, and what other pages need to link to their place in it."""

from itertools import pairwise
from typing import Any

from flask import abort, url_for
from msgspec import structs, to_builtins

from engine.worksheets.worksheet import GENERATORS
from webapp.challenges.catalog import BREAK
from webapp.course.endpoints import endpoints
from webapp.course.incidents import INCIDENTS, RUNS, SEED, case_of, terms_in, texts_of_case
from webapp.course.on_call import LINES_MAX, STREAK
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import current_language
from webapp.lab.exercises import exercises
from webapp.lessons.lesson import Lesson, Library
from webapp.lessons.outline import NUMBERS, OUTLINE, CourseChapter, CourseLesson, ExtraKind, LinkedReport, lesson_before
from webapp.lessons.rendering import plain_translation
from webapp.lessons.views import lesson_summary
from webapp.runs.replay import pack
from webapp.runs.scenarios import log_of
from webapp.runs.views import scenario_summary
from webapp.server.feature import Feature
from webapp.server.http.responses import page
from webapp.server.site import Site, site

feature = Feature("course", endpoints)

# Nearly every sentence has one of these, so an incident doesn't offer their definitions.
_EVERYDAY_TERMS = {"client", "crash", "node", "read", "write"}


@feature.setup
def _set_up(site: Site) -> None:
    site.public_pages += ["course", *(f"course/{chapter.name}" for chapter in OUTLINE.chapters), "course/rules"]
    site.public_pages += [f"incidents/{name}" for name in INCIDENTS]
    # Only pages that tell a question's story show its sentences.
    site.picked_texts["question.so_far"] = ["question."]
    # The engine picks most of a worksheet's sentences.
    site.picked_texts["worksheet.part"] = ["worksheet."]


def chapters() -> list[dict[str, Any]]:
    """Return all chapters. Each has its ``lessons``, and each of those has its ``extras``."""
    return [chapter_summary(chapter) for chapter in OUTLINE.chapters]


def own_lessons() -> list[dict[str, Any]]:
    """Return the site's own lessons, which are in no chapter."""
    return [linked(lesson) for lesson in site()[Library] if lesson.slug not in NUMBERS]


def chapter_summary(chapter: CourseChapter) -> dict[str, Any]:
    """Return a chapter. Its ``questions`` have an ``id``, under which browsers store the progress in them."""
    words = current_language().words
    name = chapter.name
    lessons = [linked(site()[Library].get(entry.slug)) | {"extras": _extras(entry)} for entry in chapter.lessons]
    return {text: words[f"chapter.{name}.{text}"] for text in ("topic", "asks", "about")} | {
        "name": name,
        "number": OUTLINE.chapters.index(chapter) + 1,
        "url": url_for("course.chapter", name=name),
        "minutes": sum(lesson["minutes"] for lesson in lessons),
        "lessons": lessons,
        "questions": {"id": f"questions-{name}"} | _check_link(chapter),
        "reading": chapter.reading,
    }


def _check_link(chapter: CourseChapter) -> dict[str, str]:
    """Return the address of a chapter's check, and the texts of links to it."""
    language = current_language()
    words = language.words
    texts = ("title", "about", "passing")
    if chapter.is_on_call:
        return {text: words[f"ticket.{text}"] for text in texts} | {
            "url": url_for("course.on_call"),
            "name": words["ticket.title"],
            "test_out": words["ticket.test_out"],
        }
    return {text: words[f"question.{text}"] for text in texts} | {
        "url": url_for("course.questions", name=chapter.name),
        "name": sentence("course.questions_of", {"number": OUTLINE.chapters.index(chapter) + 1}, language),
        "test_out": words["course.test_out"],
    }


def reviews() -> dict[str, Any]:
    """Return the ``lessons`` that wrong answers lead to, by slug, and the ``usual`` slug for each kind of question."""
    lessons = {}
    for slug, number in NUMBERS.items():
        lesson = site()[Library].get(slug)
        # A review starts at the first step, and offers the way back to the questions.
        path = f"lessons/{slug}?review#{lesson.experiment.steps[0].id}"
        lessons[slug] = {"number": number, "title": lesson_summary(lesson)["title"], "path": path}
    usual = {kind: slug for chapter in OUTLINE.chapters for kind, slug in chapter.questions.items()}
    return {"lessons": lessons, "usual": usual | OUTLINE.retired_questions, "by_hand": list(GENERATORS)}


def linked(lesson: Lesson) -> dict[str, Any]:
    """Return a lesson's summary, with its ``url``, and the ``rule`` that it teaches."""
    why = next((step.id for step in lesson.experiment.steps if step.kind == "why"), None)
    rule = plain_translation(lesson.prose.sections[why][0], lesson, current_language()) if why else ""
    return lesson_summary(lesson) | {"url": url_for("lessons.lesson", slug=lesson.slug), "rule": rule}


def _extras(entry: CourseLesson) -> list[dict[str, str]]:
    """Return a lesson's challenges and incidents, and one link for all of its exercises.

    A link gets its check mark once the learner's browser has solved all ``work_ids`` of its kind of ``work``.
    """
    links = [*map(_challenge_link, entry.challenges), *map(_incident_link, entry.incidents)]
    if entry.exercises:
        links.append(_lab_link(entry.exercises))
    return links


def _challenge_link(slug: str) -> dict[str, str]:
    words = current_language().words
    kind = "break" if any(challenge.slug == slug for challenge in BREAK) else "build"
    return {
        "kind": "challenge",
        "name": slug,
        "work": "challenges",
        "work_ids": slug,
        "title": words[f"challenge.{slug}.title"],
        "detail": words[f"course.challenge.{kind}"],
        "about": challenge_summary(slug),
        "url": url_for("challenges.challenges", slug=slug),
    }


@feature.app_template_global()
def challenge_summary(slug: str) -> str:
    """Return a built-in challenge's goal, after its story if it has one."""
    words = current_language().words
    return f"{words.get(f'challenge.{slug}.story', '')} {words[f'challenge.{slug}.goal']}".strip()


def _incident_link(name: str) -> dict[str, str]:
    texts = scenario_summary(RUNS[name])
    return {
        "kind": "incident",
        "name": name,
        "work": "incidents",
        "work_ids": name,
        "title": texts["title"],
        "detail": sentence("course.incident", {"system": INCIDENTS[name].system}, current_language()),
        "about": texts["claim"],
        "url": url_for("course.incident", name=name),
    }


def _lab_link(names: tuple[str, ...]) -> dict[str, str]:
    """Return a link to the first of these consecutive exercises. Its text has the numbers of all of them."""
    language = current_language()
    name = names[0]
    first_number = list(exercises()).index(name) + 1
    numbers = {"first": first_number, "last": first_number + len(names) - 1, "count": len(names)}
    return {
        "kind": "lab",
        "name": name,
        "work": "code",
        "work_ids": " ".join(names),
        "title": language.text("exercise", exercises()[name].title),
        "detail": sentence("course.exercises", numbers, language),
        "about": language.words["course.exercise_about"],
        "url": url_for("lab.lab", name=name),
    }


def _chapter_or_404(name: str) -> CourseChapter:
    return next((chapter for chapter in OUTLINE.chapters if chapter.name == name), None) or abort(404)


def _next_chapter(chapter: CourseChapter) -> dict[str, Any] | None:
    later_chapters = OUTLINE.chapters[OUTLINE.chapters.index(chapter) + 1 :]
    return chapter_summary(later_chapters[0]) if later_chapters else None


@feature.get("/course")
def contents() -> str:
    return page("course/contents", chapters=chapters(), own=own_lessons())


@feature.get("/course/rules")
def rules() -> str:
    return page("course/rules", script="course/chapter", chapters=chapters())


@feature.get("/course/<name>")
def chapter(name: str) -> str:
    return page(
        "course/chapter", chapter=chapter_summary(_chapter_or_404(name)), following=_next_chapter(_chapter_or_404(name))
    )


@feature.get("/course/<name>/questions")
def questions(name: str) -> str:
    chapter = _chapter_or_404(name)
    if chapter.is_on_call:
        abort(404)
    summary = chapter_summary(chapter)
    boot = {"questions": {"id": summary["questions"]["id"], "kinds": list(chapter.questions)}, "reviews": reviews()}
    return page("course/questions", boot, chapter=summary, following=_next_chapter(chapter))


@feature.get("/course/on-call")
def on_call() -> str:
    chapter = next(chapter for chapter in OUTLINE.chapters if chapter.is_on_call)
    summary = chapter_summary(chapter)
    boot = {"on_call": {"id": summary["questions"]["id"], "needed": STREAK, "lines_max": LINES_MAX}}
    return page("course/on_call", boot, chapter=summary, following=_next_chapter(chapter))


@feature.get("/incidents/<name>")
def incident(name: str) -> str:
    """Ask for an incident's cause, and then for its fix. The page has all runs, so it needs no engine."""
    run = RUNS.get(name) or abort(404)
    english = texts_of_case(name)
    texts = {code: current_language().text(code, text) for code, text in english.items()}
    # A longer term may contain a shorter one, so it's marked first.
    terms = sorted(terms_in(english.values()) - _EVERYDAY_TERMS, key=lambda term: (-len(term), term))
    return page(
        "course/incident",
        {"incident": name, "questions": to_builtins(case_of(name)), "texts": texts, "terms": terms},
        slug=name,
        incident=INCIDENTS[name],
        run=scenario_summary(run),
        symptom=texts[f"question.{name}.cause.situation"],
        packed=pack(*log_of(structs.replace(run, claim="", text=""), SEED)),
    )


@feature.app_template_global()
def reports_of(slug: str) -> dict[str, LinkedReport]:
    """Return the reports that the end of a lesson links to, by name."""
    return {name: report for name, report in OUTLINE.reports.items() if report.lesson == slug}


@feature.app_template_global()
def chapter_of(slug: str) -> dict[str, Any] | None:
    """Return the chapter of a lesson, or None for a site's or a teacher's own."""
    for chapter in OUTLINE.chapters:
        if any(lesson.slug == slug for lesson in chapter.lessons):
            return chapter_summary(chapter)
    return None


@feature.app_template_global()
def lesson_of(kind: ExtraKind, name: str) -> dict[str, Any] | None:
    """Return the lesson that a challenge, an incident, or an exercise belongs to."""
    slug = lesson_before(kind, name)
    return linked(site()[Library].get(slug)) if slug else None


@feature.app_template_global()
def lesson_after(slug: str) -> dict[str, Any] | None:
    """Return the next lesson of the same chapter, or the next of the site's own."""
    chapter = chapter_of(slug)
    lessons = chapter["lessons"] if chapter else own_lessons()
    return next((following for lesson, following in pairwise(lessons) if lesson["slug"] == slug), None)
