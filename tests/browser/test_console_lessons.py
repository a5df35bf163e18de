"""The lessons at the console take taps, keys, and lines that aren't in their scripts."""

import pytest
from playwright.sync_api import Browser, expect

from engine.model.commands import EnterLine
from tests.support.browser.console_lessons import each_way, finish
from tests.support.browser.gestures import Mouse
from tests.support.browser.learner import Learner, undo
from tests.support.browser.pages import DESKTOP
from tests.support.server import Server
from webapp.lessons.lesson import built_in

pytestmark = pytest.mark.browser


@each_way
def test_one_device_is_enough(browser: Browser, server: Server, slug: str, device: type) -> None:
    finish(browser, server, slug, device)


def test_only_lines_that_change_the_story_cost_the_learner_their_cluster(browser: Browser, server: Server) -> None:
    with browser.new_context(viewport=DESKTOP, reduced_motion="reduce") as context:
        learner = Learner(context, server, built_in().get("say-it-in-cassandra"), Mouse)
        page = learner.page
        learner.next_step()
        page.wait_for_function("() => quorumscope.lessonClock.coach.maps.url === null")
        for text in ("nodetool status", "descrbe shop;", "docker stop n2"):
            learner.gestures.give(EnterLine(text))
        undo(page)
        learner.gestures.give(EnterLine("desc shop;"))
        learner.check_done()
        room = learner.room
        page.fill(".console textarea", "left over")
        learner.next_step()
        expect(page.locator(".console textarea")).to_have_value("")
        learner.do()
        assert learner.room == room

        learner.gestures.give(EnterLine("docker stop n2"))
        expect(page.locator(".console-entry[data-shape=stop]")).to_have_count(1)
        learner.next_step()
        learner.arrive_after(room)
        expect(page.locator(".console-entry[data-shape=stop]")).to_have_count(0)
