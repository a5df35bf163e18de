"""Every page with a cluster fits the windows that people have, at rest and with messages in flight.

tests/support/browser/layout.py has the rules. CI measures one page of each kind, in two windows.
"""

from collections.abc import Iterable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Error, Page, expect

from engine.model import commands as c
from engine.scenarios import STARTS
from engine.worksheets.worksheet import GENERATORS, generate
from tests.support.browser import class_scenes
from tests.support.browser.gestures import Mouse
from tests.support.browser.layout import SCROLLING_WINDOWS, WINDOWS, Survey, faults_of, lesson_steps, window
from tests.support.browser.learner import IN_SIGHT, PASS, Learner, ready
from tests.support.browser.on_call import IDLE, INTRODUCTION
from tests.support.browser.pages import Open, live, visit, watch
from tests.support.browser.runs import SMALLEST_QUORUMS, link
from tests.support.browser.sandbox import run_for
from tests.support.browser.worksheets import steps_to_solution
from tests.support.classroom import new_class
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.server import Server
from tools.essay.figures import figures
from tools.programs import needs_chinese_font
from webapp.challenges.catalog import BREAK, BUILD
from webapp.course.incidents import INCIDENTS
from webapp.i18n.catalog import Language
from webapp.i18n.languages import Languages
from webapp.i18n.translations import TRANSLATIONS
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE
from webapp.runs.commands import RoomCommand

pytestmark = pytest.mark.browser

LANGUAGES = {language.code: language for language in Languages(TRANSLATIONS)}

# The language and the windows of each way to run a test.
SAMPLE = ("en", ("1366x650", "360x640"))
THOROUGH = {"en": (*WINDOWS, *SCROLLING_WINDOWS), "es": ("360x640",), "zh-Hans": ("360x640",)}
NEEDS = {"zh-Hans": [needs_chinese_font]}

# In some steps of a lesson, a figure takes the cluster's place.
CLUSTER = ".stage .node, .spacetime svg, .ring svg, .world > figure li, .worksheet-picture"

# Jobs only get idle CPU time.
JOB_WITHIN_MS = 90_000


def each(names: Iterable[str], *, sample: str | None, job: str = "layout") -> pytest.MarkDecorator:
    """Run a test for each name in each language. All but the sample belong to a job of `make test-release`."""
    cases = [
        pytest.param(name, (tag, sizes), marks=[pytest.mark.release(job), *NEEDS.get(tag, ())], id=f"{name}-{tag}")
        for name in names
        for tag, sizes in THOROUGH.items()
    ]
    samples = [pytest.param(sample, SAMPLE, id=f"{sample}-sample")] if sample else []
    return pytest.mark.parametrize(("name", "visitor"), samples + cases, indirect=["visitor"])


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


@each(["console"], sample="console")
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
        expect(page.locator(".console-entry[aria-busy=false]")).to_have_count(count, timeout=30_000)
        visitor.measure(page, line)
    visitor.check()


LESSONS = [lesson.slug for lesson in built_in()]


@each(LESSONS, sample="five-masters", job="layout-lessons")
def test_a_lesson_whose_tasks_are_skipped(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"lessons/{name}")
    page.wait_for_selector(".stage .node", state="attached")
    from_us = 0
    for step in lesson_steps(page):
        visitor.measure(page, step, from_us=from_us)
        from_us = page.evaluate("quorumscope.playhead.present()")
    visitor.check()


@each(LESSONS, sample=None, job="layout-lessons")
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


@each(["who-fans-out"], sample=None, job="layout-lessons")
def test_a_puzzle_without_its_stage(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"lessons/{name}")
    ready(page)
    *_, puzzle = lesson_steps(page)
    page.click("label.view:has([value=spacetime])")
    page.wait_for_selector(".spacetime svg")
    visitor.survey.measure(page, puzzle)
    visitor.check(has_messages=False)


def test_a_lesson_fits_with_a_language_offer_and_in_a_narrow_panel(browser: Browser, server: Server) -> None:
    with browser.new_context(viewport=window("360x640"), locale="zh-CN") as context:
        page = context.new_page()
        page.goto(f"{server.address}es/lessons/five-masters")
        page.click("#lesson-next")
        page.click("[data-next-move]")
        expect(page.locator(".language-offer")).to_be_visible()
        page.wait_for_function(IN_SIGHT, arg="#lesson-next")
        page.set_viewport_size(window("640x400"))
        expect(page.locator("#lesson-next")).to_be_in_viewport(ratio=1)


def test_a_presented_lesson_keeps_its_time_control_below_the_stage(browser: Browser, server: Server) -> None:
    with browser.new_context(viewport=window("1366x650")) as context:
        page = context.new_page()
        page.goto(f"{server.address}lessons/five-masters")
        ready(page)
        page.keyboard.press("p")
        expect(page.locator("html.presenting")).to_be_attached()
        stage, controls = (page.locator(part).bounding_box() for part in ("#stage", ".world > .controls"))
    assert stage and controls
    assert stage["y"] + stage["height"] <= controls["y"] + 1


