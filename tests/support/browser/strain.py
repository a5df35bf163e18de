"""Run the browser tests as if the device or the server were slow.

``TEST_STRAIN=6`` slows down each page's CPU six times. ``TEST_LATE_MS=200`` delays each answer, but not
the updates of the room and the class. Tests that fail then checked too early, or need a longer timeout.
"""

import os

from playwright.sync_api import Page

SLOWER = float(os.environ.get("TEST_STRAIN", "1"))
LATE_MS = float(os.environ.get("TEST_LATE_MS", "0"))

# In Socket.IO, an answer starts with 43.
_LATE = """const Line = WebSocket;
window.WebSocket = class extends Line {
  set onmessage(hear) {
    super.onmessage = (event) => {
      if (String(event.data).startsWith("43")) setTimeout(() => hear(event), LATE_MS);
      else hear(event);
    };
  }
};"""


def strain(page: Page) -> None:
    if LATE_MS > 0:
        page.add_init_script(_LATE.replace("LATE_MS", str(LATE_MS)))
    if SLOWER > 1:
        page.context.new_cdp_session(page).send("Emulation.setCPUThrottlingRate", {"rate": SLOWER})
