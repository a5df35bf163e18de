"""A live class, in the browsers of a teacher, a projector, and a student with a phone."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.class_scenes import as_published
from tests.support.browser.lecture_hall import (
    LAPTOP,
    LectureHall,
    check_frame,
    check_pages,
    dialog,
    offers,
    press,
    solve_the_puzzle,
)
from tests.support.browser.pages import PHONE, Open, settled
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.classroom import Class, Person, new_class
from tests.support.server import Server, StartServer
from webapp.classroom.model.chapters import BUILT_IN

pytestmark = pytest.mark.browser

# The nodes' labels on a client's card don't count. They were always part of the picture.
CONTROLS = """() => [...document.querySelectorAll("a[href], button, input, select, textarea, summary, [role=switch]")]
  .filter((control) => control.checkVisibility({ visibilityProperty: true })
    && control.getBoundingClientRect().width > 2 && !control.dataset.ask)
  .map((control) => control.id || control.textContent.trim() || control.ariaLabel)"""

# The pixels between each task's check mark or flag, and its text.
GAPS_AFTER_MARKS = """(tasks) => tasks.map((task) => {
  const { left, width } = getComputedStyle(task, "::before");
  return parseFloat(getComputedStyle(task).paddingLeft) - parseFloat(left) - parseFloat(width);
})"""


def live_at(server: Server, key: str) -> Class:
    """Return a class that's live with this item of chapter 1."""
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=[item.key for item in BUILT_IN["replication"].items].index(key))
    return known


def down(page: Page, *nodes: str) -> None:
    """Wait until the stage shows that exactly these nodes are down."""
    page.wait_for_function(
        """(nodes) => {
          const all = [...document.querySelectorAll("#stage g.node")].map(({ dataset }) => dataset);
          return all.length && all.filter(({ status }) => status === "down").map(({ node }) => node).join() === nodes;
        }""",
        arg=",".join(nodes),
    )


def test_four_clicks_lead_to_a_live_chapter_and_a_demo_has_at_most_27_controls(server: Server, open_page: Open) -> None:
    page = open_page(server.address, LAPTOP, ready=bool)
    page.locator("header").get_by_role("link", name="Teach").click()
    page.wait_for_load_state()
    press(page, "Create class")
    page.get_by_role("button", name="Teach live").first.click()
    offers(page, "Start:")
    code = page.inner_text("#door-state code")
    expect(page.locator(".code-letters")).to_have_text(code)
    expect(page.locator("#cover address-warning")).to_contain_text("--share")
    expect(page.locator(".code-qr")).to_have_count(0)
    as_published(page)
    assert page.locator(".code-qr").evaluate("image => image.decode().then(() => image.naturalWidth > 0)")
    page.click("#live-next")
    offers(page, "Next step")

    page.click("#live-outline > summary")
    page.locator("#live-items > button", has_text="Sandbox").click()
    offers(page, "Next: Challenge")
    press(page, "Write apple")
    expect(page.locator("g.client[data-client=A]")).to_contain_text("apple")
    settled(page)
    controls = page.evaluate(CONTROLS)
    assert len(controls) <= 27, controls
    for control in ("#live-next", "#try", "#live-ask", "#set-w", "#set-r", "#all-settings"):
        expect(page.locator(control)).to_be_in_viewport(ratio=1)
    press(page, "All settings…")
    for control in ("#set-n", "#add-node", "#strategy", "#guarantees", "#history"):
        expect(page.locator(control)).to_be_visible()


