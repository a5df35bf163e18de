"""Two processes share a store, and each room belongs to one of them. Here, they're two sites in one process."""

import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from engine.model.commands import Crash, Restart, Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site, busy_room
from tests.support.school import School
from webapp.classroom.model.commands import ReplaceLink
from webapp.classroom.people.admission import JoinRequest
from webapp.rooms.ownership import CHECK_OWNERS_EVERY_S, UNLOAD_AFTER_S
from webapp.rooms.registry import new_id
from webapp.runs.commands import SetSpeed
from webapp.runs.replay import replay
from webapp.store.log_store import Entry, StoreFailed
from webapp.store.sql_store import SqlLogStore


class Two:
    """Two processes with one store. ``lost`` has the rooms that the first one lost to the other."""

    def __init__(self, folder: Path) -> None:
        self.one, self.other = Site(folder), Site(folder)
        self.lost: list[str] = []
        self.one.rooms.on_lost.append(self.lost.extend)
        self.room = self.one.rooms.open("five-masters", 1)

    def owner(self) -> str | None:
        return self.one.store.owner_of(self.room)

    def is_one_history(self) -> bool:
        """Check that the log has no gaps, and that its last owner shows the same."""
        row, entries = self.other.rooms.log(self.room)
        seqs = [entry.seq for entry in entries]
        return (
            seqs == list(range(1, len(seqs) + 1))
            and replay(row, entries).digest() == self.other.rooms.digest(self.room).digest
        )


@pytest.fixture
def two(tmp_path: Path) -> Iterator[Two]:
    two = Two(tmp_path)
    yield two
    two.one.rooms.close()
    two.other.rooms.close()


def join(site: Site, room: str) -> None:
    site.rooms.join(room, lambda frame: None)


def test_loaded_rooms_have_an_owner_and_others_have_none(two: Two) -> None:
    assert two.owner() is None
    join(two.one, two.room)
    assert two.owner() == two.one.store.owner
    two.one.rooms.leave(two.room)
    two.one.pass_time(UNLOAD_AFTER_S + 1, tick_s=1)
    assert not two.one.rooms.is_loaded(two.room)
    assert two.owner() is None
    branch = two.one.sharing.fork(two.room, "t", 0)
    assert two.one.store.owner_of(branch) == two.one.store.owner