@pytest.mark.release("layout-lessons")
def test_long_texts_of_a_sites_lesson_stay_in_their_places(browser: Browser, tmp_path: Path) -> None:
    (lessons := tmp_path / "lessons").mkdir()
    filler = "Think about it. " * 30
    prose = PROSE.replace("<h1>", f"<h1>{filler[:80]}").replace('data-choice="no">', f'data-choice="no">{filler}')
    (lessons / "22-mine.html").write_text(prose)
    (lessons / "22-mine.yaml").write_text(EXPERIMENT)
    with (
        Server(tmp_path, QUORUMSCOPE_LESSONS=str(lessons)) as server,
        browser.new_context(viewport=window("360x640")) as context,
    ):
        page = context.new_page()
        page.goto(f"{server.address}lessons/mine")
        page.click("#lesson-next")
        expect(page.locator(".frame-title h1")).to_be_in_viewport(ratio=1)
        page.check("input[value=yes]")
        page.wait_for_function(IN_SIGHT, arg="#lesson-next")
        assert page.evaluate("scrollY") == 0


@each([chapter.name for chapter in OUTLINE.chapters if chapter.questions], sample="quorums", job="layout-tasks")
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


@each(["on-call"], sample="on-call", job="layout-tasks")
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


@each([challenge.slug for challenge in BREAK], sample="beyond_repair", job="layout-tasks")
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


@each([challenge.slug for challenge in BUILD], sample="last_ticket", job="layout-tasks")
def test_a_challenge_to_build(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"challenges/{name}")
    visitor.measure(page, "start")
    page.click(".challenge-forward")
    expect(page.locator(".challenge-result")).to_be_visible(timeout=JOB_WITHIN_MS)
    go_to_end(page)
    visitor.measure(page, "result")
    visitor.check()


@each(INCIDENTS, sample="two-copies", job="layout-tasks")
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


@each(["fresh_reads"], sample="fresh_reads", job="layout-tasks")
def test_show_me(visitor: Visitor, name: str) -> None:
    address = link(visitor.server, until_ms=0, scenario=SMALLEST_QUORUMS)
    page = visitor.open(address.removeprefix(visitor.server.address))
    live(page)
    page.locator(f"[data-guarantee={name}] button").click()
    page.wait_for_selector("dialog .stage .node", timeout=JOB_WITHIN_MS)
    measure_steps(visitor, page)
    visitor.check()


@each([start.scenario.name for start in STARTS], sample="cassandra")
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
        page.evaluate(PASS, 200)
        visitor.measure(page, action, from_us=from_us)
    visitor.check()


MISSED: list[tuple[float, RoomCommand]] = [
    (0, c.Write("A", "x", "apple")),
    (3, c.Crash("n4")),
    (3, c.Crash("n5")),
    (4, c.Write("A", "x", "berry")),
    (8, c.RestartAll()),
]
# By their cause, runs that end with the arrows of transfers.
TRANSFERS: dict[str, list[tuple[float, RoomCommand]]] = {
    "read_repair": [(0, c.Configure(read_repair="async")), *MISSED, (9, c.Read("B", "x"))],
    "full_repair": [*MISSED, (9, c.Repair("n1"))],
    "move": [(0, c.Write("A", "x", "apple")), (4, c.AddNode())],
    "hint": [
        (0, c.Configure(n=3, w=3, r=1, sloppy=True)),
        (0, c.Crash("n1")),
        (0, c.Crash("n2")),
        (1, c.Write("A", "x", "apple")),
        (30, c.RestartAll()),
    ],
}


@each(TRANSFERS, sample="read_repair")
def test_the_trace_of_a_transfer(visitor: Visitor, name: str) -> None:
    address = link(visitor.server, *TRANSFERS[name], until_ms=300)
    page = visitor.open(address.removeprefix(visitor.server.address))
    page.wait_for_selector(f".exchange[data-cause={name}]", state="attached")
    visitor.measure(page, name, from_us=TRANSFERS[name][-1][0] * 1000)
    visitor.check()


@each([*(start.scenario.name for start in STARTS), "compared"], sample="five-nodes")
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


