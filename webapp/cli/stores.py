"""Open a site's data for a command. The server may be running."""

import os
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, contextmanager
from datetime import UTC, datetime
from typing import Any, NamedTuple, TypeAlias

import click
import msgspec

from webapp.cli.console import fail, settings_or_fail
from webapp.settings import ServerSettings, settings_file
from webapp.store.account_store import AccountStore
from webapp.store.log_store import StoreFailed
from webapp.store.migrations import NoDatabase
from webapp.store.opening import open_database
from webapp.store.sql_classes import SqlClassStore
from webapp.store.sql_logs import SqlLogStore

Facts: TypeAlias = dict[str, Any]

json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
yes_option = click.option("--yes", is_flag=True, help="Don't ask for confirmation.")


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


def print_facts(facts: Facts, as_json: bool) -> None:
    """Print facts as one JSON object, or as one line each."""
    if as_json:
        click.echo(msgspec.json.encode(facts))
        return
    for name, value in facts.items():
        click.echo(f"{name:12}  {'' if value is None else value}")


def print_list(items: Iterable[Facts], as_json: bool, line: Callable[[Facts], str]) -> None:
    """Print the facts about several things as one JSON array, or as one line each."""
    for text in [msgspec.json.encode(list(items))] if as_json else map(line, items):
        click.echo(text)


def format_time(ms: int) -> str:
    """Format a time in ms since 1970 as UTC."""
    return datetime.fromtimestamp(ms / 1000, UTC).strftime("%Y-%m-%d %H:%M") if ms else "never"
