"""How long does the first verdict of a drag take for a class behind one address? (``python -m tests.bench.drags``)"""

import argparse
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.http_client import fetch
from tests.server import Server

# What the history page sends when someone grabs the last read of its first example.
DRAG = "".join(
    f"#\nA:  |--Wx1--|  |-------Wx2-------|\nB:       |----Rx2----|\nC: {' ' * start}|--Rx1--|\n" for start in range(25)
).encode()


def drag(server: Server) -> float:
    """Return how many seconds the verdicts took. Exit if the server refuses."""
    began = time.perf_counter()
    answer = fetch(server, "linearizability/check", DRAG)
    if answer.status != 200:
        sys.exit(answer.text)
    return time.perf_counter() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--students", type=int, default=30)
    parser.add_argument("--seconds", type=int, default=70)
    options = parser.parse_args()
    took_s: list[float] = []
    with (
        tempfile.TemporaryDirectory() as data,
        Server(Path(data)) as server,
        ThreadPoolExecutor(options.students) as pool,
    ):
        drag(server)
        for _ in range(options.seconds):
            latest_s = list(pool.map(drag, [server] * options.students))
            took_s += latest_s
            time.sleep(max(0, 1 - max(latest_s)))
    cuts = statistics.quantiles(took_s, n=20)
    print(f"{options.students} students grab a bar at the same moment, once a second. No request was refused.")
    print(f"{len(took_s)} drags: median {cuts[9] * 1000:.0f} ms, p95 {cuts[18] * 1000:.0f} ms")


if __name__ == "__main__":
    main()
