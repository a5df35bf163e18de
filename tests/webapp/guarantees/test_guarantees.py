"""The search and the guarantees card over HTTP."""

import http.client
import json
from urllib.parse import urlsplit

import pytest

from engine.counterexamples import SearchSpace
from engine.model.commands import Configure
from tests.support.http_client import fetch
from tests.support.jobs import children_of, wait_until
from tests.support.server import ANSWER_WITHIN_S, Server
from webapp.guarantees.searching import search_in_time

SAFE = {"nodes": 7, "settings": {"read_repair": "blocking"}}


def test_a_search_returns_a_log_that_replays_the_violation(server: Server) -> None:
    found = fetch(server, "/search", b'{"space": {"settings": {"w": 1, "r": 1}}}').lines[-1]
    assert (found["status"], len(found["faults"]), found["verdict"]["word"]) == ("found", 1, "violated")
    assert '"stale_read"' in fetch(server, "/history", found["packed"].encode()).text


def test_a_search_stops_at_its_limits(server: Server, monkeypatch: pytest.MonkeyPatch) -> None:
    last = fetch(server, "/search", json.dumps({"space": SAFE, "runs_max": 5}).encode()).lines[-1]
    assert (last["status"], last["runs"]) == ("out_of_runs", 5)
    monkeypatch.setattr("webapp.guarantees.searching.SEARCH_S_MAX", 0)
    late = search_in_time(SearchSpace(settings=Configure(read_repair="blocking")), print)
    assert (late.status, late.runs) == ("out_of_runs", 1)
    known = search_in_time(SearchSpace(settings=Configure(w=1, r=1)), print, needs_fewest=True)
    assert known.status == "found" and known.counterexample and not known.counterexample.has_fewest_faults


def test_a_search_reports_progress_and_ends_when_its_client_leaves(server: Server) -> None:
    connection = http.client.HTTPConnection(urlsplit(server.address).netloc, timeout=ANSWER_WITHIN_S)
    connection.request("POST", "/search", json.dumps({"space": SAFE}))
    with connection.getresponse() as answer:
        assert json.loads(answer.readline()).keys() == {"runs", "depth"}
        before = set(children_of(server.pid))
    connection.close()
    wait_until(lambda: before - set(children_of(server.pid)))


@pytest.mark.parametrize(
    ("path", "body", "field"),
    [
        ("/search", b'{"space": {}, "runs_max": 1000000}', "runs_max"),
        ("/search", b'{"space": {"settings": {"w": 4}}}', "w"),
        ("/guarantees?n=3&w=1&r=4", None, "r"),
        ("/guarantees/counterexample?n=3&w=1&r=1&guarantee=cake", None, "guarantee"),
    ],
)
def test_invalid_input_names_its_field(server: Server, path: str, body: bytes | None, field: str) -> None:
    answer = fetch(server, path, body)
    assert (answer.status, answer.error["field"]) == (400, field)
