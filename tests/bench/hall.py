"""How many people fit into the memory of one address? Everyone opens a lesson's puzzle, and writes at the same moment.

Learners do that on their own, and students as the solo work of a live class. The server has its default limits.
"""

import argparse
import asyncio
import tempfile
import time
from collections import Counter
from pathlib import Path
from statistics import median

from tests.bench.crowd import Crowd, Line, gathered
from tests.bench.measuring import peak_megabytes, table
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.system import raise_file_limit

LESSON = "sleeping-node"
WRITE = {"type": "write", "client": "A", "key": "x", "value": "plum"}
HEADS = ["who", "count", "retries to get in", "writes", "median, s", "slowest, s", "closed", "added MB"]


async def learners(crowd: Crowd, _server: Server, count: int) -> list[Line]:
    async def open_lesson(_number: int) -> Line:
        line = await crowd.line()
        await line.switch_room("lesson", slug=LESSON, step="puzzle")
        return line

    return await gathered(count, open_lesson)


async def students(crowd: Crowd, server: Server, count: int) -> list[Line]:
    known = new_class(server)
    tokens = [known.join(f"Student {number}") for number in range(count)]
    known.do("go_to_item", chapter=known.add_chapter({"kind": "lesson", "name": LESSON}), place=0)
    known.do("go_to_step", step="puzzle")
    known.do("set_mode", mode="solo")

    async def take_place(number: int) -> Line:
        line = await crowd.line()
        await line.must("enter", token=tokens[number])
        await line.must("class", command={"type": "request_place"})
        await line.until(lambda: bool(line.latest("own_view").get("room")))
        await line.switch_room("join", room=line.latest("own_view")["room"])
        return line

    return await gathered(count, take_place)


async def write(line: Line) -> tuple[str, float]:
    """Return whether a write was accepted, and how many seconds that took."""
    began_s = time.monotonic()
    answer = await line.ask("command", command=WRITE)
    return "accepted" if answer["accepted"] else answer["error"]["code"], time.monotonic() - began_s


async def measure(server: Server, who: str, count: int) -> list[object]:
    before_mb = peak_megabytes(server)
    crowd = Crowd(server.address, answer_within_s=180)
    lines = await (students if who == "students" else learners)(crowd, server, count)
    outcomes, waits_s = zip(*await asyncio.gather(*map(write, lines)), strict=True)
    writes = ", ".join(f"{times} {outcome}" for outcome, times in Counter(outcomes).items())
    closed = sum(line.is_closed for line in lines)
    added_mb = peak_megabytes(server) - before_mb
    return [who, count, crowd.waits, writes, f"{median(waits_s):.1f}", f"{max(waits_s):.1f}", closed, round(added_mb)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--learners", type=int, nargs="*", default=[150, 300])
    parser.add_argument("--students", type=int, nargs="*", default=[490])
    raise_file_limit(4_096)
    rows = []
    for who, counts in vars(parser.parse_args()).items():
        for count in counts:
            with tempfile.TemporaryDirectory() as folder, Server(Path(folder)) as server:
                rows.append(asyncio.run(measure(server, who, count)))
    print(table(HEADS, rows))


if __name__ == "__main__":
    main()
