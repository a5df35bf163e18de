"""A request's memory is free soon after it ends, because nothing counts it anymore. Full collections are rare."""

import gc
import weakref
from contextlib import closing
from pathlib import Path

import flask
from werkzeug.test import create_environ, run_wsgi_app

from webapp.app import create_app
from webapp.settings import ServerSettings

# A method, a path, and possibly a host.
STATUSES = {
    "GET /sandbox": 200,
    "GET /nowhere": 404,
    "PUT /sandbox": 405,
    "GET /docs": 308,
    "GET /sandbox evil.example": 400,
    "GET /sandbox invalid..host": 400,
    "GET /healthz invalid..host": 400,
    "GET /lessons/unknown": 404,
    "GET /static/old/unknown.js": 404,
    "GET /classes/unknown": 403,
    "POST /classes": 403,
    "POST /classes/find": 400,
}


def test_no_request_needs_a_full_collection(tmp_path: Path) -> None:
    app, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    requests: list[weakref.ref[flask.Request]] = []
    statuses: dict[str, int] = {}
    left: list[str] = []

    def let_request_age(_app: object) -> None:
        """In a flood, it waits for its turn until it's in the oldest generation."""
        requests.append(weakref.ref(flask.globals.request_ctx.request))
        gc.collect(1)

    gc.disable()
    try:
        with closing(site), flask.request_started.connected_to(let_request_age, app):
            for line in STATUSES:
                method, path, *host = line.split()
                environ = create_environ(path, method=method) | {"HTTP_HOST": host[0] if host else "localhost"}
                status = run_wsgi_app(app, environ, buffered=True)[1]
                del environ
                statuses[line] = int(status[:3])
                gc.collect(1)
                if requests.pop()() is not None:
                    left.append(line)
    finally:
        gc.enable()
    assert statuses == STATUSES
    assert not left, left
