"""The two kinds of challenges, and how an attempt at each is judged.

A search space has a cluster, its operations, a guarantee, and the kinds of faults on offer. The operations run one
after another, and a turn is the index of one of them. The par is the best possible score.
"""

from collections.abc import Mapping, Sequence
from itertools import combinations
from typing import Any, TypeAlias

from msgspec import Struct, structs

from engine.checks import Verdict
from engine.checks.guarantees import missing, rules_for
from engine.cluster import first_settings
from engine.counterexamples import InjectedFault, SearchSpace, find
from engine.counterexamples.space import LASTING_DELAYS, FaultKind, Program
from engine.counterexamples.trial import Trial
from engine.model.changes import Change, CoordinationState, MessageState, OperationState, operations_in
from engine.model.commands import Configure, Drop, Hold, Read, Release, Write
from engine.model.datacenters import Datacenters
from engine.model.guarantees import SearchableGuarantee
from engine.model.operations import OperationKind, reads, writes
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario, Scripted
from engine.model.sentence import Sentence
from engine.model.units import Us
from webapp.guarantees.walkthrough import Walkthrough, walkthrough
from webapp.runs import replay
from webapp.runs.scenarios import log_of

CHANGES_MAX = 20_000
# In a challenge, every message takes 1 ms.
HALFWAY_US = 500
# The search attacks a design with up to this many faults.
_FAULTS_MAX = 4


class Playthrough:
    """The run of a search space's ``operations`` with some faults. Raises Refused if it has too many changes.

    Attributes:
        operations: The last state of each of those operations by ID, in order. A check may add a final read.
        messages: The first state of each message, by ID.
    """

    def __init__(self, space: SearchSpace, faults: tuple[InjectedFault, ...]) -> None:
        self.faults = faults
        self.trial = Trial(space, space.operations, faults, has_details=True)
        self._changes = self.trial.take_changes()
        if len(self._changes) > CHANGES_MAX:
            raise Refused("too_long", max=CHANGES_MAX)
        self.operations = operations_in(self._changes)
        if space.old_value is not None:
            # The first operation only writes the old value.
            del self.operations[next(iter(self.operations))]
        self.messages = {
            change.id: change.fields for change in reversed(self._changes) if isinstance(change.fields, MessageState)
        }

    def start_us(self, turn: int) -> int:
        """Return when an operation starts, or the end of the run if there is none."""
        operations = list(self.operations.values())
        return operations[turn].invoked_us if turn < len(operations) else self.trial.now_us

    def sources(self, read: str) -> tuple[str, ...]:
        """Return the nodes whose replies gave a successful read its value. Late replies don't count."""
        # The ID of the coordinator's part begins with the read's ID, followed by @.
        states = [change.fields for change in self._changes if change.id.partition("@")[0] == read]
        first_ok = next(
            state for state in states if isinstance(state, OperationState | CoordinationState) and state.outcome == "ok"
        )
        result = self.operations[read]
        value_replies = [reply for reply in first_ok.answers if reply.reply_kind == "value"]
        nodes = tuple(reply.node for reply in value_replies if reply.value == result.value)
        return nodes or (result.via or "",)

    def values_read_by(self, client: str) -> set[str | None]:
        return {read.value for read in self.operations.values() if reads(read.type) and read.client == client}

    def walkthrough(self, conclusion: Sentence) -> Walkthrough:
        return walkthrough(halfway(self.trial.recording), self.trial.seed, conclusion)


def cluster_of(design: Mapping[str, Any]) -> SearchSpace:
    """Return a search space without faults. ``design`` has its settings and its number of ``nodes``."""
    # Asking for the version first would add a round of messages to each write, and nothing to these puzzles.
    settings: dict[str, Any] = {"versions": "counter", **design}
    return SearchSpace(nodes=settings.pop("nodes"), settings=Configure(**settings), faults=())


def with_operations(space: SearchSpace, operations: Program) -> SearchSpace:
    """Add operations, and a value for stale reads to find. With two writes, they can find the first one."""
    is_register = space.settings.datatype in (None, "register")
    write_count = sum(writes(operation.kind) for operation in operations)
    old_value = "apple" if write_count == 1 and is_register else None
    return structs.replace(space, operations=operations, old_value=old_value)