@pytest.mark.release("pages")
def test_a_lesson_with_its_prediction_and_its_puzzle(
    server: Server, open_page: Open, subtests: pytest.Subtests
) -> None:
    hall = LectureHall(open_page, live_at(server, "lesson-sleeping-node"))
    teacher, projector, phone = hall.pages
    hall.press_until("Restart n2")
    for page in (projector, phone):
        expect(page.locator(".task:visible").first).to_contain_text(
            "Your teacher’s move: Restart n2", use_inner_text=True
        )

    # The class follows the teacher's Undo and Back.
    hall.press("Restart n2")
    down(phone)
    expect(projector.locator(".task.met:visible").first).to_be_visible()
    assert min(projector.locator(".task:visible").evaluate_all(GAPS_AFTER_MARKS)) >= 4
    press(teacher, "Undo")
    for page in hall.pages:
        down(page, "n2")
    press(teacher, "Back")
    expect(phone.locator(".frame-count")).to_contain_text("2 of")

    hall.press_until("Ask for a prediction")
    hall.press("Ask for a prediction")
    expect(phone.locator("#poll .choice").first).to_be_visible()
    teacher.wait_for_function("() => quorumscope.classroom.classView.poll")
    choices = teacher.evaluate("quorumscope.classroom.classView.poll.choices")
    phone.locator("#poll .choice").nth(choices.index("old")).click()
    for place in (teacher.locator("#live-count"), projector.locator(".poll-note")):
        expect(place).to_contain_text("1 of 1 answered")
    for page in (projector, phone):
        expect(page.locator(".votes b")).to_have_count(0)
    for page in hall.pages:
        expect(page.locator("#caption .headline")).to_have_text("What does that node have after this read?")
    check_pages(subtests, "prediction", *hall.pages)
    check_frame(subtests, "prediction", phone)
    hall.press("Run it")
    expect(phone.locator(".poll-note")).to_have_text("You called it.")
    expect(projector.locator(".votes [data-right] b")).to_have_text("1")
    expect(teacher.locator(".step:visible")).to_be_in_viewport(ratio=0.99)

    hall.press_until("Let students try the puzzle")
    hall.press("Let students try the puzzle")
    expect(phone.locator(".frame-title h1")).to_contain_text("solve the puzzle")
    expect(teacher.locator("#live-count")).to_have_text("0 of 1 solved it")
    solve_the_puzzle(phone)
    expect(teacher.locator("#live-count")).to_have_text("1 of 1 solved it")
    expect(projector.locator(".solved-count")).to_have_text("1 of 1 have solved it")
    expect(projector.locator("#projector-step .won")).to_be_hidden()
    press(teacher, "Show the lesson’s way")
    expect(phone.locator(".frame-title h1")).to_contain_text("watching your teacher")
    expect(projector.locator("#projector-step .won")).to_be_visible()
    offers(teacher, "Next:")


def test_a_question_about_the_sandbox_has_a_second_vote_and_outlasts_the_server(
    own_server: StartServer, open_page: Open, subtests: pytest.Subtests
) -> None:
    server = own_server()
    with LectureHall(open_page, live_at(server, "sandbox-five-nodes")) as hall:
        teacher, projector, phone = hall.pages
        press(teacher, "Write apple")
        run_until_quiet(teacher)
        expect(projector.locator("g.node", has_text="apple")).to_have_count(5)
        teacher.keyboard.press("q")
        expect(teacher.locator("#live-questions button").first).to_be_focused()
        teacher.keyboard.press("Enter")
        expect(projector.locator("#projector-mode")).to_have_text("Time is paused for the vote")
        for page in hall.pages:
            expect(page.locator("#caption .headline")).to_have_text("What does Ben read?")
            expect(page.locator("#stage g.message")).to_have_count(5)
            expect(page.locator("g.client[data-client=B]")).to_have_attribute("data-outcome", "pending")
            expect(page.locator(".stage-actions button:visible")).to_have_count(0)
        choices = phone.locator("#poll .choice")
        expect(choices.first).to_be_visible()
        right = ["apple" in label for label in choices.all_inner_texts()].index(True)
        with hall.add("Tom") as tom:
            tom.does("vote", number=tom.view["poll"]["number"], choice=right)
        choices.filter(has_not_text="apple").first.click()
        expect(teacher.locator(".advice")).to_contain_text("The class is split")
        press(teacher, "Discuss, then vote again")
        expect(phone.locator("#poll")).to_contain_text("Your first vote")
        check_pages(subtests, "second vote", projector, phone, scheme="dark")

        server.kill()
        choices.nth(right).click()
        expect(phone.locator(".poll-note")).to_have_text("Sending your answer…")
        server.start()
        expect(phone.locator(".poll-note")).to_contain_text("Your answer is in")
        expect(teacher.locator("html")).to_have_attribute("data-connection", "up")
        hall.press("Run it")
        expect(phone.locator(".poll-note")).to_have_text("You called it.")
        for page in hall.pages:
            expect(page.locator(".votes [data-right] b")).to_have_text("1 → 2")
        expect(projector.locator("g.client[data-client=B][data-outcome=ok]")).to_contain_text("apple")

        teacher.click("#live-outline > summary")
        press(teacher, "End the live class…")
        press(dialog(teacher), "End the live class")
        expect(teacher.locator(".lecture-result")).to_have_text("2 of 2 right")
        expect(phone.locator(".lecture-result")).to_have_text("You called it.")
        expect(phone.locator(".lecture .votes em", has_text="Your first vote")).to_be_visible()


