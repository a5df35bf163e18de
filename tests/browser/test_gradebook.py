"""What a teacher's page says about Moodle's gradebook."""

import re
import time
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.support.browser.lecture_hall import dialog, open_assignments, open_grid, press
from tests.support.browser.pages import Open
from tests.support.classroom import new_class
from tests.support.lti import launch, register, teacher_page
from tests.support.moodle import Moodle
from tests.support.moodle.model import GRADE_SYNC, READ_MEMBERS
from tests.support.server import Server
from tests.support.services import free_port

pytestmark = pytest.mark.slow


def test_a_teacher_learns_what_is_wrong_in_moodle_and_fixes_it(open_page: Open, tmp_path: Path) -> None:
    port = free_port()
    with Moodle() as moodle:
        course = moodle.course
        tool = moodle.add_tool(f"http://127.0.0.1:{port}")
        tool.deep_link_url = tool.launch_url
        tool.scopes = (*GRADE_SYNC, READ_MEMBERS)
        with Server(tmp_path / "data", **register(tmp_path, moodle.settings(tool)), PORT=str(port)) as server:
            known = new_class(server)
            deep_link = launch(moodle, moodle.deep_linking_claims(moodle.teacher, course, tool))
            picked = teacher_page(deep_link).connect(known.token).pick("quorums")
            [activity] = moodle.save_deep_link(course, tool, picked)
            copy = moodle.duplicate(activity)
            for student in (moodle.dev, moodle.fay):
                launch(moodle, moodle.claims(student, activity))
            moodle.unenroll(course, moodle.dev)
            known.do("assign", chapter="quorums", due_ms=int(1_000 * time.time()) - 1)

            page = open_grid(open_page, known)
            line = page.locator("#gradebook")
            expect(line).to_contain_text("different for Dev Test. Points for “Quorums” count more than once")
            press(page, "Details…")
            expect(dialog(page)).to_contain_text("Not a student in the course")
            expect(dialog(page).get_by_role("listitem")).to_contain_text(["(copy)", "Dev Test · Quorums", "Eve Test"])

            moodle.delete(copy)
            moodle.enroll(course, moodle.dev)
            press(page, "Check now")
            expect(line).to_contain_text("All grades so far have arrived")
            expect(line).to_contain_text("Last checked")
            assert moodle.grade(activity, moodle.dev) == 0

            assert activity.column
            activity.column.grades[moodle.fay.id].points = 3
            press(page, "Check now")
            expect(dialog(page)).to_contain_text("Changed in Moodle")
            press(page, "Replace grade…")
            press(page, "Replace grade")
            expect(line).to_contain_text("All grades so far have arrived")
            assert moodle.grade(activity, moodle.fay) == 0

            moodle.drops_authorization = True
            press(page, "Check now")
            expect(line).to_contain_text("Moodle rejects this site’s requests (error 401)")
            expect(dialog(page).get_by_role("heading", level=3)).to_have_count(1)
            expect(dialog(page)).to_contain_text("Authorization header")


def test_a_teacher_sets_an_opening_date_and_opens_it_early(open_page: Open, server: Server) -> None:
    known = new_class(server)
    known.do("assign", chapter="quorums", due_ms=4_000_000_000_000)
    student = open_assignments(open_page, known, known.join("Mia"))
    page = open_grid(open_page, known)
    page.get_by_role("button", name="Due ").click()
    dialog(page).get_by_label("Opening date").fill("2090-03-01T08:00")
    press(dialog(page), "Save")
    expect(page.locator(".class-grid")).to_contain_text(re.compile("Opens Mar 1.*Mia.*Not open", re.S))
    student.reload()
    expect(student.get_by_role("main")).to_contain_text("Your next assignment opens")

    page.get_by_role("button", name="Due ").click()
    press(dialog(page), "Open now")
    expect(page.locator(".class-grid")).to_contain_text("0 of 1 finished")
    student.reload()
    expect(student.get_by_role("main")).to_contain_text("0 of 8 points")
