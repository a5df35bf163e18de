"""The monkey notices each kind of fault. Its search depends on timing, so only ``make fuzz`` runs that."""

import sqlite3
from contextlib import closing

import pytest
from playwright.sync_api import Browser, BrowserContext

from tests.fuzz.monkey import SANDBOX_PATHS
from tests.support.browser.monkey import Monkey
from tests.support.browser.pages import DESKTOP, live
from tests.support.classroom import new_class
from tests.support.server import UNLIMITED, Server, StartServer

pytestmark = [pytest.mark.browser, pytest.mark.release("monkey")]


@pytest.fixture
def server(own_server: StartServer) -> Server:
    """The monkey kills its server, and presses faster than people."""
    return own_server(**UNLIMITED)


def test_the_monkey_accepts_a_fix_in_a_databases_own_words(
    browser: Browser, contexts: list[BrowserContext], server: Server
) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    page = monkey.visit("learner", "sandbox", SANDBOX_PATHS, DESKTOP)
    live(page)
    fixes = "n_val = 3, read_repair = 'BLOCKING', replication_factor = 3, tombstone_gc = {'mode': 'repair'}"
    page.evaluate(shows(fixes))
    monkey.run(1)


@pytest.mark.parametrize("path", ["lectures/1", "lessons/five-masters"])
def test_the_monkey_expects_no_connection_from_a_still(
    browser: Browser, contexts: list[BrowserContext], server: Server, path: str
) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=1, step="guess")
    monkey = Monkey(browser, contexts, server, seed=0)
    monkey.stuck_after_s = 4
    page = monkey.visit("teacher", f"teach/{known.id}/{path}#teacher={known.token}", path, DESKTOP)
    page.wait_for_selector(".stage")
    monkey.run(1)


def shows(text: str) -> str:
    return f"document.body.append({text!r})"


# What a press does to the page, and what the monkey must report.
PLANTED_FAULTS = {
    "exception": ("null.length", "TypeError"),
    "rejection": ("Promise.reject(new Error('planted'))", "planted"),
    "drawing": ("document.querySelector('g.node').setAttribute('transform', 'scale(NaN)')", "script error"),
    "placeholder": (shows("{count} nodes"), "raw text"),
    "text code": (shows("caption.foo"), "raw text"),
    "identifier": (shows("not_in_a_room"), "raw text"),
    "setting": (shows("Turn on read_repair"), "raw text"),
    "undefined": (shows("Ada reads undefined"), "raw text"),
    "NaN": (shows("NaN ms"), "raw text"),
    "null": (shows("x = null"), "raw text"),
    "object": (shows("[object Object]"), "raw text"),
    "endless loop": ("for (;;);", "doesn't answer"),
    "no connection": ("quorumscope.connection.socket.disconnect()", "doesn't connect"),
    "no control": ("document.body.inert = true", "no usable control"),
    "no command": ("quorumscope.connection.call = async () => null", "don't get through"),
}


@pytest.mark.parametrize(("fault", "report"), PLANTED_FAULTS.values(), ids=PLANTED_FAULTS)
def test_the_monkey_finds_a_planted_fault(
    browser: Browser, contexts: list[BrowserContext], server: Server, fault: str, report: str
) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    monkey.stuck_after_s = 4
    page = monkey.visit("learner", "sandbox", SANDBOX_PATHS, DESKTOP)
    live(page)
    page.evaluate(f"for (const type of ['pointerdown', 'keydown']) addEventListener(type, () => {{ {fault} }}, true)")
    with pytest.raises(AssertionError, match=f"(?s)Seed 0 failed.*{report}.*The last presses:\nlearner"):
        # A second press could follow a link, and leave the fault behind.
        monkey.run(1)


def test_the_monkey_finds_a_server_error(browser: Browser, contexts: list[BrowserContext], server: Server) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    with closing(sqlite3.connect(server.data_dir / "rooms.sqlite3")) as database:
        database.execute("DROP TABLE rooms")
    monkey.visit("learner", "r/abcdefghijklmnop", SANDBOX_PATHS, DESKTOP)
    with pytest.raises(AssertionError, match=r"(?s)server error: 5\d\d for .*server error: .*no such table"):
        monkey.run(2)
