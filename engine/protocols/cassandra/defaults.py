"""The settings with which this protocol behaves like a new cluster of Apache Cassandra."""

from msgspec.structs import replace

from engine.model.commands import Configure
from engine.model.units import MS, SECOND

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
    merge="timestamps",
)
"""Apache Cassandra 5 with the defaults of cassandra.yaml, of a new table, and of its drivers.

The exception is its failure detector, which takes about 18 s (phi_convict_threshold 8, and a heartbeat each second).
Here, the others know immediately that a node is down, unless you set ``detect_after_us``. Then that only goes
for a crash that is ``announced``.
"""

CONSOLE_SETTINGS = replace(
    CASSANDRA,
    latency="EVEN",
    timeout_us=8 * MS,
    speculate_after_us=3 * MS,
    handoff_every_us=5 * MS,
    detect_after_us=28 * SECOND,
)
"""The waits are short enough to watch. The exception is the failure detector, so only ``sleep`` outlasts it."""
