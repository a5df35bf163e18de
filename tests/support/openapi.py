"""The OpenAPI document for all HTTP endpoints that aren't pages, generated from the request types.

To print it, run ``python -m tests.support.openapi``.
"""

from typing import Any, Literal, TypeAlias, get_origin, get_type_hints

import msgspec
from msgspec import Struct

from webapp import __version__
from webapp.app import FEATURES
from webapp.assignments.hand_ins import TicketWork, WorksheetWork
from webapp.assignments.views import CsvArguments, HandIn
from webapp.classroom import views
from webapp.classroom.lecture.overlays import OverlayContent
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.people.cookies import WantedCookies
from webapp.classroom.requests import InClass
from webapp.course.on_call import WorkTicket
from webapp.guarantees.searching import FindCounterexample
from webapp.lessons.lesson import LessonFiles
from webapp.player.embed import EmbedRequest
from webapp.server.endpoints import NDJSON, Attachment, JobStream, Route
from webapp.server.requests import ErrorAnswer

_JSON = "application/json"
_REFS = "#/components/schemas/{name}"

Method: TypeAlias = Literal["get", "post", "delete"]


class ShortSearch(FindCounterexample, frozen=True, kw_only=True):
    """A search that doesn't keep a test waiting."""

    runs_max: Literal[1, 5]


class Endpoint(Struct, frozen=True):
    """An endpoint.

    Attributes:
        path: The path, in Flask's syntax.
        answer: The content type of the response.
        body: The type of the JSON body, or ``text``.
        with_key: Whether the endpoint needs an access token.
    """

    method: Method
    path: str
    answer: str
    arguments: type[Struct] | None = None
    body: type[Struct] | Literal["text"] | None = None
    with_key: bool = False


def _described(route: Route) -> Endpoint:
    """Describe a feature's endpoint by its route, and by what its handler returns."""
    returned = get_type_hints(route.handler)["return"]
    is_lines = (get_origin(returned) or returned) in (JobStream, Attachment)
    bodies = {"/search": ShortSearch, "/embed-history": EmbedRequest, "/ticket": WorkTicket}
    body = bodies.get(route.path, route.json or "text")
    answer = NDJSON if is_lines else _JSON
    if route.path.endswith(".html"):
        answer = "text/html"
    return Endpoint(route.method.lower(), route.path, answer, route.arguments, body if route.method == "POST" else None)


def _in_class(method: Method, path: str, body: type[Struct] | None = None) -> Endpoint:
    return Endpoint(method, f"/classes/<class_id>{path}", _JSON, body=body, with_key=True)


ENDPOINTS: tuple[Endpoint, ...] = (
    *(_described(route) for feature in FEATURES for route in feature.routes),
    Endpoint("get", "/join/<code>/qr.svg", "image/svg+xml"),
    Endpoint("post", "/classes", _JSON, body=views.CreateClass),
    Endpoint("post", "/classes/find", _JSON, body=views.FindClass),
    Endpoint("post", "/classes/mine", _JSON, body=views.StoredTokens),
    Endpoint("post", "/classes/<class_id>/members", _JSON, body=views.JoinClass),
    _in_class("get", ""),
    _in_class("post", "/commands", InClass),
    _in_class("get", "/item"),
    _in_class("post", "/chapters", ClassChapter),
    _in_class("get", "/chapters/<chapter_id>"),
    _in_class("post", "/chapters/<chapter_id>", ClassChapter),
    _in_class("post", "/lesson", LessonFiles),
    _in_class("post", "/question", views.OwnQuestion),
    _in_class("post", "/sandbox", views.Sandbox),
    _in_class("post", "/overlays", OverlayContent),
    _in_class("get", "/assignments"),
    _in_class("get", "/assignments/<chapter>/<key>"),
    _in_class("post", "/assignments/<chapter>/<key>", HandIn),
    _in_class("post", "/solutions/<key>", HandIn),
    _in_class("post", "/tickets/<chapter>/<key>", TicketWork),
    _in_class("post", "/worksheets/<chapter>/<key>", WorksheetWork),
    _in_class("get", "/me"),
    _in_class("post", "/link", views.StoredTokens),
    _in_class("post", "/session"),
    Endpoint("post", "/classes/<class_id>/sign-out", _JSON, body=views.SignOut),
    Endpoint("post", "/classes/cookies", _JSON, body=WantedCookies),
    _in_class("get", "/lectures/<lecture>"),
    _in_class("get", "/lectures/<lecture>/answers"),
    _in_class("get", "/polls/<number>/cluster"),
    _in_class("get", "/results"),
    Endpoint("get", "/classes/<class_id>/results.csv", "text/csv", CsvArguments, with_key=True),
    Endpoint("get", "/classes/<class_id>/code.zip", "application/zip", with_key=True),
    _in_class("get", "/export"),
    _in_class("get", "/members/<member>"),
    _in_class("get", "/members/<member>/results"),
    _in_class("delete", "/members/<member>"),
    _in_class("delete", ""),
)

