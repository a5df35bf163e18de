"""Every visible control does something that can be seen: in the sandbox, in a presentation, and in a class."""

import pytest
from playwright.sync_api import Page

from tests.support.browser.lecture_hall import LAPTOP, knock, offers
from tests.support.browser.pages import Open, arrived, live
from tests.support.browser.presses import Place, press_all
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser

ROWS = ("faults", "measure", "settings-requests", "settings-repair", "settings-network", "settings-conflicts")
THINGS = (("node", "n2"), ("client", "A"), ("message",), ("link", "A>n2"), ("operation", "op2"))
CARDS = [Place("#inspector", thing=thing) for thing in THINGS]
HAS_ENDED = "id => quorumscope.timeline.at('operation', id, Infinity)?.outcome === 'ok'"
SHOWS_ITS_ROOM = """() => {
  const { run, connection, view } = quorumscope;
  return run.room === connection.room && view.timeline === run.timeline && view.scene.operations.length === 0;
}"""
TIME = Place("#time-more", ("#time-toggle",))


def rows(*opens: str) -> list[Place]:
    more = (*opens, "#more-rows > summary")
    return [
        Place("#history > :not(summary)", (*opens, "#history > summary")),
        *(Place(f"#{row} > :not(summary)", (*more, f"#{row} > summary")) for row in ROWS),
        Place("#panel", more),
    ]


def send(page: Page, *commands: dict) -> None:
    for command in commands:
        answer = page.evaluate("command => quorumscope.connection.command(command)", command)
        assert "error" not in answer, answer


def cause_a_stale_read(page: Page) -> None:
    """Leave a paused cluster with a stale read, a node that's down, a changed setting, and a write in flight."""
    send(page, {"type": "set_speed", "speed": 1}, {"type": "crash", "node": "n5"})
    send(page, {"type": "write", "client": "A", "key": "x", "value": "apple"})
    page.wait_for_function(HAS_ENDED, arg="op1")
    send(page, {"type": "restart", "node": "n5"}, {"type": "read", "client": "B", "key": "x", "read_from": "n5"})
    page.wait_for_function(HAS_ENDED, arg="op2")
    send(page, {"type": "pause"}, {"type": "crash", "node": "n4"}, {"type": "configure", "retries": 1})
    send(page, {"type": "write", "client": "A", "key": "x", "value": "plum"}, {"type": "set_speed", "speed": 0.01})
    arrived(page)
    page.wait_for_function("quorumscope.view.scene.operations.length === 3")


def start(page: Page, event: str, request: dict) -> None:
    """Switch to a new run."""
    page.evaluate(
        """async ([event, request]) => {
          await presses.tidy();
          await quorumscope.connection.join(event, request);
        }""",
        [event, request],
    )
    # The first frame of the new room can come after the answer.
    page.wait_for_function(SHOWS_ITS_ROOM)


def dead(effects: dict[str, str | None]) -> list[str]:
    return [name for name, effect in effects.items() if effect is None]


def new_sandbox(page: Page) -> None:
    start(page, "open", {"scenario": "five-nodes"})
    cause_a_stale_read(page)


def new_branch(page: Page) -> None:
    start(page, "fork", {"at_us": 0, "running": True})
    cause_a_stale_read(page)


def test_in_the_sandbox(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    places = [*rows(), *CARDS, Place(".world"), TIME, Place(".bar-items")]
    assert dead(press_all(page, places, lambda: new_sandbox(page))) == []


def test_in_a_new_sandbox_only_two_planted_buttons_are_dead(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.evaluate(
        """() => {
          const button = (id, onclick) =>
            Object.assign(document.createElement("button"), { id, onclick, innerText: id });
          document.getElementById("gossip").after(button("idle", null));
          const closer = document.getElementById("inspector-close");
          closer.after(button("closing", () => closer.click()));
        }"""
    )
    places = [Place(".controls"), TIME, Place("#panel"), Place(".inspector-head", thing=THINGS[0])]
    effects = press_all(page, places, lambda: start(page, "open", {"scenario": "five-nodes"}))
    assert dead(effects) == ["button idle", "button closing of a node"]


def test_in_a_presentation(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)

    def prepare() -> None:
        if page.locator("#present").is_visible():
            page.click("#present")
            page.wait_for_function("document.fullscreenElement !== null")
        new_sandbox(page)

    places = [Place("#panel"), *CARDS, Place(".world"), Place("#present-tools"), *rows("#present-settings")]
    assert dead(press_all(page, places, prepare)) == []


def test_for_a_teacher(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.go_live()
    address = f"{server.address}teach/{known.id}/live#teacher={known.token}"
    page = open_page(address, LAPTOP, ready=lambda page: offers(page, ""))

    def prepare() -> None:
        known.do("set_mode", mode="watch")
        new_branch(page)

    places = [Place(".world"), *CARDS, Place("#panel"), *rows("#all-settings")]
    assert dead(press_all(page, places, prepare)) == []


@pytest.mark.parametrize("mode", ["watch", "together", "solo"])
def test_for_a_student(server: Server, open_page: Open, mode: str) -> None:
    known = new_class(server)
    known.go_live()
    address = f"{server.address}teach/{known.id}/live#teacher={known.token}"
    teacher = open_page(address, LAPTOP, ready=lambda page: offers(page, ""))
    live(teacher)
    cause_a_stale_read(teacher)
    known.do("set_mode", mode=mode)
    page = knock(open_page, known, "Mia", LAPTOP)
    page.wait_for_selector(f"body[data-mode={mode}] g.node")

    def prepare() -> None:
        if page.locator(".frame-closer").is_visible():
            page.click(".frame-closer")
        if mode == "solo":
            new_branch(page)

    places = [*CARDS, Place("#main"), Place(".frame-details", ("[data-opens=details]",))]
    assert dead(press_all(page, places, prepare)) == []
