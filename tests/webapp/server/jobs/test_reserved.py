"""Requests without a token never delay a hand-in, even if they come from the students' own address."""

import http.client
import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlsplit

import psutil
import pytest
from msgspec import structs

from tests.support.assignments import ATTACK, BEST_ATTACK, Assigned
from tests.support.endless_job import Endless
from tests.support.http_client import fetch
from tests.support.jobs import ENTRIES, LONG, ROW, wait_until, workers_of
from tests.support.server import Server
from webapp.runs.jobs import InspectNode
from webapp.runs.replay import pack
from webapp.server.jobs.pool import QUICK_S, Pool
from webapp.server.limits.usage import Sender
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


def test_a_hand_in_gets_past_slow_jobs_from_its_own_address(tmp_path: Path) -> None:
    with Server(tmp_path, QUORUMSCOPE_METRICS="on") as server, ExitStack() as stack:
        assigned = Assigned(server)
        token = assigned.known.join("Ada")

        def are_two_waiting() -> bool:
            return "quorumscope_jobs_waiting 2.0" in fetch(server, "metrics").text

        for path, body in [*SLOW.items()] * 2:
            connection = stack.enter_context(closing(http.client.HTTPConnection(urlsplit(server.address).netloc)))
            connection.request("POST", path, body, {"Content-Type": "application/json"})
        wait_until(are_two_waiting)
        server_process = psutil.Process(server.pid)

        def children_of_strangers() -> list[psutil.Process]:
            # Those of classes have the server's own priority.
            return [child for child in workers_of(server.pid) if child.nice() > server_process.nice()]

        wait_until(lambda: len(children_of_strangers()) == 2)
        # Now they take forever, on any computer.
        for child in children_of_strangers():
            child.suspend()

        assert assigned.hand_in(token, ATTACK, BEST_ATTACK)["receipt"]
        assert are_two_waiting()


@pytest.mark.slow
def test_one_account_leaves_a_place_in_the_reserved_pool() -> None:
    stranger, hall = Sender("stranger"), Sender("hall")
    with closing(Pool(children=1)) as pool, closing(pool.run(lambda: LONG, stranger, is_short=True)) as slow:
        next(slow)
        assert pool.result(lambda: InspectNode(ROW, ENTRIES, "n1"), hall, is_short=True)["done"]
        assert "error" not in json.loads(next(slow))


def test_a_slow_job_of_a_class_starts_over_among_the_long_ones() -> None:
    quick = InspectNode(ROW, ENTRIES, "n1")
    with ThreadPoolExecutor() as threads, closing(Pool(children=1)) as pool:
        # More than there are places, and none of them ever ends.
        slow = [threads.submit(pool.quick_result, Endless(), Sender(principal=f"{name} student/Mia")) for name in "abc"]
        wait_until(lambda: pool._long.waiting == 2)
        pids = pool.pids
        assert pool.quick_result(quick, Sender(principal="d student/Ben")) == pool.result(lambda: quick, is_short=True)
        assert pool.pids >= pids
        assert not any(job.done() for job in slow)
        assert min(map(pool._usage.of_account, "abc")) >= QUICK_S
