"""The panel and the controls around the stage: focus, dialogs, and colors."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import Open, drawn, in_scheme, reveal, reveal_setting
from tests.support.server import Server

pytestmark = pytest.mark.browser


def open_card(page: Page, card: str) -> None:
    # Late content would move the card away from the mouse.
    drawn(page)
    reveal(page, f"#{card} > summary").click()


def test_a_dialog_closes_with_escape_or_a_click_outside(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    dialog = page.locator("#scenarios")
    reveal(page, "#scenario").focus()
    page.keyboard.press("Enter")
    expect(dialog.get_by_role("button", name="Close")).to_be_focused()
    page.keyboard.press("Escape")
    expect(dialog).to_be_hidden()
    expect(page.locator("#scenario")).to_be_focused()
    page.click("#scenario")
    box = dialog.bounding_box()
    assert box is not None
    page.mouse.click(box["x"] + 6, box["y"] + box["height"] / 2)
    expect(dialog).to_be_visible()
    page.mouse.click(box["x"] - 20, box["y"] + box["height"] / 2)
    expect(dialog).to_be_hidden()


def test_colors_are_chosen_and_remembered(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    paper = "getComputedStyle(document.body).backgroundColor"
    light = page.evaluate(paper)
    page.click("#more > summary")
    page.locator("#theme").select_option("dark")
    dark = page.evaluate(paper)
    assert dark != light
    page.reload()
    page.wait_for_selector("g.node")
    body = page.locator("body")
    expect(body).to_have_css("background-color", dark)
    page.locator("#more > summary").focus()
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    expect(page.locator(".more-places a").first).to_be_focused()
    page.locator("#theme").focus()
    page.keyboard.press("ArrowDown")
    expect(body).to_have_css("background-color", "rgb(255, 255, 255)")
    page.keyboard.press("Home")
    expect(body).to_have_css("background-color", light)
    page.keyboard.press("Escape")
    expect(page.locator("#more > summary")).to_be_focused()


@pytest.mark.release("pages")
def test_the_panel_and_its_dialogs_are_accessible(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    page = open_page(f"{server.address}scenario/sloppy-quorum")

    def check(part: str) -> None:
        # Only the colors differ.
        for scheme, rules in (("light", ()), ("dark", ("color-contrast",))):
            with subtests.test(part=part, scheme=scheme):
                in_scheme(page, scheme)
                check_accessible(page, part, rules=rules)

    page.click("#more > summary")
    page.locator("#theme").select_option("contrast")
    check("header")
    page.keyboard.press("Escape")
    for card in ("measure", "faults", "settings-repair"):
        open_card(page, card)
        check(f"#{card}")
    page.locator("#about summary").click()
    page.locator("#set-w").fill("1")
    reveal_setting(page, "latency").select_option("WAN")
    expect(page.get_by_role("button", name="Back to: ")).to_be_visible()
    check("#panel")
    page.click("#scenario")
    check("#scenarios")
    page.keyboard.press("Escape")
    page.click("#more > summary")
    page.click("#open-tables")
    expect(page.locator("#tables table")).not_to_have_count(0)
    check("#tables")
