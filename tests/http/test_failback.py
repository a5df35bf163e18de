"""The server takes back rooms that have continued in a browser."""

from collections.abc import Callable

import pytest
import requests

from tests.clients import Client
from tests.fixtures import entries, told_log
from tests.http_client import fetch
from tests.server import ANSWER_WITHIN_S, UNLIMITED, Server
from webapp.rooms.ids import new_id

SETTINGS = UNLIMITED | {"QUORUMSCOPE_RUNTIME": "not-built"}

Make = Callable[..., Client]


@pytest.fixture
def learner(client: Make) -> Client:
    learner = client()
    learner.open()
    learner.do("crash", node="n1")
    return learner


def continued(learner: Client, *nodes: str) -> dict:
    """Return the learner's log, in which they have crashed more nodes."""
    log = learner.ask("mirror", {})["logs"][0]
    for seq, node in enumerate(nodes, start=2):
        command = log["entries"][0]["command"].replace("n1", node)
        log["entries"].append({"seq": seq, "at_us": log["row"]["clock_us"], "actor": "learner", "command": command})
    return log | {"connection": learner._socket.get_sid()}


def send(server: Server, log: dict, **row: object) -> dict:
    log = log | {"row": log["row"] | row}
    return requests.post(f"{server.address}r/{log['row']['id']}/log", json=log, timeout=ANSWER_WITHIN_S).json()


def crashed(server: Server, room: str) -> list[str]:
    return [entry["command"]["node"] for entry in entries(told_log(server, room))]


def test_a_command_without_an_answer_counts_once(server: Server, learner: Client) -> None:
    log = continued(learner, "n2", "n3")
    learner.do("crash", node="n2")
    closed = learner.record("disconnect")
    assert send(server, log) == send(server, log) == {"room": learner.room}
    learner.until(lambda: bool(closed))
    # An older attempt may arrive late.
    assert send(server, log | {"entries": log["entries"][:2]}) == {"room": learner.room}
    assert crashed(server, learner.room) == ["n1", "n2", "n3"]


def test_commands_of_others_are_never_removed(server: Server, learner: Client, client: Make) -> None:
    log, friend = continued(learner, "n2"), client()
    friend.join(learner.room)
    friend.do("crash", node="n5")
    branch = send(server, log)["room"]
    assert send(server, log) == {"room": branch}
    assert [one["room"] for one in friend.ask("branches", {})["branches"]] == [friend.room, branch]
    assert (crashed(server, friend.room), crashed(server, branch)) == (["n1", "n5"], ["n1", "n2"])


def test_only_a_single_viewer_gets_a_mirror(learner: Client, client: Make) -> None:
    changes, friend = learner.record("viewers"), client()
    assert learner.ask("mirror", {})["logs"]
    friend.join(learner.room)
    learner.until(lambda: len(changes) == 1)
    assert not learner.ask("mirror", {})["logs"]
    friend.close()
    learner.until(lambda: len(changes) == 2)
    assert learner.ask("mirror", {})["logs"]


def test_a_browser_cannot_touch_a_class(server: Server, learner: Client, client: Make) -> None:
    made = requests.post(f"{server.address}classes", json={"title": "Quorums"}, timeout=ANSWER_WITHIN_S).json()
    teacher = client()
    views = teacher.record("class")
    teacher.ask("enter", {"key": made["key"]})
    teacher.until(lambda: bool(views))
    teacher.join(views[0]["stage"])
    assert not teacher.ask("mirror", {})["logs"]
    log = continued(learner, "n2")
    assert send(server, log, id=teacher.room)["error"]["code"] == "not_in_class"
    assert send(server, log, id=new_id(), parent=teacher.room)["error"]["code"] == "not_in_class"
    room = send(server, log, id=new_id(), root=teacher.room, sealed=True)["room"]
    client().join(room)
    assert len(teacher.ask("branches", {})["branches"]) == 1


def test_invalid_logs_change_nothing(server: Server, learner: Client) -> None:
    valid, invalid = continued(learner, "n2"), continued(learner, "n2", "n9")
    assert send(server, invalid)["error"]["code"] == "bad_log"
    for row, code in (
        ({"id": "short"}, "unknown_room"),
        ({"seed": -1}, "invalid"),
        ({"seed": 2**70}, "invalid"),
        ({"engine_version": 99}, "other_engine"),
        ({"scenario": "x" * 1_000_000}, "invalid"),
    ):
        assert send(server, valid, **{"id": new_id()} | row)["error"]["code"] == code
    assert crashed(server, learner.room) == ["n1"]


def test_only_the_worker_can_run_webassembly(server: Server) -> None:
    paths = ("sandbox", "static/any/js/page.js", "static/any/js/local/worker.js")
    assert ["wasm" in fetch(server, path).headers["content-security-policy"] for path in paths] == [False, False, True]
