"""Judge a teacher's report by what's really in the test platform's gradebook, and in the class's CSV.

It must name each difference, and nothing else. A cell may only differ if something there keeps us from writing it.
A student only gets a grade in the columns that they can open. Without any, they get no 0, and keep their points.
"""

import csv
import math
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Self

from tests.support.campus import Campus
from tests.support.moodle.model import READ_MEMBERS, Activity, Column, Course, Grade, User

CHAPTERS = ("replication", "c1")
# The warnings about a whole column, each with the reason that it gives for the cells.
CAUSES = {"recalculated": "overridden", "all_closed": "closed", "all_locked": "locked"}


def chapter_of(activity: Activity) -> str:
    return activity.custom["chapter"].rpartition(".")[2]


def is_listed_for(activity: Activity, student: User, now_s: float) -> bool:
    """A tool without the member list can't know of any restriction."""
    return READ_MEMBERS not in activity.tool.scopes or activity.is_available(student, now_s)


@dataclass
class KnownClass:
    """What the test has done with a class.

    Attributes:
        students: Their tokens.
        handed_in: The students who have handed in anything, and in which chapter.
        opened: The activities that someone has opened. That's the only way to learn a manual activity's chapter.
        leftovers: The grades that someone else has written, such as an earlier class.
        wiped: The cells whose grades the platform has deleted, by their column and their user's ID.
        earned_in: By student and chapter, the activities that they could open when they first handed in.
    """

    campus: Campus
    id: str
    token: str
    students: dict[User, str] = field(default_factory=dict)
    handed_in: set[tuple[User, str]] = field(default_factory=set)
    opened: set[Activity] = field(default_factory=set)
    leftovers: list[Grade] = field(default_factory=list)
    wiped: set[tuple[Column, str]] = field(default_factory=set)
    earned_in: dict[tuple[User, str], list[Activity]] = field(default_factory=dict)

    @classmethod
    def create(cls, campus: Campus) -> Self:
        created = campus.ask("POST", "/classes", body={"title": "Distributed systems"})
        return cls(campus, created["class_id"], created["token"])

    def ask(self, method: str, path: str, body: object = None, student: User | None = None) -> Any:
        token = self.students[student] if student else self.token
        return self.campus.ask(method, f"/classes/{self.id}/{path}", token, body)

    def assign(self, chapter: str, in_s: int, opens_in_s: int = 0) -> None:
        now_s = self.campus.now_s
        dates = {"due_ms": 1000 * (now_s + in_s), "opens_ms": opens_in_s and 1000 * (now_s + opens_in_s)}
        self.ask("POST", "commands", {"command": {"type": "assign", "chapter": chapter, **dates}})

    def has_opened(self, chapter: str) -> bool:
        chapters = self.campus.ask("GET", f"/classes/{self.id}", self.token)["chapters"]
        return next(own["opens_ms"] for own in chapters if own["id"] == chapter) <= 1000 * self.campus.now_s

    def chapters_of(self, student: User) -> list[str]:
        return [assignment["chapter"] for assignment in self.ask("GET", "assignments", student=student)["assignments"]]

    def activities(self, course: Course, chapter: str) -> list[Activity]:
        """Return those of a chapter's activities that the class can know of."""
        all_activities = self.campus.moodle.activities_of(course)
        return [activity for activity in all_activities if chapter_of(activity) == chapter and self.can_find(activity)]

    def admitting(self, course: Course, chapter: str, student: User) -> list[Activity]:
        """Return those that the member list opens to a student."""
        now_s = self.campus.moodle.now()
        return [activity for activity in self.activities(course, chapter) if is_listed_for(activity, student, now_s)]

    def should_get(self, course: Course, chapter: str, student: User) -> bool:
        moodle = self.campus.moodle
        is_admitted = bool(self.admitting(course, chapter, student))
        if not self.activities(course, chapter):
            unknown = [activity for activity in moodle.activities_of(course) if not self.can_find(activity)]
            is_admitted = all(is_listed_for(activity, student, moodle.now()) for activity in unknown)
        return is_admitted and self.has_opened(chapter)

    def can_find(self, activity: Activity) -> bool:
        return activity in self.opened or bool(activity.column and activity.column.resource_id)


@dataclass(frozen=True)
class Earned:
    """A student's points in a chapter, according to the CSV. Their own page shows only the ``visible`` ones."""

    student: User
    name: str
    chapter: str
    points: int
    maximum: int
    visible: int | None
    has_chapter: bool


