"""The platforms that the operator has registered, and the messages that we exchange with them, using PyLTI1p3."""

import logging
import math
import re
import threading
from collections import deque
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any, Protocol

import jwt
import msgspec
import requests
from jwcrypto.jwk import JWK
from msgspec import Struct, structs
from pylti1p3.contrib.flask import FlaskMessageLaunch, FlaskRequest
from pylti1p3.exception import LtiKeyException
from pylti1p3.registration import Registration
from pylti1p3.service_connector import ServiceConnector, TServiceConnectorResponse
from pylti1p3.tool_config import ToolConfDict
from requests.structures import CaseInsensitiveDict

from engine.model.outcomes import Refused
from webapp.classroom.model.events import PlatformCourse
from webapp.lti.launches import CLAIM, Id, Launch, Url, without_forged_services
from webapp.lti.outgoing import BadAnswer, check_stays, origin_of, platform_session
from webapp.server.limits.retention import wall_ms
from webapp.settings import SettingError
from webapp.store.log_store import StoreFailed
from webapp.text_files import file_text

KEYS_FRESH_MS = 300_000
# If a platform's keys can't be fetched, the last ones work for this long.
KEYS_KEPT_MS = 3_600_000
KEY_FETCHES_PER_MINUTE = 6
PAGES_MAX = 200
# A school has a few hosts, such as one for tests.
ORIGINS_MAX = 20
# Moodle refuses a message that's from the future by its own clock, even by one second.
BACKDATED_S = 30
# Moodle's Link header has curly quotes and &amp;, so the library would stop after the first page.
_NEXT_LINK = re.compile(r"<([^<>]*)>;\s*rel=[^a-z,]{0,3}next")

_log = logging.getLogger(__name__)


class Platform(Struct, frozen=True, forbid_unknown_fields=True):
    """A registration. If the platform has named no deployment, ``deployment_ids`` is None, and all are accepted."""

    issuer: Id
    client_id: Id
    deployment_ids: list[Id] | None
    auth_login_url: Url
    auth_token_url: Url
    key_set_url: Url
    auth_audience: Id | None = None

    def has_deployment(self, deployment: str) -> bool:
        return self.deployment_ids is None or deployment in self.deployment_ids


class RegistrationStore(Protocol):
    """Keeps the platforms that have registered themselves, and our key for them."""

    wall_ms: Callable[[], int]

    def registrations(self) -> list[str]: ...

    def add_platform(self, issuer: str, client_id: str, registration: str) -> bool: ...

    def add_origin(self, issuer: str, client_id: str, origin: str) -> None: ...

    def origins(self, issuer: str, client_id: str) -> list[str]: ...

    def private_key(self) -> bytes | None: ...

    def add_private_key(self, pem: bytes) -> None: ...


class _File(Struct, frozen=True, forbid_unknown_fields=True):
    private_key: str
    platform: list[Platform]


class Connector(ServiceConnector):
    """Reuses its access tokens, and doesn't follow a list's pages to another server, or forever."""

    def __init__(self, registration: Registration) -> None:
        session = platform_session()
        super().__init__(registration, session)
        self._tokens: dict[str, str] = {}
        # The latest access token's scopes, if the platform has named them. It may grant fewer than we've asked for.
        self.granted_scopes: list[str] = []
        session.hooks["response"].append(self._note_scopes)

    def _note_scopes(self, answer: requests.Response, **_: object) -> None:
        """Remember which scopes came with an access token, because the library drops them."""
        if answer.request.method == "POST":
            with suppress(ValueError, LookupError, TypeError, AttributeError):
                self.granted_scopes = answer.json()["scope"].split()

    def _get_cached_access_token(self, scope_key: str) -> str | None:
        return self._tokens.get(scope_key)

    def _cache_access_token(self, scope_key: str, access_token: str, expires_in: float) -> None:
        self._tokens[scope_key] = access_token

    def encode_jwt(self, message: dict[str, str | int], private_key: str, headers: dict[str, str]) -> str:
        message = message | {"iat": int(message["iat"]) - BACKDATED_S}
        return super().encode_jwt(message, _signing_key(private_key), headers)

    def make_service_request(self, scopes: Sequence[str], url: str, **options: Any) -> TServiceConnectorResponse:
        answer = super().make_service_request(scopes, url, **options)
        links = CaseInsensitiveDict(answer["headers"]).get("Link", "")
        if next_link := _NEXT_LINK.search(links):
            answer["next_page_url"] = next_link[1].replace("&amp;", "&")
        if answer["next_page_url"]:
            check_stays(url, answer["next_page_url"])
        return answer

    def get_paginated_data(self, *args: Any, **options: Any) -> Generator[TServiceConnectorResponse]:
        for number, page in enumerate(super().get_paginated_data(*args, **options), 1):
            if number > PAGES_MAX:
                raise BadAnswer("the list has too many pages")
            yield page


