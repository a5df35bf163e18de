"""Check a lesson's structure and text, and whether its scripts confirm what it claims."""

import re
from collections.abc import Iterable, Iterator
from itertools import chain, groupby
from typing import TypeAlias

import msgspec
from msgspec import structs

from engine.changes import GoalState, MeasureState
from engine.goals import problems as pattern_problems
from engine.outcomes import Refused
from engine.settings import Settings
from engine.units import Us
from webapp.i18n.catalog import explain
from webapp.lessons.experiment import CONTROLS, UNSURE, LessonStep
from webapp.lessons.lesson import Lesson, shown
from webapp.lessons.problems import Problem
from webapp.lessons.script_run import RefusedCue, ScriptRun, begins_us, rehearse
from webapp.lessons.text_checks import number_problems, reference_problems, wording_problems
from webapp.rooms.scenarios import text_of

# Steps of the kind do can be anywhere between the first and the last step.
_ORDER = ("claim", "predict", "number", "change", "why")

# The goals and measures of a step, as in ``Experiment.goals`` and ``Experiment.measures``.
_PARTS = (
    ("goals", "tasks"),
    ("goals", "proofs"),
    ("measures", "numbers"),
    ("measures", "near"),
)

# How many seconds learners think before each click. A lesson's claims must hold at any pace.
_PACES = {"hasty": 0.3, "slow": 20}

# How long the answer to a mistake may take, in seconds.
_ANSWER_S = 10

# Problems in the experiment's file: the path of each, such as ``$.steps[2].proof``, and what's wrong.
Found: TypeAlias = Iterator[tuple[str, str]]


def check(lesson: Lesson) -> list[Problem]:
    """Return all problems of a lesson, sorted by line. If there are none, the lesson is ready to publish."""
    if problems := [*misfits(lesson), *wording_problems(lesson)]:
        return sorted(problems)
    found = [*_results(lesson, lesson.run), *_puzzle(lesson)] or [*_rehearsals(lesson), *_near_misses(lesson)]
    return sorted([*_located(lesson, found), *number_problems(lesson, lesson.run)])


def misfits(lesson: Lesson) -> list[Problem]:
    """Return the problems that keep a lesson from being shown, such as files that don't match or invalid commands."""
    found = _located(lesson, chain(_shape(lesson), _steps(lesson), _patterns(lesson)))
    return sorted([*found, *reference_problems(lesson)]) or _located(lesson, _refusals(lesson))


def _located(lesson: Lesson, found: Iterable[tuple[str, str]]) -> list[Problem]:
    return [lesson.yaml.problem(path, reason) for path, reason in found]


def _refusals(lesson: Lesson) -> Found:
    try:
        text_of(lesson.opening(lesson.experiment.steps[-1].id, show=True).scenario)
        _ = lesson.run
    except RefusedCue as error:
        where = f"$.steps[{error.step}].script[{error.cue}]"
        yield where, f"the simulation refuses this: {explain(error.refused)}"
    except Refused as refused:
        yield "$.scenario", f"the scenario is invalid: {explain(refused)}"


def _shape(lesson: Lesson) -> Found:
    """Check that the steps match the sections of the text, and that their kinds are in order."""
    steps = lesson.experiment.steps
    named = [step.id for step in steps]
    written = list(lesson.prose.sections)
    if named != written:
        yield "$.steps", f"the steps are {_list(named)}, but the HTML file has {_list(written)}"
    for place, step in enumerate(steps):
        if step.id in named[:place]:
            yield f"$.steps[{place}].id", f"two steps have the ID {step.id}"
    kinds = [step.kind for step in steps]
    rest = iter(kinds)
    for kind in (*_ORDER, "do"):
        if kind not in kinds:
            yield "$.steps", f"a step of the kind {kind} is missing"
        elif kind in _ORDER and kind not in rest:
            # ``in`` consumes the iterator, so this finds kinds only in this order.
            yield "$.steps", f"the kinds of steps must be in this order: {', '.join(_ORDER)}"
            break
    if kinds[:1] != ["claim"]:
        yield "$.steps[0]", "the first step must be of the kind claim"
    if kinds[-1] != "puzzle" or "puzzle" in kinds[:-1]:
        yield f"$.steps[{len(kinds) - 1}]", "the last step must be of the kind puzzle"


def _steps(lesson: Lesson) -> Found:
    for place, step in enumerate(lesson.experiment.steps):
        yield from ((f"$.steps[{place}]{path}", reason) for path, reason in _step(lesson, step))


