"""The operator's invitations, each of which lets one platform register."""

import secrets

from itsdangerous import URLSafeSerializer
from pylti1p3.dynamic_registration import generate_key_pair

from webapp.lti.platforms import RegistrationStore

_KEY_BITS = 2048


def invite(store: RegistrationStore, secret: bytes, valid_s: int = 86_400) -> str:
    """Return a new invitation. The first one also creates the site's key, which would hold up a server."""
    if store.private_key() is None:
        private_key, _ = generate_key_pair(_KEY_BITS)
        store.add_private_key(private_key.encode())
    return signer(secret).dumps([secrets.token_urlsafe(12), store.wall_ms() // 1000 + valid_s])


def signer(secret: bytes) -> URLSafeSerializer:
    return URLSafeSerializer(secret, salt="registration")
