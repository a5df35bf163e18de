"""The internals of other packages that we use. If a test fails after an update, adapt the file that it names."""

import inspect
import re
import socket
import tomllib
from collections.abc import Callable
from importlib import metadata

import engineio.packet
import engineio.socket
import msgspec
import pytest
import socketio
import sqlalchemy
from packaging.requirements import Requirement

from tests.support import ROOT
from webapp.server.transport.sessions import Session
from webapp.static_site import downloads
from webapp.store.rows import struct_of


def parameters(function: Callable[..., object]) -> list[str]:
    return list(inspect.signature(function).parameters)


def test_only_packages_with_a_test_here_have_an_upper_limit() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    declared = map(Requirement, sum(project["optional-dependencies"].values(), project["dependencies"]))
    limited = {
        requirement.name
        for requirement in declared
        # A limit for one system is about wheels: tests/deployment/test_lock.py.
        if not requirement.marker and any(rule.operator not in (">=", "!=") for rule in requirement.specifier)
    }
    tested = {name.removeprefix("test_internals_of_") for name in globals() if name.startswith("test_internals_of_")}
    assert {name.replace("-", "_") for name in limited} == tested


def test_browsers_get_the_locked_version_of_msgspec() -> None:
    """Their wheel has its own hash, so it's pinned in webapp/static_site/downloads.py."""
    assert downloads.MSGSPEC[0] in (ROOT / "requirements" / "site.txt").read_text().split()


@pytest.mark.filterwarnings("ignore")
def test_internals_of_eventlet(monkeypatch: pytest.MonkeyPatch) -> None:
    """For webapp/server/transport/eventlet_backend.py."""
    monkeypatch.setenv("EVENTLET_NO_GREENDNS", "yes")
    from eventlet.greenio import GreenSocket
    from eventlet.hubs import epolls, poll, selects
    from eventlet.websocket import RFC6455WebSocket
    from eventlet.wsgi import HttpProtocol

    # We replace or call these functions.
    assert parameters(epolls.Hub.do_poll) == ["self", "seconds"]
    assert parameters(RFC6455WebSocket._apply_mask) == ["data", "mask", "length", "offset"]
    assert parameters(HttpProtocol.__init__) == ["self", "conn_state", "server"]
    assert "self.do_poll(seconds)" in inspect.getsource(poll.Hub.wait), "the hub polls elsewhere"
    assert "= select.select(" in inspect.getsource(selects.Hub.wait), "the hub for Windows selects elsewhere"

    # Our subclass of Message limits the size of all frames together.
    assert "self.Message(" in inspect.getsource(RFC6455WebSocket._recv_frame)
    assert parameters(RFC6455WebSocket.Message.push) == ["self", "data", "final"]
    message = RFC6455WebSocket.Message(2, 100)
    message.data = [b"plum"]
    assert (message.opcode, message.finished, message.getvalue()) == (2, False, b"plum")

    # Direct writes go to a WebSocket's plain socket, while they hold its lock.
    ours, theirs = socket.socketpair()
    with ours, theirs:
        websocket = RFC6455WebSocket(GreenSocket(ours), {})
        websocket._sendlock.acquire()
        assert websocket._sendlock.locked()
        websocket.socket.fd.send(b"direct")
        assert theirs.recv(6) == b"direct"


def test_internals_of_python_engineio() -> None:
    """For the backends and sessions.py in webapp/server/transport, and for webapp/rooms/broadcast.py."""
    eio = socketio.Server(async_mode="threading").eio
    # The table has the class for new WebSockets.
    assert isinstance(eio._async["websocket"], type)
    assert eio.sockets == {}

    # We wrap this handler, and give each socket a subclass that overrides these methods.
    assert parameters(eio.handlers["connect"]) == ["eio_sid", "environ"]
    for name in ("handle_post_request", "receive", "send", "poll", "close", "schedule_ping", "_upgrade_websocket"):
        assert parameters(getattr(Session, name)) == parameters(getattr(engineio.socket.Socket, name))
    client = engineio.socket.Socket(eio, "sid")
    assert "self.receive(pkt)" in inspect.getsource(client._websocket_handler)
    for writer in (client.handle_get_request, client._websocket_handler):
        assert "self.poll()" in inspect.getsource(writer)
    assert eio._bad_request()["status"].startswith("400")

    client.send(engineio.packet.Packet(engineio.packet.MESSAGE, "plum"))
    assert [packet.data for packet in client.queue.queue] == ["plum"]
    assert (client.connected, client.upgrading, client.upgraded, client.closed) == (False, False, False, False)


def test_internals_of_python_socketio() -> None:
    """For sockets.py and codec.py in webapp/server/transport."""
    assert parameters(socketio.Manager.eio_sid_from_sid) == ["self", "sid", "namespace"]
    assert parameters(socketio.packet.Packet.decode) == ["self", "encoded_packet"]
    assert socketio.packet.Packet.uses_binary_events


def test_internals_of_pylti1p3next() -> None:
    """For webapp/lti/platforms.py, which overrides two private methods to reuse an access token."""
    from pylti1p3.service_connector import ServiceConnector

    assert parameters(ServiceConnector._get_cached_access_token) == ["self", "scope_key"]
    assert parameters(ServiceConnector._cache_access_token) == ["self", "scope_key", "access_token", "expires_in"]
    caller = inspect.getsource(ServiceConnector.get_access_token)
    assert "self._get_cached_access_token(" in caller and "self._cache_access_token(" in caller


def test_internals_of_msgspec() -> None:
    """For engine/checks/history.py, engine/model/outcomes.py, and webapp/lessons/experiment.py, which read errors."""

    class Write(msgspec.Struct, forbid_unknown_fields=True):
        end: int

    for given, message in (
        ({"end": ""}, "Expected `int`, got `str` - at `$[0].end`"),
        ({"start": 1, "end": 2}, "Object contains unknown field `start` - at `$[0]`"),
        ({}, "Object missing required field `end` - at `$[0]`"),
    ):
        with pytest.raises(msgspec.ValidationError, match=f"^{re.escape(message)}$"):
            msgspec.convert([given], list[Write])


def test_internals_of_sqlalchemy() -> None:
    """For webapp/store/rows.py. A field with another name than its column has broken a release before."""

    class Room(msgspec.Struct):
        realm: str = msgspec.field(name="class_id")

    with sqlalchemy.create_engine("sqlite://", poolclass=sqlalchemy.NullPool).connect() as connection:
        row = connection.execute(sqlalchemy.select(sqlalchemy.literal("a").label("class_id"))).one()
    assert struct_of(row, Room) == Room("a")


def test_internals_of_zensical() -> None:
    """For docs/search.js, which changes the query on its way to the search's worker.

    Only a browser can check the rest, and the hash in ``DOCS_STYLES``: tests/browser/test_docs_site.py.
    """
    (worker,) = [file for file in metadata.files("zensical-ui") or () if file.match("workers/search.*.min.js")]
    assert re.search(r"case 2:[^;]+;self\.postMessage\(\{type:3,", worker.read_text()), "QUERY or RESULT has changed"
