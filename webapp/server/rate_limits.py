"""Rate limits for HTTP requests, by IP address. Above the limit, the answer is 429 with ``Retry-After``."""

import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from urllib.parse import parse_qs
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, g, request
from werkzeug.wsgi import ClosingIterator

from engine.outcomes import Refused
from webapp.i18n.catalog import ENGLISH
from webapp.paths import BUFFER, HAS_LEFT, MONITORING, SOCKETS
from webapp.server import responses
from webapp.server.limits import Limits, network
from webapp.server.long_work import LongWork, visitor
from webapp.server.storage import writer
from webapp.server.turns import Sender

CREATES = frozenset({"classes.create", "class_documents.replay", "plans.describe_cluster"})
# Students join with these. Only wrong codes count. Otherwise, one student who keeps sending a code that the teacher has
# replaced could use up the limits of the whole classroom.
GUESSES = frozenset({"classes.find", "classes.become_a_member"})
# These read a whole log in this process, and their answers can be large.
FILES = frozenset(
    {f"class_documents.{name}" for name in ("export", "export_student", "its_rooms", "report_json", "report_table")}
    | {"downloads.log_file"}
)
# These take turns, because they can keep this process busy.
LONG = FILES | {"class_documents.mine", "downloads.answer", "downloads.question"}


def limit_requests(app: Flask, limits: Limits, long_work: LongWork, holder: Callable[[str], str]) -> None:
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
            visitor.set(None)
            return
        address = request.remote_addr or ""
        writer.set(address)
        # Requests of a very different size are in different groups, so a drawing doesn't wait for 200 large histories.
        group = f"{request.path} {(request.content_length or 0).bit_length() // 3}"
        visitor.set(Sender(network(address), group, request.environ.get(HAS_LEFT, lambda: False)))
        if request.endpoint in GUESSES:
            limits.may_guess(address)
        else:
            limits.requested(address, holder(request.headers.get("Authorization", "").removeprefix("Bearer ")))
        if request.endpoint in CREATES:
            limits.made(address)
        if request.endpoint in LONG:
            g.turn = ExitStack()
            g.turn.enter_context(long_work.turn())

    @app.teardown_request
    def end_turn(_error: BaseException | None) -> None:
        if "turn" in g:
            g.turn.close()

    @app.after_request
    def count_answer(response: Response) -> Response:
        address = request.remote_addr or ""
        if request.endpoint in GUESSES and response.status_code == 404:
            limits.missed(address)
        if request.endpoint in GUESSES and response.status_code != 200:
            time.sleep(limits.refusal_delay_s(address))
        if request.endpoint in (*FILES, "downloads.operations_file") and BUFFER in request.environ:
            try:
                # A client that doesn't read keeps the response in memory.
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
