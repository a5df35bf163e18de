"""The web application: the server, its features, and its access policy."""

from flask import Flask

from webapp.accounts.views import feature as accounts
from webapp.assignments.views import feature as assignments
from webapp.challenges.views import feature as challenges
from webapp.classroom.policy import ClassPolicy
from webapp.classroom.views import feature as classroom
from webapp.course.views import feature as course
from webapp.essay.views import feature as essay
from webapp.guarantees.views import feature as guarantees
from webapp.histories.views import feature as histories
from webapp.lab.views import feature as lab
from webapp.lessons.views import feature as lessons
from webapp.player.views import feature as player
from webapp.preparation.views import feature as preparation
from webapp.rooms.broadcast import Viewer
from webapp.rooms.views import feature as rooms
from webapp.runs.views import feature as runs
from webapp.search.views import feature as search
from webapp.server.feature import Application
from webapp.server.site import Site
from webapp.settings import ServerSettings

# Each feature comes after those that it builds on.
FEATURES = (
    runs,
    rooms,
    player,
    guarantees,
    essay,
    lessons,
    lab,
    challenges,
    histories,
    course,
    search,
    accounts,
    classroom,
    assignments,
    preparation,
)


def create_app(settings: ServerSettings, async_mode: str) -> tuple[Flask, Site]:
    """Create the application, and the site that it shows.

    Raises:
        StoreFailed: The database can't be opened.
        BrokenLesson: One of the site's own lessons has errors.
        BadTranslation: One of the site's own translations has errors.
        SettingError: The file with the LTI platforms has errors.
    """
    app = Application(FEATURES, ClassPolicy, Viewer, settings, async_mode)
    if settings.offers_lti:
        # Its libraries are optional.
        from webapp.lti.views import set_up

        set_up(app.site, settings.lti)
    return app, app.site
