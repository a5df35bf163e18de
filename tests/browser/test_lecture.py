"""Prepare a class in the editor, and hold the example with one key."""

from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.browser.axe import check_accessible
from tests.browser.conftest import PHONE, Open, watch
from tests.classroom.people import Class
from tests.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.long]


@pytest.fixture
def check() -> Callable[..., None]:
    def check(*pages: Page) -> None:
        for page in pages:
            check_accessible(page)
            assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")

    return check


def press(teacher: Page, *labels: str) -> None:
    for label in labels:
        expect(teacher.locator("#lecture-next[aria-disabled=false]")).to_contain_text(label)
        teacher.keyboard.press("Space")


def start(teacher: Page, server: Server, open_page: Open) -> tuple[Page, Page]:
    """Start the plan in the editor. Return the projector and a student's phone."""
    teacher.click("#plan-start")
    with teacher.expect_popup() as opened:
        teacher.click("#projector")
    watch(opened.value)
    seen = teacher.evaluate("quorumscope.classroom.seen")
    key = Class(server, seen["id"], seen["code"], "").join("Anna")
    address = f"{server.address}class/{seen['id']}#student={key}"
    return opened.value, open_page(address, PHONE, "dark", lambda page: page.wait_for_selector("g.node"))


def test_one_key_leads_through_the_example(server: Server, open_page: Open, check: Callable[..., None]) -> None:
    teacher = open_page(f"{server.address}teach", ready=lambda page: page.click("#plan-example"))
    expect(teacher.locator("#plan-items")).to_contain_text("45 min")
    board, anna = start(teacher, server, open_page)
    press(teacher, "Start: How many copies")
    expect(board.locator("#board-note")).to_contain_text("How many copies are enough?")
    press(teacher, "Next: Tune", "Next step")
    anna.check("#prose input[value=stale]")
    expect(teacher.locator("#poll-count")).to_have_text("1 of 1 answered")
    check(teacher, board, anna)
    press(teacher, "Show results", "Run it", "workload")
    expect(teacher.locator("#lecture-next")).to_contain_text("Show answer")
    expect(board.locator("#board-step [data-number=old-1]")).not_to_have_text("–")
    check(teacher, board)
    press(teacher, "Show answer")
    expect(anna.locator("#poll-note")).to_have_text("You called it.")
    teacher.click("[data-dot=why]")
    expect(board.locator("#board-step")).to_contain_text("If w + r > n")
    press(teacher, "Next step", "Next: B reads now")
    anna.wait_for_url(lambda url: "lesson" not in url)
    anna.check("#poll-choices input[value='0']")
    press(teacher, "End vote")
    expect(board.locator("#board-poll")).to_contain_text("Turn to your neighbor")
    check(teacher, board, anna)
    press(teacher, "Vote again")
    anna.check("#poll-choices input[value='1']")
    expect(teacher.locator("#poll-advice")).to_contain_text("100% are now")
    check(anna)
    press(teacher, "Compare votes", "Run it", "Show answer")
    expect(board.locator("[data-answer=right]")).to_have_attribute("data-client", "B")
    board.wait_for_function("!quorumscope.playhead.pace.running")
    expect(anna.locator("#poll-note")).to_be_in_viewport()
    check(teacher, board, anna)
    teacher.click("#agenda-items >> text=Be the node")
    press(teacher, "Send next message")
    expect(anna.locator("#activity")).to_be_visible()
    check(teacher, board)
    teacher.set_viewport_size(PHONE)
    check(teacher)


def test_a_colleague_teaches_from_an_exported_plan(
    server: Server, open_page: Open, check: Callable[..., None], tmp_path: Path
) -> None:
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
    check(author)
    author.reload()
    with author.expect_download() as saved:
        author.click("#plan-export")
    saved.value.save_as(file := tmp_path / "plan.json")
    author.goto(f"{server.address}teach")
    check(author)

    teacher = open_page(f"{server.address}teach", ready=lambda page: page.set_input_files("#plan-file", file))
    expect(teacher.locator("select[name=right]")).to_have_value("n2")
    board, anna = start(teacher, server, open_page)
    press(teacher, "Start: Which node")
    anna.click("g.node[data-status=down]")
    expect(teacher.locator("#poll-count")).to_have_text("1 of 1 answered")
    check(anna)
    press(teacher, "Show results", "Run it", "Show answer")
    expect(anna.locator("#poll-note")).to_have_text("You called it.")
    expect(board.locator("[data-answer=right]")).to_have_attribute("data-node", "n2")
    teacher.keyboard.press("q")
    teacher.keyboard.type("Again?")
    teacher.locator("[name=choices]").press_sequentially("Yes\nNo")
    check(teacher, board)
    teacher.keyboard.press("Control+Enter")
    expect(anna.locator("#poll-choices label")).to_have_text(["Yes", "No"])
