"""A receipt means that the change is on the disk, and deleted data leaves the files, also during a backup."""

import errno
import shutil
import sqlite3
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from tests.support.classroom import Person, chapter_of, new_class
from tests.support.server import ANSWER_WITHIN_S, Server
from tools.programs import needs_linux
from webapp import system
from webapp.app import create_app
from webapp.classroom.registry import Classes
from webapp.server import disk
from webapp.settings import ServerSettings
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.backup import write_backup
from webapp.store.database import Database
from webapp.store.log_store import StoreFailed

TITLE = "Xylophones"


@pytest.fixture
def site(tmp_path):
    _, site = create_app(ServerSettings(data_dir=tmp_path / "data"), "threading")
    with closing(site):
        yield site


def files_have(site, text):
    return any(text.encode() in file.read_bytes() for file in site.settings.data_dir.glob("rooms.*3*"))


def test_what_has_a_receipt_survives_a_power_failure(site, tmp_path, monkeypatch):
    platter = tmp_path / "platter"

    def sync(_descriptor):
        shutil.copytree(site.settings.data_dir, platter, ignore=shutil.ignore_patterns("*-shm"), dirs_exist_ok=True)

    def survivors(event):
        copy = shutil.copytree(platter, tmp_path / "after", dirs_exist_ok=True)
        with closing(sqlite3.connect(copy / "rooms.sqlite3")) as database:
            return database.execute("SELECT count(*) FROM class_log WHERE event ->> 'type' = ?", [event]).fetchone()[0]

    monkeypatch.setattr(system, "sync_file", sync)
    row, token = site[Classes].create(TITLE)
    browser = site.app.test_client()
    browser.environ_base["HTTP_AUTHORIZATION"] = f"Bearer {token}"

    assert browser.post(f"/classes/{row.id}/members", json={"code": row.code, "name": "Ada"}).status_code == 200
    assert survivors("member_joined") == 1
    assert browser.post(f"/classes/{row.id}/chapters", json=chapter_of()).status_code == 200
    assert survivors("chapter_saved") == 1
    assert browser.delete(f"/classes/{row.id}").status_code == 200
    assert survivors("member_joined") == 0


def test_everyone_who_comes_during_a_sync_shares_the_next_one(site, monkeypatch):
    has_begun, may_end = threading.Event(), threading.Event()
    synced = []

    def sync(_descriptor):
        synced.append(len(site[Classes].store.all_classes()))
        has_begun.set()
        may_end.wait(ANSWER_WITHIN_S)

    monkeypatch.setattr(system, "sync_file", sync)
    with ThreadPoolExecutor(4) as threads:
        waiting = [threads.submit(site.disk.wait)]
        has_begun.wait(ANSWER_WITHIN_S)
        for _ in range(3):
            site[Classes].create(TITLE)
            waiting.append(threads.submit(site.disk.wait))
        assert not any(wait.done() for wait in waiting)
        may_end.set()
    site.disk.wait()
    assert synced == [0, 3]


def test_after_a_failed_sync_the_next_one_does_not_trust_the_log(site, monkeypatch):
    def fail(_descriptor):
        raise OSError(errno.EIO, "Input/output error")

    site[Classes].create(TITLE)
    monkeypatch.setattr(system, "sync_file", fail)
    with pytest.raises(StoreFailed, match="Input/output error"):
        site.disk.wait()
    monkeypatch.undo()
    site.disk.wait()
    assert TITLE.encode() in (site.settings.data_dir / "rooms.sqlite3").read_bytes()


def test_a_site_that_closes_reports_no_failure(site, caplog):
    site[Classes].create(TITLE)
    site.disk.sync_forever(lambda _: site.close())
    assert "store_failed" not in caplog.text


@needs_linux
def test_a_teachers_command_and_a_recording_wait_for_the_disk_and_a_vote_does_not(tmp_path):
    with Server(tmp_path) as server:
        taught = new_class(server)
        taught.go_live()
        with Person(server, taught.token) as teacher, Person(server, taught.join("Ada")) as student:
            teacher.join(teacher.view["stage"])
            teacher.does("ask_question", text="Which one?")
            # SQLite keeps writing to it, but it can't be synced by its name.
            log = (tmp_path / "rooms.sqlite3-wal").rename(tmp_path / "aside")
            student.does("vote", number=1, choice=0)
            assert teacher.refused("rename_class", title=TITLE) == "not_on_disk"
            assert teacher.ask("share", {})["error"]["code"] == "not_on_disk"
            log.rename(tmp_path / "rooms.sqlite3-wal")
            teacher.does("rename_class", title=TITLE)


@pytest.mark.parametrize("is_killed", [False, True])
def test_what_is_deleted_during_a_backup_leaves_the_files_once_that_ends(site, is_killed, monkeypatch):
    row, _ = site[Classes].create(TITLE)
    site.disk.erase_if_due()
    with closing(Database(site.store.database.url)) as of_backup:
        lines = write_backup(of_backup)
        next(lines)
        site[Classes].delete(row.id)
        site.disk.erase_if_due()
        if is_killed:
            monkeypatch.setattr(of_backup, "erase_deleted", lambda: None)
        assert TITLE.encode() in b"".join(lines)
        assert files_have(site, TITLE) == is_killed
    site.disk.erase_if_due()
    assert not files_have(site, TITLE)


def test_a_deleted_account_leaves_the_files_immediately(site):
    accounts = AccountStore(site.store.database)
    accounts.add_account(AccountRow("1", TITLE, "hash", created_ms=5), "ada")
    accounts.delete_account("1")
    assert not files_have(site, TITLE)


def test_what_another_process_has_deleted_leaves_the_files_too(site, monkeypatch):
    monkeypatch.setattr(disk, "ERASE_EVERY_S", 0)
    site[Classes].create(TITLE)
    with closing(Database(site.store.database.url)) as other, other.connect() as connection:
        connection.exec_driver_sql("DELETE FROM class_log")
    site.disk.erase_if_due()
    assert not files_have(site, TITLE)
