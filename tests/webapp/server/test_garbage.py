"""A request's memory is free soon after it ends, because nothing counts it anymore. Full collections are rare."""

import gc
import mmap
import weakref
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import flask
import pytest
from werkzeug.test import create_environ, run_wsgi_app

from webapp.app import create_app
from webapp.server.limits.garbage import CHECKS_IN_A_ROW, UNEXPLAINED_BYTES_MAX, Collector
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
    "POST /history": 400,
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
                environ = create_environ(
                    path, method=method, data=bytes(1_000_000), headers={"Authorization": "Bearer a.b"}
                ) | {"HTTP_HOST": host[0] if host else "localhost"}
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


@pytest.fixture
def same_thresholds() -> Iterator[None]:
    thresholds = gc.get_threshold()
    yield
    gc.set_threshold(*thresholds)


@pytest.mark.usefixtures("same_thresholds")
def test_a_full_collection_only_happens_if_nothing_explains_the_growth() -> None:
    def collections_after(size: int, *, is_counted: bool, checks: int = CHECKS_IN_A_ROW) -> int:
        # Unlike the heap, which may have gaps, a new mapping is sure to add memory.
        block = mmap.mmap(-1, size or 1)
        block.write(bytes(size))
        blocks.append(block)
        counted.append(size if is_counted else 0)
        for _ in range(checks):
            collector.collect_if_grown()
        return gc.get_stats()[-1]["collections"] - before

    blocks: list[mmap.mmap] = []
    counted: list[int] = []
    collector = Collector(lambda: sum(counted))
    collector.start()
    before = gc.get_stats()[-1]["collections"]
    assert collections_after(2 * UNEXPLAINED_BYTES_MAX, is_counted=True) == 0
    for _ in range(2):
        assert collections_after(2 * UNEXPLAINED_BYTES_MAX, is_counted=False, checks=CHECKS_IN_A_ROW - 1) == 0
        blocks.pop().close()
        collector.collect_if_grown()
    assert collections_after(2 * UNEXPLAINED_BYTES_MAX, is_counted=False) == 1
    # That has shown that it wasn't garbage.
    assert collections_after(0, is_counted=False) == 1
