"""A teacher's own lesson in a chapter: live, in an assignment, and as an attack."""

import json
import re

import pytest
from lxml import html

from tests.support import ROOT
from tests.support.assignments import Assigned, log_proof
from tests.support.classroom import call, chapter_of, new_class
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.server import Server
from webapp.classroom.own_chapters.checking import OWN_LESSONS_MAX
from webapp.classroom.own_chapters.own_lessons import CheckedLesson, CheckLesson, parsed
from webapp.lessons.experiment import YamlFile
from webapp.lessons.lesson import HTML_MAX, SHIPPED, LessonFiles, cue_us
from webapp.lessons.rendering import render

pytestmark = pytest.mark.slow

FILES = {"html": PROSE, "yaml": EXPERIMENT}
ITEM = {"kind": "lesson", "title": "Mine", "files": FILES}
PICTURE = "data:image/png;base64,iVBORw0KGgo="
GUIDE = (ROOT / "docs" / "guides" / "lessons.md").read_text()
# The guide's example has no puzzle.
SHORT = {kind: re.findall(f"(?s)```{kind}\n(.*?)```", GUIDE)[0] for kind in FILES}


def checked(prose: str = PROSE, experiment: str = EXPERIMENT) -> CheckedLesson:
    return CheckLesson(LessonFiles(prose, experiment)).run(lambda _: None)


def with_markup(markup: str) -> str:
    return PROSE.replace("<h2>Try it</h2>", f"<h2>Try it</h2>{markup}")


def test_the_example_in_the_guide_has_no_problems() -> None:
    answer = checked(SHORT["html"], SHORT["yaml"])
    assert (answer.problems, answer.lesson.has_puzzle) == ([], False)


@pytest.mark.parametrize(
    ("markup", "reason"),
    [
        ("<script>alert(1)</script>", "can't contain <script>"),
        ('<svg xmlns="http://www.w3.org/2000/svg"/>', "can't contain"),
        ('<p style="color: red">x</p>', "can't have the attribute style"),
        ('<p onclick="alert(1)">x</p>', "can't have the attribute onclick"),
        ('<p id="boot">x</p>', "can't have the attribute id"),
        ('<iframe src="/"/>', "can't contain <iframe>"),
        ('<p><a href="&#9;javascript:alert(1)">x</a></p>', "a link must start"),
        ('<p class="button">x</p>', "class must be"),
        ('<p><a href="javascript:alert(1)">x</a></p>', "a link must start"),
        ('<img alt="x" src="https://example.org/x.png"/>', "src must be a data: URL"),
        ('<img alt="x" src="data:image/svg+xml;base64,PHN2Zy8+"/>', "src must be a data: URL"),
        (f'<img alt="x" src="{PICTURE}" onload="alert(1)"/>', "can't have the attribute onload"),
        (f'<img src="{PICTURE}"/>', "needs the attribute alt"),
        ('<section id="prose"><h2>x</h2></section>', "directly inside <article>"),
        pytest.param("<p>x</p>" * 2_000, "too many tags", id="many"),
        pytest.param("<ul>" * 5_000, "depth", id="deep"),
    ],
)
def test_hostile_markup_is_refused(markup: str, reason: str) -> None:
    answer = checked(with_markup(markup))
    assert answer.lesson is None
    assert any(reason in problem.reason for problem in answer.problems), answer


def test_text_never_becomes_markup() -> None:
    attack = "&lt;script&gt;alert(1)&lt;/script&gt;"
    prose = with_markup(
        f"<p>{attack} &amp; {{{{ config }}}}</p><p><![CDATA[<script>alert(1)</script>]]></p>"
        "<!--><script>alert(1)</script>--><?x ><script>alert(1)</script>?>"
        f'<p><a href="/&lt;!--&quot;&gt;{attack}--&gt;">x</a></p>'
        f'<figure><img alt="&quot;&gt;{attack}" src="{PICTURE}"/><figcaption>x</figcaption></figure>'
    )
    assert checked(prose).lesson
    page = html.fromstring(render(parsed("mine", LessonFiles(prose, EXPERIMENT))))
    assert page.xpath("//script") == []
    assert page.xpath("//img/@src") == [PICTURE]
    assert "<script>alert(1)</script> & {{ config }}" in page.text_content()


def test_bombs_and_access_to_the_server_are_refused() -> None:
    entities = "".join(f'<!ENTITY e{n + 1} "{f"&e{n};" * 10}">' for n in range(9))
    assert not checked(f'<!DOCTYPE article [<!ENTITY e0 "x">{entities}]>' + with_markup("<p>&e9;</p>")).lesson
    external = '<!DOCTYPE article [<!ENTITY x SYSTEM "file:///etc/hostname">]>'
    assert not checked(external + with_markup("<p>&x;</p>")).lesson
    merges = "".join(f"a{n + 1}: &a{n + 1} {{<<: [{', '.join([f'*a{n}'] * 9)}]}}\n" for n in range(10))
    for hostile in (
        f"a0: &a0 {{x: 1}}\n{merges}{EXPERIMENT}",
        f"{EXPERIMENT}x: !!python/object/apply:os.getpid []\n",
        "scenario: /etc/hostname\nsteps: []",
    ):
        assert not checked(experiment=hostile).lesson
    aliases = f"[&long {'n' * 60}{', *long' * 2_000}]"
    assert "too large" in checked(experiment=EXPERIMENT.replace("[n1, n2, n3]", aliases)).problems[0].reason


