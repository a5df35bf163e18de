"""The settings of well-known systems."""

from engine.commands import Configure
from engine.units import MS, SECOND

CASSANDRA = Configure(
    strategy="cassandra",
    versions="clock",
    read_repair="blocking",
    speculate_after_us=20 * MS,
    timeout_us=2 * SECOND,
    moves_data=False,
    timestamps="client",
    ties="cassandra",
    tombstone_gc="timeout",
)
"""Apache Cassandra 5 with the defaults of cassandra.yaml, of a new table, and of its drivers."""
