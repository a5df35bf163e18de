"""The tests' platform with a second personality: its services and its launches follow the rules of Canvas.

No real Canvas was recorded. Each rule names its source in instructure/canvas-lms, where ``ims/`` is
``app/controllers/lti/ims/``. The rest, such as signing and what a copy of a course keeps, is as in ``moodle``.
"""

import math
from dataclasses import dataclass, replace
from typing import Any, NoReturn, cast
from urllib.parse import urlencode

from flask import Blueprint, Response, abort, jsonify, request

from tests.support.moodle import Moodle
from tests.support.moodle.claims import DEEP_LINKING, INSTRUCTOR, LEARNER, LTI, ROLES, Addresses, names
from tests.support.moodle.model import (
    EDIT_COLUMNS,
    READ_COLUMNS,
    READ_MEMBERS,
    READ_RESULTS,
    SEND_SCORES,
    SPEC,
    Activity,
    Column,
    Course,
    Grade,
    Json,
    Tool,
    User,
)
from tests.support.moodle.services import TOOL_CONFIGURATION, access_token, keys, moodle, register

# Each school has its own host, which isn't the issuer's (app/controllers/security_controller.rb). No one requests it.
SCHOOL = "https://school.canvas.example"
EXTENSION = "https://canvas.instructure.com/lti"
# lib/lti/substitutions_helper.rb has the roles.
TEST_STUDENT = [LEARNER, "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"]
ASSISTANT = [f"{ROLES}/membership/Instructor#TeachingAssistant", INSTRUCTOR]
DESIGNER = [f"{ROLES}/membership#ContentDeveloper", f"{ROLES}/institution/person#Instructor"]
# A concluded enrollment gives no role in its course, and an assistant of any course is the school's instructor.
PAST_STUDENT = [f"{ROLES}/institution/person#Student", f"{ROLES}/institution/person#Instructor"]

# config/routes.rb
_PATHS = {
    "auth": "/api/lti/authorize_redirect",
    "token": "/login/oauth2/token",
    "certs": "/api/lti/security/jwks",
    "openid-configuration": "/api/lti/security/openid-configuration",
    "registration": "/api/lti/registrations",
}
COURSE = "/api/lti/courses/<course_id>"
COLUMN = f"{COURSE}/line_items/<column_id>"

services = Blueprint("canvas", __name__)
services.get(_PATHS["certs"])(keys)
services.post(_PATHS["token"])(access_token)


@dataclass(frozen=True)
class CanvasAddresses(Addresses):
    def script(self, name: str) -> str:
        return self.site + _PATHS[name] if name in _PATHS else super().script(name)

    def columns(self, course: Course, tool: Tool) -> str:
        return f"{self.site}/api/lti/courses/{course.id}/line_items"

    def column(self, column: Column, suffix: str = "") -> str:
        return f"{self.columns(column.course, column.tool)}/{column.id}{suffix}"

    def members(self, course: Course, tool: Tool) -> str:
        return f"{self.site}/api/lti/courses/{course.id}/names_and_roles"


class Canvas(Moodle):
    name = "Canvas"
    services = services
    addresses = CanvasAddresses
    # After this many requests to its services, it throttles the rest.
    requests_left: float = math.inf

    def claims(self, user: User, activity: Activity, as_student: bool = False) -> Json:
        return _from_school(super().claims(user, activity, as_student))

    def deep_linking_claims(self, user: User, course: Course, tool: Tool) -> Json:
        claims = _from_school(super().deep_linking_claims(user, course, tool))
        claims[f"{DEEP_LINKING}/deep_linking_settings"]["deep_link_return_url"] = f"{SCHOOL}/deep_linking_response"
        return claims

    def override(self, column: Column, user: User, points: float | None, is_excused: bool = False) -> None:
        """Type a grade into the gradebook, or clear it. Nothing protects it from the next score.

        It only reaches the tool's result, or creates one, if the points change (``update_line_item_result`` in
        app/models/submission.rb, ``update_score_for_submission`` in app/models/lti/result.rb).
        """
        grade = column.grades.get(user.id, Grade())
        result = grade.result
        if points != grade.points:
            result = points, (result and result[1]) or column.maximum
        column.grades[user.id] = replace(grade, points=points, result=result, is_overridden=True, is_excused=is_excused)

    def excuse(self, column: Column, user: User) -> None:
        """That's a grading without points (``save_grade_to_submission`` in app/models/abstract_assignment.rb)."""
        self.override(column, user, None, is_excused=True)


