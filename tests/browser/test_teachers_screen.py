"""Whatever a teacher opens is either on the projector and the phones, or in the private column."""

import re
from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support import ROOT
from tests.support.browser.lecture_hall import LectureHall, offers, press
from tests.support.browser.pages import Open, reveal, settled
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser

LOOK = (ROOT / "tests" / "support" / "browser" / "teachers_screen.js").read_text().rstrip().rstrip(";")
SHARED = "On the projector"
PRIVATE = "Only you see this"

# What opens something says so, because screen readers need to know.
OPENERS = """details:not([open]) > summary, [aria-haspopup], [popovertarget], [aria-expanded=false],
  [data-opens=details]"""


def read_stale_value(teacher: Page) -> None:
    """Cause a violation: Ben reads from a node that has missed Ada's write."""
    groups = [["A", "n1", "n2", "n3"], ["B", "n4", "n5"]]
    teacher.evaluate("groups => quorumscope.actions.send({ type: 'partition', groups })", groups)
    for operation in ("write('A', 'x', 'pear')", "read('B', 'x', { read_from: 'n5' })"):
        teacher.evaluate(f"quorumscope.actions.{operation}")
        run_until_quiet(teacher)


def hall_at(server: Server, open_page: Open, chapter: str, place: int, step: str | None = None) -> LectureHall:
    known = new_class(server)
    known.do("go_to_item", chapter=chapter, place=place, step=step)
    return LectureHall(open_page, known)


def check_rule(hall: LectureHall) -> set[str]:
    """Check what's open on the teacher's screen, and return the names."""
    teacher = hall.teacher
    settled(teacher)
    things: list[dict[str, Any]] = teacher.evaluate(f"({LOOK}).openThings()")
    for thing in things:
        if thing["label"] == SHARED:
            assert thing["heading"], thing
            for page in (hall.projector, hall.phone):
                heading = page.locator(":is(#overlay, #counterexample) :is(h2, h3)", has_text=thing["heading"])
                expect(heading.first).to_be_in_viewport()
        else:
            assert thing["isInColumn"] and not thing["coversStage"], thing
            assert thing["label"] == PRIVATE or thing["isInPanel"], thing
    if all(thing["label"] != SHARED for thing in things):
        for page in (hall.projector, hall.phone):
            expect(page.locator("#overlay:visible, #counterexample:visible")).to_have_count(0)
    return {thing["name"] for thing in things}


def close_everything(teacher: Page) -> None:
    teacher.evaluate("""() => {
      for (const dialog of document.querySelectorAll("dialog[open]")) dialog.close();
      for (const popover of document.querySelectorAll(":popover-open")) popover.hidePopover();
      for (const menu of document.querySelectorAll(".pop[open], #measure")) menu.open = false;
      quorumscope.selection.clear();
    }""")


def open_everything(hall: LectureHall) -> set[str]:
    """Press all that opens something, also inside of what has opened. Return the names of what that was."""
    teacher = hall.teacher
    opened: set[str] = set()

    def explore(path: list[Any]) -> None:
        """Press each opener that's in sight and new, after the menus on the ``path``."""
        while True:
            unvisited = teacher.locator(f":is({OPENERS}):not([data-visited], dialog *)").filter(visible=True)
            if not unvisited.count():
                return
            opener = unvisited.first.element_handle()
            opener.evaluate("(opener) => { opener.dataset.visited = ''; opener.click(); }")
            opened.update(check_rule(hall))
            if opener.evaluate("(opener) => opener.matches('.pop[open] > summary')"):
                explore([*path, opener])
            close_everything(teacher)
            for summary in path:
                summary.evaluate("(summary) => (summary.parentElement.open = true)")

    explore([])
    for thing in ("g.node", "g.client"):
        teacher.locator(f"#stage {thing}").first.focus()
        teacher.keyboard.press("i")
        expect(teacher.locator("#inspector")).to_be_visible()
        opened |= check_rule(hall)
        close_everything(teacher)
    return opened


def open_the_rest(hall: LectureHall, opened: set[str]) -> None:
    """Open the dialogs that only a rare situation leads to, and one that a later version might add."""
    teacher = hall.teacher
    teacher.evaluate("""() => document.body.append(
      Object.assign(document.createElement("dialog"), { id: "new-dialog", textContent: "A dialog of the future" }))""")
    names = teacher.eval_on_selector_all("dialog", "(dialogs) => dialogs.map(({ id }) => id)")
    for name in set(names) - opened:
        teacher.locator(f"#{name}").evaluate("(dialog) => dialog.showModal()")
        assert name in check_rule(hall)
        close_everything(teacher)


def on_all_screens(hall: LectureHall, find: Callable[[Page], Locator], text: str | re.Pattern[str]) -> None:
    for page in hall.pages:
        expect(find(page)).to_contain_text(text)


