"""Every page with a cluster fits the windows that people have, at rest and with messages in flight.

tests/support/browser/layout.py has the rules. A release draws a few cases of each test. In CI, test_pages.py
measures the sandbox and a lesson.
"""

from collections.abc import Iterable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from engine.scenarios import STARTS
from engine.worksheets.worksheet import GENERATORS, generate
from tests.support.browser import class_scenes
from tests.support.browser.gestures import Mouse
from tests.support.browser.layout import SCROLLING_WINDOWS, WINDOWS, Survey, window
from tests.support.browser.learner import Learner
from tests.support.browser.on_call import IDLE, INTRODUCTION
from tests.support.browser.pages import Open, live, visit, watch
from tests.support.browser.runs import SMALLEST_QUORUMS, link
from tests.support.browser.sandbox import run_for
from tests.support.browser.virtual_time import pass_time, run_until_quiet
from tests.support.browser.worksheets import steps_to_solution
from tests.support.classroom import new_class
from tests.support.server import Server
from tools.essay.figures import figures
from tools.programs import needs_chinese_font
from webapp.challenges.catalog import BREAK
from webapp.course.incidents import INCIDENTS
from webapp.i18n.catalog import Language
from webapp.i18n.languages import Languages
from webapp.i18n.translations import TRANSLATIONS
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE

pytestmark = pytest.mark.browser

LANGUAGES = {language.code: language for language in Languages(TRANSLATIONS)}

# The windows for each language.
THOROUGH = {"en": (*WINDOWS, *SCROLLING_WINDOWS), "es": ("360x640",), "zh-Hans": ("360x640",)}
NEEDS = {"zh-Hans": [needs_chinese_font]}

# In some steps of a lesson, a figure takes the cluster's place.
CLUSTER = ".stage .node, .spacetime svg, .ring svg, .world > figure li, .worksheet-picture"

# Jobs only get idle CPU time.
JOB_WITHIN_MS = 90_000


def each(names: Iterable[str]) -> pytest.MarkDecorator:
    """Run a test for each name in each language."""
    cases = [
        pytest.param(name, (tag, sizes), marks=[pytest.mark.release("layout"), *NEEDS.get(tag, ())], id=f"{name}-{tag}")
        for name in names
        for tag, sizes in THOROUGH.items()
    ]
    return pytest.mark.parametrize(("name", "visitor"), cases, indirect=["visitor"])


@dataclass
class Visitor:
    """Opens pages in a language, and measures them."""

    context: BrowserContext
    server: Server
    language: Language
    survey: Survey

    def open(self, path: str) -> Page:
        page = self.context.new_page()
        watch(page)
        visit(page, f"{self.server.address}{self.language.folder}{path}")
        return page

    def press(self, page: Page, code: str) -> None:
        """Press the button that has this text."""
        page.get_by_role("button", name=self.language.words[code], exact=True).click()

    def measure(self, page: Page, name: str, within: str | None = None, from_us: float = 0) -> None:
        """Measure the moment on screen, and an earlier one with messages in flight, if there's one."""
        page.wait_for_selector(f"{within or ''} :is({CLUSTER}) >> visible=true")
        self.survey.measure(page, name, within)
        self.survey.measure_in_flight(page, name, within, count=1, from_us=from_us)

    def check(self, *, has_messages: bool = True) -> None:
        assert not self.survey.faults, "\n".join(self.survey.faults)
        assert self.survey.views_in_flight if has_messages else self.survey.views


@pytest.fixture
def visitor(request: pytest.FixtureRequest, browser: Browser, server: Server) -> Iterator[Visitor]:
    tag, sizes = request.param
    with browser.new_context(viewport=window(sizes[0]), reduced_motion="reduce") as context:
        yield Visitor(context, server, LANGUAGES[tag], Survey(sizes))


def go_to_end(page: Page) -> None:
    """Skip the animation of a finished run."""
    page.locator(".track input:enabled >> visible=true").press("End")


def measure_steps(visitor: Visitor, page: Page) -> None:
    """Measure each step of a run that's told in steps."""
    steps = page.locator(".frame-steps button")
    steps.first.wait_for(state="attached")
    for place in range(steps.count()):
        if place:
            page.click(".step-next")
        visitor.measure(page, f"step {place + 1}")


@each(["console"])
def test_the_console(visitor: Visitor, name: str) -> None:
    page = visitor.open(name)
    lines = [
        "docker stop n3",
        "UPDATE shop.orders SET cake = 'plum' WHERE name = 'ada';",
        "nodetool status",
        "SELCT 1;",
    ]
    for count, line in enumerate(lines, start=1):
        page.fill(".console textarea", line)
        page.click(".console-run")
        run_until_quiet(page)
        expect(page.locator(".console-entry[aria-busy=false]")).to_have_count(count, timeout=30_000)
        visitor.measure(page, line)
    visitor.check()


