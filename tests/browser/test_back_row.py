"""Try to break the page: go back and forth, and stop the server."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open, live, reveal
from tests.support.browser.sandbox import card, card_of, forked, moment, room, where, written
from tests.support.server import Server, StartServer

pytestmark = pytest.mark.browser

# Every version of every entity in the page's timeline, and every note. `fresh` loads the history again.
COURSE = """async (fresh) => {
  let { timeline, room } = quorumscope.run;
  if (fresh) {
    const module = new URL("../../../js/model/history.js", document.querySelector("script[src$='_page.js']").src);
    ({ timeline } = await (await import(module)).history(`/r/${room}/history`));
  }
  const { kinds, notes, invoked, turns } = timeline;
  const entities = [...kinds].flatMap(([kind, all]) => [...all].map(([id, versions]) => [`${kind} ${id}`, versions]));
  return { ...Object.fromEntries(entities), notes, invoked, turns };
}"""


def same_course(page: Page) -> None:
    """Check that the page has the same history as a new visitor gets."""
    mine, fresh = page.evaluate(COURSE, False), page.evaluate(COURSE, True)
    assert mine.keys() == fresh.keys()
    assert not [name for name in mine if mine[name] != fresh[name]]


def until_known(page: Page) -> None:
    page.wait_for_function("!quorumscope.run.waiting && quorumscope.timeline.from_us === 0")


def be_in(page: Page, expected: str) -> None:
    """Wait until the page is in this room, and its address says so."""
    page.wait_for_function("(wanted) => quorumscope.joined.room === wanted", arg=expected)
    assert room(page) == expected


@pytest.mark.release("pages")
def test_back_and_forward_switch_between_branches(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    written(page)
    reveal(page, "#scrub").fill("0")
    first = forked(page)
    second = room(page)
    expect(card(page, "op1")).to_contain_text("pear")
    # The branch is paused, like the original.
    reveal(page, "#step").click()
    for _ in range(2):
        # There's nothing to go back to before that.
        until_known(page)
        reveal(page, "#back").click()
        expect(where(page)).to_have_text("In the past")
        page.go_back()
        expect(card(page, "op1")).to_contain_text("apple")
        expect(where(page)).to_have_text("Paused")
        be_in(page, first)
        page.go_forward()
        expect(card(page, "op1")).to_contain_text("pear")
        be_in(page, second)


@pytest.mark.release("pages")
def test_losing_the_connection_changes_neither_focus_nor_moment(own_server: StartServer, open_page: Open) -> None:
    server = own_server()
    page = open_page(server.sandbox)
    written(page)
    reveal(page, "#turn-back").click()
    reveal(page, "#turn-back").click()
    reveal(page, "#step").click()
    shown = moment(page)
    nodes = page.locator("#stage g.node").all_text_contents()
    typed = card_of(page, "A").locator("#value")
    typed.fill("half a val")
    server.kill()
    expect(typed).to_be_disabled()
    # The page doesn't send this later.
    page.evaluate("void quorumscope.actions.crash('n1')")
    server.start()
    live(page)
    until_known(page)
    expect(typed).to_be_focused()
    page.keyboard.type("ue")
    expect(typed).to_have_value("half a value")
    assert moment(page) == shown
    assert page.locator("#stage g.node").all_text_contents() == nodes
    expect(page.locator("#branch-count")).to_have_text("1")
    same_course(page)
