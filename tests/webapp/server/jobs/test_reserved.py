"""Requests without a token never delay a hand-in, even if they come from the students' own address."""

import http.client
import json
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlsplit

import psutil
import pytest
from msgspec import structs

from tests.support.assignments import ATTACK, BEST_ATTACK, Assigned
from tests.support.clients import Raw
from tests.support.http_client import fetch
from tests.support.jobs import ENTRIES, LONG, ROW, wait_until
from tests.support.server import Server
from webapp.runs.jobs import InspectNode
from webapp.runs.replay import pack
from webapp.server.jobs.pool import Pool
from webapp.server.limits.scheduling import Sender
from webapp.store.log_store import Entry

LOAD = {"type": "workload", "rate": 20_000}
END_US = 500_000_000
MOVES = [{"at_us": 0, "command": LOAD}, {"at_us": END_US, "command": {"type": "crash", "node": "n1"}}]
# These count as short jobs, but take many seconds.
SLOW = {
    "/embed-history": json.dumps({"options": {"scenario": "five-masters"}, "moves": MOVES}),
    "/history": pack(
        structs.replace(ROW, scenario="five-masters", clock_us=END_US), [Entry(1, 0, "x", json.dumps(LOAD))]
    ),
}


def test_a_hand_in_gets_past_slow_jobs_and_the_limits_of_its_address(tmp_path: Path) -> None:
    with Server(tmp_path, QUORUMSCOPE_CONNECTIONS="4", QUORUMSCOPE_METRICS="on") as server, ExitStack() as stack:
        assigned = Assigned(server)
        token = assigned.known.join("Ada")

        def are_two_waiting() -> bool:
            return "quorumscope_jobs_waiting 2.0" in fetch(server, "metrics").text

        for path, body in [*SLOW.items()] * 2:
            connection = stack.enter_context(closing(http.client.HTTPConnection(urlsplit(server.address).netloc)))
            connection.request("POST", path, body, {"Content-Type": "application/json"})
        wait_until(are_two_waiting)
        # Now they take forever, on any computer.
        for child in psutil.Process(server.pid).children():
            child.suspend()
        for _ in range(4):
            stack.callback(Raw(server, connect=False).close)
        assert fetch(server, "glossary").error["code"] == "too_many_connections"

        assert assigned.hand_in(token, ATTACK, BEST_ATTACK)["receipt"]
        assert are_two_waiting()


@pytest.mark.slow
def test_a_stranger_with_their_own_class_leaves_a_place_in_the_reserved_pool() -> None:
    stranger, hall = Sender("stranger"), Sender("hall")
    with closing(Pool(children=1)) as pool, closing(pool.run(lambda: LONG, stranger, is_short=True)) as slow:
        next(slow)
        assert pool.result(lambda: InspectNode(ROW, ENTRIES, "n1"), hall, is_short=True)["done"]
        assert "error" not in json.loads(next(slow))
