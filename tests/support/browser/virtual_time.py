"""Let time pass at once, so that no test waits for an animation. However slow the machine is, the same things happen.

A room's time is on the server, so a test steps through its events. A finished run, such as a figure of the essay or
the result of a challenge, only follows the page's clock, so a test sets that forward.
"""

from playwright.sync_api import Locator, Page

from tests.support import ROOT

_SUPPORT = ROOT / "tests" / "support"


def _script(path: str) -> str:
    return (_SUPPORT / path).read_text().replace("export ", "")


_CLOCK = _script("browser/virtual_time.js")
_ROOM = _script("page/virtual_time.js") + _CLOCK

# The theme of the docs also cancels frames, so it keeps the browser's own functions.
# The monkey decides by itself when a page draws.
INSTALL = f"""if (!window.skipTime && !window.drawsLessOften && !location.pathname.includes("/docs/")) {{
  {_script("page/frames.js")}
  {_CLOCK}
  install(drawLessOften);
}}"""

# What ``run_until_quiet`` evaluates. Firefox and WebKit have other drivers.
UNTIL_QUIET = f"(() => {{ {_ROOM}; return runUntilQuiet(quorumscope, pass); }})()"


def pass_time(page: Page, ms: float) -> None:
    """Pause the room, and go to just after the last event in the next milliseconds."""
    page.evaluate(f"async (ms) => {{ {_ROOM}; await pass(quorumscope, ms); await showEnd(quorumscope); }}", ms)


def run_until_quiet(page: Page) -> None:
    """Let the room finish what it's doing. If it was running, it's running afterward."""
    page.evaluate(UNTIL_QUIET)


def play_until(part: Locator, selector: str, text: str = "") -> None:
    """Skip through the finished runs that a page plays, until this part of it shows an element with this text."""
    part.evaluate(f"(part, wanted) => {{ {_CLOCK}; return playUntil(part, ...wanted); }}", [selector, text])