@pytest.mark.release("pages")
def test_students_follow_the_teacher_then_try_on_their_own_and_together(
    server: Server, open_page: Open, subtests: pytest.Subtests
) -> None:
    with LectureHall(open_page, live_at(server, "sandbox-five-nodes")) as hall:
        teacher, projector, phone = hall.pages
        others = [hall.add(name) for name in ("Tom", "Ela", "Finn")]
        status = phone.locator(".frame-title h1")
        teacher.click("[data-switch=n5]")
        for page in hall.pages:
            down(page, "n5")
        expect(phone.locator(".stage-actions:visible, [data-switch]:visible")).to_have_count(0)
        phone.click("#stage g.node[data-node=n1]")
        expect(status).to_have_text("You’re exploring on your own")
        phone.keyboard.press("Escape")
        press(phone, "Back to your teacher")
        phone.locator("#scrub").press("Home")
        down(phone)
        down(projector, "n5")
        press(phone, "Back to your teacher")
        down(phone, "n5")
        press(phone, "Raise hand")
        press(teacher, "Lower hand")
        expect(phone.locator("#hand")).to_have_attribute("aria-pressed", "false")

        teacher.click("#try")
        expect(status).to_contain_text("your own copy")
        phone.click("[data-switch=n2]")
        tile = teacher.locator(".tile", has_text="Mia")
        expect(tile.locator("g.node[data-status=down]")).to_have_count(2)
        expect(tile.locator("g.node .name").first).to_be_visible()
        check_pages(subtests, "copies", teacher, phone)
        tile.get_by_role("button").click()
        expect(teacher.locator("#live-notice")).to_contain_text("Mia’s copy")
        down(teacher, "n2", "n5")
        down(projector, "n5")
        teacher.click("#live-other")
        down(projector, "n2", "n5")

        expect(status).to_have_text("You’re watching your teacher")
        teacher.click("#try")
        press(teacher, "Work together")
        expect(status).to_contain_text("write and read as")
        for other in others:
            other.takes_place()
        # A phone has room for the student's own client and one more.
        expect(projector.locator("#stage g.client")).to_have_count(4)
        expect(phone.locator("#stage g.client")).to_have_count(2)
        expect(phone.locator("[data-switch]:visible")).to_have_count(0)
        phone.locator(".stage-actions [data-do=write]:visible").click()
        teacher.wait_for_function("quorumscope.run.timeline.invoked.length > 0")
        run_until_quiet(teacher)
        expect(projector.locator("g.node", has_text="apple")).to_have_count(3)
        press(phone, "All 4 clients")
        expect(phone.locator("#stage g.client")).to_have_count(4)
        teacher.set_viewport_size(PHONE)
        teacher.click("#live-door > summary")

        hall.known.do("remove_members", members=["m1"])
        expect(phone.locator("#assignments")).to_contain_text(re.compile("removed|hasn’t joined"))
        hall.known.do("replace_link")
        expect(projector.locator("#projector-out")).to_be_visible()
        expect(teacher.locator("#class-problem")).not_to_be_empty()


