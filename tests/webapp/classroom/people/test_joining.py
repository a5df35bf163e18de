"""The join page, its QR code, and a lesson's text for the projector."""

import json
import re

import pytest
import segno

from tests.support.classroom import call, new_class
from tests.support.http_client import fetch
from tests.support.server import Server

# Malicious values in the page's address.
HOSTILE = (
    "%3Cscript%3Ealert(1)%3C%2Fscript%3E",
    "%22%3E%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E",
    "%E2%80%AE%00%0A%0D",
    "..%2F..%2Fetc",
    "x" * 3000,
)


def dark(svg: str) -> set[tuple[int, int]]:
    """Return the dark modules of a QR code. Its path draws them row by row."""
    path = re.search(r'<path[^>]* d="(M[^"]+)"', svg)
    assert path, svg
    found: set[tuple[int, int]] = set()
    x, y = 0, 0.0
    for kind, arguments in re.findall(r"([Mmh])([-\d. ]+)", path[1].rpartition("z")[2]):
        numbers = [float(number) for number in arguments.split()]
        if kind == "h":
            found |= {(x + i, int(y)) for i in range(int(numbers[0]))}
            x += int(numbers[0])
        else:
            x, y = (int(numbers[0]), numbers[1]) if kind == "M" else (x + int(numbers[0]), y + numbers[1])
    return found


def test_the_qr_code_contains_the_join_link(server: Server) -> None:
    answer = fetch(server, "/join/kdm-4tr/qr.svg")
    assert (answer.status, answer.headers["content-type"].split(";")[0]) == (200, "image/svg+xml")
    matrix = segno.make(f"{server.address}join/KDM4TR", error="m", micro=False).matrix
    expected = {(x + 2, y + 2) for y, row in enumerate(matrix) for x, is_dark in enumerate(row) if is_dark}
    shown = dark(answer.text.split('<path fill="#fff"')[-1].split("/>", 1)[-1])
    assert shown == expected


@pytest.mark.parametrize("typed", HOSTILE)
def test_a_malicious_code_is_shown_as_plain_text(server: Server, typed: str) -> None:
    page = fetch(server, f"/join/{typed}")
    assert page.status in (200, 400, 404)
    for mark in ("<script>alert", "<img src=x", "onerror"):
        assert mark not in page.text
    if page.status == 200:
        shown = re.search(r'id="join-code"[^>]* value="([^"]*)"', page.text)
        assert shown
        assert re.fullmatch(r"\w{0,12}", shown[1])
    qr = fetch(server, f"/join/{typed}/qr.svg")
    assert qr.status in (200, 400, 404)
    assert "alert(1)" not in qr.text


def test_the_text_of_a_lesson_can_be_loaded_separately(server: Server) -> None:
    prose = fetch(server, "/lessons/one-random-node/prose")
    assert prose.status == 200
    assert "<html" not in prose.text
    assert 'data-step="guess"' in prose.text
    for_paper = r'<span data-scripted="[^"]*"></span>| data-if-chosen="[^"]*"'
    text, _, plan = prose.text.partition('<script type="application/json" id="plan">')
    assert json.loads(plan.removesuffix("</script>"))["slug"] == "one-random-node"
    assert text in re.sub(for_paper, "", fetch(server, "/lessons/one-random-node").text)
    assert fetch(server, "/lessons/no-such/prose").status == 404


def test_a_code_finds_its_class_and_lets_you_join_only_that_one(server: Server) -> None:
    own_class, other = new_class(server), new_class(server)
    found = call(server, "POST", "classes/find", {"code": f" {own_class.code[:3]}-{own_class.code[3:].lower()} "})
    assert (found.status, json.loads(found.content)) == (200, {"class_id": own_class.id})
    joined = call(server, "POST", f"classes/{own_class.id}/members", {"code": own_class.code, "name": "Anna"})
    assert joined.status == 200
    assert json.loads(joined.content)["class_id"] == own_class.id
    for path, body in (
        ("classes/find", {"code": "222222"}),
        (f"classes/{own_class.id}/members", {"code": other.code, "name": "Ben"}),
        (f"classes/{own_class.id}/members", {"code": "", "name": "Ben"}),
        ("classes/no-such-class/members", {"code": own_class.code, "name": "Ben"}),
    ):
        answer = call(server, "POST", path, body)
        assert (answer.status, answer.error["code"], answer.error["field"]) == (404, "unknown_code", "code"), path
    assert len(own_class.ask("GET", "results")["students"]) == 1
