"""The pages work in the oldest supported browsers."""

from collections.abc import Callable, Iterator

import pytest
from PIL import ImageColor
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support.browser.old_browser import make_old
from tests.support.browser.pages import DESKTOP, in_scheme, live, watch
from tests.support.browser.sandbox import act, open_dialog, stand, take, toggle, until_versions
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.server import Server

pytestmark = pytest.mark.browser

Visit = Callable[..., Page]

PAPER = {"light": "rgb(247, 246, 243)", "dark": "rgb(19, 19, 23)"}
INK = {"light": "rgb(29, 28, 26)", "dark": "rgb(241, 240, 236)"}

# How each kind of element that's on the page looks.
LOOKS = """() => {
  const properties = ["display", "position", "color", "background-color", "border-top-color", "fill", "stroke"];
  const drawn = [...document.body.querySelectorAll("*")].filter((element) => element.getClientRects().length > 0);
  return drawn.map((element) => {
    const style = getComputedStyle(element);
    const values = properties.map((property) => style.getPropertyValue(property));
    return [element.localName, element.id, element.classList, ...values].join(" ");
  });
}"""


@pytest.fixture
def visit(browser: Browser, contexts: list[BrowserContext], server: Server) -> Iterator[Visit]:
    def visit(path: str, change: Callable[[BrowserContext], object] = lambda context: None) -> Page:
        contexts.append(browser.new_context(viewport=DESKTOP, reduced_motion="reduce"))
        change(contexts[-1])
        page = contexts[-1].new_page()
        watch(page)
        page.goto(server.address + path)
        return page

    yield visit
    # A style sheet that's still on its way would fail the next test.
    for context in contexts:
        context.unroute_all(behavior="ignoreErrors")


def schemes(*pages: Page) -> Iterator[str]:
    for scheme in ("dark", "light"):
        for page in pages:
            in_scheme(page, scheme)
        yield scheme


def check_same_looks(old: Page, new: Page) -> None:
    old.wait_for_function("document.adoptedStyleSheets.length > 1")
    assert old.evaluate("[document.body.checkVisibility, Object.groupBy, new Set().union]") == [None] * 3
    for scheme in schemes(old, new):
        expect(old.locator("body")).to_have_css("background-color", PAPER[scheme])
        assert sorted(set(old.evaluate(LOOKS)) ^ set(new.evaluate(LOOKS))) == []


@pytest.mark.release("pages")
def test_the_sandbox_works_and_looks_the_same(visit: Visit) -> None:
    old, new = visit("sandbox", make_old), visit("sandbox")
    for page in (old, new):
        live(page)
        act(page, "A", "write", "apple")
        run_until_quiet(page)
        until_versions(page, 1, 1, 1, 1, 1)
        toggle(page, "n5")
        stand(page)
        page.click("#more > summary")
        page.mouse.move(0, 0)
    check_same_looks(old, new)
    assert not new.evaluate("performance.getEntriesByType('resource').some(({ name }) => name.includes('polyfills'))")

    old.select_option("#theme", "dark")
    expect(old.locator("body")).to_have_css("background-color", PAPER["dark"])
    old.keyboard.press("Escape")
    old.click("#verdict")
    expect(old.locator("#verdict-why")).to_be_visible()
    old.keyboard.press("Escape")
    expect(old.locator("#verdict-why")).to_be_hidden()
    open_dialog(old)
    old.locator("#share-dialog details:last-of-type > summary").click()
    picture = take(old, "[data-export=stage-svg]").path().read_text(encoding="utf-8")
    assert f"#{bytes(ImageColor.getrgb(INK['dark'])).hex()}" in picture and "var(" not in picture


def test_the_lab_says_if_the_browser_cannot_run_python(visit: Visit) -> None:
    page = visit("lab", lambda context: context.add_init_script("delete window.WebAssembly"))
    expect(page.locator("main")).to_contain_text("This browser can’t run Python.")
    page.click("#break")
    expect(page.locator("main")).to_contain_text("This browser can’t run Python.")
