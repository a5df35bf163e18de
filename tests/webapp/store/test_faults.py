"""With a full or read-only disk, a moved file, or a kill during an upgrade, nothing is lost, and the error is clear."""

import gzip
import json
import os
import resource
import shutil
import signal
import sqlite3
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from tests.support.classroom import new_class, post
from tests.support.clients import Raw
from tests.support.http_client import fetch
from tests.support.server import ANSWER_WITHIN_S, CONSOLE, Server
from tests.support.store import class_entry, entry, room
from tools.programs import needs_linux, program
from webapp.store.log_store import ClassRow, StoreFailed
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

GOSSIP = {"command": {"type": "gossip"}}


def mounted(folder: Path, *how: str) -> bool:
    return subprocess.run(["mount", *how, str(folder)], capture_output=True, check=False).returncode == 0


def unmount(folder: Path) -> None:
    subprocess.run(["umount", "--lazy", str(folder)], check=True)


class NoSpace:
    """A small disk that another file fills up."""

    code, fault = "disk_full", "disk_full"

    def __init__(self, folder: Path, megabytes: int = 6) -> None:
        self.folder = folder
        if not mounted(folder, "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs"):
            pytest.skip("you may not mount a disk. To run them, use a privileged container")

    def fill(self, _server: Server, leave: int = 0) -> None:
        """Fill the disk, but leave some bytes free."""
        with (self.folder / "filler").open("ab", buffering=0) as filler, suppress(OSError):
            while shutil.disk_usage(self.folder).free > leave:
                filler.write(bytes(1_024))

    def make_room(self, _server: Server) -> None:
        (self.folder / "filler").unlink()

    def close(self) -> None:
        unmount(self.folder)


class NoLargerFile:
    """A size limit for the server's files, which also works where we can't mount disks."""

    code, fault = "not_stored", "store_failed"

    def __init__(self, _folder: Path) -> None:
        pass

    def fill(self, server: Server) -> None:
        size = (server.data_dir / "rooms.sqlite3-wal").stat().st_size
        resource.prlimit(server.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))

    def make_room(self, server: Server) -> None:
        resource.prlimit(server.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))

    def close(self) -> None:
        pass


@pytest.fixture(params=[NoLargerFile, NoSpace])
def disk(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Any]:
    disk = request.param(tmp_path)
    yield disk
    disk.close()


def ready(server: Server) -> tuple[int, list[str]]:
    """Return the status of ``/readyz``, and the faults."""
    answer = fetch(server, "readyz")
    return answer.status, json.loads(answer.content)["faults"]


def wait_until_ready(server: Server, *faults: str) -> None:
    """Wait until ``/readyz`` has exactly these faults. It checks the store once a second."""
    deadline = time.monotonic() + ANSWER_WITHIN_S
    while (found := ready(server)) != (503 if faults else 200, list(faults)):
        assert time.monotonic() < deadline, found
        time.sleep(0.05)


@needs_linux
@pytest.mark.parametrize("is_replaced", [False, True])
def test_a_server_accepts_nothing_while_its_file_is_gone(tmp_path: Path, is_replaced: bool) -> None:
    """This happens if someone restores a backup, and forgets to stop the server."""
    data, aside = tmp_path / "data", tmp_path / "aside"
    with Server(data) as server, Raw(server) as line:
        line.ask("open", {"seed": 7})
        before = line.ask("command", GOSSIP)["seq"]
        data.rename(aside)
        if is_replaced:
            shutil.copytree(aside, data)
        assert line.ask("command", GOSSIP)["error"]["code"] == "not_stored"
        wait_until_ready(server, "store_failed")

        shutil.rmtree(data, ignore_errors=True)
        aside.rename(data)
        wait_until_ready(server)
        assert line.ask("command", GOSSIP)["seq"] == before + 1
    assert "was moved, replaced, or deleted" in server.errors


