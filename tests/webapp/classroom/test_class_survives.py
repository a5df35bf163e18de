"""Classes survive kills: every acknowledged event is stored, and none twice."""

import json
import sqlite3
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pytest
import websocket

from tests.support.classroom import Person, call, new_class
from tests.support.clients import Raw
from tests.support.server import Server

STUDENTS = 12
# How many answers the server must accept before the kill, even on a busy machine.
LEAST = 60


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    server = Server(tmp_path_factory.mktemp("data")).start()
    try:
        yield server
    finally:
        server.kill()
    assert "Traceback" not in server.errors


class Answering(threading.Thread):
    """A student who keeps changing their answer until the connection breaks."""

    def __init__(self, server: Server, token: str, enough: threading.Semaphore) -> None:
        super().__init__(daemon=True)
        self.accepted: list[int] = []
        self.in_flight: int | None = None
        self._line, self._enough = Raw(server), enough
        assert self._line.ask("enter", {"token": token})["accepted"]

    def run(self) -> None:
        with suppress(websocket.WebSocketException, OSError):
            for number in range(100_000):
                self.in_flight = number % 3
                answer = self._line.ask("class", {"command": {"type": "vote", "number": 1, "choice": number % 3}})
                assert answer["accepted"], answer
                self.accepted.append(number % 3)
                self._enough.release()


def answers_of(server: Server, class_id: str) -> list[tuple[str, int]]:
    """Return each answer and its student in the log's order. Check that the log has no gaps."""
    with sqlite3.connect(server.data_dir / "rooms.sqlite3") as db:
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert db.execute("PRAGMA foreign_key_check").fetchall() == []
        rows = db.execute("SELECT seq, event FROM class_log WHERE class = ? ORDER BY seq", (class_id,)).fetchall()
    assert [seq for seq, _ in rows] == list(range(1, len(rows) + 1))
    events: list[dict[str, Any]] = [json.loads(event) for _, event in rows]
    return [(event["member"], event["choice"]) for event in events if event["type"] == "voted"]


@pytest.mark.slow
def test_accepted_votes_are_stored_exactly_once(server: Server) -> None:
    own_class = new_class(server)
    own_class.go_live()
    tokens = {f"m{number}": own_class.join(f"Student {number}") for number in range(1, STUDENTS + 1)}
    with Person(server, own_class.token) as teacher:
        teacher.does("ask_question", text="Which value?")
        before = teacher.view
    accepted: dict[str, list[int]] = {member: [] for member in tokens}
    for _ in range(2):
        enough = threading.Semaphore(0)
        students = {member: Answering(server, token, enough) for member, token in tokens.items()}
        for student in students.values():
            student.start()
        for _ in range(LEAST):
            assert enough.acquire(timeout=20)
        server.kill()
        for student in students.values():
            student.join(10)
            assert not student.is_alive()
        server.start()
        log = answers_of(server, own_class.id)
        for member, student in students.items():
            stored = [choice for who, choice in log if who == member]
            received = accepted[member] + student.accepted
            # At most one stored answer wasn't acknowledged. Repeated answers aren't stored.
            possible = [received, [*received, student.in_flight]]
            assert stored in [
                [choice for at, choice in enumerate(sequence) if at == 0 or sequence[at - 1] != choice]
                for sequence in possible
            ]
            accepted[member] = stored
    last = Counter(choices[-1] for choices in accepted.values() if choices)
    with Person(server, own_class.token) as teacher:
        assert teacher.view["poll"]["votes"] == sum(last.values())
        assert (teacher.view["stage"], teacher.view["code"]) == (before["stage"], before["code"])
        teacher.does("advance_question", phase="answered")
        teacher.until(lambda: teacher.view["poll"]["phase"] == "answered")
        assert teacher.view["poll"]["tally"]["counts"] == [last[choice] for choice in range(4)]


def test_after_a_kill_everyone_is_where_they_were(server: Server) -> None:
    own_class = new_class(server)
    own_class.go_live()
    tokens = [own_class.join(name) for name in ("Anna", "Ben", "Cleo")]
    with (
        Person(server, own_class.token) as teacher,
        Person(server, tokens[0]) as anna,
        Person(server, tokens[1]) as ben,
    ):
        teacher.mode("solo")
        copies = [anna.takes_place(), ben.takes_place()]
        anna.do("crash", node="n1")
        teacher.does("remove_members", members=["m3"])
        teacher.until(lambda: [row["copy"] for row in teacher.rows] == copies)
        teacher.until(lambda: (teacher.view["members"], teacher.view["here"]) == (2, 2))
        before = (teacher.view, teacher.rows, anna.own, ben.own)
    server.kill()
    server.start()
    with (
        Person(server, own_class.token) as teacher,
        Person(server, tokens[0]) as anna,
        Person(server, tokens[1]) as ben,
    ):
        teacher.until(lambda: [row["here"] for row in teacher.rows] == [True, True])
        anna.until(lambda: anna.view["here"] == ben.view["here"] == teacher.view["here"] == 2)
        assert (teacher.view, teacher.rows, anna.own, ben.own) == before
        whole = anna.join(copies[0])
        down = [change["id"] for change in whole["changes"] if change["fields"].get("status") == "down"]
        assert down == ["n1"]
        answer = call(server, "GET", f"r/{copies[0]}/log.jsonl", token=tokens[2])
        assert answer.error["code"] == "removed"
