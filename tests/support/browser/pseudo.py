"""Check whether all text on a page fits, such as longer texts in the test language (tests/support/pseudo.py)."""

from playwright.sync_api import Page

# Content that's wider than its container: the page, elements with text, and drawings.
FIND_OVERFLOWS = """(allowed) => {
  const found = [];
  // What's only for screen readers is 1 px wide.
  const shown = (element) => element.checkVisibility() && element.getBoundingClientRect().width > 1;
  const named = (element) => `${element.tagName} #${element.id} .${element.className}: ${element.textContent.trim()}`;
  const sticksOut = (element, frame, slack) => {
    const [inner, outer] = [element.getBoundingClientRect(), frame.getBoundingClientRect()];
    return inner.right > outer.right + slack || inner.left < outer.left - slack;
  };
  if (document.documentElement.scrollWidth > innerWidth) found.push(`the page is wider than ${innerWidth} px`);
  for (const element of document.querySelectorAll("button, .button, label, h1, h2, h3, summary, th, legend, a")) {
    if (!shown(element) || element.closest(".unseen") || (allowed && element.matches(allowed))) continue;
    const { clientWidth, scrollWidth } = element;
    const isLine = getComputedStyle(element).display === "inline";
    if (!isLine && scrollWidth > clientWidth + 1) found.push(`${named(element)}: ${scrollWidth} px in ${clientWidth}`);
    const frame = element.closest("dialog, .pop-body, .card, .bar");
    // A table may be scrolled in its box.
    if (frame && !element.closest("table") && sticksOut(element, frame, 1)) found.push(`${named(element)}: sticks out`);
  }
  // Drawn text does not wrap. The space-time diagram is scrolled.
  for (const text of document.querySelectorAll("svg text")) {
    if (!shown(text) || text.closest(".spacetime, .unseen")) continue;
    if (sticksOut(text, text.closest("svg"), 2)) found.push(`drawn “${text.textContent}”: cut off at the edge`);
  }
  return found;
}"""


def assert_fits(page: Page, allowed: str = "") -> None:
    """Check that all text fits. ``allowed`` is a selector for elements that are cut off on purpose."""
    blocking_problems = page.evaluate(FIND_OVERFLOWS, allowed)
    assert not blocking_problems, "\n".join(blocking_problems)
