"""Scenarios about sessions, and about a leader that confirms its reads."""

from engine.commands import Configure, Crash, Partition, Promote, Read, Restart, Slow, Write
from engine.scenario import Scenario, timed
from engine.units import MS

STICKY_CLIENT = Scenario(
    name="sticky-client",
    title="A sticky client has to switch",
    claim="A client that keeps to one replica doesn’t go back, until that replica is down.",
    text=(
        "Only n1 is up when client A writes plum. Then the others are back, and client B keeps reading from n1, so it"
        " gets plum every time. When n1 crashes, B has to switch to another replica, and gets apple."
    ),
    nodes=3,
    settings=Configure(w=1, r=1, versions="counter", session="sticky", latency="EVEN"),
    script=timed(
        (0, Write("A", "x", "apple")),
        (4, Crash("n2")),
        (4, Crash("n3")),
        (5, Write("A", "x", "plum")),
        (9, Read("B", "x")),
        (17, Restart("n2")),
        (17, Restart("n3")),
        (18, Read("B", "x")),
        (22, Crash("n1")),
        (23, Read("B", "x")),
    ),
    ends_us=30 * MS,
)

SESSION_VERSION = Scenario(
    name="session-version",
    title="A session remembers its version",
    claim="A client that remembers its version reads its own write, or fails. It never gets anything older.",
    text=(
        "Only n1 is up when client A writes plum. The others come back, and answer first with apple, but A waits for"
        " plum. Then n1 crashes. B has never seen plum, so it accepts apple. A knows better, and its read fails."
    ),
    nodes=3,
    settings=Configure(w=1, r=1, versions="counter", session="version", latency="EVEN"),
    script=timed(
        (0, Write("A", "x", "apple")),
        (4, Crash("n2")),
        (4, Crash("n3")),
        (5, Write("A", "x", "plum")),
        (9, Restart("n2")),
        (9, Restart("n3")),
        (9, Slow("n1", 2)),
        (10, Read("A", "x")),
        (16, Crash("n1")),
        (17, Read("B", "x")),
        (21, Read("A", "x")),
    ),
    ends_us=30 * MS,
)

CONFIRMED_READ = Scenario(
    name="confirmed-read",
    title="A leader checks before it answers",
    claim="If a majority has to confirm each read, an old leader fails instead of answering with old data.",
    text=(
        "The leader n1 is cut off from the other nodes. n2 is promoted, and client A writes plum there. Client B asks"
        " n1, which still believes that it leads, and has apple. But no other node confirms that, so the read fails."
    ),
    nodes=3,
    settings=Configure(strategy="leader", confirmed_reads=True, timeout_us=6 * MS, latency="EVEN"),
    script=timed(
        (0, Write("A", "x", "apple", via="n1")),
        (5, Read("B", "x", via="n1")),
        (10, Partition((("B", "n1"), ("A", "n2", "n3")))),
        (11, Promote("n2")),
        (14, Write("A", "x", "plum", via="n2")),
        (19, Read("B", "x", via="n1")),
    ),
    ends_us=29 * MS,
)
