"""Each answer about failures agrees with trying every placement and every failure, in every layout that fits."""

import random
from collections import Counter
from collections.abc import Iterator
from itertools import product
from typing import Any, get_args

import pytest

from engine.cluster import first_settings
from engine.model.values import ReadLevel, WriteLevel
from tests.support.placements import Host, Replication, hosts_of, status_of, survival
from webapp.mycluster.cluster import Choices, set_up
from webapp.mycluster.failures import cases_of

Answers = dict[tuple[str, str, str], str]
"""By "reads" or "writes", the kind of failure, and its data center."""


def cql_of(replication: Replication) -> str:
    if isinstance(replication, int):
        options = {"class": "SimpleStrategy", "replication_factor": replication}
    else:
        options = {"class": "NetworkTopologyStrategy", **replication}
    return f"CREATE KEYSPACE shop WITH replication = {options};\n"


def answered(text: str, choices: dict[str, Any]) -> Answers:
    cluster = set_up(Choices(**choices), text)
    # The present is left out if all is well.
    answers = {("reads", "now", ""): "yes", ("writes", "now", ""): "yes"}
    for failure, _ in cases_of(cluster, first_settings(cluster.scenario))[cluster.home]:
        answers["reads", failure.kind, failure.datacenter] = failure.reads
        answers["writes", failure.kind, failure.datacenter] = failure.writes
    return answers


def tried(hosts: list[Host], replication: Replication, choices: dict[str, Any], home: str) -> Answers:
    reads = survival(hosts, replication, choices["read_level"], home, writes=False)
    writes = survival(hosts, replication, choices["write_level"], home, writes=True)
    return {("reads", *kind): word for kind, word in reads.items()} | {
        ("writes", *kind): word for kind, word in writes.items()
    }


def random_levels(rng: random.Random, replication: Replication) -> dict[str, Any]:
    total = replication if isinstance(replication, int) else sum(replication.values())
    too_high = ("TWO", "THREE")[total - 1 :]
    return {
        field: rng.choice([level for level in get_args(levels) if level not in too_high])
        for field, levels in (("write_level", WriteLevel), ("read_level", ReadLevel))
    }


