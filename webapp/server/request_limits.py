"""Rate limits for HTTP requests, by IP address. Above the limit, the answer is 429 with ``Retry-After``."""

from collections.abc import Iterable
from contextlib import ExitStack
from urllib.parse import parse_qs
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, g, request
from werkzeug.wsgi import ClosingIterator

from engine.outcomes import Refused
from webapp.i18n.catalog import ENGLISH
from webapp.server import BUFFER, HAS_LEFT, MONITORING, SOCKETS, responses
from webapp.server.endpoints import Cost
from webapp.server.limits import Limits, network
from webapp.server.scheduling import Sender, visitor
from webapp.server.site import Site, bearer_token


def limit_requests(app: Flask, site: Site) -> None:
    """Add the limits to an app. Views say with ``costs`` which ones apply to them.

    Its sockets must already be in place. Behind a proxy, the client's address must be restored before this runs.
    """
    app.wsgi_app = _OpenRequests(app.wsgi_app, site.limits)  # type: ignore[method-assign]

    def cost() -> Cost:
        return getattr(app.view_functions.get(request.endpoint or ""), "cost", Cost(0))

    @app.before_request
    def count() -> None:
        if request.endpoint == "static" or request.path in MONITORING:
            visitor.set(None)
            return
        address = request.remote_addr or ""
        # Requests of a very different size are in different groups, so a drawing doesn't wait for 200 large histories.
        group = f"{request.path} {(request.content_length or 0).bit_length() // 3}"
        visitor.set(Sender(network(address), group, request.environ.get(HAS_LEFT, lambda: False)))
        if Cost.OWN_LIMIT not in cost():
            site.limits.count_request(address, site.token_holder(bearer_token()))
        if Cost.CREATES in cost():
            site.limits.count_created(address)
        if Cost.LONG in cost():
            g.turn = ExitStack()
            g.turn.enter_context(site.long_work.turn())

    @app.teardown_request
    def end_turn(_error: BaseException | None) -> None:
        if "turn" in g:
            g.turn.close()

    @app.after_request
    def reserve_memory(response: Response) -> Response:
        if Cost.LARGE in cost() and BUFFER in request.environ:
            try:
                request.environ[BUFFER].resize(response.content_length or 0)
            except Refused as refused:
                return responses.refusal(refused)
        return response


class _OpenRequests:
    """Middleware that limits open requests, including WebSockets, and new sessions of clients that use long polling."""

    def __init__(self, app: WSGIApplication, limits: Limits) -> None:
        self._app = app
        self._limits = limits

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        if environ.get("PATH_INFO") in MONITORING:
            return self._app(environ, start_response)
        address = environ.get("REMOTE_ADDR") or ""
        try:
            if _starts_polling(environ):
                self._limits.count_polling(address)
            self._limits.requests.acquire(address)
        except Refused as refused:
            return responses.refusal(refused, ENGLISH)(environ, start_response)
        try:
            answer = self._app(environ, start_response)
        except BaseException:
            self._limits.requests.release(address)
            raise
        return ClosingIterator(answer, lambda: self._limits.requests.release(address))


def _starts_polling(environ: WSGIEnvironment) -> bool:
    if environ.get("PATH_INFO") != SOCKETS or "HTTP_UPGRADE" in environ:
        return False
    return "sid" not in parse_qs(environ.get("QUERY_STRING", ""))
