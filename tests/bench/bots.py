"""Can one student stop a class with bots?

``python -m tests.bench.bots`` lets hundreds of bots join a class from the same IP address as the students. They try
again as fast as they can, also after the teacher has replaced the code and removed them. It prints how long the
students waited for frames and for the class.
"""

import argparse
import asyncio
import json
import tempfile
import time
from collections import Counter
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from msgspec import Struct

from tests.bench.crowd import Crowd, Line, NotAccepted
from tests.bench.measuring import cores, serving, spending
from tests.support.classroom import Class, new_class
from tests.support.server import Server

STUDENTS, BOTS, PHASE_S = 30, 500, 10.0

# This only ends an attack that succeeds.
ALL_IN_WITHIN_S = 120.0

# How long a person takes to try again.
RETRY_S = 1.0


class Outcome(Struct):
    """What happened in the attack.

    Attributes:
        gaps_s: The longest time between two frames, for the students who were in the class before. It's for the time
            before the attack, during it, and after the new code.
        all_in_s: How long it took after the new code until all students were in the class.
        names: Who is in the class at the end.
        tries: The answers to the bots after the new code, by error code.
    """

    gaps_s: list[float]
    all_in_s: float
    names: set[str]
    tries: Counter[str]


class Browser:
    """An HTTP connection that stays open."""

    def __init__(self, server: Server) -> None:
        self._host = urlsplit(server.address).netloc
        self._streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def post(self, path: str, body: dict[str, str]) -> dict[str, Any]:
        """Return the answer, with the error code as ``code``."""
        if self._streams is None:
            host, port = self._host.split(":")
            self._streams = await asyncio.open_connection(host, int(port))
        reader, writer = self._streams
        sent = json.dumps(body).encode()
        head = f"POST /{path} HTTP/1.1\r\nHost: {self._host}\r\nContent-Type: application/json\r\n"
        writer.write(f"{head}Content-Length: {len(sent)}\r\n\r\n".encode() + sent)
        lines = (await reader.readuntil(b"\r\n\r\n")).lower().split(b"\r\n")
        size = next(int(line.split(b":")[1]) for line in lines if line.startswith(b"content-length:"))
        answer: dict[str, Any] = json.loads(await reader.readexactly(size))
        if b"connection: close" in lines:
            self.close()
        return dict(answer.get("error", answer))

    def close(self) -> None:
        if self._streams is not None:
            self._streams[1].close()
            self._streams = None


class Attack:
    def __init__(self, server: Server, one: Class) -> None:
        self.server = server
        self.one = one
        self.crowd = Crowd(server.address)
        self.tries: Counter[str] = Counter()

    async def bot(self, number: int) -> None:
        """Join, watch, and try again as fast as possible."""
        browser = Browser(self.server)
        line: Line | None = None
        try:
            while True:
                with suppress(OSError, asyncio.IncompleteReadError, NotAccepted, TimeoutError):
                    path, name = f"classes/{self.one.id}/members", f"Bot {number} {self.tries.total()}"
                    answer = await browser.post(path, {"code": self.one.code, "name": name})
                    self.tries[answer.get("code", "joined")] += 1
                    if line is None and "token" in answer:
                        line = await self.crowd.member(answer["token"])
                    continue
                browser.close()
        finally:
            browser.close()
            if line is not None:
                line.drop()


class Student:
    """Someone who joins with the code that they see, until they're in."""

    def __init__(self, attack: Attack, number: int, codes: list[str]) -> None:
        self.attack = attack
        self.name = f"Student {number}"
        self.codes = codes
        self.line: Line | None = None

    @property
    def is_in(self) -> bool:
        return self.line is not None and not self.line.latest("access_ended") and not self.line.is_closed

    async def stay(self) -> None:
        while True:
            if not self.is_in:
                browser = Browser(self.attack.server)
                with suppress(OSError, asyncio.IncompleteReadError, NotAccepted, TimeoutError):
                    found = await browser.post("classes/find", {"code": self.codes[-1]})
                    path = f"classes/{found.get('class_id')}/members"
                    answer = await browser.post(path, {"code": self.codes[-1], "name": self.name})
                    if "token" in answer:
                        self.line = await self.attack.crowd.member(answer["token"])
                browser.close()
            await asyncio.sleep(0.05 if self.is_in else RETRY_S)


