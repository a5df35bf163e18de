"""Random histories of a course: once it's quiet, each cell equals our CSV, or the teacher's report says why not.

The platform is Moodle or Canvas. At no moment may a score replace what a teacher has entered there.

With ``-s``, this prints what the histories have reached.
"""

import math
import re
import sys
from collections import Counter
from collections.abc import Iterable
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from functools import cache
from itertools import product
from typing import Literal
from unittest.mock import patch

import pytest
from flask import abort, request
from hypothesis import HealthCheck, Phase, settings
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
from tests.support.canvas import Canvas
from tests.support.classroom import chapter_of as own_chapter
from tests.support.gradebook_oracle import CHAPTERS, KnownClass, chapter_of, check_report
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle import Moodle
from tests.support.moodle.model import Activity, Column, Course, Grade, Json, Tool, User
from tests.support.term import MY_QUESTION, OWN_ITEMS

PAUSED = ("unreachable", "throttled", "unauthorized")
QUARTER_S = 900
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

FAULTS = ["", "lose_answer", "go_down", "restart", "throttle"]
# What can follow a teacher's entry before we've seen it.
THEN = ["", "earn", "deadline"]

Choice = Literal["new_term", "go_on"]
CHOICES = st.sampled_from(["new_term", "go_on"])


def pick[T](items: Iterable[T], place: int) -> T:
    listed = list(items)
    return listed[place % len(listed)]


def course_of(path: str) -> str | None:
    """Return the ID of the course whose service has this path."""
    match = re.search(r"(?:services\.php|CourseSection|courses)/(\d+)/", path)
    return match and match[1]


@cache
def solution(key: str) -> object:
    return BEST_ATTACK if key == ATTACK else log_proof(*puzzle(key.removeprefix("lesson-")))


