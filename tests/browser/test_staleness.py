"""The panel about stale reads, with the mouse (tests/page/rooms/staleness.test.js tests what it says)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import SIZES, check_fits
from tests.support.browser.pages import Open, reveal
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.release("pages")
@pytest.mark.parametrize(("width", "scheme"), SIZES)
def test_it_fits_is_accessible_and_can_be_stopped(server: Server, open_page: Open, width: int, scheme: str) -> None:
    page = open_page(server.sandbox, {"width": width, "height": 800}, scheme)
    reveal(page, "#lab")
    expect(page.locator("#staleness-map button")).to_have_count(25)
    # The calculation only gets idle CPU time.
    expect(page.locator("#staleness-work")).to_have_text("Recalculate", timeout=60_000)
    page.locator("#staleness summary").click()
    check_fits(page, width)
    reading = page.locator("#staleness-reading")
    before = reading.inner_text()
    chart = page.locator("#staleness-chart svg")
    chart.hover(position={"x": chart.bounding_box()["width"] * 0.3, "y": 40})
    expect(reading).not_to_have_text(before)
    # The second click comes while the first calculation is running.
    page.locator("#staleness-work").evaluate("button => { button.click(); button.click(); }")
    expect(page.locator("#staleness-state")).to_have_text("Stopped.")
