"""What all pages share: the header."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

SMALL = {"width": 320, "height": 640}


def has_stage(page: Page) -> None:
    page.wait_for_selector("g.node")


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


def test_a_phone_shows_the_whole_header_in_one_row(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE, ready=has_stage)
    expect(page.locator(".place")).to_have_text(["Course", "Sandbox", "Lab", "Teach", "More"])
    expect(page.locator("header")).to_have_css("height", "48px")
    page.click("#more > summary")
    for item in page.locator(".place, #open-compare, #share").all():
        expect(item).to_be_in_viewport(ratio=0.99)
        assert item.evaluate("item => item.offsetWidth") >= 36
    check_accessible(page, ".bar")

    page.set_viewport_size(SMALL)
    assert page.locator(".main-places").evaluate("links => links.scrollWidth <= links.clientWidth")
    expect(page.locator("#more").get_by_role("link", name="Teach")).to_be_visible()
