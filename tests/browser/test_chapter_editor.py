"""A teacher makes their own chapter, shares it, and teaches it."""

import random
import re
from pathlib import Path

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from tests.support.assignments import now_ms
from tests.support.browser.lecture_hall import LectureHall, check_pages, dialog, open_assignments, open_grid, press
from tests.support.browser.pages import Open, live, shown_text
from tests.support.classroom import new_class
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.server import Server
from webapp.lab.exercises import exercises

pytestmark = pytest.mark.browser


def save(page: Page, title: str) -> None:
    page.fill("#chapter-title", title)
    press(page, "Save chapter")
    expect(page.get_by_role("columnheader").last).to_contain_text(title)


def choose(page: Page, name: str, text: str) -> None:
    page.set_input_files("[type=file]", {"name": name, "mimeType": "text/plain", "buffer": text.encode()})


@pytest.mark.usefixtures("built_lab")
@pytest.mark.release("lab")
def test_students_open_a_teachers_own_exercise(server: Server, open_page: Open) -> None:
    known, exercise = new_class(server), exercises()["one-node"]
    page = open_grid(open_page, known)
    page.get_by_role("link", name="Add a chapter").click()
    page.get_by_role("button", name="Lab exercise", exact=True).click()
    choose(page, "mine.py", "def")
    page.fill("#chapter-title", "Mine")
    press(page, "Save chapter")
    expect(page.locator("#editor .problem")).to_contain_text("Python can’t read line 1")
    choose(page, "mine.py", exercise.file.replace(exercise.title, "My register", 1))
    save(page, "Mine")

    known.do("go_to_item", chapter="c1", place=0)
    known.do("assign", chapter="c1", due_ms=now_ms() + 3_600_000)
    page = open_assignments(open_page, known, known.join("Ada"))
    assigned = page.locator(".assignment-items a")
    address = str(assigned.get_attribute("href"))
    page.goto(f"{page.url}/live")
    link = page.get_by_role("link", name="Open the exercise")
    expect(link).to_have_attribute("href", re.sub(r"\?assignment=[^#]+", "", address))
    page.goto(address)
    expect(page.get_by_role("heading", level=1)).to_contain_text("My register")
    page.locator(".cm-content").press("ControlOrMeta+End")
    page.keyboard.insert_text("\n# By Ada")
    press(page, "Hand in")
    expect(page.locator(".assignment-link")).to_contain_text("Not passed")


@pytest.mark.release("pages")
def test_a_chapter_with_a_teachers_own_question_lesson_and_challenge(
    server: Server, open_page: Open, subtests: pytest.Subtests, tmp_path: Path
) -> None:
    known = new_class(server)
    page = open_grid(open_page, known)
    page.goto(server.sandbox)
    live(page)
    page.evaluate("quorumscope.actions.configure({ w: 1, r: 1 })")
    page.wait_for_function("() => quorumscope.view.scene.cluster.r === 1")
    page.click("#more > summary")
    page.get_by_role("button", name="Make a challenge").click()
    page.get_by_label("Title").fill("Small quorums")
    page.keyboard.press("Enter")
    expect(page.get_by_label("Link to the challenge")).to_be_visible()
    link = page.get_by_label("Link to the challenge").input_value()
    page.goto(server.sandbox)
    live(page)
    page.click("[data-switch=n2]")
    expect(page.locator("g.node[data-status=down]")).to_have_count(1)
    page.keyboard.press("q")
    expect(dialog(page)).to_contain_text("Quorums")
    press(page, "Add to chapter")

    page.get_by_label("Set the scene").fill("One node is asleep.")
    # Noise is as hard to compress as a picture can be.
    Image.frombytes("RGB", (1600, 1000), random.Random(1).randbytes(4_800_000)).save(photo := tmp_path / "photo.jpg")
    page.set_input_files("[name=picture]", photo)
    page.fill("[name=alt]", "Noise")
    press(page, "Challenge…")
    page.get_by_label("The challenge’s link").fill(link)
    press(dialog(page), "Add")
    press(page, "Lesson")
    choose(page, "22-mine.html", PROSE)
    choose(page, "22-mine.yaml", "steps: [")
    expect(page.locator(".lesson-problems")).to_contain_text("Problem in the .yaml file")
    choose(page, "22-mine.yaml", EXPERIMENT)
    expect(page.locator(".editor-items")).to_contain_text("The lesson is ready")
    lesson = page.input_value(".editor-items [name=title]")
    save(page, "Mine")

    known.do("start_live", chapter="c1")
    hall = LectureHall(open_page, known)
    hall.press("Start: Question")
    for screen in hall.pages:
        expect(screen.get_by_alt_text("Noise")).to_be_visible()
        expect(screen.locator("#stage g.node[data-status=down]")).to_have_count(1)
    check_pages(subtests, "a question with a picture", hall.projector, hall.phone)
    hall.go_to("Small quorums")
    for screen in hall.pages:
        expect(shown_text(screen, "Small quorums").filter(visible=True).first).to_be_visible()
    hall.press("Show the best solution", f"Next: {lesson}")
    for step in (hall.phone.locator(".step:visible"), hall.projector.locator("#projector-step")):
        expect(step).to_contain_text(hall.teacher.locator(".step:visible p").first.inner_text())

    known.do("assign", chapter="c1", due_ms=now_ms() + 3_600_000)
    page = open_assignments(open_page, known, known.join("Ada"))
    for place, shown in enumerate(
        (page.get_by_alt_text("Noise"), shown_text(page, "Small quorums"), page.locator("g.node"))
    ):
        page.locator(".assignment-items a").nth(place).click()
        expect(page.locator(".assignment-link")).to_be_visible()
        expect(shown.first).to_be_visible()
        page.click(".assignment-link")
