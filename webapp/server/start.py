"""Run the server on eventlet or gevent. No other package depends on these libraries."""

import gc
import os
from collections.abc import Callable

from webapp.server.backend import Backend, CannotServe
from webapp.settings import ServerSettings

__all__ = ["CannotServe", "serve"]


def serve(settings: ServerSettings, announce: Callable[[str], None]) -> None:
    """Run the server until it gets SIGTERM or SIGINT.

    Args:
        announce: Called with the server's address once it accepts connections.

    Raises:
        CannotServe: The server can't start.
    """
    # Everything created during startup stays in memory, so garbage collection would only waste time. It's enabled
    # later.
    gc.disable()
    backend = _backend(settings)
    # Import this after the backend has patched the standard library. Locks created earlier would block all green
    # threads.
    from webapp.server.lifecycle import run

    run(settings, backend, announce)


def _backend(settings: ServerSettings) -> Backend:
    if settings.async_mode == "eventlet":
        if not settings.asks_others:
            # eventlet's own DNS resolver is slow to load, and without other servers, there are no names to look up.
            os.environ.setdefault("EVENTLET_NO_GREENDNS", "yes")
        from webapp.server.eventlet_backend import EventletBackend

        return EventletBackend()
    from webapp.server.gevent_backend import GeventBackend

    return GeventBackend()
