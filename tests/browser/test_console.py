"""The console's focus, touch, and colors. tests/page/console/console.test.js has what it says and does."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

import quorumscope as qs
from tests.support.browser.axe import check_accessible
from tests.support.browser.layout import window
from tests.support.browser.pages import Open, watch
from tests.support.server import Server

pytestmark = pytest.mark.browser

# The cluster's first write plays before any line.
REPLY_WITHIN_MS = 30_000


def test_taps_run_a_line_without_a_keyboard(server: Server, browser: Browser) -> None:
    with browser.new_context(viewport=window("375x628"), has_touch=True, color_scheme="dark") as context:
        page = context.new_page()
        watch(page)
        page.goto(f"{server.address}console")
        for label in ("nodetool", "status", "Run"):
            page.get_by_role("button", name=label, exact=True).tap()
            expect(page.locator(".console textarea")).not_to_be_focused()
        expect(page.locator(".console mark").last).to_be_in_viewport(timeout=REPLY_WITHIN_MS)
        check_accessible(page)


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


def test_a_saved_run_has_its_lines_and_replies(browser: Browser, tmp_path: Path) -> None:
    sim = qs.Simulation("console")
    sim.apply(qs.EnterLine("SELECT cake FROM shop.orders;"))
    sim.run()
    file = tmp_path / "notebook.html"
    file.write_text(sim._repr_html_(), encoding="utf-8")
    with browser.new_context() as context:
        page = context.new_page()
        watch(page)
        page.goto(file.as_uri())
        console = page.frame_locator("iframe").locator(".console")
        expect(console.locator("pre")).to_contain_text("apple")
        expect(console.locator("pre")).to_be_visible()
        expect(console.locator("textarea")).to_be_hidden()
