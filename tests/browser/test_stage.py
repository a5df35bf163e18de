"""The stage on screens of different sizes. tests/page/draw/stage.test.js checks what it shows."""

import random
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import msgspec
import pytest
from playwright.sync_api import Locator, Page, expect

from engine import Scenario, Simulation
from engine.model.changes import MessageState
from engine.model.commands import (
    AddClient,
    AddNode,
    Command,
    CompareAndSet,
    Crash,
    Gossip,
    Heal,
    Link,
    Partition,
    Read,
    RemoveNode,
    Restart,
    Skew,
    Slow,
)
from engine.model.datacenters import Datacenters, lay_out
from engine.model.outcomes import Refused
from tests.support.browser.pages import Open
from tests.support.browser.runs import Configure, Write, link
from tests.support.browser.stage_geometry import SCREENS, check_geometry
from tests.support.server import Server

pytestmark = pytest.mark.browser

RUN_COUNT = 9

SETTINGS = {
    "client": Configure(versions="counter"),
    "coordinator": Configure(strategy="coordinator", versions="vector"),
    "leader": Configure(strategy="leader"),
    "sloppy": Configure(sloppy=True, versions="clock"),
    "paxos": Configure(strategy="cassandra", versions="clock"),
    "sessions": Configure(session="version", w=1, r=1),
}


def node(page: Page, name: str) -> Locator:
    return page.locator(f"#stage [data-node={name}]")


