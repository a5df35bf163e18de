"""A shared run is the same for everyone and can't be changed."""

import json
from collections.abc import Callable

import pytest

from engine.model.commands import Configure, Gossip, Write
from engine.model.outcomes import Refused
from tests.support.clients import Client, fold, lasting, too_long_for_a_link
from tests.support.fixtures import export
from tests.support.rooms import Site, busy_room
from tests.support.server import UNLIMITED, Server
from webapp.runs.commands import Compare, Pause, SetSpeed
from webapp.runs.replay import LINK_MAX, replay
from webapp.store.log_store import NOBODY, ClassRow
from webapp.store.sql_store import SqlClassStore

Make = Callable[..., Client]

# The test sends hundreds of commands, to make the log too long for a link.
SETTINGS = UNLIMITED


def test_a_short_log_fits_into_a_link_and_is_unpacked_unchanged(site: Site) -> None:
    room = busy_room(site)
    row, log = site.rooms.log(room)
    shared = site.sharing.share(room, None)
    assert shared.packed is not None
    assert shared.run is None
    assert len(shared.packed) <= LINK_MAX
    assert (shared.at_us, shared.entries, shared.digest) == (row.clock_us, len(log), site.rooms.digest(room).digest)
    copy = site.sharing.unpack(shared.packed, "guest")
    came = site.rooms.digest(copy)
    assert (came.digest, came.at_us) == (shared.digest, shared.at_us)
    assert site.keyframe(copy).changes == site.keyframe(room).changes
    assert not site.keyframe(copy).pace.running
    assert site.rooms.row(copy).tree_id == copy


def test_a_recording_can_end_earlier(site: Site) -> None:
    room = busy_room(site)
    row, log = site.rooms.log(room)
    at_us = log[50].at_us
    shared = site.sharing.share(room, at_us)
    assert shared.packed is not None
    assert (shared.at_us, shared.digest) == (at_us, replay(row, log, until_us=at_us).digest())
    for copy in (site.sharing.unpack(shared.packed, "guest"), site.sharing.copy(room, at_us, "guest")):
        assert site.rooms.digest(copy).digest == shared.digest
        copied = site.rooms.log(copy)[1][: shared.entries]
        assert [entry.command for entry in copied] == [entry.command for entry in log[: shared.entries]]
    assert site.sharing.share(room, row.clock_us * 3).digest == site.rooms.digest(room).digest


def test_a_log_from_elsewhere_names_no_member_of_the_class(site: Site) -> None:
    classes = SqlClassStore(site.store)
    for class_id in ("one", "other"):
        classes.create_class(ClassRow(class_id, class_id))

    def actors(class_id: str) -> set[str]:
        return {entry.actor for room in classes.class_room_ids(class_id) for entry in site.store.entries(room)}

    room = site.rooms.open("five-masters", 1, "one")
    for actor in ("m1", "teacher"):
        site.rooms.submit(room, actor, Gossip())
    packed = site.sharing.share(room, None).packed
    assert packed is not None
    unpacked = site.sharing.unpack(packed, "m2", "other")
    site.sharing.copy(room, None, "m2", "other")
    site.sharing.copy(site.sharing.copy(unpacked, None, "m2"), None, "m2", "other")
    assert actors("other") == {"m2", NOBODY}
    site.sharing.copy(room, None, "m2", "one")
    assert actors("one") == {"m1", "m2", "teacher"}


def long_room(site: Site) -> str:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", SetSpeed(1.0))
    for text in too_long_for_a_link():
        site.rooms.submit(room, "t", Write("A", "x", text))
        site.pass_time(0.1)
    return room


def test_a_long_log_is_stored_as_a_recording(site: Site) -> None:
    room = long_room(site)
    shared = site.sharing.share(room, None)
    assert shared.packed is None
    assert shared.run is not None
    row, log = site.rooms.log(shared.run)
    assert row.is_recording
    assert replay(row, log).digest() == shared.digest
    with pytest.raises(Refused, match="is_recording"):
        site.rooms.join(shared.run, lambda frame: None)
    copies = [site.sharing.copy(shared.run, at_us, "guest") for at_us in (None, log[10].at_us)]
    assert site.rooms.digest(copies[0]).digest == shared.digest
    assert site.rooms.digest(copies[1]).digest == replay(row, log, until_us=log[10].at_us).digest()
    assert site.rooms.peek(shared.run).changes == site.keyframe(copies[0]).changes
    assert site.sharing.branches(room).branches[0].room == room
    assert len(site.sharing.branches(room).branches) == 1, "a shared run isn't a branch"


