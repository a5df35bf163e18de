"""A page that can't open a WebSocket."""

import pytest
from playwright.sync_api import Browser, expect

from tests.support.http_client import fetch
from tests.support.server import Server

pytestmark = pytest.mark.browser

# As with a proxy that doesn't know WebSockets, the answer is an error page.
REFUSE_WEBSOCKETS = """WebSocket = class extends WebSocket {
  constructor(url) { super(url.replace("socket.io", "nothing")); }
}"""
# While the page waits for the first POST, it collects the other commands for the second.
BURST = """Promise.all(Array.from({ length: 30 }, async (_, number) => {
  const client = "AB"[number % 2];
  const answer = await quorumscope.connection.command({ type: "write", client, key: "x", value: `${number}` });
  return answer.accepted;
}))"""


def test_without_websockets_the_page_polls(server: Server, browser: Browser) -> None:
    # This page isn't watched, because the browser reports the WebSocket that fails.
    with browser.new_context() as context:
        page = context.new_page()
        page.add_init_script(REFUSE_WEBSOCKETS)
        page.goto(server.sandbox)
        page.click("[data-client=A] [data-do=write]")
        page.wait_for_function("quorumscope.run.timeline.invoked.length === 1")
        assert page.evaluate("quorumscope.connection.socket.io.engine.transport.name") == "polling"

        assert page.evaluate(BURST) == [True] * 30
        log = fetch(server, f"r/{page.evaluate('quorumscope.joined.room')}/log.jsonl").lines
        assert [entry["command"]["value"] for entry in log[-30:]] == [str(number) for number in range(30)]

        def lose_the_crash(route) -> None:
            # The page also posts when the server asks. If that failed, it would disable the switch before the click.
            if "crash" in (route.request.post_data or ""):
                route.abort()
            else:
                route.continue_()

        page.route("**/socket.io/**", lose_the_crash)
        page.click("[data-switch=n5]")
        expect(page.locator("#toasts")).to_contain_text("may not have arrived")
