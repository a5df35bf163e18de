"""The retention period deletes unused data and nothing else."""

import logging
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import update

from engine.model.commands import Crash
from engine.model.outcomes import Refused
from tests.support.school import School
from webapp.app import create_app
from webapp.classroom import views as class_views
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.people.admission import JoinRequest
from webapp.classroom.registry import Classes
from webapp.rooms.ownership import UNLOAD_AFTER_S
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Sharing
from webapp.rooms.views import ROOMS_AT_ONCE, retention_rules
from webapp.server.limits.retention import DAY_MS, Retention
from webapp.settings import ServerSettings
from webapp.store import tables


class House:
    """A school whose calendar the test controls."""

    def __init__(self, folder: Path) -> None:
        self.school = School(folder)
        self.site = self.school.site
        self.rests = 0
        self.now_ms = self.site.store.now_ms()
        self.site.store.clock_ns = lambda: self.now_ms * 1_000_000

    def retention(self, **days: int) -> Retention:
        settings = ServerSettings(**days)
        classes = self.school.classes
        retention = Retention(self._rest, lambda: self.now_ms)
        retention.rules += retention_rules(settings, self.site.store, self.site.rooms)
        retention.rules += class_views.retention_rules(settings, classes)
        return retention

    def _rest(self, _seconds: float) -> None:
        self.rests += 1

    def pass_days(self, days: int) -> None:
        """Unload everything, then let days pass."""
        self.site.pass_time(UNLOAD_AFTER_S + 2, tick_s=1)
        self.school.classes.tick()
        self.now_ms += days * DAY_MS

    def new_class(self, *students: str) -> str:
        row, _ = self.school.classes.create("Quorums")
        for name in students:
            self.school.classes.join(row.id, JoinRequest(name))
        return row.id

    def has(self, room: str) -> bool:
        return any(info.row.id == room for info in self.site.store.all_rooms())


@pytest.fixture
def house(tmp_path: Path) -> Iterator[House]:
    house = House(tmp_path)
    yield house
    house.school.close()


def test_by_default_nothing_expires(house: House) -> None:
    room = house.site.rooms.open("five-masters", 1)
    house.site.sharing.store_recording("shared", *house.site.rooms.log(room))
    house.new_class("Anna")
    house.new_class()
    house.pass_days(3 * 365)
    assert house.retention().sweep() == {}
    periods = {"keep_rooms_days": 1_000, "keep_recordings_days": 1_000, "keep_classes_days": 1_000}
    assert house.retention(**periods).sweep() == {"rooms": 1, "recordings": 1, "classes": 2}


@pytest.mark.parametrize(
    "path",
    ["r/{room}", "embed/{room}", "r/{room}/log.jsonl", "run/shared", "embed/shared", "teach/{class}", "class/{class}"],
)
def test_every_kind_of_opening_counts_as_use(tmp_path: Path, path: str) -> None:
    periods = {"keep_rooms_days": 10, "keep_recordings_days": 10, "keep_classes_days": 10}
    app, site = create_app(ServerSettings(data_dir=tmp_path, **periods), "threading")
    with closing(site):
        rooms, classes = site[Rooms], site[Classes]
        ids = {"room": rooms.open("five-masters", 1), "class": classes.create("Quorums")[0].id}
        Sharing(rooms, link_max=0).share_log(*rooms.log(ids["room"]), "shared")
        classes.close()
        rooms.owned.unload(rooms.owned)
        for column in (tables.rooms.c.used_ms, tables.classes.c.used_ms, tables.class_log.c.wall_ms):
            site.store.database.execute(update(column.table).values({column: column - 11 * DAY_MS}))

        assert app.test_client().get(path.format_map(ids)).status_code == 200

        opened = "rooms" if "{room}" in path else "classes" if "{class}" in path else "recordings"
        assert site.retention.sweep().keys() == {"rooms", "recordings", "classes"} - {opened}


def test_what_is_opened_during_a_sweep_stays(house: House) -> None:
    *_, last = (house.site.rooms.open("five-masters", 1) for _ in range(ROOMS_AT_ONCE + 1))
    house.pass_days(2)
    house.site.store.database.execute(update(tables.rooms).where(tables.rooms.c.id == last).values(created_ns=2**62))
    retention = house.retention(keep_rooms_days=1)
    retention._sleep = lambda _: house.site.rooms.row(last)
    assert retention.sweep() == {"rooms": ROOMS_AT_ONCE}
    assert house.has(last)


