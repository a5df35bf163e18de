"""A platform registers with an operator's invitation, and no one else can make the server fetch an address."""

import gzip
import json
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests
from click.testing import CliRunner, Result
from joserfc.jwk import RSAKey
from werkzeug import Request, Response
from werkzeug.serving import make_server, make_ssl_devcert
from werkzeug.test import TestResponse

from engine.model.outcomes import Refused
from tests.support.lti import register
from tests.support.moodle import Moodle
from tests.support.moodle.model import Tool
from tests.support.server import Server, create_database
from webapp.app import create_app
from webapp.cli import main
from webapp.cli.doctor import check_lti
from webapp.lti import outgoing, platforms
from webapp.lti.invitations import invite
from webapp.lti.launches import CLAIM, SCORE_SCOPE
from webapp.lti.platforms import KEY_FETCHES_PER_MINUTE, Platforms
from webapp.settings import from_environment
from webapp.store.platform_store import PlatformStore

pytestmark = pytest.mark.slow

SITE = "http://quorum.example:8000"
TOOL_CONFIGURATION = "https://purl.imsglobal.org/spec/lti-tool-configuration"


class Worker:
    """A server in this process, and its command line."""

    def __init__(self, folder: Path, **settings: str) -> None:
        self.environment = {"QUORUMSCOPE_DATA": str(folder), "QUORUMSCOPE_SITE": SITE} | settings
        create_database(folder)
        self.app, self.site = create_app(from_environment(self.environment), "threading")
        self.close = self.site.close
        self.platforms = self.site[Platforms]

    def get(self, url: str) -> TestResponse:
        return self.app.test_client().get(url)

    def run(self, *arguments: str) -> Result:
        return CliRunner().invoke(main, ["lti", *arguments], env=self.environment)

    def invite(self) -> str:
        return self.run("invite").stdout.strip()

    def register(self, moodle: Moodle) -> Tool:
        moodle.fetch_keys = lambda url: self.get(url).json
        assert "“Activate”" in self.get(moodle.registration_url(self.invite())).text
        return moodle.activate()

    def wait(self, seconds: int) -> None:
        later_ms = self.site[PlatformStore].wall_ms() + 1000 * seconds
        self.site[PlatformStore].wall_ms = lambda: later_ms

    def doctor(self) -> list[str]:
        return [finding.state for finding in check_lti(self.site.settings, has_database=True)]


class OddPlatform:
    """A platform whose answers a test can change. It names no deployment."""

    def __init__(self, certificate: tuple[str, str] | None = None) -> None:
        app = Request.application(self._answer)
        self.server = make_server("127.0.0.1", 0, app, threaded=True, ssl_context=certificate)
        self.url = f"{'https://localhost' if certificate else 'http://127.0.0.1'}:{self.server.server_port}"
        self.paths: list[str] = []
        self.configuration: dict[str, Any] = {
            "issuer": f"{self.url}/school",
            "authorization_endpoint": f"{self.url}/login",
            "registration_endpoint": f"{self.url}/register",
            "token_endpoint": f"{self.url}/token",
            "jwks_uri": f"{self.url}/keys",
            "https://purl.imsglobal.org/spec/lti-platform-configuration": {},
        }
        self.answers: dict[str, Callable[[], Any]] = {
            "/register": lambda: {"client_id": "odd", TOOL_CONFIGURATION: {}},
            "/token": lambda: {"access_token": "token"},
        }
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()

    def _answer(self, request: Request) -> Response:
        self.paths.append(request.path)
        answer = self.answers.get(request.path, self.configuration.copy)()
        return answer if isinstance(answer, Response) else Response(json.dumps(answer))

    def registration_url(self, address: str, path: str = "/school/openid") -> str:
        return f"{address}&openid_configuration={self.url}{path}"


@pytest.fixture
def worker(tmp_path: Path) -> Iterator[Worker]:
    with closing(Worker(tmp_path)) as worker:
        yield worker


@pytest.fixture
def moodle() -> Iterator[Moodle]:
    with Moodle() as moodle:
        yield moodle


@pytest.fixture
def odd() -> Iterator[OddPlatform]:
    with closing(OddPlatform()) as platform:
        yield platform


def id_token(moodle: Moodle, tool: Tool, **changes: str) -> str:
    activity = moodle.add_activity(moodle.course, tool, "Quorums", "quorums")
    return moodle.sign(moodle.claims(moodle.dev, activity) | {"nonce": "nonce"} | changes)


