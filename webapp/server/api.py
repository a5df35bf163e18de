"""Serve the endpoints of ``webapp.api``. Child processes do the slow work (webapp.jobs)."""

from functools import partial
from typing import Any

from flask import Blueprint, Response, request
from werkzeug.exceptions import RequestEntityTooLarge

from engine.outcomes import Refused
from engine.units import Us
from webapp.i18n.languages import current_language
from webapp.server import responses
from webapp.server.endpoints import NDJSON, Attachment, JobStream, Route
from webapp.server.long_work import visitor
from webapp.server.request_context import arguments, let_see, site
from webapp.server.routes import ROUTES
from webapp.store.log_store import Entry, RoomRow


class _Call:
    """The current request as an ``ApiCall``."""

    def __init__(self) -> None:
        self.rooms = site().rooms
        self.language = current_language()

    def body(self, bytes_max: int, too_long: Refused) -> bytes:
        request.max_content_length = bytes_max
        try:
            return request.get_data()
        except RequestEntityTooLarge:
            raise too_long from None

    def log(self, room: str, until_us: Us | None = None) -> tuple[RoomRow, list[Entry]]:
        row, entries = self.rooms.log(room, until_us)
        let_see(row)
        return row, entries

    def result(self, job: JobStream) -> dict[str, Any]:
        return site().pool.result(job.make_job, visitor.get(), is_short=job.is_short)


def _serve(route: Route, **segments: str) -> Response:
    match route.handler(_Call(), arguments(route.arguments), **segments):
        case JobStream(make_job, is_short):
            return responses.stream(site().pool.run(make_job, visitor.get(), is_short=is_short))
        case Attachment(name, content):
            let_see(site().rooms.row(segments["room"]), "download")
            response = Response(content, mimetype=NDJSON)
            response.headers.set("Content-Disposition", "attachment", filename=name)
            return response
        case value:
            return responses.json(value)


downloads = Blueprint("downloads", __name__)
downloads.register_error_handler(Refused, responses.refusal)
for _route in ROUTES:
    downloads.add_url_rule(_route.path, _route.handler.__name__, partial(_serve, _route), methods=[_route.method])
