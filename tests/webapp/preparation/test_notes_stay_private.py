"""Only a class's teachers get notes: not its students, its projector, another class's teacher, or a visitor."""

import json
import re
from collections.abc import Iterator
from html import escape

import pytest
from lxml import html

from tests.support.assignments import CHAPTER
from tests.support.fixtures import serve
from tests.support.routes import FullClass, FullSite
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.lesson import Lesson, built_in
from webapp.lessons.rendering import render, render_for_students, withheld_words
from webapp.static_site.build import prepare_content

pytestmark = pytest.mark.server

# From the skeleton, which is the class's own lesson, and from lesson 1.2.
OWN_NOTE = "how many answers a write waits for"
BUILT_IN_NOTE = "who could say OK"


@pytest.fixture(scope="module")
def full(tmp_path_factory: pytest.TempPathFactory) -> Iterator[FullClass]:
    site = FullSite(tmp_path_factory.mktemp("site"))
    for server in serve(site.folder / "data", **site.settings):
        yield FullClass(site, server, site.sign_up("Grace"))


@pytest.mark.slow
def test_no_route_gives_a_note_to_anyone_else(full: FullClass) -> None:
    site = full.site
    known = full.known
    own_place = len(known.ask("GET", f"chapters/{CHAPTER}")["items"]) - 1
    known.do("go_to_item", chapter=CHAPTER, place=own_place, step="guess")
    # The editor offers the skeleton as an example, whatever the class has made of it.
    routes = {route for route in site.routes() if route.startswith("GET")} - {"GET /teach/<class_id>/chapter"}
    paths = {full.path(route) for route in routes}
    paths |= {path.replace(full.slug, "five-masters") for path in paths}

    def paths_with_notes(token: str, among: set[str]) -> set[str]:
        texts = {path: site.send("GET", path, token).text for path in among}
        return {path for path, text in texts.items() if OWN_NOTE in text or BUILT_IN_NOTE in text}

    assert paths_with_notes("", paths) == set()
    # Only these look at the token.
    guarded = {path for path in paths if path.startswith(("/classes/", "/r/"))}
    assert paths_with_notes(full.student, guarded) == set()
    assert paths_with_notes(known.projector, guarded) == set()
    prefix = f"/classes/{known.id}"
    # A student gets their own export from the teacher, so it mustn't be among these.
    assert paths_with_notes(known.token, guarded) == {
        f"{prefix}/lessons/{full.slug}",
        f"{prefix}/lessons/five-masters",
        f"{prefix}/chapters/{CHAPTER}",
        f"{prefix}/export",
    }

    other = site.send("POST", "/classes", json={"title": "Mine"}, cookies=full.session).json()
    stolen = site.send("GET", f"/classes/{other['class_id']}/lessons/{full.slug}", other["token"])
    assert stolen.json()["error"]["code"] == "unknown_lesson"


def test_a_static_site_has_no_notes_in_its_data() -> None:
    data, _ = prepare_content(built_in(), [ENGLISH])
    assert any(b"Five nodes, no leader" in content for content in data.values())
    assert not any(BUILT_IN_NOTE.encode() in content for content in data.values())


@pytest.mark.slow
def test_a_teacher_gets_each_steps_answer_and_the_run_for_its_still(full: FullClass) -> None:
    known = full.known
    steps = known.ask("GET", "lessons/five-masters")["steps"]
    assert (steps["guess"]["right"], steps["claim"]["notes"]) == ("yes", "")
    # The vote is about the moment when the step before it stopped time.
    assert steps["write"]["still_us"] == steps["guess"]["still_us"] < steps["count"]["still_us"]
    *_, ending = known.call("GET", "lessons/five-masters/runs/why").text.splitlines()
    assert json.loads(ending)["digest"] == built_in().get("five-masters").run.digest


@pytest.mark.slow
@pytest.mark.parametrize("lesson", list(built_in()), ids=lambda lesson: lesson.slug)
def test_students_get_the_words_of_a_lesson_vote_by_vote(lesson: Lesson) -> None:
    def texts(page: str) -> list[str]:
        return [section.text_content().strip() for section in html.fragments_fromstring(page)]

    complete = texts(render(lesson))
    served = render_for_students(lesson, ENGLISH)
    steps = lesson.experiment.steps
    for place, step in enumerate(steps):
        pieces = {str(index): escape(piece) for index, piece in enumerate(withheld_words(lesson, ENGLISH, step.id))}
        received = texts(re.sub(r"<!--words (\d+)-->", lambda found, pieces=pieces: pieces.get(found[1], ""), served))
        assert received[: place + 1] == complete[: place + 1]
        if step.kind == "predict":
            assert not any(received[place + 1 :])
