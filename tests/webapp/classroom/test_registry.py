"""Classes in a process: a failing store, other processes, updates, and requests that overlap."""

import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import sqlalchemy.event
from flask_socketio.test_client import SocketIOTestClient

from engine.model.commands import Crash
from engine.model.outcomes import Refused
from tests.support.school import SANDBOX, Hall
from tests.support.socket_client import socket_client
from webapp.app import create_app
from webapp.classroom.classroom import Classroom
from webapp.classroom.model import commands as c
from webapp.classroom.model.events import LinkReplaced
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import JoinRequest
from webapp.classroom.registry import Classes
from webapp.settings import ServerSettings
from webapp.store.log_store import StoreFailed
from webapp.store.sql_store import SqlClassStore


def fails(*_args: object, **_more: object) -> None:
    raise StoreFailed("database or disk is full")


def titles_sent(hall: Hall) -> list[str]:
    return [value.title for event, value, to in hall.emitted if event == "class" and to.startswith("class:")]


def test_what_cannot_be_stored_does_not_happen(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.AskQuestion())
    before = hall.classes.read(hall.id).overview(hall.teacher)
    with monkeypatch.context() as patched:
        patched.setattr(SqlClassStore, "append_to_class", fails)
        assert hall.refused(anna, c.Vote(1, 0)) == "not_stored"
        for command in (c.SetMode("solo"), c.AdvanceQuestion("answered"), c.EndLive(), c.RemoveMembers(("m1",))):
            assert hall.refused(hall.teacher, command) == "not_stored"
        for act in (lambda: hall.join("Ben"), hall.open):
            with pytest.raises(StoreFailed):
                act()
        patched.setattr(SqlClassStore, "mark_deleted", fails)
        with pytest.raises(StoreFailed):
            hall.classes.delete(hall.id)
    assert (hall.classes.read(hall.id).overview(hall.teacher), hall.out, hall.site.count("classes")) == (before, [], 1)
    hall.do(anna, c.Vote(1, 0))


def test_two_processes_do_not_overwrite_each_other(hall: Hall) -> None:
    first, anna, lost = hall.classes, hall.join("Anna"), list[str]()
    first.on_lost.append(lost.extend)
    hall.restart().do(hall.teacher, c.RemoveMembers(("m1",)))
    with pytest.raises(Refused, match="moved"):
        first.do(hall.teacher, c.RenameClass("Reads"))
    assert lost == ["teacher", "m1"]
    with pytest.raises(Refused, match="removed"):
        first.access(first.tokens.sign(anna))
    first.do(hall.teacher, c.RenameClass("Reads"))


def test_a_class_is_unloaded_when_everyone_has_left(hall: Hall) -> None:
    hall.wait(1000)
    assert hall.id in hall.classes.loaded
    hall.classes.depart(hall.teacher, "teacher")
    hall.wait(1000)
    assert hall.id not in hall.classes.loaded
    hall.teach(c.RenameClass("Reads"))


