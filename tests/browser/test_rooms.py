"""An open page survives outages (tests/page/sandbox/sandbox.test.js tests rooms with several viewers)."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open, address_of, arrived, faster, live, reveal, shown_text
from tests.support.browser.sandbox import act, card, toggle, until_versions
from tests.support.server import Server, StartServer

pytestmark = pytest.mark.browser


def world(page: Page) -> dict:
    """Return everything that the page shows of the room, after it has loaded the history and drawn it."""
    # The time controls take room from the stage, so every page has to show them.
    for control in ("#operations", "#step"):
        reveal(page, control)
    page.wait_for_function(
        """() => {
          const { due, drawn, run, timeline, view } = window.quorumscope;
          return !run.waiting && !due.size && view && drawn.changes === timeline.changesBy(view.at_us);
        }"""
    )
    return page.evaluate(
        """() => {
          const texts = (css) => [...document.querySelectorAll(css)].map((e) => e.textContent);
          return {
            clock: texts("#clock"),
            nodes: texts("g.node"),
            clients: texts("g.client"),
            messages: [...document.querySelectorAll("g.message")]
              .map((m) => `${m.dataset.message} ${m.dataset.type} ${m.getAttribute("transform")}`).sort(),
            operations: texts("#operations li"),
            log: texts("#log li"),
            settings: ["n", "w", "r"].map((name) => document.getElementById(`set-${name}`).value),
            pace: [...texts("#run"), ...texts("#reading")],
          };
        }"""
    )


def pause(page: Page) -> None:
    page.click("#run")
    expect(page.locator("#link")).to_have_text("Paused")


@pytest.mark.release("pages")
def test_a_room_survives_sigkill(own_server: StartServer, open_page: Open) -> None:
    server = own_server()
    page = open_page(server.sandbox)
    faster(page)
    act(page, "A", "write", "apple")
    until_versions(page, 1, 1, 1, 1, 1)
    toggle(page, "n3")
    act(page, "B", "write", "pear")
    expect(card(page, "op2")).to_have_attribute("data-outcome", "ok")
    pause(page)
    act(page, "A", "read")
    expect(card(page, "op3")).to_have_attribute("data-outcome", "pending")
    stood_us = page.evaluate("quorumscope.playhead.limit_us")
    reveal(page, "#step").click()
    page.wait_for_function("stood_us => quorumscope.playhead.limit_us > stood_us", arg=stood_us)
    arrived(page)
    before = world(page)
    server.kill()
    expect(page.locator("#link")).to_have_text("Connection lost. Reconnecting…")

    server.start()
    # The open page reconnects automatically, and a new one sees the same.
    live(page)
    expect(page.locator("#link")).to_have_text("Paused")
    newcomer = open_page(address_of(page))
    arrived(page)
    arrived(newcomer)
    assert world(newcomer) == before
    assert world(page) == before
    page.click("#run")
    act(page, "A", "write", "plum")
    expect(card(page, "op4")).to_have_attribute("data-outcome", "ok")
    expect(card(newcomer, "op4")).to_have_attribute("data-outcome", "ok")


def test_a_part_that_cant_load_says_so_and_the_page_goes_on(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.context.set_offline(True)
    page.keyboard.press("?")
    expect(shown_text(page, "Couldn’t load this part of the page.")).to_be_attached()
    page.keyboard.press("Escape")
    page.context.set_offline(False)
    toggle(page, "n3")
    expect(page.locator("#stage g.node[data-node=n3]")).to_have_attribute("data-status", "down")
