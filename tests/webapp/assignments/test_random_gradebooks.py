"""Random histories of a Moodle course: once it's quiet, each cell equals our CSV, or the teacher's report says why not.

With ``-s``, this prints what the histories have reached.
"""

import sys
from collections import Counter
from collections.abc import Iterable
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from functools import cache
from typing import Literal, TypeVar

import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from tests.support.assignments import ATTACK, BEST_ATTACK, log_proof, puzzle
from tests.support.campus import open_campus
from tests.support.classroom import chapter_of as own_chapter
from tests.support.gradebook_oracle import CHAPTERS, KnownClass, chapter_of, check_report
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle.model import Activity, Column, Course, Tool, User
from tests.support.term import MY_QUESTION, OWN_ITEMS

T = TypeVar("T")

HOUR_S = 3_600
DAY_S = 24 * HOUR_S
# A position in a list, counted around it.
PLACES = st.integers(0, 5)
# The result of the teacher's own question is hidden until the deadline.
WORK = [
    ("replication", "lesson-sleeping-node"),
    ("c1", MY_QUESTION),
    ("c1", ATTACK),
    ("replication", "lesson-read-by-majority"),
]

Choice = Literal["new_term", "go_on"]
CHOICES = st.sampled_from(["new_term", "go_on"])


def pick(items: Iterable[T], place: int) -> T:
    listed = list(items)
    return listed[place % len(listed)]


@cache
def solution(key: str) -> object:
    return BEST_ATTACK if key == ATTACK else log_proof(*puzzle(key.removeprefix("lesson-")))


