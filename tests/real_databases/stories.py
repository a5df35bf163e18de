"""Commands, each with the result that real databases give. The engine must give it, too.

A result is the client's answer, if any, and then each node's disk: "-" is empty, "∅" is a tombstone, and "." is down or
frozen. If a race decides, it lists the choices: "(apple|pear)". After a change here, run ``make generate``.
"""

import re
from typing import NamedTuple

from engine.model.commands import (
    Command,
    Compact,
    Configure,
    Crash,
    Delete,
    Freeze,
    Read,
    Repair,
    Restart,
    SkipTime,
    Thaw,
    Write,
)
from engine.model.units import DAY

VERSIONS = {"garage": "2.2.0", "swift": "2.38.3", "cassandra": "5.0.9"}


class DeliverHints:
    """Let the fallback nodes deliver their hints. The engine has a timer for that, but no command."""


class Differs(NamedTuple):
    """A known difference. Both sides are written down, so neither can change unnoticed."""

    real: str
    simulated: str


class Step:
    """A command and its result, which a keyword can replace for one database."""

    def __init__(self, command: Command | DeliverHints, result: str, **by_database: str | Differs) -> None:
        self.command, self._result, self._by_database = command, result, by_database

    def real(self, database: str) -> str:
        result = self._by_database.get(database, self._result)
        return result.real if isinstance(result, Differs) else result

    def simulated(self, database: str) -> str:
        result = self._by_database.get(database, self._result)
        return result.simulated if isinstance(result, Differs) else result


class Story(NamedTuple):
    """Steps on a new cluster with n = 3, w = 2, and r = 2. ``why`` explains a known difference."""

    title: str
    steps: list[Step]
    why: str = ""
    databases: tuple[str, ...] = ("garage", "swift")
    nodes: int = 3

    def differs(self, database: str) -> bool:
        return any(step.real(database) != step.simulated(database) for step in self.steps)

    def has_race(self, database: str) -> bool:
        return any("|" in step.real(database) for step in self.steps)


def matches(result: str, expected: str) -> bool:
    return re.fullmatch(expected.replace(".", r"\."), result) is not None


# With five nodes, the engine stores this key on n1 to n3.
KEY = "k1"
APPLE, PEAR, DELETE, READ = Write("A", KEY, "apple"), Write("A", KEY, "pear"), Delete("A", KEY), Read("B", KEY)

ALL_UP = [Step(APPLE, "ok: apple apple apple")]
ONE_DOWN = [*ALL_UP, Step(Crash("n1"), ". apple apple")]
TWO_DOWN = [*ALL_UP, Step(Crash("n2"), "apple . apple"), Step(Crash("n3"), "apple . .")]
MISSED_WRITE = [*ONE_DOWN, Step(PEAR, "ok: . pear pear"), Step(Restart("n1"), "apple pear pear")]
MISSED_DELETE = [*ONE_DOWN, Step(DELETE, "ok: . ∅ ∅"), Step(Restart("n1"), "apple ∅ ∅")]
ONLY_STALE_UP = [*MISSED_WRITE, Step(Crash("n2"), "apple . pear"), Step(Crash("n3"), "apple . .")]
HINTED = [
    Step(APPLE, "ok: apple apple apple - -"),
    Step(Crash("n1"), ". apple apple - -"),
    Step(Crash("n2"), ". . apple - -"),
    Step(PEAR, "ok: . . pear pear pear"),
    Step(Restart("n1"), "apple . pear pear pear"),
    Step(Restart("n2"), "apple apple pear pear pear"),
]

