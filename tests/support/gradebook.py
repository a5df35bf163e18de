"""A class without a store or rooms, for short stories about points. Its times are small numbers."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from engine.model.outcomes import Refused
from webapp.assignments import results
from webapp.classroom import handlers
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import ClassChapter, ExerciseItem, Item, LessonItem, QuestionItem
from webapp.classroom.model.people import CodeInLog
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters import editing

ADA = "m1"
BEN = "m2"
CLEO = "m3"

LESSON = LessonItem(name="deletes", title="Deletes")
EXERCISE = ExerciseItem(name="one-node", title="One node")
# Each student gets other numbers in a question of the course. A teacher's own has the same answer for everyone.
COURSE_QUESTION = QuestionItem(name="crashes", title="Crashes")
OWN_QUESTION = QuestionItem(id="own", title="What does B read?", operation={"type": "read"})


class Gradebook:
    """Ada, Ben, and Cleo. If there are items, they're the chapter c1, which is due at 100."""

    def __init__(self, *items: Item) -> None:
        self.state = ClassState()
        self.log: list[events.Event] = []
        self.now_ms = 0
        for member, name in ((ADA, "Ada"), (BEN, "Ben"), (CLEO, "Cleo")):
            self.record(events.MemberJoined(member, name))
        if items:
            self.save(*items)
            self.assign(100)

    def at(self, now_ms: int) -> Gradebook:
        self.now_ms = now_ms
        return self

    def record(self, *new_events: events.Event) -> None:
        for event in new_events:
            self.state.apply(event, self.now_ms)
            self.log.append(event)

    def with_code(self, hand_in: events.HandedIn) -> events.HandedIn:
        assert isinstance(hand_in, CodeInLog)
        event = self.log[hand_in.seq - 1]
        assert isinstance(event, events.HandedIn)
        return event

    def teach(self, *class_commands: commands.ClassCommand) -> None:
        for command in class_commands:
            self.record(*handlers.decide(self.state, None, command))

    def save(self, *items: Item, chapter: str = "c1", version: int | None = None) -> tuple[Item, ...]:
        """Save a teacher's own chapter, and return its items with their IDs."""
        self.record(*editing.save(self.state, "class", chapter, ClassChapter(1, "Week", items), version))
        return self.state.coursework.chapters[chapter].items

    def assign(self, due_ms: int | None, chapter: str = "c1", extras: tuple[str, ...] | None = None) -> None:
        self.teach(commands.Assign(chapter, due_ms, extras))

    def hand_in(
        self, member: str, item: Item, outcome: events.Outcome = "solved", answer: str = "", chapter: str = "c1"
    ) -> str:
        """Record a hand-in, and return its receipt."""
        receipt = f"receipt {self.state.seq}"
        self.record(events.HandedIn(member, chapter, item.key, self.now_ms, receipt, outcome, answer))
        return receipt

    def result(self, member: str, item: Item, seen_at_ms: int | None = None) -> results.ItemResult:
        """Return a result in c1 as the teacher sees it, or as the student does at a time."""
        items = self.state.coursework.assigned("c1")
        return results.results(self.state, self.state.people.members[member], "c1", items, seen_at_ms)[item.key]

    def points(self, chapter: str = "c1") -> list[int]:
        """Return each student's points."""
        items = self.state.coursework.assigned(chapter)
        return [
            results.points(results.results(self.state, member, chapter, items)) for member in self.state.people.students
        ]


@contextmanager
def refusal(code: str, field: str | None) -> Iterator[None]:
    """Expect exactly this refusal."""
    with pytest.raises(Refused) as raised:
        yield
    assert (raised.value.code, raised.value.field) == (code, field)
