"""A chapter's questions on a small phone. tests/page/course/contents.test.js has more."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open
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


@pytest.mark.release("layout")
@pytest.mark.parametrize("language", ["", "es/", "zh-Hans/"])
def test_a_small_phone_shows_every_fact_that_the_answer_needs(server: Server, open_page: Open, language: str) -> None:
    address = f"{server.address}{language}course/replication/questions"
    page = open_page(address, {"width": 360, "height": 640}, ready=expect_question)
    queries = [f"kind={kind}&seed={seed}" for kind in KINDS for seed in (1, 2)]
    assert [query for query in queries if page.evaluate(HIDDEN_PIXELS, query) > 1] == []
