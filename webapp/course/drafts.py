"""What all kinds of question are written with.

``draft.at(ms, command)`` writes the script. A message takes 1 ms, and the question pauses the run at ``asked_ms``.
"""

import random
from collections.abc import Collection, Iterable, Sequence

from msgspec.structs import replace

from engine.model import commands
from engine.model.changes import Fact
from engine.model.commands import Command, Configure, Read, Write
from engine.model.datacenters import Datacenter, lay_out
from engine.model.scenario import Scenario, timed
from engine.model.sentence import Sentence
from engine.model.settings import named
from engine.model.units import MS
from webapp.lessons.question import (
    KEY,
    FinishedRun,
    Question,
)
from webapp.runs.scenarios import RoomStart

FRUIT = ("apple", "cherry", "fig", "grape", "lemon", "mango", "peach", "pear", "plum")
DATACENTERS = lay_out({"Virginia": 3, "Frankfurt": 3, "Tokyo": 3})
# The distance between them, as in the lesson.
FAR_US = 40 * MS


class QuestionDraft(random.Random):
    """The random numbers, the two values, and the script of a question."""

    def __init__(self, kind: str, seed: int, attempt: int) -> None:
        super().__init__(f"{kind} {seed} {attempt}")
        self._seed = seed
        self._script: list[tuple[float, Command]] = []
        self.old, self.new = self.sample(FRUIT, 2)

    def variant[Variant](self, *variants: Variant) -> Variant:
        """Return one of the variants. The next seed has another, so a second try never repeats the question."""
        return variants[self._seed % len(variants)]

    def nodes(self, *counts: int) -> list[str]:
        """Return the names of as many nodes as one of the numbers says."""
        return [f"n{number + 1}" for number in range(self.choice(counts))]

    def nodes_with_old(self, *counts: int) -> list[str]:
        """Return the names like ``nodes``, and begin the script with a write of the old value."""
        self.at(0, write("A", self.old))
        return self.nodes(*counts)

    def some(self, nodes: Sequence[str], low: int, high: int | None = None) -> list[str]:
        """Return ``low`` to ``high`` random nodes, or exactly ``low``, in their original order."""
        chosen = self.sample(nodes, low if high is None else self.randint(low, high))
        return [node for node in nodes if node in chosen]

    def still_up(self, nodes: list[str], outdated: list[str], r: int) -> list[str]:
        """Return the nodes that can answer the last read: usually r, and often only outdated ones."""
        has_quorum = r == 1 or self.random() < 0.85
        count = r if has_quorum else r - 1
        only_outdated = len(outdated) >= count and self.random() < 0.5
        return self.some(outdated if only_outdated else nodes, count)

    def at(self, ms: float, *added: Command) -> None:
        """Add commands to the script."""
        self._script += ((ms, command) for command in added)

    def start(self, nodes: Collection[str], settings: Configure, *, asked_ms: float, ends_ms: float) -> RoomStart:
        """Return a cluster with the script so far."""
        scenario = Scenario(
            name="question",
            title="",
            claim="",
            nodes=len(nodes),
            settings=Configure(**(named(Configure(versions="counter", latency="EVEN")) | named(settings))),
            script=timed(*sorted(self._script, key=lambda step: step[0])),
            ends_us=round(ends_ms * MS),
        )
        return RoomStart(scenario=scenario, seed=self.randrange(10_000), clock_us=round(asked_ms * MS))

    def run(self, nodes: Collection[str], settings: Configure, *, asked_ms: float, ends_ms: float) -> FinishedRun:
        """Run the script. The question states all ``settings``, so leave out those that don't matter."""
        return FinishedRun(self.start(nodes, settings, asked_ms=asked_ms, ends_ms=ends_ms))

    def age(self, question: Question) -> str:
        """Return "new" or "old" if the right answer is one of the two values, or else that answer."""
        return {self.new: "new", self.old: "old"}.get(question.right, question.right)

    def numbers(self, question: Question, plausible: Collection[int], possible: Iterable[int]) -> Question:
        """Give a question up to three wrong numbers. Plausible ones come before others that are possible."""
        wrong = [number for number in possible if str(number) != question.right]
        self.shuffle(wrong)
        wrong.sort(key=lambda number: number not in plausible)
        choices = sorted([int(question.right), *wrong[:3]])
        return replace(question, choices=tuple(map(str, choices)))


def why(code: str, **facts: Fact) -> Sentence:
    return Sentence(f"question.why.{code}", facts)


def write(client: str, value: str, via: str | None = None) -> Write:
    return Write(client, KEY, value, via)


def read(client: str) -> Read:
    return Read(client, KEY)


def names(nodes: Iterable[str]) -> str:
    return ", ".join(nodes)


def cut_off(datacenter: Datacenter) -> commands.Partition:
    """Return the partition that separates one of ``DATACENTERS`` from the others."""
    inside = (*datacenter.clients, *datacenter.nodes)
    nodes = [node for other in DATACENTERS for node in other.nodes]
    return commands.Partition((inside, tuple(actor for actor in ("A", "B", *nodes) if actor not in inside)))
