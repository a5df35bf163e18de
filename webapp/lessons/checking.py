"""Check a lesson's structure and text, and whether its scripts confirm what it claims.

A lesson has a text (its prose) and an experiment, whose steps have scripts. The story is all steps but the puzzle.
A task is a goal that the learner has to meet, a proof is one that confirms a claim, and a near miss is a typical
mistake. A step's place is its index. If learners choose their moves, the claims must hold in every ending (maps.py).
"""

import re
from collections.abc import Iterable, Iterator
from functools import partial
from itertools import chain, groupby, pairwise

import msgspec
from lxml import etree
from msgspec import Struct, structs

from engine.checks.goal_tracker import Derived
from engine.cluster import declared_settings
from engine.model.changes import GoalState, MeasureState, operations_in
from engine.model.goals import Goal
from engine.model.goals import problems as pattern_problems
from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.content.worksheets import WORKSHEETS
from webapp.i18n.catalog import explain
from webapp.lessons.experiment import CONTROLS, FORMER_CONTROLS, UNSURE, Expected, Experiment, LessonProblem, LessonStep
from webapp.lessons.lesson import Lesson, Player, RefusedCue, ScriptRun, StepResults, begins_us, shown
from webapp.lessons.maps import MOVES_MAX, Explorer, HintFile, TooManyMoves, YamlProblems, fingerprint, saved_hints
from webapp.lessons.prose import BLOCKS, CONDITIONAL, TERMS, Element, applies
from webapp.runs.scenarios import text_of

# The goals and measures of a step, as in ``Experiment.goals`` and ``Experiment.measures``.
_PARTS = {"goals": ("tasks", "proofs", "impossible"), "measures": ("numbers", "situation", "near")}

# In steps of these kinds, the learner does something to the cluster.
_KINDS_WITH_TASKS = ("do", "change", "goal", "puzzle")

# How many seconds learners think before each click. A lesson's claims must hold at any pace.
_PACES = {"hasty": 0.3, "slow": 20}

# How long the answer to a mistake may take, in seconds.
_ANSWER_S = 10

# How much of the run to show if it misses a goal.
_SEEN_MAX = 8

# How many moves a quick check explores: a few seconds. Saving a chapter checks each uploaded lesson.
_QUICK_MOVES_MAX = 1_000


class LessonReport(Struct):
    """The result of a check.

    Attributes:
        problems: With warnings, sorted by line.
        hints: The lesson's maps. None after a quick check, or if the lesson has too many problems to explore it.
        moves: How many moves were tried in the story.
        endings: How many endings of the story's steps were checked.
    """

    problems: list[LessonProblem] = []
    hints: HintFile | None = None
    moves: int = 0
    endings: int = 0


def check(lesson: Lesson, *, is_quick: bool = False) -> LessonReport:
    """Check a lesson. A quick check makes no hints, and warns if there are too many endings to check them all."""
    report = LessonReport(script_problems(lesson))
    if all(problem.is_warning for problem in report.problems):
        _explore(lesson, report, is_quick)
    report.problems.sort()
    return report


def hint_problems(lesson: Lesson, report: LessonReport) -> list[LessonProblem]:
    """Warn if a lesson has a file with hints, but they aren't those of its report."""
    file = lesson.hints_file
    if file is None or not file.exists() or report.hints in (None, saved_hints(lesson)):
        return []
    reason = "these hints are out of date. Check the lesson with --write-hints"
    return [LessonProblem(file.name, 1, reason, is_warning=True)]


def _explore(lesson: Lesson, report: LessonReport, is_quick: bool) -> None:
    """Take the lesson in every way that it allows, and add the results to a report."""
    experiment = lesson.experiment
    moves_max = _QUICK_MOVES_MAX if is_quick else MOVES_MAX
    story = Explorer(lesson, experiment.story, partial(ending_problems, lesson), moves_max)
    if any(step.allowed for step in experiment.steps if step.kind != "puzzle"):
        gaps = _with_lines(lesson, _gaps_in_exploring(lesson, story))
        report.problems += [structs.replace(gap, is_warning=is_quick) for gap in gaps]
        report.problems += _with_lines(lesson, story.problems.items())
        report.problems += _warnings_of(lesson, story)
    report.moves = story.moves
    report.endings = story.endings
    if is_quick:
        return

    report.hints = HintFile(fingerprint(lesson), story.maps)
    if not experiment.has_puzzle:
        return
    # A puzzle's text has no numbers from its run, and its script solves it. So only its hints need the map.
    puzzle = Explorer(lesson, experiment.puzzle, lambda _step, _player: iter(()))
    flaws = list(_gaps_in_exploring(lesson, puzzle))
    flaws += [(path, f"on its map, {reason}. It needs a `situation`") for path, reason in puzzle.problems.items()]
    report.problems += _warnings_of(lesson, puzzle)
    if flaws:
        path, reason = flaws[0]
        problem = lesson.yaml.problem(path, f"the puzzle's hints will follow its script: {reason}")
        report.problems.append(structs.replace(problem, is_warning=True))
    else:
        report.hints.steps.update(puzzle.maps)


