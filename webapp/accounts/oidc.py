"""Sign in with an OpenID provider (OpenID Connect, authorization code flow with PKCE), using Authlib."""

import json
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

# Claims that confirm an e-mail address: the standard one, and Microsoft Entra's. Some providers send them as text.
_CONFIRMATIONS = ("email_verified", "xms_edov")
_TRUE = ("true", "1")

_GOOGLE = "https://accounts.google.com"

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
            Refused: provider_refused, provider_unavailable, or user_not_allowed. Its ``reason`` is for the log.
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
            raise Refused("provider_refused", reason="the ID token has no claim sub")
        if reason := why_not_allowed(claims, self._settings.allowed_domain, self._settings.allowed_claim):
            raise Refused("user_not_allowed", reason=reason)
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


def why_not_allowed(claims: dict[str, Any], domain: str | None, claim: str | None) -> str | None:
    """Return which of the site's conditions an ID token doesn't meet, if any. That's for the log, so it names no one.

    Args:
        domain: Only accept people with a confirmed e-mail address in this domain.
        claim: Only accept people whose ID token has this claim, such as ``groups=teachers``.
    """
    if domain is not None and (reason := _why_not_in_domain(claims, domain.lower())):
        return reason
    if claim is not None:
        name, _, required = claim.partition("=")
        if name not in claims:
            return f"the ID token has no claim {name}"
        values = claims[name] if isinstance(claims[name], list) else [claims[name]]
        if required not in map(_as_text, values):
            return f"the claim {name} doesn't have the value {required}"
    return None


def _why_not_in_domain(claims: dict[str, Any], domain: str) -> str | None:
    email = claims.get("email")
    if not isinstance(email, str):
        return "the ID token has no claim email"
    if not email.lower().endswith(f"@{domain}"):
        return f"the claim email isn't in {domain}"
    # Without a check by the provider, anyone could enter an address of this domain.
    confirmations = [name for name in _CONFIRMATIONS if name in claims]
    if not confirmations:
        return f"the ID token has neither {' nor '.join(_CONFIRMATIONS)}"
    for name in confirmations:
        if _as_text(claims[name]).lower() not in _TRUE:
            return f"the claim {name} isn't true"
    # A private Google account can have a confirmed address in any domain, and keeps it after leaving the school.
    if claims.get("iss") == _GOOGLE and _as_text(claims.get("hd")).lower() != domain:
        return f"the claim hd isn't {domain}, so that organization doesn't manage this Google account"
    return None


def _as_text(value: object) -> str:
    """Return a claim's value as it's written in a setting, such as ``true`` or ``0``."""
    return value if isinstance(value, str) else json.dumps(value)


def _refused(code: str, error: Exception) -> Refused:
    # Keep at most 200 characters: anyone can make up a link with an error message.
    return Refused(code, reason=f"{type(error).__name__}: {str(error)[:200]!r}")


def forget_states() -> None:
    """Remove what Authlib has stored in the session about earlier attempts to sign in."""
    for name in [name for name in session if name.startswith(_STATES)]:
        del session[name]
