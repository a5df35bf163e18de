"""Classes for screenshots, always with the same run, people, and code."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

import segno
from playwright.sync_api import Page, expect

from tests.support.browser import runs
from tests.support.browser.pages import Open
from tests.support.classroom import Class, Person, new_class
from tests.support.server import Server

NAMES = ("Anna", "Ben", "Chidi", "Dana", "Ela", "Finn")
QUESTION = "What will B’s next read of x return?"
CHOICES = ("apple", "pear", "FAIL")
ANSWERS = (1, 1, 0, 1, 2, 1)

RUN = [
    (0.0, runs.Write("A", "x", "apple")),
    (30.0, runs.Crash("n4")),
    (31.0, runs.Write("A", "x", "pear")),
    (44.0, runs.Read("B", "x")),
]

# Replace random and server-specific texts with fixed ones, and ignore later updates of the class.
SAME = """(qr) => {
  quorumscope.classroom.now_ms = () => 0;
  document.getElementById("lecture-clock")?.replaceChildren("10:32 AM");
  quorumscope.classroom.take = () => {};
  const same = (selector, text) => {
    for (const element of document.querySelectorAll(selector)) if (element.textContent) element.textContent = text;
  };
  same("#class-code, #board-corner-code, #code-letters", "K7M3QX");
  same("#code-address, #board-corner-address", "example.org/join");
  for (const code of document.querySelectorAll("#code-qr")) code.src = qr;
}"""

Scene = Callable[[Class, Person, list[Person], Callable[[str, str], Page]], Page]


@contextmanager
def class_page(server: Server, open_page: Open, scene: Scene, viewport: dict, scheme: str) -> Iterator[Page]:
    """Open a page of a class after ``scene`` has happened."""
    with ExitStack() as stack:
        week = new_class(server, "Databases, week 3")
        owner = stack.enter_context(Person(server, week.token))
        owner.join(owner.view["stage"])
        owner.enter("unpack", packed=runs.link(server, *RUN, until_ms=46.2).partition("#")[2])
        students = [stack.enter_context(Person(server, week.join(name))) for name in NAMES]

        def open_as(path: str, token: str) -> Page:
            return open_page(f"{server.address}{path}#{token}", viewport, scheme, _ready)

        page = scene(week, owner, students, open_as)
        page.evaluate(
            SAME, segno.make("https://example.org/join/K7M3QX", error="m").svg_data_uri(border=2, light="#fff")
        )
        yield page


def _ready(page: Page) -> None:
    page.wait_for_function("() => window.quorumscope?.classroom?.ownView")
    expect(page.locator("#link")).not_to_have_attribute("data-state", "connecting")


def _on_stage(page: Page) -> Page:
    page.wait_for_selector("g.node")
    page.wait_for_function("() => quorumscope.timeline.from_us === 0")
    return page


def _ask(owner: Person, students: list[Person], answers: int = len(ANSWERS)) -> None:
    owner.does("ask_question", question=QUESTION, choices=list(CHOICES))
    owner.until(lambda: owner.view["poll"] is not None)
    for student, choice in list(zip(students, ANSWERS, strict=True))[:answers]:
        student.does("answer_question", poll=owner.view["poll"]["id"], choice=choice)
    owner.until(lambda: owner.view["poll"]["answers"] == answers)


def teacher(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """A question is open, and two hands are up."""
    owner.does("set_board", board="stage")
    _ask(owner, students, 4)
    for student in students[4:]:
        student.does("raise_hand", up=True)
    page = _on_stage(open_as(f"teach/{week.id}", f"owner={week.token}"))
    expect(page.locator("#class-hands-count")).to_have_text("2")
    return page


def student(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """Students work together. One has a message from the teacher and has answered a question."""
    owner.mode("together")
    for other in students[:1]:
        other.takes_place()
    token = week.join("Gwen")
    page = _on_stage(open_as(f"class/{week.id}", f"student={token}"))
    page.wait_for_function("() => quorumscope.classroom.ownView.client === 'B'")
    owner.does(
        "send_comment", text="Read as B, and look at n4.", member=page.evaluate("quorumscope.classroom.ownView.member")
    )
    _ask(owner, students, 3)
    page.locator("#poll-choices label").nth(1).click()
    page.wait_for_function("() => quorumscope.classroom.ownView.answer === 1")
    expect(page.locator("#attend-word")).to_be_visible()
    page.evaluate("() => { scrollTo(0, 0); document.getElementById('panel').scrollTop = 0; }")
    return page


def copies(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """Each student has changed their own copy."""
    owner.mode("solo")
    for place, alone in enumerate(students):
        alone.takes_place()
        if place % 2:
            alone.do("crash", node="n2")
        if place % 3 == 0:
            alone.do("write", client="A", key="x", value="plum")
    students[2].does("raise_hand", up=True)
    page = _on_stage(open_as(f"teach/{week.id}", f"owner={week.token}"))
    page.click("#show-gallery")
    expect(page.locator("#gallery-tiles .tile")).to_have_count(len(students))
    page.wait_for_function(
        """() => {
          const tiles = [...quorumscope.parts.find(({ tiles }) => tiles).tiles.values()];
          const seen = tiles.filter(({ isInSight }) => isInSight);
          return seen.length > 0 && seen.every(({ picture }) => picture);
        }"""
    )
    return page


def code(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """The projector before the class starts."""
    token = owner.does("invite", link="viewer")["token"]
    page = open_as(f"class/{week.id}/board", f"viewer={token}")
    expect(page.locator("#code-letters")).to_be_visible()
    expect(page.locator("#code-count")).to_contain_text(str(len(students)))
    return page


def projector(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """The run that settles a question, next to the answers."""
    owner.does("set_board", board="stage")
    _ask(owner, students)
    owner.does("show_answer", right=1)
    token = owner.does("invite", link="viewer")["token"]
    page = _on_stage(open_as(f"class/{week.id}/board", f"viewer={token}"))
    expect(page.locator("#board-poll-picture")).to_contain_text("67")
    return page


def second_vote(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """The projector compares two votes, before the run."""
    _ask(owner, students)
    owner.does("start_second_vote")
    students[2].does("answer_question", poll=owner.view["poll"]["id"], choice=1, vote=2)
    owner.does("show_votes")
    page = _on_stage(open_as(f"class/{week.id}/board", f"viewer={owner.does('invite', link='viewer')['token']}"))
    expect(page.locator("#board-poll-picture")).to_contain_text("83")
    return page


def be_the_node(week: Class, owner: Person, students: list[Person], open_as: Callable[[str, str], Page]) -> Page:
    """A student has to answer the first write."""
    page = _on_stage(open_as(f"class/{week.id}", f"student={week.join('Gwen')}"))
    owner.does("start_activity", kind="be_the_node", variant="relaxed")
    owner.does("advance_activity")
    expect(page.locator(".node-replies button")).to_have_count(3)
    return page
