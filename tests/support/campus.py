"""The whole site in this process, and the test Moodle, on one clock that the test controls."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

from werkzeug.test import TestResponse

from tests.support.lti import register
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle import Moodle
from tests.support.moodle.claims import LTI
from tests.support.moodle.model import Json, Tool
from tests.support.oidc_provider import rsa_key
from tests.support.school import run_once
from tests.support.server import UNLIMITED, create_database
from webapp.app import create_app
from webapp.assignments.hand_ins import HandIns
from webapp.classroom.registry import Classes
from webapp.lti.grades import Reconciler
from webapp.lti.invitations import invite
from webapp.settings import from_environment
from webapp.store.platform_store import PlatformStore

ADDRESS = "http://127.0.0.1:5000"
IN_FRAME = {"Sec-Fetch-Dest": "iframe", "Accept": "text/html"}


class Campus:
    """Requests come from a frame without cookies. Nothing happens in the background until you call ``work``."""

    def __init__(self, folder: Path, moodle: Moodle, settings: dict[str, str] = UNLIMITED) -> None:
        self.folder = folder
        self.moodle = moodle
        self.now_s = int(time.time())
        moodle.now = lambda: self.now_s
        moodle.fetch_keys = lambda url: self.send("GET", url).json
        self.settings = settings | {"QUORUMSCOPE_DATA": str(folder), "QUORUMSCOPE_SITE": ADDRESS}
        create_database(folder)
        self._start()

    def _start(self) -> None:
        with patch("webapp.classroom.views.wall_ms", lambda: 1000 * self.now_s):
            self.app, self.site = create_app(from_environment(self.settings), "threading")
        # Child processes take too long to start.
        self.site[Classes].run_job = run_once
        self.site.add(HandIns(self.site[Classes], run_once, b"secret"))
        self.site.reserved_pool.warm = lambda: None
        self.reconciler = self.site[Reconciler]

    def restart(self) -> None:
        self.site.close()
        self._start()

    def work(self) -> None:
        """Do what's due."""
        self.reconciler.tick()
        self.reconciler.run_due()

    def send(self, method: str, url: str, **options: Any) -> TestResponse:
        client = self.app.test_client(use_cookies=False)
        return client.open(url.removeprefix(ADDRESS), ADDRESS, method=method, buffered=True, **options)

    def ask(self, method: str, path: str, token: str = "", body: object = None) -> Any:
        """Send a request that must succeed, and return its JSON or its text."""
        answer = self.send(method, path, json=body, headers={"Authorization": f"Bearer {token}"})
        assert answer.status_code == 200, answer.text
        return answer.json if answer.is_json else answer.text

    def register_by_hand(self, client_id: str | None = None) -> Tool:
        tool = self.moodle.add_tool(ADDRESS, client_id)
        self.settings |= register(self.folder, self.moodle.settings(tool))
        self.restart()
        return tool

    def register_by_address(self, client_id: str | None = None) -> Tool:
        # Making a new key would take longer than most tests.
        if self.site[PlatformStore].private_key() is None:
            self.site[PlatformStore].add_private_key(rsa_key("tool").as_pem(private=True))
        invitation = invite(self.site[PlatformStore], self.site.secret("lti"))
        self.ask("GET", self.moodle.registration_url(f"{ADDRESS}/lti/register?invitation={invitation}", client_id))
        return self.moodle.activate()

    def launch(self, claims: Json) -> TestResponse:
        headers = IN_FRAME | {"Origin": self.moodle.url, "Sec-Fetch-Site": "cross-site"}
        is_window = claims[f"{LTI}/launch_presentation"].get("document_target") == "window"
        if is_window:
            headers["Sec-Fetch-Dest"] = "document"
        action, fields = self.moodle.login(claims)
        login = self.send("POST", action, data=fields, headers=headers)
        if is_window:
            headers["Cookie"] = login.headers["Set-Cookie"].partition(";")[0]
        action, fields = self.moodle.authorize(login.location)
        return self.post(action, fields, headers)

    def post(self, url: str, fields: Json, headers: dict[str, str] = IN_FRAME) -> TestResponse:
        """Send a form, and follow it to its class's worker."""
        answer = self.send("POST", url, data=fields, headers=headers)
        return self.post(answer.location, fields, headers) if answer.status_code == 307 else answer

    def page(self, claims: Json) -> TeacherPage:
        return TeacherPage(self.launch(claims), self.post)


@contextmanager
def open_campus(platform: type[Moodle] = Moodle) -> Iterator[Campus]:
    with TemporaryDirectory() as folder, platform() as moodle:
        campus = Campus(Path(folder), moodle)
        try:
            yield campus
        finally:
            campus.site.close()
