"""A server for each module. It must survive the tests without a traceback."""

import json
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from tests.support.clients import Client
from tests.support.rooms import Site
from tests.support.server import Server
from webapp.cli import main


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Iterator[Server]:
    """A server with the module's SETTINGS, if there are any."""
    yield from serve(tmp_path_factory.mktemp("data"), **getattr(request.module, "SETTINGS", {}))


def serve(folder: Path, **settings: str) -> Iterator[Server]:
    """Yield a running server, and then check that it stops without having logged an error."""
    with Server(folder, **settings) as server:
        yield server
        assert server.is_running, server.errors
        assert server.stop() == 0
        # Eventlet logs broken connections in one line. Real errors have a traceback.
        assert "Traceback" not in server.errors, server.errors


@pytest.fixture
def client(server: Server) -> Iterator[Callable[..., Client]]:
    """Connect clients, and disconnect them at the end."""
    made: list[Client] = []

    def make(transport: str = "websocket", query: str = "") -> Client:
        made.append(Client(server, transport, query))
        return made[-1]

    yield make
    for connection in made:
        connection.close()


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path)


def export(server: Server, room: str) -> bytes:
    """Export a room's log with the command line."""
    done = CliRunner().invoke(main, ["export", room], env=server.environment)
    assert done.exit_code == 0, done.output
    return done.stdout_bytes


def exported_log(server: Server, room: str) -> bytes:
    """Download the same log over HTTP."""
    with urllib.request.urlopen(f"{server.address}r/{room}/log.jsonl", timeout=20) as answer:
        log: bytes = answer.read()
    return log


def entries(log: bytes) -> list[dict[str, Any]]:
    """Return the log's entries without the header, whose clock keeps running."""
    return [json.loads(line) for line in log.splitlines()[1:]]
