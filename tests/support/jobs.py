"""Jobs that take long, and the processes that run them."""

import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import msgspec
import psutil

from engine import ENGINE_VERSION
from tools.fork_server import worker_name
from webapp.runs.jobs import PredictStaleness
from webapp.server.jobs import Job
from webapp.server.jobs.pool import Pool
from webapp.store.log_store import Entry, RoomRow

WITHIN_S = 120.0

ROW = RoomRow("room", ENGINE_VERSION, "sleeping-node", 7, 900_000)
ENTRIES = [
    Entry(1, 400_000, "viewer", '{"type":"write","client":"B","key":"y","value":"plum"}'),
    Entry(2, 650_000, "viewer", '{"type":"read","client":"A","key":"y"}'),
]
# This takes minutes, and no test waits for the end.
LONG = PredictStaleness("WAN", 9, 5, 4, 20_000_000)


def is_there(pid: int) -> bool:
    """Return True if the process runs. Zombies don't count."""
    with suppress(psutil.NoSuchProcess):
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    return False


def wait_until(holds: Callable[[], bool], every_s: float = 0.02) -> None:
    deadline = time.monotonic() + WITHIN_S
    while not holds():
        assert time.monotonic() < deadline, "it did not come to pass"
        time.sleep(every_s)


def results_of(pool: Pool, job: Job) -> list[dict[str, Any]]:
    return [msgspec.json.decode(line) for line in pool.run(lambda: job)]


def workers_of(pid: int) -> list[psutil.Process]:
    """Return the processes for a server's jobs. Those that were forked for it aren't its children."""
    forked = [process for process in psutil.process_iter(["name"]) if process.info["name"] == worker_name(pid)]
    return psutil.Process(pid).children() + forked


def children_of(pid: int) -> list[int]:
    return [worker.pid for worker in workers_of(pid)]
