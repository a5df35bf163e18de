"""A class's connection to a course on a learning platform, such as Moodle.

An activity there names its chapter by a *reference*: ``quorums``, or ``CLASS.c1``. Every class can have a ``c1``, so a
teacher's own chapter needs the ID of the class for which the activity was made.
"""

from webapp.classroom.model import events
from webapp.classroom.model.coursework import Coursework
from webapp.classroom.model.events import Event, PlatformCourse, PlatformServices, PlatformUser, TermSign

# Each copy of a copy adds one to each chapter.
ALIASES_MAX = 100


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
        self.seen_students: set[str] = set()
        # When the course begins.
        self.start_ms: int | None = None
        # Why the course may be in a new term. The next choice answers that.
        self.new_term_sign: TermSign | None = None

        self.services = PlatformServices()
        # By its URL: the chapter of each column whose activity someone has opened.
        self.columns: dict[str, str] = {}
        # The same by the activity's ID, if its launch has named no column.
        self.activities: dict[str, str | None] = {}
        # By its URL: the resource ID that such a column had after it was found.
        self.resource_ids: dict[str, str] = {}
        # The columns of the course's other classes.
        self.ceded_columns: set[str] = set()
        # By a reference to another class: the chapter that it means here.
        self.aliases: dict[str, str] = {}
        # The users who have proved that they teach this class.
        self.teachers: set[PlatformUser] = set()

    def chapter_of(self, class_id: str, reference: str) -> str | None:
        """Return the chapter that a reference means in this class, which has this ID. Return None if it has none."""
        named_class, _, chapter_id = reference.rpartition(".")
        if reference in self.aliases:
            chapter_id = self.aliases[reference]
        elif chapter_id in self._coursework.versions and named_class not in ("", class_id):
            return None
        return chapter_id if chapter_id in self._coursework.chapters else None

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

    def apply(self, event: Event) -> None:
        """Apply what an event means for the connection, if anything."""
        match event:
            case events.PlatformConnected(course, title, start_ms):
                if course != self.last_course:
                    self.services = PlatformServices()
                    self.columns = {}
                    self.activities = {}
                self.course = self.last_course = course
                self.title = title
                self.start_ms = start_ms
                self.new_term_sign = None
                self.choices += 1
                self.seen_students = set()
            case events.MemberLinked(member_id) | events.MemberListed(member_id):
                self.seen_students.add(member_id)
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
                self.activities[resource_link] = chapter_id
            case events.NewTermSuspected(sign):
                self.new_term_sign = sign
            case events.ChapterAliased(chapter_id, references):
                self.aliases |= dict.fromkeys(references, chapter_id)
            case events.TeacherLinked(user):
                self.teachers.add(user)
            case events.LinkReplaced():
                self.teachers = set()
