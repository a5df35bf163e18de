"""Check a lesson's structure and text, and whether its scripts confirm what it claims."""

import re
from collections.abc import Iterable, Iterator
from itertools import chain, groupby
from typing import TypeAlias

import msgspec
from lxml import etree
from msgspec import structs

from engine.checks.goal_tracker import Derived
from engine.cluster import declared_settings
from engine.model.changes import GoalState, MeasureState, operations_in
from engine.model.goals import Goal
from engine.model.goals import problems as pattern_problems
from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.i18n.catalog import explain
from webapp.lessons.experiment import CONTROLS, UNSURE, Experiment, LessonProblem, LessonStep
from webapp.lessons.lesson import Lesson, RefusedCue, ScriptRun, StepResults, begins_us, shown
from webapp.lessons.prose import CONDITIONAL, TERMS, Element
from webapp.rooms.scenarios import text_of

# The goals and measures of a step, as in ``Experiment.goals`` and ``Experiment.measures``.
_PARTS = (("goals", "tasks"), ("goals", "proofs"), ("measures", "numbers"), ("measures", "near"))

# How many seconds learners think before each click. A lesson's claims must hold at any pace.
_PACES = {"hasty": 0.3, "slow": 20}

# How long the answer to a mistake may take, in seconds.
_ANSWER_S = 10

# How much of the run to show if it misses a goal.
_SEEN_MAX = 8

# Problems in the experiment's file: the path of each, such as ``$.steps[2].proof``, and what's wrong.
Found: TypeAlias = Iterator[tuple[str, str]]


def check(lesson: Lesson) -> list[LessonProblem]:
    """Return all problems and warnings of a lesson, sorted by line. Only a valid experiment can be run."""
    problems = [*_mismatches(lesson), *wording_problems(lesson), *_unexplained_numbers(lesson)]
    found = [*_patterns(lesson)] or [*_refusals(lesson)]
    if not found:
        try:
            problems += _failed_preparation(lesson)
            found += _story(lesson)
            found += _puzzle(lesson) if lesson.experiment.has_puzzle else ()
            found += _near_misses(lesson)
            found += _wrong_numbers(lesson)
        except RefusedCue:
            # ``stated`` needs the puzzle's run, whose problem is already in the list.
            pass
        except Refused as refused:
            found.append(("$.steps", f"the simulation refuses this: {explain(refused)}"))
    return sorted([*problems, *_located(lesson, found)])


def blocking_problems(lesson: Lesson) -> list[LessonProblem]:
    """Return the problems that keep a lesson from being shown, such as files that don't match or invalid commands."""
    return sorted([*_mismatches(lesson), *_located(lesson, [*_patterns(lesson)] or _refusals(lesson))])


def _mismatches(lesson: Lesson) -> list[LessonProblem]:
    return [*lesson.prose.problems, *_located(lesson, _shape(lesson)), *reference_problems(lesson)]


def _located(lesson: Lesson, found: Iterable[tuple[str, str]]) -> list[LessonProblem]:
    return [lesson.yaml.problem(path, reason) for path, reason in found]


def _refusals(lesson: Lesson) -> Found:
    try:
        # A puzzle has its own scenario, so the step before it has the longest script.
        for step in lesson.experiment.steps[-2:]:
            text_of(lesson.opening(step.id, show=True).scenario)
        _ = lesson.run
    except RefusedCue as error:
        yield f"$.steps[{error.step}].script[{error.cue}]", str(error)
    except Refused as refused:
        yield "$.scenario", f"the scenario is invalid: {explain(refused)}"


def _shape(lesson: Lesson) -> Found:
    """Check each step, that the steps match the sections of the text, and the kinds of the first and last."""
    steps = lesson.experiment.steps
    named = [step.id for step in steps]
    written = list(lesson.prose.sections)
    if named != written:
        yield "$.steps", f"the steps are {_list(named)}, but the HTML file has {_list(written)}"
    for place, step in enumerate(steps):
        if step.id in named[:place]:
            yield f"$.steps[{place}].id", f"two steps have the ID {step.id}"
        yield from ((f"$.steps[{place}]{path}", reason) for path, reason in _step(lesson, step))
    kinds = [step.kind for step in steps]
    if kinds[:1] != ["claim"]:
        yield "$.steps[0]", "the first step must be of the kind claim"
    if "puzzle" in kinds[:-1]:
        yield f"$.steps[{kinds.index('puzzle')}]", "only the last step can be of the kind puzzle"


