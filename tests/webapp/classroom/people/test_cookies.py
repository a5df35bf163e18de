"""The cookies that keep a browser's tokens."""

from http.cookies import SimpleCookie

import pytest

from engine.model.outcomes import Refused
from webapp.classroom.people.access import Access, Tokens
from webapp.classroom.people.cookies import PRIORITY, KeptToken, WantedCookie, exchange

TOKENS = Tokens(b"secret")
FAY = TOKENS.sign(Access("class", "student", "m1", "fay"))
DEV = TOKENS.sign(Access("class", "student", "m2", "dev"))


def send(jar: SimpleCookie, wanted: list[WantedCookie] | None) -> list[KeptToken]:
    sent = [(name, cookie.value) for name, cookie in jar.items()]
    kept, headers = exchange(TOKENS, sent, wanted, "/site", is_secure=True)
    for header in headers:
        jar.update(SimpleCookie(header))
    return kept


@pytest.mark.parametrize("is_remembered", [False, True])
def test_a_cookie_gives_back_its_token_but_is_none(is_remembered: bool) -> None:
    jar = SimpleCookie()
    send(jar, [WantedCookie(FAY, is_remembered, is_current=False)])
    assert send(jar, None) == [KeptToken("class", "student", FAY, is_remembered, is_current=False)]
    [cookie] = jar.values()
    flags = [cookie[name] for name in ("path", "httponly", "secure", "samesite")]
    assert flags == ["/site/classes/cookies", True, True, "Strict"]
    assert bool(cookie["max-age"]) == is_remembered
    with pytest.raises(Refused):
        TOKENS.read(cookie.value)


@pytest.mark.parametrize("is_remembered", [False, True])
def test_the_cookie_for_priority_goes_to_all_paths_until_the_last_sign_in_ends(is_remembered: bool) -> None:
    jar = SimpleCookie()
    send(jar, [WantedCookie(FAY, is_remembered), WantedCookie(DEV, is_current=False)])
    cookie = jar[PRIORITY]
    assert [cookie[name] for name in ("path", "httponly", "secure", "samesite")] == ["/site/", True, True, "Lax"]
    assert bool(cookie["max-age"]) == is_remembered
    assert TOKENS.read_priority(cookie.value) == TOKENS.read(FAY)
    with pytest.raises(Refused):
        TOKENS.unseal(cookie.value)
    send(jar, [])
    assert jar[PRIORITY].value == ""


def test_an_ending_only_keeps_a_cookie_that_the_browser_has() -> None:
    jar = SimpleCookie()
    send(jar, [WantedCookie(FAY), WantedCookie(DEV)])
    assert [kept.token for kept in send(jar, [WantedCookie(FAY[-6:])])] == [FAY]
    assert send(jar, [WantedCookie(DEV[-6:])]) == []


def test_a_readable_cookie_is_replaced() -> None:
    old = "quorumscope_class.class.student"
    jar = SimpleCookie({old: FAY})
    send(jar, None)
    assert (jar[old].value, jar[old]["path"]) == ("", "/site/")
    assert send(jar, None) == [KeptToken("class", "student", FAY, is_remembered=True, is_current=True)]


def test_foreign_and_malformed_cookies_are_left_alone() -> None:
    sent = [
        ("quorumscope_sign_in.abcdef", Tokens(b"other").sign(Access("class", "teacher"))),
        ("quorumscope_class.☃", FAY),
    ]
    assert exchange(TOKENS, sent, [WantedCookie(FAY + "\r\n; ")], "", is_secure=False) == ([], [])
