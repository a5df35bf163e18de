"""Accessibility checks with axe."""

from collections.abc import Sequence

from playwright.sync_api import Page

from tests.support import ROOT
from tests.support.browser.pages import settled

AXE = ROOT / "node_modules" / "axe-core" / "axe.min.js"

# Don't collect details about checks that pass.
# Don't parse the style sheets again: only an experimental rule needs them.
RUN = """async ([within, rules]) => {
  const include = within.length ? { include: within } : document;
  const options = { resultTypes: ["violations"], preload: { assets: ["media"] } };
  return (await axe.run(include, { ...options, ...(rules.length && { runOnly: rules }) })).violations;
}"""


def check_accessible(page: Page, *within: str, rules: Sequence[str] = ()) -> None:
    """Check these parts of the page, or all of it, with some or all of axe's rules."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(AXE.read_text())
    # Wait for animations to end.
    settled(page)
    found = page.evaluate(RUN, [within, rules])
    assert not found, "\n".join(
        f"{rule['id']}: {rule['help']}: {node['html'][:200]}" for rule in found for node in rule["nodes"]
    )
