"""A site that 2.0.0 has left in the middle of a term still works. Never change or regenerate the sample.

Its class belongs to Grace's account, and its teachers' link was replaced once. Fay was removed, Gus was erased, and a
second Cam was merged into the first. Eli and Hana haven't handed in anything.

- Chapter 1 is assigned with extras. Chapter 2 is over, and Dev was late. Chapter 3 was withdrawn after Anna's hand-in.
- The own chapter c1 has every kind of item. Its lesson was edited after Anna and Ben had solved it, and then Ben and
  Cam solved the new one. Its deadline passed after Anna and Cam had answered its question, and moved before Ben did.
- Lesson 1.4 is live, at its puzzle. Anna and Ben have their own copies.
"""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from tests.support.classroom import Class, Person
from tests.support.clients import Client
from tests.support.server import Server
from tests.support.stability import ON_POSTGRESQL, TERM, TERM_SITE, upgrade

pytestmark = [pytest.mark.server, pytest.mark.slow]

STUDENTS = TERM_SITE["students"]


@pytest.fixture(params=["backup", "new engine", ON_POSTGRESQL])
def upgraded(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Server]:
    with upgrade(TERM, request.param, tmp_path, QUORUMSCOPE_ACCOUNTS="password") as server:
        yield server


def test_the_term_goes_on(upgraded: Server) -> None:
    known = Class(upgraded, TERM_SITE["class"], TERM_SITE["code"], TERM_SITE["teacher"])
    assert known.call("GET", "results.csv").content == (TERM / "results.csv").read_bytes()
    check_links(known)
    check_account(known)
    hand_in(known)
    continue_the_live_lesson(known)
    teach_the_own_chapter(known)
    open_the_runs(upgraded)


def check_links(known: Class) -> None:
    for name, token in [*STUDENTS.items(), ("Cam", TERM_SITE["merged_into_cam"])]:
        assert known.ask("GET", "assignments", token=token)["name"] == name
    with Person(known.server) as visitor:
        for name, token in TERM_SITE["revoked"].items():
            assert not visitor.enter_class(token)["accepted"], name
        assert visitor.enter_class(TERM_SITE["projector"])["role"] == "viewer"


def check_account(known: Class) -> None:
    address = f"{known.server.address}account"
    with requests.Session() as browser:
        form_token = re.findall(r'name="form_token" value="([^"]+)"', browser.get(address).text)[0]
        browser.post(address, TERM_SITE["account"] | {"form_token": form_token})
        (listed,) = browser.get(f"{address}/classes").json()["classes"]
    assert known.ask("GET", token=listed["token"])["title"] == "Distributed Systems"


def hand_in(known: Class) -> None:
    """Send solutions that were found before the upgrade."""
    for token in (STUDENTS["Eli"], known.join("Ivy")):
        for unsent in TERM_SITE["unsent"]:
            path = f"assignments/{unsent['chapter']}/{unsent['key']}"
            answer = known.ask("POST", path, {"proof": unsent["proof"]}, token)
            assert answer.get("result", {}).get("points") == 1, (path, answer)


def continue_the_live_lesson(known: Class) -> None:
    with Person(known.server, STUDENTS["Anna"]) as anna, Person(known.server, known.token) as teacher:
        assert (teacher.view["item"]["name"], teacher.view["step"]) == ("sleeping-node", "puzzle")
        anna.takes_place()
        anna.do("crash", node="n5")
        teacher.join(teacher.view["stage"])
        teacher.do("crash", node="n5")
        teacher.does("go_to_step", step="guess")
        anna.until(lambda: anna.view["poll"] is not None)
        anna.does("vote", number=anna.view["poll"]["number"], choice=0)


def teach_the_own_chapter(known: Class) -> None:
    chapter = known.ask("GET", "chapters/c1")
    for place in range(len(chapter["items"])):
        known.do("go_to_item", chapter="c1", place=place)
    assert "id" in known.ask("POST", "chapters", chapter)


def open_the_runs(server: Server) -> None:
    with Client(server) as visitor:
        for event, request in (
            ("join", {"room": TERM_SITE["room"]}),
            ("join", {"room": TERM_SITE["branch"]}),
            ("unpack", {"packed": TERM_SITE["packed"]}),
        ):
            visitor.enter(event, **request)
            assert [operation["value"] for operation in visitor.operations()] == ["quince", "plum", "plum"]
            assert visitor.command("crash", node="n5")["accepted"]
        assert visitor.enter("copy", room=TERM_SITE["recording"])["seq"] == 52
