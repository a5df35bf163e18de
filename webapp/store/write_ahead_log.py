"""SQLite's write-ahead log, the file that each commit goes to first."""

import sqlite3
from contextlib import closing
from pathlib import Path

from webapp import system

# Writers wait while the log is being emptied. This is long enough for another process to finish a statement, but it
# doesn't wait for a backup.
_WAIT_FOR_OTHERS_S = 0.02


class WriteAheadLog:
    """The log of a database that this process has open. Its methods raise OSError or sqlite3.Error.

    They wait for the disk. Each opens its own file or connection, so it can run in any thread.
    """

    def __init__(self, database_file: Path) -> None:
        self._database_file = database_file
        self._has_gap = False

    @property
    def _file(self) -> Path:
        # SQLite follows links.
        return Path(f"{self._database_file.resolve()}-wal")

    def sync(self) -> None:
        """Put all commits so far on the disk."""
        # After a failed sync, Linux drops the unwritten pages, and reports success the next time. SQLite would stop
        # reading at that gap after a power failure, so start a new log.
        if self._has_gap and not self.empty():
            raise OSError("an earlier write to the disk has failed")
        self._has_gap = True
        # Closing a file drops all of the process's locks on it, but SQLite has none on this one.
        with self._file.open("r+b", buffering=0) as file:
            system.sync_file(file.fileno())
        self._has_gap = False

    def copy_into_database(self) -> None:
        """Do most of the work of ``empty``, without keeping any writer waiting."""
        self._checkpoint("PASSIVE")

    def empty(self) -> bool:
        """Move all commits into the database, and empty the log. Return False if a backup or a writer still uses it."""
        self.copy_into_database()
        return self._checkpoint("TRUNCATE")

    def _checkpoint(self, mode: str) -> bool:
        address = f"{self._database_file.as_uri()}?mode=rw"
        with closing(sqlite3.connect(address, uri=True, timeout=_WAIT_FOR_OTHERS_S)) as connection:
            connection.execute("PRAGMA fullfsync = ON")
            is_busy, _, _ = connection.execute(f"PRAGMA wal_checkpoint({mode})").fetchone()
        return not is_busy
