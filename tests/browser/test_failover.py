"""A private sandbox continues in the browser if its connection drops (tests/http/test_failback.py tests the server)."""

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.browser.conftest import DESKTOP, Open, address_of, faster, gone_from, live
from tests.browser.gestures import Mouse
from tests.browser.learner import Learner
from tests.browser.test_lessons import check_step
from tests.browser.test_rooms import pause
from tests.browser.test_story import act, card
from tests.cable import Cable
from tests.fixtures import entries, told_log
from tests.server import CONSOLE, UNLIMITED, Server
from webapp.lessons.library import built_in

pytestmark = pytest.mark.browser

SOCKET = "quorumscope.connection.socket"


def build_runtime(folder: Path) -> dict[str, str]:
    """Return the settings for a server with failover."""
    settings = {"QUORUMSCOPE_RUNTIME": str(folder)}
    subprocess.run([CONSOLE, "build-runtime"], env=os.environ | settings, check=True, stdout=subprocess.DEVNULL)
    return settings


@pytest.fixture
def server(tmp_path: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path, **UNLIMITED, **build_runtime(tmp_path_factory.getbasetemp() / "runtime")) as server:
        yield server
    assert "Traceback" not in server.errors, server.errors


def stand_by(page: Page, memory_gb: int = 4) -> None:
    """Act, and wait until the page could take over. From then on, ``noticed`` lists messages and disabled controls."""
    page.evaluate("value => void Object.defineProperty(navigator, 'deviceMemory', { value })", memory_gb)
    page.keyboard.press("Shift")
    page.wait_for_function(f"{SOCKET}.mirror?.current")
    assert memory_gb < 8 or page.evaluate(f"{SOCKET}.engine.rooms !== null")
    page.evaluate(
        """() => {
          window.noticed = [];
          const [root, toasts] = [document.documentElement, document.getElementById("toasts")];
          const look = () => root.dataset.line === "down" && noticed.push("down");
          new MutationObserver(look).observe(root, { attributes: true });
          new MutationObserver(() => noticed.push(toasts.textContent)).observe(toasts, { childList: true });
        }"""
    )


def back(page: Page) -> None:
    page.wait_for_function(f"!{SOCKET}.broken && !{SOCKET}.pending.size")


def write(page: Page, value: str, operation: str) -> None:
    act(page, "A", "write", value)
    expect(card(page, operation)).to_have_attribute("data-outcome", "ok")


def digest(page: Page) -> dict:
    answer = page.evaluate("quorumscope.connection.ask('digest', {})")
    assert answer["accepted"]
    return answer


def written(server: Server, page: Page) -> list[str]:
    log = entries(told_log(server, page.evaluate("quorumscope.joined.room")))
    return [entry["command"]["value"] for entry in log if entry["command"]["type"] == "write"]


