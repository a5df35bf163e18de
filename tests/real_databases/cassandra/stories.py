"""Written stories for Cassandra. Every seed must give these results.

A request goes through the first node that's up, unless it names another.
"""

from functools import partial
from typing import Any

from engine.model.commands import (
    AddItem,
    Clear,
    Compact,
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Freeze,
    Heal,
    Increment,
    Partition,
    Read,
    RemoveItem,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Thaw,
    Write,
)
from engine.model.units import DAY, SECOND
from tests.real_databases.cassandra.random_stories import two_datacenters
from tests.real_databases.stories import KEY, DeliverHints, Differs, EvictCaches, Lose, Step, Story, Wait

story = partial(Story, databases=("cassandra",))
stop = partial(Crash, announced=True)


def write(value: str, level: str, **options: Any) -> Write:
    return Write("A", KEY, value, level=level, **options)


def cas(value: str, level: str, **options: Any) -> CompareAndSet:
    return CompareAndSet("A", KEY, value, level=level, **options)


def read(level: str, via: str | None = None) -> Read:
    return Read("B", KEY, level=level, via=via)


def lose(message: str, *targets: str) -> Lose:
    return Lose(message, targets)


REAL_DETECTOR = {"detect_after_us": 18 * SECOND}
NO_HINTS = {"hint_window_us": 0}

ALL_UP = [Step(write("apple", "ALL"), "ok: apple apple apple")]
ONE_DOWN = [*ALL_UP, Step(stop("n3"), "apple apple .")]
MISSED_WRITE = [*ONE_DOWN, Step(write("plum", "QUORUM"), "ok: plum plum ."), Step(Restart("n3"), "plum plum apple")]
MISSED_DELETE = [*ONE_DOWN, Step(Delete("A", KEY), "ok: ∅ ∅ .")]
OLD_TOMBSTONES = [*MISSED_DELETE, Step(SkipTime(11 * DAY), "∅ ∅ .")]
FAILED_WRITE = [
    *ALL_UP,
    Step(lose("put_request", "n2", "n3"), "apple apple apple"),
    Step(write("plum", "QUORUM"), "timeout: plum apple apple"),
    Step(Heal(), "plum apple apple"),
]
UNFINISHED_COMMIT = [
    Step(lose("commit", "n1", "n2", "n3"), "- - - -"),
    Step(cas("apple", "QUORUM", via="n4"), "timeout: - - - -"),
    Step(Heal(), "- - - -"),
]
OLD_PROPOSAL = [*UNFINISHED_COMMIT, Step(SkipTime(11 * DAY), "- - - -")]
ONLY_A_HINT = [
    Step(stop("n1"), ". - - -"),
    Step(stop("n2"), ". . - -"),
    Step(stop("n3"), ". . . -"),
    Step(write("pear", "ONE"), "unavailable: . . . -"),
    Step(write("apple", "ANY"), "ok: . . . -"),
    Step(Restart("n1"), "- . . -"),
    Step(read("ONE", "n4"), "nothing: - . . -"),
]

