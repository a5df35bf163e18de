"""Two workers, PostgreSQL, and Caddy, as in the docs' recipe. Whatever fails, people can continue."""

import os
import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, expect
from sqlalchemy import select

from tests.deployment.faults import Drill
from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, ITEMS, now_ms
from tests.support.browser.pages import live
from tests.support.classroom import chapter_of
from tests.support.deployment.line import Line, new_room
from tests.support.deployment.log_audit import check_rooms, writes
from tests.support.deployment.recipes import RECIPES, back_up_and_restore, nightly_backup
from tests.support.deployment.site import ANSWER_WITHIN_S, TwoWorkers
from tests.support.deployment.visitors import Visitor
from tests.support.server import Server, until
from webapp.store.sql_store import SqlOwnership
from webapp.store.tables import classes

pytestmark = pytest.mark.slow

# The page's last frame, unless the page was reloaded.
SEEN = "window.stays && `${quorumscope.connection.epoch} ${quorumscope.connection.number}`"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TwoWorkers]:
    with TwoWorkers(tmp_path_factory.mktemp("site")).running() as site:
        yield site
        for worker in site.workers.values():
            assert worker.is_running
            assert "Traceback" not in worker.errors, worker.errors


def test_rooms_and_classes_stay_with_the_worker_in_their_id(site: TwoWorkers) -> None:
    rooms = {sign: new_room(site, sign, seed=1) for sign in "ab"}
    assert {room[0] for room in rooms.values()} == {"a", "b"}
    with site.store() as store:
        owners = {sign: store.owner_of(room) for sign, room in rooms.items()}
        assert len({*owners.values(), None}) == 3
        for room in rooms.values():
            for path in (f"r/{room}", f"embed/{room}", f"r/{room}/history", f"r/{room}/log.jsonl"):
                assert site.call("GET", path)[0] == site.call("GET", f"zh-Hans/{path}")[0] == 200, path
        assert {sign: store.owner_of(room) for sign, room in rooms.items()} == owners
    # Either worker can create a class, whose ID starts with the worker's prefix. Both can find it and let people join.
    by_worker = {}
    # The proxy chooses at random, so a few requests can all go to the same one.
    for _ in range(40):
        created = site.create_class()
        by_worker[created["class_id"][0]] = created
        if len(by_worker) == 2:
            break
    assert set(by_worker) == {"a", "b"}
    for number, created in enumerate(by_worker.values()):
        found = site.ask("POST", "classes/find", {"code": created["code"]}, User_Agent=f"other {number}")
        assert found == {"class_id": created["class_id"]}
        body = {"code": created["code"], "name": "Anna"}
        assert site.ask("POST", f"classes/{created['class_id']}/members", body)["class_id"] == created["class_id"]
        with site.store() as store:
            ownership = SqlOwnership(classes, store.database, store.owner, store.clock_ns)
            owner = ownership.owner_of(created["class_id"])
            for name in ("Ana", "Eva", "Luis", "Pia"):
                site.ask("POST", f"es/classes/{created['class_id']}/members", body | {"name": name})
                assert owner and ownership.owner_of(created["class_id"]) == owner


@pytest.mark.usefixtures("built_lab")
def test_the_doctor_finds_no_problems(site: TwoWorkers) -> None:
    assert site.diagnose(site.workers["b"]) == {"OK"}


@pytest.mark.release("workers")
def test_the_nightly_backup_has_the_rooms_of_both_workers(site: TwoWorkers, tmp_path: Path) -> None:
    rooms = [new_room(site, sign, seed=1) for sign in "ab"]
    settings_file = tmp_path / "quorumscope.env"
    settings_file.write_text(f"{(RECIPES / 'quorumscope.env').read_text()}DATABASE_URL='{site.postgres.url}'\n")
    restored = back_up_and_restore(nightly_backup(), settings_file, tmp_path)
    assert [room for room in rooms if room not in restored] == []


