"""With forced colors, what's current or chosen looks different from the rest."""

import pytest
from playwright.sync_api import Locator, expect

from tests.support.browser.learner import ready
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = pytest.mark.browser


def outline_of(element: Locator) -> str:
    return element.first.evaluate("element => getComputedStyle(element).outlineStyle")


def test_a_lesson_shows_its_task_its_step_and_the_next_control(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lessons/five-masters", ready=ready)
    page.emulate_media(forced_colors="active")
    page.click("#lesson-next")
    assert outline_of(page.locator(".task:visible")) == "solid"
    assert outline_of(page.locator(".frame-steps [aria-current]")) == "solid"
    assert outline_of(page.locator(".frame-steps button:not([aria-current])")) == "none"
    control = page.locator("[data-next-move]")
    assert outline_of(control) == "double"
    page.locator(".task:visible").first.press("Shift+Tab")
    expect(control).to_be_focused()
    assert outline_of(control) == "dashed"
