"""Manage accounts. Knows nothing about the web: callers check the session."""

import hashlib
import secrets
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager

from limits import RateLimitItem, parse
from limits.storage import MemoryStorage
from limits.strategies import MovingWindowRateLimiter
from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.accounts.passwords import Passwords
from webapp.i18n.text_validation import line, lookalike_key
from webapp.server.limits.retention import DAY_MS, wall_ms
from webapp.server.listeners import Listeners
from webapp.server.monitoring import decorated
from webapp.server.requests import register_status
from webapp.settings import SignUp
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.log_store import StoreFailed
from webapp.store.session_keys import generation_key, session_key
from webapp.store.session_store import SessionStore

NAME_MAX = 80

# 256 random bits, so an invitation or reset link can't be guessed.
_TOKEN_BYTES = 32
INVITED_DAYS = 7
RESET_DAYS = 2

# How many numbers to try if a name from an OpenID provider is taken: “Ada”, “Ada 2”, and so on.
_SAME_NAMES_MAX = 1_000

# Attempts to sign in.
PER_BROWSER = parse("10/5 minutes")
# All teachers of a school may share an address.
PER_ADDRESS = parse("100/5 minutes")
# These two are for browsers that are new to the account. It takes five addresses to reach the second limit.
PER_ACCOUNT_AND_ADDRESS = parse("20/hour")
PER_ACCOUNT = parse("100/hour")


register_status(403, "sign_in_first", "wrong_password", "not_your_password", "account_deactivated", "stale_form")
register_status(403, "not_invited", "invalid_reset_link", "provider_refused", "user_not_allowed")
register_status(409, "account_taken", "class_has_account")
register_status(429, "too_many_tries")
register_status(503, "provider_unavailable")


class Visitor(Struct, frozen=True):
    """Someone who sends a password. ``account`` is the ID of the one that this ``browser`` last signed in to."""

    address: str
    account: str | None = None
    browser: str = ""


class AccountSession(Struct, frozen=True):
    """One ``browser``'s session in a generation of an account."""

    account: str
    generation: int
    browser: str = ""

    @property
    def key(self) -> str:
        return session_key("browser", self.account, self.generation, self.browser)

    @property
    def keys(self) -> tuple[str, ...]:
        """It works until one of these has ended."""
        return self.key, generation_key(self.account, self.generation)


class LoginThrottle:
    """Limit guesses of passwords, but don't let them lock out the account's owner. Each process counts separately.

    A browser that has signed in to the account before has its own limit. So an attacker can only keep out new browsers,
    and a single address only its own. OWASP calls this *device cookies*:
    https://owasp.org/www-community/Slow_Down_Online_Guessing_Attacks_with_Device_Cookies
    """

    def __init__(self) -> None:
        self._limiter = MovingWindowRateLimiter(MemoryStorage())

    def count(self, visitor: Visitor, account: str | None = None) -> None:
        """Count an attempt. Raises Refused("too_many_tries") with ``retry_s``."""
        if account is not None and account == visitor.account:
            self._hit(PER_BROWSER, visitor.browser)
            return
        self._hit(PER_ADDRESS, visitor.address)
        if account is not None:
            self._hit(PER_ACCOUNT_AND_ADDRESS, account, visitor.address)
            self._hit(PER_ACCOUNT, account)

    def _hit(self, limit: RateLimitItem, *whose: str) -> None:
        if not self._limiter.hit(limit, *whose):
            until_s = self._limiter.get_window_stats(limit, *whose).reset_time
            raise Refused("too_many_tries", retry_s=max(1, round(until_s - time.time() + 0.5)))


