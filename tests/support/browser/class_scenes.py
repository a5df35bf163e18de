"""Classes for screenshots, always with the same run, people, code, and dates."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from datetime import UTC, datetime

from playwright.sync_api import Page, expect

from tests.support.assignments import log_proof, puzzle
from tests.support.browser import runs
from tests.support.browser.pages import Open
from tests.support.classroom import Class, Person, new_class
from tests.support.server import Server
from webapp.i18n.catalog import ENGLISH, Language, sentence

NAMES = ("Anna", "Ben", "Chidi", "Dana", "Ela", "Finn")
# The grid doesn't show the year.
DUE_MS = round(datetime(2099, 10, 14, 12, tzinfo=UTC).timestamp() * 1000)

RUN = [
    (0.0, runs.Write("A", "x", "apple")),
    *((30.0, runs.Crash(node)) for node in ("n4", "n5")),
    (31.0, runs.Write("A", "x", "pear")),
    *((50.0, runs.Restart(node)) for node in ("n4", "n5")),
    *((51.0, runs.Crash(node)) for node in ("n1", "n2")),
]

# Replace random and server-specific texts with fixed ones.
_SAME = """([code, host]) => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode())
    texts.currentNode.data = texts.currentNode.data.replace(code, "K7M3QX").replace(host, "example.org");
}"""

Scene = Callable[[Class, ExitStack, Callable[[str], Page]], Page]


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


@contextmanager
def class_page(server: Server, open_page: Open, scene: Scene, viewport: dict, scheme: str) -> Iterator[Page]:
    """Open a page of a class after ``scene`` has happened."""
    with ExitStack() as stack:
        known = new_class(server, "Distributed Systems")
        page = scene(known, stack, lambda path: open_page(f"{server.address}{path}", viewport, scheme, bool))
        as_published(page)
        page.evaluate(_SAME, [known.code, server.address.split("/")[2]])
        yield page


def grid(known: Class, _: ExitStack, open_at: Callable[[str], Page]) -> Page:
    """Chapter 1 is assigned, and the students have done more or less of it."""
    known.do("assign", chapter="replication", due_ms=DUE_MS)
    slugs = ("one-leader", "five-masters", "version-numbers", "sleeping-node", "read-by-majority")
    proofs = [(f"lesson-{slug}", log_proof(*puzzle(slug))) for slug in slugs]
    for name, done in zip(NAMES, (5, 3, 4, 0, 5, 2), strict=True):
        token = known.join(name)
        for key, proof in proofs[:done]:
            known.ask("POST", f"assignments/replication/{key}", {"proof": proof}, token)
    page = open_at(f"teach/{known.id}#teacher={known.token}")
    expect(page.locator(".student").first).to_have_text("Anna 5")
    return page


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


def teacher(known: Class, stack: ExitStack, open_at: Callable[[str], Page]) -> Page:
    """The class is split."""
    _vote(known, stack, (0, 1, 0, 1, 1))
    page = _on_stage(open_at(f"teach/{known.id}/live#teacher={known.token}"))
    expect(page.locator("#live-count")).to_have_text("5 of 6 answered")
    expect(page.locator("#live-next[aria-disabled=false]")).to_contain_text("Run it")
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
