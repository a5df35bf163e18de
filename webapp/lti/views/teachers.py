"""What a teacher does in the platform's frame: choose the course's class, start a new term, and add chapters.

Each form names its ``step``, the ``class_id`` that it's about, and the version of the course that it has ``seen``.
"""

from collections.abc import Callable, Iterable
from contextlib import suppress

import msgspec
from flask import g, make_response, redirect, request, url_for
from msgspec import structs
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.accounts.views import with_account
from webapp.classroom import handlers
from webapp.classroom.model import commands, events
from webapp.classroom.model.events import Event
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.pictures import chapter_with_pictures
from webapp.classroom.registry import Classes
from webapp.classroom.views import TOKENS_MAX, create_class
from webapp.i18n.languages import current_language
from webapp.lti.grades import Reconciler
from webapp.lti.launches import Launch
from webapp.lti.platforms import Platforms
from webapp.lti.views import arrivals, connections, deep_links, students, teacher_pages, visits
from webapp.lti.views.connections import state_of
from webapp.lti.views.pages import blueprint, keep_opener
from webapp.lti.views.visits import VISIT_S, Visit
from webapp.server.http import responses, security
from webapp.server.locks import LocksByKey
from webapp.server.requests import http_status, register_status, rejected
from webapp.server.site import site
from webapp.store.platform_store import PlatformStore

register_status(403, "instructors_only", "not_your_class", "visit_expired")
register_status(409, "course_changed")

# The second click of a double click waits for the first, and then shows its result.
_steps_of_course = LocksByKey()


def welcome(launch: Launch) -> Response:
    """Answer an instructor's verified launch. Raises Refused("bad_deep_link")."""
    if launch.is_deep_link:
        deep_links.settings_of(launch)
    visit = visits.of_launch(visits.with_listed_role(launch))
    if visit.class_id:
        connections.note_launch(visit.class_id, launch)
        students.note_staff(visit.class_id, launch)
        arrivals.check_for_teacher(visit.class_id)
    return teacher_pages.home(visit)


@blueprint.get("/lti/proof")
def proof() -> Response:
    """Show the window in which a teacher picks one of their browser's classes for the frame."""
    boot = with_account({"account_proof": visits.account_proof(), "tokens_max": TOKENS_MAX})
    page = responses.page("lti/teachers/proof", boot, script="lti/proof")
    return keep_opener(make_response(page))


@blueprint.post("/lti/teacher")
@blueprint.post("/class/<class_id>/lti/teacher")
def teacher_step(class_id: str = "") -> Response:
    """Carry out a form. The ID in the address is only for the proxy. Raises Refused like ``visits.of_form``."""
    with _steps_of_course[visits.of_form().connection.course]:
        visit = visits.of_form()
        step = "choose" if "cancel" in request.form else request.form.get("step", "")
        if step not in _STEPS:
            raise Refused("visit_expired")
        try:
            return _STEPS[step](visit)
        except Refused as error:
            if error.code == "visit_expired":
                raise
            return _try_again(step, error)


def _try_again(step: str, error: Refused) -> Response:
    """Show a refusal above the form that it came from, because a frame has no way back."""
    g.lti_problem = rejected(error, current_language()).error.sentence
    visit = visits.of_form()
    class_id = request.form.get("class_id", "")
    if error.code == "course_changed" or step not in ("create", "use", "prove"):
        page = teacher_pages.home(visit)
    elif step == "create" and visit.teaches(class_id):
        page = teacher_pages.new_term(visit, class_id)
    else:
        page = teacher_pages.choice(visit)
    page.status_code = http_status(error.code)
    return page


# What the forms say


def _launch(visit: Visit) -> Launch:
    if visit.launch is None:
        raise Refused("visit_expired")
    return visit.launch


def _own_class(visit: Visit) -> str:
    """Return the form's class. Raises Refused("not_your_class"), whether it exists or not."""
    class_id = request.form.get("class_id", "")
    if not visit.teaches(class_id):
        raise Refused("not_your_class")
    return class_id


def _connected_class(visit: Visit) -> str:
    """Return the form's class if it's still the course's. Raises Refused: not_your_class or course_changed."""
    class_id = _own_class(visit)
    if class_id != visit.class_id:
        raise Refused("course_changed")
    return class_id


def _check_choice(visit: Visit) -> None:
    if request.form.get("seen") != visit.seen:
        raise Refused("course_changed")
    if not visit.may_choose:
        raise Refused("not_your_class")


