"""What a visitor needs first is in sight when a page opens, in each window that people have."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.layout import WINDOWS, window
from tests.support.browser.pages import DESKTOP, PHONE, Open, laid_out
from tests.support.server import Server

pytestmark = pytest.mark.browser

_OUT_OF_SIGHT = """selectors => selectors.filter((selector) => {
  const { left, top, right, bottom } = document.querySelector(selector).getBoundingClientRect();
  return top === bottom || left < 0 || top < 0 || right > innerWidth + 1 || bottom > innerHeight + 1;
})"""


def out_of_sight(page: Page, *selectors: str) -> dict[str, list[str]]:
    """Return the selectors whose first element is hidden or reaches past the window's edge, by window."""
    for selector in selectors:
        page.locator(selector).first.wait_for(state="attached")
    found = {}
    for size in WINDOWS:
        page.set_viewport_size(window(size))
        # The card only moves with the next frame.
        laid_out(page)
        found[size] = page.evaluate(_OUT_OF_SIGHT, list(selectors))
    return {size: missing for size, missing in found.items() if missing}


def test_the_sandbox_shows_its_cluster_its_time_and_its_starting_points(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, DESKTOP)
    expect(page.locator("#add-node")).to_be_in_viewport(ratio=1)
    assert out_of_sight(page, "#caption", "#stage", "#gossip", "#run", "#scrub", "#views", "#scenario") == {}

    page.click("#stage g.node[data-node=n1] .body", force=True)
    assert out_of_sight(page, "#stage", "#inspector-close", "#inspector-body .button") == {}


def test_a_card_is_in_the_same_place_whatever_the_window_was_before(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, DESKTOP)
    page.click("#stage g.node[data-node=n1] .body", force=True)
    page.wait_for_selector("#inspector-body .button")
    boxes = []
    for size_before in ("1366x650", "390x664"):
        for size in (size_before, "844x390"):
            page.set_viewport_size(window(size))
            laid_out(page)
        boxes.append(page.locator("#inspector").bounding_box())
    assert boxes[0] == boxes[1]


def test_a_phone_can_start_a_class_from_the_sandbox(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE)
    page.click("#more > summary")
    page.get_by_role("button", name="Use in class…").click()
    expect(page.locator("dialog[open]")).to_be_in_viewport(ratio=1)


def test_the_home_page_shows_its_first_button_and_each_figure_fits(server: Server, open_page: Open) -> None:
    page = open_page(server.address, DESKTOP, ready=bool)
    assert out_of_sight(page, ".opening .stage", ".opening .figure-buttons .button") == {}

    for size in WINDOWS:
        page.set_viewport_size(window(size))
        laid_out(page)
        tallest = max(page.locator("figure").evaluate_all("figures => figures.map((figure) => figure.offsetHeight)"))
        contents_bar = page.locator("#essay-contents > summary").evaluate("summary => summary.offsetHeight")
        assert tallest + contents_bar <= window(size)["height"], size


@pytest.mark.usefixtures("built_lab")
def test_the_lab_shows_its_task_and_its_main_button(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab", DESKTOP, ready=bool)
    assert out_of_sight(page, "#exercise-title", "#text p", "#break") == {}
