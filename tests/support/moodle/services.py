"""Moodle's services for a tool's server: registration, access tokens, columns, results, scores, and members."""

import json
import secrets
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, NoReturn
from urllib.parse import urlencode, urlsplit

from flask import Blueprint, Response, abort, current_app, request
from joserfc.errors import JoseError

from tests.support.moodle.claims import names
from tests.support.moodle.model import (
    EDIT_COLUMNS,
    GRADE_SYNC,
    READ_COLUMNS,
    READ_MEMBERS,
    READ_RESULTS,
    RECORDED,
    SEND_SCORES,
    SPEC,
    Column,
    Course,
    Grade,
    Json,
    Tool,
)

if TYPE_CHECKING:
    from tests.support.moodle import Moodle

TOKEN_LIFETIME_S = 3600
TOOL_CONFIGURATION = f"{SPEC}/lti-tool-configuration"
LINE_ITEM = "application/vnd.ims.lis.v2.lineitem+json"
SCORE = "application/vnd.ims.lis.v1.score+json"
COLUMNS = "/services.php/<course_id>/lineitems"
COLUMN = f"{COLUMNS}/<column_id>/lineitem"

services = Blueprint("services", __name__, url_prefix="/mod/lti")


def moodle() -> Moodle:
    return current_app.extensions["moodle"]


def _answer(body: Any, media_type: str = "application/json", status: int = 200) -> Response:
    text = body if isinstance(body, str) else json.dumps(body)
    return Response(text, status, content_type=f"{media_type}; charset=utf-8")


def _refuse(status: int, reason: str) -> NoReturn:
    echo = {
        "method": request.method,
        "url": request.full_path,
        "accept": request.headers.get("Accept"),
        "contentType": request.content_type,
    }
    abort(_answer({"status": status, "reason": reason, "request": echo}, status=status))


def _bearer() -> str:
    if moodle().drops_authorization:
        return ""
    return request.headers.get("Authorization", "").removeprefix("Bearer ")


@services.get("/openid-configuration.php")
def configuration() -> Response:
    return _answer(moodle().localized(RECORDED["registration"]["openid_configuration"]["body"]))


@services.get("/certs.php")
def keys() -> Response:
    return _answer({"keys": [moodle().key.as_dict(private=False)]})


@services.post("/openid-registration.php")
def register() -> Response:
    client_id = moodle().registration_tokens.get(_bearer())
    if client_id is None:
        return _answer("invalid_token", "text/html", 401)
    if any(tool.client_id == client_id for tool in moodle().tools.values()):
        return _answer("token_already_used", "text/html", 401)
    wanted = request.get_json(force=True)
    if fault := _registration_fault(wanted):
        return _answer(fault, "text/html", 400)

    settings = wanted[TOOL_CONFIGURATION]
    launch_url = settings["target_link_uri"]
    messages = [message for message in settings.get("messages", ()) if message["type"] == "LtiDeepLinkingRequest"]
    scopes = set(wanted.get("scope", "").split())
    if scopes & {*GRADE_SYNC, EDIT_COLUMNS}:
        scopes.update(GRADE_SYNC)
    known_scopes = (SEND_SCORES, READ_RESULTS, READ_COLUMNS, EDIT_COLUMNS, READ_MEMBERS)
    tool = Tool(
        moodle().next_id("tool"),
        client_id,
        wanted["initiate_login_uri"],
        launch_url,
        wanted["jwks_uri"],
        wanted["redirect_uris"],
        messages[0].get("target_link_uri", launch_url) if messages else None,
        scopes=tuple(scope for scope in known_scopes if scope in scopes),
        custom=settings.get("custom_parameters") or {},
        name=wanted["client_name"],
        gets_names=not {"name", "given_name", "family_name"}.isdisjoint(settings.get("claims", ())),
        is_active=False,
    )
    moodle().tools[tool.id] = tool

    claims = ["sub", "iss", "name", "family_name", "given_name"] if tool.gets_names else ["sub", "iss"]
    deployment = {"version": "1.3.0", "deployment_id": tool.id, "claims": claims}
    granted = {
        "client_id": client_id,
        "grant_types": ["client_credentials", "implicit"],
        "scope": " ".join(tool.scopes),
        TOOL_CONFIGURATION: {"description": ""} | settings | deployment,
    }
    return _answer({"logo_uri": ""} | wanted | granted)


