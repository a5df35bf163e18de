"""Is the stream still on time when many learners take lessons on one server?

``python -m tests.bench.learners`` prints how late changes arrive. Each learner takes their own lesson: a built-in one,
or a copy of one. In each step they use “Show me”, then write and read a little. ``crowd`` explains what "late" means.
"""

import argparse
import asyncio
import shutil
import tempfile
import time
from pathlib import Path

import psutil
from msgspec import Struct

from tests.bench.crowd import Crowd, Line, act
from tests.bench.measuring import Lags, cores, percentiles, serving, spending
from tests.support.server import Server
from webapp.lessons.lesson import SHIPPED, Lesson, Library, built_in

# Spread out the learners' clicks on *Next*.
STAY_S_MAX = 15.0

# Then they write, and read the result.
POLL_S = 2.0
ACTS = 2


class Learnt(Struct):
    """One learner's figures: how late changes were, and how long answers took, both in ms."""

    late_ms: list[float]
    waited_ms: list[float]
    frames: int
    rooms: int
    bytes: int = 0


async def learn(crowd: Crowd, lesson: Lesson, first: int, until_s: float) -> Learnt:
    """Take a lesson from step ``first`` until the time is up."""
    line = await crowd.line()
    experiment = lesson.experiment
    steps = [step for step in experiment.steps if step.script]
    learnt = Learnt([], [], 0, 0)
    while time.monotonic() < until_s:
        step = steps[first % len(steps)]
        first += 1
        began_s = time.monotonic()
        await line.switch_room("lesson", slug=lesson.slug, step=step.id, show=True)
        learnt.waited_ms.append(1000 * (time.monotonic() - began_s))
        room = str(line.room)
        await _stay(min(STAY_S_MAX, step.lasts_ms / 1000 / experiment.speed), until_s)
        learnt.waited_ms += await _write_and_read(crowd, line, experiment.scenario.clients[0], until_s)
        learnt.late_ms += crowd.rooms.pop(room).late_ms()
        learnt.rooms += 1
    learnt.frames, learnt.bytes = line.frames, line.bytes
    line.drop()
    return learnt


async def _write_and_read(crowd: Crowd, line: Line, client: str, until_s: float) -> list[float]:
    acting = asyncio.create_task(act(crowd, line, client, POLL_S))
    await _stay(ACTS * POLL_S - POLL_S / 2, until_s)
    acting.cancel()
    waited_ms = await acting
    await _stay(POLL_S / 2, until_s)
    return waited_ms


async def _stay(seconds: float, until_s: float) -> None:
    await asyncio.sleep(max(0.0, min(seconds, until_s - time.monotonic())))


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--learners", type=int, default=100, help="how many [100]")
    options.add_argument("--seconds", type=float, default=60, help="for how long [60]")
    args = options.parse_args()
    with tempfile.TemporaryDirectory() as name:
        own, data = Path(name) / "lessons", Path(name) / "data"
        copy_lessons(own, args.learners)
        lessons = list(Library(SHIPPED, own))[: args.learners]
        with serving(data, QUORUMSCOPE_LESSONS=str(own)) as server:
            asyncio.run(measure(server, lessons, args.seconds))


def copy_lessons(folder: Path, count: int) -> None:
    """Copy lessons into the site's folder until there are ``count``, including the built-in ones."""
    folder.mkdir()
    shipped = list(built_in())
    for number in range(len(shipped), count):
        lesson = shipped[number % len(shipped)]
        for suffix in ("html", "yaml"):
            source = SHIPPED / f"{lesson.number:02}-{lesson.slug}.{suffix}"
            shutil.copy(source, folder / f"{17 + number % 80}-copy-{number}-{lesson.slug}.{suffix}")


async def measure(server: Server, lessons: list[Lesson], seconds: float) -> None:
    """Measure one learner per lesson."""
    crowd, lags = Crowd(server.address), Lags()
    watching = asyncio.create_task(lags.watch())
    until_s = time.monotonic() + seconds

    async def come(number: int) -> Learnt:
        await asyncio.sleep(5 * number / len(lessons))
        return await learn(crowd, lessons[number], number, until_s)

    before_mb = psutil.Process(server.pid).memory_info().rss / 1e6
    async with spending(server.pid) as spent:
        learners = await asyncio.gather(*(come(number) for number in range(len(lessons))))
    watching.cancel()
    late_ms = [ms for learner in learners for ms in learner.late_ms]
    waited_ms = [ms for learner in learners for ms in learner.waited_ms]
    rooms = sum(learner.rooms for learner in learners)
    frames = sum(learner.frames for learner in learners)
    print(f"{len(learners)} learners, each in a lesson of their own; {rooms} rooms, {seconds:.0f} s; {cores()}")
    print(f"{frames} frames; changes are late by {percentiles(late_ms)}; answers take {percentiles(waited_ms)}")
    print(f"server: {spent.server:.0f} % of one core; the crowd: {spent.crowd:.0f} %, late by {percentiles(lags.ms)}")
    count, kilobytes = len(learners), sum(learner.bytes for learner in learners) / 1000
    print(
        f"each learner: {spent.server / count:.2f} % of one core, {(spent.server_mb - before_mb) / count:.1f} MB of"
        f" memory, {kilobytes / count * 60 / spent.seconds:.0f} kB a minute"
    )


if __name__ == "__main__":
    main()
