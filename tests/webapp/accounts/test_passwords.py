import re
from contextlib import suppress

import pytest
from argon2 import PasswordHasher
from flask import Flask

from engine.model.outcomes import Refused
from tests.support.accounts import PASSWORD, MakeSite, Person
from webapp.accounts.accounts import PER_ADDRESS, Accounts, LoginThrottle, Visitor, create_link_token
from webapp.accounts.passwords import HASHER
from webapp.i18n.text_validation import lookalike_key
from webapp.server.limits.retention import DAY_MS, wall_ms

pytestmark = pytest.mark.slow


def accounts(site: Flask) -> Accounts:
    found: Accounts = site.extensions["site"][Accounts]
    return found


def row(site: Flask, name: str):
    found = accounts(site).store.account_named(lookalike_key(name))
    assert found is not None
    return found


def test_after_signing_up_you_are_signed_in_and_can_return(site: Flask) -> None:
    ada = Person(site)
    answer = ada.sign_up("Ada Lovelace")
    assert (answer.status_code, answer.location) == (303, "/teach")
    assert ada.name == "Ada Lovelace"
    assert ada.post("/account/sign-out").location == "/account"
    assert ada.name is None
    # Case and spaces are easy to forget, so they don't matter.
    assert ada.sign_in("  ada   LOVELACE ").status_code == 303
    assert ada.name == "Ada Lovelace"
    stored = row(site, "Ada Lovelace").password
    assert stored.startswith("$argon2id$")
    assert HASHER.verify(stored, PASSWORD)


@pytest.mark.parametrize(
    ("name", "password", "expected"),
    [
        ("Short", "ninechars", "at least 10 characters"),
        ("Long", "x" * 201, "at most 200 characters"),
        ("", PASSWORD, "This field is required"),
        ("Hid\u202eden", PASSWORD, "characters"),
        ("N" * 81, PASSWORD, "The limit is 80 characters"),
    ],
)
def test_invalid_input_is_explained_in_the_form_and_creates_no_account(
    site: Flask, name: str, password: str, expected: str
) -> None:
    person = Person(site, "10.0.0.2")
    before = len(accounts(site).store.all_accounts())
    answer = person.sign_up(name, password)
    assert answer.status_code == 400
    assert expected in person.problem
    # The form keeps the name, but not the password.
    assert f'value="{name}"' in person.page
    assert password not in person.page
    assert len(accounts(site).store.all_accounts()) == before
    assert person.name is None


@pytest.mark.release("server")
def test_a_password_can_be_long_and_use_any_script(site: Flask) -> None:
    person = Person(site)
    long = "пароль из многих слов é " * 8
    assert person.sign_up("Anna", long).status_code == 303
    # Some keyboards send the accent as a separate character.
    assert Person(site).sign_in("Anna", long.replace("é", "e\u0301")).status_code == 303
    assert Person(site).sign_in("Anna", long[:-1]).status_code == 403


def test_names_that_look_the_same_are_taken(site: Flask) -> None:
    assert Person(site).sign_up("Pascal").status_code == 303
    for same in ("pascal", "Pasca1".replace("1", "l"), "Раѕсаl"):
        second = Person(site)
        assert second.sign_up(same).status_code == 409
        assert "That name is taken" in second.problem


def test_a_wrong_password_and_an_unknown_name_get_the_same_answer(site: Flask) -> None:
    Person(site).sign_up("Grace")
    wrong, unknown = Person(site, "10.0.0.3"), Person(site, "10.0.0.3")
    answers = [wrong.sign_in("Grace", "something else"), unknown.sign_in("Gracf", "something else")]
    assert [answer.status_code for answer in answers] == [403, 403]
    assert wrong.problem == unknown.problem == "Wrong name or password."
    pages = [re.sub(r'value="[^"]*"', "", answer.text) for answer in answers]
    assert pages[0] == pages[1]
    assert wrong.name is None


def test_an_unknown_name_costs_as_much_as_a_wrong_password(site: Flask) -> None:
    """Count the hashes instead of measuring time."""
    passwords = accounts(site).passwords
    assert passwords.check("something else", None) == (False, None)
    assert passwords.check("", None) == (False, None)
    weak = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
    assert passwords.check("something else", weak.hash(PASSWORD)) == (False, None)
    fits, anew = passwords.check(PASSWORD, weak.hash(PASSWORD))
    assert fits
    assert anew is not None
    assert not HASHER.check_needs_rehash(anew)
    assert passwords.check(PASSWORD, "no hash") == (False, None)


@pytest.mark.release("server")
def test_an_outdated_hash_is_replaced_at_the_next_sign_in(site: Flask) -> None:
    Person(site).sign_up("Edsger")
    weak = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1).hash(PASSWORD)
    accounts(site).store.set_password(row(site, "Edsger").id, weak)
    assert Person(site).sign_in("Edsger").status_code == 303
    assert row(site, "Edsger").password != weak
    assert Person(site).sign_in("Edsger").status_code == 303


def test_signing_in_leads_back_but_never_to_another_site(site: Flask) -> None:
    Person(site).sign_up("Barbara")
    back = Person(site)
    back.get("/account?then=/r/abc%3Flang%3Den")
    assert 'name="then" value="/r/abc?lang=en"' in back.page
    assert back.post("/account", name="Barbara", password=PASSWORD, then="/r/abc?lang=en").location == "/r/abc?lang=en"
    for out in ("//evil.example", "https://evil.example"):
        astray = Person(site)
        astray.get("/account")
        assert astray.post("/account", name="Barbara", password=PASSWORD, then=out).location == "/teach", out