def _earned(known: KnownClass) -> Iterator[Earned]:
    header, *rows = csv.reader(known.ask("GET", "results.csv").splitlines())
    by_id = {row[1]: row for row in rows}
    assert sorted(row[1] for row in rows) == sorted(student.id_number for student in known.students)
    chapters = known.campus.ask("GET", f"/classes/{known.id}", known.token)["chapters"]
    titles = {chapter["id"]: chapter["title"] for chapter in chapters}
    for student in known.students:
        row = by_id[student.id_number]
        own = {sheet["chapter"]: sheet for sheet in known.ask("GET", "assignments", student=student)["assignments"]}
        for chapter in CHAPTERS:
            place = next(place for place, heading in enumerate(header) if heading.startswith(titles[chapter]))
            assert (row[place] == "") == (chapter not in own and row[place] in ("", "0")), (
                "only a closed chapter has no 0"
            )
            points, maximum = int(row[place] or 0), int(re.findall(r"\d+", header[place])[-1])
            visible: int | None = None
            if assignment := own.get(chapter):
                results = assignment["results"].values()
                assert bool(results) == ((student, chapter) in known.handed_in), "work has moved between terms"
                if any(result["word"] == "answered" for result in results):
                    visible = sum(result["points"] for result in results) or None
                elif results or 1000 * known.campus.now_s > assignment["due_ms"]:
                    visible = points
            yield Earned(student, row[0], chapter, points, maximum, visible, has_chapter=chapter in own)


def _obstacles(known: KnownClass, column: Column, earned: Earned) -> set[str]:
    """Return the true reasons why a cell can't be right."""
    grade = column.grades.get(earned.student.id, Grade())
    is_gone = earned.student.id not in column.course.roles
    has_members = READ_MEMBERS in column.tool.scopes
    is_left = any(grade is leftover for leftover in known.leftovers)
    is_wiped = (column, earned.student.id) in known.wiped and grade.points is None
    is_unlisted = has_members and not _is_listed(column.course, earned.student)
    reasons = {
        "not_enrolled": is_unlisted and (is_gone or not column.is_published),
        "refused": not has_members and (is_gone or not column.is_published),
        "closed": has_members and not column.is_published,
        "locked": grade.is_locked,
        "overridden": grade.is_overridden or is_left or column.is_scale,
        # Without an answer, we don't learn which step of a scale a score has become.
        "changed": grade.is_overridden or is_left or is_wiped or column.is_scale,
    }
    return {reason for reason, applies in reasons.items() if applies}


def check_report(known: KnownClass, course: Course, report: Any) -> list[str]:
    """Return a word for each thing that was checked."""
    columns: dict[str | None, list[Column]] = {chapter: [] for chapter in CHAPTERS}
    for activity in known.campus.moodle.activities_of(course):
        assert activity.column
        columns.setdefault(chapter_of(activity) if known.can_find(activity) else None, []).append(activity.column)

    assert report["status"] == ("differs" if report["differences"] or report["warnings"] else "arrived"), report
    warnings = {(note["reason"], note["chapter"], *sorted(note["columns"])) for note in report["warnings"]}
    url = known.campus.moodle.urls.column
    required, optional = set(), set()
    for why, chapter, own, is_required in _warnings(known, course, columns):
        (required if is_required else optional).add((why, chapter, *sorted(map(url, own))))
    assert required <= warnings, f"these warnings are missing: {required - warnings}"
    assert warnings <= required | optional, f"these warnings are false: {warnings - required - optional}"
    return [*(warning[0] for warning in warnings), *_check_cells(known, course, report)]


def _warnings(
    known: KnownClass, course: Course, columns: dict[str | None, list[Column]]
) -> Iterator[tuple[str, str | None, list[Column], bool]]:
    """Yield the true warnings, and whether the report must have each. A whole column's may name its cells instead."""
    strangers = known.campus.moodle.users.values() - known.students.keys()
    for chapter, own in columns.items():
        if chapter is None:
            yield "unknown_column", None, own, True
            continue
        if not own:
            yield "no_known_column" if None in columns else "no_column", chapter, [], True
        listed = [user for user in known.campus.moodle.users.values() if _is_listed(course, user)]
        in_two = {user for user in listed if len(known.admitting(course, chapter, user)) > 1}
        has_two = any(
            sum(bool(column.points(user)) and _seen(column, user) for column in own) > 1 for user in known.students
        )
        # We can't take back the points in another group's column while that's unpublished.
        is_stuck = any(not column.is_published and any(map(column.points, known.students)) for column in own)
        if len(own) > 1 and (in_two or has_two or is_stuck or not listed):
            yield "two_columns", chapter, own, has_two or not in_two.isdisjoint(known.students)
        if mixed := [column for column in own if any(_seen(column, user) for user in strangers)]:
            yield "other_grades", chapter, mixed, True
        for column in own:
            grades = column.grades.values()
            if column.is_scale:
                yield "recalculated", chapter, [column], False
            if not column.is_published:
                yield "all_closed", chapter, [column], False
            if sum(grade.is_locked for grade in grades) > 1:
                yield "all_locked", chapter, [column], False


