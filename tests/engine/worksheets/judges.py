"""Judges of worksheets by brute force. They only see what a learner sees, and import nothing from the engine.

Each gets a picture as JSON, and returns what's right in it.
"""

from itertools import combinations, permutations, product
from typing import Any

Picture = dict[str, Any]


def _writes_in(row: Picture) -> set[tuple[int, int]]:
    """Return every single write that a vector stands for."""
    return {(column, write) for column, count in enumerate(row["numbers"]) for write in range(count)}


def new_vector(picture: Picture) -> list[int]:
    seen = {write for row in picture["rows"] if row["role"] == "seen" for write in _writes_in(row)}
    writers = [picture["writers"][column] for column, _ in seen] + [picture["writer"]]
    return [writers.count(writer) for writer in picture["writers"]]


def node_decision(picture: Picture) -> str:
    stored, arriving = map(_writes_in, picture["rows"])
    return "ignore" if arriving <= stored else "replace" if stored <= arriving else "both"


def explains_reads(order: list[Picture], first_value: str) -> bool:
    """Return True if one copy gives each read its value when it does the operations in this order."""
    stored = first_value
    for bar in order:
        if bar["writes"]:
            stored = bar["value"]
        elif bar["value"] != stored:
            return False
    return True


def orders(bars: list[Picture], first_value: str) -> list[tuple[Picture, ...]]:
    """Return every order that agrees with the times, and explains the reads."""
    return [
        order
        for order in permutations(bars)
        if explains_reads(list(order), first_value)
        and not any(later["end"] < earlier["start"] for earlier, later in combinations(order, 2))
    ]


def proofs(picture: Picture) -> list[set[int]]:
    """Return each set of reads that no order satisfies, unless a part of it already is one."""
    bars = picture["bars"]
    reads = [place for place, bar in enumerate(bars) if not bar["writes"]]
    if orders(bars, picture["first_value"]):
        return []
    subsets = [set(chosen) for size in range(1, len(reads) + 1) for chosen in combinations(reads, size)]
    unsatisfied = [
        chosen
        for chosen in subsets
        if not orders(
            [bar for place, bar in enumerate(bars) if bar["writes"] or place in chosen], picture["first_value"]
        )
    ]
    return [chosen for chosen in unsatisfied if not any(other < chosen for other in unsatisfied)]


def replicas(picture: Picture) -> set[str]:
    """Return the three nodes in different racks whose places come first."""
    places = picture["places"]
    for chosen in combinations(places, picture["copies"]):
        if len({place["rack"] or place["node"] for place in chosen}) == len(chosen):
            return {place["node"] for place in chosen}
    raise AssertionError("too few racks")


def learners(knowing: set[str], calls: dict[str, str], mode: str) -> set[str]:
    told = {peer for caller, peer in calls.items() if caller in knowing and "push" in mode}
    asking = {caller for caller, peer in calls.items() if peer in knowing and "pull" in mode}
    return (told | asking) - knowing


def sure_modes(knowing_count: int, node_count: int) -> list[str]:
    """Return the modes with which some node learns, whatever the calls are. Four nodes stand in for more."""
    nodes = ["a", "b", "c", "d"]
    knowing = set(nodes[: 1 if knowing_count == 1 else 3])
    assert knowing_count in (1, node_count - 1)
    peers = product(*([peer for peer in nodes if peer != node] for node in nodes))
    rounds = [dict(zip(nodes, called, strict=True)) for called in peers]
    return [mode for mode in ("push", "pull") if all(learners(knowing, calls, mode) for calls in rounds)]


def differing_forks(picture: Picture, changed: set[str]) -> set[str]:
    """Return the forks that have a changed key behind them. This doesn't look at any hash."""
    parents = {fork["target"]: fork["parent"] for fork in picture["forks"]}
    found = set()
    for fork in picture["forks"]:
        target = fork["target"] if fork["key"] in changed else None
        while target:
            found.add(target)
            target = parents[target]
    return found


def comparisons(branches: int, levels: int) -> int:
    """Count the hashes that are looked at on the way to the last leaf."""

    def visit(path: tuple[int, ...]) -> int:
        is_same = any(branch != branches - 1 for branch in path)
        if is_same or len(path) == levels:
            return 1
        return 1 + sum(visit((*path, branch)) for branch in range(branches))

    return visit(())