@pytest.mark.release("root")
@needs_linux
def test_with_a_full_disk_commands_are_refused_until_there_is_space(disk: Any, tmp_path: Path) -> None:
    data = tmp_path / "data"
    with Server(data, QUORUMSCOPE_DISK_RESERVE="2") as server:
        with Raw(server) as line:
            name = line.ask("open", {"seed": 7})["room"]
            # With a paused clock, the digest depends only on the accepted commands.
            assert line.ask("command", {"command": {"type": "pause"}})["accepted"]
            if isinstance(disk, NoSpace):
                disk.fill(server, leave=1_500_000)
                assert line.ask("command", GOSSIP)["error"]["code"] == "disk_low"
                for event, payload in (("open", {}), ("copy", {"room": name}), ("fork", {"at_us": 0})):
                    assert line.ask(event, payload)["error"]["code"] == "disk_low"
                assert ready(server) == (200, [])
            before = line.ask("digest", {})["seq"]
            disk.fill(server)
            # The last allocated block may still have space.
            answers = [line.ask("command", GOSSIP) for _ in range(40)]
            refused = [answer for answer in answers if not answer["accepted"]]
            assert answers[-1] == refused[-1]
            assert {answer["error"]["code"] for answer in refused} == {disk.code}
            assert line.ask("digest", {})["seq"] == before + len(answers) - len(refused), "the room is where it was"
            wait_until_ready(server, disk.fault)
            with Raw(server) as another:
                assert another.ask("join", {"room": name})["accepted"], "new viewers can still join"
                assert another.ask("open", {"seed": 1})["error"]["code"] == disk.code
            disk.make_room(server)
            wait_until_ready(server)
            accepted = line.ask("command", GOSSIP)
            assert (accepted["accepted"], accepted["seq"]) == (True, before + 1 + len(answers) - len(refused))
            assert line.ask("fork", {"at_us": 0})["accepted"]
            assert line.ask("join", {"room": name})["accepted"]
            disk.fill(server)
            digest = line.ask("digest", {})
        server.kill()
        if isinstance(disk, NoSpace):
            disk.make_room(server)
        with sqlite3.connect(data / "rooms.sqlite3") as db:
            assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        db.close()
        server.start()
        with Raw(server) as line:
            assert line.ask("join", {"room": name})["accepted"]
            assert (line.ask("digest", {})["digest"], line.ask("digest", {})["seq"]) == (
                digest["digest"],
                digest["seq"],
            )


def add_large_class(classes: SqlClassStore, logs: SqlLogStore) -> None:
    """Add a class that's much larger than the ballast, with some events of a megabyte."""
    classes.create_class(ClassRow("large", "LARGE"))
    classes.claim("large")
    for number in range(20):
        logs.create(room(f"copy{number}", realm="large"), [entry(seq, "quetzal") for seq in range(1, 500)])
    texts = ["quetzal" * 20] * 10_000 + ["quetzal" * 150_000] * 4
    classes.append_to_class("large", [replace(class_entry(seq), event=text) for seq, text in enumerate(texts, 1)])
    logs.database.erase_deleted()


@pytest.mark.release("root")
@needs_linux
@pytest.mark.parametrize("state", ["running", "stopped", "killed"])
def test_if_another_program_fills_the_disk_you_can_read_and_delete_classes(tmp_path: Path, state: str) -> None:
    data = tmp_path / "data"
    with closing(NoSpace(tmp_path, megabytes=30)) as disk, Server(data, QUORUMSCOPE_DISK_RESERVE="2") as server:

        def run(*arguments: str) -> bytes:
            disk.fill(server)
            return subprocess.check_output([CONSOLE, *arguments], env=server.environment)

        with closing(SqlLogStore(open_file(data / "rooms.sqlite3"))) as logs:
            add_large_class(SqlClassStore(logs), logs)
        kept, small = new_class(server), new_class(server)
        if state == "stopped":
            server.stop()
        elif state == "killed":
            server.kill()
        assert b"quetzal" in gzip.decompress(run("backup", "-"))
        run("classes", "delete", "--yes", "large")
        run("classes", "delete", "--yes", small.id)
        assert [listed["id"] for listed in json.loads(run("classes", "list", "--json"))] == [kept.id]
        assert not any(b"quetzal" in file.read_bytes() for file in data.iterdir())
        disk.fill(server)
        if not server.is_running:
            server.start()
        assert post(server, "classes/find", {"code": kept.code}) == {"class_id": kept.id}


