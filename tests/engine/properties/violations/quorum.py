"""How each guarantee of quorums is lost."""

from engine.model.commands import (
    AddItem,
    Compact,
    CompareAndSet,
    Crash,
    Delete,
    Drop,
    Hold,
    Increment,
    Link,
    Mishandle,
    Read,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Wipe,
    Write,
)
from engine.model.units import DAY, HOUR, MS, SECOND
from tests.engine.properties.violations.lower_versions import CLOCKS, loses_to_one_copy
from tests.support.scripts import Script

# These break several rules.
FAST_CLOCK = Script(
    nodes=1,
    settings={"versions": "clock", "timestamps": "client"},
    steps=[Skew("A", SECOND), Write("A", "x", "apple"), 10 * MS, Write("B", "x", "plum"), 10 * MS],
)
ONE_REPLICA_IS_BEHIND = Script(
    nodes=3,
    settings={"read_repair": "blocking", "read_from": "one"},
    steps=[
        Crash("n3"),
        Write("A", "x", "apple"),
        10 * MS,
        Restart("n3"),
        Read("A", "x"),
        10 * MS,
        Read("A", "x"),
        10 * MS,
    ],
)
NEW_THEN_OLD = Script(
    nodes=3,
    settings={},
    steps=[
        Write("A", "x", "apple"),
        2_500,
        Drop("put_request A>n2"),
        Drop("put_request A>n3"),
        Crash("n3"),
        10 * MS,
        Read("B", "x"),
        10 * MS,
        Restart("n3"),
        Crash("n1"),
        Read("B", "x"),
        10 * MS,
    ],
)
DISJOINT_QUORUMS = Script(
    nodes=2,
    settings={"w": 1, "r": 1},
    steps=[Crash("n1"), Write("B", "x", "apple"), 10 * MS, Crash("n2"), Restart("n1"), Read("B", "x"), 10 * MS],
)
FAST_CLOCK_WINS = Script(
    nodes=3,
    settings={"versions": "clock"},
    steps=[Skew("A", 1 * SECOND), Write("A", "x", "apple"), 10 * MS, Write("B", "x", "pear"), 10 * MS],
)
SIBLINGS = Script(
    nodes=3,
    settings={"session": "version", "versions": "vector"},
    steps=[Write("A", "x", "apple"), Write("B", "x", "pear"), 10 * MS, Read("A", "x"), 10 * MS],
)
EARLY_PURGE = Script(
    nodes=3,
    settings={"tombstone_gc": "timeout"},
    steps=[Write("A", "x", "apple"), 10 * MS, Crash("n3"), Delete("A", "x"), 10 * MS, SkipTime(11 * DAY)],
)

