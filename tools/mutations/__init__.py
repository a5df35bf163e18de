"""Mutation testing: make a small mistake in a rule on purpose, and see whether a quick test fails.

The mutations come from mutmut and Stryker. Their own runners aren't used: mutmut's skips functions with a decorator,
and each message handler has one. No source file is changed: a mutation only exists in the processes that test it.
"""

from pathlib import Path

from tools import ROOT

# What one run keeps for the next. Building the docs would empty .cache.
CACHE = ROOT / "dist" / "mutations"
STARTUP = Path(__file__).with_name("startup")
# The tests in these folders of tests/page need no page and no server.
QUICK_FOLDERS = ("rules", "model", "draw")
# With more memory, Node searches for garbage less often. All cores are busy, so more threads would only slow that down.
# By default, it would then let the heap grow to four times of what's in use.
GARBAGE_COLLECTION = [
    "--min-semi-space-size=32",
    "--initial-old-space-size=512",
    "--single-threaded-gc",
    "--heap-growing-percent=100",
]


def hang_limit_s(usual_s: float) -> float:
    """Return the time after which a test counts as endless. The margin is for fixtures that it usually shares."""
    return 3 * usual_s + 10
