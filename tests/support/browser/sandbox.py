"""Use the sandbox in a real browser, and read what it shows."""

import re

from playwright.sync_api import Download, Locator, Page, expect

from tests.support.browser.pages import address_of, arrived, gone_from, settled
from tests.support.browser.virtual_time import pass_time, run_until_quiet


def button(page: Page, client: str, what: str) -> Locator:
    """Return a button on a client's card: write, read, or read-one."""
    return page.locator(f"#stage .stage-actions[data-client={client}] [data-do={what}]")


def switch(page: Page, node: str) -> Locator:
    return page.locator(f"#stage [data-switch={node}]")


def card_of(page: Page, client: str) -> Locator:
    """Open a client's card, and return its form."""
    form = page.locator(f"#inspector:not([hidden]) form[data-client={client}]")
    if not form.count():
        page.locator(f"#stage g.client[data-client={client}] .name").click()
    return form


def act(page: Page, client: str, what: str, value: str | None = None) -> None:
    """Press a button on a client's card, or write another value with its form."""
    if value is None or button(page, client, what).locator(f"text='{value}'").count():
        button(page, client, what).click()
    else:
        form = card_of(page, client)
        form.locator("#value").fill(value)
        form.locator(f"[data-do={what}]").click()


def toggle(page: Page, *nodes: str) -> None:
    """Crash or restart nodes with their switches."""
    for node in nodes:
        was_on = switch(page, node).is_checked()
        switch(page, node).click()
        expect(switch(page, node)).to_be_checked(checked=not was_on)


def run_for(page: Page, *, beats: float) -> None:
    """Let the traffic run for this long, and pause."""
    traffic = "quorumscope.run.timeline.at('traffic', 'traffic', Infinity)"
    page.wait_for_function(traffic)
    beat_us = page.evaluate(f"{traffic}.shared_beat_us ?? {traffic}.beat_us")
    pass_time(page, beats * beat_us / 1000)


def card(page: Page, operation: str):
    page.locator("#history").evaluate("row => { row.open = true; }")
    return page.locator(f"[data-operation={operation}]")


def until_versions(page: Page, *expected: int) -> None:
    page.wait_for_function(
        """wanted => JSON.stringify(wanted) === JSON.stringify(
          [...document.querySelectorAll('#stages g.node')].map((node) => Number(node.dataset.version))
        )""",
        arg=list(expected),
    )


DRAWN = """() => new Promise((tell) => requestAnimationFrame(() => requestAnimationFrame(
  () => tell(Number(document.querySelector("#stage > svg").dataset.nowUs)))))"""


def moment(page: Page) -> float:
    """Return the moment on display in µs, after pending changes are drawn."""
    return page.evaluate(DRAWN)


def where(page: Page) -> Locator:
    return page.locator("#where")


def stand(page: Page) -> None:
    """Pause the room. Wait until the page has its history and shows the current time."""
    page.click("#run")
    expect(page.locator("#run")).to_have_text("Play")
    arrived(page)
    page.wait_for_function("!quorumscope.run.waiting")


def at(page: Page, across: float, down: float) -> tuple[float, float]:
    """Return a point of the stage. ``across`` and ``down`` are fractions of its size."""
    box = page.locator("#stage > svg").bounding_box()
    assert box is not None
    return box["x"] + box["width"] * across, box["y"] + box["height"] * down


def resize(page: Page, width: int, height: int) -> None:
    """Resize the window, and wait until the stage fits."""
    page.set_viewport_size({"width": width, "height": height})
    page.wait_for_function(
        """([width, height]) => {
          const [box, svg] = [document.querySelector("#stage"), document.querySelector("#stage > svg")];
          const off = [box.clientWidth - svg.getAttribute("width"), box.clientHeight - svg.getAttribute("height")];
          return innerWidth === width && innerHeight === height && off.every((by) => Math.abs(by) <= 1);
        }""",
        arg=[width, height],
    )
    settled(page)


def written(page: Page) -> None:
    act(page, "A", "write", "apple")
    run_until_quiet(page)
    until_versions(page, 1, 1, 1, 1, 1)
    stand(page)


def branch(page: Page, room: str) -> Locator:
    return page.locator(f"#branch-tree article[data-room='{room}']")


def room(page: Page) -> str:
    return page.evaluate("quorumscope.joined.room")


def forked(page: Page) -> str:
    """Write in the past, and return the original room."""
    address, original = address_of(page), room(page)
    act(page, "B", "write", "pear")
    gone_from(page, address)
    expect(page.locator("#branch-count")).to_have_text("2")
    return original


def open_dialog(page: Page) -> None:
    page.click("#share")
    expect(page.locator("#share-digest")).to_have_text(re.compile("^[0-9a-f]{32}$"))


def take(page: Page, what: str) -> Download:
    with page.expect_download() as downloading:
        page.locator(what).click()
    return downloading.value


# Each message's position on the curve of its path, compared with (now - sent) / (due - sent).
SAMPLE = """() => {
  const numbers = (element, name) => element.getAttribute(name).match(/-?[\\d.]+/g).map(Number);
  const now = Number(document.querySelector("#stage > svg").dataset.nowUs);
  return [...document.querySelectorAll("g.message")].map((dot) => {
    const { message, sentUs, dueUs } = dot.dataset;
    const curve = numbers(document.querySelector(`[data-path=${message}] .ahead`), "d").slice(2, 10);
    const gone = Math.min(1, Math.max(0, (now - sentUs) / (dueUs - sentUs)));
    const weights = [(1 - gone) ** 3, 3 * (1 - gone) ** 2 * gone, 3 * (1 - gone) * gone ** 2, gone ** 3];
    const along = (axis) => weights.reduce((sum, weight, i) => sum + weight * curve[2 * i + axis], 0);
    const [x, y] = numbers(dot, "transform");
    return { gone, off: Math.hypot(x - along(0), y - along(1)) };
  });
}"""
