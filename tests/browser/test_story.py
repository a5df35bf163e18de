"""The main story in a real browser: write, crash nodes, fail, restart, gossip, and read."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.pages import Open, drawn, faster, reveal
from tests.support.browser.sandbox import act, card, toggle, until_versions
from tests.support.server import Server

pytestmark = pytest.mark.browser


def node(page: Page, name: str):
    return page.locator(f"#stage g.node[data-node={name}]")


def versions(page: Page) -> list[int]:
    return page.locator("#stages g.node").evaluate_all("nodes => nodes.map((node) => Number(node.dataset.version))")


def log(page: Page) -> list[str]:
    reveal(page, "#operations")
    drawn(page)
    return page.locator("#log .line-text").all_inner_texts()


def test_the_main_story(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    faster(page)
    expect(page.locator("#overlap")).to_contain_text("3 + 3 > 5")

    # All five nodes are up: OK after three acks.
    act(page, "A", "write", "apple")
    expect(card(page, "op1")).to_have_attribute("data-outcome", "ok")
    expect(card(page, "op1").locator(".count")).to_have_text("3 of 3 acks")
    expect(page.locator("g.client[data-client=A] .outcome")).to_have_text("✓ OK")
    log_lines = log(page)
    outcome = log_lines.index("A’s write is OK: 3 nodes acknowledged x = apple (v1).")
    assert re.fullmatch(r"A got an acknowledgment from n\d \(3 of 3\)\.", log_lines[outcome - 1])
    assert sum("A got an acknowledgment from " in line for line in log_lines[:outcome]) == 3
    # First, A asked for the newest version.
    sent = log_lines.index("A writes x = apple (v1) to 5 nodes and needs 3 acknowledgments.")
    assert log_lines[0] == "A asks 5 nodes for their version of x. It needs 3 replies to pick a newer one."
    assert sum(": no value (" in line for line in log_lines[:sent]) == 3
    until_versions(page, 1, 1, 1, 1, 1)
    expect(card(page, "op1").locator(".answer.ack")).to_have_count(5)

    # Two are down: the write is still OK, and the two keep their old value.
    toggle(page, "n1", "n2")
    expect(node(page, "n1").locator(".label")).to_have_text("down")
    expect(node(page, "n2").locator(".label")).to_have_text("down")
    act(page, "A", "write", "pear")
    expect(card(page, "op2")).to_have_attribute("data-outcome", "ok")
    expect(card(page, "op2").locator(".answer.refused")).to_have_count(2)
    until_versions(page, 1, 1, 2, 2, 2)
    expect(page.locator("#caption .headline")).to_have_text("Ada’s write of pear v2 is OK")

    # Three are down: FAIL, before any node stores the value.
    toggle(page, "n3")
    act(page, "A", "write", "plum")
    expect(card(page, "op3")).to_have_attribute("data-outcome", "fail")
    expect(card(page, "op3").locator(".count")).to_have_text("2 of 3 versions")
    expect(card(page, "op3").locator(".means")).to_have_text(re.compile("^not sent, because"))
    expect(page.locator("g.client[data-client=A] .outcome")).to_have_text("✗ FAIL")
    assert any("A’s write fails" in line and "never sent x = plum." in line for line in log(page))

    # All nodes are up again, with the data on their disks.
    toggle(page, "n1", "n2", "n3")
    expect(node(page, "n1").locator(".label")).to_have_text("1 behind")
    expect(node(page, "n3").locator(".label")).to_have_text("newest")
    assert versions(page) == [1, 1, 2, 2, 2]

    # Gossip until every node has the newest version.
    for _ in range(30):
        if versions(page) == [2] * 5:
            break
        before = page.evaluate("quorumscope.run.timeline.notes.length")
        page.click("#gossip")
        page.wait_for_function("before => quorumscope.run.timeline.notes.length >= before + 10", arg=before)
    until_versions(page, *[2] * 5)
    expect(page.locator("g.node.newest")).to_have_count(5)

    act(page, "B", "read")
    expect(card(page, "op4")).to_have_attribute("data-outcome", "ok")
    expect(card(page, "op4").locator(".means")).to_have_text(re.compile(r"^pear v2, from n[1-5]$"))
    expect(card(page, "op4").locator(".answer.winner")).to_have_count(1)
    expect(page.locator("g.client[data-client=B] .outcome")).to_have_text("✓ OK: pear")
    assert any(line.startswith("B read x = pear. The newest of 3 replies is v2 from n") for line in log(page))
