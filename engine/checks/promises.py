"""What one cluster promises: the four rows of the guarantees card, and the changes that keep a promise.

The table of guarantees covers whole families of clusters. A particular cluster can do without some of its needs: if a
read waits for all n replicas, it needs no read repair. ``WAIVERS`` has these cases.
"""

from collections.abc import Callable, Iterator
from itertools import product
from typing import Any, Literal, TypeAlias

from msgspec import Struct, structs

from engine.changes import ClusterState
from engine.checks.guarantees import RULES, Guarantee, missing, survives
from engine.settings import majority

PromiseName: TypeAlias = Literal["available", "fresh", "monotonic", "durable"]


class Promise(Struct, frozen=True):
    """One row of the card.

    Attributes:
        holds: "unproven" means that the table doesn't guarantee it, but no known violation breaks it either.
        reason: A code for why it holds, or the need that is missing.
        count: The number in its sentences: crashes, shared nodes, or copies.
    """

    name: PromiseName
    holds: Literal["yes", "no", "unproven"]
    reason: str
    count: int


def replies(settings: ClusterState) -> int:
    """Return how many replies a read waits for."""
    return 1 if settings.read_from == "one" or settings.strategy == "leader" else settings.r


def _consulted(settings: ClusterState) -> int:
    """Return from how many nodes a write learns the latest version. With counters, those that store it object."""
    return {"ask": settings.r, "counter": settings.w}.get(settings.versions, 0)


def _orders_writes(settings: ClusterState) -> bool:
    has_one_clock = settings.nodes == 1 and settings.strategy == "coordinator"
    return has_one_clock or settings.w + _consulted(settings) > settings.n


# When a guarantee holds without these needs.
WAIVERS: dict[Guarantee, dict[tuple[str, ...], Callable[[ClusterState], bool]]] = {
    "read_your_writes": {("read_quorum", "leader_reads", "same_leader"): lambda s: s.w == s.n},
    "monotonic_reads": {
        ("read_quorum",): lambda s: s.r == 1,
        ("write_back", "leader_reads", "same_leader"): lambda s: replies(s) == s.n,
    },
    "no_lost_writes": {("overlap", "ask_first"): _orders_writes},
}


def lacks(guarantee: Guarantee, settings: ClusterState) -> tuple[str, ...]:
    """Return the needs of a guarantee that this cluster neither meets nor can do without."""
    # A read that returns siblings has the latest write among them.
    waived = {"one_value"}.union(*(needs for needs, applies in WAIVERS[guarantee].items() if applies(settings)))
    if (settings.n if settings.write_to == "all" else settings.w) == settings.nodes:
        waived.add("strict_quorums")  # No node is left to be a fallback.
    rules = [rule for rule in RULES if rule.guarantee == guarantee and settings.strategy in rule.strategies]
    unmet = [tuple(need for need in missing(rule, settings) if need not in waived) for rule in rules]
    return unmet[0] if all(unmet) else ()


def promises(settings: ClusterState) -> dict[PromiseName, Promise]:
    """Return the rows of the card. Like the table, they assume that the settings stay, and that disks are kept."""
    rows = _available(settings), _fresh(settings), _monotonic(settings), _durable(settings)
    return {row.name: row for row in rows}


def _available(settings: ClusterState) -> Promise:
    reads, writes = structs.astuple(survives(settings))
    if settings.strategy == "leader":
        reason = "election" if writes else "no_election" if settings.w < settings.n else "writes_stop"
    elif reads and writes:
        reason = "enough_left"
    else:
        reason = "writes_stop" if reads else "reads_stop" if writes else "both_stop"
    return Promise("available", "yes" if reads and writes else "no", reason, min(reads, writes))


