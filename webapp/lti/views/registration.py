"""Dynamic registration (https://www.imsglobal.org/spec/lti-dr/v1p0): a platform and this site exchange their settings.

The request names an address for us to fetch. So it needs an *invitation* from the operator, which works once.
"""

import logging
from typing import Any
from urllib.parse import urlsplit

import msgspec
import requests
from flask import Blueprint, request
from itsdangerous import BadData
from msgspec import Struct, field
from pylti1p3.dynamic_registration import DynamicRegistration
from pylti1p3.exception import LtiException
from urllib3.util import parse_url

from engine.model.outcomes import Refused
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import current_language
from webapp.lti import invitations
from webapp.lti.launches import SCORE_SCOPE, Id, Url
from webapp.lti.outgoing import failure_reason, is_same_origin, platform_session
from webapp.lti.platforms import Platform, Platforms
from webapp.lti.services import MEMBERS_SCOPE, RESULTS_SCOPE
from webapp.lti.views import pages
from webapp.server.http import responses
from webapp.server.http.security import address, allow_any_frame
from webapp.server.logs import emit
from webapp.server.requests import http_status, register_status
from webapp.server.site import site
from webapp.store.platform_store import PlatformStore

_TOOL_CONFIGURATION = "https://purl.imsglobal.org/spec/lti-tool-configuration"
_DEEP_LINK = "LtiDeepLinkingRequest"
_SCOPES = (
    "https://purl.imsglobal.org/spec/lti-ags/scope/lineitem",
    "https://purl.imsglobal.org/spec/lti-ags/scope/lineitem.readonly",
    RESULTS_SCOPE,
    SCORE_SCOPE,
    MEMBERS_SCOPE,
)
# With these, a launch shows that its course was copied or reset.
_CUSTOM_PARAMETERS = {"context_history": "$Context.id.history", "course_start": "$CourseSection.timeFrame.begin"}
# The places in which teachers can pick chapters. By default, Canvas only offers a tool in modules.
_PLACEMENTS = ("assignment_selection", "link_selection")

_log = logging.getLogger(__name__)

blueprint = Blueprint("lti_registration", __name__)
blueprint.after_request(responses.no_store)
# A platform may open the page in a window, and wait for its message.
blueprint.after_request(pages.keep_opener)
register_status(403, "registration_not_invited")


def _read_invitation(store: PlatformStore) -> tuple[str, int]:
    """Return the ID of the request's invitation, and the seconds that it has left. Raises Refused."""
    with site().lock:
        secret = site().secret("lti")
    try:
        invitation_id, expires_s = invitations.signer(secret).loads(request.args.get("invitation", ""))
    except BadData:
        raise Refused("registration_not_invited") from None
    left_s = expires_s - store.wall_ms() // 1000
    if left_s <= 0 or store.is_spent(invitation_id):
        raise Refused("registration_not_invited")
    return invitation_id, left_s


# The exchange with the platform


class _Message(Struct, frozen=True):
    type: str = ""
    placements: tuple[str, ...] = ()


class _LtiConfiguration(Struct, frozen=True):
    product_family_code: str = ""
    # Older versions of Moodle only list their names.
    messages_supported: tuple[_Message | str, ...] = ()

    @property
    def placements(self) -> list[str]:
        """Those of ours that it supports. A name can come as a URL."""
        messages = (message for message in self.messages_supported if isinstance(message, _Message))
        offered = (place for message in messages if message.type == _DEEP_LINK for place in message.placements)
        return [place for place in offered if place.rpartition("/")[2] in _PLACEMENTS]


class _OpenIdConfiguration(Struct, frozen=True):
    issuer: Id
    authorization_endpoint: Url
    registration_endpoint: Url
    token_endpoint: Url
    jwks_uri: Url
    lti: _LtiConfiguration = field(name="https://purl.imsglobal.org/spec/lti-platform-configuration")
    authorization_server: Id | None = None


class _RegisteredTool(Struct, frozen=True):
    deployment_id: str | None = None


class _RegisteredClient(Struct, frozen=True):
    client_id: Id
    tool: _RegisteredTool = field(name=_TOOL_CONFIGURATION)


def _check_issuer_and_endpoints(url: str, configuration: _OpenIdConfiguration) -> None:
    """Raise Refused unless the configuration comes from its issuer. Otherwise, one platform could pose as another."""
    issuer = parse_url(configuration.issuer)
    folder = (issuer.path or "").rstrip("/") + "/"
    # An encoded ".." would leave the issuer's folder, too.
    path = parse_url(requests.utils.requote_uri(url)).path or ""
    is_plain = configuration.issuer.isprintable() and not (issuer.auth or issuer.query or issuer.fragment)
    is_from_issuer = is_same_origin(url, configuration.issuer) and path.startswith(folder)
    if not (is_plain and is_from_issuer):
        raise Refused("registration_other_issuer")

    # The issuer vouches for these, so they can be on other servers. Hosted Canvas has three.
    for_launches = configuration.authorization_endpoint, configuration.token_endpoint, configuration.jwks_uri
    for endpoint in (configuration.registration_endpoint, *for_launches):
        if parse_url(endpoint).scheme != "https" and not is_same_origin(url, endpoint):
            raise Refused("registration_needs_https")


