"""Account pages, their sessions, and the privacy page. The forms work without JavaScript.

A session is a signed cookie with the account, its generation, the browser's ID, and a token for forms. Only visitors of
the account pages get one.
"""

import hmac
import logging
import secrets
import time
from collections.abc import Callable
from datetime import timedelta
from functools import wraps
from typing import Any, TypeAlias
from urllib.parse import urlsplit

from flask import Blueprint, Flask, abort, current_app, g, make_response, redirect, request, session, url_for
from flask.sessions import SecureCookieSessionInterface
from werkzeug.wrappers import Response as AnyResponse

from engine.model.outcomes import Refused
from webapp.accounts.accounts import NAME_MAX, Accounts, AccountSession, Visitor
from webapp.accounts.passwords import PASSWORD_MAX, PASSWORD_MIN
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import current_language
from webapp.rooms.registry import Rooms
from webapp.server import logs
from webapp.server.feature import Feature
from webapp.server.http import responses
from webapp.server.http.responses import JsonResponse, page
from webapp.server.http.security import address
from webapp.server.requests import Done, http_status
from webapp.server.site import Site, site
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.session_store import SessionStore

COOKIE = "quorumscope_session"
IDLE_DAYS = 30
_DAY_S = 24 * 3600

# A form field with a secret that only our own pages know. It prevents cross-site request forgery.
FORM_TOKEN = "form_token"

# With this form field, a page only asks whether its link still works.
_CHECK_ONLY = "check_only"

# The account that this browser last signed in to, and the ID of that session. They stay after signing out, so that
# other people's guesses don't keep its owner out (see ``LoginThrottle``).
BROWSER = "browser"

# Session fields that keep the visitor's choices and invitation while they're at the provider.
_THEN = "then"
_REMEMBER = "remember"
_INVITATION = "invitation"

View: TypeAlias = Callable[[], AnyResponse]

_log = logging.getLogger(__name__)

feature = Feature("accounts")
# Only for sites with accounts. People sign in either with a password or with an OpenID provider.
account_pages = Blueprint("account", __name__, url_prefix="/account")
password_pages = Blueprint("password", __name__, url_prefix="/account")
provider_pages = Blueprint("provider", __name__, url_prefix="/account")
for _pages in (account_pages, password_pages, provider_pages):
    _pages.after_request(responses.no_store)


class _SessionInterface(SecureCookieSessionInterface):
    """Mark the cookie as secure on every HTTPS request, even if the site's address isn't set."""

    def get_cookie_secure(self, app: Flask) -> bool:
        return request.is_secure or super().get_cookie_secure(app)


@feature.setup
def _set_up(site: Site) -> None:
    """Add the account pages and their sessions, if the site has accounts."""
    app = site.app
    settings = site.settings
    app.jinja_env.globals["has_accounts"] = settings.accounts != "none"  # type: ignore[assignment]
    app.jinja_env.globals["site_settings"] = settings  # type: ignore[assignment]
    if settings.accounts == "none":
        return
    database = site.store.database
    site.add(Accounts(AccountStore(database), SessionStore(database), settings.sign_up, site[Rooms].lock))
    site.closing.callback(site[Accounts].passwords.pool.close)
    app.register_blueprint(account_pages)
    app.register_blueprint(password_pages if settings.accounts == "password" else provider_pages)
    if settings.accounts == "oidc":
        # Authlib is large, and most sites don't need it.
        from webapp.accounts.oidc import Provider

        app.extensions["provider"] = Provider(app, settings)
    app.secret_key = site.secret("sessions")
    app.session_interface = _SessionInterface()
    app.config |= {
        "SESSION_COOKIE_NAME": COOKIE,
        "SESSION_COOKIE_HTTPONLY": True,
        "SESSION_COOKIE_SAMESITE": "Lax",
        "PERMANENT_SESSION_LIFETIME": timedelta(days=IDLE_DAYS),
        # Refresh the cookie once a day, and never set one on responses that caches keep.
        "SESSION_REFRESH_EACH_REQUEST": False,
    }


def signed_in() -> AccountRow | None:
    """Return the account that is signed in, if any. Raises Refused("not_stored")."""
    if "account" not in g and Accounts in site() and "generation" in session:
        g.account = accounts().signed_in(account_session())
        if g.account is None:
            _forget_session()
        elif session.get("day") != _today():
            # Any change to the session renews its cookie.
            session["day"] = _today()
    return g.get("account")


def account_session() -> AccountSession:
    """Return the session in the request's cookie. It must have one."""
    return AccountSession(session["account"], session["generation"], _visitor().browser)


def require_account() -> AccountRow:
    """Return the account that is signed in. Raises Refused("sign_in_first")."""
    if (account := signed_in()) is None:
        raise Refused("sign_in_first")
    return account