def _from_school(claims: Json) -> Json:
    """A launch names its product, and where to return to (lib/lti/messages/jwt_message.rb)."""
    presentation = claims[f"{LTI}/launch_presentation"] | {"return_url": f"{SCHOOL}/external_content/success"}
    return claims | {
        f"{LTI}/launch_presentation": presentation,
        f"{LTI}/tool_platform": {"product_family_code": "canvas"},
    }


def canvas() -> Canvas:
    return cast(Canvas, moodle())


@services.get(_PATHS["openid-configuration"])
def configuration() -> Json:
    """app/controllers/security_controller.rb"""
    script = canvas().urls.script
    placements = [f"{EXTENSION}/{name}" for name in ("assignment_selection", "editor_button", "link_selection")]
    messages = [{"type": "LtiDeepLinkingRequest", "placements": placements}]
    return {
        "issuer": canvas().url,
        "authorization_endpoint": script("auth"),
        "registration_endpoint": script("registration"),
        "token_endpoint": script("token"),
        "jwks_uri": script("certs"),
        f"{SPEC}/lti-platform-configuration": {"product_family_code": "canvas", "messages_supported": messages},
    }


@services.post(_PATHS["registration"])
def registration() -> Response:
    """Its deployment isn't the app that an administrator adds (ims/dynamic_registration_controller.rb)."""
    answer = register()
    if answer.status_code != 200:
        return answer
    granted = answer.get_json(force=True)
    deployment = granted[TOOL_CONFIGURATION].pop("deployment_id")
    return jsonify(granted | {"deployment_id": f"unavailable-{deployment}"})


def _refuse(status: int, message: str) -> NoReturn:
    abort(Response(message, status))


def _authorize(course_id: str, *scopes: str) -> tuple[Course, Tool]:
    # app/middleware/request_throttle.rb and doc/api/throttling.md
    if canvas().requests_left <= 0:
        _refuse(403, "403 Forbidden (Rate Limit Exceeded)")
    canvas().requests_left -= 1
    # ims/concerns/lti_services.rb
    token = request.headers.get("Authorization", "").removeprefix("Bearer ")
    tool_id, granted, expiry_s = canvas().access_tokens.get(token, ("", [], 0))
    if tool_id not in canvas().tools or expiry_s < canvas().now() or set(scopes).isdisjoint(granted):
        _refuse(401, "no access")
    course = canvas().courses[course_id]
    # ims/concerns/gradebook_services.rb. Without a feature flag, it's 404.
    if course.is_concluded and READ_MEMBERS not in scopes:
        _refuse(422, "concluded")
    return course, canvas().tools[tool_id]


def _column(course_id: str, column_id: str, *scopes: str) -> Column:
    course, _ = _authorize(course_id, *scopes)
    column = canvas().columns.get(column_id)
    if column is None or column.course is not course:
        _refuse(404, "no such line item")
    return column


def _page(items: list[Json], usual_size: int, size_max: int, wrap: Any = list) -> Response:
    """``Api.paginate`` in lib/api.rb. A test's ``page_size`` makes even a short list take several."""
    size = canvas().page_size or min(request.args.get("limit", usual_size, type=int), size_max)
    number = request.args.get("page", 1, type=int)
    answer = jsonify(wrap(items[size * (number - 1) : size * number]))
    numbers = {"current": number, "next": number + 1} if size * number < len(items) else {"current": number}
    queries = {relation: urlencode(request.args.to_dict() | {"page": page}) for relation, page in numbers.items()}
    answer.headers["Link"] = ",".join(f'<{request.base_url}?{query}>; rel="{name}"' for name, query in queries.items())
    return answer


def _line_item(column: Column) -> Json:
    """app/serializers/lti/ims/line_items_serializer.rb"""
    optional = {"resourceId": column.resource_id, "tag": column.tag, "resourceLinkId": column.activity_id}
    item = {"id": canvas().urls.column(column), "label": column.label, "scoreMaximum": column.maximum}
    return item | {name: value for name, value in optional.items() if value}