def _seen(column: Column, user: User) -> bool:
    """Return True if a tool can see a grade in a cell. In Canvas, a probe can take its place in the results."""
    grade = column.grades.get(user.id, Grade())
    if grade.result:
        return grade.points is not None and (not grade.is_overridden or grade.result[0] == grade.points)
    return grade.points is not None and grade.changed_s is not None


def _is_listed(course: Course, user: User) -> bool:
    return course.roles.get(user.id) == "student" and user.id not in course.suspended


def _wanted_points(known: KnownClass, course: Course, earned: Earned, activity: Activity) -> list[int | None]:
    """Return what may be in a cell. There's a choice if the student can't open the chapter, so their page lacks it."""
    # The point for the teacher's own question may be hidden, and others may be from after the activity closed.
    kept: list[int | None] = [None, *range(1, earned.points + 1)]
    activities = known.activities(course, earned.chapter)
    is_restricted = any(own.group is not None or own.from_s or own.until_s < math.inf for own in activities)
    if is_restricted and not _is_listed(course, earned.student):
        # The member list says nothing about them.
        return [*kept, earned.visible]
    assert earned.has_chapter == known.should_get(course, earned.chapter, earned.student), earned
    if not earned.has_chapter:
        return kept
    return [earned.visible if activity in known.admitting(course, earned.chapter, earned.student) else None]


def _check_cells(known: KnownClass, course: Course, report: Any) -> Iterator[str]:
    named = {(cell["name"], cell["chapter"], cell["column"]): cell["reason"] for cell in report["differences"]}
    notes = {(note["reason"], url) for note in report["notes"] for url in note["columns"]}
    causes = {note["columns"][0]: CAUSES[note["reason"]] for note in report["warnings"] if note["reason"] in CAUSES}
    for earned in _earned(known):
        for activity in known.activities(course, earned.chapter):
            column = activity.column
            assert column
            url = known.campus.moodle.urls.column(column)
            found = column.points(earned.student)
            choices = _wanted_points(known, course, earned, activity)
            reason = named.pop((earned.name, earned.chapter, url), None)
            story = f"{earned} has {found} in column {column.id}, and the report says {reason}"
            assert reason is None or reason != causes.get(url), f"one cause has two messages: {story}"
            assert (("scaled", url) in notes) == (column.maximum != earned.maximum and url not in causes)
            obstacles = _obstacles(known, column, earned)

            grade = column.grades.get(earned.student.id, Grade())
            if grade.is_overridden and found is not None and not _seen(column, earned.student):
                assert reason in obstacles or causes.get(url) == "closed" or None in choices, story
                yield "unseen"
            elif found not in [points and round(points * column.maximum / earned.maximum, 5) for points in choices]:
                assert (reason or causes.get(url)) in obstacles, story
                yield reason or f"{causes[url]} column"
            elif len(choices) > 1 or not earned.has_chapter:
                assert reason is None or reason in obstacles, story
                yield "closed" if found is None else "closed, points stay"
            else:
                # A probe only shows that a person has graded an empty cell, and not what they've entered.
                assert reason is None or (reason == "changed" and grade.is_overridden and grade.result), story
                yield _word_for(earned, choices[0], is_noted=("hidden", url) in notes)
        _check_points_stay(known, course, earned)
    assert not named, f"these cells don't exist: {named}"


def _word_for(earned: Earned, wanted: int | None, is_noted: bool) -> str:
    if wanted != earned.visible:
        return "other group's column"
    if (earned.visible or 0) != earned.points:
        assert is_noted, earned
        return "hidden"
    return {None: "empty", 0: "zero"}.get(earned.visible, "points")


def _check_points_stay(known: KnownClass, course: Course, earned: Earned) -> None:
    """Points that were earned through an activity are in the gradebook, even if that has closed since."""
    activities = known.activities(course, earned.chapter)
    grades = [activity.column.grades.get(earned.student.id, Grade()) for activity in activities if activity.column]
    is_blocked = any(_obstacles(known, activity.column, earned) for activity in activities if activity.column)
    has_visible_points = earned.points > (earned.chapter == "c1")
    was_open = any(activity in activities for activity in known.earned_in.get((earned.student, earned.chapter), ()))
    if has_visible_points and was_open and known.has_opened(earned.chapter) and _is_listed(course, earned.student):
        assert is_blocked or any(grade.points for grade in grades), f"{earned} has lost their points"
