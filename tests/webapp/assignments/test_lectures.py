"""The summary of a lecture, for its teacher and for each student."""

import json
from typing import Any

import pytest
from msgspec import structs

from tests.support.assignments import OWN_LESSON, now_ms
from tests.support.classroom import call, new_class
from tests.support.school import Hall, hall
from tests.support.server import Server
from tests.support.vocabulary import TRANSLATED
from webapp.classroom.model import commands, events
from webapp.classroom.model.events import LECTURE_MS
from webapp.classroom.model.state import ClassState
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.lesson import built_in
from webapp.lessons.rendering import prediction_texts
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of

__all__ = ["hall"]

pytestmark = pytest.mark.server

# The choices in lesson 1.2.
STEP = next(step for step in built_in().get("five-masters").experiment.steps if step.id == "guess")
RIGHT = STEP.choices.index(STEP.right)
WRONG = (RIGHT + 1) % len(STEP.choices)

OWN_QUESTION = {
    "kind": "question",
    "packed": pack(row_of("five-nodes", 1, 0), []),
    "operation": {"type": "write", "client": "A", "key": "x", "value": "pear"},
}


class Taught:
    """The first lecture of a class with Ada, Ben, and Cam."""

    def __init__(self, server: Server) -> None:
        self.known = new_class(server)
        self.tokens = {name: self.known.join(name) for name in ("Ada", "Ben", "Cam")}
        self.asked = 0

    def ask(self, chapter: str = "replication", place: int = 1, **choices: int) -> None:
        self.known.do("go_to_item", chapter=chapter, place=place, step="guess")
        self.asked += 1
        self.vote(**choices)

    def vote(self, **choices: int) -> None:
        for name, choice in choices.items():
            command = {"type": "vote", "number": self.asked, "choice": choice}
            assert self.known.ask("POST", "commands", {"command": command}, self.tokens[name])["accepted"]

    def advance(self, phase: str) -> None:
        self.known.do("advance_question", phase=phase)

    def summary(self, student: str = "") -> Any:
        if student:
            return self.known.ask("GET", "lectures/1/answers", token=self.tokens[student])
        return self.known.ask("GET", "lectures/1")

    def column(self, field: str, student: str = "") -> list[Any]:
        return [question[field] for question in self.summary(student)["questions"]]


@pytest.fixture
def taught(server: Server) -> Taught:
    return Taught(server)


def test_a_lecture_lasts_until_its_end_or_a_long_break() -> None:
    def item(chapter: str, *, is_detour: bool = False) -> events.Event:
        return events.ItemStarted(chapter, 0, state.coursework.chapters[chapter].items[0].key, is_detour)

    state = ClassState()
    question = events.QuestionAsked(("A", "B"))
    end = events.LiveChanged(False)
    first = [events.LiveChanged(True, "scale"), item("scale", is_detour=True), question, item("replication")]
    first += [item("replication"), events.LiveChanged(True, "quorums"), item("quorums"), question, end]
    for event in [*first, events.LiveChanged(True), end, events.LiveChanged(True, "scale"), end, item("quorums")]:
        state.apply(event, 0)
    for wall_ms in (LECTURE_MS, 2 * LECTURE_MS, 3 * LECTURE_MS + 1):
        state.apply(question, wall_ms)

    found = [(lecture.chapters, len(lecture.polls)) for lecture in state.lectures.history.values()]
    assert found == [(["replication", "quorums"], 2), ([], 0), (["scale"], 0), (["quorums"], 2), (["quorums"], 1)]


def test_the_screens_show_the_end_for_a_few_hours(hall: Hall) -> None:
    hall.teach(commands.StartLive("quorums"), commands.Assign("quorums", 1), commands.Assign("scale", 2**41))
    assert hall.sees(hall.viewer).ended is None
    hall.teach(commands.EndLive())
    assert hall.sees(hall.viewer).ended.deadlines_ms == []
    hall.wait(LECTURE_MS / 1000 + 1)
    assert hall.sees(hall.viewer).ended is None


def test_the_hardest_question_comes_first(taught: Taught) -> None:
    opinion = taught.known.add_chapter({"kind": "question", "title": "Too fast?"})
    taught.ask(place=0)
    taught.ask(opinion, 0, Ada=0)
    taught.ask(Ada=RIGHT, Ben=RIGHT)
    taught.ask(Ada=WRONG, Ben=RIGHT)
    taught.advance("voting_again")
    taught.vote(Ada=RIGHT)
    taught.ask(Ada=RIGHT, Ben=RIGHT, Cam=WRONG)
    # No one votes on a repeated question, or on a canceled one.
    taught.ask()
    taught.ask(opinion, 0)
    taught.advance("closed")

    hard, discussed, easy, asked_opinion, unvoted = taught.column("tally")
    assert (hard["counts"][RIGHT], hard["counts"][WRONG]) == (2, 1)
    assert (discussed["first_counts"][RIGHT], discussed["counts"][RIGHT]) == (1, 2)
    assert (easy["first_counts"], easy["counts"][RIGHT]) == (None, 2)
    assert (asked_opinion["right"], sum(unvoted["counts"])) == (None, 0)
    assert taught.column("choice", "Ada") == [0, RIGHT, RIGHT, RIGHT]
    assert taught.column("first_choice", "Ada") == [0, RIGHT, WRONG, RIGHT]