class RandomCourse(RuleBasedStateMachine):
    """The teacher works in the newest ``course``, and with the ``known`` class. Earlier courses stay connected."""

    def __init__(self, reached: Counter[str]) -> None:
        super().__init__()
        self.reached = reached
        self.exits = ExitStack()
        self.campus = self.exits.enter_context(open_campus())
        self.moodle = self.campus.moodle
        self.course = self.moodle.course
        self.people = [self.moodle.dev, self.moodle.fay, self.moodle.eve]
        self.classes: dict[Course, KnownClass] = {}
        # The courses that have lost students or grades since the teacher's choice. Only there may we ask again.
        self.doubtful: set[Course] = set()

    def teardown(self) -> None:
        with self.exits:
            # After a failure, or if Hypothesis gives up on a history, a step may be half done.
            if self.classes and sys.exception() is None:
                self.become_quiet()
                self.requests_stop()

    @initialize(is_manual=st.booleans(), clock_error_s=st.sampled_from([0, 5, -5]), page_size=st.sampled_from([0, 2]))
    def begin(self, is_manual: bool, clock_error_s: int = 0, page_size: int = 0) -> None:
        self.is_manual = is_manual
        self.moodle.now = lambda: self.campus.now_s + clock_error_s
        self.moodle.page_size = page_size
        self.course.start = self.today
        self.tool = self.register()
        self.known = KnownClass.create(self.campus)
        challenge = {"kind": "challenge", "name": ATTACK.removeprefix("challenge-")}
        self.known.ask("POST", "chapters", own_chapter(OWN_ITEMS[MY_QUESTION], challenge))
        for weeks, chapter in enumerate(CHAPTERS, 1):
            self.known.assign(chapter, weeks * 7 * DAY_S)

        self.teachers_page().connect(self.known.token)
        self.note_connection()
        for chapter in CHAPTERS[len(self.activities) :]:
            self.add_activity(chapter)
        for who in (0, 1):
            self.hand_in(who, what=0)
        self.reached["manual tool" if is_manual else "dynamic tool"] += 1

    @property
    def today(self) -> str:
        return datetime.fromtimestamp(self.campus.now_s, UTC).isoformat()

    @property
    def activities(self) -> list[Activity]:
        return self.moodle.activities_of(self.course)

    @property
    def columns(self) -> list[Column]:
        return self.moodle.columns_of(self.course)

    def register(self) -> Tool:
        self.moodle.is_down = False
        return self.campus.register_by_hand() if self.is_manual else self.campus.register_by_address()

    # The teacher's choice. Whoever needs a page of Moodle waits for the end of an outage.

    def teachers_page(self) -> TeacherPage:
        self.moodle.is_down = False
        if self.is_manual and not self.activities:
            self.add_activity(CHAPTERS[0])
        if not self.activities:
            return self.campus.page(self.moodle.deep_linking_claims(self.moodle.teacher, self.course, self.tool))
        return self.campus.page(self.moodle.claims(self.moodle.teacher, self.activities[0]))

    def note_connection(self) -> None:
        self.classes = {course: known for course, known in self.classes.items() if known is not self.known}
        self.classes[self.course] = self.known
        self.known.opened.update(self.activities[:1])
        self.doubtful.discard(self.course)

    def note_leftovers(self) -> None:
        self.known.leftovers = [grade for column in self.columns for grade in column.grades.values()]

    def choose(self, page: TeacherPage, choice: Choice) -> None:
        assert page.offers("use")[:1] == page.offers("plan_term")[:1] == [self.known.id], page.text
        if choice == "new_term":
            self.known = KnownClass(self.campus, *page.new_term().access, opened=set(self.known.opened))
            self.note_leftovers()
        else:
            assert page.go_on().access[0] == self.known.id
        self.note_connection()
        self.reached[choice] += 1

    def answer_if_asked(self, choice: Choice = "go_on") -> None:
        if self.known.ask("GET", "gradebook")["status"] == "new_term":
            assert self.course in self.doubtful, "a false alarm"
            self.choose(self.teachers_page(), choice)

    # Students

    def launch(self, student: User, activity: Activity) -> bool:
        """Enroll a student, and return True if they get in."""
        self.moodle.is_down = False
        self.moodle.enroll(self.course, student)
        answer = self.campus.launch(self.moodle.claims(student, activity))
        if self.course in self.classes:
            self.known.opened.add(activity)
        if answer.status_code != 303:
            assert "to open this activity once" in answer.text
            return False
        address, token = answer.location.split("#student=")
        assert address == f"/class/{self.known.id}/frame?chapter={chapter_of(activity)}"
        self.known.students[student] = token
        return True

    def newcomer_must_wait(self) -> None:
        if self.activities:
            assert not self.launch(self.moodle.ben, self.activities[-1]), "a student got into another term's class"
            self.reached["newcomer waits"] += 1

    @rule(who=PLACES, where=PLACES)
    def open_activity(self, who: int, where: int) -> None:
        if not self.activities:
            self.add_activity(pick(CHAPTERS, where))
        student, activity = pick(self.people, who), pick(self.activities, where)
        if not self.launch(student, activity):
            assert student not in self.known.students
            self.answer_if_asked()
            assert self.launch(student, activity)

    @rule(who=PLACES, what=PLACES, answer=PLACES, then=st.sampled_from(["", "lose_answer", "go_down", "restart"]))
    def hand_in(self, who: int, what: int, answer: int = 0, then: str = "") -> None:
        student, (chapter, key) = pick(self.people, who), pick(WORK, what)
        if student not in self.known.students:
            self.open_activity(who, what)
        path = f"assignments/{chapter}/{key}"
        if key == MY_QUESTION:
            question = self.known.ask("GET", path, student=student)
            proof = {"type": "choice", "choice": question["choice"] or pick(question["card"]["choices"][:2], answer)[0]}
        else:
            proof = solution(key)
        assert self.known.ask("POST", path, {"proof": proof}, student)["receipt"]
        self.known.handed_in.add((student, chapter))
        if then:
            getattr(self, then)()

    @rule(who=PLACES, change=st.sampled_from(["unenroll", "suspend"]))
    def leave_or_return(self, who: int, change: str = "unenroll") -> None:
        student = pick(self.people, who)
        if student.id in self.course.roles:
            getattr(self.moodle, change)(self.course, student)
            self.doubtful.add(self.course)
        elif self.is_manual:
            # Without a member list, only their launch says that they're back.
            self.open_activity(who, 0)
        else:
            self.moodle.enroll(self.course, student)

    # Activities and grades

    @precondition(lambda self: len(self.activities) < 4)
    @rule(chapter=st.sampled_from(CHAPTERS))
    def add_activity(self, chapter: str) -> None:
        if self.is_manual:
            self.moodle.add_activity(self.course, self.tool, "Homework", f"{self.known.id}.{chapter}")
            return
        self.moodle.is_down = False
        claims = self.moodle.deep_linking_claims(self.moodle.teacher, self.course, self.tool)
        page = self.campus.page(claims)
        if not page.offers("add"):
            self.answer_if_asked()
            page = self.campus.page(claims)
        self.moodle.save_deep_link(self.course, self.tool, page.pick(chapter))

    @precondition(lambda self: 0 < len(self.activities) < 4)
    @rule(where=PLACES)
    def duplicate_activity(self, where: int) -> None:
        self.moodle.duplicate(pick(self.activities, where))

    @precondition(lambda self: self.activities)
    @rule(where=PLACES)
    def delete_activity(self, where: int) -> None:
        self.moodle.delete(pick(self.activities, where))

    @precondition(lambda self: self.activities)
    @rule(who=PLACES, where=PLACES, points=st.sampled_from([0.5, 1, None]))
    def override_or_lock(self, who: int, where: int, points: float | None) -> None:
        student, column = pick(self.people, who), pick(self.columns, where)
        if student.id not in self.course.roles:
            return
        if points is None:
            self.moodle.lock(column, student)
        else:
            self.moodle.override(column, student, points)

    @rule(chapter=st.sampled_from(CHAPTERS), in_s=st.sampled_from([-1, HOUR_S, 7 * DAY_S]))
    def move_deadline(self, chapter: str, in_s: int) -> None:
        self.known.assign(chapter, in_s)

    # Terms

    @rule(is_import=st.booleans(), choice=CHOICES)
    def copy_course(self, is_import: bool, choice: Choice) -> None:
        self.become_quiet()
        source = self.course
        if is_import:
            self.course = self.moodle.add_course("Imported")
            self.moodle.import_course(source, self.course)
        else:
            self.course = self.moodle.copy_course(source, self.today)
        self.newcomer_must_wait()
        self.choose(self.teachers_page(), choice)
        self.reached["import" if is_import else "copy"] += 1
        self.hand_in(0, what=2)

    @rule(choice=CHOICES)
    def reinstall_tool(self, choice: Choice) -> None:
        old, self.tool = self.tool, self.register()
        self.moodle.replace_tool(old, self.tool)
        self.classes.clear()
        self.known.opened.clear()
        self.note_leftovers()
        self.newcomer_must_wait()
        self.choose(self.teachers_page().prove(self.known.token), choice)
        self.reached["reinstall"] += 1

    @rule(
        moves_date=st.booleans(),
        unenrolls=st.booleans(),
        meanwhile=st.lists(st.sampled_from(["wait", "restart", "go_down", "practice"]), max_size=3),
        choice=CHOICES,
    )
    def reset_course(self, moves_date: bool, unenrolls: bool, meanwhile: list[str], choice: Choice) -> None:
        """End a term that had a student. Until the teacher's choice, no one gets in, and no grade comes back."""
        self.open_activity(0, 0)
        for chapter in CHAPTERS:
            self.move_deadline(chapter, -1)
        self.become_quiet()
        found = [activity.column for activity in self.activities if activity.column and self.known.can_find(activity)]
        if all(column.points(student) is None for column in found for student in self.known.students):
            return  # Every cell is locked and empty, so a reset would leave no trace.

        later = datetime.fromisoformat(self.course.start or self.today) + timedelta(weeks=20)
        self.moodle.reset_course(self.course, later.isoformat() if moves_date else None, unenrolls)
        # This student takes the course again.
        self.moodle.enroll(self.course, self.moodle.dev)
        for step in meanwhile:
            getattr(self, step)()
            self.work()
        self.newcomer_must_wait()
        self.wait()
        self.work()
        assert not any(column.grades for column in self.columns), "last term's grades are back"
        self.choose(self.teachers_page(), choice)
        self.reached["reset, new date" if moves_date else "reset, same date"] += 1
        self.hand_in(0, what=1)

    def practice(self) -> None:
        self.hand_in(0, what=2)

    # Faults and time

    @rule()
    def lose_answer(self) -> None:
        self.moodle.answers_to_lose = 1

    @rule()
    def go_down(self) -> None:
        self.moodle.is_down = True

    @rule()
    def restart(self) -> None:
        self.campus.restart()
        self.reached["restart"] += 1

    @rule(seconds=st.sampled_from([3, 2 * HOUR_S, 8 * DAY_S]))
    def wait(self, seconds: int = 2 * HOUR_S) -> None:
        self.campus.now_s += seconds

    # What must hold

    @invariant()
    def work(self) -> None:
        """Run the background task. A course only gets scores for the students of its own class."""
        self.moodle.exchanges.clear()
        to_lose = self.moodle.answers_to_lose
        self.campus.work()
        self.reached["lost answer"] += to_lose - self.moodle.answers_to_lose
        self.reached.update(f"status {exchange.status}" for exchange in self.moodle.exchanges)
        for score in self.moodle.scores:
            course = self.moodle.courses[score.path.split("/")[4]]
            assert self.moodle.users[score.body["userId"]] in self.classes[course].students

    def settle(self, after_s: int) -> None:
        """Run the background task until it has nothing to do for the moment."""
        for pause_s in (after_s, 3, 3, 60, *[HOUR_S] * 8):
            self.wait(pause_s)
            self.work()
            if self.campus.reconciler.is_quiet():
                return
        raise AssertionError(f"it never gets quiet: {self.moodle.exchanges}")

    @rule()
    def become_quiet(self) -> None:
        """The teacher opens the results, but never clicks "Check now"."""
        self.moodle.is_down = False
        self.wait(15 * 60)
        for known in self.classes.values():
            known.ask("GET", "gradebook")
        self.settle(0)
        # The question about a new term is no excuse for a cell.
        self.answer_if_asked()
        self.settle(3)
        for course, known in self.classes.items():
            report = known.ask("GET", "gradebook")
            if course is self.course or course not in self.doubtful:
                self.reached.update(check_report(known, course, report))
        self.reached["quiet"] += 1

    def requests_stop(self) -> None:
        """After the last deadline, and the last retry."""
        for _ in range(15):
            self.wait(1_000 * DAY_S)
            self.work()
        assert not self.moodle.exchanges


@pytest.mark.slow
@pytest.mark.hypothesis
def test_random_courses_get_our_grades_or_a_reason() -> None:
    reached = Counter[str]()
    # A history takes a few seconds.
    fewer = settings(max_examples=settings().max_examples // 10, stateful_step_count=25, suppress_health_check=list(HealthCheck))
    run_state_machine_as_test(lambda: RandomCourse(reached), settings=fewer)
    print(dict(sorted(reached.items())))
