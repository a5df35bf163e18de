"""Time travel with the mouse (tests/page/rooms/time.test.js tests the rest)."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open, reveal
from tests.support.browser.sandbox import SAMPLE, act, moment, stand, until_versions, where
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.server import Server

pytestmark = pytest.mark.browser


def two_writes(page: Page) -> None:
    """A paused run with two writes, one after the other, each stored on all nodes."""
    act(page, "A", "write", "apple")
    run_until_quiet(page)
    until_versions(page, 1, 1, 1, 1, 1)
    # The second write starts after the first has no messages in flight.
    expect(page.locator("#stage g.message")).to_have_count(0)
    act(page, "B", "write", "pear")
    run_until_quiet(page)
    until_versions(page, 2, 2, 2, 2, 2)
    expect(page.locator("#stage g.message")).to_have_count(0)
    stand(page)


def check_dots(page: Page, least: int) -> None:
    samples = page.evaluate(SAMPLE)
    assert len(samples) >= least
    assert max((sample["off"] for sample in samples), default=0) < 0.05


def test_messages_are_where_the_data_says_while_the_mouse_scrubs(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    two_writes(page)
    expect(where(page)).to_have_text("Live")
    end = moment(page)
    scrub = page.locator("#scrub")
    box = scrub.bounding_box()
    assert box
    middle = box["y"] + box["height"] / 2
    page.mouse.move(box["x"] + box["width"] - 8, middle)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] / 2, middle, steps=5)
    page.mouse.up()
    expect(where(page)).to_have_text("In the past")
    assert 0.4 * end < moment(page) < 0.6 * end
    assert scrub.get_attribute("aria-valuetext") == f"{page.locator('#clock').text_content()}, in the past"

    page.mouse.move(box["x"] + box["width"] / 2, middle)
    page.mouse.down()
    page.mouse.move(box["x"] - 5, middle, steps=5)
    page.mouse.up()
    until_versions(page, 0, 0, 0, 0, 0)

    # The scrubber's right end is live, and so is a click on the badge.
    page.mouse.move(box["x"] + 8, middle)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] + 5, middle, steps=5)
    page.mouse.up()
    expect(where(page)).to_have_text("Live")
    until_versions(page, 2, 2, 2, 2, 2)

    # Go to the invocation of B's write, then a little later.
    reveal(page, "#turn-back").click()
    reveal(page, "#turn-back").click()
    page.wait_for_function("() => document.querySelectorAll('#stage g.message').length === 5")
    check_dots(page, 5)
    began = moment(page)
    for later_us in (150, 400):
        page.locator("#scrub").fill(str(began + later_us))
        page.wait_for_function(
            "at => Number(document.querySelector('#stage > svg').dataset.nowUs) === at", arg=began + later_us
        )
        check_dots(page, 1)
