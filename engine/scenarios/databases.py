"""Scenarios about what real databases add to quorums. The incidents and the lessons have more runs."""

from msgspec.structs import replace

from engine.model.commands import (
    AddItem,
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Read,
    RemoveItem,
    Repair,
    Restart,
    SkipTime,
    Write,
)
from engine.model.datacenters import lay_out
from engine.model.scenario import Scenario, timed
from engine.model.settings import far_timeout_us
from engine.model.units import DAY, MS
from engine.protocols.cassandra.defaults import CASSANDRA

DELETED_VALUE_RETURNS = Scenario(
    name="deleted-value-returns",
    title="A deleted value returns",
    claim="If a replica misses a delete and stays down for longer than the grace period, the value comes back.",
    text=(
        "Ada deletes plum while n3 is down. n1 and n2 keep a tombstone for 10 days, and then purge it. After 11 days,"
        " n3 restarts, and it still has plum. Nothing says that plum was deleted, so a repair copies it to the others,"
        " and Ben reads it."
    ),
    nodes=3,
    settings=Configure(versions="counter", tombstone_gc="timeout", latency="EVEN", timeout_us=6 * MS),
    script=timed(
        (0, Write("A", "x", "plum")),
        (3, Crash("n3")),
        (4, Delete("A", "x")),
        (9, SkipTime(11 * DAY)),
        (13, Restart("n3")),
        (15, Repair("n3")),
        (22, Read("B", "x")),
    ),
    ends_us=26 * MS,
)

THREE_DATACENTERS = Scenario(
    name="three-datacenters",
    title="A read across an ocean",
    claim="With LOCAL_QUORUM, a write is OK before other data centers have it, so a read there can miss it.",
    text=(
        "Each of three data centers keeps three copies. Ada writes plum in Virginia, and two nodes there are enough."
        " Right after her OK, Ben reads in Tokyo. Two nodes there are enough, too, but plum is still on its way, so Ben"
        " gets apple. Once plum has crossed the ocean, which takes 40 ms, Ben gets it."
    ),
    nodes=9,
    settings=Configure(
        strategy="cassandra",
        versions="counter",
        datacenters=lay_out({"Virginia": 3, "Frankfurt": 3, "Tokyo": 3}),
        write_level="LOCAL_QUORUM",
        read_level="LOCAL_QUORUM",
        latency="EVEN",
        far_us=40 * MS,
        timeout_us=far_timeout_us(40 * MS),
    ),
    script=timed(
        (0, Write("A", "x", "apple")),
        (83, Write("A", "x", "plum")),
        (93, Read("B", "x")),
        (128, Read("B", "x")),
    ),
    ends_us=168 * MS,
)

STICKY_CLIENT = Scenario(
    name="sticky-client",
    title="A sticky client has to switch",
    claim="A client that keeps to one replica doesn’t go back, until that replica is down.",
    text=(
        "Only n1 is up when Ada writes plum. Then the others are back, and Ben keeps reading from n1, so he gets plum"
        " every time. When n1 crashes, Ben has to switch to another replica, and gets apple."
    ),
    nodes=3,
    settings=Configure(w=1, r=1, versions="counter", session="sticky", latency="EVEN"),
    script=timed(
        (0, Write("A", "x", "apple")),
        (4, Crash("n2")),
        (4, Crash("n3")),
        (5, Write("A", "x", "plum")),
        (9, Read("B", "x")),
        (17, Restart("n2")),
        (17, Restart("n3")),
        (18, Read("B", "x")),
        (22, Crash("n1")),
        (23, Read("B", "x")),
    ),
    ends_us=30 * MS,
)


LAST_SEAT_WITH_PAXOS = Scenario(
    name="last-seat-with-paxos",
    title="The last seat, with Paxos",
    claim="With Paxos, only one of two compare-and-sets is applied.",
    text=(
        "Ada and Ben want the same seat. Ben’s coordinator has the higher ballot, so the replicas reject Ada’s"
        " proposal. Ada’s coordinator tries again, and finds the seat taken. Ben’s booking took four rounds: prepare,"
        " read, propose, and commit. A plain write takes one."
    ),
    nodes=3,
    settings=replace(CASSANDRA, latency="EVEN", timeout_us=60 * MS),
    script=timed((0, CompareAndSet("A", "x", "Mia", via="n1")), (0.5, CompareAndSet("B", "x", "Lou", via="n3"))),
    ends_us=32 * MS,
)

CART_SIBLINGS = Scenario(
    name="cart-siblings",
    title="The item that comes back",
    claim="If siblings merge by union, no added item is lost, but a removed one can come back.",
    text=(
        "This is Dynamo’s shopping cart. Ada and Ben both know that it has an apple. At the same time, Ada removes the"
        " apple, and Ben adds a plum. Each writes the whole cart, so the nodes keep two siblings. A read merges them by"
        " union. The plum is there, but so is the apple, because Ben’s cart still had it."
    ),
    nodes=3,
    settings=Configure(datatype="set", merge="siblings", latency="EVEN"),
    script=timed(
        (0, AddItem("A", "x", "apple")),
        (4, Read("B", "x")),
        (8, RemoveItem("A", "x", "apple")),
        (8, AddItem("B", "x", "plum")),
        (12, Read("A", "x")),
    ),
    ends_us=16 * MS,
)