def test_a_class_without_students_or_its_own_chapters_is_deleted_after_a_month(house: House) -> None:
    classes = house.school.classes
    house.new_class()
    prepared, token = classes.create("Next term")
    classes.save_chapter(classes.access(token), None, ClassChapter(1, "Week 3", ()))
    kept = {prepared.id, house.new_class("Anna")}
    house.pass_days(30)
    assert house.retention(keep_classes_days=400).sweep() == {}
    house.pass_days(1)
    assert house.retention(keep_classes_days=400).sweep() == {"empty_classes": 1}
    assert {row.id for row in classes.store.all_classes()} == kept


def test_only_unused_rooms_are_deleted(house: House) -> None:
    rooms = house.site.rooms
    old, used, watched = (rooms.open("five-masters", 1) for _ in range(3))
    rooms.join(watched, lambda frame: None)
    house.pass_days(8)
    rooms.peek(used)
    house.pass_days(3)
    assert house.retention(keep_rooms_days=10).sweep() == {"rooms": 1}
    assert [house.has(room) for room in (old, used, watched)] == [False, True, True]
    rooms.leave(watched)
    house.pass_days(11)
    assert house.retention(keep_rooms_days=10).sweep() == {"rooms": 2}
    assert not house.has(watched)
    assert house.site.count("rooms") == house.site.count("log") == 0


def test_rooms_that_another_process_has_loaded_stay(house: House) -> None:
    room = house.site.rooms.open("five-masters", 1)
    house.site.rooms.load(room)
    other = House(house.site.path.parent)
    other.now_ms = house.now_ms + 12 * 3_600_000
    assert other.retention(keep_rooms_days=1).sweep() == {}
    house.pass_days(2)
    other.now_ms = house.now_ms
    assert other.retention(keep_rooms_days=1).sweep() == {"rooms": 1}
    other.school.close()


def test_many_rooms_are_deleted_in_small_batches(house: House) -> None:
    for _ in range(ROOMS_AT_ONCE * 2 + 1):
        house.site.rooms.open("five-masters", 1)
    house.pass_days(2)
    assert house.retention(keep_rooms_days=1).sweep() == {"rooms": ROOMS_AT_ONCE * 2 + 1}
    assert house.rests == 3, "it yields after each batch"


@pytest.mark.parametrize("opens_branch", [False, True])
def test_a_sandbox_is_kept_with_all_its_branches(house: House, opens_branch: bool) -> None:
    room = house.site.rooms.open("five-masters", 1)
    house.site.rooms.submit(room, "t", Crash("n1"))
    branch = house.site.sharing.fork(room, "t", 0)
    house.pass_days(2)
    house.site.rooms.peek(branch if opens_branch else room)
    assert house.retention(keep_rooms_days=1).sweep() == {}
    house.pass_days(2)
    assert house.retention(keep_rooms_days=1).sweep() == {"rooms": 2}


def test_recordings_have_their_own_retention_period(house: House) -> None:
    rooms = house.site.rooms
    room = rooms.open("five-masters", 1)
    row, entries = rooms.log(room)
    house.site.sharing.store_recording("shared", row, entries)
    house.pass_days(3)
    assert house.retention(keep_rooms_days=2).sweep() == {"rooms": 1}
    assert house.has("shared")
    assert house.retention(keep_recordings_days=2).sweep() == {"recordings": 1}
    assert not house.has("shared")


def test_an_inactive_class_is_deleted_with_all_its_data(house: House, caplog: pytest.LogCaptureFixture) -> None:
    quiet = house.new_class("Anna")
    stage = house.school.classes.state(quiet).lectures.stage
    busy = house.new_class()
    house.pass_days(20)
    assert house.retention(keep_rooms_days=1).sweep() == {}, "its rooms are the class's"
    house.school.classes.join(busy, JoinRequest("Anna"))
    # In the school, no time has passed. So the other class is still loaded, and counts as used.
    assert house.retention(keep_classes_days=10).sweep() == {"classes": 1}
    assert not house.has(stage)
    with pytest.raises(Refused, match="unknown_class"):
        house.school.classes.state(quiet)
    assert house.school.classes.state(busy).lectures.stage

    house.pass_days(20)
    house.now_ms += 40_000 * DAY_MS
    retention = house.retention(keep_classes_days=10)

    def stop(_seconds: float) -> None:
        if house.site.count("classes") == 0:
            raise InterruptedError

    retention._sleep = stop
    caplog.set_level(logging.INFO)
    with pytest.raises(InterruptedError):
        retention.sweep_forever()
    assert house.site.count("rooms") == 0
    assert busy not in caplog.text, "an id opens what it names"