def test_the_wrong_worker_refuses_a_room(site: TwoWorkers) -> None:
    room = new_room(site, "a", seed=1)
    for at, code in (("b", "wrong_worker"), (room, None)):
        line = Line(site, at)
        try:
            answer = line.ask("join", {"room": room})
        finally:
            line.close()
        assert answer.get("error", {}).get("code") == code


def test_the_wrong_worker_refuses_a_projector(site: TwoWorkers) -> None:
    created = site.create_class(at="a")
    class_id = created["class_id"]
    projector = site.ask("GET", f"classes/{class_id}", Authorization=f"Bearer {created['token']}")["projector"]
    with closing(Line(site, class_id)) as right, closing(Line(site, "b")) as wrong:
        assert right.ask("enter", {"token": projector})["role"] == "viewer"
        assert wrong.ask("enter", {"token": projector})["error"]["code"] == "wrong_worker"


def test_no_command_is_lost_if_a_worker_is_killed_or_the_database_restarts(site: TwoWorkers) -> None:
    drill = Drill(site, rooms=1)
    drill.suffer("worker a is killed", lambda: drill.kill("a"))
    drill.suffer("worker a is back", lambda: drill.bring_back("a"))
    drill.suffer("PostgreSQL restarts", site.postgres.restart)
    assert drill.end() > 9


@pytest.mark.browser
@pytest.mark.release("workers")
def test_whatever_fails_nothing_is_lost_and_everyone_returns_in_time(site: TwoWorkers, browser: Browser) -> None:
    drill = Drill(site, rooms=1)
    room = next(visitor.room for visitor in drill.visitors if visitor.room.startswith("a"))
    context = browser.new_context(ignore_https_errors=True)
    sandbox = context.new_page()
    sandbox.goto(f"{site.address}r/{room}")
    live(sandbox)
    projector = context.new_page()
    projector.goto(drill.projector_link)
    expect(projector.locator("#class-title")).to_have_text("Quorums", timeout=ANSWER_WITHIN_S * 1000)
    for page in (sandbox, projector):
        # A reload would lose this mark.
        page.evaluate("window.stays = true")
    all_faults = [
        ("worker a is killed", lambda: drill.kill("a")),
        ("worker a is back", lambda: drill.bring_back("a")),
        ("PostgreSQL restarts", site.postgres.restart),
        ("all is routed to b", lambda: drill.route(all_to_b=True)),
        ("and back", lambda: drill.route(all_to_b=False)),
    ]
    for name, fault in all_faults:
        drill.suffer(name, fault)
        # The pages still get news, like all viewers.
        for page in (sandbox, projector):
            before = page.evaluate(SEEN)
            assert before
            drill.until(lambda page=page, before=before: page.evaluate(SEEN) not in (before, None))
    context.close()
    assert drill.end() > 9 * len(all_faults)


class Homework:
    """A class with an assignment and ten students, on ``worker``."""

    def __init__(self, site: TwoWorkers) -> None:
        self._site = site
        created = site.create_class()
        self.class_id, self.code = created["class_id"], created["code"]
        self.worker = site.workers[self.class_id[0]]
        self._token = created["token"]
        self.ask("POST", "/chapters", chapter_of(*ITEMS))
        assign = {"type": "assign", "chapter": CHAPTER, "due_ms": now_ms() + 3_600_000}
        self.ask("POST", "/commands", {"command": assign})
        self.students = [self.ask("POST", "/members", {"code": self.code, "name": name}) for name in "ABCDEFGHIJ"]

    def ask(self, method: str, path: str, body: Any = None) -> Any:
        return self._site.ask(method, f"classes/{self.class_id}{path}", body, Authorization=f"Bearer {self._token}")

    def visit(self, *, as_teacher: bool) -> Visitor:
        """Start a teacher who writes, or a projector, and wait for their first frame."""
        (stage,) = self.ask("GET", "/export")["rooms"]
        token = self._token if as_teacher else self.ask("GET", "")["projector"]
        commands = writes("teacher") if as_teacher else None
        visitor = Visitor(self._site, stage["id"], token=token, class_id=self.class_id, commands=commands)
        visitor.start()
        until(lambda: visitor.heard)
        return visitor

    def hand_in(self, student: dict[str, str]) -> int:
        path = f"classes/{self.class_id}/assignments/{CHAPTER}/{ATTACK}"
        return self._site.call("POST", path, {"proof": BEST_ATTACK}, Authorization=f"Bearer {student['token']}")[0]

    def results(self) -> list[dict[str, Any]]:
        students = self.ask("GET", "/results")["students"][: len(self.students)]
        return [student["results"][CHAPTER][ATTACK] for student in students]

    def owner(self) -> str | None:
        with self._site.store() as store:
            return SqlOwnership(classes, store.database, store.owner, store.clock_ns).owner_of(self.class_id)


