"""Lead a launch to its class, and connect a course to a class."""

import msgspec
from flask import redirect, request, url_for
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.assignments.answers import PlatformOffer
from webapp.assignments.lti import logins, pages, students
from webapp.assignments.lti.pages import blueprint
from webapp.assignments.lti.platforms import refused_launch
from webapp.classroom.model.commands import TITLE_MAX
from webapp.classroom.model.events import DoorSet, Launched, PlatformConnected
from webapp.classroom.registry import Classes
from webapp.classroom.views import allowed
from webapp.i18n.text_validation import mark_hidden
from webapp.server.http.responses import JsonResponse
from webapp.server.site import site

OFFER_COOKIE = "lti-course"


@blueprint.post("/lti/launch")
def launch() -> Response:
    """Have the form sent again to an address with the class's ID, so that a proxy finds the class's worker."""
    class_id, _ = logins.unverified().target
    if not class_id:
        raise Refused("no_chapter_in_link")
    return redirect(url_for("lti.enter", class_id=class_id), 307)


@blueprint.post("/class/<class_id>/lti")
def enter(class_id: str) -> Response:
    """Sign in a student. A teacher gets no access this way, only the offer to connect their course.

    Raises:
        Refused: bad_launch, no_chapter_in_link, unknown_class, other_course, unknown_chapter, not_connected, removed,
            or class_full.
    """
    classes = site()[Classes]
    claims = logins.accept()
    course = claims.course
    target_class, chapter = claims.target
    if target_class != class_id:
        raise refused_launch("claims")
    classes.preload(class_id)
    with classes.storage():
        classes.use(class_id)
        state = classes.state(class_id)
        if claims.nonce in state.nonces:
            raise refused_launch("nonce")
        if state.platform and state.platform.course != course:
            raise Refused("other_course")
        state.coursework.chapter(chapter)  # Refuses an unknown one.

        launched = Launched(claims.nonce, chapter, claims.line_item)
        if claims.is_teacher:
            offer = PlatformConnected(course, mark_hidden((claims.context.title or course.context)[:TITLE_MAX]))
            if state.platform:
                classes.record(class_id, "class", [launched])
            page = redirect(url_for("assignments.teacher_page", class_id=class_id), 303)
            return pages.with_cookie(page, f"{OFFER_COOKIE}-{class_id}", msgspec.to_builtins(offer))
        if state.platform is None:
            raise Refused("not_connected")
        classes.record(class_id, "class", [launched])
    return students.enter(class_id, claims, chapter)


@blueprint.route("/classes/<class_id>/lti", methods=["GET", "POST"])
def connection(class_id: str) -> JsonResponse[PlatformOffer]:
    """Return the title of the platform's course that is ``offered``. A POST connects it, and closes the door.

    That takes both a teacher's launch in this browser and the class's token, so knowing a link isn't enough.
    """
    access = allowed(class_id, "manage")
    classes = site()[Classes]
    offer = msgspec.convert(pages.cookie(f"{OFFER_COOKIE}-{class_id}"), PlatformConnected | None)
    if request.method == "POST":
        if offer is None:
            raise Refused("bad_launch")
        with classes.storage():
            if classes.state(class_id).platform is None:
                classes.record(class_id, access.actor, [offer, DoorSet("closed")])
    return JsonResponse(PlatformOffer(offer.title if offer else None))
