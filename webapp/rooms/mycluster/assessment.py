"""Which failures a cluster survives, and what its operations cost. Both come from runs, not from formulas."""

import math
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Literal, TypeAlias, get_args

from msgspec import Struct, structs

from engine import Scenario, Simulation
from engine.changes import ClusterState, Fact, OperationState
from engine.checks.guarantees import Promise, promises
from engine.cluster import first_settings
from engine.cluster.placement import Placement, token_of
from engine.commands import Crash, OperationCommand, Read, Write
from engine.datacenters import Datacenters, lay_out
from engine.units import MS, SECOND
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.rooms.mycluster.cluster import MyCluster, has_levels
from webapp.rooms.walkthrough import Sentence

SAMPLES_MAX = 1_000
# The most samples times replicas. That takes a browser a few seconds.
MESSAGES_MAX = 4_500

Survival: TypeAlias = Literal["yes", "failover", "no"]
"""From best to worst. "failover": the operation only works for a client in another data center."""


class Failure(Struct, frozen=True):
    """Whether reads and writes of every key still work if any one node or zone is down, or this ``datacenter``."""

    kind: Literal["node", "zone", "datacenter"]
    datacenter: str
    reads: Survival
    writes: Survival


class Latency(Struct, frozen=True):
    """How long an operation takes for its client while all nodes are up: the median, and the 99th percentile."""

    p50_ms: float
    p99_ms: float


class Section(Struct, frozen=True):
    """A part of the report. The first row of its ``table`` has the headings."""

    lines: list[Sentence]
    table: list[list[Sentence]] = []

    def text(self, title: str) -> str:
        rows = [[sentence(cell.code, cell.facts) for cell in row] for row in self.table]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        table = ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
        return "\n  ".join([title, *table, *(sentence(line.code, line.facts) for line in self.lines)])


class Assessment(Struct, frozen=True):
    """What can go wrong in a cluster. To read it, print it.

    Attributes:
        scenario: The cluster, for a ``Simulation``. The client is in its first data center.
        settings: Its settings, including the defaults.
        promises: The rows of the guarantees card. Each has a ``name``, whether it ``holds``, and the ``reason``.
        failures: Whether ``reads`` and ``writes`` work (yes, failover, or no) if one ``kind`` of thing is down: a node,
            a zone, or a ``datacenter``.
        reads: How long a read takes, as ``p50_ms`` and ``p99_ms``. It's None if one of them wasn't OK.
        writes: The same for a write.
        report: What the page and the terminal say: ``summary``, ``failures``, ``costs``, and ``simplified``.
    """

    scenario: Scenario
    settings: ClusterState
    promises: list[Promise]
    failures: list[Failure]
    reads: Latency | None
    writes: Latency | None
    report: dict[str, Section]

    def __str__(self) -> str:
        def row(promise: Promise) -> list[Sentence]:
            codes = f"guarantees.{promise.holds}.{promise.name}", f"guarantees.why.{promise.reason}"
            facts: dict[str, Fact] = {"count": promise.count, "reason": promise.reason}
            return [_say(f"holds.{promise.holds}"), *(Sentence(code, facts) for code in codes)]

        summary = self.report["summary"].text(self.scenario.title)
        card = Section([], [*map(row, self.promises)]).text(sentence("guarantees.heading"))
        others = (part.text(sentence(f"mycluster.{name}")) for name, part in self.report.items() if name != "summary")
        return "\n\n".join([summary, card, *others])


