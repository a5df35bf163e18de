"""What a browser needs to continue a sandbox without the server, and to bring it back (decision 40)."""

from fnmatch import fnmatch
from pathlib import Path
from typing import Annotated

from flask import Blueprint, Response, abort, request, send_from_directory, url_for
from msgspec import Meta, Struct, structs
from werkzeug.exceptions import RequestEntityTooLarge

from engine.outcomes import Refused
from webapp.api.runs import Seed
from webapp.browser.content import language_file
from webapp.http import responses
from webapp.http.request_context import body, site
from webapp.http.static_files import FOREVER, assets
from webapp.i18n.languages import spoken
from webapp.rooms.commands import RoomId
from webapp.rooms.failback import fail_back
from webapp.rooms.ids import is_id
from webapp.store.log_store import Entry, RoomRow
from webapp.stream.viewer import actor_of
from webapp.text_validation import mark_hidden
from webapp.wire.protocol import Moment, Name

LOG_BYTES_MAX = 1_000_000

_OTHER_PAGES = ("js/classroom/", "js/linearizability/", "js/pages/")

failover = Blueprint("failover", __name__)
failover.register_error_handler(Refused, responses.refusal)


class OfflineRow(Struct, frozen=True):
    """The fields of a ``RoomRow`` that a browser may set. The others are ignored."""

    engine_version: int
    scenario: str
    seed: Seed
    clock_us: Moment
    parent: RoomId | None = None
    forked_us: Moment | None = None
    name: Name | None = None


class OfflineLog(Struct, frozen=True, forbid_unknown_fields=True):
    """A room from a browser. ``connection`` is the ID of the socket that broke."""

    row: OfflineRow
    entries: list[Entry]
    connection: Annotated[str, Meta(max_length=64)]


@failover.post("/r/<room>/log")
def store_log(room: str) -> Response:
    """Store what has happened in a browser, and return the room to join."""
    if site().runtime is None or not is_id(room):
        raise Refused("unknown_room", "room")
    request.max_content_length = LOG_BYTES_MAX
    try:
        log = body(OfflineLog)
    except RequestEntityTooLarge:
        raise Refused("invalid", reason=f"the log has more than {LOG_BYTES_MAX} bytes") from None
    row = RoomRow(room, **structs.asdict(structs.replace(log.row, name=log.row.name and mark_hidden(log.row.name))))
    site().sockets.fence(log.connection)
    return responses.json({"room": fail_back(site().rooms, row, log.entries, actor_of(log.connection))})


@failover.get("/python/<version>/")
def files(version: str) -> Response:
    """List the URLs that a page needs in its cache. That includes the scripts that it loads on demand."""
    names = [file.stem for file in sorted(_folder(version).iterdir())]
    needed = [name for name in names if not fnmatch(name, language_file("*")) or name == language_file(spoken().code)]
    scripts = [name for name in assets.names() if name.endswith((".js", ".css")) and not name.startswith(_OTHER_PAGES)]
    return responses.json(
        [url_for(".runtime_file", version=version, name=name) for name in needed]
        + [url_for("static", filename=name) for name in scripts]
    )


@failover.get("/python/<version>/<name>")
def runtime_file(version: str, name: str) -> Response:
    """Send one of the runtime's files. They are stored compressed, and every browser accepts gzip."""
    response = send_from_directory(_folder(version), f"{name}.gz", download_name=name, conditional=False)
    response.headers.update({"Content-Encoding": "gzip", "Cache-Control": FOREVER})
    return response


def _folder(version: str) -> Path:
    folder = site().runtime
    if folder is None or folder.name != version or not folder.is_dir():
        abort(404)
    return folder
