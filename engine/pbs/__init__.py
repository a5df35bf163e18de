"""Estimate how stale quorum reads are, with a Monte Carlo simulation of the WARS model.

Source: Bailis, Venkataraman, Franklin, Hellerstein, Stoica: "Probabilistically Bounded Staleness for Practical Partial
Quorums", VLDB 2012, sections 3.1 (versions) and 4.1 (WARS).

A write request takes W to reach a replica, and its acknowledgment takes A. A read request takes R, and its response
takes S. All are independent. The write commits at the w-th acknowledgment. A read that starts t later uses the first r
responses. It sees the write if the write reached one of these replicas before the read did.

With a ``Distance``, the first client writes and the second one reads, as in the sandbox.
"""

import math
from array import array
from bisect import bisect_right
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import accumulate
from operator import itemgetter, sub
from typing import TypeAlias

from msgspec import Struct

from engine.kernel.latency import PROFILES, Model, Profile
from engine.kernel.rng import Streams
from engine.model.distance import are_apart, crossing_us, ends_of
from engine.model.outcomes import Refused
from engine.model.settings import DISTANCE_MAX_US, NODES_MAX
from engine.model.units import MS, Us

TRIALS_MAX = 20_000_000
AT_MAX_MS = 1_000_000_000
VERSIONS_SHOWN = 10
SEED_MAX = 2**53 - 1

CURVE_POINTS = 40
# The curve ends when this share of reads sees the write, or at the cap.
_CURVE_UP_TO = 0.9999
CURVE_CAP_MS = 10_000.0
_CURVE_LEAST_MS = 1.0
# The points after 0 span this many powers of ten.
_CURVE_DECADES = 3.0

# Trials between two reports of progress.
_CHUNK = 1_000

# The quantile of the standard normal distribution for a confidence of 99%.
_Z = 2.5758

_Progress: TypeAlias = Callable[[int], None]


class Staleness(Struct, frozen=True):
    """How stale reads are, and how long operations take. The keys of the dicts are numbers as text, such as "10".

    Attributes:
        consistent_at: The probability that a read sees the write, for each time after the commit, in ms.
        margin: The margin of error of each probability: the wider side of Wilson's score interval, at 99% confidence.
        t_visibility_ms: How long after the commit a read sees the write with probability 0.999.
        read_ms: The 99.9th percentile of read latencies.
        write_ms: The 99.9th percentile of write latencies.
        k_staleness: The probability that a read returns one of the last k versions, for k = 1, 2, and so on. It doesn't
            depend on latencies (Bailis et al., VLDB 2012, section 3.1).
        trials: How many writes were simulated.
    """

    consistent_at: dict[str, float]
    margin: dict[str, float]
    t_visibility_ms: float
    read_ms: float
    write_ms: float
    k_staleness: dict[str, float]
    trials: int


class QuorumStaleness(Struct, frozen=True):
    """The staleness for one pair of r and w.

    ``fresh`` is the probability that a read sees the write if it starts at the commit. For the times, see Staleness.
    ``overlaps`` is whether w + r > n.
    """

    r: int
    w: int
    fresh: float
    t_visibility_ms: float
    read_ms: float
    write_ms: float
    overlaps: bool


class Distance(Struct, frozen=True):
    """The setting ``distance_us``, in a cluster of ``nodes``. Each trial's key has n random ones as its replicas."""

    distance_us: Us
    nodes: int

    def delays_ms(self) -> list[tuple[float, float]]:
        """Return for each node how much longer the write takes to reach it, and how much longer the read does."""
        nodes = [f"n{place + 1}" for place in range(self.nodes)]
        ends = ends_of(nodes, ("writer", "reader"))
        write_ms = crossing_us(self.distance_us, only_reads=False) / MS
        read_ms = crossing_us(self.distance_us, only_reads=True) / MS
        return [
            (write_ms if are_apart(ends, "writer", node) else 0, read_ms if are_apart(ends, "reader", node) else 0)
            for node in nodes
        ]


