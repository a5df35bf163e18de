"""The pages that a teacher sees in the platform's frame. They only read."""

import time
from typing import Any
from urllib.parse import urlsplit

from flask import g, make_response, request, url_for
from msgspec import Struct
from werkzeug.wrappers import Response

from webapp.assignments import results
from webapp.classroom.model.chapters import chapter_number
from webapp.classroom.model.commands import TITLE_MAX
from webapp.classroom.model.platform import name_of_platform
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.classroom.views import chapter_title, item_title
from webapp.lti import terms
from webapp.lti.comparison import Reading
from webapp.lti.launches import Launch
from webapp.lti.readings import Readings
from webapp.lti.views import connections, deep_links, pages
from webapp.lti.views.connections import state_of
from webapp.lti.views.visits import Visit
from webapp.server.http import responses
from webapp.server.site import site


class ClassOption(Struct, frozen=True):
    """A class that a teacher can choose.

    Attributes:
        other_course: The title of the course that it would leave.
        is_reinstalled: Whether that's the same course, with an earlier installation of the tool.
    """

    id: str
    title: str
    students: int
    overdue: int
    is_current: bool
    other_course: str | None
    is_reinstalled: bool


class ChapterOption(Struct, frozen=True):
    id: str
    title: str
    number: int | None
    has_items: bool
    points_max: int
    due_ms: int | None
    opens_ms: int


def render(name: str, visit: Visit, **values: Any) -> Response:
    def action(class_id: str) -> str:
        # A proxy finds the class's worker by its ID.
        return url_for("lti.teacher_step", class_id=class_id or visit.class_id)

    launch = visit.launch
    issuer = visit.connection.course.issuer
    visitor = {"name": (launch.name or launch.sub) if launch else "", "platform": urlsplit(issuer).netloc or issuer}
    now_ms = site()[Classes].wall_ms()
    page = responses.page(
        f"lti/teachers/{name}",
        {"visitor": visitor, "now_ms": now_ms},
        script="lti/platform_teacher",
        action=action,
        hidden=visit.credentials | {"seen": visit.seen, "account": request.form.get("account", "")},
        problem=g.get("lti_problem", ""),
        is_unsaved=g.get("lti_is_unsaved", False),
        course_title=visit.connection.title,
        platform=_platform_name(visit),
        title_max=TITLE_MAX,
        now_ms=now_ms,
        default_due_ms=max(now_ms, visit.connection.start_ms or 0) + terms.WEEK_MS,
        **values,
    )
    return pages.keep_opener(make_response(page))


def _platform_name(visit: Visit) -> str:
    if visit.launch is None and visit.class_id:
        return state_of(visit.class_id).platform.name
    return name_of_platform(visit.connection.course, visit.launch.product if visit.launch else "")


def class_link(class_id: str, token: str) -> str:
    return f"{url_for('assignments.teacher_page', class_id=class_id)}#teacher={token}"


def home(visit: Visit) -> Response:
    """Show what the teacher has come for, unless they have to choose or confirm a class first."""
    launch, class_id = visit.launch, visit.class_id
    if not (launch and class_id and visit.teaches(class_id)) or state_of(class_id).platform.new_term_sign:
        return choice(visit)
    state = state_of(class_id)
    link = class_link(class_id, visit.token_for(class_id))
    snapshot = site()[Readings].latest_for_launch(state)
    common = {
        "class_id": class_id,
        "class_title": state.title,
        "class_link": link,
        "follows_restrictions": snapshot is not None and _says_who_can_open(snapshot.reading),
    }
    if launch.is_deep_link:
        return render("pick", visit, **common, **_picker(launch, class_id, state))
    return render("activity", visit, **common, **_activity(visit, launch, class_id, state))


def _says_who_can_open(reading: Reading) -> bool:
    """Return True if a platform lists its members, and hasn't refused that for any activity."""
    links = {str(column.resource_link_id) for column in reading.columns}
    return reading.learners is not None and (reading.is_partial or links <= reading.excluded.keys())


def choice(visit: Visit, preferred: str = "") -> Response:
    """Offer the teacher's classes, the most likely one first."""
    launch, class_id = visit.launch, visit.class_id
    platform = state_of(class_id).platform if class_id else None
    is_taken = class_id is not None and not visit.teaches(class_id)
    class_ids = _ranked(launch, preferred, class_id) if launch else filter(None, [class_id])
    return render(
        "choose",
        visit,
        options=[_class_option(visit, option_id) for option_id in class_ids],
        sign=platform and platform.new_term_sign,
        is_connected=class_id is not None,
        is_launched=launch is not None,
        is_taken=is_taken,
        is_copy=launch and (launch.parameter("context_history") or launch.class_hint),
        may_choose=visit.may_choose,
        can_preview=is_taken and assigned_chapter(visit),
    )


def assigned_chapter(visit: Visit) -> str | None:
    """Return the activity's chapter if the course's students get it, too."""
    if visit.launch is None or visit.class_id is None:
        return None
    state = state_of(visit.class_id)
    chapter_id = state.platform.chapter_of(visit.class_id, visit.launch.reference)
    return chapter_id if chapter_id in state.coursework.assignments else None


