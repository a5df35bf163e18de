"""Random presses cause no script error, no server error, no raw code on the screen, and no page that's stuck.

To run one case and see what it pressed: ``pytest tests/browser/test_monkey.py -m release -k lesson-7- -rP``
"""

import sqlite3
from collections.abc import Callable
from contextlib import closing

import pytest
from playwright.sync_api import Browser, BrowserContext

from tests.support.browser.monkey import Monkey
from tests.support.browser.pages import DESKTOP, PHONE, live
from tests.support.classroom import new_class
from tests.support.server import UNLIMITED, Server, StartServer
from webapp.classroom.model.chapters import BUILT_IN

pytestmark = pytest.mark.browser

LESSONS = [
    item.key.removeprefix("lesson-")
    for chapter in BUILT_IN.values()
    for item in chapter.items
    if item.key.startswith("lesson-")
]
SANDBOX_PATHS = r"/(sandbox|run|r/|scenario/)"
PRESSES_PER_CASE = 200

Scene = Callable[[Monkey, Server, int], None]


def screen(seed: int) -> dict:
    return PHONE if seed % 2 else DESKTOP


def sandbox(monkey: Monkey, _: Server, seed: int) -> None:
    monkey.visit("learner", "sandbox", SANDBOX_PATHS, screen(seed))


def lesson(monkey: Monkey, _: Server, seed: int) -> None:
    monkey.visit("learner", f"lessons/{LESSONS[seed % len(LESSONS)]}", "/lessons/[^/]+$", screen(seed))


def live_class(monkey: Monkey, server: Server, seed: int) -> None:
    known = new_class(server)
    chapter = list(BUILT_IN)[seed // 2 % len(BUILT_IN)]
    known.do("go_to_item", chapter=chapter, place=seed % len(BUILT_IN[chapter].items))
    monkey.visit("teacher", f"teach/{known.id}/live#teacher={known.token}", f"/teach/{known.id}", screen(seed))
    student = f"class/{known.id}/live#student={known.join('Mia')}"
    monkey.visit("student", student, f"/class/{known.id}", screen(seed + 1))


# Over 50 cases of 200 presses are over 10,000.
CASES = [
    pytest.param(scene, seed, id=f"{scene.__name__}-{seed}-")
    for scene, seeds in ((sandbox, range(100, 114)), (lesson, range(len(LESSONS))), (live_class, range(200, 214)))
    for seed in seeds
]


@pytest.fixture
def server(own_server: StartServer) -> Server:
    """The monkey kills its server, and presses faster than people."""
    return own_server(**UNLIMITED)


@pytest.mark.release("monkey")
@pytest.mark.parametrize(("scene", "seed"), CASES)
def test_random_presses_cause_no_fault(
    browser: Browser, contexts: list[BrowserContext], server: Server, scene: Scene, seed: int
) -> None:
    monkey = Monkey(browser, contexts, server, seed)
    scene(monkey, server, seed)
    monkey.run(PRESSES_PER_CASE)
    print(f"{len(monkey.used)} different controls and keys: {dict(monkey.presses)}, {dict(monkey.interruptions)}")


def test_a_few_random_presses_cause_no_fault(browser: Browser, contexts: list[BrowserContext], server: Server) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    sandbox(monkey, server, 0)
    monkey.run(20)
    assert len(monkey.used) >= 10


def test_the_monkey_accepts_a_fix_in_a_databases_own_words(
    browser: Browser, contexts: list[BrowserContext], server: Server
) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    page = monkey.visit("learner", "sandbox", SANDBOX_PATHS, DESKTOP)
    live(page)
    fixes = "n_val = 3, read_repair = 'BLOCKING', replication_factor = 3, tombstone_gc = {'mode': 'repair'}"
    page.evaluate(shows(fixes))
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


@pytest.mark.release("monkey")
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
        monkey.run(2)


@pytest.mark.release("monkey")
def test_the_monkey_finds_a_server_error(browser: Browser, contexts: list[BrowserContext], server: Server) -> None:
    monkey = Monkey(browser, contexts, server, seed=0)
    with closing(sqlite3.connect(server.data_dir / "rooms.sqlite3")) as database:
        database.execute("DROP TABLE rooms")
    monkey.visit("learner", "r/abcdefghijklmnop", SANDBOX_PATHS, DESKTOP)
    with pytest.raises(AssertionError, match=r"(?s)server error: 5\d\d for .*server error: .*no such table"):
        monkey.run(2)
