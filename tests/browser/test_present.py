"""Presentation mode: readable from the last row on any projector."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open, settled
from tests.support.browser.runs import link
from tests.support.browser.sandbox import at, resize
from tests.support.server import Server

pytestmark = pytest.mark.browser

OLD_PROJECTOR = {"width": 1024, "height": 768}
LARGE_SCREEN = {"width": 1920, "height": 1080}

# Elements that stick out of their box.
CUT_OFF = """() => {
  const within = (outer, inner) => {
    const box = document.querySelector(outer).getBoundingClientRect();
    return [...document.querySelectorAll(inner)].filter((part) => {
      const { left, right, top, bottom, width } = part.getBoundingClientRect();
      return width && (left < box.left || right > box.right || top < box.top || bottom > box.bottom);
    });
  };
  const actors = within("#stage", "#stage :is(.node, .client)");
  const controls = within(".controls", ".controls :is(button, input, .clock, .slider-value)");
  return [...actors, ...controls].map((part) => part.id || part.dataset.node || part.dataset.client || part.outerHTML);
}"""

# Texts on the stage that a client's buttons cover.
COVERED = """() => {
  const buttons = [...document.querySelectorAll(".stage-actions")].map((row) => row.getBoundingClientRect());
  return [...document.querySelectorAll("#stage .client text")].filter((text) => {
    const { left, right, top, bottom } = text.getBoundingClientRect();
    return buttons.some((row) => left < row.right && right > row.left && top < row.bottom && bottom > row.top);
  }).map((text) => text.textContent);
}"""

# Controls that reach into the caption's box, where a long headline would be.
ON_CAPTION = """() => {
  const { top } = document.querySelector("#caption").getBoundingClientRect();
  return [...document.querySelectorAll("#end-presenting, #again, #present-tools, .strategy")]
    .filter((control) => control.getBoundingClientRect().bottom > top).map(({ id, className }) => id || className);
}"""

ENDED = "document.fullscreenElement === null && !document.documentElement.classList.contains('presenting')"


def letters(page: Page) -> float:
    return page.evaluate("document.querySelector('#stage .node .name').getBoundingClientRect().height")


def test_everything_fits_and_is_large_until_the_presentation_ends(server: Server, open_page: Open) -> None:
    page = open_page(link(server, until_ms=1), OLD_PROJECTOR)
    size = "parseFloat(getComputedStyle(document.querySelector('#caption')).fontSize)"
    usual = page.evaluate(size)
    page.click("#present")
    page.wait_for_function("document.fullscreenElement !== null")
    page.wait_for_function(f"{size} > {usual}")
    settled(page)
    assert page.evaluate(CUT_OFF) == []
    expect(page.locator(".stage-actions").first).to_be_visible()
    assert page.evaluate(COVERED) == []
    assert page.evaluate(ON_CAPTION) == []
    page.click("#end-presenting")
    # The page gets the event slightly later.
    page.wait_for_function(ENDED)

    # With the keyboard, on a large screen. Leaving full screen by any way ends the presentation.
    resize(page, *LARGE_SCREEN.values())
    usual = letters(page)
    page.keyboard.press("p")
    page.wait_for_function("document.fullscreenElement !== null")
    settled(page)
    assert letters(page) > 1.3 * usual
    for part in (".bar", "#guarantees"):
        expect(page.locator(part)).to_be_hidden()
    # Clicks hit the right place.
    page.mouse.move(*at(page, 0.405, 0.02))
    page.mouse.down()
    page.mouse.move(*at(page, 0.405, 0.45), steps=6)
    page.mouse.move(*at(page, 0.5, 0.55), steps=6)
    page.mouse.move(*at(page, 0.5, 0.97), steps=6)
    expect(page.locator("#stage [data-side='0']")).to_have_count(3)
    sides = page.locator("#stage [data-side='0']").evaluate_all(
        "actors => actors.map(({ dataset }) => dataset.node ?? dataset.client).sort()"
    )
    assert sides == ["A", "n1", "n2"]
    page.keyboard.press("Escape")
    page.mouse.up()
    page.evaluate("document.exitFullscreen()")
    page.wait_for_function(ENDED)


def test_a_presenter_changes_the_quorums_and_starts_over(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}sandbox", OLD_PROJECTOR)
    write = page.locator(".stage-actions[data-client=A] [data-do=write]")
    page.click("#present")
    page.wait_for_function("document.fullscreenElement !== null")
    expect(page.locator("#set-w")).to_be_hidden()
    page.press("#present-quorum", "Enter")
    page.press("#set-w", "ArrowLeft")
    expect(page.locator("#presented")).to_contain_text("w = 2")
    page.click("#set-r", position={"x": 3, "y": 10})
    expect(page.locator("#overlap")).to_contain_text("2 + 1 ≤ 5")
    settled(page)
    card = page.locator(".quorum-card").bounding_box()
    assert card["x"] + card["width"] <= page.locator("#stage").bounding_box()["x"]
    assert page.evaluate(CUT_OFF) == []

    write.click()
    page.click("#present-close")
    expect(page.locator("#set-w")).to_be_hidden()
    expect(write).to_contain_text("plum")
    page.click("#again")
    expect(write).to_contain_text("apple")
    expect(page.locator("#presented")).to_contain_text("n = 5 · w = 2 · r = 1")
