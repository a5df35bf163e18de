"""A broken lesson is rejected with the file, the line, and the reason."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import CliRunner

from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from webapp.cli import main
from webapp.lessons.checking import check
from webapp.lessons.experiment import BrokenLesson
from webapp.lessons.lesson import Lesson, Library

pytestmark = pytest.mark.slow

Change = Callable[[str], str]
WRITTEN = "{id: written, kind: operation, where: {type: write, outcome: ok}, after: down}"


def replaced(before: str, after: str) -> Change:
    def change(text: str) -> str:
        assert before in text
        return text.replace(before, after, 1)

    return change


def problems(folder: Path, prose: Change = str, experiment: Change = str) -> list[str]:
    """Change the lesson that ``lessons new`` creates, and return its problems."""
    (folder / "22-mine.html").write_text(prose(PROSE))
    (folder / "22-mine.yaml").write_text(experiment(EXPERIMENT))
    try:
        return [str(problem) for problem in check(Lesson(folder / "22-mine.html"), is_quick=True).problems]
    except BrokenLesson as broken:
        return [str(problem) for problem in broken.problems]


def lines_of(found: list[str], reason: str) -> set[int]:
    """Return the lines with this reason. There must be one, and every problem needs a file and a line."""
    assert all(re.match(r"22-mine\.(yaml|html):\d+: .", problem) for problem in found), found
    giving = [problem for problem in found if reason in problem]
    assert giving, found
    return {int(problem.split(":")[1]) for problem in giving}


def line_of(text: str, part: str) -> int:
    return text[: text.index(part)].count("\n") + 1


def test_a_prediction_that_a_race_decides_gets_a_warning(tmp_path: Path) -> None:
    # Messages that take equally long arrive in the order of sending, so n3 is the last to store the value.
    goal = "{id: written, kind: record, where: {node: n3, value: apple}, after: on-n2}"
    second = "    proofs:\n      - {id: on-n2, kind: record, where: {node: n2}}\n    script:  "
    race = EXPERIMENT.replace("    script:  ", second, 1).replace(WRITTEN, goal)
    found = problems(tmp_path, experiment=lambda _: race)
    assert lines_of(found, "with other luck, written isn't met") == {line_of(race, "proof: written")}

    admitted = race.replace("proof: written", "lucky_proof: true\n    proof: written")
    assert "luck" not in str(problems(tmp_path, experiment=lambda _: admitted))


def test_a_new_lesson_has_no_problems(tmp_path: Path) -> None:
    assert problems(tmp_path) == []


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ("scenario:\n", "scenario: [\n", "expected"),
        ("nodes: 3", "nodes: many", "Expected `int`, got `str`"),
        ("nodes: 3", "nodes: 99", "Expected `int` <= 50"),
        ("kind: why", "kind: what", "Invalid enum value 'what'"),
        ("kind: why", "kind: why\n    viewed: stage", "Object contains unknown field `viewed`"),
        ("latency: EVEN", "latency: ODD", "the scenario is invalid"),
        ('right: "yes"', "right: perhaps", "right must be one of no, yes"),
        ("proof: written", "proof: nothing-such", "unknown goal nothing-such"),
        ("proof: written", "# no proof", "a prediction needs a proof"),
        ("after: down}", "after: up}", "unknown goal up"),
        ("where: {status: down}}", "where: {state: down}}", "node has no field state"),
        ("where: {status: down}}", "where: {status: asleep}}", "not asleep"),
        ("command: {type: crash, node: n1}", "command: {type: crash, node: n9}", "the simulation refuses this"),
        ("command: {type: crash, node: n1}", "command: {type: restart, node: n1}", "the simulation refuses this"),
        ("at_least: 2", "at_least: 3", "the scripts don't meet two-down: 2 of 3"),
        ("of: acks, is: 2", "of: acks, is: 3", "acks is 2 when the scripts run"),
        ("of: acks, is: 2", "of: acts, is: 2", "operation has no field acts"),
        ("stated: {three: nodes}", "stated: {3: nodes}", "as a key. Put it in quotes"),
        ("stated: {three: nodes}", "stated: {three: w}", "w is 2 when the scripts run"),
        ("stated: {three: nodes}", "stated: {three: nodes, four: nodes}", "four"),
        ("controls: [clients, nodes]", "controls: [clients, knobs]", "unknown control knobs"),
        ("select: failed", "select: passed", "unknown goal passed"),
        ("select: failed", "excerpt: [[failed, passed]]", "unknown goal passed"),
        ("task: written", "task: wrote", "task must be one of down, written"),
        ("[{command: {type: write, client: A, key: x, value: apple}}]", "[{command: {type: gossip}}]", "with nothing"),
        ("until: down,", "until: written,", "the script looks like the mistake early"),
        ("node: [n1, n2, n3]", "node: [n1, n2]", "this command isn't allowed in the puzzle"),
        ("- {type: read, client: A, key: x}", "- {type: read, client: A}", "missing required field `key`"),
        ("where: {type: read, outcome: fail}", "where: {type: read, outcome: ok}", "the script doesn't meet no-read"),
        ("lasts_ms: 5", "lasts_ms: 0", "the simulation refuses this"),
    ],
)
def test_problems_in_the_experiment(tmp_path: Path, before: str, after: str, reason: str) -> None:
    (line,) = lines_of(problems(tmp_path, experiment=replaced(before, after)), reason)
    # The line is where the change was, or close to it if the problem involves several lines.
    assert abs(line - line_of(EXPERIMENT, before)) <= 8


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ("</section>", "</sections>", "mismatch"),
        ("<h2>Why</h2>", '<h2>Why</h2><figure data-figure="pie"/>', "data-figure must be one of"),
        ("<h2>Why</h2>", '<h2>Why</h2><figure data-figure="reads" of="down"/>', "a goal that counts reads"),
        ('<q-goal of="no-read">', '<q-goal of="down">', "this step has no goal down"),
        ('<p class="topics">Write quorums, majorities</p>', "", '<p class="topics">, and then'),
        ("Write quorums, majorities", " ", "name the lesson's topics"),
        ("<h2>Why</h2>", "<h2>Why</h2> and more", "text in <section> must be"),
        ("<h2>Try it</h2>", "<h4>Try it</h4>", "lessons can't contain <h4>"),
        ("<h2>Try it</h2>", '<h2 onclick="alert(1)">Try it</h2>', "<h2> can't have the attribute onclick"),
        *(
            ("<h2>Try it</h2>", f'<h2><a href="{address}">Try it</a></h2>', "a link must start with https://")
            for address in ("javascript:alert(1)", " JaVa&#9;script:alert(1)//https://", "data:text/html,x")
        ),
        ("<h2>Try it</h2>", "<script>alert(1)</script>", "lessons can't contain <script>"),
        ('<section id="why">', '<section id="wherefore">', "but the HTML file has"),
        ('data-choice="no"', 'data-choice="nay"', "the choices are no, yes, but the HTML file has nay, yes"),
        ('data-task="down"', 'data-task="up"', "the tasks are down, written, but the HTML file has up, written"),
        ('<p data-feedback="guess:no">You said no.</p>', "", "the choice no has no feedback"),
        ('data-feedback="guess:no"', 'data-feedback="guess:maybe"', "unknown choice guess:maybe"),
        ('<q-number of="acks"/>', '<q-number of="axe"/>', "unknown number axe"),
        (
            "You said no.",
            "You said no, all of which is a thing that goes on and on and on until no listener can"
            " remember where it began.",
            "this sentence has",
        ),
        ("A second one does not.", "", "the explanation should have 3 sentences, not 2"),
        ("Three copies", "Seven copies", "the number Seven has no source"),
        ("Three copies", "3 copies", "the number 3 has no source"),
        ("Three copies", '<q-term of="three">Three</q-term> copies', "the glossary has no term three"),
        ("The write was OK with", "The write was &nbsp; OK with", "nbsp"),
    ],
)
def test_problems_in_the_text(tmp_path: Path, before: str, after: str, reason: str) -> None:
    assert lines_of(problems(tmp_path, prose=replaced(before, after)), reason)


def test_all_problems_are_reported_in_one_run(tmp_path: Path) -> None:
    found = problems(
        tmp_path,
        prose=lambda text: text.replace("You said no.", "<b>No</b>" + " no" * 22).replace('task="down"', 'task="up"'),
        experiment=lambda text: text.replace("outcome: fail}}", "outcome: unknown}}").replace("is: 2", "is: 3"),
    )
    for reason in ("can't contain <b>", "warning: this sentence has 23", "the tasks are", "acks is 2", "meet no-read"):
        assert lines_of(found, reason)
    assert lines_of(found, "latest first: {type: write, outcome: fail}")
    assert not any("pace" in problem for problem in found)


def test_both_files_and_all_steps_are_read_despite_errors(tmp_path: Path) -> None:
    found = problems(tmp_path, replaced("</h1>", ""), lambda text: text.replace("lasts_ms: 5", "lasts: 5"))
    assert lines_of(found, "mismatch")
    assert len(lines_of(found, "unknown field `lasts`")) == 2


def test_citations_and_signs_are_not_counted(tmp_path: Path) -> None:
    text = "See <cite>DeCandia et al. 2007, Section 4.5</cite>:" + " w + r =" * 10 + " n."
    assert problems(tmp_path, replaced("You said no.", text)) == []


def test_a_prepared_write_that_fails_gets_a_warning(tmp_path: Path) -> None:
    write = "{type: write, client: A, key: y, value: fig}"
    outage = f"{{type: crash, node: n1}}, {{type: crash, node: n2}}, {write}, {{type: restart_all}}"
    for commands, warnings in ((write, 0), (outage, 1)):
        found = problems(tmp_path, experiment=replaced("scenario:\n", f"scenario:\n  prepared: [{commands}]\n"))
        assert sum("warning: the prepared write of y isn't OK" in problem for problem in found) == warnings


def test_a_warning_does_not_fail_the_command(tmp_path: Path) -> None:
    assert len(problems(tmp_path, replaced("You said no.", "You said 7."))) == 1
    checked = CliRunner().invoke(main, ["lessons", "check", str(tmp_path)])
    assert (checked.exit_code, "warning: the number 7" in checked.stderr) == (0, True)


def test_a_goal_with_an_unknown_field_lists_the_fields(tmp_path: Path) -> None:
    found = problems(tmp_path, experiment=replaced("{status: down}", "{wiped: true}"))
    assert lines_of(found, "node has no field wiped. Choose from id, place, status")


def test_a_claim_must_hold_at_any_pace(tmp_path: Path) -> None:
    found = problems(tmp_path, experiment=replaced("outcome: ok}", "outcome: ok, invoked_us: {max: 5000}}"))
    assert lines_of(found, "at a slow learner's pace, the scripts don't meet written")
    assert not any("hasty" in problem for problem in found)


def test_two_lessons_cannot_have_the_same_slug(tmp_path: Path) -> None:
    for number in (17, 18):
        (tmp_path / f"{number}-mine.html").write_text(PROSE)
        (tmp_path / f"{number}-mine.yaml").write_text(EXPERIMENT)
    with pytest.raises(BrokenLesson, match=r"18-mine\.\w+:1: another lesson has the slug mine"):
        Library(tmp_path)


def test_the_command_creates_and_checks_a_lesson(tmp_path: Path) -> None:
    run = CliRunner().invoke
    made = run(main, ["lessons", "new", "22-mine", "--folder", str(tmp_path)])
    assert made.exit_code == 0, made.output
    checked = run(main, ["lessons", "check", str(tmp_path)])
    assert checked.exit_code == 0
    assert checked.output.startswith("22-mine: OK. Goals: 5, numbers: 2, digest: ")
    path = tmp_path / "22-mine.yaml"
    path.write_text(path.read_text().replace("is: 2", "is: 3"))
    refused = run(main, ["lessons", "check", str(tmp_path / "22-mine.html")])
    assert refused.exit_code == 1
    assert refused.stderr == (f"22-mine.yaml:{line_of(EXPERIMENT, 'is: 2')}: acks is 2 when the scripts run\n")


@pytest.mark.parametrize("name", ["mine", "1-mine", "22-Mine", "22-mine/other"])
def test_an_invalid_name_is_refused_and_creates_nothing(tmp_path: Path, name: str) -> None:
    refused = CliRunner().invoke(main, ["lessons", "new", name, "--folder", str(tmp_path)])
    assert refused.exit_code == 2
    assert list(tmp_path.iterdir()) == []


def test_an_existing_lesson_is_not_overwritten(tmp_path: Path) -> None:
    (tmp_path / "22-mine.html").write_text("mine")
    refused = CliRunner().invoke(main, ["lessons", "new", "22-mine", "--folder", str(tmp_path)])
    assert refused.exit_code == 2
    assert (tmp_path / "22-mine.html").read_text() == "mine"


def test_a_lesson_can_ask_for_a_delete(tmp_path: Path) -> None:
    script = replaced("{type: write, client: A, key: x, value: pear}", "{type: delete, client: A, key: x}")
    task = replaced("{type: write, outcome: fail}", "{type: delete, outcome: fail}")
    assert problems(tmp_path, experiment=lambda text: task(script(text))) == []
    assert problems(tmp_path, experiment=script), "a delete isn't the write that the task asks for"
