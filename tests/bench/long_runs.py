"""The memory of a room whose traffic goes on for hours, and the processor time of a beat.

    python -m tests.bench.long_runs [--short] [SITUATION ...]

After each number of beats, it prints the real kB, the largest estimate of the last beats, and the ms per beat.
"""

import argparse
import time

from tests.support.long_runs import SITUATIONS, allocated_bytes, run_to_beat, running, tracing

BEATS = (270, 1_080, 3_000)
# Memory rises and falls within this many beats, because the checks forget in batches.
CYCLE_BEATS = 20


def sizes(situation: str, marks: tuple[int, ...]) -> list[tuple[int, int]]:
    """Return the largest real and estimated bytes in the last beats before each mark."""
    peaks = []
    with tracing():
        run = running(situation)
        for mark in marks:
            samples = []
            for beat in range(mark - CYCLE_BEATS, mark):
                run_to_beat(run, beat + 1)
                samples.append((allocated_bytes(), run.memory_bytes))
            assert all(real <= estimate for real, estimate in samples), (situation, samples)
            peaks.append((max(real for real, _ in samples), max(estimate for _, estimate in samples)))
    return peaks


def milliseconds_per_beat(situation: str, marks: tuple[int, ...]) -> list[float]:
    run = running(situation)
    times_ms = []
    for earlier, mark in zip((0, *marks), marks, strict=False):
        began_s = time.process_time()
        run_to_beat(run, mark)
        times_ms.append(1000 * (time.process_time() - began_s) / (mark - earlier))
    return times_ms


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("situations", nargs="*", metavar="SITUATION", help=", ".join(SITUATIONS))
    parser.add_argument("--short", action="store_true")
    arguments = parser.parse_args()
    marks = BEATS[:1] if arguments.short else BEATS
    print(f"{'':24}", *(f"{mark:>16} beats" for mark in marks))
    for situation in arguments.situations or SITUATIONS:
        # This comes first, so that what's allocated only once isn't counted.
        times_ms = milliseconds_per_beat(situation, marks)
        rows = zip(sizes(situation, marks), times_ms, strict=True)
        cells = (f"{real // 1000:>9} {estimate // 1000:>6} {time_ms:>5.2f}" for (real, estimate), time_ms in rows)
        print(f"{situation:24}", *cells, flush=True)


if __name__ == "__main__":
    main()