def _registration_fault(wanted: Json) -> str | None:
    for name in ("response_types", "initiate_login_uri", "redirect_uris", "client_name", "jwks_uri"):
        if not wanted.get(name):
            return f"missing required attribute {name}"
    if wanted.get("token_endpoint_auth_method") != "private_key_jwt":
        return "invalid_token_endpoint_auth_method"
    settings = wanted[TOOL_CONFIGURATION]
    if settings["domain"] != urlsplit(settings["target_link_uri"]).netloc:
        return "domain_targetlinkuri_mismatch"
    return None


@services.post("/token.php")
def access_token() -> Response:
    if request.form["grant_type"] != "client_credentials":
        return _answer({"error": "unsupported_grant_type"}, "text/html", 400)
    if moodle().blocks_tools:
        return _answer("", "text/html", 404)
    try:
        tool, _ = moodle().verify(request.form["client_assertion"], client_claim="sub")
    except JoseError, LookupError, OSError:
        return _answer({"error": "invalid_client"}, "text/html", 400)
    scopes = [scope for scope in request.form["scope"].split() if scope in tool.scopes]
    if not scopes:
        return _answer({"error": "invalid_scope"}, "text/html", 400)
    token = secrets.token_hex()
    moodle().access_tokens[token] = (tool.id, scopes, moodle().now() + TOKEN_LIFETIME_S)
    body = {"access_token": token, "token_type": "Bearer", "expires_in": TOKEN_LIFETIME_S, "scope": " ".join(scopes)}
    return _answer(body, "text/html")


def _authorize(course_id: str, *scopes: str, tool_id: str | None = None) -> tuple[Course, Tool]:
    """Require a token of the tool in the address, with one of these scopes."""
    owner_id, granted, expiry_s = moodle().access_tokens.get(_bearer(), ("", [], 0))
    is_owner = owner_id in moodle().tools and owner_id == (tool_id or request.args.get("type_id"))
    if not is_owner or expiry_s < moodle().now() or set(scopes).isdisjoint(granted):
        _refuse(401, "Unauthorized")
    if course_id not in moodle().courses:
        _refuse(404, f"Not Found: Course {course_id} doesn't exist")
    return moodle().courses[course_id], moodle().tools[owner_id]


def _column(course_id: str, column_id: str, *scopes: str) -> Column:
    course, tool = _authorize(course_id, *scopes)
    column = moodle().columns.get(column_id)
    if column is None:
        _refuse(404, f"Not Found: Grade item {column_id} doesn't exist")
    if column.course is not course or column.tool is not tool:
        _refuse(403, "Line item does not exist")
    return column


def _require_type(header: str, media_type: str) -> None:
    if request.headers.get(header, "").partition(";")[0] != media_type:
        _refuse(400, "Bad Request")


def _page(items: list[Json], media_type: str) -> Response:
    _require_type("Accept", media_type)
    limit = moodle().page_size or request.args.get("limit", 0, type=int)
    if not limit:
        return _answer(items, media_type)
    start = request.args.get("from", 0, type=int)
    starts = {"first": 0, "prev": start - limit, "canonical": start, "next": start + limit}
    starts["last"] = len(items) - limit + 1
    links = []
    for relation, offset in starts.items():
        if 0 <= offset < len(items):
            query = urlencode({**request.args.to_dict(), "limit": limit, "from": offset}).replace("&", "&amp;")
            links.append(f"<{request.base_url}?{query}>; rel=“{relation}”")
    answer = _answer(items[start : start + limit], media_type)
    # WSGI takes a header's bytes as Latin-1.
    answer.headers["Link"] = ", ".join(links).encode().decode("latin-1")
    return answer


def _line_item(column: Column) -> Json:
    link = {"resourceLinkId": column.activity_id, "ltiLinkId": column.activity_id} if column.activity_id else {}
    return {
        "id": moodle().urls.column(column),
        "label": column.label,
        "scoreMaximum": column.maximum,
        **({} if column.resource_id is None else {"resourceId": column.resource_id}),
        "tag": column.tag,
        **link,
    }


@services.get(COLUMNS)
def list_columns(course_id: str) -> Response:
    course, tool = _authorize(course_id, READ_COLUMNS, EDIT_COLUMNS)
    items = [_line_item(column) for column in moodle().columns_of(course) if column.tool is tool]
    for parameter, name in {"resource_id": "resourceId", "resource_link_id": "resourceLinkId", "tag": "tag"}.items():
        if parameter in request.args:
            items = [item for item in items if item.get(name) == request.args[parameter]]
    return _page(items, "application/vnd.ims.lis.v2.lineitemcontainer+json")


