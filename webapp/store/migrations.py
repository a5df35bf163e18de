"""Create the tables of a database, or migrate them to this version.

To change a table, edit ``tables.py``, and add a step to ``MIGRATIONS`` that makes the same change to an existing
database. A test migrates a database of the first revision, and compares it with ``tables.py``.
"""

from collections.abc import Callable
from contextlib import closing
from typing import TYPE_CHECKING

from sqlalchemy import Connection, inspect

from webapp.store.database import Database
from webapp.store.log_store import StoreFailed
from webapp.store.tables import metadata

if TYPE_CHECKING:
    from alembic.operations import Operations

# The revision that creates the tables. Versions up to 0.7.0 had the earlier ones, and their data can't be migrated.
FIRST_REVISION = "0009"

# The later revisions, in order. Each gets Alembic's operations, and all run in one transaction.
MIGRATIONS: dict[str, Callable[["Operations"], None]] = {}

# The lock that a process holds while it migrates.
_MIGRATION_LOCK = 7_168_014_225


class NoDatabase(StoreFailed):
    """The database doesn't exist, or it's empty."""


class TooOld(StoreFailed):
    """The database is from before the first revision."""

    def __init__(self) -> None:
        super().__init__(
            "it's from Quorumscope 0.7.0 or earlier, and this version can't migrate it. Nothing was changed. To start a"
            " new site, set QUORUMSCOPE_DATA to a new folder, or DATABASE_URL to an empty database"
        )


def latest_revision() -> str:
    return max([FIRST_REVISION, *MIGRATIONS])


def revision(database: Database) -> str | None:
    """Return the database's revision, or None if it's empty. This changes no byte of it.

    Raises:
        StoreFailed: This version can't use the database, because it's too old or too new.
    """
    with closing(Database(database.url, read_only=True)) as reader, reader.connect() as connection:
        return _revision(connection)


def _revision(connection: Connection) -> str | None:
    tables = inspect(connection).get_table_names()
    if "alembic_version" not in tables:
        # The earliest versions had no table for the revision.
        if "rooms" in tables:
            raise TooOld
        return None
    found: str = connection.exec_driver_sql("SELECT version_num FROM alembic_version").scalar_one()
    if found < FIRST_REVISION:
        raise TooOld
    if found != FIRST_REVISION and found not in MIGRATIONS:
        raise StoreFailed(f"it's from a newer version of Quorumscope (schema {found}, not {latest_revision()})")
    return found


def migrate(database: Database, *, create: bool = True) -> None:
    """Migrate a database, in one transaction and by one process at a time.

    Raises StoreFailed like ``revision``. If the database is empty and ``create`` is False, raises NoDatabase.
    """
    found, latest = revision(database), latest_revision()
    if found == latest:
        return
    if found is None and not create:
        raise NoDatabase("the database is empty")
    with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction() as connection:
        if not database.is_sqlite:
            connection.exec_driver_sql(f"SELECT pg_advisory_xact_lock({_MIGRATION_LOCK})")
        # Another process may have migrated it first.
        if (found := _revision(connection)) is None:
            metadata.create_all(connection, checkfirst=False)
            connection.exec_driver_sql("CREATE TABLE alembic_version (version_num VARCHAR(32) PRIMARY KEY)")
        else:
            # Import this only here, because most starts need no migration.
            from alembic import migration, operations

            steps = operations.Operations(migration.MigrationContext.configure(connection))
            for name, upgrade in MIGRATIONS.items():
                if name > found:
                    upgrade(steps)
        connection.exec_driver_sql("DELETE FROM alembic_version")
        connection.exec_driver_sql(f"INSERT INTO alembic_version VALUES ('{latest}')")
