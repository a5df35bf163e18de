"""``<quorum-scope>`` in the page of another site (tests/page/player/embed.test.js tests its controls)."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.course_page import TEXT, course_page, scroll_to
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

TASK = """<quorum-scope class="wide" data-id="1" scenario="overlap" speed="0.0001" controls="time crash"
  task="Crash a node." goal="node status=down">No JavaScript</quorum-scope>"""


def listen(page: Page) -> None:
    page.evaluate("for (const type of ['done', 'error']) addEventListener(`quorum-${type}`, e => window[type] = e)")


def test_it_loads_and_plays_only_on_screen_and_follows_the_page(server: Server, open_page: Open) -> None:
    with course_page(server.address, TEXT + TASK) as address:
        page = open_page(address, ready=listen)
    page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
    assert len(page.frames) == page.evaluate("performance.getEntriesByType('resource').length") == 1
    expect(page.locator("quorum-scope")).to_have_css("height", "540px")

    player = scroll_to(page, 0)
    expect(player.locator("#run")).to_have_text("Pause")
    # Browsers don't draw a frame that's completely off screen.
    page.evaluate("scrollBy(0, -400)")
    expect(player.locator("#run")).to_have_text("Play")
    scroll_to(page, 0)
    expect(player.locator("#run")).to_have_text("Pause")

    expect(player.locator("html")).to_have_css("color-scheme", "light")
    page.evaluate("Object.assign(document.body.style, { background: '#002b36', color: 'wheat', accentColor: 'gold' })")
    expect(player.locator("main")).to_have_css("background-color", "rgb(0, 43, 54)")
    expect(player.locator(".elapsed")).to_have_css("stroke", "rgb(255, 215, 0)")
    expect(player.locator("html")).to_have_css("color-scheme", "dark")

    power = player.get_by_role("switch").first
    power.press("Enter")
    page.wait_for_function("window.done")
    expect(power).not_to_be_checked()
    expect(power).to_be_focused()

    page.locator("quorum-scope").evaluate("element => element.setAttribute('sped', '1')")
    page.wait_for_function("window.error?.detail.includes('“sped” is unknown')")
    expect(player.locator("#caption")).to_contain_text("“sped” is unknown")


@pytest.mark.release("pages")
@pytest.mark.parametrize("form", ["script", "iframe"])
def test_the_code_of_an_example_works_in_another_page(server: Server, open_page: Open, form: str) -> None:
    page = open_page(f"{server.address}examples", ready=listen)
    page.select_option("#format", form)
    with course_page(server.address, page.input_value("#task-code")) as address:
        page.goto(address)
    expect(page.frame_locator("iframe").locator("#task-text")).to_have_text("Crash nodes until a write fails.")