def _warnings_of(lesson: Lesson, explorer: Explorer) -> list[LessonProblem]:
    return [structs.replace(problem, is_warning=True) for problem in _with_lines(lesson, explorer.warnings.items())]


def _gaps_in_exploring(lesson: Lesson, explorer: Explorer) -> YamlProblems:
    """Let an explorer do its work, and yield why it couldn't finish."""
    try:
        explorer.explore()
    except TooManyMoves as error:
        reason = f"this allows too many situations: after {explorer.moves} moves, not all endings are checked"
        yield f"$.steps[{lesson.experiment.place(error.step)}].allowed", reason
    except Refused as refused:
        yield "$.steps", f"not all endings are checked, because the simulation refuses this: {explain(refused)}"


def ending_problems(lesson: Lesson, step: LessonStep, player: Player) -> YamlProblems:
    """Check a step's claims at one of its ends: its goals, its numbers, and those that its text states or shows."""
    if step.kind == "puzzle":
        return
    yield from ((path, f"{goal.id} isn't met") for path, goal in _goals_to_meet(step) if not player.has_met(goal.id))
    if step.select and not player.has_met(step.select):
        yield ".select", f"{step.select} isn't met"
    yield from ((".excerpt", f"{goal} isn't met") for goal in step.excerpt_goals if not player.has_met(goal))

    marks = _shown_measures(lesson, step)
    if not step.numbers and not marks:
        return
    results = player.results
    place = lesson.experiment.place(step.id)
    for claim in _number_claims(step, lesson.run):
        if claim.run is None:
            continue
        scripted = claim.run.results[place + 1].measures[claim.measure].value
        name = f"comparison.{claim.measure}" if claim.in_comparison else claim.measure
        expected = scripted if _is_stated(lesson, name, scripted) else claim.expected
        actual = results[-1 if claim.in_comparison else 0].measures[claim.measure].value
        if not _is_as_expected(actual, expected):
            yield claim.path, f"{claim.measure} is {shown(actual)}"
    for mark in marks:
        result = results[-1] if mark.get("side") else results[0]
        if _is_displayed(mark, results[0]) and result.measures[mark.get("of")].value is None:
            yield ".id", f"the text shows {mark.get('of')}, which has no value"
    yield from _outdated_numbers(lesson, step, results)


def _shown_measures(lesson: Lesson, step: LessonStep) -> list[Element]:
    """Return the marks for the run's results in a step's text and in its notes."""
    texts = [lesson.prose.sections[step.id], lesson.prose.notes.get(step.id)]
    return [mark for text in texts if text is not None for mark in _SHOWN_MEASURES(text)]


def _outdated_numbers(lesson: Lesson, step: LessonStep, results: list[StepResults]) -> YamlProblems:
    """Check that the numbers of earlier steps still have their expected values where a text shows them again."""
    earlier_steps = lesson.experiment.steps[: lesson.experiment.place(step.id)]
    numbers = {number.id: number for earlier in earlier_steps for number in earlier.numbers}
    for mark in _shown_measures(lesson, step):
        result = results[-1] if mark.get("side") else results[0]
        if (number := numbers.get(mark.get("of"))) and _is_displayed(mark, results[0]):
            actual = result.measures[number.id].value
            if not _is_as_expected(actual, number.expected_in_comparison if mark.get("side") else number.expected):
                yield ".id", f"the text shows {number.id}, which is {shown(actual)} by now"


def _is_stated(lesson: Lesson, measure: str, scripted: float | str | None) -> bool:
    """Return True if the text has a measure's value in words or digits, so that no run may give another."""
    for number, sources in lesson.experiment.stated.items():
        names = (sources,) if isinstance(sources, str) else sources
        if measure in names and str(WORDS.get(number, number)) == shown(scripted):
            return True
    return False


def _is_displayed(mark: Element, results: StepResults) -> bool:
    """Return True if a mark's paragraph is shown with these results."""
    paragraph = next(mark.iterancestors("p"), None)
    return paragraph is None or applies(paragraph, lambda name: shown(results.measures[name].value))


def _is_as_expected(actual: float | str | None, expected: Expected) -> bool:
    if expected is None:
        return True
    return shown(actual) in map(shown, expected if isinstance(expected, tuple) else (expected,))


def script_problems(lesson: Lesson) -> list[LessonProblem]:
    """Return the problems and warnings that show without exploring. Only a valid experiment can be run."""
    problems = [*_mismatches(lesson), *wording_problems(lesson), *_unexplained_numbers(lesson)]
    yaml_problems = _reasons_it_cannot_run(lesson)
    if not yaml_problems:
        try:
            problems += _failed_preparation(lesson)
            yaml_problems += _story_problems(lesson)
            problems += _lucky_predictions(lesson)
            if lesson.experiment.has_puzzle:
                yaml_problems += _puzzle_problems(lesson)
            yaml_problems += _near_miss_problems(lesson)
            yaml_problems += _wrong_numbers(lesson)
        except RefusedCue:
            # ``stated`` needs the puzzle's run, whose problem is already in the list.
            pass
        except Refused as refused:
            yaml_problems.append(("$.steps", f"the simulation refuses this: {explain(refused)}"))
    return [*problems, *_with_lines(lesson, yaml_problems)]


