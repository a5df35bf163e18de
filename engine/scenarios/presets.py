"""The settings of well-known systems, and a cluster of each.

docs/ideas/simplifications.md says what we simplify.
"""

from msgspec.structs import replace

from engine.model.commands import Configure
from engine.model.datacenters import lay_out
from engine.model.scenario import Scenario
from engine.model.settings import NEAR_ROUND_TRIP_US, far_timeout_us
from engine.model.units import MS, SECOND
from engine.protocols.cassandra.defaults import CASSANDRA

DYNAMO = Configure(
    strategy="coordinator",
    n=3,
    w=2,
    r=2,
    versions="vector",
    sloppy=True,
    read_repair="async",
    gossip_mode="push_pull",
    gossip_digest="merkle",
    merge="siblings",
    timeout_us=300 * MS,
)
"""Amazon's Dynamo (DeCandia et al. 2007, sections 4.4 to 4.7, 5, and 6). It names no timeout, so this is its SLA."""

RIAK = replace(DYNAMO, merge="crdt", timeout_us=60 * SECOND, vnodes=13)
"""Riak KV with the default properties of a new bucket type. Five nodes share the 64 partitions of its default ring."""

_CASSANDRA_CLUSTER = Scenario(
    name="cassandra",
    title="Cassandra",
    claim="Each of three racks has one copy, so QUORUM works while a whole rack is down.",
    text=(
        "This cluster is yours: six nodes in three racks, and a keyspace with three copies. Quorums are strict,"
        " the last write wins, and a read repairs before it answers."
    ),
    nodes=6,
    settings=replace(CASSANDRA, latency="LNKD-SSD", datacenters=lay_out({"datacenter1": 3}, nodes=[6], racks=3)),
)

PRESETS: dict[str, Scenario] = {
    "dynamo": Scenario(
        name="dynamo",
        title="Dynamo",
        claim="Writes go on while two of a key’s three replicas are down, because other nodes fill in.",
        text=(
            "This cluster is yours, with the settings of Amazon’s paper: n = 3, w = 2, and r = 2. Quorums are sloppy,"
            " concurrent writes become siblings, and reads repair in the background."
        ),
        settings=replace(DYNAMO, latency="LNKD-SSD"),
    ),
    "cassandra": _CASSANDRA_CLUSTER,
    "scylladb": replace(_CASSANDRA_CLUSTER, name="scylladb", title="ScyllaDB"),
    "riak": Scenario(
        name="riak",
        title="Riak",
        claim="If two clients write without reading first, both values stay as siblings.",
        text=(
            "This cluster is yours, with the defaults of a new bucket type: three copies, quorums of two, and"
            " siblings. Riak follows Dynamo closely, so fallback nodes count for a quorum."
        ),
        settings=replace(RIAK, latency="LNKD-SSD"),
    ),
}
"""Clusters with their real timeouts, by name."""


def for_watching(scenario: Scenario) -> Scenario:
    """Return a cluster whose waits are a few round trips long. In slow motion, a real timeout would take an hour."""
    settings = scenario.settings
    if settings.latency == "UNIFORM":
        return scenario
    round_trip_us = NEAR_ROUND_TRIP_US + 2 * (settings.far_us or 0)
    waits = {"timeout_us": 5 * round_trip_us, "suspect_after_us": round_trip_us, "handoff_every_us": 3 * round_trip_us}
    if settings.far_us:
        waits["timeout_us"] = far_timeout_us(settings.far_us)
    if settings.speculate_after_us:
        waits["speculate_after_us"] = round_trip_us
    return replace(scenario, settings=replace(settings, latency="UNIFORM", **waits))