def begin_session(account: AccountRow, generation: int | None = None, *, is_remembered: bool = False) -> None:
    """Start a new session. Clear the old one, because it may contain data that someone else has planted."""
    end_session()
    session.clear()
    session.permanent = is_remembered
    session.update(account=account.id, generation=generation or account.generation, day=_today())
    session[BROWSER] = account.id, secrets.token_urlsafe(12)
    g.account = account


def end_session() -> None:
    """Sign out. No copy of the cookie works after this. Raises Refused("not_stored")."""
    if "generation" in session:
        accounts().sign_out(account_session())
    _forget_session()


def _forget_session() -> None:
    """Clear the cookie, but remember which account this browser has used."""
    remaining = {name: session[name] for name in (BROWSER, "_permanent") if name in session}
    session.clear()
    session.update(remaining)
    g.account = None


def local(address: str | None) -> str | None:
    """Return the address if it leads to a page of this site, otherwise None."""
    if not address or not address.startswith("/") or address.startswith("//"):
        return None
    # Browsers treat a backslash as a slash, and skip control characters.
    if not address.isprintable() or "\\" in address:
        return None
    try:
        parts = urlsplit(address)
    except ValueError:
        return None
    return None if parts.scheme or parts.netloc else address


def with_account(boot: dict[str, Any]) -> dict[str, Any]:
    """Add the account information that a page's script needs."""
    if Accounts not in site():
        return boot | {"accounts": None}
    account = signed_in()
    return boot | {"accounts": {"signed_in": None if account is None else {"id": account.id, "name": account.name}}}


