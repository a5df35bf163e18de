"""Shared functions for views: access to the site, and parsing of requests."""

from typing import Literal, TypeVar

from flask import current_app, request
from msgspec import Struct

from engine.outcomes import Refused
from webapp.classroom.permissions import Situation, why_not
from webapp.classroom.tokens import Access
from webapp.server.endpoints import parse_json, parse_query
from webapp.server.site import Site
from webapp.store.log_store import RoomRow

A = TypeVar("A", bound=Struct)


def site() -> Site:
    """Return the site whose page is requested."""
    return current_app.extensions["site"]


def access() -> Access:
    """Return the access that a request's token gives (``Authorization: Bearer``).

    Raises:
        Refused: not_in_class if there's no token, or the reason why it's invalid.
    """
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    if scheme != "Bearer" or not token:
        raise Refused("not_in_class")
    return site().classes.access(token)


def let_see(row: RoomRow, action: Literal["history", "download"] = "history") -> None:
    """Raise Refused if the room belongs to a class, and the request's token doesn't allow the action in it."""
    if row.class_id is None or row.is_recording:
        return
    allowed = access()
    if allowed.class_id != row.class_id:
        raise Refused(why_not("anonymous", action, Situation()))
    site().classes.allow(allowed, action, row.id)


def body(form: type[A]) -> A:
    """Parse the request's JSON body. Raises Refused("invalid")."""
    if request.mimetype != "application/json":
        # Browsers don't let other sites send this type without permission, which prevents cross-site requests.
        raise Refused("invalid", reason="expected application/json")
    return parse_json(request.get_data(), form)


def arguments(form: type[A]) -> A:
    """Parse the URL parameters, except for the language. Raises Refused("invalid") with the invalid one."""
    return parse_query(request.args, form)