VIOLATIONS = {
    "linearizability (client, coordinator) with overlap, strict_quorums, read_quorum, ask_first, write_back": {
        "overlap": Script(
            nodes=2,
            settings={"read_repair": "blocking", "w": 1, "r": 1},
            steps=[Crash("n1"), Write("B", "x", "apple"), 10 * MS, Crash("n2"), Restart("n1"), Read("B", "x"), 10 * MS],
        ),
        "strict_quorums": Script(
            nodes=2,
            settings={"read_repair": "blocking", "n": 1, "sloppy": True},
            steps=[Crash("n1"), Write("B", "x", "apple"), 10 * MS, Crash("n2"), Restart("n1"), Read("B", "x"), 10 * MS],
        ),
        "read_quorum": ONE_REPLICA_IS_BEHIND,
        "ask_first": Script(
            nodes=3,
            settings={"read_repair": "blocking", "versions": "clock"},
            steps=[
                Skew("A", 1 * SECOND),
                Write("A", "x", "apple"),
                10 * MS,
                Write("B", "x", "pear"),
                10 * MS,
                Read("A", "x"),
                10 * MS,
            ],
        ),
        "write_back": NEW_THEN_OLD,
        "early_expiry": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[
                Write("A", "x", "apple", ttl_us=20 * SECOND),
                10 * MS,
                Skew("n1", 60 * SECOND),
                Read("A", "x"),
                10 * MS,
            ],
        ),
        "racing_conditions": Script(
            nodes=3,
            settings={"read_repair": "blocking"},
            steps=[CompareAndSet("A", "x", "apple"), CompareAndSet("B", "x", "pear"), 10 * MS],
        ),
        "lost_disks": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[Write("A", "x", "apple"), 10 * MS, Wipe("n1"), Read("A", "x"), 10 * MS],
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[
                Write("A", "x", "apple"),
                2_500,
                Mishandle("put_request A>n1", "skip_write"),
                10 * MS,
                Read("A", "x"),
                10 * MS,
            ],
        ),
    },
    "monotonic_reads (client, coordinator) with strict_quorums, read_quorum, write_back, one_value": {
        "unseen_write": loses_to_one_copy(w=1, read_repair="blocking"),
        "wrong_clock": loses_to_one_copy(w=1, read_repair="blocking", **CLOCKS),
        "strict_quorums": Script(
            nodes=2,
            settings={"read_repair": "blocking", "n": 1, "sloppy": True},
            steps=[
                Crash("n1"),
                Write("B", "x", "apple"),
                10 * MS,
                Read("B", "x"),
                10 * MS,
                Crash("n2"),
                Restart("n1"),
                Read("B", "x"),
                10 * MS,
            ],
        ),
        "read_quorum": ONE_REPLICA_IS_BEHIND,
        "write_back": NEW_THEN_OLD,
        "one_value": Script(
            nodes=3,
            settings={"read_repair": "blocking", "versions": "vector"},
            steps=[Write("A", "x", "apple"), Write("B", "x", "pear"), 10 * MS, Read("A", "x"), 10 * MS],
        ),
        "early_expiry": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[
                Write("A", "x", "apple", ttl_us=20 * SECOND),
                10 * MS,
                Read("A", "x"),
                10 * MS,
                Skew("n1", 60 * SECOND),
                Read("A", "x"),
                10 * MS,
            ],
        ),
        "lost_disks": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[Write("A", "x", "apple"), 10 * MS, Read("A", "x"), 10 * MS, Wipe("n1"), Read("A", "x"), 10 * MS],
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"read_repair": "blocking"},
            steps=[
                Write("A", "x", "apple"),
                10 * MS,
                Read("A", "x"),
                10 * MS,
                Read("A", "x"),
                500,
                Mishandle("get_request A>n1", "hide_record"),
                10 * MS,
            ],
        ),
    },
    "fresh_reads (client, coordinator) with overlap, strict_quorums, read_quorum, one_value": {
        "unseen_write": loses_to_one_copy(is_read_first=True),
        "wrong_clock": FAST_CLOCK,
        "overlap": DISJOINT_QUORUMS,
        "strict_quorums": Script(
            nodes=2,
            settings={"n": 1, "sloppy": True},
            steps=[Crash("n1"), Write("B", "x", "apple"), 10 * MS, Crash("n2"), Restart("n1"), Read("B", "x"), 10 * MS],
        ),
        "read_quorum": Script(
            nodes=3,
            settings={"read_from": "one"},
            steps=[
                Crash("n3"),
                Write("A", "x", "apple"),
                10 * MS,
                Restart("n3"),
                Read("A", "x"),
                10 * MS,
                Read("A", "x"),
                10 * MS,
            ],
        ),
        "one_value": Script(
            nodes=3,
            settings={"versions": "vector"},
            steps=[Write("A", "x", "apple"), Write("B", "x", "pear"), 10 * MS, Read("A", "x"), 10 * MS],
        ),
        "early_expiry": Script(
            nodes=1,
            settings={},
            steps=[
                Write("A", "x", "apple", ttl_us=20 * SECOND),
                10 * MS,
                Skew("n1", 60 * SECOND),
                Read("A", "x"),
                10 * MS,
            ],
        ),
        "lost_disks": Script(
            nodes=1, settings={}, steps=[Write("A", "x", "apple"), 10 * MS, Wipe("n1"), Read("A", "x"), 10 * MS]
        ),
        "broken_rules": Script(
            nodes=1,
            settings={},
            steps=[
                Write("A", "x", "apple"),
                2_500,
                Mishandle("put_request A>n1", "skip_write"),
                10 * MS,
                Read("A", "x"),
                10 * MS,
            ],
        ),
    },
    "no_lost_writes (client, coordinator) with overlap, strict_quorums, ask_first": {
        "unseen_write": loses_to_one_copy(is_read_first=True),
        "overlap": Script(
            nodes=2,
            settings={"w": 1, "r": 1},
            steps=[
                Crash("n1"),
                Write("B", "x", "apple"),
                10 * MS,
                Crash("n2"),
                Restart("n1"),
                Write("A", "x", "pear"),
                10 * MS,
            ],
        ),
        "strict_quorums": Script(
            nodes=2,
            settings={"n": 1, "sloppy": True},
            steps=[
                Crash("n1"),
                Write("B", "x", "apple"),
                10 * MS,
                Crash("n2"),
                Restart("n1"),
                Write("A", "x", "pear"),
                10 * MS,
            ],
        ),
        "ask_first": FAST_CLOCK_WINS,
        "early_expiry": Script(
            nodes=1, settings={}, steps=[Write("A", "x", "apple", ttl_us=20 * SECOND), 10 * MS, Skew("n1", 60 * SECOND)]
        ),
        "lost_disks": Script(nodes=1, settings={}, steps=[Write("A", "x", "apple"), 10 * MS, Wipe("n1")]),
        "broken_rules": Script(
            nodes=1,
            settings={},
            steps=[Write("A", "x", "apple"), 2_500, Mishandle("put_request A>n1", "skip_write"), 10 * MS],
        ),
    },
    "no_lost_writes (client, coordinator) with version_vectors": {
        "version_vectors": FAST_CLOCK_WINS,
        "early_expiry": Script(
            nodes=1,
            settings={"versions": "vector"},
            steps=[Write("A", "x", "apple", ttl_us=20 * SECOND), 10 * MS, Skew("n1", 60 * SECOND)],
        ),
        "expired_hints": Script(
            nodes=2,
            settings={"versions": "vector", "n": 1, "sloppy": True, "tombstone_gc": "timeout"},
            steps=[Crash("n2"), Write("A", "x", "apple"), 10 * MS, SkipTime(11 * DAY)],
        ),
        "lost_disks": Script(
            nodes=1, settings={"versions": "vector"}, steps=[Write("A", "x", "apple"), 10 * MS, Wipe("n1")]
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"versions": "vector"},
            steps=[Write("A", "x", "apple"), 500, Mishandle("put_request A>n1", "skip_write"), 10 * MS],
        ),
    },
    "monotonic_reads (client, coordinator) with session, one_value": {
        "unseen_write": loses_to_one_copy(w=1, session="version"),
        "wrong_clock": loses_to_one_copy(w=1, session="version", **CLOCKS),
        "session": Script(
            nodes=2,
            settings={"r": 1},
            steps=[
                Crash("n1"),
                Write("B", "x", "apple"),
                10 * MS,
                Read("B", "x"),
                10 * MS,
                Crash("n2"),
                Restart("n1"),
                Read("B", "x"),
                10 * MS,
            ],
        ),
        "one_value": SIBLINGS,
        "early_expiry": Script(
            nodes=1,
            settings={"session": "version"},
            steps=[
                Write("A", "x", "apple", ttl_us=20 * SECOND),
                10 * MS,
                Read("A", "x"),
                10 * MS,
                Skew("n1", 60 * SECOND),
                Read("A", "x"),
                10 * MS,
            ],
        ),
    },
    "read_your_writes (client, coordinator) with session, one_value": {
        "unseen_write": loses_to_one_copy(w=1, session="version"),
        "wrong_clock": Script(
            nodes=1,
            settings={**FAST_CLOCK.settings, "session": "version"},
            steps=[*FAST_CLOCK.steps, Read("B", "x"), 10 * MS],
        ),
        "session": DISJOINT_QUORUMS,
        "one_value": SIBLINGS,
        "early_expiry": Script(
            nodes=1,
            settings={"session": "version"},
            steps=[
                Write("A", "x", "apple", ttl_us=20 * SECOND),
                10 * MS,
                Skew("n1", 60 * SECOND),
                Read("A", "x"),
                10 * MS,
            ],
        ),
    },
    "stays_deleted (client, coordinator) with purges_after_repair, strict_quorums": {
        "purges_after_repair": EARLY_PURGE,
        "strict_quorums": Script(
            nodes=2,
            settings={"tombstone_gc": "repair", "n": 1, "sloppy": True},
            steps=[Write("A", "x", "apple"), 10 * MS, Crash("n2"), Delete("A", "x"), 10 * MS, SkipTime(11 * DAY)],
        ),
        "late_write": Script(
            nodes=3,
            settings={"tombstone_gc": "repair", "versions": "clock", "gc_grace_us": 0},
            steps=[
                Write("A", "x", "apple"),
                500,
                Hold("put_request A>n3"),
                10 * MS,
                Delete("A", "x"),
                10 * MS,
                SkipTime(2 * HOUR),
                Repair(),
                10 * MS,
                Compact(),
            ],
        ),
        "lost_disks": Script(
            nodes=3,
            settings={"tombstone_gc": "repair"},
            steps=[Write("A", "x", "apple"), 10 * MS, Crash("n3"), Delete("A", "x"), 10 * MS, Wipe("n1"), Wipe("n2")],
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"tombstone_gc": "repair"},
            steps=[
                Write("A", "x", "apple"),
                10 * MS,
                Delete("A", "x"),
                2_500,
                Mishandle("put_request A>n1", "skip_write"),
                10 * MS,
            ],
        ),
    },
    "stays_deleted (client, coordinator) with keeps_tombstones": {
        "keeps_tombstones": EARLY_PURGE,
        "lost_disks": Script(
            nodes=3,
            settings={},
            steps=[Write("A", "x", "apple"), 10 * MS, Crash("n3"), Delete("A", "x"), 10 * MS, Wipe("n1"), Wipe("n2")],
        ),
        "broken_rules": Script(
            nodes=1,
            settings={},
            steps=[
                Write("A", "x", "apple"),
                10 * MS,
                Delete("A", "x"),
                2_500,
                Mishandle("put_request A>n1", "skip_write"),
                10 * MS,
            ],
        ),
    },
    "convergence (client, coordinator) with gossip": {
        "gossip": Script(nodes=3, settings={}, steps=[Crash("n3"), Write("A", "x", "apple"), 10 * MS]),
        "early_expiry": Script(
            nodes=3,
            settings={"gossip_every_us": 100 * MS},
            steps=[Write("A", "x", "apple", ttl_us=20 * SECOND), 10 * MS, Skew("n1", 60 * SECOND)],
        ),
    },
    "changes_count_once (client, coordinator) with crdt, one_sum": {
        "crdt": Script(
            nodes=3,
            settings={"datatype": "counter", "merge": "lww"},
            steps=[Increment("A", "x"), Increment("B", "x"), 10 * MS],
        ),
        "one_sum": Script(
            nodes=3,
            settings={"strategy": "coordinator", "datatype": "counter", "retries": 1, "timeout_us": 20 * MS},
            steps=[Link("n1", "A", cut=True), Increment("A", "x", via="n1"), 50 * MS],
        ),
        "expired_hints": Script(
            nodes=2,
            settings={"datatype": "counter", "n": 1, "sloppy": True, "tombstone_gc": "timeout"},
            steps=[Crash("n2"), Increment("A", "x"), 10 * MS, SkipTime(11 * DAY)],
        ),
        "lost_disks": Script(
            nodes=1, settings={"datatype": "counter"}, steps=[Increment("A", "x"), 10 * MS, Wipe("n1")]
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"datatype": "counter"},
            steps=[Increment("A", "x"), 500, Mishandle("put_request A>n1", "skip_write"), 10 * MS],
        ),
    },
    "changes_count_once (client, coordinator) with crdt": {
        "crdt": Script(
            nodes=3,
            settings={"datatype": "set", "merge": "lww"},
            steps=[AddItem("A", "x", "apple"), AddItem("B", "x", "pear"), 10 * MS],
        ),
        "expired_hints": Script(
            nodes=2,
            settings={"datatype": "set", "n": 1, "sloppy": True, "tombstone_gc": "timeout"},
            steps=[Crash("n2"), AddItem("A", "x", "apple"), 10 * MS, SkipTime(11 * DAY)],
        ),
        "lost_disks": Script(
            nodes=1, settings={"datatype": "set"}, steps=[AddItem("A", "x", "apple"), 10 * MS, Wipe("n1")]
        ),
        "broken_rules": Script(
            nodes=1,
            settings={"datatype": "set"},
            steps=[AddItem("A", "x", "apple"), 500, Mishandle("put_request A>n1", "skip_write"), 10 * MS],
        ),
    },
}