def _fresh(settings: ClusterState) -> Promise:
    unseen = _risks("read_your_writes", settings, settings.w + replies(settings) <= settings.nodes)
    reason = "shared" if settings.strategy != "leader" else "everywhere" if settings.w == settings.n else "one_leader"
    # A read that finds the highest version has done its part. If a later write got a lower one, that write is lost.
    caveats = [f"shared_but_{risk}" for risk, _ in _risks_of_loss(settings) if risk in ("clocks", "outranked")]
    return _row("fresh", unseen, [*caveats, reason][0], max(0, settings.w + replies(settings) - settings.n))


def _monotonic(settings: ClusterState) -> Promise:
    reason = "one_leader" if settings.strategy == "leader" else "asks_all" if settings.r == settings.n else "repairs"
    return _row("monotonic", _risks("monotonic_reads", settings, settings.n < settings.nodes), reason, 0)


def _durable(settings: ClusterState) -> Promise:
    alone = [("one_copy", True)] if settings.w == 1 else []
    return _row("durable", _risks_of_loss(settings) + alone, "copies", settings.w)


def _risks(guarantee: Guarantee, settings: ClusterState, has_enough_fallbacks: bool) -> list[tuple[str, bool]]:
    """Return each missing need, and whether the cluster has enough nodes for the run that exploits it."""
    outvoted = settings.nodes - majority(settings.nodes)
    is_certain = {
        "strict_quorums": has_enough_fallbacks,
        "same_leader": outvoted > 0,
        "leader_knows_all": outvoted >= settings.w,
    }
    return [(need, is_certain.get(need, True)) for need in lacks(guarantee, settings)]


def _risks_of_loss(settings: ClusterState) -> list[tuple[str, bool]]:
    outranked = "clocks" if settings.versions == "clock" else "outranked"
    risks = _risks("no_lost_writes", settings, settings.w + _consulted(settings) <= settings.nodes)
    return [(outranked if need in ("overlap", "ask_first") else need, is_certain) for need, is_certain in risks]


def _row(name: PromiseName, risks: list[tuple[str, bool]], reason: str, count: int) -> Promise:
    if not risks:
        return Promise(name, "yes", reason, count)
    risk, is_certain = max(risks, key=lambda risk: risk[1])
    return Promise(name, "no" if is_certain else "unproven", risk, count)


class Fix(Struct, frozen=True):
    """The settings to change, and the promises that no longer hold afterward."""

    settings: dict[str, Any]
    price: tuple[Promise, ...]


def fixes(name: PromiseName, settings: ClusterState) -> list[Fix]:
    """Return changes that keep a promise. Those that break the fewest others come first, and of these the smallest."""
    before = promises(settings)
    ranked: list[tuple[tuple[int, ...], Fix]] = []
    for change in _changes(settings):
        changed = structs.replace(settings, **change)
        after = promises(changed)
        if after[name].holds == "yes":
            price = tuple(row for row in after.values() if row.holds != "yes" and before[row.name].holds == "yes")
            distance = (changed.w - settings.w) ** 2 + (changed.r - settings.r) ** 2
            ranked.append(((len(price), len(change.keys() - {"w", "r"}), distance), Fix(change, price)))
    return [fix for _, fix in sorted(ranked, key=lambda pair: pair[0])]


def _changes(settings: ClusterState) -> Iterator[dict[str, Any]]:
    for n in sorted({settings.n, max(settings.n, min(3, settings.nodes))}):
        sizes = sorted({2, majority(n), n - settings.w + 1, n - settings.r + 1, n - 1} - {0, n + 1})
        options: dict[str, list[Any]] = {"w": sizes}
        if settings.strategy == "leader":
            options |= {"w": [*sizes, n], "follower_reads": [False], "failover_us": [0, 50_000]}
        else:
            options |= {"r": sizes, "sloppy": [False], "read_from": ["all"], "write_to": ["all"]}
            options |= {"read_repair": ["blocking"], "versions": ["ask"]}
        for values in product(*(dict.fromkeys((getattr(settings, field), *more)) for field, more in options.items())):
            chosen = {"n": n} | dict(zip(options, values, strict=True))
            yield {field: value for field, value in chosen.items() if value != getattr(settings, field)}
