"""Typed text appears on every page exactly as typed, and never becomes HTML or code."""

import json
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

import msgspec
import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from engine.model.goals import Goal
from engine.model.scenario import Scenario
from tests.support.assignments import now_ms
from tests.support.browser import runs
from tests.support.browser.pages import DESKTOP, live, reveal, visit, watch
from tests.support.browser.sandbox import act, branch, room
from tests.support.classroom import chapter_of, new_class
from tests.support.server import Server
from webapp.challenges.catalog import BREAK
from webapp.runs.scenarios import text_of

pytestmark = pytest.mark.browser

# Each could be mistaken for part of a page. Scripts that run call ``hit``.
IMAGE = "<img class=planted src=x onerror=hit()>"
SCRIPT = '"><script class=planted>hit()</script>'
VECTOR = "</text></svg><svg class=planted onload=hit()>"
ADDRESS = "javascript:hit()//'onclick='hit()"
TEMPLATE = "{{7*7}} ${7*7} <%= 7*7 %> {reason.__class__}"
DATA = "</script><script class=planted>hit()</script><!--"
EVERY = (IMAGE, SCRIPT, VECTOR, ADDRESS, TEMPLATE, DATA)

PIXEL = (
    "data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg=="
)

# Characters that are invisible or reverse the text around them.
UNSEEN = ("\u202e", "a\u2066b", "a\u200bb", "\u0000a")

BEFORE = """
  window.hits = [];
  window.hit = () => void hits.push("a script ran");
  for (const name of ["alert", "confirm", "prompt"]) window[name] = () => void hits.push(name);
  addEventListener("securitypolicyviolation", (event) => hits.push(`${event.effectiveDirective}: ${event.blockedURI}`));
"""

FOUND = """() => {
  const planted = ".planted, [onerror], [onload], [onclick], base, object, embed";
  const leads = (element) => ["href", "src", "action", "formaction"]
    .some((name) => /^\\s*javascript:/i.test(element.getAttribute(name) ?? ""));
  const found = [...document.querySelectorAll("*")].filter((element) => element.matches(planted) || leads(element));
  return [...hits, ...found.map(({ outerHTML }) => outerHTML)];
}"""


@pytest.fixture
def context(browser: Browser, contexts: list[BrowserContext]) -> BrowserContext:
    made = browser.new_context(viewport=DESKTOP)
    made.add_init_script(BEFORE)
    contexts.append(made)
    return made


@pytest.fixture
def page(context: BrowserContext) -> Iterator[Page]:
    page = context.new_page()
    watch(page)
    yield page
    untouched(*context.pages)


def untouched(*pages: Page) -> None:
    """Check that no page or frame contains planted elements, and that no script ran or had to be blocked."""
    for page in pages:
        for frame in page.frames:
            assert frame.evaluate(FOUND) == [], frame.url


def shows(page: Page, *texts: str) -> None:
    """Check that each text is visible exactly as typed."""
    page.wait_for_function(
        """(texts) => {
          const own = (tag) => [...tag.childNodes].map((node) => (node instanceof Text ? node.data : "")).join("");
          const read = [...document.querySelectorAll("body *:not(script)")].flatMap((element) => [
            own(element), element.value, element.getAttribute("aria-label"), element.title, element.alt,
          ]);
          return texts.every((text) => read.some((shown) => typeof shown === "string" && shown.includes(text)));
        }""",
        arg=list(texts),
    )