@pytest.mark.release("workers")
def test_hand_ins_and_the_projector_work_from_the_moment_their_worker_is_killed(site: TwoWorkers) -> None:
    homework = Homework(site)
    projector = homework.visit(as_teacher=False)
    homework.worker.kill()
    killed_s = time.monotonic()
    try:
        statuses = [homework.hand_in(student) for student in homework.students]
        # These have no worker in their address.
        for _ in range(10):
            site.ask("POST", "classes/find", {"code": homework.code})
        until(lambda: projector.lines > 1 and projector.heard[-1] > killed_s)
    finally:
        projector.leave()
        homework.worker.start()
        site.wait_for(homework.class_id[0])
    assert projector.faults == []
    assert statuses == [200] * 10
    assert [result["points"] for result in homework.results()] == [1] * 10


@contextmanager
def frozen(worker: Server) -> Iterator[None]:
    os.kill(worker.pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(worker.pid, signal.SIGCONT)


def test_a_worker_that_is_slow_keeps_its_class(site: TwoWorkers) -> None:
    homework = Homework(site)
    owner = homework.owner()
    with ThreadPoolExecutor() as threads, frozen(homework.worker):
        status = threads.submit(homework.hand_in, homework.students[0])
        # Longer than the time between two health checks.
        time.sleep(1.5)
        assert homework.owner() == owner
    assert (status.result(), homework.owner()) == (200, owner)


def test_a_worker_that_hangs_loses_its_class_and_changes_nothing_when_it_wakes_up(site: TwoWorkers) -> None:
    """There's no watchdog here, so the worker keeps its WebSockets, and the commands in them."""
    homework = Homework(site)
    teacher = homework.visit(as_teacher=True)
    assert homework.hand_in(homework.students[0]) == 200
    owner = homework.owner()
    # This stands in for a transaction of the worker: it has the same timeouts.
    with site.store() as store, store.database.engine.connect() as hanging, frozen(homework.worker):
        hanging.exec_driver_sql("BEGIN")
        hanging.execute(select(classes).where(classes.c.id == homework.class_id).with_for_update())
        with ThreadPoolExecutor(max_workers=12) as threads:
            pages = [
                threads.submit(site.call, "GET", path) for path in (f"class/{homework.class_id}", "static/1/icon.svg")
            ]
            statuses = list(threads.map(homework.hand_in, homework.students[1:]))
        assert statuses + [page.result()[0] for page in pages] == [200] * 11
        assert homework.owner() != owner
        accepted = len(teacher.promises)
        until(lambda: len(teacher.promises) > accepted + 1)
        results, connections = homework.results(), teacher.lines
        hanging.invalidate()
    site.wait_for(homework.class_id[0])
    # A change brings the class back, and the teacher follows.
    homework.ask("POST", "/members", {"code": homework.code, "name": "Late"})
    until(lambda: homework.owner() == owner and teacher.lines > connections)
    assert homework.results() == results
    assert [result["points"] for result in results] == [1] * 10
    teacher.end_with({"type": "pause"})
    until(lambda: not teacher.acts)
    teacher.leave()
    with site.store() as store:
        check_rooms(store, [teacher])
        commands = [entry.command for entry in store.entries(teacher.room)]
    assert len(set(commands)) == len(commands)
