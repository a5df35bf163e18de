"""What can a stranger at a lecture hall's own address do to the lecture?

Each stranger gets a new server, on which 100 students vote: first alone, and then next to the stranger. The times are
the server's processor time until the last vote is answered. Then a late student joins with the code, and connects, and
one of the others loads the class's page with their cookie. Last, students hand in while other classes keep the child
processes busy.

The benchmark fails if the votes take more than twice as long, if anyone is kept out, or if a hand-in takes a second.
"""

import argparse
import asyncio
import json
import multiprocessing
import re
import sys
import tempfile
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from itertools import count
from pathlib import Path
from statistics import median
from typing import TypeAlias
from urllib.parse import urlsplit

import psutil

from tests.bench.crowd import Crowd, Line, gathered
from tests.bench.measuring import cpu_s, peak_megabytes, serving, table
from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, Assigned
from tests.support.classroom import call, new_class
from tests.support.floods import POLLING, head
from tests.support.links import log
from tests.support.server import Server
from webapp.classroom.people import cookies
from webapp.system import raise_file_limit

STUDENTS = 100
ROUNDS = 5
SLOWER_MAX = 2
HAND_IN_S_MAX = 1
# How long a stranger has before the first vote.
HEAD_START_S = 4
PATIENCE_S = 30
BUSY_CLASSES = 8

BUSY_SANDBOX = log({"type": "workload", "rate": 20_000}, clock_us=190_000)

# One of a stranger's connections. It gets the server's address, and starts again whenever it ends.
Visit: TypeAlias = Callable[[str], Awaitable[object]]


async def _exchange(address: str, method: str, path: str, body: bytes = b"", cookie: str = "") -> bytes:
    reader, writer = await asyncio.open_connection(urlsplit(address).hostname, urlsplit(address).port)
    headers = {"Accept-Encoding": "br", "Connection": "close", "Content-Type": "application/json", "Cookie": cookie}
    try:
        writer.write(head(method, path, headers | {"Content-Length": len(body)}) + body)
        return await reader.read()
    finally:
        writer.close()


async def _too_many_headers(address: str) -> None:
    """The library refuses this before the application sees it."""
    await _exchange(address, "GET", "/", cookie="\r\nX: y" * 105)


def _requests(method: str, path: str, body: object = None) -> Visit:
    return lambda address: _exchange(address, method, path, json.dumps(body).encode() if body else b"")


def _socket(*requests: tuple[str, dict[str, object]], repeats: bool = False) -> Visit:
    """Return a visit that sends these requests, and then repeats the last one, or stays."""

    async def visit(address: str) -> None:
        line = await Crowd(address).line()
        for event, fields in requests:
            await line.ask(event, **fields)
        while not line.is_closed:
            if repeats:
                await line.ask(requests[-1][0], **requests[-1][1])
                await asyncio.sleep(0.02)
            else:
                await line.until(lambda: False)

    return visit


async def _long_polls(address: str) -> None:
    greeting = await _exchange(address, "GET", POLLING)
    sid = json.loads(greeting[greeting.index(b"{") :])["sid"]
    await _exchange(address, "GET", f"{POLLING}&sid={sid}")


def _command(kind: str, **fields: object) -> tuple[str, dict[str, object]]:
    return "command", {"command": {"type": kind, **fields}}


_OPEN: tuple[str, dict[str, object]] = ("open", {})
_BUSY_ROOM = (_OPEN, _command("set_speed", speed=1), _command("workload", rate=20_000))

# Each stranger's visit, and how many of them run at a time.
STRANGERS: dict[str, tuple[Visit, int]] = {
    "search": (_requests("GET", "/search"), 8),
    "pages": (_requests("GET", "/sandbox"), 200),
    "invalid requests": (_too_many_headers, 200),
    "wrong codes": (_requests("POST", "/classes/find", {"code": "XXXXXX"}), 200),
    "busy rooms": (_socket(*_BUSY_ROOM), 10),
    "keyframes": (_socket(*_BUSY_ROOM, ("resync", {}), repeats=True), 4),
    "replays": (_socket(("unpack", {"packed": BUSY_SANDBOX}), repeats=True), 8),
    "idle sockets": (_socket(), 1_500),
    "sockets with rooms": (_socket(_OPEN), 1_000),
    "long polls": (_long_polls, 1_500),
}


def _be_a_stranger(address: str, name: str) -> None:
    visit, width = STRANGERS[name]

    async def repeat() -> None:
        while True:
            # The server drops connections at any moment.
            with suppress(Exception):
                await visit(address)
            await asyncio.sleep(0)

    async def all_visits() -> None:
        await asyncio.gather(*(repeat() for _ in range(width)))

    asyncio.run(all_visits())


@contextmanager
def _stranger(address: str, name: str) -> Iterator[None]:
    process = multiprocessing.get_context("spawn").Process(target=_be_a_stranger, args=(address, name))
    process.start()
    try:
        yield
        assert process.is_alive(), "the stranger has given up"
    finally:
        process.kill()
        process.join()


