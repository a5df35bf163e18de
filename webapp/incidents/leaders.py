"""Incidents about a leader that doesn't know that it was replaced."""

from engine.commands import Configure, Gossip, Heal, Partition, Promote, Read, Write
from engine.units import MS
from webapp.incidents.incident import Fix, Incident

MANUAL_FAILOVER = Incident(
    name="manual-failover",
    system="Redis",
    source="https://github.com/redis/redis/issues/6062",
    title="A planned failover turns back a counter",
    report=(
        "A script counted up once a second while its author started a failover by hand. The old leader kept accepting"
        " writes and then lost them, so the key fell back by ten seconds without an error."
    ),
    text=(
        "This run only models the rule, and a short partition keeps the news from n1. It acknowledges 91 after n2 has"
        " become the leader. Then it follows n2, and the key is back at 80."
    ),
    settings=Configure(strategy="leader", w=1),
    steps=(
        (0, Write("A", "x", "80", via="n1")),
        (4, Partition((("n1",), ("n2", "n3")))),
        (5, Promote("n2")),
        (8, Write("A", "x", "91", via="n1")),
        (12, Heal()),
        (12, Gossip("n1")),
        (18, Read("B", "x", via="n2")),
    ),
    fix=Fix(
        "Hold writes until the old leader has stepped down",
        "The write waits until the failover is over, and goes to n2. Redis later added the command FAILOVER, which"
        " pauses writes for you.",
        steps=((8, Heal()), (8, Gossip("n1")), (12, Write("A", "x", "91", via="n2"))),
    ),
)

STALE_LEADER = Incident(
    name="stale-leader",
    system="etcd",
    source="https://github.com/etcd-io/etcd/issues/741",
    title="Consistent reads that weren’t",
    report=(
        "A Jepsen test showed that etcd could return an old value after a newer write, for a moment while the leader"
        " changed. A node that believed it was the leader answered reads from its own state."
    ),
    text=(
        "This run only models the rule, with three nodes and a promotion by hand. n1 is cut off, and Ada writes pear"
        " through the new leader n2. Then n1 gives Ben apple."
    ),
    settings=Configure(strategy="leader", w=2, timeout_us=5 * MS),
    steps=(
        (0, Write("A", "x", "apple", via="n1")),
        (5, Partition((("B", "n1"), ("A", "n2", "n3")))),
        (7, Promote("n2")),
        (10, Write("A", "x", "pear", via="n2")),
        (16, Read("B", "x", via="n1")),
    ),
    lasts_ms=9,
    fix=Fix(
        "Confirm each read with a majority",
        "n1 can’t reach a majority, so Ben’s read fails instead of being stale. The price is one more round trip for"
        " each read.",
        {"confirmed_reads": True},
    ),
)
