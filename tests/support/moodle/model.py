"""What Moodle stores, and what its administrator and its teachers can do to that."""

import json
import math
import secrets
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any, Literal

from tests.support.data import DATA

RECORDED = json.loads((DATA / "moodle_messages.json").read_text(encoding="utf-8"))
RECORDED_LATER = json.loads((DATA / "moodle_messages_2.json").read_text(encoding="utf-8"))
RECORDED_URL = "https://moodle.example.org"

SPEC = "https://purl.imsglobal.org/spec"
EDIT_COLUMNS = f"{SPEC}/lti-ags/scope/lineitem"
READ_COLUMNS = f"{SPEC}/lti-ags/scope/lineitem.readonly"
READ_RESULTS = f"{SPEC}/lti-ags/scope/result.readonly"
SEND_SCORES = f"{SPEC}/lti-ags/scope/score"
READ_MEMBERS = f"{SPEC}/lti-nrps/scope/contextmembership.readonly"
GRADE_SYNC = (READ_COLUMNS, READ_RESULTS, SEND_SCORES)

Json = dict[str, Any]
# An assistant is Moodle's non-editing teacher.
Role = Literal["student", "assistant", "teacher"]


@dataclass(eq=False)
class User:
    id: str
    username: str
    given_name: str
    family_name: str = "Test"
    id_number: str = ""

    @property
    def name(self) -> str:
        return f"{self.given_name} {self.family_name}"


@dataclass(eq=False)
class Tool:
    """An installation of a tool. Its ID is also the deployment's."""

    id: str
    client_id: str
    login_url: str
    launch_url: str
    keys_url: str
    redirect_urls: list[str]
    deep_link_url: str | None
    scopes: tuple[str, ...] = GRADE_SYNC
    custom: dict[str, str] = field(default_factory=dict)
    name: str = "Quorumscope"
    gets_names: bool = True
    is_active: bool = True


@dataclass(eq=False)
class Course:
    id: str
    title: str
    label: str
    start: str
    history: list[str] = field(default_factory=list)
    roles: dict[str, Role] = field(default_factory=dict)
    suspended: set[str] = field(default_factory=set)
    is_concluded: bool = False


@dataclass
class Grade:
    points: float | None = None
    changed_s: int | None = None
    comment: str = ""
    is_overridden: bool = False
    is_locked: bool = False
    # Only Canvas has these. Its ``result`` is what it keeps for the tool, apart from the gradebook's points.
    is_excused: bool = False
    attempts: int = 0
    result: tuple[float | None, float | None] | None = None


@dataclass(eq=False)
class Column:
    id: str
    course: Course
    tool: Tool
    label: str
    maximum: float
    resource_id: str | None = ""
    tag: str = ""
    activity_id: str | None = None
    # Then ``maximum`` is its number of steps.
    is_scale: bool = False
    grades: dict[str, Grade] = field(default_factory=dict)
    # Only Canvas has these.
    is_published: bool = True
    attempts_max: float = math.inf

    def points(self, user: User) -> float | None:
        return self.grades.get(user.id, Grade()).points

    def grade_for(self, points: float, maximum: float) -> float:
        """Return what a score becomes here. A scale begins at its step 1."""
        scaled = min(round(points * self.maximum / maximum, 5), self.maximum)
        return max(1, round(scaled)) if self.is_scale else scaled

    def use_scale(self, steps: int) -> None:
        """Set the activity's grade type to a scale. Moodle only allows that without grades."""
        assert not any(grade.points is not None for grade in self.grades.values())
        self.maximum = steps
        self.is_scale = True

    def rescale(self, maximum: float) -> None:
        for grade in self.grades.values():
            if grade.points is not None:
                grade.points = round(grade.points * maximum / self.maximum, 5)
        self.maximum = maximum


@dataclass(eq=False)
class Activity:
    id: str
    course: Course
    tool: Tool
    title: str
    custom: dict[str, str]
    url: str | None = None
    column: Column | None = None
    opens_window: bool = False
    is_hidden: bool = False
    # Its restrictions: the IDs of a group's users, and the times from and until which it's available.
    group: frozenset[str] | None = None
    from_s: float = 0
    until_s: float = math.inf

    def is_available(self, user: User, now_s: float) -> bool:
        """Return True if the member list has someone for this activity. Hiding it leaves out no one."""
        if self.course.roles.get(user.id) != "student":
            return True
        return (self.group is None or user.id in self.group) and self.from_s <= now_s < self.until_s

    def can_open(self, user: User, now_s: float) -> bool:
        is_hidden = self.is_hidden and self.course.roles.get(user.id) == "student"
        return self.is_available(user, now_s) and not is_hidden


