"""Classes survive kills, full disks, and upgrades: every acknowledged event is stored, and none twice."""

import json
import sqlite3
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
import websocket

from tests.support.classroom import Person, call, new_class
from tests.support.clients import Raw
from tests.support.school import School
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
        self.under_way: int | None = None
        self._line, self._enough = Raw(server), enough
        assert self._line.ask("enter", {"token": token})["accepted"]

    def run(self) -> None:
        with suppress(websocket.WebSocketException, OSError):
            for number in range(100_000):
                self.under_way = number % 3
                answer = self._line.ask(
                    "class", {"command": {"type": "answer_question", "poll": "q1", "choice": number % 3}}
                )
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
    return [(event["member"], event["choice"]) for event in events if event["type"] == "question_answered"]


def test_accepted_answers_are_stored_exactly_once(server: Server) -> None:
    one = new_class(server)
    tokens = {f"m{number}": one.join(f"Student {number}") for number in range(1, STUDENTS + 1)}
    with Person(server, one.token) as owner:
        owner.does("ask_question", question="Which value?", choices=["old", "new", "both"])
        before = owner.view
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
        log = answers_of(server, one.id)
        for member, student in students.items():
            stored = [choice for who, choice in log if who == member]
            received = accepted[member] + student.accepted
            # At most one stored answer wasn't acknowledged. Repeated answers aren't stored.
            possible = [received, [*received, student.under_way]]
            assert stored in [
                [one for at, one in enumerate(each) if at == 0 or each[at - 1] != one] for each in possible
            ]
            accepted[member] = stored
    last = Counter(choices[-1] for choices in accepted.values() if choices)
    with Person(server, one.token) as owner:
        assert owner.view["poll"]["answers"] == sum(last.values())
        assert (owner.view["stage"], owner.view["code"]) == (before["stage"], before["code"])
        owner.does("show_answer")
        owner.until(lambda: owner.view["poll"]["phase"] == "revealed")
        assert owner.view["poll"]["tally"]["counts"] == [last[choice] for choice in range(3)]


def test_after_a_kill_everyone_is_where_they_were(server: Server) -> None:
    one = new_class(server)
    tokens = [one.join(name) for name in ("Anna", "Ben", "Cleo")]
    with Person(server, one.token) as owner, Person(server, tokens[0]) as anna, Person(server, tokens[1]) as ben:
        owner.mode("solo")
        copies = [anna.takes_place(), ben.takes_place()]
        anna.do("crash", node="n1")
        ben.does("raise_hand", up=True)
        owner.does("bring_back_member", member="m2")
        owner.does("remove_member", member="m3")
        ben.until(lambda: ben.own["brought_back"] and ben.own["hand"])
        owner.until(lambda: len(owner.rows) == 2 and owner.rows[1]["brought_back"])
        owner.until(lambda: (owner.view["members"], owner.view["here"]) == (2, 2))
        before = (owner.view, owner.rows, anna.own, ben.own)
    server.kill()
    server.start()
    with Person(server, one.token) as owner, Person(server, tokens[0]) as anna, Person(server, tokens[1]) as ben:
        owner.until(lambda: [row["here"] for row in owner.rows] == [True, True])
        anna.until(lambda: anna.view["here"] == ben.view["here"] == owner.view["here"] == 2)
        assert (owner.view, owner.rows, anna.own, ben.own) == before
        whole = anna.join(copies[0])
        down = [change["id"] for change in whole["changes"] if change["fields"].get("status") == "down"]
        assert down == ["n1"]
        answer = call(server, "GET", f"r/{copies[0]}/log.jsonl", token=tokens[2])
        assert answer.error["code"] == "removed"


@pytest.mark.long
@pytest.mark.parametrize(
    ("kind", "variant", "command", "moves"),
    [
        (
            "be_the_node",
            "relaxed",
            "answer_message",
            [{"step": 1, "reply": "skip_write"}, {"step": 1, "reply": "silent"}],
        ),
        ("break_it", None, "attack", [{"turn": 0, "move": "crash", "node": "n2"}, {"turn": 1, "move": "write"}]),
        ("design_it", None, "choose_design", [{"w": 2}, {"r": 1}]),
    ],
)
def test_an_activity_continues_after_a_kill(
    server: Server, kind: str, variant: str | None, command: str, moves: list[dict[str, Any]]
) -> None:
    one = new_class(server)
    tokens = [one.join(name) for name in ("Anna", "Ben")]
    with Person(server, one.token) as owner, Person(server, tokens[0]) as anna, Person(server, tokens[1]) as ben:
        owner.does("start_activity", kind=kind, variant=variant)
        anna.until(lambda: anna.own["activity"] is not None)
        if kind == "be_the_node":
            owner.does("advance_activity")
        anna.does(command, **moves[0])
        with Person(server, tokens[1]) as tab:
            before = tab.own
            server.kill()
    server.start()
    with Person(server, tokens[1]) as ben:
        assert ben.own == before
        ben.does(command, **moves[1])
        ben.until(lambda: ben.own != before)


@pytest.mark.long
def test_closed_groups_a_watched_solution_and_a_vote_survive_a_kill(server: Server) -> None:
    one = new_class(server)
    tokens = [one.join(name) for name in ("Anna", "Ben")]
    with Person(server, one.token) as owner, Person(server, tokens[0]) as anna:
        owner.does("go_to_step", slug="one-leader")
        anna.does("report_progress", slug="one-leader", place=1, reached=1, watched=True)
        owner.does("start_activity", kind="design_it")
        anna.until(lambda: anna.own["activity"] is not None)
        anna.does("choose_design", w=2)
        owner.does("ask_question", question="Which?", choices=["Old", "New"])
        server.kill()
    server.start()
    with Person(server, tokens[0]) as anna, Person(server, tokens[1]) as ben:
        assert anna.own["progress"]["watched"]
        ben.until(lambda: ben.own["activity"] is not None)
        assert ben.refused("join_group", group=1) == "group_is_closed"
        ben.does("report_progress", slug="one-leader", place=0, reached=0)
        ben.join(ben.view["stage"])
        assert ben.ask("share", {})["error"]["code"] == "predict_first"


def test_deleted_data_is_erased_from_the_file(tmp_path: Path) -> None:
    school = School(tmp_path)
    class_id, _, code = school.open()
    school.classes.join(code, "Wilhelmina")
    survivor, _, _ = school.open()
    school.classes.delete(class_id)
    tables = ("classes", "class_log", "class_replays", "rooms", "log")
    left = {table: school.site.count(table) for table in tables}
    assert left == {"classes": 1, "class_log": 1, "class_replays": 0, "rooms": 1, "log": 0}
    for file in tmp_path.iterdir():
        assert b"Wilhelmina" not in file.read_bytes(), file
    assert school.classes.state(survivor).title == "Quorums"
    school.close()