@pytest.mark.parametrize("kind", ["claim", "do", "puzzle"])
def test_a_product_of_allowed_commands_is_refused_before_it_is_expanded(kind: str) -> None:
    experiment = YamlFile("mine", EXPERIMENT).load()
    step = next(step for step in experiment["steps"] if step["kind"] == kind)
    many = list(range(1, 300))
    step["allowed"] = [{"type": "configure", "n": many, "w": many, "r": many, "far_us": many}]
    answer = checked(experiment=json.dumps(experiment))
    assert answer.lesson is None
    assert any(re.search("can be a list|can have allowed", problem.reason) for problem in answer.problems), answer


def test_showing_a_lesson_never_needs_its_run() -> None:
    prose = PROSE.replace("q-number of", 'q-run of="acks"/><q-number of')
    assert checked(prose).lesson
    assert "<q-run> needs" in checked(prose, EXPERIMENT.replace(", is: 2", "")).problems[0].reason


@pytest.mark.release("server")
def test_the_server_survives_endless_runs_and_deep_nesting(server: Server) -> None:
    known = new_class(server)
    busy = EXPERIMENT.replace("{type: crash, node: n1}", "{type: workload, rate: 1000}")
    answer = known.ask("POST", "lesson", FILES | {"yaml": busy.replace("lasts_ms: 5", "lasts_ms: 600000")})
    assert "This run is too long" in answer["problems"][0]["reason"]
    assert not known.ask("POST", "lesson", FILES | {"yaml": "[" * 15_000 + "]" * 15_000}).get("lesson")
    assert known.ask("POST", "lesson", FILES)["lesson"]


@pytest.mark.release("server")
def test_a_lesson_with_goals_and_a_workload_is_checked_within_a_jobs_time(server: Server) -> None:
    files = {kind: (SHIPPED / f"22-tune-w-r-n.{kind}").read_text() for kind in FILES}
    assert new_class(server).ask("POST", "lesson", files)["lesson"]


def test_a_chapter_with_a_bad_lesson_is_refused(server: Server) -> None:
    known = new_class(server)
    hostile = FILES | {"html": with_markup("<script/>")}
    (problem,) = known.ask("POST", "lesson", hostile)["problems"]
    assert (problem["file"], problem["line"]) == (".html", 22)
    for items, code in (
        ([ITEM | {"files": hostile}], "broken_lesson"),
        ([ITEM | {"files": FILES | {"html": " " * (HTML_MAX + 1)}}], "invalid"),
        ([ITEM] * (OWN_LESSONS_MAX + 1), "too_many_lessons"),
    ):
        assert known.call("POST", "chapters", chapter_of(*items)).error["code"] == code


def test_it_works_live_and_in_an_assignment_until_the_class_is_deleted(server: Server) -> None:
    work = Assigned(server, [ITEM | {"has_puzzle": False}, ITEM | {"files": SHORT}])
    known, token = work.known, work.known.join("Ada")
    mine, short = known.ask("GET", "assignments", token=token)["assignments"][0]["items"]
    assert (mine["is_graded"], short["is_graded"]) == (True, False)
    slug = mine["path"].removeprefix("lessons/")
    lesson = parsed(slug, LessonFiles(**FILES))
    puzzle, opening = lesson.experiment.puzzle, lesson.opening("puzzle", show=False)
    steps = [(cue_us(puzzle, 0, cue), cue.command) for cue in puzzle.steps[0].script]
    assert work.hand_in(token, mine["key"], log_proof(opening, steps[1:]))["result"] is None
    assert work.hand_in(token, mine["key"], log_proof(opening, steps))["result"]["points"] == 1
    assert work.hand_in(token, short["key"], log_proof(opening, steps))["error"]["code"] == "wrong_proof"

    known.do("go_to_item", chapter="c1", place=0, step="puzzle")
    assert known.ask("POST", f"solutions/{mine['key']}", {"proof": log_proof(opening, steps)}, token)["won"]
    assert "A majority is enough" in call(server, "GET", f"class/{known.id}/live/{slug}").text
    assert all(slug not in call(server, "GET", path).text for path in ("course", f"teach/{known.id}/chapter"))
    assert call(server, "GET", f"lessons/{slug}").status == 200
    assert call(server, "GET", f"lessons/{slug[:-16]}{'0' * 16}").status == 404
    known.call("DELETE")
    assert call(server, "GET", f"lessons/{slug}").status == 404
