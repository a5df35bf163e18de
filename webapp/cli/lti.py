"""``quorumscope lti``: manage the learning platforms. Their libraries are optional, and so are imported late."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

import click

from engine.model.outcomes import Refused
from webapp.cli.admin import Stores, format_time, open_stores, print_list, yes_option
from webapp.cli.console import fail, json_option
from webapp.extras import install_command
from webapp.server.limits.retention import DAY_MS, wall_ms
from webapp.settings import SettingError
from webapp.store.platform_store import PlatformStore
from webapp.store.schema import is_upgraded

if TYPE_CHECKING:
    from webapp.lti.platforms import Platforms


@contextmanager
def _open_platforms() -> Iterator[tuple[Stores, PlatformStore, Platforms]]:
    with open_stores() as stores:
        if not stores.settings.site and not stores.settings.lti:
            fail("a platform needs the site's address. Set QUORUMSCOPE_SITE, and restart the server.")
        if not stores.settings.offers_lti:
            fail(f"LTI needs another library. Run this, and then restart the server: {install_command('site')}")
        if not is_upgraded(stores.rooms.database):
            fail("the database is from an earlier version. Start this version's server, which upgrades it.")
        from webapp.lti.platforms import Platforms

        store = PlatformStore(stores.rooms.database, wall_ms)
        try:
            platforms = Platforms(stores.settings.lti, store)
        except SettingError as error:
            fail(str(error))
        yield stores, store, platforms


@click.group()
def lti() -> None:
    """Manage learning platforms, such as Moodle and Canvas. The server needs no restart."""


@lti.command()
@click.option("--days", type=click.IntRange(1, 30), default=1, show_default=True, help="How many days it works.")
def invite(days: int) -> None:
    """Print an address with which one platform can register."""
    with _open_platforms() as (stores, store, _):
        from webapp.lti import invitations

        invitation = invitations.invite(store, stores.classes.secret("lti"), days * DAY_MS // 1000)
    click.echo(f"{stores.settings.address}/lti/register?invitation={invitation}")
    click.echo('In Moodle, open "Manage tools", paste this address, and click "Add LTI Advantage".', err=True)
    click.echo('In Canvas, open "Developer Keys", add an "LTI Registration", and paste it there.', err=True)
    click.echo(f"It works once, until {format_time(wall_ms() + days * DAY_MS)} UTC. Keep it private.", err=True)


@lti.command("list")
@json_option
def list_platforms(as_json: bool) -> None:
    """List the registered platforms, with their client IDs."""
    with _open_platforms() as (_, _, platforms):
        facts = [
            {
                "issuer": platform.issuer,
                "client_id": platform.client_id,
                "source": "file" if platform in platforms.in_file else "invitation",
            }
            for platform in platforms.all
        ]
    print_list(facts, as_json, "{issuer}  {client_id}  {source}".format_map)
    if not facts and not as_json:
        click.echo("No platforms are registered. To add one, run: quorumscope lti invite", err=True)


@lti.command()
@click.argument("issuer")
@click.argument("client_id")
@yes_option
def remove(issuer: str, client_id: str, yes: bool) -> None:
    """Remove a platform, as `list` shows it. Its classes and their results stay."""
    with _open_platforms() as (stores, store, platforms):
        try:
            platform = platforms.find(issuer, client_id)
        except Refused:
            fail(f"there is no platform {issuer} with the client ID {client_id}. Run: quorumscope lti list")
        if platform in platforms.in_file:
            fail(f"this platform is registered by hand. Remove it from {stores.settings.lti}, and restart the server.")
        if not yes:
            click.confirm(f"Remove {issuer}? Its activities will stop working, and it will get no grades.", abort=True)
        store.remove_platform(issuer, client_id)
    click.echo(f"Removed {issuer}. Delete the tool there, too.")
