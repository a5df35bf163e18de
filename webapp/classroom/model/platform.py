"""A class's connection to a course on a learning platform, such as Moodle.

An activity there names its chapter by a *reference*: ``quorums``, or ``CLASS.c1``. Every class can have a ``c1``, so a
teacher's own chapter needs the ID of the class for which the activity was made.
"""

from collections.abc import Iterable
from urllib.parse import urlsplit

from msgspec import Struct, structs

from webapp.classroom.model import events
from webapp.classroom.model.coursework import Coursework
from webapp.classroom.model.events import (
    Event,
    PlatformActivity,
    PlatformCourse,
    PlatformServices,
    PlatformUser,
    TermSign,
)

# Each copy of a copy adds one to each chapter.
ALIASES_MAX = 100

# Until version 4.0, a class didn't log its platform's product. The addresses of these two give them away.
_PRODUCTS_BY_PATH = {"/mod/lti/services.php/": "Moodle", "/api/lti/courses/": "Canvas"}


def product_of(url: str) -> str:
    """Return the name of the product that has a service at this URL, or ""."""
    return next((product for path, product in _PRODUCTS_BY_PATH.items() if path in url), "")


def name_of_platform(course: PlatformCourse, product: str) -> str:
    """Return what people call a course's platform: its product, or else its host."""
    return product or urlsplit(course.issuer).netloc or course.issuer


class ActivityAccess(Struct, frozen=True, gc=False):
    """Whether a user can open a restricted activity, and the ``seq`` of the event that says so."""

    is_open: bool
    seq: int


