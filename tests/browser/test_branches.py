"""Branches and comparisons fit and are accessible (tests/page/rooms/branches.test.js tests what they do)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open, reveal
from tests.support.browser.sandbox import branch, forked, written
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.release("pages")
def test_branches_and_comparisons_fit_and_are_accessible(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE)
    written(page)
    reveal(page, "#scrub").fill("0")
    first = forked(page)
    page.keyboard.press("b")
    expect(branch(page, first).locator(".thumbnail svg g[data-node]")).to_have_count(5)
    check_accessible(page, "#branches-dialog")
    branch(page, first).locator("[data-branch-does^=compare]").click()
    expect(page.locator("#sides")).to_contain_text("Original run")
    check_accessible(page, "#sides", ".controls")
    page.click("#end-comparing")
    expect(page.locator("#run")).to_be_focused()
    page.locator("#open-compare").focus()
    page.keyboard.press("Enter")
    page.locator("#compare-dialog summary").click()
    page.locator(".compare-row [data-which]").select_option("w")
    page.locator(".compare-value input").fill("9")
    page.keyboard.press("Enter")
    expect(page.locator("#compare-error")).not_to_be_empty()
    check_accessible(page, "#compare-dialog")
    page.locator(".compare-value input").fill("2")
    page.keyboard.press("Enter")
    expect(page.locator("#sides")).to_contain_text("w = 2")
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
