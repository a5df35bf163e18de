"""The lessons at the console only need taps, or only keys."""

import pytest
from playwright.sync_api import Browser, expect

from tests.support.browser.gestures import Finger, Keys
from tests.support.browser.learner import Learner
from tests.support.browser.pages import DESKTOP
from tests.support.server import Server
from webapp.lessons.lesson import built_in

pytestmark = [pytest.mark.browser, pytest.mark.release("lessons")]


@pytest.mark.parametrize(("slug", "device"), [("down-for-six-hours", Keys), ("say-it-in-cassandra", Finger)])
def test_one_device_is_enough(browser: Browser, server: Server, slug: str, device: type) -> None:
    is_phone = device is Finger
    viewport = {"width": 375, "height": 628} if is_phone else DESKTOP
    with browser.new_context(viewport=viewport, has_touch=is_phone, reduced_motion="reduce") as context:
        learner = Learner(context, server, built_in().get(slug), device)
        for step in learner.steps:
            learner.check_place()
            expect(learner.page.locator("#lesson-detour")).to_be_hidden()
            if step.kind == "predict":
                learner.choose(step.right)
            elif step.is_goal:
                for cue in step.script:
                    learner.gestures.give(cue.command)
                    learner.finish_move()
                learner.check_done()
            elif step.tasks:
                learner.do()
            if step.kind != "puzzle":
                learner.next_step()
        assert learner.known["finished"]
        expect(learner.page.locator("#lesson-solved h2")).to_have_text(f"You solved it in {len(step.script)} actions")
