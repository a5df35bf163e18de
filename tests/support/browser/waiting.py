"""Wait for conditions on pages that forbid ``eval``.

Playwright's ``wait_for_function`` evaluates text on the page at every check, which the site's security policy blocks.
Here, the debugger turns the text into a function once, which is always allowed, and the page calls that.
"""

import time
from typing import Any

from playwright.sync_api import Error, Page
from playwright.sync_api import TimeoutError as TooLate

WITHIN_MS = 30_000.0
NO_PAGE_YET_S = 0.05

# Keep the text outside of the inner function, so that it sees only the page's names.
_POLL = """(wait_for_function_with) => ((condition, [arg, everyMs, withinMs]) => new Promise((done, fail) => {
  const late = setTimeout(() => fail(new Error("did not come to hold")), withinMs);
  const next = everyMs === null ? requestAnimationFrame : (poll) => setTimeout(poll, everyMs);
  const poll = async () => {
    try {
      const holds = condition();
      if (!(typeof holds === "function" ? await holds(arg) : await holds)) return void next(poll);
      clearTimeout(late);
      done();
    } catch (error) {
      clearTimeout(late);
      fail(error);
    }
  };
  void poll();
}))(() => (%s), wait_for_function_with)"""

# The page navigated while we waited, so ask the new one.
_GONE = ("context was destroyed", "Cannot find context", "navigat")


def wait_for_function(
    page: Page, expression: str, *, arg: Any = None, timeout: float = WITHIN_MS, polling: float | None = None
) -> None:
    """Like Playwright's, but return nothing."""
    ends_s = time.monotonic() + timeout / 1000
    while True:
        left_ms = (ends_s - time.monotonic()) * 1000
        try:
            page.evaluate(_POLL % expression, [arg, polling, max(1, left_ms)])
            return
        except Error as error:
            if "did not come to hold" in str(error):
                raise TooLate(f"{page.url}: it {error}: {expression}") from None
            if left_ms <= 0 or not any(gone in str(error) for gone in _GONE):
                raise
        page.wait_for_timeout(NO_PAGE_YET_S * 1000)


def poll_without_eval() -> None:
    """Use this for all pages."""
    Page.wait_for_function = wait_for_function
