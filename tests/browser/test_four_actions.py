"""Write, read, crash, and gossip: each takes one click, with the cluster in view and no scrolling."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.support.browser.firefox import firefox
from tests.support.browser.gestures import Keys
from tests.support.browser.pages import DESKTOP, IS_QUIET, PHONE, Open
from tests.support.browser.virtual_time import UNTIL_QUIET
from tests.support.jobs import wait_until
from tests.support.server import Server

pytestmark = pytest.mark.browser


# With this seed, the first read from one node asks n5.
SEED = 15
READS_MAX = 30

# The places of the buttons, the nodes, and the caption, and whether the page shows all of each.
PLACES = """[...document.querySelectorAll(
  "#caption, #stage .node .body, #stage [data-switch], .stage-actions button, #gossip, #network, #restart-all"
)].map((part) => {
  const { left, top, right, bottom } = part.getBoundingClientRect();
  const [x, y] = [(left + right) / 2, (top + bottom) / 2];
  const found = document.elementFromPoint(x, y);
  const isFree = part.localName === "button" ? part.contains(found) : found?.closest(".world") != null;
  return { x, y, isInSight: isFree && left >= 0 && top >= 0 && right <= innerWidth && bottom <= innerHeight };
})"""


class Story:
    """A stale read and its repair, in any browser."""

    def __init__(self, evaluate: Callable[[str], Any], press: Callable[[str], None]) -> None:
        self.evaluate = evaluate
        self._press = press
        self.wait("document.querySelector('.stage-actions button:enabled')")
        evaluate("document.fonts.ready.then(() => true)")
        self.wait(IS_QUIET)
        self.places = evaluate(PLACES)
        assert len(self.places) == 1 + 5 + 5 + 6 + 3
        assert all(place["isInSight"] for place in self.places)

    def wait(self, condition: str) -> None:
        wait_until(lambda: self.evaluate(f"Boolean({condition})"))

    def press(self, selector: str, result: str) -> None:
        """Press once, wait for the result, and check that nothing has moved or is covered."""
        self._press(selector)
        self.evaluate(UNTIL_QUIET)
        self.wait(f"({result}) && {IS_QUIET}")
        # Firefox measures a dashed outline a hundredth of a pixel differently.
        assert self.evaluate(PLACES) == [pytest.approx(place, abs=0.1) for place in self.places]

    def operate(self, client: str, name: str) -> str:
        """Return the outcome on the client's card."""
        count = self.evaluate("quorumscope.timeline.invoked.length") + 1
        has_begun = f"quorumscope.view.scene.operations[0]?.[0] === 'op{count}'"
        self.press(f".stage-actions[data-client={client}] [data-do={name}]", has_begun)
        return self.evaluate(f"document.querySelector('#stage g.client[data-client={client}]').dataset.outcome")

    def play(self) -> None:
        n5 = "document.querySelector('#stage g.node[data-node=n5]').dataset"
        self.press("[data-switch=n5]", f"{n5}.status === 'down'")
        assert self.operate("A", "write") == "ok"
        self.press("[data-switch=n5]", f"{n5}.status === 'up' && {n5}.version === '0'")
        assert any(self.operate("B", "read-one") == "stale" for _ in range(READS_MAX))
        self.press("#gossip", f"{n5}.version === '1'")
        assert self.operate("B", "read-one") == "ok"
        self._press("#stage g.node[data-node=n1]")
        self.wait("document.querySelector('#inspector').checkVisibility()")
        self.press("#inspector-close", "!document.querySelector('#inspector').checkVisibility()")
        self.press("#network", "quorumscope.view.scene.partition.length === 2")
        self.press("#network", "quorumscope.view.scene.partition.length === 0")


def play_with_pointer(evaluate: Callable[[str], Any], click: Callable[[float, float], None]) -> None:
    """Click at coordinates, because a locator would scroll to its element."""

    def press(selector: str) -> None:
        box = evaluate(f"document.querySelector({json.dumps(selector)}).getBoundingClientRect().toJSON()")
        click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)

    Story(evaluate, press).play()


@pytest.mark.browser(quick=True)
def test_the_story_with_a_pointer(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/five-nodes?seed={SEED}", PHONE)
    play_with_pointer(page.evaluate, page.mouse.click)
    page.click("#stage g.node[data-node=n1]")
    expect(page.locator("#inspector-title")).to_be_in_viewport(ratio=1)
    expect(page.locator("#inspector-body .button").first).to_be_in_viewport(ratio=1)


@pytest.mark.release("pages")
def test_the_story_with_the_keyboard(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/five-nodes?seed={SEED}", DESKTOP)

    def press(selector: str) -> None:
        Keys(page).go_to(page.locator(selector))
        page.keyboard.press("Enter")

    Story(page.evaluate, press).play()


@pytest.mark.release("firefox")
def test_the_story_in_firefox(server: Server, tmp_path: Path) -> None:
    with firefox(tmp_path) as tab:
        tab.open(f"{server.address}scenario/five-nodes?seed={SEED}", DESKTOP)
        play_with_pointer(tab.evaluate, tab.click)
        assert tab.errors == []
