"""How long does the staleness model take, and how does that grow? (``python -m tests.bench.staleness``)"""

import time

from engine.pbs import staleness

REPEATS = 3


def seconds(trials: int, n: int) -> float:
    """Return the best time of a few runs. With majorities, neither r nor w is an easy case."""
    best = float("inf")
    for _ in range(REPEATS):
        began = time.perf_counter()
        staleness("LNKD-DISK", n=n, r=n // 2 + 1, w=n // 2 + 1, trials=trials)
        best = min(best, time.perf_counter() - began)
    return best


def main() -> None:
    seconds(1_000, 3)
    print("LNKD-DISK, r = w = a majority of n")
    for trials in (10_000, 100_000, 1_000_000, 4_000_000):
        took = seconds(trials, 3)
        print(f"n =  3, {trials:>9,} trials: {took:7.3f} s, {took / trials * 1e9:6.0f} ns a trial")
    for n in (1, 5, 7, 15, 50):
        took = seconds(100_000, n)
        print(f"n = {n:2}, {100_000:>9,} trials: {took:7.3f} s, {took / 100_000 / n * 1e9:6.0f} ns a trial and replica")


if __name__ == "__main__":
    main()
