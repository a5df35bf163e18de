"""A server from its operator's view: health, metrics, and a log without personal data."""

import json
import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest
import websocket
from click.testing import CliRunner
from prometheus_client.parser import text_string_to_metric_families

from tests.support.classroom import Class, Person, call, code_of, new_class
from tests.support.clients import Client, Raw
from tests.support.http_client import fetch
from tests.support.server import Server, until
from webapp.cli import main

# Words that only this class uses.
TITLE, NAME, QUESTION, VALUE, AGENT = "Tulpenklas", "Zwaantje", "Waarom-paars", "fluitketel", "Breedbeeld/7"


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("data")
    with Server(folder, QUORUMSCOPE_LOG="json", QUORUMSCOPE_METRICS="on", QUORUMSCOPE_WRONG_CODES="3/hour") as server:
        yield server


def numbers(server: Server) -> dict[str, float]:
    """Return all metrics: the name, with its label if it has one, and the value."""
    answer = fetch(server, "metrics")
    assert answer.status == 200
    assert answer.headers["content-type"].startswith("text/plain")
    return {
        " ".join([sample.name, *(value for name, value in sample.labels.items() if name == "code")]): sample.value
        for family in text_string_to_metric_families(answer.text)
        for sample in family.samples
        if "le" not in sample.labels
    }


def test_a_healthy_site_is_ready(server: Server) -> None:
    alive, ready = fetch(server, "healthz"), fetch(server, "readyz")
    assert (alive.status, json.loads(alive.content)) == (200, {"alive": True})
    assert (ready.status, json.loads(ready.content)) == (200, {"ready": True, "faults": []})
    assert ready.headers["cache-control"] == "no-store"


def test_metrics_count_what_happens(server: Server) -> None:
    before = numbers(server)
    with Client(server) as first, Client(server) as second:
        second.join(first.open())
        first.do("write", client="A", key="x", value="1")
        assert first.command("crash", node="n77")["error"]["code"] == "unknown_node"
        first.do("pause")
        second.until(lambda: not second.frames[-1]["pace"]["running"])
        during = numbers(server)
    grown = {name: during[name] - before.get(name, 0) for name in during}
    assert grown["quorumscope_connections"] == grown["quorumscope_viewers"] == 2
    assert grown["quorumscope_rooms_loaded"] == 1
    assert grown["quorumscope_requests_accepted_total"] == 2
    assert grown["quorumscope_requests_refused_total unknown_node"] == 1
    assert grown["quorumscope_store_append_seconds_count"] == 2
    assert grown["quorumscope_frames_sent_total"] >= len(first.frames) + len(second.frames) - 2
    sizes = [len(json.dumps(frame)) for frame in (*first.frames, *second.frames)]
    assert 0.3 * sum(sizes) < grown["quorumscope_frame_bytes_sent_total"] < 2 * sum(sizes)
    # All of the above can happen between two ticks.
    ticks = "quorumscope_tick_late_seconds_count"
    until(lambda: numbers(server)[ticks] > before[ticks])
    assert during["quorumscope_viewers_behind"] == 0
    assert during["process_resident_memory_bytes"] > 10_000_000
    assert during["process_open_fds"] > 5
    first.close()
    second.close()


def test_greenlets_are_counted_on_request(server: Server) -> None:
    assert "greenlets" not in fetch(server, "metrics").text
    with Client(server) as client:
        client.open()
        found = re.search(r"^quorumscope_greenlets (\d+)$", fetch(server, "metrics?greenlets=1").text, re.M)
        assert found is not None
        assert int(found[1]) >= 2


def test_labels_contain_nothing_that_users_typed(server: Server) -> None:
    with Raw(server) as raw:
        raw.ask("ask-for-the-moon", {})
        raw.ask("join", {"room": "nowhere-at-all"})
    allowed = {"code", "le", "generation"}
    for family in text_string_to_metric_families(fetch(server, "metrics").text):
        for sample in family.samples:
            assert set(sample.labels) <= allowed
            assert not re.search("moon|nowhere", str(sample))


