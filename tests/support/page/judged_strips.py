"""Print random runs with traffic as JSON lines, for tests/page/draw/strip_property.test.js.

The arguments are the first seed and the number of runs. ``problems`` are those that the second judge has found.
"""

import sys

import msgspec

from tests.engine.properties.strip import compare

if __name__ == "__main__":
    first, count = map(int, sys.argv[1:])
    for seed in range(first, first + count):
        counts, problems, replay = compare(seed)
        run = {"seed": seed, "counts": counts, "problems": problems, "clusters": replay.changes}
        sys.stdout.buffer.write(msgspec.json.encode(run | {"keyframes": [*replay.keyframes.items()]}) + b"\n")
