"""Scenarios about data centers and consistency levels."""

from engine.commands import Configure, Read, Write
from engine.datacenters import lay_out
from engine.scenario import Scenario, timed
from engine.units import MS

THREE_DATACENTERS = Scenario(
    name="three-datacenters",
    title="Three data centers",
    claim="With LOCAL_QUORUM, a write is OK before other data centers have it, so a read there can miss it.",
    text=(
        "Each of three data centers keeps three copies. Client A writes plum in Virginia, and two nodes there are"
        " enough. Right after its OK, client B reads in Tokyo. Two nodes there are enough, too, but plum is still on"
        " its way, so B gets apple. A moment later, B gets plum."
    ),
    nodes=9,
    settings=Configure(
        strategy="cassandra",
        versions="counter",
        datacenters=lay_out({"Virginia": 3, "Frankfurt": 3, "Tokyo": 3}),
        write_level="LOCAL_QUORUM",
        read_level="LOCAL_QUORUM",
        latency="EVEN",
        far_us=6 * MS,
        timeout_us=20 * MS,
    ),
    script=timed(
        (0, Write("A", "x", "apple")),
        (16, Write("A", "x", "plum")),
        (20.5, Read("B", "x")),
        (26, Read("B", "x")),
    ),
    ends_us=32 * MS,
)
