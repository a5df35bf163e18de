"""The stage with a mouse, and on screens of different sizes. tests/page/stage.test.js checks what it shows."""

import pytest
from playwright.sync_api import Locator, Page, expect

from engine.commands import AddClient, AddNode
from tests.support.browser.pages import PHONE, Open
from tests.support.browser.runs import Configure, Hold, Write, link
from tests.support.browser.sandbox import at, resize
from tests.support.server import Server

pytestmark = pytest.mark.browser

# Clients that overlap a node.
CLIENTS_ON_NODES = """() => {
  const box = (body) => body.getBoundingClientRect();
  const nodes = [...document.querySelectorAll("#stage .node > .body")].map(box);
  return [...document.querySelectorAll("#stage .client")].filter((client) => {
    const { left, right, top, bottom } = box(client.querySelector(".body"));
    return nodes.some((node) => {
      const [x, y, r] = [(node.left + node.right) / 2, (node.top + node.bottom) / 2, node.width / 2];
      const [dx, dy] = [Math.max(left - x, 0, x - right), Math.max(top - y, 0, y - bottom)];
      return Math.hypot(dx, dy) < r + 4;
    });
  }).map((client) => client.dataset.client);
}"""


def names_over_each_other(page: Page) -> list[str]:
    """Return names that are partly covered by other names."""
    return page.evaluate(
        """() => {
          const names = [...document.querySelectorAll("#stage .node .name")].filter((name) => name.textContent);
          const boxes = names.map((name) => name.getBoundingClientRect());
          const over = (a, b) => a !== b && a.left < b.right && b.left < a.right
            && a.top + 2 < b.bottom - 2 && b.top + 2 < a.bottom - 2;
          return names.filter((_, i) => boxes.some((box) => over(boxes[i], box))).map((name) => name.textContent);
        }"""
    )


def node(page: Page, name: str) -> Locator:
    return page.locator(f"#stage [data-node={name}]")


def outside_or_touching(page: Page) -> list[str]:
    """Return nodes and clients that leave the stage or overlap."""
    return page.evaluate(
        """() => {
          const stage = document.querySelector("#stage > svg").getBoundingClientRect();
          const boxes = [...document.querySelectorAll("#stage :is(.node, .client) > .body")].map((body) => {
            const { left, top, right, bottom } = body.getBoundingClientRect();
            const round = body.tagName === "circle";
            const [x, y, r] = [(left + right) / 2, (top + bottom) / 2, (right - left) / 2];
            return { name: body.parentElement.textContent, left, top, right, bottom, round, x, y, r };
          });
          const bad = boxes.filter((b) =>
            b.left < stage.left || b.top < stage.top || b.right > stage.right || b.bottom > stage.bottom);
          const clamp = (value, low, high) => Math.max(low, Math.min(high, value));
          // How far the middle of a is from b, a circle or a square.
          const away = (a, b) => (b.round
            ? Math.hypot(a.x - b.x, a.y - b.y) - b.r
            : Math.hypot(a.x - clamp(a.x, b.left, b.right), a.y - clamp(a.y, b.top, b.bottom)));
          const near = (a, b) => a !== b && away(a, b) < a.r;
          return [...bad, ...boxes.filter((a) => boxes.some((b) => near(a, b)))].map((b) => b.name);
        }"""
    )


def test_fifty_nodes_fit(server: Server, open_page: Open) -> None:
    more = [*[(0, AddNode())] * 45, *[(0, AddClient())] * 24]
    page = open_page(link(server, (0, Configure(n=1, w=1, r=1)), *more, until_ms=400))
    expect(page.locator("#stage .node")).to_have_count(50)
    expect(page.locator("#stage .client")).to_have_count(26)
    assert outside_or_touching(page) == []
    resize(page, **PHONE)
    assert outside_or_touching(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    resize(page, 320, 640)
    assert names_over_each_other(page) == []


def test_everything_can_be_selected_and_cut_off_with_the_mouse(server: Server, open_page: Open) -> None:
    page = open_page(link(server, (0, Write("A", "x", "apple")), (0.2, Hold("m1")), until_ms=0.3))
    held = page.locator("#stage [data-message=m1]")
    node(page, "n2").click()
    expect(node(page, "n2")).to_have_attribute("aria-pressed", "true")
    page.locator("#stage [data-link='n2>n4']").click()
    expect(page.locator("#stage [data-link='n2>n4']")).to_have_attribute("aria-pressed", "true")
    held.click()
    expect(held).to_have_attribute("aria-pressed", "true")
    page.locator("#stage [data-client=B]").click(button="right")
    expect(page.locator("#thing-menu")).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.locator("#thing-menu")).to_be_hidden()
    page.mouse.click(*at(page, 0.02, 0.02))
    expect(page.locator("#stage [aria-pressed=true]")).to_have_count(0)

    # A line across the ring cuts the network there, unless the user cancels it.
    for end in ("cancel", "cut"):
        page.mouse.move(*at(page, 0.43, 0.02))
        page.mouse.down()
        page.mouse.move(*at(page, 0.5, 0.5), steps=6)
        page.mouse.move(*at(page, 0.5, 0.97), steps=6)
        expect(page.locator("#stage .stroke")).to_have_count(1)
        sides = page.evaluate(
            "() => ['0', '1'].map((side) => [...document.querySelectorAll(`#stage [data-side='${side}']`)]"
            ".map((actor) => actor.dataset.node ?? actor.dataset.client).sort())"
        )
        assert sorted(sides) == [["A", "n4", "n5"], ["B", "n1", "n2", "n3"]]
        if end == "cancel":
            page.keyboard.press("Escape")
        page.mouse.up()
        expect(page.locator("#stage :is(.stroke, [data-side])")).to_have_count(0)
    expect(page.locator("#stage .island")).to_have_count(2)
    # Canceling sent nothing.
    assert page.evaluate("quorumscope.run.timeline.versions('partition', 'partition').length") == 1

    # With both views, there's less room.
    page.locator(".view").filter(has=page.locator("[value=both]")).click()
    for height in (720, 800, 960):
        resize(page, 1280, height)
        assert outside_or_touching(page) == []
        assert page.evaluate(CLIENTS_ON_NODES) == []
