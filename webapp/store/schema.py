"""Create the tables of a database, and refuse a database that has another revision of them.

There are no migrations yet. A change to ``tables.py`` that existing databases lack needs a new ``REVISION``, and the
first migration. A test compares a database of this revision with ``tables.py``.
"""

from contextlib import closing

from sqlalchemy import Connection, inspect

from webapp.store.database import Database
from webapp.store.log_store import StoreFailed
from webapp.store.tables import metadata

REVISION = "0009"

# The lock that a process holds while it creates the tables.
_CREATION_LOCK = 7_168_014_225


class NoDatabase(StoreFailed):
    """The database doesn't exist, or it's empty."""


class OtherTables(StoreFailed):
    """The database has another revision."""

    def __init__(self, revision: str) -> None:
        super().__init__(
            f"it's from another version of Quorumscope (schema {revision}, not {REVISION}). Nothing was changed."
            " Use that version, or set QUORUMSCOPE_DATA to a new folder, or DATABASE_URL to an empty database"
        )


def has_tables(database: Database) -> bool:
    """Return True if the database has the tables of this version, and False if it's empty. This changes no byte of it.

    Raises:
        StoreFailed: This version can't use the database, because it's too old or too new.
    """
    with closing(Database(database.url, read_only=True)) as reader, reader.connect() as connection:
        return _has_tables(connection)


def _has_tables(connection: Connection) -> bool:
    tables = inspect(connection).get_table_names()
    # Every version looks for the revision under this name, so that each can refuse the databases of the others.
    if "alembic_version" not in tables:
        if "rooms" in tables:
            raise OtherTables("unknown")
        return False
    revision: str = connection.exec_driver_sql("SELECT version_num FROM alembic_version").scalar_one()
    if revision != REVISION:
        raise OtherTables(revision)
    return True


def ensure_tables(database: Database, *, create: bool = True) -> None:
    """Create the tables if the database is empty, in one transaction and by one process at a time.

    Raises StoreFailed like ``has_tables``. If the database is empty and ``create`` is False, raises NoDatabase.
    """
    if has_tables(database):
        return
    if not create:
        raise NoDatabase("the database is empty")
    with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction() as connection:
        if not database.is_sqlite:
            connection.exec_driver_sql(f"SELECT pg_advisory_xact_lock({_CREATION_LOCK})")
        # Another process may have been first.
        if not _has_tables(connection):
            metadata.create_all(connection, checkfirst=False)
            connection.exec_driver_sql("CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY)")
            connection.exec_driver_sql(f"INSERT INTO alembic_version VALUES ('{REVISION}')")
