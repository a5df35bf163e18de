"""Open a site's data for a command. The server may be running."""

import os
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import UTC, datetime
from typing import NamedTuple

from webapp.cli.console import fail, settings_or_fail
from webapp.settings import ServerSettings, settings_file
from webapp.store.account_store import AccountStore
from webapp.store.log_store import StoreFailed
from webapp.store.migrations import NoDatabase
from webapp.store.opening import open_database
from webapp.store.sql_classes import SqlClassStore
from webapp.store.sql_logs import SqlLogStore


class Stores(NamedTuple):
    """The data of a site, and its settings."""

    settings: ServerSettings
    rooms: SqlLogStore
    classes: SqlClassStore
    accounts: AccountStore


@contextmanager
def open_stores() -> Iterator[Stores]:
    """Open the site's database. If there is none, or it can't be opened, exit with an error message."""
    settings = settings_or_fail()
    try:
        with closing(open_database(settings, create=False)) as database:
            rooms = SqlLogStore(database)
            yield Stores(settings, rooms, SqlClassStore(rooms), AccountStore(database))
    except NoDatabase:
        where = "at DATABASE_URL" if settings.database_url else f"in the data directory {settings.data_dir.absolute()}"
        fail(
            f"there is no database {where}. The server creates it when it starts. If the server uses another one, set"
            f" QUORUMSCOPE_DATA or DATABASE_URL to the same value, for example in {settings_file(os.environ)}."
        )
    except StoreFailed as error:
        fail(f"cannot use the database: {error}")


def format_time(ms: int) -> str:
    """Format a time in ms since 1970 as UTC."""
    return datetime.fromtimestamp(ms / 1000, UTC).strftime("%Y-%m-%d %H:%M") if ms else "never"