def blocking_problems(lesson: Lesson) -> list[LessonProblem]:
    """Return the problems that keep a lesson from being shown, such as files that don't match or invalid commands."""
    return sorted([*_mismatches(lesson), *_with_lines(lesson, _reasons_it_cannot_run(lesson))])


def _reasons_it_cannot_run(lesson: Lesson) -> list[tuple[str, str]]:
    """Return the invalid goals and measures. If there are none, try the scripts, and return what's refused."""
    return list(_invalid_patterns(lesson)) or list(_refusals(lesson))


def _mismatches(lesson: Lesson) -> list[LessonProblem]:
    """Return the errors that show without a run: in the markup, in the steps, and between the two files."""
    return [*lesson.prose.problems, *_with_lines(lesson, _structure_problems(lesson)), *reference_problems(lesson)]


def _with_lines(lesson: Lesson, yaml_problems: Iterable[tuple[str, str]]) -> list[LessonProblem]:
    return [lesson.yaml.problem(path, reason) for path, reason in yaml_problems]


def _refusals(lesson: Lesson) -> YamlProblems:
    """Run the story, and yield the command or the scenario that the simulation refuses, if any."""
    try:
        # A puzzle has its own scenario, so the step before it has the longest script.
        for step in lesson.experiment.steps[-2:]:
            text_of(lesson.opening(step.id, show=True).scenario)
        _ = lesson.run
    except RefusedCue as error:
        yield f"$.steps[{error.step}].script[{error.cue}]", str(error)
    except Refused as refused:
        yield "$.scenario", f"the scenario is invalid: {explain(refused)}"


def _structure_problems(lesson: Lesson) -> YamlProblems:
    """Check each step, that the steps match the sections of the text, and the kinds of the first and last."""
    steps = lesson.experiment.steps
    step_ids = [step.id for step in steps]
    section_ids = list(lesson.prose.sections)
    if step_ids != section_ids:
        yield "$.steps", f"the steps are {_list(step_ids)}, but the HTML file has {_list(section_ids)}"
    for place, step in enumerate(steps):
        if step.id in step_ids[:place]:
            yield f"$.steps[{place}].id", f"two steps have the ID {step.id}"
        for path, reason in _step_problems(lesson, step, place):
            yield f"$.steps[{place}]{path}", reason
    kinds = [step.kind for step in steps]
    if kinds[:1] != ["claim"]:
        yield "$.steps[0]", "the first step must be of the kind claim"
    if "puzzle" in kinds[:-1]:
        yield f"$.steps[{kinds.index('puzzle')}]", "only the last step can be of the kind puzzle"


def _step_problems(lesson: Lesson, step: LessonStep, place: int) -> YamlProblems:
    """Yield the problems of a step, each with its path inside the step."""
    section = lesson.prose.sections.get(step.id)
    if section is not None:
        yield from _ids_that_differ(step, section)
    yield from _task_problems(step)
    yield from _kind_problems(step, asks_for_reason=lesson.experiment.closest_try(place + 1) is not None)
    if step.kind == "goal":
        yield from _goal_step_problems(lesson, step, place, section)
    yield from _display_problems(lesson, step, section)


def _ids_that_differ(step: LessonStep, section: Element) -> YamlProblems:
    """Check that a step's text has the same tasks, choices, and near misses, in the same order."""
    ids_in_yaml = {
        # The text of a goal describes its tasks together.
        "task": [] if step.is_goal else [task.id for task in step.tasks],
        "choice": list(step.choices),
        "near": [near.id for near in step.near],
    }
    for part, ids in ids_in_yaml.items():
        ids_in_html = section.xpath(f".//*/@data-{part}")
        if ids_in_html != ids:
            yield "", f"the {part}s are {_list(ids)}, but the HTML file has {_list(ids_in_html)}"


def _task_problems(step: LessonStep) -> YamlProblems:
    """Check that a step has tasks and a script exactly if its kind needs them, and that each command has a task."""
    if step.kind in _KINDS_WITH_TASKS:
        if not step.tasks or not (step.script or step.only_runs):
            yield "", f"a step of the kind {step.kind} needs tasks, and a script that does them"
    else:
        if step.tasks or step.near or step.script or step.stops:
            yield "", "only steps of the kinds do, change, goal, and puzzle can have tasks, near, a script, and stops"
        if step.lasts_ms and step.kind != "predict":
            yield ".lasts_ms", "nothing happens in this step"

    if not step.is_goal:
        task_ids = [task.id for task in step.tasks]
        for number, cue in enumerate(step.script):
            if cue.task not in task_ids:
                yield f".script[{number}]", f"task must be one of {_list(task_ids)}"


def _kind_problems(step: LessonStep, *, asks_for_reason: bool) -> YamlProblems:
    """Check the fields that only some kinds of step can have."""
    if step.kind in _KINDS_WITH_TASKS:
        yield from _rule_problems(step)
    elif step.allowed:
        yield "", "only a step with tasks can have allowed"
    if step.kind != "puzzle" and (step.actions or step.scenario or step.speed):
        yield "", "only a puzzle can have actions, and its own scenario and speed"
    if step.kind != "goal" and step.impossible:
        yield "", "only a step of the kind goal can be impossible"

    if step.kind in ("example", "by_hand") or step.worksheet:
        if step.kind not in ("example", "by_hand", "why"):
            yield ".worksheet", "only steps of the kinds example, by_hand, and why can have a worksheet"
        elif step.worksheet not in WORKSHEETS:
            yield ".worksheet", f"worksheet must be one of {_list(WORKSHEETS)}"

    if step.kind == "predict":
        yield from _prediction_problems(step, needs_proof=not asks_for_reason)
    elif step.choices or step.right or step.proof or step.hides_threshold or step.lucky_proof:
        yield "", "only steps of the kind predict can have choices"


