"""A question in class, always with the same run and people."""

from collections.abc import Callable
from contextlib import ExitStack

from playwright.sync_api import Page, expect

from tests.support.browser import runs
from tests.support.classroom import Class, Person
from webapp.i18n.catalog import ENGLISH, Language, sentence

NAMES = ("Anna", "Ben", "Chidi", "Dana", "Ela", "Finn")

RUN = [
    (0.0, runs.Write("A", "x", "apple")),
    *((30.0, runs.Crash(node)) for node in ("n4", "n5")),
    (31.0, runs.Write("A", "x", "pear")),
    *((50.0, runs.Restart(node)) for node in ("n4", "n5")),
    *((51.0, runs.Crash(node)) for node in ("n1", "n2")),
]


def remove_warnings(page: Page) -> None:
    """Remove the warnings about the test server's address."""
    page.locator("address-warning").evaluate_all("warnings => warnings.forEach((warning) => warning.remove())")


def as_published(page: Page) -> None:
    """Make a page look as it does on a site that other devices can reach."""
    origin = "https://example.org"
    page.route("**/network", lambda route: route.fulfill(json={"origin": origin}))
    page.evaluate("origin => { document.documentElement.dataset.shared = origin; }", origin)
    page.evaluate("document.dispatchEvent(new Event('network'))")
    remove_warnings(page)


def _vote(known: Class, stack: ExitStack, choices: tuple[int, ...]) -> None:
    """Go live with a question about the run, and let the first students vote."""
    packed = runs.packed(*RUN, until_ms=60)
    item = {"kind": "question", "packed": packed, "operation": {"type": "read", "client": "B", "key": "x"}}
    known.do("go_to_item", chapter=known.add_chapter(item), place=0)
    students = [stack.enter_context(Person(known.server, known.join(name))) for name in NAMES]
    for student, choice in zip(students, choices, strict=False):
        student.does("vote", number=student.view["poll"]["number"], choice=choice)


def _on_stage(page: Page) -> Page:
    page.wait_for_selector("g.node")
    page.wait_for_function("() => quorumscope.timeline.from_us === 0")
    # The clock stops once the question's messages are on their way.
    page.wait_for_function("() => !quorumscope.playhead.pace.running")
    return page


def projector(known: Class, stack: ExitStack, open_at: Callable[[str], Page], language: Language = ENGLISH) -> Page:
    """The vote is on."""
    _vote(known, stack, (0, 1, 0, 1, 1))
    page = _on_stage(open_at(f"class/{known.id}/projector#viewer={known.projector}"))
    expect(page.locator(".poll-note")).to_contain_text(sentence("poll.answered", {"votes": 5, "all": 6}, language))
    return page


def student(known: Class, stack: ExitStack, open_at: Callable[[str], Page], language: Language = ENGLISH) -> Page:
    """A student has voted."""
    _vote(known, stack, ())
    page = _on_stage(open_at(f"class/{known.id}/live#student={known.join('Gwen')}"))
    page.locator("#poll .choice").nth(1).click()
    expect(page.locator(".poll-note")).to_contain_text(language.words["poll.note.sent"])
    return page
