"""Account pages: sign in, sign up, and manage the account. These are plain forms that work without JavaScript."""

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeAlias
from urllib.parse import urlsplit

from flask import Blueprint, Response, make_response, redirect, request, session, url_for
from werkzeug.wrappers import Response as AnyResponse

from engine.outcomes import Refused
from webapp.accounts.accounts import NAME_MAX, Accounts
from webapp.accounts.login_throttle import Visitor
from webapp.accounts.passwords import PASSWORD_MAX, PASSWORD_MIN
from webapp.http import responses
from webapp.http.request_context import site
from webapp.http.room_pages import page
from webapp.http.sessions import (
    BROWSER,
    FORM_TOKEN,
    begin_session,
    check_form,
    end_session,
    form_token,
    local,
    must_be_signed_in,
    signed_in,
)
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import spoken
from webapp.store.account_store import AccountRow

account_pages = Blueprint("account", __name__, url_prefix="/account")

# Only for sites where people sign in with a password.
password_pages = Blueprint("password", __name__, url_prefix="/account")

View: TypeAlias = Callable[[], AnyResponse]


@account_pages.after_request
@password_pages.after_request
def not_kept(response: Response) -> Response:
    """Keep personal pages out of caches, so the next person at this computer can't go back to them."""
    response.headers["Cache-Control"] = "no-store"
    return response


# What all forms share


def accounts() -> Accounts:
    found = site().accounts
    assert found is not None, "these pages need accounts"
    return found


def form(again: Callable[[Refused], str]) -> Callable[[View], View]:
    """Check that a form comes from this session. If the view raises Refused, show the page again with the reason."""

    def decorate(view: View) -> View:
        @wraps(view)
        def checked() -> AnyResponse:
            try:
                check_form()
                return view()
            except Refused as refused:
                return make_response(again(refused), responses.status(refused), responses.retry_after(refused))

        return checked

    return decorate


def show(template: str, refused: Refused | None = None, at: str = "", **values: Any) -> str:
    """Render a page with forms. ``at`` names the form that was refused."""
    problem = None
    if refused is not None:
        reason = sentence(f"refused.{refused.code}", refused.facts, spoken())
        problem = {"field": refused.field, "sentence": reason, "at": at}
    return page(
        template,
        "js/accounts/account_page.js",
        {},
        token_field=FORM_TOKEN,
        form_token=form_token(),
        problem=problem,
        then=wanted(),
        typed=_field("name"),
        is_open=accounts().sign_up_is == "open",
        provider=_provider_host(),
        limits={"name": NAME_MAX, "password_min": PASSWORD_MIN, "password_max": PASSWORD_MAX},
        **values,
    )


def wanted() -> str | None:
    """Return the page that the visitor wanted before signing in."""
    return local(request.form.get("then") or request.args.get("then"))


def enter(row: AccountRow, then: str | None) -> AnyResponse:
    """Sign in, and continue to the page that the visitor wanted, or to the list of classes."""
    begin_session(row)
    return redirect(then or url_for("classes.mine"), 303)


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
    if _provider_host() is None:
        accounts().passwords.warm()
    return show("account/sign_in.html", refused)


@account_pages.get("", endpoint="account")
def account_page(refused: Refused | None = None, at: str = "") -> str:
    """Show the account, or the sign-in form."""
    row = signed_in()
    if row is None:
        return sign_in_page(refused)
    held = len(accounts().classes_of(row))
    return show("account/account.html", refused, at, account=row, held=held, changed="changed" in request.args)


@account_pages.get("/<any('password', 'sign-out', 'sign-out-everywhere', 'delete'):_done>")
def done(_done: str) -> AnyResponse:
    """Redirect visitors who reload the result of a form."""
    return redirect(url_for("account.account"))


@account_pages.post("/sign-out")
@form(account_page)
def sign_out() -> AnyResponse:
    end_session()
    return redirect(url_for("account.account"), 303)


@account_pages.post("/sign-out-everywhere")
@form(account_page)
def sign_out_everywhere() -> AnyResponse:
    accounts().end_sessions(must_be_signed_in())
    return sign_out()


@account_pages.post("/delete")
@form(lambda refused: account_page(refused, "delete"))
def delete() -> AnyResponse:
    row = must_be_signed_in()
    if row.password is not None:
        accounts().check_password(row, _field("password"), _visitor())
    elif "sure" not in request.form:
        raise Refused("empty_text", "sure")
    accounts().delete(row)
    return sign_out()


# Passwords


@password_pages.post("")
@form(sign_in_page)
def sign_in() -> AnyResponse:
    return enter(accounts().sign_in(_field("name"), _field("password"), _visitor()), wanted())


def _sign_up_page(refused: Refused | None = None) -> str:
    accounts().passwords.warm()
    return show("account/sign_up.html", refused, invitation=_field("invitation"))


@password_pages.get("/sign-up")
def sign_up_page() -> str | AnyResponse:
    return redirect(url_for("account.account")) if signed_in() else _sign_up_page()


@password_pages.post("/sign-up")
@form(_sign_up_page)
def sign_up() -> AnyResponse:
    row = accounts().sign_up(_field("name"), _field("password"), _field("invitation"), _visitor())
    return enter(row, wanted())


@password_pages.post("/password")
@form(lambda refused: account_page(refused, "password"))
def change_password() -> AnyResponse:
    row = must_be_signed_in()
    begin_session(row, accounts().change_password(row, _field("password"), _field("new"), _visitor()))
    return redirect(url_for("account.account", changed=""), 303)


@password_pages.get("/new-password")
def new_password_page(refused: Refused | None = None) -> str:
    accounts().passwords.warm()
    return show("account/new_password.html", refused, invitation=_field("invitation"))


@password_pages.post("/new-password")
@form(new_password_page)
def new_password() -> AnyResponse:
    return enter(accounts().reset_password(_field("invitation"), _field("password"), _visitor()), wanted())
