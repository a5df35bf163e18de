"""Goals in a real browser: learners who click around and then follow the hints."""

from collections.abc import Callable
from random import Random

import pytest
from playwright.sync_api import Browser, BrowserContext, expect

from tests.support.browser.gestures import Mouse
from tests.support.browser.learner import Learner, painted, undo
from tests.support.browser.pages import PHONE
from tests.support.server import Server
from tests.support.simulated_learner import HINTS_MAX, RANDOM_MOVES_MAX
from webapp.lessons.lesson import built_in

pytestmark = [pytest.mark.browser, pytest.mark.release("goals")]

WITH_GOALS = [lesson.slug for lesson in built_in() if any(step.kind == "goal" for step in lesson.experiment.steps)]

# Click one of the controls for a move.
CLICK_ANY = """(share) => {
  const selector = ".world :is([data-switch], .stage-actions button), .step:not([hidden]) .options button";
  const controls = [...document.querySelectorAll(selector)].filter((control) => control.ariaDisabled !== "true");
  controls[Math.floor(share * controls.length)]?.click();
}"""

IS_AT_REST = (
    "() => { const { coach } = quorumscope.mode.lesson.clock; return coach.isReached || coach.advice.type !== 'wait'; }"
)


@pytest.fixture
def learn(browser: Browser, contexts: list[BrowserContext], server: Server) -> Callable[[str], Learner]:
    def learn(slug: str) -> Learner:
        contexts.append(browser.new_context(viewport=PHONE, reduced_motion="reduce"))
        return Learner(contexts[-1], server, built_in().get(slug), Mouse)

    return learn


@pytest.mark.parametrize("slug", WITH_GOALS)
def test_after_hasty_random_moves_the_hints_lead_to_each_goal(learn: Callable[[str], Learner], slug: str) -> None:
    learner = learn(slug)
    random = Random(slug)
    for step in learner.steps[:-1]:
        learner.check_place()
        if step.kind == "predict":
            learner.choose(random.choice(step.choices))
        elif step.kind == "goal":
            wander(learner, random)
            follow_hints(learner)
        elif learner.has_work:
            learner.do()
        learner.check_numbers()
        expect(learner.page.locator("#lesson-detour")).to_be_hidden()
        learner.next_step()


def wander(learner: Learner, random: Random) -> None:
    """Make moves without waiting for the messages of those before."""
    for _ in range(RANDOM_MOVES_MAX):
        painted(learner.page)
        learner.page.evaluate(CLICK_ANY, random.random())


def follow_hints(learner: Learner) -> None:
    page = learner.page
    advice = page.locator("#lesson-advice")
    for _ in range(HINTS_MAX):
        learner.finish_move()
        page.wait_for_function(IS_AT_REST)
        painted(page)
        if learner.section.locator(".goal.met").count():
            return
        page.click("#lesson-hint")
        painted(page)
        if advice.is_hidden():
            continue
        learner.check_in_sight("#lesson-advice")
        kind = page.evaluate("quorumscope.mode.lesson.clock.coach.advice.type")
        assert kind != "restart", "the step began in a situation that isn't on its map"
        if kind == "closest":
            return
        if kind == "undo":
            undo(page)
        elif kind == "move":
            if (menu := page.locator("summary[data-next-move]")).count():
                menu.click()
            page.locator("[data-next-move]:not(summary):visible").first.click()
    raise AssertionError(f"the hints never reach the goal of {learner.step.id}")
