"""A teacher's own question as homework, in the editor."""

import json
from urllib.parse import urlencode

import pytest
from msgspec import to_builtins
from msgspec.structs import replace
from playwright.sync_api import expect

from engine.model.commands import Configure, Crash, Read, Restart, Write
from engine.model.units import SECOND
from tests.support.browser.lecture_hall import open_grid, press
from tests.support.browser.pages import Open
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of
from webapp.store.log_store import Entry

pytestmark = pytest.mark.browser


def second_read() -> dict[str, object]:
    """Return a question about Ben's next read. He has read once, and two nodes are behind."""
    writes = [Write("A", "x", "apple"), Crash("n1"), Crash("n2"), Write("A", "x", "plum")]
    commands = [*writes, Restart("n1"), Restart("n2"), Configure(r=1), Read("B", "x")]
    entries = [
        Entry(seq, seq * SECOND, "teacher", json.dumps(to_builtins(command))) for seq, command in enumerate(commands, 1)
    ]
    packed = pack(replace(row_of("five-nodes", 1, 0), clock_us=10 * SECOND), entries)
    return {"kind": "question", "title": "Ben is in a hurry.", "packed": packed, "operation": to_builtins(commands[-1])}


def test_the_editor_shows_the_right_answer_and_marks_an_empty_question(server: Server, open_page: Open) -> None:
    known = new_class(server)
    page = open_grid(open_page, known)
    page.goto(f"{server.address}teach/{known.id}/chapter#{urlencode({'add': json.dumps(second_read())})}")
    expect(page.locator(".editor-items")).to_contain_text("Right answer: It depends")

    press(page, "Text question")
    page.fill("#chapter-title", "Mine")
    press(page, "Save chapter")
    question = page.get_by_label("Your question")
    expect(question).to_be_focused()
    expect(question).to_have_attribute("aria-invalid", "true")
    question.fill("Well?")
    expect(page.locator("[aria-invalid]")).to_have_count(0)
