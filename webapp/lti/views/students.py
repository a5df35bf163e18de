"""Sign in a student after their launch. Everyone else gets a preview, and no row in the results."""

import re
import secrets
from urllib.parse import urlencode

import msgspec
from flask import g, make_response, redirect, request
from werkzeug.wrappers import Response

from webapp.classroom.model.events import PlatformCourse
from webapp.classroom.registry import Classes
from webapp.classroom.views import chapter_title, class_page, item_title
from webapp.i18n.languages import current_language, site_root
from webapp.lti import activities, roster
from webapp.lti.comparison import Reading
from webapp.lti.launches import STAFF_ROLES, Launch, course_roles
from webapp.lti.platforms import refused_launch
from webapp.lti.views import connections, logins, pages
from webapp.lti.views.pages import blueprint
from webapp.server.http import security
from webapp.server.site import site

# The paths where students work. Python and JavaScript both read this pattern.
FRAMED_PAGES = (
    r"^class/[\w-]+($|/questions/|/lectures/|/live)"
    r"|^(lessons|challenges|lab|course|incidents|glossary|sandbox|scenario|run|r)($|/)"
)


@blueprint.before_app_request
def _allow_framed_pages() -> None:
    if pages.is_in_frame() and re.match(FRAMED_PAGES, request.path[1:]):
        pages.allow_frames()
        g.is_in_platform = True


def enter(class_id: str, launch: Launch, chapter: str, reading: Reading | None) -> Response:
    """Sign in a learner, and show them the chapter. Anyone else gets a preview.

    Raises:
        Refused: removed or class_full.
    """
    if roster.is_staff(launch.roles):
        note_staff(class_id, launch)
    if not roster.is_student(connections.state_of(class_id), launch):
        return preview(class_id, launch, chapter)
    return _sign_in(class_id, roster.user_of(launch), chapter, launch.resource_link.id, reading)


def _sign_in(class_id: str, user: roster.User, chapter: str, link: str, reading: Reading | None = None) -> Response:
    """Let a user in who has come through the activity with the ID ``link``."""
    classes = site()[Classes]
    with connections.changing(class_id) as state:
        classes.record(class_id, "class", roster.sign_in(state, user))
        classes.record(class_id, "class", activities.admit(state, user.user_id, link, reading))
        # If a merge is undone, this token mustn't stay with the other student.
        token = classes.new_session(class_id, state, "student", state.people.users_before_merges[user.user_id])
    page = f"class/{class_id}/frame" if pages.is_in_frame() else f"class/{class_id}"
    return redirect(f"{_root()}{page}?{urlencode({'chapter': chapter})}#student={token}", 303)


def _root() -> str:
    """Return the path of the home page in the launch's language."""
    return site_root() + current_language().folder


@blueprint.get("/class/<class_id>/frame")
def frame(class_id: str) -> str:
    """Show a student's pages in an inner frame. Only a platform gets that. Any other site gets a link to a new tab."""
    security.allow_any_frame()
    return class_page("lti/frame", class_id, {"framed_pages": FRAMED_PAGES})


def note_staff(class_id: str, launch: Launch) -> None:
    """If a launch's user works for the course, remember that they're no student, even if they switch roles."""
    if STAFF_ROLES & course_roles(launch.roles):
        with connections.changing(class_id) as state:
            site()[Classes].record(class_id, "class", roster.staff_events(state, launch.sub))


def preview(class_id: str, launch: Launch, chapter: str) -> Response:
    """List what students get to do in a chapter. Raises Refused("unknown_chapter")."""
    coursework = connections.state_of(class_id).coursework
    title = chapter_title(chapter, coursework.chapter(chapter))
    assignment = coursework.assignments.get(chapter)
    # Guests and mentors get this page, too.
    is_closed = assignment is not None and site()[Classes].wall_ms() < assignment.opens_ms and not launch.is_teacher
    items = [] if is_closed else coursework.assigned(chapter).values()
    ticket = None
    if launch.role == "learner":
        fields = secrets.token_urlsafe(16), launch.course, roster.user_of(launch), chapter, launch.resource_link.id
        ticket = pages.sign(f"student {class_id}", msgspec.to_builtins(fields))
    page = pages.plain_page(
        "preview",
        root=_root(),
        class_id=class_id,
        title=(launch.resource_link.title or "") if is_closed else title,
        is_closed=is_closed,
        items=[(item_title(item), item) for item in items],
        ticket=ticket,
    )
    return make_response(page)


@blueprint.post("/class/<class_id>/lti/student")
def join_as_student(class_id: str) -> Response:
    """Sign in a learner who once was staff, perhaps by mistake. Only they know that they haven't just switched roles.

    Raises:
        Refused: bad_launch, removed, or class_full.
    """
    ticket = pages.read_signed(f"student {class_id}", request.form.get("ticket", ""))
    if ticket is None:
        raise refused_launch("state")
    nonce, course, user, chapter, link = msgspec.convert(ticket, tuple[str, PlatformCourse, roster.User, str, str])
    if connections.state_of(class_id).platform.course != course:
        raise refused_launch("state")
    logins.spend(nonce)
    return _sign_in(class_id, user, chapter, link)
