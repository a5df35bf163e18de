"""“Let it run” in the sandbox. What the strip and the headline say is tested without a browser."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import DESKTOP, Open
from tests.support.browser.sandbox import moment, run_for, where
from tests.support.server import Server

pytestmark = pytest.mark.browser


def running(open_page: Open, server: Server, viewport: dict = DESKTOP) -> Page:
    page = open_page(server.sandbox, viewport)
    page.click("#let-it-run")
    return page


def titles(page: Page) -> list[str]:
    return page.locator(".strip .phase").all_text_contents()


def test_dragging_in_the_strip_goes_back_in_time(server: Server, open_page: Open) -> None:
    page = running(open_page, server)
    run_for(page, beats=4)
    # The strip moves until the picture has caught up with the pause.
    expect(where(page)).to_have_text("Paused")
    counts = titles(page)
    third_write = page.locator(".strip [data-operation=op5]").bounding_box()
    assert third_write
    page.mouse.move(third_write["x"] + 100, third_write["y"] + 30)
    page.mouse.down()
    page.mouse.move(third_write["x"], third_write["y"] + 30, steps=3)
    expect(where(page)).to_have_text("In the past")
    # The traffic began whenever the click arrived.
    invoked_us = page.evaluate("quorumscope.timeline.at('operation', 'op5', Infinity).invoked_us")
    assert moment(page) == pytest.approx(invoked_us, abs=150)
    assert titles(page) == counts
    page.mouse.move(900, third_write["y"] + 30)
    page.mouse.up()
    expect(where(page)).to_have_text("Paused")
