"""An access token only opens what it was made for, however it's sent, and the server never stores tokens.

``tests/webapp/classroom`` tests the tokens themselves. These tests use them on a real server.
"""

import base64
import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from itsdangerous import URLSafeSerializer

from tests.support.classroom import Person, call, code_of, new_class
from tests.support.foreign_requests import ask
from tests.support.server import Server
from webapp.classroom.access import TOKEN_MAX, Access, Tokens

Make = Callable[..., Person]


class School:
    """Two classes with members in every role, and a deleted one."""

    def __init__(self, server: Server, person: Make) -> None:
        self.one, self.other, gone = new_class(server), new_class(server), new_class(server)
        owner = person(self.one.token)
        self.tokens = {
            "owner": self.one.token,
            "assistant": owner.does("invite", link="assistant")["token"],
            "viewer": owner.does("invite", link="viewer")["token"],
            "student": self.one.join("Anna"),
        }
        self.others = [self.other.token, self.other.join("Anna")]
        self.of_deleted = [gone.token, gone.join("Anna")]
        assert call(server, "DELETE", f"classes/{gone.id}", token=gone.token).status == 200
        self.revoked = self.tokens["assistant"]
        self.tokens["assistant"] = owner.does("revoke", link="assistant")["token"]
        self.removed = self.one.join("Ben")
        owner.does("remove_member", member="m2")


@pytest.fixture
def school(server: Server, person: Make) -> School:
    return School(server, person)


def payload(token: str) -> Any:
    text = token.partition(".")[0]
    return json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))


def with_payload(token: str, claims: Any) -> str:
    text = base64.urlsafe_b64encode(json.dumps(claims, separators=(",", ":")).encode()).decode().rstrip("=")
    return f"{text}.{token.rpartition('.')[2]}"


def forged(school: School) -> Iterator[str]:
    """Forged tokens, each close to a real one."""
    tokens, here = school.tokens, school.one.id
    student, owner = tokens["student"], tokens["owner"]
    # Change a student's token into that of another student, an assistant, the owner, or a member of another class.
    for claims in (
        [here, "m", "m3"],
        [here, "o", 0],
        [here, "a", 1],
        [school.other.id, "m", "m1"],
        [here, "m", "owner"],
    ):
        assert claims != payload(student)
        yield with_payload(student, claims)
    yield with_payload(tokens["assistant"], [here, "a", 0])
    yield with_payload(tokens["viewer"], [here, "o", 0])
    # Combine one token's payload with another's signature.
    yield f"{owner.partition('.')[0]}.{student.rpartition('.')[2]}"
    yield f"{student.partition('.')[0]}.{school.others[1].rpartition('.')[2]}"
    # Shorten it, extend it, or write it differently.
    yield from (
        owner[:-1],
        owner[:-8],
        owner[1:],
        owner.partition(".")[0],
        f"{owner.partition('.')[0]}.",
        owner.swapcase(),
    )
    yield from (owner + "A", f"{owner}.{owner}", owner.replace(".", ".."), f".{owner}", "x" * TOKEN_MAX)
    # Sign with another site's secret, with none, or for another purpose.
    for secret in (b"", b"another site's secret", b"class", b"\0" * 32):
        yield Tokens(secret).sign(Access(here, "owner"))
    yield str(URLSafeSerializer("dev").dumps([here, "o", 0]))
    yield base64.urlsafe_b64encode(json.dumps([here, "o", 0]).encode()).decode()


def over_http(server: Server, school: School, token: str) -> tuple[int, str]:
    """Request everything that a class offers. Return the answer, which must always be the same."""
    answers = set()
    for method, what in (
        ("GET", "report.json"),
        ("GET", "export"),
        ("GET", "report.csv"),
        ("POST", "replay"),
        ("DELETE", ""),
    ):
        answer = call(server, method, f"classes/{school.one.id}/{what}".rstrip("/"), token=token)
        answers.add((answer.status, str(answer.error["code"])))
    (answer_of_all,) = answers
    return answer_of_all


def test_a_forged_token_opens_nothing(server: Server, person: Make, school: School) -> None:
    nobody, bystander = person(), person(school.tokens["student"])
    for token in forged(school):
        assert code_of(nobody.enter_class(token)) == "bad_token", token
        assert over_http(server, school, token) == (403, "bad_token"), token
        # A failed attempt doesn't end your own access.
    assert (
        code_of(bystander.enter_class(with_payload(school.tokens["student"], [school.one.id, "o", 0]))) == "bad_token"
    )
    assert bystander.does("raise_hand", up=True)["accepted"]
    assert bystander.refused("rename_class", title="Mine now") == "teachers_only"
    assert nobody.refused("raise_hand", up=True) == "not_in_class"


def test_a_revoked_token_says_why(server: Server, person: Make, school: School) -> None:
    nobody = person()
    for token, code, status in (
        (school.revoked, "revoked", 403),
        (school.removed, "removed", 403),
        *((token, "unknown_class", 404) for token in school.of_deleted),
    ):
        assert code_of(nobody.enter_class(token)) == code
        assert over_http(server, school, token) == (status, code)
    known = json.loads(
        call(server, "POST", "classes/mine", {"tokens": [school.revoked, school.tokens["assistant"]]}).content
    )
    assert [one.get("role") or one["error"]["code"] for one in known] == ["revoked", "assistant"]


def test_a_valid_token_opens_what_it_was_made_for(server: Server, person: Make, school: School) -> None:
    for role, token in school.tokens.items():
        assert person(token).own["role"] == role
    for token in school.others:
        assert over_http(server, school, token) == (403, "bad_token")
    # Students and viewers can't read the teachers' documents.
    for role in ("student", "viewer"):
        status, code = over_http(server, school, school.tokens[role])
        assert (status, code) in {(403, "teachers_only"), (403, "owner_only"), (403, "viewers_cannot_act")}, role


def test_tokens_work_only_in_the_header(server: Server, school: School) -> None:
    """URLs appear in logs and on screens, and browsers add cookies to any request. So tokens don't work there."""
    token = school.tokens["owner"]
    report = f"classes/{school.one.id}/report.json"
    assert ask(server, report, Authorization=f"Bearer {token}").status == 200
    for path in (f"{report}?token={token}", f"{report}?owner={token}", f"{report}?access_token={token}"):
        assert ask(server, path).status in (400, 403), path
    for headers in (
        {"Cookie": f"token={token}; owner={token}; session={token}; quorumscope_session={token}"},
        {"Authorization": token},
        {"Authorization": f"Basic {base64.b64encode(f'owner:{token}'.encode()).decode()}"},
        {"Authorization": f"bearer{token}"},
        {"X_Key": token},
    ):
        assert ask(server, report, **headers).status == 403, headers


def test_tokens_are_never_stored(server: Server, school: School) -> None:
    secrets = [*school.tokens.values(), *school.others, *school.of_deleted, school.revoked, school.removed]
    for token in secrets:
        call(server, "GET", f"classes/{school.one.id}/report.json", token=token)
        call(server, "POST", "classes/mine", {"tokens": [token], "more": 1})
    assert not [token for token in secrets if token in server.errors]
    # The database says who is in which class, but has no tokens. The server computes them each time.
    stored = b"".join(path.read_bytes() for path in Path(server.data_dir).iterdir() if path.is_file())
    assert stored
    assert not [token for token in secrets if token.rpartition(".")[2].encode() in stored]