class Accounts:
    """All accounts of a site. The methods of its ``store`` hold ``lock``, which guards the database.

    Attributes:
        on_signed_out: Called after this process has ended sessions.
    """

    def __init__(
        self, store: AccountStore, sessions: SessionStore, sign_up: SignUp, lock: AbstractContextManager[object]
    ) -> None:
        self.on_signed_out: Listeners[[]] = Listeners()
        self._sessions = decorated(sessions, _guard(lock))
        self.sign_up_mode = sign_up
        self.passwords = Passwords()
        self.store = decorated(store, _guard(lock))
        self._throttle = LoginThrottle()

    def check_link(self, token: str, visitor: Visitor, *, resets: bool = False) -> None:
        """Check the token of an invitation or a reset link, without using it up.

        Raises:
            Refused: not_invited, invalid_reset_link, or too_many_tries.
        """
        self._throttle.count(visitor)
        if resets:
            self._check_reset_link(token)
        else:
            self._check_invitation(token)

    # With a password

    def sign_up(self, name: str, password: str, invitation: str, visitor: Visitor) -> AccountRow:
        """Create an account.

        Raises:
            Refused: not_invited, account_taken, too_many_tries, busy, or the password is too short or too long.
        """
        self._throttle.count(visitor)
        digest = self._check_invitation(invitation)
        display_name = line(name, "name", NAME_MAX)
        # The store would notice, too, but only after hashing the password, and that's expensive.
        if self.store.account_named(lookalike_key(display_name)):
            raise Refused("account_taken", "name")
        account = AccountRow(new_account_id(), display_name, self.passwords.hashed(password), created_ms=wall_ms())
        self.store.add_account(account, lookalike_key(display_name), digest, wall_ms())
        return account

    def sign_in(self, name: str, password: str, visitor: Visitor) -> AccountRow:
        """Return the account with this name and password.

        Raises:
            Refused: wrong_password (also if the account doesn't exist), account_deactivated, too_many_tries, or busy.
        """
        folded_name = lookalike_key(" ".join(name.split())[:NAME_MAX])
        account = self.store.account_named(folded_name)
        self._throttle.count(visitor, folded_name if account is None else account.id)
        matches, rehashed = self.passwords.check(password, None if account is None else account.password)
        if account is None or not matches:
            raise Refused("wrong_password", "password")
        if account.deactivated:
            raise Refused("account_deactivated")
        if rehashed is not None:
            self.store.set_password(account.id, rehashed)
        return account

    def change_password(self, account: AccountRow, password: str, new: str, visitor: Visitor) -> int:
        """Change the password and end all sessions.

        Returns:
            The generation for new sessions.

        Raises:
            Refused: short_password, long_password, or like ``check_password``.
        """
        self.check_password(account, password, visitor)
        hashed = self.passwords.hashed(new, "new")
        generation = self.store.end_sessions(account.id, hashed)
        self.on_signed_out()
        return generation

    def check_password(self, account: AccountRow, password: str, visitor: Visitor) -> None:
        """Ask for the password again before something that can't be undone.

        Raises:
            Refused: not_your_password, too_many_tries, or busy.
        """
        self._throttle.count(visitor, account.id)
        matches, _ = self.passwords.check(password, account.password)
        if not matches:
            raise Refused("not_your_password", "password")

    def reset_password(self, token: str, new: str, visitor: Visitor) -> AccountRow:
        """Set a new password, with the token from a reset link.

        Raises:
            Refused: invalid_reset_link, account_deactivated, too_many_tries, busy, or the password isn't allowed.
        """
        self._throttle.count(visitor)
        digest = self._check_reset_link(token)
        hashed = self.passwords.hashed(new)
        account = self.store.reset_password(digest, hashed, wall_ms())
        self.on_signed_out()
        if account.deactivated:
            raise Refused("account_deactivated")
        return account

    # With an OpenID provider

    def sign_in_with_provider(self, issuer: str, subject: str, name: str, invitation: str) -> AccountRow:
        """Sign in a user from an OpenID provider. Create an account on the first visit.

        Raises:
            Refused: not_invited, account_taken, or account_deactivated.
        """
        account = self.store.account_of_subject(issuer, subject)
        if account is None:
            account = self._sign_up_with_provider(issuer, subject, name, self._check_invitation(invitation))
        if account.deactivated:
            raise Refused("account_deactivated")
        return account

    def _sign_up_with_provider(self, issuer: str, subject: str, name: str, digest: str | None) -> AccountRow:
        """Create an account for a provider's user. If their name is taken, add a number to it."""
        account_id = new_account_id()
        try:
            # Leave room for the number.
            preferred = line(name, "name", NAME_MAX - len(f" {_SAME_NAMES_MAX}"))
        except Refused:
            preferred = account_id
        for number in range(1, _SAME_NAMES_MAX):
            display_name = preferred if number == 1 else f"{preferred} {number}"
            account = AccountRow(account_id, display_name, None, issuer, subject, created_ms=wall_ms())
            try:
                self.store.add_account(account, lookalike_key(account.name), digest, wall_ms())
            except Refused as refused:
                if refused.code != "account_taken":
                    raise
                # The same person may have been faster in another tab.
                if existing := self.store.account_of_subject(issuer, subject):
                    return existing
            else:
                return account
        raise Refused("account_taken", "name")

    # Sessions

    def signed_in(self, session: AccountSession) -> AccountRow | None:
        """Return a session's account, or None if the session has ended. Raises Refused("not_stored")."""
        account = self.store.account(session.account)
        if account is None or account.deactivated or account.generation != session.generation:
            return None
        return None if self._sessions.ended(session.keys) else account

    def sign_out(self, session: AccountSession) -> None:
        """End a session, with the tokens that it has been given. Raises Refused("not_stored")."""
        self._sessions.end([session.key])
        self.on_signed_out()

    def _check_invitation(self, invitation: str) -> str | None:
        """Return the digest of a valid invitation, or None if anyone can sign up. Raises Refused("not_invited")."""
        if self.sign_up_mode == "open":
            return None
        digest = _digest(invitation.strip())
        if not self.store.is_valid(digest, wall_ms()):
            raise Refused("not_invited", "invitation")
        return digest

    def _check_reset_link(self, token: str) -> str:
        """Return the digest of a valid reset link. Raises Refused("invalid_reset_link")."""
        digest = _digest(token.strip())
        if not self.store.is_valid(digest, wall_ms(), resets=True):
            raise Refused("invalid_reset_link", "invitation")
        return digest


@contextmanager
def _guard(lock: AbstractContextManager[object]) -> Iterator[None]:
    try:
        with lock:
            yield
    except StoreFailed as failed:
        raise Refused("not_stored", reason=str(failed)) from failed


def new_account_id() -> str:
    return secrets.token_urlsafe(12)


def create_link_token(store: AccountStore, now_ms: int, days: int, account_id: str | None = None) -> str:
    """Create an invitation, or a password reset if there's an account ID.

    Returns:
        The token for the link.

    Raises:
        StoreFailed: The database can't be used.
    """
    token = secrets.token_urlsafe(_TOKEN_BYTES)
    store.invite(_digest(token), now_ms + days * DAY_MS, account_id)
    return token


def _digest(token: str) -> str:
    """Hash a token. Looking up the hash doesn't reveal by its timing how much of a guess was right."""
    return hashlib.sha256(token.encode()).hexdigest()
