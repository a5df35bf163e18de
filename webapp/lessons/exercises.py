"""The exercises of the lab, and the report on a learner's protocol. This runs the learner's code (decision 54)."""

import re
from collections.abc import Callable, Iterator
from functools import cache
from itertools import groupby
from textwrap import fill
from typing import Literal

from msgspec import Struct, structs

from engine.changes import Fact
from engine.lab.check import Check, Problem
from engine.lab.program import Mistake, Program
from engine.lab.replay import Cost, Step, costs, problem_of
from engine.lab.search import Result, examine
from webapp.i18n.catalog import sentence
from webapp.lessons.experiment import read_yaml
from webapp.paths import TEMPLATES

_HEADER = "# Exercise: "
_WIDTH = 100
# The exceptions that beginners cause most often, by the name of their hint.
_EXCEPTIONS = {
    "missing_key": r"KeyError",
    "none": r"TypeError: .*(not supported between.*NoneType|NoneType.* (subscriptable|object$))",
    "self": r"NameError: name '(disk|nodes|peers|majority|quorum|ask|send|broadcast)'",
    "fields": r"TypeError: (Missing required argument|Extra positional arguments)",
    "handler": r"TypeError: \w+\.on_\w+\(\)",
    "need": r"TypeError: .*quorum\(\) missing",
}


class Hint(Struct, frozen=True, forbid_unknown_fields=True):
    """Help for a failure of this check, or for this kind of problem. Without either, it fits all."""

    text: str
    check: str | None = None
    problem: str | None = None


class Exercise(Struct, frozen=True, forbid_unknown_fields=True):
    """A file in templates/lessons/exercises. Without a ``start``, it starts from the solution of the one before."""

    title: str
    text: str
    checks: tuple[Check, ...]
    hints: tuple[Hint, ...]
    solution: str
    start: str = ""
    name: str = ""

    def file_with(self, code: str) -> str:
        """Return a learner's file: the exercise's name and text, and then the code."""
        paragraphs = (self.title, *self.text.split("\n\n"))
        text = "\n#\n".join(fill(one, _WIDTH, initial_indent="# ", subsequent_indent="# ") for one in paragraphs)
        return f"{_HEADER}{self.name}\n#\n{text}\n\n{code}"

    def hint_for(self, check: Check, problem: Problem) -> str | None:
        """Return the first hint that fits. These hints are about the protocol, so a mistake in the code gets none."""
        *_, group, kind = problem.code.split(".")
        fitting = (one.text for one in self.hints if one.check in (None, check.name) and one.problem in (None, kind))
        return None if group == "mistake" else next(fitting, None)


@cache
def exercises() -> dict[str, Exercise]:
    """Return the exercises by name, in their order."""
    found: dict[str, Exercise] = {}
    previous = ""
    for path in sorted((TEMPLATES / "lessons" / "exercises").glob("*.yaml")):
        exercise, name = read_yaml(path, Exercise)[0], path.stem.partition("-")[2]
        found[name] = structs.replace(exercise, name=name, start=exercise.start or previous)
        previous = exercise.solution
    return found


def exercise_named(name: str) -> Exercise:
    """Return an exercise by its name or its number. Raises ValueError if there is none."""
    for number, exercise in enumerate(exercises().values(), 1):
        if name in (exercise.name, str(number)):
            return exercise
    raise ValueError(f"there is no exercise {name!r}. Choose one of {', '.join(exercises())}")


class Report(Struct, frozen=True):
    """What the checks have found out about a protocol. Print it to read that.

    Attributes:
        exercise: The exercise with the checks. It's None if the code couldn't be loaded.
        results: One for each check, up to the first that has failed.
        problem: The flaw in the protocol or its code, if there is one.
        costs: What its operations take, if it has passed.
    """

    source: str
    exercise: Exercise | None
    results: tuple[Result, ...] = ()
    problem: Problem | None = None
    costs: tuple[Cost, ...] = ()

    @property
    def word(self) -> Literal["ok", "violated", "unknown"]:
        """Whether the protocol has passed. With ``unknown``, nothing has failed, but some orders weren't tried."""
        if self.problem:
            return "violated"
        return "ok" if all(result.word == "ok" for result in self.results) else "unknown"

    def __bool__(self) -> bool:
        return self.word == "ok"

    def __repr__(self) -> str:
        return "\n".join([*map(line_of, self.results), *self.conclusion()])

    def conclusion(self) -> Iterator[str]:
        """Yield the lines that follow those of the results."""
        checks = self.exercise.checks[len(self.results) :] if self.exercise and self.results else ()
        yield from (f"{check.name}: {sentence('exercise.result.skipped')}" for check in checks)
        if self.problem:
            yield from self._failure(self.problem)
        elif self and self.exercise:
            yield from ("", sentence("exercise.passed"))
            best = {cost.operation: cost for cost in costs(Program(self.exercise.solution), self.exercise.checks[0])}
            for cost in self.costs:
                own = sentence("exercise.cost", structs.asdict(cost))
                yield "  " + sentence("exercise.cost_compared", structs.asdict(best[cost.operation]) | {"cost": own})

    def _failure(self, problem: Problem) -> Iterator[str]:
        failed = next((result for result in self.results if result.problem), None)
        if failed:
            yield from ("", sentence("exercise.shortest" if failed.is_shortest else "exercise.short"))
            for number, step in enumerate(failed.steps, 1):
                yield f"{number:4}. {' '.join(_sentences_of(step))}"
                for text in step.printed:
                    yield "      " + sentence("exercise.step.prints", {"target": step.events[0].target, "text": text})
            yield ""
        yield sentence(problem.code, problem.facts)
        if 0 < problem.line <= len(lines := self.source.split("\n")):
            yield "  " + sentence("exercise.line", {"line": problem.line, "code": lines[problem.line - 1].strip()})
        if failed and self.exercise:
            slip = _slip_in(failed.steps, problem)
            if hint := sentence(f"exercise.hint.{slip}") if slip else self.exercise.hint_for(failed.check, problem):
                yield sentence("exercise.hint", {"text": hint})