@cache
def _signing_key(private_pem: str) -> Any:
    """Loading a key checks its primes. That would block the server for each access token."""
    return jwt.get_algorithm_by_name("RS256").prepare_key(private_pem)


class _OneRegistration(ToolConfDict):
    """Gives the library the registration that we've found for a launch."""

    registration: Registration

    def __init__(self) -> None:
        super().__init__({})

    def find_registration_by_issuer(self, *args: Any, **options: Any) -> Registration:
        return self.registration

    find_registration_by_params = find_registration_by_issuer


class _KeySet(Struct, frozen=True):
    keys: list[dict[str, Any]]


def fetch_keys(url: str) -> list[dict[str, Any]]:
    """Return a platform's public keys. Raises RequestException or ValueError."""
    with platform_session() as session:
        answer = session.get(url)
    answer.raise_for_status()
    keys = msgspec.convert(answer.json(), _KeySet).keys
    if not keys:
        raise ValueError("there are no keys")
    return keys


class _KeyCache:
    """A platform's public keys. Anyone can send a launch that names an unknown one, so fetches are limited."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._keys: list[dict[str, Any]] = []
        self._fetched_ms = -math.inf
        self._attempts_ms = deque([-math.inf] * KEY_FETCHES_PER_MINUTE, KEY_FETCHES_PER_MINUTE)
        self._fetching = threading.Lock()
        self._finished_fetches = 0

    def keys(self, key_id: object, now_ms: int) -> list[dict[str, Any]]:
        """Return the keys, after fetching them if they're old or lack this one."""
        if not self._has_fresh(key_id, now_ms):
            # A whole class may arrive together. It waits for a single fetch, even if that fails.
            finished_before = self._finished_fetches
            with self._fetching:
                if self._finished_fetches == finished_before and now_ms - self._attempts_ms[0] >= 60_000:
                    self._fetch(now_ms)
        return self._keys if now_ms - self._fetched_ms < KEYS_KEPT_MS else []

    def _fetch(self, now_ms: int) -> None:
        self._attempts_ms.append(now_ms)
        with suppress(requests.RequestException, ValueError):
            self._keys = fetch_keys(self._url)
            self._fetched_ms = now_ms
        self._finished_fetches += 1

    def _has_fresh(self, key_id: object, now_ms: int) -> bool:
        return now_ms - self._fetched_ms < KEYS_FRESH_MS and any(key.get("kid") == key_id for key in self._keys)


@cache
def _public_key(private_pem: bytes) -> str:
    key = JWK.from_pem(private_pem)
    if key["kty"] != "RSA" or not key.has_private:
        raise ValueError("private_key must be a private RSA key")
    return key.export_to_pem().decode()


def _read_file(path: Path) -> tuple[list[Platform], bytes]:
    """Return the platforms that are registered by hand, and our key for them. Raises SettingError."""
    try:
        file = msgspec.toml.decode(file_text(path), type=_File)
        pem = (path.parent / file.private_key).read_bytes()
        _public_key(pem)
    except (OSError, TypeError, ValueError) as error:
        raise SettingError(f"Can't use QUORUMSCOPE_LTI ({path}): {error}") from None
    return file.platform, pem


def refused_launch(reason: str) -> Refused:
    """Log why a launch fails, in a word that names no one, and return the error for its user."""
    _log.warning("refused an LTI launch: %s", reason)
    return Refused("bad_launch")


