"""A page costs nothing while nothing moves. This is about motion, so it lets real time pass."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import COUNT_FRAMES, Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

# Resolves once a whole second has passed without a frame, a timer, or a CSS animation.
RESTS = """async () => {
  const startTimer = window.setTimeout.bind(window);
  let timerCount = 0;
  window.setTimeout = (...values) => (timerCount++, startTimer(...values));
  const activity = () => frameCount + timerCount;
  for (let tries = 0; tries < 20; tries++) {
    const before = activity();
    await new Promise((done) => startTimer(done, 1000));
    const isAnimated = document.getAnimations().some((one) => one.effect.getTiming().iterations === Infinity);
    if (activity() === before && !isAnimated) return true;
  }
  return false;
}"""


def count_frames(page: Page) -> None:
    page.wait_for_selector("g.node")
    page.evaluate("quorumscope.connection.want()")
    page.wait_for_function("quorumscope.joined !== null")
    page.evaluate(f"() => {{ {COUNT_FRAMES} }}")


def test_an_idle_page_asks_for_no_frames_and_the_next_write_still_flies(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, ready=count_frames)
    assert page.evaluate(RESTS)
    assert page.evaluate("quorumscope.playhead.pace.running")

    # The command doesn't come from the page's own input, so only the server's frames can wake it.
    page.evaluate("quorumscope.connection.command({ type: 'write', client: 'A', key: 'x', value: 'plum' })")
    expect(page.locator("g.message").first).to_be_visible()
    expect(page.locator("g.node").filter(has_text="plum").first).to_be_visible()
