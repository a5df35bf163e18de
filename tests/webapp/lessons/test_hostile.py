"""Attacks on lessons: invalid addresses and events, hostile goals, translations with HTML, and broken folders."""

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from engine import Scenario
from engine.model.commands import Configure, Workload
from engine.model.goals import Goal
from engine.model.scenario import Scripted
from tests.support.catalog import write
from tests.support.clients import Client, Raw
from tests.support.custom_scenario import row_of
from tests.support.http_client import fetch
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.links import HEADER, packed
from tests.support.server import CONSOLE, Server
from webapp.i18n.translations import read_all
from webapp.lessons.checking import blocking_problems
from webapp.lessons.experiment import BrokenLesson
from webapp.lessons.lesson import SHIPPED, SLUG_MAX, Lesson, Library
from webapp.lessons.prose import source
from webapp.lessons.rendering import render
from webapp.runs.replay import replay

MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>"

# Addresses and events


@pytest.mark.parametrize("path", ["lessons/", "embed/lessons/"])
def test_an_invalid_slug_is_not_found(server: Server, path: str) -> None:
    slugs = ["nosuch", "__proto__", "FIVE-MASTERS", "..%2f..%2fetc%2fpasswd", "%00", "five-masters%0a", "%ff"]
    for slug in [*slugs, "a" * 3_000, "%3Cscript%3Ealert(1)%3C%2Fscript%3E"]:
        answer = fetch(server, path + slug)
        assert answer.status == 404, slug
        assert "<script>alert" not in answer.text


@pytest.mark.parametrize("seed", ["-1", "9" * 30, "abc", "", "1.5", "%00", "NaN", "1_000", "1&more=1"])
def test_an_invalid_seed_is_refused(server: Server, seed: str) -> None:
    assert fetch(server, f"question?seed={seed}&kind=copies").status == 400
    assert fetch(server, f"question/answer?seed={seed}&kind=copies").status == 400


NO_LESSONS: list[tuple[Any, str]] = [
    (None, "invalid"),
    ([], "invalid"),
    ({}, "invalid"),
    ({"slug": "five-masters"}, "invalid"),
    ({"slug": None, "step": "claim"}, "invalid"),
    ({"slug": ["five-masters"], "step": "claim"}, "invalid"),
    ({"slug": "../../etc/passwd", "step": "claim"}, "invalid"),
    ({"slug": "five-masters\n", "step": "claim"}, "invalid"),
    ({"slug": "__proto__", "step": "claim"}, "invalid"),
    ({"slug": "x" * 1_000_000, "step": "claim"}, "invalid"),
    ({"slug": "constructor", "step": "claim"}, "unknown_lesson"),
    ({"slug": "five-masters", "step": "\u0000"}, "hidden_text"),
    ({"slug": "five-masters", "step": MARKUP[:40]}, "unknown_step"),
    ({"slug": "five-masters", "step": "claim", "show": "true"}, "invalid"),
    ({"slug": "five-masters", "step": "claim", "room": "x"}, "invalid"),
]


def test_invalid_lesson_requests_are_refused_and_change_nothing(server: Server) -> None:
    with Raw(server) as socket:
        room = socket.ask("lesson", {"slug": "five-masters", "step": "claim"})["room"]
        for arguments, code in NO_LESSONS:
            answer = socket.ask("lesson", arguments)
            assert (answer["accepted"], answer["error"]["code"]) == (False, code), str(arguments)[:100]
            assert len(answer["error"]["sentence"]) < 400
        assert socket.ask("resync", {})["room"] == room


# Scenarios


def test_markup_in_a_custom_scenario_is_plain_text(server: Server) -> None:
    command = {"type": "write", "client": "A", "key": "x", "value": MARKUP[:24]}
    scenario = {"name": MARKUP[:64], "title": MARKUP, "claim": MARKUP, "text": MARKUP}
    scenario["script"] = [{"at_us": 0, "command": command}]
    header = HEADER | {"scenario": json.dumps(scenario), "clock_us": 5_000}
    with Client(server) as guest:
        joined = guest.ask("unpack", {"packed": packed(json.dumps(header).encode() + b"\n")})
        assert joined["title"] == MARKUP
    for path in ("r/", "embed/"):
        assert "alert(" not in fetch(server, path + joined["room"]).text
    for name in ("log", "operations"):
        answer = fetch(server, f"r/{joined['room']}/{name}.jsonl")
        assert answer.headers["content-type"].startswith("application/x-ndjson")
        assert "alert" not in answer.headers["content-disposition"]


@pytest.mark.slow
def test_evaluating_many_goals_yields_to_other_tasks() -> None:
    patterns = tuple(Goal(id=f"g{n}", kind="message", where={"fate": "lost", "key": "y"}) for n in range(100))
    script = (Scripted(0, Workload(20_000)),)
    settings = Configure(latency="EVEN")
    breaths = []
    for goals in ((), patterns):
        scenario = Scenario(name="a", title="", claim="", settings=settings, script=script, goals=goals)
        turns: list[None] = []
        replay(row_of(scenario, 20_000), [], yield_control=lambda turns=turns: turns.append(None))
        breaths.append(len(turns))
    assert breaths[1] >= 8 * breaths[0]