LEVELS = [
    story(
        "Levels with one node down",
        [
            *ONE_DOWN,
            Step(write("pear", "ONE"), "ok: pear pear ."),
            Step(write("plum", "QUORUM", via="n2"), "ok: plum plum ."),
            Step(write("fig", "ALL"), "unavailable: plum plum ."),
            Step(read("QUORUM"), "plum: plum plum ."),
            Step(read("ALL"), "unavailable: plum plum ."),
            Step(Restart("n3"), "plum plum apple"),
            Step(DeliverHints(), "plum plum plum"),
        ],
    ),
    story(
        "Two copies spare no node",
        [Step(stop("n2"), "- . -"), Step(write("apple", "QUORUM"), "unavailable: - . -")],
        settings={"n": 2},
    ),
    story(
        "ONE is stale, and gossip carries no data",
        [
            *MISSED_WRITE,
            Step(read("ONE", "n3"), "apple: plum plum apple"),
            Step(Wait(3 * SECOND), "plum plum apple"),
            Step(read("ALL"), "plum: plum plum plum"),
        ],
        settings=NO_HINTS,
    ),
    story(
        "A read waits for its repair",
        [
            *MISSED_WRITE,
            Step(stop("n2"), "plum . apple"),
            Step(lose("repair_request", "n3"), "plum . apple"),
            Step(read("QUORUM"), "timeout: plum . apple"),
            Step(Heal(), "plum . apple"),
            Step(read("QUORUM"), "plum: plum . plum"),
        ],
    ),
    story(
        "Without read repair, reads go backward",
        [
            *FAILED_WRITE,
            Step(read("QUORUM"), "plum: plum apple apple"),
            Step(stop("n1"), ". apple apple"),
            Step(read("QUORUM"), "apple: . apple apple"),
        ],
        settings={"read_repair": "off"},
    ),
    story(
        "Speculative retries",
        [
            *ALL_UP,
            Step(lose("get_request", "n2"), "apple apple apple"),
            Step(read("QUORUM"), "apple: apple apple apple"),
            Step(Heal(), "apple apple apple"),
            Step(lose("get_request", "n3"), "apple apple apple"),
            Step(read("QUORUM"), "apple: apple apple apple"),
        ],
    ),
    story(
        "A speculative retry waits for its repair",
        [
            *FAILED_WRITE,
            Step(lose("get_request", "n2"), "plum apple apple"),
            Step(lose("repair_request", "n2", "n3"), "plum apple apple"),
            Step(read("QUORUM"), "timeout: plum apple apple"),
        ],
    ),
    story(
        "Local quorums miss far writes",
        [
            Step(Partition((("n1", "n2", "n3", "n4"), ("n5", "n6"))), "- - - - - -"),
            Step(write("apple", "QUORUM"), "ok: apple apple apple - - -"),
            Step(write("pear", "LOCAL_QUORUM"), "ok: pear pear pear - - -"),
            Step(write("fig", "EACH_QUORUM"), "unavailable: pear pear pear - - -"),
            Step(read("QUORUM", "n5"), "unavailable: pear pear pear - - -"),
            Step(Heal(), "pear pear pear - - -"),
            Step(read("LOCAL_QUORUM", "n5"), "nothing: pear pear pear - - -"),
            Step(read("QUORUM", "n5"), "pear: pear pear pear - pear pear"),
        ],
        nodes=6,
        settings=two_datacenters(3),
    ),
    story(
        "New copies are empty",
        [
            Step(write("apple", "ONE"), "ok: apple - -"),
            Step(Configure(n=3), "apple - -"),
            Step(read("ONE", "n3"), "nothing: apple - -"),
            Step(Repair("n1"), "apple apple apple"),
        ],
        settings={"n": 1},
    ),
    story(
        "A repair needs all neighbors",
        [
            Step(stop("n3"), "- - . -"),
            Step(write("apple", "QUORUM"), "ok: apple apple . -"),
            Step(Restart("n3"), "apple apple - -"),
            Step(stop("n4"), "apple apple - ."),
            Step(Repair("n1"), "apple apple - ."),
            Step(Restart("n4"), "apple apple - -"),
            Step(Repair("n4"), "apple apple - -"),
            Step(Repair("n1"), "apple apple apple -"),
        ],
        nodes=4,
    ),
    story(
        "A stop is announced, but a kill isn't",
        [
            *ONE_DOWN,
            Step(write("pear", "ALL"), "unavailable: apple apple ."),
            Step(Crash("n2"), "apple . ."),
            Step(write("plum", "QUORUM"), "timeout: plum . ."),
            Step(Wait(45 * SECOND), "plum . ."),
            Step(write("fig", "QUORUM"), "unavailable: plum . ."),
        ],
        settings=REAL_DETECTOR | NO_HINTS,
    ),
]

HINTS = [
    story("Hints spread a failed write", [*FAILED_WRITE, Step(DeliverHints(), "plum plum plum")]),
    story("Only ANY counts a hint", [*ONLY_A_HINT, Step(DeliverHints(), "apple . . -")], nodes=4),
    story("ANY loses a write", [*ONLY_A_HINT, Step(DeliverHints(), "- . . -")], nodes=4, settings=NO_HINTS),
    story(
        "The hint window ends",
        [
            *ONE_DOWN,
            Step(write("pear", "QUORUM"), "ok: pear pear ."),
            Step(Wait(7 * SECOND), "pear pear ."),
            Step(write("plum", "QUORUM"), "ok: plum plum ."),
            Step(Restart("n3"), "plum plum apple"),
            Step(DeliverHints(), "plum plum pear"),
        ],
        settings={"hint_window_us": 5 * SECOND},
    ),
    story(
        "Hints expire with the grace period",
        [*MISSED_WRITE, Step(SkipTime(11 * DAY), "plum plum apple"), Step(DeliverHints(), "plum plum apple")],
    ),
]

