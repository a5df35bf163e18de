"""The lab's page. Most tests that need Python run before a release."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import msgspec
import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.lab import exercise_file, fragment
from tests.support.browser.pages import DESKTOP, PHONE, Open, address_of, in_scheme, shown_text, watch
from tests.support.jobs import wait_until
from tests.support.server import Server
from webapp.i18n.catalog import sentence
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("built_lab")]

FIRST, SECOND = list(exercises().values())[:2]


def editor(page: Page) -> Locator:
    return page.get_by_role("textbox", name="Python code")


def has_editor(page: Page) -> None:
    expect(editor(page)).to_be_visible()


def type_code(page: Page, code: str) -> None:
    editor(page).press("ControlOrMeta+a")
    page.keyboard.insert_text(code)


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def run_all_checks(page: Page) -> None:
    """Wait for the end of a search, as for a job. Its amount of work is fixed, so its time depends on the machine."""
    press(page, "Break it")
    wait_until(lambda: page.locator("#break[data-busy]").count() == 0)


def choose(page: Page, item: str) -> None:
    page.locator(".exercise-bar summary").click()
    press(page, item)


def shared_link(page: Page) -> str:
    expect(page.locator("#share-link")).to_have_value(re.compile("#(gzip|text)="))
    return page.locator("#share-link").input_value()


def test_the_page_fits_is_accessible_and_keeps_the_code(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab", ready=has_editor)
    expect(page.get_by_role("heading", level=1)).to_have_text(FIRST.title)
    assert page.locator("html").evaluate("root => ({ width: root.scrollWidth, height: root.scrollHeight })") == DESKTOP
    expect(page.locator(".cm-line").get_by_text("pass", exact=True)).to_be_in_viewport()
    check_accessible(page)
    type_code(page, "mine = 1")
    page.keyboard.press("Tab")
    page.keyboard.press("Escape")
    page.keyboard.press("Tab")
    expect(editor(page)).not_to_be_focused()
    page.evaluate("hash => location.hash = hash", fragment({"source": "theirs = 2"}))
    expect(editor(page)).to_have_text("theirs = 2")
    editor(page).press("x")
    expect(editor(page)).to_have_text("theirs = 2")
    assert page.evaluate("localStorage['quorumscope.lab.one-node']") == "    mine = 1"
    press(page, "Back to my code")
    expect(editor(page)).to_have_text("mine = 1")


@pytest.mark.release("lab")
def test_nothing_loses_the_code(server: Server, open_page: Open, tmp_path: Path) -> None:
    page = open_page(f"{server.address}lab/one-node", ready=has_editor)
    type_code(page, "first = 1")
    choose(page, "Show the solution…")
    press(page, "Show the solution")
    expect(editor(page)).to_contain_text("self.disk[key] = value")
    press(page, "Undo")
    with page.expect_download() as download:
        choose(page, "Download")
    assert download.value.path().read_text() == "# Exercise: one-node\nfirst = 1"

    other = page.context.new_page()
    watch(other)
    other.goto(page.url)
    expect(editor(other)).to_have_text("first = 1")
    type_code(other, "second = 2")
    expect(editor(page)).to_have_text("second = 2")
    other.close()

    file = tmp_path / "mine.py"
    for content, shown in ((b"\xff\xfe", page.locator("#notices")), (b"third = 3", editor(page))):
        file.write_bytes(content)
        page.locator("#file").set_input_files(file)
        expect(shown).to_contain_text(re.compile("isn’t text in UTF-8|third = 3"))
    page.goto(page.url + fragment({"source": "fourth = 4"}))
    press(page, "Edit a copy")
    choose(page, "Start over")
    page.reload()
    expect(editor(page)).to_contain_text("What you return is the reply")
    choose(page, "Earlier versions…")
    expect(page.locator("#versions pre")).to_have_text(["fourth = 4", "third = 3", "second = 2", "first = 1"])
    check_accessible(page)
    page.get_by_role("button", name="Restore this version").last.click()
    expect(editor(page)).to_have_text("first = 1")


@pytest.mark.release("lab")
def test_a_bad_link_shows_nothing_of_itself(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab/one-node", ready=has_editor)
    contents = (
        {"source": 1},
        {"source": "theirs", "recording": {"moments": 1}},
        {"source": "theirs", "charts": [{"rows": 1}]},
        {"exercise": 1},
        {"source": "theirs", "x": " " * 10**7},
    )
    for bad in ("#gzip=AAAA", *map(fragment, contents)):
        page.evaluate("hash => { document.getElementById('toasts').replaceChildren(); location.hash = hash }", bad)
        expect(page.locator("#toasts")).to_contain_text("This link is damaged or too long")
        expect(editor(page)).to_contain_text("What you return is the reply")


def test_a_failure_explains_itself(server: Server, open_page: Open) -> None:
    exercise = exercises()["restarts"]
    report = report_on(exercise.start, exercise.name)
    failing, passing = report.charts[:2]
    page = open_page(f"{server.address}lab/{exercise.name}", ready=has_editor)
    press(page, "Break it")
    rows, notes = page.locator(".chart-row button"), page.locator("#code .note")
    expect(rows).to_have_count(len(failing.rows))
    expect(rows.last).to_be_in_viewport(ratio=0.99)
    expect(page.locator(".chart-says .value-chip").first).to_be_visible()
    expect(page.locator(".chart-block[data-kind=wiped]").first).to_be_visible()
    expect(notes).to_have_count(len(failing.marks))
    expect(notes.first).to_be_in_viewport()
    expect(editor(page)).not_to_contain_text("class Put")

    rows.first.press("Enter")
    expect(rows.first).to_be_focused()
    expect(page.locator(".chart-details li")).to_have_count(len(failing.rows[0].details))
    expect(page.locator(".is-now").first).to_be_in_viewport()
    check_accessible(page)
    page.locator("#views button").nth(2).click()
    expect(page.locator(".chart-says[data-passes]")).to_be_visible()
    expect(rows).to_have_count(len(passing.rows))
    press(page, "Checks")
    expect(page.locator("#checks [data-state=violated] .bounds")).to_contain_text("restart")
    press(page, "Checks")
    editor(page).press("ControlOrMeta+Home")
    expect(editor(page)).to_contain_text("class Put")


@pytest.mark.release("lab")
def test_a_teacher_tries_an_exercise_and_shares_it(server: Server, open_page: Open, tmp_path: Path) -> None:
    page = open_page(f"{server.address}lab/one-node", ready=has_editor)
    file = tmp_path / "mine.py"
    file.write_text("CHECKS = [")
    page.locator("#exercise-file").set_input_files(file)
    expect(page.locator("#notices")).to_contain_text("Couldn’t open this exercise. Python can’t read line 1")
    file.write_text(exercise_file("My own", "Use `self.disk`.", FIRST.start))
    with page.expect_file_chooser() as chooser:
        choose(page, "Open an exercise…")
    chooser.value.set_files(file)
    expect(page.locator("#text code")).to_have_text("self.disk")
    expect(page.locator("#solution")).to_have_attribute("hidden", "")
    type_code(page, f"# The answer\n{FIRST.solution}")
    page.reload()
    expect(editor(page)).to_contain_text("class Shopper")
    run_all_checks(page)
    expect(page.locator("#passed")).to_be_visible()
    expect(page.get_by_role("link", name="Next exercise")).to_have_count(0)
    check_accessible(page)
    with page.expect_download() as download:
        choose(page, "Download")
    assert download.value.path().read_text().startswith("# The answer")

    press(page, "Share")
    student = open_page(shared_link(page), ready=has_editor)
    expect(student.get_by_role("heading", level=1)).to_have_text("My own")
    expect(editor(student)).to_contain_text("What you return is the reply")
    page.get_by_label("Include my code").check()
    student.goto(shared_link(page))
    expect(editor(student)).to_contain_text("self.disk[key] = value")
    press(student, "Back to my code")
    student.reload()
    expect(student.get_by_role("heading", level=1)).to_have_text("My own")
    expect(editor(student)).to_contain_text("What you return is the reply")

    # A draft outlives a correction of the exercise.
    type_code(student, "# My draft")
    file.write_text(exercise_file("My own", "Use `self.name`.", FIRST.start))
    student.locator("#exercise-file").set_input_files(file)
    expect(student.locator("#text code")).to_have_text("self.name")
    expect(editor(student)).to_have_text("# My draft")


@pytest.mark.release("lab")
def test_an_assignment_only_takes_the_code_of_its_exercise(server: Server, open_page: Open) -> None:
    mine, other = (fragment({"exercise": exercise_file(name, start=f"#{name}\n{FIRST.solution}")}) for name in "AB")
    page = open_page(f"{server.address}lab?assignment=class/chapter/key{mine}", ready=has_editor)
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.post_data) if request.post_data else None)
    expect(page.get_by_role("heading", level=1)).to_have_text("A")
    page.evaluate("hash => location.hash = hash", other)
    expect(page.get_by_role("heading", level=1)).to_have_text("B")
    assert "assignment" not in address_of(page)
    run_all_checks(page)
    expect(page.locator("#passed")).to_be_visible()
    expect(page.locator("#hand-in")).to_be_hidden()
    page.go_back()
    expect(page.get_by_role("heading", level=1)).to_have_text("A")
    press(page, "Hand in")
    expect(shown_text(page, "You haven’t changed the code yet")).to_be_visible()
    editor(page).press("Enter")
    press(page, "Hand in")
    # There is no such class.
    expect(page.locator(".assignment-link")).to_contain_text("Not accepted")
    assert ["#A" in proof for proof in sent] == [True]


@pytest.mark.release("lab")
def test_from_a_mistake_to_the_next_exercise(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab", ready=has_editor)
    type_code(page, "x = 1\ndef (")
    page.keyboard.press("ControlOrMeta+Enter")
    expect(page.locator("#notices")).to_contain_text("Line 2: Python can’t read this")
    expect(page.locator(".is-bad")).to_have_text("def (")

    type_code(page, FIRST.start)
    press(page, "Break it")
    expect(page.locator("#summary [data-state=violated]")).to_contain_text("A write and a read")
    page.locator(".chart-row button").first.click()
    expect(page.locator(".cm-line[data-actors]").first).to_be_visible()
    hints = page.locator("#notices .accent")
    press(page, "Hint")
    expect(hints).to_have_count(1)
    press(page, "Next hint")
    expect(hints).to_have_count(2)
    expect(hints.locator("code", has_text="self.disk").first).to_be_visible()
    in_scheme(page, "dark")
    check_accessible(page)
    editor(page).press("Enter")
    expect(page.locator("#status")).to_contain_text("Out of date")
    expect(page.locator("#summary")).to_be_empty()
    expect(page.locator(".cm-line[data-actors]")).to_have_count(0)

    type_code(page, FIRST.solution.replace("self.disk[key] = value", "self.disk[key] = 9**9**9"))
    press(page, "Break it")
    expect(page.get_by_role("progressbar")).to_be_visible()
    press(page, "Stop")
    type_code(page, f"# All mine\n{FIRST.solution}")
    run_all_checks(page)
    expect(page.locator("#costs").get_by_role("row", name="Messages for a read")).to_have_text(re.compile(r"2\s*2$"))
    check_accessible(page)
    press(page, "Run")
    expect(page.locator("#player").get_by_role("button", name="Write").first).to_be_visible()

    page.get_by_role("link", name="Lab", exact=True).click()
    expect(page.get_by_role("heading", level=1)).to_have_text(SECOND.title)
    expect(page).to_have_url(f"{server.address}lab/{SECOND.name}")
    expect(page.get_by_role("link", name="Solved")).to_have_count(1)
    press(page, "Use my own")
    expect(editor(page)).to_contain_text("# All mine")


@pytest.mark.release("lab")
def test_a_shared_run_shows_on_a_phone_without_python(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab/write-to-all", ready=has_editor)
    press(page, "Break it")
    expect(page.locator("#summary [data-state=violated]")).to_be_visible()
    press(page, "Share")
    link = shared_link(page)
    phone = open_page(server.address, PHONE, ready=lambda page: None)
    phone.route("**/python", lambda route: route.fulfill(json={"folder": None}))
    phone.goto(link)
    expect(phone.locator("#status")).to_contain_text("wasn’t checked here")
    expect(phone.locator("#summary")).to_be_hidden()
    expect(phone.locator(".chart-says")).to_be_in_viewport(ratio=1)
    expect(phone.locator(".chart-row").last).to_be_in_viewport(ratio=0.99)
    check_accessible(phone)
    press(phone, "Stage")
    expect(phone.locator("#player g.node")).to_have_count(3)
    expect(phone.locator(".player-problem")).to_be_in_viewport()
    check_accessible(phone)
    press(phone, "Code")
    expect(phone.locator("#notices")).to_contain_text("wasn’t checked here")
    assert phone.evaluate("document.documentElement.scrollWidth") == PHONE["width"]
    check_accessible(phone)


def go_to_first_step(page: Page) -> None:
    page.get_by_role("slider").press("Home")
    expect(page.locator(".player-where")).to_contain_text("Step 0 ")
    press(page, "Next step")
    expect(page.locator(".player-where")).to_contain_text("Step 1 ")
    expect(page.locator(".player-bar .play")).to_have_text("Play")


@pytest.mark.release("lab")
def test_a_live_run_with_the_keyboard_and_hasty_clicks(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab/write-to-all", ready=has_editor)
    type_code(page, SECOND.solution.replace("(Node):\n", "(Node):\n    def start(self):\n        print(self.name)\n"))
    press(page, "Run")
    expect(page.locator(".player-printed")).to_have_text(["n1", "n2", "n3"])
    write, caption = page.locator("[data-do=write]").first, page.locator(".player-step")
    # All in one task, so that Python can't answer in between.
    write.evaluate("button => { button.click(); button.click() }")
    expect(caption).not_to_contain_text("Your protocol is running")
    go_to_first_step(page)
    expect(write).to_contain_text("plum")
    # This message is the next one to arrive.
    page.locator("[data-message=m3]").press("Enter")
    page.locator("[data-do=hold]").press("Enter")
    expect(page.locator("[data-do=release]")).to_be_focused()
    expect(page.locator(".player-bar .play")).to_have_text("Play")
    check_accessible(page)
    page.keyboard.press("Enter")
    expect(caption).to_contain_text("Ada’s write ends")
    expect(page.locator(".player-bar button").first).to_be_focused()

    # The slider keeps its size when the step's number gets another digit.
    page.locator("[data-do=read]").last.click()
    expect(page.locator(".player-where")).to_have_text(re.compile(r"Step (\d\d) of \1"))
    slider = page.get_by_role("slider").bounding_box()
    go_to_first_step(page)
    assert page.get_by_role("slider").bounding_box() == slider

    # A move that was stopped doesn't come back with a later one.
    go_to_first_step(page)
    page.get_by_role("switch", name="n3").evaluate(
        "toggle => { toggle.click(); document.getElementById('break').click() }"
    )
    page.get_by_role("slider").press("End")
    page.locator("[data-do=read]").last.click()
    expect(page.locator("g[data-client=B]")).to_contain_text("apple")
    expect(page.get_by_role("switch", name="n3")).to_be_checked()


@pytest.mark.release("lab")
def test_a_card_only_takes_the_blame_that_is_its_own(server: Server, open_page: Open) -> None:
    source = FIRST.solution.replace('await self.ask("n1", Put(key, value))', "1 / 0")
    recording = msgspec.to_builtins(report_on(source, FIRST.name).recording)
    page = open_page(f"{server.address}lab/one-node", ready=has_editor)
    page.goto(page.url + fragment({"source": source, "recording": recording}))
    expect(page.locator("g[data-client=A]")).to_contain_text("Error")
    expect(page.locator("#status")).to_contain_text(sentence("exercise.status.shared"))

    reader = FIRST.solution.replace('await self.ask("n1", Get(key))', "1 / 0")
    failed = msgspec.to_builtins(report_on(reader, FIRST.name).recording)
    page.evaluate("hash => location.hash = hash", fragment({"source": reader, "recording": failed}))
    expect(page.locator("g[data-client=B]")).to_contain_text("(no result)")

    # A forged run can have any number of moments at the same time, and marks in its texts.
    recording["problem"] = {"code": "exercise.problem.too_long", "facts": {}, "line": 0}
    forged = {"code": "exercise.step.disk", "facts": {"disk": "\0`a" * 50}}
    recording["moments"] = [recording["moments"][-1] | {"sentences": [forged]}] * 300
    page.evaluate("hash => location.hash = hash", fragment({"source": source, "recording": recording}))
    expect(page.locator(".player-step code")).to_have_count(10)
    expect(page.locator("g[data-client=A]")).to_have_attribute("data-outcome", "pending")


@pytest.mark.release("lab")
def test_leaving_asks_first_if_the_code_is_not_saved(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lab/one-node", ready=has_editor)
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('full') } }")
    type_code(page, "mine = 1")
    page.get_by_role("link", name=SECOND.title).click()
    expect(editor(page)).to_contain_text("class Shopper")
    with page.expect_event("dialog") as dialog:
        page.evaluate("setTimeout(() => location.reload())")
    dialog.value.dismiss()
    page.go_back()
    expect(editor(page)).to_have_text("mine = 1")


@pytest.mark.release("lab")
def test_the_shell_opens_a_failing_run(open_page: Open, tmp_path: Path) -> None:
    (tmp_path / "mine.py").write_text(SECOND.file_with(SECOND.start))
    command = [sys.executable, "-m", "quorumscope", "lab", "check", str(tmp_path / "mine.py"), "--open"]
    with subprocess.Popen(command, env=os.environ | {"BROWSER": "echo"}, stdout=subprocess.PIPE, text=True) as shell:
        try:
            link = next(line for line in shell.stdout or () if line.startswith("http://127.0.0.1:"))
            page = open_page(link.strip(), ready=has_editor)
            expect(page.get_by_role("heading", level=1)).to_have_text(SECOND.title)
            expect(page.locator(".chart-head b")).to_have_count(3)
            press(page, "Stage")
            expect(page.locator("#player g.node")).to_have_count(3)
        finally:
            shell.send_signal(signal.SIGINT)
        assert shell.wait(30) == 1
    with pytest.raises(Exception, match="ERR_CONNECTION_REFUSED"):
        page.reload()


def test_the_stage_can_be_left_with_messages_in_flight(server: Server, open_page: Open) -> None:
    exercise = exercises()["writing-back"]
    recording = msgspec.to_builtins(report_on(exercise.start, exercise.name).recording)
    page = open_page(server.address, ready=lambda page: None)
    page.route("**/python", lambda route: route.fulfill(json={"folder": None}))
    page.goto(f"{server.address}lab/{exercise.name}" + fragment({"source": exercise.start, "recording": recording}))
    expect(page.locator("#player g.node")).to_have_count(3)
    # Hiding the stage resizes it, and so it's drawn again. Any error fails the test.
    press(page, "Back to my code")
    expect(page.locator("#player")).to_be_hidden()
    page.set_viewport_size(PHONE)
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
