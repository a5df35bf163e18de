"""What only a real browser shows of a lesson: where a step starts on a phone, the back button, and dragging."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.learner import ready
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_lesson_on_a_phone(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/five-masters", PHONE, "dark", ready)
    word = page.locator("[data-step=claim] [data-term=leaderless]")
    word.click()
    check_accessible(page)
    page.click("#lesson-next")
    # A value has the same color in the text as on the stage.
    expect(page.locator(".step:visible q-value").first).to_have_css("background-color", "rgb(169, 224, 140)")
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


@pytest.mark.long
def test_a_phone_shows_one_of_two_large_clusters_below_their_caption(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/one-random-node", PHONE, "light", ready)
    stages = page.locator("#stages > .stage")
    page.get_by_role("button", name="Read all replicas").click()
    expect(stages.first).to_be_hidden()
    assert stages.last.bounding_box()["width"] == PHONE["width"]
    check_accessible(page)
    page.set_viewport_size(DESKTOP)
    expect(stages.first).to_be_visible()
    expect(stages.last).to_be_visible()
    spare = page.evaluate("""() => {
        document.querySelector("#caption .detail").append("A long sentence. ".repeat(40));
        const box = (selector) => document.querySelector(selector).getBoundingClientRect();
        return box(".stage-title").top - box("#caption .detail").bottom;
    }""")
    assert spare >= 0, "the caption covers the titles"


def test_a_phone_shows_the_buttons_of_a_puzzle_without_scrolling(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/tune-w-r-n#!puzzle", PHONE, "light", ready)
    last = page.get_by_role("button", name="Set r to 5")
    expect(last).to_be_in_viewport(ratio=1)
    box = last.bounding_box()
    assert box["y"] + box["height"] <= page.locator(".lesson-foot").bounding_box()["y"]


def test_two_majorities_cannot_be_dragged_apart(open_page: Open, server: Server) -> None:
    page = open_page(f"{server.address}lessons/read-by-majority#!puzzle", PHONE, "light", ready)
    page.click("[data-dot=pull]")
    figure = page.locator("[data-figure=majorities]")
    touch = page.context.new_cdp_session(page)
    for side, end_x in (("write", 0), ("read", PHONE["width"] - 1)):
        figure.locator(f"[data-quorum={side}] span").hover()
        box = figure.locator(f"[data-quorum={side}] span").bounding_box()
        start = {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}
        for kind, points in (("Start", [start]), ("Move", [start | {"x": end_x}]), ("End", [])):
            touch.send("Input.dispatchTouchEvent", {"type": f"touch{kind}", "touchPoints": points})
    expect(figure.get_by_role("status")).to_contain_text("The quorums share n3, so")
    check_accessible(page)
