"""Challenges with a mouse and a keyboard. tests/page/challenges/challenges.test.js has the rest."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.browser.virtual_time import play_until
from tests.support.server import Server

pytestmark = pytest.mark.browser


def has_heading(page: Page) -> None:
    expect(page.locator("h1")).to_be_focused()


def check_page(page: Page) -> None:
    check_accessible(page)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_a_click_on_a_message_delays_it(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}challenges/slow_mail", DESKTOP, "light", has_heading)
    page.click(".message[data-target=n2]")
    expect(page.locator(".message.held")).to_have_count(1)
    page.click(".play")
    play_until(page.locator("body"), ".challenge-result", "Solved with 1 fault")


@pytest.mark.release("pages")
def test_the_keyboard_is_enough(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}challenges/slow_mail", PHONE, "dark", has_heading)
    option = page.get_by_role("group", name="Delay a message").get_by_role("button", name="n2")
    option.press("Space")
    expect(option).to_have_attribute("aria-pressed", "true")
    expect(option).to_be_focused()
    check_page(page)
    page.locator(".play").press("Enter")
    play_until(page.locator("body"), ".challenge-result")
    expect(page.locator(".challenge-result")).to_be_focused()
    check_page(page)
    page.get_by_role("button", name="Compare with the best").press("Enter")
    expect(page.locator(".challenge-result")).to_contain_text("Best solution")
    check_page(page)

    page.goto(f"{server.address}challenges/amnesia")
    page.get_by_role("button", name="Wipe n4").press("Enter")
    expect(page.locator("[data-tool]")).to_have_count(4)
    expect(page.get_by_role("button", name="Undo")).to_be_focused()
    check_page(page)

    page.goto(f"{server.address}challenges/succession")
    page.locator("[name=nodes]").press("ArrowDown")
    expect(page.locator(".challenge-forward")).to_contain_text("5 coins")
    check_page(page)
    page.get_by_role("button", name="Test").press("Enter")
    play_until(page.locator("body"), ".challenge-result")
    expect(page.locator("g.node")).to_have_count(4)
    expect(page.locator(".challenge-result")).to_be_focused()
    check_page(page)

    page = open_page(server.sandbox, PHONE, "dark")
    page.evaluate("quorumscope.actions.configure({ w: 1, r: 1 })")
    page.wait_for_function("() => quorumscope.view.scene.cluster.r === 1")
    page.locator("#more > summary").press("Enter")
    page.get_by_role("button", name="Make a challenge").press("Enter")
    page.get_by_label("Title").fill("Small quorums")
    page.keyboard.press("Enter")
    expect(page.get_by_label("Link to the challenge")).to_be_visible()
    check_page(page)
