"""Members of a class, with real sockets and HTTP."""

import contextlib
import http.client
import json
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

import pytest
from msgspec import Struct

from tests.support.clients import Client
from tests.support.http_client import Answer
from tests.support.server import ANSWER_WITHIN_S, Server

# The content of a teacher's overlay, before anything has been computed.
CHART: dict[str, Any] = {
    "kind": "chart",
    "cluster": {"kind": "cluster", "nodes": 3, "overlap": True, "n": 3, "w": 2, "r": 2},
    "curve": None,
    "cells": [],
    "bins": [],
    "reads": 0,
    "fresh_reads": 0,
}


class Class(Struct):
    """A class with its code and its teachers' access token."""

    server: Server
    id: str
    code: str
    token: str

    def join(self, name: str) -> str:
        """Add a member and return their access token."""
        answer = call(self.server, "POST", f"classes/{self.id}/members", {"code": self.code, "name": name})
        assert answer.status == 200, answer.text
        return str(json.loads(answer.content)["token"])

    def call(self, method: str, path: str = "", body: object = None, token: str | None = None) -> Answer:
        """Send a request to a path below the class's own. By default, the teacher sends it."""
        sender = self.token if token is None else token
        return call(self.server, method, f"classes/{self.id}/{path}".rstrip("/"), body, sender)

    def ask(self, method: str, path: str = "", body: object = None, token: str | None = None) -> Any:
        """Return the JSON of the answer to ``call``."""
        return json.loads(self.call(method, path, body, token).content)

    def do(self, kind: str, /, **fields: Any) -> dict[str, Any]:
        """Send a teacher's command by HTTP, which the class must accept."""
        answer = self.ask("POST", "commands", {"command": {"type": kind, **fields}})
        assert answer["accepted"], answer
        return answer

    def add_chapter(self, *items: dict[str, Any]) -> str:
        """Add a teacher's own chapter, and return its ID."""
        answer = self.ask("POST", "chapters", chapter_of(*items))
        assert "id" in answer, answer
        return str(answer["id"])

    def go_live(self) -> None:
        """Go live with the sandbox Five nodes, as in chapter 1."""
        self.do("go_to_item", chapter="replication", place=5)

    @property
    def projector(self) -> str:
        """The access token of a viewer."""
        return str(self.ask("GET")["projector"])


def new_class(server: Server, title: str = "Quorums") -> Class:
    answer = call(server, "POST", "classes", {"title": title})
    assert answer.status == 200, answer.text
    received = json.loads(answer.content)
    return Class(server, received["class_id"], received["code"], received["token"])


def call(server: Server, method: str, path: str, body: Any = None, token: str | None = None) -> Answer:
    """Send a request with this access token. Don't follow redirects."""
    site = urlsplit(server.address)
    connection = http.client.HTTPConnection(site.netloc, timeout=ANSWER_WITHIN_S)
    headers = {} if token is None else {"Authorization": f"Bearer {token}"}
    sent = None
    if body is not None:
        headers["Content-Type"] = "application/json"
        sent = json.dumps(body).encode()
    with contextlib.closing(connection):
        connection.request(method, f"{site.path}{path.lstrip('/')}", sent, headers)
        answer = connection.getresponse()
        return Answer(answer.status, {name.lower(): value for name, value in answer.headers.items()}, answer.read())


class Person(Client):
    """A connection in a class. Its attributes have the latest messages."""

    def __init__(self, server: Server, token: str | None = None) -> None:
        self.view: dict[str, Any] = {}
        self.own: dict[str, Any] = {}
        self.rows: list[dict[str, Any]] = []
        self.teacher_views: list[dict[str, Any]] = []
        self.access_errors: list[dict[str, Any]] = []
        super().__init__(server)
        self._socket.on("class", lambda view: self._hear("view", view))
        self._socket.on("own_view", lambda own: self._hear("own", own))
        self._socket.on("roster", lambda received: self._hear("rows", received["rows"]))
        self._socket.on("teacher_view", lambda shared: self._hear("teacher_views", [*self.teacher_views, shared]))
        self._socket.on("access_ended", lambda error: self._hear("access_errors", [*self.access_errors, error]))
        if token is not None:
            answer = self.enter_class(token)
            assert answer["accepted"], answer
            self.until(lambda: bool(self.view and self.own))

    def _hear(self, what: str, value: Any) -> None:
        with self._news:
            setattr(self, what, value)
            self._news.notify_all()

    def enter_class(self, token: str) -> dict[str, Any]:
        return self.ask("enter", {"token": token})

    def asks(self, kind: str, /, **fields: Any) -> dict[str, Any]:
        """Send a command to the class and return the answer."""
        return self.ask("class", {"command": {"type": kind, **fields}})

    def does(self, kind: str, /, **fields: Any) -> dict[str, Any]:
        """Send a command that the class must accept."""
        answer = self.asks(kind, **fields)
        assert answer["accepted"], answer
        return answer

    def refused(self, kind: str, /, **fields: Any) -> str:
        """Send a command that the class must refuse, and return the error code."""
        return code_of(self.asks(kind, **fields))

    def takes_place(self) -> str:
        """Join the assigned room and return it."""
        self.does("request_place")
        self.until(lambda: self.own["room"] is not None)
        room = str(self.own["room"])
        self.join(room)
        return room

    def mode(self, mode: str, **fields: Any) -> None:
        """Change the mode, and wait until the class hears about it."""
        self.does("set_mode", mode=mode, **fields)
        self.until(lambda: self.view["mode"] == mode)


def code_of(answer: dict[str, Any]) -> str:
    """Return the error code."""
    assert not answer["accepted"], answer
    return str(answer["error"]["code"])


@pytest.fixture
def person(server: Server) -> Iterator[Callable[..., Person]]:
    """Connect people, and disconnect them at the end."""
    made: list[Person] = []

    def make(token: str | None = None) -> Person:
        made.append(Person(server, token))
        return made[-1]

    yield make
    for connected in made:
        connected.close()


def post(server: Server, path: str, body: Any) -> dict[str, Any]:
    return json.loads(call(server, "POST", path, body).content)


def chapter_of(*items: dict[str, Any]) -> dict[str, Any]:
    return {"quorumscope_chapter": 1, "title": "Week 3", "items": items}