def _step(lesson: Lesson, step: LessonStep) -> Found:
    """Yield the problems of a step, each with its path inside the step."""
    section = lesson.prose.sections.get(step.id)
    if section is not None:
        # The text of a puzzle describes its goals together.
        tasks = () if step.kind == "puzzle" else step.tasks
        for what, parts in {"task": tasks, "choice": step.choices, "near": step.near}.items():
            ids = [part if isinstance(part, str) else part.id for part in parts]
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
    elif step.choices or step.right or step.proof or step.hides_threshold:
        yield "", "only steps of the kind predict can have choices"
    if step.kind == "number" and not (section is not None and [*section.iter("q-number")]):
        yield "", "a step of the kind number must show a number: <q-number of=…>"
    for number, control in enumerate(step.controls):
        if control not in CONTROLS and control.removeprefix("settings:") not in declared_settings():
            yield f".controls[{number}]", f"unknown control {control}. Choose from {', '.join(CONTROLS)}"
    if step.select and step.select not in {goal.id for goal in lesson.experiment.goals}:
        yield ".select", f"unknown goal {step.select}"
    elif step.select and acts:
        yield ".select", "a step with tasks shows the cluster as it is now, so it can't select anything"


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
        in_file = re.sub(r"^(goals|measures)\[(\d+)\]", lambda at: places[at[1]][int(at[2])], path)
        yield f"$.{in_file}", reason


def _results(lesson: Lesson, run: ScriptRun) -> Found:
    """Check that running the scripts gives the results that the lesson claims."""
    for place, step in enumerate(lesson.experiment.story.steps):
        path, before, after = f"$.steps[{place}]", run.results[place], run.results[place + 1]
        for part in ("tasks", "proofs"):
            for number, goal in enumerate(getattr(step, part)):
                where = f"{path}.{part}[{number}]"
                if goal.id not in after.met:
                    yield where, f"the scripts don't meet {goal.id}: {_shortfall(goal, run, after)}"
                elif part == "tasks" and goal.id in before.met:
                    yield where, f"{goal.id} is already met before its step starts"
        for near in dict.fromkeys(filter(None, _answers(step, run, before.at_us))):
            yield f"{path}.near", f"the script looks like the mistake {near}"
        for number, measure in enumerate(step.numbers):
            sides = {"is": (measure.expected, run), "comparison": (measure.expected_in_comparison, run.comparison)}
            for field, (expected, side) in sides.items():
                where = f"{path}.numbers[{number}].{field}"
                if expected is None:
                    continue
                if side is None:
                    yield where, "there is no comparison cluster. Describe it in `scenario.comparison`"
                elif (value := shown(side.results[place + 1].measures[measure.id].value)) != shown(expected):
                    yield where, f"{measure.id} is {value} when the scripts run"
        if step.proof is not None:
            if step.proof not in run.results[-1].goals:
                yield f"{path}.proof", f"unknown goal {step.proof}"
            elif step.proof not in run.results[-1].met:
                yield f"{path}.proof", f"the scripts don't meet {step.proof}"
            elif step.kind == "predict" and step.proof in before.met:
                yield f"{path}.proof", f"{step.proof} is already met before the question, which gives away the answer"
            elif step.lasts_ms and step.proof not in after.met:
                yield f"{path}.lasts_ms", f"{step.proof} isn't met in this time"


def _shortfall(goal: Goal, run: ScriptRun, end: StepResults) -> str:
    """Say how far a run got toward a goal, and which values it had in the goal's fields."""
    fields = [*goal.where] or ["id"]
    derived, seen = Derived({*fields}), list[str]()
    readers = {field: derived.reader(goal.kind, field) for field in fields}
    for change in (change for change in run.changes if change.at_us <= end.at_us):
        derived.observe(change)
        if change.kind == goal.kind and change.fields is not None:
            seen.append(", ".join(f"{field}: {read(change.id, change.fields)}" for field, read in readers.items()))
    latest = [f"{{{one}}}" for one in dict.fromkeys(reversed(seen))][:_SEEN_MAX]
    state, since = end.goals[goal.id], f" after {goal.after}" if goal.after else ""
    return (
        f"{state.count} of {state.needed}{since} by the end of the step (lasts_ms)."
        f" Of the kind {goal.kind}, the run had, latest first: {_list(latest)}"
    )


def _failed_preparation(lesson: Lesson) -> Iterator[LessonProblem]:
    """Warn about prepared operations that don't end with OK. Authors rarely want that, and no step would show it."""
    for state in operations_in(lesson.run.changes).values():
        if state.invoked_us < lesson.run.results[0].at_us and state.outcome != "ok":
            reason = f"the prepared {state.type} of {state.key} isn't OK: {state.outcome} ({state.code})"
            yield structs.replace(lesson.yaml.problem("$.scenario.prepared", reason), is_warning=True)