class RandomCourse(RuleBasedStateMachine):
    """The teacher works in the newest ``course``, and with the ``known`` class. Earlier courses stay connected."""

    def __init__(self, reached: Counter[str], platform: type[Moodle] = Moodle) -> None:
        super().__init__()
        self.reached = reached
        self.exits = ExitStack()
        self.campus = self.exits.enter_context(open_campus(platform))
        self.moodle = self.campus.moodle
        self.course = self.moodle.course
        self.people = [self.moodle.dev, self.moodle.fay, self.moodle.eve]
        self.classes: dict[Course, KnownClass] = {}
        # The courses that have lost students or grades since the teacher's choice. Only there may we ask again.
        self.doubtful: set[Course] = set()
        self.missing: set[str] = set()
        self.are_services_down = False
        self.is_canvas = platform is Canvas
        # By column and user ID: the points that a teacher has entered, and whether they've excused the student.
        self.entries: dict[tuple[Column, str], tuple[float | None, bool]] = {}
        # The points from us that such an entry has replaced.
        self.covered: dict[tuple[Column, str], float | None] = {}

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

        page = self.teachers_page().connect(self.known.token)
        assert ("doesn’t tell us who may open" if is_manual else "Hiding an activity") in page.text
        self.note_connection()
        for chapter in CHAPTERS[len(self.activities) :]:
            self.add_activity(chapter)
        for who in (0, 1):
            self.hand_in(who, what=0)
        self.reached["manual tool" if is_manual else "dynamic tool"] += 1
        self.reached["short pages"] += bool(page_size)

    @property
    def today(self) -> str:
        return datetime.fromtimestamp(self.campus.now_s, UTC).isoformat()

    @property
    def activities(self) -> list[Activity]:
        return self.moodle.activities_of(self.course)

    @property
    def columns(self) -> list[Column]:
        return self.moodle.columns_of(self.course)

    @property
    def gradebook(self) -> list[list[float | None]]:
        return [[column.points(student) for student in self.people] for column in self.columns]

    def register(self) -> Tool:
        self.recover()
        return self.campus.register_by_hand() if self.is_manual else self.campus.register_by_address()

    # The teacher's choice. People wait for the end of an outage before they open a page.

    def teachers_page(self) -> TeacherPage:
        self.recover()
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
        self.active_s = self.campus.now_s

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

    def answer_question(self) -> None:
        """Say that it's still the same term."""
        assert self.course in self.doubtful, "a false alarm"
        self.choose(self.teachers_page(), "go_on")

    # Students

    def launch(self, student: User, activity: Activity) -> bool:
        """Return True if a student gets in."""
        self.recover()
        answer = self.campus.launch(self.moodle.claims(student, activity))
        if self.course in self.classes:
            self.known.opened.add(activity)
        if answer.status_code != 303:
            is_doubt = "to open this activity once" in answer.text
            assert is_doubt or (answer.status_code == 503 and self.are_services_down), answer.text
            return False
        address, token = answer.location.split("#student=")
        assert address == f"/class/{self.known.id}/frame?chapter={chapter_of(activity)}"
        self.known.students[student] = token
        if self.course not in self.doubtful:
            expected = [chapter for chapter in CHAPTERS if self.known.should_get(self.course, chapter, student)]
            assert self.known.chapters_of(student) == expected
        return True

    def arrive(self, student: User) -> list[Activity]:
        """Enroll a student, and return the activities that they can open a few seconds later."""
        self.moodle.enroll(self.course, student)
        self.wait(5)
        return [activity for activity in self.activities if activity.can_open(student, self.moodle.now())]

    def newcomer_must_wait(self) -> None:
        if activities := self.arrive(self.moodle.ben):
            assert not self.launch(self.moodle.ben, activities[-1]), "a student got into another term's class"
            self.reached["newcomer waits"] += 1

    @rule(who=PLACES, where=PLACES)
    def open_activity(self, who: int, where: int) -> None:
        if not self.activities:
            self.add_activity(pick(CHAPTERS, where))
        student = pick(self.people, who)
        if activities := self.arrive(student):
            self.enter(student, pick(activities, where))

    def enter(self, student: User, activity: Activity) -> None:
        if not self.launch(student, activity):
            assert student not in self.known.students
            self.answer_question()
            assert self.launch(student, activity)

    @rule(who=PLACES, what=PLACES, answer=PLACES, then=st.sampled_from(FAULTS))
    def hand_in(self, who: int, what: int, answer: int = 0, then: str = "") -> None:
        student, (chapter, key) = pick(self.people, who), pick(WORK, what)
        if student not in self.known.students:
            self.open_activity(who, what)
        if student not in self.known.students:
            return
        path = f"assignments/{chapter}/{key}"
        if chapter not in self.known.chapters_of(student):
            self.check_refusal(student, path)
            return
        if key == MY_QUESTION:
            question = self.known.ask("GET", path, student=student)
            proof = {"type": "choice", "choice": question["choice"] or pick(question["card"]["choices"][:2], answer)[0]}
        else:
            proof = solution(key)
        assert self.known.ask("POST", path, {"proof": proof}, student)["receipt"]
        self.known.handed_in.add((student, chapter))
        if self.course in self.classes and student.id in self.course.roles.keys() - self.course.suspended:
            self.known.earned_in.setdefault((student, chapter), self.known.admitting(self.course, chapter, student))
        if then:
            getattr(self, then)()

    def check_refusal(self, student: User, path: str) -> None:
        headers = {"Authorization": f"Bearer {self.known.students[student]}"}
        proof = {"proof": {"type": "choice", "choice": "A"}}
        for method in ("GET", "POST"):
            answer = self.campus.send(method, f"/classes/{self.known.id}/{path}", json=proof, headers=headers)
            assert (answer.status_code, "not_open" in answer.text) == (403, True)
        self.reached["hand-in refused"] += 1

    @rule(who=PLACES, change=st.sampled_from(["unenroll", "suspend"]))
    def leave_or_return(self, who: int, change: str = "unenroll") -> None:
        student = pick(self.people, who)
        if student.id in self.course.roles:
            if change == "unenroll":
                self.note_wiped(student)
            getattr(self.moodle, change)(self.course, student)
            self.doubtful.add(self.course)
        elif self.is_manual:
            # Without a member list, only their launch says that they're back.
            self.lift_restrictions(where=0)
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
        self.recover()
        claims = self.moodle.deep_linking_claims(self.moodle.teacher, self.course, self.tool)
        page = self.campus.page(claims)
        if not page.offers("add"):
            self.answer_question()
            page = self.campus.page(claims)
        assert f"Hiding an activity in {self.moodle.name} doesn’t hide its chapter" in page.text
        self.moodle.save_deep_link(self.course, self.tool, page.pick(chapter))

    @precondition(lambda self: 0 < len(self.activities) < 4)
    @rule(where=PLACES)
    def duplicate_activity(self, where: int) -> None:
        self.moodle.duplicate(pick(self.activities, where))

    @precondition(lambda self: self.activities)
    @rule(where=PLACES)
    def delete_activity(self, where: int) -> None:
        self.moodle.delete(pick(self.activities, where))
        self.doubtful.add(self.course)

    @precondition(lambda self: self.activities)
    @rule(who=PLACES, where=PLACES, entry=st.sampled_from([0, 0.5, 2, "clear", "excuse"]), then=st.sampled_from(THEN))
    def enter_grade(self, who: int, where: int, entry: float | str, then: str = "") -> None:
        student, column = pick(self.people, who), pick(self.columns, where)
        if student.id not in self.course.roles:
            return
        cell, grade = (column, student.id), column.grades.get(student.id, Grade())
        if not grade.is_overridden:
            self.covered[cell] = grade.points
        points = None if isinstance(entry, str) else entry
        is_excused = entry == "excuse" and self.is_canvas
        if is_excused:
            self.moodle.excuse(column, student)
        else:
            self.moodle.override(column, student, points)
        self.entries.pop(cell, None)
        # No one can tell our own grade from the same one typed again.
        if points is None or points != self.covered.get(cell):
            self.entries[cell] = points, is_excused
        self.reached["excused" if is_excused else "cleared" if points is None else "typed"] += 1
        if then == "earn":
            self.hand_in(who, what=3)
        elif then == "deadline":
            for chapter in CHAPTERS:
                self.move_deadline(chapter, -1)

    def note_wiped(self, *students: User) -> None:
        """The platform is about to delete the grades of these students, or of all."""
        users = [student.id for student in students or self.moodle.users.values()]
        for cell in product(self.columns, users):
            self.known.wiped.add(cell)
            self.entries.pop(cell, None)

    @precondition(lambda self: self.activities and not self.is_canvas)
    @rule(who=PLACES, where=PLACES)
    def lock(self, who: int, where: int) -> None:
        student = pick(self.people, who)
        if student.id in self.course.roles:
            self.moodle.lock(pick(self.columns, where), student)

    @precondition(lambda self: self.activities)
    @rule(where=PLACES)
    def release_grades(self, where: int) -> None:
        """Follow the report's advice: end Moodle's overrides and locks, and have the changed grades replaced."""
        column = pick(self.columns, where)
        for user, grade in column.grades.items() if not self.is_canvas else ():
            if grade.is_overridden:
                self.known.leftovers.append(grade)
            grade.is_locked = grade.is_overridden = False
            self.entries.pop((column, user), None)
        self.become_quiet()

        def changed() -> list[Json]:
            differences = self.known.ask("GET", "gradebook")["differences"]
            return [own for own in differences if own["release"] and own["column"] == self.moodle.urls.column(column)]

        cells = [difference["release"] for difference in changed()]
        for cell in cells:
            self.entries.pop((column, cell["user"]), None)
        self.known.ask("POST", "gradebook", {"cells": cells})
        self.become_quiet()
        assert not changed() or not column.is_published or column.is_scale
        self.reached["replaced"] += len(cells)

    @precondition(lambda self: self.activities and self.is_canvas)
    @rule(where=PLACES)
    def publish_or_unpublish(self, where: int) -> None:
        column = pick(self.columns, where)
        column.is_published = not column.is_published
        self.reached["published" if column.is_published else "unpublished"] += 1

    @precondition(lambda self: self.activities and self.is_canvas)
    @rule(where=PLACES)
    def allow_one_attempt(self, where: int) -> None:
        pick(self.columns, where).attempts_max = 1
        self.reached["one attempt"] += 1

    @precondition(lambda self: self.activities and self.is_canvas)
    @rule(where=PLACES)
    def change_maximum(self, where: int) -> None:
        pick(self.columns, where).maximum *= 10
        self.reached["new maximum"] += 1

    @precondition(lambda self: self.activities and self.is_canvas)
    @rule(who=PLACES, what=PLACES)
    def conclude_for_a_while(self, who: int, what: int) -> None:
        self.become_quiet()
        self.hand_in(who, what)
        self.course.is_concluded = True
        self.wait(QUARTER_S)
        self.known.ask("GET", "gradebook")
        self.work()
        report = self.known.ask("GET", "gradebook")
        assert (report["status"], report["http_status"]) == ("unauthorized", 422)
        self.course.is_concluded = False
        self.reached["concluded"] += 1

    @rule(chapter=st.sampled_from(CHAPTERS), in_s=st.sampled_from([-1, HOUR_S, 7 * DAY_S]))
    def move_deadline(self, chapter: str, in_s: int) -> None:
        self.known.assign(chapter, in_s)

    @precondition(lambda self: self.activities and not self.is_canvas)
    @rule(where=PLACES)
    def use_scale(self, where: int) -> None:
        column = pick(self.columns, where)
        if not column.grades:
            column.use_scale(steps=3)

    # Restrictions

    @rule(chapter=st.sampled_from(CHAPTERS), in_s=st.sampled_from([HOUR_S, 5 * DAY_S]))
    def set_opening_date(self, chapter: str, in_s: int) -> None:
        self.known.assign(chapter, 7 * DAY_S, opens_in_s=in_s)

    @precondition(lambda self: self.activities)
    @rule(where=PLACES, who=st.sets(PLACES, max_size=2))
    def restrict_to_group(self, where: int, who: set[int]) -> None:
        pick(self.activities, where).group = frozenset(pick(self.people, place).id for place in who)

    @precondition(lambda self: 0 < len(self.activities) < 4)
    @rule(where=PLACES, who=PLACES)
    def split_into_groups(self, where: int, who: int) -> None:
        """Give one student their own activity, and everyone else another."""
        original = pick(self.activities, where)
        copy = self.moodle.duplicate(original)
        copy.group = frozenset({pick(self.people, who).id})
        original.group = frozenset(self.moodle.users) - copy.group

    @precondition(lambda self: self.activities)
    @rule(where=PLACES, end=st.sampled_from(["from_s", "until_s"]), in_s=st.sampled_from([0, 5 * DAY_S]))
    def restrict_by_date(self, where: int, end: str, in_s: int) -> None:
        setattr(pick(self.activities, where), end, self.moodle.now() + in_s)

    @precondition(lambda self: self.activities)
    @rule(where=PLACES)
    def hide_activity(self, where: int) -> None:
        pick(self.activities, where).is_hidden = True

    @rule(where=PLACES)
    def lift_restrictions(self, where: int) -> None:
        if self.activities:
            activity = pick(self.activities, where)
            activity.group, activity.from_s, activity.until_s, activity.is_hidden = None, 0, math.inf, False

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
        removes_items=st.booleans(),
        meanwhile=st.lists(
            st.sampled_from(["wait", "restart", "go_down", "practice", "come_in_outage", "replace_activities"]),
            max_size=3,
        ),
        choice=CHOICES,
    )
    def reset_course(
        self, moves_date: bool, unenrolls: bool, meanwhile: list[str], choice: Choice, removes_items: bool = False
    ) -> None:
        """End a term. Until the teacher's choice, no one gets in, and no grade comes back."""
        self.lift_restrictions(where=0)
        self.open_activity(0, 0)
        self.columns[0].is_published = True
        # A reset only leaves a trace if a grade of ours had arrived. No one has locked or overridden this student's.
        latecomer = self.moodle.add_user(f"Latecomer {len(self.moodle.users)}")
        latecomer.id_number = f"S-{latecomer.id}"
        self.arrive(latecomer)
        self.enter(latecomer, self.activities[0])
        for chapter in CHAPTERS:
            self.move_deadline(chapter, -1)
        self.become_quiet()

        self.note_wiped()
        later = datetime.fromisoformat(self.course.start or self.today) + timedelta(weeks=20)
        self.moodle.reset_course(self.course, later.isoformat() if moves_date else None, unenrolls)
        if removes_items:
            self.known.opened.update(filter(self.known.can_find, self.activities))
            self.moodle.remove_grade_items(self.course)
            self.reached["reset, new columns"] += 1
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

    @rule()
    def reset_grades_by_mistake(self) -> None:
        """This can come at any moment. The grades return after the teacher's answer, or else they're listed."""
        self.note_wiped()
        self.moodle.reset_course(self.course, unenroll=False)
        self.doubtful.add(self.course)

    def come_in_outage(self) -> None:
        """Moodle shows its pages, but its services don't answer."""
        self.are_services_down = True
        with patch.object(self.moodle, "intercept", lambda: abort(503) if course_of(request.path) else None):
            self.newcomer_must_wait()
        self.are_services_down = False

    def replace_activities(self) -> None:
        """Empty the course, and restore a backup into it. The lost grades' columns are gone, too."""
        self.moodle.reset_course(self.course)
        for activity in self.activities:
            self.moodle.duplicate(activity)
            self.moodle.delete(activity)

    def practice(self) -> None:
        self.hand_in(0, what=2)

    # Faults and time

    @rule()
    def lose_answer(self) -> None:
        self.moodle.answers_to_lose = 1

    @rule()
    def go_down(self) -> None:
        self.moodle.is_down = True

    @rule(after=st.integers(0, 5))
    def throttle(self, after: int = 3) -> None:
        if self.is_canvas:
            self.moodle.requests_left = after

    def recover(self) -> None:
        self.moodle.is_down = False
        self.moodle.requests_left = math.inf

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
        """Run the background task. A course only gets scores for the students in its class."""
        self.moodle.exchanges.clear()
        to_lose = self.moodle.answers_to_lose
        self.campus.work()
        self.reached["lost answer"] += to_lose - self.moodle.answers_to_lose
        self.reached.update(f"status {exchange.status}" for exchange in self.moodle.exchanges)
        missing = {exchange.path for exchange in self.moodle.exchanges if exchange.status == 404}
        # The member list has one path for all activities.
        missing = {path for path in missing if not path.endswith("/memberships")}
        assert not missing & self.missing, "we still ask for a deleted column"
        self.missing |= missing
        for score in self.moodle.scores:
            course = self.moodle.courses[course_of(score.path)]
            assert self.moodle.users[score.body["userId"]] in self.classes[course].students
        for (column, user), entry in self.entries.items():
            grade = column.grades[user]
            assert (grade.points, grade.is_excused) == entry, f"user {user} in column {column.id} was overwritten"

    def settle(self) -> dict[Course, Json]:
        """Watch the results until nothing more happens, and return the reports. No one clicks "Check now"."""
        for pause_s in (0, 3, 3, 3, 10, 60, *[QUARTER_S, 3, 3] * 3):
            self.wait(pause_s)
            reports = {course: known.ask("GET", "gradebook") for course, known in self.classes.items()}
            self.work()
            is_waiting = any(report["is_checking"] or report["status"] in PAUSED for report in reports.values())
            if pause_s and not is_waiting and not self.moodle.exchanges:
                return reports
        raise AssertionError(f"it never gets quiet: {self.moodle.exchanges}")

    @rule()
    def become_quiet(self) -> None:
        self.recover()
        self.wait(QUARTER_S)
        reports = self.settle()
        if reports[self.course]["status"] == "new_term":
            # That question is no excuse for a cell.
            self.answer_question()
            reports = self.settle()
        for course, report in reports.items():
            if course is not self.course and course in self.doubtful and report["status"] == "new_term":
                continue
            self.reached.update(check_report(self.classes[course], course, report))
        self.reached["quiet"] += 1

    @precondition(lambda self: self.campus.now_s - self.active_s < 7 * DAY_S and self.course not in self.doubtful)
    @rule()
    def grades_arrive_while_no_one_looks(self) -> None:
        self.recover()
        for pause_s in (2 * DAY_S, QUARTER_S, QUARTER_S):
            self.wait(pause_s)
            self.work()
        before = self.gradebook
        self.become_quiet()
        assert self.gradebook == before

    def requests_stop(self) -> None:
        """After the last deadline, and the last retry."""
        for _ in range(15):
            self.wait(1_000 * DAY_S)
            self.work()
        assert not self.moodle.exchanges


