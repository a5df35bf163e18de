"""Rate limits for HTTP requests, by IP address. Above the limit, the answer is 429 with ``Retry-After``."""

from collections.abc import Iterable
from contextlib import ExitStack
from urllib.parse import parse_qs
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, g, request
from werkzeug.wsgi import ClosingIterator

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH
from webapp.server import HAS_LEFT, MONITORING, SOCKETS
from webapp.server.endpoints import Cost
from webapp.server.http import responses
from webapp.server.limits.rates import network
from webapp.server.limits.scheduling import RequestPacer, Sender, visitor
from webapp.server.site import Site


def limit_requests(app: Flask, site: Site) -> WSGIApplication:
    """Return an app behind its limits. Views say with ``costs`` which ones apply to them.

    Its sockets must already be in place. Behind a proxy, the client's address must be restored before this runs.
    """
    _apply_costs(app, site)
    return _limit_open_requests(app.wsgi_app, site)


def _limit_open_requests(inner: WSGIApplication, site: Site) -> WSGIApplication:
    """Limit open requests, including WebSockets, and new sessions of clients that use long polling."""

    def limit_open(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        path = environ.get("PATH_INFO")
        address = environ.get("REMOTE_ADDR") or ""
        if path in MONITORING:
            return inner(environ, start_response)
        is_polling = path == SOCKETS and "HTTP_UPGRADE" not in environ
        limit = site.limits.principals_requests if site.sockets.principal_of(environ) else site.limits.requests
        try:
            if is_polling and "sid" not in parse_qs(environ.get("QUERY_STRING", "")):
                site.limits.count_polling(address)
            limit.acquire(address)
        except Refused as refused:
            return responses.refusal(refused, ENGLISH)(environ, start_response)
        with ExitStack() as cleanup:
            cleanup.callback(limit.release, address)
            return ClosingIterator(inner(environ, start_response), cleanup.pop_all().close)

    return limit_open


def _apply_costs(app: Flask, site: Site) -> None:
    """Add the hooks that count each request, and make long ones take turns."""
    pacer = RequestPacer(site.socketio.sleep)

    def cost() -> Cost:
        return getattr(app.view_functions.get(request.endpoint or ""), "cost", Cost(0))

    @app.before_request
    def count() -> None:
        if request.endpoint == "static" or request.path in MONITORING:
            visitor.set(None)
            return
        address = request.remote_addr or ""
        # Requests of a very different size are in different groups, so a drawing doesn't wait for 200 large histories.
        # Each size class is eight times as large as the one before.
        size_class = (request.content_length or 0).bit_length() // 3
        group = f"{request.path} {size_class}"
        principal = site.sockets.principal_of(request.environ)
        pacer.enter(Sender(network(address), group, request.environ.get(HAS_LEFT, lambda: False), principal))
        if Cost.OWN_LIMIT not in cost():
            site.limits.count_request(address, principal)
        if Cost.CREATES in cost():
            site.limits.count_created(address)
        if Cost.LONG in cost():
            g.turn = ExitStack()
            g.turn.enter_context(site.long_work.turn())

    @app.teardown_request
    def end_turn(_error: BaseException | None) -> None:
        if "turn" in g:
            g.turn.close()