LESSONS = [lesson.slug for lesson in built_in()]


@each(LESSONS)
def test_a_lesson_with_its_feedback_hints_and_results(visitor: Visitor, name: str) -> None:
    learner = Learner(visitor.context, visitor.server, built_in().get(name), Mouse, visitor.language)
    page = learner.page
    for step in learner.steps:
        learner.check_place()
        for near in step.near:
            learner.perform(near.example)
            expect(page.locator(f"[data-near={near.id}]")).to_be_visible()
            visitor.survey.measure(page, f"{step.id} {near.id}")
            learner.start_over()
        if step.kind == "predict":
            learner.choose(learner.wrong())
        elif learner.is_at_end:
            page.click("#lesson-hint")
            visitor.survey.measure(page, f"{step.id} hint")
        from_us = page.evaluate("quorumscope.playhead.present()")
        if learner.has_work:
            learner.do()
        visitor.measure(page, step.id, from_us=from_us)
        if not learner.is_at_end:
            learner.next_step()
    visitor.check()


@each([chapter.name for chapter in OUTLINE.chapters if chapter.questions])
def test_questions(visitor: Visitor, name: str) -> None:
    # Each learner gets other numbers, but a test needs the same ones each time.
    visitor.context.add_init_script("crypto.getRandomValues = numbers => numbers.fill(1)")
    page = visitor.open(f"course/{name}/questions")
    (chapter,) = (chapter for chapter in OUTLINE.chapters if chapter.name == name)
    for number, kind in enumerate(chapter.questions, 1):
        if kind in GENERATORS:
            for view in steps_to_solution(page, Mouse(page), generate(kind, 1), is_check=True):
                visitor.survey.measure(page, f"question {number}: {view.taps}")
            visitor.survey.measure(page, f"answer {number}")
        else:
            page.locator("#choices input:enabled").first.check()
            visitor.survey.measure(page, f"question {number}")
            page.click("#go")
            expect(page.locator("#verdict b")).to_be_visible()
            go_to_end(page)
            visitor.measure(page, f"answer {number}")
        page.click("#go")
    visitor.check()


@each(["on-call"])
def test_the_tickets(visitor: Visitor, name: str) -> None:
    visitor.context.add_init_script("crypto.getRandomValues = numbers => numbers.fill(1)")
    page = visitor.open(f"course/{name}")

    def press(button: str) -> None:
        page.click(button)
        page.wait_for_selector(IDLE)

    page.wait_for_selector(IDLE)
    for step, explanations in INTRODUCTION.items():
        visitor.survey.measure(page, step)
        for explanation in explanations:
            press("#new-line")
            page.wait_for_selector(".console-entry[aria-busy=true]", state="detached")
            visitor.survey.measure(page, f"{step}: {explanation}")
        press("#go")
    visitor.survey.measure(page, "rules")
    for number in (1, 2):
        press("#go")
        page.fill(".console textarea", "nodetool status shop")
        press(".console-run")
        visitor.survey.measure(page, f"ticket {number}")
        press("#hint")
        visitor.survey.measure(page, f"hint {number}")
        press("#go")
        go_to_end(page)
        visitor.measure(page, f"verdict {number}")
    visitor.check()


@each([challenge.slug for challenge in BREAK])
def test_a_challenge_to_break(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"challenges/{name}")
    visitor.measure(page, "start")
    page.locator("[data-fault], [data-tool], [data-switch]").first.click()
    expect(page.locator(".frame-story .challenge-moves li")).to_have_count(1)
    visitor.press(page, "challenges.hint")
    visitor.survey.measure(page, "move")
    visitor.press(page, "challenges.finish")
    go_to_end(page)
    expect(page.locator(".challenge-result")).to_be_visible()
    visitor.measure(page, "result")
    visitor.check()


@each(INCIDENTS)
def test_an_incident_and_each_of_its_choices(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"incidents/{name}")
    for question in ("cause", "fix"):
        choices = page.locator("#choices input")
        choices.first.check()
        visitor.survey.measure(page, question)
        page.click("#go")
        expect(page.locator("#verdict b")).to_be_visible()
        for place, choice in enumerate(choices.all(), 1):
            choice.check()
            go_to_end(page)
            visitor.measure(page, f"{question} {place}")
        page.click("#go")
        expect(page.locator("#verdict b >> visible=true")).to_have_count(0)
    visitor.check()


