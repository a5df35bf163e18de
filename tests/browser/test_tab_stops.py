"""Count the presses of Tab: through a cluster, and between a goal and its controls."""

import re

import pytest
from playwright.sync_api import Browser, BrowserContext, Locator, Page, expect

from tests.support.browser.gestures import Keys
from tests.support.browser.learner import Learner, painted
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.server import Server
from webapp.lessons.lesson import built_in

pytestmark = pytest.mark.browser

SCREENS = {"desktop": DESKTOP, "phone": PHONE}
PRESSES_MAX = 3

# Where a goal's controls are. At a console, all moves are lines, so its input takes the stage's place.
BEFORE_GOAL = (".stages:not(.has-console *)", ".ring", ".console-field")
PLACES = (*BEFORE_GOAL, ".puzzle", ".frame-panel > .frame-controls", ".frame-actions")
IN_CLUSTER = ".node, .client, .stage-controls button"


def has_focus(place: Locator) -> bool:
    return place.evaluate("place => place.contains(document.activeElement)")


def check_goal_is_near_its_controls(page: Page) -> None:
    goal = page.locator(".frame-text .goal:visible")
    controls = page.locator(":is(button, select, textarea, .node):visible")
    for selector in PLACES:
        for place in page.locator(selector).filter(has=controls).all():
            there, back = ("Shift+Tab", "Tab") if selector in BEFORE_GOAL else ("Tab", "Shift+Tab")
            goal.first.focus()
            assert presses(page, there, place) <= PRESSES_MAX, f"{page.url}: to {selector}"
            assert presses(page, back, goal) <= PRESSES_MAX, f"{page.url}: from {selector}"


def presses(page: Page, key: str, places: Locator) -> int:
    """Return how often it takes a key to get into one of the places, up to 20."""
    for count in range(20):
        if any(has_focus(place) for place in places.all()):
            return count
        page.keyboard.press(key)
    return 20


@pytest.mark.release("keyboard")
@pytest.mark.parametrize("screen", SCREENS)
@pytest.mark.parametrize("slug", [lesson.slug for lesson in built_in()])
def test_a_goal_is_near_its_controls(
    browser: Browser, contexts: list[BrowserContext], server: Server, slug: str, screen: str
) -> None:
    contexts.append(browser.new_context(viewport=SCREENS[screen], reduced_motion="reduce"))
    learner = Learner(contexts[-1], server, built_in().get(slug), Keys)
    for step in learner.steps:
        expect(learner.section).to_be_visible()
        if step.kind == "predict":
            learner.choose(step.right)
        elif step.worksheet and learner.has_work:
            learner.do()
        elif step.tasks:
            painted(learner.page)
            check_goal_is_near_its_controls(learner.page)
            learner.do()
            assert learner.page.evaluate("document.activeElement !== document.body"), f"{step.id} loses the focus"
        if not learner.is_at_end:
            learner.next_step()


def test_the_cluster_is_one_stop(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    cluster = page.locator("#stages")
    page.wait_for_selector(".stage-actions button:enabled")
    assert presses(page, "Tab", cluster) < 20
    expect(page.locator("#toasts")).to_contain_text("arrow keys move through the cluster")

    items = cluster.locator(IN_CLUSTER)
    for key in ("ArrowRight", "ArrowDown"):
        visited = set()
        for _ in range(items.count()):
            visited.add(items.evaluate_all("items => items.indexOf(document.activeElement)"))
            page.keyboard.press(key)
        assert visited == set(range(items.count()))

    page.keyboard.press("Home")
    expect(page.locator(":focus")).to_have_accessible_name(re.compile(r"^n1 .* up$"))
    for leave, enter in (("Tab", "Shift+Tab"), ("Shift+Tab", "Tab")):
        page.keyboard.press(leave)
        assert not has_focus(cluster)
        page.keyboard.press(enter)
        assert has_focus(cluster)


@pytest.fixture
def first_task(server: Server, open_page: Open) -> Page:
    """The first lesson, at its first step with tasks."""
    page = open_page(f"{server.address}lessons/one-leader")
    page.click("#lesson-next")
    page.wait_for_selector(".stage-actions [data-next-move]:enabled")
    return page


def test_a_task_says_its_number_and_the_way_to_its_controls_until_the_learner_has_found_it(first_task: Page) -> None:
    page = first_task
    task = page.locator(".task:visible").first
    name = "Task 1 of 2: On Ada’s card, press Write pear. (not done yet)."
    task.focus()
    expect(task).to_have_accessible_name(f"{name} Press Shift+Tab to get to the cluster’s controls.")
    page.keyboard.press("Shift+Tab")
    expect(page.locator(".stage-actions [data-next-move]")).to_be_focused()
    task.focus()
    expect(task).to_have_accessible_name(name)
