"""The gallery of incidents: the way there, its layout, and accessibility."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.incidents import watch_a_deleted_value_return
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.parametrize("viewport", [PHONE, pytest.param(DESKTOP, marks=pytest.mark.long)], ids=["phone", "desktop"])
def test_a_deleted_value_returns_three_clicks_from_the_home_page(
    server: Server, open_page: Open, viewport: dict
) -> None:
    page = open_page(server.address, viewport, ready=lambda page: page.wait_for_selector("g.node"))
    assert watch_a_deleted_value_return(page, is_patient=viewport is DESKTOP) == 3


@pytest.mark.long
@pytest.mark.parametrize(("viewport", "scheme"), [(PHONE, "dark"), (DESKTOP, "light")], ids=["phone", "desktop"])
def test_the_pages_fit_and_are_accessible(server: Server, open_page: Open, viewport: dict, scheme: str) -> None:
    page = open_page(f"{server.address}incidents", viewport, scheme, ready=lambda _: None)
    for link in ("Watch it happen", "Watch the fix", "All incidents"):
        page.get_by_role("link", name=link).first.press("Enter")
        if link != "All incidents":
            expect(page.frame_locator("iframe").locator("#play")).to_have_text("Pause")
        page.wait_for_url("**/incidents" if link == "All incidents" else "**/incidents/**")
        assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
        check_accessible(page)
