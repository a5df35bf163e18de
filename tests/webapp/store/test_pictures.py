"""Classes share their pictures, and a database of version 3.0 gets the tables for that."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from threading import Barrier

import pytest
from click.testing import CliRunner
from sqlalchemy import inspect, select

from tests.support.store import Empty, class_entry, downgrade
from webapp.cli import main
from webapp.settings import ServerSettings
from webapp.store.backup import NotEmpty, read_backup, write_backup
from webapp.store.database import Database
from webapp.store.log_store import ClassRow, SeqTaken, StoreFailed
from webapp.store.opening import open_file, open_upgraded
from webapp.store.schema import REVISION, ensure_tables, revision_of
from webapp.store.sql_store import SqlClassStore, SqlLogStore
from webapp.store.tables import pictures


def add_class(database: Database, class_id: str, **urls: str) -> SqlClassStore:
    store = SqlClassStore(SqlLogStore(database))
    store.create_class(ClassRow(class_id, class_id))
    store.claim(class_id)
    store.append_to_class(class_id, [class_entry(1)], urls)
    return store


def stored(database: Database) -> list[str]:
    return sorted(database.fetch_column(select(pictures.c.url)))


def test_a_picture_goes_with_the_last_class_that_has_it(database: Database) -> None:
    add_class(database, "first", ring="Ring", tree="Tree")
    store = add_class(database, "second", ring="Ring")
    store.append_to_class("second", [class_entry(2)], {"ring": "Ring"})
    assert stored(database) == ["Ring", "Tree"]
    assert store.picture("second", "tree") is None
    store.delete_class("first")
    assert stored(database) == [store.picture("second", "ring")]
    store.delete_class("second")
    assert stored(database) == []


def test_a_refused_append_stores_no_picture(database: Database) -> None:
    with pytest.raises(SeqTaken):
        add_class(database, "first").append_to_class("first", [class_entry(1)], {"ring": "Ring"})
    assert stored(database) == []


@pytest.mark.slow
def test_two_workers_add_and_delete_the_same_picture(database: Database) -> None:
    together = Barrier(2, timeout=20)

    def work(class_id: str) -> None:
        with closing(Database(database.url)) as own:
            for _ in range(10):
                together.wait()
                for _ in range(2):
                    store = add_class(own, class_id, ring="Ring")
                    assert store.picture(class_id, "ring") == "Ring"
                    store.delete_class(class_id)
                together.wait()
                assert stored(own) == []

    with ThreadPoolExecutor(2) as workers:
        list(workers.map(work, ("first", "second")))


def restored(database: Database, target: Database) -> SqlClassStore:
    ensure_tables(target)
    read_backup(target, write_backup(database))
    return SqlClassStore(SqlLogStore(target))


def test_a_backup_has_the_pictures(database: Database, empty: Empty) -> None:
    add_class(database, "first", ring="Ring")
    assert restored(database, empty()).picture("first", "ring") == "Ring"


# The upgrade


def make_old(database: Database) -> None:
    """Make it a database of version 3.0, with one class."""
    downgrade(database, "0009")
    add_class(database, "old")


def schema(database: Database) -> tuple[str, bool]:
    with database.connect() as connection:
        return revision_of(connection), inspect(connection).has_table("pictures")


def start_server(database: Database) -> None:
    open_upgraded(ServerSettings(database_url=database.url.render_as_string(hide_password=False))).close()


def test_workers_that_start_together_upgrade_once(database: Database) -> None:
    make_old(database)
    with ThreadPoolExecutor(3) as workers:
        list(workers.map(start_server, [database] * 3))
    assert schema(database) == (REVISION, True)
    assert add_class(database, "new", ring="Ring").class_length("old") == 1


def test_a_failed_upgrade_changes_nothing(database: Database) -> None:
    make_old(database)
    with database.connect() as connection:
        connection.exec_driver_sql("CREATE TABLE class_pictures (id TEXT)")
    with pytest.raises(StoreFailed):
        start_server(database)
    assert schema(database) == ("0009", False)


def test_an_old_database_stays_old_without_a_server(database: Database, empty: Empty) -> None:
    make_old(database)
    backup = list(write_backup(database))
    assert b'"schema":"0009"' in backup[0]
    assert restored(database, empty()).class_length("old") == 1
    with pytest.raises(NotEmpty):
        read_backup(database, backup)
    SqlClassStore(SqlLogStore(database)).delete_class("old")
    assert schema(database) == ("0009", False)


def test_doctor_and_backup_change_no_byte_of_an_old_database(tmp_path: Path) -> None:
    file = tmp_path / "rooms.sqlite3"
    with closing(open_file(file)) as database:
        make_old(database)
    before = file.read_bytes()
    runner = CliRunner(env={"QUORUMSCOPE_DATA": str(tmp_path), "PORT": "0"})
    assert "The server will change tables" in runner.invoke(main, ["doctor"]).output
    assert runner.invoke(main, ["backup", str(tmp_path / "backup.gz")]).exit_code == 0
    assert file.read_bytes() == before
