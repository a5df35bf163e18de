"""The web application: a server with these features."""

from flask import Flask

from webapp.accounts.views import feature as accounts
from webapp.challenges.views import feature as challenges
from webapp.classroom.views import feature as classroom
from webapp.histories.views import feature as histories
from webapp.lessons.views import feature as lessons
from webapp.rooms.views import feature as rooms
from webapp.server.feature import assemble
from webapp.server.protocol import ERRORS
from webapp.server.site import Site
from webapp.settings import ServerSettings

# Each feature comes after those that it builds on.
FEATURES = (rooms, lessons, challenges, histories, accounts, classroom)

# The socket events and the meanings of the error codes that the features have registered.
REQUESTS = {event: request for feature in FEATURES for event, request in feature.requests.items()}
ALL_REFUSALS = {code: meaning for code, (_, meaning) in ERRORS.items()}


def create_app(settings: ServerSettings, async_mode: str) -> tuple[Flask, Site]:
    """Create the application, and the site that it shows.

    Raises:
        StoreFailed: The database can't be opened.
        BrokenLesson: One of the site's own lessons has errors.
        BadTranslation: One of the site's own translations has errors.
    """
    return assemble(FEATURES, settings, async_mode)
