"""The child processes: their answers, their limits, and that none is left behind."""

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import msgspec
import pytest

from engine import SCENARIOS
from engine.checks import from_changes, to_json
from engine.model.changes import Change
from engine.model.outcomes import Refused
from tests.support.jobs import ENTRIES, LONG, ROW, WITHIN_S, children_of, is_there, results_of, wait_until
from tests.support.server import Server
from webapp.runs import replay
from webapp.runs.jobs import ExportOperations, InspectNode, PredictStaleness, StreamHistory
from webapp.server.jobs import Job
from webapp.server.jobs.pool import JobLimits, Pool
from webapp.server.limits.usage import Sender
from webapp.store.log_store import Entry

pytestmark = pytest.mark.slow


@pytest.fixture
def pool() -> Iterator[Pool]:
    made = Pool(children=2, waiting_max=1, limits=JobLimits(WITHIN_S))
    yield made
    pids = made.pids
    made.close()
    assert not any(is_there(pid) for pid in pids)


def as_sent(changes: Iterable[Change]) -> list[dict[str, Any]]:
    sent: list[dict[str, Any]] = msgspec.json.decode(msgspec.json.encode(list(changes)))
    return sent


def test_a_history_ends_with_the_digest_of_the_run(pool: Pool) -> None:
    *lines, last = results_of(pool, StreamHistory(ROW, ENTRIES))
    changes = [change for line in lines for change in line["changes"]]
    assert changes == as_sent(replay.stream(ROW, ENTRIES))
    assert {line["comparison"] for line in lines} == {None}
    assert max(len(line["changes"]) for line in lines) <= 500
    assert last == {
        "notes": [],
        "done": True,
        "digest": replay.replay(ROW, ENTRIES).digest(),
        "at_us": 900_000,
        "pace": {"running": True, "speed": 0.001, "stops_left": 0},
        "scenario": "sleeping-node",
        "title": SCENARIOS["sleeping-node"].title,
        "seed": 7,
    }


def test_a_history_can_stop_at_a_log_entry(pool: Pool) -> None:
    *_, last = results_of(pool, StreamHistory(ROW, ENTRIES, seq=1))
    assert last["digest"] == replay.replay(ROW, ENTRIES[:1]).digest()


def test_a_node_can_be_inspected_at_any_time(pool: Pool) -> None:
    (before,) = results_of(pool, InspectNode(msgspec.structs.replace(ROW, clock_us=399_999), [], "n1"))
    (after,) = results_of(pool, InspectNode(ROW, ENTRIES, "n1"))
    assert (before["inspection"]["at_us"], before["inspection"]["keys"]) == (399_999, 1)
    assert (after["inspection"]["at_us"], after["inspection"]["keys"]) == (900_000, 2)


def test_operations_are_one_line_for_the_checker(pool: Pool) -> None:
    (line,) = results_of(pool, ExportOperations(ROW, ENTRIES))
    history = msgspec.json.decode(line["history"])
    assert history["id"] == "room"
    assert [op["op"] for op in history["ops"]] == ["w", "w", "w", "r", "r"]


def test_staleness_returns_a_map_a_curve_and_measurements(pool: Pool) -> None:
    lines = results_of(pool, PredictStaleness("LNKD-DISK", 3, 1, 1, 5_000, 1, ROW, ENTRIES))
    progress = [line["progress"] for line in lines if "progress" in line]
    assert progress == sorted(progress)
    assert progress[-1] == 1
    cells = [(cell["r"], cell["w"]) for line in lines for cell in line.get("cells", ())]
    assert cells == [(r, w) for r in (1, 2, 3) for w in (1, 2, 3)]
    (curve,) = [line["curve"] for line in lines if "curve" in line]
    assert curve[0][0] == 0
    (measured,) = [line["measured"] for line in lines if "measured" in line]
    (write, read) = [op for op in _operations() if op["key"] == "y"]
    assert measured[-1] == {"since_us": read["start"] - write["end"], "fresh": True, "read": "op5"}
    assert len(measured) == 2
    assert lines[-1] == {"done": True}


def _operations() -> list[dict[str, Any]]:
    ops: list[dict[str, Any]] = msgspec.json.decode(to_json("", from_changes(replay.stream(ROW, ENTRIES))))["ops"]
    return ops


