"""How each guarantee of a single leader is lost."""

from engine.model.commands import Crash, Partition, Promote, Read, Restart, Wipe, Write
from engine.model.units import MS, SECOND
from tests.support.scripts import Script

# These break several rules.
OLD_LEADER_HAS_COUNTED_FURTHER = Script(
    nodes=3,
    settings={"strategy": "leader", "session": "version", "failover_us": 50 * MS, "w": 1},
    steps=[
        Partition((("n1",), ("n2", "n3"))),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Write("A", "x", "plum", via="n1"),
        200 * MS,
        Write("B", "x", "pear", via="n3"),
        20 * MS,
        Read("B", "x", via="n3"),
        20 * MS,
        Read("B", "x", via="n1"),
    ],
)
FOLLOWER_MISSES_WRITE = Script(
    nodes=3,
    settings={"strategy": "leader", "follower_reads": True},
    steps=[
        Partition((("n1", "n2"), ("n3",))),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Read("A", "x", via="n3"),
        10 * MS,
    ],
)
EMPTY_NODE_LEADS = Script(
    nodes=3,
    settings={"strategy": "leader"},
    steps=[
        Crash("n3"),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Crash("n1"),
        Restart("n3"),
        Promote("n3"),
        10 * MS,
        Read("A", "x", via="n3"),
        10 * MS,
    ],
)
OLD_LEADER_MISSES_WRITE = Script(
    nodes=3,
    settings={"strategy": "leader", "failover_us": 50 * MS},
    steps=[
        Partition((("n1",), ("n2", "n3"))),
        200 * MS,
        Write("A", "x", "apple", via="n2"),
        10 * MS,
        Read("A", "x", via="n1"),
        10 * MS,
    ],
)
FOLLOWER_GOES_BACK = Script(
    nodes=3,
    settings={"strategy": "leader", "follower_reads": True},
    steps=[
        Partition((("n1", "n2"), ("n3",))),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Read("A", "x", via="n1"),
        10 * MS,
        Read("A", "x", via="n3"),
        10 * MS,
    ],
)
OLD_LEADER_GOES_BACK = Script(
    nodes=3,
    settings={"strategy": "leader", "failover_us": 50 * MS},
    steps=[
        Partition((("n1",), ("n2", "n3"))),
        200 * MS,
        Write("A", "x", "apple", via="n2"),
        10 * MS,
        Read("A", "x", via="n2"),
        10 * MS,
        Read("A", "x", via="n1"),
        10 * MS,
    ],
)
FAILOVER_LOSES_WRITE = Script(
    nodes=3,
    settings={"strategy": "leader", "confirmed_reads": True, "failover_us": 50 * MS, "w": 1},
    steps=[
        Partition((("n1",), ("n2", "n3"))),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Crash("n1"),
        200 * MS,
        Read("A", "x", via="n2"),
        10 * MS,
    ],
)
FOLLOWER_CONFIRMS_NOTHING = Script(
    nodes=3,
    settings={"strategy": "leader", "confirmed_reads": True, "follower_reads": True},
    steps=[
        Partition((("n1", "n2"), ("n3",))),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Read("A", "x", via="n3"),
        10 * MS,
    ],
)
WIPED_NODE_CONFIRMS_OLD_LEADER = Script(
    nodes=3,
    settings={"strategy": "leader", "confirmed_reads": True, "failover_us": 50 * MS},
    steps=[
        Partition((("n1",), ("n2", "n3"))),
        200 * MS,
        Write("A", "x", "apple", via="n3"),
        10 * MS,
        Partition((("n1", "n2"), ("n3",))),
        Wipe("n2"),
        20 * MS,
        Read("A", "x", via="n1"),
        10 * MS,
    ],
)
EMPTY_LEADER_IS_CONFIRMED = Script(
    nodes=3,
    settings={"strategy": "leader", "confirmed_reads": True},
    steps=[
        Crash("n3"),
        Write("A", "x", "apple", via="n1"),
        10 * MS,
        Crash("n1"),
        Restart("n3"),
        Promote("n3"),
        10 * MS,
        Read("A", "x", via="n3"),
        10 * MS,
    ],
)