TIME = [
    story(
        "A tombstone works for days",
        [
            *MISSED_DELETE,
            Step(SkipTime(9 * DAY), "∅ ∅ ."),
            Step(Compact(), "∅ ∅ ."),
            Step(Restart("n3"), "∅ ∅ apple"),
            Step(read("ALL"), "nothing: ∅ ∅ ∅"),
        ],
    ),
    story(
        "An old tombstone stops working",
        [
            *OLD_TOMBSTONES,
            Step(Restart("n3"), "∅ ∅ apple"),
            Step(read("ALL"), "apple: ∅ ∅ apple"),
            Step(Repair("n1"), "∅ ∅ ∅"),
        ],
    ),
    story(
        "A repair compares replicas in pairs",
        [
            *OLD_TOMBSTONES,
            Step(Compact("n1"), "- ∅ ."),
            Step(Restart("n3"), "- ∅ apple"),
            # n3 may get the tombstone before it sends its value.
            Step(Repair("n1"), "(apple|∅) ∅ ∅"),
        ],
    ),
    story(
        "A deleted value comes back",
        [
            *OLD_TOMBSTONES,
            Step(Compact(), "- - ."),
            Step(Restart("n3"), "- - apple"),
            Step(Repair("n1"), "apple apple apple"),
        ],
    ),
    story(
        "Ties between timestamps",
        [
            Step(write("pear", "ALL", timestamp_us=9), "ok: pear pear pear"),
            Step(write("apple", "ALL", timestamp_us=9), "ok: pear pear pear"),
            Step(write("plum", "ALL", timestamp_us=9), "ok: plum plum plum"),
            Step(write("fig", "ALL", timestamp_us=9, ttl_us=DAY), "ok: fig fig fig"),
            Step(Delete("A", KEY, timestamp_us=9), "ok: ∅ ∅ ∅"),
        ],
    ),
    story(
        "A wrong clock loses a write",
        [
            *ALL_UP,
            Step(Skew("B", -60 * SECOND), "apple apple apple"),
            Step(Write("B", KEY, "plum", level="ALL"), "ok: apple apple apple"),
            Step(read("ALL"), "apple: apple apple apple"),
        ],
    ),
    story(
        "A wrong clock expires a value early",
        [
            Step(Skew("n3", 60 * SECOND), "- - -"),
            Step(write("apple", "ALL", ttl_us=30 * SECOND), "ok: apple apple ∅"),
            Step(read("ONE", "n3"), "nothing: apple apple ∅"),
        ],
    ),
    story(
        "A wrong clock loses a set's item",
        [
            Step(Skew("A", 30 * SECOND), "- - -"),
            Step(Clear("A", KEY), "ok: {} {} {}"),
            Step(AddItem("B", KEY, "apple"), "ok: {} {} {}"),
            Step(AddItem("A", KEY, "plum"), "ok: {plum} {plum} {plum}"),
            Step(RemoveItem("B", KEY, "plum"), "ok: {plum} {plum} {plum}"),
            Step(RemoveItem("A", KEY, "plum"), "ok: {} {} {}"),
        ],
        settings={"datatype": "set"},
    ),
    story(
        "A repeated increment counts twice",
        [
            Step(lose("put_ack", "n1", "n2", "n3"), "- - -"),
            Step(Increment("A", KEY), "timeout: 1 1 1"),
            Step(Heal(), "1 1 1"),
            Step(Increment("A", KEY, via="n2"), "ok: 2 2 2"),
            Step(Increment("A", KEY, level="ANY"), "refused: 2 2 2"),
        ],
        settings={"datatype": "counter"},
    ),
]

