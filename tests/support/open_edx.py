"""A learning platform for tests. Run it with the Python of ``programs.open_edx_python``.

Open edX's code makes the logins, ID tokens, and access tokens, and checks the tool's requests and keys. This file only
adds the HTTP around it, and keeps the scores in a list. It prints its port.
"""

import copy
import functools
import html
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib import import_module
from types import SimpleNamespace
from typing import Any
from urllib.parse import parse_qsl, urlsplit

# These packages aren't in our own environment.
import_module("django.conf").settings.configure(PLATFORM_NAME="Test", SECRET_KEY="test")
import_module("django").setup()
Consumer = import_module("lti_consumer.lti_1p3.consumer").LtiAdvantageConsumer
LaunchData = import_module("lti_consumer.data").Lti1p3LaunchData
KEY, FORGERS_KEY = (import_module("Cryptodome.PublicKey.RSA").generate(2048).export_key().decode() for _ in range(2))
SCORE_SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/score"

clicks: dict[str, dict[str, str]] = {}
status: dict[str, Any] = {"site": "", "is_down": False, "turned_away": 0, "scores": []}


@functools.cache
def registered(site: str, key: str) -> Any:
    launch = f"{site}lti/launch"
    return Consumer(
        iss="https://edx.example",
        lti_oidc_url=f"{site}lti/login",
        lti_launch_url=launch,
        client_id="quorumscope",
        deployment_id="1",
        rsa_key=key,
        rsa_key_id="key",
        redirect_uris=[launch],
        tool_keyset_url=f"{site}lti/jwks",
    )


def consumer(click: dict[str, str]) -> Any:
    """Return a platform for one request. It's a copy, because loading a key is slow."""
    edx = copy.copy(registered(status["site"], FORGERS_KEY if "forged" in click else KEY))
    edx.launch_url, edx.deployment_id, edx.extra_claims = click.get("link"), click.get("deployment", "1"), {}
    return edx


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        if url.path == "/course":
            clicks[query["user"]] = query
            login = consumer(query).prepare_preflight_url(LaunchData(query["user"], query["role"], "config", "link"))
            self.answer(f'<iframe width="600" height="400" src="{html.escape(login)}"></iframe>')
        elif url.path == "/authorize":
            # Like Moodle, accept each click only once.
            if click := clicks.pop(query["login_hint"], None):
                self.authorize(query, click)
            else:
                self.answer("Invalid request", 400)
        else:
            self.answer(consumer({}).get_public_keyset() if url.path == "/jwks" else status)

    def authorize(self, query: dict[str, str], click: dict[str, str]) -> None:
        edx = consumer(click)
        items = click.get("line_items", f"http://{self.headers['Host']}/items")
        edx.set_user_data(click["user"], click["role"], click.get("name"))
        edx.set_resource_link_claim("link")
        edx.set_context_claim(click["course"], context_title=click["course"])
        edx.enable_ags(items, f"{items}/1")
        edx.set_custom_parameters({"chapter": click["custom"]} if "custom" in click else {})
        edx.set_extra_claim({"https://purl.imsglobal.org/spec/lti/claim/lis": {"person_sourcedid": click.get("id")}})
        if "expired" in click:
            sign = edx.key_handler.encode_and_sign
            edx.key_handler = SimpleNamespace(encode_and_sign=lambda message, expiration: sign(message, -expiration))
        fields = "".join(
            f'<input name="{key}" value="{value}">' for key, value in edx.generate_launch_request(query).items()
        )
        form = f'<form method="post" action="{query["redirect_uri"]}">{fields}</form>'
        self.answer(f"{form}<script>document.forms[0].submit()</script>")

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if self.path == "/status":
            status.update(json.loads(body))
            self.answer(status)
        elif status["is_down"]:
            # Close the connection without an answer.
            status["turned_away"] += 1
        elif self.path == "/token":
            self.answer(consumer({}).access_token(dict(parse_qsl(body))))
        else:
            # A tool that uses this server as its proxy sends the whole URL.
            assert urlsplit(self.path).path == "/items/1/scores"
            assert consumer({}).check_token(self.headers["Authorization"].removeprefix("Bearer "), [SCORE_SCOPE])
            score = json.loads(body)
            if score["userId"] == "has-left":
                self.answer({}, 422)
            else:
                status["scores"].append(score)
                self.answer({})

    def answer(self, content: object, code: int = 200) -> None:
        self.send_response(code)
        self.send_header("Content-Type", "text/html" if isinstance(content, str) else "application/json")
        self.end_headers()
        self.wfile.write((content if isinstance(content, str) else json.dumps(content)).encode())

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        pass


if __name__ == "__main__":
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    print(server.server_port, flush=True)
    server.serve_forever()
