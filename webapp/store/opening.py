"""Open the database that the settings name, and create its tables if it's new."""

import logging
import os
from contextlib import closing, suppress
from pathlib import Path

from webapp import system
from webapp.settings import ServerSettings
from webapp.store.database import Database, sqlite_url
from webapp.store.log_store import StoreFailed
from webapp.store.schema import NoDatabase, ensure_tables, upgrade

# The permissions of other users of the machine.
_OTHERS = 0o077
_OTHERS_WRITE = 0o002

_log = logging.getLogger(__name__)


def database_file(settings: ServerSettings) -> Path:
    """Return the path of the SQLite file, which is used if the settings name no other database."""
    return settings.data_dir / "rooms.sqlite3"


def existing_file(settings: ServerSettings) -> Path:
    """Return the path of the SQLite file. Raises NoDatabase, or StoreFailed if this user can't open it."""
    path = database_file(settings).absolute()
    try:
        path.stat()
        is_allowed = os.access(path, os.R_OK | os.W_OK)
    except FileNotFoundError:
        raise NoDatabase(f"{path} doesn't exist") from None
    except PermissionError:
        is_allowed = False
    except OSError as error:
        raise StoreFailed(str(error)) from error
    if not is_allowed:
        raise StoreFailed(f"this user can't open {path}. Run the command as {system.SUPERUSER}.")
    return path


def open_database(settings: ServerSettings, *, create: bool = True) -> Database:
    """Open the database. Raises StoreFailed.

    Args:
        create: Create the database if there is none yet. Otherwise, raise NoDatabase.
    """
    if settings.database_url:
        return _ready(Database(settings.database_url), create)
    return open_file(database_file(settings) if create else existing_file(settings), create=create)


def open_upgraded(settings: ServerSettings) -> Database:
    """Open the database for a server, which needs the latest tables. Raises StoreFailed."""
    database = open_database(settings)
    try:
        with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction() as connection:
            upgrade(connection)
    except BaseException:
        database.close()
        raise
    return database


def open_file(path: Path, *, create: bool = True) -> Database:
    """Open a SQLite file that only its owner can read: its secret gives access to every class. Raises StoreFailed."""
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with suppress(FileExistsError):
            _create_file(path)
    except OSError as error:
        raise StoreFailed(str(error)) from error
    database = _ready(Database(sqlite_url(path)), create)
    _protect(path)
    return database


def _create_file(path: Path) -> None:
    """Create an empty file that only the folder's owner can read. So the server can use what root restores.

    SQLite gives its -wal and -shm files the same owner and mode.
    """
    file = os.open(path, os.O_CREAT | os.O_EXCL, 0o600)
    try:
        system.give_to_owner_of(path.parent, file)
    finally:
        os.close(file)


def _protect(path: Path) -> None:
    """Remove other users' access to an existing database. The log says whether that worked.

    An existing folder keeps its mode, because others may need it. The files are safe anyway.
    """
    for file in filter(Path.exists, (path, Path(f"{path}-wal"), Path(f"{path}-shm"))):
        mode_before = system.permissions(file)
        if not mode_before & _OTHERS:
            continue
        system.make_private(file)
        facts = {"file": file, "mode": _in_octal(mode_before)}
        if system.permissions(file) & _OTHERS:
            _log.warning("database_exposed", extra={"facts": facts})
        else:
            _log.info("database_protected", extra={"facts": facts})

    folder_mode = system.permissions(path.parent)
    if folder_mode & _OTHERS_WRITE:
        # They could replace the database.
        _log.warning("database_exposed", extra={"facts": {"folder": path.parent, "mode": _in_octal(folder_mode)}})


def _in_octal(mode: int) -> str:
    return f"{mode & 0o777:04o}"


def _ready(database: Database, create: bool) -> Database:
    try:
        ensure_tables(database, create=create)
        # Check that the database is writable now, and not at the first command.
        with database.transaction():
            pass
    except BaseException:
        database.close()
        raise
    return database
