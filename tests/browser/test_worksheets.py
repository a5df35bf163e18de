"""Algorithms by hand: in a lesson, in a chapter's check, as homework, and in a live class."""

import cmath
import json
import re
from collections.abc import Callable
from typing import Any

import msgspec
import pytest
from playwright.sync_api import Browser, BrowserContext, Locator, Page, expect

from engine.worksheets.worksheet import generate, work
from tests.support.assignments import Assigned
from tests.support.browser.gestures import Finger, Keys, Mouse
from tests.support.browser.layout import SCROLLING_WINDOWS, WINDOWS, Survey
from tests.support.browser.lecture_hall import LectureHall, offers, open_assignments
from tests.support.browser.pages import PHONE, Open, watch
from tests.support.browser.worksheets import figure, judged, solve, steps_to_solution, tap, target
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.content.worksheets import WORKSHEETS
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE

pytestmark = pytest.mark.browser

SMALL_PHONE = {"width": 375, "height": 628}
STEPS = {
    str(step.worksheet): (lesson.slug, step)
    for lesson in built_in()
    for step in lesson.experiment.steps
    if step.kind in ("example", "by_hand")
}
BY_HAND = [name for name, (_, step) in STEPS.items() if step.kind == "by_hand"]
# The least width and height of a target, in pixels.
FINGER = 41.5

Visit = Callable[[str, dict[str, object]], Page]


@pytest.fixture
def visit(browser: Browser, contexts: list[BrowserContext], server: Server) -> Visit:
    """Open a page on a small phone, with some progress in the course."""

    def visit(path: str, known: dict[str, object]) -> Page:
        context = browser.new_context(viewport=SMALL_PHONE, has_touch=True, reduced_motion="reduce")
        contexts.append(context)
        progress = json.dumps(json.dumps({"version": 1, "lessons": known}))
        context.add_init_script(f"localStorage['quorumscope.progress'] ??= {progress}")
        page = context.new_page()
        watch(page)
        page.goto(server.address + path)
        judged(page)
        return page

    return visit


def record(step: str, answers: dict[str, str]) -> dict[str, object]:
    return {"step": step, "reached": 0, "room": None, "answers": answers, "done": [], "finished": False}


def open_step(visit: Visit, name: str) -> Page:
    slug, step = STEPS[name]
    return visit(f"lessons/{slug}", {slug: record(step.id, {})})


def open_question(visit: Visit, kind: str, seed: int) -> Page:
    """Open a chapter's check, in which only this kind is left."""
    (chapter,) = (chapter for chapter in OUTLINE.chapters if kind in chapter.questions)
    others = [other.replace("_", "-") for other in chapter.questions if other != kind]
    answers = {"seed": str(seed)} | dict.fromkeys([*others, *"12345"], "right")
    return visit(f"course/{chapter.name}/questions", {f"questions-{chapter.name}": record("questions", answers)})


def progress_of(page: Page, slug: str) -> dict[str, object]:
    return json.loads(page.evaluate("localStorage['quorumscope.progress']"))["lessons"][slug]


def test_taps_alone_solve_it_and_every_problem_fits(visit: Visit) -> None:
    page = open_step(visit, "gossip-growth")
    survey = Survey(("375x628",))
    for view in steps_to_solution(page, Finger(page), WORKSHEETS["gossip-growth"]):
        if view.feedback:
            continue
        survey.measure(page, f"{view.place} {view.state}")
        for element in figure(page).locator("[data-target]").all():
            box = element.bounding_box()
            assert box and min(box["width"], box["height"]) >= FINGER
    assert survey.faults == []
    expect(page.locator(".frame-actions .primary:visible")).to_have_text(re.compile("Next|Continue"))


@pytest.mark.release("layout")
@pytest.mark.parametrize("name", STEPS)
def test_each_move_fits_every_window(visit: Visit, name: str) -> None:
    page = open_step(visit, name)
    survey = Survey((*WINDOWS, *SCROLLING_WINDOWS))
    for view in steps_to_solution(page, Mouse(page), WORKSHEETS[name], is_example=name not in BY_HAND):
        survey.measure(page, view.taps)
    assert survey.faults == []


def test_the_keyboard_alone_solves_it_and_a_screen_reader_hears_the_answers(visit: Visit) -> None:
    page = open_step(visit, "history-by-hand")
    has_heard = False
    for view in steps_to_solution(page, Keys(page), WORKSHEETS["history-by-hand"]):
        if not view.feedback:
            continue
        assert page.evaluate("document.activeElement !== document.body")
        if not has_heard:
            expect(page.locator("#announcer")).to_contain_text(page.inner_text(".worksheet-feedback:visible"))
            has_heard = True


