"""A new visitor gets from the home page to the first surprise. ``pytest -s`` shows how long it takes."""

import time

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, in_scheme, settled
from tests.support.server import Server

pytestmark = pytest.mark.browser

CLICKS_MAX = 3
SECONDS_MAX = 60
# A slow reader: 150 words a minute.
WORDS_PER_S = 2.5

SURPRISE = "Cleo ordered plum, but she gets"


class Hand:
    """A user who counts their clicks and only clicks on visible things."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.clicks = 0

    def click(self, thing: Locator) -> None:
        self.clicks += 1
        expect(thing).to_be_visible()
        settled(self.page)
        box = thing.bounding_box()
        size = self.page.viewport_size
        assert box is not None and size is not None
        assert box["y"] >= 0, "it is off the screen"
        assert box["y"] + box["height"] <= size["height"], "it is off the screen"
        thing.click()


def is_alive(page: Page) -> None:
    page.wait_for_selector("#stage > svg g.message")


@pytest.mark.parametrize(
    ("viewport", "target"),
    [
        pytest.param(PHONE, "#home-story-next", id="phone"),
        # Ben asks n1 last, so this takes longest.
        pytest.param(DESKTOP, "[data-switch=n1]", id="desktop", marks=pytest.mark.long),
    ],
)
def test_the_first_surprise_takes_under_a_minute(server: Server, open_page: Open, viewport: dict, target: str) -> None:
    started_s = time.monotonic()
    page = open_page(server.address, viewport, ready=is_alive)
    # Without the story's styles, the picture has no height on a desktop.
    expect(page.locator("#stage")).to_have_css("flex-grow", "1")
    hand = Hand(page)
    texts = page.locator("h1").all_inner_texts()
    for label in ("Crash a node", "Restart"):
        expect(page.locator("#home-story-next")).to_contain_text(label)
        texts += page.locator(".caption, #home-story-next").all_inner_texts()
        hand.click(page.locator(target))
    expect(page.locator("#caption")).to_contain_text(SURPRISE)
    playing_s, reading_s = time.monotonic() - started_s, len(" ".join(texts).split()) / WORDS_PER_S
    print(f"First surprise: {hand.clicks} clicks, {playing_s:.1f} s, plus {reading_s:.1f} s for a slow reader")
    assert hand.clicks <= CLICKS_MAX
    assert playing_s + reading_s <= SECONDS_MAX
    expect(page.locator("#caption")).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
    check_accessible(page)


@pytest.mark.long
def test_the_keyboard_leads_to_the_first_lesson_and_back(server: Server, open_page: Open) -> None:
    page = open_page(server.address, ready=is_alive)
    page.focus("#home-story-next")
    for label, key in (("Crash a node", "Enter"), ("Restart n3", "Enter"), ("Why?", "Enter"), ("Play again", "Tab")):
        expect(page.locator(":focus")).to_have_text(label)
        page.keyboard.press(key)
    for scheme in ("light", "dark"):
        in_scheme(page, scheme)
        check_accessible(page)
    page.keyboard.press("Enter")
    page.wait_for_function("() => localStorage.getItem('quorumscope.progress')")
    page.go_back()
    expect(page.locator("#resume a")).to_have_text("Continue lesson 1")
    check_accessible(page)
