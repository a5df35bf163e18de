"""Prepare a lecture in the editor, and hold it with one key.

To save a picture of each step, set TEST_LECTURE_PICTURES to a folder.
"""

import random
from pathlib import Path

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from tests.support.browser import runs
from tests.support.browser.lecture_hall import LectureHall, check_page
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.homework import Course
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.long]

YESTERDAY = [
    (0.0, runs.Write("A", "x", "apple")),
    *((20.0, runs.Crash(node)) for node in ("n4", "n5")),
    (21.0, runs.Write("A", "x", "pear")),
    *((40.0, runs.Restart(node)) for node in ("n4", "n5")),
    *((41.0, runs.Crash(node)) for node in ("n1", "n2")),
    (42.0, runs.Read("B", "x")),
    (60.0, runs.Crash("n3")),
    (61.0, runs.Read("B", "x")),
]


def test_a_whole_lecture(server: Server, open_page: Open) -> None:
    lecturer = open_page(runs.link(server, *YESTERDAY, until_ms=80, seed=1))
    lecturer.goto(f"{server.address}teach")
    prepare(lecturer)
    with LectureHall(server, open_page, lecturer, "Mia", "Tom", "Ela", "Finn", "Gwen") as hall:
        hall.fill(30)
        for control in ("#activity-choose", ".squares", "#class-pause"):
            expect(lecturer.locator(control)).to_be_in_viewport(ratio=1)
        hall.step("join", "Start: How many copies")
        expect(hall.projector.locator("#board-note")).to_contain_text("How many copies are enough?")
        hall.step("note", "Next: Five nodes, two rounds")
        expect(hall.projector.locator("g.node[data-status=down]")).to_have_count(2)
        hall.step("cluster", "Let time run")
        for part in (teach_lesson, ask_twice, ask_unplanned, be_the_node, break_it, design_it, read_report):
            part(hall)


def prepare(page: Page) -> None:
    def add(kind: str, before: int | None = None, **fields: str) -> None:
        page.get_by_role("button", name=f"Add {kind}").click()
        if before is not None:
            page.select_option("[name=scenario]", label="Your latest sandbox: Five nodes, two rounds")
            with page.expect_response("**/plan/cluster*"):
                page.select_option("[name=before]", index=before + 1)
        for name, text in fields.items():
            page.fill(f"#plan-item [name={name}]", text)

    page.get_by_text("New plan").click()
    page.wait_for_selector("#plan-items button")
    page.fill("#plan-title", "Databases, week 3")
    add("note", title="How many copies are enough?")
    add("cluster", 1, caption="Five nodes store Ada’s order. Two are down.", notes="Recap last week.", minutes="8")
    add("lesson")
    page.select_option("[name=slug]", "tune-w-r-n")
    add("question", 2, question="What does B read?", choices="Apple\nPear\nThe read fails", notes="Two against one!")
    page.fill("[name=caption]", "Only one running node has pear.")
    page.select_option("[name=right]", label="Pear")
    page.get_by_label("Discuss").check()
    add("question", 3, question="How many nodes can still answer B?", explanation="Two replies aren’t a quorum.")
    page.select_option("[name=kind]", "number")
    page.fill("[name=right]", "2")
    page.get_by_label("Discuss").check()
    add("activity", notes="Ask a red group what happened.")
    page.select_option("[name=variant]", "relaxed")
    expect(page.locator("#plan-items")).to_contain_text("6 items · 45 min")
    check_page(page, "00-plan-lecturer")


