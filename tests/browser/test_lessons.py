"""Take every lesson as intended, and two with each typical mistake.

To save the decisive moment of each lesson, set TEST_LESSON_PICTURES to a folder.
"""

import os
from collections.abc import Callable
from itertools import cycle
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.gestures import Keys, Mouse
from tests.support.browser.learner import Learner
from tests.support.browser.pages import DESKTOP, PHONE, in_scheme
from tests.support.server import Server
from webapp.lessons.lesson import built_in

pytestmark = pytest.mark.browser

SCREENS = {"desktop": DESKTOP, "phone": PHONE}


# Each lesson is taken on one screen. Which one alternates.
SAMPLE = "two-writers"
OTHERS = [
    pytest.param(lesson.slug, screen, marks=pytest.mark.release("lessons"))
    for lesson, screen in zip(built_in(), cycle(SCREENS), strict=False)
    if lesson.slug != SAMPLE
]


@pytest.fixture
def learn(browser: Browser, contexts: list[BrowserContext], server: Server) -> Callable[..., Learner]:
    def learn(slug: str, screen: str, device: type) -> Learner:
        contexts.append(browser.new_context(viewport=SCREENS[screen], reduced_motion="reduce"))
        return Learner(contexts[-1], server, built_in().get(slug), device)

    return learn


@pytest.mark.parametrize(("slug", "screen"), [(SAMPLE, "desktop"), *OTHERS])
def test_as_intended(learn: Callable[..., Learner], server: Server, slug: str, screen: str) -> None:
    learner = learn(slug, screen, Mouse)
    page, room = learner.page, learner.room
    sections = learner.lesson.prose.sections
    result = next(
        step for step in learner.steps if sections[step.id].xpath("p[@data-feedback]") and not step.impossible
    )
    for step in learner.steps:
        check_step(learner)
        if step.kind == "predict":
            expect(learner.next).to_be_disabled()
            learner.choose(step.right)
            photograph(learner, f"question-{screen}")
        elif learner.has_work:
            learner.do()
        learner.check_numbers()
        if step is result:
            photograph(learner, f"result-{screen}")
        if learner.is_at_end:
            check_accessible(page)
        if not learner.is_at_end:
            assert learner.room == room, "there is another room, though everything was done"
            learner.next_step()
    learner.check_in_sight("#lesson-on")
    page.goto(f"{server.address}course")
    expect(page.locator(f"[data-lesson={slug}]")).to_have_attribute("data-state", "done")


@pytest.mark.parametrize(
    ("slug", "screen"),
    [("five-masters", "phone"), ("one-leader", "desktop")],
)
@pytest.mark.release("lessons")
def test_with_typical_mistakes(learn: Callable[..., Learner], slug: str, screen: str) -> None:
    learner = learn(slug, screen, Keys if screen == "desktop" else Mouse)
    for step in learner.steps:
        check_step(learner)
        for near in step.near:
            learner.perform(near.example)
            expect(learner.section.locator(".near:visible")).to_have_attribute("data-near", near.id)
            learner.check_in_sight(f"[data-near={near.id}]")
            learner.start_over()
        if step.kind == "predict":
            learner.choose(learner.wrong())
        elif learner.is_at_end:
            learner.device.press(learner.page.locator("#lesson-hint"))
            learner.check_in_sight(".step:not([hidden]) .hint")
            expect(learner.page.locator("#lesson-show")).not_to_be_focused()
            learner.show_me()
        elif learner.has_work:
            learner.do()
        learner.check_numbers()
        if not learner.is_at_end:
            learner.next_step()
    assert (learner.known["finished"], learner.known["watched"]) == (False, True)
    assert learner.known["answers"] == learner.answers


def check_step(learner: Learner) -> None:
    learner.check_place()
    learner.check_feedback()
    if not learner.step.tasks:
        learner.check_evidence()
    assert learner.page.evaluate("document.documentElement.scrollWidth") <= learner.page.viewport_size["width"]


def photograph(learner: Learner, name: str) -> None:
    """Save screenshots in light and dark, if TEST_LESSON_PICTURES names a folder."""
    if folder := os.environ.get("TEST_LESSON_PICTURES"):
        for scheme in ("dark", "light"):
            in_scheme(learner.page, scheme)
            learner.page.screenshot(path=Path(folder) / f"{learner.lesson.number}-{name}-{scheme}.png")