@pytest.mark.parametrize(
    ("job", "code", "field"),
    [
        (InspectNode(ROW, ENTRIES, "n77"), "unknown_node", "node"),
        (PredictStaleness("NONE", 3, 1, 1, 10), "unknown_latency", "latency"),
        (PredictStaleness("EVEN", 3, 4, 1, 10), "out_of_range", "r"),
        (StreamHistory(msgspec.structs.replace(ROW, scenario="none"), []), "unknown_scenario", "scenario"),
        (StreamHistory(msgspec.structs.replace(ROW, scenario="gone"), []), "unknown_scenario", "scenario"),
        (StreamHistory(ROW, [Entry(1, 0, "a", '{"type":"crash","node":"n9"}')]), "unknown_node", "node"),
        (StreamHistory(ROW, [Entry(1, 0, "a", '{"type":"dance"}')]), "invalid", "type"),
    ],
)
def test_a_refused_job_leaves_the_process_running(pool: Pool, job: Job, code: str, field: str) -> None:
    pool.warm()
    before = pool.pids
    *_, last = results_of(pool, job)
    assert (last["error"]["code"], last["error"]["field"]) == (code, field)
    assert pool.pids == before


def test_a_job_stops_when_the_client_disconnects(pool: Pool) -> None:
    pool.warm()
    before = pool.pids
    run = pool.run(lambda: LONG)
    next(run)
    run.close()
    assert len(pool.pids) == 2
    assert len(pool.pids & before) == 1
    assert results_of(pool, ExportOperations(ROW, ENTRIES))[-1]["done"]


def test_a_crashed_process_is_an_error_and_is_replaced(pool: Pool) -> None:
    pool.warm()
    before = pool.pids
    run = pool.run(lambda: LONG)
    next(run)
    for pid in before:
        os.kill(pid, signal.SIGKILL)
    *_, last = [msgspec.json.decode(line) for line in run]
    assert last["error"]["code"] == "internal"
    # The other process died while idle, which the pool notices when it needs it.
    assert results_of(pool, ExportOperations(ROW, ENTRIES))[-1]["done"]
    assert results_of(pool, ExportOperations(ROW, ENTRIES))[-1]["done"]


def test_slow_jobs_are_stopped() -> None:
    pool = Pool(children=1, limits=JobLimits(0.1))
    try:
        *_, last = results_of(pool, LONG)
        assert last["error"]["code"] == "took_too_long"
        assert last["error"]["facts"] == {"seconds": "0.1"}
    finally:
        pool.close()


def test_a_client_that_does_not_read_blocks_no_process() -> None:
    # With the usual low priority, other tests could keep a process from even starting within the limit.
    pool = Pool(children=1, limits=JobLimits(1.5, niceness=0))
    try:
        stalled = pool.run(lambda: LONG)
        next(stalled)
        assert results_of(pool, InspectNode(ROW, [], "n1"))[-1]["done"]
        (inspecting,) = pool.pids
        *_, last = [msgspec.json.decode(line) for line in stalled]
        assert last["error"]["code"] == "took_too_long"
        assert pool.pids == {inspecting}
    finally:
        pool.close()


def test_the_queue_is_limited(pool: Pool) -> None:
    working = [pool.run(lambda: LONG, Sender(address)) for address in ("here", "there")]
    for run in working:
        next(run)
    answers: list[dict[str, Any]] = []
    waiting = threading.Thread(target=lambda: answers.extend(results_of(pool, ExportOperations(ROW, ENTRIES))))
    waiting.start()
    wait_until(lambda: pool.waiting == 1)
    with pytest.raises(Refused) as busy:
        next(pool.run(lambda: ExportOperations(ROW, ENTRIES)))
    assert busy.value.code == "busy"
    working[0].close()
    waiting.join(WITHIN_S)
    assert answers[-1]["done"]
    working[1].close()


def test_child_processes_end_when_their_parent_is_killed() -> None:
    """These start the usual way. In the other tests, they come from a fork."""
    script = (
        "from tests.support.jobs import LONG\n"
        "from webapp.server.jobs.pool import Pool\n"
        "pool = Pool(); pool.warm(); run = pool.run(lambda: LONG); next(run)\n"
        "print(*pool.pids, flush=True)\n"
        "for _ in run: pass\n"
    )
    parent = subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE, text=True)
    assert parent.stdout is not None
    pids = [int(pid) for pid in parent.stdout.readline().split()]
    assert len(pids) == 2
    assert all(is_there(pid) for pid in pids)
    parent.kill()
    parent.wait()
    parent.stdout.close()
    wait_until(lambda: not any(is_there(pid) for pid in pids))


@pytest.mark.parametrize("how", ["kill", "stop"])
def test_child_processes_end_with_the_server(tmp_path: Path, how: str) -> None:
    server = Server(tmp_path).start()
    # If a client disconnects early, its process is replaced, and all others start, too.
    with urlopen(f"{server.address}staleness?n=9&r=4&w=5&trials=100000") as answer:
        assert b"progress" in answer.readline()
    wait_until(lambda: len(children_of(server.pid)) == 2)
    children = children_of(server.pid)
    getattr(server, how)()
    wait_until(lambda: not any(is_there(pid) for pid in children))
