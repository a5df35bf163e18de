"""``quorumscope backup`` and ``quorumscope restore``: save a whole site in one file, and bring it back."""

import contextlib
import gzip
import os
import stat
import sys
import tempfile
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import IO

import click
from sqlalchemy import select

from webapp.cli.admin import open_stores
from webapp.cli.console import fail, settings_or_fail
from webapp.i18n.catalog import counted
from webapp.store.backup import BackupError, NotEmpty, read_backup, write_backup
from webapp.store.log_store import StoreFailed
from webapp.store.opening import database_file, open_database
from webapp.store.tables import secrets


@click.command()
@click.argument("file")
@click.option("--force", is_flag=True, help="Replace FILE if it exists.")
def backup(file: str, force: bool) -> None:
    """Save the whole site in FILE. Use - for standard output.

    The server can be running. The backup shows the site as it is at one moment. It contains the site's secrets, so keep
    it safe.
    """
    if file != "-":
        _check_target(file)
    counts: dict[str, int] = {}
    try:
        with open_stores() as stores:
            lines = write_backup(stores.rooms.database, counts)
            if file == "-":
                _protect(sys.stdout.fileno())
                _pack(lines, sys.stdout.buffer)
                sys.stdout.flush()
                click.echo(f"Saved {_contents(counts)} to standard output.", err=True)
            else:
                size = _write(lines, Path(file), force)
                click.echo(f"Saved {_contents(counts)} in {file} ({size:,} bytes).")
    except BrokenPipeError:
        raise
    except FileExistsError:
        fail(f"{file} already exists, and nothing was changed. Choose another name, or add --force to replace it.")
    except OSError as error:
        fail(f"cannot write {file}: {error.strerror or error}")


def _check_target(file: str) -> None:
    """Exit if the name belongs to something that not even --force may replace."""
    path, database = Path(file), database_file(settings_or_fail())
    with contextlib.suppress(OSError):
        if file.endswith("/") or (path.exists() and not path.is_file()):
            fail(f"cannot write {file}: it's a folder or a device. Name a file.")
        names = {f"{database.name}{suffix}" for suffix in ("", "-wal", "-shm")}
        if (path.name.lower() in names and path.parent.samefile(database.parent)) or path.samefile(database):
            fail(f"cannot write {file}: it's the site's database. Choose another name.")


def _contents(counts: dict[str, int]) -> str:
    rooms, classes = counted(counts["rooms"], "room"), counted(counts["classes"], "class")
    return f"{rooms}, {classes}, and {counted(counts['accounts'], 'account')}"


def _write(lines: Iterable[bytes], path: Path, force: bool) -> int:
    """Write a backup, and return its size in bytes. ``path`` never contains an incomplete one, even if this fails.

    Raises:
        FileExistsError: The file exists, and ``force`` is false.
    """
    if os.path.lexists(path) and not force:
        raise FileExistsError
    handle, name = tempfile.mkstemp(prefix=f".{path.name}.", dir=path.parent)
    try:
        with os.fdopen(handle, "wb") as out:
            _protect(handle)
            _pack(lines, out)
            out.flush()
            os.fsync(out.fileno())
            size = out.tell()
        if not force:
            # Claim the name. Another program may have created the file while the backup was running.
            path.touch(0o600, exist_ok=False)
        Path(name).replace(path)
    except BaseException:
        Path(name).unlink(missing_ok=True)
        raise
    return size


def _protect(handle: int) -> None:
    """Make a backup readable only by its owner, even if the shell created the file. Skip pipes and terminals."""
    if not stat.S_ISREG(os.fstat(handle).st_mode):
        return
    with contextlib.suppress(OSError):
        os.fchmod(handle, 0o600)
    if os.fstat(handle).st_mode & 0o077:
        click.echo(
            "quorumscope: other users of this computer can read the backup, including the site's secrets. Move it to a"
            " folder that only you can open.",
            err=True,
        )


def _pack(lines: Iterable[bytes], out: IO[bytes]) -> None:
    with gzip.GzipFile(fileobj=out, mode="wb", compresslevel=6, filename="", mtime=0) as packed:
        for line in lines:
            packed.write(line)


@click.command()
@click.argument("file")
def restore(file: str) -> None:
    """Restore a site from FILE. Use - for standard input.

    FILE must be a backup from `quorumscope backup`. The site must not have any rooms, classes, or accounts yet. If
    something goes wrong, nothing is restored. If the server is running, restart it afterwards.
    """
    settings = settings_or_fail()
    try:
        with (
            sys.stdin.buffer if file == "-" else Path(file).open("rb") as packed,
            contextlib.closing(open_database(settings)) as database,
        ):
            # Only a server creates these.
            has_secrets = database.fetch_value(select(secrets.c.name).limit(1)) is not None
            counts = read_backup(database, unpack(packed))
    except NotEmpty:
        fail(
            "this site already has rooms, classes, or accounts, and nothing was changed. Restore the backup to a new"
            " site: set QUORUMSCOPE_DATA to a new folder, or DATABASE_URL to an empty database."
        )
    except BackupError as error:
        fail(f"cannot restore {file}, {error}")
    except StoreFailed as error:
        fail(f"cannot restore {file}: {error}")
    except OSError as error:
        fail(f"cannot read {file}: {error.strerror or error}")
    click.echo(f"Restored {_contents(counts)}.")
    if has_secrets:
        click.echo("If the server is running, restart it now. Until then, it refuses the restored access links.")


def unpack(packed: IO[bytes]) -> Iterator[bytes]:
    """Yield the uncompressed lines. Raises OSError or EOFError if the file is damaged, incomplete, or not from gzip."""
    try:
        with gzip.GzipFile(fileobj=packed, mode="rb") as lines:
            yield from lines
    except (zlib.error, ValueError) as error:
        raise OSError(str(error)) from None
