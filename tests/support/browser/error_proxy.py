"""Collect the errors of pages in a browser that doesn't report them, from a page's first script on.

WebKitGTK's driver has no log and no scripts for new pages, and its console is silent under automation. So the browser
gets this proxy, which adds one script to each page, and passes on everything else unchanged.
"""

import re
import socket
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

# The script comes from here, and posts errors to it. It has the page's origin, which the security policy allows.
_PATH = "/report-errors"
_SCRIPT = f"""{{
  const report = (error) => {{
    // The test can't end before the error has arrived.
    const request = new XMLHttpRequest();
    request.open("POST", "{_PATH}", false);
    request.send(`${{location.href}}: ${{error}} ${{error?.stack ?? ""}}`);
  }};
  addEventListener("error", ({{ error, message }}) => report(error ?? message));
  addEventListener("unhandledrejection", ({{ reason }}) => report(reason));
  addEventListener("securitypolicyviolation", (event) => report(`${{event.violatedDirective}} ${{event.blockedURI}}`));
  console.error = report;
}}"""


class ErrorProxy(ThreadingHTTPServer):
    """An HTTP proxy. ``with`` starts it. ``errors`` has what the pages threw, logged as errors, or weren't allowed."""

    request_queue_size = 64

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.errors: list[str] = []

    def __enter__(self) -> ErrorProxy:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class _Handler(BaseHTTPRequestHandler):
    server: ErrorProxy

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()

    def do_CONNECT(self) -> None:
        """Pass on a WebSocket."""
        with _connect(self.path) as site:
            self._respond(b"")
            threading.Thread(target=_copy, args=(self.connection, site), daemon=True).start()
            _copy(site, self.connection)

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if urlsplit(self.path).path != _PATH:
            self._forward(body)
        elif body:
            self.server.errors.append(body.decode())
            self._respond(b"")
        else:
            self._respond(_SCRIPT.encode())

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET  # noqa: N815

    def _respond(self, script: bytes) -> None:
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/javascript\r\n\r\n" + script)

    def _forward(self, body: bytes) -> None:
        host = urlsplit(self.path).netloc
        is_page = self.headers["Sec-Fetch-Dest"] == "document"
        headers = dict(self.headers) | {"Connection": "close"} | ({"Accept-Encoding": "identity"} if is_page else {})
        lines = [f"{self.command} {self.path.partition(host)[2]} HTTP/1.0", *map(": ".join, headers.items())]
        with _connect(host) as site:
            site.sendall("\r\n".join([*lines, "", ""]).encode() + body)
            if not is_page:
                _copy(site, self.connection)
                return
            with site.makefile("rb") as response:
                page = re.sub(rb"(?i)Content-Length: \d+\r\n", b"", response.read(), count=1)
        self.wfile.write(page.replace(b"<head>", f'<head><script src="{_PATH}"></script>'.encode(), 1))

    def log_message(self, *_: object) -> None:
        pass


def _connect(host: str) -> socket.socket:
    name, port = host.split(":")
    return socket.create_connection((name, int(port)))


def _copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        while received := source.recv(65_536):
            target.sendall(received)
        target.shutdown(socket.SHUT_WR)
