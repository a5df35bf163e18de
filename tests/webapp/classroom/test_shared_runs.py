"""The links and files of a class's runs name no student."""

import base64
import json
import re
import zlib

import pytest

from engine import SCENARIOS, Simulation
from tests.support.assignments import OWN_LESSON
from tests.support.classroom import Class, Person, call, new_class
from tests.support.clients import Client
from tests.support.http_client import fetch
from tests.support.server import Server
from tests.support.shown_runs import unpacked

pytestmark = pytest.mark.server

STAND_IN = re.compile(r"\w*anon_\w+")
PRIVATE = ("Zelda", "zelda", "Quux", "S4711", '"actor":"m1"')


def write_as_student(known: Class, teacher: Person, mode: str, value: str) -> None:
    """Let Zelda write, and make the teacher's room the one where she did."""
    with Person(known.server, known.join("Zelda Quux")) as zelda:
        zelda.does("set_student_id", student_id="S4711")
        teacher.mode(mode)
        room = zelda.takes_place()
        zelda.do("write", client=zelda.own["client"] or "A", key="x", value=value)
    if mode == "solo":
        teacher.does("set_stage", room=room)
    teacher.join(room)


def files_of(server: Server, room: str, token: str | None) -> list[str]:
    log, operations, player = (
        call(server, "GET", f"r/{room}/{name}", token=token).text
        for name in ("log.jsonl", "operations.jsonl", "player.html")
    )
    table = player.partition("</table>")[0]
    return [log, operations, table + json.dumps(unpacked(player)["boot"]["part"])]


def check_anonymous(text: str) -> None:
    assert "anon_" in text
    assert [word for word in PRIVATE if word in text] == []


@pytest.mark.parametrize("mode", ["together", "solo"])
def test_a_link_and_the_files_have_no_name(server: Server, mode: str) -> None:
    known = new_class(server)
    known.go_live()
    with Person(server, known.token) as teacher, Client(server) as stranger:
        write_as_student(known, teacher, mode, "hi, zelda (S4711)")
        shared = teacher.ask("share", {})
        for text in files_of(server, teacher.room, known.token):
            check_anonymous(text)
        known.do("end_live")

        check_anonymous(zlib.decompress(base64.urlsafe_b64decode(shared["packed"] + "==")).decode())
        stranger.enter("unpack", packed=shared["packed"])
        assert stranger.ask("digest", {})["digest"] == shared["digest"]