def _assignment(chapter_id: str) -> commands.Assign:
    """Return the command that gives a chapter its dates from the form. Raises Refused: past_deadline or invalid."""
    due_field, opens_field = f"due.{chapter_id}", f"opens.{chapter_id}"
    due_ms = request.form.get(due_field, 0, type=int)
    if not site()[Classes].wall_ms() < due_ms <= commands.TIME_MAX_MS:
        raise Refused("past_deadline", due_field)
    fields = {"chapter": chapter_id, "due_ms": due_ms, "opens_ms": request.form.get(opens_field) or 0}
    try:
        return msgspec.convert(fields, commands.Assign, strict=False)
    except msgspec.ValidationError as error:
        raise Refused("invalid", opens_field, reason=str(error)) from None


# Choose a class


def _prove(visit: Visit) -> Response:
    token = request.form.get("link", "").rpartition("=")[2].strip()[: commands.TOKEN_MAX]
    class_id = site()[Classes].tokens.read(token).class_id
    if not class_id.startswith(site().settings.worker) and request.view_args != {"class_id": class_id}:
        # Only the token names the class. Taking it from its worker would disconnect everyone who's in it.
        return redirect(url_for("lti.teacher_step", class_id=class_id), 307)
    connections.link_teacher(token, _launch(visit).user)
    is_for_activity = bool(request.form.get("class_id"))
    if class_id == visit.class_id or is_for_activity:
        return teacher_pages.home(visit)
    return teacher_pages.choice(visit, class_id)


def _use(visit: Visit) -> Response:
    class_id = _own_class(visit)
    _check_choice(visit)
    token = visit.token_for(class_id)
    if class_id != visit.class_id or state_of(class_id).platform.new_term_sign:
        connections.connect(class_id, visit.connection, visit.class_id, visit.version)
    return _after_change(visit, class_id, token)


def _create(visit: Visit) -> Response:
    """Connect a new class. If the form names one, it's that one's next term."""
    source_id = _own_class(visit) if request.form.get("class_id") or visit.launch is None else None
    _check_choice(visit)
    # The platform is what makes this visitor a teacher, so it must still be registered.
    course = visit.connection.course
    site()[Platforms].find(course.issuer, course.client_id)
    source = state_of(source_id) if source_id else ClassState()
    assignments = [_assignment(chapter_id) for chapter_id in source.coursework.assignments]
    # Without a launch, we don't know which of the course's teachers this is.
    teachers = [visit.launch.user] if visit.launch else list(source.platform.teachers)

    classes = site()[Classes]
    site().limits.count_created(request.remote_addr or "")
    with site().long_work.turn():
        created = create_class(request.form.get("title", ""), source_id, visits.account())
    class_id = created.class_id
    try:
        with connections.changing(class_id) as state:
            classes.record(class_id, "teacher", _next_assignments(source, state, assignments))
        for teacher in teachers:
            connections.link_teacher(created.token, teacher)
        inherited = _known_from_last_term(source, visit)
        connections.connect(class_id, visit.connection, visit.class_id, visit.version, inherited)
    except Refused:
        with suppress(Refused):
            classes.delete(class_id)
        raise
    g.lti_is_unsaved = created.account is None
    return _after_change(visit, class_id, created.token)


def _next_assignments(source: ClassState, copy: ClassState, assignments: Iterable[commands.Assign]) -> list[Event]:
    """Return the events that assign chapters as they are now, with the optional items that they had last term.

    Each opens as long before its deadline as it did then.
    """
    assigned: list[Event] = []
    for assignment in assignments:
        chapter_id = assignment.chapter
        earlier = source.coursework.assignments[chapter_id]
        assert assignment.due_ms is not None
        opens_ms = earlier.opens_ms and max(0, earlier.opens_ms + assignment.due_ms - earlier.due_ms)
        if chapter := copy.coursework.chapters.get(chapter_id):
            _, optional = copy.coursework.assignable(chapter_id, chapter)
            extras = optional.intersection(source.coursework.assigned(chapter_id))
            if keys := copy.coursework.keys_to_assign(chapter_id, chapter, extras):
                assigned.append(events.Assigned(chapter_id, assignment.due_ms, keys=keys, opens_ms=opens_ms))
    return assigned


def _known_from_last_term(source: ClassState, visit: Visit) -> list[Event]:
    """After a reset, the activities stay. No one has to open each one again before it gets grades."""
    platform = source.platform
    if platform.last_course != visit.connection.course:
        return []
    columns = [
        events.ColumnFound(url, chapter_id)
        for url, chapter_id in platform.columns.items()
        if chapter_id in source.coursework.chapters
    ]
    activities = [
        events.ActivityDescribed(link, structs.replace(activity, column=None))
        for link, activity in platform.activities.items()
        if activity.chapter in source.coursework.chapters and not activity.is_deleted
    ]
    described = events.CourseDescribed(visit.connection.title, platform.services, visit.connection.start_ms)
    return [described, *columns, *activities, *platform.picked.values()]


