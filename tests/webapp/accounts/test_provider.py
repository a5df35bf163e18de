"""Signing in with an OpenID provider: a separate process, with real HTTP and real keys."""

import os
import subprocess
import sys
from collections.abc import Iterator
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import requests
from flask import Flask

from tests.support.accounts import MakeSite, Person
from tests.support.oidc_provider import CLIENT, SECRET
from webapp.accounts.accounts import Accounts, create_link_token
from webapp.accounts.oidc import why_not_allowed
from webapp.server.limits.retention import wall_ms

pytestmark = pytest.mark.slow

WITHIN_S = 20


@pytest.fixture(scope="module")
def provider() -> Iterator[str]:
    """The provider's address."""
    process = subprocess.Popen(
        [sys.executable, "-m", "tests.support.oidc_provider"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        # Allow plain HTTP.
        env=os.environ | {"AUTHLIB_INSECURE_TRANSPORT": "1"},
    )
    assert process.stdin is not None
    assert process.stdout is not None
    with process:
        address = process.stdout.readline().strip()
        assert address, "the provider did not start"
        yield address
        process.stdin.close()
        assert process.wait(WITHIN_S) == 0


@pytest.fixture(scope="module")
def oidc(make_site: MakeSite, provider: str) -> MakeSite:
    def make(**settings: Any) -> Flask:
        oidc_settings = {"oidc_issuer": provider, "oidc_client_id": CLIENT, "oidc_client_secret": SECRET}
        return make_site(accounts="oidc", **oidc_settings | settings)

    return make


@pytest.fixture(scope="module")
def site(oidc: MakeSite) -> Flask:
    return oidc()


def be(provider: str, **wrong: Any) -> None:
    """Configure the provider's next answer."""
    assert requests.post(f"{provider}/next", json=wrong, timeout=WITHIN_S).ok


def sent(person: Person, then: str = "") -> str:
    """Go to the provider. Return the URL that it redirects to."""
    answer = person.get(f"/account/oidc?then={then}")
    assert answer.status_code == 302, person.problem
    query = parse_qs(urlsplit(answer.location).query)
    assert query["code_challenge_method"] == ["S256"]
    assert query["nonce"] and query["state"]
    assert "account" in query["redirect_uri"][0]
    back = requests.get(answer.location, allow_redirects=False, timeout=WITHIN_S)
    assert back.status_code in (302, 303), back.text
    return back.headers["Location"].removeprefix("http://localhost")


@pytest.mark.parametrize("choice", ["", "&remember=on"])
def test_you_are_only_remembered_if_you_say_so(site: Flask, provider: str, choice: str) -> None:
    be(provider)
    ada = Person(site)
    answer = ada.get(sent(ada, f"/teach{choice}"))
    assert ("Expires" in answer.headers["Set-Cookie"]) == bool(choice)


def test_after_the_provider_you_are_signed_in_and_back_on_your_page(site: Flask, provider: str) -> None:
    be(provider)
    ada = Person(site)
    assert f"Sign in with {urlsplit(provider).netloc}" in ada.get("/account").text
    answer = ada.get(sent(ada, "/r/abc"))
    assert (answer.status_code, answer.location) == (303, "/r/abc")
    assert ada.name == "ada"
    made = ada.start_class()
    # Another browser gets the same account.
    again = Person(site)
    assert again.get(sent(again)).location == "/teach"
    assert set(again.classes()) == {made["class_id"]}
    # Someone else with the same name gets their own account.
    be(provider, claims={"sub": "another id"})
    other = Person(site)
    assert other.get(sent(other)).status_code == 303
    assert other.name == "ada 2"
    assert other.classes() == {}


FAULTS = {
    "nonce": {"claims": {"nonce": "of another sign-in"}},
    "no nonce": {"forget": ["nonce"]},
    "audience": {"claims": {"aud": ["another site"]}},
    "audience, asked for by us": {"claims": {"aud": ["another site"], "azp": CLIENT}},
    "no audience": {"forget": ["aud"]},
    "authorized party": {"claims": {"aud": [CLIENT, "another site"], "azp": "another site"}},
    "issuer": {"claims": {"iss": "https://evil.example"}},
    "expired": {"claims": {"exp": 1_000_000_000}},
    "no end": {"forget": ["exp"]},
    "not yet": {"claims": {"nbf": 4_000_000_000}},
    "nobody": {"forget": ["sub"]},
    "no name for anybody": {"claims": {"sub": ""}},
    "no text": {"claims": {"sub": 7}},
    "signature": {"key": "other"},
    "signed with what both know": {"key": "hmac"},
    "not signed": {"key": "none"},
}


@pytest.mark.parametrize("wrong", FAULTS.values(), ids=FAULTS)
def test_an_invalid_token_signs_no_one_in(site: Flask, provider: str, wrong: dict[str, Any]) -> None:
    be(provider, **wrong)
    person = Person(site)
    answer = person.get(sent(person))
    assert answer.status_code == 403
    assert "didn’t confirm who you are" in person.problem
    assert person.name is None


def test_an_answer_works_once_and_only_in_the_browser_that_asked(site: Flask, provider: str) -> None:
    be(provider)
    victim, attacker = Person(site), Person(site)
    # The attacker starts to sign in and gets the victim to finish.
    theirs = sent(attacker)
    assert victim.get(theirs).status_code == 403
    assert victim.name is None
    sent(victim)
    assert victim.get(theirs).status_code == 403
    assert attacker.get(theirs).status_code == 303
    # Replay it, with the old session and without.
    assert attacker.get(theirs).status_code == 403
    back = sent(victim)
    cookie = victim.client.get_cookie("quorumscope_session")
    assert victim.get(back).status_code == 303
    thief = Person(site)
    thief.client.set_cookie("quorumscope_session", cookie.value)
    assert thief.get(back).status_code == 403
    assert thief.name is None


@pytest.mark.parametrize("query", ["", "?code=x", "?state=x", "?code=x&state=x", "?error=access_denied&state=x"])
def test_returning_without_a_request_is_an_error(site: Flask, query: str) -> None:
    person = Person(site)
    assert person.get(f"/account/oidc/callback{query}").status_code == 403
    assert person.problem
    assert person.name is None


def test_metadata_of_another_provider_is_refused(oidc: MakeSite, provider: str) -> None:
    person = Person(oidc(oidc_issuer=f"{provider}/realms/another"))
    assert person.get("/account/oidc").status_code == 503
    assert "isn’t responding" in person.problem
    silent = Person(oidc(oidc_issuer="http://127.0.0.1:9"))
    assert silent.get("/account/oidc").status_code == 503


def test_the_first_sign_in_needs_an_invitation_if_the_site_requires_one(oidc: MakeSite, provider: str) -> None:
    be(provider, user="grace")
    site = oidc(sign_up="invited")
    known = site.extensions["site"][Accounts]
    person = Person(site)
    assert person.get(sent(person)).status_code == 403
    assert "need an invitation" in person.problem
    token = create_link_token(known.store, wall_ms(), 7)
    person.get("/account/sign-up")
    assert person.post("/account/sign-up", invitation=token).location == "/account/sign-up"
    assert "/account/oidc" in person.get("/account/sign-up").text
    assert person.get(sent(person)).status_code == 303
    assert person.name == "grace"
    # The invitation is used up, but she has an account now.
    again = Person(site)
    assert again.get(sent(again)).status_code == 303
    be(provider, user="mallory")
    second = Person(site)
    second.get("/account/sign-up")
    assert second.post("/account/sign-up", invitation=token).status_code == 403
    assert "need an invitation" in second.problem
    assert second.get(sent(second)).status_code == 403
    # An invitation can also be used up while its holder is at the provider.
    token = create_link_token(known.store, wall_ms(), 7)
    for visitor in (second, third := Person(site)):
        visitor.get("/account/sign-up")
        visitor.post("/account/sign-up", invitation=token)
    be(provider, user="edsger")
    assert third.get(sent(third)).status_code == 303
    be(provider, user="mallory")
    assert second.get(sent(second)).status_code == 403
    assert 'name="invitation"' in second.get("/account/sign-up").text, "a new link has no field to fill in"
    # A closed account can't sign in, whatever the provider says.
    be(provider, user="grace")
    known.store.set_deactivated(known.store.account_named("grace").id, deactivated=True)
    assert again.name is None
    assert again.get(sent(again)).status_code == 403
    assert "deactivated" in again.problem


ADA = {"email": "ada@School.example"}
OF_GOOGLE = ADA | {"iss": "https://accounts.google.com", "email_verified": True}


@pytest.mark.parametrize(
    ("claims", "failed"),
    [
        (ADA | {"email_verified": True}, None),
        (ADA | {"email_verified": "true"}, None),
        (ADA | {"xms_edov": True}, None),
        (ADA | {"xms_edov": "1"}, None),
        (OF_GOOGLE | {"hd": "school.example"}, None),
        (OF_GOOGLE, "hd"),
        (OF_GOOGLE | {"hd": "other.example"}, "hd"),
        (ADA, "xms_edov"),
        (ADA | {"xms_edov": "0"}, "xms_edov"),
        (ADA | {"email_verified": None}, "email_verified"),
        (ADA | {"email_verified": False, "xms_edov": True}, "email_verified"),
        ({"email": "ada@school.example.evil.example", "email_verified": True}, "email"),
        ({"email": "ada@not-school.example", "email_verified": True}, "email"),
        ({"email": "school.example", "email_verified": True}, "email"),
        ({"email": None, "email_verified": True}, "email"),
    ],
)
def test_a_domain_needs_a_confirmed_address(claims: dict[str, Any], failed: str | None) -> None:
    reason = why_not_allowed(claims, "school.example", None)
    assert reason is None if failed is None else failed in reason.split()


@pytest.mark.parametrize(
    ("value", "required", "is_allowed"),
    [
        (["staff", "teachers"], "teachers", True),
        ("teachers", "teachers", True),
        (True, "true", True),
        (0, "0", True),
        (False, "true", False),
        (["students"], "teachers", False),
        ("not teachers", "teachers", False),
        (None, "teachers", False),
    ],
)
def test_a_claim_needs_its_value(value: object, required: str, is_allowed: bool) -> None:
    assert (why_not_allowed({"role": value}, None, f"role={required}") is None) == is_allowed
    assert why_not_allowed({}, None, f"role={required}") == "the ID token has no claim role"


def test_only_allowed_people_can_sign_in(oidc: MakeSite, provider: str, caplog: pytest.LogCaptureFixture) -> None:
    site = oidc(allowed_domain="school.example", allowed_claim="groups=teachers")
    allowed = ADA | {"email_verified": True, "groups": ["staff", "teachers"]}
    be(provider, user="pupil", claims=allowed | {"groups": ["students"]})
    person = Person(site)
    assert person.get(sent(person)).status_code == 403
    assert "Sign in with your school’s account" in person.problem
    logged = [record.facts for record in caplog.records if record.msg == "sign_in_refused"]
    assert logged == [{"code": "user_not_allowed", "reason": "the claim groups doesn't have the value teachers"}]
    assert person.name is None
    be(provider, user="teacher", claims=allowed)
    assert person.get(sent(person)).status_code == 303
    assert person.name == "teacher"


def test_deleting_an_account_without_a_password_needs_a_confirmation(site: Flask, provider: str) -> None:
    be(provider, user="leaver")
    person = Person(site)
    person.get(sent(person))
    person.get("/account")
    assert 'type="password"' not in person.page
    assert person.post("/account/delete").status_code == 400
    assert person.name == "leaver"
    assert person.post("/account/delete", sure="on").status_code == 303
    assert person.name is None
    # This site has no passwords, and no page for them.
    assert person.client.post("/account", data={}).status_code == 405
    assert person.get("/account/new-password").status_code == 404
