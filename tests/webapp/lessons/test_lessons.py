"""Every built-in lesson is complete and correct, and matches its transcript. To test only one, add ``-k SLUG``."""

import re
import sys
from collections.abc import Iterable, Iterator
from math import comb

import pytest

from engine import Simulation
from tests.support.lesson_problems import except_about_length
from tests.support.lesson_transcripts import FOLDER, transcript, transcript_of
from webapp.i18n.catalog import sentence
from webapp.i18n.translations import TRANSLATIONS, Translation, read_all
from webapp.lessons.checking import script_problems
from webapp.lessons.experiment import LessonProblem
from webapp.lessons.lesson import Lesson, begins_us, built_in
from webapp.lessons.outline import NUMBERS
from webapp.lessons.prose import TERMS, plain
from webapp.runs.scenarios import scenario_of, text_of

RENEW = f"if it is meant, run `{sys.executable} -m tests.webapp.lessons.renew` and read the difference"

LESSONS = list(built_in())
# Their workloads take as long to check as all other lessons together. CI only compares their transcripts.
LONG_RUNS = ("tune-w-r-n", "how-stale")

each = pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.slug)


# Words that readers understand without an explanation.
EVERYDAY = frozenset(
    {"client", "concurrent", "crash", "digest", "key", "message", "node", "outage", "read", "tie", "version", "write"}
)
# Explaining a term also explains its other name.
ALSO_CALLED = {"linearizable": "strong-consistency", "version-vector": "vector-clock"}


def terms_problems(lessons: Iterable[Lesson]) -> Iterator[LessonProblem]:
    """Yield the terms that are used before a ``q-term`` explains them."""
    words = {term: sentence(f"term.{term}.word") for term in TERMS}
    known = set(EVERYDAY)
    for lesson in lessons:
        for block in lesson.prose.blocks():
            known |= {mark.get("of", "") for mark in block.iter("q-term")}
            known |= {other for term, other in ALSO_CALLED.items() if term in known}
            if block.tag in ("h1", "h2") or block.get("class") in ("claim", "topics"):
                continue
            # This term contains another one.
            text = plain(block).replace("replication factor", "") if "replication-factor" in known else plain(block)
            for term, word in words.items():
                if term not in known and re.search(rf"\b{re.escape(word)}(?:e?s)?\b", text, re.IGNORECASE):
                    known.add(term)
                    yield lesson.prose.problem(block, f"{word} is used before a <q-term> explains it")


def test_every_entry_of_the_course_and_every_transcript_has_its_lesson() -> None:
    assert [lesson.slug for lesson in LESSONS] == list(NUMBERS)
    assert {path.stem for path in FOLDER.glob("*.txt")} == {lesson.slug for lesson in LESSONS}, RENEW


@each
def test_a_lesson_has_its_place_in_the_course_and_its_own_title(lesson: Lesson) -> None:
    assert lesson.slug in NUMBERS, "list it in webapp/content/course.yaml"
    prefix = lesson.number.replace(".", "")
    assert str(lesson.place) == prefix, f"it's lesson {lesson.number}, so name its files {prefix}-{lesson.slug}"
    assert [other.slug for other in LESSONS if other.title == lesson.title] == [lesson.slug]


@each
def test_a_heading_that_a_phone_may_hide_is_not_alone_in_naming_a_setting(lesson: Lesson) -> None:
    for step in lesson.experiment.steps:
        heading, *blocks = lesson.prose.sections[step.id]
        if step.kind not in ("predict", "why"):
            text = " ".join(map(plain, blocks))
            assert [setting for setting in re.findall(r"\w = \d+", plain(heading)) if setting not in text] == []


@pytest.fixture(scope="module")
def translations() -> list[Translation]:
    return read_all(TRANSLATIONS)


@each
def test_translations_have_the_markup_of_the_english_text(lesson: Lesson, translations: list[Translation]) -> None:
    for translation in translations:
        reasons = [reason for context, reason in translation.faults if context == lesson.context]
        assert reasons == [], translation.language.name


@pytest.mark.slow
@pytest.mark.parametrize(
    "lesson",
    [
        pytest.param(lesson, id=lesson.slug, marks=pytest.mark.release("course") if lesson.slug in LONG_RUNS else ())
        for lesson in LESSONS
    ],
)
def test_lessons_are_complete_and_match_their_runs(lesson: Lesson) -> None:
    assert except_about_length(lesson, script_problems(lesson)) == []
    kinds = [step.kind for step in lesson.experiment.steps]
    # ``in`` consumes the iterator, so this finds kinds only in this order.
    rest = iter(kinds)
    assert all(kind in rest for kind in ("claim", "predict", "why"))
    assert lesson.experiment.is_graded
    assert "number" in kinds
    assert sum(kind in ("do", "change", "goal", "by_hand") for kind in kinds) >= 2, (
        "an experiment, and a variation of it"
    )
    assert lesson.experiment.stated or not any(step.numbers for step in lesson.experiment.steps)


@each
def test_transcripts_have_not_changed(lesson: Lesson) -> None:
    golden = transcript_of(lesson.slug)
    assert golden.exists(), f"there is no transcript: {RENEW}"
    assert transcript(lesson).splitlines() == golden.read_text().splitlines(), RENEW


@each
def test_every_step_can_be_opened_and_shown(lesson: Lesson) -> None:
    """A step's room contains the canonical run up to this step. “Show me” continues it."""
    story, puzzle = lesson.experiment.story, lesson.experiment.puzzle
    for place, step in enumerate(story.steps):
        for show in (False, True):
            opening = lesson.opening(step.id, show=show)
            assert scenario_of(text_of(opening.scenario)) == opening.scenario
            if step.kind == "puzzle":
                assert opening.clock_us == begins_us(puzzle, 0)
                continue
            assert opening.clock_us == begins_us(story, place)
            before = sum(len(earlier.script) for earlier in story.steps[: place + show])
            assert len(opening.scenario.script) == before + len(story.scenario.prepared)
    opening = lesson.opening(story.steps[-2].id, show=True)
    simulation = Simulation(opening.scenario, opening.seed)
    simulation.run_until(opening.scenario.ends_us)
    assert simulation.digest() == lesson.run.digest


def test_the_nines_are_right() -> None:
    """Each node is up 99% of the time, independently of the others."""
    available = {}
    for row in built_in().get("how-many-may-fail").prose.sections["nines"].xpath(".//tr[td]"):
        needed, nodes = map(int, plain(row[0]).split(" of "))
        percent = plain(row[1]).removesuffix("%")
        available[nodes] = sum(comb(nodes, up) * 0.99**up * 0.01 ** (nodes - up) for up in range(needed, nodes + 1))
        assert f"{100 * available[nodes]:.{len(percent.partition('.')[2])}f}" == percent
    assert round((1 - available[4]) / (1 - available[3])) == 2, "four nodes lose their majority about twice as often"


@pytest.fixture(scope="module")
def unexplained_terms() -> list[LessonProblem]:
    return list(terms_problems(LESSONS))


@each
def test_terms_are_explained_before_they_are_used(lesson: Lesson, unexplained_terms: list[LessonProblem]) -> None:
    assert [str(problem) for problem in unexplained_terms if problem.file == lesson.prose.file] == []
    assert set(built_in().introduced()) <= set(TERMS)
