"""The layout of “Check my cluster”. tests/page/my_cluster.test.js has what it says and does."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, shown_text
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.release("pages")]


def answered(page: Page) -> None:
    expect(page.locator("#answer[aria-busy=false] #failures table")).to_be_visible()


@pytest.mark.parametrize(("viewport", "scheme"), [(DESKTOP, "light"), (PHONE, "dark")])
def test_answers_and_mistakes_are_accessible(server: Server, open_page: Open, viewport: dict, scheme: str) -> None:
    page = open_page(f"{server.address}my-cluster", viewport, scheme, ready=answered)
    page.press("#example", "Enter")
    page.select_option("#read_level", "LOCAL_ONE")
    page.press("[type=submit]", "Enter")
    expect(page.locator("#summary")).to_contain_text("LOCAL_ONE")
    expect(page.locator("#summary h2")).to_be_in_viewport()
    check_accessible(page)
    page.locator("#summary .to-procedure").last.press("Enter")
    expect(page.locator(".procedure summary").last).to_be_focused()
    expect(page.locator(".procedure h3").filter(has_text="What gets better").last).to_be_in_viewport()
    page.fill("#keyspace", f"CREATE KEYSPACE shop WITH {'x' * 200}")
    page.press("#keyspace", "Tab")
    expect(page.locator("#keyspace-problem mark")).to_be_visible()
    check_accessible(page)
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]


def test_buttons_show_the_whole_consistency_level_on_a_phone(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}my-cluster", PHONE, ready=answered)
    page.click("#example")
    for level in ("#write_level", "#read_level"):
        page.select_option(level, "LOCAL_QUORUM")
    page.click("[type=submit]")
    expect(page.locator("#summary")).to_contain_text("Writes use LOCAL_QUORUM, and reads use LOCAL_QUORUM")
    shown_text(page, "Open in sandbox").click()
    levels = page.locator(".stage-actions small")
    expect(levels.first).to_have_text("LOCAL_QUORUM")
    assert levels.evaluate_all("all => all.every((select) => select.scrollWidth <= select.clientWidth)")