def violation(verdict: Verdict) -> Sentence:
    """Say what went wrong. Operations take turns here, so a stale read needs no proof of their order."""
    simpler_codes = {
        "siblings": "challenges.siblings",
        "stale_read": "challenges.stale",
        "lost_write": "challenges.stale",
    }
    return Sentence(simpler_codes.get(verdict.code, f"check.{verdict.code}"), verdict.facts)


def halfway(scenario: Scenario) -> Scenario:
    """Stop messages in the middle of their path, where learners can see them, and not as they're sent.

    Releases move by the same time, so every message still arrives when it did.
    """
    script = [
        Scripted(step.at_us + HALFWAY_US, step.command) if isinstance(step.command, Drop | Hold | Release) else step
        for step in scenario.script
    ]
    return structs.replace(scenario, script=tuple(sorted(script, key=lambda step: step.at_us)))


# Break it: the learner picks faults from the search's own choices, so no one can beat its par.


OPERATIONS_MAX = 6


class BreakChallenge(Struct, frozen=True, tag_field="kind", tag="break"):
    """Violate the guarantee of ``space``. ``best`` does it with the fewest faults, and their number is the par."""

    slug: str
    space: SearchSpace
    best: tuple[InjectedFault, ...]


class ChoicePoint(Struct, frozen=True):
    """A moment when the run waits for the learner: before operation ``turn``, or while its messages are in flight."""

    at_us: Us
    turn: int
    options: tuple[InjectedFault, ...]


class AttackResult(Struct, frozen=True):
    """The whole run with the learner's faults. ``score`` is their number, and ``feedback`` explains ``won``.

    ``ends_us`` is when the result is certain. After that, delayed messages would only hide the reason.
    """

    won: bool
    score: int
    feedback: Sentence
    walkthrough: Walkthrough
    points: list[ChoicePoint]
    changes: list[Change]
    ends_us: Us


def attack(space: SearchSpace, faults: Sequence[InjectedFault]) -> AttackResult:
    """Play the operations of a search space with some faults, in any order.

    Raises:
        Refused: The search space is invalid, or the run doesn't offer one of the faults (invalid). Or the run has too
            many changes (too_long).
    """
    if not 1 <= len(space.operations) <= OPERATIONS_MAX:
        raise Refused("invalid", "space.operations", reason=f"Expected 1 to {OPERATIONS_MAX} operations")
    if space.settings.latency or set(space.faults) & set(LASTING_DELAYS):
        raise Refused("invalid", "space", reason="Expected no latency profile, and no delays of whole links or nodes")
    run, points = _play(space, faults)
    if len(run.faults) < len(faults):
        raise Refused("invalid", "faults", reason="Expected only faults that this run offers, at most one per message")
    won = run.trial.is_violation
    feedback = violation(run.trial.verdict) if won else _why_it_held(space, run)
    changes = list(replay.stream(*log_of(halfway(run.trial.recording), space.seed)))
    if space.checks_disks:
        ends_us = run.trial.now_us
    else:
        responses_us = [operation.responded_us or 0 for operation in run.operations.values()]
        ends_us = max(responses_us + [point.at_us for point in points])
    return AttackResult(won, len(faults), feedback, run.walkthrough(feedback), points, changes, ends_us)


def _play(space: SearchSpace, faults: Sequence[InjectedFault]) -> tuple[Playthrough, list[ChoicePoint]]:
    """Go through the choice points in order. Each fault changes what follows, so the run starts over with it."""

    def with_chosen(run: Playthrough, options: tuple[InjectedFault, ...]) -> Playthrough:
        """Return the run with those of the options that the learner chose. A message can only have one fault."""
        chosen: dict[object, InjectedFault] = {}
        for fault in options:
            if fault in faults:
                chosen[fault.target if fault.is_of_message else fault] = fault
        return Playthrough(space, (*run.faults, *chosen.values())) if chosen else run

    run = Playthrough(space, ())
    points = []
    actor_faults = space.actor_faults(space.operations)
    turns = len(space.operations)
    if space.checks_disks:
        turns += 1  # Only then does a fault after the last operation matter.

    for turn in range(turns):
        options = tuple(fault for fault in actor_faults if _offered_before(fault) == turn)
        if options:
            run = with_chosen(run, options)
            points.append(ChoicePoint(run.start_us(turn) - 1, turn, options))

        from_us = run.start_us(turn)
        while options := _next_messages(run, from_us, run.start_us(turn + 1)):
            sent_us = run.messages[options[0].target].sent_us
            points.append(ChoicePoint(sent_us + HALFWAY_US, turn, options))
            run = with_chosen(run, options)
            from_us = sent_us + 1
    return run, points


