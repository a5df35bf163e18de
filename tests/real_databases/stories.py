"""Commands, each with the result that real databases give. The engine must give it, too.

A result is the client's answer, if any, and then each node's disk: "-" is empty, "∅" is a tombstone, and "." is down or
frozen. If a race decides, it lists the choices: "(apple|pear)". After a change here, run ``make generate``.
"""

import re
from collections.abc import Mapping
from typing import Any, NamedTuple, TypeAlias

from msgspec import Struct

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
from engine.model.units import DAY, Us

VERSIONS = {"garage": "2.2.0", "swift": "2.38.3", "cassandra": "5.0.9"}


class DeliverHints(Struct, frozen=True, tag_field="type", tag="deliver_hints"):
    """Let the nodes deliver their hints. The engine has a timer for that, but no command."""


class EvictCaches(Struct, frozen=True, tag_field="type", tag="evict_caches"):
    """Empty Cassandra's cache of Paxos states, as a restart or many other keys would. The engine has no cache."""


class Lose(Struct, frozen=True, tag_field="type", tag="lose"):
    """Lose every message of this type that another node sends to these nodes, until ``Heal``."""

    message: str
    targets: tuple[str, ...]


class Wait(Struct, frozen=True, tag_field="type", tag="wait"):
    """Let real time pass. Unlike in ``SkipTime``, timers fire."""

    duration_us: Us


Action: TypeAlias = Command | DeliverHints | EvictCaches | Lose | Wait


class Differs(NamedTuple):
    """A known difference. Both sides are written down, so neither can change unnoticed."""

    real: str
    simulated: str


class Step:
    """A command and its result, which a keyword can replace for one database."""

    def __init__(self, command: Action, result: str, **by_database: str | Differs) -> None:
        self.command, self._result, self._by_database = command, result, by_database

    def real(self, database: str) -> str:
        result = self._by_database.get(database, self._result)
        return result.real if isinstance(result, Differs) else result

    def simulated(self, database: str) -> str:
        result = self._by_database.get(database, self._result)
        return result.simulated if isinstance(result, Differs) else result


class Story(NamedTuple):
    """Steps on a new cluster with n = 3, w = 2, and r = 2.

    Attributes:
        why: What the database does instead, if it's known to differ.
        settings: The engine's settings that differ from the database's usual ones. The real cluster gets them, too.
    """

    title: str
    steps: list[Step]
    why: str = ""
    databases: tuple[str, ...] = ("garage", "swift")
    nodes: int = 3
    settings: Mapping[str, Any] = {}

    def differs(self, database: str) -> bool:
        return any(step.real(database) != step.simulated(database) for step in self.steps)


def result_of(answer: str | None, disks: list[str]) -> str:
    return " ".join([f"{answer}:", *disks] if answer else disks)


def compare(step: Step, result: str, expected: str) -> str | None:
    """Say how a step's result differs from the expected one, or return None."""
    if re.fullmatch(expected.replace(".", r"\."), result):
        return None
    return f"{step.command} gave {result!r} instead of {expected!r}."


# Each cluster stores this key on n1 to n3.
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
        why="If Swift asks the replica that's behind first, it answers 200 with an empty body. That looks like a bug.",
    ),
    Story("A read from one node is stale", [*ONLY_STALE_UP, Step(Read("B", KEY, r=1), "apple: apple . .")]),
    Story("Anti-entropy brings a node up to date", [*MISSED_WRITE, Step(Repair(), "pear pear pear")]),
    Story("A tombstone beats the old value", [*MISSED_DELETE, Step(Repair(), "∅ ∅ ∅"), Step(READ, "nothing: ∅ ∅ ∅")]),
    Story(
        "A read with two nodes down",
        [*ONLY_STALE_UP, Step(READ, "error: apple . .", swift=Differs("apple: apple . .", "error: apple . ."))],
        why="Swift has no read quorum, so it returns the stale value. Our read fails.",
    ),
    Story(
        "A write with two nodes down",
        [
            *TWO_DOWN,
            Step(PEAR, "error: apple . .", swift=Differs("error: apple . .", "error: pear . .")),
            Step(Restart("n2"), "apple apple .", swift=Differs("apple apple .", "pear apple .")),
            Step(READ, "apple: apple apple .", swift=Differs("apple: apple apple .", "pear: pear apple .")),
        ],
        why="Swift only sends the value once a quorum is ready for it. Our failed write stays on one node.",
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
        why="Swift never sends the value. Our write arrives when the nodes unfreeze.",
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