def test_a_wrong_tap_says_what_breaks_and_costs_nothing(visit: Visit) -> None:
    page = open_step(visit, "ring-by-hand")
    finger = Finger(page)
    expect(target(page, "1")).to_have_accessible_name("Place 2 after the key: n3, rack C")
    tap(page, finger, "0")
    tap(page, finger, "1")
    expect(page.locator(".worksheet-feedback")).to_have_text(re.compile("One power cut would take both"))
    expect(page.locator(".worksheet-feedback")).to_be_in_viewport(ratio=1)
    expect(target(page, "1")).to_have_attribute("data-verdict", "wrong")

    # A puzzle has a hint, but gives no tap away.
    page.click("#lesson-hint")
    expect(page.locator(".step .hint:visible")).to_be_in_viewport()
    expect(target(page, "help")).to_have_count(0)
    page.reload()
    judged(page, "0")
    solve(page, finger, WORKSHEETS["ring-by-hand"])
    expect(page.locator("#lesson-solved")).to_have_text("You solved it")
    expect(page.locator(".takeaway")).to_have_text(re.compile("^Walk clockwise"))
    assert progress_of(page, "consistent-hashing")["finished"]


def test_a_watched_solution_finishes_nothing_and_the_last_hint_makes_a_tap(visit: Visit) -> None:
    page = open_step(visit, "ring-by-hand")
    page.click(".frame-opener")
    page.click("#lesson-show")
    solve(page, Mouse(page), WORKSHEETS["ring-by-hand"], is_example=True)
    expect(page.locator(".won")).to_be_visible()
    # Starting over doesn't make it the learner's own, even if the server doesn't answer.
    page.route("**/worksheet?*", lambda route: route.fulfill(body="", content_type="text/html"))
    page.click(".frame-opener")
    page.click("#lesson-again")
    expect(figure(page)).to_contain_text("Couldn’t load this step.")
    known = progress_of(page, "consistent-hashing")
    assert (known["finished"], known["watched"]) == (False, True)

    page = open_step(visit, "vectors-by-hand")
    page.click("#lesson-hint")
    tap(page, Mouse(page), "help")
    judged(page, "2")


def test_fast_taps_keep_their_order_and_a_lost_one_says_so(visit: Visit) -> None:
    page = open_step(visit, "vectors-by-hand")
    page.route("**/worksheet?*", lambda route: route.fulfill(body="", content_type="text/html"), times=1)
    target(page, "2").click()
    expect(page.locator(".worksheet-feedback")).to_contain_text("didn’t count")
    # The third one comes too late for its problem.
    page.evaluate("""['2', '0', '7'].forEach((name) => document.querySelector(`[data-target='${name}']`).click())""")
    judged(page, "2.0")
    expect(page.locator(".worksheet-feedback")).to_contain_text("so it’s copied")
    # So does a second Next. It must not be sent for the problem that follows.
    sent: list[str] = []
    page.on("request", lambda request: sent.extend(re.findall("taps=([^&]*)", request.url)))
    target(page, "next").evaluate("(button) => [button.click(), button.click()]")
    judged(page, "2.0.next")
    tap(page, Mouse(page), "both")
    assert sent == ["2.0.next", "2.0.next.both"]


def test_a_point_can_be_dragged(visit: Visit) -> None:
    page = open_step(visit, "history-by-hand")
    bar = target(page, "0")
    box = bar.bounding_box()
    assert box
    bar.hover()
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] + 40, box["y"])
    page.mouse.up()
    judged(page, "0-24")


def picture_after(name: str, taps: str = "") -> dict[str, Any]:
    return msgspec.to_builtins(work(WORKSHEETS[name], taps).picture)


def middle_of(element: Locator) -> complex:
    """Return the middle as x + yi, in pixels. Then an angle grows clockwise."""
    box = element.bounding_box()
    assert box
    return complex(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)


def test_the_places_follow_the_key_clockwise(visit: Visit) -> None:
    page = open_step(visit, "ring-by-hand")
    places = picture_after("ring-by-hand")["places"]
    center = middle_of(page.locator(".ring-walk:visible circle"))
    key = middle_of(page.locator(".ring-walk-key:visible")) - center
    buttons = figure(page).locator("[data-target]").all()
    buttons.sort(key=lambda button: cmath.phase((middle_of(button) - center) / key) % cmath.tau)
    names = [button.inner_text().split() for button in buttons]
    assert names == [[place["node"], "rack", place["rack"]] for place in places]


