"""After an upgrade, all rooms and classes of an older schema are still there."""

import sqlite3
import time
from pathlib import Path

import pytest

from tests.support.rooms import Site
from tests.webapp.classroom.test_state import School
from webapp.classroom.commands import RenameClass
from webapp.store.log_store import RoomRow, StoreFailed
from webapp.store.migrations import HEAD
from webapp.store.opening import open_file
from webapp.store.sql_logs import SqlLogStore

SAMPLES = Path(__file__).parent / "samples"

# The operations in the sample's first room.
OUTCOMES = [("apple", "ok"), ("apple", "ok"), ("pear", "pending")]
KEYS_OF_3 = [
    "WyJ2My1jbGFzcyIsIm8iLDBd.kifLb0WICRhrWIvuL_q7eRj5BO4",
    "WyJ2My1jbGFzcyIsIm0iLCJtMSJd.UkQ00O8AEhc1ZHPxP_u4Y0zRm6g",
]


def old_file(folder: Path, schema: int) -> Path:
    path = folder / "rooms.sqlite3"
    db = sqlite3.connect(path)
    db.executescript((SAMPLES / f"schema_{schema}.sql").read_text())
    db.close()
    return path


def test_a_database_of_schema_1_is_migrated_in_place(tmp_path: Path) -> None:
    path = old_file(tmp_path, 1)
    upgraded_ms = time.time_ns() // 1_000_000
    store = SqlLogStore(open_file(path))
    row, entries = store.room("v1-first"), store.entries("v1-first")
    assert row == RoomRow("v1-first", 2, "five-masters", 42, 501_064, root="v1-first")
    assert [entry.seq for entry in entries] == list(range(1, 9))
    assert store.branch_tree("v1-second") == [(RoomRow("v1-second", 2, "sleeping-node", 7, root="v1-second"), 0)]
    held = [(room.row.id, room.created_at, room.owner) for room in store.all_rooms()]
    assert held == [(name, "2026-11-24 23:28:49", None) for name in ("v1-first", "v1-second")]
    assert store.unused(upgraded_ms, sealed=False) == [], "the retention period starts with the upgrade"
    store.close()
    assert SqlLogStore(open_file(path)).entries("v1-first") == entries


def test_an_old_room_continues(tmp_path: Path) -> None:
    old_file(tmp_path, 1)
    site = Site(tmp_path)
    site.rooms.join("v1-first", lambda frame: None)
    site.pass_time(1)
    assert site.outcomes("v1-first") == OUTCOMES
    assert site.rooms.row("v1-first").clock_us == 501_064, "it is paused"


def test_a_class_of_schema_3_continues_with_all_its_data(tmp_path: Path) -> None:
    old_file(tmp_path, 3)
    school = School(tmp_path)
    store, classes = school.site.store, school.classes
    assert [(row.id, row.name) for row, _ in store.branch_tree("v3-first")] == [
        ("v3-first", None),
        ("v3-branch", "n1 down"),
    ]
    for name in ("v3-first", "v3-branch"):
        assert school.site.outcomes(name) == [("apple", "pending"), ("Grüße 🙂", "pending")]
    shared = store.room("v3-shared")
    assert shared is not None
    assert shared.sealed
    owner, anna = (classes.access(key) for key in KEYS_OF_3)
    assert (owner.role, anna.member) == ("owner", "m1"), "old access tokens still work"
    assert [member.name for member in classes.state("v3-class").members.values()] == ["Anna", "Ben"]
    assert classes.state("v3-class").polls["q1"].tally().counts == [0, 1]
    assert [row.id for row, _, _ in classes.store.class_rooms("v3-class")] == ["v3-stage", "v3-copy", "v3-sealed"]
    assert [name for name, _ in classes.store.class_runs("v3-class")] == ["v3-replay"]
    classes.join("CODE22", "Cleo")
    classes.do(owner, RenameClass("Reads"))
    assert [each.seq for each in school.log("v3-class")] == list(range(1, 12))
    classes.delete("v3-class")
    assert (school.site.count("classes"), school.site.count("rooms")) == (0, 3)
    school.close()


@pytest.mark.parametrize("how", ["by the number in its head, as before", "by Alembic's table"])
def test_a_newer_database_is_refused_and_not_changed(tmp_path: Path, how: str) -> None:
    path = tmp_path / "rooms.sqlite3"
    newer = "PRAGMA user_version = 99"
    if how == "by Alembic's table":
        open_file(path).close()
        newer = "UPDATE alembic_version SET version_num = '0099'"
    db = sqlite3.connect(path)
    db.execute(newer)
    db.commit()
    before = list(db.iterdump())
    with pytest.raises(StoreFailed, match=f"from a newer version of Quorumscope \\(schema 0099, not {HEAD}\\)"):
        open_file(path)
    assert list(db.iterdump()) == before
    db.close()
