"""Can clusters be left running? The server has its default limits, and everyone comes from one address.

- sandboxes: Many viewers keep changing their own running clusters, first on a faster clock, then at the real pace.
- lecture: A class watches a fast-forward, and then everyone reconnects.
- reload: A browser reloads a cluster that has run for long, also after a restart of the server.

It fails if a room stalls or stops, a request is refused, a connection closes, or a figure misses its goal.
"""

import argparse
import asyncio
import random
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from itertools import cycle
from pathlib import Path
from typing import Any

import psutil
from playwright.sync_api import Page, sync_playwright

from engine.model.traffic import BEAT_US, FAST_BEATS
from engine.model.units import SECOND
from engine.scenarios.quorums import FIVE_NODES
from tests.bench.crowd import Crowd, Line, gathered
from tests.bench.measuring import cores, cpu_s, serving, spending
from tests.support.classroom import new_class
from tests.support.server import Server
from tools import chromium
from webapp.runs.run import BEAT_S
from webapp.system import raise_file_limit

REAL_SPEED = BEAT_US / SECOND / BEAT_S
# The faster clock asks for this many beats per second from all rooms together.
BEATS_PER_S = 500
# A viewer does something after this many beats: on the faster clock, and at the real pace.
FAST_ACTION_BEATS = 24
REAL_ACTION_BEATS = 6

CORE_PERCENT_MAX = 25
RELOAD_S_MAX = 2.0
# A page says that it's waiting if a frame is this late.
SILENCE_S_MAX = BEAT_S + 3.0

PARTS = ("sandboxes", "lecture", "reload")


def entities(frame: dict[str, Any], kind: str) -> dict[str, Any]:
    return {change["id"]: change["fields"] for change in frame["changes"] if change["kind"] == kind}


async def state_of(line: Line) -> dict[str, Any]:
    """Return a keyframe of a viewer's room."""
    return (await line.must("peek", room=line.room))["frame"]


def requests_in(frame: dict[str, Any]) -> int:
    return max((int(operation.removeprefix("op")) for operation in entities(frame, "operation")), default=0)


def actions(rng: random.Random) -> Iterator[dict[str, Any]]:
    """Yield what a viewer does, without end."""
    for nodes in cycle((1, 2, 3)):
        crashed = rng.sample(["n1", "n2", "n3", "n4", "n5"], nodes)
        yield from ({"type": "crash", "node": node} for node in crashed)
        yield from ({"type": "restart", "node": node} for node in crashed)
        yield {"type": "configure", "w": nodes, "r": nodes}
        yield {"type": "read", "client": "B", "key": "x"}


class Sandbox:
    """A viewer with their own running cluster."""

    def __init__(self, line: Line, number: int) -> None:
        self.line = line
        self.rng = random.Random(number)
        self._actions = actions(self.rng)
        self.answers: Counter[str] = Counter()
        self.by_hand = 0

    async def do(self, **command: Any) -> None:
        answer = await self.line.ask("command", command=command)
        self.answers["accepted" if answer["accepted"] else answer["error"]["code"]] += 1

    async def act(self) -> None:
        command = next(self._actions)
        self.by_hand += command["type"] == "read"
        await self.do(**command)

    async def beats(self) -> int:
        return (requests_in(await state_of(self.line)) - self.by_hand) // 2

    async def hurry(self, beats: int, speed: float) -> None:
        """Get through the beats on a faster clock, with a fast-forward at the start. Then return to the real pace."""
        await self.do(type="traffic", pace="steady")
        await self.do(type="set_speed", speed=speed)
        if beats > 2 * FAST_BEATS:
            await self.do(type="traffic", pace="fast")
        acted_us = 0
        while not self.line.is_closed:
            await asyncio.sleep(self.rng.uniform(0.2, 0.6))
            if self.line.now_us >= acted_us + FAST_ACTION_BEATS * BEAT_US:
                acted_us = self.line.now_us
                await self.act()
            # Slow requests stretch a beat, so the time alone doesn't tell.
            if self.line.now_us >= beats * BEAT_US and await self.beats() >= beats:
                break
            if self.line.awaited - {"time"}:
                return
        await self.do(type="set_speed", speed=REAL_SPEED)

    async def watch(self, seconds: float) -> float:
        """Watch and act at the real pace. Return how many beats that was."""
        every_s = REAL_ACTION_BEATS * BEAT_S
        # A server that can't keep up with the faster clock lets its rooms take turns.
        self.line.silence_s = 0
        began_us, end_s = self.line.now_us, time.monotonic() + seconds
        due_s = time.monotonic() + self.rng.uniform(0, every_s)
        while due_s < end_s:
            await asyncio.sleep(due_s - time.monotonic())
            await self.act()
            due_s += every_s
        await asyncio.sleep(end_s - time.monotonic())
        return (self.line.now_us - began_us) / BEAT_US