@pytest.mark.release("random-runs")
@pytest.mark.hypothesis
@pytest.mark.parametrize("platform", [Moodle, Canvas])
def test_random_courses_get_our_grades_or_a_reason(platform: type[Moodle]) -> None:
    reached = Counter[str]()
    # A history takes a few seconds, so shrinking one would outlast the time limit.
    fewer = settings(
        max_examples=settings().max_examples // 15,
        stateful_step_count=25,
        phases=[Phase.reuse, Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    run_state_machine_as_test(lambda: RandomCourse(reached, platform), settings=fewer)
    print(dict(sorted(reached.items())))


@pytest.mark.slow
def test_a_year_in_which_everything_happens() -> None:
    """A few random histories may miss any of this."""
    course = RandomCourse(Counter())
    with course.exits:
        course.begin(is_manual=True, clock_error_s=5, page_size=2)
        course.work()
        course.hand_in(who=0, what=3)
        course.work()
        course.become_quiet()
        course.open_activity(who=2, where=1)
        course.hand_in(who=0, what=1, then="lose_answer")
        course.work()
        course.hand_in(who=1, what=3, then="go_down")
        course.wait()
        course.work()
        course.restart()
        course.grades_arrive_while_no_one_looks()
        course.duplicate_activity(where=0)
        course.grades_arrive_while_no_one_looks()

        course.open_activity(who=0, where=2)
        course.enter_grade(who=0, where=0, entry=0.5)
        course.lock(who=2, where=0)
        course.leave_or_return(who=1)
        course.move_deadline("replication", -1)
        course.become_quiet()
        course.leave_or_return(who=1)
        course.release_grades(where=0)
        course.move_deadline("replication", DAY_S)
        course.delete_activity(where=1)
        course.become_quiet()

        course.add_activity("c1")
        course.reset_course(
            moves_date=False, unenrolls=False, removes_items=True, meanwhile=["wait"], choice="new_term"
        )
        course.reset_course(moves_date=False, unenrolls=False, meanwhile=["come_in_outage", "practice"], choice="go_on")
        course.reset_course(moves_date=True, unenrolls=True, meanwhile=["replace_activities"], choice="new_term")
        course.copy_course(is_import=True, choice="new_term")
        course.reinstall_tool("go_on")
        course.teardown()

    cells = {"points", "zero", "empty", "hidden", "changed", "locked", "refused"}
    faults = {"lost answer", "status 400", "status 409", "status 500", "status 503"}
    changes = {"two_columns", "no_column", "reset, same date", "reset, new date", "reset, new columns"}
    assert not (cells | faults | changes) - set(+course.reached)


@pytest.mark.slow
def test_a_term_with_groups_dates_a_hidden_activity_and_a_scale() -> None:
    course = RandomCourse(Counter())
    with course.exits:
        course.begin(is_manual=False)
        course.use_scale(where=1)
        course.split_into_groups(where=0, who=1)
        course.set_opening_date("c1", HOUR_S)
        course.open_activity(who=2, where=0)
        course.hand_in(who=2, what=1)
        course.become_quiet()

        course.wait()
        course.hand_in(who=0, what=2)
        course.hand_in(who=0, what=3, then="go_down")
        course.restrict_by_date(where=0, end="until_s", in_s=0)
        course.hide_activity(where=1)
        for chapter in CHAPTERS:
            course.move_deadline(chapter, -1)
        course.teardown()

    cells = {"closed", "closed, points stay", "other group's column", "recalculated", "hand-in refused"}
    assert not cells - set(+course.reached)


@pytest.mark.slow
def test_a_term_on_canvas() -> None:
    course = RandomCourse(Counter(), Canvas)
    with course.exits:
        course.begin(is_manual=False, page_size=2)
        course.allow_one_attempt(where=0)
        course.publish_or_unpublish(where=1)
        course.open_activity(who=2, where=0)
        course.hand_in(who=1, what=2)
        course.become_quiet()

        course.enter_grade(who=0, where=0, entry=0.5, then="earn")
        course.hand_in(who=1, what=3, then="throttle")
        course.work()
        course.publish_or_unpublish(where=1)
        course.conclude_for_a_while(who=1, what=1)
        course.enter_grade(who=1, where=0, entry="clear")
        course.enter_grade(who=2, where=0, entry="excuse", then="deadline")
        course.restart()
        course.become_quiet()
        course.release_grades(where=0)
        course.teardown()

    expected = {"points", "zero", "changed", "closed column", "replaced", "concluded", "status 403", "status 422"}
    assert not expected - set(+course.reached)
