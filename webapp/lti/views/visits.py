"""Identify the visitor of a teacher's page, and decide what they may do.

A launch shows that someone teaches a *course*. It gives them a *class* only if they've once shown its teacher's token.
"""

from contextlib import suppress
from dataclasses import dataclass
from hashlib import sha256

import msgspec
from flask import request
from msgspec import structs

from engine.model.outcomes import Refused
from webapp.accounts.accounts import Accounts, AccountSession
from webapp.accounts.views import account_session, signed_in
from webapp.classroom.model.events import PlatformConnected, PlatformServices
from webapp.classroom.registry import Classes
from webapp.i18n.languages import answer_in
from webapp.lti import terms
from webapp.lti.launches import Launch
from webapp.lti.platforms import Platforms
from webapp.lti.services import CourseServices, Unavailable
from webapp.lti.views import connections, pages
from webapp.server.site import site
from webapp.store.account_store import AccountRow
from webapp.store.platform_store import PlatformStore

# How long the forms work after a launch.
VISIT_S = 3_600

_NON_EDITING = "http://purl.imsglobal.org/vocab/lis/v2/membership/Instructor#Grader"


@dataclass
class Visit:
    """A teacher who has come with a ``launch``, or else from the settings of a connected class.

    Attributes:
        connection: The event that connects a class to their course.
        credentials: The hidden fields that bring the visit back with a form.
        version: The version of the course in which ``class_id`` is its class.
    """

    launch: Launch | None
    connection: PlatformConnected
    credentials: dict[str, str]
    version: str
    class_id: str | None

    @property
    def seen(self) -> str:
        """The version for a form. It doesn't name the class."""
        return sha256(self.version.encode()).hexdigest()

    def teaches(self, class_id: str) -> bool:
        if self.launch is None:
            return class_id == self.class_id
        user = self.launch.user
        is_candidate = class_id in site()[PlatformStore].classes_of(user)
        return is_candidate and user in connections.state_of(class_id).platform.teachers

    @property
    def may_choose(self) -> bool:
        """Whether they may change the course's class.

        Moodle's non-editing teachers are instructors, too, and mustn't take a course from its teacher. But a course
        can get a new teacher. Only people who edit the course can start a deep link.
        """
        if self.class_id is not None and self.teaches(self.class_id):
            return True
        if self.launch is None:
            return False
        if self.launch.is_deep_link:
            return True
        return _needs_choice(self.class_id) and _NON_EDITING not in self.launch.roles

    def token_for(self, class_id: str) -> str:
        """Return a teacher's token for one of their classes. Raises Refused("not_your_class")."""
        # In this order, so that a link that was just replaced isn't given away.
        token = site()[Classes].new_session(class_id, connections.state_of(class_id), "teacher")
        if not self.teaches(class_id):
            raise Refused("not_your_class")
        return self.credentials.get("token", token)


def _needs_choice(class_id: str | None) -> bool:
    return class_id is None or connections.state_of(class_id).platform.new_term_sign is not None


def with_listed_role(launch: Launch) -> Launch:
    """Mark the launch of a non-editing teacher, if that matters. Moodle's member list has them as a learner."""
    if launch.is_deep_link or not _needs_choice(connections.class_of(launch)):
        return launch
    offered = PlatformServices(members=launch.roster.context_memberships_url)
    with suppress(Unavailable):
        if launch.sub in (CourseServices(site()[Platforms], launch.course, offered).learners() or ()):
            return structs.replace(launch, roles=(*launch.roles, _NON_EDITING))
    return launch


def of_launch(launch: Launch, ticket: str = "") -> Visit:
    """Return the visit of an instructor's verified launch."""
    connection = PlatformConnected(launch.course, connections.title_of(launch), terms.start_ms(launch))
    credentials = {"ticket": ticket or pages.sign("visit", msgspec.to_builtins(launch))}
    return Visit(launch, connection, credentials, connections.version_of(launch.course), connections.class_of(launch))


def of_form() -> Visit:
    """Return the visit that has sent the request. Raises Refused: visit_expired, or why its token doesn't work."""
    if token := request.form.get("token"):
        return _of_token(token)
    ticket = request.form.get("ticket", "")
    claims = pages.read_signed("visit", ticket, VISIT_S)
    if claims is None:
        raise Refused("visit_expired")
    launch = msgspec.convert(claims, Launch)
    site()[Platforms].find(launch.course.issuer, launch.course.client_id)  # Refuses one that was removed.
    answer_in(launch.presentation.locale)
    pages.allow_frames(*launch.origins)
    return of_launch(launch, ticket)


def _of_token(token: str) -> Visit:
    classes = site()[Classes]
    access = classes.access(token)
    classes.allow(access, "manage")
    platform = connections.state_of(access.class_id).platform
    if platform.course is None:
        raise Refused("visit_expired")
    connection = PlatformConnected(platform.course, platform.title, platform.start_ms)
    return Visit(None, connection, {"token": token}, connections.version_of(platform.course), access.class_id)


def account_proof() -> str:
    """Return what lets a frame, which has no session, create a class for the account that's signed in."""
    return pages.sign("account", structs.astuple(account_session())) if signed_in() else ""


def account() -> AccountRow | None:
    """Return the account of the form's proof, or else the one that's signed in."""
    proof = pages.read_signed("account", request.form.get("account", ""))
    return site()[Accounts].signed_in(AccountSession(*proof)) if proof and Accounts in site() else signed_in()
