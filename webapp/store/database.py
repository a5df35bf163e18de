"""The database: a SQLite file or PostgreSQL. Both report all errors as StoreFailed.

Each statement is its own transaction, except inside ``transaction``. So an append takes a single round trip.
"""

import logging
import operator
import sqlite3
import ssl
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any, TypeAlias

from sqlalchemy import URL, Column, Connection, Engine, Executable, Select, create_engine, event, make_url, tuple_
from sqlalchemy.exc import DBAPIError, InterfaceError, SQLAlchemyError
from sqlalchemy.pool import StaticPool

from webapp.store.log_store import DiskFull, StoreFailed
from webapp.store.postgresql_address import connect_arguments, refuse_empty_options
from webapp.store.write_ahead_log import WriteAheadLog

# If a database doesn't answer for this long, it counts as gone. It cancels slow statements itself before that.
ANSWER_S = 10
STATEMENT_MS = 5_000
IDLE_TRANSACTION_MS = 3_000

# For creating the tables, and for backups, which may take long.
LONG_TIMEOUT_S = 3_600

# The maximum number of IDs in a statement, and of rows in memory at a time.
BATCH = 500

_PRAGMAS = (
    "journal_mode = WAL",
    "synchronous = FULL",
    # On macOS, a plain sync only reaches the drive's cache.
    "fullfsync = ON",
    # Flush the log whenever it has this many pages (1 MB). Everyone waits for that, and a larger log takes longer.
    "wal_autocheckpoint = 250",
    "foreign_keys = ON",
    # Overwrite deleted data in the file.
    "secure_delete = ON",
)

_NO_TLS = "the database doesn't offer TLS, which its address asks for"

# Calls a function that blocks, and returns its result. A server does that in another thread.
Offload: TypeAlias = Callable[[Callable[[], Any]], Any]

# StoreFailed reports what broke. The pool would log it again, at length.
logging.getLogger("sqlalchemy.pool").setLevel(logging.CRITICAL + 1)


class ConnectionBroke(StoreFailed):
    """The connection broke, so no one knows whether the statement was executed."""


def sqlite_url(path: Path) -> URL:
    return URL.create("sqlite", database=str(path))


