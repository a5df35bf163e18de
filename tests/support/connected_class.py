"""A class that is connected to the test platform, for short stories about its activities and grades."""

from typing import Any

from tests.support.assignments import log_proof, puzzle
from tests.support.campus import Campus
from tests.support.classroom import chapter_of as own_chapter
from tests.support.gradebook_oracle import KnownClass
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle.model import Activity, User
from tests.support.term import MY_QUESTION, OWN_ITEMS
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes

DAY_S = 86_400
LESSON = "sleeping-node"


class Term:
    """A connected class with the own chapter c1. Nothing is assigned yet."""

    def __init__(self, campus: Campus) -> None:
        self.campus = campus
        self.moodle = campus.moodle
        self.tool = campus.register_by_address()
        self.known = KnownClass.create(campus)
        self.known.ask("POST", "chapters", own_chapter(OWN_ITEMS[MY_QUESTION]))
        self.picker().connect(self.known.token)

    @property
    def state(self) -> ClassState:
        return self.campus.site[Classes].preload(self.known.id).state

    def picker(self) -> TeacherPage:
        return self.campus.page(self.moodle.deep_linking_claims(self.moodle.teacher, self.moodle.course, self.tool))

    def add(self, *chapters: str) -> list[Activity]:
        return self.moodle.save_deep_link(self.moodle.course, self.tool, self.picker().pick(*chapters))

    def enter(self, student: User, activity: Activity, in_s: int = 5) -> list[str]:
        """Return the chapters that a student gets, by default once the last reading is too old."""
        self.campus.now_s += in_s
        answer = self.campus.launch(self.moodle.claims(student, activity))
        assert answer.status_code == 303, answer.text
        self.known.students[student] = answer.location.split("#student=")[1]
        return self.known.chapters_of(student)

    def solve(self, student: User, slug: str = LESSON) -> Any:
        """Hand in a puzzle of the chapter Replication, as from the course."""
        return self.known.ask("POST", f"solutions/lesson-{slug}", {"proof": log_proof(*puzzle(slug))}, student)

    def later(self, seconds: int = 1_000) -> Any:
        """Return the report once it's quiet."""
        for pause_s in (seconds, 5, 5):
            self.campus.now_s += pause_s
            self.known.ask("GET", "gradebook")
            self.campus.work()
        return self.known.ask("GET", "gradebook")

    def grades(self, student: User, *graded: Activity) -> list[float | None]:
        return [self.moodle.grade(activity, student) for activity in graded]


def reasons(report: Any) -> list[str]:
    return [found["reason"] for found in (*report["differences"], *report["warnings"], *report["notes"])]
