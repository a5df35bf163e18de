"""The keys with which sessions end (``session_store``). Making one needs no database."""

from base64 import urlsafe_b64encode
from hashlib import sha256


def session_key(*names: object) -> str:
    """Return the key for something that can end. It's short enough for a token, and doesn't say whose it is."""
    digest = sha256(" ".join(map(str, names)).encode()).digest()
    return urlsafe_b64encode(digest[:12]).decode()


def generation_key(account_id: str, generation: int) -> str:
    """Return the key that all sessions of an account end with, and all tokens that it has handed out."""
    return session_key("account", account_id, generation)