def test_in_a_sandbox(server: Server, page: Page) -> None:
    """Values, keys, branch names, and a custom scenario in a link."""
    mine = Scenario(
        name=SCRIPT[:64], title=IMAGE, claim=SCRIPT, text=DATA, nodes=3,
        goals=(Goal(id="goal", kind="node", where={"status": "down"}),),
    )  # fmt: skip
    page.goto(
        runs.link(
            server,
            (1.0, runs.Write("A", "<b class=planted>", IMAGE)),
            (60.0, runs.Write("A", "x", VECTOR)),
            (61.0, runs.Crash("n1")),
            (120.0, runs.Read("B", "x")),
            until_ms=180.0,
            scenario=text_of(mine),
        )
    )
    live(page)
    shows(page, IMAGE, VECTOR)
    act(page, "A", "write", DATA)
    reveal(page, "#step").click()
    page.locator("#stage g.node[data-node=n2]").click()
    shows(page, DATA)
    page.keyboard.press("Escape")
    here = room(page)
    page.keyboard.press("b")
    for name in (IMAGE[:40], VECTOR[:40], TEMPLATE[:40]):
        field = branch(page, here).locator("input")
        field.fill(name)
        field.press("Enter")
        expect(branch(page, here)).to_have_attribute("aria-label", name)
    untouched(page)


def test_in_a_class(server: Server, page: Page, context: BrowserContext) -> None:
    """Titles, questions, notes, a picture's description, names, and IDs, on every page of a class."""
    week = new_class(server, SCRIPT)
    teacher, projector = context.new_page(), context.new_page()
    for each in (teacher, projector):
        watch(each)
    # None of these is a valid name.
    page.goto(f"{server.address}join/{week.code}")
    page.check("#join-remember")
    for name in (*(payload[:24] for payload in EVERY), *UNSEEN):
        page.fill("#join-name", name)
        page.click("#join-go")
        expect(page.locator("#join-name-problem")).not_to_be_empty()
    untouched(page)
    page.fill("#join-name", "Zoë O'Neil")
    page.click("#join-go")
    expect(page.locator(".frame-title > .chip").first).to_have_text("Zoë O'Neil")

    picture = {"url": PIXEL, "alt": DATA}
    read = {"type": "read", "client": "B", "key": "x"}
    packed = runs.packed((0.0, runs.Write("A", "x", VECTOR)), until_ms=50)
    custom = msgspec.to_builtins(BREAK[0]) | {"slug": "", "kind": "break", "title": DATA, "story": IMAGE}
    items = [
        {
            "kind": "question",
            "title": IMAGE,
            "notes": TEMPLATE,
            "picture": picture,
            "packed": packed,
            "operation": read,
        },
        {"kind": "challenge", "custom": custom},
        {"kind": "sandbox", "title": ADDRESS, "packed": packed},
    ]
    assert week.ask("POST", "chapters", chapter_of(*items) | {"title": VECTOR}) == {"id": "c1"}
    week.do("assign", chapter="c1", due_ms=now_ms() + 3_600_000)
    week.do("go_to_item", chapter="c1", place=0)
    visit(teacher, f"{server.address}teach/{week.id}/live#teacher={week.token}")
    projector.goto(f"{server.address}class/{week.id}/projector#viewer={week.projector}")
    screens = page, teacher, projector

    def all_show(*texts: str) -> None:
        for screen in screens:
            shows(screen, *texts)
        untouched(*screens)

    all_show(SCRIPT, IMAGE, DATA, VECTOR)
    shows(teacher, TEMPLATE)
    page.locator("#poll .choice").first.click()
    expect(teacher.locator("#live-count")).to_have_text("1 of 1 answered")
    week.do("go_to_item", chapter="c1", place=1)
    all_show(DATA)
    week.do("go_to_item", chapter="c1", place=2)
    week.do("ask_question", text=f"{TEMPLATE} {IMAGE}")
    all_show(f"{TEMPLATE} {IMAGE}")

    page.click(".brand")
    page.get_by_label("Student ID").fill(IMAGE)
    page.keyboard.press("Enter")
    shows(page, SCRIPT, VECTOR, DATA)
    expect(page.locator("h2:has(.soft)")).to_have_text(f"Zoë O'Neil {IMAGE}")
    untouched(page)
    page.locator(".assignment-items a").first.click()
    shows(page, IMAGE, DATA, VECTOR)
    for path, texts in (
        ("teach", [SCRIPT]),
        (f"teach/{week.id}/chapter#chapter=c1", [VECTOR, IMAGE, DATA, ADDRESS]),
        (f"teach/{week.id}", [SCRIPT, VECTOR]),
    ):
        teacher.goto(f"{server.address}{path}")
        shows(teacher, *texts)
        untouched(teacher)
    teacher.click(".student")
    expect(teacher.get_by_label("Student ID")).to_have_value(IMAGE)


