"""The trials of the WARS model in plain Python, for browsers, which have no numpy."""

from array import array
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate
from operator import itemgetter, sub
from typing import TypeAlias

from engine.kernel.latency import Model, Profile
from engine.kernel.rng import Streams

# For each quorum size from 1 to n, a time in ms for each trial.
Rows: TypeAlias = "list[array[float]]"


def simulate(model: Profile, n: int, counts: Iterable[int], seed: int) -> Iterator[tuple[Rows, ...]]:
    """Simulate a write and a read many times, for all quorum sizes together.

    Yields:
        For each count, three tables with that many trials:

        - Row r - 1: the shortest time from sending a write to starting a read with r replies that sees it.
        - Row r - 1: the latency of that read.
        - Row w - 1: the latency of a write with w acknowledgments.
    """
    draw = Streams(seed).endless(("wars",)).__next__
    distances = [[model.far_ms * (i % model.sites != site) for i in range(n)] for site in range(model.sites)]

    def round_trips(there: Model, back: Model) -> list[tuple[float, float]]:
        """Return when a request from a random site reaches each replica, and when its reply is back."""
        return [
            (arrival := far + there.sample_ms(draw(), draw()), arrival + far + back.sample_ms(draw(), draw()))
            for far in distances[int(draw() * model.sites)]
        ]

    for count in counts:
        seen, answered, acknowledged = array("d"), array("d"), array("d")
        for _ in range(count):
            writes, reads = round_trips(model.W, model.A), round_trips(model.R, model.S)
            replies = [(read[1], write[0] - read[0]) for write, read in zip(writes, reads, strict=True)]
            # Only by time: a tie must not favor the replica that got the write first.
            replies.sort(key=itemgetter(0))
            times, late = zip(*replies, strict=True)
            seen.extend(accumulate(late, min))
            answered.extend(times)
            acknowledged.extend(sorted([write[1] for write in writes]))
        yield tuple([table[place::n] for place in range(n)] for table in (seen, answered, acknowledged))


def ordered(values: Sequence[float], minus: Sequence[float] | None = None) -> Sequence[float]:
    """Return the values in ascending order, after subtracting ``minus`` element by element."""
    return sorted(values if minus is None else map(sub, values, minus))