def assess(cluster: MyCluster) -> Assessment:
    """Run a cluster with each failure, and without any. Raises Refused if its settings conflict."""
    scenario, settings = cluster.scenario, first_settings(cluster.scenario)
    places = settings.datacenters or lay_out({"": settings.n}, nodes=[settings.nodes], racks=cluster.zones)
    failures = list(_failures(scenario, places))
    samples = min(SAMPLES_MAX, MESSAGES_MAX // settings.n)
    simulation = Simulation(scenario, 1)
    writes = _latency(simulation, [Write("A", f"k{number}", "apple") for number in range(samples)])
    reads = _latency(simulation, [Read("A", f"k{number}") for number in range(samples)])

    client = [_say("from", name=places[0].name)] if len(places) > 1 else []
    failover = [_say("failover_how")] if any("failover" in (one.reads, one.writes) for one in failures) else []
    survived = [
        [_say(f"down.{one.kind}", name=one.datacenter), _say(f"works.{one.reads}"), _say(f"works.{one.writes}")]
        for one in failures
    ]
    costs = [[_say("reads"), *_times(reads)], [_say("writes"), *_times(writes)]]
    report = {
        "summary": _summary(cluster, settings, places),
        "failures": Section(
            [*client, _say("failures_how"), *failover], [[*map(_say, ("down", "reads", "writes"))], *survived]
        ),
        "costs": Section(
            [*client, _say("costs_how", count=samples, latency=settings.latency)],
            [[*map(_say, ("operation", "p50", "p99"))], *costs],
        ),
        "simplified": Section([Sentence(one) for one in ENGLISH.words if f"mycluster.{cluster.preset}." in one]),
    }
    return Assessment(scenario, settings, list(promises(settings).values()), failures, reads, writes, report)


def _say(code: str, **facts: Fact) -> Sentence:
    return Sentence(f"mycluster.{code}", facts)


def _times(cost: Latency | None) -> list[Sentence]:
    return [_say("ms", ms=f"{ms:.1f}") for ms in structs.astuple(cost)] if cost else [_say("works.no")] * 2


def _summary(cluster: MyCluster, settings: ClusterState, places: Datacenters) -> Section:
    """Describe the cluster, our assumptions, and the parts that we ignore."""
    write, read = f"w = {settings.w}", f"r = {settings.r}"
    if has_levels(settings):
        write, read = settings.write_level, settings.read_level
    ignores_zones = not settings.datacenters and 1 < cluster.zones < settings.nodes and settings.n > 1
    lines = [_say("levels", write_level=write, read_level=read)]
    lines += [_say("place", name=one.name, n=one.n, nodes=len(one.nodes), zones=len(one.racks)) for one in places]
    lines += [_say(f"note.{note}") for note in (*cluster.notes, *(["zones_ignored"] if ignores_zones else []))]
    return Section(lines)


def _failures(scenario: Scenario, places: Datacenters) -> Iterator[Failure]:
    """Yield the worst case of a node, that of a zone, and the loss of each data center."""
    settings = first_settings(scenario)
    members = tuple(node for one in places for node in one.nodes)
    placement = Placement(members, settings.vnodes, *settings.quorums, 0, settings.datacenters)
    ranges = [frozenset(placement.after(token)) for token in placement.ring.tokens]
    # Each data center gets a client, to find out whether a failover would help.
    clients = tuple(f"c{number}" for number in range(len(places)))
    homes = tuple(structs.replace(one, clients=(c,)) for one, c in zip(settings.datacenters, clients, strict=False))
    even = structs.replace(scenario.settings, datacenters=homes, latency="EVEN")
    scenario = structs.replace(scenario, clients=clients, settings=even)

    def worst(*choices: Sequence[tuple[str, ...]]) -> list[Survival]:
        """Of each list of groups, crash the one that holds the most replicas of any key, and use that key."""
        results = []
        for groups in choices:
            lost = {group: [len(replicas.intersection(group)) for replicas in ranges] for group in groups}
            group = max(groups, key=lambda group: max(lost[group]))
            key = _key_with(max(lost[group]), lost[group], placement.ring.tokens)
            results.append(_survival(scenario, group, key))
        return [max(column, key=get_args(Survival).index) for column in zip(*results, strict=True)]

    yield Failure("node", "", *worst(*([(node,) for node in one.nodes] for one in places)))
    yield Failure("zone", "", *worst(*(one.racks for one in places)))
    for one in places:
        yield Failure("datacenter", one.name, *worst([one.nodes]))


def _key_with(wanted: int, numbers: list[int], tokens: list[int]) -> str:
    """Return a key in a range of the ring that has this number. Each range ends at one of the tokens."""
    keys = (f"k{number}" for number in count())
    return next(key for key in keys if numbers[bisect_left(tokens, token_of(key)) % len(tokens)] == wanted)


def _survival(scenario: Scenario, down: tuple[str, ...], key: str) -> list[Survival]:
    """Write a key and crash some nodes. Return whether a read then finds the value, and whether a write is OK."""
    simulation, clients = Simulation(scenario, 1), scenario.clients
    _run(simulation, Write(clients[0], key, "apple"))
    for node in down:
        simulation.apply(Crash(node))
    simulation.run_until(simulation.now_us + (scenario.settings.detect_after_us or 0))
    # A sloppy read can be OK without any replica, but then it finds nothing.
    reads = (_run(simulation, Read(client, key)).value == "apple" for client in clients)
    writes = (_run(simulation, Write(client, key, "plum")).outcome == "ok" for client in clients)
    return ["yes" if next(works) else "failover" if any(works) else "no" for works in (reads, writes)]


def _latency(simulation: Simulation, commands: list[OperationCommand]) -> Latency | None:
    times_us = []
    for command in commands:
        operation = _run(simulation, command)
        if operation.outcome != "ok" or operation.responded_us is None:
            return None
        times_us.append(operation.responded_us - operation.invoked_us)
    times_us.sort()
    return Latency(*(times_us[math.ceil(share * len(times_us)) - 1] / MS for share in (0.5, 0.99)))


def _run(simulation: Simulation, command: OperationCommand) -> OperationState:
    """Run an operation until it has an outcome, and its last messages have had time to arrive."""
    simulation.apply(command)
    while True:
        simulation.run_until(simulation.now_us + SECOND // 2)
        for change in simulation.take_changes():
            if isinstance(change.fields, OperationState) and change.fields.outcome != "pending":
                return change.fields
