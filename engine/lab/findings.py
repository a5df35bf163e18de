"""Run the checks of an exercise on a learner's protocol, explain a failure, and choose the hints that fit it."""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Literal

from msgspec import Struct, structs

from engine.lab.explain.cause import Cause, alternatives
from engine.lab.explain.chart import RunChart, failing_chart, passing_chart, shown_moments
from engine.lab.explain.recording import Recording, record_failure
from engine.lab.runtime.data import Mistake, encodable
from engine.lab.runtime.exercise import Check, Hint, LongRuns, Rubric
from engine.lab.runtime.goals import LabProblem, problem_of
from engine.lab.runtime.process_group import OperationCost, costs
from engine.lab.runtime.program import Program
from engine.lab.search.examine import CheckResult, examine
from engine.lab.search.run import ScheduledRun
from engine.model.changes import Fact
from engine.model.sentence import Sentence

ALTERNATIVES_MAX = 2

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


class Findings(Struct, frozen=True, kw_only=True):
    """What the checks have found out about a protocol.

    Attributes:
        checks: Those of the exercise.
        results: One for each check, up to the first that has failed.
        problem: The flaw in the protocol, in its code, or in the exercise, if there is one.
        charts: The run that fails, and then runs like it that pass.
        recording: The run that fails, for the stage, unless it's too long for that.
        hint: A first hint about the problem, if there is one. ``more_hints`` give away more, step by step.
        costs: What its operations take, if it has passed.
        best: The costs of the exercise's solution.
    """

    checks: tuple[Check | LongRuns, ...] = ()
    results: tuple[CheckResult, ...] = ()
    problem: LabProblem | None = None
    charts: tuple[RunChart, ...] = ()
    recording: Recording | None = None
    hint: Sentence | None = None
    more_hints: tuple[Sentence, ...] = ()
    costs: tuple[OperationCost, ...] = ()
    best: tuple[OperationCost, ...] = ()

    @property
    def word(self) -> Literal["ok", "violated", "unknown"]:
        """Whether the protocol has passed. With ``unknown``, too few runs have ended, or the exercise is broken."""
        if self.problem:
            return "unknown" if self.problem.code.endswith(("mistake.exercise", "mistake.invariant")) else "violated"
        is_complete = self.checks and len(self.results) == len(self.checks)
        return "ok" if is_complete and all(result.word == "ok" for result in self.results) else "unknown"

    @property
    def failed(self) -> CheckResult | None:
        """The result with the run that fails."""
        return next((result for result in self.results if result.run), None)


