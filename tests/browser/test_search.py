"""The search in the header. tests/page/search/search.test.js checks its results."""

import re

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

LOADED = "performance.getEntriesByType('resource').filter(({ name }) => /\\/search\\b/.test(name)).length"


def test_it_loads_at_first_use_and_works_with_the_keyboard(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    assert page.evaluate(LOADED) == 0
    # Many of these letters are the sandbox's shortcuts.
    page.keyboard.type("/strong consistency")
    hits = page.get_by_role("dialog", name="Search").get_by_role("link")
    expect(hits.first).to_contain_text("Watch it happen in lesson 5.1")
    assert page.evaluate(LOADED) == 2
    check_accessible(page)
    page.keyboard.press("Escape")
    expect(hits).to_have_count(0)
    for key in ("/", "ArrowDown", "ArrowDown"):
        page.keyboard.press(key)
    expect(hits.nth(1)).to_be_focused()
    for key in ("ArrowUp", "ArrowUp", "Enter"):
        page.keyboard.press(key)
    expect(page).to_have_url(re.compile("/lessons/new-old-inversion"))
