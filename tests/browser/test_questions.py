"""A chapter's questions with the keyboard, and the run of an answer. tests/page/course/contents.test.js has more."""

import re
from collections.abc import Sequence

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.server import Server
from webapp.course.question_kinds import KINDS

pytestmark = pytest.mark.browser


# Opens the first question again, with another kind and seed. Returns how many pixels of it are out of sight.
HIDDEN_PIXELS = """async query => {
  // On a site without a server, the engine in the browser answers.
  const source = window.quorumscopeEngine ?? window;
  window.realFetch ??= source.fetch.bind(source);
  source.fetch = (url, options) => realFetch(String(url).replace(/kind=.*/, query), options);
  document.querySelector(".frame-steps button").click();
  do await new Promise(requestAnimationFrame); while (!document.querySelector("#choices"));
  const story = document.querySelector(".frame-story");
  const choices = document.querySelector("#choices");
  return Math.max(story.scrollHeight - story.clientHeight, choices.scrollWidth - choices.clientWidth);
}"""


def expect_question(page: Page) -> None:
    expect(page.locator("#choices input").first).to_be_enabled()


@pytest.mark.parametrize(
    ("viewport", "scheme"),
    [pytest.param(DESKTOP, "light", marks=pytest.mark.release("pages")), (PHONE, "dark")],
    ids=["desktop", "phone"],
)
def test_the_keyboard_is_enough(server: Server, open_page: Open, viewport: dict, scheme: str) -> None:
    page = open_page(f"{server.address}course/replication/questions", viewport, scheme, expect_question)
    ben = page.locator("#stage g[data-client=B]")
    expect(ben).to_have_attribute("data-outcome", "none")
    page.focus("#choices input >> nth=0")
    page.keyboard.press("Space")
    page.keyboard.press("ArrowDown")
    expect(page.locator("#choices input >> nth=1")).to_be_checked()
    page.keyboard.press("Enter")
    expect(page.locator("#verdict b")).to_be_visible()
    expect(page.locator("#verdict")).to_be_focused()
    expect(ben).to_have_attribute("data-outcome", re.compile("ok|stale|fail"))
    check_accessible(page)
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
    page.press("#go", "Enter")
    expect(page.locator(".frame-count")).to_have_text("2 of 5")
    expect(page.locator("#question")).to_be_focused()


def test_crowded_events_are_numbered_and_keep_their_own_lines(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}course/conflicts/questions", PHONE, ready=expect_question)
    page.evaluate(HIDDEN_PIXELS, "kind=after_delete&seed=0")
    page.locator(".frame-story").evaluate("story => story.append('More text. '.repeat(200))")
    event = page.locator(".question-events li").last
    expect(page.locator("#question")).to_have_attribute("data-crowded", "")
    expect(event).to_have_css("display", "list-item")
    assert "counter(event)" in event.evaluate("event => getComputedStyle(event, '::before').content")


@pytest.mark.parametrize(
    ("language", "seeds"),
    [
        pytest.param("", [0], marks=pytest.mark.slow),
        *(
            pytest.param(language, range(1, 6), marks=pytest.mark.release("pages"))
            for language in ("", "es/", "zh-Hans/")
        ),
    ],
)
def test_a_small_phone_shows_every_fact_that_the_answer_needs(
    server: Server, open_page: Open, language: str, seeds: Sequence[int]
) -> None:
    address = f"{server.address}{language}course/replication/questions"
    page = open_page(address, {"width": 360, "height": 640}, ready=expect_question)
    queries = [f"kind={kind}&seed={seed}" for kind in KINDS for seed in seeds]
    assert [query for query in queries if page.evaluate(HIDDEN_PIXELS, query) > 1] == []