def teach_lesson(hall: LectureHall) -> None:
    mia, step = hall.phones[0], hall.projector.locator("#board-step")
    hall.press("Next: Tune")
    hall.step("lesson", "Next step")
    hall.vote(2, [0, 0, 1, 2])
    hall.step("prediction", "Show results")
    hall.step("prediction-results", "Run it")
    hall.press("Start the workload")
    hall.offers("Show answer")
    expect(step.locator("[data-number=old-1]")).not_to_have_text("–")
    hall.step("workload", "Show answer")
    expect(mia.locator("#poll-note")).to_have_text("You called it.")
    hall.step("prediction-answer", "Next step")
    for number, tasks in enumerate([[], ["Set r to 2"], [], ["Set w to 3"], [], []], start=4):
        expect(hall.lecturer.locator("#lesson")).to_contain_text(f"{number} of 10")
        hall.press(*tasks)
        hall.step(f"lesson-step-{number}", "Next step")
    expect(hall.projector.locator("#board-verdict")).to_be_hidden()
    hall.press("Let students try")
    for action in ("Set w to 4", "Set r to 2", "Write buns"):
        mia.locator(".puzzle .options, #stage").get_by_role("button", name=action).click()
    expect(hall.lecturer.locator("#overview-sum")).to_have_text("1 of 30 finished")
    expect(step.locator(".won")).to_be_hidden()
    hall.step("puzzle", "Show solution")
    expect(step.locator(".won")).to_be_visible()
    hall.step("puzzle-solved", "Next: What does B read?")


def ask_twice(hall: LectureHall) -> None:
    for name, wrong, right, onward in (("choice", 0, 1, "Next: How many nodes"), ("number", "3", "2", None)):
        expect(hall.lecturer.locator("#lecture-next")).to_contain_text("No answers yet")
        hall.vote(wrong, [right, wrong])
        hall.step(f"{name}-vote", "End vote and discuss")
        expect(hall.projector.locator("#board-poll")).to_contain_text("Turn to your neighbor")
        hall.step(f"{name}-discuss", "Vote again")
        hall.vote(right, [wrong, *[right] * 4])
        expect(hall.lecturer.locator("#poll-advice")).to_have_text("43% were right before talking, and 83% are now.")
        hall.step(f"{name}-vote-again", "Compare votes")
        hall.step(f"{name}-both-votes", "Run it")
        expect(hall.projector.locator("#caption")).to_contain_text("Ben reads pear" if onward else "read fails")
        hall.step(f"{name}-run", "Show answer")
        expect(hall.projector.locator("[data-answer=right]")).to_have_count(0)
        hall.projector.wait_for_function("!quorumscope.playhead.pace.running")
        expect(hall.phones[0].locator("#poll-note")).to_be_in_viewport()
        hall.check(f"{name}-answer")
        if onward:
            hall.press(onward)


def ask_unplanned(hall: LectureHall) -> None:
    lecturer = hall.lecturer
    lecturer.keyboard.press("q")
    lecturer.keyboard.type("What’s still unclear?")
    lecturer.select_option("#poll-form [name=kind]", "text")
    hall.check("text-ask")
    lecturer.keyboard.press("Control+Enter")
    hall.vote("versions", ["something rude", *["versions", "failed writes"] * 12])
    hall.press("End vote and review")
    lecturer.get_by_role("button", name="Hide: something rude").click()
    expect(lecturer.locator("#poll-asking")).to_contain_text("Show the hidden answer")
    hall.step("text-review", "Show results")
    expect(hall.projector.locator(".poll-text")).to_have_text(["versions", "failed writes"])
    hall.step("text-results", "Next: Be the node")


def pause_replay(hall: LectureHall, name: str) -> None:
    """Pause once the replay's second operation has reached the nodes."""
    page = hall.lecturer
    page.wait_for_function(
        """(({ joined, classroom, run }) => joined?.scenario === classroom.classView.activity.kind
          && run.room === joined.room && run.timeline.at("operation", "op2", Infinity)?.answers.length)(quorumscope)"""
    )
    page.locator(".time").get_by_role("button", name="Pause").click()
    hall.check(name)
    assert page.locator(".message.held:visible").count() <= 5
    assert "is released" not in page.inner_text("#caption")


