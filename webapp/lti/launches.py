"""What a launch says. Pure."""

import re
from collections.abc import Iterable
from typing import Annotated, Any, Literal, NamedTuple

from msgspec import Meta, Struct, field, structs

from webapp.classroom.model import events

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
SCORE_SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/score"

Id = Annotated[str, Meta(min_length=1, max_length=255)]
Url = Annotated[str, Meta(pattern=r"^https?://\S+$", max_length=2_000)]

# As in ".../membership#Instructor", ".../membership/Instructor#Grader", or only "Instructor".
_COURSE_ROLE = re.compile(r"(?:http://purl\.imsglobal\.org/vocab/lis/v2/membership[#/])?(\w+)(?:#(\w+))?")
_TEACHERS = {"Instructor", "Administrator"}
STAFF_ROLES = {*_TEACHERS, "TeachingAssistant", "ContentDeveloper", "Manager"}
# Canvas gives this role to its test student, in addition to Learner.
TEST_USER = "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"

# By the code that a launch has for its product, in lowercase.
_PRODUCTS = {
    "moodle": "Moodle", "canvas": "Canvas", "openedx": "Open edX", "blackboardlearn": "Blackboard",
    "desire2learn": "Brightspace", "sakailms.org": "Sakai",
}  # fmt: skip

_MOODLE_TOKEN_PATH = "/mod/lti/token.php"

_TARGET = re.compile(r"\bchapter=(?:([\w-]{12})\.)?(\w{1,40})(?![\w.-])", re.ASCII)


def course_roles(roles: Iterable[str]) -> set[str]:
    """Return the short names of someone's roles in the course, without those at the school or on the platform."""
    matches = filter(None, map(_COURSE_ROLE.fullmatch, roles))
    return {match[2] if match[2] == "TeachingAssistant" else match[1] for match in matches}


class Target(NamedTuple):
    """What an activity names. Either part can be empty."""

    class_id: str = ""
    chapter: str = ""


class Context(Struct, frozen=True):
    id: Id
    title: str | None = None


class Person(Struct, frozen=True):
    person_sourcedid: str | None = None


class GradeService(Struct, frozen=True):
    scope: tuple[str, ...] = ()
    lineitem: Url | None = None
    lineitems: Url | None = None


class MemberService(Struct, frozen=True):
    context_memberships_url: Url | None = None


class ResourceLink(Struct, frozen=True, omit_defaults=True):
    id: Id = ""
    title: str | None = None


class Presentation(Struct, frozen=True):
    locale: str | None = None
    return_url: str | None = None


class Product(Struct, frozen=True):
    product_family_code: str | None = None


