"""Incidents about tombstones."""

from engine.commands import Compact, Configure, Crash, Delete, Read, Repair, Restart, SkipTime, Write
from engine.units import DAY, MS
from webapp.incidents.incident import Fix, Incident, cassandra

_MISSED_DELETE = ((0, Write("A", "x", "plum", via="n1")), (5, Crash("n3")), (6, Delete("A", "x", via="n1")))

DELETED_ROW_RETURNS = Incident(
    name="deleted-row-returns",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/15243",
    title="A deleted row comes back",
    report=(
        "A user described how one of three replicas misses a delete at QUORUM, and the others purge the tombstone after"
        " ten days. The next repair copies the row back to all three."
    ),
    text=(
        "Ada deletes plum while n3 is down. We skip 11 days, so n1 and n2 purge their tombstones. Now nothing says that"
        " n3’s plum was deleted. The repair spreads it, and Ben reads it."
    ),
    settings=cassandra(),
    steps=(
        *_MISSED_DELETE,
        (12, SkipTime(11 * DAY)),
        (15, Restart("n3")),
        (17, Repair("n3")),
        (24, Read("B", "x", via="n1")),
    ),
    fix=Fix(
        "Purge tombstones only after a repair",
        "ScyllaDB can wait for a repair before it purges a tombstone. After 11 days, n1 and n2 still have theirs, so"
        " the repair deletes plum on n3, too.",
        {"tombstone_gc": "repair"},
    ),
)

FLICKERING_ROW = Incident(
    name="flickering-row",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/8970",
    title="Now it’s deleted, now it isn’t",
    report=(
        "A row was deleted, and no full repair ran within the grace period. After that, reads at QUORUM sometimes"
        " returned the row and sometimes didn’t."
    ),
    text=(
        "n3 misses the delete, and we skip 11 days. n1 purges its tombstone, but n2 hasn’t compacted yet. A read that"
        " asks n2 finds nothing, and any other finds plum. Read repair doesn’t pass on a tombstone that old."
    ),
    settings=cassandra(auto_compaction=False),
    steps=(
        *_MISSED_DELETE,
        (11, SkipTime(11 * DAY)),
        (13, Compact("n1")),
        (15, Restart("n3")),
        *((22 + 7 * turn, Read("B", "x", via=node)) for turn, node in enumerate(("n2", "n3", "n2", "n3"))),
    ),
    fix=Fix(
        "Run a full repair",
        "ScyllaDB’s repair also sends old tombstones, so all reads agree again. That only works while a replica still"
        " has one.",
        steps=((16, Repair("n2")),),
    ),
)

OLD_TOMBSTONE = Incident(
    name="old-tombstone",
    system="Riak",
    source="https://github.com/basho/riak_kv/pull/226",
    title="An old tombstone swallows a new write",
    report=(
        "Riak removed tombstones right away, but a slow node could keep one a little longer. If the key was created"
        " again in that window, its version looked older than the tombstone, and the write was ignored."
    ),
    text=(
        "n1 and n2 purge the tombstone, and n3 is late. n1 has forgotten the key, so it counts from 1 again for Ben’s"
        " pear. The write is OK, but a read that hears from n3 finds nothing."
    ),
    settings=Configure(
        strategy="coordinator", versions="vector", r=3, tombstone_gc="timeout", gc_grace_us=MS, auto_compaction=False
    ),
    steps=(
        (0, Write("A", "x", "plum", via="n1")),
        (5, Delete("A", "x", via="n1")),
        *((10, Compact(node)) for node in ("n1", "n2")),
        (13, Write("B", "x", "pear", via="n1")),
        (19, Read("B", "x", via="n1")),
    ),
    fix=Fix(
        "Keep the tombstones",
        "Riak got the setting delete_mode, and its safest choice keeps tombstones forever. Pear gets a new version, and"
        " survives as a sibling of the tombstone. The price is disk space.",
        {"tombstone_gc": "never"},
    ),
)