def be_the_node(hall: LectureHall) -> None:
    mia = hall.phones[0]
    hall.step("node-rules", "Send first message")
    expect(mia.locator("#activity")).to_contain_text("Store pear")
    hall.check("node-message")
    for step in range(1, 7):
        expect(mia.locator(".node-replies button").first).to_be_visible()
        mia.keyboard.press("Tab")
        mia.keyboard.press("Enter")
        expect(mia.locator(".node-inbox .activity-outcome")).to_be_visible()
        expect(mia.locator("#activity")).to_be_focused()
        for phone in hall.phones[1:]:
            phone.locator(".node-replies button").nth(1 if step == 3 else 0).click()
        for student in hall.sockets:
            student.until(lambda student=student, step=step: student.own["activity"]["step"] == step)
            own = student.own["activity"]
            if own["play"]["choices"]:
                lies = (own["group"], step) == (6, 5)
                student.does("answer_message", step=step, reply="skip_write" if lies else "correct")
        hall.step(f"node-answered-{step}", "Send next message" if step < 6 else "Show results")
    expect(hall.projector.locator("#activity")).to_contain_text("Ben got a stale read in 1 group.")
    hall.step("node-results", "Show replay")
    pause_replay(hall, "node-replay")
    expect(hall.lecturer.get_by_role("button", name="End activity")).to_be_visible()
    hall.lecturer.set_viewport_size(PHONE)
    hall.check("remote-control")
    hall.lecturer.set_viewport_size(DESKTOP)


def break_it(hall: LectureHall) -> None:
    game = hall.phones[0].locator("#activity")
    hall.lecturer.click("#activity-choose")
    hall.check("choose-activity")
    hall.lecturer.get_by_role("button", name="Small quorums").click()
    for node, left in (("n2", "1 fault left"), ("n5", "No faults left")):
        game.get_by_label(node).get_by_text("Cut from Ada").press("Enter")
        expect(game).to_contain_text(left)
    hall.check("break-play")
    for move, result in (("Write pear", "pear is OK"), ("Read (Ben)", "Your group wins!")):
        game.get_by_text(move).click()
        expect(game).to_contain_text(result)
    hall.step("break-won", "Show replay")
    pause_replay(hall, "break-replay")