def _offered_before(fault: InjectedFault) -> int:
    """Return the turn before which the learner can choose a node's or a client's fault."""
    # A wipe follows its operation.
    return fault.turn + 1 if fault.kind == "wipe" else fault.turn


def _next_messages(run: Playthrough, from_us: Us, until_us: Us) -> tuple[InjectedFault, ...]:
    """Return the faults of the first messages that are sent at the same moment, within a period."""
    sent_us = {fault: run.messages[fault.target].sent_us for fault in run.trial.further}
    first_us = min((at_us for at_us in sent_us.values() if from_us <= at_us < until_us), default=None)
    return tuple(fault for fault, at_us in sent_us.items() if at_us == first_us)


def _why_it_held(space: SearchSpace, run: Playthrough) -> Sentence:
    """Name what stood in the learner's way."""
    reason = _repairs_made(run) if space.guarantee == "convergence" else _why_last_read_is_legal(space, run)
    verdict = run.trial.verdict
    return reason or Sentence(f"check.{verdict.code}", verdict.facts)


def _repairs_made(run: Playthrough) -> Sentence | None:
    """Name the nodes that read repair brought up to date, if there are any."""
    nodes = {message.source for message in run.messages.values() if message.type == "repair_ack"}
    return Sentence("challenges.held.repaired", nodes=tuple(sorted(nodes))) if nodes else None


def _why_last_read_is_legal(space: SearchSpace, run: Playthrough) -> Sentence | None:
    """Explain the read that ends a run. Return None if there's no such read, or no simple reason."""
    all_writes = [operation for operation in run.operations.values() if writes(operation.type)]
    read_id, read = list(run.operations.items())[-1]
    if not all_writes or not reads(read.type):
        return None

    last_write = all_writes[-1]
    facts: dict[str, str | int] = {"reader": read.client, "writer": last_write.client, "value": last_write.value or ""}
    if read.outcome != "ok":
        return Sentence("challenges.held.no_answer", facts)
    if read.value == last_write.value:
        return Sentence("challenges.held.fresh", facts, run.sources(read_id))
    if space.guarantee == "monotonic_reads" and last_write.value not in run.values_read_by(read.client):
        return Sentence("challenges.held.never_seen", facts)
    if last_write.outcome != "ok":
        return Sentence("challenges.held.no_promise", facts)
    for write in all_writes:
        # A write that wasn't OK may take effect at any later time.
        if write.value == read.value and write.outcome != "ok":
            return Sentence("challenges.held.late_write", facts | {"writer": write.client, "value": write.value or ""})
    return None


# Build it: the learner picks the settings, and the search attacks them.


SettingValue: TypeAlias = bool | int | str
Design: TypeAlias = Mapping[str, SettingValue]
"""Values of settings by name. ``nodes`` counts as a setting."""

_WRITE = Write("A", "x", "apple")
_READ = Read("B", "x")


class Availability(Struct, frozen=True, tag_field="kind", tag="availability"):
    """Reads or writes succeed while any ``crashes`` nodes are down."""

    operation: OperationKind
    crashes: int

    def refute(self, cluster: SearchSpace) -> Walkthrough | None:
        """Return a run in which the operation fails, with the fewest crashes."""
        space = structs.replace(cluster, operations=(_WRITE,) if writes(self.operation) else (_WRITE, _READ))
        turn = len(space.operations) - 1
        crashes = [InjectedFault("crash", f"n{place + 1}", turn) for place in range(space.nodes)]
        for count in range(self.crashes + 1):
            for faults in combinations(crashes, count):
                run = Playthrough(space, faults)
                if list(run.operations.values())[turn].outcome != "ok":
                    nodes = tuple(fault.target for fault in faults)
                    return run.walkthrough(Sentence(f"challenges.unavailable.{self.operation}", nodes=nodes))
        return None


