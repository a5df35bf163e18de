"""A site below a path, in a real browser: it also loads pictures, styles, and modules from there."""

import re

import pytest
from playwright.sync_api import expect

from tests.support.browser.learner import ready
from tests.support.browser.lecture_hall import join_as, offers, press
from tests.support.browser.pages import Open, live
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.release("pages")
def test_a_sandbox_a_lesson_and_a_class_below_a_path(below_path: Server, open_page: Open) -> None:
    own = re.escape(below_path.address)
    errors: list[str] = []
    page = open_page("about:blank", ready=lambda _: None)
    # The browser also reports each file that it can't load.
    page.context.on("console", lambda message: errors.append(message.text) if message.type == "error" else None)
    page.goto(below_path.sandbox)
    live(page)
    expect(page).to_have_url(re.compile(f"{own}r/[^/]+"))

    assert page.evaluate("document.fonts.load('1em Inter').then((faces) => faces.length)") == 1

    page.click("header a[href$='/course']")
    page.click("#go")
    ready(page)
    expect(page).to_have_url(re.compile(f"{own}lessons/one-leader"))

    page.goto(f"{below_path.address}teach")
    press(page, "Create class")
    code = page.inner_text("#join-code")
    page.get_by_role("button", name="Assign…").first.click()
    page.get_by_role("button", name="Assign", exact=True).click()
    page.get_by_role("button", name="Teach live").first.click()
    offers(page, "Start:")
    with page.expect_popup() as opened:
        page.click("#projector")
    expect(opened.value.locator(".code-address")).to_have_text(f"{below_path.address.removeprefix('http://')}join")
    page.click("#live-next")
    expect(opened.value.locator("#projector-step")).not_to_be_empty()

    page = page.context.new_page()
    page.goto(f"{below_path.address}join/{code}")
    join_as(page, "Anna")
    expect(page).to_have_url(re.compile(f"{own}class/.*/live/one-leader"))
    expect(page.locator(".frame-title h1")).to_have_text("You’re watching your teacher")
    page.click(".brand")
    page.locator(".assignment-items a").last.click()
    expect(page.locator(".choice").first).to_be_visible()
    assert not errors
