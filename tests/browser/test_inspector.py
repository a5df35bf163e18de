"""The cards of things, and explanations, in a real browser: focus, pointer, layout, and accessibility.

What they say and do is tested in tests/page (inspector, keys, story, and deliveries).
"""

import re

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.browser.pages import Open, reveal
from tests.support.browser.runs import Write, link
from tests.support.server import Server

pytestmark = pytest.mark.browser


def node(page: Page, name: str) -> Locator:
    return page.locator(f"#stage g.node[data-node={name}]")


def press_until_focused(page: Page, key: str, selector: str) -> None:
    for _ in range(60):
        if page.evaluate("(selector) => document.activeElement.matches(selector)", selector):
            return
        page.keyboard.press(key)
    pytest.fail(f"{key} never came to {selector}")


def test_everything_can_be_reached_with_the_keyboard(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=500, scenario="just-misses"))
    # The first Enter selects and keeps the focus, the second moves it into the card, and Escape returns.
    node(page, "n4").focus()
    page.keyboard.press("Enter")
    expect(page.locator("#inspector-title")).to_have_text("n4")
    expect(node(page, "n4")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.locator("#inspector-title")).to_be_focused()
    press_until_focused(page, "Tab", "#inspector [data-action=crash]")
    page.keyboard.press("Enter")
    expect(node(page, "n4")).to_be_focused()
    expect(node(page, "n4")).to_have_class(re.compile(r"\bdown\b"))
    page.keyboard.press("i")
    expect(page.locator("#inspector-title")).to_be_focused()
    press_until_focused(page, "Tab", "#inspector [data-action=gossip]")
    expect(page.locator("#inspector .why-not")).to_have_text("n4 is down. Restart it first.")
    page.keyboard.press("Escape")
    expect(page.locator("#inspector")).to_be_hidden()
    expect(node(page, "n4")).to_be_focused()

    page.locator("#verdict").focus()
    page.keyboard.press("Enter")
    expect(page.locator("#verdict-go")).to_be_visible()
    press_until_focused(page, "Tab", "#verdict-go")
    page.keyboard.press("Enter")
    expect(page.locator("#verdict-why")).to_be_hidden()
    expect(page.locator("#history > summary")).to_be_focused()
    selected = page.locator("#operations .what[aria-pressed=true]")
    expect(selected).to_have_count(1)
    press_until_focused(page, "Tab", "#operations .selected .what")
    page.keyboard.press("Space")
    expect(selected).to_have_count(0)
    press_until_focused(page, "Tab", "#log .line")
    page.keyboard.press("Home")
    expect(page.locator("#log .line").first).to_be_focused()

    page.locator("#more > summary").focus()
    page.keyboard.press("Enter")
    press_until_focused(page, "Tab", "#open-tables")
    page.keyboard.press("Enter")
    expect(page.locator("#tables table")).not_to_have_count(0)
    page.keyboard.press("Escape")
    expect(page.locator("#tables")).to_be_hidden()
    expect(page.locator("#more > summary")).to_be_focused()


def test_after_a_delivery_the_next_message_has_the_focus(server: Server, open_page: Open) -> None:
    page = open_page(link(server, (0.0, Write("A", "x", "pear")), until_ms=0.1))
    reveal(page, "#choose").focus()
    page.keyboard.press("Space")
    rows = page.locator("#deliveries-list > li")
    expect(rows).to_have_count(5)
    page.keyboard.press("Tab")
    page.keyboard.press("ArrowDown")
    second = rows.nth(1)
    name = second.get_attribute("data-delivery")
    expect(second.locator("[data-do=deliver]")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.locator(f"[data-delivery={name}]")).to_have_count(0)
    # So you can press the key again.
    expect(rows.nth(1).locator("[data-do=deliver]")).to_be_focused()
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(rows).to_have_count(4)