class _Registration(DynamicRegistration):
    """The registration that the current request asks for. ``register`` returns a Platform."""

    client_name = "Quorumscope"
    configuration: _OpenIdConfiguration

    def get_request_session(self) -> requests.Session:
        return platform_session()

    def get_openid_configuration_endpoint(self) -> str:
        return request.args["openid_configuration"]

    def get_registration_token(self) -> Any:
        return request.args.get("registration_token") or None

    def get_openid_configuration(self) -> dict[str, Any]:
        url = self.get_openid_configuration_endpoint()
        # A site without HTTPS is someone's trial, so its platform doesn't need it either.
        if urlsplit(url).scheme not in ("https", urlsplit(self.get_target_link_uri()).scheme):
            raise Refused("registration_needs_https")
        configuration = super().get_openid_configuration()
        self.configuration = msgspec.convert(configuration, _OpenIdConfiguration)
        _check_issuer_and_endpoints(url, self.configuration)
        return configuration

    def get_description(self) -> str:
        return sentence("app.tagline")

    def get_logo_uri(self) -> str:
        return ""

    def get_domain(self) -> str:
        return urlsplit(self.get_target_link_uri()).netloc

    def get_initiate_login_uri(self) -> str:
        return address("lti.login")

    def get_target_link_uri(self) -> str:
        return address("lti.launch")

    def get_redirect_uris(self) -> list[str]:
        return [self.get_target_link_uri()]

    def get_jwks_uri(self) -> str:
        return address("lti.jwks")

    def get_scopes(self) -> list[str]:
        return list(_SCOPES)

    def get_claims(self) -> list[str]:
        return ["iss", "sub", "name"]

    def get_messages(self) -> list[dict[str, Any]]:
        message: dict[str, Any] = {"type": _DEEP_LINK, "target_link_uri": self.get_target_link_uri()}
        if placements := self.configuration.lti.placements:
            message["placements"] = placements
        return [message]

    def lti_registration_data(self) -> dict[str, Any]:
        registration = super().lti_registration_data()
        registration[_TOOL_CONFIGURATION]["custom_parameters"] = _CUSTOM_PARAMETERS
        # The library insists on a logo, but other sites can't load our pictures.
        del registration["logo_uri"]
        return registration

    def complete_registration(
        self, openid_configuration: dict[str, Any], openid_registration: dict[str, Any]
    ) -> Platform:
        configuration = self.configuration
        client = msgspec.convert(openid_registration, _RegisteredClient)
        if not client.client_id.isprintable():
            raise ValueError("the client ID would end up in an operator's terminal")
        fields = {
            "issuer": configuration.issuer,
            "client_id": client.client_id,
            "deployment_ids": [client.tool.deployment_id] if client.tool.deployment_id else None,
            "auth_login_url": configuration.authorization_endpoint,
            "auth_token_url": configuration.token_endpoint,
            "key_set_url": configuration.jwks_uri,
            "auth_audience": configuration.authorization_server,
        }
        return msgspec.convert(fields, Platform)


def _exchange_settings() -> tuple[Platform, _OpenIdConfiguration]:
    registration = _Registration()
    try:
        platform: Any = registration.register()
    except (requests.RequestException, LtiException, ValueError, TypeError, RecursionError, AssertionError) as error:
        # The library checks answers with assert.
        raise Refused("registration_failed", reason=failure_reason(error)) from None
    return platform, registration.configuration


# The page


@blueprint.get("/lti/register")
def register() -> str:
    """Register the platform that has opened this page.

    Raises:
        Refused: registration_not_invited, registration_needs_https, registration_other_issuer, registration_failed, or
            registration_exists.
    """
    store = site()[PlatformStore]
    invitation_id, left_s = _read_invitation(store)
    if request.method == "HEAD" or not request.args.get("openid_configuration"):
        # Someone has clicked the address, or a chat wants a preview.
        return _page("invited")

    if not store.spend(invitation_id, left_s):
        raise Refused("registration_not_invited")
    try:
        platform, configuration = _exchange_settings()
        site()[Platforms].add(platform)
        site()[Platforms].add_origins(platform, [configuration.registration_endpoint])
    except Exception:
        store.refund(invitation_id)
        raise
    emit(_log, "platform_registered", issuer=platform.issuer, client_id=platform.client_id)
    # This page is a receipt, and a GET request doesn't wait for the disk otherwise.
    site().disk.wait()
    return _page("registered", product=configuration.lti.product_family_code.lower())


@blueprint.errorhandler(Refused)
def _refused(error: Refused) -> tuple[str, int]:
    reason = sentence(f"refused.{error.code}", error.facts, current_language())
    return _page("refused", reason=reason), http_status(error.code)


def _page(outcome: str, **values: str) -> str:
    # We don't know the platform yet, and the page's only button closes it.
    allow_any_frame()
    return pages.plain_page("registration", outcome=outcome, **values)
