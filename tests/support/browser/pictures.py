"""Bring the sandbox into one of its main states."""

from collections.abc import Callable

from playwright.sync_api import Page, expect

from tests.support.browser import runs
from tests.support.browser.pages import reveal

TROUBLED = [
    (0.0, runs.Write("A", "x", "apple")),
    (40.0, runs.Crash("n1")),
    (40.0, runs.Freeze("n2")),
    (40.0, runs.Slow("n3", 10)),
    (40.0, runs.Skew("n4", 5000)),
    (40.0, runs.Link("A", "n5", loss=0.3)),
    (41.0, runs.Write("B", "x", "pear")),
]

State = Callable[[Page], None]


def select(kind: str, thing: str) -> State:
    def act(page: Page) -> None:
        page.evaluate("([kind, id]) => window.quorumscope.selection.select(kind, id)", [kind, thing])
        expect(page.locator("#why p" if kind == "operation" else "#inspector-title").first).to_be_visible()

    return act


def view(name: str) -> State:
    def act(page: Page) -> None:
        reveal(page, f"input[name=view][value={name}]").check()
        expect(page.locator(".st-label").first).to_be_visible()

    return act


def row(name: str) -> State:
    def act(page: Page) -> None:
        reveal(page, f"#{name} > summary").click()

    return act


def compare(page: Page) -> None:
    page.evaluate(
        "settings => window.quorumscope.connection.command({type: 'compare', settings})", {"type": "configure", "w": 1}
    )
    expect(page.locator("#stages .stage")).to_have_count(2)
