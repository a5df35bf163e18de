"""A class hands in at the same moment. How long does the last student wait for their receipt?

With ``--compare``, other versions take turns with this checkout. To measure a certain disk, set TMPDIR.
"""

import argparse
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from tests.bench.measuring import cores, start_version, table
from tests.support.assignments import LESSON, Assigned, log_proof, puzzle
from tests.support.server import CONSOLE, UNLIMITED, Server


def hand_in_together(server: Server, size: int) -> float:
    """Return the seconds until each student of a new class has their receipt."""
    assigned = Assigned(server)
    tokens = [assigned.known.join(f"Student {number}") for number in range(size)]
    proof = log_proof(*puzzle())
    together = threading.Barrier(size + 1)

    def hand_in(token: str) -> bool:
        together.wait()
        return bool(assigned.hand_in(token, LESSON, proof).get("receipt"))

    with ThreadPoolExecutor(size) as threads:
        receipts = threads.map(hand_in, tokens)
        together.wait()
        began_s = time.monotonic()
        if not all(receipts):
            sys.exit("A student got no receipt.")
    return time.monotonic() - began_s


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=100, help="how many hand in [100]")
    options.add_argument("--rounds", type=int, default=5, help="the number of classes [5]")
    options.add_argument("--compare", nargs="+", default=[], metavar="COMMAND", help="other versions' quorumscope")
    args = options.parse_args()

    commands = {"this checkout": str(CONSOLE)} | {command: command for command in args.compare}
    times_s: dict[str, list[float]] = {name: [] for name in commands}
    with ExitStack() as stack:
        servers = {}
        for name, command in commands.items():
            data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            servers[name] = stack.enter_context(start_version(command, data, **UNLIMITED))
            # The first hand-in starts a child process.
            hand_in_together(servers[name], 1)
        for _ in range(args.rounds):
            for name, server in servers.items():
                times_s[name].append(hand_in_together(server, args.students))

    rows = [[name, f"{median(all_s):.2f} ({min(all_s):.2f} to {max(all_s):.2f})"] for name, all_s in times_s.items()]
    print(table(["server", "last receipt, s"], rows))
    print(cores())


if __name__ == "__main__":
    main()
