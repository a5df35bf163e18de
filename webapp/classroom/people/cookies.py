"""The cookies that keep a browser's access tokens. The page decides which (static/js/lib/sign_ins.js).

Only a cookie is shared by all tabs and ends with the browser's session. And Safari deletes what scripts have stored
after a week without a visit, but not a cookie that the server has set.

Browsers send a cookie to every port of its host. So these go to one path only, and none of them works as a token.

One more goes to all paths. It only tells the server that a request is from a class, and so comes before strangers'.
"""

import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import timedelta
from typing import Annotated

from msgspec import Meta, Struct
from werkzeug.http import dump_cookie

from engine.model.outcomes import Refused
from webapp.classroom.model.commands import TOKEN_MAX
from webapp.classroom.people.access import ENDING_LENGTH, Tokens
from webapp.classroom.people.permissions import Role

PATH = "/classes/cookies"
PREFIX = "quorumscope_sign_in."
PRIORITY = "quorumscope_priority"
# The cookies of version 3.0 are the tokens themselves, and have the path of the whole site.
OLD_PREFIX = "quorumscope_class."

# Browsers allow no more. Each visit renews it.
LIFETIME = timedelta(days=400)
# Proxies refuse headers above 8 kB.
COOKIES_MAX = 20

_PLAIN = re.compile(r"[\w.-]+", re.ASCII)
_PRIORITY = re.compile(rf"(?:^|; ?){PRIORITY}=([\w.-]+)", re.ASCII)


class WantedCookie(Struct, frozen=True, forbid_unknown_fields=True):
    """A token to keep. If the browser already has its cookie, the token's ending is enough.

    All of a person's sessions have the same ending, and a tab may still have an earlier one. So a token only replaces
    the one in its cookie if it ``is_new``, or if the browser has stored it.
    """

    token: Annotated[str, Meta(max_length=TOKEN_MAX)]
    is_remembered: bool = False
    is_current: bool = True
    is_new: bool = False


class WantedCookies(Struct, frozen=True, forbid_unknown_fields=True):
    """All tokens to ``keep``. The cookies of the others are deleted. None keeps those that the browser has."""

    keep: Annotated[list[WantedCookie], Meta(max_length=COOKIES_MAX)] | None = None


class KeptToken(Struct, frozen=True):
    """A token that has a cookie. It may have been revoked.

    Attributes:
        is_remembered: Whether it outlasts the browser's session.
        is_current: False if another student has taken over the browser.
    """

    class_id: str
    role: Role
    token: str
    is_remembered: bool
    is_current: bool


def exchange(
    tokens: Tokens,
    sent: Iterable[tuple[str, str]],
    wanted: list[WantedCookie] | None,
    site_path: str,
    *,
    is_secure: bool,
) -> tuple[list[KeptToken], list[str]]:
    """Replace the cookies that a browser has ``sent``. Return the tokens that it keeps, and the Set-Cookie headers."""
    sent = list(sent)
    received = _received(tokens, sent)
    kept = {_name(cookie.token): cookie for _, cookie in received}
    if wanted is not None:
        kept = _chosen(tokens, wanted, kept)
    kept = dict(list(kept.items())[:COOKIES_MAX])

    headers = []
    for name in dict(received).keys() - kept.keys():
        path = "/" if name.startswith(OLD_PREFIX) else PATH
        headers.append(dump_cookie(name, expires=0, path=site_path + path))
    for name, cookie in kept.items():
        value = tokens.seal(cookie.token, [cookie.is_remembered, cookie.is_current])
        lifetime = LIFETIME if cookie.is_remembered else None
        path = site_path + PATH
        headers.append(
            dump_cookie(name, value, lifetime, path=path, secure=is_secure, httponly=True, samesite="Strict")
        )
    if latest := [cookie for cookie in kept.values() if cookie.is_current][-1:]:
        value = tokens.sign_priority(latest[0].token)
        lifetime = LIFETIME if latest[0].is_remembered else None
        # Lax, so that it also comes with a link from a learning platform.
        path = f"{site_path}/"
        headers.append(
            dump_cookie(PRIORITY, value, lifetime, path=path, secure=is_secure, httponly=True, samesite="Lax")
        )
    elif PRIORITY in dict(sent):
        headers.append(dump_cookie(PRIORITY, expires=0, path=f"{site_path}/"))
    return list(kept.values()), headers


def priority_cookie(header: str) -> str:
    """Return the value of the cookie ``PRIORITY`` in a Cookie header, or "". That's faster than parsing all of it."""
    found = _PRIORITY.search(header)
    return found[1] if found else ""


def _name(token: str) -> str:
    return PREFIX + token[-ENDING_LENGTH:]


def _described(tokens: Tokens, token: str, is_remembered: bool, is_current: bool) -> KeptToken:
    # The check of a signature skips other characters, and they would end up in a header.
    if not _PLAIN.fullmatch(token):
        raise Refused("bad_token", "token")
    access = tokens.read(token)
    return KeptToken(access.class_id, access.role, token, is_remembered, is_current)


def _received(tokens: Tokens, sent: Iterable[tuple[str, str]]) -> list[tuple[str, KeptToken]]:
    """Return the request's cookies with their names. Skip those that a site on another port has signed."""
    received = []
    for name, value in sent:
        if not _PLAIN.fullmatch(name):
            continue
        with suppress(Refused):
            if name.startswith(OLD_PREFIX):
                received.append((name, _described(tokens, value, is_remembered=True, is_current=True)))
            elif name.startswith(PREFIX):
                token, flags = tokens.unseal(value)
                received.append((name, _described(tokens, token, *flags)))
    return received


def _chosen(tokens: Tokens, wanted: list[WantedCookie], received: dict[str, KeptToken]) -> dict[str, KeptToken]:
    """Return the wanted cookies by name, without tokens that are invalid, or have ended with a session."""
    chosen = {}
    for cookie in wanted:
        name = _name(cookie.token)
        is_stored = cookie.is_remembered and len(cookie.token) > ENDING_LENGTH
        is_unchanged = name in received and not cookie.is_new and not is_stored
        token = received[name].token if is_unchanged else cookie.token
        with suppress(Refused):
            chosen[name] = _described(tokens, token, cookie.is_remembered, cookie.is_current)
    return chosen
