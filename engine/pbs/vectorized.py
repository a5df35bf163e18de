"""The functions of ``engine.pbs.plain`` with numpy: the same distributions, many times faster."""

from array import array
from collections.abc import Iterable, Iterator, Sequence
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from engine.kernel.latency import Constant, Exponential, Leg, Mixture, Model, Pareto, Profile, Simple, Uniform
from engine.pbs.plain import Rows

_Floats: TypeAlias = NDArray[np.float64]


def simulate(model: Profile, n: int, counts: Iterable[int], seed: int) -> Iterator[tuple[Rows, Rows, Rows]]:
    rng = np.random.Generator(np.random.PCG64(seed))
    for count in counts:
        delay = _delays_ms(model, rng, n, count)
        answered = delay["R"] + delay["S"]
        order = np.argsort(answered, axis=0)
        # How much later the write reaches a replica than the read would, if both were sent at the same time.
        late = np.take_along_axis(delay["W"] - delay["R"], order, axis=0)
        seen = np.minimum.accumulate(late, axis=0)
        acknowledged = np.sort(delay["W"] + delay["A"], axis=0)
        yield _rows(seen), _rows(np.take_along_axis(answered, order, axis=0)), _rows(acknowledged)


def ordered(values: Sequence[float], minus: Sequence[float] | None = None) -> Sequence[float]:
    result = np.subtract(values, 0.0 if minus is None else minus)
    result.sort()
    return result.data


def _rows(table: _Floats) -> Rows:
    return [array("d", row.tobytes()) for row in table]


def _delays_ms(model: Profile, rng: np.random.Generator, n: int, count: int) -> dict[Leg, _Floats]:
    """Return the latency of each leg in ``count`` trials of a write and a read. Each array has shape (n, count)."""
    legs: tuple[Leg, ...] = ("W", "A", "R", "S")
    delay = {leg: _sample_ms(getattr(model, leg), rng, n * count).reshape(n, count) for leg in legs}
    if model.sites > 1:
        # The write and the read each start at a random site. Replica i is at site i mod sites.
        replica_site = np.arange(n)[:, None] % model.sites
        trips: tuple[tuple[Leg, Leg], ...] = (("W", "A"), ("R", "S"))
        for there, back in trips:
            far = model.far_ms * (replica_site != rng.integers(model.sites, size=count))
            delay[there] += far
            delay[back] += far
    return delay


def _sample_ms(model: Model, rng: np.random.Generator, count: int) -> _Floats:
    """Return ``count`` independent latencies in milliseconds."""
    if not isinstance(model, Mixture):
        return _simple_ms(model, rng, count)
    # Choose the part for each sample first, so that no random number is wasted.
    is_first = rng.random(count) < model.weight
    firsts = int(np.count_nonzero(is_first))
    drawn = np.empty(count)
    drawn[is_first] = _simple_ms(model.first, rng, firsts)
    drawn[~is_first] = _simple_ms(model.second, rng, count - firsts)
    return drawn


def _simple_ms(model: Simple, rng: np.random.Generator, count: int) -> _Floats:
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