TRANSACTIONS = [
    story(
        "One transaction wins, despite wrong clocks",
        [
            Step(Skew("n1", 30 * SECOND), "- - -"),
            Step(cas("apple", "QUORUM"), "applied: apple apple apple"),
            Step(cas("pear", "QUORUM", via="n2"), "not applied: apple apple apple"),
            Step(cas("plum", "QUORUM", via="n3", expected="apple"), "applied: plum plum plum"),
        ],
    ),
    story(
        "A transaction needs four rounds",
        [
            Step(command, f"{answer}- - - -")
            for message in ("prepare", "get_request", "propose", "commit")
            for command, answer in (
                (lose(message, "n1", "n2", "n3"), ""),
                (cas("apple", "QUORUM", via="n4"), "timeout: "),
                (Heal(), ""),
            )
        ],
        nodes=4,
    ),
    story(
        "An Unavailable transaction still happens",
        [
            Step(stop("n3"), "- - ."),
            Step(cas("apple", "ALL"), "unavailable: - - ."),
            Step(read("QUORUM"), "nothing: - - ."),
            Step(read("SERIAL"), "apple: apple apple ."),
            Step(cas("plum", "ALL"), "not applied: apple apple ."),
        ],
    ),
    story(
        "A timed-out transaction happens later",
        [
            *UNFINISHED_COMMIT,
            Step(Repair("n1"), "- - - -"),
            Step(write("plum", "ALL"), "ok: plum plum plum -"),
            Step(read("SERIAL"), "apple: apple apple apple -"),
        ],
        nodes=4,
    ),
    story(
        "A proposal expires",
        [*OLD_PROPOSAL, Step(EvictCaches(), "- - - -"), Step(read("SERIAL"), "nothing: - - - -")],
        nodes=4,
    ),
    story(
        "A serial read settles a failed transaction",
        [
            Step(lose("propose", "n2", "n3"), "- - -"),
            Step(cas("apple", "QUORUM"), "timeout: - - -"),
            Step(Heal(), "- - -"),
            Step(stop("n1"), ". - -"),
            Step(read("SERIAL"), "nothing: . - -"),
            Step(Restart("n1"), "- - -"),
            Step(read("SERIAL"), "nothing: - - -"),
        ],
    ),
    story(
        "A commit at ANY leaves no hint",
        [
            Step(lose("commit", "n3"), "- - -"),
            Step(cas("apple", "ANY"), "applied: apple apple -"),
            Step(DeliverHints(), "apple apple -"),
        ],
    ),
    story(
        "LOCAL_SERIAL misses a far transaction",
        [
            Step(Partition((("n1", "n2", "n3", "n4"), ("n5", "n6"))), "- - - - - -"),
            Step(cas("apple", "QUORUM"), "applied: apple apple apple - - -"),
            Step(Heal(), "apple apple apple - - -"),
            Step(read("LOCAL_SERIAL", "n5"), "nothing: apple apple apple - - -"),
        ],
        nodes=6,
        settings=two_datacenters(3),
    ),
]

DIFFERENCES = [
    story(
        "A cached proposal doesn't expire",
        [*OLD_PROPOSAL, Step(read("SERIAL"), "", cassandra=Differs("apple: apple apple apple -", "nothing: - - - -"))],
        nodes=4,
        why="Cassandra can still finish it after the grace period. We never do.",
    ),
    story(
        "A kill loses new hints",
        [
            *ONE_DOWN,
            Step(write("plum", "QUORUM"), "ok: plum plum ."),
            # A kill can also lose the writes of the last 100 ms: the commit log only marks them as complete that often
            # (DEFAULT_MARKER_INTERVAL_MILLIS in AbstractCommitLogService.java).
            Step(Wait(SECOND), "plum plum ."),
            Step(Crash("n1"), ". plum ."),
            Step(Restart("n3"), ". plum apple"),
            Step(Restart("n1"), "plum plum apple"),
            Step(DeliverHints(), "", cassandra=Differs("plum plum (apple|plum)", "plum plum plum")),
        ],
        why="Cassandra saves them every 10 seconds. We save them immediately.",
    ),
    story(
        "An increment doesn't reach any replica",
        [
            Step(lose("put_request", "n1", "n2", "n3"), "- - - -"),
            Step(Increment("A", KEY, via="n4"), "timeout: - - - -"),
            Step(DeliverHints(), "", cassandra=Differs("- - - -", "1 1 1 -")),
        ],
        nodes=4,
        settings={"datatype": "counter"},
        why="In Cassandra, a replica leads it, so there's no hint. Our coordinator keeps hints.",
    ),
    story(
        "More copies than nodes",
        [
            Step(Configure(n=5), "", cassandra=Differs("- - - -", "refused: - - - -")),
            Step(read("ALL"), "", cassandra=Differs("unavailable: - - - -", "nothing: - - - -")),
        ],
        nodes=4,
        why="Cassandra allows that, and its levels count them all.",
    ),
]

FREEZE = story(
    "A frozen replica causes a timeout",
    [
        *ALL_UP,
        Step(Freeze("n3"), "apple apple ."),
        Step(write("plum", "ALL"), "timeout: plum plum ."),
        Step(Thaw("n3"), "plum plum (apple|plum)"),
        Step(DeliverHints(), "plum plum plum"),
    ],
    settings=REAL_DETECTOR,
)

STORIES = [*LEVELS, FREEZE, *HINTS, *TIME, *TRANSACTIONS, *DIFFERENCES]
