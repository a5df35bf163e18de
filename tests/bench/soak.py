"""Do memory, files, and greenlets stay stable while a class runs for a long time? (``make bench NAME=soak``)

``python -m tests.bench.soak --minutes 20`` runs a class with up to sixty members who join, act, leave, and return. The
teacher changes modes and clusters and asks questions. Others work solo for a while, and small classes are created and
deleted. Every minute, everyone pauses until the server has finished its work, and a line shows what it uses.

At the end, a straight line is fitted to the samples after the warm-up. Each slope is flat, growing, or unclear; if it's
unclear, try a longer run. The exit code is 0 only if all slopes are flat and every request got an answer.
"""

import argparse
import asyncio
import random
import sys
import tempfile
import time
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from urllib.request import urlopen

import numpy as np
import psutil
from msgspec import Struct
from prometheus_client.parser import text_string_to_metric_families

from tests.bench.crowd import Crowd, Line, NotAccepted
from tests.bench.measuring import cores, percentile, serving, table
from tests.support.classroom import Class, call, new_class
from tests.support.server import Server

MEMBERS = 60
ALONE = 10
# A closed connection keeps a greenlet until its next ping would have been due, after 10 s.
REST_S = 12.0
# Memory rises in steps until a class has done everything a few times, which takes 10 minutes.
WARM_UP = 0.5

STAY_S = (30.0, 180.0)
AWAY_S = (1.0, 30.0)
ALONE_STAY_S = (5.0, 30.0)
ACT_EVERY_S = (1.0, 4.0)
MODE_EVERY_S = 20.0
SMALL_CLASS_EVERY_S = 15.0

MODES: tuple[dict[str, object], ...] = (
    {"mode": "watch"},
    {"mode": "together"},
    {"mode": "solo"},
    {"mode": "together", "groups": 6, "control": "nodes"},
    {"mode": "solo", "fresh": False},
)

# Growth per hour that would still let a site run for weeks.
BOUNDS = {"memory, MB": 20.0, "files": 12.0, "greenlets": 12.0, "threads": 3.0}


class Sample(Struct):
    """What the server uses at a moment. The totals include each connection's file and greenlets."""

    minutes: float
    memory_mb: float
    files: int
    threads: int
    gauges: dict[str, float]
    database_mb: float
    late_ms: float

    @property
    def greenlets(self) -> float:
        """The greenlets that don't belong to a connection."""
        return self.gauges["greenlets"] - self.gauges["connections"] * GREENLETS_EACH

    @property
    def watched(self) -> dict[str, float]:
        return {
            "memory, MB": self.memory_mb,
            "files": self.files - self.gauges["connections"],
            "greenlets": self.greenlets,
            "threads": self.threads,
        }

    def row(self) -> list[str]:
        named = [f"{self.gauges[name]:.0f}" for name in GAUGES]
        numbers = [f"{self.memory_mb:.1f}", str(self.files), str(self.threads), *named]
        return [f"{self.minutes:.1f}", *numbers, f"{self.database_mb:.1f}", f"{self.late_ms:.0f}"]


GAUGES = ("greenlets", "connections", "rooms_loaded", "classes_loaded")
HEADS = [
    "minute",
    "memory, MB",
    "files",
    "threads",
    *(name.replace("_", " ") for name in GAUGES),
    "database, MB",
    "late",
]

# One reads, one writes, and one waits for the next ping.
GREENLETS_EACH = 3