def _goal_step_problems(lesson: Lesson, step: LessonStep, place: int, section: Element | None) -> YamlProblems:
    """Check that a goal has its text and a first hint. An impossible one also needs the two steps that follow."""
    if section is not None and section.find("p/q-goal") is None:
        yield "", "a goal needs a paragraph that says what to achieve: <q-goal of=…>"
    if section is not None and section.find("p[@data-hint='']") is None:
        yield "", "a goal needs a first hint: a question in a <p data-hint>"
    if not step.impossible:
        return
    later = lesson.experiment.steps[place + 1 : place + 3]
    if len(later) < 2 or later[0].kind != "predict" or later[0].lasts_ms or later[1].tasks:
        reason = "next must come a prediction without lasts_ms that asks for the reason, and then a step without tasks"
        yield ".impossible", reason
    if any(later.after != earlier.id for earlier, later in pairwise(step.tasks)):
        yield ".tasks", "the closest try ends with its last task, so each must be `after` the one before it"
    if step.stops or lesson.experiment.hides_impossible:
        yield ".impossible", "this doesn't work with stops, or with hides_impossible"


def _display_problems(lesson: Lesson, step: LessonStep, section: Element | None) -> YamlProblems:
    """Check what a step puts on the page: its number, its controls, and its selection."""
    shows_number = section is not None and section.find(".//q-number") is not None
    if step.kind == "number" and not shows_number:
        yield "", "a step of the kind number must show a number: <q-number of=…>"

    for number, control in enumerate(step.controls):
        if control not in CONTROLS + FORMER_CONTROLS and control.removeprefix("settings:") not in declared_settings():
            yield f".controls[{number}]", f"unknown control {control}. Choose from {', '.join(CONTROLS)}"

    goals = {goal.id for goal in lesson.experiment.goals}
    yield from ((".excerpt", f"unknown goal {goal}") for goal in step.excerpt_goals if goal not in goals)
    if step.excerpt and step.kind in _KINDS_WITH_TASKS:
        yield ".excerpt", "a step with tasks shows the live run, so it can't have an excerpt"

    if step.select:
        if step.select not in goals:
            yield ".select", f"unknown goal {step.select}"
        elif step.kind in _KINDS_WITH_TASKS:
            yield ".select", "a step with tasks shows the cluster as it is now, so it can't select anything"


def _rule_problems(step: LessonStep) -> YamlProblems:
    """Check a step's allowed commands. The solution of a goal must use only those."""
    has_limit = step.kind == "puzzle" and not step.takes_any_line
    if step.takes_any_line and step.actions:
        yield ".actions", "a puzzle that allows any line has no limit"
    if has_limit and len(step.script) != step.actions:
        yield ".actions", f"the script has {len(step.script)} commands"
    for rule in step.allowed:
        lists = [value for value in rule.values() if isinstance(value, tuple)]
        if len(lists) > 1:
            yield ".allowed", "only one field of a command can be a list"
            return
    try:
        allowed = step.commands
    except msgspec.ValidationError as error:
        yield ".allowed", str(error)
        return
    if not step.is_goal:
        return
    examples = {f".near[{number}].example": near.example for number, near in enumerate(step.near)}
    for path, script in {".script": step.script, **examples}.items():
        for number, cue in enumerate(script):
            if cue.command not in allowed or (has_limit and number >= step.actions):
                yield f"{path}[{number}]", f"this command isn't allowed in the {step.kind}"


def _prediction_problems(step: LessonStep, *, needs_proof: bool) -> YamlProblems:
    if len(step.choices) < 2:
        yield "", "a question needs at least two choices"
    if len(set(step.choices)) < len(step.choices) or UNSURE in step.choices:
        yield ".choices", f"choices need different IDs, and the page adds the choice {UNSURE} itself"
    if step.right not in step.choices:
        yield ".right", f"right must be one of {_list(step.choices)}"
    if step.proof is None and needs_proof:
        yield "", "a prediction needs a proof: a goal that confirms the right choice"


def _invalid_patterns(lesson: Lesson) -> YamlProblems:
    """Check that the goals and measures fit together. Report their paths as in the file."""
    # The engine numbers the goals and measures of all steps together, as in ``goals[3]``.
    paths_in_file: dict[str, list[str]] = {"goals": [], "measures": []}
    for place, step in enumerate(lesson.experiment.steps):
        for kind, parts in _PARTS.items():
            for part in parts:
                paths_in_file[kind] += [
                    f"steps[{place}].{part}[{number}]" for number in range(len(getattr(step, part)))
                ]

    def path_in_file(match: re.Match[str]) -> str:
        kind, index = match.groups()
        return paths_in_file[kind][int(index)]

    for path, reason in pattern_problems(lesson.experiment.goals, lesson.experiment.measures):
        yield "$." + re.sub(r"^(goals|measures)\[(\d+)\]", path_in_file, path), reason