def test_only_the_writers_own_number_is_raised(visit: Visit) -> None:
    page = open_step(visit, "vectors-by-hand")
    tap(page, Mouse(page), "2")
    tap(page, Mouse(page), "0")
    expect(figure(page).locator("thead th")).to_have_text(["Includes writes by", "Ada", "Ben"])
    expect(figure(page).locator("td")).to_have_text(["1", "0", "1", "2", "2+1", "0"])


def test_a_bar_and_its_point_are_drawn_at_their_times(visit: Visit) -> None:
    page = open_step(visit, "history-by-hand")
    tap(page, Mouse(page), "1-10")
    picture = picture_after("history-by-hand", "1-10")
    track = page.locator(".history-track:visible").bounding_box()
    assert track

    def time_of(x: float) -> int:
        return round(picture["end"] * (x - track["x"]) / track["width"])

    for place, bar in enumerate(picture["bars"]):
        box = target(page, str(place)).bounding_box()
        assert box and (time_of(box["x"]), time_of(box["x"] + box["width"])) == (bar["start"], bar["end"])
    point_x = "rail => rail.getBoundingClientRect().x + parseFloat(getComputedStyle(rail, '::after').left)"
    assert time_of(target(page, "1").locator("i").evaluate(point_x)) == 10
    assert time_of(middle_of(page.locator(".history-line:visible")).real) == 10


def test_a_right_answer_finishes_the_check(visit: Visit) -> None:
    page = open_question(visit, "linearizable", seed=7)
    survey = Survey(("375x628", "1366x650"))
    for view in steps_to_solution(page, Finger(page), generate("linearizable", 7), is_check=True):
        expect(target(page, "help")).to_have_count(0)
        if not view.feedback:
            survey.measure(page, str(view.place))
    assert survey.faults == []
    expect(page.locator(".frame-story")).to_contain_text("That’s right.")
    Finger(page).press(page.locator("#go"))
    expect(page.locator("#score")).to_contain_text("This chapter is done.")


def test_homework_gives_a_point_for_the_puzzle_and_takes_the_first_answer(server: Server, open_page: Open) -> None:
    week = Assigned(
        server, [{"kind": "lesson", "name": "consistent-hashing"}, {"kind": "question", "name": "merkle_trees"}]
    )
    page = open_assignments(open_page, week.known, week.known.join("Ada"), PHONE)
    home = page.url
    page.goto(f"{server.address}lessons/consistent-hashing#!puzzle")
    solve(page, Mouse(page), WORKSHEETS["ring-by-hand"])
    expect(page.locator("#toasts")).to_contain_text("Ada")

    page.goto(home)
    page.get_by_role("link", name="Compare two Merkle trees").click()
    judged(page)
    tap(page, Mouse(page), "1")
    tap(page, Mouse(page), "finish")
    expect(page.locator(".frame-story")).to_contain_text("Not quite.")
    page.reload()
    judged(page, "1.finish")
    points = {key: result["points"] for key, result in week.results()["Ada"].items()}
    assert points == {"lesson-consistent-hashing": 1, "question-merkle_trees": 0}


def test_a_class_works_a_question_by_hand(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.add_chapter({"kind": "question", "name": "merkle_trees"})
    known.do("go_to_item", chapter="c1", place=0)
    with LectureHall(open_page, known) as hall:
        offers(hall.teacher, "Show next move")
        seed = hall.phone.evaluate("quorumscope.classroom.classView.item.started")
        tap(hall.phone, Mouse(hall.phone), "1")
        hall.phone.reload()
        judged(hall.phone, "1")
        known.do("ask_question", text="Why?", choices=["This", "That"])
        hall.press("Show the votes")
        # The buttons rest for a moment after each press.
        expect(hall.teacher.locator("#live-next")).to_have_attribute("aria-disabled", "false")
        hall.teacher.get_by_role("button", name="Close the question").click()
        solve(hall.phone, Mouse(hall.phone), generate("merkle_trees", seed))
        expect(hall.projector.locator(".solved-count")).to_have_text("1 of 1 have solved it")
        hall.press("Show next move")
        judged(hall.projector, "1")
        expect(hall.projector.locator(".worksheet-feedback")).to_contain_text("Something behind this pair differs")