def _after_change(visit: Visit, class_id: str, token: str = "") -> Response:
    """Show the result. A teacher who came from the class's settings goes back there, with this token."""
    if visit.launch:
        connections.note_launch(class_id, visit.launch)
        students.note_staff(class_id, visit.launch)
        arrivals.check_for_teacher(class_id)
    site()[Reconciler].check_now(class_id)
    if visit.launch is None:
        return redirect(teacher_pages.class_link(class_id, token), 303)
    return teacher_pages.home(visits.of_form())


# Chapters


def _missing_assignments(state: ClassState, chapter_ids: Iterable[str]) -> list[events.Assigned]:
    """Return the events that would assign those of these chapters that aren't assigned yet. Raises Refused."""
    missing = [chapter_id for chapter_id in chapter_ids if chapter_id not in state.coursework.assignments]
    return [event for chapter_id in missing for event in handlers.assign(state, _assignment(chapter_id))]


def _note_picked(class_id: str, chapter_ids: Iterable[str]) -> None:
    """Keep the dates of all of these chapters, or of none. The teacher can still cancel the platform's form."""
    with connections.changing(class_id) as state:
        picked = []
        for assigned in _missing_assignments(state, chapter_ids):
            assert assigned.due_ms is not None
            earlier = tuple(state.platform.activities_of(assigned.chapter))
            picked.append(events.ChapterPicked(assigned.chapter, assigned.due_ms, assigned.opens_ms, earlier))
        site()[Classes].record(class_id, "teacher", picked)


def _add(visit: Visit) -> Response:
    """Answer a deep link. That works once."""
    launch = _launch(visit)
    settings = deep_links.settings_of(launch)
    class_id = _connected_class(visit)
    picked = set(request.form.getlist("chapter"))
    chapter_ids = [chapter_id for chapter_id in state_of(class_id).coursework.chapters if chapter_id in picked]
    is_too_many = len(picked) > 1 and not settings.accept_multiple
    if not picked or len(chapter_ids) < len(picked) or is_too_many:
        raise Refused("pick_chapter", "chapter")

    store = site()[PlatformStore]
    deep_link = f"deep link {launch.nonce}"
    if not store.spend(deep_link, VISIT_S):
        raise Refused("visit_expired")
    try:
        _note_picked(class_id, chapter_ids)
    except Refused:
        store.refund(deep_link)
        raise
    message = deep_links.answer(launch, class_id, state_of(class_id), chapter_ids)
    site()[Reconciler].expect_columns(class_id)
    security.allow("form-action", settings.deep_link_return_url)
    return teacher_pages.render("answer", visit, return_url=settings.deep_link_return_url, message=message)


def _assign(visit: Visit) -> Response:
    class_id = _connected_class(visit)
    if chapter_id := state_of(class_id).platform.chapter_of(class_id, _launch(visit).reference):
        with connections.changing(class_id) as state:
            site()[Classes].record(class_id, "teacher", _missing_assignments(state, [chapter_id]))
    return _after_change(visit, class_id)


def _adopt(visit: Visit) -> Response:
    """Let another class's activity open the form's chapter, or else a copy of its original."""
    launch = _launch(visit)
    class_id = _connected_class(visit)
    if teacher_pages.is_foreign(launch, class_id, state_of(class_id)):
        chapter_id = request.form.get("chapter") or _copy_original(visit, launch, class_id)
        with connections.changing(class_id) as state:
            state.coursework.chapter(chapter_id)  # Refuses an unknown one.
            aliased = events.ChapterAliased(chapter_id, (launch.reference,))
            site()[Classes].record(class_id, "teacher", [aliased])
    return _after_change(visit, class_id)


def _copy_original(visit: Visit, launch: Launch, class_id: str) -> str:
    source_id, chapter_id = launch.target
    if not visit.teaches(source_id):
        raise Refused("not_your_class")
    classes = site()[Classes]
    site().limits.count_created(request.remote_addr or "")
    original = chapter_with_pictures(state_of(source_id).coursework.chapter(chapter_id), classes.pictures(source_id))
    return classes.save_chapter(classes.access(visit.token_for(class_id)), None, original)


def _preview(visit: Visit) -> Response:
    chapter_id = teacher_pages.assigned_chapter(visit)
    if visit.class_id is None or chapter_id is None:
        raise Refused("not_your_class")
    return students.preview(visit.class_id, _launch(visit), chapter_id)


_STEPS: dict[str, Callable[[Visit], Response]] = {
    "choose": teacher_pages.choice,
    "prove": _prove,
    "use": _use,
    "plan_term": lambda visit: teacher_pages.new_term(visit, _own_class(visit)),
    "create": _create,
    "add": _add,
    "assign": _assign,
    "adopt": _adopt,
    "preview": _preview,
}
