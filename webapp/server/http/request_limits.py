"""Make HTTP requests take turns."""

from contextlib import ExitStack

from flask import Flask, Response, g, request
from msgspec import structs

from webapp.server import CONNECTION, MONITORING
from webapp.server.endpoints import Cost
from webapp.server.limits.rates import network
from webapp.server.limits.usage import Sender, visitor
from webapp.server.site import Site

# No body is larger, whatever its header says.
_SIZE_CLASS_MAX = 7


def limit_requests(app: Flask, site: Site) -> None:
    """Add the hooks that make requests wait for their turn. Views say with ``costs`` which limits apply to them."""

    def cost() -> Cost:
        return getattr(app.view_functions.get(request.endpoint or ""), "cost", Cost(0))

    @app.before_request
    def take_turn() -> Response | None:
        if request.path in MONITORING:
            visitor.set(None)
            return None
        route = f"{request.method} {request.url_rule.rule}" if request.url_rule else "unknown route"
        # Requests of a very different size are in different groups, so a drawing doesn't wait for 200 large histories.
        # Each size class is eight times as large as the one before.
        size_class = min(_SIZE_CLASS_MAX, (request.content_length or 0).bit_length() // 3)
        group = f"{route} {size_class}"
        # Only a real server has connections.
        if connection := request.environ.get(CONNECTION):
            sender = structs.replace(connection.wait_for_turn(group, route), has_left=connection.has_left)
            if connection.is_closed:
                # No one can read the answer, so don't spend time on an error page.
                return Response(status=503)
        else:
            principal = site.sockets.principal_of(request.environ)
            sender = Sender(network(request.remote_addr or ""), group, principal=principal)
        visitor.set(sender)
        if Cost.LONG in cost():
            g.turn = ExitStack()
            g.turn.enter_context(site.long_work.turn())
        return None

    @app.teardown_request
    def end_turn(_error: BaseException | None) -> None:
        if "turn" in g:
            g.turn.close()
