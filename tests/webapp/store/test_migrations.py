"""A database is created or migrated as a whole. One that this version can't use stays exactly as it is."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from alembic.operations import Operations
from click.testing import CliRunner
from sqlalchemy import Column, Text, inspect

from tests.support.store import SAMPLES, TOO_OLD, Empty
from webapp.app import create_app
from webapp.cli import main
from webapp.settings import ServerSettings
from webapp.store.database import Database
from webapp.store.log_store import RoomRow, StoreFailed
from webapp.store.migrations import FIRST_REVISION, MIGRATIONS, migrate, revision
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlLogStore
from webapp.store.tables import metadata

COMMANDS = [
    "backup -",
    "restore -",
    "export a",
    "doctor",
    *(f"rooms {command}" for command in ("list", "show a", "delete a --yes", "sweep")),
    *(f"classes {command}" for command in ("list", "show a", "delete a --yes", "export-student a b")),
    *(f"accounts {command}" for command in ("list", "invite", "reset a")),
]


def files(folder: Path) -> dict[str, bytes]:
    """Return the contents of all files. The index of a write-ahead log is only a cache, which every reader rebuilds."""
    return {path.name: b"" if path.name.endswith("-shm") else path.read_bytes() for path in folder.iterdir()}


def old_site(tmp_path: Path, state: str, change: str = "") -> Path:
    """Return a data folder of version 0.7.0, whose server was ``stopped`` or ``killed``, or a ``dumped`` database."""
    folder = tmp_path / "old"
    folder.mkdir()
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as db:
        if state != "dumped":
            db.execute("PRAGMA journal_mode = WAL")
        db.executescript((SAMPLES / "version_0.7.0.sql").read_text() + change)
        if state == "killed":
            return shutil.copytree(folder, tmp_path / "killed?#% site")
    return folder


@pytest.mark.parametrize("state", ["stopped", "killed", "dumped"])
def test_every_command_refuses_a_database_of_0_7_0_and_changes_no_byte(tmp_path: Path, state: str) -> None:
    folder = old_site(tmp_path, state)
    before = files(folder)
    assert ("rooms.sqlite3-wal" in before) == (state == "killed")
    for command in COMMANDS:
        done = CliRunner().invoke(main, command.split(), input="", env={"QUORUMSCOPE_DATA": str(folder), "PORT": "0"})
        assert (done.exit_code != 0, TOO_OLD in done.output) == (True, True), (command, done.output)
        assert files(folder) == before, command
    with pytest.raises(StoreFailed, match=TOO_OLD):
        create_app(ServerSettings(data_dir=folder), "threading")
    assert files(folder) == before


def test_a_database_from_before_the_table_of_revisions_is_too_old(tmp_path: Path) -> None:
    folder = old_site(tmp_path, "stopped", "DROP TABLE alembic_version; PRAGMA user_version = 3;")
    before = files(folder)
    with pytest.raises(StoreFailed, match=TOO_OLD):
        open_file(folder / "rooms.sqlite3")
    assert files(folder) == before


def test_all_revisions_of_older_and_newer_versions_are_refused(database: Database) -> None:
    for found, reason in [*((f"{old:04}", TOO_OLD) for old in range(1, 9)), ("0999", "from a newer version")]:
        with database.connect() as connection:
            connection.exec_driver_sql(f"UPDATE alembic_version SET version_num = '{found}'")
            with pytest.raises(StoreFailed, match=reason):
                migrate(database)
            assert connection.exec_driver_sql("SELECT * FROM alembic_version").all() == [(found,)]


def differences(database: Database) -> list[object]:
    with database.connect() as connection:
        return list(compare_metadata(MigrationContext.configure(connection), metadata))


def test_a_new_database_has_the_tables_in_the_code(database: Database) -> None:
    assert differences(database) == []


def test_the_migrations_lead_from_the_first_revision_to_the_tables_in_the_code(tmp_path: Path) -> None:
    with closing(sqlite3.connect(tmp_path / "rooms.sqlite3")) as db:
        db.executescript((SAMPLES / f"revision_{FIRST_REVISION}.sql").read_text())
    with closing(open_file(tmp_path / "rooms.sqlite3")) as database:
        assert differences(database) == [], "a change to a table needs a migration"


def test_later_migrations_run_once_and_all_or_nothing(empty: Empty, monkeypatch: pytest.MonkeyPatch) -> None:
    def add_column(name: str) -> object:
        return lambda operations: operations.add_column("rooms", Column(name, Text))

    def fail(operations: Operations) -> None:
        operations.execute("SELECT nothing FROM nowhere")

    def state() -> tuple[str | None, list[str]]:
        with database.connect() as connection:
            columns = [column["name"] for column in inspect(connection).get_columns("rooms")]
        return revision(database), columns[len(metadata.tables["rooms"].columns) :]

    database = empty()
    migrate(database)
    SqlLogStore(database).create(RoomRow("a", 1, "five-masters", 7))
    monkeypatch.setitem(MIGRATIONS, "0901", add_column("color"))
    migrate(database)
    assert state() == ("0901", ["color"])
    monkeypatch.setitem(MIGRATIONS, "0902", add_column("shape"))
    monkeypatch.setitem(MIGRATIONS, "0903", fail)
    with pytest.raises(StoreFailed):
        migrate(database)
    assert state() == ("0901", ["color"])
    monkeypatch.setitem(MIGRATIONS, "0903", add_column("size"))
    migrate(database)
    assert state() == ("0903", ["color", "shape", "size"])
    assert SqlLogStore(database).room("a") is not None
