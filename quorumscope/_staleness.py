"""Estimate staleness with a model, and return the estimates by number."""

from collections.abc import Callable, Iterable

from msgspec import Struct

from engine import Refused, pbs
from engine.kernel.latency import PROFILES, Profile
from quorumscope._errors import explained
from quorumscope._simulation import Simulation
from webapp.arguments import checked


class _ByNumber(dict[float, float]):
    """A dict whose keys are numbers. Its error lists them."""

    def __missing__(self, key: object) -> float:
        raise KeyError(f"There's no estimate for {key!r}, only for the numbers {', '.join(map(str, self))}.")


class Staleness(Struct, frozen=True):
    """How stale reads are, and how long operations take.

    Attributes:
        consistent_at: The probability that a read sees the write, for each time in ``at_ms``.
        margin: The margin of error of each probability: the wider side of Wilson's score interval, at 99% confidence.
        t_visibility_ms: How long after the commit a read sees the write with probability 0.999.
        read_ms: The 99.9th percentile of read latencies. ``write_ms`` is the same for writes.
        k_staleness: The probability that a read returns one of the last k versions, for k = 1, 2, and so on.
        trials: How many writes were simulated.
    """

    consistent_at: dict[float, float]
    margin: dict[float, float]
    t_visibility_ms: float
    read_ms: float
    write_ms: float
    k_staleness: dict[float, float]
    trials: int

    def __repr__(self) -> str:
        shares = [f"{at_ms:g} ms: {share:.1%}" for at_ms, share in self.consistent_at.items()]
        if len(shares) > 4:
            shares[2:-1] = ["..."]
        nearly_all = f"99.9% of reads see a write after {self.t_visibility_ms:.1f} ms (t_visibility_ms)"
        return f"<Staleness consistent_at {', '.join(shares)}; {nearly_all}>"


@explained('qs.staleness("LNKD-DISK", n=3, w=1, r=1)')
def staleness(
    latency: str | Profile = "LNKD-DISK",
    *,
    n: int = 3,
    r: int = 1,
    w: int = 1,
    distance_us: int = 0,
    nodes: int | None = None,
    trials: int = 1_000_000,
    seed: int = 1,
    at_ms: Iterable[float] | None = (0, 10),
    progress: Callable[[int], None] = lambda trials: None,
) -> Staleness:
    """Estimate the staleness of reads with the WARS model (Bailis et al., VLDB 2012).

    Args:
        latency: The name of a latency profile. It's a setting of a ``Simulation``, as are ``n``, ``r``, and ``w``.
        distance_us: The setting of that name. The first client writes, and the second one reads.
        nodes: The size of the cluster, by default n. It only matters with a distance.
        trials: How many pairs of a write and a read to simulate. With n = 3, a million take 10 to 20 seconds. For a
            quick answer, 100,000 give probabilities within 0.005.
        at_ms: The times for ``consistent_at``, in ms after the commit. With None, the times go from 0 until nearly all
            reads see the write.
        progress: Called with the number of trials done since the last call.

    Raises:
        Refused: An argument is invalid ("invalid", "unknown_latency", or "out_of_range").

    Example:
        How likely is a read to see a write right after its commit, and 10 ms later?

        >>> import quorumscope as qs
        >>> estimate = qs.staleness("LNKD-DISK", n=3, r=1, w=1, trials=5_000)
        >>> round(estimate.consistent_at[0], 1), round(estimate.consistent_at[10], 1)
        (0.4, 0.9)
    """
    if isinstance(latency, Simulation):
        reason = (
            "This is a model, as in qs.staleness(n=3, w=1, r=1). For a run's stale reads, see is_stale in sim.rows()"
        )
        raise Refused("invalid", "latency", reason=reason)
    if not isinstance(latency, Profile) and checked("latency", latency, str) not in PROFILES:
        raise Refused("unknown_latency", "latency", profiles=", ".join(PROFILES))
    counts = {"n": n, "r": r, "w": w, "trials": trials, "seed": seed}
    size = checked("n", n, int) if nodes is None else checked("nodes", nodes, int)
    estimate = pbs.staleness(
        latency,
        distance=pbs.Distance(checked("distance_us", distance_us, int), size),
        at_ms=checked("at_ms", at_ms, tuple[int | float, ...] | None),
        progress=progress,
        **{name: checked(name, count, int) for name, count in counts.items()},
    )
    return Staleness(
        _by_number(estimate.consistent_at),
        _by_number(estimate.margin),
        estimate.t_visibility_ms,
        estimate.read_ms,
        estimate.write_ms,
        _by_number(estimate.k_staleness),
        estimate.trials,
    )


def _by_number(by_text: dict[str, float]) -> _ByNumber:
    return _ByNumber({int(key) if key.isdigit() else float(key): value for key, value in by_text.items()})
