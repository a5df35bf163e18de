"""The hash ring, in a real layout (tests/page/rooms/ring.test.js tests what it says)."""

import pytest
from playwright.sync_api import expect

from engine.model.commands import AddNode, Configure, Crash
from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import Open, reveal
from tests.support.browser.runs import packed
from tests.support.server import Server

pytestmark = pytest.mark.browser

# The labels that overlap another or leave the picture.
MISPLACED = """svg => {
  const frame = svg.getBoundingClientRect();
  const boxes = [...svg.querySelectorAll("text")].map((text) => [text.textContent, text.getBoundingClientRect()]);
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const isInside = (a) => a.left >= frame.left && a.right <= frame.right && a.top >= frame.top;
  return boxes.filter(([, a]) => !isInside(a) || boxes.some(([, b]) => a !== b && overlap(a, b))).map(([text]) => text);
}"""


@pytest.mark.release("pages")
def test_a_crowded_ring_is_readable_and_accessible(server: Server, open_page: Open) -> None:
    commands = [*42 * [(0, AddNode())], (0, Configure(n=12)), (1, Crash("n2"))]
    run = packed(*commands, until_ms=2, scenario="three-of-eight")
    page = open_page(f"{server.address}run#{run}", {"width": 390, "height": 800}, "dark")
    reveal(page, "#views [value=ring]").check()
    expect(page.locator("#ring .stop")).to_have_count(9, timeout=60_000)
    assert page.locator("#ring svg").evaluate(MISPLACED) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
    check_accessible(page, "#ring")