@services.post(COLUMNS)
def create_column(course_id: str) -> Response:
    course, tool = _authorize(course_id, EDIT_COLUMNS)
    _require_type("Content-Type", LINE_ITEM)
    column = moodle().add_column(course, tool, request.get_json())
    return _answer(request.get_json() | {"id": moodle().urls.column(column)}, LINE_ITEM, 201)


@services.get(COLUMN)
def read_column(course_id: str, column_id: str) -> Response:
    return _answer(_line_item(_column(course_id, column_id, READ_COLUMNS, EDIT_COLUMNS)), LINE_ITEM)


@services.put(COLUMN)
def change_column(course_id: str, column_id: str) -> Response:
    column = _column(course_id, column_id, EDIT_COLUMNS)
    _require_type("Content-Type", LINE_ITEM)
    item = request.get_json()
    column.label = item.get("label", column.label)
    column.resource_id = item.get("resourceId", "")
    column.tag = item.get("tag", "")
    column.rescale(item.get("scoreMaximum", column.maximum))
    return _answer(_line_item(column), LINE_ITEM)


@services.get(f"{COLUMN}/results")
def results(course_id: str, column_id: str) -> Response:
    column = _column(course_id, column_id, READ_RESULTS)
    items = [
        {
            "id": f"{moodle().urls.column(column, '/results')}&user_id={user_id}",
            "userId": user_id,
            "resultScore": grade.points,
            "resultMaximum": column.maximum,
            "scoreOf": moodle().urls.column(column),
            "timestamp": datetime.fromtimestamp(grade.changed_s, UTC).isoformat(),
            **({"comment": grade.comment} if grade.comment else {}),
        }
        for user_id, grade in list(column.grades.items())
        if grade.changed_s is not None and request.args.get("user_id", user_id) == user_id
    ]
    return _page(items, "application/vnd.ims.lis.v2.resultcontainer+json")


@services.post(f"{COLUMN}/scores")
def scores(course_id: str, column_id: str) -> Response:
    column = _column(course_id, column_id, SEND_SCORES)
    _require_type("Content-Type", SCORE)
    status = _save_score(column, request.get_json())
    return _answer("" if status == 200 else [], SCORE, status)


def _save_score(column: Column, score: Json) -> int:
    has_points = score.get("scoreGiven") is not None
    required = ["userId", "timestamp", "activityProgress", "gradingProgress"]
    if has_points:
        required.append("scoreMaximum")
    if any(score.get(name) is None for name in required) or column.course.roles.get(score["userId"]) != "student":
        return 400
    grade = column.grades.get(score["userId"], Grade())
    if grade.changed_s is not None and int(datetime.fromisoformat(score["timestamp"]).timestamp()) <= grade.changed_s:
        return 409
    if grade.is_locked:
        return 500
    if grade.is_overridden:
        return 200
    if has_points and score["gradingProgress"] == "FullyGraded":
        points = column.grade_for(score["scoreGiven"], score["scoreMaximum"] or column.maximum)
        grade = Grade(points, int(moodle().now()), score.get("comment", ""))
    else:
        grade = Grade()
    column.grades[score["userId"]] = grade
    return 200


@services.get("/services.php/CourseSection/<course_id>/bindings/<tool_id>/memberships")
def members(course_id: str, tool_id: str) -> Response:
    course, tool = _authorize(course_id, READ_MEMBERS, tool_id=tool_id)
    roles = dict(course.roles)
    active = [moodle().users[user_id] for user_id in roles if user_id not in course.suspended]
    if "rlid" in request.args:
        activity = moodle().activities.get(request.args["rlid"])
        if activity is None:
            _refuse(404, "Not Found")
        active = [user for user in active if activity.is_available(user, moodle().now())]
    listed = [
        {
            "status": "Active",
            "roles": ["Instructor" if roles[user.id] == "teacher" else "Learner"],
            "user_id": user.id,
            "lis_person_sourcedid": user.id_number,
            "ext_user_username": user.username,
            **(names(user) if tool.gets_names else {}),
        }
        for user in sorted(active, key=lambda user: user.name)
    ]
    context = {"id": course.id, "label": course.label, "title": course.title}
    body = {"id": moodle().urls.members(course, tool), "context": context, "members": listed}
    return _answer(body, "application/vnd.ims.lti-nrps.v2.membershipcontainer+json")