def _step(lesson: Lesson, step: LessonStep) -> Found:
    """Yield the problems of a step, each with its path inside the step."""
    section = lesson.prose.sections.get(step.id)
    if section is not None:
        # The text of a puzzle describes its goals together.
        tasks = () if step.kind == "puzzle" else step.tasks
        for what, ids in (
            ("task", [goal.id for goal in tasks]),
            ("choice", list(step.choices)),
            ("near", [goal.id for goal in step.near]),
        ):
            written = section.xpath(f".//*/@data-{what}")
            if written != ids:
                yield "", f"the {what}s are {_list(ids)}, but the HTML file has {_list(written)}"
    acts = step.kind in ("do", "change", "puzzle")
    if acts and not (step.tasks and step.script):
        yield "", f"a step of the kind {step.kind} needs tasks, and a script that does them"
    if (step.tasks or step.near or step.script or step.stops) and not acts:
        yield "", "only steps of the kinds do, change, and puzzle can have tasks, near, a script, and stops"
    for number, cue in enumerate(step.script):
        if step.kind != "puzzle" and cue.task not in [task.id for task in step.tasks]:
            yield f".script[{number}]", f"task must be one of {_list(task.id for task in step.tasks)}"
    if step.lasts_ms and not (acts or step.kind == "predict"):
        yield ".lasts_ms", "nothing happens in this step"
    if step.kind == "puzzle":
        yield from _rules(step)
    elif step.allowed or step.actions or step.scenario or step.speed:
        yield "", "only a puzzle can have allowed, actions, and its own scenario and speed"
    if step.kind == "predict":
        yield from _question(step)
    elif step.choices or step.right or step.proof:
        yield "", "only steps of the kind predict can have choices"
    if step.kind == "number" and not (section is not None and [*section.iter("q-number")]):
        yield "", "a step of the kind number must show a number: <q-number of=…>"
    for number, control in enumerate(step.controls):
        if control not in CONTROLS and control.removeprefix("settings:") not in Settings.__struct_fields__:
            yield f".controls[{number}]", f"unknown control {control}. Choose from {', '.join(CONTROLS)}"
    if step.select and step.select not in {goal.id for goal in lesson.experiment.goals}:
        yield ".select", f"unknown goal {step.select}"


def _rules(step: LessonStep) -> Found:
    """Check that a puzzle's solution follows its rules."""
    if len(step.script) != step.actions:
        yield ".actions", f"the script has {len(step.script)} commands"
    if any(sum(isinstance(value, tuple) for value in rule.values()) > 1 for rule in step.allowed):
        yield ".allowed", "only one field of a command can be a list"
        return
    try:
        allowed = list(chain(*step.options))
    except msgspec.ValidationError as error:
        yield ".allowed", str(error)
        return
    examples = {f".near[{number}].example": near.example for number, near in enumerate(step.near)}
    for path, script in {".script": step.script, **examples}.items():
        for number, cue in enumerate(script):
            if cue.command not in allowed or number >= step.actions:
                yield f"{path}[{number}]", "this command isn't allowed in the puzzle"


def _question(step: LessonStep) -> Found:
    if len(step.choices) < 2:
        yield "", "a question needs at least two choices"
    if len(set(step.choices)) < len(step.choices) or UNSURE in step.choices:
        yield ".choices", f"choices need different IDs, and the page adds the choice {UNSURE} itself"
    if step.right not in step.choices:
        yield ".right", f"right must be one of {_list(step.choices)}"
    if step.proof is None:
        yield "", "a prediction needs a proof: a goal that confirms the right choice"


def _patterns(lesson: Lesson) -> Found:
    """Check that the goals and measures fit together. Report their paths as in the file."""
    places: dict[str, list[str]] = {"goals": [], "measures": []}
    for place, step in enumerate(lesson.experiment.steps):
        for kind, part in _PARTS:
            places[kind] += (f"steps[{place}].{part}[{number}]" for number in range(len(getattr(step, part))))
    for path, reason in pattern_problems(lesson.experiment.goals, lesson.experiment.measures):
        told = re.sub(r"^(goals|measures)\[(\d+)\]", lambda at: places[at[1]][int(at[2])], path)
        yield f"$.{told}", reason


