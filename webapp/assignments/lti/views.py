"""The addresses of LTI. A site only has them if platforms can register."""

from pathlib import Path

from itsdangerous import URLSafeTimedSerializer
from werkzeug.wrappers import Response

from webapp.assignments.lti import courses  # noqa: F401 (it adds its routes)
from webapp.assignments.lti.grades import GradeSender
from webapp.assignments.lti.pages import blueprint
from webapp.assignments.lti.platforms import Platforms
from webapp.assignments.lti.registration import blueprint as registration
from webapp.classroom.registry import Classes
from webapp.server.http.responses import JsonResponse
from webapp.server.site import Site, site
from webapp.store.platform_store import PlatformStore


def set_up(site: Site, path: Path | None) -> None:
    """Add LTI to a site that has classes. Raises SettingError."""
    store = PlatformStore(site[Classes].store.database, site[Classes].wall_ms, site[Classes].rooms.lock)
    platforms = Platforms(path, store)
    platforms.index_earlier_courses()
    site.add(store)
    sender = GradeSender(site[Classes], platforms, site.settings.worker)
    site.add(platforms)
    site.add(URLSafeTimedSerializer(site.secret("lti")))
    site.ticks.append(sender.tick)
    site.tasks.append(sender.send_forever)
    site.app.register_blueprint(blueprint)
    site.app.register_blueprint(registration)


@blueprint.get("/lti/jwks")
def jwks() -> Response:
    return JsonResponse(site()[Platforms].jwks())
