"""How soon does a tap in Be the node show its consequence?

``python -m tests.bench.activities`` lets 150 students answer all messages, each over their own socket. First their taps
are spread over three seconds, then they all tap at the same moment. A tap has its consequence when the student's
``seat`` event has the answer and the cluster's new state. It fails unless 95% take at most 1 s, and all at most 3 s.
"""

import argparse
import asyncio
import random
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from tests.bench.crowd import Crowd, Line, gathered
from tests.bench.measuring import cores, percentile, percentiles, serving, spending
from tests.classroom.people import new_class
from tests.server import Server
from webapp.classroom.activities.be_the_node import MESSAGES

P95_MAX_MS, MAX_MS = 1_000, 3_000


def own(student: Line) -> dict[str, Any]:
    return student.told("seat").get("activity") or {}


async def reach(student: Line, step: int) -> None:
    await student.until(lambda: own(student).get("step") == step)


async def tap(student: Line, step: int, within_s: float, rng: random.Random) -> float | None:
    """Give a random answer. Return the time until its consequence in ms, or None if the node got no message."""
    await reach(student, step)
    if not (choices := own(student)["play"]["choices"]):
        return None
    await asyncio.sleep(rng.uniform(0, within_s))
    reply, began_s = rng.choice(choices), time.monotonic()
    await student.asks("activity_answer", step=step, reply=reply)
    await student.until(lambda: own(student)["play"]["reply"] == reply)
    return 1000 * (time.monotonic() - began_s)


async def play(server: Server, count: int, within_s: float) -> bool:
    """Play the activity once, and print the figures. Return whether they're within the limits."""
    crowd, one, rng = Crowd(server.address), new_class(server), random.Random(1)
    keys = [one.join(f"Student {number}") for number in range(count)]
    teacher = await crowd.member(one.key)
    students = await gathered(count, lambda number: crowd.member(keys[number]))
    await teacher.asks("activity_start", kind="be_the_node")
    await asyncio.gather(*(reach(student, 0) for student in students))
    taps_ms: list[float] = []
    async with spending(server.pid) as spent:
        for step in MESSAGES:
            await teacher.asks("activity_next")
            waited = await asyncio.gather(*(tap(student, step, within_s, rng) for student in students))
            taps_ms += [ms for ms in waited if ms is not None]
    for line in (teacher, *students):
        line.drop()
    print(f"{count} students tap within {within_s:.0f} s: {percentiles(taps_ms)}, at most {max(taps_ms):.0f} ms")
    print(f"  {len(taps_ms)} taps; server: {spent.server:.0f} % of one core, the crowd: {spent.crowd:.0f} %; {cores()}")
    return percentile(taps_ms, 95) <= P95_MAX_MS and max(taps_ms) <= MAX_MS


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=150, help="[150]")
    count = options.parse_args().students
    with tempfile.TemporaryDirectory() as name, serving(Path(name)) as server:
        passed = [asyncio.run(play(server, count, within_s)) for within_s in (3, 0)]
    sys.exit(None if all(passed) else "Too slow.")


if __name__ == "__main__":
    main()
