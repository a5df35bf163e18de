"""Every visible control does something that can be seen: in the sandbox, in a presentation, and in a class.

A seed chooses a page, and some of its controls.
"""

import random
from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from playwright.sync_api import Browser, Page

from tests.fuzz.browser import server_and_browser
from tests.fuzz.presses import SCRIPT, Place, controls_in, effect_of, effect_of_a_dead_button
from tests.support.browser.lecture_hall import LAPTOP, knock, offers
from tests.support.browser.pages import Open, arrived, live, mistakes, visit, watch
from tests.support.browser.waiting import poll_without_eval
from tests.support.classroom import Class, new_class
from tests.support.server import Server

PLACES_PER_CASE = 3
CONTROLS_PER_PLACE = 3

ROWS = ("faults", "measure", "settings-requests", "settings-repair", "settings-network", "settings-conflicts")
THINGS = (("node", "n2"), ("client", "A"), ("message",), ("link", "A>n2"), ("operation", "op2"))
CARDS = [Place("#inspector", thing=thing) for thing in THINGS]
HAS_ENDED = "id => quorumscope.timeline.at('operation', id, Infinity)?.outcome === 'ok'"
SHOWS_ITS_ROOM = """() => {
  const { run, connection, view } = quorumscope;
  return run.room === connection.room && view.timeline === run.timeline && view.scene.operations.length === 0;
}"""
TIME = Place("#time-more", ("#time-toggle",))


class Scene(NamedTuple):
    """A page, and where its controls are. ``prepare`` brings it back into a state where they have something to do."""

    page: Page
    places: list[Place]
    prepare: Callable[[], object]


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


def new_sandbox(page: Page) -> None:
    start(page, "open", {"scenario": "five-nodes"})
    cause_a_stale_read(page)


def new_branch(page: Page) -> None:
    start(page, "fork", {"at_us": 0, "running": True})
    cause_a_stale_read(page)


def in_the_sandbox(server: Server, open_page: Open) -> Scene:
    page = open_page(server.sandbox)
    return Scene(page, [*rows(), *CARDS, Place(".world"), TIME, Place(".bar-items")], lambda: new_sandbox(page))


def in_a_new_sandbox(server: Server, open_page: Open) -> Scene:
    page = open_page(server.sandbox)
    places = [Place(".controls"), TIME, Place("#panel"), Place(".inspector-head", thing=THINGS[0])]
    return Scene(page, places, lambda: start(page, "open", {"scenario": "five-nodes"}))


def in_a_running_sandbox(server: Server, open_page: Open) -> Scene:
    page = open_page(server.sandbox)

    def prepare() -> None:
        start(page, "open", {"scenario": "five-nodes"})
        send(page, {"type": "traffic", "pace": "steady"}, {"type": "set_speed", "speed": 0.01})
        page.wait_for_function(HAS_ENDED, arg="op2")

    return Scene(page, [Place(".world"), TIME, Place("#panel")], prepare)


def in_a_presentation(server: Server, open_page: Open) -> Scene:
    page = open_page(server.sandbox)

    def prepare() -> None:
        if page.locator("#present").is_visible():
            page.click("#present")
            page.wait_for_function("document.fullscreenElement !== null")
        new_sandbox(page)

    places = [Place("#panel"), *CARDS, Place(".world"), Place("#present-tools"), *rows("#present-settings")]
    return Scene(page, places, prepare)


def live_class(server: Server, open_page: Open) -> tuple[Class, Page]:
    """Return a class that's live, and its teacher's page."""
    known = new_class(server)
    known.go_live()
    address = f"{server.address}teach/{known.id}/live#teacher={known.token}"
    return known, open_page(address, LAPTOP, ready=lambda page: offers(page, ""))


def for_a_teacher(server: Server, open_page: Open) -> Scene:
    known, page = live_class(server, open_page)

    def prepare() -> None:
        known.do("set_mode", mode="watch")
        new_branch(page)

    places = [Place(".world"), *CARDS, Place("#panel"), *rows("#all-settings")]
    return Scene(page, places, prepare)


def for_a_student(server: Server, open_page: Open, mode: str) -> Scene:
    known, teacher = live_class(server, open_page)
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
        else:
            # A student can't pause the class's cluster.
            teacher.evaluate("presses.tidy()")
            arrived(page)

    places = [*CARDS, Place("#main"), Place(".frame-details", ("[data-opens=details]",))]
    return Scene(page, places, prepare)


SCENES = {
    "the sandbox": in_the_sandbox,
    "a new sandbox": in_a_new_sandbox,
    "a running sandbox": in_a_running_sandbox,
    "a presentation": in_a_presentation,
    "a teacher's page": for_a_teacher,
    **{f"a student's page, {mode}": partial(for_a_student, mode=mode) for mode in ("watch", "together", "solo")},
}


def open_in(browser: Browser, address: str, viewport: dict = LAPTOP, ready: Callable[[Page], object] = live) -> Page:
    page = browser.new_context(viewport=viewport).new_page()
    page.add_init_script(SCRIPT)
    watch(page)
    visit(page, address)
    ready(page)
    return page


def some_of[T](items: list[T], count: int, rng: random.Random) -> list[T]:
    """Keep their order, because the last controls of a page may leave it."""
    return sorted(rng.sample(items, min(count, len(items))), key=items.index)


def problems_in(scene: Scene, rng: random.Random) -> Iterator[str]:
    page, places, prepare = scene
    prepare()
    if effect := effect_of_a_dead_button(page):
        yield f"The fuzzer can't tell what a press has caused. A button without a handler seems to change {effect}"

    for place in some_of(places, PLACES_PER_CASE, rng):
        prepare()
        for name in some_of(controls_in(page, place), CONTROLS_PER_PLACE, rng):
            # An earlier press may have taken the control away, or done its job.
            prepare()
            if not effect_of(page, place, name):
                yield f"A control does nothing, or can't be reached: {name}, in {place}"


def controls(seed: int) -> list[str]:
    name = list(SCENES)[seed % len(SCENES)]
    poll_without_eval()
    with server_and_browser() as (server, browser):
        scene = SCENES[name](server, partial(open_in, browser))
        problems = [*problems_in(scene, random.Random(seed)), *mistakes]
    return [f"{problem}\nThat's in {name}." for problem in problems]
