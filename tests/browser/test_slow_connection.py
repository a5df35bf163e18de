"""A slow connection doesn't show a prediction's answer."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.lecture_hall import LectureHall
from tests.support.browser.pages import Open, drawn
from tests.support.browser.slow_connection import DELAY_AFTER_READ, check_stops_before_the_answer, predict_slowly
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_in_a_live_class(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=0, step="dies")
    hall = LectureHall(open_page, known)
    hall.teacher.evaluate(DELAY_AFTER_READ)
    hall.press_until("Ask for a prediction")
    assert hall.teacher.evaluate("window.isSlow")
    check_stops_before_the_answer(hall.teacher)
    hall.press("Ask for a prediction")
    hall.phone.locator("#poll .choice").nth(2).click()
    for page in hall.pages:
        check_stops_before_the_answer(page)
    hall.press("Run it")
    expect(hall.phone.locator(".poll-note")).to_have_text("You called it.")


def test_for_a_single_learner(server: Server, open_page: Open) -> None:
    predict_slowly(open_page(f"{server.address}lessons/one-leader", ready=drawn))
