"""A whole class works on one goal. How soon does the server answer their moves?

Everyone comes from one address, and the server has its default limits. The projector counts, and the teacher's gallery
looks at the copies. All students get the goal at the same moment, and move every two seconds or so. Each makes a
mistake, takes it back, solves the goal in their own way, and hands it in. Then the class gets one student's way.

The benchmark fails if any of that work is missing. Without ``--short``, it also fails if the moves are too slow.
"""

import argparse
import asyncio
import random
import sys
import tempfile
import time
from collections import defaultdict
from itertools import cycle
from pathlib import Path
from typing import Any

from tests.bench.crowd import Crowd, Line, gathered
from tests.bench.measuring import cores, percentile, percentiles, serving, spending, table
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.system import raise_file_limit

# In lesson 1.5: get an OK with as few copies as possible.
GOAL = {"chapter": "replication", "place": 4, "step": "write"}
NODES = ("n1", "n2", "n3", "n4", "n5")
WRITE = {"type": "write", "client": "A", "key": "x", "value": "pear"}
MOVES_PER_STUDENT = 5

P99_MS_MAX = 300
LOOK_EVERY_S = 0.05
# As in static/js/classroom/gallery.js.
PEEK_EVERY_S = 0.125
# This only ends a benchmark that hangs.
ROUND_WITHIN_S = 180


class Lecture:
    """A live class. ``waits_ms`` has the time of each answer, by the kind of request. It includes any retries."""

    def __init__(self, server: Server, think_s: float) -> None:
        self.think_s = think_s
        self.server = server
        self.crowd = Crowd(server.address, answer_within_s=ROUND_WITHIN_S, needs_pings=True)
        self.waits_ms: defaultdict[str, list[float]] = defaultdict(list)
        self.solved = 0
        self.cpu_ms = 0.0

    async def run(self, size: int, rounds: int) -> None:
        taught = new_class(self.server)
        tokens = [taught.join(f"Student {number}") for number in range(size)]
        self.teacher = await self.crowd.member(taught.token)
        self.projector = await self.crowd.member(taught.projector)
        self.students: list[Line] = await gathered(size, lambda number: self.crowd.member(tokens[number]))
        for _ in range(rounds):
            async with asyncio.timeout(ROUND_WITHIN_S):
                await self._try_goal()
        for line in (self.teacher, self.projector, *self.students):
            line.drop()

    async def _try_goal(self) -> None:
        await self._change_stage({"type": "go_to_item", **GOAL})
        async with spending(self.server.pid) as spent, asyncio.TaskGroup() as tasks:
            await self.teacher.must("class", command={"type": "set_mode", "mode": "solo"})
            gallery = tasks.create_task(self._look_at_copies())
            await asyncio.gather(*(self._work(line, random.Random(seed)) for seed, line in enumerate(self.students)))
            await self.projector.until(lambda: self._count() == len(self.students))
            gallery.cancel()
        self.cpu_ms += spent.server_ms
        self.solved += self._count()
        await self._change_stage({"type": "show_run"})
        assert self.projector.latest("class")["solution"]["moves"][-1] == WRITE

    def _count(self) -> int:
        return sum(count for _, count in self.projector.latest("class")["scores"])

    async def _change_stage(self, command: dict[str, Any]) -> None:
        """Send a teacher's command, and let everyone follow to the new class cluster."""
        before = self.teacher.room

        async def follow(line: Line) -> None:
            await line.until(lambda: line.latest("class")["stage"] != before)
            await line.switch_room("join", room=line.latest("class")["stage"])

        await self._timed("teacher", self.teacher, "class", command=command)
        await asyncio.gather(*map(follow, (self.teacher, self.projector, *self.students)))

    async def _look_at_copies(self) -> None:
        for place in cycle(range(len(self.students))):
            await asyncio.sleep(PEEK_EVERY_S)
            # An undo may have deleted the room, so a refusal is fine.
            await self.teacher.ask("peek", room=self.students[place].room)

    async def _work(self, student: Line, rng: random.Random) -> None:
        async def move(event: str, **fields: Any) -> dict[str, Any]:
            await asyncio.sleep(self.think_s * rng.uniform(0.5, 1.5))
            return await self._timed("move or undo", student, event, **fields)

        await student.until(lambda: student.latest("own_view")["room"] is None)
        await self._timed("get a copy", student, "class", command={"type": "request_place"})
        await student.until(lambda: student.latest("own_view")["room"] is not None)
        await student.switch_room("join", room=student.latest("own_view")["room"])

        wrong_node, *nodes = rng.sample(NODES, 3)
        mistake = await move("command", command={"type": "crash", "node": wrong_node})
        await move("rewind", at_us=mistake["at_us"], seq=mistake["seq"] - 1, running=True)
        for node in nodes:
            await move("command", command={"type": "crash", "node": node})
        messages = student.keeps = []
        await move("command", command=WRITE)
        # The next news about the goal is that it's met.
        while not any(b'"fewest"' in message for _, message in messages):
            await asyncio.sleep(LOOK_EVERY_S)
        await self._timed("hand in", student, "class", command={"type": "hand_in_goal", "step": GOAL["step"]})

    async def _timed(self, kind: str, line: Line, event: str, **fields: Any) -> dict[str, Any]:
        began_s = time.monotonic()
        answer = await line.must(event, **fields)
        self.waits_ms[kind].append(1000 * (time.monotonic() - began_s))
        return answer


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=150, help="how many work on the goal [150]")
    options.add_argument("--think", type=float, default=2, help="the average seconds before each move [2]")
    options.add_argument("--short", action="store_true", help="one round instead of five, and no limit on the time")
    args = options.parse_args()
    rounds = 1 if args.short else 5

    raise_file_limit(4_096)
    with tempfile.TemporaryDirectory() as folder, serving(Path(folder)) as server:
        lecture = Lecture(server, args.think)
        asyncio.run(lecture.run(args.students, rounds))

    rows = [[kind, len(waits), percentiles(waits)] for kind, waits in lecture.waits_ms.items()]
    print(table(["request", "accepted", "answered within"], rows))
    moves_ms = lecture.waits_ms["move or undo"]
    expected = args.students * rounds
    print(f"The projector counted {lecture.solved} of {expected} solutions. Repeated requests: {lecture.crowd.waits}")
    print(f"Server CPU per move, with copies, frames, and hand-ins: {lecture.cpu_ms / len(moves_ms):.1f} ms; {cores()}")
    if (lecture.solved, len(moves_ms)) != (expected, MOVES_PER_STUDENT * expected):
        sys.exit("Moves or solutions are missing.")
    if not args.short and percentile(moves_ms, 99) > P99_MS_MAX:
        sys.exit(f"More than 1% of the moves took over {P99_MS_MAX} ms.")


if __name__ == "__main__":
    main()
