"""Only the site's own pages can open sockets and make changes."""

import json
import re
import socket
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.foreign_requests import HANDSHAKE, SITE, ask, shake_hands
from tests.support.server import Server
from webapp.app import create_app
from webapp.settings import ServerSettings

POLLING = f"{HANDSHAKE}polling"
HOST = SITE.partition("//")[2]

# What browsers send for another site's page, including headers that the page can choose.
FOREIGN = (
    {"Origin": "http://evil.example"},
    {"Origin": "https://evil.example"},
    {"Origin": "null"},
    {"Origin": ""},
    {"Origin": "file://"},
    {"Origin": "http://evil.example", "X_Forwarded_Host": "evil.example"},
    {"Origin": "https://evil.example", "X_Forwarded_Host": "evil.example", "X_Forwarded_Proto": "https"},
    {"Sec_Fetch_Site": "cross-site"},
    {"Sec_Fetch_Site": "same-site"},
)


def foreign_of(own: str) -> list[dict[str, str]]:
    """Return these, and origins that look like the site's own."""
    scheme, _, host = own.partition("://")
    name = host.partition(":")[0]
    near = [
        f"{scheme}://{name}.evil.example",
        f"{scheme}://evil-{host}",
        f"{scheme}://{name}:1",
        f"{scheme}://x.{host}",
    ]
    near += [f"{scheme}://{host}@evil.example", f"{scheme}://{host}.", f"{scheme}://evil.example#{host}"]
    return [*FOREIGN, *({"Origin": origin} for origin in near), {"Origin": own, "Sec_Fetch_Site": "cross-site"}]


def own_of(server: Server) -> str:
    return server.address.rstrip("/")


def test_pages_of_other_sites_cannot_open_a_socket(server: Server) -> None:
    for headers in foreign_of(own_of(server)):
        assert shake_hands(server, **headers) == 403, headers
        answer = ask(server, POLLING, **headers)
        assert (answer.status, "access-control-allow-origin" in answer.headers) == (403, False), headers


def test_our_own_pages_and_programs_can_open_a_socket(server: Server) -> None:
    own = own_of(server)
    for headers in (
        {},
        {"Origin": own},
        {"Origin": own, "Sec_Fetch_Site": "same-origin"},
        {"Origin": own.upper().replace("HTTP", "http")},
        {"Sec_Fetch_Site": "none"},
        # An unknown proxy may use https.
        {"Origin": own.replace("http", "https"), "X_Forwarded_Proto": "https"},
    ):
        assert shake_hands(server, **headers) == 101, headers
        answer = ask(server, POLLING, **headers)
        assert answer.status == 200
        # The request is allowed, but another site's page can't read the answer.
        assert "access-control-allow-origin" not in answer.headers


def test_pages_of_other_sites_cannot_continue_a_connection(server: Server) -> None:
    """Another site's page can't continue a connection, even if it knows the connection's ID."""
    sid = json.loads(ask(server, POLLING).text[1:])["sid"]
    for method, body in (("GET", None), ("POST", b"40"), ("OPTIONS", None)):
        answer = ask(server, f"{POLLING}&sid={sid}", method, body, Origin="http://evil.example")
        assert (answer.status, "access-control-allow-origin" in answer.headers) == (403, False), method
    assert ask(server, f"{POLLING}&sid={sid}", "POST", b"40", Origin=own_of(server)).status == 200


def test_a_site_with_an_address_accepts_only_its_own_origin(known: Server) -> None:
    forwarded = {"Host": HOST, "X_Forwarded_Proto": "https"}
    for headers in foreign_of(SITE):
        assert shake_hands(known, **(forwarded | headers)) == 403, headers
        assert ask(known, POLLING, **(forwarded | headers)).status == 403, headers
    for origin in (own_of(known), SITE.replace("https", "http"), f"{SITE}:8000"):
        assert shake_hands(known, **forwarded, Origin=origin) == 403, origin
    assert shake_hands(known, **forwarded, Origin=SITE) == 101
    assert shake_hands(known, **forwarded) == 101


def changes(server: Server, **headers: str) -> int:
    body = json.dumps({"title": "Quorums"}).encode()
    return ask(server, "classes", "POST", body, Content_Type="application/json", **headers).status


