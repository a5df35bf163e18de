"""Find a course's class and a teacher's classes, and change them. Call everything here without the lock.

The store's index only has candidates. Each class's log says what's true.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.commands import TITLE_MAX
from webapp.classroom.model.events import Event, PlatformConnected, PlatformCourse, PlatformServices, PlatformUser
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.i18n.text_validation import mark_hidden
from webapp.lti import activities, terms
from webapp.lti.launches import Launch
from webapp.server.site import site
from webapp.store.platform_store import PlatformStore

# The lease for changing a course's class expires, in case its worker crashes.
LEASE_S = 5


def state_of(class_id: str) -> ClassState:
    return site()[Classes].preload(class_id).state


@contextmanager
def changing(class_id: str) -> Iterator[ClassState]:
    """Own a class, and hold the lock."""
    classes = site()[Classes]
    classes.preload(class_id)
    with classes.storage():
        yield classes.use(class_id).state


def title_of(launch: Launch) -> str:
    return mark_hidden((launch.context.title or launch.context.id)[:TITLE_MAX])


def connected_classes(course: PlatformCourse) -> list[str]:
    """Return a course's class. In version 3.0, a course could get several."""
    candidates = site()[PlatformStore].classes_of(course)
    return [class_id for class_id in candidates if state_of(class_id).platform.course == course]


def class_of(launch: Launch) -> str | None:
    """Return the class of a launch's course. Of several, it's the one that the activity was made for, or its copy."""

    def fit(class_id: str) -> tuple[bool, bool]:
        return class_id == launch.class_hint, has_inherited(class_id, launch)

    return max(connected_classes(launch.course), key=fit, default=None)


def has_inherited(class_id: str, launch: Launch) -> bool:
    """Return True if a class has taken over a launch's activity from the class that it was made for."""
    return f"{launch.class_hint}.{launch.target.chapter}" in state_of(class_id).platform.aliases


def taught_classes(user: PlatformUser) -> list[str]:
    """Return the classes that a user has proved to teach, the newest first."""
    candidates = site()[PlatformStore].classes_of(user)
    return [class_id for class_id in candidates if user in state_of(class_id).platform.teachers]


def link_teacher(token: str, user: PlatformUser) -> str:
    """Let a platform's user manage the class of a teacher's token, and return its ID. Raises Refused."""
    classes = site()[Classes]
    access = classes.access(token)
    with changing(access.class_id) as state:
        classes.allow(access, "manage")
        site()[PlatformStore].index_class(user, access.class_id)
        if user not in state.platform.teachers:
            classes.record(access.class_id, "teacher", [events.TeacherLinked(user)])
    return access.class_id


def version_of(course: PlatformCourse) -> str:
    """Return a text that changes with each choice for a course."""
    return " ".join(f"{class_id}/{state_of(class_id).platform.choices}" for class_id in connected_classes(course))


def connect(
    class_id: str, connected: PlatformConnected, replaced: str | None, version: str, known: Sequence[Event] = ()
) -> None:
    """Connect a class instead of the ``replaced`` one, unless the course is no longer in this version.

    The old class goes first. After a crash in between, the course has no class, and its teacher is asked again.

    Args:
        known: What the class should know about the course from the start.

    Raises:
        Refused: course_changed.
    """
    classes = site()[Classes]
    store = site()[PlatformStore]
    course = connected.course
    lease = f"choice {course}"
    if not store.spend(lease, LEASE_S):
        raise Refused("course_changed")
    try:
        if version_of(course) != version:
            raise Refused("course_changed")
        store.index_class(course, class_id)
        if replaced and replaced != class_id:
            with changing(replaced) as state:
                if state.platform.course == course:
                    classes.record(replaced, "teacher", [events.PlatformDisconnected()])
        with changing(class_id):
            door = [] if replaced == class_id else [events.DoorSet("closed")]
            classes.record(class_id, "teacher", [connected, *door, *known])
    finally:
        store.refund(lease)


def note_launch(class_id: str, launch: Launch) -> str | None:
    """Record what's new in a launch, and return its chapter, if the class has that. Raises Refused("not_connected")."""
    classes = site()[Classes]
    with changing(class_id) as state:
        platform = state.platform
        if platform.course != launch.course:
            raise Refused("not_connected")
        start_ms = terms.start_ms(launch) or platform.start_ms
        link = launch.resource_link.id
        columns = {link: [launch.line_item]} if launch.line_item else {}
        now_ms = classes.wall_ms()
        news = terms.suspect_start(state, start_ms, now_ms) or terms.suspect_columns(state, columns, now_ms)

        # An activity without a grade may leave out the services.
        services = PlatformServices(
            launch.grades.lineitems or platform.services.line_items,
            launch.roster.context_memberships_url or platform.services.members,
            tuple(sorted(launch.grades.scope)) or platform.services.scopes,
            launch.product or platform.services.product,
        )
        if (title_of(launch), services, start_ms) != (platform.title, platform.services, platform.start_ms):
            news.append(events.CourseDescribed(title_of(launch), services, start_ms))

        chapter = platform.chapter_of(class_id, launch.reference)
        if launch.line_item and not launch.is_deep_link and platform.columns.get(launch.line_item) != chapter:
            news.append(events.ColumnFound(launch.line_item, chapter))
        if link and not launch.line_item and platform.opened_activities.get(link) != chapter:
            news.append(events.ActivityFound(link, chapter))
        if link and not launch.is_deep_link:
            news += activities.from_launch(state, link, chapter, launch.line_item)
        classes.record(class_id, "class", news)
    if chapter and launch.line_item and not launch.is_deep_link:
        _take_column(class_id, launch.course, launch.line_item)
    return chapter


def _take_column(class_id: str, course: PlatformCourse, column: str) -> None:
    """Keep the course's other classes from writing to a column, and from warning about it."""
    for other_id in connected_classes(course):
        if other_id != class_id and column not in state_of(other_id).platform.ceded_columns:
            with suppress(Refused), changing(other_id):
                site()[Classes].record(other_id, "class", [events.ColumnCeded(column)])
