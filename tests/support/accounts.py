"""A visitor's browser, reduced to forms and cookies."""

import re
from collections.abc import Callable
from typing import Any

from argon2 import PasswordHasher
from flask import Flask, session
from werkzeug.test import TestResponse

from webapp.accounts.accounts import Accounts, new_account_id
from webapp.accounts.views import begin_session
from webapp.i18n.text_validation import lookalike_key
from webapp.store.account_store import AccountRow

PASSWORD = "correct horse battery"
# Use cheap parameters. Hashing with the site's own takes a fifth of a second.
HASHED = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1).hash(PASSWORD)


class Person:
    """A visitor who keeps cookies and submits forms with the hidden fields of the last page."""

    def __init__(self, app: Flask, address: str = "10.0.0.1") -> None:
        self.client = app.test_client()
        self.address = address
        self.page = ""

    def get(self, path: str, **headers: str) -> TestResponse:
        return self._seen(self.client.get(path, headers=headers, environ_base={"REMOTE_ADDR": self.address}))

    def post(self, path: str, **fields: str) -> TestResponse:
        """Submit the form and follow the redirect."""
        hidden = {"form_token": self.form_token} | fields
        return self._seen(self.client.post(path, data=hidden, environ_base={"REMOTE_ADDR": self.address}))

    def ask(self, path: str, method: str = "GET", token: str | None = None, **body: Any) -> TestResponse:
        """Send a request like the page's scripts do."""
        headers = {"Accept": "application/json"} | ({} if token is None else {"Authorization": f"Bearer {token}"})
        return self.client.open(path, method=method, json=body or None, headers=headers)

    def _seen(self, answer: TestResponse) -> TestResponse:
        self.page = answer.text
        return answer

    @property
    def form_token(self) -> str:
        found = re.search(r'name="form_token" value="([^"]+)"', self.page)
        return found[1] if found else ""

    @property
    def problem(self) -> str:
        """The error message on the page."""
        return " ".join(re.findall(r'<p class="problem"[^>]*>([^<]+)</p>', self.page))

    @property
    def name(self) -> str | None:
        """The name of the signed-in account."""
        self.get("/account")
        found = re.search(r"You’re signed in as (.*?)\.</p>", self.page)
        return found[1] if found else None

    def sign_up(self, name: str, password: str = PASSWORD, **more: str) -> TestResponse:
        self.get("/account/sign-up")
        return self.post("/account/sign-up", name=name, password=password, **more)

    def sign_in(self, name: str, password: str = PASSWORD, **more: str) -> TestResponse:
        self.get("/account")
        return self.post("/account", name=name, password=password, **more)

    def start_class(self, title: str = "Monday") -> dict[str, Any]:
        answer = self.ask("/classes", "POST", title=title)
        assert answer.status_code == 200, answer.text
        body: dict[str, Any] = answer.json
        return body

    def classes(self) -> dict[str, str]:
        """The account's classes: their IDs, and their teachers' access tokens."""
        answer = self.ask("/account/classes")
        assert answer.status_code == 200, answer.text
        return {entry["id"]: entry["token"] for entry in answer.json["classes"]}

    def enter(self, name: str, account_id: str | None = None) -> Person:
        """Create an account and its session directly, without the cost of a password."""
        row = AccountRow(account_id or new_account_id(), name, HASHED)
        self.client.application.extensions["site"][Accounts].store.add_account(row, lookalike_key(name))
        with self.client.application.test_request_context(), self.client.session_transaction() as stored:
            begin_session(row)
            stored.update(session)
            stored.permanent = True
        return self


MakeSite = Callable[..., Flask]
