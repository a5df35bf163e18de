"""Only its members can read anything from a class. What a class shares is public."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from msgspec import structs

from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, QUESTION, Assigned
from tests.support.classroom import Person, call, chapter_of, code_of, new_class
from tests.support.jobs import wait_until
from tests.support.server import Server
from webapp.app import create_app
from webapp.classroom.commands import CLASS_COMMANDS
from webapp.settings import ServerSettings

Make = Callable[..., Person]

# All HTTP paths that return a room's data.
TELLING = (
    "r/{room}/history",
    "r/{room}/log.jsonl",
    "r/{room}/operations.jsonl",
    "r/{room}/inspect?node=n1",
    "r/{room}/ring?key=x",
    "staleness?room={room}&trials=10",
)


@pytest.fixture
def rooms(server: Server, person: Make) -> dict[str, str]:
    """The class cluster, Anna's copy, a branch of it, and access tokens. Each room has a secret write."""
    one = new_class(server)
    one.go_live()
    teacher = person(one.token)
    teacher.join(teacher.view["stage"])
    teacher.do("write", client="A", key="x", value="secret")
    anna, ben = one.join("Anna"), one.join("Ben")
    student = person(anna)
    teacher.mode("solo")
    student.until(lambda: student.own["mode"] == "solo")
    copy = student.takes_place()
    branch = student.enter("fork", at_us=0)["room"]
    return {
        "class": one.id,
        "stage": teacher.view["stage"],
        "copy": copy,
        "branch": branch,
        "teacher": one.token,
        "anna": anna,
        "ben": ben,
        "viewer": one.projector,
    }


def reads(server: Server, path: str, token: str | None) -> str:
    """Return the error code, or "" if the token allows reading this path."""
    answer = call(server, "GET", path, token=token)
    if answer.status == 200:
        return ""
    assert answer.status in (401, 403), (path, answer.status)
    assert "secret" not in answer.text
    return str(answer.error["code"])


def test_reading_a_room_over_http_needs_the_right_token(server: Server, rooms: dict[str, str]) -> None:
    visitor = new_class(server)
    other = visitor.join("Anna")
    for place in ("stage", "copy", "branch"):
        for path in TELLING:
            url = path.format(room=rooms[place])
            for nobody in (None, other, visitor.token):
                assert reads(server, url, nobody) == "not_in_class", (url, nobody)
            assert reads(server, url, "garbage") == "bad_token"
        # All paths use the same check, so test the rest with the cheapest one.
        url = f"r/{rooms[place]}/log.jsonl"
        assert reads(server, url, rooms["teacher"]) == ""
        assert reads(server, url, rooms["anna"]) == ""
        for who in ("ben", "viewer"):
            assert reads(server, url, rooms[who]) == ("" if place == "stage" else "not_your_room")
    for path in TELLING:
        assert reads(server, path.format(room=rooms["stage"]), rooms["ben"]) == "", path


def test_pages_contain_nothing_from_a_room(server: Server, rooms: dict[str, str]) -> None:
    for place in ("stage", "copy"):
        answer = call(server, "GET", f"r/{rooms[place]}")
        assert (answer.status, answer.headers["location"]) == (302, f"/class/{rooms['class']}/live")
        for path in ("embed", "run"):
            assert "secret" not in call(server, "GET", f"{path}/{rooms[place]}").text
    for path in ("teach/{}", "teach/{}/live", "teach/{}/chapter", "class/{}", "class/{}/live", "class/{}/projector"):
        answer = call(server, "GET", path.format(rooms["class"]))
        assert answer.status == 200
        assert "secret" not in answer.text
        assert "Anna" not in answer.text
        assert call(server, "GET", path.format("nosuchclass")).status == 404


def test_outsiders_cannot_enter_over_the_socket(server: Server, person: Make, rooms: dict[str, str]) -> None:
    visitor = new_class(server)
    for outsider in (person(), person(visitor.token), person(visitor.join("Anna"))):
        for place in ("stage", "copy", "branch"):
            for event in ("join", "peek", "copy"):
                assert code_of(outsider.ask(event, {"room": rooms[place]})) == "not_in_class"
        assert not outsider.frames
    free = person()
    free.open()
    for event in ("join", "peek", "copy"):
        assert code_of(free.ask(event, {"room": rooms["stage"]})) == "not_in_class"
    # You can only see a branch tree from inside.
    assert code_of(free.ask("rename", {"room": rooms["branch"], "name": "x"})) == "other_branch_tree"
    visitor.go_live()
    teacher = person(visitor.token)
    assert code_of(teacher.asks("set_stage", room=rooms["stage"])) == "other_class"
    assert code_of(teacher.asks("set_stage", room=free.room)) == "other_class"


