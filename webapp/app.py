"""The web application: a server with these features."""

from flask import Flask

from webapp.accounts.views import feature as accounts
from webapp.challenges.views import feature as challenges
from webapp.classroom.homework.views import feature as classroom
from webapp.histories.views import feature as histories
from webapp.i18n.catalog import ENGLISH
from webapp.incidents.views import feature as incidents
from webapp.lessons.views import feature as lessons
from webapp.rooms.views import feature as rooms
from webapp.server.feature import assemble
from webapp.server.protocol import http_status
from webapp.server.site import Site
from webapp.settings import ServerSettings

# Each feature comes after those that it builds on.
FEATURES = (rooms, lessons, challenges, histories, incidents, accounts, classroom)

# The socket events that the features have registered, and the HTTP status of every error code.
REQUESTS = {event: request for feature in FEATURES for event, request in feature.requests.items()}
_CODES = sorted(key.removeprefix("refused.") for key in ENGLISH.words if key.startswith("refused."))
ALL_REFUSALS = {code: http_status(code) for code in _CODES}


def create_app(settings: ServerSettings, async_mode: str) -> tuple[Flask, Site]:
    """Create the application, and the site that it shows.

    Raises:
        StoreFailed: The database can't be opened.
        BrokenLesson: One of the site's own lessons has errors.
        BadTranslation: One of the site's own translations has errors.
        SettingError: The file with the LTI platforms has errors.
    """
    app, site = assemble(FEATURES, settings, async_mode)
    if settings.lti:
        # Its libraries are optional.
        from webapp.classroom.lti.views import set_up

        set_up(site, settings.lti)
    return app, site