def investigate(source: str, file: str, on_progress: Callable[[Findings, int], None] = lambda *_: None) -> Findings:
    """Check a learner's code against the ``file`` of an exercise. This runs both, in this process.

    Args:
        on_progress: Gets the findings so far, and how much of the work is done, in percent.
    """
    findings, start = Findings(), 0

    def report() -> None:
        budgets, count = [check.steps for check in findings.checks], len(findings.results)
        done = sum(budgets[:count]) + min(program.work - start, sum(budgets[count : count + 1]))
        on_progress(findings, min(99, 100 * done // sum(budgets)))

    try:
        rubric, program = Rubric(file), Program(source)
        findings, program.on_work = Findings(checks=(*rubric.checks,)), report
        for check in rubric.checks:
            start = program.work
            report()
            result = examine(program, rubric, check)
            findings = structs.replace(findings, results=(*findings.results, result))
            if result.run:
                return _explained(findings, result, result.run)
        return structs.replace(findings, costs=(*costs(program, rubric),), best=_best(rubric))
    except Mistake as mistake:
        return structs.replace(findings, problem=problem_of(mistake))


def _best(rubric: Rubric) -> tuple[OperationCost, ...]:
    """A solution that is missing or broken is no fault of the learner's."""
    with suppress(Mistake):
        return (*costs(Program(rubric.solution), rubric),)
    return ()


def _explained(findings: Findings, result: CheckResult, run: ScheduledRun) -> Findings:
    moments = shown_moments(run)
    passing = [*alternatives(run, moments)]
    cause = Cause(run, [one for one in moments if one.row] if run.settles_at is not None else moments, passing)
    # Two runs with the same name would be hard to tell apart.
    distinct = [*{one.name.facts.get("fault", one.name.facts.get("message")): one for one in passing}.values()][
        :ALTERNATIVES_MAX
    ]
    charts = [passing_chart(run, moments[one.index].row, one) for one in distinct]
    hint, *more = [*_hints(run, result.check.name, cause.kind)] or [None]
    return structs.replace(
        findings,
        problem=run.problem,
        charts=(failing_chart(run, moments, cause, result.operations), *charts),
        recording=record_failure(run, moments),
        hint=hint,
        more_hints=(*more,),
    )


def outcome_of(result: CheckResult) -> Sentence:
    """Say how a check has ended, and on what evidence."""
    word = "every_order" if result.states else result.word
    return Sentence(f"exercise.result.{word}", {"runs": f"{result.runs:,}", "states": f"{result.states:,}"})


def bounds_of(check: Check | LongRuns) -> Iterator[Sentence]:
    """Say what a check tries."""
    if isinstance(check, Check):
        yield Sentence("exercise.bounds.nodes", {"count": check.nodes})
        operations = [one.split() for one in check.operations]
        has_one_key = len({key for _, _, key, *_ in operations}) == 1
        texts = [" ".join((f"{client}:", method, *rest[has_one_key:])) for client, method, *rest in operations]
        yield Sentence("exercise.bounds.operations", {"groups": ". ".join(texts)[:900]})
    else:
        yield Sentence("exercise.bounds.random", {"sizes": ", ".join(map(str, sorted({*check.nodes})))})
    yield Sentence(f"exercise.bounds.overlap.{check.overlap}")
    facts: dict[str, Fact] = {"count": check.faults_max if check.faults else 0, "kinds": ", ".join(check.faults)}
    yield Sentence("exercise.bounds.faults", facts)
    yield from (Sentence("exercise.bounds.may_wait", {"method": method}) for method in dict.fromkeys(check.may_wait))


def _hints(run: ScheduledRun, check: str, cause: str) -> Iterator[Sentence]:
    assert run.problem is not None
    *_, group, kind = run.problem.code.split(".")
    true_of_it = {check, "stuck" if kind == "endless" else kind, cause, *run.faults.values()}
    true_of_it |= {"timeout" for one in run.actions if one.kind == "timeout"}

    def fits(hint: Hint) -> bool:
        # A function may expect messages that this protocol doesn't have.
        with suppress(Exception):
            return all(one(run.view) if callable(one) else one in true_of_it for one in hint.when)
        return False

    if slip := "other_key" if cause == "other_key" else _slip_in(run, run.problem):
        yield Sentence(f"exercise.hint.{slip}")
    # An exercise's hints are about the protocol, so a mistake in the code gets none.
    elif group == "mistake":
        return
    elif hint := next(filter(fits, run.rubric.hints), None):
        yield from (Sentence("exercise.hint.own", {"text": encodable(step)}) for step in hint.steps)
    else:
        yield Sentence("exercise.hint.general")


def _slip_in(run: ScheduledRun, problem: LabProblem) -> str | None:
    """Name the hint for a common slip, for which an exercise's own hints would point the wrong way."""
    if problem.code == "exercise.mistake.exception":
        return next((name for name, text in _EXCEPTIONS.items() if re.match(text, str(problem.facts["reason"]))), None)
    if problem.code == "exercise.problem.stuck":
        return None if run.faults else "all_up"
    if problem.code == "exercise.problem.gives_up" and all(one.kind != "timeout" for one in run.actions):
        return "returns_false" if problem.facts["method"] == "write" else None
    if problem.code.startswith("exercise.read."):
        if problem.facts["value"] == "None" and run.program.without_return & {"read", "on_get"}:
            return "no_return"
        return "not_a_value" if str(problem.facts["value"]).startswith(("[", "(", "{")) else None
    return None
