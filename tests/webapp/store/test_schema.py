"""A database is created as a whole. One that this version can't use stays exactly as it is."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner
from sqlalchemy import inspect

from tests.support.store import SAMPLES, Empty, downgrade
from webapp.app import create_app
from webapp.cli import main
from webapp.settings import ServerSettings
from webapp.store.backup import read_backup, write_backup
from webapp.store.database import Database
from webapp.store.log_store import ClassRow, StoreFailed
from webapp.store.opening import open_file
from webapp.store.schema import REVISION, TABLES, ensure_tables, revision_of, upgrade
from webapp.store.sql_store import SqlClassStore, SqlLogStore
from webapp.store.tables import metadata

REFUSAL = "from another version of Quorumscope"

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
    """Return a data folder of another revision, whose server was ``stopped`` or ``killed``, or a ``dumped`` one."""
    folder = tmp_path / "old"
    folder.mkdir()
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as db:
        if state != "dumped":
            db.execute("PRAGMA journal_mode = WAL")
        db.executescript((SAMPLES / "revision_0009.sql").read_text())
        db.executescript(f"UPDATE alembic_version SET version_num = '0008'; {change}")
        if state == "killed":
            return shutil.copytree(folder, tmp_path / "killed?#% site")
    return folder


@pytest.mark.parametrize("state", ["stopped", "killed", "dumped"])
def test_every_command_refuses_a_database_of_another_revision_and_changes_no_byte(tmp_path: Path, state: str) -> None:
    folder = old_site(tmp_path, state)
    before = files(folder)
    assert ("rooms.sqlite3-wal" in before) == (state == "killed")
    for command in COMMANDS:
        done = CliRunner().invoke(main, command.split(), input="", env={"QUORUMSCOPE_DATA": str(folder), "PORT": "0"})
        assert (done.exit_code != 0, REFUSAL in done.output) == (True, True), (command, done.output)
        assert files(folder) == before, command
    with pytest.raises(StoreFailed, match=REFUSAL):
        create_app(ServerSettings(data_dir=folder), "threading")
    assert files(folder) == before


def test_a_database_without_a_revision_is_refused(tmp_path: Path) -> None:
    folder = old_site(tmp_path, "stopped", "DROP TABLE alembic_version;")
    before = files(folder)
    with pytest.raises(StoreFailed, match=REFUSAL):
        open_file(folder / "rooms.sqlite3")
    assert files(folder) == before


def test_all_revisions_of_older_and_newer_versions_are_refused(database: Database) -> None:
    for found in ("0001", "0008", "0999"):
        with database.connect() as connection:
            connection.exec_driver_sql(f"UPDATE alembic_version SET version_num = '{found}'")
            with pytest.raises(StoreFailed, match=REFUSAL):
                ensure_tables(database)
            assert connection.exec_driver_sql("SELECT * FROM alembic_version").all() == [(found,)]


def structure(database: Database) -> dict[str, object]:
    """Return the columns, keys, and indexes of each table that the code uses."""
    with database.connect() as connection:
        found = inspect(connection)
        return {
            name: (
                [column | {"type": str(column["type"])} for column in found.get_columns(name)],
                found.get_pk_constraint(name),
                sorted(map(str, found.get_foreign_keys(name))),
                sorted(map(str, found.get_unique_constraints(name))),
                [(index["name"], index["column_names"], index["unique"]) for index in found.get_indexes(name)],
                found.get_table_options(name) if database.is_sqlite else {},
            )
            for name in metadata.tables
        }


def test_an_upgraded_database_has_the_tables_in_the_code(tmp_path: Path) -> None:
    """It may have others, which the code no longer uses."""
    with closing(sqlite3.connect(tmp_path / "old.sqlite3")) as db:
        db.executescript((SAMPLES / "revision_0009.sql").read_text() + "CREATE TABLE unused (id TEXT);")
    with closing(open_file(tmp_path / "old.sqlite3")) as old, closing(open_file(tmp_path / "new.sqlite3")) as new:
        with old.transaction() as connection:
            upgrade(connection)
        assert structure(old) == structure(new), "a change to a table needs a new revision, and a migration"


@pytest.mark.parametrize("revision", TABLES)
def test_each_revision_upgrades_and_restores(database: Database, empty: Empty, revision: str) -> None:
    downgrade(database, revision)
    SqlClassStore(SqlLogStore(database)).create_class(ClassRow("old", "CODE"))
    restored = empty()
    ensure_tables(restored)
    assert read_backup(restored, list(write_backup(database)))["classes"] == 1

    with database.transaction() as connection:
        upgrade(connection)
        assert revision_of(connection) == REVISION
    assert structure(database) == structure(restored)
    assert list(write_backup(database))[1:] == list(write_backup(restored))[1:]


def test_a_failed_migration_undoes_the_earlier_ones(database: Database) -> None:
    downgrade(database, "0009")
    with database.connect() as connection:
        connection.exec_driver_sql("CREATE TABLE spent_values (id TEXT)")
    with pytest.raises(StoreFailed), database.transaction() as connection:
        upgrade(connection)
    with database.connect() as connection:
        assert revision_of(connection) == "0009"
        assert not inspect(connection).has_table("pictures")
