"""One process behind Caddy or nginx with TLS, set up by the docs' recipes."""

import contextlib
import http.client
import time
from collections.abc import Iterator
from itertools import islice

import pytest
import websocket

from tests.support.deployment.line import Line, new_room
from tests.support.deployment.log_audit import writes
from tests.support.deployment.site import ANSWER_WITHIN_S, OneProcess
from tests.support.deployment.visitors import Visitor
from tests.support.http_client import fetch
from tests.support.services import Caddy

pytestmark = pytest.mark.release("proxies")


@pytest.fixture(scope="module", params=["caddy", "nginx"])
def site(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[OneProcess]:
    with OneProcess(tmp_path_factory.mktemp("site")).running(request.param) as site:
        yield site
        assert "Traceback" not in site.server.errors, site.server.errors


def test_pages_use_tls_and_tell_browsers_to_stay_with_it(site: OneProcess) -> None:
    status, headers, page = site.call("GET", "")
    assert (status, headers["content-type"]) == (200, "text/html; charset=utf-8")
    assert b'<script type="module"' in page
    assert int(headers["strict-transport-security"].partition("=")[2].partition(";")[0]) > 86_400
    # Plain HTTP redirects to https.
    plain = http.client.HTTPConnection("127.0.0.1", site.http_port, timeout=ANSWER_WITHIN_S)
    with contextlib.closing(plain):
        plain.request("GET", "/join/CODE42", headers={"Host": "localhost"})
        answer = plain.getresponse()
        assert (answer.status, answer.headers["Location"]) == (308, "https://localhost/join/CODE42")


def test_sockets_work_and_deliver_changes(site: OneProcess) -> None:
    room = new_room(site, "", seed=1)
    writing = Visitor(site, room, commands=islice(writes("one"), 6), acts_every_s=0.02)
    watching = Visitor(site, room)
    for visitor in (writing, watching):
        visitor.start()
    deadline = time.monotonic() + 20
    while not any(kind == "operation" for kind, _ in watching.world) and time.monotonic() < deadline:
        time.sleep(0.02)
    for visitor in (writing, watching):
        visitor.leave()
    assert any(kind == "operation" for kind, _ in watching.world)
    assert watching.faults == []


def test_pages_of_other_sites_cannot_open_sockets(site: OneProcess) -> None:
    address = f"{site.address.replace('http', 'ws', 1)}socket.io/?EIO=4&transport=websocket"
    with pytest.raises(websocket.WebSocketBadStatusException) as refused:
        websocket.create_connection(address, sslopt={"context": site.trust}, origin="https://elsewhere.example")
    assert refused.value.status_code == 403
    websocket.create_connection(address, sslopt={"context": site.trust}, origin=site.address.rstrip("/")).close()


def test_clients_without_websockets_can_poll(site: OneProcess) -> None:
    status, _, opened = site.call("GET", "socket.io/?EIO=4&transport=polling")
    assert (status, opened[:6]) == (200, b'0{"sid')


def test_streams_are_not_buffered(site: OneProcess) -> None:
    with contextlib.closing(site.open("GET", "staleness?n=5&trials=30000&seed=1")) as line:
        answer = line.getresponse()
        first, rest = answer.read1(65_536), answer.read()
    assert b'"progress"' in first
    assert b'"done"' not in first
    assert b'"done"' in rest


def test_a_visitor_without_an_account_cannot_create_a_class(site: OneProcess) -> None:
    status, _, answer = site.call("POST", "classes", {"title": "Made up"})
    assert (status, b"sign_in_first" in answer) == (403, True)


def test_links_have_the_address_of_the_site(site: OneProcess) -> None:
    made = site.create_class()
    status, _, drawn = site.call("GET", f"join/{made['code']}/qr.svg")
    assert status == 200
    assert f"{site.address}join/{made['code']}".encode() in drawn


@pytest.mark.usefixtures("built_lab")
def test_the_doctor_finds_no_problems(site: OneProcess) -> None:
    assert site.diagnose(site.server) == {"OK"}


def test_metrics_are_not_public(site: OneProcess) -> None:
    assert fetch(site.server, "/metrics").status == 200
    assert site.call("GET", "metrics")[0] == 404
    assert site.call("GET", "healthz")[0] == 200


# nginx leaves these to its default server, which isn't part of the recipe.
@pytest.mark.parametrize("site", ["caddy"], indirect=True)
def test_other_hosts_get_no_page(site: OneProcess) -> None:
    assert site.call("GET", "", Host="elsewhere.example")[2] == b""


def test_the_log_contains_no_rooms_or_people(site: OneProcess) -> None:
    room = new_room(site, "", seed=2)
    site.server.kill()
    assert site.call("GET", f"r/{room}?secret=word", User_Agent="Somebody's")[0] == 502
    site.server.start()
    line = Line(site, room)
    assert line.ask("join", {"room": room})["accepted"]
    line.close()
    site.proxy.stop()
    log = site.proxy.log
    site.proxy.start()
    # nginx can't leave the request out of an error, so it logs none.
    assert "connection refused" in log if isinstance(site.proxy, Caddy) else log == ""
    for secret in (room, "secret", "Somebody", "remote_ip"):
        assert secret not in log
