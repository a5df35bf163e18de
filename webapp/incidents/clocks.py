"""Incidents in which timestamps put writes in the wrong order."""

from engine.commands import AddItem, Clear, CompareAndSet, Delete, Hold, Read, Release, Skew, Write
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

EARLY_TRANSACTION = Incident(
    name="early-transaction",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/7975",
    title="A transaction that’s older than the write before it",
    report=(
        "A user updated a row with a lightweight transaction, soon after another operation on it. The change log showed"
        " that the update had the lower timestamp."
    ),
    text=(
        "This is one way to get there. Ada’s clock is 50 ms ahead when she writes apple. Ben’s compare-and-set gets its"
        " timestamp from n2’s clock. He hears that it was applied, but pear loses to apple."
    ),
    settings=cassandra(timeout_us=20 * MS),
    steps=(
        (0, Skew("A", 50 * MS)),
        (1, Write("A", "x", "apple", via="n1")),
        (12, CompareAndSet("B", "x", "pear", expected="apple", via="n2")),
        (23, Read("B", "x", via="n2")),
    ),
    fix=Fix(
        "Don’t mix transactions with plain writes",
        "Ada uses a compare-and-set, too. Paxos gives each one a higher timestamp than the last, so pear stays.",
        steps=((1, CompareAndSet("A", "x", "apple", via="n1")),),
    ),
)

LOST_ITEMS = Incident(
    name="lost-items",
    system="ScyllaDB",
    source="https://github.com/scylladb/scylladb/issues/7082",
    title="A set loses items that it acknowledged",
    report=(
        "A Jepsen test created a row with a set, and added items to it with timestamps that were off by about a second."
        " Roughly a third of the acknowledged items were missing at the end."
    ),
    text=(
        "Creating a set first clears it with a tombstone, and Ada’s clock is 10 ms ahead when she does that. Ben’s"
        " apple gets an earlier timestamp than the tombstone, so only plum is left."
    ),
    settings=cassandra(datatype="set", merge="timestamps"),
    steps=(
        (0, Skew("A", 10 * MS)),
        (1, Clear("A", "x", via="n1")),
        (6, AddItem("B", "x", "apple", via="n2")),
        (12, AddItem("B", "x", "plum", via="n2")),
        (17, Read("B", "x", via="n2")),
    ),
    fix=Fix(
        "Keep the clocks in sync",
        "With accurate timestamps, the test lost nothing. Here, too, both items come after the tombstone.",
        steps=((0, Skew("A", 0)),),
    ),
)