class Lecture:
    def __init__(self, server: Server) -> None:
        self._server = server
        self._process = psutil.Process(server.pid)
        self._crowd = Crowd(server.address, answer_within_s=PATIENCE_S)
        self._class = new_class(server)
        self._class.go_live()
        self._questions = count(1)
        token = self._class.join("Ada")
        answer = call(server, "POST", cookies.PATH, {"keep": [{"token": token}]})
        self._cookie = answer.headers["set-cookie"].partition(";")[0]

    async def student(self, number: int) -> Line:
        return await self._crowd.member(await asyncio.to_thread(self._class.join, f"Student {number}"))

    async def vote(self, students: list[Line]) -> float:
        """Return the server's time for the votes on one question."""
        await asyncio.to_thread(self._class.do, "ask_question", text="Which one?")
        vote = {"type": "vote", "number": next(self._questions), "choice": 1}
        await asyncio.sleep(0.5)
        before_s = cpu_s(self._process)
        await asyncio.gather(*(line.must("class", command=vote) for line in students))
        used_s = cpu_s(self._process) - before_s
        await asyncio.to_thread(self._class.do, "advance_question", phase="closed")
        return used_s

    async def come_late(self) -> None:
        """Join and connect, without anything that tells the server earlier than necessary who this is."""
        token = await asyncio.to_thread(self._class.join, "Late")
        line = await self._crowd.line()
        await line.come(token)

    async def reload(self) -> None:
        page = await _exchange(self._server.address, "GET", f"/class/{self._class.id}/live", cookie=self._cookie)
        assert page.startswith(b"HTTP/1.1 200 ")


async def _seconds(attempt: Callable[[], Awaitable[None]]) -> float | None:
    """Return how long something took on the wall clock, or None if it failed."""
    began_s = time.monotonic()
    with suppress(Exception):
        await asyncio.wait_for(attempt(), PATIENCE_S)
        return time.monotonic() - began_s
    return None


async def _next_to(server: Server, name: str, rounds: int) -> tuple[list[object], bool]:
    """Return a row of the table, and whether the stranger did harm."""
    lecture = Lecture(server)
    students = await gathered(STUDENTS, lecture.student)
    alone_s = median([await lecture.vote(students) for _ in range(rounds)])
    before_mb = peak_megabytes(server)
    with _stranger(server.address, name):
        await asyncio.sleep(HEAD_START_S)
        together_s = median([await lecture.vote(students) for _ in range(rounds)])
        waits_s = [await _seconds(lecture.come_late), await _seconds(lecture.reload)]
    row: list[object] = [name, f"{alone_s:.2f}", f"{together_s:.2f}", f"{together_s / alone_s:.1f}"]
    row += ["kept out" if wait_s is None else f"{wait_s:.1f}" for wait_s in waits_s]
    row += [f"{peak_megabytes(server) - before_mb:.0f}", server.errors.count("warning stalled")]
    for line in students:
        line.drop()
    return row, together_s > SLOWER_MAX * alone_s or None in waits_s


def slowest_hand_in(server: Server, hand_ins: int) -> float:
    """Return the processor time of the server and its children during the slowest hand-in next to busy classes."""
    question = {"kind": "question", "title": "Why?", "operation": {"type": "read", "client": "A", "key": "x"}}
    requests = []
    for number in range(BUSY_CLASSES):
        # Each class has its own question, so that nothing is cached.
        packed = log({"type": "workload", "rate": 20_000}, clock_us=100_000 + number)
        busy = Assigned(server, [question | {"packed": packed}]).known
        token = busy.join("Ada")
        (chapter,) = busy.ask("GET", "assignments", token=token)["assignments"]
        requests.append(partial(busy.call, "GET", f"assignments/{CHAPTER}/{chapter['items'][0]['key']}", token=token))
    assigned = Assigned(server)
    tokens = [assigned.known.join(f"Student {number}") for number in range(hand_ins)]
    process = psutil.Process(server.pid)

    def all_s() -> float:
        return sum(map(cpu_s, [process, *process.children()]))

    used_s = []
    with ThreadPoolExecutor(BUSY_CLASSES) as threads:
        slow = [threads.submit(request) for request in requests]
        time.sleep(HEAD_START_S)
        for token in tokens:
            before_s = all_s()
            assert assigned.hand_in(token, ATTACK, BEST_ATTACK)["receipt"]
            used_s.append(all_s() - before_s)
        assert not all(request.done() for request in slow), "the other classes weren't busy for long enough"
    assert {request.result().status for request in slow} == {200}
    return max(used_s)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", default=[""], help="only the cases with one of these in their name")
    parser.add_argument("--short", action="store_true")
    args = parser.parse_args()
    raise_file_limit(10_000)
    words = ["search"] if args.short else args.words
    rows = []
    harmful = []
    for name in (name for name in STRANGERS if any(word in name for word in words)):
        with tempfile.TemporaryDirectory() as folder, serving(Path(folder)) as server:
            row, did_harm = asyncio.run(_next_to(server, name, ROUNDS))
        for stall in re.findall("stalled (.*)", server.errors):
            print(f"{name}: {stall}")
        rows.append(row)
        harmful += [name] * did_harm
    heads = ["stranger", "alone, s", "with them, s", "ratio", "late student, s", "page, s", "added MB", "stalls"]
    print(table(heads, rows))
    if any(word in "hand-ins" for word in words):
        with tempfile.TemporaryDirectory() as folder, serving(Path(folder)) as server:
            slowest_s = slowest_hand_in(server, hand_ins=4)
        print(f"Next to {BUSY_CLASSES} busy classes, the slowest hand-in took {slowest_s:.2f} s of processor time.")
        harmful += ["busy classes"] * (slowest_s > HAND_IN_S_MAX)
    print(f"Harm was done by: {', '.join(harmful) or 'no one'}")
    sys.exit(bool(harmful))


if __name__ == "__main__":
    main()
