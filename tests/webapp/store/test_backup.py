"""A backup of a busy site contains a single moment, on both databases."""

import gzip
import io
import os
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner, Result

from engine import ENGINE_VERSION
from engine.model.commands import Crash, Gossip, Restart, Write
from tests.support.server import CONSOLE
from tests.support.services import Postgres
from tests.support.store import NUMBERS, class_entry
from webapp import system
from webapp.cli import main
from webapp.cli.admin import unpack
from webapp.runs.replay import replay
from webapp.settings import ServerSettings
from webapp.store.backup import BackupError, read_backup
from webapp.store.database import Database
from webapp.store.log_store import ClassRow, Entry, RoomRow, StoreFailed
from webapp.store.opening import open_database
from webapp.store.sql_store import SqlClassStore, SqlLogStore

ROOMS = ("one", "two", "three")


@pytest.fixture(params=["sqlite", "postgresql"])
def place(request: pytest.FixtureRequest, tmp_path: Path) -> Place:
    if request.param == "sqlite":
        return Place(tmp_path / "site", None)
    server: Postgres = request.getfixturevalue("postgres")
    return Place(tmp_path / "site", server.create(f"test_{next(NUMBERS)}"))


class Place:
    """A site's data, with the command line for it."""

    def __init__(self, data: Path, url: str | None) -> None:
        self.settings = ServerSettings(data_dir=data, database_url=url)
        self.environment = {"QUORUMSCOPE_DATA": str(data), "DATABASE_URL": url or "", "PATH": "/usr/bin:/bin"}
        self.environment["QUORUMSCOPE_SETTINGS"] = os.devnull
        # Run this checkout, even if another one is installed.
        self.environment["PYTHONPATH"] = os.environ.get("PYTHONPATH", "")

    def call(self, *arguments: str, given: bytes | None = None) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run(
            [str(CONSOLE), *arguments], env=self.environment, input=given, capture_output=True, timeout=60, check=False
        )

    def logs(self) -> SqlLogStore:
        return SqlLogStore(open_database(self.settings))


def commands() -> Iterator[Entry]:
    """Yield entries for a log without end."""
    seq = 0
    while True:
        for command in (Write("A", "x", f"v{seq}"), Crash("n2"), Gossip(), Restart("n2")):
            seq += 1
            yield Entry(seq, seq * 200_000, "t", msgspec.json.encode(command).decode())


class Working(threading.Thread):
    """Keep appending to a room and a class, with a separate connection."""

    def __init__(self, place: Place, name: str) -> None:
        super().__init__(daemon=True)
        self.name_, self._logs = name, place.logs()
        self.stop, self.enough = threading.Event(), threading.Event()
        self.appended: list[Entry] = []

    def run(self) -> None:
        classes = SqlClassStore(self._logs)
        classes.create_class(ClassRow(self.name_, self.name_))
        classes.claim(self.name_)
        self._logs.create(RoomRow(self.name_, ENGINE_VERSION, "five-masters", 5, realm=self.name_), claim=True)
        for entry in commands():
            if self.stop.is_set():
                break
            self._logs.append(self.name_, entry)
            self.appended.append(entry)
            classes.append_to_class(self.name_, [class_entry(entry.seq)])
            if entry.seq == 30:
                self.enough.set()
            self.stop.wait(0.01)
        self._logs.close()


@pytest.mark.parametrize("place", ["postgresql", "sqlite"], indirect=True)
def test_under_load_a_backup_is_consistent_and_restores_on_both_databases(
    place: Place, postgres: Postgres, tmp_path: Path
) -> None:
    workers = [Working(place, name) for name in ROOMS]
    for worker in workers:
        worker.start()
    for worker in workers:
        assert worker.enough.wait(60)
    done = place.call("backup", str(tmp_path / "backup.gz"))
    at_the_end = {worker.name_: len(worker.appended) for worker in workers}
    for worker in workers:
        worker.stop.set()
        worker.join(20)
    assert done.returncode == 0, done.stderr
    assert (tmp_path / "backup.gz").stat().st_mode & 0o777 == 0o600
    assert [path.name for path in tmp_path.iterdir() if "backup" in path.name] == ["backup.gz"]
    digests = []
    for url in (None, postgres.create(f"test_{next(NUMBERS)}")):
        logs = Place(tmp_path / "restored", url).logs()
        with (tmp_path / "backup.gz").open("rb") as packed:
            assert read_backup(logs.database, unpack(packed))["rooms"] == 3
        classes = SqlClassStore(logs)
        for worker in workers:
            row, entries = logs.room(worker.name_), logs.entries(worker.name_)
            assert row is not None
            assert 30 <= len(entries) <= at_the_end[worker.name_]
            assert entries == worker.appended[: len(entries)]
            # The worker writes to the room first, then to the class.
            assert len(entries) - len(classes.class_entries(worker.name_)) in (0, 1)
            assert logs.lost([worker.name_]) == {worker.name_}
            digests.append(replay(row, entries).digest())
        logs.close()
    assert digests[:3] == digests[3:]