class Launch(Struct, frozen=True):
    """The claims of an ID token that we use."""

    iss: Id
    aud: Id | Annotated[list[Id], Meta(min_length=1)]
    sub: Id
    nonce: Id
    message_type: Literal["LtiResourceLinkRequest", "LtiDeepLinkingRequest"] = field(name=f"{CLAIM}message_type")
    deployment: Id = field(name=f"{CLAIM}deployment_id")
    context: Context = field(name=f"{CLAIM}context")
    roles: tuple[str, ...] = field(name=f"{CLAIM}roles")
    name: str | None = None
    person: Person = field(name=f"{CLAIM}lis", default=Person())
    grades: GradeService = field(name="https://purl.imsglobal.org/spec/lti-ags/claim/endpoint", default=GradeService())
    roster: MemberService = field(
        name="https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice", default=MemberService()
    )
    deep_linking: dict[str, Any] = field(
        name="https://purl.imsglobal.org/spec/lti-dl/claim/deep_linking_settings", default_factory=dict
    )
    resource_link: ResourceLink = field(name=f"{CLAIM}resource_link", default=ResourceLink())
    presentation: Presentation = field(name=f"{CLAIM}launch_presentation", default=Presentation())
    tool_platform: Product = field(name=f"{CLAIM}tool_platform", default=Product())
    link: str | None = field(name=f"{CLAIM}target_link_uri", default=None)
    # PHP writes an empty object as a list.
    custom: Any = field(name=f"{CLAIM}custom", default=None)

    @property
    def course(self) -> events.PlatformCourse:
        client_id = self.aud if isinstance(self.aud, str) else self.aud[0]
        return events.PlatformCourse(self.iss, client_id, self.deployment, self.context.id)

    @property
    def user(self) -> events.PlatformUser:
        return events.PlatformUser(self.iss, self.course.client_id, self.sub)

    @property
    def product(self) -> str:
        """The name of the platform's product, or "" if we don't know it."""
        return _PRODUCTS.get((self.tool_platform.product_family_code or "").lower(), "")

    @property
    def is_deep_link(self) -> bool:
        return self.message_type == "LtiDeepLinkingRequest"

    def parameter(self, name: str) -> str:
        """Return a custom parameter, or "". A variable that the platform doesn't know comes back as its name."""
        value = self.custom.get(name) if isinstance(self.custom, dict) else None
        return value if isinstance(value, str) and not value.startswith("$") else ""

    @property
    def target(self) -> Target:
        # The custom parameter comes first, so it wins.
        match = _TARGET.search(f"chapter={self.parameter('chapter')} {self.link}")
        return Target(match[1] or "", match[2]) if match else Target()

    @property
    def reference(self) -> str:
        """The target as ``quorums`` or ``CLASS.c1``."""
        return ".".join(filter(None, self.target))

    @property
    def class_hint(self) -> str:
        """The class for which the activity was made. Any teacher can type this, so it gives no access."""
        return self.target.class_id or self.parameter("class")

    @property
    def origins(self) -> list[str]:
        """URLs of the platform's pages. In Canvas, each school has its own host, which isn't in the registration."""
        urls = self.presentation.return_url, self.deep_linking.get("deep_link_return_url")
        return [url for url in urls if isinstance(url, str)]

    @property
    def line_item(self) -> str | None:
        """Where to send points, if the platform takes them."""
        return self.grades.lineitem if SCORE_SCOPE in self.grades.scope else None

    @property
    def role(self) -> Literal["learner", "teacher", "other"]:
        """Only the roles in this course count. A former student may be an instructor elsewhere at the school.

        Designers and the school's administrators can add activities, so they're teachers while they do.
        """
        if TEST_USER in self.roles:
            return "other"
        in_course = course_roles(self.roles)
        is_editor = "ContentDeveloper" in in_course or any(role.endswith("#Administrator") for role in self.roles)
        teaches = bool(_TEACHERS & in_course) or (is_editor and self.is_deep_link)
        if "Learner" in in_course and not (teaches and self.is_deep_link):
            return "learner"
        return "teacher" if teaches else "other"

    @property
    def is_teacher(self) -> bool:
        return self.role == "teacher"


def without_forged_services(launch: Launch, token_url: str) -> Launch:
    """Return a launch from Moodle with only its course's services. Other platforms' launches stay the same.

    Where Moodle has no value, it signs what a teacher has typed as a custom parameter, such as ``lineitem_url``.
    That could send our access token to any server, or our scores to another teacher's gradebook.
    """
    if not token_url.endswith(_MOODLE_TOKEN_PATH):
        return launch
    roots = "|".join(map(re.escape, (launch.iss, token_url.removesuffix(_MOODLE_TOKEN_PATH))))
    course = re.escape(launch.context.id)
    paths = rf"{course}/lineitems(/\d+/lineitem)?|\w+/{course}/bindings/\d+/memberships"
    pattern = rf"({roots})/mod/lti/services\.php/({paths})(\?type_id=\d+)?"

    def own(url: str | None) -> str | None:
        return url if url and re.fullmatch(pattern, url) else None

    grades = GradeService(launch.grades.scope, own(launch.grades.lineitem), own(launch.grades.lineitems))
    return structs.replace(launch, grades=grades, roster=MemberService(own(launch.roster.context_memberships_url)))
