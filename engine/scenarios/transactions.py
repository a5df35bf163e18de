"""Scenarios about compare-and-set: two people book the last seat."""

from msgspec import structs

from engine.commands import CompareAndSet, Configure, Read, Skew, Write
from engine.scenario import Scenario, timed
from engine.scenarios.presets import CASSANDRA
from engine.units import MS

_PAXOS = structs.replace(CASSANDRA, latency="EVEN", timeout_us=60 * MS)

LAST_SEAT = Scenario(
    name="last-seat",
    title="The last seat",
    claim="With quorums alone, two compare-and-sets can both be applied.",
    text=(
        "The key is the last seat on a flight, and it's empty. Clients A and B each read it from a majority, and write"
        " only if it's still empty. Both reads end before either write arrives, so both clients get the seat."
    ),
    nodes=3,
    settings=Configure(latency="EVEN"),
    script=timed((0, CompareAndSet("A", "x", "Mia")), (0.5, CompareAndSet("B", "x", "Lou"))),
    ends_us=6 * MS,
)

LAST_SEAT_WITH_PAXOS = Scenario(
    name="last-seat-with-paxos",
    title="The last seat, with Paxos",
    claim="With Paxos, only one of two compare-and-sets is applied.",
    text=(
        "Clients A and B want the same seat. B's coordinator has the higher ballot, so the replicas reject A's"
        " proposal. A's coordinator tries again, and finds the seat taken. B's booking took four rounds: prepare, read,"
        " propose, and commit. A plain write takes one."
    ),
    nodes=3,
    settings=_PAXOS,
    script=timed((0, CompareAndSet("A", "x", "Mia", via="n1")), (0.5, CompareAndSet("B", "x", "Lou", via="n3"))),
    ends_us=32 * MS,
)

PAXOS_AND_PLAIN_WRITES = Scenario(
    name="paxos-and-plain-writes",
    title="Paxos and plain writes",
    claim="A plain write ignores Paxos, so a compare-and-set can replace it without ever seeing it.",
    text=(
        "Client A books the seat for Mia if it's empty. Right after its coordinator has read the key, client B books"
        " it for Lou with a plain write, which no promise can stop. Both get OK. B's clock is 2 ms behind, so A's"
        " ballot is the later timestamp: Mia replaces Lou, although the seat was no longer empty."
    ),
    nodes=3,
    settings=_PAXOS,
    script=timed(
        (0, Skew("B", -2 * MS)),
        (1, CompareAndSet("A", "x", "Mia", via="n1")),
        (3.5, Write("B", "x", "Lou", via="n3")),
        (12, Read("B", "x", level="SERIAL")),
    ),
    ends_us=21 * MS,
)
