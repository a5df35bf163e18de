"""Break it: the learner picks faults from the search's own choices, so no one can beat its par."""

from collections.abc import Sequence

from msgspec import Struct

from engine.changes import Change
from engine.counterexamples import InjectedFault, SearchSpace
from engine.counterexamples.space import LASTING_DELAYS
from engine.operations import reads, writes
from engine.outcomes import Refused
from engine.units import Us
from webapp.challenges.playthrough import HALFWAY_US, Playthrough, violation
from webapp.rooms import replay
from webapp.rooms.scenarios import log_of
from webapp.rooms.walkthrough import Sentence, Walkthrough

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
        Refused: The search space is invalid or too large, or the run doesn't offer one of the faults.
    """
    _check_playable(space)
    run, points = _play(space, faults)
    if len(run.faults) < len(faults):
        raise Refused("invalid", "faults", reason="Expected only faults that this run offers, at most one per message")
    won = run.trial.is_violation
    feedback = violation(run.trial.verdict) if won else _why_it_held(space, run)
    changes = list(replay.stream(*log_of(run.scenario, space.seed)))
    answered_us = max(one.responded_us or 0 for one in run.operations.values())
    ends_us = run.trial.now_us if space.looks_at_disks else max([answered_us, *(one.at_us for one in points)])
    return AttackResult(won, len(faults), feedback, run.walkthrough(feedback), points, changes, ends_us)


def _check_playable(space: SearchSpace) -> None:
    if not 1 <= len(space.operations) <= OPERATIONS_MAX:
        raise Refused("invalid", "space.operations", reason=f"Expected 1 to {OPERATIONS_MAX} operations")
    if space.settings.latency or set(space.faults) & set(LASTING_DELAYS):
        raise Refused("invalid", "space", reason="Expected no latency profile, and no delays of whole links or nodes")


def _play(space: SearchSpace, wanted: Sequence[InjectedFault]) -> tuple[Playthrough, list[ChoicePoint]]:
    """Go through the choice points in order. Each fault changes what follows, so the run starts over with it."""

    def choose(run: Playthrough, options: tuple[InjectedFault, ...]) -> Playthrough:
        chosen = {one.target if one.is_of_message else one: one for one in options if one in wanted}
        return Playthrough(space, (*run.faults, *chosen.values())) if chosen else run

    run, points = Playthrough(space, ()), []
    actor_faults = space.actor_faults(space.operations)
    # After the last operation, a fault only matters to a check of the disks.
    for turn in range(len(space.operations) + space.looks_at_disks):
        # A wipe follows its operation.
        if options := tuple(one for one in actor_faults if one.turn + (one.kind == "wipe") == turn):
            run = choose(run, options)
            points.append(ChoicePoint(run.start_us(turn) - 1, turn, options))
        from_us = run.start_us(turn)
        while options := _next_messages(run, from_us, run.start_us(turn + 1)):
            sent_us = run.messages[options[0].target].sent_us
            points.append(ChoicePoint(sent_us + HALFWAY_US, turn, options))
            run, from_us = choose(run, options), sent_us + 1
    return run, points


def _next_messages(run: Playthrough, from_us: Us, until_us: Us) -> tuple[InjectedFault, ...]:
    """Return the faults of the first messages that are sent at the same moment, within a period."""
    sent_us = {fault: run.messages[fault.target].sent_us for fault in run.trial.further}
    first_us = min((at_us for at_us in sent_us.values() if from_us <= at_us < until_us), default=None)
    return tuple(fault for fault, at_us in sent_us.items() if at_us == first_us)


def _why_it_held(space: SearchSpace, run: Playthrough) -> Sentence:
    """Name what stood in the learner's way."""
    written = [one for one in run.operations.values() if writes(one.type)]
    name, last = list(run.operations.items())[-1]
    if space.guarantee == "convergence":
        repairs = [one for one in run.messages.values() if one.type == "repair_ack"]
        if nodes := tuple(sorted({one.source for one in repairs})):
            return Sentence("challenges.held.repaired", nodes=nodes)
    elif written and reads(last.type):
        write = written[-1]
        facts: dict[str, str | int] = {"reader": last.client, "writer": write.client, "value": write.value or ""}
        if last.outcome != "ok":
            return Sentence("challenges.held.no_answer", facts)
        if last.value == write.value:
            return Sentence("challenges.held.fresh", facts, run.sources(name))
        seen = {one.value for one in run.operations.values() if reads(one.type) and one.client == last.client}
        if space.guarantee == "monotonic_reads" and write.value not in seen:
            return Sentence("challenges.held.never_seen", facts)
        if write.outcome != "ok":
            return Sentence("challenges.held.no_promise", facts)
        if late := next((one for one in written if one.value == last.value and one.outcome != "ok"), None):
            return Sentence("challenges.held.late_write", facts | {"writer": late.client, "value": late.value or ""})
    return Sentence(f"check.{run.trial.verdict.code}", run.trial.verdict.facts)
