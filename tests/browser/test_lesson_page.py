"""What only a real browser shows of a lesson: its frame on a phone, the back button, and dragging."""

import pytest
from playwright.sync_api import Locator, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.learner import ready
from tests.support.browser.pages import PHONE, Open, shown_text
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_lesson_on_a_phone(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/five-masters", PHONE, "dark", ready)
    word = page.locator("[data-step=claim] [data-term=leaderless]")
    word.click()
    check_accessible(page)
    page.click("#lesson-next")
    # A value has the same color in the text as on the stage.
    expect(page.locator(".step:visible .task q-value").first).to_have_css("background-color", "rgb(169, 224, 140)")
    top_of_nodes = page.locator("#stage .node").first.bounding_box()["y"]
    page.click("#lesson-next")
    expect(page.locator(".step:visible")).to_have_attribute("data-step", "guess")
    expect(page.locator(".stage-actions")).to_have_count(0)
    assert page.locator("#stage .node").first.bounding_box()["y"] == top_of_nodes, "the nodes moved"
    page.go_back()
    expect(page.locator("#step-write")).to_be_focused()


def test_the_step_counter_opens_everything_else(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/tune-w-r-n#!puzzle", PHONE, "light", ready)
    counter, sandbox_link = page.locator(".frame-opener"), page.get_by_role("link", name="Sandbox", exact=True)
    expect(sandbox_link).to_be_hidden()
    counter.click()
    for link in page.locator(".place").all():
        expect(link).to_be_in_viewport(ratio=0.99)
    expect(page.locator(".frame-steps [aria-current=step]")).to_be_focused()
    check_accessible(page)
    page.keyboard.press("Escape")
    expect(counter).to_be_focused()
    counter.click()
    page.get_by_role("button", name="Step 1:").click()
    expect(page.locator(".step:visible")).to_have_attribute("data-step", "claim")


def test_a_phone_shows_the_buttons_of_a_puzzle_without_scrolling(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/tune-w-r-n#!puzzle", PHONE, "light", ready)
    shown_text(page, "r: 3").click()
    last = page.get_by_role("button", name="Set r to 5")
    expect(last).to_be_in_viewport(ratio=1)
    last.click()
    expect(last).to_be_hidden()
    expect(page.locator(".slots")).to_contain_text("Set r to 5")


def check_heading_stays_when_crowded(text: Locator) -> None:
    text.locator(".frame-story").evaluate("story => story.append('More text. '.repeat(200))")
    expect(text).to_have_attribute("data-crowded", "")
    assert text.locator("> h2").bounding_box()["height"] > 10


def test_a_crowded_text_keeps_its_takeaway_or_score(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/five-masters#!puzzle", PHONE, "light", ready)
    page.click("#lesson-back")
    check_heading_stays_when_crowded(page.locator(".step[data-kind=why]:visible"))
    page.goto(f"{server.address}challenges/double_vision")
    check_heading_stays_when_crowded(page.locator(".frame-text", has_text="faults used"))


def test_a_text_that_scrolls_is_a_tab_stop_with_a_name(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/one-leader", PHONE, "light", ready)
    story = page.locator(".step:visible .frame-story")
    story.evaluate("story => story.append('More text. '.repeat(200))")
    expect(story).to_have_attribute("tabindex", "0")
    expect(story).to_have_accessible_name("Text")


def test_two_majorities_cannot_be_dragged_apart(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/read-by-majority#!puzzle", PHONE, "light", ready)
    page.click(".frame-opener")
    page.get_by_role("button", name="Can you pull them apart?").click()
    figure = page.locator("[data-figure=majorities]")
    touch = page.context.new_cdp_session(page)
    for side, end_x in (("write", 0), ("read", PHONE["width"] - 1)):
        figure.locator(f"[data-quorum={side}] span").hover()
        box = figure.locator(f"[data-quorum={side}] span").bounding_box()
        start = {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}
        for kind, points in (("Start", [start]), ("Move", [start | {"x": end_x}]), ("End", [])):
            touch.send("Input.dispatchTouchEvent", {"type": f"touch{kind}", "touchPoints": points})
    expect(figure.locator(".majorities-result")).to_contain_text("The quorums share n3, so")
    check_accessible(page)