def _slip_in(steps: tuple[Step, ...], problem: Problem) -> str | None:
    """Name the hint for a common slip, for which an exercise's own hints would point the wrong way."""
    if problem.code == "exercise.mistake.exception":
        return next((name for name, text in _EXCEPTIONS.items() if re.match(text, str(problem.facts["reason"]))), None)
    if problem.code == "exercise.problem.stuck":
        return None if any(step.events[0].kind in ("crash", "restart") or step.fault for step in steps) else "all_up"
    if problem.code.startswith("check."):
        returned = [str(one.payload) for one in steps[-1].outputs if one.kind == "return"]
        return "not_a_value" if any(text.startswith(("[", "(", "{")) for text in returned) else None
    return None


def assess(source: str, name: str | None = None, on_result: Callable[[Result], None] = lambda _: None) -> Report:
    """Run the checks of an exercise on a learner's code, in this process.

    Without a ``name``, it's the exercise in the code's first line, or else the strictest one for this kind of protocol.
    Raises ValueError if there is no such exercise.
    """
    header = re.match(rf"{_HEADER}(\S+)", source)
    name = name or (header and header[1])
    exercise, results = exercise_named(name) if name else None, []
    try:
        program = Program(source)
        kind = "paxos" if hasattr(program.client, "propose") else "gossip" if program.has_timer else "restarts"
        exercise = exercise or structs.replace(exercise_named(kind), name="", hints=())
        for result in examine(program, exercise.checks):
            results.append(result)
            on_result(result)
        report = Report(source, exercise, tuple(results), results[-1].problem)
        return structs.replace(report, costs=tuple(costs(program, exercise.checks[0]))) if report else report
    except Mistake as mistake:
        return Report(source, exercise, tuple(results), problem_of(mistake))


def line_of(result: Result) -> str:
    """Return a check's result, and below it what was tried."""
    check = result.check
    facts: dict[str, Fact] = {"runs": result.runs, "states": result.states, "count": f"{result.states:,}"}
    bounds: dict[str, Fact] = {
        "nodes": check.size,
        "operations": ". ".join(f"{client}: {', '.join(operations)}" for client, operations in check.clients.items()),
        "overlap": sentence(f"exercise.overlap.{check.overlap}"),
        "faults": sentence(
            "exercise.faults", {"count": check.faults_max if check.faults else 0, "kinds": ", ".join(check.faults)}
        ),
    }
    word = "too_busy" if result.word == "unknown" and check.goal == "convergence" else result.word
    outcome = sentence(f"exercise.result.{word}", facts)
    return f"{check.name}: {outcome}\n  " + sentence("exercise.bounds", bounds)


def _sentences_of(step: Step) -> Iterator[str]:
    event = step.events[0]
    payload = str(event.payload)
    if event.kind == "invoke":
        method, _, *value = event.payload.value
        payload = " ".join((method, *value))
    elif event.kind == "reply" and step.fault != "loss":
        replies = (
            sentence("exercise.step.from", {"payload": one.payload, "source": one.source}) for one in step.events
        )
        payload = " and ".join(replies)
    yield sentence(
        f"exercise.step.{'loss' if step.fault == 'loss' else event.kind}", event._asdict() | {"payload": payload}
    )
    if step.fault == "duplicate":
        yield sentence("exercise.step.duplicate")
    if step.disk:
        yield sentence("exercise.step.disk", {"disk": step.disk})
    # A reply gets its sentence when it arrives.
    for (kind, text, line), alike in groupby(step.outputs, lambda one: (one.kind, one.payload, one.line)):
        facts: dict[str, Fact] = {"payload": text, "line": line, "targets": ", ".join(one.target for one in alike)}
        if kind != "reply":
            yield sentence("exercise.step.returns" if kind == "return" else "exercise.step.sends", facts)
