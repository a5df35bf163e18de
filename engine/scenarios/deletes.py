"""Scenarios about tombstones."""

from engine.commands import Configure, Crash, Delete, Read, Repair, Restart, SkipTime, Write
from engine.scenario import Scenario, timed
from engine.units import DAY, MS

_PURGING = Configure(versions="counter", tombstone_gc="timeout", latency="EVEN", timeout_us=6 * MS)
_MISSED_DELETE = ((0, Write("A", "x", "plum")), (3, Crash("n3")), (4, Delete("A", "x")))

DELETED_VALUE_RETURNS = Scenario(
    name="deleted-value-returns",
    title="A deleted value returns",
    claim="If a replica misses a delete and stays down for longer than the grace period, the value comes back.",
    text=(
        "Client A deletes plum while n3 is down. n1 and n2 keep a tombstone for 10 days, and then purge it. After 11"
        " days, n3 restarts, and it still has plum. Nothing says that plum was deleted, so a repair copies it to the"
        " others, and B reads it."
    ),
    nodes=3,
    settings=_PURGING,
    script=timed(
        *_MISSED_DELETE, (9, SkipTime(11 * DAY)), (13, Restart("n3")), (15, Repair("n3")), (22, Read("B", "x"))
    ),
    ends_us=26 * MS,
)

REPAIRED_IN_TIME = Scenario(
    name="repaired-in-time",
    title="Repaired in time",
    claim="A repair within the grace period gives every replica the tombstone, so the value stays deleted.",
    text=(
        "Client A deletes plum while n3 is down. This time, n3 restarts after 7 days, and a repair gives it the"
        " tombstone. When the grace period is over, all three nodes purge it, and B finds nothing."
    ),
    nodes=3,
    settings=_PURGING,
    script=timed(
        *_MISSED_DELETE,
        (9, SkipTime(7 * DAY)),
        (12, Restart("n3")),
        (14, Repair()),
        (21, SkipTime(4 * DAY)),
        (24, Read("B", "x")),
    ),
    ends_us=28 * MS,
)
