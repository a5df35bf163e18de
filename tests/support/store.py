"""Rooms and entries for the tests of the store."""

from collections.abc import Callable
from itertools import count

from msgspec.structs import replace

from tests.support import ROOT
from webapp.store.database import Database
from webapp.store.log_store import ClassEntry, Entry, RoomRow
from webapp.store.schema import REVISION, TABLES
from webapp.store.tables import metadata

NUMBERS = count(1)

Empty = Callable[[], Database]


def room(room_id: str, **more: object) -> RoomRow:
    return replace(RoomRow(room_id, 2, "five-masters", 1), **more)


def entry(seq: int, command: str = "gossip", actor: str = "t") -> Entry:
    return Entry(seq, seq * 10, actor, f'{{"type":"{command}"}}')


def class_entry(seq: int, wall_ms: int = 5) -> ClassEntry:
    return ClassEntry(seq, wall_ms, "teacher", "stage", 0, '{"type":"data_erased"}')


SAMPLES = ROOT / "tests" / "webapp" / "store" / "samples"


def downgrade(database: Database, revision: str) -> None:
    """Drop the tables that an earlier revision didn't have."""
    with database.transaction() as connection:
        metadata.drop_all(connection, [table for table in TABLES[REVISION] if table not in TABLES[revision]])
        connection.exec_driver_sql(f"UPDATE alembic_version SET version_num = '{revision}'")
