"""An author's page with embedded clusters, on a plain static host."""

from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import urljoin

from playwright.sync_api import FrameLocator, Page, expect

# More than a screen of text.
TEXT = "<p>Some text.</p>" * 40


@contextmanager
def course_page(site: str, body: str) -> Iterator[str]:
    """Serve a page from another site, with only the permissions that the guide asks for. Yield its address."""
    origin = urljoin(site, "/").rstrip("/")

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "text/html; charset=utf-8")
            self.send_header("Content-Security-Policy", f"default-src 'none'; script-src {origin}; frame-src {origin}")
            self.end_headers()
            self.wfile.write(f'<!doctype html><script src="{site}embed/quorum-scope.js"></script>{body}'.encode())

        def log_message(self, *_: object, **__: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as host:
        Thread(target=host.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://localhost:{host.server_port}/"
        finally:
            host.shutdown()


def scroll_to(page: Page, place: int) -> FrameLocator:
    """Scroll to a cluster, and return its player once it's ready."""
    element = page.locator("quorum-scope").nth(place)
    element.evaluate("element => element.scrollIntoView({ block: 'center' })")
    player = element.frame_locator("iframe")
    expect(player.locator("#clock")).not_to_be_empty(timeout=60_000)
    return player
