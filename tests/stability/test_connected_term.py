"""A site that 3.0.0 has left with a class on a learning platform still works. Never change or regenerate the sample.

Cam, Dev, and Eli joined by code. Then the teacher connected the course, and Ada, Ben, Cam, and Fay came from there. The
first Cam was merged into the second. Eli's link and the teachers' were replaced, and the class was copied as Spring.

- The own chapter c1 is due in 2100. Its own lesson has a yellow picture, and its own question a green one. Its poll had
  a red one in the first version, and has a blue one in the second. That poll is live, and Dev has voted.
- The platform has 2 points for Ada, and 1 each for Ben and Cam. It was down when Ben earned his second point. Fay
  hasn't handed in anything.

The sample has no private key, because the platform fetches the tool's current one.
tests/browser/test_stable_access.py opens the browsers.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode

import pytest
import requests

from tests.support.assignments import ATTACK, BEST_ATTACK
from tests.support.classroom import Class, Person
from tests.support.http_client import Answer, fetch
from tests.support.lti import Launch, platform, register
from tests.support.server import Server, until
from tests.support.services import free_port
from tests.support.stability import CONNECTED_SITE, CONNECTED_TERM, upgrade

__all__ = ["platform"]

pytestmark = [pytest.mark.server, pytest.mark.release("open-edx")]

STUDENTS = CONNECTED_SITE["students"]
COURSE = CONNECTED_SITE["platform"]
COLORS = {url: color for color, url in CONNECTED_SITE["pictures"].items()}


@pytest.fixture(params=["database", "backup"])
def upgraded(request: pytest.FixtureRequest, tmp_path: Path, platform: str) -> Iterator[Server]:
    # The server sends the waiting grade as it starts, so the platform must know its address before that.
    port = free_port()
    requests.post(f"{platform}/status", json={"site": f"http://127.0.0.1:{port}/", "scores": COURSE["scores"]})
    registration = (CONNECTED_TERM / "lti.toml").read_text().replace("http://edx.example", platform)
    settings = register(tmp_path, registration)
    # The class has stored a column at http://edx.example. As the proxy, the platform gets its grades on any port.
    with upgrade(CONNECTED_TERM, request.param, tmp_path, **settings, PORT=str(port), http_proxy=platform) as server:
        yield server


def test_the_term_goes_on(upgraded: Server, platform: str) -> None:
    known = Class(upgraded, CONNECTED_SITE["class"], CONNECTED_SITE["code"], CONNECTED_SITE["teacher"])
    check_results(known)
    check_links(known)
    check_pictures(known)
    check_lecture(known)
    # Ben's second point arrives without another launch.
    until(lambda: grades(platform, "Ben Okri") == [1, 2])

    for name in COURSE["users"]:
        assert known.ask("GET", "assignments", token=launch(upgraded, platform, name))["name"] == name
    # No launch has added a student.
    check_results(known)

    known.ask("POST", f"assignments/c1/{ATTACK}", {"proof": BEST_ATTACK}, launch(upgraded, platform, "Fay Wong"))
    until(lambda: grades(platform, "Fay Wong"))
    received = {name: grades(platform, name) for name in COURSE["users"]}
    assert received == {"Ada Lovelace": [1, 2], "Ben Okri": [1, 2], "Cam Diaz": [1], "Fay Wong": [1]}


def check_results(known: Class) -> None:
    assert known.call("GET", "results.csv").content == (CONNECTED_TERM / "results.csv").read_bytes()


def check_lecture(known: Class) -> None:
    (lecture,) = known.ask("GET")["lectures"]
    (poll,) = known.ask("GET", f"lectures/{lecture['id']}")["questions"]
    assert (COLORS[poll["picture"]["url"]], sum(poll["tally"]["counts"])) == ("blue", 1)


def check_links(known: Class) -> None:
    for name, token in [*STUDENTS.items(), ("Cam Diaz", CONNECTED_SITE["merged_into_cam"])]:
        assert known.ask("GET", "assignments", token=token)["name"] == name
    with Person(known.server, CONNECTED_SITE["projector"]) as visitor:
        assert visitor.own["role"] == "viewer"
        for name, token in CONNECTED_SITE["revoked"].items():
            assert not visitor.enter_class(token)["accepted"], name


def check_pictures(known: Class) -> None:
    assert pictures(known.call("GET", "chapters/c1?version=1")) == {"yellow", "green", "red"}
    assert pictures(known.call("GET", "chapters/c1")) == {"yellow", "green", "blue"}

    copy = CONNECTED_SITE["copy"]
    spring = Class(known.server, copy["class"], copy["code"], copy["teacher"])
    assert pictures(spring.call("GET", "chapters/c1")) == {"yellow", "green", "blue"}

    dev = STUDENTS["Dev"]
    assert pictures(fetch(known.server, CONNECTED_SITE["own_lesson"])) == {"yellow"}
    assert pictures(known.call("GET", f"assignments/c1/{CONNECTED_SITE['own_question']}", token=dev)) == {"green"}
    assert pictures(known.call("GET", "item", token=dev)) == {"blue"}


def pictures(answer: Answer) -> set[str]:
    """Return the colors of the pictures in an answer. Each must be exactly one that the teacher uploaded."""
    return {COLORS[url] for url in re.findall(r"data:image/png;base64,[\w+/=]+", answer.text)}


def launch(server: Server, platform: str, name: str) -> str:
    """Open the course's activity as a student, and return their access token."""
    click = COURSE["activity"] | COURSE["users"][name] | {"role": "student", "link": server.address + COURSE["link"]}
    return Launch(f"{platform}/course?{urlencode(click)}").token()


def grades(platform: str, name: str) -> list[float]:
    """Return every grade that the platform has received for a student, before and after the upgrade."""
    scores = requests.get(f"{platform}/status").json()["scores"]
    return [score["scoreGiven"] for score in scores if score["userId"] == COURSE["users"][name]["user"]]
