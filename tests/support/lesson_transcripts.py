"""A lesson's canonical run as text: each step's notes, goals, and numbers."""

from pathlib import Path

from engine import ENGINE_VERSION
from engine.model.changes import GoalState, LineState, NoteState
from engine.model.units import MS
from tests.support import ROOT
from webapp.i18n.catalog import narrate
from webapp.lessons.lesson import Lesson, ScriptRun, begins_us, shown

FOLDER = ROOT / "tests" / "webapp" / "lessons" / "transcripts"

# Workloads repeat the same notes many times.
LINES_MAX = 60


def transcript_of(slug: str) -> Path:
    return FOLDER / f"{slug}.txt"


def transcript(lesson: Lesson) -> str:
    run = lesson.run
    lines = [
        f"{lesson.number}. {lesson.title}",
        f"seed {lesson.experiment.seed}, engine {ENGINE_VERSION}, digest {run.digest}",
    ]
    lines += _steps(lesson, run, "")
    if run.comparison is not None:
        lines += ["", f"Comparison cluster, digest {run.comparison.digest}"]
        lines += _steps(lesson, run.comparison, "comparison: ")
    return "\n".join(lines) + "\n"


def _steps(lesson: Lesson, run: ScriptRun, side: str) -> list[str]:
    lines: list[str] = []
    for place, step in enumerate(lesson.experiment.steps):
        from_us, until_us = (begins_us(lesson.experiment, place + more) for more in (0, 1))
        change_lines = [
            formatted
            for change in run.changes
            if from_us <= change.at_us < until_us and (formatted := _line(change.at_us, change.id, change.fields))
        ]
        lines += ["", f"== {side}{step.id} ({step.kind})", *change_lines[:LINES_MAX]]
        if len(change_lines) > LINES_MAX:
            lines.append(f"          ... and {len(change_lines) - LINES_MAX} lines more")
        for number in step.numbers:
            lines.append(f"   {number.id} = {shown(run.results[place + 1].measures[number.id].value)}")
    return lines


def _line(at_us: int, name: str, state: object) -> str | None:
    if isinstance(state, NoteState):
        return f"{at_us / MS:9.3f} ms  {narrate(state.code, state.facts)}"
    if isinstance(state, LineState) and state.is_finished:
        return f"{at_us / MS:9.3f} ms  {state.prompt} {state.text} ({state.outcome})"
    if isinstance(state, GoalState) and state.done_us == at_us and state.by is not None:
        return f"{at_us / MS:9.3f} ms  [x] {name} ({state.by})"
    return None
