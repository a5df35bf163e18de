"""Scenarios about counters and sets."""

from msgspec.structs import replace

from engine.commands import AddItem, Clear, Configure, Heal, Increment, Link, Read, RemoveItem, Skew
from engine.scenario import Scenario, timed
from engine.units import MS

CART_SIBLINGS = Scenario(
    name="cart-siblings",
    title="The item that comes back",
    claim="If siblings merge by union, no added item is lost, but a removed one can come back.",
    text=(
        "This is Dynamo’s shopping cart. Clients A and B both know that it has an apple. At the same time, A removes"
        " the apple, and B adds a plum. Each writes the whole cart, so the nodes keep two siblings. A read merges them"
        " by union. The plum is there, but so is the apple, because B’s cart still had it."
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

CART_CRDT = replace(
    CART_SIBLINGS,
    name="cart-crdt",
    title="A set that merges",
    claim="An observed-remove set keeps a concurrent add, and a removed item stays removed.",
    text=(
        "The same story as “The item that comes back”, but the cart is a CRDT. Clients send only their change. The"
        " nodes keep a record for each add, and A’s removal replaces the add of the apple that A has seen. B’s plum"
        " says nothing about apples, so the cart ends up with just the plum."
    ),
    settings=Configure(datatype="set", latency="EVEN"),
)

COUNTED_TWICE = Scenario(
    name="counted-twice",
    title="An increment counts twice",
    claim="A counter loses no increment, but one that a client retries can count twice.",
    text=(
        "Client A adds 1 through n1. All nodes store it, but n1’s answer is lost. So A sends the increment again, to"
        " another node. That node can’t know that it’s the same one, and adds it to its own sum. Client B reads 2."
        " That’s why Cassandra’s drivers don’t retry an increment unless you tell them to."
    ),
    nodes=3,
    settings=Configure(strategy="cassandra", datatype="counter", retries=1, timeout_us=5 * MS, latency="EVEN"),
    script=timed(
        (0, Link("n1", "A", loss=1)),
        (0, Increment("A", "x", via="n1")),
        (6, Heal()),
        (14, Read("B", "x")),
    ),
    ends_us=20 * MS,
)

SET_TIMESTAMPS = Scenario(
    name="set-timestamps",
    title="A set that loses an add",
    claim="If timestamps decide for each item, the tombstone of a new set can hide items that are added later.",
    text=(
        "In Cassandra and ScyllaDB, creating a row with a set first clears that set, with a tombstone. Client A does"
        " that, and its clock is 10 ms ahead. Then client B adds apple and plum, and gets OK for both. But apple has an"
        " earlier timestamp than the tombstone, so a read finds only plum."
    ),
    nodes=3,
    settings=Configure(strategy="cassandra", datatype="set", merge="timestamps", latency="EVEN"),
    script=timed(
        (0, Skew("A", 10 * MS)),
        (0, Clear("A", "x")),
        (6, AddItem("B", "x", "apple")),
        (12, AddItem("B", "x", "plum")),
        (18, Read("B", "x")),
    ),
    ends_us=24 * MS,
)
