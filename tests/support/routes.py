"""All routes and commands of a site with accounts and LTI, and a valid request for each that reaches a class."""

import re
import secrets
import time
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import jwt
import requests
from msgspec import structs

from tests.support.accounts import PASSWORD
from tests.support.assignments import (
    ATTACK,
    BEST_ATTACK,
    CHAPTER,
    ITEMS,
    OWN_LESSON,
    QUESTION,
    TICKETS,
    TICKETS_ITEM,
    now_ms,
)
from tests.support.classroom import CHART, Class, chapter_of
from tests.support.lti_teacher import TeacherPage
from tests.support.oidc_provider import rsa_key
from tests.support.server import UNLIMITED, Server
from tests.support.services import free_port
from webapp.app import create_app
from webapp.classroom.model.commands import CLASS_COMMANDS
from webapp.lti.launches import CLAIM
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of
from webapp.settings import from_environment

# A request may wait behind a hundred exports.
QUEUED_S = 3_600

ISSUER = "https://platform.example"

# The routes that reach a class, although their path names nothing of it.
_INDIRECT = {
    "POST /classes", "POST /classes/mine", "POST /classes/find", "GET /account", "GET /account/classes", "GET /teach",
    "GET /staleness", "POST /lti/launch", "POST /lti/teacher",
}  # fmt: skip

_ITEMS = [*ITEMS, TICKETS_ITEM, {"kind": "question", "name": "ring_walk"}, OWN_LESSON]
# The routes that only take one kind of item, with its key.
_KEYS = {"tickets": TICKETS, "worksheets": "question-ring_walk"}
_ARGUMENTS = {"inspect": "?node=n1", "ring": "?key=x", "staleness": "?room=<room>&trials=10"}

# A valid value for each field that a command requires.
_FIELDS: dict[str, Any] = {
    "title": "Mine", "door": "closed", "numbers": [100], "member": "m2", "into": "m3", "members": ["m4"], "name": "Eve",
    "student_id": "1", "chapter": CHAPTER, "due_ms": 1, "place": 0, "mode": "watch", "room": "nosuchroom",
    "phase": "running", "number": 1, "choice": 0, "up": True, "reply": "correct", "is_same": True, "receipts": [],
    "is_on": False,
}  # fmt: skip

# The routes and commands that only students may use.
FOR_STUDENTS = {
    "GET /classes/<class_id>/assignments", "GET /classes/<class_id>/assignments/<chapter>/<key>",
    "POST /classes/<class_id>/assignments/<chapter>/<key>", "POST /classes/<class_id>/solutions/<key>",
    "POST /classes/<class_id>/tickets/<chapter>/<key>", "GET /classes/<class_id>/lectures/<lecture>/answers",
    "POST /classes/<class_id>/worksheets/<chapter>/<key>",
    "set_student_id", "request_place", "hand_in_goal", "vote", "raise_hand", "answer_message",
}  # fmt: skip


def class_commands() -> dict[str, dict[str, Any]]:
    """Return the fields for each type of command."""
    found = {}
    for command in CLASS_COMMANDS:
        kind = str(command.__struct_config__.tag)
        values = _FIELDS | {"step": "guess" if kind in ("go_to_step", "hand_in_goal") else 0}
        found[kind] = {field.name: values[field.name] for field in structs.fields(command) if field.required}
    return found


def reaches_a_class(route: str) -> bool:
    """Rooms and lessons can belong to a class, too."""
    return route in _INDIRECT or bool(re.search("<(class_id|code|room|room_id|run_id)>|lessons/<slug>", route))


