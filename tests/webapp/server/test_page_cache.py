"""Pages that are the same for everyone are only rendered once."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest
from flask import template_rendered

from tests.support.server import UNLIMITED, create_database
from webapp.app import create_app
from webapp.rooms.registry import Rooms
from webapp.server.http import page_cache
from webapp.settings import from_environment


class Pages:
    """A site, and how many templates it has rendered."""

    def __init__(self, folder: str) -> None:
        self.app: Any
        self.app, self.site = create_app(from_environment(UNLIMITED | {"QUORUMSCOPE_DATA": folder}), "threading")
        self.rendered = 0
        template_rendered.connect(self._count, self.app)

    def _count(self, *_: object, **_values: object) -> None:
        self.rendered += 1

    def get(self, path: str, **headers: str) -> tuple[int, dict[str, str], bytes]:
        response = self.app.test_client().get(path, headers={"Accept-Encoding": "br"} | headers)
        return response.status_code, dict(response.headers) | {"Date": ""}, response.data


@pytest.fixture(scope="module")
def pages(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Pages]:
    folder = tmp_path_factory.mktemp("data")
    create_database(folder)
    pages = Pages(str(folder))
    with closing(pages.site):
        yield pages


@pytest.mark.parametrize("path", ["/search", "/es/search", "/", "/lessons/one-leader", "/embed/scenario/riak"])
def test_the_second_visitor_gets_the_same_page_without_rendering(pages: Pages, path: str) -> None:
    first = status, headers, _ = pages.get(path)
    assert (status, headers["Content-Encoding"]) == (200, "br")
    rendered = pages.rendered
    assert pages.get(path) == first
    assert pages.rendered == rendered > 0


def test_a_page_depends_on_the_address_and_the_encoding(pages: Pages) -> None:
    plain = {"Accept-Encoding": "identity"}
    contents = [
        pages.get("/course")[2],
        pages.get("/course", **plain)[2],
        pages.get("/es/course", **plain)[2],
        pages.get("/course?lang=es", **plain)[2],
        pages.get("/course", Host="127.0.0.1", **plain)[2],
    ]
    assert len(set(contents)) == len(contents)


def test_a_cached_page_is_still_refused_for_a_strange_host(pages: Pages) -> None:
    assert [pages.get("/course", Host="evil.example")[0] != 200 for _ in range(2)] == [True, True]


def test_a_rooms_page_is_gone_with_the_room(pages: Pages) -> None:
    room = pages.site[Rooms].open("five-masters", 1)
    assert pages.get(f"/r/{room}")[0] == 200
    pages.site[Rooms].discard(room)
    assert pages.get(f"/r/{room}")[0] == 404


def test_invented_addresses_only_push_out_pages_that_no_one_uses(pages: Pages, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(page_cache, "CACHED_BYTES_MAX", 30_000)
    pages.get("/examples")
    for number in range(12):
        pages.get(f"/linearizability?{number}")
        rendered = pages.rendered
        pages.get("/examples")
        assert pages.rendered == rendered
    assert 0 < pages.app.pages.size <= 30_000