async def open_sandbox(crowd: Crowd, number: int) -> Sandbox:
    line = await crowd.line()
    await line.switch_room("open", scenario=FIVE_NODES.name)
    return Sandbox(line, number)


async def run_sandboxes(server: Server, args: argparse.Namespace) -> list[str]:
    crowd = Crowd(server.address, needs_pings=True)
    sandboxes = await gathered(args.rooms, lambda number: open_sandbox(crowd, number))
    lines = [sandbox.line for sandbox in sandboxes]
    speed = min(0.1, BEATS_PER_S / args.rooms * BEAT_US / SECOND)
    async with spending(server.pid) as hurried:
        await asyncio.gather(*(sandbox.hurry(args.beats, speed) for sandbox in sandboxes))
    if stopped := sum(line.awaited != {"time"} for line in lines):
        return [f"{stopped} of {args.rooms} rooms have stopped or stalled"]
    beats = [await sandbox.beats() for sandbox in sandboxes]
    print(f"{args.rooms} sandboxes, {sum(beats)} beats, at least {min(beats)} each, in {hurried.seconds:.0f} s")
    print(f"  {hurried.server_ms / sum(beats):.2f} ms of CPU per beat, and {hurried.server_mb:.0f} MB in the end")

    frames_before, bytes_before = sum(line.frames for line in lines), sum(line.bytes for line in lines)
    async with spending(server.pid) as spent:
        watched = await asyncio.gather(*(sandbox.watch(args.seconds) for sandbox in sandboxes))
    frames = sum(line.frames for line in lines) - frames_before
    kilobytes = (sum(line.bytes for line in lines) - bytes_before) / 1000
    print(f"At the real pace: {sum(watched):.0f} beats and {frames} frames in {spent.seconds:.0f} s")
    print(f"  {spent.server:.1f}% of a core, and {kilobytes / spent.seconds / args.rooms:.1f} kB/s per viewer")
    answers = sum((sandbox.answers for sandbox in sandboxes), Counter())
    silence_s = max(line.silence_s for line in lines)
    print(f"  Commands: {dict(answers)}. The longest time without a frame: {silence_s:.1f} s")

    still_running = [bool(entities(await state_of(line), "traffic")) for line in lines]
    problems = {
        "a room has stopped": not all(still_running) or min(beats) < args.beats,
        "a room has stalled": any(line.awaited - {"time"} for line in lines) or silence_s > SILENCE_S_MAX,
        "a room fell behind the real pace": min(watched) < args.seconds / BEAT_S - 1,
        "a request was refused": set(answers) != {"accepted"} or crowd.waits > 0,
        "the rooms need too much CPU": spent.server > CORE_PERCENT_MAX,
    }
    return [problem for problem, is_found in problems.items() if is_found]


async def run_lecture(server: Server, args: argparse.Namespace) -> list[str]:
    crowd = Crowd(server.address, needs_pings=True, answer_within_s=120)
    taught = new_class(server)
    taught.go_live()
    teacher = await crowd.member(taught.token)
    tokens = await gathered(args.students, lambda number: asyncio.to_thread(taught.join, f"Student {number}"))
    students: list[Line] = await gathered(args.students, lambda number: crowd.member(tokens[number]))
    await teacher.does("traffic", pace="steady")
    frames_before, bytes_before = [line.frames for line in students], sum(line.bytes for line in students)

    async with spending(server.pid) as spent:
        await teacher.does("traffic", pace="fast")
        while teacher.pace.speed <= REAL_SPEED or not teacher.now_us:
            await asyncio.sleep(0.05)
        while teacher.pace.speed > REAL_SPEED and not teacher.is_closed:
            await asyncio.sleep(0.05)
    kilobytes = (sum(line.bytes for line in students) - bytes_before) / 1000 / args.students
    await asyncio.sleep(BEAT_S)
    frames = min(line.frames - before for line, before in zip(students, frames_before, strict=True))
    closed = sum(line.is_closed for line in (teacher, *students))
    left_behind = sum(line.wholes > 1 or line.now_us < FAST_BEATS * BEAT_US for line in students)
    requests = requests_in(await state_of(teacher))
    print(f"{args.students} students watched {requests} requests in {spent.seconds:.1f} s, and a beat afterward")
    print(f"  {spent.server:.0f}% of a core, {kilobytes / spent.seconds:.0f} kB/s and at least {frames} frames each")
    print(f"  {closed} connections closed, and {left_behind} students fell behind")

    for line in students:
        line.drop()
    async with spending(server.pid) as spent:
        students = await gathered(args.students, lambda number: crowd.member(tokens[number]))
    replays = sum(line.history != "none" for line in students)
    print(f"  All reconnected in {spent.seconds:.1f} s, with {spent.server_ms / args.students:.1f} ms of CPU each")
    print(f"  {replays} of their pages would request the history")
    problems = {"a connection closed": closed, "a student fell behind": left_behind, "pages need replays": replays}
    return [problem for problem, count in problems.items() if count]


