"""The addresses of LTI. A site only has them if platforms can register."""

from pathlib import Path

import msgspec
from flask import request
from itsdangerous import URLSafeTimedSerializer
from msgspec import Struct
from werkzeug.wrappers import Response

from webapp.assignments.answers import GradebookReport, ReleasedCell
from webapp.classroom.model.events import PlatformConnected, snake_case
from webapp.classroom.registry import Classes
from webapp.classroom.views import allowed
from webapp.lti.grades import Reconciler
from webapp.lti.platforms import Platforms
from webapp.lti.views import courses  # noqa: F401 (it adds its routes)
from webapp.lti.views.pages import blueprint
from webapp.lti.views.registration import blueprint as registration
from webapp.rooms.registry import Rooms
from webapp.server.endpoints import Cost, costs
from webapp.server.http import responses
from webapp.server.http.responses import JsonResponse
from webapp.server.site import Site, body, site
from webapp.store.platform_store import PlatformStore


class ReleasedCells(Struct, frozen=True):
    cells: list[ReleasedCell]


def set_up(site: Site, path: Path | None) -> None:
    """Add LTI to a site that has classes. Raises SettingError."""
    store = PlatformStore(site[Classes].store.database, site[Classes].wall_ms, site[Classes].rooms.lock)
    platforms = Platforms(path, store)
    if platforms.in_file:
        _index_earlier_courses(store)
    site.add(store)
    reconciler = Reconciler(site[Classes], platforms, site.settings.worker, store.indexed_classes())
    site.add(reconciler)
    site.add(reconciler.readings)
    site.add(platforms)
    site.add(URLSafeTimedSerializer(site.secret("lti")))
    site.ticks.append(reconciler.tick)
    site.tasks.append(reconciler.run_forever)
    site.app.register_blueprint(blueprint)
    site.app.register_blueprint(registration)


def _index_earlier_courses(store: PlatformStore) -> None:
    """Index the connections of version 3.0, which only had the file. They may come from a restored backup."""
    for class_id, event in store.events_of_type(snake_case(PlatformConnected.__name__)):
        store.index_class(msgspec.json.decode(event, type=PlatformConnected).course, class_id)


@blueprint.get("/lti/jwks")
def jwks() -> Response:
    return JsonResponse(site()[Platforms].jwks())


@blueprint.route("/classes/<class_id>/gradebook", methods=["GET", "POST"])
@costs(Cost.LONG)
def gradebook(class_id: str) -> JsonResponse[GradebookReport]:
    """Return how the platform's gradebook differs from the results. A POST checks it again, in the background.

    Its body can name ``cells`` that someone else has changed, as the report has them. They then get our scores.
    """
    allowed(class_id, "manage")
    reconciler = site()[Reconciler]
    if request.method == "POST":
        if request.content_length:
            reconciler.release(class_id, body(ReleasedCells).cells)
        reconciler.check_now(class_id)
    return responses.large_json(reconciler.report(class_id, site()[Rooms].yield_control))
