"""The console's focus. tests/page/console/console.test.js has what it says and does."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

# The cluster's first write plays before any line.
REPLY_WITHIN_MS = 30_000


def test_tab_completes_and_then_moves_on(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}console")
    field = page.locator(".console textarea")
    field.fill("desc")
    field.press("Tab")
    expect(field).to_have_value("DESCRIBE KEYSPACE shop;")
    expect(field).to_be_focused()
    field.press("Tab")
    expect(field).not_to_be_focused()
    field.press("Enter")
    field.fill("SELCT * FROM shop.orders;")
    field.press("ArrowUp")
    expect(field).to_have_value("DESCRIBE KEYSPACE shop;")
    field.press("ArrowDown")
    field.press("Enter")
    expect(page.locator(".console-note")).to_contain_text("Not run.", timeout=REPLY_WITHIN_MS)
    check_accessible(page)
