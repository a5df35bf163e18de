"""The way to a counterexample, and its layout (tests/page/guarantees/guarantees.test.js tests what the card says)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import SIZES, check_fits
from tests.support.browser.pages import Open
from tests.support.browser.runs import SMALLEST_QUORUMS, link
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.parametrize(
    ("width", "scheme"), [SIZES[0], *(pytest.param(*size, marks=pytest.mark.release("pages")) for size in SIZES[1:])]
)
def test_one_click_leads_to_a_stale_read(server: Server, open_page: Open, width: int, scheme: str) -> None:
    page = open_page(link(server, until_ms=0, scenario=SMALLEST_QUORUMS), {"width": width, "height": 800}, scheme)
    show_me = page.locator("[data-guarantee=fresh_reads]").get_by_role("button", name="Show me")
    show_me.click()
    dialog = page.get_by_role("dialog", name="Reads can be stale n = 3, w = 1, r = 1")
    # Jobs only get idle CPU time.
    expect(dialog.locator(".frame-story")).to_contain_text("Ada writes apple", timeout=60_000)
    expect(dialog.locator("g.node")).to_have_count(3)
    for _ in range(4):
        page.keyboard.press("ArrowRight")
    expect(dialog.locator("g[data-client=B]").get_by_text("Stale")).to_be_in_viewport()
    expect(dialog.get_by_role("button", name="Fix it")).to_be_in_viewport()
    check_fits(page, width)
    page.keyboard.press("Escape")
    expect(show_me).to_be_focused()


@pytest.mark.release("pages")
def test_a_search_shows_its_progress_and_can_be_canceled(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.evaluate("quorumscope.actions.configure({ n: 4, w: 4, r: 4, sloppy: true })")
    row = page.locator("[data-guarantee=fresh_reads]")
    row.get_by_role("button", name="Search").click()
    expect(row).to_contain_text("Runs so far", timeout=60_000)
    # Without a server, the search has its own worker.
    with page.expect_event("requestfailed") if isinstance(server, Server) else page.workers[-1].expect_event("close"):
        row.get_by_role("button", name="Cancel").click()
    expect(row).to_contain_text("Fallback nodes count")