class FullSite:
    """The ``settings`` of a site with accounts and LTI. Its platform has the site's own key, and so needs no server."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._key = rsa_key("platform").private_key
        (folder / "lti.pem").write_bytes(rsa_key("platform").as_pem(private=True))
        port = free_port()
        self._address = f"http://127.0.0.1:{port}"
        (folder / "lti.toml").write_text(f"""
            private_key = "lti.pem"
            [[platform]]
            issuer = "{ISSUER}"
            client_id = "tool"
            deployment_ids = ["1"]
            auth_login_url = "{ISSUER}/login"
            auth_token_url = "{ISSUER}/token"
            key_set_url = "{self._address}/lti/jwks"
        """)
        self.settings = UNLIMITED | {
            "PORT": str(port),
            "QUORUMSCOPE_ACCOUNTS": "password",
            "QUORUMSCOPE_SIGN_UP": "open",
            "QUORUMSCOPE_LTI": str(folder / "lti.toml"),
        }

    def routes(self, **more_settings: str) -> set[str]:
        """Return all routes, such as ``GET /join/<code>``."""
        settings = self.settings | more_settings | {"QUORUMSCOPE_DATA": str(self.folder / "routes")}
        app, site = create_app(from_environment(settings), "threading")
        site.close()
        rules = app.url_map.iter_rules()
        return {f"{method} {rule}" for rule in rules for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}}

    def send(self, method: str, path: str, token: str = "", **options: Any) -> requests.Response:
        """Send a request with the ``options`` of the library requests."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        url = self._address + path
        options.setdefault("timeout", QUEUED_S)
        return requests.request(method, url, headers=headers, allow_redirects=False, **options)

    def sign_up(self, name: str) -> dict[str, Any]:
        """Create an account, and return the cookie of its session."""
        page = self.send("GET", "/account/sign-up")
        [form_token] = re.findall(r'name="form_token" value="([^"]+)"', page.text)
        form = {"form_token": form_token, "name": name, "password": PASSWORD}
        answer = self.send("POST", "/account/sign-up", data=form, cookies=page.cookies)
        assert answer.status_code == 303, answer.text
        return answer.cookies.get_dict()

    @cached_property
    def _key_id(self) -> str:
        return self.send("GET", "/lti/jwks").json()["keys"][0]["kid"]

    def launch(self, class_id: str, role: str, user: str = "") -> dict[str, Any]:
        """Log in a platform's user, or a new one. Return the ``data`` and the ``cookies`` of their launch."""
        login = self.send("GET", f"/lti/login?iss={ISSUER}&login_hint=user")
        query = dict(parse_qsl(urlsplit(login.headers["location"]).query))
        now_s = int(time.time())
        claims = {
            "iss": ISSUER,
            "aud": "tool",
            "sub": user or secrets.token_hex(8),
            "iat": now_s,
            "exp": now_s + 600,
            "nonce": query["nonce"],
            f"{CLAIM}message_type": "LtiResourceLinkRequest",
            f"{CLAIM}version": "1.3.0",
            f"{CLAIM}deployment_id": "1",
            f"{CLAIM}resource_link": {"id": class_id},
            f"{CLAIM}context": {"id": "course"},
            f"{CLAIM}roles": [role],
            f"{CLAIM}target_link_uri": f"{self._address}/lti/launch?chapter={class_id}.{CHAPTER}",
        }
        id_token = jwt.encode(claims, self._key, "RS256", {"kid": self._key_id})
        return {"data": {"state": query["state"], "id_token": id_token}, "cookies": login.cookies.get_dict()}

    def teacher_page(self, class_id: str, role: str = "Instructor", user: str = "") -> TeacherPage:
        """Return what an instructor gets for an activity of this class."""
        answer = self.send("POST", f"/class/{class_id}/lti", **self.launch(class_id, role, user))
        return TeacherPage(answer, lambda path, fields: self.send("POST", path, data=fields))


class FullClass:
    """A live class of the account with this ``session``. It has an assignment, an own lesson, and a ``student``."""

    def __init__(self, site: FullSite, server: Server, session: dict[str, Any]) -> None:
        self.site = site
        self.session = session
        created = site.send("POST", "/classes", json={"title": "Quorums"}, cookies=session).json()
        self.known = known = Class(server, created["class_id"], created["code"], created["token"])
        known.add_chapter(*_ITEMS)
        known.do("assign", chapter=CHAPTER, due_ms=now_ms() + 86_400_000)
        known.go_live()
        self.overlay = known.ask("POST", "overlays", {"content": CHART})["id"]
        self.student = known.join("Annabel")
        self.stage = known.ask("GET", "export")["log"][-1]["room"]
        self.slug = known.ask("GET", f"chapters/{CHAPTER}")["items"][-1]["name"]

    def token_for(self, action: str) -> str:
        return self.student if action in FOR_STUDENTS else self.known.token

    def send(self, route: str, token: str, member: str = "m1", **options: Any) -> requests.Response:
        """Send a request that's valid if the token is. ``options`` are as in ``FullSite.send``."""
        method = route.partition(" ")[0]
        if method == "POST":
            options.setdefault("json", self.body(route, token))
        return self.site.send(method, self.path(route, member), token, **options)

    def path(self, route: str, member: str = "m1") -> str:
        method, rule = route.split(" ", 1)
        key = QUESTION if method == "GET" else ATTACK
        values = {
            "class_id": self.known.id,
            "code": self.known.code,
            "member": member,
            "slug": self.slug,
            "step": "guess",
            "lecture": "1",
            "content_id": self.overlay,
            "number": "1",
            "key": next((own_key for part, own_key in _KEYS.items() if f"/{part}/" in rule), key),
            **dict.fromkeys(("chapter", "chapter_id"), CHAPTER),
            **dict.fromkeys(("room", "room_id", "run_id"), self.stage),
        }
        ending = rule.rpartition("/")[2]
        return re.sub("<(.*?)>", lambda name: values.get(name[1], "other"), rule + _ARGUMENTS.get(ending, ""))

    def body(self, route: str, token: str) -> object:
        if "/tickets/" in route:
            return {"lines": ["CONSISTENCY;"]}
        if "/worksheets/" in route:
            return {"taps": ""}
        bodies = {
            "classes": {"title": "Next term", "copy_of": token},
            "mine": {"tokens": [token] * 100},
            "link": {"tokens": [token] * 100},
            "sign-out": {"tokens": [self.student] * 100, "keeps_links": True},
            "find": {"code": self.known.code},
            "members": {"code": self.known.code, "name": "Annabel", "returning": True},
            "commands": {"command": {"type": "rename_class", "title": "Mine"}},
            "chapters": chapter_of(*ITEMS),
            "<chapter_id>": chapter_of(*_ITEMS),
            "lesson": OWN_LESSON["files"],
            "question": {
                "packed": pack(row_of("five-nodes", 1), []),
                "operation": {"type": "read", "client": "B", "key": "x"},
            },
            "overlays": {"content": CHART},
            "sandbox": {"room": self.stage},
            "<key>": {"proof": BEST_ATTACK},
        }
        return bodies.get(route.rpartition("/")[2])