def staleness(
    profile: str | Profile,
    *,
    n: int = 3,
    r: int = 1,
    w: int = 1,
    trials: int = 1_000_000,
    seed: int = 1,
    at_ms: Sequence[float] | None = (0, 10),
    distance: Distance | None = None,
    progress: _Progress = lambda trials: None,
) -> Staleness:
    """Estimate the staleness of reads with the WARS model (Bailis et al., VLDB 2012).

    Args:
        profile: The latencies of messages, such as "LNKD-DISK". ``quorumscope staleness --help`` lists the names.
        n: The number of replicas.
        r: How many replies a read waits for.
        w: How many acknowledgments a write waits for.
        trials: How many pairs of a write and a read to simulate. With n = 3, a million take 10 to 20 seconds. For a
            quick answer, 100,000 give probabilities within 0.005.
        at_ms: The times for ``consistent_at``, in ms after the commit. With None, the times go from 0 until nearly all
            reads see the write.
        progress: Called with the number of trials done since the last call.

    Raises:
        Refused: An argument is invalid ("unknown_latency" or "out_of_range").
    """
    model = checked(profile, n, r, w, trials, seed, at_ms or (), distance)
    samples = _sample(model, distance, n, [r], [w], trials, seed, progress)
    visibility_ms = samples.visibility_ms(r, w)
    times = _curve_times_ms(visibility_ms) if at_ms is None else at_ms
    consistent = {str(at): bisect_right(visibility_ms, at) / trials for at in times}
    return Staleness(
        consistent_at=consistent,
        margin={at: _margin_of(share, trials) for at, share in consistent.items()},
        t_visibility_ms=max(0.0, _quantile(visibility_ms)),
        read_ms=_quantile(sorted(samples.read_ms[r])),
        write_ms=_quantile(sorted(samples.write_ms[w])),
        k_staleness={str(k): k_staleness(n, r, w, k) for k in range(1, VERSIONS_SHOWN + 1)},
        trials=trials,
    )


def cells(
    profile: str | Profile,
    *,
    n: int = 3,
    trials: int = 50_000,
    seed: int = 1,
    distance: Distance | None = None,
    progress: _Progress = lambda _: None,
) -> Iterator[QuorumStaleness]:
    """Yield the cell of every pair of r and w from 1 to n, sorted by r. Raises Refused like ``staleness``."""
    model = checked(profile, n, 1, 1, trials, seed, distance=distance)
    sizes = range(1, n + 1)
    samples = _sample(model, distance, n, sizes, sizes, trials, seed, progress)
    write_ms = {w: _quantile(sorted(samples.write_ms[w])) for w in sizes}
    for r in sizes:
        read_ms = _quantile(sorted(samples.read_ms[r]))
        for w in sizes:
            visibility_ms = samples.visibility_ms(r, w)
            fresh = bisect_right(visibility_ms, 0) / trials
            yield QuorumStaleness(r, w, fresh, max(0.0, _quantile(visibility_ms)), read_ms, write_ms[w], w + r > n)


def k_staleness(n: int, r: int, w: int, k: int) -> float:
    """Return the probability that a read returns one of the last ``k`` versions (section 3.1).

    It is 1 - p^k, where p is the probability that a random read quorum misses a random write quorum.
    """
    return 1.0 - (math.comb(n - w, r) / math.comb(n, r)) ** k


def checked(
    profile: str | Profile,
    n: int,
    r: int,
    w: int,
    trials: int,
    seed: int,
    at_ms: Sequence[float] = (),
    distance: Distance | None = None,
) -> Profile:
    """Return the latency profile. Raises Refused if an argument is invalid ("unknown_latency" or "out_of_range")."""
    model = profile if isinstance(profile, Profile) else PROFILES.get(str(profile))
    if model is None:
        raise Refused("unknown_latency", "profile", profiles=", ".join(PROFILES))
    distance = distance or Distance(0, n)
    for field, value, low, high in (
        ("n", n, 1, NODES_MAX),
        ("nodes", distance.nodes, n, NODES_MAX),
        ("distance_us", distance.distance_us, 0, DISTANCE_MAX_US),
        ("r", r, 1, n),
        ("w", w, 1, n),
        ("trials", trials, 1, TRIALS_MAX),
        ("seed", seed, 0, SEED_MAX),
    ):
        if type(value) is not int or not low <= value <= high:
            raise Refused("out_of_range", field, min=low, max=high, value=str(value))
    for at in at_ms:
        if not (isinstance(at, int | float) and 0 <= at <= AT_MAX_MS):
            raise Refused("out_of_range", "at_ms", min=0, max=AT_MAX_MS, value=str(at))
    return model


class _Samples(Struct, frozen=True):
    """The three results of ``_simulate``, by quorum size, with one time for each trial."""

    seen_ms: Mapping[int, Sequence[float]]
    read_ms: Mapping[int, Sequence[float]]
    write_ms: Mapping[int, Sequence[float]]

    def visibility_ms(self, r: int, w: int) -> list[float]:
        """Return how long after the commit a read has to start to see the write, for all trials, sorted."""
        return sorted(map(sub, self.seen_ms[r], self.write_ms[w], strict=True))