@pytest.mark.release("pages")
def test_everything_in_a_sandbox_is_on_the_projector_or_private(server: Server, open_page: Open) -> None:
    with hall_at(server, open_page, "replication", 5) as hall:
        teacher = hall.teacher
        read_stale_value(teacher)
        teacher.click("#stage [data-why]")
        expect(teacher.locator("#why")).to_contain_text("pear")
        assert check_rule(hall) == {"inspector"}
        explanation = teacher.locator("#why .why-text").text_content() or ""
        for page in (hall.projector, hall.phone):
            expect(page.locator("#overlay .why-text")).to_have_text(explanation)
        hall.press("Close the card")

        opened = open_everything(hall)
        assert opened >= {"lab", "verdict-why", "inspector", "tables", "compare-dialog", "branches-dialog", "more"}
        open_the_rest(hall, opened)

        teacher.check("#views [value=spacetime]", force=True)
        press(teacher, "As text")
        expect(teacher.locator(".st-as-list li").first).to_be_visible()
        assert check_rule(hall)


@pytest.mark.release("pages")
def test_the_remote_steps_through_show_me_and_the_chart_on_every_screen(server: Server, open_page: Open) -> None:
    with hall_at(server, open_page, "replication", 5) as hall:
        teacher, projector, phone = hall.pages
        teacher.click("#all-settings")
        teacher.click("#guarantee-monotonic_reads-button")

        def counter(page: Page) -> Locator:
            return page.locator("#counterexample[open] .frame-count")

        on_all_screens(hall, counter, "1 of")
        assert check_rule(hall) == {"counterexample"}
        for page, key, step in ((teacher, "PageDown", 2), (projector, "PageDown", 3), (teacher, "PageUp", 2)):
            offers(teacher, "")
            page.keyboard.press(key)
            on_all_screens(hall, counter, f"{step} of")
        story = teacher.locator("#counterexample .frame-story").inner_text()
        on_all_screens(hall, lambda page: page.locator("#counterexample .frame-story"), story)

        # A latecomer gets it, too. A student can leave it, and come back.
        phone.reload()
        expect(counter(phone)).to_contain_text("2 of")
        phone.click("#counterexample [data-close]")
        press(phone, "Back to your teacher")
        expect(counter(phone)).to_contain_text("2 of")
        teacher.keyboard.press("Escape")
        assert check_rule(hall) == set()

        reveal(teacher, "#lab")
        reading = teacher.locator("#staleness-reading")
        expect(reading).to_contain_text("of reads are fresh")
        teacher.locator("#staleness-at").fill("7")
        on_all_screens(hall, lambda page: page.locator("#lab:visible, #overlay:visible"), reading.inner_text())
        teacher.keyboard.press("PageDown")
        on_all_screens(hall, lambda page: page.locator(".map:visible"), "w = 5")
        hall.press("Close the chart")
        assert check_rule(hall) == set()


def test_the_projector_has_the_view_the_branch_and_the_quorums_or_is_blank(server: Server, open_page: Open) -> None:
    with hall_at(server, open_page, "scale", 5) as hall:
        teacher, projector, phone = hall.pages
        sizes = projector.locator("#projector-sizes")
        teacher.click("#all-settings")
        teacher.locator("#set-r").fill("1")
        expect(sizes).to_have_text("n = 3 w = 2 r = 1")
        for view in ("ring", "spacetime", "stage"):
            teacher.check(f"#views [value={view}]", force=True)
            for page in (projector, phone):
                expect(page.locator(f"{'.stages' if view == 'stage' else f'.{view}'} svg").first).to_be_visible()
            if view == "ring":
                on_all_screens(hall, lambda page: page.locator(".caption:visible"), "store the key x")

        reveal(teacher, "#branches").click()
        teacher.click("#branch-off")
        expect(teacher.locator("#branch-count")).to_have_text("2")
        teacher.locator("#set-r").fill("3")
        reveal(teacher, "#branches").click()
        teacher.locator("[data-branch-does^=compare]").click()
        for page in hall.pages:
            expect(page.locator("#stage-other g.node").first).to_be_visible()
        expect(sizes).to_have_text("n = 3 w = 2 r = 3 | 1")
        teacher.click("#panel #end-comparing")
        expect(projector.locator("#stage-other")).to_have_count(0)

        blank = projector.locator("#projector-blank")
        for page, key in ((teacher, "b"), (projector, "."), (teacher, "B")):
            page.keyboard.press(key)
            expect(blank).to_be_visible()
            expect(teacher.locator("#stage-label")).to_contain_text("blank")
            page.keyboard.press(key)
            expect(blank).to_be_hidden()
        teacher.keyboard.press("p")
        expect(teacher.locator("#all-settings")).to_be_visible()
        teacher.keyboard.press(".")
        expect(blank).to_be_visible()
        teacher.reload()
        hall.press("Turn the projector back on")
        expect(blank).to_be_hidden()
