"""What only a browser sees of the main pages. These tests only look, so they share each page."""

from itertools import cycle
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.layout import faults_of
from tests.support.browser.pages import DESKTOP, PHONE, Look

pytestmark = pytest.mark.browser

LESSON = "lessons/read-by-majority"

# What each page shows last.
PAGES = {
    "": "#promise.loaded",
    "sandbox": "body:has(g.node) [data-guarantee]",
    LESSON: "g.node",
    "course": "#saved:not([hidden])",
    "glossary": "#quorum",
    "teach": "#teach-create",
    "join": "#join-code:focus",
}

# What has to be in sight without scrolling.
FIRST_SIGHT = {
    "": (".opening .stage", ".opening .figure-buttons .button"),
    "sandbox": ("#caption", "#stage", "#gossip", "#run", "#scrub", "#scenario"),
    LESSON: ("#stage", "#lesson-next"),
}


def look(look_at: Look, path: str, viewport: dict = DESKTOP, scheme: str = "light") -> Page:
    return look_at(path, viewport, scheme, lambda page: page.wait_for_selector(PAGES[path], state="attached"))


@pytest.mark.parametrize("path", PAGES)
def test_it_fits_a_laptop_and_a_phone(look_at: Look, path: str) -> None:
    for viewport in (DESKTOP, PHONE):
        page = look(look_at, path, viewport)

        assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
        for part in FIRST_SIGHT.get(path, ()):
            expect(page.locator(part).first).to_be_in_viewport(ratio=0.99)
        if path in ("sandbox", LESSON):
            assert faults_of(page) == {}


@pytest.mark.parametrize(("path", "scheme"), list(zip(PAGES, cycle(("dark", "light")))))
def test_it_is_accessible(look_at: Look, path: str, scheme: str) -> None:
    check_accessible(look(look_at, path, PHONE if scheme == "dark" else DESKTOP, scheme))


@pytest.mark.parametrize("path", PAGES)
def test_it_needs_no_other_site(look_at: Look, path: str) -> None:
    page = look(look_at, path)

    loaded = page.evaluate("performance.getEntriesByType('resource').map(({ name }) => name)")

    assert {urlsplit(url).netloc for url in loaded} == {urlsplit(page.url).netloc}


def test_a_client_has_a_clear_name(look_at: Look) -> None:
    page = look(look_at, "sandbox")

    expect(page.locator("g.client[data-client=B]")).to_have_accessible_name(
        "B Ben Nothing yet key x Write a value, or read one."
    )
    # Voice control needs the visible words in the name.
    check_accessible(page, "#stage", rules=["label-content-name-mismatch"])


def test_forced_colors_show_the_chosen_view(look_at: Look) -> None:
    page = look(look_at, "sandbox")
    page.emulate_media(forced_colors="active")

    chosen, other = (page.locator(view).first for view in (".view:has(:checked)", ".view:not(:has(:checked))"))

    expect(chosen).not_to_have_css("background-color", other.evaluate("it => getComputedStyle(it).backgroundColor"))


def test_a_lesson_prints_all_its_steps_but_shows_only_one(look_at: Look) -> None:
    page = look(look_at, LESSON)
    expect(page.locator(":is(.step, .article-head):visible")).to_have_count(1)

    page.emulate_media(media="print")

    # Only the step that is about dragging a figure is missing.
    expect(page.locator(".step:visible")).to_have_count(9)
    expect(page.locator(".feedback:visible")).to_have_count(3)
    scripted = page.locator("#step-count [data-scripted]:visible")
    marks = scripted.evaluate_all("marks => marks.map(({ dataset }) => dataset.scripted)")
    assert marks == ["n4 and n5", "1", "3", "n4 and n5", "n3"]
    expect(page.locator("main :is(.button, input, [data-number], figure, .hint, .near, .won):visible")).to_have_count(0)


def test_the_essay_prints_stills(look_at: Look) -> None:
    page = look(look_at, "")

    page.emulate_media(media="print")

    expect(page.locator(".still").first).to_be_visible()
    expect(page.locator("figcaption:visible")).to_have_count(14)
    expect(page.locator("main :is(button, input, .stage):visible")).to_have_count(0)
