"""The report on a learner's protocol, as text. This runs the learner's code, so no server imports it."""

import re
from collections.abc import Callable, Iterator
from pathlib import Path

from msgspec import structs

from engine.lab.explain.chart import Row, RunChart
from engine.lab.findings import Findings, bounds_of, investigate, outcome_of
from engine.lab.search.examine import CheckResult
from engine.model.sentence import Sentence
from engine.model.spelling import suggestion
from webapp.i18n.catalog import ENGLISH, listed, sentence
from webapp.lab.exercises import Exercise, exercises, read_exercise
from webapp.text_files import NotUtf8, file_text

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
        for skipped_check in self.checks[len(self.results) :]:
            yield f"{skipped_check.name}: {sentence('exercise.result.skipped')}"
        yield ""
        if self.charts:
            yield from self._chart(self.charts[0], has_details)
        elif self.problem:
            yield text_of(self.problem)
            yield from self._code(self.problem.line)
        elif self:
            yield sentence("exercise.passed")
            yield from self._costs()

        steps = [self.hint, *self.more_hints] if self.hint else []
        yield from (sentence("exercise.hint", {"text": text_of(step)}) for step in steps[:hints])
        if len(steps) > hints:
            yield sentence("exercise.more_hints", {"count": hints + 1})

    def _costs(self) -> Iterator[str]:
        """Yield what each kind of operation costs, next to the best cost that we know, if there's one."""
        best_costs = {cost.operation: structs.asdict(cost) for cost in self.best}
        for cost in self.costs:
            line = sentence("exercise.cost", structs.asdict(cost))
            if cost.operation in best_costs:
                line = sentence("exercise.cost_compared", best_costs[cost.operation] | {"cost": line})
            yield f"  {line}"

    def _chart(self, chart: RunChart, has_details: bool) -> Iterator[str]:
        """Yield the failing run as numbered steps, then why it fails, and the lines of code that matter."""
        title = text_of(chart.title).removesuffix(".")
        yield f"{title}. {text_of(chart.origin)}:" if chart.origin else f"{title}:"
        for number, row in enumerate(chart.rows, 1):
            yield f"{number:4}. {_line_for(row)}"
            if has_details:
                lines = [text_of(detail) for detail in row.details]
            else:
                prints = [text_of(detail) for detail in row.details if detail.code == "exercise.step.prints"]
                lines = [*_cells_of(row), *prints]
            for line in lines:
                yield f"        {line}"

        yield ""
        yield " ".join(map(text_of, chart.why))
        for mark in chart.marks:
            yield from self._code(mark.line)
        passing_runs = [text_of(other.name) for other in self.charts[1:]]
        if passing_runs:
            names = ", or ".join(name[0].lower() + name[1:] for name in passing_runs)
            yield sentence("exercise.chart.others", {"names": names})

    def _code(self, line: int) -> Iterator[str]:
        """Quote a line of the learner's code, if it has one with this number."""
        lines = self.source.split("\n")
        if 0 < line <= len(lines):
            yield "  " + sentence("exercise.line", {"line": line, "code": lines[line - 1].strip()})


def _line_for(row: Row) -> str:
    replies = [f"{reply.node} {reply.label or '✓'}" for reply in row.replies]
    detail = text_of(row.detail) if row.detail else ""
    end = f"→ {text_of(row.end.text)}" if row.end else ""
    return " ".join(filter(None, [f"{text_of(row.text)}.", detail, ", ".join(replies), end]))


def _cells_of(row: Row) -> Iterator[str]:
    """Yield what the nodes have afterward. Those that have the same share a line."""
    places: dict[str, list[str]] = {}
    for cell in row.cells:
        text = cell.text if cell.kind == "held" else sentence(f"exercise.cell.{cell.kind}")
        places.setdefault(text or sentence("exercise.cell.wiped"), []).append(f"{cell.node} {cell.place}")
    return (f"{', '.join(names)}: {text}" for text, names in places.items())


def text_of(message: Sentence) -> str:
    """Return a sentence, with the names that clients have on the page."""
    names = {
        name: re.sub(r"\b[A-Z]\b", lambda letter: ENGLISH.words.get(f"name.{letter[0]}", letter[0]), str(fact))
        for name, fact in message.facts.items()
        if name in _ABOUT_CLIENTS
    }
    if "nodes" in message.facts:
        names["nodes"] = listed(str(message.facts["nodes"]).split(", "))
    return sentence(message.code, message.facts | names)


def exercise_named(name: str, folder: Path = Path()) -> Exercise:
    """Return an exercise of the course by name or number, or a file by its path. Raises ValueError.

    A path starts from the ``folder``, or else from the current one.
    """
    if name.endswith(".py"):
        try:
            path = folder / name if (folder / name).exists() else Path(name)
            return read_exercise(file_text(path), name)
        except NotUtf8 as error:
            raise ValueError(f"cannot read the exercise {name}: {error}") from None
        except OSError as error:
            raise ValueError(
                f"cannot read the exercise {folder / name}: {error.strerror}. Name it with --exercise"
            ) from None
    for number, exercise in enumerate(exercises().values(), 1):
        if name in (exercise.name, str(number)):
            return exercise
    raise ValueError(f"there is no exercise {name!r}. {suggestion(name, exercises())} Or name a .py file.")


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
