"""Nothing is outside the course, and its pages lead from one part to the next."""

import re

import pytest
from lxml import html

from tests.support.http_client import fetch
from tests.support.server import Server
from webapp.challenges.catalog import BREAK, BUILD
from webapp.course.decisions import DECISIONS
from webapp.course.incidents import INCIDENTS
from webapp.course.question_kinds import ALL_KINDS
from webapp.lab.exercises import exercises
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import NUMBERS, OUTLINE

ENTRIES = [entry for chapter in OUTLINE.chapters for entry in chapter.lessons]


def links(server: Server, path: str, where: str = "//a") -> list[str]:
    answer = fetch(server, path)
    assert answer.status == 200, path
    return html.fromstring(answer.text).xpath(f"{where}/@href")


def test_everything_has_exactly_one_place() -> None:
    assert [entry.slug for entry in ENTRIES] == [lesson.slug for lesson in built_in()]
    assert sorted(name for entry in ENTRIES for name in entry.challenges) == sorted(
        challenge.slug for challenge in BREAK + BUILD
    )
    assert sorted(name for entry in ENTRIES for name in entry.incidents) == sorted(INCIDENTS)
    assert sorted(name for entry in ENTRIES for name in entry.exercises) == sorted(exercises())
    in_checks = [kind for chapter in OUTLINE.chapters for kind in chapter.questions]
    assert sorted([*in_checks, *OUTLINE.retired_questions]) == sorted(ALL_KINDS)
    assert {*OUTLINE.retired_questions.values()} <= NUMBERS.keys()
    for chapter in OUTLINE.chapters:
        assert len(chapter.questions.keys() & DECISIONS.keys()) == (0 if chapter.is_on_call else 1)
        assert {*chapter.questions.values()} <= {lesson.slug for lesson in chapter.lessons}
    assert max(len(entry.challenges + entry.incidents + entry.exercises[:1]) for entry in ENTRIES) == 3


def test_each_lesson_has_a_question_in_its_chapters_check() -> None:
    chapters = [chapter for chapter in OUTLINE.chapters if not chapter.is_on_call]
    untested = [
        entry.slug for chapter in chapters for entry in chapter.lessons if entry.slug not in chapter.questions.values()
    ]
    assert untested == []


@pytest.mark.slow
def test_the_next_steps_lead_through_the_whole_course(server: Server) -> None:
    visited = links(server, "/course", "//a[@id='go']")
    while visited[-1] != "/course/rules":
        (onward,) = links(server, visited[-1], "//a[contains(@class, 'next-step')]")
        # A chapter's page starts its first lesson.
        is_chapter = re.fullmatch(r"/course/(?!rules)\w+", onward)
        visited.append(links(server, onward, "//a[@class='button primary']")[0] if is_chapter else onward)
    parts = [
        [
            *(f"/lessons/{entry.slug}" for entry in chapter.lessons),
            "/course/on-call" if chapter.is_on_call else f"/course/{chapter.name}/questions",
        ]
        for chapter in OUTLINE.chapters
    ]
    assert visited == [*(path for part in parts for path in part), "/course/rules"]
    assert links(server, "/course/rules", "//main//li/a") == [f"/lessons/{slug}" for slug in NUMBERS]


def test_a_chapter_does_not_count_what_it_lacks(server: Server) -> None:
    facts = html.fromstring(fetch(server, "/course").text).xpath("//*[@class='chapter-facts']/text()")
    assert facts[0].endswith("challenges") and facts[1].endswith("1 incident")
    assert re.fullmatch(r"\d+\smin", facts[-1])


def test_any_lesson_is_two_clicks_from_the_home_page(server: Server) -> None:
    assert "/course" in links(server, "/")
    assert {f"/lessons/{slug}" for slug in NUMBERS} <= {*links(server, "/course")}


@pytest.mark.slow
def test_extras_and_their_lessons_link_to_each_other(server: Server) -> None:
    for entry in ENTRIES:
        lesson = f"/lessons/{entry.slug}"
        paths = [
            *(f"/challenges/{name}" for name in entry.challenges),
            *(f"/incidents/{name}" for name in entry.incidents),
        ]
        exercises = [f"/lab/{name}" for name in entry.exercises]
        assert links(server, lesson, "//a[contains(@class, 'extra')]") == paths + exercises[:1]
        assert all(lesson in links(server, path) for path in paths + exercises), lesson


def test_an_unknown_chapter_has_no_pages(server: Server) -> None:
    assert fetch(server, "/course/none").status == fetch(server, "/course/none/questions").status == 404
