"""``quorumscope doctor`` finds real faults of a real server behind a small proxy."""

import os
import re
import selectors
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from email.utils import formatdate
from pathlib import Path
from typing import get_args

import pytest
from click.testing import CliRunner

from tests.support.classroom import call
from tests.support.http_client import fetch
from tests.support.server import ANSWER_WITHIN_S, Server
from tests.support.services import free_port
from tools.programs import needs_linux
from webapp.cli import main
from webapp.cli.doctor import (
    FAULTS,
    check_accounts,
    check_clock,
    check_creators,
    check_files,
    check_settings,
    check_system,
)
from webapp.server.monitoring import Fault
from webapp.settings import ServerSettings
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.log_store import ClassRow
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

pytestmark = pytest.mark.slow

Edit = Callable[[str], str]


def appending(head: str) -> str:
    """Add the client's address, as most proxies do."""
    return re.sub(r"(X-Forwarded-For: [^\r]*)", r"\1, 198.51.100.7", head)


def replacing(head: str) -> str:
    """Replace what the client claims, as the proxies of the recipes do."""
    return re.sub(r"X-Forwarded-For: [^\r]*", r"X-Forwarded-For: 198.51.100.7", head)


class Proxy:
    """A reverse proxy that changes the head of each request with ``edit``."""

    def __init__(self) -> None:
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.to_port = 0
        self.edit: Edit = appending
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._forward, args=(client,), daemon=True).start()

    def _forward(self, client: socket.socket) -> None:
        with client, socket.create_connection(("127.0.0.1", self.to_port), ANSWER_WITHIN_S) as server:
            head = b""
            while b"\r\n\r\n" not in head:
                head += client.recv(4096)
            server.sendall(self.edit(head.decode()).encode())
            with selectors.DefaultSelector() as ready, suppress(OSError):
                ready.register(client, selectors.EVENT_READ, server)
                ready.register(server, selectors.EVENT_READ, client)
                while True:
                    for key, _ in ready.select():
                        assert isinstance(key.fileobj, socket.socket)
                        if not (data := key.fileobj.recv(65_536)):
                            return
                        key.data.sendall(data)

    def close(self) -> None:
        self._listener.close()


@pytest.fixture(scope="module")
def proxy() -> Iterator[Proxy]:
    proxy = Proxy()
    yield proxy
    proxy.close()


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory, proxy: Proxy, built_lab: None) -> Iterator[Server]:
    site = f"http://127.0.0.1:{proxy.port}/quorumscope"
    settings = {"QUORUMSCOPE_SITE": site, "QUORUMSCOPE_PROXIES": "1", "QUORUMSCOPE_KEEP_ROOMS": "400"}
    with Server(tmp_path_factory.mktemp("data"), **settings) as server:
        proxy.to_port = int(server.environment["PORT"])
        yield server


@pytest.fixture
def doctor(server: Server) -> Callable[..., list[str]]:
    """Run the command with the server's settings and others. Return what isn't OK."""

    def run(**settings: str) -> list[str]:
        done = CliRunner().invoke(main, ["doctor"], env=server.environment | settings)
        # On macOS, there are notes about the system. And without https, this site can't have teachers' accounts.
        usual = "NOTE +(macOS|This computer|No one can create a class)"
        lines = [line for line in done.output.splitlines() if not re.match(usual, line)]
        assert all(re.match(r"(OK|NOTE|PROBLEM|UNKNOWN) +[A-Zh/]", line) for line in lines), done.output
        states = {line.split()[0] for line in lines}
        assert done.exit_code == (1 if "PROBLEM" in states else 3 if "UNKNOWN" in states else 0), done.output
        return [line for line in lines if not line.startswith("OK")]

    return run


@pytest.mark.parametrize("edit", [appending, replacing])
def test_a_healthy_site_has_no_problems(proxy: Proxy, doctor: Callable[..., list[str]], edit: Edit) -> None:
    proxy.edit = edit
    assert doctor() == []


def test_a_public_site_is_reminded_that_nothing_expires(proxy: Proxy, doctor: Callable[..., list[str]]) -> None:
    proxy.edit = appending
    assert any(re.match("NOTE +Nothing expires", line) for line in doctor(QUORUMSCOPE_KEEP_ROOMS="0"))