def design_it(hall: LectureHall) -> None:
    """With latecomers, there are more designs than the projector has room for."""
    game = hall.phones[0].locator("#activity")
    hall.fill(50)
    hall.lecturer.click("#activity-choose")
    hall.lecturer.get_by_role("button", name="A bank").click()
    expect(game).to_contain_text("Write quorum")
    for number, student in enumerate(hall.sockets[:10]):
        student.does("choose_design", w=1 + number % 5, r=2 + number // 5, read_repair="async")
    hall.step("design-play", "Show results")
    expect(game).to_contain_text("Your customer")
    hall.step("design-results", "Show replay")
    pause_replay(hall, "design-replay")
    hall.press("End class")


def read_report(hall: LectureHall) -> None:
    page = hall.lecturer
    page.locator("dialog[open]").get_by_role("button", name="End class").click()
    expect(page.locator("#class-over")).to_be_visible()
    hall.check("end")
    page.click("#class-over [data-report]")
    expect(page.locator("[data-level=not_understood] li")).to_contain_text(["Ada offers a deal"])
    expect(page.locator("[data-level=learned] li")).to_have_count(2)
    expect(page.locator("#report-activities h3")).to_contain_text(["Be the node", "Break it", "Design it"])
    check_page(page, "report-lecturer", whole=True)


def test_a_colleague_teaches_from_an_exported_plan(server: Server, open_page: Open, tmp_path: Path) -> None:
    author = open_page(server.sandbox)
    author.evaluate("quorumscope.actions.crash('n2')")
    author.goto(f"{server.address}plan")
    author.get_by_role("button", name="Add question").click()
    author.click("#plan-start")
    expect(author.locator("[name=question]")).to_be_focused()
    author.keyboard.type("Which node is down?")
    author.select_option("[name=scenario]", index=2)
    author.select_option("[name=kind]", "node")
    author.select_option("select[name=right]", "n2")
    check_page(author, "editor")
    author.reload()
    with author.expect_download() as saved:
        author.click("#plan-export")
    saved.value.save_as(file := tmp_path / "plan.json")
    author.goto(f"{server.address}teach")
    check_page(author, "plans")
    author.click("#plan-example")
    expect(author.locator("#plan-items")).to_contain_text("45 min")

    teacher = open_page(f"{server.address}teach", ready=lambda page: page.set_input_files("#plan-file", file))
    expect(teacher.locator("select[name=right]")).to_have_value("n2")
    hall = LectureHall(server, open_page, teacher, "Anna")
    board, anna = hall.projector, hall.phones[0]
    hall.press("Start: Which node")
    anna.click("g.node[data-status=down]")
    expect(teacher.locator("#poll-count")).to_have_text("1 of 1 answered")
    hall.check("node")
    hall.press("Show results", "Run it", "Show answer")
    expect(anna.locator("#poll-note")).to_have_text("You called it.")
    expect(board.locator("[data-answer=right]")).to_have_attribute("data-node", "n2")
    teacher.keyboard.press("q")
    teacher.keyboard.type("Again?")
    teacher.locator("[name=choices]").press_sequentially("Yes\nNo")
    hall.check("ask")
    teacher.keyboard.press("Control+Enter")
    expect(anna.locator("#poll-choices label")).to_have_text(["Yes", "No"])


def test_notes_and_questions_have_pictures_and_formatting(server: Server, open_page: Open, tmp_path: Path) -> None:
    # Noise is as hard to compress as a picture can be.
    Image.frombytes("RGB", (1600, 1000), random.Random(1).randbytes(4_800_000)).save(photo := tmp_path / "photo.jpg")
    teacher = open_page(f"{server.address}plan", ready=lambda page: page.wait_for_selector("#plan-items button"))
    text = "Is **w + r** > *n*? Try `2 * n`, or 2 * 3 * 4.\n- <img src=x>\n- Two"
    for kind, fields in (("note", {}), ("question", {"question": "What does **Ben** read?", "choices": "Pear\nFig"})):
        teacher.get_by_role("button", name=f"Add {kind}").click()
        teacher.set_input_files("[name=picture]", photo)
        for name, typed in {"alt": "Noise", "caption": text, **fields}.items():
            teacher.fill(f"#plan-item [name={name}]", typed)
    check_page(teacher, "material-editor")
    teacher.get_by_role("button", name="Add history").click()
    hall = LectureHall(server, open_page, teacher, "Gwendolyn")
    phone = hall.phones[0]
    assert phone.locator("#me-name").evaluate("name => name.scrollWidth <= name.clientWidth")
    for label, name in (("Start: Note", "note"), ("Next: What does Ben read?", "question")):
        hall.press(label)
        for page in (teacher, hall.projector, phone):
            if name == "question":
                expect(page.locator(":is(.poll-question, legend) strong")).to_have_text("Ben")
            expect(page.locator("img[alt=Noise][src^='data:']")).to_be_in_viewport()
        for shown in (page.locator(".material:visible") for page in (hall.projector, phone)):
            expect(shown.locator("strong, em, code, li")).to_have_text(["w + r", "n", "2 * n", "<img src=x>", "Two"])
        hall.check(f"material-{name}")
    teacher.click("#agenda-items li:last-child button")
    for page in (teacher, phone):
        with page.expect_popup() as opened:
            page.get_by_role("link", name="Open in a new tab").click()
        assert "linearizability#guess=1" in opened.value.url
        opened.value.close()
    hall.check("material-link")

    items = teacher.evaluate("JSON.parse(localStorage['quorumscope.plans'])[0][1].items")
    course = Course(server, items)
    phone.goto(f"{server.address}class/{course.known.id}#student={course.known.join('Gwen')}")
    phone.get_by_role("link", name="Your homework").click()
    expect(phone.locator("img[alt=Noise][src^='data:']")).to_have_count(2)
    expect(phone.locator("h3 strong")).to_have_text("Ben")
    check_page(phone, "material-homework", whole=True)
