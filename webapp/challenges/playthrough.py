"""One run of a search space, with what the challenges need to know about it."""

from msgspec import structs

from engine.changes import CoordinationState, MessageState, OperationState
from engine.checks import Verdict
from engine.commands import Drop, Hold, Release
from engine.counterexamples import InjectedFault, SearchSpace
from engine.counterexamples.space import Program
from engine.counterexamples.trial import Trial
from engine.operations import writes
from engine.outcomes import Refused
from engine.scenario import Scenario, Scripted
from webapp.rooms.walkthrough import Sentence, Walkthrough, walkthrough

CHANGES_MAX = 20_000
# In a challenge, every message takes 1 ms.
HALFWAY_US = 500


class Playthrough:
    """The run of a search space's ``operations`` with some faults. Raises Refused if it has too many changes.

    Attributes:
        operations: The last state of each of those operations by ID, in order. A check may add a final read.
        messages: The first state of each message, by ID.
    """

    def __init__(self, space: SearchSpace, faults: tuple[InjectedFault, ...]) -> None:
        self.faults = faults
        self.trial = Trial(space, space.operations, faults)
        self._changes = self.trial.take_changes()
        if len(self._changes) > CHANGES_MAX:
            raise Refused("too_long", max=CHANGES_MAX)
        self.operations = {one.id: one.fields for one in self._changes if isinstance(one.fields, OperationState)}
        if space.old_value is not None:
            del self.operations[next(iter(self.operations))]
        self.messages = {one.id: one.fields for one in reversed(self._changes) if isinstance(one.fields, MessageState)}

    def start_us(self, turn: int) -> int:
        """Return when an operation starts, or the end of the run if there is none."""
        operations = list(self.operations.values())
        return operations[turn].invoked_us if turn < len(operations) else self.trial.now_us

    def sources(self, read: str) -> tuple[str, ...]:
        """Return the nodes whose replies gave a successful read its value. Late replies don't count."""
        states = [one.fields for one in self._changes if one.id.partition("@")[0] == read]
        first = next(
            one for one in states if isinstance(one, OperationState | CoordinationState) and one.outcome == "ok"
        )
        result = self.operations[read]
        nodes = tuple(one.node for one in first.answers if one.says == "value" and one.value == result.value)
        return nodes or (result.via or "",)

    @property
    def scenario(self) -> Scenario:
        """The scenario that shows this run."""
        return halfway(self.trial.recording)

    def walkthrough(self, conclusion: Sentence) -> Walkthrough:
        return walkthrough(self.scenario, self.trial.seed, conclusion)


def old_value(operations: Program) -> str | None:
    """Return a value for stale reads to find. With two writes, they can find the first one."""
    return "apple" if sum(writes(one.kind) for one in operations) == 1 else None


def violation(verdict: Verdict) -> Sentence:
    """Say what went wrong. Operations take turns here, so a stale read needs no proof of their order."""
    own = {"siblings": "challenges.siblings", "stale_read": "challenges.stale", "lost_write": "challenges.stale"}
    return Sentence(own.get(verdict.code, f"check.{verdict.code}"), verdict.facts)


def halfway(scenario: Scenario) -> Scenario:
    """Stop messages in the middle of their path, where learners can see them, and not as they're sent.

    Releases move by the same time, so every message still arrives when it did.
    """
    script = [
        Scripted(step.at_us + HALFWAY_US, step.command) if isinstance(step.command, Drop | Hold | Release) else step
        for step in scenario.script
    ]
    return structs.replace(scenario, script=tuple(sorted(script, key=lambda step: step.at_us)))