VIOLATIONS = {
    "linearizability (leader) with leader_reads, same_leader": {
        "leader_reads": FOLLOWER_MISSES_WRITE,
        "same_leader": OLD_LEADER_MISSES_WRITE,
        "promotions": EMPTY_NODE_LEADS,
    },
    "monotonic_reads (leader) with leader_reads, same_leader": {
        "leader_reads": FOLLOWER_GOES_BACK,
        "same_leader": OLD_LEADER_GOES_BACK,
        "promotions": Script(
            nodes=3,
            settings={"strategy": "leader"},
            steps=[
                Crash("n3"),
                Write("A", "x", "apple", via="n1"),
                10 * MS,
                Read("A", "x", via="n1"),
                10 * MS,
                Crash("n1"),
                Restart("n3"),
                Promote("n3"),
                10 * MS,
                Read("A", "x", via="n3"),
                10 * MS,
            ],
        ),
    },
    "fresh_reads (leader) with leader_reads, same_leader": {
        "leader_reads": FOLLOWER_MISSES_WRITE,
        "same_leader": OLD_LEADER_MISSES_WRITE,
        "promotions": EMPTY_NODE_LEADS,
    },
    "linearizability (leader) with leader_reads, confirmed_reads, leader_knows_all": {
        "leader_reads": FOLLOWER_CONFIRMS_NOTHING,
        "confirmed_reads": OLD_LEADER_MISSES_WRITE,
        "leader_knows_all": FAILOVER_LOSES_WRITE,
        "lost_disks": WIPED_NODE_CONFIRMS_OLD_LEADER,
        "promotions": EMPTY_LEADER_IS_CONFIRMED,
    },
    "monotonic_reads (leader) with leader_reads, confirmed_reads": {
        "leader_reads": Script(
            nodes=3,
            settings={"strategy": "leader", "confirmed_reads": True, "follower_reads": True},
            steps=[
                Partition((("n1", "n2"), ("n3",))),
                Write("A", "x", "apple", via="n1"),
                10 * MS,
                Read("A", "x", via="n1"),
                10 * MS,
                Read("A", "x", via="n3"),
                10 * MS,
            ],
        ),
        "confirmed_reads": OLD_LEADER_GOES_BACK,
        "lost_disks": Script(
            nodes=3,
            settings={"strategy": "leader", "confirmed_reads": True, "failover_us": 50 * MS},
            steps=[
                Partition((("n1",), ("n2", "n3"))),
                200 * MS,
                Write("A", "x", "apple", via="n3"),
                10 * MS,
                Read("A", "x", via="n3"),
                10 * MS,
                Partition((("n1", "n2"), ("n3",))),
                Wipe("n2"),
                20 * MS,
                Read("A", "x", via="n1"),
                10 * MS,
            ],
        ),
        "promotions": Script(
            nodes=3,
            settings={"strategy": "leader", "confirmed_reads": True},
            steps=[
                Crash("n3"),
                Write("A", "x", "apple", via="n1"),
                10 * MS,
                Read("A", "x", via="n1"),
                10 * MS,
                Crash("n1"),
                Restart("n3"),
                Promote("n3"),
                10 * MS,
                Read("A", "x", via="n3"),
                10 * MS,
            ],
        ),
    },
    "fresh_reads (leader) with leader_reads, confirmed_reads, leader_knows_all": {
        "leader_reads": FOLLOWER_CONFIRMS_NOTHING,
        "confirmed_reads": OLD_LEADER_MISSES_WRITE,
        "leader_knows_all": FAILOVER_LOSES_WRITE,
        "lost_disks": WIPED_NODE_CONFIRMS_OLD_LEADER,
        "promotions": EMPTY_LEADER_IS_CONFIRMED,
    },
    "monotonic_reads (leader) with session": {
        "session": FOLLOWER_GOES_BACK,
        "two_leaders": OLD_LEADER_HAS_COUNTED_FURTHER,
    },
    "read_your_writes (leader) with session": {
        "session": FOLLOWER_MISSES_WRITE,
        "two_leaders": OLD_LEADER_HAS_COUNTED_FURTHER,
    },
    "no_lost_writes (leader) with leader_knows_all": {
        "leader_knows_all": Script(
            nodes=3,
            settings={"strategy": "leader", "failover_us": 50 * MS, "w": 1},
            steps=[
                Partition((("n1",), ("n2", "n3"))),
                Write("A", "x", "apple", via="n1"),
                10 * MS,
                Crash("n1"),
                200 * MS,
            ],
        ),
        "lost_disks": Script(
            nodes=3,
            settings={"strategy": "leader"},
            steps=[Write("A", "x", "apple", via="n1"), 10 * MS, Wipe("n1"), Wipe("n2")],
        ),
        "promotions": Script(
            nodes=3,
            settings={"strategy": "leader"},
            steps=[
                Crash("n3"),
                Write("A", "x", "apple", via="n1"),
                10 * MS,
                Crash("n1"),
                Restart("n3"),
                Promote("n3"),
                10 * MS,
            ],
        ),
    },
    "convergence (leader) with heartbeats": {
        "heartbeats": Script(
            nodes=3,
            settings={"strategy": "leader"},
            steps=[Partition((("n1", "n2"), ("n3",))), Write("A", "x", "apple", via="n1"), 1 * SECOND],
        ),
        "lost_disks": Script(
            nodes=3,
            settings={"strategy": "leader", "failover_us": 50 * MS},
            steps=[Write("A", "x", "apple", via="n1"), 10 * MS, Wipe("n1"), Wipe("n2")],
        ),
    },
}
