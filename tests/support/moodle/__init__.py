"""A learning platform that answers as the Moodle of ``data/moodle_messages*.json`` does.

It shares no code with the product or its LTI library. ``model.Site`` has what teachers can do there.

    with Moodle() as moodle:
        tool = moodle.add_tool(server.address)
        activity = moodle.add_activity(moodle.course, tool, "Quorums", "quorums")
        page.goto(moodle.activity_page(moodle.dev, activity))
        ...
        assert moodle.grade(activity, moodle.dev) == 100
"""

import json
import secrets
import socket
import threading
import time
from collections.abc import Callable
from functools import cache
from typing import Any, NamedTuple, Self, cast
from urllib.parse import parse_qsl, urlencode, urlsplit

import requests
from flask import Flask, Response, abort, request
from joserfc import jws, jwt
from joserfc.jwk import KeySet, RSAKey
from werkzeug.serving import WSGIRequestHandler, make_server

from tests.support.moodle.claims import DEEP_LINKING, LTI, Addresses, activity_claims, deep_linking_claims
from tests.support.moodle.model import RECORDED_URL, Activity, Course, Json, Site, Tool, User
from tests.support.moodle.pages import Form, pages
from tests.support.moodle.services import services


class Exchange(NamedTuple):
    method: str
    path: str
    body: Any
    status: int


class _Handler(WSGIRequestHandler):
    def log(self, *_: Any) -> None:
        pass

    def date_time_string(self, timestamp: float | None = None) -> str:
        """The Date header follows the platform's clock."""
        return super().date_time_string(cast(Flask, self.server.app).extensions["moodle"].now())


@cache
def _platform_key() -> RSAKey:
    return RSAKey.generate_key(2048, {"kid": "moodle", "alg": "RS256", "use": "sig"})