# Invalid, forbidden, not found, conflict, too many requests, and unavailable.
REFUSED_WITH = (400, 403, 404, 409, 429, 503)


def document() -> dict[str, Any]:
    paths: dict[str, dict[str, Any]] = {}
    for endpoint in ENDPOINTS:
        path = endpoint.path.replace("<", "{").replace(">", "}")
        paths.setdefault(path, {})[endpoint.method] = _endpoint(endpoint, path)
    structs = [
        struct
        for endpoint in ENDPOINTS
        for struct in (endpoint.body, endpoint.arguments)
        if struct is not None and struct != "text"
    ]
    _, schemas = msgspec.json.schema_components([*structs, ErrorAnswer], ref_template=_REFS)
    return {
        "openapi": "3.1.0",
        "info": {"title": "Quorumscope", "version": __version__},
        "paths": paths,
        "components": {
            "schemas": schemas,
            "securitySchemes": {"key": {"type": "http", "scheme": "bearer"}},
        },
    }


def _endpoint(endpoint: Endpoint, path: str) -> dict[str, Any]:
    refused = {"description": "Refused.", "content": {_JSON: {"schema": {"$ref": _REFS.format(name="ErrorAnswer")}}}}
    description: dict[str, Any] = {
        "parameters": [*_in_path(path), *_in_query(endpoint.arguments)],
        "responses": {
            "200": {"description": "Done.", "content": {endpoint.answer: {"schema": {}}}},
            **{str(status): refused for status in REFUSED_WITH},
        },
    }
    if endpoint.body == "text":
        description["requestBody"] = {"required": True, "content": {"text/plain": {"schema": {"type": "string"}}}}
    elif endpoint.body is not None:
        schema = {"$ref": _REFS.format(name=endpoint.body.__name__)}
        description["requestBody"] = {"required": True, "content": {_JSON: {"schema": schema}}}
    if endpoint.with_key:
        description["security"] = [{"key": []}]
    return description


def _in_path(path: str) -> list[dict[str, Any]]:
    names = [part.partition("}")[0] for part in path.split("{")[1:]]
    return [{"name": name, "in": "path", "required": True, "schema": {"type": "string"}} for name in names]


def _in_query(arguments: type[Struct] | None) -> list[dict[str, Any]]:
    if arguments is None:
        return []
    (_,), schemas = msgspec.json.schema_components([arguments], ref_template=_REFS)
    model = schemas[arguments.__name__]
    required = model.get("required", ())
    return [
        # Optional parameters are omitted, because a URL can't contain null.
        {"name": name, "in": "query", "required": name in required, "schema": _without_null(schema)}
        for name, schema in model["properties"].items()
    ]


def _without_null(schema: dict[str, Any]) -> dict[str, Any]:
    kinds = [kind for kind in schema.get("anyOf", ()) if kind != {"type": "null"}]
    return kinds[0] if len(kinds) == 1 else schema


if __name__ == "__main__":
    print(msgspec.json.format(msgspec.json.encode(document()), indent=2).decode())