def _story(lesson: Lesson) -> Found:
    """Check the claims for the scripts, and those that hold also for learners who do the tasks by hand."""
    found = [*_results(lesson, lesson.run)]
    yield from found
    for pace, think_s in _PACES.items():
        for path, reason in _results(lesson, lesson.run_part(lesson.experiment.story, think_s)):
            if path not in dict(found):
                yield path, f"at a {pace} learner's pace, {reason}"


def _puzzle(lesson: Lesson) -> Found:
    """Check that the solution wins the puzzle at any pace, and that doing nothing doesn't."""
    puzzle = lesson.experiment.puzzle
    (step,), path = puzzle.steps, f"$.steps[{len(lesson.experiment.steps) - 1}]"
    try:
        solved = lesson.run_part(puzzle)
    except RefusedCue as error:
        yield f"{path}.script[{error.cue}]", str(error)
        return
    by_hand = {pace: lesson.run_part(puzzle, think_s) for pace, think_s in _PACES.items()}
    for number, goal in enumerate(step.tasks):
        if goal.id not in solved.results[-1].met:
            reason = f"the script doesn't meet {goal.id}: {_shortfall(goal, solved, solved.results[-1])}"
            yield f"{path}.tasks[{number}]", reason
        else:
            paces = (pace for pace, run in by_hand.items() if goal.id not in run.results[-1].met)
            yield from ((f"{path}.tasks[{number}]", f"a {pace} learner doesn't meet {goal.id}") for pace in paces)
    for near in dict.fromkeys(filter(None, _answers(step, solved, solved.results[0].at_us))):
        yield f"{path}.near", f"the solution looks like the mistake {near}"
    idle = structs.replace(puzzle, steps=(structs.replace(step, script=()),))
    if lesson.run_part(idle).results[-1].met.issuperset(goal.id for goal in step.tasks):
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
                yield f"{path}[{error.cue}]", str(error)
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
            elif isinstance(change.fields, GoalState) and change.fields.done_us is not None:
                met.add(change.id)
        if met.issuperset(task.id for task in step.tasks):
            return [*answers, None]
        made = [near.id for near in step.near if counts[near.id][0] >= near.at_least and near.until not in met]
        answers.append(max(made, key=lambda near: counts[near][1], default=None))
    return answers


def _list(names: Iterable[str]) -> str:
    return ", ".join(names) or "none"


# The text must be easy to follow, match the run, and refer only to what exists.


# Limits for text that beginners can follow when they hear it.
SENTENCE_WORDS_MAX = 22
PARAGRAPH_SENTENCES_MAX = 4
WHY_SENTENCES = 3
STEP_WORDS_MAX = 60

_END = re.compile(r"(?<=[.!?])\s+")

# Without “one”, which usually isn't a number but an article or a pronoun.
_WORDS = "two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen"
WORDS = {word: number for number, word in enumerate(_WORDS.split(), start=2)}

# Marks numbers that don't depend on the run, such as the two ends of a link.
GENERAL = "general"

# Doesn't match digits in names, such as n1 or v2.
_NUMBER = re.compile(rf"(?<![\w.])(?:\d+(?:\.\d+)?|{'|'.join(WORDS)})(?![\w])", re.IGNORECASE)

# Selects a block's text without code, citations, and numbers that are inserted from the run.
_WRITTEN = etree.XPath(".//text()[not(ancestor::code or ancestor::cite or parent::q-number or parent::q-run)]")


def wording_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield warnings if the text isn't easy to follow."""
    prose = lesson.prose
    for block in prose.blocks():
        sentences = _sentences(block)
        if not sentences and not len(block):
            yield prose.warning(block, f"<{block.tag}> is empty")
        for words in map(_word_count, sentences):
            if words > SENTENCE_WORDS_MAX:
                yield prose.warning(block, f"this sentence has {words} words. Aim for {SENTENCE_WORDS_MAX} at most")
        if len(sentences) > PARAGRAPH_SENTENCES_MAX:
            reason = f"this paragraph has {len(sentences)} sentences. Aim for {PARAGRAPH_SENTENCES_MAX} at most"
            yield prose.warning(block, reason)
    kinds = {step.id: step.kind for step in lesson.experiment.steps}
    for name, section in prose.sections.items():
        # Other paragraphs appear only if they're needed.
        always = (one for one in section.iter("p", "li") if all(f"data-{on}" not in one.attrib for on in CONDITIONAL))
        words = sum(_word_count(text) for block in always for text in _sentences(block))
        if words > STEP_WORDS_MAX:
            yield prose.warning(section, f"this step has {words} words. Aim for {STEP_WORDS_MAX} at most")
        count = sum(len(_sentences(block)) for block in section.iter("p"))
        if kinds.get(name) == "why" and count != WHY_SENTENCES:
            yield prose.warning(section, f"the explanation should have {WHY_SENTENCES} sentences, not {count}")