def _sample(
    model: Profile,
    distance: Distance | None,
    n: int,
    rs: Sequence[int],
    ws: Sequence[int],
    trials: int,
    seed: int,
    progress: _Progress,
) -> _Samples:
    """Run all trials, in chunks. Only keep the results for the read quorums ``rs`` and the write quorums ``ws``."""
    seen_ms = {r: array("d") for r in rs}
    read_ms = {r: array("d") for r in rs}
    write_ms = {w: array("d") for w in ws}
    draw = Streams(seed).endless(("wars",)).__next__
    delays_ms = distance.delays_ms() if distance and distance.distance_us else [(0.0, 0.0)] * n
    for start in range(0, trials, _CHUNK):
        count = min(_CHUNK, trials - start)
        new_seen_ms, new_read_ms, new_write_ms = _simulate(model, delays_ms, n, count, draw)
        for r in rs:
            seen_ms[r].extend(new_seen_ms[r - 1 :: n])
            read_ms[r].extend(new_read_ms[r - 1 :: n])
        for w in ws:
            write_ms[w].extend(new_write_ms[w - 1 :: n])
        progress(count)
    return _Samples(seen_ms, read_ms, write_ms)


def _simulate(
    model: Profile, delays_ms: list[tuple[float, float]], n: int, trials: int, draw: Callable[[], float]
) -> tuple[list[float], ...]:
    """Simulate a write and a read many times, for all quorum sizes together.

    ``delays_ms`` is from ``Distance.delays_ms``.

    Returns:
        Three lists of times in ms. Each has n values for each trial, for the quorum sizes from 1 to n:

        - The shortest time from sending a write to starting a read with r replies that sees it.
        - The latency of that read.
        - The latency of a write with w acknowledgments.
    """
    replica_sites = [replica % model.sites for replica in range(n)]
    # The extra latency from each site to each replica.
    distances_ms = [[0.0 if other == site else model.far_ms for other in replica_sites] for site in range(model.sites)]

    def round_trips(there: Model, back: Model, crossings_ms: Sequence[float]) -> list[tuple[float, float]]:
        """Return when a request from a random site reaches each replica, and when its reply is back."""
        site = int(draw() * model.sites)
        trips: list[tuple[float, float]] = []
        for distance_ms, crossing_ms in zip(distances_ms[site], crossings_ms, strict=True):
            arrival_ms = distance_ms + crossing_ms + there.sample_ms(draw(), draw())
            reply_ms = arrival_ms + distance_ms + back.sample_ms(draw(), draw())
            trips.append((arrival_ms, reply_ms))
        return trips

    seen_ms: list[float] = []
    read_ms: list[float] = []
    write_ms: list[float] = []
    write_delays_ms, read_delays_ms = zip(*delays_ms, strict=True)
    for _ in range(trials):
        if len(delays_ms) > n:
            shuffled = sorted(delays_ms, key=lambda _: draw())
            write_delays_ms, read_delays_ms = zip(*shuffled[:n], strict=True)
        writes = round_trips(model.W, model.A, write_delays_ms)
        reads = round_trips(model.R, model.S, read_delays_ms)
        # For each replica: when its reply to the read is back, and the head start that the write needs to be in it.
        replies = [
            (reply_ms, write_arrival_ms - read_arrival_ms)
            for (write_arrival_ms, _), (read_arrival_ms, reply_ms) in zip(writes, reads, strict=True)
        ]
        # Only by time: a tie must not favor the replica that got the write first.
        replies.sort(key=itemgetter(0))
        replies_ms, head_starts_ms = zip(*replies, strict=True)
        seen_ms.extend(accumulate(head_starts_ms, min))
        read_ms.extend(replies_ms)
        write_ms.extend(sorted([ack_ms for _, ack_ms in writes]))
    return seen_ms, read_ms, write_ms


def _curve_times_ms(visibility_ms: Sequence[float]) -> list[float]:
    """Return the times for a curve: 0, and then on a logarithmic scale until nearly all reads see the write."""
    last_ms = min(CURVE_CAP_MS, max(_CURVE_LEAST_MS, _quantile(visibility_ms, _CURVE_UP_TO)))
    steps = CURVE_POINTS - 2
    return [0.0, *(last_ms / 10 ** (_CURVE_DECADES * step / steps) for step in range(steps, -1, -1))]


def _quantile(ascending: Sequence[float], share: float = 0.999) -> float:
    """Return the smallest value that at least this share of the values doesn't exceed."""
    return ascending[math.ceil(share * len(ascending)) - 1]


def _margin_of(share: float, trials: int) -> float:
    """Return the margin of error of a share: the wider side of Wilson's score interval."""
    z2 = _Z * _Z
    middle = (share + z2 / (2 * trials)) / (1 + z2 / trials)
    half = _Z / (1 + z2 / trials) * math.sqrt(share * (1 - share) / trials + z2 / (4 * trials * trials))
    return abs(middle - share) + half