def test_pages_of_other_sites_cannot_change_anything(server: Server, known: Server) -> None:
    for headers in foreign_of(own_of(server)):
        assert changes(server, **headers) == 403, headers
    for headers in foreign_of(SITE):
        assert changes(known, **({"Host": HOST} | headers)) == 403, headers
    for headers in ({}, {"Origin": own_of(server), "Sec_Fetch_Site": "same-origin"}):
        assert changes(server, **headers) == 200, headers
    assert changes(known, Host=HOST, Origin=SITE) == 200
    # Forms are refused, because browsers send them without asking the server first.
    for kind in ("text/plain", "application/x-www-form-urlencoded", "multipart/form-data; boundary=x"):
        answer = ask(server, "classes", "POST", b'{"title": "Quorums"}', Content_Type=kind)
        assert (answer.status, answer.error["code"]) == (400, "invalid"), kind
    for path, method in (("classes/x", "DELETE"), ("classes/mine", "POST"), ("history", "POST")):
        answer = ask(server, path, method, b"", Origin="http://evil.example")
        assert answer.status == 403, path


def test_a_refusal_has_the_requested_format(server: Server, known: Server) -> None:
    answer = ask(server, "classes", "POST", b"{}", Origin="http://evil.example")
    assert (answer.status, answer.error["code"]) == (403, "cross_site")
    page = ask(server, "classes", "POST", b"{}", Origin="http://evil.example", Accept="text/html")
    assert (page.status, page.headers["content-type"].partition(";")[0]) == (403, "text/html")
    # If you use another name for the site, the error page shows the right one.
    page = ask(known, "course")
    assert (page.status, SITE in page.text) == (400, True)


OTHER_HOSTS = (
    "evil.example",
    f"{HOST}.evil.example",
    f"evil@{HOST}",
    f"{HOST}:8000",
    f"{HOST}/",
    f"x?{HOST}",
    "[::1]",
    "[",
    "",
)


def test_a_site_with_an_address_refuses_other_hosts(known: Server) -> None:
    for host in OTHER_HOSTS:
        for path in ("", "course", "join/kdm4tr/qr.svg", POLLING):
            answer = ask(known, path, Host=host)
            assert answer.status == 400, (host, path)
            assert "evil.example" not in answer.text
        assert shake_hands(known, Host=host or "x") == 400, host
        assert changes(known, Host=host) == 400, host
    for forwarded in (HOST, "evil.example"):
        assert ask(known, "course", Host="evil.example", X_Forwarded_Host=forwarded).status == 400
        assert ask(known, "course", Host=HOST, X_Forwarded_Host=forwarded).status == 200
    for host in (HOST, HOST.upper(), f"{HOST}:443"):
        assert ask(known, "course", Host=host).status == 200, host
    # Public files work with any host name.
    (icon,) = set(re.findall(r'href="(/static/[^"]*/icon\.svg)"', ask(known, "course", Host=HOST).text))
    assert ask(known, icon, Host="127.0.0.1").status == 200


@pytest.mark.parametrize("proto", ["http", "https", "javascript"])
def test_the_qr_code_leads_to_the_site(server: Server, known: Server, proto: str) -> None:
    forwarded = {"X_Forwarded_Proto": proto, "X_Forwarded_Host": "evil.example", "X_Forwarded_Prefix": "/evil"}
    title: Callable[[str], list[str]] = lambda svg: re.findall(r"<title>(.*?)</title>", svg)  # noqa: E731
    assert title(ask(known, "join/kdm-4tr/qr.svg", Host=HOST, **forwarded).text) == [f"{SITE}/join/KDM4TR"]
    # Without a configured proxy, these headers come from the client and are ignored.
    assert title(ask(server, "join/kdm-4tr/qr.svg", **forwarded).text) == [f"{server.address}join/KDM4TR"]


def test_without_an_address_only_this_computers_names_are_answered(server: Server) -> None:
    name = socket.gethostname().partition(".")[0]
    for host in ("localhost", "app.localhost:80", "192.168.1.7:8000", "[::1]:8000", name.upper(), f"{name}.local."):
        assert ask(server, "join", Host=host).status == 200, host
    forged = {"X_Forwarded_Proto": "https", "X_Forwarded_For": "10.0.0.1", "X_Forwarded_Host": "localhost"}
    for host in ("evil.example", f"{name}.evil.example", "127.0.0.1.evil.example", "evil-localhost", "x@localhost", ""):
        page = ask(server, "join", Host=host, Accept="text/html", **forged)
        assert (page.status, "QUORUMSCOPE_SITE" in page.text) == (400, True), host
    rebound = {"Host": "evil.example", "Origin": "http://evil.example"}
    assert changes(server, **rebound) == shake_hands(server, **rebound) == 400
    assert ask(server, "healthz", **rebound).status == 200


def test_a_site_behind_a_proxy_needs_no_address(server: Server, tmp_path: Path) -> None:
    assert ask(server, "join", Host=HOST, Sec_Fetch_Site="none").status == 200
    assert shake_hands(server, Host=HOST, Origin=SITE) == 101
    app, site = create_app(ServerSettings(data_dir=tmp_path, proxies=1), "threading")
    with closing(site):
        assert app.test_client().get("/join", headers={"Host": HOST}).status_code == 200
