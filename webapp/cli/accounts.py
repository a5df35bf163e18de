"""``quorumscope accounts``: manage teacher accounts. It also works while the server is running."""

import time
from collections.abc import Iterator
from contextlib import contextmanager

import click

from webapp.accounts.accounts import INVITED_DAYS, RESET_DAYS, send_out
from webapp.cli.console import fail
from webapp.cli.stores import Stores, format_time, json_option, open_stores, print_list, yes_option
from webapp.i18n.text_validation import likeness
from webapp.settings import ServerSettings
from webapp.store.account_store import AccountRow

_DAYS = click.IntRange(1, 365)


@click.group()
def accounts() -> None:
    """Manage teacher accounts. The server can be running."""


@accounts.command("list")
@json_option
def list_accounts(as_json: bool) -> None:
    """List all accounts, with their number of classes."""
    with open_stores() as stores:
        found = stores.accounts.all_accounts()
    facts = [
        {
            "name": row.name,
            "signs_in": "password" if row.password is not None else row.issuer,
            "made": format_time(row.created_ms)[:10],
            "classes": classes,
            "closed": row.deactivated,
        }
        for row, classes in found
    ]
    line = "{made}  {classes:>4} classes  {signs_in}  {name}"
    print_list(facts, as_json, lambda one: line.format_map(one) + ("  deactivated" if one["closed"] else ""))


@accounts.command()
@click.option("--days", type=_DAYS, default=INVITED_DAYS, show_default=True, help="How many days the link works.")
def invite(days: int) -> None:
    """Print an invitation link. One person can use it to create an account."""
    with open_stores() as stores:
        if stores.settings.accounts == "none":
            fail("this site has no accounts, because QUORUMSCOPE_ACCOUNTS is none")
        click.echo(_link(stores.settings, "sign-up", send_out(stores.accounts, _now_ms(), days)))


@accounts.command()
@click.argument("name")
@click.option("--days", type=_DAYS, default=RESET_DAYS, show_default=True, help="How many days the link works.")
def reset(name: str, days: int) -> None:
    """Print a link to set a new password. It works once."""
    with _account(name) as (stores, row):
        if row.password is None:
            fail(f"{row.name} has no password on this site, and signs in at {row.issuer}")
        click.echo(_link(stores.settings, "new-password", send_out(stores.accounts, _now_ms(), days, row.id)))


@accounts.command()
@click.argument("name")
def close(name: str) -> None:
    """Deactivate an account, and sign it out everywhere. Its classes stay."""
    with _account(name) as (stores, row):
        stores.accounts.set_deactivated(row.id, deactivated=True)
        click.echo(f"Deactivated the account {row.name}.")


@accounts.command()
@click.argument("name")
def reopen(name: str) -> None:
    """Reactivate an account."""
    with _account(name) as (stores, row):
        stores.accounts.set_deactivated(row.id, deactivated=False)
        click.echo(f"Reactivated the account {row.name}.")


@accounts.command("delete")
@click.argument("name")
@yes_option
def delete_account(name: str, yes: bool) -> None:
    """Permanently delete an account. Its classes stay, and their access links still work."""
    with _account(name) as (stores, row):
        if not yes:
            click.confirm(f"Permanently delete the account {row.name}?", abort=True)
        stores.accounts.delete_account(row.id)
        click.echo(f"Deleted the account {row.name}.")


@contextmanager
def _account(name: str) -> Iterator[tuple[Stores, AccountRow]]:
    with open_stores() as stores:
        row = stores.accounts.account_named(likeness(" ".join(name.split())))
        if row is None:
            fail(f"there is no account {name!r}")
        yield stores, row


def _link(settings: ServerSettings, page: str, token: str) -> str:
    """Return a link with the token after the ``#``. Browsers don't send that part, so no server logs it."""
    return f"{settings.address}/account/{page}#{token}"


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
