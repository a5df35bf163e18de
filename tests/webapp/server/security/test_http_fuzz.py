"""Endpoints answer as the OpenAPI document says. The fuzzer ``endpoints`` tries that with random requests."""

import re
from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest

from tests.support.classroom import call
from tests.support.known_ids import known_ids
from tests.support.openapi import ENDPOINTS, REFUSED_WITH, Endpoint
from tests.support.server import Server
from webapp.app import create_app
from webapp.server.requests import ErrorAnswer
from webapp.settings import ServerSettings


def requests_for(endpoint: Endpoint, known: dict[str, str]) -> Iterator[tuple[str, str | None]]:
    """Yield paths and tokens: first with IDs that don't exist, then with those that do."""
    yield re.sub(r"<\w+>", "0", endpoint.path), None
    if "<" not in endpoint.path or endpoint.method == "delete":
        return
    path = re.sub(r"<(\w+)>", lambda name: known[name[1]], endpoint.path)
    yield path, None
    if endpoint.with_key:
        yield path, known["student"]
        yield path, known["teacher"]


@pytest.mark.slow
def test_an_empty_request_gets_an_answer_from_the_document(server: Server) -> None:
    with known_ids(server) as known:
        for endpoint in ENDPOINTS:
            body = {} if endpoint.method == "post" else None
            for path, token in requests_for(endpoint, known):
                answer = call(server, endpoint.method.upper(), path, body, token)
                if answer.status == 200:
                    assert answer.headers["content-type"].startswith(endpoint.answer), path
                else:
                    assert answer.status in REFUSED_WITH, path
                    assert msgspec.json.decode(answer.content, type=ErrorAnswer).error.sentence, path


def test_the_document_has_every_endpoint_that_is_not_a_page(tmp_path: Path) -> None:
    app, _ = create_app(ServerSettings(data_dir=tmp_path), "threading")
    described = {(endpoint.method.upper(), endpoint.path) for endpoint in ENDPOINTS}
    there = {(method, rule.rule) for rule in app.url_map.iter_rules() for method in rule.methods or ()}
    assert described <= there
    rules = [rule for rule in app.url_map.iter_rules() if "account" not in rule.rule]
    assert {
        (method, rule.rule) for rule in rules for method in (rule.methods or set()) & {"POST", "DELETE"}
    } <= described