def _false_claims(lesson: Lesson, run: ScriptRun) -> YamlProblems:
    """Check that running the scripts gives the results that the lesson claims."""
    for place, step in enumerate(lesson.experiment.story.steps):
        for path, reason in chain(
            _goal_problems(step, run, place), _number_problems(step, run, place), _proof_problems(step, run, place)
        ):
            yield f"$.steps[{place}]{path}", reason


def _goals_to_meet(step: LessonStep) -> Iterator[tuple[str, Goal]]:
    """Yield a step's tasks and proofs, each with its path inside the step."""
    for part, goals in (("tasks", step.tasks), ("proofs", step.proofs)):
        for number, goal in enumerate(goals):
            yield f".{part}[{number}]", goal


class _NumberClaim(Struct, frozen=True):
    """What a step expects of a measure in one cluster. ``run`` is None if the lesson doesn't have that cluster."""

    path: str
    measure: str
    expected: Expected
    run: ScriptRun | None
    in_comparison: bool


def _number_claims(step: LessonStep, run: ScriptRun) -> Iterator[_NumberClaim]:
    """Yield a claim for each of a step's measures, in both clusters."""
    for number, measure in enumerate(step.numbers):
        path = f".numbers[{number}]"
        yield _NumberClaim(f"{path}.is", measure.id, measure.expected, run, in_comparison=False)
        expected = measure.expected_in_comparison
        yield _NumberClaim(f"{path}.comparison", measure.id, expected, run.comparison, in_comparison=True)


def _goal_problems(step: LessonStep, run: ScriptRun, place: int) -> YamlProblems:
    """Check that a step's script meets its tasks and proofs, and makes none of its typical mistakes."""
    before = run.results[place]
    after = run.results[place + 1]
    for path, goal in _goals_to_meet(step):
        if goal.id not in after.met:
            yield path, f"the scripts don't meet {goal.id}: {_shortfall(goal, run, after)}"
        elif goal in step.tasks and goal.id in before.met:
            yield path, f"{goal.id} is already met before its step starts"
    if step.impossible and all(goal.id in after.met for goal in step.impossible):
        yield ".impossible", "the script does this"
    # On the way to a goal, a text can also comment on a try that isn't there yet.
    for mistake in [] if step.is_goal else _mistakes_made(step, run, before.at_us):
        yield ".near", f"the script looks like the mistake {mistake}"


def _number_problems(step: LessonStep, run: ScriptRun, place: int) -> YamlProblems:
    """Check that a step's measures have their expected values at its end, in both clusters."""
    for claim in _number_claims(step, run):
        if claim.expected is None:
            continue
        if claim.run is None:
            yield claim.path, "there is no comparison cluster. Describe it in `scenario.comparison`"
            continue
        actual = claim.run.results[place + 1].measures[claim.measure].value
        if not _is_as_expected(actual, claim.expected):
            yield claim.path, f"{claim.measure} is {shown(actual)} when the scripts run"


def _proof_problems(step: LessonStep, run: ScriptRun, place: int) -> YamlProblems:
    """Check that the goal that confirms a prediction is met, and neither too early nor too late."""
    if step.proof is None:
        return
    before = run.results[place]
    after = run.results[place + 1]
    final = run.results[-1]
    if step.proof not in final.goals:
        yield ".proof", f"unknown goal {step.proof}"
    elif step.proof not in final.met:
        yield ".proof", f"the scripts don't meet {step.proof}"
    elif step.kind == "predict" and step.proof in before.met:
        yield ".proof", f"{step.proof} is already met before the question, which gives away the answer"
    elif step.lasts_ms and step.proof not in after.met:
        yield ".lasts_ms", f"{step.proof} isn't met in this time"


def _shortfall(goal: Goal, run: ScriptRun, end: StepResults) -> str:
    """Say how far a run got toward a goal, and which values it had in the goal's fields."""
    fields = [*goal.where] or ["id"]
    derived = Derived(set(fields))
    readers = {field: derived.reader(goal.kind, field) for field in fields}
    descriptions = []
    for change in run.changes:
        if change.at_us > end.at_us:
            continue
        derived.observe(change)
        if change.kind == goal.kind and change.fields is not None:
            values = [f"{field}: {read(change.id, change.fields)}" for field, read in readers.items()]
            descriptions.append("{" + ", ".join(values) + "}")

    latest = list(dict.fromkeys(reversed(descriptions)))[:_SEEN_MAX]
    state = end.goals[goal.id]
    since = f" after {goal.after}" if goal.after else ""
    return (
        f"{state.count} of {state.needed}{since} by the end of the step (lasts_ms)."
        f" Of the kind {goal.kind}, the run had, latest first: {_list(latest)}"
    )


