"""What a page does before it has a room."""

import pytest
from playwright.sync_api import Browser, WebSocketRoute, expect

from tests.support.browser.pages import Open, address_of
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


def test_the_picture_does_not_wait_for_the_socket_and_early_clicks_count(server: Server, open_page: Open) -> None:
    page, held = open_page("about:blank", ready=bool), list[WebSocketRoute]()
    sent: list[str | bytes] = []

    def hold(route: WebSocketRoute) -> None:
        held.append(route)
        route.on_message(lambda message: sent.append(message))

    page.route_web_socket("**/socket.io/**", hold)
    page.goto(server.sandbox)
    page.click("[data-switch=n5]")
    page.click("[data-client=A] [data-do=write]")
    assert page.evaluate("quorumscope.joined") is None
    (route,) = held
    connection = route.connect_to_server()
    route.on_message(lambda message: connection.send(message))
    for message in sent:
        connection.send(message)
    expect(page.locator("g.client[data-client=A]")).to_have_attribute("data-outcome", "ok")
    expect(page.locator("g.node[data-status=down]")).to_contain_text("n5")
    assert "/r/" in address_of(page)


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

        page.route("**/socket.io/**", lambda post: post.abort() if post.request.post_data else post.continue_())
        page.click("[data-switch=n5]")
        expect(page.locator("#toasts")).to_contain_text("may not have arrived")
