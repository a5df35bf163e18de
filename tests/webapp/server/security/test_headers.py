"""The security headers of every answer, and pages that work with them."""

import base64
import hashlib
import re
from pathlib import Path

import pytest
from flask import session
from lxml import html

from tests.support.classroom import new_class
from tests.support.clients import Client
from tests.support.foreign_requests import SITE, ask
from tests.support.http_client import Answer
from tests.support.server import Server
from webapp.app import create_app
from webapp.settings import ServerSettings

HOST = SITE.partition("//")[2]

PAGES = (
    "",
    "scenario/sleeping-node",
    "run",
    "course",
    "lessons/one-leader",
    "glossary",
    "linearizability",
    "privacy",
    "examples",
    "console",
    "incidents/two-copies",
    "course/scale/questions",
    "teach",
    "join/kdm4tr",
)
OF_A_CLASS = (
    *("teach/{}", "teach/{}/live", "teach/{}/live/one-leader", "teach/{}/chapter"),
    *("class/{}", "class/{}/live", "class/{}/projector", "class/{}/questions/replication"),
    *("teach/{}/lectures/1", "class/{}/lectures/1"),
)
EMBEDDED = ("embed", "embed/scenario/sleeping-node", "embed/lessons/one-leader", "embed/nosuchroom")
FAILED = (
    "nothing",
    "r/nosuchroom",
    "scenario/none",
    "class/none",
    "scenario/sleeping-node?seed=x",
    "embedded",
    "labs",
    "r/embed",
)

# Scripts that contain only data.
DATA = "application/json"


def policy(answer: Answer) -> dict[str, list[str]]:
    directives = (part.split() for part in answer.headers["content-security-policy"].split(";"))
    return {name: allowed for name, *allowed in directives}


def check_policy(answer: Answer) -> html.HtmlElement:
    """Check that the page allows only its own files and inline content. Return the page."""
    allowed = policy(answer)
    page = html.fromstring(answer.text)
    inline = [s for s in page.iter("script") if s.get("src") is None and s.get("type") != DATA]
    digests = [base64.b64encode(hashlib.sha256((s.text or "").encode()).digest()).decode() for s in inline]
    assert allowed["script-src"] == ["'self'", *(f"'sha256-{digest}'" for digest in digests)]
    assert allowed["default-src"] == allowed["base-uri"] == allowed["object-src"] == ["'none'"]
    for name in ("style-src", "font-src", "connect-src", "frame-src", "form-action"):
        assert allowed[name] == ["'self'"]
    assert allowed["img-src"] == ["'self'", "data:", "blob:"]
    sources = " ".join(word for words in allowed.values() for word in words)
    assert not re.search(r"unsafe|nonce|\*|http|strict", sources)
    return page


def check_page(page: html.HtmlElement) -> None:
    """Check that the policy blocks nothing on the page."""
    assert not list(page.iter("style"))
    for element in page.iter():
        names = [name for name in element.attrib if name == "style" or name.startswith("on")]
        assert not names, html.tostring(element)[:200]
        # Browsers don't load these links.
        for name in ("href", "src", "action") if element.get("rel") not in ("canonical", "alternate") else ():
            assert not re.match(r"\s*(javascript|data|//|http:)", element.get(name, "")), html.tostring(element)[:200]


@pytest.mark.slow
def test_pages_can_load_what_they_need_and_cannot_be_framed(server: Server) -> None:
    class_id = new_class(server).id
    with Client(server) as viewer:
        room = viewer.open()
    for path in (*PAGES, *(path.format(class_id) for path in OF_A_CLASS), f"r/{room}", *FAILED):
        answer = ask(server, path, Accept="text/html")
        check_page(check_policy(answer))
        assert policy(answer)["frame-ancestors"] == ["'none'"], path
        assert answer.headers["cross-origin-resource-policy"] == "same-origin"


def test_embedded_pages_can_be_framed_by_every_site(server: Server) -> None:
    for path in EMBEDDED:
        answer = ask(server, path, Accept="text/html")
        check_page(check_policy(answer))
        # Even "*" would block pages that are opened from a disk, because they have no origin.
        assert "frame-ancestors" not in policy(answer), path
        assert "x-frame-options" not in answer.headers


def test_other_responses_can_load_nothing(server: Server) -> None:
    icon = re.search(r'href="/(static/[^"]*/icon\.svg)"', ask(server, "").text)
    assert icon
    for path in (icon[1], "join/kdm4tr/qr.svg", "scenarios/five-masters/history", "classes/x/results"):
        answer = ask(server, path)
        assert "html" not in answer.headers["content-type"]
        allowed = policy(answer)
        assert (allowed["default-src"], allowed["frame-ancestors"]) == (["'none'"], ["'none'"])
        assert "script-src" not in allowed


@pytest.mark.slow
def test_every_response_has_security_headers(server: Server, known: Server) -> None:
    for path in ("", "nothing", "join/kdm4tr/qr.svg", "classes/x/results", "scenarios/five-masters/history"):
        for place, host in ((server, {}), (known, {"Host": HOST})):
            headers = ask(place, path, **host).headers
            assert headers["x-content-type-options"] == "nosniff"
            assert headers["referrer-policy"] == "same-origin"
            assert headers["cross-origin-opener-policy"] == "same-origin"
            assert "microphone=()" in headers["permissions-policy"]
            assert "access-control-allow-origin" not in headers
            # Only if the site's address is known and uses https.
            assert ("strict-transport-security" in headers) == (place is known)


@pytest.mark.parametrize(("site", "secure"), [(None, False), ("http://quorum.example.org", False), (SITE, True)])
def test_cookies_are_only_for_this_site_and_hidden_from_scripts(tmp_path: Path, site: str | None, secure: bool) -> None:
    app, _ = create_app(ServerSettings(data_dir=tmp_path, site=site), "threading")
    app.secret_key = "of this test"

    @app.get("/remember")
    def remember() -> str:
        session["something"] = 1
        return "kept"

    browser, base = app.test_client(), site or "http://localhost"
    (cookie,) = browser.get("/remember", base_url=base).headers.getlist("Set-Cookie")
    flags = {flag.strip().lower() for flag in cookie.split(";")[1:]}
    assert {"httponly", "samesite=lax"} <= flags, cookie
    assert ("secure" in flags) == secure, cookie
    assert not any(flag.startswith("domain=") for flag in flags)
