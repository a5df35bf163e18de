"""``quorumscope serve``: run the server."""

import gc
import os
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

import click

from webapp.cli.console import fail, protocol_files, protocols_or_fail, settings_or_fail
from webapp.settings import ALL_INTERFACES, ServerSettings, SettingError

if TYPE_CHECKING:
    from webapp.server.transport.backend import Backend

# How often to check whether a shared site has another address.
CHECK_NETWORK_EVERY_S = 2


@click.command()
@click.option("--host", metavar="ADDRESS", help="The address to listen on. [default: HOST, or 127.0.0.1]")
@click.option(
    "--port",
    metavar="NUMBER",
    type=click.IntRange(0, 65_535),
    help="The port to listen on. 0 picks a free one. [default: PORT, or 8000]",
)
@click.option("--share", is_flag=True, help="Let other devices in your network use the site, like --host 0.0.0.0.")
@click.option("--open", "opens", is_flag=True, help="Open the site in your browser.")
@protocol_files()
def serve(host: str | None, port: int | None, share: bool, opens: bool, protocols: tuple[Path, ...]) -> None:
    """Start the server.

    Its other settings come from environment variables and a file, such as QUORUMSCOPE_DATA (the folder for the
    database). /docs/reference/settings/ lists all of them.
    """
    if share and host:
        raise click.UsageError("Use either --share or --host.")
    settings = settings_or_fail(HOST=ALL_INTERFACES if share else host, PORT=port)
    # Everything created during startup stays in memory, so garbage collection would only waste time. It's enabled
    # later.
    gc.disable()
    backend = _backend(settings)
    # Import these after the backend has patched the standard library. Locks created earlier would block all green
    # threads, and requests over HTTPS would fail.
    from webapp.app import create_app
    from webapp.i18n.translations import BadTranslation
    from webapp.lessons.experiment import BrokenLesson
    from webapp.server.lifecycle import run
    from webapp.server.transport.backend import CannotServe

    strategies = protocols_or_fail(protocols or settings.protocols or ())

    def announce(address: str) -> None:
        click.echo(f"Quorumscope is at {address}  (press Ctrl+C to stop)")
        if settings.is_shared:
            _announce_network(urlsplit(address).port)
        home = f"{settings.site}/" if settings.site else address
        sandboxes = [f"{home}sandbox?strategy={name}" for name in strategies]
        for sandbox in sandboxes:
            click.echo(f"Try your protocol at {sandbox}")
        if opens:
            _open_browser(sandboxes[0] if sandboxes else home)

    try:
        run(settings, backend, create_app, announce)
    except (CannotServe, SettingError) as error:
        fail(str(error))
    except BrokenLesson as broken:
        fail(f"cannot use the lesson {broken.problems[0]}")
    except BadTranslation as error:
        fail(f"cannot use the translation {error}")


def _backend(settings: ServerSettings) -> Backend:
    """Start eventlet or gevent, which no other command needs."""
    if not any((settings.database_url, settings.oidc_issuer, settings.offers_lti)):
        # eventlet's own DNS resolver is slow to load, and without other servers, there are no names to look up.
        os.environ.setdefault("EVENTLET_NO_GREENDNS", "yes")
    return import_module(f"webapp.server.transport.{settings.async_mode}_backend").serve


def _announce_network(port: int | None) -> None:
    """Print the site's address for other devices, now and whenever it changes."""
    # Imported here, so that they're patched.
    import threading
    import time

    from webapp.server.http.network import network_address

    def announce_forever() -> None:
        while True:
            if address := network_address():
                click.echo(f"Other devices in your network can use http://{address}:{port}/")
            else:
                click.echo("Other devices can't use the site until this computer is connected to a network.")
            while network_address() == address:
                time.sleep(CHECK_NETWORK_EVERY_S)

    threading.Thread(target=announce_forever, daemon=True).start()


def _open_browser(address: str) -> None:
    """Open the address without waiting. Some browsers only return when they're closed."""
    # Imported here, so that they're patched.
    import threading
    import webbrowser

    def open_or_explain() -> None:
        if not webbrowser.open(address):
            click.echo(f"quorumscope: couldn't start a browser. Open {address} yourself.", err=True)

    threading.Thread(target=open_or_explain, daemon=True).start()
