"""Measure what a server and a crowd of clients spend, each on its own core."""

import asyncio
import math
import os
import statistics
import threading
import time
from collections.abc import AsyncIterator, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path

import psutil
from msgspec import Struct

from tests.support.server import Server

# Only Linux lets a process choose its cores.
_CORES = sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []

_THROTTLE_EVERY_S = 0.01
# A throttled process can't save up its share for longer than this. Linux has the same period for containers.
_THROTTLE_PERIOD_S = 0.1


class Lags:
    """How late the event loop wakes a task, which is the error that the crowd adds to its measurements."""

    EVERY_S = 0.01

    def __init__(self) -> None:
        self.ms: list[float] = []

    async def watch(self) -> None:
        while True:
            due_s = time.monotonic() + self.EVERY_S
            await asyncio.sleep(self.EVERY_S)
            self.ms.append(1000 * (time.monotonic() - due_s))


class Spent(Struct):
    """CPU time in percent of one core, and resident memory at the end."""

    server: float = 0.0
    crowd: float = 0.0
    seconds: float = 0.0
    server_mb: float = 0.0

    @property
    def server_ms(self) -> float:
        """The server's CPU time."""
        return 1000 * self.seconds * self.server / 100


@asynccontextmanager
async def spending(pid: int) -> AsyncIterator[Spent]:
    """Measure the process ``pid``, without its children, and this process."""
    server, crowd = psutil.Process(pid), psutil.Process()
    spent = Spent()
    before_server_s, before_crowd_s, began_s = cpu_s(server), cpu_s(crowd), time.monotonic()
    yield spent
    spent.seconds = time.monotonic() - began_s
    spent.server = 100 * (cpu_s(server) - before_server_s) / spent.seconds
    spent.crowd = 100 * (cpu_s(crowd) - before_crowd_s) / spent.seconds
    spent.server_mb = server.memory_info().rss / 1e6


def cpu_s(process: psutil.Process) -> float:
    times = process.cpu_times()
    return float(times.user + times.system)


def peak_megabytes(server: Server) -> float:
    """Return the most memory that a server's own process has ever had. This needs Linux."""
    status = Path(f"/proc/{server.pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) * 1024 / 1e6


def percentile(values: Sequence[float], place: int) -> float:
    """Return a percentile, or NaN if there are no values."""
    if len(values) < 2:
        return values[0] if values else math.nan
    return statistics.quantiles(values, n=100, method="inclusive")[place - 1]


def percentiles(values: Sequence[float]) -> str:
    return ", ".join(f"p{place} {percentile(values, place):.0f}" for place in (50, 95, 99)) + " ms"


def table(heads: Sequence[str], rows: Sequence[Sequence[object]]) -> str:
    """Return a Markdown table for the docs."""
    lines = [[str(cell) for cell in row] for row in (heads, *rows)]
    widths = [max(len(line[column]) for line in lines) for column in range(len(heads))]
    head, *body = (" | ".join(cell.rjust(width) for cell, width in zip(line, widths, strict=True)) for line in lines)
    return "\n".join(f"| {line} |" for line in (head, " | ".join("-" * width for width in widths), *body))


# CPU cores


@contextmanager
def serving(data: Path, **settings: str) -> Iterator[Server]:
    """Run a server on the first core, and this process on the others, if there are any."""
    with on_a_core():
        server = Server(data, **settings).start()
    with server:
        yield server


@contextmanager
def on_a_core() -> Iterator[None]:
    """Reserve the first core for processes that start in this context. This process stays off it afterwards."""
    if len(_CORES) < 2:
        yield
        return
    os.sched_setaffinity(0, _CORES[:1])
    try:
        yield
    finally:
        os.sched_setaffinity(0, _CORES[1:])


@contextmanager
def throttled(pid: int, share: float) -> Iterator[None]:
    """Suspend a process whenever it has used more than its share of a core. Unlike a cgroup, that needs no root."""
    if share >= 1:
        yield
        return
    process = psutil.Process(pid)
    is_over = threading.Event()
    with ThreadPoolExecutor() as threads:
        throttling = threads.submit(_throttle, process, share, is_over)
        try:
            yield
        finally:
            is_over.set()
            throttling.result()


def _throttle(process: psutil.Process, share: float, is_over: threading.Event) -> None:
    allowed_s = cpu_s(process)
    checked_s = time.monotonic()
    while not is_over.wait(_THROTTLE_EVERY_S):
        now_s = time.monotonic()
        used_s = cpu_s(process)
        allowed_s += share * (now_s - checked_s)
        allowed_s = min(allowed_s, used_s + share * _THROTTLE_PERIOD_S)
        checked_s = now_s
        if used_s > allowed_s:
            process.suspend()
        else:
            process.resume()
    process.resume()


def cores() -> str:
    return "server and crowd have a core each" if len(_CORES) > 1 else "server and crowd share their cores"


def start_version(command: str, data: Path, **settings: str) -> Server:
    """Start the server of any version's ``quorumscope`` on the server's core."""
    # Each version creates its own tables.
    (data / "rooms.sqlite3").touch()
    # With this variable, even this checkout's server isn't forked from a preloaded one, so memory is comparable.
    server = Server(data, PYTHONPATH="", **settings)
    server.command = [command, "serve"]
    with on_a_core():
        return server.start()
