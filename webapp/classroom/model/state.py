"""Compute a class's state from its log. Pure: no clock, no randomness, no store. ``_ms`` is in ms since 1970."""

from collections.abc import Callable, Iterable
from typing import TypeAlias

from webapp.classroom.model import events
from webapp.classroom.model.coursework import Coursework
from webapp.classroom.model.events import Event
from webapp.classroom.model.grades import SentGrades
from webapp.classroom.model.lectures import Lectures, Live
from webapp.classroom.model.people import People
from webapp.classroom.model.platform import PlatformConnection


class ClassState:
    """The state of a class after ``seq`` events. Each of its parts gets every event, and changes only itself."""

    def __init__(self) -> None:
        self.seq = 0
        self.title = ""
        # In the tokens of teachers and projectors.
        self.token_id = "0"
        self.was_added_to_account = False

        self.people = People()
        self.coursework = Coursework()
        self.lectures = Lectures(self.coursework.chapters)
        self.platform = PlatformConnection(self.coursework)
        self.grades = SentGrades()

    @property
    def live(self) -> Live:
        return self.lectures.live

    def asks_homework(self, wall_ms: int) -> bool:
        """Return True if the live question is in an open assignment, and gives a point until its answer is shown."""
        item = self.live.own_question
        return item is not None and self.coursework.is_open_homework(item, wall_ms)

    def is_open(self, chapter_id: str, member_id: str, wall_ms: int) -> bool:
        """Return True if a student gets a chapter: it's assigned, it has opened, and no platform keeps them out."""
        assignment = self.coursework.assignments.get(chapter_id)
        if assignment is None or wall_ms < assignment.opens_ms:
            return False
        return self.is_admitted(chapter_id, member_id)

    def is_admitted(self, chapter_id: str, member_id: str) -> bool:
        """Return True unless a platform's restrictions keep a student out of a chapter."""
        users = (user for user, student_id in self.people.users.items() if student_id == member_id)
        return self.platform.admits(chapter_id, users)

    def apply(self, event: Event, wall_ms: int = 0) -> None:
        """Apply an event that was logged at ``wall_ms``."""
        self.seq += 1
        self.people.apply(event, self.seq, wall_ms)
        self.coursework.apply(event, wall_ms)
        self.lectures.apply(event, self.seq, wall_ms)
        self.platform.apply(event, self.seq, wall_ms)
        self.grades.apply(event, self.seq, wall_ms)
        match event:
            case events.ClassNamed(title):
                self.title = title
            case events.LinkReplaced(token_id):
                # Version 2.0 stored no ID, and counted the replacements instead.
                self.token_id = token_id or str(int(self.token_id) + 1)
            case events.AddedToAccount():
                self.was_added_to_account = True


ReadState: TypeAlias = Callable[[], ClassState]
"""Returns a class's current state. A streamed response asks for it again for each piece, and keeps only IDs. Otherwise,
a client that doesn't read would keep the class in memory after it was unloaded."""


def fold(log: Iterable[Event]) -> ClassState:
    """Return the state after these events."""
    state = ClassState()
    for event in log:
        state.apply(event)
    return state