@services.get(f"{COURSE}/line_items")
def list_columns(course_id: str) -> Response:
    """The list has unpublished assignments, too (ims/line_items_controller.rb)."""
    course, tool = _authorize(course_id, READ_COLUMNS, EDIT_COLUMNS)
    return _page([_line_item(column) for column in canvas().columns_of(course) if column.tool is tool], 10, 100)


@services.route(COLUMN, methods=["GET", "PUT"])
def one_column(course_id: str, column_id: str) -> Json:
    """A new maximum leaves the points and the results as they are (ims/line_items_controller.rb)."""
    column = _column(course_id, column_id, EDIT_COLUMNS, *[READ_COLUMNS] * (request.method == "GET"))
    if request.method == "PUT":
        column.maximum, column.tag = request.get_json()["scoreMaximum"], request.get_json()["tag"]
    return _line_item(column)


@services.get(f"{COLUMN}/results")
def results(course_id: str, column_id: str) -> Response:
    """If we ask for someone who isn't a student, the list is empty (ims/results_controller.rb)."""
    column = _column(course_id, column_id, READ_RESULTS)
    users = list(column.grades)
    if wanted := request.args.get("user_id"):
        users = [wanted] if wanted in users and column.course.roles.get(wanted) == "student" else []
    return _page([_result(column, user) for user in users if column.grades[user].result], 10, 100)


def _result(column: Column, user: str) -> Json:
    """If a person has graded last, the score counts as the gradebook's, and is scaled (app/models/lti/result.rb)."""
    grade = column.grades[user]
    assert grade.result
    score, maximum = grade.result
    if score is not None and maximum and grade.is_overridden:
        score = score * maximum / column.maximum
    # It has no field for an excuse (app/serializers/lti/ims/results_serializer.rb).
    fields = {"userId": user, "resultScore": score, "resultMaximum": maximum}
    return {name: value for name, value in fields.items() if value is not None}


@services.post(f"{COLUMN}/scores")
def scores(course_id: str, column_id: str) -> Json:
    """All of these rules are from ims/scores_controller.rb."""
    column = _column(course_id, column_id, SEND_SCORES)
    score = request.get_json()
    extension = score.get(f"{EXTENSION}/submission", {})
    grade = column.grades.get(score["userId"], Grade())
    is_new_submission = extension.get("new_submission", True)
    if column.course.roles.get(score["userId"]) != "student":
        _refuse(422, "not a student")
    if not column.is_published:
        _refuse(422, "unpublished")
    if is_new_submission and grade.attempts >= column.attempts_max:
        _refuse(422, "no attempts left")

    grade.attempts += is_new_submission and score["activityProgress"] != "Initialized"
    grade.result = score.get("scoreGiven"), score.get("scoreMaximum")
    if not extension.get("preserve_score"):
        if score["gradingProgress"] == "FullyGraded" and "scoreGiven" in score:
            # The tool becomes the grader, and an excuse ends.
            points = round(score["scoreGiven"] * column.maximum / score["scoreMaximum"], 5)
            grade = replace(grade, points=points, is_overridden=False, is_excused=False)
        else:
            grade = replace(grade, points=None)
    column.grades[score["userId"]] = grade
    return {"resultUrl": canvas().urls.column(column, "/results/1")}


@services.get(f"{COURSE}/names_and_roles")
def members(course_id: str) -> Response:
    """A page has 50 at most, and an unknown ``rlid`` is a bad request (ims/providers/memberships_provider.rb)."""
    course, _ = _authorize(course_id, READ_MEMBERS)
    active = [canvas().users[user_id] for user_id in list(course.roles) if user_id not in course.suspended]
    if "rlid" in request.args:
        activity = canvas().activities.get(request.args["rlid"])
        if activity is None:
            _refuse(400, "unknown rlid")
        active = [user for user in active if activity.is_available(user, canvas().now())]
    roles = {"student": [LEARNER], "assistant": ASSISTANT, "teacher": [INSTRUCTOR]}
    listed = [
        {"user_id": user.id, "roles": roles[course.roles[user.id]], "lis_person_sourcedid": user.id_number}
        | names(user)
        for user in active
    ]
    # Once a teacher has used "Student View", the course has this member (ims/providers/course_memberships_provider.rb).
    listed.append({"user_id": "test", "roles": TEST_STUDENT, "name": "Test Student"})
    return _page(listed, 50, 50, lambda page: {"members": page})
