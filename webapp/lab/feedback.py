"""The report on a learner's protocol, as text. This runs the learner's code, so no server imports it."""

import re
from collections.abc import Callable, Iterator
from pathlib import Path

from msgspec import structs

from engine.lab.explain.chart import Row, RunChart
from engine.lab.explain.narration import Label
from engine.lab.findings import Findings, bounds_of, investigate, outcome_of
from engine.lab.search.examine import CheckResult
from engine.model.sentence import Sentence
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.lab.exercises import Exercise, exercises, read_exercise

# The facts that can have the IDs of clients, as in static/js/lib/words.js.
_ABOUT_CLIENTS = ("client", "actor", "source", "target", "groups", "other")


class Report(Findings, frozen=True, kw_only=True):
    """What the checks have found out about a protocol. It's true if all of them pass. Print it to read that.

    Attributes:
        source: The code that was checked.
        exercise: The exercise with the checks.
    """

    source: str
    exercise: Exercise

    def __bool__(self) -> bool:
        return self.word == "ok"

    def __repr__(self) -> str:
        return "\n".join([*map(line_of, self.results), *self.conclusion()])

    def conclusion(self, hints: int = 1, *, has_details: bool = False) -> Iterator[str]:
        """Yield the lines that follow those of the results, with this many steps of the hint."""
        yield from (
            f"{check.name}: {sentence('exercise.result.skipped')}" for check in self.checks[len(self.results) :]
        )
        yield ""
        if self.charts:
            yield from self._chart(self.charts[0], has_details)
        elif self.problem:
            yield text_of(self.problem)
            yield from self._code(self.problem.line)
        elif self:
            yield sentence("exercise.passed")
            best = {one.operation: structs.asdict(one) for one in self.best}
            for cost in self.costs:
                own, ours = sentence("exercise.cost", structs.asdict(cost)), best.get(cost.operation)
                yield "  " + (sentence("exercise.cost_compared", ours | {"cost": own}) if ours else own)
        steps = [self.hint, *self.more_hints] if self.hint else []
        yield from (sentence("exercise.hint", {"text": text_of(step)}) for step in steps[:hints])
        if len(steps) > hints:
            yield sentence("exercise.more_hints", {"count": hints + 1})

    def _chart(self, chart: RunChart, has_details: bool) -> Iterator[str]:
        yield text_of(chart.title).removesuffix(".") + (f". {text_of(chart.origin)}:" if chart.origin else ":")
        for number, row in enumerate(chart.rows, 1):
            yield f"{number:4}. {_line_for(row)}"
            prints = [one for one in row.details if one.code == "exercise.step.prints"]
            yield from (f"        {line}" for line in (map(text_of, row.details) if has_details else _cells_of(row)))
            yield from (f"        {text_of(one)}" for one in prints if not has_details)
        yield from ("", " ".join(map(text_of, chart.why)))
        for mark in chart.marks:
            yield from self._code(mark.line)
        if passing := [text_of(one.name) for one in self.charts[1:]]:
            yield sentence(
                "exercise.chart.others", {"names": ", or ".join(one[0].lower() + one[1:] for one in passing)}
            )

    def _code(self, line: int) -> Iterator[str]:
        if 0 < line <= len(lines := self.source.split("\n")):
            yield "  " + sentence("exercise.line", {"line": line, "code": lines[line - 1].strip()})


def _line_for(row: Row) -> str:
    replies = [f"{one.node} {_label(one.label) if one.label else '✓'}" for one in row.replies]
    detail, end = text_of(row.detail) if row.detail else "", f"→ {text_of(row.end.text)}" if row.end else ""
    return " ".join(filter(None, [f"{text_of(row.text)}.", detail, ", ".join(replies), end]))


def _cells_of(row: Row) -> Iterator[str]:
    """Yield what the nodes have afterward. Those that have the same share a line."""
    places: dict[str, list[str]] = {}
    for cell in row.cells:
        text = _label(cell.label).replace("\n", ", ") if cell.kind == "held" else sentence(f"exercise.cell.{cell.kind}")
        places.setdefault(text or sentence("exercise.cell.wiped"), []).append(f"{cell.node} {cell.place}")
    return (f"{', '.join(names)}: {text}" for text, names in places.items())


def _label(label: Label) -> str:
    return f"{label.value} {label.rest}".strip()


def text_of(one: Sentence) -> str:
    """Return a sentence, with the names that clients have on the page."""
    names = {
        name: re.sub(r"\b[A-Z]\b", lambda found: ENGLISH.words.get(f"name.{found[0]}", found[0]), str(fact))
        for name, fact in one.facts.items()
        if name in _ABOUT_CLIENTS
    }
    return sentence(one.code, one.facts | names)


def exercise_named(name: str, folder: Path = Path()) -> Exercise:
    """Return an exercise of the course by name or number, or a file by its path. Raises ValueError.

    A path starts from the ``folder``, or else from the current one.
    """
    if name.endswith(".py"):
        try:
            path = folder / name if (folder / name).exists() else Path(name)
            return read_exercise(path.read_text(encoding="utf-8-sig"), name)
        except OSError as error:
            raise ValueError(
                f"cannot read the exercise {folder / name}: {error.strerror}. Name it with --exercise"
            ) from None
    for number, exercise in enumerate(exercises().values(), 1):
        if name in (exercise.name, str(number)):
            return exercise
    raise ValueError(f"there is no exercise {name!r}. Choose a .py file, or one of {', '.join(exercises())}")


def report_on(
    source: str,
    name: str | None = None,
    folder: Path = Path(),
    on_progress: Callable[[Findings, int], None] = lambda *_: None,
) -> Report:
    """Run the checks of an exercise on a learner's code, in this process. Raises ValueError if there is no such one.

    Without a ``name``, it's the one in the first line that begins with "Exercise:", as a comment or in a docstring. A
    path there starts from the code's ``folder``.
    """
    if name:
        exercise = exercise_named(name)
    elif header := re.search(r"^(?:# )?Exercise: (.*\S)", source, re.MULTILINE):
        exercise = exercise_named(header[1], folder)
    else:
        raise ValueError("it names no exercise. Begin it with a line like “# Exercise: restarts”, or use --exercise")
    findings = investigate(source, exercise.file, on_progress)
    return Report(source=source, exercise=exercise, **structs.asdict(findings))


def line_of(result: CheckResult) -> str:
    """Return a check's result, and below it what was tried."""
    return f"{result.check.name}: {text_of(outcome_of(result))}\n  " + " ".join(map(text_of, bounds_of(result.check)))
