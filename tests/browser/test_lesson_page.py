"""What only a real browser shows of a lesson: its frame on a phone, the back button, and dragging."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.learner import ready
from tests.support.browser.pages import PHONE, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_lesson_on_a_phone(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/five-masters", PHONE, "dark", ready)
    word = page.locator("[data-step=claim] [data-term=leaderless]")
    word.click()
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