# Translations


def test_a_translation_cannot_add_markup(tmp_path: Path) -> None:
    lesson = Lesson(SHIPPED / "12-five-masters.html")
    texts = [source(block) for block in lesson.prose.blocks()]
    plain = [text for text in texts if "<" not in text]
    bad = ["<script>alert(1)</script>", "<img src='x' onerror='alert(1)'/>", "<em>", "a & b", "&x;", "<q-node/>"]
    bad += ["<a href='javascript:alert(1)'>x</a>", "<x:script xmlns:x='http://www.w3.org/1999/xhtml'/>"]
    bad += ["<!-- <script>alert(3) -->", "<![CDATA[<script>alert(3)]]>"]
    harmless = ["&lt;script&gt;alert(3)"]
    replacements = dict(zip(plain, [*bad, *harmless], strict=False))
    assert len(replacements) == len(bad) + len(harmless)
    entries = [
        f"msgctxt {json.dumps(lesson.context)}\nmsgid {json.dumps(text)}\nmsgstr {json.dumps(replacements[text])}\n"
        for text in replacements
    ]
    write(tmp_path, "de", 'msgid ""\nmsgstr "Content-Type: text/plain; charset=UTF-8\\n"\n\n' + "\n".join(entries))
    (german,) = read_all(tmp_path)
    assert len(german.faults) == len(bad)
    page = render(lesson, german.language)
    assert "<script" not in page
    assert "<img" not in page
    assert "javascript:" not in page


# Folders


def replaced(before: str, after: str) -> Callable[[str], str]:
    return lambda text: text.replace(before, after, 1)


@pytest.mark.parametrize(
    ("prose", "experiment", "reason"),
    [
        (replaced('id="write"', 'id="wrote"'), str, "but the HTML file has"),
        (str, replaced("id: acks", "id: many"), "unknown number acks"),
        (str, replaced("status: down", "state: down"), "node has no field state"),
        (str, replaced("kind: why", "kind: puzzle"), "only the last step can be of the kind puzzle"),
        (replaced("data-task", "data-choice"), str, "the tasks are"),
    ],
)
def test_a_text_and_an_experiment_that_do_not_match_are_refused(
    tmp_path: Path, prose: Callable[[str], str], experiment: Callable[[str], str], reason: str
) -> None:
    (tmp_path / "22-mine.html").write_text(prose(PROSE))
    (tmp_path / "22-mine.yaml").write_text(experiment(EXPERIMENT))
    found = [str(problem) for problem in blocking_problems(Lesson(tmp_path / "22-mine.html"))]
    assert any(reason in problem for problem in found), found


def test_custom_entities_are_refused(tmp_path: Path) -> None:
    declared = '<!DOCTYPE article [<!ENTITY x SYSTEM "file:///etc/passwd">]>'
    (tmp_path / "22-mine.html").write_text(declared + PROSE.replace("<h1>", "<h1>&x;"))
    (tmp_path / "22-mine.yaml").write_text(EXPERIMENT)
    with pytest.raises(BrokenLesson, match=r"22-mine\.html:\d+: a lesson can't have a <!DOCTYPE>"):
        Library(tmp_path)


def test_a_text_without_its_experiment_is_refused(tmp_path: Path) -> None:
    (tmp_path / "22-half.html").write_text(PROSE)
    with pytest.raises(BrokenLesson, match=r"22-half\.yaml:1: cannot be read: No such file or directory"):
        Library(tmp_path)


def test_a_long_slug_is_refused(tmp_path: Path) -> None:
    slug = "a" * (SLUG_MAX + 1)
    (tmp_path / f"17-{slug}.html").write_text(PROSE)
    (tmp_path / f"17-{slug}.yaml").write_text(EXPERIMENT)
    with pytest.raises(BrokenLesson, match="a slug can have"):
        Library(tmp_path)


@pytest.mark.slow
def test_the_server_does_not_start_with_a_broken_lesson(tmp_path: Path) -> None:
    folder = tmp_path / "lessons"
    folder.mkdir()
    (folder / "17-odd.html").write_text(PROSE)
    (folder / "17-odd.yaml").write_text(EXPERIMENT.replace("crash, node: n1", "crash, node: n9"))
    settings = {"PORT": "0", "QUORUMSCOPE_DATA": str(tmp_path / "data"), "QUORUMSCOPE_LESSONS": str(folder)}
    done = subprocess.run(
        [str(CONSOLE), "serve"], env=os.environ | settings, capture_output=True, text=True, timeout=60, check=False
    )
    assert done.returncode == 2
    assert "Traceback" not in done.stderr
    (line,) = [line for line in done.stderr.splitlines() if line.startswith("quorumscope:")]
    assert line.startswith("quorumscope: cannot use the lesson 17-odd.yaml:")