def test_guesses_of_many_addresses_lock_out_new_browsers_but_not_the_owners(site: Flask) -> None:
    owner = Person(site, "10.1.0.1")
    owner.sign_up("Alan")
    assert owner.name == "Alan"
    assert owner.post("/account/sign-out").status_code == 303
    throttle, account = accounts(site)._throttle, row(site, "Alan").id
    for n in range(100):
        throttle.count(Visitor(f"10.1.1.{n}"), account)
    # The attacker has another account in this browser.
    visitor = Person(site, "10.1.0.1").enter("Mallory")
    assert visitor.name == "Mallory"
    assert visitor.post("/account/sign-out").status_code == 303
    answer = visitor.sign_in("Alan")
    assert answer.status_code == 429
    assert 1 <= int(answer.headers["Retry-After"]) <= 3601
    assert f"in {answer.headers['Retry-After']} s" in visitor.problem
    assert owner.sign_in("Alan", "a typo in it").status_code == 403
    assert owner.sign_in("Alan").status_code == 303


def attempts(throttle: LoginThrottle, visitor: Visitor, account: str | None = None) -> int:
    """Return how many attempts a visitor has."""
    count = 0
    with suppress(Refused):
        while count < 1_000:
            throttle.count(visitor, account)
            count += 1
    return count


def test_one_address_cannot_lock_anyone_else_out() -> None:
    throttle, attacker = LoginThrottle(), Visitor("10.1.0.1")
    assert attempts(throttle, attacker, "alan") == 20
    assert attempts(throttle, Visitor("10.1.0.1", "alan", "laptop"), "alan") == 10, "the owner, in the same network"
    assert attempts(throttle, Visitor("10.1.0.2"), "alan") == 20, "the owner's new phone"
    # The failed attempt above counts for the address, too.
    assert attempts(throttle, attacker) == 79, "many names don't help, either"


def test_an_invitation_works_once_and_expires(make_site: MakeSite) -> None:
    site = make_site(sign_up="invited")
    store, now_ms = accounts(site).store, wall_ms()
    good, old = create_link_token(store, now_ms, 7), create_link_token(store, now_ms - 8 * DAY_MS, 7)
    person = Person(site)
    for invitation in ("", "x" * 43, old):
        assert person.sign_up("Katherine", invitation=invitation).status_code == 403
        assert "need an invitation" in person.problem
    # A failed sign-up doesn't use up the invitation.
    assert person.sign_up("Katherine", "short", invitation=good).status_code == 400
    assert f'value="{good}"' in person.page
    assert person.sign_up("Katherine", invitation=good).status_code == 303
    assert person.name == "Katherine"
    second = Person(site)
    assert second.sign_up("Dorothy", invitation=good).status_code == 403
    another = create_link_token(store, now_ms, 7)
    assert second.sign_up("Katherine", invitation=another).status_code == 409
    assert second.sign_up("Dorothy", invitation=another).status_code == 303


def test_checking_a_link_counts_as_an_attempt_but_does_not_use_it_up(make_site: MakeSite) -> None:
    site = make_site(sign_up="invited")
    store = accounts(site).store
    Person(site).enter("Tony", "tony")
    tokens = {
        "/account/sign-up": create_link_token(store, wall_ms(), 7),
        "/account/new-password": create_link_token(store, wall_ms(), 2, "tony"),
    }
    person = Person(site)

    def check(path: str, token: str) -> int:
        person.get(path)
        return person.post(path, invitation=token, check_only="").status_code

    for _ in range(PER_ADDRESS.amount // 4):
        assert [check(path, token) for path in tokens for token in tokens.values()] == [204, 403, 403, 204]
    assert [check(path, token) for path, token in tokens.items()] == [429, 429]


def test_a_reset_link_works_once_and_ends_all_sessions(site: Flask) -> None:
    tony, store = Person(site), accounts(site).store
    tony.sign_up("Tony")
    token = create_link_token(store, wall_ms(), 2, row(site, "Tony").id)
    elsewhere = Person(site)
    elsewhere.get("/account/new-password")
    assert elsewhere.post("/account/new-password", invitation=token, password="short").status_code == 400
    assert elsewhere.post("/account/new-password", invitation=token, password="another password").status_code == 303
    assert elsewhere.name == "Tony"
    assert tony.name is None
    assert Person(site).sign_in("Tony").status_code == 403
    assert Person(site).sign_in("Tony", "another password").status_code == 303
    again = Person(site)
    again.get("/account/new-password")
    assert again.post("/account/new-password", invitation=token, password="third password").status_code == 403
    assert "link has expired" in again.problem


def test_invitations_and_reset_links_are_not_interchangeable(make_site: MakeSite) -> None:
    site = make_site(sign_up="invited")
    store, now_ms = accounts(site).store, wall_ms()
    first_visitor = Person(site)
    assert first_visitor.sign_up("Margaret", invitation=create_link_token(store, now_ms, 7)).status_code == 303
    reset, invitation = (
        create_link_token(store, now_ms, 2, row(site, "Margaret").id),
        create_link_token(store, now_ms, 7),
    )
    visitor = Person(site)
    assert visitor.sign_up("Mallory", invitation=reset).status_code == 403
    visitor.get("/account/new-password")
    assert visitor.post("/account/new-password", invitation=invitation, password=PASSWORD).status_code == 403
    assert first_visitor.name == "Margaret"
