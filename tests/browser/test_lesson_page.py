"""What only a real browser shows of a lesson: where a step starts on a phone, and the browser's back button."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.learner import ready
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}


def test_a_lesson_on_a_phone(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/five-masters", PHONE, "dark", ready)
    # Without its client's color, a name is invisible.
    expect(page.locator("#prose q-client").first).not_to_have_css("background-color", "rgba(0, 0, 0, 0)")
    word = page.locator("[data-step=claim] [data-term=leaderless]")
    word.click()
    check_accessible(page)
    page.click("#lesson-next")
    starts = page.locator("#lesson").bounding_box()["y"]
    # The picture stays visible, however far you scroll.
    assert page.locator("#stage").bounding_box()["y"] >= 0
    # Hide the panel below the step, as on a page whose room isn't loaded yet.
    page.evaluate(
        "for (const other of document.querySelectorAll('#panel > :not(#lesson)')) other.style.display = 'none'"
    )
    page.click("#lesson-next")
    expect(page.locator(".step:visible")).to_have_attribute("data-step", "guess")
    assert page.locator("#lesson").bounding_box()["y"] == starts, "short and long steps start at different places"
    page.go_back()
    expect(page.locator("#step-write-title")).to_be_focused()