@each(["fresh_reads"])
def test_show_me(visitor: Visitor, name: str) -> None:
    address = link(visitor.server, until_ms=0, scenario=SMALLEST_QUORUMS)
    page = visitor.open(address.removeprefix(visitor.server.address))
    live(page)
    page.locator(f"[data-guarantee={name}] button").click()
    page.wait_for_selector("dialog .stage .node", timeout=JOB_WITHIN_MS)
    measure_steps(visitor, page)
    visitor.check()


@each([start.scenario.name for start in STARTS])
def test_the_sandbox(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"scenario/{name}")
    live(page)
    if name == "ring":
        page.wait_for_selector(".ring svg")
        visitor.survey.measure(page, "ring")
        page.click("label.view:has([value=stage])")
    visitor.measure(page, "start")
    for client, action in (("A", "write"), ("B", "read")):
        from_us = page.evaluate("quorumscope.playhead.present()")
        command = {"type": action, "client": client, "key": "x"} | ({"value": "pear"} if action == "write" else {})
        page.evaluate("command => quorumscope.connection.command(command)", command)
        pass_time(page, 200)
        visitor.measure(page, action, from_us=from_us)
    visitor.check()


@each([*(start.scenario.name for start in STARTS), "compared"])
def test_a_sandbox_that_runs(visitor: Visitor, name: str) -> None:
    page = visitor.open("sandbox" if name == "compared" else f"scenario/{name}")
    live(page)
    page.click("label.view:has([value=stage])")
    send = partial(page.evaluate, "command => quorumscope.connection.command(command)")
    if name == "compared":
        send({"type": "compare", "settings": {"strategy": "leader"}})
    page.click("#let-it-run")
    for command in ({"type": "crash", "node": "n1"}, {"type": "traffic", "pace": "fast"}, {"type": "restart_all"}):
        run_for(page, beats=2)
        send(command)
    # In a narrow strip, the bar of a shorter fast-forward has no width.
    run_for(page, beats=8)
    send({"type": "traffic", "pace": "steady"})
    run_for(page, beats=2)
    expect(page.locator(".strip .segment").first).to_be_attached()
    visitor.survey.measure(page, "running")
    visitor.check(has_messages=False)


# A figure has no slider. This stops its clock. Then `playUntil` plays until an element appears, or else to the end.
STOP_CLOCK = """(figure) => {
  const request = requestAnimationFrame.bind(window);
  let now_ms = 0;
  window.requestAnimationFrame = (draw) => request(() => draw(now_ms));
  const pass = async (ms) => {
    await new Promise(request);
    now_ms += ms;
    await new Promise(request);
  };
  window.playUntil = async (selector) => {
    while (figure.ariaBusy === "true" && !(selector && figure.querySelector(selector))) await pass(250);
    await pass(250);
  };
}"""


@each(figures())
def test_a_figure_of_the_essay(visitor: Visitor, name: str) -> None:
    page = visitor.open("")
    page.emulate_media(reduced_motion="no-preference")
    selector = f"[data-figure={name}]"
    figure = page.locator(selector)
    # Until then, the sections above it still change their height.
    page.wait_for_selector("#promise.loaded")
    figure.scroll_into_view_if_needed()
    figure.locator(".node").first.wait_for()
    figure.evaluate(STOP_CLOCK)
    visitor.survey.measure(page, "start", selector)
    # Waiting for an hour sends no messages.
    controls = figure.locator("[data-move]:not([data-move^='#'], [data-move=hour]), input")
    control = (controls if controls.count() else figure.locator("[data-switch]")).first
    for number in range(1, 4):
        if not control.count():
            break
        control.press("ArrowRight" if control.get_attribute("type") == "range" else "Enter")
        page.evaluate("playUntil('.message')")
        visitor.survey.measure(page, f"during move {number}", selector)
        page.evaluate("playUntil()")
        visitor.survey.measure(page, f"after move {number}", selector)
    visitor.check(has_messages=name != "numbers")


@each(["stage", "spacetime", "both"])
def test_an_embed(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"embed/scenario/partition?view={name}")
    go_to_end(page)
    visitor.measure(page, name)
    visitor.check(has_messages=name != "spacetime")


@each(["student", "projector"])
def test_a_question_in_class(visitor: Visitor, name: str) -> None:
    with ExitStack() as stack:
        page = getattr(class_scenes, name)(new_class(visitor.server), stack, visitor.open, visitor.language)
        visitor.measure(page, name)
    visitor.check()


def test_a_list_selects_nodes_that_are_too_narrow_to_be_buttons(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/sixteen-nodes", window("360x640"))
    page.get_by_label("Inspect a node").select_option("n12")
    expect(page.locator("#inspector-title")).to_contain_text("n12")
    page.click("#inspector-close")
    page.click(".node[data-node=n3][role=img]")
    expect(page.locator("#inspect-node")).to_have_value("n3")