@pytest.mark.parametrize("folder", ["other", "lab/empty"])
def test_a_missing_lab_is_a_problem(
    proxy: Proxy, doctor: Callable[..., list[str]], monkeypatch: pytest.MonkeyPatch, tmp_path: Path, folder: str
) -> None:
    (tmp_path / folder).mkdir(parents=True)
    proxy.edit = appending
    monkeypatch.setattr("webapp.paths.LAB_RUNTIMES", tmp_path / "lab")
    [line] = doctor()
    assert line.startswith("PROBLEM  The lab can't run code")


@pytest.mark.parametrize(
    ("edit", "expected"),
    [
        (lambda head: re.sub(r"Host: [^\r]*", "Host: localhost:1", head), "changes the Host header to localhost:1"),
        (lambda head: re.sub("X-Forwarded-For: .*\n", "", head), "doesn't send the visitor's address"),
        (lambda head: appending(appending(head)), "QUORUMSCOPE_PROXIES is 1, but the number of proxies is 2."),
        (lambda head: appending(re.sub("Upgrade: .*\n", "", head)), "WebSockets don't get through (status 400)"),
        (lambda head: head.replace("GET /", "GET /nowhere/"), "answers with the error 404"),
        (lambda head: appending(head.replace("GET /quorumscope", "GET ")), "redirects visitors"),
    ],
)
def test_faults_of_the_proxy(proxy: Proxy, doctor: Callable[..., list[str]], edit: Edit, expected: str) -> None:
    proxy.edit = edit
    [line] = doctor()
    assert line.startswith("PROBLEM")
    assert expected in line


def test_the_server_behind_the_site_may_be_another_one(proxy: Proxy, doctor: Callable[..., list[str]]) -> None:
    for path in ("/course", "/nowhere"):
        proxy.edit = lambda head, path=path: head.replace("/doctor", path)
        [line] = doctor()
        assert line.startswith("UNKNOWN  Can't count the proxies")


def test_faults_of_the_server(proxy: Proxy, doctor: Callable[..., list[str]], tmp_path: Path) -> None:
    proxy.edit = appending
    [down] = doctor(PORT=str(free_port()))
    assert "No server answers at http://127.0.0.1:" in down
    with socket.create_server(("127.0.0.1", 0)) as program:
        threading.Thread(target=lambda: program.accept()[0].sendall(b"220 mail.example.org\r\n"), daemon=True).start()
        [another] = doctor(PORT=str(program.getsockname()[1]))
    assert "Another program answers at http://127.0.0.1:" in another
    [other] = doctor(PORT=str(proxy.port), QUORUMSCOPE_SITE="", QUORUMSCOPE_LOG="json")
    assert "The server runs with other values of QUORUMSCOPE_SITE, QUORUMSCOPE_LOG." in other
    [nowhere] = doctor(QUORUMSCOPE_SITE=f"http://127.0.0.1:{free_port()}", QUORUMSCOPE_PROXIES="1")[1:]
    assert "No proxy answers at" in nowhere
    assert doctor(PORT="0") == ["UNKNOWN  Can't find the server, because PORT is 0. Set PORT to the server's port."]

    data = tmp_path / "data"
    missing, proxies = doctor(QUORUMSCOPE_DATA=str(data))
    assert f"PROBLEM  There is no database in {data}." in missing
    assert proxies.startswith("UNKNOWN  Can't count the proxies")
    assert not data.exists()
    database = open_file(data / "rooms.sqlite3")
    SqlClassStore(SqlLogStore(database)).secret("class tokens")
    database.close()
    assert "doesn't know the database's secret. Restart it." in doctor(QUORUMSCOPE_DATA=str(data))[0]


def test_faults_of_the_files(doctor: Callable[..., list[str]], server: Server, proxy: Proxy) -> None:
    proxy.edit = appending
    file = server.data_dir / "rooms.sqlite3"
    mode = server.data_dir.stat().st_mode
    file.chmod(0o644)
    server.data_dir.chmod(0o777)
    readable, writable = doctor()
    assert f"Run: chmod 600 {file}" in readable
    assert f"Run: chmod o-w {server.data_dir}" in writable
    file.chmod(0o600)
    server.data_dir.chmod(mode)
    if os.geteuid() == 0:
        os.chown(server.data_dir, 65534, 65534)
        assert all(re.search(r"belongs to root, but its folder to \w+\..* Run: chown \w+ /", line) for line in doctor())
        os.chown(server.data_dir, 0, 0)


def test_refusals_are_a_note(tmp_path: Path) -> None:
    with Server(tmp_path, QUORUMSCOPE_WRONG_CODES="1/hour") as server:
        for has_refused in (False, True):
            call(server, "POST", "classes/find", {"code": "XXXXXX"})
            output = CliRunner().invoke(main, ["doctor"], env=server.environment).output
            assert bool(re.search("NOTE +The server has refused people .*: too_many_guesses", output)) == has_refused


