"""What the scripts of a teacher's pages do in Moodle's frame: the pop-up window, and deadlines in local time."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.support.assignments import Assigned
from tests.support.browser.lecture_hall import open_grid, press
from tests.support.browser.pages import Open, agree
from tests.support.lti import register
from tests.support.moodle import Moodle
from tests.support.server import Server
from tests.support.services import free_port

pytestmark = pytest.mark.slow


def test_a_teacher_brings_a_class_into_the_frame_and_starts_its_next_term(open_page: Open, tmp_path: Path) -> None:
    port = free_port()
    with Moodle() as moodle:
        tool = moodle.add_tool(f"http://127.0.0.1:{port}")
        tool.deep_link_url = tool.launch_url
        tool.custom = {"course_start": "$CourseSection.timeFrame.begin"}
        settings = register(tmp_path, moodle.settings(tool)) | {"PORT": str(port)}
        with Server(tmp_path / "data", **settings) as server:
            known = Assigned(server).known
            known.join("Ada")
            page = open_grid(open_page, known)
            page.goto(moodle.deep_linking_page(moodle.teacher, moodle.course, tool))
            frame = page.frame_locator("#contentframe")
            frame.get_by_role("heading", name="Choose a class").wait_for()
            page.frames[1].wait_for_load_state()
            with page.expect_popup() as popup:
                frame.get_by_role("button", name="Find my class").click()
            expect(popup.value.get_by_role("main")).to_contain_text("Teacher Test on localhost")
            popup.value.get_by_role("button").click()
            frame.get_by_role("button", name="this class").click()

            deadline = frame.get_by_label("Deadline for Quorums")
            frame.get_by_role("checkbox", name="Quorums").first.check()
            expect(deadline).to_have_value(re.compile("T23:59"))
            last = frame.locator(".chapter").filter(has=frame.locator(".deadline")).last
            last.get_by_role("checkbox").check()
            expect(last.get_by_label("Deadline for")).not_to_have_value(deadline.input_value())
            deadline.fill("2090-03-05T12:00")
            expect(last.get_by_label("Deadline for")).to_have_value("2090-03-12T12:00")
            week_later_ms = page.evaluate("new Date('2090-03-12T12:00:59.999').getTime()")
            expect(last.locator(".deadline [type=hidden]")).to_have_value(str(week_later_ms))
            last.get_by_label("Opening date for").fill("2091-01-01T08:00")
            expect(last.get_by_label("Deadline for")).to_have_value("2091-01-08T23:59")
            last.get_by_role("checkbox").uncheck()
            frame.get_by_label("Opening date for Quorums").fill("2090-03-01T08:00")
            frame.get_by_role("button", name="Add to the course").click()
            with page.expect_navigation():
                press(page, "Save and return to course")
            [activity] = moodle.activities_of(moodle.course)
            page.goto(moodle.activity_page(moodle.dev, activity))
            student = frame.frame_locator("iframe").get_by_role("main")
            expect(student).to_contain_text(re.compile("This activity’s chapter opens .*Mar 1"))
            quorums = next(chapter for chapter in known.ask("GET", "")["chapters"] if chapter["id"] == "quorums")
            dates = page.evaluate("['2090-03-01T08:00', '2090-03-05T12:00:59.999'].map((at) => new Date(at).getTime())")
            assert [quorums["opens_ms"], quorums["due_ms"]] == dates

            moodle.reset_course(moodle.course, "2040-01-01T00:00:00+00:00")
            page.goto(moodle.activity_page(moodle.teacher, activity))
            expect(frame.get_by_role("heading", level=1)).to_contain_text("Has a new term started")
            page.goto(f"{server.address}teach/{known.id}")
            press(page, "Choose the term…")
            press(page, "Start a new term…")
            expect(page.get_by_label("Deadline for Quorums")).to_have_value(re.compile(r"^(?!2090).*T12:00"))
            press(page, "Start the term")
            agree(page)
            expect(page.get_by_role("heading", level=1)).to_have_text("Databases")