class Safety(Struct, frozen=True, tag_field="kind", tag="safety"):
    """A guarantee holds with up to four of these faults. Its text is ``challenges.requirement.<name>``."""

    name: str
    guarantee: SearchableGuarantee
    faults: tuple[FaultKind, ...]
    operations: Program = ()

    def is_proven(self, cluster: SearchSpace) -> bool:
        """Return True if the table of guarantees covers it, so that a search would find nothing."""
        settings = first_settings(cluster.scenario((_WRITE,)))
        rule = rules_for(settings).get(self.guarantee)
        if rule is None or ("wipe" in self.faults and "lost_disks" not in rule.faults):
            return False
        return not missing(rule, settings)

    def refute(self, cluster: SearchSpace) -> Walkthrough | None:
        """Return a run that violates the guarantee, with the fewest faults."""
        if self.is_proven(cluster):
            return None

        space = with_operations(structs.replace(cluster, guarantee=self.guarantee, faults=self.faults), self.operations)
        counterexample = find(space, _FAULTS_MAX, needs_fewest=True).counterexample
        if counterexample is None:
            return None
        return walkthrough(halfway(counterexample.scenario), counterexample.seed, violation(counterexample.verdict))


class BuildChallenge(Struct, frozen=True, tag_field="kind", tag="build"):
    """Meet all requirements at the lowest price. ``best`` does, and its price is the par.

    ``fixed`` has the settings that the learner can't change. For each of the others, ``prices`` has pairs of a value
    and its price in coins.
    """

    slug: str
    fixed: Mapping[str, SettingValue | Datacenters]
    prices: Mapping[str, tuple[tuple[SettingValue, int], ...]]
    requirements: tuple[Availability | Safety, ...]
    best: Design

    def price(self, design: Design) -> int:
        """Return the price in coins. Raises Refused unless the design has one offered value for each setting."""
        if design.keys() != self.prices.keys():
            raise Refused("invalid", "design", reason=f"Expected {', '.join(self.prices)}")
        for name, value in design.items():
            # In Python, True equals 1, so compare the types, too.
            if not any(value == offered and type(value) is type(offered) for offered, _ in self.prices[name]):
                raise Refused("invalid", f"design.{name}", reason="Expected a value that this challenge offers")
        return sum(dict(self.prices[name])[value] for name, value in design.items())


class DesignResult(Struct, frozen=True):
    """How a design did. ``score`` is its price, and it ``met`` this many requirements before one failed.

    The ``walkthrough`` shows that failure, or the cluster at work.
    """

    won: bool
    score: int
    feedback: Sentence
    walkthrough: Walkthrough
    met: int


def judge_design(challenge: BuildChallenge, design: Design) -> DesignResult:
    """Test a design against each requirement in order. Raises Refused if it isn't offered, or its settings conflict."""
    price = challenge.price(design)
    cluster = cluster_of({**challenge.fixed, **design})
    for met, requirement in enumerate(challenge.requirements):
        if failure := requirement.refute(cluster):
            conclusion = failure.steps[-1].sentences[0]
            return DesignResult(won=False, score=price, feedback=conclusion, walkthrough=failure, met=met)

    holds = Sentence("challenges.holds")
    at_work = _demonstration(challenge, cluster).walkthrough(holds)
    return DesignResult(won=True, score=price, feedback=holds, walkthrough=at_work, met=len(challenge.requirements))


def _demonstration(challenge: BuildChallenge, cluster: SearchSpace) -> Playthrough:
    """Run a write and a read, with as many crashes as the challenge requires the cluster to survive."""
    crashes = {
        requirement.operation: requirement.crashes
        for requirement in challenge.requirements
        if isinstance(requirement, Availability)
    }
    space = structs.replace(cluster, operations=(_WRITE, _READ))
    # The first nodes are down for the write, and the last ones for the read.
    faults = [InjectedFault("crash", f"n{place + 1}", turn=0) for place in range(crashes.get("write", 0))]
    faults += [InjectedFault("crash", f"n{space.nodes - place}", turn=1) for place in range(crashes.get("read", 0))]
    return Playthrough(space, tuple(faults))


def without_faults(challenge: BreakChallenge | BuildChallenge) -> Walkthrough:
    """Return a challenge's cluster at work, which gives no solution away. A design has each setting's first value."""
    if isinstance(challenge, BreakChallenge):
        return attack(challenge.space, ()).walkthrough
    first_values = {name: offers[0][0] for name, offers in challenge.prices.items()}
    space = structs.replace(cluster_of({**challenge.fixed, **first_values}), operations=(_WRITE, _READ))
    return Playthrough(space, ()).walkthrough(Sentence("challenges.holds"))
