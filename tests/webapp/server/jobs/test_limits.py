"""The kernel ends a job that costs too much, or whose server has died."""

import os
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from pathlib import Path

import msgspec
import psutil
import pytest

from tests.support.http_client import fetch
from tests.support.jobs import ENTRIES, LONG, ROW, is_there, results_of, wait_until, workers_of
from tests.support.server import Server
from tools.programs import needs_linux
from webapp.runs.jobs import ExportOperations, InspectNode
from webapp.server.jobs import Job
from webapp.server.jobs.pool import JobLimits, Pool
from webapp.server.limits.usage import Sender

CHEAP = InspectNode(ROW, ENTRIES, "n1")


@pytest.fixture
def pool() -> Iterator[Pool]:
    with closing(Pool(children=1)) as made:
        yield made


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limits", "make_job", "code", "facts"),
    [
        (JobLimits(wall_s=600, processor_s=1), lambda: LONG, "took_too_long", {"seconds": "1"}),
        pytest.param(
            JobLimits(megabytes=100),
            lambda: InspectNode(ROW, ENTRIES * 400_000, "n1"),
            "too_much_memory",
            {"megabytes": 100},
            marks=needs_linux,
        ),
    ],
    ids=["processor", "memory"],
)
def test_a_job_over_a_limit_is_refused_and_the_next_one_runs(
    limits: JobLimits, make_job: Callable[[], Job], code: str, facts: dict[str, object]
) -> None:
    with closing(Pool(children=1, limits=limits)) as pool:
        assert results_of(pool, make_job())[-1]["error"] == {"code": code, "facts": facts, "field": None}
        assert results_of(pool, CHEAP)[-1]["done"]


def test_the_server_does_not_read_a_line_of_any_length() -> None:
    with closing(Pool(children=1, limits=JobLimits(line_megabytes=1))) as pool:
        (line,) = results_of(pool, ExportOperations(msgspec.structs.replace(ROW, id="x" * 1_000_000), []))
        assert (line["error"]["code"], line["error"]["facts"]) == ("too_much_memory", {"megabytes": 1})


@pytest.mark.slow
def test_a_short_job_does_not_wait_for_a_long_one_of_the_same_visitor(pool: Pool) -> None:
    with closing(pool.run(lambda: LONG)) as long:
        next(long)
        assert pool.result(lambda: CHEAP, is_short=True)["done"]
        assert len(pool.pids) == 2


@needs_linux
def test_a_child_that_cannot_run_any_python_ends_with_the_server(tmp_path: Path) -> None:
    """A stopped process is like one whose call into C never returns."""
    with Server(tmp_path) as server:
        assert fetch(server, "scenarios/five-masters/history").status == 200
        (child,) = workers_of(server.pid)
        child.suspend()
        wait_until(lambda: child.status() == psutil.STATUS_STOPPED)
        try:
            os.kill(server.pid, signal.SIGKILL)
            wait_until(lambda: not is_there(child.pid))
        finally:
            with suppress(psutil.NoSuchProcess):
                child.kill()
            server.kill()


def test_short_jobs_of_one_kind_leave_a_place_for_another_kind() -> None:
    with closing(Pool()) as pool, closing(pool.run(lambda: LONG, Sender("hall", "links"), is_short=True)) as flood:
        next(flood)
        assert pool.result(lambda: CHEAP, Sender("hall", "history"), is_short=True)["done"]
        assert "error" not in msgspec.json.decode(next(flood))
        assert len(pool.pids) == 2


def test_a_visitor_who_leaves_after_their_job_does_not_stop_the_next_one(pool: Pool) -> None:
    is_checking, has_ended = threading.Event(), threading.Event()
    watchers: list[threading.Thread] = []

    def has_left() -> bool:
        if threading.current_thread() is requester:
            return False
        watchers.append(threading.current_thread())
        is_checking.set()
        return has_ended.wait()

    requester = threading.current_thread()
    with closing(pool.run(lambda: CHEAP, Sender(has_left=has_left))) as lines:
        next(lines)
        is_checking.wait()
    before = pool.pids
    has_ended.set()
    watchers[0].join()
    assert pool.result(lambda: CHEAP)["done"]
    assert pool.pids == before