@pytest.mark.parametrize("folder", ["", pytest.param("es/", marks=pytest.mark.release("translations"))])
def test_the_sandbox_works_on_a_small_phone_held_sideways(browser: Browser, server: Server, folder: str) -> None:
    with browser.new_context(viewport=window("640x360"), has_touch=True, reduced_motion="reduce") as context:
        page = context.new_page()
        page.goto(f"{server.address}{folder}sandbox")
        live(page)
        for size in ("740x360", "640x360", "568x320"):
            page.set_viewport_size(window(size))
            # In the lowest window, the site's header has to scroll away.
            page.evaluate("scrollTo(0, 360 - innerHeight)")
            assert not faults_of(page)
            expect(page.locator(".stage-actions")).to_have_count(2)
            expect(page.locator(".world > .controls")).to_be_in_viewport(ratio=0.99)
            page.evaluate("quorumscope.selection.select('client', 'A')")
            expect(page.locator("#inspector")).to_be_in_viewport(ratio=1)
            for part in ("#set-w", "#inspector-summary"):
                assert page.locator(part).evaluate("part => part.offsetWidth") >= 60, f"{part} at {size}"
            page.click("#inspector-close")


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


@each(figures(), sample="fanout")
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


@each(["stage", "spacetime", "both"], sample="stage")
def test_an_embed(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"embed/scenario/partition?view={name}")
    go_to_end(page)
    visitor.measure(page, name)
    visitor.check(has_messages=name != "spacetime")


@each(["essay", "embed"], sample=None)
def test_a_cluster_that_runs_without_a_room(visitor: Visitor, name: str) -> None:
    if name == "embed":
        page = visitor.open("embed#scenario=five-nodes&running&controls=crash+w+r+running+fast")
        selector = "#embed"
        page.locator(".strip svg").wait_for()
        page.locator(selector).evaluate("root => root.quorumscope.playhead.seek(100_000)")
    else:
        page = visitor.open("")
        selector = "[data-figure=running]"
        # In smaller windows, it has no stage.
        visitor.survey.sizes = WINDOWS[:3]
        page.locator(selector).scroll_into_view_if_needed()
        page.locator(f"{selector} .figure-buttons button").click()
    page.locator(".strip svg").first.wait_for()
    visitor.survey.measure(page, name, selector)
    visitor.check(has_messages=False)


@pytest.mark.usefixtures("built_lab")
@each(["write-to-all"], sample=None)
def test_the_labs_player(visitor: Visitor, name: str) -> None:
    page = visitor.open(f"lab/{name}")
    page.click("#break")
    page.wait_for_selector(".chart-row", timeout=JOB_WITHIN_MS)
    visitor.press(page, "exercise.chart.stage")
    visitor.measure(page, name, "#player")
    visitor.check()


@each(["student", "projector"], sample="student")
def test_a_question_in_class(visitor: Visitor, name: str) -> None:
    with ExitStack() as stack:
        page = getattr(class_scenes, name)(new_class(visitor.server), stack, visitor.open, visitor.language)
        visitor.measure(page, name)
    visitor.check()


# For each rule, a script that breaks it in a lesson's first task.
PLANTED = {
    "tiny": "one('.stage .node text').style.fontSize = '10px'",
    "cut": "Object.assign(one('.step:not([hidden]) h2').style, { width: '20px', overflow: 'hidden' })",
    "overlap": "one('.stage .node text').after(one('.stage .node text').cloneNode(true))",
    "hidden": "one('.stage .node').append(one('.stage .node .body').cloneNode())",
    "cluster": "one('.stage .node').style.translate = '0 2000px'",
    "control": "one('#lesson-next').style.translate = '0 2000px'",
    "target": "Object.assign(one('#lesson-next').style, { minHeight: 0, height: '36px' })",
    "scroll": "one('.frame').style.minHeight = '2000px'",
}


def test_a_fault_of_each_kind_is_found(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    page = open_page(f"{server.address}lessons/five-masters", ready=lambda _: None)
    for rule, script in PLANTED.items():
        with subtests.test(rule):
            page.wait_for_selector(".stage .node")
            assert rule not in faults_of(page)
            page.evaluate(f"() => {{ const one = selector => document.querySelector(selector); {script}; }}")
            assert rule in faults_of(page)
        page.reload()


def test_a_survey_lays_the_page_out_for_each_window(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lessons/five-masters", ready=lambda _: None)
    page.wait_for_selector(".stage .node")
    page.evaluate("document.querySelector('.step:not([hidden]) p').style.fontSize = '2vw'")
    survey = Survey(("1920x970", "360x640", "1366x650"))
    survey.measure(page, "start")
    assert [fault.split(" (")[0] for fault in survey.faults] == ["360x640 start tiny"]


def test_a_list_selects_nodes_that_are_too_narrow_to_be_buttons(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/sixteen-nodes", window("360x640"))
    page.get_by_label("Inspect a node").select_option("n12")
    expect(page.locator("#inspector-title")).to_contain_text("n12")
    page.click("#inspector-close")
    page.click(".node[data-node=n3][role=img]")
    expect(page.locator("#inspect-node")).to_have_value("n3")


def test_a_page_without_a_cluster_cant_pass(server: Server, open_page: Open) -> None:
    with pytest.raises(Error, match="no cluster"):
        faults_of(open_page(f"{server.address}glossary", ready=lambda _: None))
