"""Only the site's user can read files with secrets, whatever the umask is."""

import os
import shlex
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.server import CONSOLE, Server
from tools.programs import needs_root, program
from webapp.store.opening import open_file

DATABASE = ("rooms.sqlite3", "rooms.sqlite3-wal", "rooms.sqlite3-shm")
FILES = (*DATABASE, "ballast")


def mode(path: Path) -> int:
    return path.stat().st_mode & 0o777


def run(command: str, data: Path, *, as_owner_only: bool = False) -> str:
    """Run a shell command with umask 0, where ``quorumscope`` is this version. Return stderr."""
    shell = ["sh", "-c", f"umask 0; {command}"]
    if as_owner_only:
        # Root may change any file's mode.
        shell = [program("setpriv"), "--inh-caps=-all", "--bounding-set=-all", *shell]
    environment = os.environ | {"QUORUMSCOPE_DATA": str(data), "PATH": f"{CONSOLE.parent}:{os.environ['PATH']}"}
    done = subprocess.run(shell, env=environment, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    return done.stderr


@pytest.fixture
def old(tmp_path: Path) -> Path:
    """A folder with a database that everyone can read."""
    data = tmp_path / "old"
    open_file(data / "rooms.sqlite3").close()
    data.chmod(0o755)
    (data / "rooms.sqlite3").chmod(0o644)
    return data


@pytest.mark.slow
def test_only_its_owner_can_read_a_new_database(tmp_path: Path) -> None:
    server = Server(tmp_path / "new" / "data")
    server.command = ["sh", "-c", f"umask 0; rm -r {server.data_dir}; exec {shlex.join(server.command)}"]
    with server:
        assert {path.name: mode(path) for path in server.data_dir.iterdir()} == dict.fromkeys(FILES, 0o600)
        assert mode(server.data_dir) == 0o700
        assert "database_" not in server.errors.replace(str(tmp_path), "")


def test_a_readable_database_is_protected_at_the_start_and_logged(old: Path) -> None:
    with Server(old) as server:
        assert {path.name: mode(path) for path in old.iterdir()} == dict.fromkeys(FILES, 0o600)
        assert f"info database_protected file={old / 'rooms.sqlite3'} mode=0644\n" in server.errors
        # The folder's owner may use it for other things, too.
        assert mode(old) == 0o755


@pytest.mark.slow
def test_files_that_cannot_be_protected_are_logged(old: Path) -> None:
    old.chmod(0o777)
    assert f"warning database_exposed folder={old} mode=0777\n" in run("quorumscope rooms list", old)


@pytest.mark.release("root")
@needs_root
def test_files_of_another_user_are_logged(old: Path, tmp_path: Path) -> None:
    database, backup = old / "rooms.sqlite3", tmp_path / "backup.gz"
    backup.touch()
    for file in (database, backup):
        file.chmod(0o666)
        os.chown(file, 65534, 65534)
    output = run(f"quorumscope backup - > {backup}", old, as_owner_only=True)
    assert f"warning database_exposed file={database} mode=0666\n" in output
    assert "quorumscope: other users of this computer can read the backup" in output


@pytest.mark.release("root")
@needs_root
def test_what_root_creates_belongs_to_the_owner_of_the_folder(tmp_path: Path) -> None:
    os.chown(tmp_path, 65534, 65534)
    with closing(open_file(tmp_path / "rooms.sqlite3")):
        files = {path.name: (path.stat().st_uid, path.stat().st_gid, mode(path)) for path in tmp_path.iterdir()}
    assert files == dict.fromkeys(DATABASE, (65534, 65534, 0o600))


@pytest.mark.slow
def test_only_their_owner_can_read_backups_and_restored_databases(old: Path, tmp_path: Path) -> None:
    run(f"quorumscope backup {tmp_path}/named.gz; quorumscope backup - > {tmp_path}/redirected.gz", old)
    modes = {path.name: mode(path) for path in tmp_path.glob("*.gz")}
    assert modes == {"named.gz": 0o600, "redirected.gz": 0o600}
    run(f"quorumscope restore {tmp_path}/redirected.gz", tmp_path / "restored")
    assert mode(tmp_path / "restored") == 0o700
    assert mode(tmp_path / "restored" / "rooms.sqlite3") == 0o600