def _failed_preparation(lesson: Lesson) -> Iterator[LessonProblem]:
    """Warn about prepared operations that don't end with OK. Authors rarely want that, and no step would show it."""
    for operation in operations_in(lesson.run.changes).values():
        if operation.invoked_us < lesson.run.results[0].at_us and operation.outcome != "ok":
            reason = (
                f"the prepared {operation.type} of {operation.key} isn't OK: {operation.outcome} ({operation.code})"
            )
            yield structs.replace(lesson.yaml.problem("$.scenario.prepared", reason), is_warning=True)


def _lucky_predictions(lesson: Lesson) -> Iterator[LessonProblem]:
    """Warn about predictions that the seed decides. A learner who picks another choice may be just as right."""
    for place, step in enumerate(lesson.experiment.story.steps):
        if step.proof in lesson.run.results[-1].met and not step.lucky_proof and lesson.luck_decides(place):
            reason = (
                f"with other luck, {step.proof} isn't met. Remove the race, or make the right choice say that it"
                " depends. If that choice holds in every run, add lucky_proof: true"
            )
            yield structs.replace(lesson.yaml.problem(f"$.steps[{place}].proof", reason), is_warning=True)


def _story_problems(lesson: Lesson) -> YamlProblems:
    """Check the claims for the scripts, and those that hold also for learners who do the tasks by hand."""
    false_claims = list(_false_claims(lesson, lesson.run))
    yield from false_claims

    reported_paths = {path for path, _ in false_claims}
    for pace, think_s in _PACES.items():
        learner_run = lesson.run_part(lesson.experiment.story, think_s)
        for path, reason in _false_claims(lesson, learner_run):
            if path not in reported_paths:
                yield path, f"at a {pace} learner's pace, {reason}"


def _puzzle_problems(lesson: Lesson) -> YamlProblems:
    """Check that the solution wins the puzzle at any pace, and that doing nothing doesn't."""
    puzzle = lesson.experiment.puzzle
    (step,) = puzzle.steps
    path = f"$.steps[{len(lesson.experiment.steps) - 1}]"
    try:
        script_run = lesson.run_part(puzzle)
    except RefusedCue as error:
        yield f"{path}.script[{error.cue}]", str(error)
        return

    learner_runs = {pace: lesson.run_part(puzzle, think_s) for pace, think_s in _PACES.items()}
    final = script_run.results[-1]
    for number, goal in enumerate(step.tasks):
        task_path = f"{path}.tasks[{number}]"
        if goal.id not in final.met:
            yield task_path, f"the script doesn't meet {goal.id}: {_shortfall(goal, script_run, final)}"
            continue
        for pace, run in learner_runs.items():
            if goal.id not in run.results[-1].met:
                yield task_path, f"a {pace} learner doesn't meet {goal.id}"
    for mistake in _mistakes_made(step, script_run, script_run.results[0].at_us):
        yield f"{path}.near", f"the solution looks like the mistake {mistake}"

    without_script = structs.replace(puzzle, steps=(structs.replace(step, script=()),))
    met_without_script = lesson.run_part(without_script).results[-1].met
    if all(goal.id in met_without_script for goal in step.tasks):
        yield path, "the puzzle is solved without any action"


def _near_miss_problems(lesson: Lesson) -> YamlProblems:
    """Check that the example of each mistake gets the answer that was written for it."""
    for place, step in enumerate(lesson.experiment.steps):
        part, index = lesson.experiment.part_of(step.id)
        earlier_steps = part.steps[:index]
        idle_steps = [structs.replace(later, script=(), lasts_ms=0) for later in part.steps[index + 1 :]]
        for number, near in enumerate(step.near):
            path = f"$.steps[{place}].near[{number}].example"
            lasts_ms = near.example[-1].at_ms + 1000 * _ANSWER_S * part.speed
            wrong_step = structs.replace(step, script=near.example, lasts_ms=lasts_ms)
            try:
                run = lesson.run_part(structs.replace(part, steps=(*earlier_steps, wrong_step, *idle_steps)))
            except RefusedCue as error:
                yield f"{path}[{error.cue}]", str(error)
                continue
            answer = _mistakes_shown(step, run, begins_us(part, index))[-1]
            if answer != near.id:
                yield path, f"in the end, the page answers this with {answer or 'nothing'}, not with {near.id}"


def _mistakes_shown(step: LessonStep, run: ScriptRun, from_us: Us) -> list[str | None]:
    """Return which mistake the page answers, moment by moment: the latest one that still matters, or None."""
    met_goals: set[str] = set()
    # A measure with the ID of each near miss counts how often it has happened.
    counts: dict[str, int] = {}
    changed_us: dict[str, Us] = {}
    mistakes: list[str | None] = []
    changes = (change for change in run.changes if change.kind in ("goal", "measure"))
    # Everything up to ``from_us`` is the first moment.
    for _, moment in groupby(changes, key=lambda change: max(from_us, change.at_us)):
        for change in moment:
            if isinstance(change.fields, MeasureState):
                counts[change.id] = change.fields.count
                changed_us[change.id] = change.at_us
            elif isinstance(change.fields, GoalState) and change.fields.done_us is not None:
                met_goals.add(change.id)
        if all(goal.id in met_goals for goal in step.impossible or step.tasks):
            return [*mistakes, None]
        current = [near.id for near in step.near if counts[near.id] >= near.at_least and near.until not in met_goals]
        mistakes.append(max(current, key=lambda mistake: changed_us[mistake], default=None))
    return mistakes


