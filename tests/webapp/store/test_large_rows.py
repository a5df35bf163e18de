"""Large rows don't slow down other logs, and the upgrade that rebuilds their tables can't lose any."""

import logging
import shutil
import signal
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest
from msgspec.structs import replace

from tests.support.stability import MOODLE_TERM, create_database
from tests.support.store import class_entry, entry, room
from tools.programs import needs_linux
from webapp.cli.upgrade import upgrade_effects
from webapp.settings import ServerSettings
from webapp.store.backup import write_backup
from webapp.store.log_store import ClassRow
from webapp.store.opening import UPGRADE_SPACE, database_file, open_database, open_upgraded
from webapp.store.schema import REVISION, SLOWER_REVISION, is_upgraded, revision_of
from webapp.store.sql_store import SqlClassStore, SqlLogStore

LARGE = "x" * 80_000

# It dies when one table is rebuilt, and the other has lost its first log.
KILLED_UPGRADE = """
import os, pathlib, sys, sqlalchemy
from webapp.settings import ServerSettings
from webapp.store.opening import open_upgraded

@sqlalchemy.event.listens_for(sqlalchemy.Engine, "after_cursor_execute")
def kill(connection, cursor, statement, *_):
    if statement.startswith("DELETE FROM old_log WHERE class"):
        os.kill(os.getpid(), 9)

open_upgraded(ServerSettings(data_dir=pathlib.Path(sys.argv[1])))
"""


@pytest.fixture
def old(tmp_path: Path) -> ServerSettings:
    """A site of version 3.1 with large rows in both logs."""
    create_database(tmp_path, MOODLE_TERM)
    settings = ServerSettings(data_dir=tmp_path)
    with closing(SqlLogStore(open_database(settings))) as logs:
        classes = SqlClassStore(logs)
        logs.create(room("large"), [entry(seq, LARGE) for seq in range(1, 40)])
        classes.create_class(ClassRow("large", "LARGE"))
        classes.claim("large")
        named = f'{{"type":"class_named","title":"{LARGE}"}}'
        classes.append_to_class("large", [replace(class_entry(seq), event=named) for seq in range(1, 40)])
    return settings


def contents(settings: ServerSettings) -> tuple[str, list[bytes]]:
    """Return the revision and all rows."""
    with closing(open_database(settings)) as database:
        _header, *rows = write_backup(database)
        with database.connect() as connection:
            return revision_of(connection), rows


def bytes_read_to_miss(settings: ServerSettings, table: str, column: str) -> int:
    """Return how much SQLite reads to find out that the neighbor of the large log has no entries."""
    with closing(sqlite3.connect(database_file(settings))) as db:
        db.execute("SELECT * FROM sqlite_master").fetchall()
        before = psutil.Process().io_counters().read_chars
        db.execute(f"SELECT max(seq) FROM {table} WHERE {column} = 'largf'").fetchall()
        return psutil.Process().io_counters().read_chars - before


@needs_linux
def test_a_search_reads_no_large_row_of_another_log(old: ServerSettings) -> None:
    logs = (("log", "room"), ("class_log", "class"))
    assert min(bytes_read_to_miss(old, table, column) for table, column in logs) > 2 * len(LARGE)
    open_upgraded(old).close()
    assert max(bytes_read_to_miss(old, table, column) for table, column in logs) < len(LARGE) / 4


def test_the_upgrade_keeps_every_row_and_gives_its_space_back(old: ServerSettings) -> None:
    _, rows = contents(old)
    with closing(open_upgraded(old)):
        assert Path(f"{database_file(old)}-wal").stat().st_size == 0
    assert contents(old) == (REVISION, rows)


@needs_linux
@pytest.mark.slow
def test_an_upgrade_that_is_killed_changes_nothing(old: ServerSettings) -> None:
    _, rows = contents(old)
    killed = subprocess.run([sys.executable, "-c", KILLED_UPGRADE, old.data_dir], check=False)
    assert killed.returncode == -signal.SIGKILL
    assert Path(f"{database_file(old)}-wal").stat().st_size > 1_000_000, "it had begun to write"
    assert contents(old) == (SLOWER_REVISION, rows)
    open_upgraded(old).close()
    assert contents(old) == (REVISION, rows)


def test_without_enough_space_the_server_starts_with_the_slower_tables(
    old: ServerSettings, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    _, rows = contents(old)
    disk = SimpleNamespace(free=UPGRADE_SPACE * database_file(old).stat().st_size - 1)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: disk)
    with caplog.at_level(logging.WARNING), closing(open_upgraded(old)) as database:
        assert is_upgraded(database)
        assert "The disk needs 1 MB more" in " ".join(upgrade_effects(SqlLogStore(database), None))
    assert "upgrade_postponed" in caplog.messages
    assert contents(old) == (SLOWER_REVISION, rows)

    disk.free += 1
    open_upgraded(old).close()
    assert contents(old) == (REVISION, rows)
