"""What a class was asked stays as it was asked, after an edit or with another course."""

from pathlib import Path

import pytest
from msgspec import structs

from engine.model.commands import Read, Write
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from tests.support.school import Hall
from tests.support.vocabulary import TRANSLATED
from webapp.classroom.model import commands as c
from webapp.classroom.model.chapters import LessonItem
from webapp.classroom.model.events import QuestionAsked, RoomMoment
from webapp.classroom.model.lectures import Poll
from webapp.classroom.wording import PollTexts, Titles, card_of
from webapp.course.question_kinds import draw
from webapp.lessons.lesson import SHIPPED, Lesson, LessonFiles, built_in
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of
from webapp.store.log_store import RoomRow

SLUG = "five-masters"


def rewritten(_: object) -> Lesson:
    """Return the lesson with another title and other headings, but the same steps and choices."""
    html, yaml = (next(SHIPPED.glob(f"*-{SLUG}.{kind}")).read_text(encoding="utf-8") for kind in ("html", "yaml"))
    changed = html.replace("<h1>", "<h1>New: ").replace("<h2>", "<h2>New: ")
    return Lesson(Path(f"00-{SLUG}"), LessonFiles(html=changed, yaml=yaml))


def removed(_: object) -> Lesson:
    raise Refused("unknown_lesson")


@pytest.mark.parametrize("later", [rewritten, removed])
def test_a_vote_and_an_assignment_outlast_their_lesson(hall: Hall, later) -> None:
    ada = hall.join("Ada")
    chapter = hall.save({"kind": "lesson", "name": SLUG})
    hall.teach(c.Assign(chapter, 2**41), c.GoToItem(chapter, 0, step="guess"))
    hall.do(ada, c.Vote(1, 1))
    hall.restart()

    def words(lesson) -> tuple[object, ...]:
        texts = PollTexts(lambda item: lesson(item.name), lambda _: None)
        (exported,) = texts.for_export(lambda: hall.state, ada.actor)
        column = Titles(lesson).of_column(hall.state.coursework, chapter, f"lesson-{SLUG}")
        return exported, column, Titles(lesson).of_poll(hall.state.lectures.polls[0])

    assert words(later) == words(built_in().get)
    (poll,) = hall.state.lectures.polls
    # Without these, the words would come from the course of version 4.0.
    assert poll.asked.texts and poll.item_title and hall.state.coursework.titles[chapter, f"lesson-{SLUG}"]
    spanish = PollTexts(later, lambda _: None, TRANSLATED["es"]).of(poll)
    assert spanish.question == poll.asked.texts.question


@pytest.mark.parametrize(
    ("engine", "stage", "words"),
    [(8, None, "truck is being loaded"), (9, None, "since. Ben’s app"), (10, RoomMoment("r", 0, 0), "Ben’s app")],
)
def test_an_old_log_gets_the_words_of_its_own_version(engine: int, stage: RoomMoment | None, words: str) -> None:
    asked = QuestionAsked(("still", "new", "old", "unsure"), step="guess", stage=stage)
    poll = Poll(1, asked, 0, LessonItem(name="one-leader"), room="r")
    texts = PollTexts(removed, lambda room: RoomRow(room, engine, "", 0)).of(poll)
    assert words in texts.story[0]
    assert Titles(removed).of_poll(poll) == "1.1 One leader"
    other_choices = structs.replace(poll, asked=structs.replace(asked, choices=("a", "unsure")))
    assert PollTexts(removed, lambda _: None).of(other_choices).story == []


def test_a_card_of_version_2_0_still_says_how_far_a_clock_is_ahead() -> None:
    card = draw("two_clocks", 1).card
    ahead = structs.replace(card.then[0], sentence=Sentence("question.event.ahead", {"actor": "A", "ms": "2"}))
    poll = Poll(1, QuestionAsked(("a", "b"), card=structs.replace(card, past=(ahead,))), 0, None)
    assert card_of(poll).past[0].sentence.facts["by_us"] == 2_000


def test_an_edit_changes_no_question_that_a_student_has_answered(hall: Hall) -> None:
    ada, ben = hall.fill(2)
    question = {"kind": "question", "id": "q", "packed": pack(row_of("five-nodes", 1, 0), [])}
    chapter = hall.save(question | {"operation": Write("A", "x", "pear")})
    hall.teach(c.Assign(chapter, 2**41))
    hall.hand_in(ada, chapter, "question-q", {"type": "choice", "choice": "ok"})
    hall.wait()
    hall.save(question | {"operation": Read("B", "x")}, chapter_id=chapter)

    def column() -> str:
        return Titles(removed).of_column(hall.state.coursework, chapter, "question-q")

    assert column() == "Ada writes pear. Is it OK?"
    hall.hand_in(ben, chapter, "question-q", {"type": "choice", "choice": "nothing"})
    assert column() == "What does Ben read?"
    asked = [hall.hand_ins.question_item(student, chapter, "question-q").next_operation for student in (ada, ben)]
    assert asked == [Write("A", "x", "pear"), Read("B", "x")]
