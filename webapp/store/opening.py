"""Open the database that the settings name, and create its tables if it's new."""

import logging
import math
import os
import shutil
from contextlib import closing, suppress
from pathlib import Path

from webapp import system
from webapp.settings import ServerSettings
from webapp.store.database import Database, sqlite_url
from webapp.store.log_store import StoreFailed
from webapp.store.schema import REVISION, SLOWER_REVISION, NoDatabase, ensure_tables, revision_of, upgrade

# The permissions of other users of the machine.
_OTHERS = 0o077
_OTHERS_WRITE = 0o002

# An upgrade needs this many times the database's size. At worst, all of it is one log. Then the write-ahead log has the
# old and the new table, the file grows by the new one, and that has an index.
UPGRADE_SPACE = 5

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
        missing_mb = megabytes_missing_for_upgrade(database)
        if missing_mb:
            _log.warning("upgrade_postponed", extra={"facts": {"missing_mb": missing_mb}})
        with closing(Database(database.url, long_timeouts=True)) as slow:
            with slow.transaction() as connection:
                was_current = revision_of(connection) == REVISION
                upgrade(connection, SLOWER_REVISION if missing_mb else REVISION)
            if not was_current:
                # The write-ahead log would stay as large as the tables that were rebuilt.
                slow.erase_deleted()
    except BaseException:
        database.close()
        raise
    return database


def megabytes_missing_for_upgrade(database: Database) -> int:
    """Return how much more free space the disk needs to rebuild the tables of an earlier revision, or 0."""
    with database.connect() as connection:
        if not database.is_sqlite or revision_of(connection) == REVISION:
            return 0
        size = connection.exec_driver_sql("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size")
        needed_bytes = UPGRADE_SPACE * size.scalar_one()
        free_bytes = shutil.disk_usage(Path(database.url.database or "").parent).free
    return max(0, math.ceil((needed_bytes - free_bytes) / 1_000_000))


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