def _word_count(text: str) -> int:
    """Count the words, but not signs such as = and +."""
    return sum(any(map(str.isalnum, word)) for word in text.split())


def _sentences(block: Element) -> list[str]:
    """Return a block's sentences, without its citations."""
    uncited = "".join(block.xpath(".//text()[not(ancestor::cite)]"))
    return [text for text in _END.split(uncited.strip()) if text]


def reference_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    """Check that everything that the text refers to exists, and that each choice has feedback."""
    prose, experiment = lesson.prose, lesson.experiment
    measures = {measure.id for measure in experiment.measures}
    choices = {f"{step.id}:{choice}": place for place, step in enumerate(experiment.steps) for choice in step.choices}
    unsure = {f"{step.id}:{UNSURE}" for step in experiment.steps if step.kind == "predict"}
    reads = {goal.id for goal in experiment.goals if goal.kind == "operation" and goal.where.get("type") == "read"}
    goals = {goal.id for step in experiment.steps if step.kind == "puzzle" for goal in step.tasks}
    answered = set()
    for element in prose.root.iter("q-term", "q-number", "q-run", "q-goal", "figure", "p"):
        of, side = element.get("of"), element.get("side")
        if element.tag == "q-goal" and of not in goals:
            yield prose.problem(element, f"the puzzle has no goal {of}")
        if element.tag == "figure" and of not in (reads if element.get("data-figure") == "reads" else {None}):
            yield prose.problem(element, "only the figure reads has `of`, and it needs a goal that counts reads")
        if element.tag == "q-term" and of not in TERMS:
            yield prose.problem(element, f"the glossary has no term {of}. Choose from {', '.join(TERMS)}")
        if element.tag in ("q-number", "q-run") and of not in measures:
            yield prose.problem(element, f"unknown number {of}")
        if side is not None and (side != "comparison" or experiment.scenario.comparison is None):
            reason = "side can only be `comparison`, and this needs a comparison cluster: `scenario.comparison`"
            yield prose.problem(element, reason)
        for name in element.get("data-feedback", "").split():
            answered.add(name)
            if name not in choices.keys() | unsure:
                yield prose.problem(element, f"unknown choice {name}")
    for name, place in choices.items():
        if name not in answered:
            reason = f"the choice {name.partition(':')[2]} has no feedback. Add a <p data-feedback>"
            yield lesson.yaml.problem(f"$.steps[{place}].choices", reason)


def _unexplained_numbers(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield warnings unless ``stated`` has exactly the numbers in the text."""
    stated = lesson.experiment.stated
    used = set()
    for block in lesson.prose.blocks():
        for number in _NUMBER.findall("".join(_WRITTEN(block))):
            used.add(number.lower())
            if number.lower() not in stated:
                reason = f"the number {number} has no source. Add it to stated, or put it in <cite>"
                yield lesson.prose.warning(block, reason)
    for number in stated.keys() - used:
        yield structs.replace(lesson.yaml.problem(f"$.stated.{number}", f"{number} isn't in the text"), is_warning=True)


def _wrong_numbers(lesson: Lesson) -> Found:
    """Check that the run has the values that ``stated`` claims."""
    for number, names in lesson.experiment.stated.items():
        for name in (names,) if isinstance(names, str) else names:
            if name == GENERAL:
                continue
            values = _values(lesson, lesson.experiment, lesson.run, name)
            if not values:
                yield f"$.stated.{number}", f"unknown number, goal, or setting {name}"
            elif str(WORDS.get(number, number)) not in values:
                yield f"$.stated.{number}", f"{name} is {', '.join(dict.fromkeys(values))} when the scripts run"


def _values(lesson: Lesson, experiment: Experiment, run: ScriptRun, name: str) -> list[str]:
    """Return the values that a number in the text can have, or an empty list if the name is unknown.

    For a measure or setting, these are its values before and after each step. For a goal, it's the count that the goal
    needs. With the prefix ``comparison.``, they're from the comparison cluster, and with ``puzzle.``, from the puzzle.
    """
    if name.startswith("comparison."):
        return _values(lesson, experiment, run.comparison, name.removeprefix("comparison.")) if run.comparison else []
    if name.startswith("puzzle.") and experiment.has_puzzle:
        puzzle = experiment.puzzle
        return _values(lesson, puzzle, lesson.run_part(puzzle), name.removeprefix("puzzle."))
    if name == "clients":
        return [str(len(experiment.scenario.clients))]
    if name == "actions":
        return [str(step.actions) for step in experiment.steps if step.actions]
    results = run.results
    if name in results[-1].goals:
        return [str(results[-1].goals[name].needed)]
    if name in results[-1].measures:
        return [shown(result.measures[name].value) for result in results]
    return [shown(getattr(result.cluster, name)) for result in results if hasattr(result.cluster, name)]
