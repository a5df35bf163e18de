"""The way to a counterexample, and its layout (tests/page/guarantees/guarantees.test.js tests what the card says)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_fits
from tests.support.browser.pages import Open
from tests.support.browser.runs import SMALLEST_QUORUMS, link
from tests.support.browser.virtual_time import play_until
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_one_click_leads_to_a_stale_read(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=0, scenario=SMALLEST_QUORUMS), {"width": 1366, "height": 800})
    show_me = page.locator("[data-guarantee=fresh_reads]").get_by_role("button", name="Show me")
    show_me.click()
    dialog = page.get_by_role("dialog", name="Reads can be stale n = 3, w = 1, r = 1")
    # Jobs only get idle CPU time.
    expect(dialog.locator(".frame-story")).to_contain_text("Ada writes apple", timeout=60_000)
    expect(dialog.locator("g.node")).to_have_count(3)
    for _ in range(4):
        page.keyboard.press("ArrowRight")
    play_until(dialog, "g[data-client=B]", "Stale")
    expect(dialog.locator("g[data-client=B]").get_by_text("Stale")).to_be_in_viewport()
    expect(dialog.get_by_role("button", name="Fix it")).to_be_in_viewport()
    check_fits(page, 1366)
    page.keyboard.press("Escape")
    expect(show_me).to_be_focused()
