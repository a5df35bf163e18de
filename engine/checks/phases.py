"""Count each request for one phase, and sum up what a phase has cost.

A request that spans a change counts for the side that explains its result. So “3 of 5 down” doesn't get the OK that
was already on its way, and “All up” doesn't get the failure that began before the restart.
"""

from collections.abc import Sequence
from typing import Literal, get_args

from msgspec import Struct, structs

from engine.checks.conditions import Difference
from engine.model.traffic import Conditions, Counts, Effect, Obstacle, PhaseState, Result, Subject
from engine.model.units import Us

# Without an obstacle, it takes this many failures and no OK to say that all such requests fail.
FAILURES_MIN = 3
# An effect needs the results of a write and a read, or else this many results.
RESULTS_MIN = 4
# A fast-forward needs this many reads in a phase to be its sample.
SAMPLE_MIN = 10

_SUBJECTS = get_args(Subject)


class TimedRequest(Struct, eq=False):
    """A request that has begun. A stale read has missed the write that began at ``missed_us``, if that's the latest.

    ``changes_before`` says how many changes the strip had seen by then. Times can't order them during a pause.
    """

    is_read: bool
    from_us: Us
    changes_before: int
    to_us: Us = 0
    result: Result | None = None
    missed_us: Us | None = None


class Phase(Struct, eq=False):
    """A phase, and the change that began it. ``obstacles`` are those to its writes and to its reads."""

    number: int
    from_us: Us
    changed_us: Us
    conditions: Conditions
    obstacles: tuple[Obstacle | None, Obstacle | None]
    difference: Difference = Difference()
    # How many changes the strip had seen after this phase's last one.
    changes: int = 0
    # When each subject has last changed.
    subjects_us: dict[Subject, Us] = {}
    setting_value: bool | int | float | str | None = None
    writes: Counts = Counts()
    reads: Counts = Counts()
    effect: Effect | None = None
    # Whether each of its stale reads got a reply from a node that the write hadn't reached yet.
    were_early: bool = True
    # The reads of its last fast-forward, if there were enough.
    sample: Counts | None = None

    def state(self) -> PhaseState:
        change = self.difference
        times_us = self.from_us, self.changed_us
        # Within a moment, the order of arrival depends on how the run is sliced.
        subjects = sorted(change.subjects, key=lambda subject: (self.subjects_us[subject], _SUBJECTS.index(subject)))
        changes = tuple(subjects), change.settings, change.wiped
        results = self.writes, self.reads, self.effect
        return PhaseState(self.number, *times_us, self.conditions, *changes, *results, self.setting_value)

    def is_hopeless_for(self, request: TimedRequest) -> bool:
        return self.obstacles[request.is_read] is not None


def added(counts: Counts, result: Result, amount: int) -> Counts:
    return structs.replace(counts, **{result: getattr(counts, result) + amount})


def phase_of(request: TimedRequest, phases: Sequence[Phase]) -> Phase:
    """Return the phase that a finished request counts for. The phases are in order."""
    chosen = phases[0]
    for phase in phases[1:]:
        if phase.from_us <= request.to_us and _is_explained_by(phase, request, before=chosen):
            chosen = phase
    return chosen


def _is_explained_by(phase: Phase, request: TimedRequest, before: Phase) -> bool:
    """Return True if a request counts for a phase that began before its end, and not for an earlier one."""
    change = phase.difference
    only_helps = change.helps and not change.harms
    overlap_before, overlap = _overlap(before.conditions), _overlap(phase.conditions)
    if request.changes_before >= phase.changes:
        missed_earlier_write = request.missed_us is not None and request.missed_us <= phase.changed_us
        has_mended = only_helps or phase.conditions.w > before.conditions.w
        return not (missed_earlier_write and has_mended and overlap >= overlap_before)

    was_hopeless, is_hopeless = before.is_hopeless_for(request), phase.is_hopeless_for(request)
    if request.result == "stale" and overlap != overlap_before:
        return overlap < overlap_before
    has_failed = request.result in ("fail", "unknown")
    if is_hopeless != was_hopeless:
        return is_hopeless == has_failed
    if has_failed and request.from_us > phase.from_us and not change.helps:
        return True  # It began between two changes, and has never met the earlier conditions.
    return only_helps if request.result == "ok" else change.harms


def is_detour(before: Conditions, during: Conditions, after: Conditions) -> bool:
    """Return True if quorums only fail to overlap between two changes. Neither side may get those stale reads."""
    return _overlap(during) < 1 <= min(_overlap(before), _overlap(after))


def _overlap(conditions: Conditions) -> int:
    """Return how many nodes are in both quorums at least. The further that's below 1, the more reads are stale."""
    return conditions.w + (conditions.r or conditions.n) - conditions.n


def effect_of(phase: Phase) -> Effect | None:
    """Return what a phase has cost so far. None: it's too early to tell."""
    of_writes, of_reads = phase.obstacles
    writes = phase.writes
    reads = phase.reads
    has_both = writes.total > 0 and reads.total > 0
    if not has_both and not reads.stale and writes.total + reads.total < RESULTS_MIN:
        return None

    failures = _failures(writes, reads, _all_fail(writes, of_writes), _all_fail(reads, of_reads))
    obstacle = {"writes": of_writes, "reads": of_reads, "all": of_writes}.get(failures)
    return Effect(
        failures=failures,
        outcome=_outcome(_described(phase, failures)),
        obstacle=obstacle,
        others_succeed=failures in ("writes", "reads") and writes.succeeded + reads.succeeded > 0,
        has_stale_reads=reads.stale > 0,
        was_early=reads.stale > 0 and phase.were_early,
        sample=phase.sample,
    )


def _all_fail(counts: Counts, obstacle: Obstacle | None) -> bool:
    return not counts.succeeded and counts.unsuccessful >= (1 if obstacle else FAILURES_MIN)


def _failures(
    writes: Counts, reads: Counts, all_writes_fail: bool, all_reads_fail: bool
) -> Literal["none", "one", "some", "writes", "reads", "all"]:
    if all_writes_fail:
        return "all" if all_reads_fail else "writes"
    if all_reads_fail:
        return "reads"
    unsuccessful = writes.unsuccessful + reads.unsuccessful
    return "none" if not unsuccessful else "one" if unsuccessful == 1 else "some"


def _described(phase: Phase, failures: str) -> list[Counts]:
    return {"writes": [phase.writes], "reads": [phase.reads]}.get(failures, [phase.writes, phase.reads])


def _outcome(described: list[Counts]) -> Literal["fail", "unknown", "mixed"] | None:
    has_fail = any(counts.fail for counts in described)
    has_unknown = any(counts.unknown for counts in described)
    if has_fail:
        return "mixed" if has_unknown else "fail"
    return "unknown" if has_unknown else None


def is_outage(effect: Effect | None) -> bool:
    return effect is not None and effect.failures in ("writes", "reads", "all")


def is_refuted(effect: Effect, phase: Phase) -> bool:
    """Return True if an effect speaks of every request, and its phase has an exception or another cause by now."""
    described = _described(phase, effect.failures)
    if effect.obstacle and effect.obstacle not in phase.obstacles:
        return True
    if is_outage(effect):
        return any(counts.succeeded for counts in described) or _outcome(described) != effect.outcome
    is_flawless = effect.failures == "none" and not effect.has_stale_reads
    return is_flawless and any(counts.ok < counts.total for counts in described)
