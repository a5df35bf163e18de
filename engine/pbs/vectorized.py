"""The functions of ``engine.pbs.plain`` with numpy: the same distributions, many times faster."""

from array import array
from collections.abc import Iterable, Iterator, Sequence

import numpy as np
from numpy.typing import NDArray

from engine.kernel.latency import Constant, Exponential, Mixture, Model, Pareto, Profile, Uniform
from engine.pbs.plain import Rows


def simulate(model: Profile, n: int, counts: Iterable[int], seed: int) -> Iterator[tuple[Rows, ...]]:
    rng = np.random.Generator(np.random.PCG64(seed))
    for count in counts:
        # The latency of each leg in each trial, with shape (n, count).
        legs = (model.W, model.A, model.R, model.S)
        write, ack, read, reply = (_sample_ms(leg, rng, n * count).reshape(n, count) for leg in legs)
        if model.sites > 1:
            # The write and the read each start at a random site. Replica i is at site i mod sites.
            for there, back in ((write, ack), (read, reply)):
                far = model.far_ms * (np.arange(n)[:, None] % model.sites != rng.integers(model.sites, size=count))
                there[:] += far
                back[:] += far
        answered = read + reply
        order = np.argsort(answered, axis=0)
        # How much later the write reaches a replica than the read would, if both were sent at the same time.
        late = np.take_along_axis(write - read, order, axis=0)
        seen = np.minimum.accumulate(late, axis=0)
        tables = seen, np.take_along_axis(answered, order, axis=0), np.sort(write + ack, axis=0)
        yield tuple([array("d", row.tobytes()) for row in table] for table in tables)


def ordered(values: Sequence[float], minus: Sequence[float] | None = None) -> Sequence[float]:
    result = np.subtract(values, 0.0 if minus is None else minus)
    result.sort()
    return result.data


def _sample_ms(model: Model, rng: np.random.Generator, count: int) -> NDArray[np.float64]:
    """Return ``count`` independent latencies in milliseconds."""
    match model:
        case Constant(ms):
            return np.full(count, ms)
        case Uniform(low, high):
            return low + (high - low) * rng.random(count)
        case Exponential(rate):
            return rng.standard_exponential(count) / rate
        case Pareto(xm, alpha):
            # If E is exponentially distributed, xm * exp(E / alpha) has a Pareto distribution.
            return xm * np.exp(rng.standard_exponential(count) / alpha)
        case Mixture():
            # Choose the part for each sample first, so that no random number is wasted.
            is_first = rng.random(count) < model.weight
            drawn = np.empty(count)
            for part, chosen in ((model.first, is_first), (model.second, ~is_first)):
                drawn[chosen] = _sample_ms(part, rng, int(np.count_nonzero(chosen)))
            return drawn
