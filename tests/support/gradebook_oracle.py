"""Judge a teacher's report by what's really in the test Moodle's gradebook, and in the class's CSV.

It must name each difference, and nothing else. A cell may only differ if something in Moodle keeps us from writing it.
"""

import csv
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Self

from tests.support.campus import Campus
from tests.support.moodle.model import READ_MEMBERS, Activity, Column, Course, Grade, User

CHAPTERS = ("replication", "c1")


def chapter_of(activity: Activity) -> str:
    return activity.custom["chapter"].rpartition(".")[2]


@dataclass
class KnownClass:
    """What the test has done with a class.

    Attributes:
        students: Their tokens.
        handed_in: The students who have handed in anything, and in which chapter.
        opened: The activities that someone has opened. That's the only way to learn a manual activity's chapter.
        leftovers: The grades that someone else has written, such as an earlier class.
    """

    campus: Campus
    id: str
    token: str
    students: dict[User, str] = field(default_factory=dict)
    handed_in: set[tuple[User, str]] = field(default_factory=set)
    opened: set[Activity] = field(default_factory=set)
    leftovers: list[Grade] = field(default_factory=list)

    @classmethod
    def create(cls, campus: Campus) -> Self:
        created = campus.ask("POST", "/classes", body={"title": "Distributed systems"})
        return cls(campus, created["class_id"], created["token"])

    def ask(self, method: str, path: str, body: object = None, student: User | None = None) -> Any:
        token = self.students[student] if student else self.token
        return self.campus.ask(method, f"/classes/{self.id}/{path}", token, body)

    def assign(self, chapter: str, in_s: int) -> None:
        command = {"type": "assign", "chapter": chapter, "due_ms": 1000 * (self.campus.now_s + in_s)}
        self.ask("POST", "commands", {"command": command})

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


def _earned(known: KnownClass) -> Iterator[Earned]:
    header, *rows = csv.reader(known.ask("GET", "results.csv").splitlines())
    by_id = {row[1]: row for row in rows}
    assert sorted(row[1] for row in rows) == sorted(student.id_number for student in known.students)
    for student in known.students:
        row = by_id[student.id_number]
        for assignment in known.ask("GET", "assignments", student=student)["assignments"]:
            chapter, results = assignment["chapter"], assignment["results"].values()
            assert bool(results) == ((student, chapter) in known.handed_in), "work has moved between terms"
            place = next(place for place, heading in enumerate(header) if heading.startswith(assignment["title"]))
            points, maximum = int(row[place]), int(re.findall(r"\d+", header[place])[-1])
            visible: int | None = points
            if any(result["word"] == "answered" for result in results):
                visible = sum(result["points"] for result in results) or None
            elif not results and 1000 * known.campus.now_s <= assignment["due_ms"]:
                visible = None
            yield Earned(student, row[0], chapter, points, maximum, visible)


def _obstacles(known: KnownClass, column: Column, earned: Earned) -> set[str]:
    """Return the true reasons why a cell can't be right."""
    if earned.student.id not in column.course.roles:
        return {"not_enrolled" if READ_MEMBERS in column.tool.scopes else "refused"}
    grade = column.grades.get(earned.student.id, Grade())
    # With nothing to put there, we don't erase what someone else has written.
    is_left = earned.visible is None and any(grade is leftover for leftover in known.leftovers)
    reasons = {"locked": grade.is_locked, "overridden": grade.is_overridden or is_left}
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
    expected = {(why, chapter, *sorted(map(url, own))) for why, chapter, own in _warnings(known, columns)}
    assert warnings == expected, f"these warnings are missing or false: {warnings ^ expected}"
    return [*(warning[0] for warning in warnings), *_check_cells(known, columns, report)]


def _warnings(
    known: KnownClass, columns: dict[str | None, list[Column]]
) -> Iterator[tuple[str, str | None, list[Column]]]:
    strangers = known.campus.moodle.users.values() - known.students.keys()
    for chapter, own in columns.items():
        if chapter is None:
            yield "unknown_column", None, own
            continue
        if not own:
            yield "no_known_column" if None in columns else "no_column", chapter, []
        if len(own) > 1:
            yield "two_columns", chapter, own
        if mixed := [column for column in own if any(column.points(user) is not None for user in strangers)]:
            yield "other_grades", chapter, mixed


def _check_cells(known: KnownClass, columns: dict[str | None, list[Column]], report: Any) -> Iterator[str]:
    named = {(cell["name"], cell["chapter"], cell["column"]): cell["reason"] for cell in report["differences"]}
    notes = {(note["reason"], url) for note in report["notes"] for url in note["columns"]}
    for earned in _earned(known):
        for column in columns[earned.chapter]:
            url = known.campus.moodle.urls.column(column)
            found = column.points(earned.student)
            wanted = earned.visible and round(earned.visible * column.maximum / earned.maximum, 5)
            reason = named.pop((earned.name, earned.chapter, url), None)
            story = f"{earned} has {found} in column {column.id}, and the report says {reason}"
            assert (("scaled", url) in notes) == (column.maximum != earned.maximum)
            if found != wanted:
                assert reason and reason in _obstacles(known, column, earned), story
                yield reason
                continue
            assert reason is None, story
            if (earned.visible or 0) != earned.points:
                assert ("hidden", url) in notes, story
                yield "hidden"
            else:
                yield {None: "empty", 0: "zero"}.get(earned.visible, "points")
    assert not named, f"these cells don't exist: {named}"