def test_a_sandbox_continues_after_sigkill_and_returns(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    address = address_of(page)
    assert not page.evaluate("performance.getEntries().some(({ name }) => /python|failover/.test(name))")
    stand_by(page)
    faster(page)
    write(page, "apple  pie", "op1")
    keyframes = page.evaluate("quorumscope.run.stay")
    server.kill()
    write(page, "pear", "op2")
    pause(page)
    offline = digest(page)
    # This dialog's script hasn't run yet.
    page.click("#share")
    expect(page.locator("#share-digest")).to_have_text(offline["digest"])

    server.start()
    back(page)
    assert page.evaluate("[noticed, quorumscope.run.stay, location.href]") == [[], keyframes, address]
    assert written(server, page) == ["apple pie", "pear"]
    assert digest(page) == offline


@pytest.mark.long
def test_commands_count_once_if_they_or_their_answers_are_delayed(server: Server, open_page: Open) -> None:
    with Cable(server) as cable:
        page = open_page(cable.sandbox)
        address = address_of(page)
        stand_by(page)
        faster(page)
        write(page, "apple", "op1")
        for number, cut in enumerate((cable.answers.clear, cable.cut), start=2):
            cut()
            write(page, f"pear{number}", f"op{number}")
            assert written(server, page) == ["apple", "pear2"]
            pause(page)
            offline = digest(page)
            cable.restore()
            back(page)
            assert digest(page) == offline
            page.click("#run")
            expect(page.locator("#link")).to_have_text("Live")
        assert written(server, page) == ["apple", "pear2", "pear3"]
        assert page.evaluate("[noticed, location.href]") == [[], address]


@pytest.mark.long
def test_a_short_drop_repeats_nothing(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    stand_by(page)
    drop = f"{SOCKET}.server.disconnect().connect()"
    assert page.evaluate(f"[quorumscope.actions.write('A', 'x', 'apple'), {drop}][0]")["accepted"]
    back(page)
    assert written(server, page) == ["apple"]
    assert page.evaluate("noticed") == []


@pytest.mark.long
def test_the_browser_continues_until_the_server_has_the_log(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    stand_by(page)
    faster(page)
    tools = page.context.new_cdp_session(page)
    tools.send("Network.enable")
    tools.send("Network.setBlockedURLs", {"urls": ["*/log?lang=en"]})
    page.evaluate(f"void {SOCKET}.server.disconnect().connect()")
    write(page, "apple", "op1")
    page.wait_for_event("requestfailed")
    write(page, "pear", "op2")
    assert written(server, page) == []
    tools.send("Network.setBlockedURLs", {"urls": []})
    back(page)
    assert (written(server, page), page.evaluate("noticed")) == (["apple", "pear"], [])


@pytest.mark.parametrize("in_branch", [False, True])
@pytest.mark.long
def test_leaving_the_page_offline_loses_nothing(server: Server, open_page: Open, in_branch: bool) -> None:
    page = open_page(server.sandbox)
    stand_by(page)
    faster(page)
    server.kill()
    write(page, "apple", "op1")
    if in_branch:
        parent = address_of(page)
        page.evaluate("quorumscope.actions.fork()")
        gone_from(page, parent)
    write(page, "pear", "op2")
    pause(page)
    address, offline = address_of(page), digest(page)
    page.click("#share")
    expect(page.locator("#share-digest")).to_have_text(offline["digest"])
    with page.expect_download() as download:
        page.locator("#export-history").dispatch_event("click")
    assert "pear" in download.value.path().read_text()
    page.goto("about:blank")

    server.start()
    page.goto(address, wait_until="commit")
    live(page)
    assert digest(page) == digest(open_page(address)) == offline
    assert page.evaluate("localStorage.getItem('quorumscope.unsent')") is None


@pytest.mark.long
def test_a_run_becomes_a_branch_if_a_friend_has_continued_the_room(server: Server, open_page: Open) -> None:
    with Cable(server) as cable:
        page = open_page(cable.sandbox)
        stand_by(page)
        faster(page)
        write(page, "apple", "op1")
        cable.cut()
        write(page, "pear", "op2")
        friend = open_page(address_of(page).replace(cable.address, server.address))
        write(friend, "plum", "op2")
        cable.restore()
        back(page)
        assert written(server, page) == ["apple", "pear"]


@pytest.mark.long
def test_a_whole_lesson_works_offline(server: Server, browser: Browser, contexts: list[BrowserContext]) -> None:
    contexts.append(browser.new_context(viewport=DESKTOP, reduced_motion="reduce"))
    learner = Learner(contexts[0], server, built_in().get("two-writers"), Mouse)
    stand_by(learner.page, memory_gb=8)
    room = learner.room
    server.kill()
    for step in learner.steps:
        check_step(learner)
        if step.kind == "predict":
            learner.choose(step.right)
        elif step.tasks:
            learner.do()
        learner.check_numbers()
        if step.kind != "puzzle":
            assert learner.room == room
            learner.go_on()
    assert learner.page.evaluate("noticed") == []
    learner.page.evaluate("quorumscope.connection.command({ type: 'pause' })")
    offline = digest(learner.page)
    server.start()
    back(learner.page)
    assert digest(learner.page) == offline


@pytest.mark.parametrize("reason", ["second viewer", "empty cache", "data saver"])
@pytest.mark.long
def test_other_pages_wait_for_the_server(server: Server, open_page: Open, reason: str) -> None:
    page = open_page(server.sandbox)
    tools = page.context.new_cdp_session(page)
    if reason == "data saver":
        tools.send("Emulation.setDataSaverOverride", {"dataSaverEnabled": True})
        script = "new URL('../failover/standby.js', document.querySelector('script[src]').src)"
        page.evaluate(f"import({script}).then(({{ prepare }}) => prepare(quorumscope))")
    else:
        stand_by(page)
    if reason == "second viewer":
        open_page(address_of(page))
        page.wait_for_function(f"!{SOCKET}.mirror.current")
    elif reason == "empty cache":
        tools.send("Network.clearBrowserCache")
    server.kill()
    expect(page.locator("#link")).to_have_text("Connection lost. Reconnecting…")
    server.start()
    live(page)
    faster(page)
    write(page, "apple", "op1")
