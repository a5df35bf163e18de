"""Create or upgrade the tables of a database, and refuse a database that has an unknown revision of them.

A change to ``tables.py`` needs a new ``REVISION``, and an Alembic migration in ``migrations/versions``. A test upgrades
a database of each revision, and compares it with ``tables.py``. Restoring assumes that no revision changes a column.
"""

from contextlib import closing
from pathlib import Path

from sqlalchemy import Connection, Table, inspect

from webapp.store.database import Database, lock_until_commit
from webapp.store.log_store import StoreFailed
from webapp.store.tables import BACKED_UP, class_pictures, metadata, pictures, platform_classes, platforms, spent_values

REVISION = "0012"
# It has the same tables. They're only slower, so a server can use it while there's no space to rebuild them.
SLOWER_REVISION = "0011"

_SINCE_0011 = (platforms, platform_classes, spent_values)
_SINCE_0010 = (pictures, class_pictures, *_SINCE_0011)

# The revisions that this version can use, each with its tables. Versions 2.0 and 3.0 have the first.
TABLES: dict[str, tuple[Table, ...]] = {
    "0009": tuple(table for table in BACKED_UP if table not in _SINCE_0010),
    "0010": tuple(table for table in BACKED_UP if table not in _SINCE_0011),
    SLOWER_REVISION: BACKED_UP,
    REVISION: BACKED_UP,
}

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
    """Return True if the database has tables, and False if it's empty. This changes no byte of it.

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
    revision_of(connection)
    return True


def revision_of(connection: Connection) -> str:
    """Return the revision of a database that has tables. Raises OtherTables if this version can't use it."""
    revision: str = connection.exec_driver_sql("SELECT version_num FROM alembic_version").scalar_one()
    if revision not in TABLES:
        raise OtherTables(revision)
    return revision


def is_upgraded(database: Database) -> bool:
    """Return True if the database has all tables."""
    with database.connect() as connection:
        return revision_of(connection) >= SLOWER_REVISION


def upgrade(connection: Connection, revision: str = REVISION) -> None:
    """Run the migrations that a database lacks. Call this inside a transaction.

    The earlier version then refuses the database. So only a server and ``restore`` do this, and no other command.
    """
    lock_until_commit(connection, _CREATION_LOCK)
    if revision_of(connection) >= revision:
        return

    # Alembic is slow to import, and most starts don't need it.
    from alembic import command
    from alembic.config import Config

    config = Config(attributes={"connection": connection})
    # In an option, % starts a variable.
    config.set_main_option("script_location", str(Path(__file__).with_name("migrations")).replace("%", "%%"))
    command.upgrade(config, revision)


def ensure_tables(database: Database, *, create: bool = True) -> None:
    """Create the tables if the database is empty, in one transaction and by one process at a time.

    Raises StoreFailed like ``has_tables``. If the database is empty and ``create`` is False, raises NoDatabase.
    """
    if has_tables(database):
        return
    if not create:
        raise NoDatabase("the database is empty")
    with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction() as connection:
        lock_until_commit(connection, _CREATION_LOCK)
        # Another process may have been first.
        if not _has_tables(connection):
            metadata.create_all(connection, checkfirst=False)
            connection.exec_driver_sql("CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY)")
            connection.exec_driver_sql(f"INSERT INTO alembic_version VALUES ('{REVISION}')")