def test_deleting_a_room_from_the_shell_notifies_its_viewers(server: Server) -> None:
    with Client(server) as client:
        again = client.record("reconnect")
        room = client.open()
        done = CliRunner().invoke(main, ["rooms", "delete", room], input="y\n", env=server.environment)
        assert "Rooms: 1, in memory: 1. Permanently delete them?" in done.output
        assert done.exit_code == 0, done.output
        client.until(lambda: bool(again))
        assert code_of(client.ask("join", {"room": room})) == "unknown_room"


def _database(server: Server, statement: str, *values: Any) -> None:
    with closing(sqlite3.connect(server.data_dir / "rooms.sqlite3", timeout=10, isolation_level=None)) as database:
        database.execute(statement, values)


def _act(server: Server, taught: Class) -> list[str]:
    """Run a class in which everything goes wrong. Return its rooms."""
    token = taught.join(NAME)
    taught.go_live()
    with Person(server, taught.token) as teacher, Person(server, token) as student:
        room = str(teacher.view["stage"])
        teacher.join(room)
        student.join(room)
        teacher.does("ask_question", text=QUESTION)
        assert teacher.command("write", client="A", key="x", value=VALUE)["accepted"]
        assert code_of(student.command("write", client="A", key="x", value=VALUE)) == "watch_only"
        teacher.mode("solo")
        copy = student.takes_place()
        assert student.command("write", client="A", key="x", value=VALUE)["accepted"]
    assert call(server, "GET", f"classes/{taught.id}/results", token=taught.token).status == 200
    assert call(server, "GET", f"classes/{taught.id}/results?token={taught.token}", token=token + "x").status == 403
    assert fetch(server, f"r/{room}?name={NAME}#{token}").status in (200, 403)
    return [room, copy]


def test_the_log_contains_no_personal_data(server: Server) -> None:
    taught = new_class(server, TITLE)
    rooms = _act(server, taught)
    token = taught.join(NAME + "2")
    # Guess codes until the rate limit stops it.
    statuses = [call(server, "POST", "classes/find", {"code": f"{n}"}).status for n in range(9)]
    assert 429 in statuses
    # Another site's page tries to open a socket.
    address = server.address.replace("http://", "ws://") + f"socket.io/?EIO=4&transport=websocket&at={rooms[0]}"
    with pytest.raises(websocket.WebSocketBadStatusException):
        websocket.create_connection(
            address, timeout=5, origin="http://boerenkool.example", header={"User-Agent": AGENT}
        )
    # A log with an unknown command is refused. One that isn't even JSON causes an error with a traceback.
    broken = {}
    for code, command in (("log_outdated", f'{{"type": "{VALUE}"}}'), ("internal", VALUE)):
        with Client(server) as client:
            broken[client.open()] = code
            client.do("write", client="A", key="x", value=VALUE)
        _database(server, "UPDATE log SET command = ? WHERE room = ?", command, [*broken][-1])
    # The database fails and recovers.
    with Client(server) as client:
        client.open()
        _database(server, "ALTER TABLE log RENAME TO gone")
        assert client.command("write", client="A", key="x", value=VALUE)["error"]["code"] == "not_stored"
        assert json.loads(fetch(server, "healthz").content) == {"alive": True}
        _database(server, "ALTER TABLE gone RENAME TO log")
        client.do("write", client="A", key="x", value=VALUE)

    assert server.stop() == 0
    server.start()
    # After a restart, the rooms have to be replayed.
    with Client(server) as client:
        assert {room: code_of(client.ask("join", {"room": room})) for room in broken} == broken

    assert server.stop() == 0
    lines = [json.loads(line) for line in server.errors.splitlines()]
    events = [line["event"] for line in lines]
    assert any("Traceback" in line.get("traceback", "") for line in lines), server.errors
    for event in ("started", "stopping", "stopped", "refused", "store_failed", "store_recovered"):
        assert event in events, server.errors
    assert {line["code"] for line in lines if line["event"] == "refused"} >= {"too_many_guesses", "cross_site"}
    private = [TITLE, NAME, QUESTION, VALUE, AGENT, "boerenkool", "127.0.0.1", taught.id, taught.code, *broken, *rooms]
    private += [taught.token, token, *taught.token.split("."), *token.split(".")]
    for word in private:
        assert word not in server.errors, word