def test_be_the_node(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    hall = LectureHall(open_page, live_at(server, "challenge-slow_mail"))
    teacher, projector, phone = hall.pages
    hall.go_to("Be the node")
    hall.press("Send first message")
    expect(phone.locator(".node-message")).to_contain_text("Store")
    expect(phone.locator(".group-node")).to_have_count(5)
    check_pages(subtests, "message", phone, scheme="dark")
    teacher.wait_for_function("() => quorumscope.classroom.classView.activity")
    messages = teacher.evaluate("quorumscope.classroom.classView.activity.messages")
    for step in range(1, messages + 1):
        phone.wait_for_function("(step) => quorumscope.classroom.ownView.node.step === step", arg=step)
        # Mia says OK to the last write, but doesn't store it.
        phone.locator(".node-replies button").nth(1 if step in (3, 5) else 0).press("Enter")
        expect(projector.locator(".group-node [data-color]:visible")).to_have_count(5)
        expect(phone.locator(".node-outcome")).to_be_visible()
        hall.press("Send next message" if step < messages else "Show results")
    expect(projector.locator(".activity-outcome")).to_contain_text("n1 lied: it said OK to plum")
    expect(projector.locator(".group-node [data-color]")).to_contain_text(["pear", "plum", "plum", "pear", "pear"])
    teacher.locator(".activity-tiles button").click()
    expect(projector.locator("#projector-results")).to_contain_text("What happened in group 1")
    for page in hall.pages:
        expect(page.locator("#stage g.node:visible")).to_have_count(5)


def test_a_key_that_is_pressed_twice_or_held_down_skips_nothing(server: Server, open_page: Open) -> None:
    known = new_class(server)
    chapter = known.add_chapter(*({"kind": "question", "title": title} for title in ("One?", "Two?", "Three?")))
    known.do("start_live", chapter=chapter)
    address = f"{server.address}teach/{known.id}/live#teacher={known.token}"
    page = open_page(address, ready=lambda page: offers(page, "Start:"))
    # Stop the page's timers, so that the second press is a fast one even on a busy machine.
    page.clock.install()
    page.clock.pause_at(page.evaluate("Date.now() / 1000 + 1"))
    page.locator("#live-next").focus()
    page.keyboard.down("Enter")
    expect(page.locator("#poll h2")).to_have_text("One?")
    for key in ("Space", "ArrowRight", "PageDown"):
        page.keyboard.press(key)
    page.clock.resume()
    offers(page, "Show the votes")
    # Enter is still down, so this is a repeat.
    page.keyboard.down("Enter")
    page.keyboard.up("Enter")
    for key, label in (("ArrowRight", "Two?"), ("PageDown", "Show the votes"), ("PageUp", "Show the votes")):
        page.keyboard.press(key)
        offers(page, label)
    expect(page.locator("#poll h2")).to_have_text("Two?")


def test_any_sandbox_can_go_live(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.click("[data-switch=n3]")
    down(page, "n3")
    page.click("#more > summary")
    press(page, "Use in class…")
    expect(dialog(page)).to_contain_text("A new class")
    press(page, "Teach live")
    offers(page, "Show the cluster")
    known = Class(server, page.url.split("/")[-2], page.inner_text(".code-letters").replace("\n", ""), "")
    page.keyboard.press("Space")
    down(page, "n3")
    # A slip on a presenter's remote doesn't end the class.
    offers(page, "End the live class")
    page.keyboard.press("PageDown")
    expect(page.locator(".toast")).to_have_text("To end the live class, press its button.")
    with Person(server, known.join("Tom")) as tom:
        expect(page.locator("#live-ask")).to_be_visible()
        page.keyboard.press("q")
        page.get_by_label("Ask in your own words").press_sequentially("Is a quorum left?\nYes")
        page.keyboard.press("Tab")
        page.keyboard.type(" \nNo")
        page.keyboard.type("\n\n")
        tom.until(lambda: tom.view["poll"] is not None)
        assert tom.view["poll"]["text"] == "Is a quorum left?"
        expect(page.locator("#poll [data-right]")).to_contain_text("Yes")