class Database:
    """A database. The rooms' lock ensures that only one thread at a time uses it.

    Attributes:
        changes: Grows with each commit that has changed a row of an SQLite file.
        has_deleted_data: Whether the last ``erase_deleted`` couldn't finish.
    """

    def __init__(self, url: URL | str, *, long_timeouts: bool = False, read_only: bool = False) -> None:
        """Prepare the database, but don't connect yet. Raises StoreFailed if the URL is invalid.

        Args:
            url: ``sqlite:///file`` or ``postgresql://…``
            long_timeouts: Allow statements to take long.
            read_only: Leave a SQLite file exactly as it is.
        """
        try:
            self.url = make_url(url)
        except SQLAlchemyError, ValueError:
            # Don't show the URL, because it may contain a password.
            raise StoreFailed("the database's address cannot be read") from None
        self.is_sqlite = self.url.drivername == "sqlite"
        if isinstance(url, str) and not self.is_sqlite:
            refuse_empty_options(url)
        self.engine = _sqlite(self.url, read_only) if self.is_sqlite else _postgresql(self.url, long_timeouts)
        self._closed = False
        self._file = Path(self.url.database).absolute() if self.is_sqlite and self.url.database else None
        self._opened_inode: int | None = None
        self._log = WriteAheadLog(self._file) if self._file else None
        self._offload: Offload = operator.call
        self.changes = 0
        self.has_deleted_data = False

    @contextmanager
    def connect(self) -> Iterator[Connection]:
        """Connect for single statements, which are committed when they're done. Raises StoreFailed.

        You can catch an IntegrityError inside.
        """
        with self._reporting_errors(), self.engine.connect() as connection:
            self._check_file()
            driver = connection.connection.dbapi_connection
            try:
                yield connection
            finally:
                is_open = not (self._closed or connection.invalidated)
                if is_open and isinstance(driver, sqlite3.Connection) and not driver.in_transaction:
                    self.changes = driver.total_changes

    @contextmanager
    def _reporting_errors(self) -> Iterator[None]:
        if self._closed:
            # SQLAlchemy would open it again.
            raise StoreFailed("the database has been closed")
        try:
            yield
        except DBAPIError as error:
            raise _failure(error) from error
        except SQLAlchemyError as error:
            raise StoreFailed(type(error).__name__) from error
        except ssl.SSLCertVerificationError as error:
            raise StoreFailed(f"the database's certificate isn't trusted: {error.verify_message}") from error
        except (sqlite3.Error, OSError) as error:
            raise StoreFailed(str(error)) from error

    def _check_file(self) -> None:
        """Raise StoreFailed if the file was moved or deleted. SQLite would keep writing, but a restart loses that."""
        inode = None
        if self._file:
            with suppress(OSError):
                inode = self._file.stat().st_ino
        self._opened_inode = self._opened_inode or inode
        if inode != self._opened_inode:
            raise StoreFailed("the database's file was moved, replaced, or deleted. Restart the server")

    @contextmanager
    def transaction(self, begin: str | None = None) -> Iterator[Connection]:
        """Run a transaction, which is committed at the end. Raises StoreFailed."""
        with self.connect() as connection:
            connection.exec_driver_sql(begin or ("BEGIN IMMEDIATE" if self.is_sqlite else "BEGIN"))
            try:
                yield connection
                connection.exec_driver_sql("COMMIT")
            except BaseException:
                # The error may already have ended the transaction, or the connection.
                with suppress(SQLAlchemyError, OSError):
                    if not connection.invalidated:
                        connection.exec_driver_sql("ROLLBACK")
                raise

    def fetch_all(self, statement: Executable) -> list[Any]:
        """Run a query on its own, and return its rows. Raises StoreFailed."""
        with self.connect() as connection:
            return list(connection.execute(statement).all())

    def fetch_column(self, statement: Executable) -> list[Any]:
        """Run a query on its own, and return its only column. Raises StoreFailed."""
        return [value for (value,) in self.fetch_all(statement)]

    def fetch_value(self, statement: Executable) -> Any:
        """Run a query on its own. Return the first column of its first row, or None. Raises StoreFailed."""
        with self.connect() as connection:
            return connection.execute(statement).scalar()

    def execute(self, statement: Executable) -> int:
        """Run a change on its own, and return the number of rows. Raises StoreFailed."""
        with self.connect() as connection:
            return connection.execute(statement).rowcount

    def defer_syncs(self, offload: Offload) -> None:
        """From now on, commits don't wait for the disk. They only survive a power failure after a ``sync``."""
        self._offload = offload
        if self._log:
            with self.connect() as connection:
                connection.exec_driver_sql("PRAGMA synchronous = NORMAL")

    def sync(self) -> None:
        """Put all commits so far on the disk. This needs no lock. Raises StoreFailed."""
        try:
            self._with_log(WriteAheadLog.sync)
        except StoreFailed as failed:
            raise StoreFailed(str(failed), "not_on_disk") from failed

    def prepare_to_erase(self) -> None:
        """Do the slow part of ``erase_deleted``. This needs no lock. Raises StoreFailed."""
        self._with_log(WriteAheadLog.copy_into_database)

    def erase_deleted(self) -> None:
        """Empty SQLite's write-ahead log, because it still has the deleted data. This doesn't wait for a backup."""
        if self._log:
            self.has_deleted_data = True
            if self._with_log(WriteAheadLog.empty):
                self.has_deleted_data = False

    def _with_log[T](self, work: Callable[[WriteAheadLog], T]) -> T | None:
        if self._log is None:
            return None
        with self._reporting_errors():
            self._check_file()
            return self._offload(partial(work, self._log))

    def close(self) -> None:
        self._closed = True
        self.engine.dispose()


