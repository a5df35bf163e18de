"""The page draws what the data says, and is accessible."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, arrived, faster, in_scheme
from tests.support.browser.sandbox import SAMPLE, act, card, toggle
from tests.support.server import Server

pytestmark = pytest.mark.browser


# Record the positions in every frame from now on.
COLLECT = f"""() => {{
  const sample = {SAMPLE};
  window.samples = [];
  const poll = () => {{
    window.samples.push(...sample());
    requestAnimationFrame(poll);
  }};
  poll();
}}"""


def test_messages_are_where_the_data_says(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    # Start before the first message, and go slowly enough to see each one.
    page.click("#run")
    expect(page.locator("#run")).to_have_text("Play")
    faster(page, -3.5)
    act(page, "A", "write", "apple")
    expect(page.locator("g.message")).to_have_count(5)
    page.evaluate(COLLECT)
    page.click("#run")
    page.wait_for_function("samples.length > 30 && samples.some(({ gone }) => gone > 0.3)")
    page.click("#run")
    arrived(page)
    samples = page.evaluate("samples") + page.evaluate(SAMPLE)
    assert len(samples) > 30
    assert max(sample["off"] for sample in samples) < 0.05
    assert min(sample["gone"] for sample in samples) < 0.2
    assert max(sample["gone"] for sample in samples) > 0.3


@pytest.mark.parametrize(
    "viewport", [PHONE, pytest.param(DESKTOP, marks=pytest.mark.release("pages"))], ids=["phone", "desktop"]
)
def test_it_fits_and_is_accessible(server: Server, open_page: Open, subtests: pytest.Subtests, viewport: dict) -> None:
    page = open_page(server.sandbox, viewport)
    faster(page)
    act(page, "A", "write", "apple")
    toggle(page, "n1", "n2", "n3")
    act(page, "B", "read")
    expect(card(page, "op2")).to_have_attribute("data-outcome", "fail")
    page.click("#gossip")
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
    loaded = page.evaluate("performance.getEntriesByType('resource').map(({ name }) => name)")
    assert len(loaded) > 10
    assert all(url.startswith(server.address) for url in loaded), "the page needs no other site"
    for scheme in ("light", "dark"):
        with subtests.test(scheme=scheme):
            in_scheme(page, scheme)
            check_accessible(page)