class PlatformConnection:
    """What a class knows from launches, and from its teachers' choices. Without a ``course``, it isn't connected."""

    def __init__(self, coursework: Coursework) -> None:
        self._coursework = coursework
        self.course: PlatformCourse | None = None
        # These two stay after a disconnection.
        self.last_course: PlatformCourse | None = None
        self.title = ""
        # How often a teacher has chosen this class for a course.
        self.choices = 0
        # The students who have been in the course since then: they've joined from it, or it has listed them.
        # Each has the seq of the event that says so.
        self.seen_students: dict[str, int] = {}
        # When the course begins.
        self.start_ms: int | None = None
        # Why the course may be in a new term. The next choice answers that.
        self.new_term_sign: TermSign | None = None

        self.services = PlatformServices()
        # By its URL: the chapter of each column whose activity someone has opened.
        self.columns: dict[str, str] = {}
        # The same by the activity's ID, if its launch has named no column.
        self.opened_activities: dict[str, str | None] = {}
        # By its ID: each activity that a launch or a reading has named, and the seq of its latest change.
        self.activities: dict[str, PlatformActivity] = {}
        self.activity_seqs: dict[str, int] = {}
        # By a restricted activity's ID, and then by user. It's closed to everyone else.
        self.access: dict[str, dict[str, ActivityAccess]] = {}
        # By user and chapter: when a restriction last took one of its activities away, even if that's deleted now.
        self.closed_ms: dict[tuple[str, str | None], int] = {}
        # The chapters that wait for their first activity.
        self.picked: dict[str, events.ChapterPicked] = {}
        # By its URL: the resource ID that such a column had after it was found.
        self.resource_ids: dict[str, str] = {}
        # The columns of the course's other classes.
        self.ceded_columns: set[str] = set()
        # By a reference to another class: the chapter that it means here.
        self.aliases: dict[str, str] = {}
        # The users who have proved that they teach this class.
        self.teachers: set[PlatformUser] = set()

    @property
    def product(self) -> str:
        return self.services.product or product_of(self.services.line_items or next(iter(self.columns), ""))

    @property
    def name(self) -> str:
        """What people call the platform, or "" if the class never had one."""
        return name_of_platform(self.last_course, self.product) if self.last_course else ""

    def chapter_of(self, class_id: str, reference: str) -> str | None:
        """Return the chapter that a reference means in this class, which has this ID. Return None if it has none."""
        named_class, _, chapter_id = reference.rpartition(".")
        if reference in self.aliases:
            chapter_id = self.aliases[reference]
        elif chapter_id in self._coursework.versions and named_class not in ("", class_id):
            return None
        return chapter_id if chapter_id in self._coursework.chapters else None

    def activities_of(self, chapter_id: str | None) -> list[str]:
        """Return the IDs of the activities that open a chapter."""
        return [
            link
            for link, activity in self.activities.items()
            if activity.chapter == chapter_id and not activity.is_deleted
        ]

    def is_restricted(self, link: str | None) -> bool:
        return link in self.access

    def may_open(self, user: str, link: str | None) -> bool:
        """Return True unless the platform has closed an activity to a user."""
        access = self.access.get(link or "", {}).get(user)
        return access.is_open if access else not self.is_restricted(link)

    def admits(self, chapter_id: str, users: Iterable[str]) -> bool:
        """Return True if a student with these users may open an activity of a chapter.

        If we know of none, any activity with an unknown chapter could be the one, so all of those must be open.
        """
        links = self.activities_of(chapter_id)
        candidates = links or self.activities_of(None)
        if self.course is None or not any(map(self.is_restricted, candidates)):
            return True
        own_users = list(users)
        are_open = [
            not self.is_restricted(link) or any(self.may_open(user, link) for user in own_users) for link in candidates
        ]
        return any(are_open) if links else all(are_open)

    def reference_to(self, class_id: str, chapter_id: str) -> str:
        return f"{class_id}.{chapter_id}" if chapter_id in self._coursework.versions else chapter_id

    def inherited_by_copy(self, class_id: str) -> list[events.ChapterAliased]:
        """Return the events that make this class's activities work in its copy."""
        coursework = self._coursework
        used = coursework.own_chapters | coursework.assignments
        references = {chapter_id: [f"{class_id}.{chapter_id}"] for chapter_id in used}
        for reference, chapter_id in reversed(self.aliases.items()):
            references.get(chapter_id, []).append(reference)
        return [
            events.ChapterAliased(chapter_id, tuple(reversed(newest_first[:ALIASES_MAX])))
            for chapter_id, newest_first in references.items()
        ]

    def apply(self, event: Event, seq: int, wall_ms: int) -> None:
        """Apply what the event with the number ``seq`` means for the connection, if anything."""
        match event:
            case events.PlatformConnected(course, title, start_ms):
                if course != self.last_course:
                    self.services = PlatformServices()
                    self.columns = {}
                    self.opened_activities = {}
                    self.activities = {}
                    self.access = {}
                    self.closed_ms = {}
                    self.picked = {}
                # The teacher has answered for all new columns, even those that we haven't seen yet.
                for link, activity in self.activities.items():
                    self.activities[link] = structs.replace(activity, column=None)
                self.course = self.last_course = course
                self.title = title
                self.start_ms = start_ms
                self.new_term_sign = None
                self.choices += 1
                self.seen_students = {}
            case events.MemberLinked(member_id) | events.MemberListed(member_id):
                self.seen_students.setdefault(member_id, seq)
            case events.PlatformDisconnected():
                self.course = None
                self.new_term_sign = None
            case events.CourseDescribed(title, services, start_ms):
                self.title = title
                self.services = services
                self.start_ms = start_ms
            case events.Launched(_, chapter_id, str(line_item)) | events.ColumnFound(line_item, str(chapter_id)):
                self.columns[line_item] = chapter_id
                self.resource_ids.pop(line_item, None)
                self.ceded_columns.discard(line_item)
            case events.ColumnFound(line_item, None):
                self.columns.pop(line_item, None)
            case events.ColumnRead(line_item, resource_id):
                if resource_id and resource_id != self.resource_ids.get(line_item, resource_id):
                    self.columns.pop(line_item, None)
                self.resource_ids[line_item] = resource_id
            case events.ColumnCeded(line_item):
                self.columns.pop(line_item, None)
                self.ceded_columns.add(line_item)
            case events.ActivityFound(resource_link, chapter_id):
                self.opened_activities[resource_link] = chapter_id
                # Version 3.1 logged nothing else about it.
                self.activities.setdefault(resource_link, PlatformActivity(chapter_id))
            case events.ActivityDescribed(resource_link, activity):
                self.activities[resource_link] = activity
                self.activity_seqs[resource_link] = seq
                if activity.is_restricted:
                    self.access.setdefault(resource_link, {})
                else:
                    self.access.pop(resource_link, None)
            case events.AccessChanged(_, user, resource_link, is_open):
                self.access[resource_link][user] = ActivityAccess(is_open, seq)
                if not is_open:
                    self.closed_ms[user, self.activities[resource_link].chapter] = wall_ms
            case events.ChapterPicked(chapter_id):
                self.picked[chapter_id] = event
            case events.Assigned(chapter_id):
                self.picked.pop(chapter_id, None)
            case events.NewTermSuspected(sign):
                self.new_term_sign = sign
            case events.ChapterAliased(chapter_id, references):
                self.aliases |= dict.fromkeys(references, chapter_id)
            case events.TeacherLinked(user):
                self.teachers.add(user)
            case events.LinkReplaced():
                self.teachers = set()
