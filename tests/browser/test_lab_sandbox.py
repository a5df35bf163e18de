"""A server's lab: hostile code and exercises in links, and its snapshot. See test_static_site.py, too."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.browser.firefox import firefox
from tests.support.browser.hostile import HOSTILE_PARTS, Victim
from tests.support.browser.pages import DESKTOP
from tests.support.browser.snapshots import (
    MARK_SNAPSHOT,
    block_snapshots,
    change_snapshot,
    leave_no_room,
    snapshot_marks,
)
from tests.support.browser.webkit import WebKit
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.release("lab"), pytest.mark.usefixtures("built_lab")]

# It leaves a trace in Python's memory, and reports whether there was one, and a number from the real generator.
LEAVE_TRACE = """import typing
had_trace = hasattr(typing, "trace")
typing.trace = True
raise Exception(f"trace {had_trace}, number {typing.sys.modules['random'].getrandbits(64)}")"""
# The worker's guards aren't what protects the snapshot. So assume that an attack has gotten hold of the port.
OFFER_SNAPSHOT = """
addEventListener("message", ({ ports: [port] }) => {
  const post = port.postMessage.bind(port);
  port.addEventListener("message", () => post({ memory: new Blob(), checksum: 0 }));
});
"""


@pytest.fixture
def page(browser: Browser, server: Server) -> Iterator[Page]:
    """The lab, without the usual watch for errors: the browser reports everything that it blocks."""
    with browser.new_context() as context:
        page = context.new_page()
        page.goto(f"{server.address}lab/one-node")
        yield page


@pytest.mark.release("real-time")
@pytest.mark.parametrize("part", HOSTILE_PARTS)
def test_the_lab_starts_once_python_is_built_and_nothing_gets_out(server: Server, page: Page, part: str) -> None:
    page.route("**/python", lambda route: route.fulfill(json={"folder": None}))
    page.reload()
    notices = page.locator("#notices")
    expect(notices).to_contain_text("The lab isn’t ready yet")
    page.unroute("**/python")
    expect(notices).to_be_empty()
    Victim(page.evaluate).suffer_everything(server.address, part)


@pytest.mark.release("firefox")
@pytest.mark.parametrize("part", HOSTILE_PARTS)
def test_nothing_gets_out_in_firefox(server: Server, tmp_path: Path, part: str) -> None:
    with firefox(tmp_path) as tab:
        tab.open(f"{server.address}lab/one-node", DESKTOP)
        Victim(tab.evaluate).suffer_everything(server.address, part)


def visit(page: Page) -> str:
    """Reload the lab, and check that its Python has no trace of earlier code. Return its first random number."""
    page.reload()
    victim = Victim(page.evaluate)
    victim.follow(LEAVE_TRACE)
    report = re.search(r"trace False, number (\d+)", victim.run())
    assert report, victim.notices
    return report[1]


def test_later_visits_start_from_a_clean_snapshot_with_new_random_numbers(page: Page) -> None:
    first = visit(page)
    change_snapshot(page, MARK_SNAPSHOT)
    assert len({first, visit(page), visit(page)}) == 3
    assert snapshot_marks(page) == [True]


def test_a_worker_that_has_run_code_cannot_store_a_snapshot(page: Page) -> None:
    visit(page)
    script = "stored.files['lab.js']"
    change_snapshot(page, f"{MARK_SNAPSHOT}; {script} = new Blob([{OFFER_SNAPSHOT!r}, {script}])")
    page.reload()
    victim = Victim(page.evaluate)
    victim.follow("pass")
    assert "stopped unexpectedly" in victim.run()
    assert snapshot_marks(page) == [True]


def test_a_damaged_or_outdated_snapshot_is_replaced(page: Page) -> None:
    visit(page)
    for damage in (
        "stored.memory = new Blob([stored.memory.slice(0, -4), 'oops'])",
        "delete stored.files",
        "stored.files['pyodide.wasm'] = new Blob(['oops'])",
        "store.put(stored, cursor.key.with(1, 'another runtime')); return cursor.delete()",
    ):
        change_snapshot(page, f"{MARK_SNAPSHOT}; {damage}")
        visit(page)
        assert snapshot_marks(page) == [False], damage


def test_the_lab_starts_if_the_snapshot_cannot_be_stored_or_is_blocked(browser: Browser, server: Server) -> None:
    with browser.new_context() as context:
        other, page = context.new_page(), context.new_page()
        other.goto(f"{server.address}glossary")
        leave_no_room(other)
        page.goto(f"{server.address}lab/one-node")
        visit(page)
        assert snapshot_marks(page) == []
        block_snapshots(other)
        visit(page)


@pytest.mark.release("webkit")
def test_the_lab_does_not_block_the_snapshots_in_webkit(server: Server, webkit: WebKit) -> None:
    webkit.open(f"{server.address}lab/one-node", DESKTOP)
    victim = Victim(webkit.evaluate)
    victim.follow(LEAVE_TRACE)
    assert "trace False" in victim.run()
    # A private window can't store blobs, but the database must still answer.
    assert snapshot_marks(webkit) in ([], [False])
