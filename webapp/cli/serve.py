"""``quorumscope serve``: run the server."""

import re

import click

from webapp.cli.console import fail, settings_or_fail


@click.command()
@click.option("--host", metavar="ADDRESS", help="The address to listen on. [default: HOST, or 127.0.0.1]")
@click.option(
    "--port",
    metavar="NUMBER",
    type=click.IntRange(0, 65_535),
    help="The port to listen on. 0 picks a free one. [default: PORT, or 8000]",
)
@click.option("--open", "opens", is_flag=True, help="Open the site in your browser.")
def serve(host: str | None, port: int | None, opens: bool) -> None:
    """Start the server.

    Its other settings come from environment variables and /etc/quorumscope/quorumscope.env, such as QUORUMSCOPE_DATA
    (the folder for the database). docs/OPERATION.md lists all of them.
    """
    settings = settings_or_fail(HOST=host, PORT=port)
    # Imported here because it starts eventlet or gevent, which no other command needs. Its own imports must come after
    # that.
    from webapp.server import start as server

    def announce(address: str) -> None:
        click.echo(f"Quorumscope is at {address}  (press Ctrl+C to stop)")
        if opens:
            _open_browser(f"{settings.site}/" if settings.site else address)

    try:
        server.serve(settings, announce)
    except server.CannotServe as cannot:
        fail(str(cannot))


def _open_browser(address: str) -> None:
    """Open the address without waiting. Some browsers only return when they're closed."""
    # Imported here, so that they're patched.
    import threading
    import webbrowser

    # A server can listen on all addresses, but a browser needs one.
    address = re.sub(r"//(0\.0\.0\.0|\[::\]):", "//localhost:", address)

    def open_or_explain() -> None:
        if not webbrowser.open(address):
            click.echo(f"quorumscope: couldn't start a browser. Open {address} yourself.", err=True)

    threading.Thread(target=open_or_explain, daemon=True).start()
