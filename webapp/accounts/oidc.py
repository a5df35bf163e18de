"""Sign in with an OpenID provider (OpenID Connect, authorization code flow with PKCE), using Authlib."""

import logging
from typing import Any

from authlib.common.errors import AuthlibBaseError
from authlib.integrations.flask_client import OAuth
from flask import Flask, session
from joserfc.errors import JoseError
from requests import RequestException
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.settings import ServerSettings

# How long to wait for the provider.
TIMEOUT_S = 10

_STATES = "_state_"

_log = logging.getLogger(__name__)

# Only accept asymmetric signatures, which the site checks with the provider's public key.
_ASYMMETRIC = ("RS", "PS", "ES", "Ed")


class Provider:
    """The OpenID provider that the settings name."""

    def __init__(self, app: Flask, settings: ServerSettings) -> None:
        self.issuer = settings.oidc_issuer or ""
        self._settings = settings
        self._client = OAuth(app).register(
            "provider",
            client_id=settings.oidc_client_id,
            client_secret=settings.oidc_client_secret,
            server_metadata_url=f"{self.issuer.rstrip('/')}/.well-known/openid-configuration",
            client_kwargs={
                "scope": "openid profile email",
                "code_challenge_method": "S256",
                "default_timeout": TIMEOUT_S,
            },
        )

    def redirect(self, callback_url: str) -> Response:
        """Redirect to the provider. Raises Refused("provider_unavailable")."""
        # Only a browser's latest attempt counts. Keeping the others would make the cookie larger each time.
        forget_states()
        try:
            self._check_metadata()
            return self._client.authorize_redirect(callback_url)
        except (AuthlibBaseError, RequestException, RuntimeError, ValueError) as error:
            raise _refused("provider_unavailable", error) from error

    def identify(self) -> tuple[str, str, str]:
        """Return the issuer, subject, and name of a user who returns from the provider.

        Raises:
            Refused: provider_refused, provider_unavailable, or user_not_allowed.
        """
        try:
            metadata = self._check_metadata()
            token = self._client.authorize_access_token(
                # Without these, Authlib accepts a token that was issued for another client.
                claims_options={
                    "iss": {"essential": True, "value": metadata["issuer"]},
                    "aud": {"essential": True, "value": self._client.client_id},
                },
            )
        except RequestException as error:
            raise _refused("provider_unavailable", error) from error
        except (AuthlibBaseError, JoseError, KeyError, RuntimeError, TypeError, ValueError) as error:
            raise _refused("provider_refused", error) from error
        finally:
            forget_states()
        claims: dict[str, Any] = token.get("userinfo") or {}
        subject = claims.get("sub")
        if not subject or not isinstance(subject, str):
            raise Refused("provider_refused")
        if not is_allowed(claims, self._settings.allowed_domain, self._settings.allowed_claim):
            raise Refused("user_not_allowed")
        names = (claims.get(claim) for claim in ("preferred_username", "name", "email"))
        name = next((name for name in names if isinstance(name, str) and name.strip()), subject)
        return str(metadata["issuer"]), subject, name

    def _check_metadata(self) -> dict[str, Any]:
        """Load the provider's metadata, without symmetric signing algorithms. Raises ValueError if it's another's."""
        metadata: dict[str, Any] = self._client.load_server_metadata()
        if str(metadata.get("issuer")).rstrip("/") != self.issuer.rstrip("/"):
            metadata.pop("_loaded_at", None)
            raise ValueError("the provider's issuer differs from QUORUMSCOPE_OIDC_ISSUER")
        offered = metadata.get("id_token_signing_alg_values_supported") or ["RS256"]
        metadata["id_token_signing_alg_values_supported"] = [
            algorithm for algorithm in offered if isinstance(algorithm, str) and algorithm.startswith(_ASYMMETRIC)
        ]
        return metadata


def is_allowed(claims: dict[str, Any], domain: str | None, claim: str | None) -> bool:
    """Return True if the claims of an ID token meet the site's conditions.

    Args:
        domain: Only accept people with a confirmed e-mail address in this domain.
        claim: Only accept people whose ID token has this claim, such as ``groups=teachers``.
    """
    if domain is not None:
        # Without a check by the provider, anyone could enter an address of this domain. Some send the text "true".
        is_verified = claims.get("email_verified") in (True, "true")
        email_domain = str(claims.get("email")).rpartition("@")[2]
        if not is_verified or email_domain.lower() != domain.lower():
            return False
    if claim is not None:
        name, _, required = claim.partition("=")
        claimed = claims.get(name)
        return required in claimed if isinstance(claimed, list) else required == claimed
    return True


def _refused(code: str, error: Exception) -> Refused:
    # Log at most 200 characters: anyone can make up a link with an error message.
    _log.warning("signing in with the OpenID provider failed: %s: %.200r", type(error).__name__, str(error))
    return Refused(code)


def forget_states() -> None:
    """Remove what Authlib has stored in the session about earlier attempts to sign in."""
    for name in [name for name in session if name.startswith(_STATES)]:
        del session[name]
