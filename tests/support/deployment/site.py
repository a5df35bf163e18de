"""A complete site from the docs' recipes: one process or two workers, behind a proxy with TLS."""

import contextlib
import http.client
import json
import ssl
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from click.testing import CliRunner

from tests.support.deployment.recipes import RECIPES, put, settings
from tests.support.deployment.teacher import sign_up
from tests.support.server import Server, until
from tests.support.services import Caddy, Nginx, Postgres, free_port
from webapp.cli import main
from webapp.server.monitoring import SECRET, doctor_signer
from webapp.settings import ServerSettings
from webapp.store.opening import open_database
from webapp.store.sql_store import SqlClassStore, SqlLogStore

ANSWER_WITHIN_S = 60.0


def place(server: Server) -> str:
    """Return the server's host and port."""
    return server.address.removeprefix("http://").rstrip("/")


class PublicSite:
    """The site's public address, with TLS."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.port, self.http_port = free_port(), free_port()
        self.address = f"https://localhost:{self.port}/"
        self.proxy: Caddy | Nginx
        self.teacher_cookie = ""

    @property
    def trust(self) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=str(self.proxy.authority))

    def start_caddy(self, stack: ExitStack, site: str) -> None:
        self.proxy = stack.enter_context(Caddy(self.folder / "caddy", site, self.port, self.http_port))

    def open(self, method: str, path: str, body: Any = None, **headers: str) -> http.client.HTTPSConnection:
        """Send a request over TLS. The caller reads the answer and closes the connection."""
        line = http.client.HTTPSConnection("localhost", self.port, timeout=ANSWER_WITHIN_S, context=self.trust)
        sent = None if body is None else json.dumps(body).encode()
        if sent is not None:
            headers["Content-Type"] = "application/json"
        line.request(method, f"/{path}", sent, {name.replace("_", "-"): value for name, value in headers.items()})
        return line

    def call(self, method: str, path: str, body: Any = None, **headers: str) -> tuple[int, dict[str, str], bytes]:
        """Send a request over TLS. Return the status, the headers, and the body."""
        with contextlib.closing(self.open(method, path, body, **headers)) as line:
            answer = line.getresponse()
            return answer.status, {name.lower(): value for name, value in answer.headers.items()}, answer.read()

    def ask(self, method: str, path: str, body: Any = None, **headers: str) -> Any:
        """Send a request that must succeed, and return the JSON object."""
        status, _, came = self.call(method, path, body, **headers)
        assert status == 200, came
        return json.loads(came)

    def invite_teacher(self, server: Server) -> None:
        """Run the recipes' command, and sign up with its link."""
        invited = CliRunner().invoke(main, ["accounts", "invite"], env=server.environment)
        self.teacher_cookie = sign_up(invited.output, verify=str(self.proxy.authority))

    def create_class(self, at: str = "") -> Any:
        return self.ask("POST", f"classes?at={at}", {"title": "Quorums"}, Cookie=self.teacher_cookie)

    def diagnose(self, server: Server) -> set[str]:
        """Run ``quorumscope doctor``, and return the kinds of its findings."""
        environment = server.environment | {"SSL_CERT_FILE": str(self.proxy.authority)}
        output = CliRunner().invoke(main, ["doctor"], env=environment).output
        print(output)
        return {line.split()[0] for line in output.splitlines()}


class OneProcess(PublicSite):
    @contextlib.contextmanager
    def running(self, proxy: str) -> Iterator[OneProcess]:
        given = settings({"quorum.example.org": f"localhost:{self.port}", "/var/lib/quorumscope": "data"})
        with ExitStack() as stack:
            self.server = stack.enter_context(Server(self.folder / "data", **given | {"QUORUMSCOPE_METRICS": "on"}))
            instead = {"quorum.example.org": "localhost", "127.0.0.1:8000": place(self.server)}
            recipe, start = {"caddy": ("Caddyfile", self.start_caddy), "nginx": ("nginx.conf", self.start_nginx)}[proxy]
            start(stack, put((RECIPES / recipe).read_text(), instead))
            self.invite_teacher(self.server)
            yield self

    def start_nginx(self, stack: ExitStack, site: str) -> None:
        instead = {
            "/etc/letsencrypt/live/localhost/": "",
            "listen 80;": f"listen 127.0.0.1:{self.http_port};",
            "listen 443": f"listen 127.0.0.1:{self.port}",
            "listen [::]": "# listen [::]",
        }
        self.proxy = stack.enter_context(Nginx(self.folder / "nginx", put(site, instead), self.port))


class TwoWorkers(PublicSite):
    """Workers a and b, and services that can be stopped, killed, and restarted."""

    proxy: Caddy

    @contextlib.contextmanager
    def running(self) -> Iterator[TwoWorkers]:
        with ExitStack() as stack:
            self.postgres = stack.enter_context(Postgres(self.folder / "postgres"))
            instead = {"quorum.example.org": f"localhost:{self.port}", "/var/lib/quorumscope": "data"}
            shared = settings(instead) | {"DATABASE_URL": self.postgres.url}
            self.workers: dict[str, Server] = {}
            for sign in "ab":
                server = Server(self.folder / f"data-{sign}", **shared, QUORUMSCOPE_WORKER=sign)
                stack.callback(server.kill)
                self.workers[sign] = server
            for server in self.workers.values():
                server.start()
            self.start_caddy(stack, self.routed())
            self.invite_teacher(self.workers["a"])
            yield self

    def wait_for(self, sign: str) -> None:
        """Wait until the proxy has noticed that a worker is back."""
        with self.store() as store:
            token = doctor_signer(SqlClassStore(store).secret(SECRET)).sign("doctor").decode()
        until(
            lambda: self.ask("GET", f"doctor?at={sign}", Authorization=f"Bearer {token}")["settings"]["worker"] == sign
        )

    def routed(self, *, all_to_b: bool = False) -> str:
        """Return the Caddyfile, optionally with all rooms on worker b."""
        a, b = map(place, self.workers.values())
        instead = {"quorum.example.org": "localhost", "127.0.0.1:8001": a, "127.0.0.1:8002": b}
        if all_to_b:
            instead |= {"~^\\w a": "~^\\w b", '{11}(/|$)" a': '{11}(/|$)" b'}
        return put((RECIPES / "two-workers.Caddyfile").read_text(), instead)

    @contextlib.contextmanager
    def store(self) -> Iterator[SqlLogStore]:
        """Open the database directly."""
        database = open_database(ServerSettings(database_url=self.postgres.url))
        try:
            yield SqlLogStore(database)
        finally:
            database.close()