def _mistakes_made(step: LessonStep, run: ScriptRun, from_us: Us) -> list[str]:
    """Return the ID of each mistake that the page answers at some moment."""
    return sorted({mistake for mistake in _mistakes_shown(step, run, from_us) if mistake})


def _list(names: Iterable[str]) -> str:
    return ", ".join(names) or "none"


# The text must be easy to follow, match the run, and refer only to what exists.


# Limits for text that beginners can follow when they hear it.
SENTENCE_WORDS_MAX = 22
PARAGRAPH_SENTENCES_MAX = 4
WHY_SENTENCES = 3
STEP_WORDS_MAX = 60

_SENTENCE_END = re.compile(r"(?<=[.!?])\s+")

# Without “one”, which usually isn't a number but an article or a pronoun.
_WORDS = "two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen"
WORDS = {word: number for number, word in enumerate(_WORDS.split(), start=2)}

# Marks numbers that don't depend on the run, such as the two ends of a link.
GENERAL = "general"

# These elements can refer to a part of the experiment, or to the glossary.
_REFERRING_TAGS = ("q-term", "q-number", "q-run", "q-goal", "q-node", "figure", "p", "tr")

# Selects the marks for the learner's own results. A table may have gaps, and a mistake may not have happened.
_SHOWN_MEASURES = etree.XPath(
    ".//*[self::q-number or self::q-node][@of][not(ancestor::td or ancestor::*[@data-near or @data-hint])]"
)

# Doesn't match digits in names, such as n1 or v2.
_NUMBER = re.compile(rf"(?<![\w.])(?:\d+(?:\.\d+)?|{'|'.join(WORDS)})(?![\w])", re.IGNORECASE)

# Selects a block's text without code, citations, and numbers that are inserted from the run.
_WRITTEN = etree.XPath(".//text()[not(ancestor::code or ancestor::cite or parent::q-number or parent::q-run)]")


def wording_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield warnings if the text isn't easy to follow."""
    for block in lesson.prose.blocks():
        has_children = len(block) > 0
        if not _sentences(block) and not has_children:
            yield lesson.prose.warning(block, f"<{block.tag}> is empty")
    yield from length_advice(lesson)


