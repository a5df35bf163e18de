"""The platforms that the operator has registered, and the messages that we exchange with them, using PyLTI1p3."""

import logging
from pathlib import Path
from typing import Any

import jwt
import msgspec
import requests
from jwcrypto.jwk import JWK
from msgspec import Struct
from pylti1p3.assignments_grades import AssignmentsGradesService
from pylti1p3.contrib.flask import FlaskMessageLaunch, FlaskRequest
from pylti1p3.exception import LtiKeyException
from pylti1p3.service_connector import REQUESTS_USER_AGENT, ServiceConnector
from pylti1p3.tool_config import ToolConfDict

from engine.model.outcomes import Refused
from webapp.assignments.lti.launches import SCORE_SCOPE, Id, Launch, Url
from webapp.classroom.model.events import PlatformCourse
from webapp.settings import SettingError

TIMEOUT_S = 10

_log = logging.getLogger(__name__)


class Platform(Struct, frozen=True, forbid_unknown_fields=True):
    issuer: Id
    client_id: Id
    deployment_ids: list[Id]
    auth_login_url: Url
    auth_token_url: Url
    key_set_url: Url


class _File(Struct, frozen=True, forbid_unknown_fields=True):
    private_key: str
    platform: list[Platform]


class _SessionWithTimeout(requests.Session):
    """The library sets no timeout."""

    def request(self, *args: Any, **options: Any) -> requests.Response:
        self.headers["User-Agent"] = REQUESTS_USER_AGENT
        return super().request(*args, **options | {"timeout": TIMEOUT_S})


class _Connector(ServiceConnector):
    """Uses one access token for a batch of grades."""

    _token: str | None = None

    def _get_cached_access_token(self, scope_key: str) -> str | None:
        return self._token

    def _cache_access_token(self, scope_key: str, access_token: str, expires_in: float) -> None:
        self._token = access_token


def refused_launch(reason: str) -> Refused:
    """Log why a launch fails, in a word that names no one, and return the error for its user."""
    _log.warning("refused an LTI launch: %s", reason)
    return Refused("bad_launch")


class Platforms:
    """The content of the file that QUORUMSCOPE_LTI names. Raises SettingError."""

    def __init__(self, path: Path) -> None:
        try:
            file = msgspec.toml.decode(path.read_text(encoding="utf-8-sig"), type=_File)
            pem = (path.parent / file.private_key).read_bytes()
            key = JWK.from_pem(pem)
            if key["kty"] != "RSA" or not key.has_private:
                raise ValueError("private_key must be a private RSA key")
        except (OSError, TypeError, ValueError) as error:
            raise SettingError(f"Can't use QUORUMSCOPE_LTI ({path}): {error}") from None
        self.all = file.platform
        by_issuer: dict[str, list[Platform]] = {}
        for platform in self.all:
            by_issuer.setdefault(platform.issuer, []).append(platform)
        self.config = ToolConfDict(msgspec.to_builtins(by_issuer))
        for platform in self.all:
            self.config.set_private_key(platform.issuer, pem.decode(), platform.client_id)
            self.config.set_public_key(platform.issuer, key.export_to_pem().decode(), platform.client_id)

    def find(self, issuer: str, client_id: str | None) -> Platform:
        """Return a platform. A login doesn't have to name its client. Raises Refused("unknown_platform")."""
        of_issuer = [platform for platform in self.all if platform.issuer == issuer]
        matches = [platform for platform in of_issuer if client_id in (None, platform.client_id)]
        if len(matches) != 1:
            raise Refused("unknown_platform")
        return matches[0]

    def verify(self, id_token: str) -> tuple[PlatformCourse, Launch]:
        """Check that a platform has signed this for us. The caller must check its nonce.

        Raises:
            Refused: bad_launch.
        """
        # The library keeps nonces in the browser's session, where a replay brings them along.
        request = FlaskRequest(cookies={}, session={}, request_data={"id_token": id_token}, request_is_secure=True)
        message = FlaskMessageLaunch(request, self.config, requests_session=_SessionWithTimeout()).set_auto_validation(
            False
        )
        # The library checks the audience itself. A platform's clock may be a second ahead of ours.
        message.set_jwt_verify_options({"verify_aud": False, "verify_iat": False, "require": ["exp"]})
        step = "format"
        try:
            message.validate_jwt_format()
            step = "registration"
            message.validate_registration()
            step = "signature"
            message.validate_jwt_signature()
            step = "deployment"
            message.validate_deployment()
            step = "claims"
            launch = msgspec.convert(message.validate_message().get_launch_data(), Launch)
        except Exception as error:
            # The library raises all kinds of errors for a malformed token. Their texts can quote it.
            if isinstance(error, LtiKeyException):
                raise refused_launch("keys") from None
            if isinstance(error.__cause__, jwt.ExpiredSignatureError):
                raise refused_launch("expired") from None
            raise refused_launch(step) from None
        return PlatformCourse(message.get_iss(), message.get_client_id(), launch.deployment, launch.context.id), launch

    def fetch_keys(self, platform: Platform) -> jwt.PyJWKSet:
        """Return a platform's public keys. Raises an error if it has none."""
        answer = _SessionWithTimeout().get(platform.key_set_url)
        answer.raise_for_status()
        return jwt.PyJWKSet.from_dict(answer.json())

    def grade_service(self, course: PlatformCourse | Platform) -> AssignmentsGradesService:
        """Get an access token from a platform, and return a service that uses it."""
        connector = _Connector(
            self.config.find_registration_by_params(course.issuer, course.client_id), _SessionWithTimeout()
        )
        connector.get_access_token([SCORE_SCOPE])
        return AssignmentsGradesService(connector, {"scope": [SCORE_SCOPE]})
