"""Assigned tickets: the server picks them, judges them, and keeps count."""

from typing import Any

import pytest

from tests.support.assignments import CHAPTER, TICKETS, TICKETS_ITEM, Assigned
from tests.support.server import UNLIMITED, Server
from webapp.assignments.hand_ins import TICKETS_MAX
from webapp.course.tickets import QUORUM, REPAIR, alter, read, write

pytestmark = pytest.mark.slow

SETTINGS = UNLIMITED

LOOKS = ["CONSISTENCY;", "DESCRIBE shop;", "nodetool status shop", read("ben", "WRITETIME(cake)")]


class Student:
    def __init__(self, server: Server) -> None:
        self.work = Assigned(server, [TICKETS_ITEM])
        self.token = self.work.known.join("Ada")

    def send(self, **body: object) -> Any:
        return self.work.known.ask("POST", f"tickets/{CHAPTER}/{TICKETS}", body, self.token)

    def find_fix(self) -> list[str]:
        level, keyspace, status, writetime = (line["reply"] for line in self.send(lines=LOOKS)["view"]["lines"])
        if "QUORUM" not in level:
            return [QUORUM]
        if "'datacenter1': '2'" in keyspace:
            return [alter(3), REPAIR]
        if "DN " in status:
            address = status.partition("DN ")[2].split()[0]
            return [f"docker start n{address[-1]}"]
        return [write("ada", "plum") if "1798794060000\n" in writetime else REPAIR]

    def close(self) -> int:
        return self.send(lines=self.find_fix(), runs_drill=True)["streak"]

    @property
    def points(self) -> dict[str, int]:
        return {key: result["points"] for key, result in self.work.results()["Ada"].items()}


def test_three_in_a_row_give_a_point(server: Server) -> None:
    ada = Student(server)
    assert [ada.close(), ada.close(), ada.send(runs_drill=True)["streak"], ada.close(), ada.close()] == [1, 2, 0, 1, 2]
    assert ada.points == {}
    assert ada.close() == 3
    ada.send(runs_drill=True)
    assert ada.points == {TICKETS: 1}


def test_forged_and_repeated_work_gains_nothing(server: Server) -> None:
    ada = Student(server)
    view = ada.send(lines=LOOKS)["view"]
    assert (view["cause"], view["run"], len(view["lines"])) == (None, None, len(LOOKS))

    fix = ada.find_fix()
    assert ada.send(number=1, runs_drill=True)["view"]["cause"]
    assert ada.send(number=1, lines=fix, runs_drill=True)["streak"] == 0
    fix = ada.find_fix()
    assert [ada.send(number=2, lines=fix, runs_drill=True)["streak"] for _ in range(3)] == [1, 1, 1]

    assert ada.send(number=4, runs_drill=True)["error"]["code"] == "not_now"
    assert ada.send(seed=1)["error"]["code"] == "invalid"
    for proof in ({"type": "log", "log": ""}, {"type": "code", "source": "", "passes": True}):
        assert ada.work.hand_in(ada.token, TICKETS, proof)["error"]["code"] == "wrong_proof"
    assert ada.points == {}


def test_the_tickets_run_out(server: Server) -> None:
    ada = Student(server)
    left = [ada.send(runs_drill=True)["left"] for _ in range(TICKETS_MAX - 2)]
    assert left[-1] == 2
    assert [ada.close(), ada.close(), ada.close()] == [1, 2, 2]
    assert ada.points == {TICKETS: 0}
