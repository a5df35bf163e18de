"""Only teachers create classes: at the server's computer, or with an account. For platforms, see tests/webapp/lti."""

import socket
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from flask import Flask

from tests.support.accounts import MakeSite, Person
from tests.support.classroom import new_class
from tests.support.foreign_requests import ask
from tests.support.server import Server
from webapp.classroom.registry import Classes
from webapp.server.http.network import network_address

pytestmark = pytest.mark.slow

STRANGER = "203.0.113.7"
CONTACT = '<a href="mailto:it@school.example"'


@pytest.fixture(scope="module")
def laptop(make_site: MakeSite) -> Flask:
    return make_site(accounts="none", host="0.0.0.0", contact="it@school.example")


def create(site: Flask, peer: str = "127.0.0.1", host: str = "localhost:8000", **options: Any) -> str:
    """Ask a server on port 8000 for a class. Return the code of its refusal, or "created"."""
    environ = {"REMOTE_ADDR": peer, "SERVER_PORT": "8000"} | options.pop("environ", {})
    options.setdefault("json", {"title": "Quorums"})
    store = site.extensions["site"][Classes].store
    before = len(store.all_classes())
    answer = site.test_client().post("/classes", f"http://{host}", environ_overrides=environ, **options)
    assert (answer.status_code, len(store.all_classes()) - before) in ((200, 1), (403, 0))
    return answer.json["error"]["code"] if "error" in answer.json else "created"


@pytest.mark.parametrize(
    ("peer", "host"),
    [
        ("127.0.0.1", "localhost:8000"),
        ("127.0.0.1", "0.0.0.0:8000"),
        ("::1", "[::1]:8000"),
        ("::ffff:127.0.0.1", "127.0.0.1:8000"),
        ("127.0.0.1", f"{socket.gethostname()}:8000"),
    ],
)
def test_the_teacher_at_the_laptop_creates_a_class(laptop: Flask, peer: str, host: str) -> None:
    assert create(laptop, peer, host) == "created"


def test_the_teacher_can_use_the_address_that_students_get(laptop: Flask) -> None:
    address = network_address() or pytest.skip("this computer is in no network")
    assert create(laptop, address, f"{address}:8000") == "created"
    assert create(laptop, STRANGER, f"{address}:8000") == "not_local"


def test_a_teachers_link_copies_a_class_only_where_it_could_create_one(laptop: Flask) -> None:
    copy = {"title": "Next term", "copy_of": Person(laptop).start_class()["token"]}
    assert create(laptop, STRANGER, f"{socket.gethostname()}:8000", json=copy) == "not_local"
    assert create(laptop, json=copy) == "created"


@pytest.mark.parametrize("name", ["Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Proto", "X-Real-IP", "CF-Ray"])
def test_a_proxy_that_the_settings_do_not_name_shows_in_its_headers(laptop: Flask, name: str) -> None:
    assert create(laptop, headers={name: "127.0.0.1"}) == "not_local"


def test_a_proxy_that_adds_no_header_is_not_local(laptop: Flask) -> None:
    # ssh -R, to the same port of another computer.
    assert create(laptop, host=f"{STRANGER}:8000") == "not_local"
    # A proxy on port 80 of this computer.
    assert create(laptop, host=socket.gethostname()) == "not_local"
    # nginx with nothing but proxy_pass.
    assert create(laptop, host="127.0.0.1:8000", environ={"SERVER_PROTOCOL": "HTTP/1.0"}) == "not_local"


def test_a_strangers_domain_that_points_here_is_not_local(laptop: Flask) -> None:
    # With this header, the check of the host takes the request for one through a proxy.
    assert create(laptop, host="rebound.example:8000", headers={"Sec-Fetch-Site": "same-origin"}) == "not_local"


def test_a_container_says_which_setting_it_needs(laptop: Flask, make_site: MakeSite) -> None:
    assert create(laptop, peer=STRANGER) == "forwarded_port"
    assert create(make_site(accounts="none", class_creators="everyone"), peer=STRANGER) == "created"


@pytest.mark.parametrize("settings", [{"proxies": 1}, {"site": "https://localhost:8000"}])
def test_no_request_is_local_behind_a_proxy(make_site: MakeSite, settings: dict[str, Any]) -> None:
    site = make_site(accounts="none", **settings)
    assert create(site) == "not_local"
    assert create(site, peer=STRANGER) == "not_local"


def test_if_everyone_may_an_account_is_optional(make_site: MakeSite) -> None:
    site = make_site(class_creators="everyone")
    assert create(site, peer=STRANGER) == "created"
    assert 'id="cannot-create"' not in Person(site).get("/teach").text
    teacher = Person(site).enter("Grace")
    assert teacher.start_class()["class_id"] in teacher.classes()


def test_the_pages_say_whom_to_ask_before_any_form(laptop: Flask, make_site: MakeSite) -> None:
    class_id = Person(laptop).start_class()["class_id"]
    for path in ("/teach", f"/teach/{class_id}"):
        assert 'id="cannot-create"' not in Person(laptop, "127.0.0.1").get(path).text
        page = Person(laptop, "127.0.0.1").get(path, Via="proxy").text
        assert f"turn on accounts and invite you. {CONTACT}" in page
    assert 'id="teach-new" hidden' in Person(laptop, STRANGER).get("/teach").text

    site = make_site(sign_up="invited", contact="it@school.example")
    teacher = Person(site).enter("Grace")
    class_id = teacher.start_class()["class_id"]
    for path in ("/teach", f"/teach/{class_id}", "/account"):
        assert f"Ask the site operator for one. {CONTACT}" in Person(site).get(path).text
        assert CONTACT not in teacher.get(path).text


@pytest.fixture(params=["eventlet", pytest.param("gevent", marks=pytest.mark.release("server"))])
def server(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Server]:
    with Server(tmp_path, QUORUMSCOPE_ASYNC=request.param) as server:
        yield server


@pytest.mark.server
def test_a_real_server_knows_its_own_port_and_the_version_of_http(server: Server) -> None:
    new_class(server)
    body = b'{"title": "Quorums"}'
    answer = ask(server, "classes", "POST", body, Content_Type="application/json", Host="localhost:9")
    assert answer.error["code"] == "forwarded_port"

    address = urlsplit(server.address)
    head = f"POST /classes HTTP/1.0\r\nHost: {address.netloc}\r\nContent-Type: application/json\r\n"
    with socket.create_connection((address.hostname, address.port)) as connection, connection.makefile("rb") as reader:
        connection.sendall(f"{head}Content-Length: {len(body)}\r\n\r\n".encode() + body)
        assert b'"not_local"' in reader.read()
