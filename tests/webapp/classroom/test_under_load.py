"""A class goes on while others at its address attack the server, and visitors leave nothing behind."""

import contextlib
import json
import re
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from pathlib import Path

import psutil
import pytest

from engine import ENGINE_VERSION
from tests.support.classroom import Person, call, new_class, post
from tests.support.clients import Raw
from tests.support.http_client import fetch
from tests.support.jobs import wait_until
from tests.support.server import Server
from webapp.runs.replay import pack
from webapp.store.log_store import Entry, RoomRow

WORKLOAD = {"type": "workload", "rate": 20_000}


@pytest.fixture
def server(tmp_path: Path) -> Iterator[Server]:
    with Server(tmp_path, QUORUMSCOPE_METRICS="on") as made:
        yield made
    assert "Traceback" not in made.errors, made.errors


@pytest.mark.slow
def test_a_class_goes_on_next_to_busy_rooms_and_endless_links(server: Server, person: Callable[..., Person]) -> None:
    endless = pack(RoomRow("", ENGINE_VERSION, "five-masters", 1, 10**12), [Entry(1, 0, "", json.dumps(WORKLOAD))])
    own_class = new_class(server)
    own_class.go_live()
    teacher, student = person(own_class.token), person(own_class.join("Anna"))
    stage = teacher.view["stage"]
    with contextlib.ExitStack() as attackers:
        for _ in range(2):
            busy = attackers.enter_context(Raw(server))
            assert busy.ask("open", {})["accepted"]
            for command in ({"type": "set_speed", "speed": 1.0}, WORKLOAD):
                assert busy.ask("command", {"command": command})["accepted"]
        for _ in range(2):
            attackers.enter_context(Raw(server)).send(f"421{json.dumps(['unpack', {'packed': endless}])}")
        teacher.join(stage)
        student.join(stage)
        teacher.do("set_speed", speed=0.1)
        teacher.do("write", client="A", key="x", value="plum")
        student.until(lambda: [operation["outcome"] for operation in student.operations()] == ["ok"])
        student.does("raise_hand", up=True)
        assert call(server, "GET", f"r/{stage}/history", token=own_class.token).status == 200


@pytest.mark.slow
def test_a_teacher_stops_bots_at_the_address_of_the_class(server: Server, person: Callable[..., Person]) -> None:
    own_class, answers, is_over = new_class(server), Counter[str](), threading.Event()
    teacher = person(own_class.token)
    own_class.join("Anna")

    def bot(number: int) -> None:
        for attempt in count():
            answer = post(
                server, f"classes/{own_class.id}/members", {"code": own_class.code, "name": f"Bot {number} {attempt}"}
            )
            answers["waiting" if "ticket" in answer else "joined"] += 1
            if is_over.is_set():
                return

    with ThreadPoolExecutor() as threads:
        bots = [threads.submit(bot, number) for number in range(4)]
        try:
            teacher.until(lambda: teacher.view["members"] > 20)
            teacher.does("set_door", door="ask")
            teacher.does(
                "remove_members", members=[row["id"] for row in own_class.ask("GET", "results")["students"][1:]]
            )
            wait_until(lambda: answers["waiting"] > 20)
            form = {"code": own_class.code, "name": "Ben"}
            wait = own_class.ask("POST", "members", form)
            teacher.does("admit", numbers=[wait["number"]])
            person(own_class.ask("POST", "members", form | {"ticket": wait["ticket"]})["token"])
            assert [row["name"] for row in own_class.ask("GET", "results")["students"]] == ["Anna", "Ben"]
        finally:
            is_over.set()
    assert [bot.exception() for bot in bots] == [None] * len(bots)


@pytest.mark.slow
def test_visitors_leave_no_greenlets_files_or_threads_behind(server: Server) -> None:
    process = psutil.Process(server.pid)

    def visit(students: int) -> None:
        own_class = new_class(server)
        own_class.go_live()
        with Person(server, own_class.token) as teacher:
            teacher.mode("solo")
            for number in range(students):
                with Person(server, own_class.join(f"Student {number}")) as student:
                    student.takes_place()
                    student.do("write", client="A", key="x", value="plum")
                # This one loses its network, and doesn't say goodbye.
                with Raw(server) as stranger:
                    assert stranger.ask("open", {})["accepted"]
        assert call(server, "DELETE", f"classes/{own_class.id}", token=own_class.token).status < 300

    def in_use() -> Counter[str]:
        text = fetch(server, "metrics?greenlets=1").text
        gauges = re.findall(r"^quorumscope_(greenlets|connections|classes_loaded) (\d+)", text, re.M)
        assert len(gauges) == 3
        return Counter(
            {name: int(value) for name, value in gauges}, files=process.num_fds(), threads=process.num_threads()
        )

    # The first visit starts what stays, such as connections to the database.
    visit(1)
    before = in_use()
    visit(4)
    # A closed connection keeps a greenlet until its next ping would have been due.
    wait_until(lambda: in_use() <= before)
