"""Choose the hint for a run that fails: a built-in one for a common slip, or else one of the exercise's own."""

import re

from engine.lab.runtime.data import encodable
from engine.lab.runtime.exercise import Hint
from engine.lab.runtime.goals import LabProblem
from engine.lab.search.run import ScheduledRun
from engine.model.sentence import Sentence

# The exceptions that beginners cause most often, by the name of their hint.
_EXCEPTIONS = {
    "missing_key": r"KeyError",
    "none": r"TypeError: .*(not supported between.*NoneType|NoneType.* (subscriptable|object$))",
    "attribute": r"AttributeError: '[A-Z]\w*(?<!NoneType)' object has no attribute",
    "number": r"TypeError: 'int' object is not callable",
    "tuple": r"TypeError: .*not supported between instances of ('tuple' and 'int'|'int' and 'tuple')",
    "self": r"NameError: name '(disk|nodes|peers|majority|quorum|ask|send|broadcast)'",
    "fields": r"TypeError: \w+\.__init__\(\) (missing|takes)",
    "handler": r"TypeError: \w+\.on_\w+\(\)",
    "need": r"TypeError: .*quorum\(\) missing",
}


def hints_for(run: ScheduledRun, cause_kind: str) -> list[Sentence]:
    """Return the steps of the hint that fits a failure. Each gives away more than the one before."""
    assert run.problem is not None
    slip = "other_key" if cause_kind == "other_key" else _common_slip(run, run.problem)
    if slip:
        return [Sentence(f"exercise.hint.{slip}")]
    # An exercise's hints are about the protocol, so a mistake in the code gets none.
    if run.problem.code.startswith("exercise.mistake."):
        return []

    true_conditions = _true_conditions(run, run.problem, cause_kind)
    for hint in run.rubric.hints:
        if _fits(hint, run, true_conditions):
            return [Sentence("exercise.hint.own", {"text": encodable(step)}) for step in hint.steps]
    return [Sentence("exercise.hint.general")]


def _true_conditions(run: ScheduledRun, problem: LabProblem, cause_kind: str) -> set[str]:
    """Return the names in a hint's ``when`` that are true of a failure: its check, problem, cause, and faults."""
    problem_kind = problem.code.split(".")[-1]
    if problem_kind == "endless":
        problem_kind = "stuck"
    conditions = {run.check.name, problem_kind, cause_kind, *run.faults.values()}
    # Only an early timeout is a fault, but any timeout counts here.
    if _has_timeout(run):
        conditions.add("timeout")
    return conditions


def _fits(hint: Hint, run: ScheduledRun, true_conditions: set[str]) -> bool:
    """Return whether a failure meets all conditions of a hint. Each is a name, or a function that gets the run."""
    try:
        for condition in hint.when:
            is_met = condition(run.view) if callable(condition) else condition in true_conditions
            if not is_met:
                return False
    except Exception:
        # A function may expect messages that this protocol doesn't have.
        return False
    return True


def _has_timeout(run: ScheduledRun) -> bool:
    return any(action.kind == "timeout" for action in run.actions)


def _common_slip(run: ScheduledRun, problem: LabProblem) -> str | None:
    """Name the hint for a common slip, for which an exercise's own hints would point the wrong way."""
    if problem.code == "exercise.mistake.exception":
        reason = str(problem.facts["reason"])
        return next((name for name, pattern in _EXCEPTIONS.items() if re.match(pattern, reason)), None)

    if problem.code == "exercise.problem.stuck" and not run.faults:
        return "all_up"
    if problem.code == "exercise.problem.gives_up" and problem.facts["method"] == "write" and not _has_timeout(run):
        return "returns_false"

    if problem.code.startswith("exercise.read."):
        value = str(problem.facts["value"])
        if value == "None" and run.program.without_return & {"read", "on_get"}:
            return "no_return"
        # The read has returned a whole record, or all replies.
        if value.startswith(("[", "(", "{")):
            return "not_a_value"
    return None