def test_a_student_gets_their_own_votes_and_only_answers_that_were_shown(taught: Taught) -> None:
    for phase in ("answered", "running", "closed", "voting"):
        taught.ask(Ada=WRONG, Ben=RIGHT)
        taught.advance(phase)
    taught.known.do("end_live")
    assert taught.column("right") == [RIGHT] * 4
    assert taught.column("right", "Ada") == [RIGHT, None, None, None]
    assert taught.column("choice", "Ada") == [WRONG] * 4
    assert taught.column("tally", "Ada") == [None] * 4
    assert taught.summary("Cam")["questions"] == []
    listed = [taught.known.ask("GET", "assignments", token=token)["lectures"] for token in taught.tokens.values()]
    assert [len(lectures) for lectures in listed] == [1, 1, 0]


def test_a_spontaneous_question_keeps_its_words(taught: Taught) -> None:
    taught.known.go_live()
    taught.known.do("ask_question", text="How many?", choices=["Two", "Three"], right=1)
    (question,) = taught.summary()["questions"]
    assert (question["text"], question["choices"], question["right"]) == ("How many?", ["Two", "Three"], 1)


@pytest.mark.slow
def test_an_answer_stays_hidden_while_an_assignment_hides_it(taught: Taught) -> None:
    live, homework = (taught.known.add_chapter(OWN_QUESTION) for _ in range(2))
    taught.ask(live, 0, Ada=0)
    taught.advance("answered")
    for due_ms, is_hidden in ((now_ms() + 3_600_000, True), (1, False)):
        taught.known.do("assign", chapter=homework, due_ms=due_ms, extras=[_first_key(taught, homework)])
        (question,) = taught.summary("Ada")["questions"]
        assert (question["is_secret"], question["right"] is None, question["why"] is None) == (is_hidden,) * 3


def _first_key(taught: Taught, chapter_id: str) -> str:
    chapters = taught.known.ask("GET")["chapters"]
    return next(chapter["items"][0]["key"] for chapter in chapters if chapter["id"] == chapter_id)


def test_merged_students_count_once_and_deleted_ones_still_count(taught: Taught) -> None:
    taught.ask(Ada=RIGHT, Ben=WRONG, Cam=WRONG)
    taught.ask(Ben=RIGHT)
    taught.known.do("end_live")
    taught.known.do("merge_members", member="m2", into="m1")
    assert taught.known.call("DELETE", "members/m3").status == 200
    assert [(tally["counts"][RIGHT], tally["counts"][WRONG]) for tally in taught.column("tally")] == [(0, 2), (1, 0)]
    assert taught.column("choice", "Ada") == [WRONG, RIGHT]
    taught.known.do("restore_member", member="m2")
    assert taught.column("choice", "Ada") == [RIGHT]


def test_a_prediction_is_in_the_language_of_the_student(taught: Taught) -> None:
    taught.ask(Ada=RIGHT)
    path = f"es/classes/{taught.known.id}/lectures/1/answers"
    (spanish,) = json.loads(call(taught.known.server, "GET", path, token=taught.tokens["Ada"]).content)["questions"]
    texts = prediction_texts(built_in().get("five-masters"), STEP.id, TRANSLATED["es"])
    assert (spanish["text"], spanish["story"]) == (texts.question, texts.story)
    assert set(spanish["choices"]) == {*texts.labels.values(), TRANSLATED["es"].words["lesson.unsure"]}


def test_all_words_of_a_prediction_can_be_translated() -> None:
    marked = structs.replace(ENGLISH, text=lambda _, english: f"⟦{english}⟧")
    texts = prediction_texts(built_in().get("five-masters"), STEP.id, marked)
    labels = [texts.labels[choice] for choice in STEP.choices]
    assert [text for text in (texts.question, *texts.story, *labels) if "⟦" not in text] == []


def test_each_prediction_of_the_course_has_its_words() -> None:
    for lesson in built_in():
        for step in lesson.experiment.steps:
            if step.kind == "predict":
                texts = prediction_texts(lesson, step.id, ENGLISH)
                assert texts.labels.keys() == {*step.choices}
                # A dash stands for a number that only a run can fill in.
                assert all(text and "–" not in text for text in (texts.question, *texts.story, *texts.labels.values()))


@pytest.mark.slow
def test_votes_outlast_their_chapter(taught: Taught) -> None:
    lesson = taught.known.add_chapter(OWN_LESSON)
    opinion = taught.known.add_chapter({"kind": "question", "title": "Too fast?"})
    taught.ask(opinion, 0)
    taught.ask(lesson, 0, Ada=0)
    assert [chapter["can_be_assigned"] for chapter in taught.summary()["chapters"]] == [False, True]
    assert taught.summary("Ada")["chapters"] == []
    asked = taught.summary("Ada")["questions"]
    taught.known.do("delete_chapter", chapter=lesson)
    assert [chapter["id"] for chapter in taught.summary()["chapters"]] == [opinion]
    assert taught.summary("Ada")["questions"] == asked


def test_an_unknown_lecture_is_refused(taught: Taught) -> None:
    assert taught.summary()["error"]["code"] == taught.summary("Ada")["error"]["code"] == "unknown_lecture"
    assert call(taught.known.server, "GET", f"teach/{taught.known.id}/lectures/..%5Cexport").status == 404
