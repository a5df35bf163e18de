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
from webapp.classroom.model.commands import TOKEN_MAX
from webapp.classroom.people.access import Access, Tokens

Make = Callable[..., Person]


class School:
    """Two classes with members in every role, and a deleted one."""

    def __init__(self, server: Server) -> None:
        self.one, self.other, gone = new_class(server), new_class(server), new_class(server)
        self.revoked = [self.one.token, self.one.projector]
        self.one.token = self.one.do("replace_link")["token"]
        self.tokens = {"teacher": self.one.token, "viewer": self.one.projector, "student": self.one.join("Anna")}
        self.others = [self.other.token, self.other.join("Anna")]
        self.of_deleted = [gone.token, gone.join("Anna")]
        assert gone.call("DELETE").status == 200
        self.removed = self.one.join("Ben")
        self.one.do("remove_members", members=["m2"])


@pytest.fixture(scope="module")
def school(server: Server) -> School:
    return School(server)


def payload(token: str) -> Any:
    text = token.partition(".")[0]
    return json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))


def with_payload(token: str, claims: Any) -> str:
    text = base64.urlsafe_b64encode(json.dumps(claims, separators=(",", ":")).encode()).decode().rstrip("=")
    return f"{text}.{token.rpartition('.')[2]}"


def forged(school: School) -> Iterator[str]:
    """Forged tokens, each close to a real one."""
    tokens, here = school.tokens, school.one.id
    student, teacher = tokens["student"], tokens["teacher"]
    # Change a student's token into that of another student, a teacher, a viewer, or a student of another class.
    for claims in (
        [here, "m", "m3"],
        [here, "t", 1],
        [here, "v", 1],
        [school.other.id, "m", "m1"],
        [here, "m", "teacher"],
    ):
        assert claims != payload(student)
        yield with_payload(student, claims)
    yield with_payload(school.revoked[0], [here, "t", 1])
    yield with_payload(tokens["viewer"], [here, "t", 1])
    # Combine one token's payload with another's signature.
    yield f"{teacher.partition('.')[0]}.{student.rpartition('.')[2]}"
    yield f"{student.partition('.')[0]}.{school.others[1].rpartition('.')[2]}"
    # Shorten it, extend it, or write it differently.
    yield from (
        teacher[:-1],
        teacher[:-8],
        teacher[1:],
        teacher.partition(".")[0],
        f"{teacher.partition('.')[0]}.",
        teacher.swapcase(),
    )
    yield from (teacher + "A", f"{teacher}.{teacher}", teacher.replace(".", ".."), f".{teacher}", "x" * TOKEN_MAX)
    # Sign with another site's secret, with none, or for another purpose.
    for secret in (b"", b"another site's secret", b"class", b"\0" * 32):
        yield Tokens(secret).sign(Access(here, "teacher", None, "1"))
    yield str(URLSafeSerializer("dev").dumps([here, "t", 1]))
    yield base64.urlsafe_b64encode(json.dumps([here, "t", 1]).encode()).decode()


def over_http(school: School, token: str) -> tuple[int, str]:
    """Send some of a teacher's requests. Return the answer, which must always be the same."""
    answers = set()
    for method, what, body in (
        ("GET", "", None),
        ("GET", "results", None),
        ("GET", "export", None),
        ("POST", "commands", {"command": {"type": "set_door", "door": "closed"}}),
        ("DELETE", "", None),
    ):
        answer = school.one.call(method, what, body, token)
        answers.add((answer.status, str(answer.error["code"])))
    (answer_of_all,) = answers
    return answer_of_all


@pytest.mark.slow
def test_a_forged_token_opens_nothing(person: Make, school: School) -> None:
    nobody, bystander = person(), person(school.tokens["student"])
    for token in forged(school):
        assert code_of(nobody.enter_class(token)) == "bad_token", token
        assert over_http(school, token) == (403, "bad_token"), token
    # A failed attempt doesn't end your own access.
    assert (
        code_of(bystander.enter_class(with_payload(school.tokens["student"], [school.one.id, "t", 1]))) == "bad_token"
    )
    assert bystander.does("raise_hand", up=True)["accepted"]
    assert bystander.refused("rename_class", title="Mine now") == "teachers_only"
    assert nobody.refused("raise_hand", up=True) == "not_in_class"


def test_a_revoked_token_says_why(server: Server, person: Make, school: School) -> None:
    nobody = person()
    for token, code in (*((token, "revoked") for token in school.revoked), (school.removed, "removed")):
        assert code_of(nobody.enter_class(token)) == code
        assert over_http(school, token) == (403, code)
    for token in school.of_deleted:
        answer = call(server, "GET", f"classes/{payload(token)[0]}", token=token)
        assert (answer.status, answer.error["code"]) == (404, "unknown_class")
        assert code_of(nobody.enter_class(token)) == "unknown_class"
        assert over_http(school, token) == (403, "bad_token")
    known = json.loads(call(server, "POST", "classes/mine", {"tokens": [school.revoked[0], school.one.token]}).content)
    assert [summary.get("title") or summary["error"]["code"] for summary in known] == ["revoked", "Quorums"]


def test_a_valid_token_opens_what_it_was_made_for(person: Make, school: School) -> None:
    for role, token in school.tokens.items():
        assert person(token).own["role"] == role
    for token in school.others:
        assert over_http(school, token) == (403, "bad_token")
    # Students and viewers can't read the teachers' documents.
    for role, code in (("student", "teachers_only"), ("viewer", "viewers_cannot_act")):
        assert over_http(school, school.tokens[role]) == (403, code)


def test_tokens_work_only_in_the_header(server: Server, school: School) -> None:
    """URLs appear in logs and on screens, and browsers add cookies to any request. So tokens don't work there."""
    token = school.tokens["teacher"]
    results = f"classes/{school.one.id}/results"
    assert ask(server, results, Authorization=f"Bearer {token}").status == 200
    for path in (f"{results}?token={token}", f"{results}?teacher={token}", f"{results}?access_token={token}"):
        assert ask(server, path).status in (400, 403), path
    for headers in (
        {"Cookie": f"token={token}; teacher={token}; session={token}; quorumscope_session={token}"},
        {"Authorization": token},
        {"Authorization": f"Basic {base64.b64encode(f'teacher:{token}'.encode()).decode()}"},
        {"Authorization": f"bearer{token}"},
        {"X_Key": token},
    ):
        assert ask(server, results, **headers).status == 403, headers


def test_tokens_are_never_stored(server: Server, school: School) -> None:
    secrets = [*school.tokens.values(), *school.others, *school.of_deleted, *school.revoked, school.removed]
    for token in secrets:
        call(server, "GET", f"classes/{school.one.id}/results", token=token)
        call(server, "POST", "classes/mine", {"tokens": [token], "more": 1})
    assert not [token for token in secrets if token in server.errors]
    # The database says who is in which class, but has no tokens. The server computes them each time.
    stored = b"".join(path.read_bytes() for path in Path(server.data_dir).iterdir() if path.is_file())
    assert stored
    assert not [token for token in secrets if token.rpartition(".")[2].encode() in stored]
