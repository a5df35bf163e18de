"""Two workers, PostgreSQL, and Caddy, as in the docs' recipe. Whatever fails, people can continue."""

import time
from collections.abc import Iterator
from contextlib import closing

import pytest
from playwright.sync_api import Browser, expect

from tests.deployment.faults import Drill
from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, ITEMS, now_ms
from tests.support.browser.pages import live
from tests.support.classroom import chapter_of
from tests.support.deployment.line import Line, new_room
from tests.support.deployment.site import ANSWER_WITHIN_S, TwoWorkers
from tests.support.deployment.visitors import Visitor
from tests.support.server import until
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
    created = site.ask("POST", "classes?at=a", {"title": "Quorums"})
    class_id = created["class_id"]
    projector = site.ask("GET", f"classes/{class_id}", Authorization=f"Bearer {created['token']}")["projector"]
    with closing(Line(site, class_id)) as right, closing(Line(site, "b")) as wrong:
        assert right.ask("enter", {"token": projector})["role"] == "viewer"
        assert wrong.ask("enter", {"token": projector})["error"]["code"] == "wrong_worker"


@pytest.mark.browser
@pytest.mark.parametrize("faults", [2, pytest.param(5, marks=pytest.mark.release("workers"))])
def test_whatever_fails_nothing_is_lost_and_everyone_returns_in_time(
    site: TwoWorkers, browser: Browser, faults: int
) -> None:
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
    for name, fault in all_faults[:faults]:
        drill.suffer(name, fault)
        # The pages still get news, like all viewers.
        for page in (sandbox, projector):
            before = page.evaluate(SEEN)
            assert before
            drill.until(lambda page=page, before=before: page.evaluate(SEEN) not in (before, None))
    context.close()
    assert drill.end() > 9 * faults


def test_hand_ins_and_the_projector_work_from_the_moment_their_worker_is_killed(site: TwoWorkers) -> None:
    created = site.create_class()
    path, teacher = f"classes/{created['class_id']}", f"Bearer {created['token']}"
    site.ask("POST", f"{path}/chapters", chapter_of(*ITEMS), Authorization=teacher)
    assign = {"type": "assign", "chapter": CHAPTER, "due_ms": now_ms() + 3_600_000}
    site.ask("POST", f"{path}/commands", {"command": assign}, Authorization=teacher)
    students = [site.ask("POST", f"{path}/members", {"code": created["code"], "name": name}) for name in "ABCDEFGHIJ"]
    hand_in = f"{path}/assignments/{CHAPTER}/{ATTACK}"
    (stage,) = site.ask("GET", f"{path}/export", Authorization=teacher)["rooms"]
    projector_token = site.ask("GET", path, Authorization=teacher)["projector"]
    projector = Visitor(site, stage["id"], token=projector_token, class_id=created["class_id"])
    projector.start()
    until(lambda: projector.heard)
    worker = site.workers[created["class_id"][0]]
    worker.kill()
    killed_s = time.monotonic()
    try:
        answers = [
            site.call("POST", hand_in, {"proof": BEST_ATTACK}, Authorization=f"Bearer {student['token']}")
            for student in students
        ]
        # These have no worker in their address.
        for _ in range(10):
            site.ask("POST", "classes/find", {"code": created["code"]})
        until(lambda: projector.lines > 1 and projector.heard[-1] > killed_s)
    finally:
        projector.leave()
        worker.start()
    assert projector.faults == []
    assert [status for status, _, _ in answers] == [200] * 10
    results = site.ask("GET", f"{path}/results", Authorization=teacher)["students"]
    assert [student["results"][CHAPTER][ATTACK]["points"] for student in results] == [1] * 10