def test_a_run_with_too_many_events_does_not_fit_into_a_link(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.rooms.sharing.PACKED_WORK_MAX", 2_000)
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", SetSpeed(1.0))
    site.rooms.submit(room, "t", Configure(gossip_every_us=20))
    assert site.sharing.share(room, None).packed is not None
    site.pass_time(0.5)
    shared = site.sharing.share(room, None)
    assert (shared.packed is None, shared.run is None) == (True, False)
    assert site.rooms.digest(site.sharing.copy(shared.run or "", None, "guest")).digest == shared.digest


def test_a_paused_room_is_not_paused_again(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.submit(room, "t", Pause())
    assert len(site.rooms.log(site.sharing.copy(room, None, "guest"))[1]) == 1


@pytest.mark.slow
def test_other_rooms_continue_during_a_replay(site: Site) -> None:
    room, other = long_room(site), site.rooms.open("five-masters", 2)
    site.rooms.leave(room)
    site.rooms.join(other, lambda frame: None)
    site.rooms.submit(other, "t", SetSpeed(1.0))
    site.rooms.submit(other, "t", Configure(gossip_every_us=10_000))
    site.rooms.yield_control = lambda: site.pass_time(0.05)
    for work in (lambda: site.sharing.copy(room, None, "guest"), lambda: site.sharing.fork(room, "t", 10**9)):
        count = len(site.frames)
        work()
        assert {frame.room for frame in site.frames[count:]} == {other}
        assert len(site.frames) > count + 10
    count = len(site.frames)
    site.rooms.submit(room, "t", Compare(Configure(w=1)))
    assert len([frame for frame in site.frames[count:] if frame.room == other]) > 10
    comparison = next(frame.comparison for frame in site.frames[count:] if frame.room == room)
    assert comparison is not None
    assert comparison[0].at_us == 0


def _ready(client: Make) -> Client:
    viewer = client()
    viewer.open()
    viewer.do("set_speed", speed=0.1)
    viewer.do("write", client="A", key="x", value="one")
    viewer.do("compare", settings={"w": 1})
    viewer.until(lambda: any(o["outcome"] == "ok" for o in viewer.operations()))
    return viewer


@pytest.mark.slow
def test_a_link_works_on_another_site(client: Make, server: Server) -> None:
    teacher, student = _ready(client), client()
    teacher.do("pause")
    shared = teacher.ask("share", {})
    digest_of_all = teacher.ask("digest", {})
    assert (shared["digest"], shared["at_us"], shared["entries"]) == (
        digest_of_all["digest"],
        digest_of_all["at_us"],
        digest_of_all["seq"],
    )
    whole = student.enter("unpack", packed=shared["packed"])
    assert student.ask("digest", {}) == digest_of_all
    assert whole["comparison"]
    assert lasting(fold([whole])) == lasting(fold([teacher.resync()]))
    before = teacher.resync()
    student.do("crash", node="n1")
    assert teacher.resync() == before
    header, *lines = export(server, student.room).splitlines()
    assert json.loads(header)["clock_us"] == shared["at_us"]
    assert len(lines) == shared["entries"] + 1


def test_a_running_room_can_be_copied(client: Make) -> None:
    teacher, student = _ready(client), client()
    whole = student.enter("copy", room=teacher.room, at_us=0)
    assert whole["now_us"] == 0
    assert not whole["pace"]["running"]
    assert student.enter("copy", room=teacher.room)["now_us"] > 0
    assert teacher.resync()["pace"]["running"]
    assert student.ask("copy", {"room": "nosuchroom"})["error"]["code"] == "unknown_room"


@pytest.mark.slow
def test_a_recording_can_only_be_viewed_and_copied(client: Make) -> None:
    viewer, other = client(), client()
    viewer.open()
    viewer.fill_log()
    shared = viewer.ask("share", {})
    assert shared["packed"] is None
    assert other.ask("join", {"room": shared["run"]})["error"]["code"] == "is_recording"
    assert other.ask("resync", {})["error"]["code"] == "not_in_a_room"
    peeked = other.ask("peek", {"room": shared["run"]})["frame"]
    assert lasting(fold([peeked])) == lasting(fold([viewer.resync()]))
    other.enter("copy", room=shared["run"])
    assert other.ask("digest", {})["digest"] == shared["digest"]
    assert other.ask("rename", {"room": shared["run"], "name": "mine"})["error"]["code"] == "other_branch_tree"
