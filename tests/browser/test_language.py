"""Longer texts fit, checked with the test language (tests/support/pseudo.py).

tests/page/lib/translations.test.js checks whether everything is translated.
"""

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from tests.support import pseudo
from tests.support.browser import runs
from tests.support.browser.learner import painted, ready
from tests.support.browser.pages import PHONE, Open, reveal
from tests.support.browser.pictures import TROUBLED, compare, row, select, view
from tests.support.browser.pseudo import assert_fits
from tests.support.server import Server
from webapp.lessons.lesson import built_in

pytestmark = [pytest.mark.browser, pytest.mark.release("layout")]


# A run with many active faults and a message in flight.
RUN = [*TROUBLED, (60.0, runs.Read("A", "x"))]
UNTIL_MS = 60.4

Act = Callable[[Page], None]


def in_language(link: str) -> str:
    path, hash_, fragment = link.partition("#")
    return f"{path}{'&' if '?' in path else '?'}lang={pseudo.TAG}{hash_}{fragment}"


def press(key: str) -> Act:
    return lambda page: page.keyboard.press(key)


def dialog(key: str, name: str, last: str) -> Act:
    """Open a dialog with its key or button, and unfold everything in it. ``last`` appears last."""

    def act(page: Page) -> None:
        if key.startswith("#"):
            page.evaluate("selector => document.querySelector(selector).click()", key)
        else:
            page.keyboard.press(key)
        expect(page.locator(f"#{name}")).to_be_visible()
        expect(page.locator(last).first).to_be_attached()
        unfold(page)

    return act


def unfold(page: Page) -> None:
    page.evaluate(
        "() => document.querySelectorAll('.panel details, dialog details').forEach((details) => (details.open = true))"
    )
    expect(page.locator(".setting-help p").first).not_to_be_empty()


def all_about(kind: str, name: str) -> Act:
    def act(page: Page) -> None:
        select(kind, name)(page)
        # A section gets its content when it opens, and that can have more sections.
        page.wait_for_function("""() => {
          for (const details of document.querySelectorAll("#inspector details")) details.open = true;
          return !document.querySelector("#inspector details:not(:has(> summary + *))");
        }""")

    return act


def refused(page: Page) -> None:
    page.evaluate("() => window.quorumscope.connection.command({ type: 'thaw', node: 'n5' })")
    expect(page.locator(".toast")).to_be_visible()


def a_message(page: Page) -> None:
    select("message", page.locator("#stage g.message").first.get_attribute("data-message") or "")(page)


STATES: dict[str, Act] = {
    "settings": unfold,
    "node": select("node", "n2"),
    "slow node": select("node", "n3"),
    "client": select("client", "A"),
    "link": select("link", "A>n5"),
    "message": a_message,
    "why": select("operation", "op3"),
    "failed write": select("operation", "op2"),
    "menu": all_about("node", "n4"),
    "more": lambda page: page.click("#more > summary"),
    "history": row("history"),
    "all marks": lambda page: reveal(page, "#legend > summary").click(),
    "scenarios": dialog("#scenario", "scenarios", "#scenario-list button"),
    "share": dialog("#share", "share-dialog", "#share-digest:text-matches('^[0-9a-f]{32}$')"),
    "branches": dialog("b", "branches-dialog", "#branch-tree .thumbnail g.node"),
    "compare settings": dialog("#open-compare", "compare-dialog", "#compare-presets button"),
    "tables": dialog("#open-tables", "tables", "#tables-body table"),
    "keys": dialog("?", "keys-dialog", "#keys-body kbd"),
    "refused": refused,
    "side by side": compare,
    "space-time": view("spacetime"),
    # These come last, because one keeps the server busy, and the other hides the panel.
    "staleness": row("measure"),
    "present": press("p"),
}


def test_the_sandbox_fits_in_every_state(abroad: Server, open_page: Open) -> None:
    page = open_page(in_language(runs.link(abroad, *RUN, until_ms=UNTIL_MS)), PHONE)
    for name, act in STATES.items():
        act(page)
        painted(page)
        try:
            assert_fits(page)
        except AssertionError as error:
            raise AssertionError(f"{name}: {error}") from None
        page.keyboard.press("Escape")
        page.keyboard.press("Escape")


@pytest.mark.parametrize("slug", [lesson.slug for lesson in built_in()])
def test_the_steps_of_a_lesson_fit(abroad: Server, open_page: Open, slug: str) -> None:
    page = open_page(in_language(f"{abroad.address}lessons/{slug}"), PHONE, ready=ready)
    for left in reversed(range(page.locator(".frame-steps li").count())):
        page.wait_for_selector(".step:visible")
        if (choices := page.locator(".step:visible input")).count():
            choices.first.check()
        if (hint := page.locator("#lesson-hint")).is_visible():
            hint.click()
        painted(page)
        assert_fits(page)
        if left:
            # At a goal, Skip is in the menu.
            page.dispatch_event("#lesson-next", "click")


def test_the_header_and_its_menu_fit(abroad: Server, open_page: Open) -> None:
    page = open_page(in_language(f"{abroad.address}course"), ready=lambda page: page.click("#more > summary"))
    # 961 px is the least that has the wide header.
    for width, height in ((1366, 54), (961, 54), (390, 48), (360, 48)):
        page.set_viewport_size({"width": width, "height": 800})
        expect(page.locator("header")).to_have_css("height", f"{height}px")
        expect(page.locator("#more .pop-body")).to_be_in_viewport(ratio=1)
        expect(page.locator("header a[href$='/sandbox']:visible")).to_have_count(1)
        painted(page)
        assert_fits(page, allowed=".brand")