class Site:
    """Starts with the people and the first course of the recordings, but without tools or activities."""

    def __init__(self, now: Callable[[], float]) -> None:
        self.now = now
        self.users: dict[str, User] = {}
        self.tools: dict[str, Tool] = {}
        self.courses: dict[str, Course] = {}
        self.activities: dict[str, Activity] = {}
        self.columns: dict[str, Column] = {}
        self._ids = defaultdict(lambda: count(1), user=count(2), course=count(2))

        self.admin = self.add_user("Admin")
        self.admin.family_name = "User"
        self.teacher, self.assistant, self.manager = map(self.add_user, ("Teacher", "Assistant", "Manager"))
        self.dev, self.fay, self.eve, self.ben = map(self.add_user, ("Dev", "Fay", "Eve", "Ben"))
        self.course = self.add_course("Databases", "2026-12-31T13:47:24+00:00")
        self.enroll(self.course, self.assistant, "assistant")
        self.enroll(self.course, self.manager, "teacher")
        for student in (self.dev, self.fay, self.eve, self.ben):
            student.id_number = f"S-{student.username}"
            self.enroll(self.course, student)

    def next_id(self, table: str) -> str:
        return str(next(self._ids[table]))

    def add_user(self, given_name: str) -> User:
        user = User(self.next_id("user"), given_name.lower(), given_name)
        self.users[user.id] = user
        return user

    def add_tool(self, address: str, client_id: str | None = None) -> Tool:
        """Register the tool at this address by hand, with grade sync only."""
        base = f"{address.rstrip('/')}/lti"
        launch_url = f"{base}/launch"
        client_id = client_id or secrets.token_hex(8)
        tool = Tool(self.next_id("tool"), client_id, f"{base}/login", launch_url, f"{base}/jwks", [launch_url], None)
        self.tools[tool.id] = tool
        return tool

    def replace_tool(self, old: Tool, new: Tool) -> None:
        """Delete an installation. Its activities go to the new one, which has the same address."""
        del self.tools[old.id]
        for item in (*self.activities.values(), *self.columns.values()):
            if item.tool is old:
                item.tool = new

    def add_course(self, title: str, start: str = "") -> Course:
        """Add a course with the teacher as its only member."""
        course = Course(self.next_id("course"), title, f"DB{len(self.courses) + 1}", start)
        self.courses[course.id] = course
        self.enroll(course, self.teacher, "teacher")
        # The course's total is a column, too.
        self.next_id("column")
        return course

    def copy_course(self, course: Course, start: str = "2027-01-02T00:00:00+00:00") -> Course:
        """Copy the activities, without students or grades."""
        copy = self.add_course(f"{course.title}, next term", start)
        copy.history = [course.id, *course.history]
        self.import_course(course, copy)
        return copy

    def import_course(self, source: Course, target: Course) -> None:
        for activity in self.activities_of(source):
            self._copy_activity(activity, target, activity.title)

    def reset_course(self, course: Course, start: str | None = None, unenroll: bool = True) -> None:
        """Remove the grades, and usually the students. All IDs stay the same."""
        course.start = start or course.start
        for column in self.columns_of(course):
            column.grades.clear()
        for user_id, role in list(course.roles.items()):
            if unenroll and role == "student":
                self.unenroll(course, self.users[user_id])

    def remove_grade_items(self, course: Course) -> None:
        """Reset a course with "Remove all items and categories". Each activity gets a blank column."""
        for column in self.columns_of(course):
            del self.columns[column.id]
        # The course's total is new, too.
        self.next_id("column")
        for activity in self.activities_of(course):
            if activity.column:
                column = replace(activity.column, id=self.next_id("column"), resource_id=None, tag="", grades={})
                activity.column = self.columns[column.id] = column

    def enroll(self, course: Course, user: User, role: Role = "student") -> None:
        course.roles[user.id] = role
        course.suspended.discard(user.id)

    def unenroll(self, course: Course, user: User) -> None:
        """Remove someone, and their grades."""
        del course.roles[user.id]
        for column in self.columns_of(course):
            column.grades.pop(user.id, None)

    def suspend(self, course: Course, user: User) -> None:
        course.suspended.add(user.id)

    def activities_of(self, course: Course) -> list[Activity]:
        return [activity for activity in list(self.activities.values()) if activity.course is course]

    def columns_of(self, course: Course) -> list[Column]:
        return [column for column in list(self.columns.values()) if column.course is course]

    def add_activity(self, course: Course, tool: Tool, title: str, chapter: str, maximum: float = 100) -> Activity:
        """Add an activity by hand, with ``chapter`` as its custom parameter."""
        item = {"title": title, "custom": {"chapter": chapter}, "lineItem": {"scoreMaximum": maximum}}
        return self.add_content_item(course, tool, item)

    def add_content_item(self, course: Course, tool: Tool, item: Json) -> Activity:
        """Add an activity from a deep link. Only one with a line item gets a column."""
        title = item.get("title", tool.name)
        activity = Activity(self.next_id("activity"), course, tool, title, item.get("custom", {}), item.get("url"))
        if "lineItem" in item:
            line_item = item["lineItem"] | {"label": title, "resourceLinkId": activity.id}
            activity.column = self.add_column(course, tool, line_item)
        self.activities[activity.id] = activity
        return activity

    def add_column(self, course: Course, tool: Tool, line_item: Json) -> Column:
        column = Column(self.next_id("column"), course, tool, line_item["label"], line_item["scoreMaximum"])
        column.resource_id = line_item.get("resourceId", "")
        column.tag = line_item.get("tag", "")
        column.activity_id = line_item.get("resourceLinkId")
        self.columns[column.id] = column
        return column

    def duplicate(self, activity: Activity) -> Activity:
        return self._copy_activity(activity, activity.course, f"{activity.title} (copy)")

    def _copy_activity(self, activity: Activity, course: Course, title: str) -> Activity:
        copy = replace(activity, id=self.next_id("activity"), course=course, title=title, custom=dict(activity.custom))
        if activity.column:
            column_id = self.next_id("column")
            column = replace(activity.column, id=column_id, course=course, label=title, activity_id=copy.id, grades={})
            copy.column = self.columns[column_id] = column
        self.activities[copy.id] = copy
        return copy

    def delete(self, activity: Activity) -> None:
        del self.activities[activity.id]
        if activity.column:
            del self.columns[activity.column.id]

    def override(self, column: Column, user: User, points: float | None) -> None:
        """Type a grade into the gradebook, or clear it. Later scores are accepted, and change nothing."""
        column.grades[user.id] = Grade(points, int(self.now()), is_overridden=True)

    def lock(self, column: Column, user: User) -> None:
        column.grades.setdefault(user.id, Grade()).is_locked = True
