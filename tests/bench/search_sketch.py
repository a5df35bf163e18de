"""Compare ``quorumscope find`` with the first sketch of the search: ``python -m tests.bench.search_sketch FOLDER``.

The sketch only runs on version 0.6.0, so FOLDER must have a checkout of it. Both take turns, and the times are CPU
seconds without starting Python.
"""

import json
import statistics
import subprocess
import sys
import time
from pathlib import Path

from click.testing import CliRunner

from webapp.cli import main

SKETCH = Path(__file__).parents[3] / "shared/prototypes/counterexample_search.py"
ROUNDS = 5

_ONCE = "--set versions=counter --operations 'A writes a, B reads'"
_TWICE = "--operations 'A writes a, B reads, B reads'"
# How the sketch's name for a case begins, and the same case for the command.
CASES = {
    "stale read, n=3": f"-w 1 -r 1 {_ONCE}",
    "stale read, n=4": f"-n 4 -w 2 -r 2 {_ONCE}",
    "new-old inversion": f"--set versions=counter {_TWICE}",
    "lost LWW write": "--set versions=clock --fault skew --operations 'A writes a, B writes b, A reads'",
    "sloppy quorum": f"--nodes 5 -n 3 --set sloppy=true --set suspect_after_us=5000 {_ONCE}",
    "ABD": f"--set read_repair=blocking {_TWICE}",
}


def sketch(folder: str, name: str) -> tuple[float, int]:
    """Return the seconds and runs that the sketch needs for a case."""
    source = SKETCH.read_text().partition("    for name,c in cases")[0] + (
        f"case = next(case for name, case in cases.items() if name.startswith({name!r}))\n"
        "start = time.process_time(); case.search(3); print([time.process_time() - start, case.runs])"
    )
    return json.loads(subprocess.check_output([sys.executable, "-c", source], cwd=folder))


def command(arguments: str) -> tuple[float, dict]:
    """Return the seconds that the command needs, and its result."""
    start_s = time.process_time()
    output = CliRunner().invoke(main, f"find --json --fault loss --fault delay {arguments}").stdout
    return time.process_time() - start_s, json.loads(output)


if __name__ == "__main__":
    print(f"{'':20}{'faults':>14}{'runs':>7}{'seconds':>9}   sketch: runs  seconds  ratio")
    for name, arguments in CASES.items():
        rounds = [(*command(arguments), *sketch(sys.argv[1], name)) for _ in range(ROUNDS)]
        _, result, _, runs = rounds[0]
        new_s, old_s = (statistics.median(one[column] for one in rounds) for column in (0, 2))
        found = result["counterexample"]
        faults = len(found["faults"]) if found else f"none up to {result['depth']}"
        print(f"{name:20}{faults:>14}{result['runs']:7}{new_s:9.4f}{runs:15}{old_s:9.4f}{new_s / old_s:7.2f}")
