"""What all pages share: the header, toasts, names for screen readers, zoom, and the number of requests."""

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, settled
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser

SMALL = {"width": 320, "height": 640}
ZOOMED = {"width": 640, "height": 360}
LESSON = "lessons/read-by-majority"


@pytest.mark.parametrize(
    "viewport", [PHONE, *(pytest.param(size, marks=pytest.mark.release("pages")) for size in (DESKTOP, SMALL))]
)
def test_a_toast_does_not_cover_the_stage_or_the_links_and_selections_are_visible(
    server: Server, open_page: Open, viewport: dict
) -> None:
    page = open_page(server.sandbox, viewport=viewport)
    page.evaluate("quorumscope.actions.send({ type: 'crash', node: 'n99' })")
    toast = page.locator(".toast").bounding_box()
    for box in (page.locator("#stage").bounding_box(), page.locator(".main-places").bounding_box()):
        is_above = toast["y"] + toast["height"] <= box["y"]
        is_below = toast["y"] >= box["y"] + box["height"]
        assert is_above or is_below or toast["x"] >= box["x"] + box["width"]
    assert toast["x"] >= 0
    assert toast["x"] + toast["width"] <= viewport["width"]

    page.emulate_media(forced_colors="active")
    settled(page)
    styles = [
        page.locator(each).first.evaluate("(it) => getComputedStyle(it).backgroundColor")
        for each in (".view:has(:checked)", ".view:not(:has(:checked))")
    ]
    assert styles[0] != styles[1]


def has_stage(page: Page) -> None:
    page.wait_for_selector("g.node")


@pytest.mark.parametrize(
    ("path", "target"),
    [("sandbox", "#stage [data-client=A] [data-do=write]"), (LESSON, "#lesson"), ("lab", "main")],
)
def test_the_first_tab_stop_skips_the_header(server: Server, open_page: Open, path: str, target: str) -> None:
    page = open_page(server.address + path, ready=lambda page: page.wait_for_selector("g.node, .cm-editor"))
    link, fragment = page.get_by_role("link", name="Skip to content"), page.evaluate("location.hash")
    expect(link).not_to_be_in_viewport()
    page.keyboard.press("Tab")
    expect(link).to_be_focused()
    expect(link).to_be_in_viewport(ratio=1)
    page.keyboard.press("Enter")
    expect(page.locator(target)).to_be_focused()
    assert page.evaluate("location.hash") == fragment


def test_a_phone_shows_the_whole_header_in_one_row(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE, ready=has_stage)
    expect(page.locator(".place")).to_have_text(["Course", "Sandbox", "Lab", "Teach", "More"])
    expect(page.locator("header")).to_have_css("height", "48px")
    page.click("#more > summary")
    for item in page.locator(".place, #open-compare, #share").all():
        expect(item).to_be_in_viewport(ratio=0.99)
        assert item.evaluate("item => item.offsetWidth") >= 36
    check_accessible(page, ".bar")

    page.set_viewport_size(SMALL)
    assert page.locator(".main-places").evaluate("links => links.scrollWidth <= links.clientWidth")
    expect(page.locator("#more").get_by_role("link", name="Teach")).to_be_visible()


def test_clients_and_buttons_have_clear_names(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    expect(page.locator("g.client[data-client=B]")).to_have_accessible_name(
        "B Ben Nothing yet key x Write a value, or read one."
    )
    # Voice control needs the visible words in the name.
    check_accessible(page, "#stage", rules=["label-content-name-mismatch"])
    page.locator("#set-w").fill("1")
    for claim in ("Reads can be stale", "Reads can go backward"):
        expect(page.get_by_role("button", name=f"Show me {claim}", exact=True)).to_be_visible()


def test_at_200_percent_a_lesson_shows_its_text_next_to_the_stage(server: Server, open_page: Open) -> None:
    page = open_page(server.address + LESSON, ZOOMED, ready=has_stage)
    step = page.locator(".step:not([hidden])")
    expect(step.locator("p").first).to_be_in_viewport(ratio=1)
    page.click("#lesson-next")
    expect(page.locator(".frame-count")).to_contain_text("2 of")
    expect(step.locator(".goal")).to_be_in_viewport(ratio=0.99)
    expect(page.locator("#stage")).to_be_in_viewport(ratio=0.99)
    page.click("#lesson-hint")
    expect(page.locator("#stage")).to_be_in_viewport(ratio=0.99)
    assert page.evaluate("document.documentElement.scrollWidth") <= ZOOMED["width"]


@pytest.mark.parametrize("path", ["sandbox", "lab/one-node", "linearizability", "teach", "join"])
def test_no_field_is_so_small_that_an_iphone_zooms_in_on_it(server: Server, browser: Browser, path: str) -> None:
    with browser.new_context(viewport=PHONE, has_touch=True) as context:
        page = context.new_page()
        page.goto(server.address + path)
        fields = page.locator("select, textarea, input:not([type]), input[type=text], input[type=number], .cm-content")
        (page.locator(".cm-content") if "lab" in path else fields.first).wait_for(state="attached")
        too_small = "all => all.filter((box) => parseFloat(getComputedStyle(box).fontSize) < 16).map(({ id }) => id)"
        assert fields.evaluate_all(too_small) == []


def test_a_student_needs_at_most_15_requests(server: Server, open_page: Open) -> None:
    week = new_class(server)
    week.go_live()
    page = open_page(f"{server.address}class/{week.id}/live#student={week.join('Anna')}", ready=has_stage)
    settled(page)
    names = page.evaluate("performance.getEntriesByType('resource').map(({ name }) => name)")
    assert len([page.url, *names]) <= 15
