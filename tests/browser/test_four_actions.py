"""Write, read, crash, and gossip: each takes one click, with the cluster in view and no scrolling."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.firefox import firefox
from tests.support.browser.gestures import Keys
from tests.support.browser.pages import DESKTOP, IS_QUIET, PHONE, Open
from tests.support.browser.sandbox import card_of
from tests.support.browser.virtual_time import UNTIL_QUIET
from tests.support.jobs import wait_until
from tests.support.server import Server

pytestmark = pytest.mark.browser

SCREENS = pytest.mark.parametrize(
    "viewport", [pytest.param(DESKTOP, marks=pytest.mark.release("pages")), PHONE], ids=["desktop", "phone"]
)

# With this seed, the first read from one node asks n5. With the other, it's a later one.
SEED_SOON, SEED_LATER = 15, 1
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
@SCREENS
def test_the_story_with_a_pointer(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(f"{server.address}scenario/five-nodes?seed={SEED_SOON}", viewport)
    play_with_pointer(page.evaluate, page.mouse.click)
    page.click("#stage g.node[data-node=n1]")
    expect(page.locator("#inspector-title")).to_be_in_viewport(ratio=1)
    expect(page.locator("#inspector-body .button").first).to_be_in_viewport(ratio=1)


@pytest.mark.parametrize("viewport", [DESKTOP, PHONE], ids=["desktop", "phone"])
def test_a_write_fails_with_a_leader_and_is_ok_without(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(server.sandbox, viewport)
    page.evaluate("quorumscope.connection.command({type: 'set_speed', speed: 0.03})")
    write, ada = ".stage-actions[data-client=A] [data-do=write]", "#stage g.client[data-client=A]"
    for selector, shown, text in (
        ("#strategy label:has([value=leader])", "#stage .foot", "leader"),
        (write, f"{ada}[data-outcome=ok]", "apple"),
        ("[data-switch=n1]", "#stage .down .foot", "leader"),
        (write, f"{ada}[data-outcome=fail]:has(+ .sockets [data-socket=n1])", "plum"),
        ("#strategy label:has([value=client])", "#stage:not(:has(.foot)) [data-node=n2]", "apple"),
        (write, f"{ada}[data-outcome=ok]", "plum v2"),
    ):
        expect(page.locator(selector)).to_be_in_viewport(ratio=1)
        page.click(selector)
        expect(page.locator(shown)).to_contain_text(text)
        expect(page.locator(shown)).to_be_in_viewport(ratio=0.99)
        page.wait_for_function(IS_QUIET)
        assert page.evaluate("scrollY") == 0
        if selector.startswith("[data-switch"):
            check_accessible(page)


def test_the_offer_to_start_over_works_with_the_keyboard(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/ring", PHONE)
    page.click("#strategy label:has([value=leader])")
    expect(page.get_by_role("button", name="Cancel")).to_be_focused()
    expect(page.locator("#start-over")).to_be_in_viewport(ratio=1)
    check_accessible(page, "#start-over")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(page.locator("#strategy [value=leader]")).to_be_checked()


@pytest.mark.release("pages")
@SCREENS
def test_the_story_with_the_keyboard(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(f"{server.address}scenario/five-nodes?seed={SEED_SOON}", viewport)

    def press(selector: str) -> None:
        Keys(page).go_to(page.locator(selector))
        page.keyboard.press("Enter")
        if "data-do" not in selector:
            check_accessible(page)

    Story(page.evaluate, press).play()


@pytest.mark.release("firefox")
@SCREENS
def test_the_story_in_firefox(server: Server, tmp_path: Path, viewport: dict) -> None:
    with firefox(tmp_path) as tab:
        tab.open(f"{server.address}scenario/five-nodes?seed={SEED_LATER}", viewport)
        play_with_pointer(tab.evaluate, tab.click)
        assert tab.errors == []


def test_on_a_phone_a_write_of_an_own_value_plays_in_sight(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE)
    form = card_of(page, "A")
    form.locator("#value").fill("mine")
    expect(form.locator("[data-do=write]")).to_be_in_viewport(ratio=1)
    page.keyboard.press("Enter")
    expect(page.locator("#caption")).to_contain_text("mine")
    expect(page.locator("#caption")).to_be_in_viewport(ratio=1)
    expect(page.locator("#stage")).to_be_in_viewport(ratio=0.99)
    expect(page.locator("#inspector")).to_be_hidden()


def test_a_phone_has_the_reason_and_names_the_majority(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, {"width": 390, "height": 664})
    expect(page.locator("#caption .detail")).to_be_in_viewport(ratio=1)
    expect(page.locator(".stage-actions [data-do=read]")).to_have_text(2 * ["Read majority"])
    expect(page.locator("#let-it-run")).to_be_in_viewport(ratio=1)


def test_the_guarantees_warn_of_read_one_and_the_panel_fits(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, DESKTOP)
    warning = page.locator("[data-guarantee=fresh_reads]").get_by_text("“Read one” gives this up.")
    expect(warning).to_be_visible()
    assert page.locator("#panel").evaluate("panel => panel.scrollHeight - panel.clientHeight") == 0
    page.locator("#set-w").fill("5")
    expect(warning).to_be_hidden()
