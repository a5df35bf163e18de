"""“Let it run” in the sandbox. What the strip and the headline say is tested without a browser."""

import re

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


def test_the_keyboard_goes_through_the_requests_and_back_to_live(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.emulate_media(reduced_motion="reduce")
    page.locator("#let-it-run").press("Space")
    run_for(page, beats=3)
    strip = page.get_by_role("slider", name="Recent requests")
    for key, operation in (("Home", "op1"), ("ArrowRight", "op2"), ("ArrowRight", "op3"), ("ArrowLeft", "op2")):
        strip.press(key)
        expect(page.locator("#inspector-summary")).to_have_text(operation)
    expect(strip).to_have_attribute("aria-valuetext", re.compile(r"Read at [\d.]+ ms: OK"))
    strip.press("Enter")
    expect(page.locator("#inspector-title")).to_be_focused()
    page.keyboard.press("Escape")
    expect(where(page)).to_have_text("Paused")
    expect(strip).to_be_focused()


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