class Soak:
    def __init__(self, server: Server, seed: int, members: int, alone: int) -> None:
        self.server = server
        self.crowd = Crowd(server.address)
        self.rng = random.Random(seed)
        self.members, self.alone = members, alone
        self.done: Counter[str] = Counter()
        self.refused: Counter[str] = Counter()
        self.failed: Counter[str] = Counter()
        self.one: Class = new_class(server)
        # Set while people may join, leave, or send requests.
        self.lively = asyncio.Event()
        self._process = psutil.Process(server.pid)

    async def run(self, minutes: float, every_s: float) -> list[Sample]:
        began_s, samples = time.monotonic(), []
        self.lively.set()
        print(table(HEADS, []))
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(self._again_and_again(self._teach))]
            for number in range(self.members):
                token = await asyncio.to_thread(self.one.join, f"Student {number}")
                tasks.append(group.create_task(self._again_and_again(partial(self._attend, token))))
            tasks += [group.create_task(self._again_and_again(self._play_alone)) for _ in range(self.alone)]
            tasks.append(group.create_task(self._again_and_again(self._small_class)))
            while (now_s := time.monotonic()) < began_s + 60 * minutes:
                await asyncio.sleep(min(every_s, began_s + 60 * minutes - now_s))
                late_ms = self._late_ms()
                self.lively.clear()
                await asyncio.sleep(REST_S)
                samples.append(await self._sample((time.monotonic() - began_s) / 60, late_ms))
                self.lively.set()
                print(table(HEADS, [samples[-1].row()]).splitlines()[-1], flush=True)
            for task in tasks:
                task.cancel()
        return samples

    async def _again_and_again(self, visit: Callable[[], Awaitable[None]]) -> None:
        while True:
            await asyncio.sleep(self.rng.uniform(*AWAY_S))
            try:
                await visit()
            except NotAccepted as refused:
                self.refused[str(refused)] += 1
            except ConnectionError:
                self.failed["connections that the server ended"] += 1
            except TimeoutError:
                self.failed["no answer in time"] += 1

    @asynccontextmanager
    async def _visit(self) -> AsyncIterator[Line]:
        """Open a connection. At the end, half of them close the page, and the others lose their network."""
        await self.lively.wait()
        line = await self.crowd.line()
        try:
            yield line
        finally:
            await self.lively.wait()
            if not line.is_closed:
                line.transport.disconnect(graceful=self.rng.random() < 0.5)
            self.done["visits"] += 1

    async def _ask(self, line: Line, event: str, **fields: object) -> bool:
        """Return whether the server accepts a request. It may refuse because the class has changed."""
        await self.lively.wait()
        answer = await line.ask(event, **fields)
        if not answer["accepted"]:
            self.refused[answer["error"]["code"]] += 1
            await asyncio.sleep(answer["error"].get("retry_s") or 0)
        else:
            self.done[event] += 1
        return bool(answer["accepted"])

    async def _teach(self) -> None:
        async with self._visit() as line:
            await line.come(self.one.token)
            for turn in range(len(MODES) * 3):
                await self._ask(line, "class", command={"type": "set_mode", **MODES[turn % len(MODES)]})
                if turn % len(MODES) == 0:
                    # Show another cluster to the class.
                    await self._ask(line, "open", scenario="five-masters")
                await self._ask(line, "class", command={"type": "hide_question"})
                choices = ["the old value", "the new value"]
                await self._ask(
                    line,
                    "class",
                    command={"type": "ask_question", "question": "Which one?", "choices": choices, "predicts": False},
                )
                ends_s = time.monotonic() + MODE_EVERY_S
                while time.monotonic() < ends_s:
                    await self._operate(line, "A")
                    await self._ask(line, "class", command={"type": "share_view", "key": "x"})
                    await asyncio.sleep(self.rng.uniform(*ACT_EVERY_S))

    async def _attend(self, token: str) -> None:
        async with self._visit() as line:
            await line.come(token)
            ends_s = time.monotonic() + self.rng.uniform(*STAY_S)
            while time.monotonic() < ends_s:
                await asyncio.sleep(self.rng.uniform(*ACT_EVERY_S))
                own = line.latest("own_view")
                if own["room"] is None:
                    await self._ask(line, "class", command={"type": "request_place"})
                elif own["room"] != line.room:
                    await self._ask(line, "join", room=own["room"])
                elif own["mode"] != "watch":
                    await self._operate(line, own["client"] or "A")
                if (poll := line.latest("class")["poll"]) is not None and own["answer"] is None:
                    answer = {"type": "answer_question", "poll": poll["id"], "choice": self.rng.randrange(2)}
                    await self._ask(line, "class", command=answer)

    async def _play_alone(self) -> None:
        async with self._visit() as line:
            await line.switch_room("open")
            ends_s = time.monotonic() + self.rng.uniform(*ALONE_STAY_S)
            while time.monotonic() < ends_s:
                await self._operate(line, "A")
                await asyncio.sleep(self.rng.uniform(*ACT_EVERY_S))
            await self._ask(line, "fork", at_us=0)
            await self._ask(line, "branches")

    async def _small_class(self) -> None:
        """Create, visit, and delete a class."""
        one = await asyncio.to_thread(new_class, self.server)
        try:
            async with self._visit() as line:
                await line.come(await asyncio.to_thread(one.join, "Alone"))
                await asyncio.sleep(self.rng.uniform(0, SMALL_CLASS_EVERY_S))
        finally:
            answer = await asyncio.to_thread(call, self.server, "DELETE", f"classes/{one.id}", None, one.token)
            self.done["classes deleted"] += answer.status < 300

    async def _operate(self, line: Line, client: str) -> None:
        kind = {"type": "read"} if self.rng.random() < 0.5 else {"type": "write", "value": f"v{self.rng.randrange(99)}"}
        await self._ask(line, "command", command={**kind, "client": client, "key": self.rng.choice("xyz")})

    def _late_ms(self) -> float:
        """Return the 99th percentile since the last call."""
        rooms = self.crowd.rooms
        late_ms = [ms for watched in rooms.values() for ms in watched.late_ms()]
        for watched in rooms.values():
            watched.restart()
        for left in [room for room, watched in rooms.items() if not watched.viewers]:
            del rooms[left]
        return percentile(late_ms, 99)

    async def _sample(self, minutes: float, late_ms: float) -> Sample:
        gauges = await asyncio.to_thread(self._gauges)
        return Sample(
            minutes,
            self._process.memory_info().rss / 1e6,
            self._process.num_fds(),
            self._process.num_threads(),
            gauges,
            sum(file.stat().st_size for file in self.server.data_dir.rglob("*") if file.is_file()) / 1e6,
            late_ms,
        )

    def _gauges(self) -> dict[str, float]:
        with urlopen(f"{self.server.address}metrics?greenlets=1", timeout=30) as answer:
            text = answer.read().decode()
        families = {family.name: family for family in text_string_to_metric_families(text)}
        return {name: families[f"quorumscope_{name}"].samples[0].value for name in GAUGES}


