"""What a page does before it has a room."""

import sqlite3
from contextlib import closing

import pytest
from playwright.sync_api import Browser, Page, Request, WebSocketRoute, expect

from tests.support.browser.pages import Open, address_of, laid_out
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.http_client import fetch
from tests.support.server import Server, StartServer

pytestmark = pytest.mark.browser

REQUESTS_MAX = 15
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
LOSE_TEXTS = """window.losesTexts = true;
const realFetch = fetch;
fetch = (url, options) => losesTexts && String(url).includes("/words/") ? Promise.reject() : realFetch(url, options);"""


def is_connected(page: Page) -> None:
    page.wait_for_selector("g.node")
    page.wait_for_selector("#link:is([data-state=live], [data-state=paused])", state="attached")
    laid_out(page)


def requests_of_visit(page: Page, address: str) -> list[str]:
    """Return what a page with a cluster requests, including the parts that it loads on demand."""
    requests: list[Request] = []
    page.on("request", lambda request: requests.append(request))
    page.goto(address)
    is_connected(page)
    # The list grows if a part needs another.
    for request in requests:
        request.response()
        laid_out(page)
    return [request.url for request in requests]


def rooms_of(server: Server) -> int:
    with closing(sqlite3.connect(server.data_dir / "rooms.sqlite3")) as database:
        return database.execute("SELECT count(*) FROM rooms").fetchone()[0]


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


def test_later_texts_delay_no_click_and_are_requested_until_they_arrive(server: Server, open_page: Open) -> None:
    page = open_page("about:blank", ready=bool)
    page.add_init_script(LOSE_TEXTS)
    page.goto(server.sandbox)
    page.click("[data-client=A] [data-do=write]")
    run_until_quiet(page)
    expect(page.locator("g.client[data-client=A]")).to_have_attribute("data-outcome", "ok")
    page.evaluate("losesTexts = false")
    expect(page.locator(".panel")).to_contain_text("Works with 2 nodes down")


def test_a_visit_takes_few_requests_and_stores_nothing(own_server: StartServer, open_page: Open) -> None:
    server = own_server()
    open_page(server.address, ready=lambda page: page.wait_for_selector("#promise.loaded"))
    for path in ("sandbox", "lessons/data-centers"):
        page = open_page("about:blank", ready=bool)
        assert len(requests_of_visit(page, server.address + path)) <= REQUESTS_MAX
        assert page.evaluate("performance.getEntriesByType('resource').length") + 1 <= REQUESTS_MAX
        assert rooms_of(server) == 0, path
    page.click("#lesson-next")
    page.wait_for_function("quorumscope.joined")
    assert rooms_of(server) == 1
