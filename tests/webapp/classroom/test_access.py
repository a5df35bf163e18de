"""Only its members can read anything from a class. What a class shares is public."""

from collections.abc import Callable

import pytest

from tests.support.classroom import Person, call, code_of, new_class
from tests.support.server import UNLIMITED, Server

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

# The test sends hundreds of commands, to make the log too long for a link.
SETTINGS = UNLIMITED


@pytest.fixture
def rooms(server: Server, person: Make) -> dict[str, str]:
    """The class cluster, Anna's copy, a branch of it, and access tokens. Each room has a secret write."""
    one = new_class(server)
    owner = person(one.token)
    owner.join(owner.view["stage"])
    owner.do("write", client="A", key="x", value="secret")
    anna, ben = one.join("Anna"), one.join("Ben")
    student = person(anna)
    owner.mode("solo")
    copy = student.takes_place()
    branch = student.enter("fork", at_us=0)["room"]
    return {
        "class": one.id,
        "stage": owner.view["stage"],
        "copy": copy,
        "branch": branch,
        "owner": one.token,
        "anna": anna,
        "ben": ben,
        "viewer": owner.does("invite", link="viewer")["token"],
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
        assert reads(server, url, rooms["owner"]) == ""
        assert reads(server, url, rooms["anna"]) == ""
        for who in ("ben", "viewer"):
            assert reads(server, url, rooms[who]) == ("" if place == "stage" else "not_your_room")
    for path in TELLING:
        assert reads(server, path.format(room=rooms["stage"]), rooms["ben"]) == "", path


def test_pages_contain_nothing_from_a_room(server: Server, rooms: dict[str, str]) -> None:
    for place in ("stage", "copy"):
        answer = call(server, "GET", f"r/{rooms[place]}")
        assert (answer.status, answer.headers["location"]) == (302, f"/class/{rooms['class']}")
        for path in ("embed", "run"):
            assert "secret" not in call(server, "GET", f"{path}/{rooms[place]}").text
    for path in ("teach/{}", "class/{}", "class/{}/board"):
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
    owner = person(visitor.token)
    assert code_of(owner.asks("set_stage", room=rooms["stage"])) == "other_class"
    assert code_of(owner.asks("set_stage", room=free.room)) == "other_class"


def test_students_cannot_make_a_room_of_the_class_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    """A student can't make one of the class's rooms public."""
    student = person(rooms["anna"])
    made = student.enter("copy", room=rooms["copy"])["room"]
    branch = student.enter("fork", at_us=0)["room"]
    for room in (made, branch):
        assert reads(server, f"r/{room}/log.jsonl", None) == "not_in_class"
        assert code_of(person().ask("join", {"room": room})) == "not_in_class"


def test_removed_members_get_no_more_messages(server: Server, person: Make, rooms: dict[str, str]) -> None:
    owner, student, other_tab = person(rooms["owner"]), person(rooms["anna"]), person(rooms["anna"])
    for tab in (student, other_tab):
        tab.join(rooms["branch"])
    owner.does("remove_member", member="m1")
    for tab in (student, other_tab):
        tab.until(lambda tab=tab: bool(tab.access_errors))
        assert tab.access_errors[0]["code"] == "removed"
        assert code_of(tab.command("crash", node="n1")) == "not_in_a_room"
        assert tab.refused("raise_hand", up=True) == "not_in_class"
        for event in ("join", "peek", "copy"):
            assert code_of(tab.ask(event, {"room": rooms["branch"]})) == "not_in_class"
        assert code_of(tab.enter_class(rooms["anna"])) == "removed"
    frames = len(student.frames)
    owner.join(rooms["branch"])
    owner.do("write", client="A", key="x", value="secret")
    owner.until(lambda: any(operation["value"] == "secret" for operation in owner.operations()))
    assert len(student.frames) == frames
    assert reads(server, f"r/{rooms['copy']}/log.jsonl", rooms["anna"]) == "removed"
    owner.until(lambda: [row["name"] for row in owner.rows] == ["Ben"])


def test_a_shared_recording_is_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    owner = person(rooms["owner"])
    stage = owner.join(rooms["stage"])["room"]
    # Make all commands different, so that the log doesn't compress into a link.
    for number in range(2, 202):
        noise = {"loss": 1 / number, "duplicate": number**0.5 % 1, "reorder": number**0.3 % 1}
        owner.do("link", source="n1", target="n2", **noise)
    run = owner.ask("share", {})["run"]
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
    assert owner.refused("set_stage", room=run) == "is_recording"
    assert code_of(owner.ask("join", {"room": run})) == "is_recording"
    assert person(rooms["owner"]).view["stage"] == stage


def test_viewers_see_only_the_class_cluster(server: Server, person: Make, rooms: dict[str, str]) -> None:
    viewer = person(rooms["viewer"])
    viewer.join(rooms["stage"])
    assert viewer.own["role"] == "viewer"
    assert viewer.rows == []
    for place in ("copy", "branch"):
        assert code_of(viewer.ask("peek", {"room": rooms[place]})) == "not_your_room"
    owner = person(rooms["owner"])
    owner.does("revoke", link="viewer")
    viewer.until(lambda: bool(viewer.access_errors))
    assert viewer.access_errors[0]["code"] == "revoked"
    assert code_of(viewer.ask("resync", {})) == "not_in_a_room"
    assert code_of(viewer.enter_class(rooms["viewer"])) == "revoked"


def test_replacing_the_owner_link_disconnects_everyone_else_who_uses_it(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, other_tab = person(one.token), person(one.token)
    owner.join(owner.view["stage"])
    token = owner.does("revoke", link="owner")["token"]
    other_tab.until(lambda: bool(other_tab.access_errors))
    assert code_of(person().enter_class(one.token)) == "revoked"
    assert owner.command("pause")["accepted"], "the room was left"
    owner.does("rename_class", title="Reads")
    owner.until(lambda: owner.view["title"] == "Reads")
    assert not owner.access_errors
    assert person(token).view["title"] == "Reads"
