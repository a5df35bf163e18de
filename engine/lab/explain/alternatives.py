"""Find runs that differ from a failing one in a single action, and pass. They show what the failure depends on.

A moment is one action of a run, with its row in the chart. A run settles when it gets time to end, without more faults.
"""

from collections.abc import Iterator, Sequence

from msgspec import Struct

from engine.lab.explain.trace import Moment
from engine.lab.runtime.goals import Undecided
from engine.lab.search.run import Action, ScheduledRun
from engine.lab.search.settling import finish
from engine.model.sentence import Sentence


class Alternative(Struct, frozen=True):
    """A run that passes because it leaves out a fault, or delivers a late request on time.

    Attributes:
        index: Where that fault or request is among the actions of the failing run.
    """

    name: Sentence
    index: int
    run: ScheduledRun


def alternatives(failure: ScheduledRun, moments: Sequence[Moment]) -> Iterator[Alternative]:
    """Yield the small changes that make a run pass. There's one moment for each of its actions."""
    # The changed runs don't settle, so they can't show that a problem with the run's end is gone.
    if failure.settles_at is not None:
        return

    for index, moment in enumerate(moments):
        actions = failure.actions[:index] + failure.actions[index + 1 :]
        fault = moment.step.fault
        is_late_request = moment.kind == "request" and moment.row > moments[moment.sent_at].row + 1
        if fault in ("restart", "duplicate", "timeout"):
            name = Sentence("exercise.chart.without", {"fault": fault})
        elif is_late_request and moment.changes:
            name = Sentence("exercise.chart.on_time", {"message": moment.action.message, "target": moment.actor})
            actions.insert(moment.sent_at + 1, moment.action)
        else:
            continue

        run = _passing_run(failure, actions)
        if run:
            yield Alternative(name, index, run)


def _passing_run(failure: ScheduledRun, actions: list[Action]) -> ScheduledRun | None:
    """Play actions in a fresh run. Return it if it has no problem, and ends all operations that the failure ended."""
    try:
        run = failure.fresh().play(actions)
        finish(run)
    except Undecided:
        return None
    unfinished_operations = _ended_operations(failure) - _ended_operations(run)
    return None if run.problem or unfinished_operations else run


def _ended_operations(run: ScheduledRun) -> set[int]:
    return {operation.number for operation in run.history.operations.values() if operation.end}