def test_a_closing_process_releases_its_rooms(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = site.rooms.open("five-masters", 1)
    join(site, room)
    site.rooms.close()
    assert Site(tmp_path).store.owner_of(room) is None


def test_a_process_notices_a_lost_room_within_a_second(two: Two) -> None:
    join(two.one, two.room)
    retained = two.one.rooms.open("five-masters", 2)
    join(two.one, retained)
    join(two.other, two.room)
    assert two.owner() == two.other.store.owner
    two.one.pass_time(CHECK_OWNERS_EVERY_S + 0.1)
    assert two.lost == [two.room]
    assert (two.one.rooms.is_loaded(two.room), two.one.rooms.is_loaded(retained)) == (False, True)
    # Its viewers leave then, and that isn't an error.
    two.one.rooms.leave(two.room)
    two.one.pass_time(CHECK_OWNERS_EVERY_S + 0.1)
    assert two.lost == [two.room]


def test_a_failing_store_does_not_unload_rooms(two: Two, monkeypatch: pytest.MonkeyPatch) -> None:
    join(two.one, two.room)

    def fails(*_args: object) -> set[str]:
        raise StoreFailed("the connection broke")

    with monkeypatch.context() as patched:
        patched.setattr(SqlLogStore, "lost", fails)
        join(two.other, two.room)
        two.one.pass_time(3)
    assert two.lost == []
    two.one.pass_time(CHECK_OWNERS_EVERY_S + 0.1)
    assert two.lost == [two.room]


def test_a_former_owner_is_refused_and_its_viewers_reconnect(two: Two) -> None:
    lost: list[str] = []
    two.one.rooms.on_lost.append(lost.extend)
    join(two.one, two.room)
    two.one.rooms.submit(two.room, "one", Crash("n1"))
    join(two.other, two.room)
    two.other.rooms.submit(two.room, "other", Crash("n2"))
    with pytest.raises(Refused, match="moved"):
        two.one.rooms.submit(two.room, "one", Crash("n3"))
    # It doesn't take the room back. Otherwise both would keep taking it from each other.
    assert (lost, two.one.rooms.is_loaded(two.room)) == ([two.room], False)
    assert two.owner() == two.other.store.owner
    # The next request that's routed here takes the room, and sees the log's state.
    assert two.one.keyframe(two.room).seq == 2
    assert two.owner() == two.one.store.owner
    two.one.rooms.submit(two.room, "one", Crash("n3"))
    with pytest.raises(Refused, match="moved"):
        two.other.rooms.submit(two.room, "other", Crash("n4"))
    assert two.is_one_history()


def test_a_stale_owner_of_an_idle_log_is_refused_too(two: Two) -> None:
    """The seq would be the next one, but the other process may be about to use it."""
    join(two.one, two.room)
    join(two.other, two.room)
    with pytest.raises(Refused, match="moved"):
        two.one.rooms.submit(two.room, "one", Crash("n1"))
    assert two.one.rooms.log(two.room)[1] == []


def test_reading_a_room_does_not_take_it(two: Two) -> None:
    join(two.one, two.room)
    two.one.rooms.submit(two.room, "t", Write("A", "x", "one"))
    peeked = two.other.rooms.peek(two.room)
    assert peeked.seq == 1
    two.other.rooms.log(two.room)
    two.other.sharing.copy(two.room, None, "guest")
    two.other.sharing.share(two.room, None)
    two.other.sharing.branches(two.room)
    assert two.owner() == two.one.store.owner
    assert not two.other.rooms.is_loaded(two.room)
    two.one.rooms.submit(two.room, "t", Crash("n1"))


def test_an_append_with_an_unknown_result_is_never_repeated(two: Two, monkeypatch: pytest.MonkeyPatch) -> None:
    join(two.one, two.room)
    append = SqlLogStore.append

    def breaks(store: SqlLogStore, room_id: str, entry: Entry) -> None:
        append(store, room_id, entry)
        raise StoreFailed("the connection broke")

    with monkeypatch.context() as patched:
        patched.setattr(SqlLogStore, "append", breaks)
        with pytest.raises(Refused, match="the connection broke"):
            two.one.rooms.submit(two.room, "t", Crash("n1"))
    with pytest.raises(Refused, match="moved"):
        two.one.rooms.submit(two.room, "t", Crash("n2"))
    assert two.one.frames[-1].seq == 1
    two.one.rooms.submit(two.room, "t", Restart("n1"))
    assert [entry.seq for entry in two.one.rooms.log(two.room)[1]] == [1, 2]
    assert two.is_one_history()


def test_other_rooms_continue_while_a_log_is_reloaded(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = busy_room(site)
    # This process's own append seemed to fail, but it's in the log.
    last = site.store.entries(room)[-1]
    site.store.append(room, Entry(last.seq + 1, site.rooms.row(room).clock_us, "t", '{"type":"set_speed","speed":0.3}'))
    free: list[bool] = []

    def yield_control() -> None:
        def take() -> None:
            if got := site.rooms.lock.acquire(timeout=5):
                site.rooms.lock.release()
            free.append(got)

        thread = threading.Thread(target=take)
        thread.start()
        thread.join(10)

    site.rooms.yield_control = yield_control
    viewers = site.rooms.owned[room].viewers
    with pytest.raises(Refused, match="moved"):
        site.rooms.submit(room, "t", SetSpeed(0.2))
    assert free
    assert all(free)
    assert site.rooms.owned[room].viewers == viewers == 1
    shown = site.frames[-1]
    assert (shown.is_keyframe, shown.seq) == (True, last.seq + 1)


def test_ids_start_like_the_id_of_their_class(two: Two) -> None:
    sharing, rooms = two.one.sharing, two.one.rooms
    assert {new_id("a")[0] for _ in range(20)} == {"a"}
    assert len({new_id("a") for _ in range(100)}) == 100
    assert not any(new_id().startswith("-") for _ in range(1_000))
    for _ in range(3):
        assert rooms.open("five-masters", 1, shard="b").startswith("b")
        assert two.one.sharing.fork(two.room, "t", 0)[0] == two.room[0]
        assert sharing.copy(two.room, None, "t", shard="c").startswith("c")
    packed = sharing.share(two.room, None).packed
    assert packed is not None
    assert sharing.unpack(packed, "t", shard="d").startswith("d")


def test_acting_in_a_class_takes_it_and_reading_does_not(tmp_path: Path) -> None:
    here, there = School(tmp_path), School(tmp_path)
    gone: list[str] = []
    here.classes.on_lost.append(gone.extend)
    row, token = here.classes.create("Quorums")
    class_id, access = row.id, here.classes.access(token)
    here.classes.arrive(access, "sid")
    assert here.classes.state(class_id).lectures.stage[0] == class_id[0]
    # Reading doesn't take the class from its owner.
    assert there.classes.state(class_id).title == "Quorums"
    assert there.classes.by_code(row.code or "") == class_id
    here.site.wall_s += 2
    here.classes.tick()
    assert (gone, class_id in there.classes.loaded) == ([], False)
    # Acting does.
    there.classes.join(class_id, JoinRequest("Anna"))
    with pytest.raises(Refused, match="moved"):
        here.classes.do(access, ReplaceLink())
    assert (gone, class_id in here.classes.loaded) == (["sid"], False)
    assert "m1" in here.classes.state(class_id).people.members
    there.classes.join(class_id, JoinRequest("Ben"))
    log = here.classes.store.class_entries(class_id)
    assert [entry.seq for entry in log] == [1, 2, 3, 4, 5]
    here.close()
    there.close()
