"""What Moodle says in a launch."""

import json
from dataclasses import dataclass

from tests.support.moodle.model import READ_MEMBERS, SEND_SCORES, SPEC, Activity, Column, Course, Json, Tool, User

LTI = f"{SPEC}/lti/claim"
DEEP_LINKING = f"{SPEC}/lti-dl/claim"
ROLES = "http://purl.imsglobal.org/vocab/lis/v2"
LEARNER = f"{ROLES}/membership#Learner"
INSTRUCTOR = f"{ROLES}/membership#Instructor"


@dataclass(frozen=True)
class Addresses:
    site: str

    def script(self, name: str) -> str:
        return f"{self.site}/mod/lti/{name}.php"

    def columns(self, course: Course, tool: Tool) -> str:
        return f"{self.script('services')}/{course.id}/lineitems?type_id={tool.id}"

    def column(self, column: Column, suffix: str = "") -> str:
        path = f"{column.course.id}/lineitems/{column.id}/lineitem{suffix}"
        return f"{self.script('services')}/{path}?type_id={column.tool.id}"

    def members(self, course: Course, tool: Tool) -> str:
        return f"{self.script('services')}/CourseSection/{course.id}/bindings/{tool.id}/memberships"


def names(user: User) -> Json:
    return {"name": user.name, "given_name": user.given_name, "family_name": user.family_name}


def activity_claims(urls: Addresses, user: User, activity: Activity, as_student: bool = False) -> Json:
    course, tool = activity.course, activity.tool
    target, container = ("window", 4) if activity.opens_window else ("iframe", 3)
    query = f"course={course.id}&launch_container={container}&instanceid={activity.id}&sesskey=REMOVED"
    claims = _common_claims(urls, user, course, tool, activity.custom) | {
        f"{LTI}/message_type": "LtiResourceLinkRequest",
        f"{LTI}/target_link_uri": activity.url or tool.launch_url,
        f"{LTI}/resource_link": {"title": activity.title, "description": "", "id": activity.id},
        f"{LTI}/launch_presentation": {
            "locale": "en",
            "document_target": target,
            "return_url": f"{urls.script('return')}?{query}",
        },
    }
    if as_student:
        claims[f"{LTI}/roles"] = [LEARNER]
    if activity.column and SEND_SCORES in tool.scopes:
        claims[f"{SPEC}/lti-ags/claim/endpoint"]["lineitem"] = urls.column(activity.column)
        data = {"instanceid": activity.id, "userid": user.id, "typeid": tool.id, "launchid": 1}
        claims[f"{SPEC}/lti-bo/claim/basicoutcome"] = {
            "lis_result_sourcedid": json.dumps({"data": data, "hash": "REMOVED"}, separators=(",", ":")),
            "lis_outcome_service_url": urls.script("service"),
        }
    return claims


def deep_linking_claims(urls: Addresses, user: User, course: Course, tool: Tool) -> Json:
    return_url = f"{urls.script('contentitem_return')}?course={course.id}&id={tool.id}&sesskey=REMOVED"
    return _common_claims(urls, user, course, tool, {}) | {
        f"{LTI}/message_type": "LtiDeepLinkingRequest",
        f"{LTI}/target_link_uri": tool.deep_link_url or tool.launch_url,
        f"{LTI}/launch_presentation": {"locale": "en"},
        f"{DEEP_LINKING}/deep_linking_settings": {
            "accept_types": ["ltiResourceLink"],
            "accept_presentation_document_targets": ["frame", "iframe", "window"],
            "accept_copy_advice": False,
            "accept_multiple": True,
            "accept_unsigned": False,
            "auto_create": False,
            "can_confirm": False,
            "deep_link_return_url": return_url,
            "title": tool.name,
            "text": "",
        },
    }


def _roles(user: User, course: Course) -> list[str]:
    if user.username == "admin":
        return [f"{ROLES}/institution/person#Administrator", INSTRUCTOR, f"{ROLES}/system/person#Administrator"]
    assert user.id in course.roles.keys() - course.suspended, f"{user.name} can't open this course"
    return [LEARNER if course.roles[user.id] == "student" else INSTRUCTOR]


def _common_claims(urls: Addresses, user: User, course: Course, tool: Tool, parameters: dict[str, str]) -> Json:
    variables = {
        "$Context.id.history": ",".join(course.history),
        "$CourseSection.timeFrame.begin": course.start,
        "$Moodle.Person.userGroupIds": "",
    }
    custom = {name: variables.get(value, value) for name, value in (tool.custom | parameters).items()}
    claims: Json = {
        "iss": urls.site,
        "aud": tool.client_id,
        "sub": user.id,
        f"{LTI}/version": "1.3.0",
        f"{LTI}/deployment_id": tool.id,
        f"{LTI}/lis": {"person_sourcedid": user.id_number, "course_section_sourcedid": ""},
        f"{LTI}/roles": _roles(user, course),
        f"{LTI}/context": {"id": course.id, "label": course.label, "title": course.title, "type": ["CourseSection"]},
        f"{LTI}/ext": {"user_username": user.username, "lms": "moodle-2"},
        f"{LTI}/tool_platform": {
            "product_family_code": "moodle",
            "version": "2025041400",
            "guid": "example-guid",
            "name": "school",
            "description": "Test school",
        },
    }
    if tool.gets_names:
        claims |= names(user)
    if SEND_SCORES in tool.scopes:
        scopes = sorted(set(tool.scopes) - {READ_MEMBERS})
        claims[f"{SPEC}/lti-ags/claim/endpoint"] = {"scope": scopes, "lineitems": urls.columns(course, tool)}
    if READ_MEMBERS in tool.scopes:
        members = {"context_memberships_url": urls.members(course, tool)}
        custom |= members
        claims[f"{SPEC}/lti-nrps/claim/namesroleservice"] = members | {"service_versions": ["1.0", "2.0"]}
    if custom:
        claims[f"{LTI}/custom"] = custom
    return claims
