"""Incidents about writes that time out, and still happen."""

from engine.commands import CompareAndSet, Heal, Increment, Link, Read
from engine.units import MS
from webapp.incidents.incident import Fix, Incident, cassandra

COUNTED_TWICE = Incident(
    name="counted-twice",
    system="gocql on ScyllaDB",
    source="https://github.com/scylladb/gocql/issues/1075",
    title="One increment counts twice",
    report=(
        "After a write timeout, the driver retried queries that weren’t safe to repeat. If the first attempt had been"
        " applied, a counter could go up twice."
    ),
    text=(
        "In the report, the server sends the timeout. Here, n1’s answer is lost instead. Ada sends her increment again,"
        " to another node, and Ben reads 2."
    ),
    settings=cassandra(datatype="counter", retries=1, timeout_us=5 * MS),
    steps=(
        (0, Link("n1", "A", loss=1)),
        (1, Increment("A", "x", via="n1")),
        (7, Heal()),
        (16, Read("B", "x", via="n2")),
    ),
    fix=Fix(
        "Don’t retry an increment",
        "Ben reads 1. The price is that Ada never learns whether her increment counted.",
        {"retries": 0},
    ),
)

UNSETTLED_TRANSACTION = Incident(
    name="unsettled-transaction",
    system="CassieQ on Cassandra",
    source="https://github.com/paradoxical-io/cassieq/issues/38",
    title="A transaction times out, and happens later",
    report=(
        "The authors of a queue noted that a compare-and-set can time out in the middle of Paxos. The client then can’t"
        " know whether it was applied, and has to retry to find out."
    ),
    text=(
        "The replicas accept Ada’s apple, but two of their replies are lost, so it times out. Her plain read finds"
        " nothing. Then Ben tries to set pear, and his transaction first finishes hers."
    ),
    settings=cassandra(timeout_us=16 * MS, detect_after_us=60 * MS),
    steps=(
        (0, CompareAndSet("A", "x", "apple", via="n1")),
        *((5.5, Link(node, "n1", loss=1)) for node in ("n2", "n3")),
        (19, Heal()),
        (20, Read("A", "x", via="n1")),
        (35, CompareAndSet("B", "x", "pear", via="n2")),
    ),
    lasts_ms=16,
    fix=Fix(
        "Retry until you get an answer",
        "Ada’s retry finishes her first attempt, and reports that x is already apple. Now she knows that it happened.",
        steps=((20, CompareAndSet("A", "x", "apple", via="n1")),),
    ),
)