def slope(minutes: list[float], values: list[float]) -> tuple[float, float]:
    """Return the growth per hour by least squares, and twice its standard error."""
    (a_minute, _), spread = np.polyfit(minutes, values, 1, cov=True)
    return 60 * float(a_minute), 120 * float(np.sqrt(spread[0, 0]))


def verdict(grows: float, give_or_take: float, bound: float) -> str:
    """Return "flat" if growth is surely within the bound, "grows" if it's significant and above the bound."""
    if grows + give_or_take <= bound:
        return "flat"
    return "grows" if grows > max(bound, give_or_take) else "inconclusive"


def judge(samples: list[Sample], warm_up_minutes: float) -> dict[str, str]:
    """Print a line for each metric, and return the verdicts."""
    measured = [sample for sample in samples if sample.minutes > warm_up_minutes]
    minutes = [sample.minutes for sample in measured]
    verdicts: dict[str, str] = {}
    for name, bound in BOUNDS.items():
        grows, give_or_take = slope(minutes, [sample.watched[name] for sample in measured])
        verdicts[name] = verdict(grows, give_or_take, bound)
        print(f"{name}: {grows:+.1f} ± {give_or_take:.1f} an hour (bound {bound:.0f}): {verdicts[name]}")
    return verdicts


async def soak(args: argparse.Namespace, data: Path) -> int:
    with serving(data, QUORUMSCOPE_METRICS="on") as server:
        this = Soak(server, args.seed, args.members, args.alone)
        samples = await this.run(args.minutes, args.every)
    print(f"{args.members} members, {args.alone} alone, {args.minutes:g} minutes, seed {args.seed}; {cores()}")
    print(f"done: {dict(this.done)}; refused: {dict(this.refused)}; failed: {dict(this.failed)}")
    if faults := [line for line in server.errors.splitlines() if " info " not in line]:
        print("the server said:", *faults, sep="\n")
    verdicts = judge(samples, WARM_UP * args.minutes)
    return 0 if set(verdicts.values()) == {"flat"} and not this.failed else 1


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--minutes", type=float, default=20, help="for how long [20]; half of it is warm-up")
    options.add_argument("--every", type=float, default=60, help="seconds between two measurements [60]")
    options.add_argument("--members", type=int, default=MEMBERS, help="of the class [60]")
    options.add_argument("--alone", type=int, default=ALONE, help="others, who play alone [10]")
    options.add_argument("--seed", type=int, default=1, help="of who does what when [1]")
    with tempfile.TemporaryDirectory() as folder:
        sys.exit(asyncio.run(soak(options.parse_args(), Path(folder))))


if __name__ == "__main__":
    main()