def _results(lesson: Lesson, run: ScriptRun) -> Found:
    """Check that running the scripts gives the results that the lesson claims."""
    for place, step in enumerate(lesson.experiment.story.steps):
        path, before, after = f"$.steps[{place}]", run.results[place].goals, run.results[place + 1].goals
        for part in ("tasks", "proofs"):
            for number, goal in enumerate(getattr(step, part)):
                where, end = f"{path}.{part}[{number}]", after[goal.id]
                if not _met(end):
                    yield where, f"the scripts don't meet {goal.id}: {end.count} of {end.needed} by the end of the step"
                elif part == "tasks" and _met(before[goal.id]):
                    yield where, f"{goal.id} is already met before its step starts"
        for near in dict.fromkeys(filter(None, _answers(step, run, run.results[place].at_us))):
            yield f"{path}.near", f"the script looks like the mistake {near}"
        for number, measure in enumerate(step.numbers):
            expectations = (("is", measure.expected, run), ("beside", measure.expected_beside, run.beside))
            for field, expected, side in expectations:
                where = f"{path}.numbers[{number}].{field}"
                if expected is None:
                    continue
                if side is None:
                    yield where, "there is no comparison cluster. Describe it in `scenario.beside`"
                elif (value := shown(side.results[place + 1].measures[measure.id].value)) != shown(expected):
                    yield where, f"{measure.id} is {value} when the scripts run"
        if step.proof is not None:
            proof = run.results[-1].goals.get(step.proof)
            if proof is None:
                yield f"{path}.proof", f"unknown goal {step.proof}"
            elif not _met(proof):
                yield f"{path}.proof", f"the scripts don't meet {step.proof}"
            elif step.kind == "predict" and _met(before[step.proof]):
                yield f"{path}.proof", f"{step.proof} is already met before the question, which gives away the answer"
            elif step.lasts_ms and not _met(after[step.proof]):
                yield f"{path}.lasts_ms", f"{step.proof} isn't met in this time"


def _rehearsals(lesson: Lesson) -> Found:
    """Check the same claims for learners who press the tasks' buttons."""
    for pace, think_s in _PACES.items():
        run = rehearse(lesson.scenario, lesson.experiment.story, think_s)
        yield from ((path, f"at a {pace} learner's pace, {reason}") for path, reason in _results(lesson, run))


def _puzzle(lesson: Lesson) -> Found:
    """Check that the solution wins the puzzle, and that doing nothing doesn't."""
    puzzle = lesson.experiment.puzzle
    (step,), path = puzzle.steps, f"$.steps[{len(lesson.experiment.steps) - 1}]"
    try:
        solved = lesson.run_part(puzzle)
    except RefusedCue as error:
        yield f"{path}.script[{error.cue}]", f"the simulation refuses this: {explain(error.refused)}"
        return
    for number, goal in enumerate(step.tasks):
        if not _met(solved.results[-1].goals[goal.id]):
            yield f"{path}.tasks[{number}]", f"the script doesn't meet {goal.id}"
    for near in dict.fromkeys(filter(None, _answers(step, solved, solved.results[0].at_us))):
        yield f"{path}.near", f"the solution looks like the mistake {near}"
    idle = structs.replace(puzzle, steps=(structs.replace(step, script=()),))
    goals = lesson.run_part(idle).results[-1].goals
    if all(_met(goals[goal.id]) for goal in step.tasks):
        yield path, "the puzzle is solved without any action"


def _near_misses(lesson: Lesson) -> Found:
    """Check that the example of each mistake gets the answer that was written for it."""
    for place, step in enumerate(lesson.experiment.steps):
        part, at = lesson.experiment.part_of(step.id)
        later = [structs.replace(one, script=(), lasts_ms=0) for one in part.steps[at + 1 :]]
        for number, near in enumerate(step.near):
            path = f"$.steps[{place}].near[{number}].example"
            lasts_ms = near.example[-1].at_ms + 1000 * _ANSWER_S * part.speed
            mistaken = structs.replace(step, script=near.example, lasts_ms=lasts_ms)
            try:
                run = lesson.run_part(structs.replace(part, steps=(*part.steps[:at], mistaken, *later)))
            except RefusedCue as error:
                yield f"{path}[{error.cue}]", f"the simulation refuses this: {explain(error.refused)}"
                continue
            if (answer := _answers(step, run, begins_us(part, at))[-1]) != near.id:
                yield path, f"in the end, the page answers this with {answer or 'nothing'}, not with {near.id}"


def _answers(step: LessonStep, run: ScriptRun, from_us: Us) -> list[str | None]:
    """Return which mistake the page answers, moment by moment: the latest one that still matters, or None."""
    met: set[str] = set()
    counts: dict[str, tuple[int, Us]] = {}
    answers: list[str | None] = []
    changes = (change for change in run.changes if change.kind in ("goal", "measure"))
    for _, moment in groupby(changes, key=lambda change: max(from_us, change.at_us)):
        for change in moment:
            if isinstance(change.fields, MeasureState):
                counts[change.id] = change.fields.count, change.at_us
            elif isinstance(change.fields, GoalState) and _met(change.fields):
                met.add(change.id)
        if met.issuperset(task.id for task in step.tasks):
            return [*answers, None]
        made = [near.id for near in step.near if counts[near.id][0] >= near.at_least and near.until not in met]
        answers.append(max(made, key=lambda near: counts[near][1], default=None))
    return answers


def _met(goal: GoalState) -> bool:
    return goal.done_us is not None


def _list(names: Iterable[str]) -> str:
    return ", ".join(names) or "none"
