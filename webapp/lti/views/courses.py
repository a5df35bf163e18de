"""Lead a launch to its course's class."""

from flask import redirect, url_for
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.lti.grades import Reconciler
from webapp.lti.launches import Launch
from webapp.lti.views import arrivals, connections, logins, students, teachers
from webapp.lti.views.pages import blueprint
from webapp.server.site import site


@blueprint.post("/lti/launch")
def launch() -> Response:
    """Have the form sent again to an address with the class's ID, so that a proxy finds the class's worker."""
    # Only a signed launch may load a class, or learn its ID.
    if class_id := connections.class_of(logins.verified()):
        return redirect(url_for("lti.enter", class_id=class_id), 307)
    return _welcome(logins.accept())


@blueprint.post("/class/<class_id>/lti")
def enter(class_id: str) -> Response:
    """Accept a launch. The ID in the address is only for the proxy: the course decides the class."""
    return _welcome(logins.accept())


def _welcome(launch: Launch) -> Response:
    """Show a teacher their page, or sign in a student.

    Raises:
        Refused: instructors_only, not_connected, new_term_pending, platform_unavailable, no_chapter_in_link, removed,
            or class_full.
    """
    if launch.is_teacher:
        return teachers.welcome(launch)
    if launch.is_deep_link:
        raise Refused("instructors_only")
    class_id = connections.class_of(launch)
    if class_id is None:
        raise Refused("not_connected")

    chapter = connections.note_launch(class_id, launch)
    reading = arrivals.check_for_student(class_id, launch)
    if chapter is None:
        raise Refused("no_chapter_in_link")
    site()[Reconciler].retry(class_id, launch.sub)
    return students.enter(class_id, launch, chapter, reading)
