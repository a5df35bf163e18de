"""An incident's page: on a phone, by keyboard, and its accessibility."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.incidents import LOST_ITEMS, solve_lost_items
from tests.support.browser.pages import DESKTOP, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

TAB_STOPS_MAX = 30


def test_a_case_can_be_solved_on_a_small_phone(server: Server, open_page: Open) -> None:
    page = open_page(server.address + LOST_ITEMS, {"width": 375, "height": 628}, ready=lambda _: None)
    page.get_by_role("button", name="tombstone", exact=True).click()
    expect(page.locator("#term-note strong")).to_be_in_viewport()
    solve_lost_items(page)


def tab_to(page: Page, selector: str) -> None:
    for _ in range(TAB_STOPS_MAX):
        page.keyboard.press("Tab")
        if page.locator(f"{selector}:focus").count():
            return
    pytest.fail(f"Tab doesn't reach {selector}")


@pytest.mark.release("pages")
def test_a_case_works_by_keyboard_and_is_accessible(server: Server, open_page: Open) -> None:
    page = open_page(server.address + LOST_ITEMS, DESKTOP, "light", ready=lambda _: None)
    for asks, second_run in (("Where did the apple go?", "n1 misses the apple"), ("What fixes it?", "already had")):
        expect(page.locator("#asks")).to_have_text(asks)
        tab_to(page, "#choices input")
        page.keyboard.press("Space")
        page.keyboard.press("Enter")
        expect(page.locator("#verdict b")).to_be_visible()
        tab_to(page, "#choices input")
        page.keyboard.press("ArrowDown")
        expect(page.locator("#verdict")).to_contain_text(second_run)
        check_accessible(page)
        tab_to(page, "#go")
        page.keyboard.press("Enter")
    expect(page.locator("#score")).to_be_focused()
    check_accessible(page)