def test_every_worker_knows_a_platform_until_it_is_removed(worker: Worker, moodle: Moodle, tmp_path: Path) -> None:
    with closing(Worker(tmp_path)) as other:
        assert "privacy-platform" not in other.get(f"{SITE}/privacy").text
        tool = worker.register(moodle)
        assert (tool.deep_link_url, len(tool.scopes), tool.gets_names) == (f"{SITE}/lti/launch", 5, True)
        assert set(tool.custom) == {"context_history", "course_start"}
        assert "privacy-platform" in other.get(f"{SITE}/privacy").text
        assert other.doctor() == ["OK", "NOTE"]
        assert other.platforms.verify(id_token(moodle, tool))
        with pytest.raises(Refused):
            other.platforms.verify(id_token(moodle, tool, **{f"{CLAIM}deployment_id": "another"}))

        assert worker.run("list").stdout.split() == [moodle.url, tool.client_id, "invitation"]
        assert worker.run("remove", moodle.url, "another", "--yes").exit_code == 2
        assert worker.run("remove", moodle.url, tool.client_id, "--yes").exit_code == 0
        assert "lti invite" in worker.run("list").stderr
        assert worker.run("list", "--json").output == "[]\n"
        with pytest.raises(Refused):
            other.platforms.verify(id_token(moodle, tool))


def test_registration_by_hand_works_next_to_it(moodle: Moodle, tmp_path: Path) -> None:
    manual = moodle.add_tool(f"{SITE}/")
    with closing(Worker(tmp_path, **register(tmp_path, moodle.settings(manual)))) as worker:
        worker.register(moodle)
        assert worker.doctor() == ["OK", "NOTE"] * 2
        assert "lti.toml" in worker.run("remove", moodle.url, manual.client_id, "--yes").stderr


def test_a_forged_used_or_expired_address_fetches_nothing(worker: Worker, odd: OddPlatform) -> None:
    def check_refused(address: str) -> None:
        answer = worker.get(odd.registration_url(address))
        assert (answer.status_code, odd.paths) == (403, [])
        assert "quorumscope lti invite" in answer.text
        assert "frame-ancestors" not in answer.headers["Content-Security-Policy"]

    used, late = worker.invite(), worker.invite()
    assert worker.get(odd.registration_url(used)).status_code == 200
    odd.paths.clear()
    check_refused(used)
    # Base64 has several spellings of the same signature.
    check_refused(f"{used}=")
    for forged in ("", "é.é", invite(worker.site[PlatformStore], b"another secret")):
        check_refused(f"{SITE}/lti/register?invitation={forged}")
    assert worker.get(used).status_code == 403
    worker.wait(86_400)
    check_refused(late)


def test_an_address_is_spent_while_the_platform_answers(worker: Worker, odd: OddPlatform, moodle: Moodle) -> None:
    address = worker.invite()

    def answer_after_a_rival() -> object:
        assert worker.get(moodle.registration_url(address)).status_code == 403
        return odd.configuration

    odd.answers["/school/openid"] = answer_after_a_rival
    assert worker.get(odd.registration_url(address)).status_code == 200
    assert moodle.exchanges == []


def test_an_address_survives_a_preview_and_a_failure(worker: Worker, moodle: Moodle) -> None:
    address = worker.invite()
    assert "Add LTI Advantage" in worker.get(address).text
    worker.app.test_client().head(moodle.registration_url(address))
    assert "status 401" in worker.get(moodle.registration_url(address) + "wrong").text
    moodle.is_down = True
    assert "status 503" in worker.get(moodle.registration_url(address)).text
    moodle.is_down = False
    assert worker.get(moodle.registration_url(address)).status_code == 200


def test_a_site_with_https_fetches_nothing_without_it(tmp_path: Path, odd: OddPlatform) -> None:
    with closing(Worker(tmp_path, QUORUMSCOPE_SITE="https://quorum.example")) as worker:
        assert "must use HTTPS" in worker.get(odd.registration_url(worker.invite())).text
    assert odd.paths == []


@pytest.mark.parametrize("backend", ["eventlet", pytest.param("gevent", marks=pytest.mark.release("server"))])
def test_a_real_server_keeps_serving_while_it_waits_over_https(tmp_path: Path, backend: str) -> None:
    """That fails if urllib3 is imported before the backend has patched ssl."""
    certificate = make_ssl_devcert(str(tmp_path / "platform"), host="localhost")
    site = "https://quorum.example"
    settings = {"QUORUMSCOPE_SITE": site, "QUORUMSCOPE_ASYNC": backend, "REQUESTS_CA_BUNDLE": certificate[0]}
    # With this, the server isn't forked from one that has its imports already.
    settings["PYTHONPATH"] = ""
    with closing(OddPlatform(certificate)) as odd, Server(tmp_path / "data", **settings) as server:

        def get(url: str) -> requests.Response:
            return requests.get(url.replace(f"{site}/", server.address), headers={"Host": "quorum.example"}, timeout=30)

        def answer_after_fetching_keys() -> object:
            assert get(f"{site}/lti/jwks").json()["keys"]
            return odd.configuration

        odd.answers["/school/openid"] = answer_after_fetching_keys
        address = CliRunner().invoke(main, ["lti", "invite"], env=server.environment).stdout.strip()
        assert get(odd.registration_url(address)).status_code == 200