def _today() -> int:
    return int(time.time() // _DAY_S)


# What all forms share


def accounts() -> Accounts:
    """Return the accounts. On a site without them, the URL doesn't exist."""
    return site()[Accounts] if Accounts in site() else abort(404)


def form(show_again: Callable[[Refused], str]) -> Callable[[View], View]:
    """Check that a form comes from this session. If the view raises Refused, show the page again with the reason."""

    def decorate(view: View) -> View:
        @wraps(view)
        def checked() -> AnyResponse:
            expected = str(session.get(FORM_TOKEN, ""))
            sent = _field(FORM_TOKEN)
            try:
                if not expected or not hmac.compare_digest(expected.encode(), sent.encode()):
                    raise Refused("stale_form")
                return view()
            except Refused as refused:
                return make_response(show_again(refused), http_status(refused.code), responses.retry_after(refused))

        return checked

    return decorate


def show(template: str, refused: Refused | None = None, at: str = "", **values: Any) -> str:
    """Render a page with forms. ``at`` names the form that was refused."""
    if _provider_host() is None:
        # Someone is about to send a password, so start the process that hashes it.
        accounts().passwords.pool.warm()
    problem = None
    if refused is not None:
        reason = sentence(f"refused.{refused.code}", refused.facts, current_language())
        problem = {"field": refused.field, "sentence": reason, "at": at}
    return page(
        template,
        script="accounts/account",
        token_field=FORM_TOKEN,
        form_token=session.setdefault(FORM_TOKEN, secrets.token_urlsafe(24)),
        problem=problem,
        then=next_page(),
        typed=_field("name"),
        is_open=accounts().sign_up_mode == "open",
        provider=_provider_host(),
        limits={"name": NAME_MAX, "password_min": PASSWORD_MIN, "password_max": PASSWORD_MAX},
        **values,
    )


def next_page() -> str | None:
    """Return the page that the visitor requested before signing in."""
    return local(request.form.get("then") or request.args.get("then"))


def _sign_in_and_continue(account: AccountRow, then: str | None) -> AnyResponse:
    """Sign in, and continue to the page that the visitor requested, or to the list of classes."""
    is_remembered = _REMEMBER in request.form or session.get(_REMEMBER, False)
    begin_session(account, is_remembered=is_remembered)
    return redirect(then or url_for("classroom.mine"), 303)


def _field(name: str) -> str:
    return request.form.get(name, "")


def _visitor() -> Visitor:
    account, browser = session.get(BROWSER, (None, ""))
    return Visitor(request.remote_addr or "", account, browser)


def _provider_host() -> str | None:
    """Return the OpenID provider's host name, or None if accounts have passwords."""
    settings = site().settings
    return urlsplit(settings.oidc_issuer or "").netloc if settings.accounts == "oidc" else None


# The account


def sign_in_page(refused: Refused | None = None) -> str:
    return show("accounts/sign_in", refused)


@account_pages.get("", endpoint="account")
def account_page(refused: Refused | None = None, at: str = "") -> str:
    """Show the account, or the sign-in form."""
    account = signed_in()
    if account is None:
        return sign_in_page(refused)
    classes = accounts().store.classes_of(account.id)
    return show("accounts/account", refused, at, account=account, classes=classes, changed="changed" in request.args)


def _sign_up_page(refused: Refused | None = None) -> str:
    return show("accounts/sign_up", refused, invitation=_field("invitation") or session.get(_INVITATION, ""))


@account_pages.get("/sign-up")
def sign_up_page() -> str | AnyResponse:
    return redirect(url_for("account.account")) if signed_in() else _sign_up_page()


@account_pages.get("/<any('password', 'sign-out', 'sign-out-everywhere', 'delete'):_form>")
def reloaded(_form: str) -> AnyResponse:
    """Redirect visitors who reload the result of a form."""
    return redirect(url_for("account.account"))


@account_pages.post("/sign-out")
@form(account_page)
def sign_out() -> AnyResponse:
    end_session()
    return redirect(url_for("account.account"), 303)


@account_pages.delete("/session")
def delete_session() -> JsonResponse[Done]:
    """Sign out from a script. No form can send this method, so it needs no form token."""
    end_session()
    return JsonResponse(Done())


@account_pages.post("/sign-out-everywhere")
@form(account_page)
def sign_out_everywhere() -> AnyResponse:
    accounts().store.end_sessions(require_account().id)
    return sign_out()


@account_pages.post("/delete")
@form(lambda refused: account_page(refused, "delete"))
def delete() -> AnyResponse:
    account = require_account()
    if account.password is not None:
        accounts().check_password(account, _field("password"), _visitor())
    elif "sure" not in request.form:
        raise Refused("empty_text", "sure")
    accounts().store.delete_account(account.id)
    return sign_out()


# Passwords


@password_pages.post("")
@form(sign_in_page)
def sign_in() -> AnyResponse:
    return _sign_in_and_continue(accounts().sign_in(_field("name"), _field("password"), _visitor()), next_page())


@password_pages.post("/sign-up")
@form(_sign_up_page)
def sign_up() -> AnyResponse:
    if _CHECK_ONLY in request.form:
        accounts().check_link(_field("invitation"), _visitor())
        return make_response("", 204)
    account = accounts().sign_up(_field("name"), _field("password"), _field("invitation"), _visitor())
    return _sign_in_and_continue(account, next_page())


@password_pages.post("/password")
@form(lambda refused: account_page(refused, "password"))
def change_password() -> AnyResponse:
    account = require_account()
    generation = accounts().change_password(account, _field("password"), _field("new"), _visitor())
    begin_session(account, generation, is_remembered=session.permanent)
    return redirect(url_for("account.account", changed=""), 303)


@password_pages.get("/new-password")
def new_password_page(refused: Refused | None = None) -> str:
    return show("accounts/new_password", refused, invitation=_field("invitation"))


@password_pages.post("/new-password")
@form(new_password_page)
def new_password() -> AnyResponse:
    if _CHECK_ONLY in request.form:
        accounts().check_link(_field("invitation"), _visitor(), resets=True)
        return make_response("", 204)
    account = accounts().reset_password(_field("invitation"), _field("password"), _visitor())
    return _sign_in_and_continue(account, next_page())


# An OpenID provider


@provider_pages.post("/sign-up")
@form(_sign_up_page)
def store_invitation() -> AnyResponse:
    """Store an invitation until the visitor returns from the provider."""
    accounts().check_link(_field("invitation"), _visitor())
    session[_INVITATION] = _field("invitation").strip()[:100]
    return redirect(url_for("account.sign_up_page"), 303)


@provider_pages.get("/oidc")
def authorize() -> AnyResponse:
    """Redirect to the provider. This is a link because the pages don't allow forms that lead to another site."""
    # The provider returns to the English address.
    session[_THEN] = next_page() or url_for("classroom.mine")
    session[_REMEMBER] = _REMEMBER in request.args
    return current_app.extensions["provider"].redirect(address("provider.callback"))


@provider_pages.get("/oidc/callback")
def callback() -> AnyResponse:
    issuer, subject, name = current_app.extensions["provider"].identify()
    account = accounts().sign_in_with_provider(issuer, subject, name, str(session.get(_INVITATION, "")))
    # The account may be new, and a GET request doesn't wait for the disk otherwise.
    site().disk.wait()
    return _sign_in_and_continue(account, local(session.get(_THEN)))


@provider_pages.errorhandler(Refused)
def refused(error: Refused) -> AnyResponse:
    logs.emit(_log, "sign_in_refused", logging.WARNING, code=error.code, reason=error.facts.get("reason", ""))
    if error.code == "not_invited":
        # While one is stored, the page doesn't take another.
        session.pop(_INVITATION, None)
    return make_response(sign_in_page(error), http_status(error.code))


@feature.get("/privacy")
def privacy() -> str:
    settings = site().settings
    return page(
        "accounts/privacy",
        script="lessons/glossary",
        settings=settings,
        has_platforms=site().has_platforms(),
        provider=urlsplit(settings.oidc_issuer or "").hostname,
    )
