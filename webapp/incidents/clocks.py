"""Incidents in which timestamps put writes in the wrong order."""

from engine.commands import Delete, Hold, Read, Release, Write
from engine.units import MS
from webapp.incidents.incident import Fix, Incident, cassandra

SAME_TIMESTAMP = Incident(
    name="same-timestamp",
    system="Nessie on Cassandra",
    source="https://github.com/projectnessie/nessie/pull/6332",
    title="Tests that fail on fast machines",
    report=(
        "Nessie’s tests erased their data and wrote new data right away. On fast machines, both got the same"
        " timestamp, and in Cassandra a delete wins a tie."
    ),
    text="We give the delete and the write the same timestamp by hand. Both are OK, but Ben finds nothing.",
    settings=cassandra(),
    steps=(
        (0, Delete("A", "x", via="n1", timestamp_us=1 * MS)),
        (5, Write("A", "x", "pear", via="n1", timestamp_us=1 * MS)),
        (10, Read("B", "x", via="n1")),
    ),
    fix=Fix(
        "Let the clock advance",
        "Nessie added a wait of 2 ms after the deletes. With a timestamp that much later, the write wins.",
        steps=((5, Write("A", "x", "pear", via="n1", timestamp_us=3 * MS)),),
    ),
)

OVERTAKEN_WRITE = Incident(
    name="overtaken-write",
    system="gocql on Cassandra",
    source="https://github.com/apache/cassandra-gocql-driver/issues/265",
    title="The first write wins",
    report=(
        "A busy client’s requests could reach Cassandra out of order. Coordinators took each timestamp when the request"
        " arrived, so an earlier write could replace a later one."
    ),
    text="Ada sends apple and then pear, but apple is delayed. It gets the later timestamp, and Ben reads it.",
    settings=cassandra(timestamps="coordinator", timeout_us=20 * MS),
    steps=(
        (1, Write("A", "x", "apple", via="n1")),
        (1.5, Hold("m1")),
        (2, Write("A", "x", "pear", via="n2")),
        (7, Release("m1")),
        (12, Read("B", "x", via="n3")),
    ),
    fix=Fix(
        "Take timestamps from the client",
        "The driver now sends its own timestamps by default. Apple still arrives last, but it’s older, so pear stays.",
        {"timestamps": "client"},
    ),
)
