"""Teacher accounts in the browser: with the keyboard, on several devices, and signing out."""

import contextlib
import json
import re
import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support.accounts import HASHED, PASSWORD
from tests.support.browser.axe import check_accessible
from tests.support.browser.lecture_hall import press
from tests.support.browser.pages import DESKTOP, PHONE, Open, address_of, live, watch
from tests.support.deployment.teacher import sign_up
from tests.support.server import Server
from webapp.accounts.accounts import INVITED_DAYS, create_link_token, new_account_id
from webapp.i18n.text_validation import lookalike_key
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.opening import open_file

pytestmark = pytest.mark.browser


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data"), QUORUMSCOPE_ACCOUNTS="password") as server:
        yield server
        assert "Traceback" not in server.errors, server.errors


def invite(site: Server) -> str:
    """The link that a site operator would send."""
    database = open_file(site.data_dir / "rooms.sqlite3")
    with contextlib.closing(database):
        token = create_link_token(AccountStore(database), time.time_ns() // 1_000_000, INVITED_DAYS)
    return f"{site.address}account/sign-up#{token}"


def have_account(site: Server, name: str) -> None:
    database = open_file(site.data_dir / "rooms.sqlite3")
    with contextlib.closing(database):
        AccountStore(database).add_account(AccountRow(new_account_id(), name, HASHED), lookalike_key(name))


def device(browser: Browser, contexts: list[BrowserContext], **options) -> Page:
    contexts.append(browser.new_context(**{"viewport": DESKTOP} | options))
    page = contexts[-1].new_page()
    watch(page)
    return page


def fill(page: Page, **fields: str) -> None:
    """Fill in and submit the form that has these fields, with the keyboard."""
    page.wait_for_load_state()
    for name, text in fields.items():
        page.locator(f"[name={name}]").first.focus()
        page.keyboard.insert_text(text)
    page.keyboard.press("Enter")


def sign_in(page: Page, site: Server, name: str) -> None:
    page.goto(f"{site.address}account")
    fill(page, name=name, password=PASSWORD)
    page.wait_for_url(lambda url: not url.partition("?")[0].endswith("/account"))


def tokens(page: Page) -> list[str]:
    """The classes that this browser has tokens for."""
    return [entry[0] for entry in json.loads(page.evaluate("localStorage['quorumscope.classes'] ?? '[]'"))]


@pytest.mark.release("pages")
def test_an_invited_teacher_finds_a_class_on_another_device(
    site: Server, browser: Browser, contexts: list[BrowserContext]
) -> None:
    page = device(browser, contexts)
    link = invite(site)
    requested: list[str] = []
    page.on("request", lambda request: requested.append(request.url))
    page.goto(link)
    # The code is only in the form. It's not in the address bar or in a request.
    expect(page.locator("[name=invitation]")).to_be_hidden()
    assert address_of(page) == f"{site.address}account/sign-up"
    # The browser doesn't even send a password that's too short.
    fill(page, name="Ada", password="short")
    expect(page.locator("#account-password")).to_be_focused()
    page.keyboard.press("ControlOrMeta+a")
    page.keyboard.insert_text(PASSWORD)
    page.keyboard.press("Enter")
    page.wait_for_url("**/teach")
    assert not [url for url in requested if link.rpartition("#")[2] in url]
    page.locator("#teach-name").fill("Monday")
    page.keyboard.press("Enter")
    page.wait_for_url(re.compile(r"/teach/[\w-]+$"))
    class_id = page.url.rpartition("/")[2]
    expect(page.locator("h1")).to_have_text("Monday")

    # On another device, the teacher signs in from the sandbox, and returns to it.
    other = device(browser, contexts, viewport=PHONE)
    other.goto(site.sandbox)
    live(other)
    other.wait_for_url("**/r/*")
    room = address_of(other)
    other.keyboard.press("q")
    other.get_by_role("button", name="Teach live").click()
    other.wait_for_url("**/account?then=*")
    fill(other, name="ada", password=PASSWORD)
    other.wait_for_url(room)
    expect(other.locator("#class-dialog option:checked").first).to_have_text("Monday")
    other.goto(f"{site.address}teach")
    expect(other.locator("#teach-classes")).to_contain_text("In your account")
    other.get_by_role("link", name="Monday").click()
    expect(other.locator("h1")).to_have_text("Monday")
    other.goto(f"{site.address}account")
    check_accessible(other)
    other.get_by_role("button", name="Sign out", exact=True).click()
    expect(other.locator("h1")).to_have_text("Sign in")
    # The next user of this computer finds nothing.
    other.wait_for_function("localStorage['quorumscope.classes'] === '[]' && !localStorage['quorumscope.signing-out']")
    assert tokens(other) == []
    other.goto(f"{site.address}teach")
    expect(other.locator("#teach-create")).to_have_text("Sign in to create a class")
    other.locator("#teach-name").fill("Tuesday")
    other.keyboard.press("Enter")
    other.wait_for_url("**/account?then=*")
    fill(other, name="Ada", password=PASSWORD)
    other.wait_for_url("**/teach")
    expect(other.locator("#teach-name")).to_have_value("Tuesday")

    # After you sign out everywhere, the first device forgets its tokens, but the class still exists.
    other.goto(f"{site.address}account")
    other.get_by_role("button", name="Sign out everywhere").click()
    expect(other.locator("h1")).to_have_text("Sign in")
    page.goto(f"{site.address}teach")
    page.wait_for_function("id => !localStorage['quorumscope.classes']?.includes(id)", arg=class_id)
    sign_in(page, site, "Ada")
    expect(page.locator("#teach-classes h2")).to_have_text("Monday")
    # If you delete the account, this browser keeps the tokens.
    page.goto(f"{site.address}account")
    page.locator("#delete-password").fill(PASSWORD)
    page.get_by_role("button", name="Delete account").click()
    expect(page.locator("h1")).to_have_text("Sign in")
    page.goto(f"{site.address}teach")
    expect(page.locator("#teach-classes h2")).to_have_text("Monday")


def new_teacher(open_page: Open, site: Server, name: str) -> Page:
    have_account(site, name)
    return open_page("about:blank", ready=lambda page: sign_in(page, site, name))


def test_a_later_page_finishes_an_offline_sign_out(site: Server, open_page: Open) -> None:
    page = new_teacher(open_page, site, "Leslie")
    page.wait_for_selector("#teach-sign-out")
    page.click("#more > summary")
    page.click("#sign-out-place")
    page.wait_for_selector("#sign-out form")
    page.context.set_offline(True)
    press(page, "Sign out")
    expect(page.locator("#sign-out-problem")).to_contain_text("aren’t fully signed out")
    page.goto("about:blank")
    page.context.set_offline(False)
    page.goto(f"{site.address}account")
    expect(page.locator("h1")).to_have_text("Sign in")


def test_an_accounts_token_is_not_stored_and_can_be_replaced(site: Server, open_page: Open) -> None:
    page = new_teacher(open_page, site, "Nancy")
    press(page, "Create class")
    page.wait_for_selector(".class-grid")
    [made] = page.request.get(f"{site.address}account/classes").json()["classes"]
    assert made["token"] not in json.dumps(page.context.storage_state())
    page.goto(f"{site.address}account")
    page.get_by_label("Also replace the links").check()
    press(page, "Sign out everywhere")
    expect(page.locator("h1")).to_have_text("Sign in")
    headers = {"Authorization": f"Bearer {made['token']}"}
    assert page.request.get(f"{site.address}classes/{made['id']}", headers=headers).status == 403


def test_a_link_that_no_longer_works_says_so_when_it_opens(
    site: Server,
    browser: Browser,
    contexts: list[BrowserContext],
) -> None:
    link = invite(site)
    sign_up(link)
    page = device(browser, contexts)
    page.goto(link.replace("sign-up", "new-password"))
    expect(page.locator("#account-invitation-problem")).to_contain_text("link has expired")
    expect(page.locator("[name=invitation]")).to_be_focused()
