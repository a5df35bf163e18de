"""A site that 3.1.0 has left with a graded class on Moodle still works. Never change or regenerate the sample.

The site has no accounts, so its teacher only has the links of two classes. All deadlines are in 2100.

- Distributed Systems is connected to Moodle. Chapter 5 is assigned with one challenge, and chapter 6 without extras.
  Dev has every point. Fay has solved 5.1, 6.1, and 6.3, and has one right and one wrong answer in each chapter's check.
  Ben has solved 5.2, and then 6.3 while Moodle was down. Eve hasn't handed in anything.
- The reading group joined by code, and has chapter 6. Gus has two points, and Hana has none.
- ``unsent`` has a solution for each puzzle and for the challenge.

The sample has no private key, because Moodle fetches the tool's current one.
tests/browser/test_stable_access.py opens the browsers, and test_stable_links.py the links.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from click.testing import CliRunner

from tests.support.classroom import Class, call
from tests.support.clients import Client
from tests.support.deployment.recipes import settings as recipe_settings
from tests.support.deployment.teacher import sign_up
from tests.support.http_client import boot, fetch
from tests.support.lti import launch, register
from tests.support.moodle import Moodle
from tests.support.moodle.claims import Addresses
from tests.support.moodle.model import GRADE_SYNC, READ_MEMBERS, Activity, Grade, User
from tests.support.server import Server, until
from tests.support.services import free_port
from tests.support.stability import MOODLE_SITE, MOODLE_TERM, ON_POSTGRESQL, upgrade
from webapp.cli import main
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.outline import OUTLINE

pytestmark = pytest.mark.server

GROUP = MOODLE_SITE["reading_group"]
PLATFORM = MOODLE_SITE["platform"]


@pytest.mark.parametrize("way", ["database", "backup"])
def test_the_results_and_the_links_are_the_same(tmp_path: Path, way: str) -> None:
    with upgrade(MOODLE_TERM, way, tmp_path) as server:
        check_results(server)
        check_access(server)


@pytest.mark.slow
def test_assigned_questions_work_after_they_have_left_their_check(tmp_path: Path) -> None:
    with upgrade(MOODLE_TERM, "database", tmp_path) as server:
        known = class_of(server, MOODLE_SITE)
        dev, eve = (MOODLE_SITE["students"][name] for name in ("Dev Test", "Eve Test"))
        # Saving an assignment again doesn't bring it up to date.
        known.do("assign", chapter="scale", due_ms=2**42, extras=[])
        sheet = known.ask("GET", "assignments", token=eve)
        for assignment in sheet["assignments"]:
            chapter = assignment["chapter"]
            assert [item["key"] for item in assignment["items"]] == MOODLE_SITE["keys"][chapter]
            reviews = boot(fetch(server, f"class/{MOODLE_SITE['class']}/questions/{chapter}").text)["reviews"]
            for item in (item for item in assignment["items"] if item["kind"] == "question"):
                kind = item["key"].removeprefix("question-")
                assert item["title"] == ENGLISH.words[f"question.kind.{kind}"]
                assert reviews["usual"][kind] in reviews["lessons"]

                path = f"assignments/{chapter}/{item['key']}"
                solved = known.ask("GET", path, token=dev)
                assert solved["choice"] == solved["answer"]["right"], kind
                (choice, _label), *_others = known.ask("GET", path, token=eve)["card"]["choices"]
                result = known.ask("POST", path, {"proof": {"type": "choice", "choice": choice}}, eve)["result"]
                assert result["points"] == (choice == known.ask("GET", path, token=eve)["answer"]["right"])


@pytest.mark.slow
def test_a_teachers_chapter_can_have_questions_that_have_left_their_check(tmp_path: Path) -> None:
    items = [{"kind": "question", "name": name} for name in OUTLINE.retired_questions]
    with upgrade(MOODLE_TERM, "database", tmp_path) as server:
        group = class_of(server, GROUP)
        chapter = group.ask("POST", "chapters", {"quorumscope_chapter": 1, "title": "Old", "items": items})["id"]
        group.go_live()
        for place in range(len(items)):
            group.do("go_to_item", chapter=chapter, place=place)


@pytest.fixture
def moodle() -> Iterator[Moodle]:
    with Moodle() as moodle:
        yield moodle


def public_settings(port: int) -> dict[str, str]:
    """Return the settings of the recipes, for a site without TLS."""
    return recipe_settings({"https://quorum.example.org": f"http://127.0.0.1:{port}", "LOG=json": "LOG=plain"})


@pytest.fixture(params=["database with the recipe", ON_POSTGRESQL])
def upgraded(request: pytest.FixtureRequest, tmp_path: Path, moodle: Moodle) -> Iterator[Server]:
    # The class has stored Moodle's address. As the proxy, Moodle gets those requests on any port.
    proxy = moodle.url
    moodle.url = PLATFORM["url"]
    moodle.urls = Addresses(moodle.url)

    port = free_port()
    tool = moodle.add_tool(f"http://127.0.0.1:{port}", PLATFORM["client_id"])
    tool.scopes = (*GRADE_SYNC, READ_MEMBERS)
    for chapter, item in PLATFORM["activities"].items():
        column = moodle.add_content_item(moodle.course, tool, item).column
        assert column
        for name, points in PLATFORM["grades"][chapter].items():
            column.grades[user(moodle, name).id] = Grade(points, changed_s=0)

    settings = register(tmp_path, moodle.settings(tool))
    if "recipe" in request.param:
        settings |= public_settings(port)
    with upgrade(MOODLE_TERM, request.param, tmp_path, **settings, PORT=str(port), http_proxy=proxy) as server:
        yield server


@pytest.mark.slow
def test_the_term_goes_on(upgraded: Server, moodle: Moodle) -> None:
    check_results(upgraded)
    check_access(upgraded)
    open_the_runs(upgraded)
    # Ben's point arrives without another launch.
    until(lambda: grades(moodle, "Ben Test")["scale"] == 1)

    known = class_of(upgraded, MOODLE_SITE)
    tokens = {name: student_token(moodle, name) for name in MOODLE_SITE["students"]}
    for name, token in tokens.items():
        assert known.ask("GET", "assignments", token=token)["name"] == name
    # No launch has added a student.
    check_results(upgraded)

    for unsent in MOODLE_SITE["unsent"]:
        hand_in(known, tokens["Eve Test"], unsent)
        if unsent["chapter"] == "scale":
            hand_in(class_of(upgraded, GROUP), GROUP["students"]["Hana"], unsent)

    # Chapter 5 has 8 points, but its column was made for 7.
    until(lambda: grades(moodle, "Eve Test") == {"consistency": 3.5, "scale": 5})
    assert grades(moodle, "Dev Test") == {"consistency": 7, "scale": 9}
    assert grades(moodle, "Fay Test") == {"consistency": 1.75, "scale": 3}
    assert grades(moodle, "Ben Test") == {"consistency": 0.875, "scale": 1}


@pytest.mark.slow
@pytest.mark.parametrize("upgraded", ["database with the recipe"], indirect=True)
def test_only_next_term_needs_an_invitation(upgraded: Server, moodle: Moodle) -> None:
    def run(*arguments: str) -> str:
        return CliRunner().invoke(main, arguments, env=upgraded.environment).output

    next_term = {"title": "Next term", "copy_of": GROUP["teacher"]}
    assert call(upgraded, "POST", "classes", next_term).error["code"] == "sign_in_first"
    assert "Ask the site operator" in fetch(upgraded, f"teach/{GROUP['class']}").text
    assert "Classes that are in no account: 2." in run("doctor")

    cookie = sign_up(run("accounts", "invite"))
    assert requests.post(f"{upgraded.address}classes", json=next_term, headers={"Cookie": cookie}).ok
    # The server mustn't stop while it sends the waiting grade.
    until(lambda: grades(moodle, "Ben Test")["scale"] == 1)


def class_of(server: Server, stored: dict[str, Any]) -> Class:
    return Class(server, stored["class"], stored["code"], stored["teacher"])


def check_results(server: Server) -> None:
    for stored, file in ((MOODLE_SITE, "results.csv"), (GROUP, "reading_group.csv")):
        assert class_of(server, stored).call("GET", "results.csv").content == (MOODLE_TERM / file).read_bytes()


def check_access(server: Server) -> None:
    """Everyone's link works, and the teacher can still run a class without an account."""
    for name, token in MOODLE_SITE["students"].items():
        sheet = class_of(server, MOODLE_SITE).ask("GET", "assignments", token=token)
        keys = {chapter["chapter"]: [item["key"] for item in chapter["items"]] for chapter in sheet["assignments"]}
        assert (sheet["name"], keys) == (name, MOODLE_SITE["keys"])

    group = class_of(server, GROUP)
    for name, token in GROUP["students"].items():
        assert group.ask("GET", "assignments", token=token)["name"] == name
    group.go_live()