def random_status(rng: random.Random) -> tuple[list[Host], Replication]:
    """Return uneven racks with some nodes down. A keyspace may lack data centers, or have too many copies or places."""
    names = ["us", "eu", "asia"][: rng.choice((1, 1, 2, 2, 3))]
    is_simple = rng.random() < 0.3
    nodes_max = 6 // len(names) if is_simple else 7 - len(names)
    racks = "aabbcd"[: rng.randint(1, 6)] * 4 + rng.choice(("", "", "AB"))
    hosts = hosts_of({name: "".join(rng.choices(racks, k=rng.randint(nodes_max // 2, nodes_max))) for name in names})
    if is_simple:
        return hosts, rng.randint(1, 5)
    with_copies = [name for name in names if rng.random() < 0.9] + ["typo"] * (rng.random() < 0.1)
    return hosts, {name: rng.choice((1, 2, 3, 3, 3, 4, 5)) for name in with_copies or names}


@pytest.mark.parametrize("count", [10, pytest.param(500, marks=pytest.mark.slow)])
def test_with_a_status_every_answer_is_exact(count: int) -> None:
    words = Counter[str]()
    for rng in map(random.Random, range(count)):
        hosts, replication = random_status(rng)
        home = rng.choice(hosts).datacenter
        choices = random_levels(rng, replication) | {"datacenter": home}
        text = "".join(rng.sample([cql_of(replication), status_of(hosts)], 2))
        answers = answered(text, choices)
        assert answers == tried(hosts, replication, choices, home), (text, choices)
        words.update(answers.values())
    assert min(words["yes"], words["failover"], words["no"]) > count / 2


def splits(nodes: int, largest: int) -> Iterator[tuple[int, ...]]:
    """Yield every way to split nodes into racks, as their sizes from the largest to the smallest."""
    if not nodes:
        yield ()
    for size in range(1, min(nodes, largest) + 1):
        yield from ((size, *rest) for rest in splits(nodes - size, size))


def fitting_racks(copies: int, nodes: int | None, zones: int | None, nodes_max: int) -> list[str]:
    counts = [nodes] if nodes else range(copies, nodes_max + 1)
    all_sizes = [sizes for count in counts for sizes in splits(count, count) if zones in (None, len(sizes))]
    return ["".join(rack * size for rack, size in zip("abcdefg", sizes, strict=False)) for sizes in all_sizes]


@pytest.mark.parametrize(
    "count", [5, pytest.param(150, marks=pytest.mark.slow), pytest.param(500, marks=pytest.mark.release("server"))]
)
def test_without_a_status_an_answer_only_depends_if_the_layouts_disagree(count: int) -> None:
    words = Counter[str]()
    for rng in map(random.Random, range(count)):
        names, copies_max, nodes_max = rng.choice([([""], 3, 6), (["us"], 3, 6), (["us", "eu"], 2, 4)])
        nodes = rng.choice((None, rng.randint(copies_max, nodes_max)))
        zones = rng.choice((None, rng.randint(1, nodes or copies_max)))
        copies = {name: rng.randint(1, nodes or copies_max) for name in names}
        replication = copies.get("") or copies
        choices = random_levels(rng, replication) | {"nodes": nodes, "zones": zones}

        layouts = product(*(fitting_racks(n, nodes, zones, nodes_max) for n in copies.values()))
        clusters = (hosts_of(dict(zip(names, racks, strict=True))) for racks in layouts)
        results = [tried(hosts, replication, choices, names[0]) for hosts in clusters]
        seen = {kind: {result[kind] for result in results} for kind in results[0]}
        expected = {kind: "depends" if len(found) > 1 else min(found) for kind, found in seen.items()}
        assert answered(cql_of(replication), choices) == expected, (replication, choices)
        words.update(expected.values())
    assert min(words["yes"], words["depends"], words["no"]) >= count / 5


@pytest.mark.parametrize(
    "count", [10, pytest.param(150, marks=pytest.mark.slow), pytest.param(2000, marks=pytest.mark.release("server"))]
)
def test_while_a_node_joins_or_leaves_no_certain_answer_is_wrong(count: int) -> None:
    for rng in map(random.Random, range(count)):
        hosts, replication = random_status(rng)
        if len(hosts) < 2 or hosts[0].datacenter != hosts[1].datacenter:
            continue
        hosts[0] = hosts[0]._replace(letters=rng.choice(("UJ", "UJ", "UL", "UL", "DJ", "DL")))
        choices = random_levels(rng, replication) | {"datacenter": "us"}
        text = cql_of(replication) + status_of(hosts)
        truth = tried(hosts, replication, choices, "us")
        for kind, word in answered(text, choices).items():
            assert word in ("depends", truth[kind]), (kind, text, choices)


@pytest.mark.parametrize(
    ("copies", "racks", "expected"),
    [
        ("3", "a" * 100 + "b" * 100 + "c", "yes"),
        ("3", "a" * 100 + "b" * 100, "no"),
        # The rack that is down is one of the last.
        ("3", "abcdefghijklmnopqrstuvwxy" * 3 + "Z", "no"),
        ("['a', 'b', 'c']", "aabbccD", "yes"),
        ("['a', 'b', 'x']", "aabbcc", "no"),
    ],
)
def test_large_clusters_and_lists_of_racks(copies: str, racks: str, expected: str) -> None:
    text = cql_of({"us": 3}).replace("3", copies) + status_of({"us": racks})
    assert answered(text, {})["writes", "zone", ""] == expected


def test_a_status_alone_leaves_every_answer_open() -> None:
    answers = answered(status_of({"us": "abc"}), {})
    assert {word for (_, kind, _), word in answers.items() if kind != "now"} == {"depends"}