async def long_run(server: Server, beats: int) -> tuple[str, int]:
    """Return a room that has run for this many beats, and the number of its requests."""
    sandbox = await open_sandbox(Crowd(server.address), 0)
    await sandbox.hurry(beats, speed=1)
    requests = requests_in(await state_of(sandbox.line))
    sandbox.line.drop()
    return str(sandbox.line.room), requests


COUNTS = """(at_us) => JSON.stringify(quorumscope.run.timeline.all("phase", at_us).slice(-2))"""


def timed_reload(page: Page, server: Server, name: str, *, restarts: bool) -> list[str]:
    """Reload a running cluster, and compare its counts with those at the same moment before."""
    at_us = page.evaluate("quorumscope.connection.suspend(), quorumscope.run.now_us")
    counts = page.evaluate(COUNTS, at_us)
    if restarts:
        server.stop()
        server.start()
    cpu_before_s, began_s = cpu_s(psutil.Process(server.pid)), time.monotonic()
    page.reload(wait_until="commit")
    page.wait_for_selector(".strip svg", state="attached")
    took_s = time.monotonic() - began_s
    server_s = cpu_s(psutil.Process(server.pid)) - cpu_before_s
    page.wait_for_function("!quorumscope.run.waiting")
    loaded_s = time.monotonic() - began_s
    changes = page.evaluate("quorumscope.run.timeline.size")
    print(f"  {name}: shown after {took_s:.2f} s, with {server_s:.2f} s of the server's CPU")
    print(f"    The recent past was there after {loaded_s:.2f} s, and had {changes} changes")
    problems = {"has other counts": page.evaluate(COUNTS, at_us) != counts, "is too slow": took_s > RELOAD_S_MAX}
    return [f"{name} {problem}" for problem, is_found in problems.items() if is_found]


def run_reload(server: Server, args: argparse.Namespace) -> list[str]:
    room, requests = asyncio.run(long_run(server, args.beats))
    print(f"A sandbox after {requests} requests")
    with sync_playwright() as playwright:
        browser, _ = chromium.launch(playwright.chromium)
        page = browser.new_page(viewport={"width": 1366, "height": 650}, bypass_csp=True)
        page.goto(f"{server.address}r/{room}")
        page.wait_for_function("window.quorumscope?.joined && quorumscope.run.room && !quorumscope.run.waiting")
        problems = timed_reload(page, server, "A reload", restarts=False)
        return problems + timed_reload(page, server, "A reload after a restart", restarts=True)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--only", choices=PARTS, help="one part")
    options.add_argument("--rooms", type=int, default=100, help="the number of sandboxes [100]")
    options.add_argument("--beats", type=int, default=1080, help="how long each one runs [1080]")
    options.add_argument("--seconds", type=float, default=60, help="how long to measure the real pace [60]")
    options.add_argument("--students", type=int, default=500, help="the size of the class [500]")
    options.add_argument("--memory", help="QUORUMSCOPE_MEMORY, in place of the default")
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    if options.parse_args().short:
        options.set_defaults(rooms=3, beats=30, seconds=5, students=5)
    args = options.parse_args()
    raise_file_limit(10_000)
    print(f"The {cores()}.")
    settings = {"QUORUMSCOPE_MEMORY": args.memory} if args.memory else {}
    problems: list[str] = []
    for part in [args.only] if args.only else PARTS:
        with tempfile.TemporaryDirectory() as folder, serving(Path(folder), **settings) as server:
            if part == "reload":
                problems += run_reload(server, args)
            else:
                problems += asyncio.run((run_sandboxes if part == "sandboxes" else run_lecture)(server, args))
        assert "Traceback" not in server.errors, server.errors
    if problems:
        print(*problems, sep="\n")
    if problems and not args.short:
        raise SystemExit(1)


if __name__ == "__main__":
    main()
