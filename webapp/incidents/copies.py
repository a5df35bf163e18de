"""Incidents about replicas that are down, slow, or behind."""

from engine.commands import Configure, Crash, Freeze, Read, Repair, Restart, Write
from engine.units import MS
from webapp.incidents.incident import Fix, Incident, cassandra

HINT_WINDOW = Incident(
    name="hint-window",
    system="Cassandra",
    source="https://docs.datastax.com/en/cassandra/2.1/cassandra/dml/dml_about_hh_c.html",
    title="Down for longer than the hints last",
    report=(
        "Cassandra’s manual says that coordinators keep hints for a replica during the first three hours after it"
        " fails. A node that’s down for longer needs a repair to get the rest."
    ),
    text=(
        "The three hours are 5 ms here. n3 is down, and n1 keeps a hint for pear, but none for plum. When n3 is back,"
        " it only gets pear, and that’s what a read at ONE returns."
    ),
    settings=cassandra(hint_window_us=5 * MS),
    steps=(
        (0, Crash("n3")),
        (1, Write("A", "x", "pear", via="n1")),
        (8, Write("A", "x", "plum", via="n1")),
        (14, Restart("n3")),
        (24, Read("B", "x", via="n3", level="ONE")),
    ),
    fix=Fix(
        "Repair a node after a long outage",
        "The repair brings plum to n3, so the same read returns it.",
        steps=((18, Repair("n3")),),
    ),
)

MORE_COPIES = Incident(
    name="more-copies",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/3766",
    title="More copies, fewer users",
    report=(
        "Someone raised the replication factor of the user accounts from one to two, and tried to log in before"
        " running a repair. Some logins failed, and the error said that the user didn’t exist."
    ),
    text="Apple stands for an account. n1 becomes its second replica but gets no data, so a read there finds nothing.",
    nodes=2,
    settings=cassandra(n=1, read_level="ONE"),
    steps=(
        (0, Write("A", "x", "apple", via="n2")),
        (5, Configure(n=2)),
        (11, Read("B", "x", via="n2")),
        (16, Read("B", "x", via="n1")),
    ),
    fix=Fix(
        "Repair right after you add copies",
        "The repair copies apple to the new replica. After that, both reads find it.",
        steps=((6, Repair()),),
    ),
)

HANGING_REPLICA = Incident(
    name="hanging-replica",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/7472",
    title="Two replicas are fine, and the read times out",
    report=(
        "Speculative retries add load, so someone proposed turning them off by default. The objection was that reads"
        " would then time out when a single replica fails."
    ),
    text=(
        "A read at QUORUM asks only two of the three replicas. n2 hangs, and n1 hasn’t noticed yet, so it waits for n2"
        " until the timeout. That takes seconds in a real cluster, and 8 ms here."
    ),
    settings=cassandra(speculate_after_us=0, detect_after_us=60 * MS),
    steps=((0, Write("A", "x", "apple", via="n1")), (5, Freeze("n2")), (6, Read("B", "x", via="n1"))),
    lasts_ms=12,
    fix=Fix(
        "Keep speculative retries on",
        "After 3 ms without a reply, n1 also asks n3. The read is slower than usual, but it succeeds.",
        {"speculate_after_us": 3 * MS},
    ),
)

TWO_COPIES = Incident(
    name="two-copies",
    system="Grafana Mimir",
    source="https://github.com/grafana/mimir/issues/4993",
    title="Two copies survive no failure",
    report=(
        "A team ran three nodes with a replication factor of two, and stopped one of them. Writes failed, because"
        " they needed two live replicas."
    ),
    text="This run only models the rule: a majority of two is two. Every key with a copy on the stopped node fails.",
    settings=cassandra(n=2),
    steps=((0, Write("A", "x", "apple", via="n1")), (5, Crash("n2")), (7, Write("A", "x", "pear", via="n1"))),
    fix=Fix("Keep three copies", "A majority of three is still two, so one node can be down.", {"n": 3}),
)

FAILED_WRITE = Incident(
    name="failed-write",
    system="Qdrant",
    source="https://github.com/qdrant/qdrant/issues/4626",
    title="The write failed, and there it is",
    report=(
        "Writes that failed during a node’s restart stayed on some of the replicas. The maintainers explained that"
        " Qdrant doesn’t undo them, and expects the client to send them again."
    ),
    text="This run only models the rule. A write needs all three nodes, so pear fails, but Ben reads it anyway.",
    settings=Configure(strategy="coordinator", versions="clock", w=3, r=1),
    steps=(
        (0, Write("A", "x", "apple", via="n1")),
        (5, Crash("n3")),
        (6, Write("A", "x", "pear", via="n1")),
        (12, Restart("n3")),
        (19, Read("B", "x", via="n1")),
    ),
    fix=Fix(
        "Send a failed write again",
        "When n3 is back, Ada repeats its write. It’s OK, and all three nodes agree.",
        steps=((13, Write("A", "x", "pear", via="n1")),),
    ),
)

MISSED_WRITE = Incident(
    name="missed-write",
    system="Weaviate",
    source="https://github.com/weaviate/weaviate/issues/5143",
    title="A node comes back without the new object",
    report=(
        "In a cluster of three, a node was down while an object was written at QUORUM, and didn’t have it afterward."
        " The advice was to read the object at ALL, so that read repair copies it."
    ),
    text="This run only models the rule. A restart doesn’t bring n3 up to date, so a read at ONE finds nothing there.",
    settings=cassandra(),
    steps=(
        (0, Crash("n3")),
        (1, Write("A", "x", "apple", via="n1")),
        (6, Restart("n3")),
        (16, Read("B", "x", via="n3", level="ONE")),
    ),
    fix=Fix(
        "Read it at ALL",
        "The read at ALL returns apple and repairs n3. From then on, n3 can answer alone.",
        steps=((8, Read("B", "x", via="n3", level="ALL")),),
    ),
)
