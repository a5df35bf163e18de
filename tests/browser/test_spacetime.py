"""The space-time diagram with a mouse and on a phone. tests/page/draw/spacetime.test.js checks what it draws."""

import re

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open, reveal
from tests.support.browser.runs import link
from tests.support.server import Server

pytestmark = pytest.mark.browser

# The width of the lanes' names.
LABELS = 44


def painted(page: Page) -> None:
    """Wait until the diagram fits its space and the visible range. Both change in the next frames."""
    page.wait_for_function(
        """async () => {
          const box = document.querySelector(".st-scroll");
          const { scrollLeft, clientHeight } = box;
          for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
          return box.scrollLeft === scrollLeft && box.clientHeight === clientHeight && quorumscope.due.size === 0;
        }"""
    )


def show(page: Page, view: str) -> None:
    reveal(page, f"#views [value={view}]").click()
    page.wait_for_selector(".st-label")
    painted(page)


def seen_from_the_start(page: Page) -> None:
    page.locator(".st-scroll").evaluate("(box) => { box.scrollLeft = 0; }")
    painted(page)
    page.wait_for_selector("[data-op=op1]", state="attached")


def selected(page: Page) -> dict | None:
    return page.evaluate("() => quorumscope.selection.thing")


def now_us(page: Page) -> float:
    return page.evaluate("() => quorumscope.view.at_us")


def on_the_way(page: Page, message: str) -> tuple[float, float]:
    """Return a point on a message's line, in window coordinates."""
    return page.locator(f"[data-flight={message}] .st-line").evaluate(
        """(line) => {
          const at = line.getPointAtLength(line.getTotalLength() * 0.6).matrixTransform(line.getScreenCTM());
          return [at.x, at.y];
        }"""
    )


def hidden_by_card(page: Page, selector: str) -> int:
    """Count the elements whose center is behind the card of the selected thing."""
    return page.locator(selector).evaluate_all(
        """(elements) => elements.filter((element) => {
          const { x, y, width, height } = element.getBoundingClientRect();
          return document.elementFromPoint(x + width / 2, y + height / 2)?.closest("#inspector");
        }).length"""
    )


def test_a_past_run_with_a_mouse_and_on_a_phone(server: Server, open_page: Open) -> None:
    page = open_page(link(server, scenario="overlap", until_ms=20))
    page.wait_for_function("() => !quorumscope.run.waiting")
    show(page, "spacetime")
    assert page.locator(".st-scroll").evaluate("(box) => box.scrollHeight <= box.clientHeight")
    seen_from_the_start(page)
    spilled = """(texts) => texts.filter((text) => {
      const [inner, outer] = [text.getBBox(), text.closest(".st-op").querySelector(".st-box").getBBox()];
      return inner.x < outer.x || inner.x + inner.width > outer.x + outer.width;
    }).map((text) => text.textContent)"""
    assert page.locator(".st-op text").evaluate_all(spilled) == []
    check_accessible(page, "#views", "#spacetime")

    with page.expect_download() as download:
        page.get_by_role("button", name="Download").click()
    with Image.open(download.value.path()) as figure:
        assert (figure.format, figure.width > 1500) == ("PNG", True)

    # Clicking or dragging on the axis moves the playhead.
    end_us = now_us(page)
    axis = page.locator(".st-ruler").bounding_box()
    page.mouse.click(axis["x"] + LABELS + 120, axis["y"] + 20)
    page.wait_for_function("(us) => quorumscope.view.at_us < us && !quorumscope.view.isLive", arg=end_us)
    first_us = now_us(page)
    page.mouse.down()
    page.mouse.move(axis["x"] + LABELS + 300, axis["y"] + 20, steps=4)
    page.mouse.up()
    page.wait_for_function(
        "(us) => quorumscope.view.at_us > us && quorumscope.view.at_us === quorumscope.playhead.now()", arg=first_us
    )
    moved_us = now_us(page)

    # The past of the event under the pointer is highlighted.
    reply = page.evaluate("quorumscope.timeline.flights.find(({ versions }) => versions[0].fields.role === 'reply').id")
    page.mouse.move(*on_the_way(page, reply))
    expect(page.locator(".st-reading")).to_contain_text(f"Received: {reply}")
    expect(page.locator(f"[data-flight={reply}].past")).to_be_attached()
    page.mouse.move(5, 5)
    expect(page.locator(".tracing")).to_have_count(0)

    # Everything can be selected, also where another mark is close.
    page.mouse.click(*on_the_way(page, "m1"))
    assert selected(page) == {"kind": "message", "id": "m1"}
    expect(page.locator("[data-flight=m1]")).to_have_class(re.compile("selected"))
    expect(page.locator("#inspector[data-kind=message]")).to_be_visible()
    assert hidden_by_card(page, ".st-label") == 0
    page.locator("[data-op=op1] .st-box").click(position={"x": 4, "y": 3})
    assert selected(page) == {"kind": "operation", "id": "op1"}
    expect(page.locator("#inspector[data-kind=operation]")).to_be_visible()
    assert hidden_by_card(page, ".st-label") == 0
    page.locator(".st-label[data-id=n1]").click()
    assert selected(page) == {"kind": "node", "id": "n1"}
    expect(page.locator(".st-label[data-id=n1]")).to_have_class(re.compile("selected"))
    assert now_us(page) == moved_us

    page.click("#inspector-close")

    # Below the axis, a finger scrolls, and a tap moves the playhead.
    page.set_viewport_size(PHONE)
    show(page, "spacetime")
    seen_from_the_start(page)
    page.locator(".st-scroll").scroll_into_view_if_needed()
    painted(page)
    assert page.evaluate("() => document.documentElement.scrollWidth <= innerWidth")
    box = page.locator(".st-scroll").bounding_box()
    tap = """([x, y]) => {
      const target = document.elementFromPoint(x, y);
      const how = { clientX: x, clientY: y, pointerType: "touch", bubbles: true, button: 0 };
      target.dispatchEvent(new PointerEvent("pointerdown", how));
      target.dispatchEvent(new PointerEvent("pointerup", how));
    }"""
    page.evaluate(tap, [box["x"] + LABELS + 20, box["y"] + box["height"] - 2])
    page.wait_for_function("(us) => quorumscope.view.at_us < us", arg=moved_us)