# The first node that's up coordinates. It always hears from itself, so no race decides whether a read sees its copy.
STORIES = [
    Story(
        "A read finds a replica that's behind (Garage has read repair, and Swift has none)",
        [*MISSED_WRITE, Step(READ, "pear: pear pear pear", swift="pear: apple pear pear")],
    ),
    Story(
        "A read finds a missed delete, with all nodes up",
        [*MISSED_DELETE, Step(READ, "nothing: ∅ ∅ ∅", swift="nothing: apple ∅ ∅")],
    ),
    # Both are behind, so it doesn't matter which one the read waits for. Garage doesn't even ask the other one.
    Story(
        "A coordinator repairs both other replicas, but only waits for one",
        [
            *TWO_DOWN,
            Step(Configure(w=1, r=1), "apple . ."),
            Step(PEAR, "ok: pear . ."),
            Step(Configure(w=2, r=2), "pear . ."),
            Step(Restart("n2"), "pear apple ."),
            Step(Restart("n3"), "pear apple apple"),
            Step(READ, "pear: pear pear pear"),
        ],
        databases=("garage",),
    ),
    Story(
        "A majority read finds a write that one node missed",
        [
            *MISSED_WRITE,
            Step(Crash("n3"), "apple pear ."),
            Step(READ, "pear: (apple|pear) pear .", swift="pear: apple pear ."),
        ],
    ),
    Story(
        "A majority read finds a delete that one node missed",
        [
            *MISSED_DELETE,
            Step(Crash("n3"), "apple ∅ ."),
            Step(READ, "nothing: (apple|∅) ∅ .", swift=Differs("empty: apple ∅ .", "nothing: apple ∅ .")),
        ],
        why="If it asks the replica that's behind first, it answers 200 with an empty body. That looks like a bug.",
    ),
    Story("A read from one node is stale", [*ONLY_STALE_UP, Step(Read("B", KEY, r=1), "apple: apple . .")]),
    Story("Anti-entropy brings a node up to date", [*MISSED_WRITE, Step(Repair(), "pear pear pear")]),
    Story("A tombstone beats the old value", [*MISSED_DELETE, Step(Repair(), "∅ ∅ ∅"), Step(READ, "nothing: ∅ ∅ ∅")]),
    Story(
        "A read with two nodes down",
        [*ONLY_STALE_UP, Step(READ, "error: apple . .", swift=Differs("apple: apple . .", "error: apple . ."))],
        why="It has no read quorum, so it returns the stale value. Our read fails.",
    ),
    Story(
        "A write with two nodes down",
        [
            *TWO_DOWN,
            Step(PEAR, "error: apple . .", swift=Differs("error: apple . .", "error: pear . .")),
            Step(Restart("n2"), "apple apple .", swift=Differs("apple apple .", "pear apple .")),
            Step(READ, "apple: apple apple .", swift=Differs("apple: apple apple .", "pear: pear apple .")),
        ],
        why="It only sends the value once a quorum is ready for it. Our failed write stays on one node.",
    ),
    Story(
        "A delete with two nodes down",
        [
            *TWO_DOWN,
            Step(DELETE, "error: apple . .", swift="error: ∅ . ."),
            Step(Restart("n2"), "apple apple .", swift="∅ apple ."),
            Step(READ, "apple: apple apple .", swift="nothing: ∅ apple ."),
        ],
    ),
    Story(
        "A write times out on two frozen nodes",
        [
            *ALL_UP,
            Step(Freeze("n2"), "apple . apple"),
            Step(Freeze("n3"), "apple . ."),
            Step(PEAR, "error: apple . .", swift=Differs("error: apple . .", "error: pear . .")),
            Step(Thaw("n2"), "apple apple .", swift=Differs("apple apple .", "pear pear .")),
            Step(Thaw("n3"), "apple apple apple", swift=Differs("apple apple apple", "pear pear pear")),
            Step(READ, "apple: apple apple apple", swift=Differs("apple: apple apple apple", "pear: pear pear pear")),
        ],
        why="It never sends the value. Our write arrives when the nodes unfreeze.",
    ),
    Story(
        "A deleted value comes back after the grace period",
        [
            *ONE_DOWN,
            Step(DELETE, "ok: . ∅ ∅"),
            Step(SkipTime(11 * DAY), ". ∅ ∅"),
            Step(Compact(), ". - -"),
            Step(Restart("n1"), "apple - -"),
            Step(Repair(), "apple apple apple"),
            Step(READ, "apple: apple apple apple"),
        ],
        databases=("swift",),
    ),
    Story(
        "Fallback nodes deliver their hints",
        [*HINTED, Step(DeliverHints(), "pear pear pear - -"), Step(READ, "pear: pear pear pear - -")],
        databases=("swift",),
        nodes=5,
    ),
    Story(
        "A sloppy quorum gives a stale read",
        [
            *HINTED,
            Step(Crash("n3"), "apple apple . pear pear"),
            Step(Crash("n4"), "apple apple . . pear"),
            Step(Crash("n5"), "apple apple . . ."),
            Step(READ, "apple: apple apple . . ."),
        ],
        databases=("swift",),
        nodes=5,
    ),
]