async def longest_gap_s(students: list[Student], seconds: float) -> float:
    """Return the longest time that one of them waited for the next frame."""
    lines = [student.line for student in students if student.line is not None]
    for line in lines:
        line.keeps = []
    began_s = time.monotonic()
    await asyncio.sleep(seconds)
    ended_s = time.monotonic()
    gaps_s = []
    for line in lines:
        times = [began_s, *(at_s for at_s, packet in line.keeps or [] if packet.startswith(b'42["frame"')), ended_s]
        gaps_s.append(max(later - earlier for earlier, later in pairwise(times)))
        line.keeps = None
    return max(gaps_s)


async def attack(server: Server, students_count: int, bots_count: int, phase_s: float) -> Outcome:
    """Let half of the students join before the bots, and half at the same time."""
    one = new_class(server)
    attack, codes = Attack(server, one), [one.code]
    teacher = await attack.crowd.member(one.token)
    # With more clients, something always happens, so there's always a next frame.
    for _ in range(10):
        await teacher.does("add_client")
    await teacher.does("workload", rate=2_000)
    students = [Student(attack, number, codes) for number in range(students_count)]
    early = students[: students_count // 2]
    tasks = [asyncio.create_task(student.stay()) for student in early]
    while not all(student.is_in for student in early):
        await asyncio.sleep(0.05)
    gaps_s = [await longest_gap_s(early, phase_s)]

    tasks += [asyncio.create_task(attack.bot(number)) for number in range(bots_count)]
    tasks += [asyncio.create_task(student.stay()) for student in students[len(early) :]]
    gaps_s.append(await longest_gap_s(early, phase_s))
    await teacher.until(lambda: len(teacher.latest("roster")["rows"]) > len(early))

    first = teacher.latest("roster")["rows"][len(early)]["id"]
    began_s = time.monotonic()
    await teacher.asks("replace_code", first=first)
    attack.tries.clear()
    await teacher.until(lambda: teacher.latest("class")["code"] != one.code)
    codes.append(teacher.latest("class")["code"])
    gap = asyncio.create_task(longest_gap_s(early, phase_s))
    names = {student.name for student in students}
    async with asyncio.timeout(ALL_IN_WITHIN_S):
        while {(row["name"], row["here"]) for row in teacher.latest("roster")["rows"]} != {
            (name, True) for name in names
        }:
            await asyncio.sleep(0.05)
    all_in_s = time.monotonic() - began_s
    gaps_s.append(await gap)
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
    outcome = Outcome(gaps_s, all_in_s, {row["name"] for row in teacher.latest("roster")["rows"]}, attack.tries)
    for line in (teacher, *(student.line for student in students)):
        if line is not None:
            line.drop()
    return outcome


async def run(args: argparse.Namespace, data: Path) -> None:
    with serving(data) as server:
        async with spending(server.pid) as spent:
            outcome = await attack(server, args.students, args.bots, args.seconds)
    before, during, after = (round(1000 * gap_s) for gap_s in outcome.gaps_s)
    bots = sum(name.startswith("Bot") for name in outcome.names)
    print(f"{args.students} students and {args.bots} bots from one address; {cores()}")
    print(
        f"longest gap between frames: {before} ms before, {during} ms during the attack, {after} ms after the new code"
    )
    print(f"all students were in {outcome.all_in_s:.1f} s after the new code, and {bots} bots")
    print(f"answers to the bots since then: {dict(outcome.tries)}")
    print(f"server: {spent.server:.0f} % of one core; the crowd: {spent.crowd:.0f} %")


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=STUDENTS, help="half of them join before the attack [30]")
    options.add_argument("--bots", type=int, default=BOTS, help="[500]")
    options.add_argument("--seconds", type=float, default=PHASE_S, help="how long each phase takes [10]")
    with tempfile.TemporaryDirectory() as name:
        asyncio.run(run(options.parse_args(), Path(name)))


if __name__ == "__main__":
    main()
