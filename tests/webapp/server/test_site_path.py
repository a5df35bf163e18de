"""A site below a path, such as https://school.example/quorumscope. tests/page checks what its scripts do with that."""

from lxml import html

from tests.support.foreign_requests import HANDSHAKE, ask, shake_hands
from tests.support.http_client import fetch
from tests.support.server import Server

LINKS = "//@href | //@src | //@data-polyfills | //@data-without-scripts"


def test_the_site_answers_below_its_path(below_path: Server) -> None:
    start = "/quorumscope/"
    assert below_path.address.endswith(start)
    outside = ask(below_path, "/")
    assert (outside.status, outside.headers["location"]) == (302, start)
    for path in ("course", "quorumscopes/course", f"{HANDSHAKE}polling"):
        assert ask(below_path, path).status == 404, path
    # The site's own path needs no proxy, and monitoring has none.
    for path in ("healthz", "readyz", f"{start}healthz", f"{start}course"):
        assert ask(below_path, path).status == 200, path


def test_everything_on_a_page_is_below_the_path(below_path: Server) -> None:
    own = below_path.address
    home = ask(below_path, "/quorumscope/es/course")
    links = [link for link in html.fromstring(home.text).xpath(LINKS) if not link.startswith(("#", "?"))]
    assert links
    assert not [link for link in links if not link.startswith(("/quorumscope/", own))]
    (icon,) = {link for link in links if link.endswith("icon.svg")}
    assert "immutable" in fetch(below_path, icon).headers["cache-control"]
    assert f"<title>{own}join/KDM4TR</title>" in fetch(below_path, "/quorumscope/join/kdm4tr/qr.svg").text
    assert "frame-ancestors" not in fetch(below_path, "/quorumscope/embed").headers["content-security-policy"]


def test_only_the_sites_own_pages_can_open_a_socket_below_the_path(below_path: Server) -> None:
    origin = below_path.address.removesuffix("/quorumscope/")
    assert [shake_hands(below_path, Origin=sender) for sender in (origin, "http://evil.example")] == [101, 403]
    refused = ask(below_path, "/quorumscope/course", Host="evil.example")
    assert (refused.status, below_path.address.rstrip("/") in refused.text) == (400, True)
