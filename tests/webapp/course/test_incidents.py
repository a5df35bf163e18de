"""The incidents as cases: their runs, their words, and their addresses."""

import re
from collections.abc import Iterable
from itertools import combinations

import lxml.html
import pytest

from engine.model.changes import OperationState
from tests.support.embedded import EmbeddedRun
from tests.support.http_client import boot, fetch
from tests.support.incidents import WITHOUT_A_PAGE
from tests.support.scenario_transcripts import Run
from tests.support.server import UNLIMITED, Server
from webapp.course.incidents import INCIDENTS, RUNS, SEED, decisions_of, terms_in, texts_of_case
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE, lesson_before
from webapp.runs.replay import pack
from webapp.runs.scenarios import log_of

pytestmark = pytest.mark.slow

SETTINGS = UNLIMITED

each_incident = pytest.mark.parametrize("name", INCIDENTS)


def endings(operations: Iterable[OperationState]) -> list[tuple[str, str | None, int | None]]:
    return [(operation.outcome, operation.value, operation.responded_us) for operation in operations]


def test_each_report_has_two_sentences_and_its_own_source() -> None:
    for incident in INCIDENTS.values():
        assert len(re.findall(r"[.?!]”?(?: |$)", incident.report)) == 2, incident.title
    assert len({incident.source for incident in INCIDENTS.values()}) == len(INCIDENTS)


@each_incident
def test_the_right_cause_is_the_reported_run_and_every_other_choice_has_its_own(name: str) -> None:
    cause, fix = decisions_of(name)
    assert cause.start.scenario == RUNS[name]
    assert all(one.run.changes != other.run.changes for one, other in combinations(cause.options, 2))
    assert all(one.run.changes != other.run.changes for one, other in combinations([cause.right, *fix.options], 2))
    for option in (*cause.options, *fix.options):
        assert "pending" not in {operation.outcome for operation in option.run.operations}, option.name
        # A packed log refuses a command that a scenario would skip.
        opened = EmbeddedRun({"run": pack(*log_of(option.run.start.scenario, SEED))})
        assert endings(opened.all("operation").values()) == endings(option.run.operations)


def test_neither_its_place_nor_its_length_gives_the_right_choice_away() -> None:
    places = []
    longest = 0
    for name in INCIDENTS:
        for decision, question in zip(decisions_of(name), INCIDENTS[name].questions(name).values(), strict=True):
            places.append(decision.options.index(decision.right))
            longest += decision.right.name == max(question.choices, key=lambda key: len(question.choices[key].label))
    assert max(longest, *map(places.count, places)) <= len(places) / 2


def taught_by(slug: str | None) -> set[str]:
    """Return the terms that a lesson and those before it introduce."""
    lessons = list(built_in())
    place = [lesson.slug for lesson in lessons].index(slug or "")
    return {term for lesson in lessons[: place + 1] for term in lesson.prose.root.xpath(".//q-term/@of")}


def terms_on_stage(name: str) -> set[str]:
    """Return the terms that the picture needs for any of an incident's runs."""
    options = [option for decision in decisions_of(name) for option in decision.options]
    operations = [operation for option in options for operation in option.run.operations]
    has_leader = RUNS[name].settings.strategy == "leader"
    shown = {
        "leader" if has_leader else "coordinator": any(operation.via for operation in operations),
        "tombstone": any(operation.type in ("delete", "clear") for operation in operations),
        "unavailable": any(operation.code == "unavailable" for operation in operations),
    }
    return {term for term, is_shown in shown.items() if is_shown}


@each_incident
def test_an_incident_is_only_offered_after_its_words_were_taught(name: str) -> None:
    incident = INCIDENTS[name]
    used = terms_in([incident.title, incident.report, incident.text, *texts_of_case(name).values()])
    assert (used | terms_on_stage(name)) - taught_by(lesson_before("incidents", name)) == set()


def test_terms_are_found_in_the_plural_but_not_inside_others() -> None:
    texts = ["Speculative retries, and tombstones.", "A version vector is ready."]
    assert terms_in(texts) == {"speculative-retry", "tombstone", "version-vector"}


@each_incident
def test_a_page_has_its_texts_its_source_and_its_run_for_the_sandbox(server: Server, name: str) -> None:
    text = fetch(server, f"/incidents/{name}").text
    data = boot(text)
    for question in data["questions"]:
        card, answer = question["card"], question["answer"]
        labels = [label for _, label in card["choices"]]
        reasons = [choice["why"] for choice in (answer, *answer["wrong"].values())]
        sentences = [card["asks"], card["situation"], *labels, *reasons]
        assert {sentence["code"] for sentence in sentences} <= data["texts"].keys()
    links = lxml.html.fromstring(text).get_element_by_id("ending").xpath(".//@href")
    assert INCIDENTS[name].source in links
    (packed,) = (link.removeprefix("/run#") for link in links if link.startswith("/run#"))
    opened = EmbeddedRun({"run": packed})
    assert endings(opened.all("operation").values()) == endings(Run(RUNS[name], SEED).operations.values())


def test_a_lesson_links_to_the_source_of_a_report_that_is_no_case(server: Server) -> None:
    assert OUTLINE.reports.keys() == WITHOUT_A_PAGE.keys()
    for name, report in WITHOUT_A_PAGE.items():
        lesson = fetch(server, f"/lessons/{OUTLINE.reports[name].lesson}")
        ending = lxml.html.fromstring(lesson.text).get_element_by_id("lesson-ahead")
        assert ending.xpath(".//a[@href=$source]/text()", source=report.source) == [report.title]
    assert fetch(server, "/incidents/none").status == 404