@pytest.fixture(scope="module")
def whole(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """An unpacked backup of a small site."""
    place = Place(tmp_path_factory.mktemp("site"), None)
    logs = place.logs()
    SqlClassStore(logs).secret("class tokens")
    logs.create(RoomRow("one", ENGINE_VERSION, "five-masters", 5), [Entry(1, 0, "t", '{"type":"gossip"}')])
    logs.close()
    done = place.call("backup", "-")
    assert done.returncode == 0, done.stderr
    return gzip.decompress(done.stdout)


def lines_of(whole: bytes) -> list[bytes]:
    return whole.splitlines(keepends=True)


def edited(whole: bytes, old: bytes, new: bytes) -> bytes:
    assert old in whole
    return gzip.compress(whole.replace(old, new))


@pytest.mark.slow
def test_an_incomplete_backup_is_refused_and_nothing_is_restored(whole: bytes, tmp_path: Path) -> None:
    database = Place(tmp_path / "new", None).logs().database
    lines = lines_of(whole)
    wrong: list[tuple[bytes, str]] = [
        (b"", "line 1: the file is incomplete"),
        (b"no backup", "line 1: the file cannot be read: it's damaged, or it isn't from"),
        (gzip.compress(whole)[:-20], "the file cannot be read"),
        (gzip.compress(b"".join(lines[:-1])), f"line {len(lines)}: the file is incomplete"),
        (gzip.compress(whole + lines[-1]), "there is more data after the last line"),
        (gzip.compress(whole + b"\n"), "there is more data after the last line"),
        (edited(whole, b'"quorumscope_backup":1', b'"quorumscope_backup":2'), "backup format 2 is not supported"),
        (edited(whole, b'"schema":"00', b'"schema":"99'), "the backup has schema 99"),
        (edited(whole, b'"seed"', b'"salt"'), "expected the table rooms with its columns"),
        (edited(whole, b'"five-masters",5', b'"five-masters","5"'), "seed must be a whole number"),
        (edited(whole, b'"five-masters",5', b'"five-masters",9223372036854775808'), "seed must be a whole number"),
        (edited(whole, b'"five-masters"', b"null"), "scenario must be text"),
        (edited(whole, b'["class tokens","', b'["class tokens","!'), "secret must be base64"),
        (edited(whole, b'["one",1,0', b'["one",1'), "4 values, but log has 5 columns"),
        (edited(whole, b'["one",1,0', b'["two",1,0'), "FOREIGN KEY"),
        (edited(whole, b'"log":1', b'"log":2'), "expected {"),
        (edited(whole, b'["one",1,0', b'["one",1,0]["one",2,0'), "not a row"),
    ]
    for packed, expected in wrong:
        with pytest.raises((BackupError, StoreFailed), match=expected):
            read_backup(database, unpack(io.BytesIO(packed)))
    assert read_backup(database, unpack(io.BytesIO(gzip.compress(whole))))["rooms"] == 1


def test_a_backup_with_other_tables_is_refused(database: Database) -> None:
    lines = [b'{"quorumscope_backup":1,"schema":"0008"}\n']
    with pytest.raises(BackupError, match="has schema 0008"):
        read_backup(database, lines)
    assert list(SqlLogStore(database).all_rooms()) == []


def test_a_backup_restores_to_a_site_that_a_server_has_created_but_no_one_has_used(
    whole: bytes, tmp_path: Path
) -> None:
    place = Place(tmp_path, None)
    logs = place.logs()
    classes = SqlClassStore(logs)
    new = classes.secret("class tokens")

    def restore(backup: bytes) -> Result:
        return CliRunner().invoke(main, ["restore", "-"], input=gzip.compress(backup), env=place.environment)

    assert restore(whole[:-9]).exit_code == 2
    assert (classes.secret("class tokens"), list(logs.all_rooms())) == (new, [])
    done = restore(whole)
    assert done.exit_code == 0, done.output
    assert "Restored 1 room, 0 classes, and 0 accounts.\nIf the server is running, restart it now." in done.output
    assert classes.secret("class tokens") != new
    again = restore(whole)
    assert again.exit_code == 2
    assert "this site already has rooms, classes, or accounts, and nothing was changed" in again.output
    logs.close()


def test_a_backup_says_what_it_saved_and_replaces_a_file_only_if_forced(whole: bytes, tmp_path: Path) -> None:
    place, file = Place(tmp_path / "site", None), tmp_path / "backup.gz"

    def call(*arguments: str) -> tuple[int, str]:
        done = CliRunner().invoke(main, arguments, input=gzip.compress(whole), env=place.environment)
        return done.exit_code, done.output

    call("restore", "-")
    saved = call("backup", str(file))
    assert saved == (0, f"Saved 1 room, 0 classes, and 0 accounts in {file} ({file.stat().st_size:,} bytes).\n")
    file.write_text("my thesis")
    (link := tmp_path / "link").symlink_to("nowhere")
    for existing in (file, link):
        code, output = call("backup", str(existing))
        assert code == 2 and "already exists, and nothing was changed" in output and "--force" in output
    assert file.read_text() == "my thesis"
    for name, expected in (
        ("site", "a folder"),
        ("new/", "a folder"),
        ("site/rooms.sqlite3", "the site's database"),
        ("site/../site/rooms.sqlite3-wal", "the site's database"),
    ):
        code, output = call("backup", "--force", f"{tmp_path}/{name}")
        assert code == 2 and f"it's {expected}" in output
    assert call("backup", "--force", str(file))[0] == 0
    assert lines_of(gzip.decompress(file.read_bytes()))[1:] == lines_of(whole)[1:]
    assert {path.name for path in tmp_path.iterdir()} == {"backup.gz", "link", "site"}


def test_old_backups_are_only_deleted_once_there_is_a_new_one(whole: bytes, tmp_path: Path) -> None:
    place, folder = Place(tmp_path / "site", None), tmp_path / "backups"
    folder.mkdir()
    old = [f"quorumscope-{year}-01-01-030000.gz" for year in (2001, 2002, 2003, 2999)]
    own = ["quorumscope-before-the-upgrade.gz"]
    for name in old + own:
        (folder / name).touch()

    def names_after_backup(keep: int, exit_code: int) -> set[str]:
        done = CliRunner().invoke(main, ["backup", "--force", "--keep", str(keep), str(folder)], env=place.environment)
        assert done.exit_code == exit_code, done.output
        return {path.name for path in folder.iterdir()}

    # There's no database yet.
    assert names_after_backup(3, exit_code=2) == {*old, *own}
    CliRunner().invoke(main, ["restore", "-"], input=gzip.compress(whole), env=place.environment)
    assert names_after_backup(3, exit_code=0) & {*old, *own} == {*old[2:], *own}
    (newest,) = names_after_backup(1, exit_code=0) - {*own}
    assert lines_of(gzip.decompress((folder / newest).read_bytes()))[1:] == lines_of(whole)[1:]


def test_a_backup_deletes_what_a_killed_one_has_left(whole: bytes, tmp_path: Path, monkeypatch) -> None:
    place, folder = Place(tmp_path / "site", None), tmp_path / "backups"
    CliRunner().invoke(main, ["restore", "-"], input=gzip.compress(whole), env=place.environment)

    def back_up() -> list[Path]:
        CliRunner().invoke(main, ["backup", "--keep", "9", str(folder)], env=place.environment)
        return list(folder.iterdir())

    with monkeypatch.context() as killing:
        killing.setattr(system, "sync_file", sys.exit)
        killing.setattr(Path, "unlink", lambda *_, **__: None)
        [killed] = back_up()
    os.utime(killed, (0, 0))
    # Another backup is still writing to this one.
    growing = killed.with_name(f"{killed.name}2")
    growing.touch()
    os.utime(growing, (2**32, 2**32))

    files = back_up()
    assert (len(files), killed in files, growing in files) == (2, False, True)


@pytest.mark.release("server")
def test_a_failed_backup_leaves_the_previous_one(whole: bytes, tmp_path: Path) -> None:
    place = Place(tmp_path / "site", None)
    nothing = place.call("backup", str(tmp_path / "backup.gz"))
    assert (nothing.returncode, nothing.stderr.count(b"\n")) == (2, 1)
    assert b"there is no database" in nothing.stderr
    for code, expected in ((0, b"Restored 1 room, 0 classes, "), (2, b"this site already has rooms")):
        done = place.call("restore", "-", given=gzip.compress(whole))
        assert (done.returncode, (done.stdout + done.stderr).count(b"\n")) == (code, 1)
        assert expected in done.stdout + done.stderr
    assert place.call("backup", str(tmp_path / "backup.gz")).returncode == 0
    before = (tmp_path / "backup.gz").read_bytes()
    done = place.call("backup", str(tmp_path / "nowhere" / "backup.gz"))
    assert (done.returncode, done.stderr.count(b"\n")) == (2, 1), done.stderr
    assert (tmp_path / "backup.gz").read_bytes() == before
    done = Place(tmp_path / "another", None).call("restore", "-", given=before[:-9])
    assert (done.returncode, done.stderr.count(b"\n")) == (2, 1), done.stderr
    assert b"cannot restore -, line " in done.stderr
    assert lines_of(gzip.decompress(before))[1:] == lines_of(whole)[1:]
