"""The player in other pages (tests/page/rooms/share.test.js tests what it does)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open
from tests.support.browser.virtual_time import play_until
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_it_fits_is_accessible_and_respects_reduced_motion(server: Server, open_page: Open) -> None:
    page = open_page("about:blank", PHONE, "dark", ready=bool)
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{server.address}embed/scenario/partition?speed=0.02&from=2&to=9&view=both")
    clock, play = page.locator("#clock"), page.locator("#run")
    # It waits for the user.
    expect(clock).to_have_text("2.00 ms")
    expect(play).to_have_text("Play")
    play.focus()
    page.keyboard.press("Space")
    play_until(page.locator("body"), "#clock", "9.00 ms")
    expect(play).to_have_text("Play")
    width, height = page.evaluate("[document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
    assert width <= PHONE["width"] and height <= PHONE["height"]
    check_accessible(page)
