"""The session cookie: when a browser gets one, what it allows, and when it expires."""

import time
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from flask import Flask

from tests.support.accounts import MakeSite, Person
from webapp.accounts.accounts import Accounts
from webapp.accounts.views import COOKIE, IDLE_DAYS, local

pytestmark = pytest.mark.slow


def accounts(site: Flask) -> Accounts:
    found: Accounts = site.extensions["site"][Accounts]
    return found


def cookie(person: Person) -> str | None:
    found = person.client.get_cookie(COOKIE)
    return None if found is None else found.value


def test_without_accounts_there_are_no_sessions_links_or_pages(make_site: MakeSite) -> None:
    visitor = Person(make_site(accounts="none"))
    for path in ("/", "/teach", "/course", "/join", "/account", "/account/classes", "/account/sign-up"):
        answer = visitor.get(path)
        assert answer.status_code == (404 if path.startswith("/account") else 200), path
        assert not answer.headers.getlist("Set-Cookie"), path
        assert 'href="/account' not in answer.text, path
    started = visitor.ask("/classes", "POST", title="Monday")
    assert started.status_code == 200
    assert not started.headers.getlist("Set-Cookie")
    assert visitor.ask(f"/classes/{started.json['class_id']}/account", "POST", started.json["token"]).status_code == 404


def test_visitors_who_do_not_sign_in_get_no_cookie(site: Flask) -> None:
    visitor = Person(site)
    for path in ("/", "/teach", "/course", "/join", "/static/icon.svg"):
        assert not visitor.get(path).headers.getlist("Set-Cookie"), path


@pytest.mark.parametrize(
    ("settings", "base", "secure"),
    [
        ({}, "http://localhost", False),
        ({"site": "https://q.example"}, "https://q.example", True),
        ({"site": "https://school.example/q"}, "https://school.example/q", True),
        ({}, "https://localhost", True),
    ],
)
def test_the_cookie_is_hidden_from_scripts_other_sites_and_plain_http(
    make_site: MakeSite, settings: dict, base: str, secure: bool
) -> None:
    visitor = make_site(**settings).test_client()
    answer = visitor.get("/account", base_url=base)
    [header] = answer.headers.getlist("Set-Cookie")
    flags = {part.strip().partition("=")[0]: part.strip().partition("=")[2] for part in header.split(";")[1:]}
    assert flags["SameSite"] == "Lax"
    assert "HttpOnly" in flags
    assert ("Secure" in flags) is secure
    assert "Domain" not in flags
    path = urlsplit(base).path
    assert flags["Path"] == (path or "/")
    assert answer.headers["Cache-Control"] == "no-store"
    assert visitor.get("/account/delete", base_url=base).location == f"{path}/account"


@pytest.mark.parametrize("choice", [{}, {"remember": "on"}])
def test_a_session_only_outlasts_the_browser_if_you_say_so(site: Flask, choice: dict[str, str]) -> None:
    person = Person(site).enter(f"Chooser {len(choice)}")
    name = str(person.name)
    person.post("/account/sign-out")
    signed_in = person.sign_in(name, **choice)
    person.get("/account")
    changed = person.post("/account/password", password="correct horse battery", new="a new password")
    for answer in (signed_in, changed):
        assert ("Expires" in answer.headers["Set-Cookie"]) == bool(choice)


def test_signing_in_starts_a_new_session(site: Flask) -> None:
    victim, attacker = Person(site), Person(site)
    attacker.get("/account")
    planted, token = cookie(attacker), attacker.form_token
    # The attacker puts their own session into the victim's browser.
    victim.client.set_cookie(COOKIE, planted)
    victim.sign_up("Fixed")
    assert victim.name == "Fixed"
    assert cookie(victim) != planted
    assert victim.form_token != token
    attacker.client.set_cookie(COOKIE, planted)
    assert attacker.name is None


def test_a_new_password_ends_all_other_sessions_and_sign_out_everywhere_all(site: Flask) -> None:
    here, there = Person(site), Person(site)
    here.sign_up("Everywhere")
    there.sign_in("Everywhere")
    here.get("/account")
    answer = here.post("/account/password", password="not the one", new="a new password")
    assert answer.status_code == 403
    assert here.problem == "Wrong password."
    answer = here.post("/account/password", password="correct horse battery", new="a new password")
    assert answer.status_code == 303
    assert here.name == "Everywhere"
    assert there.name is None
    there.sign_in("Everywhere", "a new password")
    assert there.name == "Everywhere"
    assert there.post("/account/sign-out-everywhere").status_code == 303
    assert (here.name, there.name) == (None, None)


