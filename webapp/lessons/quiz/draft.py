"""What all questions are made of: a random cluster, a script for it, and the run that has the answer.

The answer must follow from what the question states. It can't depend on the random seed, or on which of two messages
that take equally long arrives first. tests/webapp/lessons/test_quiz.py checks that.
"""

import math
import random
from collections.abc import Collection, Iterable, Mapping, Sequence

from msgspec import Struct

from engine.changes import Fact, HintState, OperationState, RecordState
from engine.commands import Command, Configure, Read, Write
from engine.scenario import Scenario, timed
from engine.settings import named
from engine.simulation import Simulation
from engine.units import MS, Us
from webapp.rooms.scenarios import RoomStart
from webapp.rooms.walkthrough import Sentence

# The key that clients read and write.
KEY = "x"

FRUIT = ("apple", "cherry", "fig", "grape", "lemon", "mango", "peach", "pear", "plum")

# The scenario's name if someone opens the run as a sandbox.
NAME = "quiz"
TITLE = "Quiz"


class Question(Struct, frozen=True, kw_only=True):
    """A question about the run of a cluster.

    Attributes:
        start: The cluster when the question is asked. The page describes what happens next, and asks how it ends.
        choices: The choices by ID. The page shuffles them unless they're ``in_order``.
        right: The ID of the correct choice.
        why: An explanation with numbers from the run.
        past: Replaces the description of what happened before, if that's one thing repeated many times.
        then: The same for what happens next.
        decided_us: When the picture shows the answer best, if that's not the end of the last event.
    """

    asks: Sentence
    choices: Mapping[str, Sentence]
    right: str
    why: Sentence
    start: RoomStart
    in_order: bool = False
    past: tuple[Sentence, ...] = ()
    then: tuple[Sentence, ...] = ()
    decided_us: Us | None = None


class QuizRun:
    """A finished run. ``start`` is its state when the question is asked."""

    def __init__(self, start: RoomStart) -> None:
        self.start = start
        simulation = Simulation(start.scenario, start.seed)
        simulation.run_until(start.scenario.ends_us)
        self.changes = simulation.take_changes()
        self.replicas = simulation.replicas_of(KEY)
        # The final state of each operation, in the order of their invocations.
        self.operations = list(
            {change.id: change.fields for change in self.changes if isinstance(change.fields, OperationState)}.values()
        )

    def records(self, at_ms: float = math.inf) -> dict[str, RecordState]:
        """Return what the nodes stored for the key at this time, or in the end. Hints don't count."""
        latest = {
            change.id.partition("/")[0]: change.fields
            for change in self.changes
            if change.kind == "record" and change.id.endswith(f"/{KEY}") and change.at_us <= at_ms * MS
        }
        return {node: record for node, record in sorted(latest.items()) if isinstance(record, RecordState)}

    def holders(self, value: str, at_ms: float = math.inf) -> list[str]:
        """Return the nodes that had a value at this time, or in the end."""
        return [node for node, record in self.records(at_ms).items() if value in values(record)]

    def decided_us(self) -> Us:
        """Return when the answer is clear: at the response to the last command, or else at the last change."""
        last = self.operations[-1]
        if last.invoked_us == self.start.scenario.script[-1].at_us and last.responded_us is not None:
            return last.responded_us
        return max(change.at_us for change in self.changes)

    def hints(self, node: str) -> list[HintState]:
        """Return all hints that were ever stored for a node."""
        states = (change.fields for change in self.changes)
        return [state for state in states if isinstance(state, HintState) and state.target == node]


class Draft(random.Random):
    """The random numbers, the values, and the script for a question."""

    def __init__(self, seed: str) -> None:
        super().__init__(seed)
        self._run_seed = self.randrange(1, 10_000)
        self._script: list[tuple[float, Command]] = []
        self.old, self.new = self.sample(FRUIT, 2)

    def nodes(self, *counts: int) -> list[str]:
        """Return the names of as many nodes as one of the numbers says."""
        return [f"n{number + 1}" for number in range(self.choice(counts))]

    def some(self, nodes: Sequence[str], low: int, high: int | None = None) -> list[str]:
        """Return ``low`` to ``high`` random nodes, or exactly ``low``, in their original order."""
        chosen = self.sample(nodes, low if high is None else self.randint(low, high))
        return [node for node in nodes if node in chosen]

    def at(self, ms: float, *commands: Command) -> None:
        """Add commands to the script."""
        self._script += ((ms, command) for command in commands)

    def run(self, nodes: Collection[str], settings: Configure, *, asked_ms: float, ends_ms: float) -> QuizRun:
        """Run the script so far. The question states all ``settings``, so leave out those that don't matter."""
        scenario = Scenario(
            name=NAME,
            title=TITLE,
            claim="",
            nodes=len(nodes),
            clients=("A", "B"),
            settings=Configure(**(named(Configure(versions="counter", latency="EVEN")) | named(settings))),
            script=timed(*sorted(self._script, key=lambda step: step[0])),
            ends_us=round(ends_ms * MS),
        )
        return QuizRun(RoomStart(scenario=scenario, seed=self._run_seed, clock_us=round(asked_ms * MS)))

    def numbers(self, right: int, plausible: Collection[int], possible: Collection[int]) -> list[int]:
        """Return up to four numbers to choose from. Plausible wrong ones come before others that are possible."""
        wrong = sorted({*possible} - {right})
        self.shuffle(wrong)
        wrong.sort(key=lambda number: number not in plausible)
        return sorted([right, *wrong[:3]])


def phrase(code: str, **facts: Fact) -> Sentence:
    return Sentence(f"quiz.{code}", facts)


def how_many(
    run: QuizRun, numbers: Iterable[int], right: int, label: Sentence, asks: Sentence, why: Sentence
) -> Question:
    """Ask for a number. Each choice is the ``label``, with one of the ``numbers`` as its count."""
    choices = {f"{count}": Sentence(label.code, label.facts | {"count": count}) for count in numbers}
    return Question(start=run.start, asks=asks, choices=choices, in_order=True, right=f"{right}", why=why)


def write(client: str, value: str, via: str | None = None) -> Write:
    return Write(client, KEY, value, via)


def read(client: str, via: str | None = None) -> Read:
    return Read(client, KEY, via)


def values(record: RecordState) -> tuple[str, ...]:
    """Return the values of a record. There are several if they're siblings."""
    return tuple(sibling.value for sibling in record.siblings) or (record.value,)


def acks(operation: OperationState) -> int:
    """Return the number of acknowledgments that arrived before the operation ended."""
    ended_us = operation.responded_us
    return sum(answer.says == "ack" and (ended_us is None or answer.at_us <= ended_us) for answer in operation.answers)


def took_ms(operation: OperationState) -> float:
    """Return how long an operation took, or infinity if it has no response."""
    responded_us = math.inf if operation.responded_us is None else operation.responded_us
    return (responded_us - operation.invoked_us) / MS


def names(nodes: Iterable[str]) -> str:
    """Return a list of nodes as text."""
    return ", ".join(nodes)