class Moodle(Site):
    """``now`` returns Unix seconds, for grades and access tokens. JWTs use the real time, as their libraries do."""

    name = "Moodle"
    services = services
    addresses = Addresses

    def __init__(self, now: Callable[[], float] = time.time, port: int = 0) -> None:
        super().__init__(now)
        self.key = _platform_key()
        # Replace this for a tool that doesn't listen on a socket.
        self.fetch_keys: Callable[[str], Any] = lambda url: requests.get(url).json()
        # While this is set, every request gets 503.
        self.is_down = False
        # Some web servers don't pass the Authorization header on.
        self.drops_authorization = False
        # With "HTTP security", it can't fetch a tool's keys.
        self.blocks_tools = False
        # This runs before each request, and can answer it as another platform would.
        self.intercept: Callable[[], Any] = lambda: None
        # This many of the next scores are handled, but their connection ends without an answer.
        self.answers_to_lose = 0
        # The real one only splits a list at the request's limit.
        self.page_size = 0
        self.exchanges: list[Exchange] = []
        self.registration_tokens: dict[str, str] = {}
        self.access_tokens: dict[str, tuple[str, list[str], float]] = {}
        self._launches: dict[str, Json] = {}

        app = Flask(__name__)
        app.extensions["moodle"] = self
        app.register_blueprint(self.services)
        app.register_blueprint(pages)
        app.before_request(lambda: abort(503) if self.is_down else self.intercept())
        app.after_request(self._deliver)
        self._server = make_server("127.0.0.1", port, app, threaded=True, request_handler=_Handler)
        # For a browser, this is another site than 127.0.0.1.
        self.url = f"http://localhost:{self._server.server_port}"
        self.urls = self.addresses(self.url)

    def __enter__(self) -> Self:
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown()
        self._server.server_close()

    def _deliver(self, answer: Response) -> Response:
        self.exchanges.append(Exchange(request.method, request.path, request.get_json(silent=True), answer.status_code))
        if self.answers_to_lose and request.path.endswith("/scores"):
            self.answers_to_lose -= 1
            request.environ["werkzeug.socket"].shutdown(socket.SHUT_RDWR)
        return answer

    @property
    def scores(self) -> list[Exchange]:
        return [exchange for exchange in self.exchanges if exchange.path.endswith("/scores")]

    def grade(self, activity: Activity, user: User) -> float | None:
        assert activity.column
        return activity.column.points(user)

    def localized(self, recording: Any) -> Any:
        """Return a part of the recordings, with this platform's address."""
        return json.loads(json.dumps(recording).replace(RECORDED_URL, self.url))

    # Registration

    def settings(self, *tools: Tool) -> str:
        """Return the file that an operator writes for tools that are registered by hand."""
        tables = (
            f"""
            [[platform]]
            issuer = "{self.url}"
            client_id = "{tool.client_id}"
            deployment_ids = ["{tool.id}"]
            auth_login_url = "{self.urls.script("auth")}"
            auth_token_url = "{self.urls.script("token")}"
            key_set_url = "{self.urls.script("certs")}"
            """
            for tool in tools
        )
        return 'private_key = "lti.pem"' + "".join(tables)

    def registration_url(self, address: str, client_id: str | None = None) -> str:
        """Return what Moodle opens in a frame when its administrator enters this address."""
        token = secrets.token_hex()
        self.registration_tokens[token] = client_id or secrets.token_hex(8)
        query = {"openid_configuration": self.urls.script("openid-configuration"), "registration_token": token}
        return f"{address}{'&' if '?' in address else '?'}{urlencode(query)}"

    def activate(self) -> Tool:
        """Activate the tool that has just registered."""
        [tool] = [tool for tool in self.tools.values() if not tool.is_active]
        tool.is_active = True
        return tool

    # Launches

    def claims(self, user: User, activity: Activity, as_student: bool = False) -> Json:
        assert activity.can_open(user, self.now()), f"{user.name} can't open {activity.title}"
        return activity_claims(self.urls, user, activity, as_student)

    def deep_linking_claims(self, user: User, course: Course, tool: Tool) -> Json:
        return deep_linking_claims(self.urls, user, course, tool)

    def login(self, claims: Json) -> Form:
        """Start a launch with these claims."""
        tool = self.tools[claims[f"{LTI}/deployment_id"]]
        assert tool.is_active, "the tool is pending"
        number = self.next_id("launch")
        if link := claims.get(f"{LTI}/resource_link"):
            hint = f'{{"cmid":{int(link["id"]) + 1},"launchid":"ltilaunch{link["id"]}_{number}"}}'
        else:
            hint = f'{{"launchid":"ltilaunch_ContentItemSelectionRequest{number}"}}'
        self._launches[hint] = claims
        fields = {
            "iss": self.url,
            "target_link_uri": claims[f"{LTI}/target_link_uri"],
            "login_hint": claims["sub"],
            "lti_message_hint": hint,
            "client_id": tool.client_id,
            "lti_deployment_id": tool.id,
        }
        return Form(tool.login_url, fields)

    def authorize(self, redirect: str | dict[str, str]) -> Form:
        """Answer the tool's redirect, given as an address or its query. Each login works once."""
        query = dict(parse_qsl(urlsplit(redirect).query)) if isinstance(redirect, str) else redirect
        claims = self._launches.pop(query.get("lti_message_hint", ""), None)
        if claims is None:
            abort(400, "This launch is unknown, or was used.")
        tool = self.tools[claims[f"{LTI}/deployment_id"]]
        if query.get("redirect_uri") not in tool.redirect_urls:
            abort(400, "This redirect_uri isn't registered.")
        required = {
            "scope": "openid",
            "response_type": "id_token",
            "response_mode": "form_post",
            "client_id": tool.client_id,
            "login_hint": claims["sub"],
        }
        is_valid = required.items() <= query.items() and "nonce" in query
        fields = (
            {"id_token": self.sign({"nonce": query["nonce"]} | claims)} if is_valid else {"error": "invalid_request"}
        )
        if "state" in query:
            fields["state"] = query["state"]
        return Form(query["redirect_uri"], fields)

    def sign(self, claims: Json) -> str:
        now_s = int(time.time())
        return jwt.encode({"alg": "RS256", "kid": self.key.kid}, {"iat": now_s, "exp": now_s + 60} | claims, self.key)

    def verify(self, token: str, client_claim: str) -> tuple[Tool, Json]:
        """Return the tool that has signed a JWT, and its claims. Raises JoseError or LookupError."""
        unverified = jws.extract_compact(token.encode())
        tools = {tool.client_id: tool for tool in self.tools.values()}
        tool = tools[json.loads(unverified.payload)[client_claim]]
        key = KeySet.import_key_set(self.fetch_keys(tool.keys_url)).get_by_kid(unverified.headers()["kid"])
        claims = jwt.decode(token, key, ["RS256"]).claims
        # Two servers' clocks always differ a little, and Moodle has no leeway.
        jwt.JWTClaimsRegistry(now=int(time.time()) - 10, exp={"essential": True}).validate(claims)
        return tool, claims

    def content_items(self, tool: Tool, token: str) -> list[Json]:
        _, claims = self.verify(token, client_claim="iss")
        required = {
            "iss": tool.client_id,
            "aud": self.url,
            f"{LTI}/deployment_id": tool.id,
            f"{LTI}/message_type": "LtiDeepLinkingResponse",
            f"{LTI}/version": "1.3.0",
        }
        options: Json = {name: {"essential": True, "value": value} for name, value in required.items()}
        jwt.JWTClaimsRegistry(**options).validate(claims)
        return claims[f"{DEEP_LINKING}/content_items"]

    def save_deep_link(self, course: Course, tool: Tool, token: str) -> list[Activity]:
        """Take the tool's response inside the frame, and save the form."""
        return [self.add_content_item(course, tool, item) for item in self.content_items(tool, token)]

    # Pages for a browser. Each has the tool in the frame #contentframe.

    def registration_page(self, address: str) -> str:
        """It says "Pending" when the tool has closed its frame."""
        return f"{self.urls.script('toolconfigure')}?{urlencode({'url': address})}"

    def activity_page(self, user: User, activity: Activity, as_student: bool = False) -> str:
        return f"{self.urls.script('view')}?id={activity.id}&user={user.id}{'&as_student' if as_student else ''}"

    def deep_linking_page(self, user: User, course: Course, tool: Tool) -> str:
        """It offers "Save and return to course" when the tool has answered inside the frame."""
        assert tool.deep_link_url, "the tool isn't registered for deep linking"
        return f"{self.urls.script('modedit')}?course={course.id}&id={tool.id}&user={user.id}"
