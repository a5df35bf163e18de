"""A host of static files, for sites from ``quorumscope build-site``."""

import functools
import gzip
import threading
import time
from contextlib import suppress
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from playwright.sync_api import Page, expect

from webapp.static_site.build import POLICY

PATH = "/courses/quorumscope/"
# Requests with this header aren't listed in ``sent``.
UNLISTED = "X-Unlisted"
_CHUNK = 16_384


def save_for_offline(page: Page) -> None:
    """Ask the browser to store the whole site, and wait until it has."""
    page.click("#more > summary")
    page.get_by_role("button", name="Save for offline use").click()
    expect(page.locator("#offline")).to_contain_text("Saved", timeout=120_000)
    page.click("#more > summary")


@functools.cache
def gzipped(file: Path) -> bytes:
    return gzip.compress(file.read_bytes(), 6)


class StaticHost(ThreadingHTTPServer):
    """Python's own web server, but below a path and with a strict policy. ``with`` starts it.

    Attributes:
        missing: The endings of files that it pretends not to have.
        held: The endings of files that it only answers for once they're removed from here.
        bits_per_s: If set, it compresses files, and all connections share this speed. Browsers may then cache them for
            ten minutes, as with GitHub Pages.
        policy: The Content Security Policy that it sends, if any.
        sent: The files that it has sent.
    """

    request_queue_size = 64

    def __init__(
        self, folder: Path, missing: tuple[str, ...] = (), bits_per_s: int = 0, policy: str | None = POLICY
    ) -> None:
        super().__init__(("127.0.0.1", 0), functools.partial(_Handler, directory=str(folder)))
        self.address = f"http://127.0.0.1:{self.server_port}{PATH}"
        self.sandbox = f"{self.address}sandbox/"
        self.missing = missing
        self.held: tuple[str, ...] = ()
        self.bits_per_s = bits_per_s
        self.policy = policy
        self.sent: list[Path] = []
        self._lock = threading.Lock()
        self._free_s = 0.0

    def __enter__(self) -> StaticHost:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def server_close(self) -> None:
        self.missing, self.held = ("",), ()
        self.shutdown()
        super().server_close()

    def wait_to_send(self, size: int) -> None:
        with self._lock:
            self._free_s = until_s = max(self._free_s, time.monotonic()) + 8 * size / self.bits_per_s
        time.sleep(max(0, until_s - time.monotonic()))


class _Handler(SimpleHTTPRequestHandler):
    server: StaticHost
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()

    def translate_path(self, path: str) -> str:
        return super().translate_path(path.removeprefix(PATH[:-1]))

    def do_GET(self) -> None:
        name = self.translate_path(self.path)
        file = Path(f"{name}index.html" if name.endswith("/") else name)
        while name.endswith(self.server.held):
            time.sleep(0.05)
        if not self.path.startswith(PATH) or name.endswith(self.server.missing):
            self.send_error(404)
            return
        if UNLISTED not in self.headers:
            self.server.sent.append(file)
        if self.server.bits_per_s and file.is_file():
            self._send_slowly(file)
        else:
            super().do_GET()

    def _send_slowly(self, file: Path) -> None:
        content = gzipped(file)
        self.send_response(200)
        self.send_header("Content-Type", self.guess_type(file))
        self.send_header("Content-Encoding", "gzip")
        self.send_header("Cache-Control", "max-age=600")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        for start in range(0, len(content), _CHUNK):
            self.server.wait_to_send(len(chunk := content[start : start + _CHUNK]))
            self.wfile.write(chunk)

    def end_headers(self) -> None:
        if self.server.policy:
            self.send_header("Content-Security-Policy", self.server.policy)
        super().end_headers()

    def log_message(self, *_: object) -> None:
        pass