def test_a_configuration_must_be_its_issuers(worker: Worker, odd: OddPlatform, moodle: Moodle) -> None:
    address, valid = worker.invite(), odd.configuration
    for path in ("/school-2/openid", "/school/../openid", "/school/%252e%252e/openid"):
        assert "match its address" in worker.get(odd.registration_url(address, path)).text
    for change in (
        {"issuer": moodle.url},
        {"issuer": f"{odd.url}/school?tenant"},
        {"issuer": "http://["},
        {"registration_endpoint": moodle.url},
        {"jwks_uri": moodle.url},
        {"authorization_endpoint": "javascript:alert(1)"},
        {"token_endpoint": None},
    ):
        odd.configuration = valid | change
        assert worker.get(odd.registration_url(address)).status_code == 400, change
    assert "/register" not in odd.paths
    assert moodle.exchanges == []


def test_an_issuer_can_have_its_endpoints_on_another_host(
    worker: Worker, odd: OddPlatform, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Hosted Canvas has a school's endpoint for registrations on that school's host."""
    certificate = make_ssl_devcert(str(tmp_path / "school"), host="localhost")
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", certificate[0])
    with closing(OddPlatform(certificate)) as school:
        odd.configuration["registration_endpoint"] = f"{school.url}/register"
        assert worker.get(odd.registration_url(worker.invite())).status_code == 200
    [platform] = worker.platforms.all
    assert worker.platforms.origins(platform) == {odd.url, school.url}
    worker.run("remove", platform.issuer, platform.client_id, "--yes")
    assert worker.platforms.origins(platform) == {odd.url}


def test_a_bad_answer_registers_nothing(worker: Worker, odd: OddPlatform, moodle: Moodle) -> None:
    url = odd.registration_url(worker.invite())
    bomb = gzip.compress(b" " * (outgoing.ANSWER_BYTES_MAX + 1))
    for answer, reason in (
        (Response(status=307, headers={"Location": moodle.url}), "another server"),
        (Response(status=307, headers={"Location": "/register"}), "TooManyRedirects"),
        (Response(bomb, headers={"Content-Encoding": "gzip"}), "too large"),
        (Response("<html>"), "unexpected answer"),
        (None, "unexpected answer"),
        ({}, "unexpected answer"),
        ({"client_id": "\x1b", TOOL_CONFIGURATION: {}}, "unexpected answer"),
    ):
        odd.answers["/register"] = lambda answer=answer: answer
        assert reason in worker.get(url).text
    assert (worker.platforms.all, moodle.exchanges) == ([], [])


def test_a_registration_is_never_overwritten(worker: Worker, odd: OddPlatform) -> None:
    for _ in range(2):
        assert worker.get(odd.registration_url(worker.invite())).status_code == 200
    odd.configuration["jwks_uri"] = "https://attacker.example/keys"
    assert "already registered" in worker.get(odd.registration_url(worker.invite())).text
    [platform] = worker.platforms.all
    assert platform.key_set_url == f"{odd.url}/keys"
    assert platform.has_deployment("any")


def test_an_answer_that_trickles_is_cut_off(odd: OddPlatform, monkeypatch: pytest.MonkeyPatch) -> None:
    closed = threading.Event()

    def trickle() -> Iterator[bytes]:
        try:
            while not closed.wait(0.01):
                yield b" "
        finally:
            closed.set()

    monkeypatch.setattr(outgoing, "TIMEOUT_S", 0.2)
    odd.answers["/"] = lambda: Response(trickle())
    with pytest.raises(requests.RequestException):
        outgoing.platform_session().get(odd.url)
    assert closed.wait(30)


def test_a_list_ends_on_its_own_server(worker: Worker, odd: OddPlatform, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(platforms, "PAGES_MAX", 3)
    worker.get(odd.registration_url(worker.invite()))
    connector = worker.platforms.connector(worker.platforms.all[0])
    for next_page, reason in ((odd.url, "too many pages"), ("http://127.0.0.1:1/", "another server")):
        odd.answers["/"] = lambda url=next_page: Response("[]", headers={"Link": f'<{url}>; rel="next"'})
        with pytest.raises(outgoing.BadAnswer, match=reason):
            list(connector.get_paginated_data([SCORE_SCOPE], odd.url))


def test_forged_launches_cause_few_fetches_and_a_new_key_is_found(worker: Worker, moodle: Moodle) -> None:
    tool = worker.register(moodle)
    worker.wait(0)
    old_key, new_key = moodle.key, RSAKey.generate_key(2048, {"kid": "new"})
    moodle.key = new_key
    of_new_key = id_token(moodle, tool)
    moodle.key = old_key
    of_old_key = id_token(moodle, tool)
    moodle.exchanges.clear()
    for _ in range(20):
        with pytest.raises(Refused):
            worker.platforms.verify(of_new_key)
        assert worker.platforms.verify(of_old_key)
    assert len(moodle.exchanges) == KEY_FETCHES_PER_MINUTE

    moodle.key = new_key
    worker.wait(60)
    assert worker.platforms.verify(of_new_key)

    # A key that the platform has withdrawn stops working.
    moodle.key = old_key
    worker.wait(300)
    with pytest.raises(Refused):
        worker.platforms.verify(of_new_key)
