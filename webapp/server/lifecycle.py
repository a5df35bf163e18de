"""Start and stop the server."""

import errno
import logging
import os
import signal
import socket
import time
from collections.abc import Callable

from engine import ENGINE_VERSION
from webapp import system
from webapp.server import logs
from webapp.server.feature import CreateApp
from webapp.server.http.connections import Connections, RequestTracker, below_path
from webapp.server.installation import installation
from webapp.server.site import Site
from webapp.server.transport.backend import CONNECTIONS_MAX, Backend, CannotServe, listen
from webapp.settings import ServerSettings, local_origin
from webapp.store.ballast import keep_ballast, spare_space
from webapp.store.log_store import StoreFailed

# How often to check whether the server got a signal to stop.
CHECK_EVERY_S = 0.05

# How often to report to systemd. It's far less than WatchdogSec in the recipe, so only a long stall counts.
REPORT_EVERY_S = 1.0

# How long to accept connections after shutdown starts. Viewers get their last messages, and proxies switch to other
# servers.
LINGER_S = 0.5

# How long to wait for requests in progress.
FINISH_S = 5.0

# Open files reserved for the database, child processes, and new connections.
OTHER_FILES = 100

_log = logging.getLogger(__name__)


def run(settings: ServerSettings, backend: Backend, create_app: CreateApp, announce: Callable[[str], None]) -> None:
    """Run the server until it gets SIGTERM or SIGINT. A second signal stops it immediately. Raises CannotServe.

    Args:
        announce: Called with the server's address once it accepts connections.
    """
    logs.configure(settings.log_style)
    # Each viewer needs a file, and the default limit is often just 1,024.
    open_files_max = system.raise_file_limit(CONNECTIONS_MAX)
    listener = _listen(settings)
    installation.remember()
    try:
        with spare_space(settings.data_dir):
            app, site = create_app(settings, settings.async_mode)
        if old_runs := site.store.count_other_engines(ENGINE_VERSION):
            logs.emit(_log, "other_engine", runs=old_runs)
    except StoreFailed as error:
        where = "the database" if settings.database_url else f"the data directory {settings.data_dir}"
        raise CannotServe(f"cannot use {where}: {error}") from error
    if not settings.database_url:
        keep_ballast(settings.data_dir)
    site.start()
    site.socketio.start_background_task(installation.check_forever, site.socketio.sleep)
    site.collector.start()
    system.return_large_blocks()

    signals = _receive_signals()
    connections_max = min(CONNECTIONS_MAX, open_files_max) - OTHER_FILES
    connections = Connections(
        connections_max, settings.request_timeout_s, site.memory, site.processor, site.sockets.principal_of
    )
    site.socketio.start_background_task(connections.close_forever, site.socketio.sleep)
    requests = RequestTracker(app, connections, settings.proxies, site.sockets.principal_of, site.metrics)
    stop_accepting = backend(listener, below_path(requests, settings.path), site.socketio, connections.open)
    host, port = listener.getsockname()[:2]
    announce(f"{local_origin(host, port)}{settings.path}/")
    logs.emit(_log, "started", port=port, **logs.changed_settings(settings))
    site.socketio.start_background_task(_report_forever, site.socketio.sleep)
    site.processor.meter.start()
    with site.interrupts.running():
        while not signals:
            site.socketio.sleep(CHECK_EVERY_S)
    _stop(site, stop_accepting, requests)
    listener.close()
    logs.emit(_log, "stopped")


def _listen(settings: ServerSettings) -> socket.socket:
    """Open the server's socket. Raises CannotServe."""
    try:
        return listen(settings.host, settings.port, settings.request_timeout_s)
    # A host name that can't be encoded is a TypeError.
    except (OSError, OverflowError, TypeError) as error:
        reason = getattr(error, "strerror", None) or error
        if getattr(error, "errno", None) == errno.EADDRINUSE:
            reason = "the port is in use. Stop the program that uses it, or set PORT to another one."
        raise CannotServe(f"cannot listen on {settings.host}:{settings.port}: {reason}") from None


def _report_forever(sleep: Callable[[float], object]) -> None:
    """Tell systemd that the server has started, and that it doesn't hang.

    This runs on the event loop, so it stops whenever all requests do. It waits for no lock and no queue, because a
    restart doesn't help a server that's busy, or whose database is down.
    """
    while True:
        system.notify_systemd(b"READY=1\nWATCHDOG=1")
        sleep(REPORT_EVERY_S)


def _stop(site: Site, stop_accepting: Callable[[], None], requests: RequestTracker) -> None:
    """Ask viewers to reconnect, finish the requests in progress, and close the site."""
    logs.emit(_log, "stopping", in_progress=requests.in_progress)
    requests.stopping = site.health.stopping = True
    site.sockets.ask_to_reconnect(site.sockets.connections.values())
    # Without viewers and proxies, no one needs this time.
    if site.sockets.connections or site.settings.proxies:
        site.socketio.sleep(LINGER_S)
    stop_accepting()
    deadline_s = time.monotonic() + FINISH_S
    while requests.in_progress and time.monotonic() < deadline_s:
        site.socketio.sleep(CHECK_EVERY_S)
    site.close()


def _receive_signals() -> list[int]:
    """Return a list that gets the first signal to stop. The second one ends the process."""
    received: list[int] = []

    def receive(number: int, _frame: object) -> None:
        if received:
            # Only the rooms' current times are lost. All accepted commands are in the database.
            os._exit(128 + number)
        received.append(number)

    for number in system.STOP_SIGNALS:
        signal.signal(number, receive)
    return received