def open_the_runs(server: Server) -> None:
    with Client(server) as visitor:
        for event, request in (
            ("join", {"room": MOODLE_SITE["room"]}),
            ("join", {"room": MOODLE_SITE["branch"]}),
            ("unpack", {"packed": MOODLE_SITE["packed"]}),
        ):
            visitor.enter(event, **request)
            assert [operation["value"] for operation in visitor.operations()] == ["quince", "plum", "plum"]
            assert visitor.command("crash", node="n5")["accepted"]
        assert visitor.enter("copy", room=MOODLE_SITE["recording"])["seq"] == 52

        # “Check my cluster” also made links to a sandbox with the pasted keyspace.
        visitor.enter("unpack", packed=MOODLE_SITE["packed_by_my_cluster"])
        assert visitor.command("crash", node="n6")["accepted"]

    embedded = fetch(server, f"embed/{MOODLE_SITE['recording']}")
    assert MOODLE_SITE["recording"] in json.dumps(boot(embedded.text))


def hand_in(known: Class, token: str, unsent: dict[str, Any]) -> None:
    """Send a solution that was found before the upgrade."""
    path = f"assignments/{unsent['chapter']}/{unsent['key']}"
    answer = known.ask("POST", path, {"proof": unsent["proof"]}, token)
    assert answer.get("result", {}).get("points") == 1, (path, answer)


def user(moodle: Moodle, name: str) -> User:
    return next(user for user in moodle.users.values() if user.name == name)


def activities(moodle: Moodle) -> dict[str, Activity]:
    return {activity.custom["chapter"]: activity for activity in moodle.activities_of(moodle.course)}


def student_token(moodle: Moodle, name: str) -> str:
    """Open an activity as a student, and return their access token."""
    answer = launch(moodle, moodle.claims(user(moodle, name), activities(moodle)["scale"]))
    return re.findall(r"#student=([\w.-]+)", answer.headers["Location"])[0]


def grades(moodle: Moodle, name: str) -> dict[str, float | None]:
    return {chapter: moodle.grade(activity, user(moodle, name)) for chapter, activity in activities(moodle).items()}
