"""The history page with a mouse, a keyboard, and a finger. tests/page/histories/linearizability.test.js has more."""

import gzip
import re
from urllib.parse import urlencode

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open, address_of, watch
from tests.support.history_files import picture
from tests.support.server import Server

pytestmark = pytest.mark.browser

# The second write ends in column 16. The read is stale if it starts later.
STALE = "A: |-Wx1-| |--Wx2--|\nB:                     |--Rx1--|\n"
COLUMNS = 32


def link(server: Server) -> str:
    return f"{server.address}linearizability#{urlencode({'text': STALE})}"


def expect_verdict(page: Page, word: str = "violated") -> None:
    expect(page.locator(".history-word")).to_have_attribute("data-word", word)


def has_selected(page: Page, label: str) -> None:
    expect(page.locator(".chart-bar[aria-current=true]:focus")).to_have_attribute("aria-label", re.compile(label))


def point(page: Page, lane: int, column: float) -> dict[str, float]:
    box = page.locator(".chart-line").nth(lane).bounding_box()
    assert box
    return {"x": box["x"] + box["width"] * column / COLUMNS, "y": box["y"] + box["height"] / 2}


def test_with_a_mouse_the_verdict_changes_during_the_drag(server: Server, open_page: Open) -> None:
    page = open_page(link(server), ready=expect_verdict)
    expect(page.locator(".chart-before")).to_have_text(["2 before 1", "1 before 2"])
    page.mouse.move(**point(page, 1, 24))
    page.mouse.down()
    expect(page.locator(".chart-strip[data-word=ok]")).to_have_count(17)
    # The first request has checked all positions.
    page.context.set_offline(True)
    for column, word in ((20, "ok"), (21, "violated"), (10, "ok")):
        page.mouse.move(**point(page, 1, column))
        expect_verdict(page, word)
    page.mouse.up()
    expect(page.locator(".history-order li")).to_have_text(["A: write 1", "B: read 1", "A: write 2"])
    page.keyboard.press("2")
    # A site without a server needs no connection.
    if isinstance(server, Server):
        expect(page.locator("#answer")).to_contain_text("The server didn’t answer.")
        page.context.set_offline(False)
        page.get_by_role("button", name="Try again").click()
    expect_verdict(page, "ok")
    page.dblclick("#undo")
    expect(page.locator("#history-text")).to_have_value(STALE)

    for start, end, label in (
        ((0, 15.8), (0, 33), "write 2, client A, from 8, no answer"),
        ((2, 10), (2, 18), "read 2, client C, from 10 to 18"),
        ((2, 14), (1, 14), "read 2, client B, from 10 to 18, part of the violation"),
        ((1, 10.2), (1, 5.2), "read 2, client B, from 5 to 18"),
    ):
        page.mouse.move(**point(page, *start))
        page.mouse.down()
        page.mouse.move(**point(page, *end), steps=2)
        page.mouse.up()
        has_selected(page, label)


def test_the_keyboard_is_enough(server: Server, open_page: Open) -> None:
    page = open_page(link(server), ready=expect_verdict)
    page.focus("#answer")
    for keys, label, word in (
        ("Tab Tab Tab", "read 1, client B, from 20 to 28", "violated"),
        ("ArrowLeft " * 3, "from 17 to 25", "violated"),
        ("Alt+ArrowLeft Shift+ArrowRight", "from 16 to 26", "ok"),
        ("ArrowUp", "client A, from 17 to 27", "violated"),
        ("w 3 ArrowDown", "write 3, client B", "ok"),
        ("Delete Control+z Tab Tab Tab n", "read nothing, client B", "violated"),
    ):
        for key in keys.split():
            page.keyboard.press(key)
        has_selected(page, label)
        expect_verdict(page, word)
    page.press("#add-bar", "Enter")
    has_selected(page, "read 2, client A, from 18 to 24")
    expect_verdict(page)
    check_accessible(page)


def test_a_finger_drags_draws_and_scrolls(server: Server, browser: Browser, contexts: list[BrowserContext]) -> None:
    contexts.append(browser.new_context(viewport=PHONE, has_touch=True, is_mobile=True, color_scheme="dark"))
    page = contexts[-1].new_page()
    watch(page)
    page.goto(link(server))
    expect_verdict(page)
    screen = page.context.new_cdp_session(page)

    def swipe(*places: tuple[int, float], word: str) -> None:
        for step, at in enumerate([point(page, *place) for place in places]):
            screen.send(
                "Input.dispatchTouchEvent", {"type": "touchMove" if step else "touchStart", "touchPoints": [at]}
            )
        expect_verdict(page, word)
        screen.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})

    swipe((1, 24), (1, 21), (1, 19), word="ok")
    has_selected(page, "read 1, client B, from 15 to 23")
    swipe((2, 4), (2, 8), (2, 12), word="violated")
    has_selected(page, "read 2, client C, from 4 to 12")
    page.get_by_role("button", name="1", exact=True).tap()
    expect_verdict(page, "ok")
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    text = page.input_value("#history-text")
    swipe((3, 28), (2, 28), (1, 28), word="ok")
    page.wait_for_function("() => scrollY > 0")
    expect(page.locator("#history-text")).to_have_value(text)
    page.locator("#history-initial").scroll_into_view_if_needed()
    page.get_by_role("button", name="A read during a write").tap()
    expect(page.locator("#answer")).to_be_in_viewport(ratio=0.9)


@pytest.mark.release("pages")
def test_a_link_carries_a_large_file(server: Server, open_page: Open) -> None:
    steps = [step for value in range(300) for step in (f"put('k', '{value}')", f"get('k') -> '{value}'")]
    large = picture(*steps[:400], "get('k') -> '7'", *steps[400:])
    page = open_page(f"{server.address}linearizability", ready=expect_verdict)
    for content, where, sentence in (
        (b" " * 11_000_000, "#answer", "larger than 10 MB"),
        (large.encode(), "#tools", "around the first violation"),
    ):
        file = {"name": "history.gz", "mimeType": "application/gzip", "buffer": gzip.compress(content)}
        page.set_input_files("#history-file", file)
        expect(page.locator(where)).to_contain_text(sentence)
    page.wait_for_function("() => location.hash.startsWith('#gzip=')")
    other = open_page(address_of(page), ready=expect_verdict)
    assert other.input_value("#history-text") == page.input_value("#history-text")
    expect(other.locator("[data-proof]").first).to_be_in_viewport()
    check_accessible(other)
    other.goto(address_of(page)[:200])
    expect(other.locator("#answer")).to_contain_text("incomplete or damaged")