def test_forms_of_other_sites_or_sessions_do_nothing(site: Flask) -> None:
    owner, other = Person(site), Person(site)
    owner.enter("Forms")
    other.get("/account")
    paths = ["/account/sign-out", "/account/sign-out-everywhere", "/account/password", "/account/delete"]
    for path in paths:
        for fields in ({"form_token": ""}, {"form_token": other.form_token}, {"form_token": "ü"}):
            owner.get("/account")
            answer = owner.post(path, password="correct horse battery", new="a new password", sure="on", **fields)
            assert answer.status_code == 403, path
            assert "has expired" in owner.problem
    assert owner.name == "Forms"
    # Another site can't sign you in as someone else, either.
    answer = other.client.post("/account", data={"name": "Forms", "password": "correct horse battery"})
    assert answer.status_code == 403
    assert other.name is None
    # A request from another site fails, even if all its fields are right.
    owner.get("/account")
    crossing = {"Origin": "https://evil.example", "Sec-Fetch-Site": "cross-site"}
    answer = owner.client.post("/account/sign-out", data={"form_token": owner.form_token}, headers=crossing)
    assert answer.status_code == 403
    assert owner.name == "Forms"


def test_a_forged_or_damaged_cookie_signs_no_one_in(site: Flask, make_site: MakeSite) -> None:
    owner = Person(site)
    owner.enter("Forger")
    good = cookie(owner)
    assert good is not None
    foreign = Person(make_site())
    foreign.enter("Forger", account_id=accounts(site).store.account_named("forger").id)
    # Change the first letter: only some bits of the last one count.
    payload, _, signature = good.rpartition(".")
    forged = f"{payload}.{'A' if signature[0] != 'A' else 'B'}{signature[1:]}"
    for bad in (forged, good[: len(good) // 2], "", "x.y.z", cookie(foreign)):
        person = Person(site)
        person.client.set_cookie(COOKIE, bad or "")
        assert person.name is None, bad
    owner.client.set_cookie(COOKIE, good)
    assert owner.name == "Forger"


def test_an_unused_session_expires(site: Flask, monkeypatch: pytest.MonkeyPatch) -> None:
    person = Person(site)
    person.enter("Idle")
    first, real = cookie(person), time.time
    monkeypatch.setattr(time, "time", lambda: real() + (IDLE_DAYS - 1) * 86_400)
    # Using a session in time renews it.
    assert person.name == "Idle"
    assert cookie(person) not in (None, first)
    renewed = cookie(person)
    monkeypatch.setattr(time, "time", lambda: real() + (2 * IDLE_DAYS - 2) * 86_400)
    assert person.name == "Idle"
    late = Person(site)
    for old in (first, renewed):
        monkeypatch.setattr(time, "time", lambda: real() + (2 * IDLE_DAYS) * 86_400)
        late.client.set_cookie(COOKIE, old or "")
        assert late.name is None


def test_two_workers_share_sessions(make_site: MakeSite, tmp_path: Path) -> None:
    first_site = make_site(tmp_path)
    two = make_site(tmp_path)
    person, elsewhere = Person(first_site), Person(two)
    person.enter("Shared")
    elsewhere.client.set_cookie(COOKIE, cookie(person) or "")
    assert elsewhere.name == "Shared"
    elsewhere.post("/account/sign-out-everywhere")
    assert person.name is None


@pytest.mark.parametrize("form", ["sign-out", "sign-out-everywhere", "password"])
def test_a_copied_cookie_and_all_tokens_from_it_end_with_their_session(site: Flask, form: str) -> None:
    here, copy, laptop = Person(site).enter(f"Copied {form}"), Person(site), Person(site)
    copy.client.set_cookie(COOKIE, cookie(here) or "")
    laptop.sign_in(f"Copied {form}")
    made = here.start_class()
    path = f"/classes/{made['class_id']}"
    summary = here.ask(path, "GET", made["token"]).json
    traded = here.ask(f"{path}/session", "POST", made["token"]).json["token"]
    handed_out = [made["token"], *copy.classes().values(), traded, summary["next_token"], summary["own_projector"]]
    [on_laptop] = laptop.classes().values()

    here.get("/account")
    here.post(f"/account/{form}", password="correct horse battery", new="a new password")
    assert copy.name is None
    assert {copy.ask(f"{path}/me", "GET", token).json["error"]["code"] for token in handed_out} == {"signed_out"}
    assert laptop.ask(f"{path}/me", "GET", on_laptop).status_code == (200 if form == "sign-out" else 403)
    assert laptop.ask(f"{path}/me", "GET", summary["link"]).status_code == 200


def test_deactivated_and_deleted_accounts_are_signed_out_immediately(site: Flask) -> None:
    person, store = Person(site), accounts(site).store
    person.sign_up("Closed")
    account_id = store.account_named("closed").id
    store.set_deactivated(account_id, deactivated=True)
    assert person.name is None
    assert Person(site).sign_in("Closed", "some other password").status_code == 403
    other = Person(site)
    assert other.sign_in("Closed").status_code == 403
    assert "has been deactivated" in other.problem
    store.set_deactivated(account_id, deactivated=False)
    assert other.sign_in("Closed").status_code == 303
    store.delete_account(account_id)
    assert other.name is None


@pytest.mark.parametrize(
    ("address", "is_allowed"),
    [
        ("/teach", True),
        ("/r/a?lang=de#x", True),
        ("teach", False),
        ("//evil.example", False),
        ("/\\evil.example", False),
        ("/a\nb", False),
        ("https://evil.example/", False),
        ("", False),
        (None, False),
    ],
)
def test_after_signing_in_you_stay_on_this_site(address: str | None, is_allowed: bool) -> None:
    assert local(address) == (address if is_allowed else None)