def _ranked(launch: Launch, preferred: str, current: str | None) -> list[str]:
    """Return a teacher's classes. Claims only decide their order."""
    # The history starts with the nearest course.
    contexts = [launch.context.id, *launch.parameter("context_history").split(",")]

    def rank(class_id: str) -> tuple[bool, bool, int, bool]:
        platform = state_of(class_id).platform
        context = platform.last_course.context if platform.last_course else None
        distance = contexts.index(context) if context in contexts else len(contexts)
        has_activity = class_id == launch.class_hint or connections.has_inherited(class_id, launch)
        return class_id != preferred, class_id != current, distance, not has_activity

    return sorted(connections.taught_classes(launch.user), key=rank)


def _class_option(visit: Visit, class_id: str) -> ClassOption:
    state = state_of(class_id)
    course = visit.connection.course
    other = None if state.platform.course == course else state.platform.course
    return ClassOption(
        id=class_id,
        title=state.title,
        students=len(state.people.students),
        overdue=terms.overdue(state, site()[Classes].wall_ms()),
        is_current=class_id == visit.class_id,
        other_course=state.platform.title if other else None,
        is_reinstalled=other is not None and (other.issuer, other.context) == (course.issuer, course.context),
    )


def new_term(visit: Visit, class_id: str) -> Response:
    """Show the name and the deadlines that a class's next term would get."""
    state = state_of(class_id)
    assignments = state.coursework.assignments
    by_deadline = sorted(assignments, key=lambda chapter_id: assignments[chapter_id].due_ms)
    now_ms = site()[Classes].wall_ms()
    is_same_course = state.platform.last_course == visit.connection.course
    start_ms = visit.connection.start_ms
    title = visit.connection.title
    if title == state.title:
        month = time.strftime(" %Y-%m", time.gmtime(max(now_ms, start_ms or 0) // 1000))
        title = title[: TITLE_MAX - len(month)] + month
    return render(
        "term",
        visit,
        class_id=class_id,
        class_title=state.title,
        new_title=request.form.get("title", title),
        is_same_course=is_same_course,
        chapters=[_chapter_option(state, chapter_id) for chapter_id in by_deadline],
        weeks=terms.weeks_to_move(state, start_ms, now_ms),
        week_ms=terms.WEEK_MS,
    )


def _chapter_option(state: ClassState, chapter_id: str) -> ChapterOption:
    coursework = state.coursework
    chapter = coursework.chapter(chapter_id)
    assignment = coursework.assignments.get(chapter_id)
    items = coursework.assigned_or_planned(chapter_id)
    return ChapterOption(
        id=chapter_id,
        title=chapter_title(chapter_id, chapter),
        number=chapter_number(chapter_id),
        has_items=bool(items),
        points_max=results.points_max(items),
        due_ms=assignment.due_ms if assignment else None,
        opens_ms=assignment.opens_ms if assignment else 0,
    )


def _picker(launch: Launch, class_id: str, state: ClassState) -> dict[str, Any]:
    options = [_chapter_option(state, chapter_id) for chapter_id in state.coursework.chapters]
    return {
        "chapters": [option for option in options if option.has_items],
        "picked": request.form.getlist("chapter"),
        "accepts_multiple": deep_links.settings_of(launch).accept_multiple,
        "with_column": deep_links.chapters_with_column(class_id, state),
    }


def is_foreign(launch: Launch, class_id: str, state: ClassState) -> bool:
    """Return True if an activity is for another class's own chapter, which this class doesn't have."""
    is_unknown = state.platform.chapter_of(class_id, launch.reference) is None
    return is_unknown and launch.target.class_id not in ("", class_id)


def _activity(visit: Visit, launch: Launch, class_id: str, state: ClassState) -> dict[str, Any]:
    """Describe how far the class is in the activity's chapter, or else what could become its chapter."""
    if is_foreign(launch, class_id, state):
        source_id, source_chapter = launch.target
        originals = state_of(source_id).coursework.own_chapters if visit.teaches(source_id) else {}
        original = originals[source_chapter].title if source_chapter in originals else None
        return {"is_foreign": True, "original": original, "own_chapters": state.coursework.own_chapters}
    chapter_id = state.platform.chapter_of(class_id, launch.reference)
    if chapter_id is None:
        return {}

    students = [student for student in state.people.students if state.is_admitted(chapter_id, student.id)]
    items = state.coursework.assigned(chapter_id)
    done = {
        key: {student.id for student in students if student.attempts(chapter_id, key)}
        for key, item in items.items()
        if item.is_graded or item.kind == "exercise"
    }
    return {
        "chapter": _chapter_option(state, chapter_id),
        "has_column": launch.line_item is not None,
        "is_restricted": state.platform.is_restricted(launch.resource_link.id),
        "students": len(students),
        "finished": len({student.id for student in students}.intersection(*done.values())),
        "items": [(item_title(item), len(done[key]) if key in done else None) for key, item in items.items()],
    }