def test_an_error_in_one_class_does_not_stop_the_others(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    other, update = hall.open()[0], Classroom._update
    monkeypatch.setattr(Classroom, "_update", lambda found: update(found) if found.row.id == other else {}["m1"])
    hall.wait()
    assert [to for event, _, to in hall.emitted if event == "class"] == [f"class:{other}"]


def test_larger_classes_get_fewer_updates(hall: Hall) -> None:
    for number in range(400):
        hall.classes.arrive(hall.viewer, f"{number}")
    for title, seconds in (("One", 1), ("Two", 0.15), ("Three", 0.15)):
        hall.teach(c.RenameClass(title))
        hall.wait(seconds)
    assert titles_sent(hall) == ["One", "Three"]


def test_in_a_large_class_only_the_counts_for_students_wait(hall: Hall) -> None:
    def votes_sent_within(seconds: float) -> dict[str, int]:
        hall.emitted.clear()
        hall.wait(seconds)
        return {to: value.poll.votes for event, value, to in hall.emitted if event == "class"}

    anna, ben = hall.fill(2)
    for number in range(400):
        hall.classes.arrive(ben, f"{number}")
    hall.classes.arrive(hall.viewer, "projector")
    hall.teach(SANDBOX, c.AskQuestion())
    hall.wait()

    hall.do(anna, c.Vote(1, 3))
    assert votes_sent_within(0.3) == {"teacher": 1, "projector": 1}
    assert [(to, value.choice) for event, value, to in hall.emitted if event == "own_view"] == [("m1", 3)]
    assert votes_sent_within(0.3) == {}
    assert votes_sent_within(2) == {f"class:{hall.id}": 1}
    hall.teach(c.AdvanceQuestion("answered"))
    assert votes_sent_within(0.3) == {f"class:{hall.id}": 1}
    assert votes_sent_within(2) == {}


def test_a_vote_takes_one_statement_and_moves_no_one(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.AskQuestion())
    hall.wait()
    moved: list[str] = []
    hall.classes.on_moved.append(moved.extend)
    statements: list[object] = []
    engine = hall.site.store.database.engine
    sqlalchemy.event.listen(engine, "before_cursor_execute", lambda *statement: statements.append(statement))

    hall.do(anna, c.Vote(1, 0))
    assert len(statements) == 1
    hall.wait()
    assert moved == []


def test_people_who_enter_between_updates_learn_about_reverted_changes(hall: Hall) -> None:
    hall.wait()
    hall.teach(c.RenameClass("Typo"))
    hall.classes.read(hall.id).send_overview(hall.viewer, "late")
    hall.teach(c.RenameClass("Quorums"))
    hall.wait()
    assert titles_sent(hall) == ["Quorums", "Quorums"]


def test_a_dead_connection_does_not_keep_updates_from_others(hall: Hall) -> None:
    anna, *_ = hall.fill(3)
    hall.classes.emit.append(lambda _event, _value, to: hall.classes.depart(anna, "m1") if to == "m1" else None)
    hall.wait()
    assert {"m2", "m3"} <= {to for event, _, to in hall.emitted if event == "own_view"}


def test_classes_load_without_a_database() -> None:
    modules = "webapp.classroom.people.personal_data, webapp.classroom.registry"
    without = f"import sys; sys.modules['sqlalchemy'] = None; import {modules}"
    subprocess.run([sys.executable, "-c", without], check=True)


# While a room is copied or loaded, other requests run and may change the class.


def once(act: Callable[[], object]) -> Callable[[], None]:
    acts = [act]

    def first_time() -> None:
        if acts:
            acts.pop()()

    return first_time


@pytest.fixture
def anna(hall: Hall) -> Access:
    """A student who is about to get a copy."""
    hall.teach(SANDBOX)
    hall.submit(Crash("n1"))
    hall.teach(c.SetMode("solo"))
    return hall.join("Anna")


@pytest.mark.parametrize("command", [c.SetMode("watch"), c.SetMode("together"), c.EndLive(), c.GoToItem("scale", 5)])
def test_a_copy_is_discarded_if_the_class_has_moved_on(hall: Hall, anna: Access, command: c.ClassCommand) -> None:
    hall.site.rooms.yield_control = once(lambda: hall.teach(command))
    hall.do(anna, c.RequestPlace())
    assert (hall.state.live.copies, hall.state.live.clients) == ({}, {})


def test_a_student_who_is_removed_during_the_copy_does_not_get_it(hall: Hall, anna: Access) -> None:
    hall.site.rooms.yield_control = once(lambda: hall.teach(c.RemoveMembers(("m1",))))
    with pytest.raises(Refused, match="removed"):
        hall.place(anna)
    assert hall.state.live.copies == {}


def test_a_class_that_is_deleted_during_the_copy_leaves_no_room(hall: Hall, anna: Access) -> None:
    hall.site.rooms.yield_control = once(lambda: hall.classes.delete(hall.id))
    with pytest.raises(Refused):
        hall.place(anna)
    assert hall.site.count("rooms") == 0


def test_a_link_that_is_revoked_during_a_request_changes_nothing(hall: Hall) -> None:
    revoke = once(lambda: hall.classes.record(hall.id, "teacher", [LinkReplaced("new")]))
    hall.site.rooms.yield_control = revoke
    with pytest.raises(Refused, match="revoked"):
        hall.teach(c.GoToItem("replication", 9))
    assert not hall.state.live.is_on


def test_tabs_that_ask_together_get_one_copy(hall: Hall, anna: Access) -> None:
    rooms, tabs = hall.site.count("rooms"), [threading.Thread(target=hall.place, args=(anna,)) for _ in range(4)]
    for tab in tabs:
        tab.start()
    for tab in tabs:
        tab.join(10)
    assert hall.site.count("rooms") == rooms + 1


def test_loading_a_room_for_two_people_cannot_deadlock(hall: Hall, anna: Access) -> None:
    rooms, loading, may_continue = hall.site.rooms, threading.Event(), threading.Event()
    hall.teach(c.SetMode("together"))
    rooms.owned.clear()
    rooms.yield_control = once(lambda: (loading.set(), may_continue.wait(10)))
    watching = threading.Thread(target=rooms.join, args=(hall.state.lectures.stage, lambda _: None), daemon=True)
    placing = threading.Thread(target=hall.place, args=(anna,), daemon=True)
    watching.start()
    assert loading.wait(10)
    placing.start()
    placing.join(0.1)
    assert placing.is_alive()
    assert rooms.lock.acquire(timeout=5), "all rooms wait while one is loaded"
    rooms.lock.release()
    may_continue.set()
    for thread in (watching, placing):
        thread.join(10)
    assert hall.state.live.clients == {"m1": "A"}


class Entering:
    """A live class in the whole application, and a student's connection."""

    def __init__(self, classes: Classes, line: SocketIOTestClient) -> None:
        self.classes, self.line = classes, line
        row, token = classes.create("Quorums")
        self.teacher, self.token = classes.access(token), classes.join(row.id, JoinRequest("Anna"))
        classes.do(self.teacher, SANDBOX)
        self.state = classes.state(row.id)

    def ask(self, event: str, **request: object) -> str:
        """Return the error code, or "" if the request is accepted."""
        return self.line.emit(event, request, callback=True).get("error", {}).get("code", "")

    def remove(self) -> None:
        self.classes.do(self.teacher, c.RemoveMembers(("m1",)))

    def enter_while(self, act: Callable[[], object]) -> None:
        """Run a function after the token has been checked."""
        use, meanwhile = self.classes.use, once(act)
        self.classes.use = lambda class_id: (meanwhile(), use(class_id))[1]
        self.line.emit("enter", {"token": self.token})


@pytest.fixture
def entering(tmp_path: Path) -> Iterator[Entering]:
    _, site = create_app(ServerSettings(data_dir=tmp_path), async_mode="threading")
    yield Entering(site[Classes], socket_client(site))
    site.close()


def test_a_student_who_is_removed_while_the_room_loads_gets_no_frame(entering: Entering) -> None:
    rooms, stage = entering.classes.rooms, entering.state.lectures.stage
    rooms.submit(stage, "teacher", Crash("n1"))
    rooms.owned.clear()
    assert not entering.ask("enter", token=entering.token)
    rooms.yield_control = once(entering.remove)
    assert (entering.ask("join", room=stage), rooms.owned[stage].viewers) == ("not_in_class", 0)
    assert {"access_ended", "frame"} & {event["name"] for event in entering.line.get_received()} == {"access_ended"}


def test_a_student_who_is_removed_while_entering_is_not_in_the_class(entering: Entering) -> None:
    removing = threading.Thread(target=entering.remove)
    entering.enter_while(lambda: (removing.start(), removing.join(0.1)))
    removing.join(10)
    assert not entering.classes.read(entering.teacher.class_id).here
    assert "access_ended" in [received["name"] for received in entering.line.get_received()]


def test_a_connection_can_close_while_entering(entering: Entering, caplog: pytest.LogCaptureFixture) -> None:
    entering.enter_while(entering.line.disconnect)
    assert not (entering.line.is_connected() or entering.classes.read(entering.teacher.class_id).here or caplog.records)


def test_students_get_only_rooms_that_they_may_watch_now(entering: Entering) -> None:
    """The server stops sending the others, even if the student's page never asks for another room."""
    classes, teacher, rooms = entering.classes, entering.teacher, entering.classes.rooms
    assert not entering.ask("enter", token=entering.token)

    def viewers(room: str) -> int:
        classes.read(teacher.class_id)._updated_s = 0.0
        classes.tick()
        return rooms.owned[room].viewers

    for before, change in (
        (c.SetMode("watch"), c.SetStage(rooms.open("ring", None, teacher.class_id))),
        (c.SetMode("together"), SANDBOX),
        (c.SetMode("solo"), c.SetMode("watch")),
        (c.SetMode("solo"), c.AskQuestion()),
        (c.SetMode("solo"), c.EndLive()),
    ):
        classes.do(teacher, before)
        classes.do(classes.access(entering.token), c.RequestPlace())
        assert (room := entering.state.lectures.room_of("m1"))
        assert (entering.ask("join", room=room), viewers(room)) == ("", 1)
        classes.do(teacher, change)
        assert viewers(room) == 0, change