class Platforms:
    """The platforms in the file that QUORUMSCOPE_LTI names, and those in the database. Raises SettingError.

    Each group has its own private key, so removing the file doesn't affect the others.
    """

    def __init__(self, path: Path | None, store: RegistrationStore | None = None) -> None:
        self.in_file, self._file_key = _read_file(path) if path else ([], None)
        self._store = store
        self._key_caches: dict[str, _KeyCache] = {}

    @property
    def all(self) -> list[Platform]:
        """This reads the database each time, because another process may have changed it. The file wins."""
        registrations = self._store.registrations() if self._store else []
        stored = [msgspec.json.decode(registration, type=Platform) for registration in registrations]
        taken = {(platform.issuer, platform.client_id) for platform in self.in_file}
        return self.in_file + [platform for platform in stored if (platform.issuer, platform.client_id) not in taken]

    def add(self, platform: Platform) -> None:
        """Store a platform, but never change one. Raises Refused("registration_exists").

        When Moodle updates a tool, it repeats the registration that we have. That's fine.
        """
        assert self._store
        if not any((known.issuer, known.client_id) == (platform.issuer, platform.client_id) for known in self.in_file):
            self._store.add_platform(platform.issuer, platform.client_id, msgspec.json.encode(platform).decode())
        known = self.find(platform.issuer, platform.client_id)
        has_same_addresses = known == structs.replace(platform, deployment_ids=known.deployment_ids)
        if not has_same_addresses or not all(map(known.has_deployment, platform.deployment_ids or ())):
            raise Refused("registration_exists")

    def origins(self, platform: Platform) -> set[str]:
        """Return the sites that have a platform's pages."""
        learned = self._store.origins(platform.issuer, platform.client_id) if self._store else []
        return set(filter(None, map(origin_of, (platform.issuer, platform.auth_login_url, *learned))))

    def add_origins(self, platform: Platform, urls: Iterable[str]) -> None:
        """Remember the sites of URLs that a platform has vouched for. Each of Canvas's schools has its own."""
        assert self._store
        known = self.origins(platform)
        for origin in set(filter(None, map(origin_of, urls))) - known:
            if len(known) < ORIGINS_MAX:
                self._store.add_origin(platform.issuer, platform.client_id, origin)

    def _stored_key(self) -> bytes | None:
        return self._store.private_key() if self._store else None

    def jwks(self) -> dict[str, Any]:
        """Return the site's public keys."""
        return {"keys": [Registration.get_jwk(_public_key(pem)) for pem in (self._file_key, self._stored_key()) if pem]}

    def find(self, issuer: str, client_id: str | None) -> Platform:
        """Return a platform. A login doesn't have to name its client. Raises Refused("unknown_platform")."""
        of_issuer = [platform for platform in self.all if platform.issuer == issuer]
        matches = [platform for platform in of_issuer if client_id in (None, platform.client_id)]
        if len(matches) != 1:
            raise Refused("unknown_platform")
        return matches[0]

    def verify(self, id_token: str) -> Launch:
        """Check that a platform has signed this for us. The caller must check its nonce.

        Raises:
            Refused: bad_launch.
        """
        # The library keeps nonces in the browser's session, where a replay brings them along.
        request = FlaskRequest(cookies={}, session={}, request_data={"id_token": id_token}, request_is_secure=True)
        config = _OneRegistration()
        message = FlaskMessageLaunch(request, config).set_auto_validation(False)
        # The library checks the audience itself. A platform's clock may be a second ahead of ours.
        message.set_jwt_verify_options({"verify_aud": False, "verify_iat": False, "require": ["exp"]})
        step = "format"
        try:
            message.validate_jwt_format()
            step = "registration"
            platform = self.find(message.get_iss(), message.get_client_id())
            config.registration = self.registration(platform)
            message.validate_registration()
            step = "signature"
            config.registration.set_key_set(self._key_set(platform, id_token))
            message.validate_jwt_signature()
            step = "deployment"
            if not platform.has_deployment(str(message.get_launch_data().get(f"{CLAIM}deployment_id"))):
                raise LookupError
            step = "claims"
            launch = msgspec.convert(message.validate_message().get_launch_data(), Launch)
            launch = without_forged_services(launch, platform.auth_token_url)
        except StoreFailed:
            raise
        except Exception as error:
            # The library raises all kinds of errors for a malformed token. Their texts can quote it.
            if isinstance(error, LtiKeyException):
                raise refused_launch("keys") from None
            if isinstance(error.__cause__, jwt.ExpiredSignatureError):
                raise refused_launch("expired") from None
            raise refused_launch(step) from None
        if (launch.course.issuer, launch.course.client_id) != (platform.issuer, platform.client_id):
            raise refused_launch("registration")
        return launch

    def _key_set(self, platform: Platform, id_token: str) -> Any:
        key_cache = self._key_caches.setdefault(platform.key_set_url, _KeyCache(platform.key_set_url))
        now_ms = self._store.wall_ms() if self._store else wall_ms()
        return {"keys": key_cache.keys(jwt.get_unverified_header(id_token).get("kid"), now_ms)}

    def registration(self, course: PlatformCourse | Platform) -> Registration:
        """Return what the library needs to sign a message to a platform. Raises Refused("unknown_platform")."""
        platform = self.find(course.issuer, course.client_id)
        pem = self._file_key if platform in self.in_file else self._stored_key()
        assert pem, "an invitation creates the key"
        return (
            Registration()
            .set_issuer(platform.issuer)
            .set_client_id(platform.client_id)
            .set_auth_token_url(platform.auth_token_url)
            .set_auth_audience(platform.auth_audience or platform.auth_token_url)
            .set_tool_private_key(pem.decode())
            .set_tool_public_key(_public_key(pem))
        )

    def connector(self, course: PlatformCourse | Platform) -> Connector:
        """Return a connector for one batch of requests to a platform. Raises Refused("unknown_platform")."""
        return Connector(self.registration(course))