def test_students_cannot_make_a_room_of_the_class_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    student = person(rooms["anna"])
    made = student.enter("copy", room=rooms["copy"])["room"]
    branch = student.enter("fork", at_us=0)["room"]
    for room in (made, branch):
        assert reads(server, f"r/{room}/log.jsonl", None) == "not_in_class"
        assert code_of(person().ask("join", {"room": room})) == "not_in_class"


def test_removed_students_get_no_more_messages(server: Server, person: Make, rooms: dict[str, str]) -> None:
    teacher, student, other_tab = person(rooms["teacher"]), person(rooms["anna"]), person(rooms["anna"])
    for tab in (student, other_tab):
        tab.join(rooms["branch"])
    teacher.does("remove_members", members=["m1"])
    for tab in (student, other_tab):
        tab.until(lambda tab=tab: bool(tab.access_errors))
        assert tab.access_errors[0]["code"] == "removed"
        assert code_of(tab.command("crash", node="n1")) == "not_in_a_room"
        assert tab.refused("raise_hand", up=True) == "not_in_class"
        for event in ("join", "peek", "copy"):
            assert code_of(tab.ask(event, {"room": rooms["branch"]})) == "not_in_class"
        assert code_of(tab.enter_class(rooms["anna"])) == "removed"
    frames = len(student.frames)
    teacher.join(rooms["branch"])
    teacher.do("write", client="A", key="x", value="secret")
    teacher.until(lambda: any(operation["value"] == "secret" for operation in teacher.operations()))
    assert len(student.frames) == frames
    assert reads(server, f"r/{rooms['copy']}/log.jsonl", rooms["anna"]) == "removed"


def test_a_shared_recording_is_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    teacher = person(rooms["teacher"])
    stage = teacher.join(rooms["stage"])["room"]
    # Make all commands different, so that the log doesn't compress into a link.
    for number in range(2, 202):
        noise = {"loss": 1 / number, "duplicate": number**0.5 % 1, "reorder": number**0.3 % 1}
        teacher.do("link", source="n1", target="n2", **noise)
    run = teacher.ask("share", {})["run"]
    assert run is not None
    visitor = person()
    assert visitor.ask("peek", {"room": run})["accepted"]
    assert visitor.enter("copy", room=run)["room"] not in (run, stage)
    assert reads(server, f"r/{run}/log.jsonl", None) == ""
    assert code_of(visitor.ask("join", {"room": run})) == "is_recording"
    # Members of this class and of others can see it, too.
    for token in (rooms["ben"], rooms["viewer"], new_class(server).token):
        assert person(token).ask("peek", {"room": run})["accepted"]
        assert reads(server, f"r/{run}/log.jsonl", token) == ""
    # It can't be entered, so it can't become the class cluster.
    assert teacher.refused("set_stage", room=run) == "is_recording"
    assert code_of(teacher.ask("join", {"room": run})) == "is_recording"
    assert person(rooms["teacher"]).view["stage"] == stage


def test_viewers_see_only_the_class_cluster(server: Server, person: Make, rooms: dict[str, str]) -> None:
    viewer = person(rooms["viewer"])
    viewer.join(rooms["stage"])
    assert viewer.own["role"] == "viewer"
    assert viewer.rows == []
    for place in ("copy", "branch"):
        assert code_of(viewer.ask("peek", {"room": rooms[place]})) == "not_your_room"
    teacher = person(rooms["teacher"])
    token = teacher.does("replace_link")["token"]
    assert person(token).own["role"] == "teacher"
    assert person(rooms["anna"]).own["name"] == "Anna"
    viewer.until(lambda: bool(viewer.access_errors))
    assert viewer.access_errors[0]["code"] == "revoked"
    assert code_of(viewer.ask("resync", {})) == "not_in_a_room"
    assert code_of(viewer.enter_class(rooms["viewer"])) == "revoked"


# The endpoints that need no token. Pages have no data, and the rest check a code, a list of tokens, or an account.
OPEN = {"POST /classes", "POST /classes/mine", "POST /classes/find", "POST members", "GET /account/classes"}
OPEN_PAGES = ("GET /teach", "GET /class/", "GET /join")

# All other endpoints and commands are only for teachers.
FOR_EVERYONE = {"GET item"}
FOR_STUDENTS = {
    "GET assignments", "GET assignments/<chapter>/<key>", "POST assignments/<chapter>/<key>", "POST solutions/<key>",
    "set_student_id", "request_place", "vote", "raise_hand", "answer_message",
}  # fmt: skip
ROLE_ERRORS = {"teacher": "students_only", "student": "teachers_only", "viewer": "viewers_cannot_act"}