def story(nodes: list[str], clients: list[str]) -> Iterator[Command]:
    """Yield commands that bring every kind of mark onto the stage, also for nodes that aren't neighbors."""
    writer, reader = clients[0], clients[-1]
    yield Write(writer, "x", "apple")
    yield Crash(nodes[len(nodes) // 2])
    yield Write(writer, "x", "a wedding cake with 200 plums")
    yield Restart(nodes[len(nodes) // 2])
    yield Read(reader, "x")
    yield Gossip()
    yield Slow(nodes[0], 2)
    yield Skew(reader, 250_000)
    yield Link(reader, nodes[-1], loss=0.5)
    yield Write(reader, "y", "fig")
    if len(nodes) > 1:
        yield Partition(((*nodes[1::2], writer), (*nodes[::2], *clients[1:])))
        yield Write(writer, "x", "mango")


def story_of_places(nodes: list[str], clients: list[str], datacenters: Datacenters) -> Iterator[Command]:
    """Yield the usual story, and then what only happens with data centers."""
    yield from story(nodes, clients)
    for datacenter in datacenters[:2]:
        own = (*datacenter.nodes, *datacenter.clients)
        yield Partition((own, tuple(actor for actor in nodes + clients if actor not in own)))
        yield Write(clients[0], "x", "pear")
        yield Read(clients[-1], "x", via=nodes[0], level="ALL")
    yield Heal()
    yield AddClient()
    yield AddNode(datacenters[0].name)
    yield Write(clients[0], "x", "kiwi", level="EACH_QUORUM")
    yield RemoveNode(nodes[0])
    yield Read(clients[-1], "x")


def run_of(node_count: int, client_count: int, kind: str = "client", datacenters: Datacenters = ()) -> dict[str, Any]:
    """Return the changes of the story, and moments with messages in flight and after each command's outcome."""
    nodes, clients = [f"n{i + 1}" for i in range(node_count)], [chr(ord("A") + i) for i in range(client_count)]
    settings = Configure(strategy=kind, datacenters=datacenters) if datacenters else SETTINGS[kind]
    if kind == "cassandra":
        settings = msgspec.structs.replace(settings, write_level="LOCAL_QUORUM", read_level="LOCAL_QUORUM")
    if settings.sloppy:
        settings = msgspec.structs.replace(settings, n=min(3, node_count))
    scenario = Scenario(name="t", title="", claim="", nodes=node_count, clients=tuple(clients), settings=settings)
    simulation, moments = Simulation(scenario, seed=node_count), []
    for command in story_of_places(nodes, clients, datacenters) if datacenters else story(nodes, clients):
        rivals = clients if kind == "paxos" and isinstance(command, Write) else ()
        for variant in [CompareAndSet(client, "x", command.value) for client in rivals] or [command]:
            simulation.apply(variant)
        if isinstance(command, Write | Read | Gossip):
            later_us = (400, 400_000) if kind in ("client", "sloppy", "sessions") else (400, 1500, 3500, 400_000)
            moments += [simulation.now_us + us for us in later_us]
        simulation.run_until(simulation.now_us + 500_000)
    return {"changes": msgspec.to_builtins(simulation.take_changes()), "moments": moments}


@pytest.mark.release("layout")
@pytest.mark.parametrize("kind", SETTINGS)
def test_nothing_overlaps_with_up_to_nine_nodes(server: Server, open_page: Open, kind: str) -> None:
    runs = {f"{n} nodes, {c} clients": run_of(n, c, kind) for n in range(1, 10) for c in (1, 2, 3)}
    check_geometry(open_page(link(server, until_ms=1)), runs)


def test_nothing_overlaps_with_few_or_many_nodes_and_each_strategy(server: Server, open_page: Open) -> None:
    runs = {kind: run_of(5, 2, kind) for kind in ("coordinator", "leader", "paxos")}
    runs |= {"one node": run_of(1, 1), "nine nodes": run_of(9, 3)}
    check_geometry(open_page(link(server, until_ms=1)), runs, [SCREENS[-1]])


def random_run(seed: int) -> dict[str, Any]:
    """Return a run in which Ada and Ben write and read on five nodes, and random moments with messages in flight."""
    rng = random.Random(seed)
    settings = Configure(strategy=("client", "coordinator", "leader")[seed % 3], versions="counter")
    simulation = Simulation(Scenario(name="t", title="", claim="", nodes=5, settings=settings), seed)
    for value in rng.sample(("apple", "plum", "mango", "pear", "berry"), 4):
        client, node = rng.choice("AB"), f"n{rng.randint(1, 5)}"
        with suppress(Refused):
            simulation.apply(rng.choice((Crash(node), Restart(node), Heal(), Slow(node, 2))))
        simulation.apply(rng.choice((Write(client, "x", value), Write(client, "x", value), Read(client, "x"))))
        # Some operations overlap.
        simulation.run_until(simulation.now_us + rng.choice((1000, 30_000, 30_000)))
    changes = simulation.take_changes()
    flights = [
        change.fields
        for change in changes
        if isinstance(change.fields, MessageState) and change.fields.fate == "in_flight"
    ]
    chosen = rng.choices(flights, [flight.due_us - flight.sent_us for flight in flights], k=6)
    moments = sorted(min(simulation.now_us, rng.randint(flight.sent_us, flight.due_us)) for flight in chosen)
    return {"changes": msgspec.to_builtins(changes), "moments": moments}


@pytest.mark.release("layout")
def test_messages_between_five_nodes_have_labels(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=1))
    runs = {f"seed {seed}": random_run(seed) for seed in range(RUN_COUNT)}
    for screen in (SCREENS[0], SCREENS[-1]):
        counts = check_geometry(page, runs, [screen])
        assert counts["labeled"] >= 0.95 * counts["messages"] > RUN_COUNT


def places(*sizes: int, racks: int = 1, clients: str = "AB") -> dict[str, Any]:
    names = ["Virginia", "Frankfurt", "Tokyo", "A very long name for a place"]
    datacenters = lay_out(dict(zip(names, sizes, strict=False)), racks=racks, clients=clients)
    return run_of(sum(sizes), len(clients), "cassandra", datacenters)


@pytest.mark.release("layout")
def test_nothing_overlaps_with_data_centers(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=1, scenario="three-datacenters"))
    expect(page.locator("#stage .datacenter")).to_have_count(3)
    runs = {
        "3 + 3 + 3": places(3, 3, 3),
        "three clients": places(3, 3, 3, racks=2, clients="ABC"),
        "5 + 1": places(5, 1, racks=2),
        "four places": places(2, 2, 2, 2, clients="ABCDE"),
    }
    check_geometry(page, runs)


@pytest.mark.release("layout")
def test_fifty_nodes_fit(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=1))
    runs = {f"{n} nodes, {c} clients": run_of(n, c) for n, c in ((16, 2), (50, 26))}
    check_geometry(page, runs, [(1366, 650), (320, 640)])
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