@pytest.mark.release("pages")
def test_in_an_address(server: Server, page: Page) -> None:
    """Anything in a link, before and after the #."""
    week = new_class(server)
    visit(page, f"{server.address}teach/{week.id}#teacher={week.token}")
    page.wait_for_selector(".class-grid")
    for text in (IMAGE, SCRIPT):
        quoted = quote(text, safe="")
        for path in (
            f"join/{quoted}",
            f"scenario/{quoted}",
            f"r/{quoted}",
            f"?lang={quoted}",
            f"scenario/five-masters?seed={quoted}",
        ):
            page.goto(f"{server.address}{path}")
            untouched(page)
    quoted = quote(DATA, safe="")
    # Each page with what it shows once it has dealt with its address.
    for path, outcome in (
        (f"run#{quoted}", "#caption:has-text('Couldn’t replay')"),
        (f"embed#{quoted}", "#caption:has-text('Couldn’t show')"),
        (f"embed#scenario=overlap&goal=stale_read&task={quoted}", "body:has(g.node) #task-text"),
        (f"embed#{quoted}=1", "#caption:has-text('planted')"),
        (f"embed?view={quoted}", "text=is unknown"),
        (f"lessons/one-leader#{quoted}", "body:has(g.node) #link[data-state=live]"),
        (f"course/scale/questions#{quoted}", ".choice, [data-target]"),
        (f"class/{week.id}#student={quoted}", "#assignments .lead"),
        (f"teach/{week.id}#teacher={quoted}", ".class-grid"),
        (f"teach/{week.id}/chapter#chapter={quoted}&add={quoted}", ".editor-note.problem"),
        (f"class/{week.id}/questions/replication#{quoted}", "#assignments .lead"),
        (f"challenges/slow_mail?assignment={quoted}", "g.node"),
        (f"class/{week.id}/projector#viewer={quoted}", "text=can’t open the projector"),
        (f"teach#{quoted}", "#teach-classes li"),
    ):
        page.goto("about:blank")
        page.goto(f"{server.address}{path}")
        page.wait_for_selector(outcome, state="attached")
        page.wait_for_function("new Promise(requestAnimationFrame)")
        untouched(page)


def test_in_a_progress_file(server: Server, page: Page, tmp_path: Path) -> None:
    """Also in the browser's storage, where another program may have written it."""
    file = tmp_path / "progress.json"
    page.goto(f"{server.address}course")
    for text in (IMAGE, DATA):
        record = {"step": text, "reached": 1, "room": text, "answers": {text: text}, "done": [text], "finished": False}
        for imported in (
            {"version": 1, "lessons": {text: record, "one-leader": record}},
            {"version": text},
            {text: text},
        ):
            file.write_text(json.dumps(imported))
            page.set_input_files("#progress-file", file)
            # The page resets the field after reading the file.
            page.wait_for_function("() => document.getElementById('progress-file').value === ''")
            untouched(page)
    storage_keys = ("progress", "classes", "rooms", "account", "after_sign_in", "word", "class")
    hostile = {
        f"quorumscope.{name}": json.dumps(
            [[IMAGE, {"title": IMAGE, "tokens": {"teacher": SCRIPT, "student": SCRIPT}}], SCRIPT]
        )
        for name in storage_keys
    }
    page.evaluate("(items) => Object.assign(localStorage, items)", hostile)
    for path in ("", "course", "course/scale/questions", "teach", "join", "lessons/one-leader"):
        page.goto(f"{server.address}{path}")
        untouched(page)
    page.wait_for_selector("g.node")
