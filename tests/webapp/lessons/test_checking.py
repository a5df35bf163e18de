"""Each check of a lesson on its own: exactly what it reports, and where."""

from collections.abc import Callable

import pytest

from tests.support.lesson_skeleton import skeleton_with
from webapp.lessons import checking

SAID = "You said no."
COMPARED = {"  nodes: 3": "  nodes: 3\n  comparison: {w: 1}", "of: acks": "of: needed"}
NO_FIGURE = "only the figure reads has `of`, and it needs a goal that counts reads"
NO_SIDE = "side can only be `comparison`, and this needs a comparison cluster: `scenario.comparison`"
NO_COMPARISON = "there is no comparison cluster. Describe it in `scenario.comparison`"
BY_THE_END = "by the end of the step (lasts_ms). Of the kind"
SOLUTION = "{at_ms: 1, command: {type: crash, node: n3}}"
NO_READ = "kind: operation, where: {type: read, outcome: fail}"


def sentences(*lengths: int) -> str:
    return " ".join("go " * (words - 1) + "on." for words in lengths)


@pytest.mark.parametrize(
    ("edits", "reasons"),
    [
        ({SAID: sentences(22, 22, 22, 22)}, []),
        ({SAID: '<q-number of="acks"/>'}, []),
        ({SAID: ""}, ["<p> is empty"]),
        ({SAID: sentences(23)}, ["this sentence has 23 words. Aim for 22 at most"]),
        ({SAID: sentences(1, 1, 1, 1, 1)}, ["this paragraph has 5 sentences. Aim for 4 at most"]),
        ({"Write again.": sentences(20, 20, 16)}, []),
        ({"Write again.": sentences(20, 20, 17)}, ["this step has 61 words. Aim for 60 at most"]),
        ({" A second one does not.": ""}, ["the explanation should have 3 sentences, not 2"]),
        ({"Why</h2>": 'Why</h2><p data-if="acks">A.</p><p data-unless="acks">B.</p><ul><li>C.</li></ul>'}, []),
    ],
)
def test_the_limits_of_a_text(edits: dict[str, str], reasons: list[str]) -> None:
    assert [problem.reason for problem in checking.wording_problems(skeleton_with(edits))] == reasons


@pytest.mark.parametrize(
    ("markup", "reasons"),
    [
        ('<p><q-goal of="no-read">A</q-goal></p>', ["this step has no goal no-read"]),
        ('<p><q-number of="a"/><q-run of="b"/><q-node of="c"/></p>', [f"unknown number {name}" for name in "abc"]),
        ('<p data-if="a" data-unless="b">A</p>', ["unknown number a", "unknown number b"]),
        ('<p><q-number of="acks" side="comparison"/></p>', [NO_SIDE]),
        ('<figure data-figure="reads" of="no-read"/><figure/>', []),
        (
            '<figure data-figure="reads" of="written"/><figure data-figure="reads"/><figure of="no-read"/>',
            [NO_FIGURE] * 3,
        ),
        ('<p data-feedback="guess:unsure guess:no why:unsure">A</p>', ["unknown choice why:unsure"]),
    ],
)
def test_a_text_only_refers_to_what_exists(markup: str, reasons: list[str]) -> None:
    lesson = skeleton_with({"Why</h2>": f"Why</h2>{markup}"})
    assert [problem.reason for problem in checking.reference_problems(lesson)] == reasons


def test_missing_feedback_is_reported_at_the_choices() -> None:
    (problem,) = checking.reference_problems(skeleton_with({"guess:no": "guess:yes"}))
    assert str(problem) == "22-mine.yaml:12: the choice no has no feedback. Add a <p data-feedback>"


def test_stated_must_have_exactly_the_numbers_of_the_text() -> None:
    lesson = skeleton_with({"Three copies": "Four <code>5</code>", "{three: nodes}": "\n  three: nodes"})
    assert list(map(str, checking._unexplained_numbers(lesson))) == [
        "22-mine.html:6: warning: the number Four has no source. Add it to stated, or put it in <cite>",
        f"22-mine.yaml:{len(lesson.yaml.text.splitlines())}: warning: three isn't in the text",
    ]


