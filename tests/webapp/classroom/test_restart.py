"""After a crash, a large class is soon back at work, although rooms only load from their logs.

To see the times, run pytest with -s.
"""

import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

import psutil
import pytest
from msgspec import Struct

from engine import Scripted
from engine.model.commands import Read, Write
from engine.model.units import MS
from tests.support.classroom import Person, new_class
from tests.support.clients import Raw
from tests.support.server import Server
from webapp.runs.replay import pack
from webapp.runs.scenarios import entries_of, row_of

pytestmark = [pytest.mark.server, pytest.mark.slow]

STUDENTS = 150
OPERATIONS = 200
BACK_WITHIN_S = 15.0
ANSWER_WITHIN_S = 0.5

# The number of the request that a student doesn't wait for.
JOIN = 99


def demo() -> str | None:
    """Return a packed log in which two clients take turns to write and read."""
    commands = (Read("B", "x") if place % 2 else Write("A", "x", f"v{place}") for place in range(OPERATIONS))
    script = [Scripted(place * 250 * MS, command) for place, command in enumerate(commands)]
    return pack(row_of("five-masters", 1, OPERATIONS * 250 * MS), entries_of(script))


class Took(Struct):
    """Seconds on the wall clock, and the server's processor time in them."""

    wall_s: float = 0.0
    cpu_s: float = 0.0


@contextmanager
def timing(server: Server) -> Iterator[Took]:
    took, process = Took(), psutil.Process(server.pid)
    began_s, began_cpu_s = time.monotonic(), sum(process.cpu_times()[:2])
    yield took
    took.wall_s, took.cpu_s = time.monotonic() - began_s, sum(process.cpu_times()[:2]) - began_cpu_s


def test_the_copies_of_a_large_class_are_soon_back_and_the_teacher_does_not_wait(tmp_path: Path) -> None:
    with Server(tmp_path) as server, ExitStack() as connections:
        made = new_class(server)
        made.go_live()
        with Person(server, made.token) as teacher:
            teacher.join(teacher.view["stage"])
            stage = teacher.enter("unpack", packed=demo())["room"]
            teacher.mode("solo")
            teacher.do("run")
        copies = []
        for number in range(STUDENTS):
            token = made.join(f"Student {number}")
            with Person(server, token) as student:
                room = student.takes_place()
                assert student.do("write", client="A", key="x", value=f"own{number}") > OPERATIONS
                copies.append((token, room, student.ask("digest", {})))
        server.kill()
        server.start()

        with timing(server) as back, ThreadPoolExecutor(1) as pool:
            students = [connections.enter_context(Raw(server)) for _ in range(STUDENTS + 1)]
            late = students.pop()
            for returning, (token, _, _) in zip(students, copies, strict=True):
                assert returning.ask("enter", {"token": token})["accepted"]
            for returning, (_, room, _) in zip(students, copies, strict=True):
                returning.send(f"42{JOIN}{json.dumps(['join', {'room': room}])}")
            joined = pool.submit(lambda: [student.answer(JOIN) for student in students])
            # The worst case: the teacher comes last, and from the same address.
            with timing(server) as entering:
                assert late.ask("enter", {"token": made.token})["accepted"]
                assert late.ask("join", {"room": stage})["accepted"]
            waits = []
            while not joined.done():
                with timing(server) as waited:
                    assert late.ask("command", {"command": {"type": "gossip"}})["accepted"]
                waits.append(waited)
                time.sleep(0.1)

        slowest = max(waits, key=lambda took: took.cpu_s)
        print(
            f"\nAll copies: {back}. The teacher's entry: {entering}. The slowest of {len(waits)} commands: {slowest}."
        )
        # The server's processor time doesn't depend on the other tests that run now.
        assert back.cpu_s < BACK_WITHIN_S
        assert entering.cpu_s < back.cpu_s / 2, "the teacher waited behind the students"
        assert slowest.cpu_s < ANSWER_WITHIN_S
        assert [answer["room"] for answer in joined.result()] == [room for _, room, _ in copies]
        assert [student.ask("digest", {}) for student in students] == [digest for _, _, digest in copies]
        assert server.complaints == ""
