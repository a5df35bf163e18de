"""Toasts, and selections in the system's colors."""

import pytest

from tests.support.browser.pages import DESKTOP, PHONE, Open, settled
from tests.support.server import Server

pytestmark = pytest.mark.browser

SMALL = {"width": 320, "height": 640}


@pytest.mark.parametrize(
    "viewport", [PHONE, *(pytest.param(size, marks=pytest.mark.long) for size in (DESKTOP, SMALL))]
)
def test_a_toast_does_not_cover_the_stage_and_selections_are_visible(
    server: Server, open_page: Open, viewport: dict
) -> None:
    page = open_page(server.sandbox, viewport=viewport)
    page.evaluate("quorumscope.actions.send({ type: 'crash', node: 'n99' })")
    toast = page.locator(".toast").bounding_box()
    stage = page.locator("#stage").bounding_box()
    assert toast["y"] + toast["height"] <= stage["y"]
    assert toast["x"] >= 0
    assert toast["x"] + toast["width"] <= viewport["width"]

    page.emulate_media(forced_colors="active")
    settled(page)
    styles = [
        page.locator(each).first.evaluate("(it) => getComputedStyle(it).backgroundColor")
        for each in (".view:has(:checked)", ".view:not(:has(:checked))")
    ]
    assert styles[0] != styles[1]