def test_each_source_of_a_stated_number_has_its_values() -> None:
    values = {"clients": 1, "actions": 3, "two-down": 2, "w": 2, "comparison.w": 1, "puzzle.no-read": 1}
    lesson = skeleton_with(COMPARED | {"three: nodes": f"two: acks, nine: [general, {', '.join(values)}, luck]"})
    reasons = [f"{name} is {value} when the scripts run" for name, value in values.items()]
    reasons.append("unknown number, goal, or setting luck")
    assert list(checking._wrong_numbers(lesson)) == [("$.stated.nine", reason) for reason in reasons]


@pytest.mark.parametrize(
    ("edits", "path", "reason"),
    [
        ({"proof: written": "proof: luck"}, "[1].proof", "unknown goal luck"),
        ({"proof: written": "proof: written\n    lasts_ms: 1"}, "[1].lasts_ms", "written isn't met in this time"),
        (
            {"kind: why": "kind: predict\n    proof: down"},
            "[5].proof",
            "down is already met before the question, which gives away the answer",
        ),
        (
            {"kind: why": "kind: why\n    proof: hint\n    impossible: [{id: hint, kind: hint}]"},
            "[5].proof",
            "the scripts don't meet hint",
        ),
        ({"kind: why": "kind: why\n    impossible: [{id: any, kind: node}]"}, "[5].impossible", "the script does this"),
        ({"at_least: 2": "at_least: 1"}, "[4].tasks[0]", "two-down is already met before its step starts"),
        ({"until: down,": "until: written,"}, "[2].near", "the script looks like the mistake early"),
        ({"is: 2": "is: [1, 3]"}, "[3].numbers[0].is", "acks is 2 when the scripts run"),
        ({"is: 2": "comparison: 2"}, "[3].numbers[0].comparison", NO_COMPARISON),
        (
            COMPARED | {"is: 2": "is: [1, 2], comparison: 2"},
            "[3].numbers[0].comparison",
            "acks is 1 when the scripts run",
        ),
        (
            {"kind: number": "kind: number\n    proofs: [{id: late, kind: operation, where: {key: y, outcome: ok}}]"},
            "[3].proofs[0]",
            f"the scripts don't meet late: 0 of 1 {BY_THE_END} operation, the run had, latest first:"
            " {key: x, outcome: ok}, {key: x, outcome: pending}",
        ),
        (
            {"kind: number": "kind: number\n    proofs: [{id: late, kind: client, after: failed}]"},
            "[3].proofs[0]",
            f"the scripts don't meet late: 0 of 1 after failed {BY_THE_END} client, the run had, latest first:"
            " {id: A}",
        ),
    ],
)
def test_a_false_claim_is_reported_at_its_field(edits: dict[str, str], path: str, reason: str) -> None:
    lesson = skeleton_with(edits)
    assert list(checking._false_claims(lesson, lesson.run)) == [(f"$.steps{path}", reason)]


