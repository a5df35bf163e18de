"""Rate limits for HTTP requests, by IP address. Above the limit, the answer is 429 with ``Retry-After``."""

import time
from collections.abc import Callable, Iterable
from urllib.parse import parse_qs
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, request
from werkzeug.wsgi import ClosingIterator

from engine.outcomes import Refused
from webapp.http import responses
from webapp.i18n.catalog import ENGLISH
from webapp.limits.limits import Limits
from webapp.limits.storage import writer
from webapp.paths import MONITORING, SOCKETS

CREATES = frozenset({"classes.create", "class_documents.replay", "plans.describe_cluster"})
# Students join with these. Only wrong codes count. Otherwise, one student who keeps sending a code that the teacher has
# replaced could use up the limits of the whole classroom.
GUESSES = frozenset({"classes.find", "classes.become_a_member"})


def limit_requests(app: Flask, limits: Limits, holder: Callable[[str], str]) -> None:
    """Add the limits to an app.

    Its sockets must already be in place. Behind a proxy, the client's address must be restored before this runs.

    Args:
        holder: Returns who has an access token, or "" if it's invalid.
    """
    app.wsgi_app = _OpenRequests(app.wsgi_app, limits)  # type: ignore[method-assign]

    @app.before_request
    def count() -> None:
        if request.endpoint == "static" or request.path in MONITORING:
            writer.set(None)
            return
        address = request.remote_addr or ""
        writer.set(address)
        if request.endpoint in GUESSES:
            limits.may_guess(address)
        else:
            limits.requested(address, holder(request.headers.get("Authorization", "").removeprefix("Bearer ")))
        if request.endpoint in CREATES:
            limits.made(address)

    @app.after_request
    def count_answer(response: Response) -> Response:
        address = request.remote_addr or ""
        if request.endpoint in GUESSES and response.status_code == 404:
            limits.missed(address)
        if request.endpoint in GUESSES and response.status_code != 200:
            time.sleep(limits.refusal_delay_s(address))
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
                self._limits.polls(address)
            self._limits.began(address)
        except Refused as refused:
            return responses.refusal(refused, ENGLISH)(environ, start_response)
        try:
            answer = self._app(environ, start_response)
        except BaseException:
            self._limits.ended(address)
            raise
        return ClosingIterator(answer, lambda: self._limits.ended(address))


def _starts_polling(environ: WSGIEnvironment) -> bool:
    if environ.get("PATH_INFO") != SOCKETS or "HTTP_UPGRADE" in environ:
        return False
    return "sid" not in parse_qs(environ.get("QUERY_STRING", ""))
