"""Does a class notice that someone searches for a counterexample?

``python -m tests.bench.search_in_class`` alternates phases with and without a search, which shares the server's core.
It fails if the p95 of the frame delay rises by more than 20%. ``crowd`` explains what "late" means.
"""

import argparse
import asyncio
import json
import sys
import tempfile
from pathlib import Path

from tests.bench.classroom import EVERY_S, assemble
from tests.bench.crowd import act
from tests.bench.measuring import cores, percentile, serving
from tests.http_client import fetch
from tests.server import Server
from webapp.jobs.searching import SEARCH_S_MAX

RATIO_MAX = 1.2
# These settings are safe, so the search runs until its limit.
SEARCH = json.dumps({"space": {"nodes": 7, "settings": {"read_repair": "blocking"}}}).encode()


async def compare(server: Server, students: int, rounds: int) -> float:
    """Print the delays, and return the p95 with a search, divided by the p95 without one."""
    group = await assemble(server, "class", students, mode="hands_on", groups=2)
    acting = [
        asyncio.create_task(act(group.crowd, line, line.told("seat")["client"], EVERY_S, EVERY_S * place / students))
        for place, line in enumerate(group.students)
    ]
    await asyncio.sleep(EVERY_S)
    rooms = group.crowd.rooms.values()
    late_ms: dict[str, list[float]] = {"without": [], "with": []}
    runs = 0
    for phase in [*late_ms] * rounds:
        for room in rooms:
            room.begin_anew()
        if phase == "with":
            runs += (await asyncio.to_thread(fetch, server, "/search", SEARCH)).lines[-1]["runs"]
        else:
            await asyncio.sleep(SEARCH_S_MAX)
        late_ms[phase] += [ms for room in rooms for ms in room.late_ms()]
    for task in acting:
        task.cancel()
    await asyncio.gather(*acting)
    for line in (group.teacher, *group.students):
        line.drop()
    print(f"{students} students, {2 * rounds} phases of {SEARCH_S_MAX:.0f} s, {runs:,} runs searched; {cores()}")
    for phase, delays in late_ms.items():
        print(f"{phase} a search: p95 {percentile(delays, 95):.1f} ms late, of {len(delays):,} frames")
    return percentile(late_ms["with"], 95) / percentile(late_ms["without"], 95)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=60, help="the size of the class [60]")
    options.add_argument("--rounds", type=int, default=4, help="how many phases of each kind [4]")
    asked = options.parse_args()
    with tempfile.TemporaryDirectory() as name, serving(Path(name)) as server:
        ratio = asyncio.run(compare(server, asked.students, asked.rounds))
    print(f"change: {ratio - 1:+.1%}; the limit is {RATIO_MAX - 1:+.0%}")
    sys.exit(0 if ratio <= RATIO_MAX else 1)


if __name__ == "__main__":
    main()
