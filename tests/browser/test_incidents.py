"""An incident's page: its run, its layout, and accessibility."""

import pytest
from playwright.sync_api import Browser, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.incidents import DELETED_ROW, watch_a_deleted_value_return
from tests.support.browser.pages import DESKTOP, PHONE, Open, shown_text
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.parametrize(
    "viewport", [PHONE, pytest.param(DESKTOP, marks=pytest.mark.release("pages"))], ids=["phone", "desktop"]
)
def test_a_deleted_value_returns(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(server.address + DELETED_ROW, viewport, ready=lambda _: None)
    watch_a_deleted_value_return(page, is_patient=viewport is DESKTOP)


@pytest.mark.release("pages")
@pytest.mark.parametrize(("viewport", "scheme"), [(PHONE, "dark"), (DESKTOP, "light")], ids=["phone", "desktop"])
def test_the_pages_fit_and_are_accessible(server: Server, open_page: Open, viewport: dict, scheme: str) -> None:
    page = open_page(server.address + DELETED_ROW, viewport, scheme, ready=lambda _: None)
    expect(page.locator("g.node")).to_have_count(3)
    for name in ("Next", "Next", "Try a fix"):
        page.get_by_role("button", name=name).press("Enter")
        assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
        check_accessible(page)


@pytest.mark.slow
def test_all_texts_can_be_read_without_scripts(server: Server, browser: Browser) -> None:
    with browser.new_context(java_script_enabled=False, viewport={"width": 390, "height": 664}) as context:
        page = context.new_page()
        page.goto(server.address + DELETED_ROW)
        for text in ("The repair spreads it", "A user described", "ScyllaDB can wait for a repair"):
            expect(shown_text(page, text)).to_be_visible()
        expect(page.get_by_role("button", name="Next")).to_be_hidden()