def test_a_full_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    open_file(tmp_path / "rooms.sqlite3").close()
    monkeypatch.setattr("webapp.cli.doctor.FREE_MB_MIN", 1 << 40)
    assert [finding.state for finding in check_files(ServerSettings(data_dir=tmp_path))] == ["OK", "PROBLEM"]


@needs_linux
def test_linux_enforces_all_limits() -> None:
    assert [finding.state for finding in check_system()] == ["OK"]


def test_strangers_get_no_answer(server: Server) -> None:
    assert fetch(server, "/doctor").status == 404


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        (ServerSettings(accounts="password"), "Set QUORUMSCOPE_SITE to an address that starts with https://."),
        (ServerSettings(accounts="oidc", site="http://q.example.org"), "QUORUMSCOPE_ACCOUNTS is oidc, but"),
        (ServerSettings(worker="a"), "Set DATABASE_URL."),
    ],
)
def test_settings_that_contradict_each_other(settings: ServerSettings, expected: str) -> None:
    [finding] = check_settings(settings)
    assert finding.state == "PROBLEM"
    assert expected in finding.sentence


@pytest.mark.parametrize(
    ("settings", "state", "expected"),
    [
        (ServerSettings(), "OK", "Only someone at this computer"),
        (ServerSettings(site="http://localhost:8000"), "OK", "Only someone at this computer"),
        (ServerSettings(host="0.0.0.0"), "NOTE", "needs HTTPS and accounts"),
        (ServerSettings(proxies=1), "NOTE", "No one can create a class"),
        (ServerSettings(site="http://q.example.org:8000"), "NOTE", "No one can create a class"),
        (ServerSettings(accounts="password"), "OK", "Only teachers"),
        (ServerSettings(accounts="password", class_creators="everyone"), "NOTE", "a stranger can"),
        (ServerSettings(accounts="password", sign_up="open", allowed_claim="a=b"), "NOTE", "a stranger can"),
        (ServerSettings(accounts="oidc", sign_up="open"), "NOTE", "a stranger can"),
        (ServerSettings(accounts="oidc", sign_up="open", allowed_claim="groups=teachers"), "OK", "Only teachers"),
    ],
)
def test_who_can_create_a_class(settings: ServerSettings, state: str, expected: str) -> None:
    finding = check_creators(settings)
    assert finding.state == state
    assert expected in finding.sentence


def test_teachers_who_need_an_invitation(tmp_path: Path) -> None:
    settings = ServerSettings(data_dir=tmp_path, accounts="password")
    with closing(open_file(tmp_path / "rooms.sqlite3")) as database:
        accounts = AccountStore(database)
        SqlClassStore(SqlLogStore(database)).create_class(ClassRow("old", "ABC234"))
        no_account, unowned = check_accounts(settings)
        assert no_account.sentence.startswith("No teacher has an account yet.")
        assert unowned.sentence.startswith("Classes that are in no account: 1.")

        accounts.add_account(AccountRow("a1", "Grace", "hash"), "grace")
        assert check_accounts(settings) == [unowned]
        accounts.add_class("a1", "old")
        assert check_accounts(settings) == []


def test_passwords_that_everyone_can_read(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = tmp_path / "site.env"
    file.touch(0o644)
    monkeypatch.setenv("QUORUMSCOPE_SETTINGS", str(file))
    assert [finding.state for finding in check_settings(ServerSettings())] == ["OK"]
    [finding] = check_settings(ServerSettings(database_url="postgresql://q:hunter2@db/q"))
    assert finding.sentence.endswith(f"Run: chmod o-r {file}")


def test_an_invalid_setting(doctor: Callable[..., list[str]]) -> None:
    [line] = doctor(QUORUMSCOPE_ACOUNTS="password")
    assert "There is no setting QUORUMSCOPE_ACOUNTS. Did you mean QUORUMSCOPE_ACCOUNTS?" in line


def test_every_fault_of_readyz_is_explained() -> None:
    assert set(FAULTS) == set(get_args(Fault))


def test_clocks_may_differ_by_less_than_a_minute() -> None:
    differences_s = {-90: "PROBLEM", -30: "OK", 30: "OK", 90: "PROBLEM"}
    assert {s: check_clock(formatdate(time.time() + s, usegmt=True)).state for s in differences_s} == differences_s
    assert check_clock(None).state == "UNKNOWN"
