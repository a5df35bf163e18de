"""On paper and without scripts, a lesson is an article."""

import re

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser

LESSON = "lessons/read-by-majority"


def check_article(page: Page) -> None:
    expect(page.locator("h1:visible")).to_have_text("Reading from a majority")
    expect(page.locator(".article-head img")).to_have_js_property("naturalWidth", 1200)
    # Only the step that is about dragging a figure is missing.
    expect(page.locator(".step:visible")).to_have_count(9)
    expect(page.locator(".feedback:visible")).to_have_count(3)
    scripted = page.locator("#step-count [data-scripted]:visible")
    assert [mark.get_attribute("data-scripted") for mark in scripted.all()] == [
        "n4 and n5",
        "1",
        "3",
        "n4 and n5",
        "n3",
    ]
    expect(page.locator("#step-read")).to_have_attribute("data-outcome", re.compile("it can’t be done"))
    expect(page.locator("main :is(.button, input, [data-number], figure, .hint, .near, .won):visible")).to_have_count(0)


def test_a_lesson_prints_all_its_steps_but_shows_only_one(server: Server, open_page: Open) -> None:
    page = open_page(server.address + LESSON, ready=lambda page: expect(page.locator("#step-claim")).to_be_visible())
    expect(page.locator(":is(.step, .article-head):visible")).to_have_count(1)
    assert not page.evaluate("performance.getEntriesByType('resource').some(({ name }) => name.endsWith('.png'))")
    page.emulate_media(media="print")
    check_article(page)


def test_only_the_text_for_the_scripts_way_is_printed(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lessons/deletes", ready=lambda page: page.wait_for_selector("#step-claim"))
    page.emulate_media(media="print")
    expect(page.locator("#step-price [data-applies]:visible")).to_contain_text("keep it until a repair")


def test_a_worksheets_rule_is_printed(server: Server, open_page: Open) -> None:
    address = f"{server.address}lessons/consistent-hashing"
    page = open_page(address, ready=lambda page: page.wait_for_selector("#step-claim"))
    page.emulate_media(media="print")
    expect(page.locator("#step-puzzle .takeaway:visible")).to_contain_text("Walk clockwise")
    expect(page.locator("#step-puzzle .won:visible")).to_contain_text("With only two racks")


def test_a_lesson_can_be_read_without_scripts(server: Server, browser: Browser, contexts: list[BrowserContext]) -> None:
    contexts.append(browser.new_context(java_script_enabled=False))
    page = contexts[-1].new_page()
    page.goto(server.address + LESSON)
    check_article(page)