@pytest.mark.parametrize(
    ("problems_of", "edits", "path", "beginning"),
    [
        (checking._refusals, {"node: n2}": "node: n1}"}, "steps[4].script[0]", "the simulation refuses this"),
        (checking._refusals, {"EVEN": "ODD"}, "scenario", "the scenario is invalid: "),
        (checking._invalid_patterns, {"after: down": "after: up"}, "steps[2].tasks[1].after", "unknown goal up"),
        (checking._invalid_patterns, {"of: acks": "of: acts"}, "steps[3].numbers[0].of", "operation has no field"),
        (checking._story_problems, {"is: 2": "is: 3"}, "steps[3].numbers[0].is", "acks is 2"),
        (checking._puzzle_problems, {"node: n3}": "node: n2}"}, "steps[6].script[1]", "the simulation refuses this"),
        (
            checking._puzzle_problems,
            {NO_READ: "kind: hint"},
            "steps[6].tasks[0]",
            "the script doesn't meet no-read: 0 of 1",
        ),
        (checking._puzzle_problems, {NO_READ: "kind: node"}, "steps[6]", "the puzzle is solved without any action"),
        (
            checking._puzzle_problems,
            {"read, outcome: fail": "read, invoked_us: {max: 9000}"},
            "steps[6].tasks[0]",
            "a slow learner doesn't meet no-read",
        ),
        (
            checking._puzzle_problems,
            {"actions: 3": f"near: [{{id: any, kind: operation, example: [{SOLUTION}]}}]"},
            "steps[6].near",
            "the solution looks like the mistake any",
        ),
        (
            checking._near_miss_problems,
            {"example: [": f"example: [{SOLUTION}, {SOLUTION}]}} #"},
            "steps[2].near[0].example[1]",
            "the simulation refuses this",
        ),
        (
            checking._near_miss_problems,
            {"until: down,": "at_least: 2,"},
            "steps[2].near[0].example",
            "in the end, the page answers this with nothing, not with early",
        ),
    ],
)
def test_a_broken_script_has_one_problem(
    problems_of: Callable, edits: dict[str, str], path: str, beginning: str
) -> None:
    ((found_path, reason),) = problems_of(skeleton_with(edits))
    assert (found_path, reason[: len(beginning)]) == (f"$.{path}", beginning)


@pytest.mark.parametrize(
    ("edits", "step", "steps_played", "problems"),
    [
        ({}, "puzzle", 2, {}),
        ({}, "write", 2, {".tasks[0]": "down isn't met", ".tasks[1]": "written isn't met"}),
        ({}, "why", 3, {".select": "failed isn't met"}),
        ({"select: failed": "excerpt: [down, failed]"}, "why", 3, {".excerpt": "failed isn't met"}),
        ({}, "count", 5, {".numbers[0].is": "acks is 1"}),
        ({"is: 2": "is: [1, 2]", "three: nodes": "two: w, three: acks"}, "count", 5, {}),
        ({"is: 2": "is: [1, 2]", "three: nodes": "two: acks"}, "count", 5, {".numbers[0].is": "acks is 1"}),
        (COMPARED | {"is: 2": "is: 2, comparison: 2"}, "count", 3, {".numbers[0].comparison": "acks is 1"}),
        (COMPARED | {"is: 2": "comparison: 2", "three: nodes": '"1": [comparison.acks]'}, "count", 3, {}),
        ({", is: 2": ""}, "count", 2, {".id": "the text shows acks, which has no value"}),
        ({", is: 2": "", "<p>The write": '<p data-if="acks">The write'}, "count", 2, {}),
        ({"Why<": '<q-number of="acks"/><'}, "why", 5, {".id": "the text shows acks, which is 1 by now"}),
        (
            COMPARED
            | {
                "is: 2": "is: 2, comparison: 1",
                "select: failed": "",
                "Why<": '<q-number of="acks"/><q-number of="acks" side="comparison"/><',
            },
            "why",
            3,
            {},
        ),
    ],
)
def test_claims_are_checked_against_the_learners_run(
    edits: dict[str, str], step: str, steps_played: int, problems: dict[str, str]
) -> None:
    lesson = skeleton_with(edits)
    experiment = lesson.experiment
    player = lesson.player(experiment.story)
    for place in range(steps_played):
        player.run_script(place, experiment.steps[place])
    assert dict(checking.ending_problems(lesson, experiment.steps[experiment.place(step)], player)) == problems


def test_a_lesson_can_still_name_the_control_that_started_a_workload() -> None:
    lesson = skeleton_with({"controls: [clients, nodes]": "controls: [clients, nodes, workload]"})
    assert checking.script_problems(lesson) == []
