"""Each command's docstring lists exactly the codes with which it can be refused. The random runs check that, too."""

from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import pytest
from msgspec import structs

import quorumscope as qs
from engine import Refused, Simulation
from engine.cluster.client import PENDING_MAX
from engine.console.console import WAITING_MAX
from engine.model.commands import COMMANDS, Command
from engine.model.datacenters import Datacenter, lay_out
from engine.model.datatypes import ITEMS_MAX
from engine.model.settings import CLIENTS_MAX, NODES_MAX
from tests.support import ROOT
from tests.support.catalog import documented_refusals, refusal_codes
from tests.support.engine import Story, story_of
from tests.support.protocols import chain_replication
from tests.support.recorded import assert_recorded

WRITE = qs.Write("A", "x", "apple")
NODES = ("n1", "n2", "n3", "n4", "n99")
# The real limit takes seconds to reach.
BEATS_MAX = 10


def after(*steps: Command | int, nodes: int = 3, **settings: Any) -> Story:
    """Return a cluster after some commands, and pauses in milliseconds."""
    story = story_of(nodes, **settings)
    for step in steps:
        if isinstance(step, int):
            story.wait(step)
        else:
            story.do(step)
    return story


def clusters() -> Iterator[Story]:
    """Yield clusters in all the states that make them refuse something."""
    for datatype in ("register", "counter", "set"):
        yield after(datatype=datatype, strategy="coordinator", n=1)
        yield after(datatype=datatype, strategy="cassandra", datacenters=lay_out({"us": 2, "eu": 1}))
    yield after(strategy="coordinator", versions="vector")
    yield after(WRITE, strategy="chain")
    yield after(session="sticky")

    # Faults
    yield after(WRITE, qs.Hold("m1"), qs.Crash("n1"), qs.Freeze("n2"))
    yield after(qs.Crash("n1"), qs.Crash("n2"), qs.Crash("n3"))
    yield after(WRITE, 10, qs.Crash("n1"), qs.Crash("n2"), qs.Crash("n3"), n=1)
    yield after(WRITE, 10, qs.RemoveNode("n1"), n=2)
    yield after(WRITE, 1)  # Its replies are in flight.

    # A leader
    for steps in (
        [qs.Crash("n1")],
        [qs.Crash("n2"), qs.Crash("n3")],
        [qs.Wipe("n2")],
        [qs.AddNode()],
        [qs.RemoveNode("n3")],
    ):
        yield after(WRITE, 10, *steps, strategy="leader")

    # Limits
    yield after(*[WRITE] * PENDING_MAX)
    yield after(*[qs.AddClient()] * (CLIENTS_MAX - 2), nodes=NODES_MAX)
    yield after(*(qs.AddItem("A", "x", f"item {number}") for number in range(ITEMS_MAX)), datatype="set")
    yield after(qs.Crash("n1"), qs.Traffic("steady"), 8 * BEATS_MAX, nodes=1)
    crowded = after(WRITE)
    network = crowded.sim._cluster.network
    while not network.is_full:
        network.duplicate("m1")
    yield crowded
    busy = Story(Simulation(qs.SCENARIOS["console"], 1))
    busy.do(*[qs.EnterLine("sleep 1")] * WAITING_MAX)
    yield busy


def operations() -> Iterator[Command]:
    """Yield each kind of operation: plain, and with each option that it has."""
    options = [("client", "Z"), ("w", 9), ("r", 9), ("level", "ANY"), ("level", "SERIAL"), ("timestamp_us", 1)]
    options += [(name, node) for name in ("via", "read_from") for node in NODES]
    with_value = [kind("A", "x", "pear") for kind in (qs.Write, qs.CompareAndSet, qs.AddItem, qs.RemoveItem)]
    without_value = [kind("A", "x") for kind in (qs.Read, qs.Delete, qs.Increment, qs.Clear)]
    for operation in (*with_value, *without_value):
        yield operation
        yield from (structs.replace(operation, **{name: value}) for name, value in options if hasattr(operation, name))


def other_commands() -> Iterator[Command]:
    yield from (qs.Workload(0), qs.AddClient(), qs.RestartAll(), qs.Heal(), qs.Repair(), qs.Compact())
    yield from (qs.SkipTime(1), qs.AddNode(), qs.AddNode("mars"), qs.EnterLine("sleep 1"))
    yield from (qs.Traffic("off"), qs.Traffic("steady"))
    for node in NODES:
        yield from (kind(node) for kind in (qs.Crash, qs.Restart, qs.Wipe, qs.Freeze, qs.Thaw))
        yield from (kind(node) for kind in (qs.Gossip, qs.Repair, qs.Compact, qs.Promote, qs.RemoveNode))
        yield from (qs.Slow(node, 2), qs.Skew(node, 1), qs.Link("n1", node), qs.Partition((("n1",), (node,))))
    for message in ("m1", "m2", "m3", "m4"):
        yield from (kind(message) for kind in (qs.Hold, qs.Release, qs.Drop, qs.Duplicate, qs.Deliver))
        yield qs.Mishandle(message, "hide_record")
    yield from (qs.Configure(), qs.Configure(n=9), qs.Configure(vnodes=1), qs.Configure(latency="FAST"))
    yield from (qs.Configure(strategy="leader"), qs.Configure(strategy="magic"))
    for rack in (("n1",), ("n1", "n1"), ("n1", "n2", "n3")):
        yield qs.Configure(datacenters=(Datacenter("us", 9, (rack,)),))


@pytest.fixture(scope="module")
def refusals() -> list[tuple[type, Refused]]:
    """How any of the clusters refuses any command."""
    found = []
    with chain_replication(), patch("engine.cluster.traffic.BEATS_MAX", BEATS_MAX):
        for story in clusters():
            for command in (*operations(), *other_commands()):
                try:
                    story.sim.check(command)
                except Refused as refused:
                    found.append((type(command), refused))
    return found


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command_lists_the_refusals_that_occur(command: type, refusals: list[tuple[type, Refused]]) -> None:
    assert command in map(type, (*operations(), *other_commands())), "Add the command to this file."
    assert documented_refusals(command) == {refused.code for kind, refused in refusals if kind is command} - {"invalid"}


def test_some_command_lists_each_code_of_the_engine() -> None:
    documented = {code for command in COMMANDS for code in documented_refusals(command)}
    assert refusal_codes((ROOT / "engine").rglob("*.py")) - documented == {"invalid", "time_runs_forward", "too_long"}


def test_a_refusal_names_its_field_and_its_facts(refusals: list[tuple[type, Refused]]) -> None:
    lines = {
        f"{refused.code} of {kind.__name__}.{refused.field}: {sorted(refused.facts)}" for kind, refused in refusals
    }
    assert_recorded(__file__, "fields", "\n".join(sorted(lines)))