def test_no_name_stays_in_a_key_an_expected_value_or_a_longer_word(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    with Person(server, known.token) as teacher, Person(server, known.join("Zelda Quux")) as zelda:
        teacher.mode("together")
        teacher.join(zelda.takes_place())
        zelda.do("cas", client=zelda.own["client"], key="zelda_k", expected="Zelda1", value="Quux")
        log, *others = files_of(server, teacher.room, known.token)

    assert len(set(STAND_IN.findall(log))) == 3
    assert [word for word in PRIVATE for text in (log, *others) if word in text] == []


@pytest.mark.parametrize("value", ["ZeldaQuux", "quuxzelda", "HiZelda"])
def test_no_name_stays_without_its_spaces(server: Server, value: str) -> None:
    known = new_class(server)
    known.go_live()
    with Person(server, known.token) as teacher:
        write_as_student(known, teacher, "together", value)
        assert value not in call(server, "GET", f"r/{teacher.room}/log.jsonl", token=known.token).text


INSERT = "INSERT INTO shop.orders (name, cake) VALUES ('{}', '{}');"
# What Zelda types, and what a link has instead, with ? for a stand-in. None: the same.
LINES = {
    INSERT.format("zelda", "Zelda Quux''s"): INSERT.format("?", "?"),
    "SELECT * FROM shop.orders WHERE name = 'zelda'; -- Quux": ("SELECT * FROM shop.orders WHERE name = '?'; -- ?"),
    "nodetool getendpoints shop orders zelda": "nodetool getendpoints shop orders ?",
    # The console runs neither of these.
    'Zelda says "Quux': '? says "?',
    INSERT.format("x", "Łucja"): INSERT.format("x", "?…"),
    # Only the first is short enough for a key.
    INSERT.format("Zelda " + "k" * 26, "fig"): INSERT.format("?", "fig"),
    INSERT.format("Zelda " + "k" * 27, "fig"): INSERT.format("?", "fig"),
    # These only look like the names and the ID of her classmates.
    "UPDATE shop.orders USING TIMESTAMP 4711": None,
    "SET cake = 'Select' WHERE name = 'ada';": "SET cake = '?' WHERE name = 'ada';",
    "SELECT * FROM shop.orders WHERE name = 'ada';": None,
}


def outcomes_of(lines: list[str]) -> list[tuple[object, ...]]:
    simulation = Simulation(SCENARIOS["console"], 1)
    simulation.finish_lines()
    return [(line.shape, line.outcome, line.note) for line in map(simulation.enter, lines)]


def test_a_consoles_lines_have_no_name_and_do_the_same(server: Server) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="cassandra", place=2)
    with Person(server, known.token) as teacher, Person(server, known.join("Zelda Quux")) as zelda:
        for name in ("Ada Select Where", "Łucja"):
            known.join(name)
        zelda.does("set_student_id", student_id="S4711")
        teacher.mode("solo")
        room = zelda.takes_place()
        for line in LINES:
            zelda.do("line", text=line)
        teacher.does("set_stage", room=room)
        teacher.join(room)
        shared = teacher.ask("share", {})
        log, *others = files_of(server, room, known.token)

    link = zlib.decompress(base64.urlsafe_b64decode(shared["packed"] + "==")).decode()
    assert [word for word in PRIVATE for text in (link, log, *others) if word in text] == []
    commands = [json.loads(entry).get("command", {}) for entry in log.splitlines()]
    lines = [command["text"] for command in commands if command.get("type") == "line"]
    assert [STAND_IN.sub("?", line) for line in lines] == [changed or line for line, changed in LINES.items()]
    assert outcomes_of(lines) == outcomes_of(list(LINES))
    with Client(server) as stranger:
        stranger.enter("unpack", packed=shared["packed"])
        assert stranger.ask("digest", {})["digest"] == shared["digest"]


def test_a_recording_has_no_name_and_is_erased_with_its_student_and_its_class(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    with Person(server, known.token) as teacher:
        write_as_student(known, teacher, "together", "hi, Zelda (Quux) from Hyrule")
        # They're all different, so that the log doesn't compress into a link.
        for number in range(2, 202):
            chances = {name: number**power % 1 for name, power in (("loss", -1), ("duplicate", 0.4), ("reorder", 0.2))}
            teacher.do("link", source="n1", target="n2", **chances)
        run = teacher.ask("share", {})["run"]
    for text in (*files_of(server, run, None), fetch(server, f"r/{run}/history").text):
        check_anonymous(text)

    assert known.call("DELETE", "members/m1").status == 200
    assert "Hyrule" not in fetch(server, f"r/{run}/log.jsonl").text
    assert known.call("DELETE").status == 200
    assert fetch(server, f"run/{run}").status == 404


def test_a_fruit_stays_even_if_a_student_has_its_name(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    with Person(server, known.token) as teacher:
        write_as_student(known, teacher, "together", "berry")
        known.join("Halle Berry")
        assert '"berry"' in call(server, "GET", f"r/{teacher.room}/log.jsonl", token=known.token).text


@pytest.mark.slow
def test_the_run_of_a_teachers_own_lesson_opens_without_its_class(server: Server) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter=known.add_chapter(OWN_LESSON), place=0)
    with Person(server, known.token) as teacher, Client(server) as stranger:
        teacher.join(teacher.view["stage"])
        shared = teacher.ask("share", {})
        assert known.call("DELETE").status == 200
        stranger.enter("unpack", packed=shared["packed"])
        assert stranger.ask("digest", {})["digest"] == shared["digest"]