# A valid value for each field that a command requires.
FIELDS: dict[str, Any] = {
    "title": "Mine", "door": "closed", "numbers": [100], "member": "m1", "into": "m3", "members": ["m1"], "name": "Eve",
    "student_id": "1", "chapter": CHAPTER, "due_ms": 1, "place": 0, "mode": "watch", "room": "nosuchroom",
    "phase": "running", "number": 1, "choice": 0, "up": True, "reply": "correct",
}  # fmt: skip


class Guarded:
    """A live class with an assignment, and tokens for it.

    Attributes:
        valid: A token for each role.
        invalid: The error code for each token that gives no access by HTTP.
    """

    def __init__(self, server: Server) -> None:
        self.known = known = Assigned(server).known
        student, removed, _ = map(known.join, ("Anna", "Ben", "Cleo"))
        known.do("remove_members", members=["m2"])
        revoked = known.token, known.projector
        known.token = known.do("replace_link")["token"]
        known.do("go_to_item", chapter=CHAPTER, place=1)
        self.other = other = new_class(server)
        self.foreign = other.token, other.projector, other.join("Anna")
        self.valid = {"teacher": known.token, "student": student, "viewer": known.projector}
        self.invalid = {"": "not_in_class", removed: "removed"} | dict.fromkeys(revoked, "revoked")
        self.invalid |= dict.fromkeys((*self.foreign, known.token[:-4] + "AAAA"), "bad_token")

    def refusals(self, action: str) -> dict[str, str]:
        """Return the error code for each token that may not do this."""
        allowed = {"student" if action in FOR_STUDENTS else "teacher"}
        others = () if action in FOR_EVERYONE else self.valid.keys() - allowed
        return self.invalid | {self.valid[role]: ROLE_ERRORS[role] for role in others}

    def contents(self) -> object:
        exported = self.known.ask("GET", "export")
        return exported["log"], [room["log"] for room in exported["rooms"]]


def test_every_endpoint_refuses_everyone_who_may_not_use_it(server: Server, tmp_path: Path) -> None:
    app, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    site.close()
    endpoints = {
        f"{method} {re.sub('^/classes/<class_id>/?', '', rule.rule)}"
        for rule in app.url_map.iter_rules()
        if rule.endpoint.startswith(("classroom.", "assignments.")) or "<class_id>" in rule.rule
        for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}
    }
    assert endpoints > OPEN | FOR_EVERYONE | {action for action in FOR_STUDENTS if " " in action}
    guarded = Guarded(server)
    before = guarded.contents()
    bodies = {"commands": {"command": {"type": "end_live"}}, "chapters": chapter_of(), "chapters/c1": chapter_of()}
    for endpoint in sorted(one for one in endpoints - OPEN if not one.startswith(OPEN_PAGES)):
        method, path = endpoint.split(" ")
        values = {"chapter": CHAPTER, "chapter_id": CHAPTER, "member": "m1"}
        values["key"] = QUESTION if method == "GET" else ATTACK
        path = path.replace("<", "{").replace(">", "}").format_map(values)
        body = bodies.get(path, {"proof": BEST_ATTACK}) if method == "POST" else None
        for token, code in guarded.refusals(endpoint).items():
            answer = guarded.known.call(method, path, body, token)
            if path == "account":
                assert answer.status == 404, "this site has no accounts"
            else:
                assert (answer.status, answer.error["code"]) == (403, code), endpoint
    assert guarded.contents() == before


def test_every_command_refuses_everyone_who_may_not_send_it(server: Server, person: Make) -> None:
    guarded = Guarded(server)
    # A connection whose token was refused is in no class. The others are in their own.
    lines = {token: person() for token in (*guarded.invalid, *guarded.valid.values())}
    for token, line in lines.items():
        answer = line.enter_class(token) if token else {"accepted": False, "error": {"code": "not_in_class"}}
        assert token in (*guarded.valid.values(), *guarded.foreign) or code_of(answer) == guarded.invalid[token]
    wait_until(lambda: guarded.known.ask("GET", "results")["students"][0]["attended"])
    before = guarded.contents()
    for command in CLASS_COMMANDS:
        kind = str(command.__struct_config__.tag)
        values = FIELDS | {"step": "guess" if kind == "go_to_step" else 0}
        fields = {one.name: values[one.name] for one in structs.fields(command) if one.required}
        for token, code in guarded.refusals(kind).items():
            answer = guarded.known.call("POST", "commands", {"command": {"type": kind, **fields}}, token)
            assert (answer.status, answer.error["code"]) == (403, code), kind
            if token not in guarded.foreign:
                assert lines[token].refused(kind, **fields) == ("not_in_class" if token in guarded.invalid else code)
            elif kind != "replace_link":
                lines[token].asks(kind, **fields)
    assert guarded.contents() == before
    assert not lines[guarded.valid["student"]].own["hand"]