def bound_by_modes(command: list[str]) -> list[str]:
    """Make sure that the command respects file modes, even if root runs it."""
    return command if os.geteuid() else [program("setpriv"), "--inh-caps=-all", "--bounding-set=-all", *command]


def set_modes(folder: Path, folders: int, files: int) -> None:
    for path in folder.iterdir():
        path.chmod(files)
    folder.chmod(folders)


@pytest.mark.release("server")
def test_a_read_only_folder_is_refused_at_the_start_and_not_changed(tmp_path: Path) -> None:
    data = tmp_path / "data"
    logs = SqlLogStore(open_file(data / "rooms.sqlite3"))
    logs.create(room("a"), [entry(1)])
    logs.close()
    before = {path.name: path.read_bytes() for path in data.iterdir()}
    set_modes(data, 0o555, 0o444)
    try:
        done = subprocess.run(
            bound_by_modes([str(CONSOLE), "serve"]),
            env=os.environ | {"QUORUMSCOPE_DATA": str(data), "PORT": "0"},
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
    finally:
        set_modes(data, 0o755, 0o644)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1), done.stderr
    assert str(data) in done.stderr
    assert {path.name: path.read_bytes() for path in data.iterdir()} == before
    again = SqlLogStore(open_file(data / "rooms.sqlite3"))
    assert again.claim("a")
    again.append("a", entry(2))
    assert again.entries("a") == [entry(1), entry(2)]
    again.close()


def test_every_request_reports_a_full_disk_and_changes_nothing(tmp_path: Path) -> None:
    logs = SqlLogStore(open_file(tmp_path / "rooms.sqlite3"))
    classes = SqlClassStore(logs)
    logs.create(room("a"), claim=True)
    classes.create_class(ClassRow("c", "CODE"))
    classes.claim("c")
    with logs.database.connect() as connection:
        # SQLite's own limit: the file can't get more pages.
        pages = connection.exec_driver_sql("PRAGMA page_count").scalar_one()
        connection.exec_driver_sql(f"PRAGMA max_page_count = {pages}")
    large = "x" * 20_000
    tries: list[Callable[[], object]] = [
        lambda: logs.create(room("b", scenario=large)),
        lambda: logs.create(room("b"), [entry(1, large)]),
        lambda: logs.append("a", entry(1, large)),
        lambda: classes.append_to_class("c", [class_entry(1), *(class_entry(seq) for seq in range(2, 400))]),
    ]
    for act in tries:
        with pytest.raises(StoreFailed, match="full"):
            act()
    assert [(info.row.id, info.entries) for info in logs.all_rooms()] == [("a", 0)]
    assert classes.class_entries("c") == []
    with logs.database.connect() as connection:
        connection.exec_driver_sql("PRAGMA max_page_count = 1000000")
    for act in tries[1:]:
        act()
    assert [(info.row.id, info.entries) for info in logs.all_rooms()] == [("a", 1), ("b", 1)]


KILLED = """
import os, signal, sys
from pathlib import Path
from sqlalchemy import Engine, event
from webapp.store.opening import open_file

@event.listens_for(Engine, "before_cursor_execute")
def about(_connection, _cursor, statement, *_rest):
    if "CREATE TABLE account_classes" in statement:
        os.kill(os.getpid(), signal.SIGKILL)

open_file(Path(sys.argv[1]))
"""


@pytest.mark.slow
def test_a_kill_while_the_tables_are_created_leaves_an_empty_database(tmp_path: Path) -> None:
    path = tmp_path / "rooms.sqlite3"
    done = subprocess.run([sys.executable, "-c", KILLED, str(path)], capture_output=True, timeout=60, check=False)
    assert done.returncode == -signal.SIGKILL, done.stderr
    db = sqlite3.connect(path)
    assert db.execute("SELECT name FROM sqlite_master").fetchall() == []
    db.close()
    logs = SqlLogStore(open_file(path))
    logs.create(room("a"), [entry(1)])
    assert logs.entries("a") == [entry(1)]
    logs.close()
