"""A site that 4.0.0 has left, and its learners' browsers, still work. Never change or regenerate the sample.

Grace's account has two classes. All deadlines are in 2100.

- Distributed Systems has the own chapter c1, with every kind of item. It's live, and Let it run is on in its cluster.
  Anna has handed in a puzzle, a challenge, code, and two answers. She has voted, and has her own copy of the cluster.
- On Moodle is connected by LTI, and has one student.

``browsers.json`` has what the pages left in three Chromium profiles. learners.test.js opens them.
"""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from tests.support import ROOT
from tests.support.classroom import Class, Person
from tests.support.clients import Client
from tests.support.page import NODE
from tests.support.server import UNLIMITED, Server
from tests.support.services import free_port
from tests.support.stability import LEARNERS_SITE, LEARNERS_TERM, create_database, upgrade

pytestmark = [pytest.mark.server, pytest.mark.slow]

ANNA = LEARNERS_SITE["students"]["Anna"]


@pytest.fixture
def known(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Class]:
    way = getattr(request, "param", "database")
    with upgrade(LEARNERS_TERM, way, tmp_path, QUORUMSCOPE_ACCOUNTS="password") as server:
        yield Class(server, LEARNERS_SITE["class"], LEARNERS_SITE["code"], LEARNERS_SITE["teacher"])


def test_the_browsers_keep_their_work(tmp_path: Path) -> None:
    runner = ROOT / "tests" / "support" / "page" / "run.js"
    command = [*NODE, "--test-reporter=spec", "--test-force-exit", runner, Path(__file__).with_name("learners.test.js")]
    # The page for a platform's frame needs a public address. Moodle isn't registered here, so it gets no grades.
    port = free_port()
    public = {"PORT": str(port), "QUORUMSCOPE_SITE": f"http://127.0.0.1:{port}"}
    create_database(tmp_path, LEARNERS_TERM)
    with Server(tmp_path, **public, **UNLIMITED) as server:
        subprocess.run(command, env=os.environ | {"TEST_SERVER": server.address}, timeout=600, check=True)
    assert "Traceback" not in server.errors, server.errors


@pytest.mark.parametrize("known", ["database", "backup"], indirect=True)
def test_the_term_goes_on(known: Class) -> None:
    assert known.call("GET", "results.csv").content == (LEARNERS_TERM / "results.csv").read_bytes()
    check_includes(known.ask("GET", "export"), json.loads((LEARNERS_TERM / "export.json").read_bytes()))
    check_account(known.server)
    continue_the_live_class(known)
    open_the_runs(known.server)


def test_a_chapter_file_keeps_all_its_items(known: Class) -> None:
    file = json.loads((LEARNERS_TERM / "chapter.json").read_bytes())
    imported = known.ask("POST", "chapters", file)["id"]
    for item in file["items"]:
        # The server gives a teacher's own lesson a new name.
        if "files" in item:
            del item["name"]
    check_includes(known.ask("GET", f"chapters/{imported}"), file)


def check_includes(now: object, earlier: object) -> None:
    """Check that some JSON has all that it had earlier. Its objects may have new fields."""
    if isinstance(earlier, dict):
        for name, value in earlier.items():
            check_includes(now[name], value)
    elif isinstance(earlier, list):
        for item, earlier_item in zip(now, earlier, strict=True):
            check_includes(item, earlier_item)
    else:
        assert now == earlier


def check_account(server: Server) -> None:
    address = f"{server.address}account"
    with requests.Session() as browser:
        form_token = re.findall(r'name="form_token" value="([^"]+)"', browser.get(address).text)[0]
        browser.post(address, LEARNERS_SITE["account"] | {"form_token": form_token})
        classes = browser.get(f"{address}/classes").json()["classes"]
    assert {listed["id"] for listed in classes} == {LEARNERS_SITE["class"], LEARNERS_SITE["on_moodle"]["class"]}


def continue_the_live_class(known: Class) -> None:
    (sent,) = known.ask("GET", "lectures/1/answers", token=ANNA)["sent_runs"]
    with Person(known.server, ANNA) as anna, Client(known.server) as visitor:
        anna.takes_place()
        visitor.enter("copy", room=sent["recording"])
        assert (down_nodes(anna), down_nodes(visitor)) == (["n2", "n3"], ["n2"])
        assert anna.world()["traffic", "traffic"]["pace"] == "steady"


def open_the_runs(server: Server) -> None:
    with Client(server) as visitor:
        visitor.join(LEARNERS_SITE["room"])
        assert visitor.ask("digest", {})["digest"] == LEARNERS_SITE["digest"]
        visitor.join(LEARNERS_SITE["branch"])
        assert down_nodes(visitor) == ["n1"]


def down_nodes(viewer: Client) -> list[str]:
    return [name for (kind, name), fields in viewer.world().items() if kind == "node" and fields["status"] == "down"]