def lock_until_commit(connection: Connection, lock: int) -> None:
    """Wait for all other transactions that have the lock with this number. SQLite has only one writer anyway."""
    if connection.dialect.name != "sqlite":
        connection.exec_driver_sql(f"SELECT pg_advisory_xact_lock({lock})")


def read_in_batches(fetch: Callable[[Select[Any]], Sequence[Any]], query: Any, *keys: Column[Any]) -> Iterator[Any]:
    """Yield the rows, sorted by the keys, with a query for each batch. With pg8000, a cursor would read all of them."""
    first_batch = query.order_by(*keys).limit(BATCH)
    rows = fetch(first_batch)
    while rows:
        yield from rows
        last_keys = tuple(getattr(rows[-1], key.name) for key in keys)
        rows = fetch(first_batch.where(tuple_(*keys) > last_keys))


def _failure(error: DBAPIError) -> StoreFailed:
    """Convert an error. It keeps the database's message, without the statement and its values."""
    original = error.orig
    message = original.args[0] if original is not None and original.args else type(original).__name__
    # pg8000 has PostgreSQL's error as a dictionary, where M is the message and C is the code. 53100 is disk_full.
    fields = message if isinstance(message, dict) else {}
    is_full = fields.get("C") == "53100" or getattr(original, "sqlite_errorcode", None) == sqlite3.SQLITE_FULL
    reason = fields.get("M", message)
    if isinstance(error, InterfaceError):
        # Users don't need to know the database's address.
        reason = _NO_TLS if message == "Server refuses SSL" else "the database cannot be reached"
    if error.connection_invalidated:
        return ConnectionBroke(str(reason))
    if is_full:
        return DiskFull(str(reason))
    return StoreFailed(str(reason))


def _sqlite(url: URL, read_only: bool) -> Engine:
    if read_only and Path(f"{url.database}-wal").exists():
        # Otherwise, closing moves this log into the file. Without a log, this mode would leave an empty one behind.
        url = url.set(database=Path(str(url.database)).absolute().as_uri(), query={"mode": "ro", "uri": "true"})
    engine = create_engine(
        url,
        isolation_level="AUTOCOMMIT",
        poolclass=StaticPool,
        connect_args={"check_same_thread": False, "timeout": STATEMENT_MS / 1000},
    )

    @event.listens_for(engine, "connect")
    def connected(connection: sqlite3.Connection, _record: object) -> None:
        # We begin transactions ourselves. Otherwise, sqlite3 would guess from the statements.
        connection.isolation_level = None
        if not read_only:
            for pragma in _PRAGMAS:
                connection.execute(f"PRAGMA {pragma}")

    return engine


def _postgresql(url: URL, long_timeouts: bool) -> Engine:
    # pg8000 is written in Python. So it works with eventlet and gevent, and needs no system library.
    engine = create_engine(
        url.set(drivername="postgresql+pg8000", query={}),
        isolation_level="AUTOCOMMIT",
        pool_size=2,
        max_overflow=3,
        # Check connections before use, because they break when the database restarts.
        pool_pre_ping=True,
        pool_timeout=ANSWER_S,
        connect_args=connect_arguments(url)
        | {"timeout": LONG_TIMEOUT_S if long_timeouts else ANSWER_S, "application_name": "quorumscope"},
    )
    statement_ms = 1000 * LONG_TIMEOUT_S if long_timeouts else STATEMENT_MS
    timeouts_ms = {
        "statement_timeout": statement_ms,
        "lock_timeout": statement_ms,
        # A process that hangs during a transaction must not block the others.
        "idle_in_transaction_session_timeout": statement_ms if long_timeouts else IDLE_TRANSACTION_MS,
    }

    @event.listens_for(engine, "connect")
    def connected(connection: Any, _record: object) -> None:
        # PgBouncer refuses a connection that names these at its start.
        connection.cursor().execute("; ".join(f"SET {name} = {ms}" for name, ms in timeouts_ms.items()))

    return engine
