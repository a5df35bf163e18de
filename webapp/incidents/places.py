"""Incidents about data centers and zones."""

from engine.commands import Crash, Write
from engine.datacenters import lay_out
from engine.units import MS
from webapp.incidents.incident import Fix, Incident, cassandra

EACH_QUORUM = Incident(
    name="each-quorum",
    system="Orleans on Cassandra",
    source="https://github.com/dotnet/orleans/pull/9171",
    title="One data center stops the writes in all three",
    report=(
        "A contributor pointed out that writes at EACH_QUORUM become impossible if a single data center is unreachable."
        " They proposed QUORUM for both reads and writes, which is just as consistent."
    ),
    text="Tokyo goes down. Six of nine replicas are still up, but the write is Unavailable.",
    nodes=9,
    settings=cassandra(
        datacenters=lay_out({"Virginia": 3, "Frankfurt": 3, "Tokyo": 3}, clients=("A",)),
        write_level="EACH_QUORUM",
        read_level="LOCAL_QUORUM",
        far_us=1 * MS,
    ),
    steps=(
        (0, Write("A", "x", "apple", via="n1")),
        *((8, Crash(node)) for node in ("n7", "n8", "n9")),
        (10, Write("A", "x", "pear", via="n1")),
    ),
    lasts_ms=8,
    fix=Fix(
        "Write and read at QUORUM",
        "Any five of the nine replicas are enough. The price is that reads now wait for another data center, too.",
        {"write_level": "QUORUM", "read_level": "QUORUM"},
    ),
)

FAR_COORDINATOR = Incident(
    name="far-coordinator",
    system="Astyanax on Cassandra",
    source="https://github.com/Netflix/astyanax/issues/268",
    title="LOCAL_QUORUM in the wrong data center",
    report=(
        "A user expected requests at LOCAL_QUORUM to stay in the client’s data center. The driver sometimes sent them"
        " to a node in the other one."
    ),
    text=(
        "“Local” means the coordinator’s data center. Ada in Virginia picks n4 in Tokyo, so Tokyo’s replicas"
        " count, and the write takes 10 ms. The places and sizes are our own."
    ),
    nodes=6,
    settings=cassandra(
        datacenters=lay_out({"Virginia": 3, "Tokyo": 3}, clients=("A",)),
        write_level="LOCAL_QUORUM",
        read_level="LOCAL_QUORUM",
        timeout_us=20 * MS,
    ),
    steps=((0, Write("A", "x", "apple", via="n4")),),
    lasts_ms=13,
    fix=Fix(
        "Tell the driver which data center is local",
        "Ada only talks to nodes in Virginia. Their replicas count, and the write takes 4 ms.",
        steps=((0, Write("A", "x", "apple")),),
    ),
)

TWO_ZONES = Incident(
    name="two-zones",
    system="Cortex",
    source="https://github.com/cortexproject/cortex/issues/2351",
    title="Three copies in two zones",
    report=(
        "A user asked to keep three copies in only two zones, to save traffic and still survive the loss of one zone."
        " The reply was that this guarantee depends on having at most one copy in each zone."
    ),
    text=(
        "This run only models the rule. n1 and n2 share a zone, which the picture calls a rack. It goes down with two"
        " of the three copies, so there’s no quorum."
    ),
    settings=cassandra(datacenters=lay_out({"Region": 3}, racks=2, clients=("A",))),
    steps=(
        (0, Write("A", "x", "apple", via="n3")),
        *((5, Crash(node)) for node in ("n1", "n2")),
        (7, Write("A", "x", "pear", via="n3")),
    ),
    fix=Fix(
        "Use as many zones as copies",
        "Each node has its own zone. Losing n1’s zone costs one copy, and the other two are a quorum.",
        {"datacenters": lay_out({"Region": 3}, racks=3, clients=("A",))},
        steps=((5, Crash("n1")),),
    ),
)
