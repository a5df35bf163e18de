"""What all pages share: the link that skips the header, and the size of fields."""

import pytest
from playwright.sync_api import Browser, expect

from tests.support.browser.pages import PHONE, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

# An iPhone zooms in on a field with a smaller font.
SMALL_FIELDS = """() => [...document.querySelectorAll(
  "select, textarea, input:not([type]), input[type=text], input[type=number]"
)].filter((field) => parseFloat(getComputedStyle(field).fontSize) < 16).map(({ id }) => id)"""


def test_the_first_tab_stop_skips_the_header(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    link, fragment = page.get_by_role("link", name="Skip to content"), page.evaluate("location.hash")
    expect(link).not_to_be_in_viewport()
    page.keyboard.press("Tab")
    expect(link).to_be_focused()
    expect(link).to_be_in_viewport(ratio=1)
    page.keyboard.press("Enter")
    expect(page.locator("#stage [data-client=A] [data-do=write]")).to_be_focused()
    assert page.evaluate("location.hash") == fragment


def test_a_phone_does_not_zoom_in_on_a_field(server: Server, browser: Browser) -> None:
    with browser.new_context(viewport=PHONE, has_touch=True) as context:
        page = context.new_page()
        page.goto(server.sandbox)
        page.wait_for_selector("g.node")

        assert page.evaluate(SMALL_FIELDS) == []
