"""Read the essay and take chapter 1 in each built-in translation.

To save screenshots, set TEST_LESSON_PICTURES to a folder.
"""

import os
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support import ROOT
from tests.support.browser.gestures import Mouse
from tests.support.browser.learner import Learner, painted
from tests.support.browser.pages import DESKTOP, PHONE, Open, laid_out
from tests.support.browser.pseudo import assert_fits
from tests.support.server import Server
from tests.support.vocabulary import TRANSLATED, latin_words, vocabulary
from tools.programs import needs_chinese_font
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE

pytestmark = pytest.mark.browser

LANGUAGES = pytest.mark.parametrize("code", TRANSLATED)
SCREENS = pytest.mark.parametrize("viewport", [DESKTOP, PHONE], ids=["desktop", "phone"])

WALK = (ROOT / "tests/support/browser/essay_walk.js").read_text().replace("export ", "")
VISIBLE_TEXTS = """() => [...document.body.querySelectorAll("*")]
  .filter((element) => element.checkVisibility() && !element.closest("[lang=en], [translate=no]"))
  .flatMap((element) => [...element.childNodes].flatMap((node) => (node.nodeType === 3 ? node.data : [])))"""
LONG_CAPTIONS = """[...document.querySelectorAll(".caption-text")]
  .filter((element) => element.getBoundingClientRect().height > element.parentElement.offsetHeight + 1)
  .map((element) => element.textContent)"""
# No font has U+0378, so it looks like every other character that's missing.
MISSING_GLYPHS = """(text) => {
  const context = new OffscreenCanvas(24, 24).getContext("2d", { willReadFrequently: true });
  context.font = `16px ${getComputedStyle(document.body).fontFamily}`;
  const drawn = (letter) => {
    context.clearRect(0, 0, 24, 24);
    context.fillText(letter, 2, 18);
    return context.getImageData(0, 0, 24, 24).data.join();
  };
  return [...new Set(text)].filter((letter) => letter.trim() && drawn(letter) === drawn("\\u0378"));
}"""


def check_screen(page: Page, code: str, name: str) -> None:
    if folder := os.environ.get("TEST_LESSON_PICTURES"):
        page.screenshot(path=Path(folder) / f"{code}-{page.viewport_size['width']}-{name}.png")
    assert [text for text in page.locator("svg text:visible").all_text_contents() if is_shortened(text, code)] == []
    text = " ".join(page.evaluate(VISIBLE_TEXTS))
    assert latin_words(text) - vocabulary(code) == set()
    assert page.evaluate(MISSING_GLYPHS, text + "\u0379") == ["\u0379"]
    assert_fits(page)
    assert page.evaluate(LONG_CAPTIONS) == []


def is_shortened(text: str, code: str) -> bool:
    """Return True if a text has an ellipsis that isn't from the catalog."""
    return text.endswith("…") and not any(
        translation.endswith(text[-5:]) for translation in TRANSLATED[code].words.values()
    )


@pytest.mark.release("translations")
@needs_chinese_font
@LANGUAGES
def test_the_essay(server: Server, open_page: Open, code: str) -> None:
    page = open_page(f"{server.address}{code}/", PHONE, ready=lambda page: page.wait_for_selector("#promise.loaded"))
    check_screen(page, code, "essay")
    clips = page.evaluate(f"({WALK})()")
    assert (
        sorted(
            {clip["caption"] for clip in clips if not clip["fits"] or latin_words(clip["caption"]) - vocabulary(code)}
        )
        == []
    )
    check_screen(page, code, "essay-end")


@pytest.mark.release("translations")
@needs_chinese_font
@LANGUAGES
@SCREENS
@pytest.mark.parametrize("slug", [entry.slug for entry in OUTLINE.chapters[0].lessons])
def test_a_lesson(
    browser: Browser, contexts: list[BrowserContext], server: Server, code: str, viewport: dict, slug: str
) -> None:
    contexts.append(browser.new_context(viewport=viewport, reduced_motion="reduce"))
    learner = Learner(contexts[-1], server, built_in().get(slug), Mouse, TRANSLATED[code])
    for place, step in enumerate(learner.steps):
        if step.kind == "predict":
            learner.choose(step.right)
        elif learner.has_work:
            learner.do()
        painted(learner.page)
        check_screen(learner.page, code, f"{slug}-{place}")
        if not learner.is_at_end:
            learner.next_step()


@pytest.mark.release("translations")
@needs_chinese_font
@LANGUAGES
@SCREENS
@pytest.mark.parametrize(
    ("path", "last_part"),
    [
        ("course", "#saved:not([hidden])"),
        ("course/replication", "[data-progress][data-state]"),
        ("course/replication/questions", "body:has(g.node) .choice"),
        ("challenges/slow_mail", "g.node"),
        ("sandbox", "body:has(#link[data-state=live]) [data-guarantee]"),
    ],
)
def test_another_page(server: Server, open_page: Open, code: str, viewport: dict, path: str, last_part: str) -> None:
    page = open_page(f"{server.address}{code}/{path}", viewport, ready=bool)
    page.wait_for_selector(last_part, state="attached")
    laid_out(page)
    check_screen(page, code, path.replace("/", "-"))
    assert page.locator(".main-places").evaluate("links => links.scrollWidth <= links.clientWidth")


def test_the_browsers_language_is_offered_until_it_is_dismissed(browser: Browser, server: Server) -> None:
    with browser.new_context(locale="es-MX") as context:
        page = context.new_page()
        page.goto(f"{server.address}glossary#quorum")
        offer = page.locator("#language-offer")
        expect(offer).to_contain_text(TRANSLATED["es"].words["language.offer"])
        expect(page.locator("html")).to_have_attribute("lang", "en")
        offer.get_by_role("link").click()
        page.wait_for_url(f"{server.address}es/glossary#quorum")
        expect(offer).to_be_hidden()
        page.go_back()
        offer.get_by_role("button").click()
        page.reload()
        expect(offer).to_be_hidden()