def length_advice(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield warnings about how long the sentences, paragraphs, and steps are."""
    prose = lesson.prose
    for block in prose.blocks():
        for reason in _block_warnings(block):
            yield prose.warning(block, reason)

    kinds = {step.id: step.kind for step in lesson.experiment.steps}
    for step_id, section in prose.sections.items():
        for reason in _section_warnings(section, kinds.get(step_id)):
            yield prose.warning(section, reason)


def _block_warnings(block: Element) -> Iterator[str]:
    sentences = _sentences(block)
    for words in map(_word_count, sentences):
        if words > SENTENCE_WORDS_MAX:
            yield f"this sentence has {words} words. Aim for {SENTENCE_WORDS_MAX} at most"
    if len(sentences) > PARAGRAPH_SENTENCES_MAX:
        yield f"this paragraph has {len(sentences)} sentences. Aim for {PARAGRAPH_SENTENCES_MAX} at most"


def _section_warnings(section: Element, step_kind: str | None) -> Iterator[str]:
    optional = {f"data-{kind}" for kind in (*CONDITIONAL, "if", "unless")}
    blocks = [block for block in section.iter("p", "li") if optional.isdisjoint(block.attrib)]
    words = sum(_word_count(sentence) for block in blocks for sentence in _sentences(block))
    if words > STEP_WORDS_MAX:
        yield f"this step has {words} words. Aim for {STEP_WORDS_MAX} at most"

    explanation = [block for block in blocks if block.tag == "p" and block.get("class") != "real-name"]
    sentences = sum(len(_sentences(block)) for block in explanation)
    if step_kind == "why" and sentences != WHY_SENTENCES:
        yield f"the explanation should have {WHY_SENTENCES} sentences, not {sentences}"


def _word_count(text: str) -> int:
    """Count the words, but not signs such as = and +."""
    return sum(any(map(str.isalnum, word)) for word in text.split())


def _sentences(block: Element) -> list[str]:
    """Return a block's sentences, without its citations."""
    uncited = "".join(block.xpath(".//text()[not(ancestor::cite)]"))
    return [text for text in _SENTENCE_END.split(uncited.strip()) if text]


def reference_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    """Check that everything that the text refers to exists, and that each choice has feedback."""
    yield from _unknown_marks(lesson)
    yield from _figure_problems(lesson)
    yield from _side_problems(lesson)
    yield from _feedback_problems(lesson)
    yield from _early_numbers_in_notes(lesson)


def _unknown_marks(lesson: Lesson) -> Iterator[LessonProblem]:
    """Check that the goals, glossary terms, and numbers that the text names with ``of`` exist."""
    prose = lesson.prose
    measures = {measure.id for measure in lesson.experiment.measures}
    goals = {
        step.id: [goal.id for goal in step.impossible or step.tasks] for step in lesson.experiment.steps if step.is_goal
    }
    for element in prose.elements(*_REFERRING_TAGS):
        name = element.get("of")
        if element.tag == "q-goal" and name not in goals.get(element.xpath("string(ancestor::section/@id)"), ()):
            yield prose.problem(element, f"this step has no goal {name}")
        if element.tag == "q-term" and name not in TERMS:
            yield prose.problem(element, f"the glossary has no term {name}. Choose from {', '.join(TERMS)}")
        numbers = [element.get("data-if"), element.get("data-unless")]
        if element.tag in ("q-number", "q-run", "q-node"):
            numbers.append(name)
        for number in numbers:
            if number is not None and number not in measures:
                yield prose.problem(element, f"unknown number {number}")


def _figure_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    goals = lesson.experiment.goals
    read_goals = {goal.id for goal in goals if goal.kind == "operation" and goal.where.get("type") == "read"}
    for figure in lesson.prose.root.iter("figure"):
        allowed_goals = read_goals if figure.get("data-figure") == "reads" else {None}
        if figure.get("of") not in allowed_goals:
            yield lesson.prose.problem(figure, "only the figure reads has `of`, and it needs a goal that counts reads")


def _side_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    has_comparison = lesson.experiment.scenario.comparison is not None
    allowed_sides = (None, "comparison") if has_comparison else (None,)
    for element in lesson.prose.elements(*_REFERRING_TAGS):
        if element.get("side") not in allowed_sides:
            reason = "side can only be `comparison`, and this needs a comparison cluster: `scenario.comparison`"
            yield lesson.prose.problem(element, reason)


def _early_numbers_in_notes(lesson: Lesson) -> Iterator[LessonProblem]:
    """Check that notes show only what's measured by their step. A later step's measure still has another value."""
    measured: set[str] = set()
    for step in lesson.experiment.steps:
        # A puzzle has its own cluster, and nothing checks its endings.
        measured = set() if step.kind == "puzzle" else measured | {number.id for number in step.numbers}
        if step.id not in lesson.prose.notes:
            continue
        for mark in _SHOWN_MEASURES(lesson.prose.notes[step.id]):
            if (name := mark.get("of")) not in measured:
                yield lesson.prose.problem(mark, f"{name} isn't measured in this step, so a note can't show it")


def _feedback_problems(lesson: Lesson) -> Iterator[LessonProblem]:
    """Check that each feedback names a choice, as ``step:choice``, and that each choice has feedback."""
    steps = lesson.experiment.steps
    place_by_choice = {f"{step.id}:{choice}": place for place, step in enumerate(steps) for choice in step.choices}
    unsure_choices = {f"{step.id}:{UNSURE}" for step in steps if step.kind == "predict"}

    with_feedback = set()
    for element in lesson.prose.root.iter(*_REFERRING_TAGS):
        for choice in element.get("data-feedback", "").split():
            with_feedback.add(choice)
            if choice not in place_by_choice and choice not in unsure_choices:
                yield lesson.prose.problem(element, f"unknown choice {choice}")

    for choice, place in place_by_choice.items():
        if choice not in with_feedback:
            reason = f"the choice {choice.partition(':')[2]} has no feedback. Add a <p data-feedback>"
            yield lesson.yaml.problem(f"$.steps[{place}].choices", reason)


def _unexplained_numbers(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield warnings unless ``stated`` has exactly the numbers in the text."""
    stated = lesson.experiment.stated
    numbers_in_text = set()
    for block in lesson.prose.elements(*BLOCKS):
        for number in _NUMBER.findall("".join(_WRITTEN(block))):
            numbers_in_text.add(number.lower())
            if number.lower() not in stated:
                reason = f"the number {number} has no source. Add it to stated, or put it in <cite>"
                yield lesson.prose.warning(block, reason)
    for number in stated.keys() - numbers_in_text:
        yield structs.replace(lesson.yaml.problem(f"$.stated.{number}", f"{number} isn't in the text"), is_warning=True)


def _wrong_numbers(lesson: Lesson) -> YamlProblems:
    """Check that the run has the values that ``stated`` claims."""
    for number, sources in lesson.experiment.stated.items():
        digits = str(WORDS.get(number, number))
        names = (sources,) if isinstance(sources, str) else sources
        for name in names:
            if name == GENERAL:
                continue
            values = _possible_values(lesson, lesson.experiment, lesson.run, name)
            if not values:
                yield f"$.stated.{number}", f"unknown number, goal, or setting {name}"
            elif digits not in values:
                yield f"$.stated.{number}", f"{name} is {', '.join(dict.fromkeys(values))} when the scripts run"


def _possible_values(lesson: Lesson, experiment: Experiment, run: ScriptRun, name: str) -> list[str]:
    """Return the values that a number in the text can have, or an empty list if the name is unknown.

    For a measure or setting, these are its values before and after each step. For a goal, it's the count that the goal
    needs. With the prefix ``comparison.``, they're from the comparison cluster, and with ``puzzle.``, from the puzzle.
    """
    if name.startswith("comparison."):
        if run.comparison is None:
            return []
        return _possible_values(lesson, experiment, run.comparison, name.removeprefix("comparison."))
    if name.startswith("puzzle.") and experiment.has_puzzle:
        puzzle = experiment.puzzle
        return _possible_values(lesson, puzzle, lesson.run_part(puzzle), name.removeprefix("puzzle."))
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
