"""Plain HTTP for tests."""

import contextlib
import gzip
import http.client
import json
import re
from typing import Any
from urllib.parse import urlsplit

import brotli
from msgspec import Struct

from tests.support.server import ANSWER_WITHIN_S, Server


class Answer(Struct):
    """``body`` has the bytes that arrived; ``content`` is decompressed."""

    status: int
    headers: dict[str, str]
    body: bytes

    @property
    def content(self) -> bytes:
        match self.headers.get("content-encoding"):
            case "gzip":
                return gzip.decompress(self.body)
            case "br":
                return bytes(brotli.decompress(self.body))
        return self.body

    @property
    def text(self) -> str:
        return self.content.decode()

    @property
    def lines(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.content.splitlines()]

    @property
    def error(self) -> dict[str, Any]:
        error: dict[str, Any] = json.loads(self.content)["error"]
        return error


def fetch(server: Server, path: str, body: bytes | None = None, accept: str = "gzip, br") -> Answer:
    """GET a path, or POST if there's a body. The leading slash is optional."""
    connection = http.client.HTTPConnection(urlsplit(server.address).netloc, timeout=ANSWER_WITHIN_S)
    with contextlib.closing(connection):
        method = "GET" if body is None else "POST"
        # The server refuses long bodies before it has read all of them.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            connection.request(method, f"/{path.lstrip('/')}", body, {"Accept-Encoding": accept})
        answer = connection.getresponse()
        headers = {name.lower(): value for name, value in answer.headers.items()}
        if 300 <= answer.status < 400:
            return fetch(server, headers["location"], accept=accept)
        return Answer(answer.status, headers, answer.read())


def boot(text: str) -> dict[str, Any]:
    found = re.search(r'<script type="application/json" id="boot">(.*?)</script>', text, re.S)
    assert found, text[:2000]
    data: dict[str, Any] = json.loads(found[1])
    return data
