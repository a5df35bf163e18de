"""Export and erase a student or a class, also one that version 1.0 made."""

import json
import re
import subprocess
from contextlib import nullcontext
from typing import Any

import msgspec
import pytest
from itsdangerous import URLSafeSerializer

from engine.model.commands import CompareAndSet, Configure, EnterLine, Read, Write
from engine.model.outcomes import Refused
from tests.support.assignments import EXERCISE, ITEMS
from tests.support.classroom import Class, Person, call, code_of, new_class, post
from tests.support.school import SANDBOX, Hall
from tests.support.server import CONSOLE, Server
from webapp.classroom.model import commands as c
from webapp.classroom.people import personal_data
from webapp.classroom.people.personal_data import erase_student, log_lines, student_export
from webapp.runs.replay import pack, unpack
from webapp.server.pieces import json_pieces
from webapp.store import sql_store
from webapp.store.log_store import ClassEntry, ClassRow
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

# What the student has typed, under two names.
TYPED = ("Zerberine", "Weißmüller", "S-4711", "quetzal", "axolotl", "a secret")


def mine(server: Server, *tokens: str) -> Any:
    return post(server, "classes/mine", {"tokens": tokens})


def stored(hall: Hall) -> bytes:
    return b"".join(path.read_bytes() for path in hall.folder.iterdir())


@pytest.fixture
def busy(hall: Hall) -> Hall:
    """A class in which m1 and m3 are one student, and Kim is m2."""
    first, kim, second = map(hall.join, (TYPED[0], "Kim", TYPED[1]))
    hall.do(second, c.SetStudentId("S-4711"))
    chapter = hall.save(*ITEMS, {"kind": "question", "title": "Zerberine " * 28, "notes": "Ask WEISSMÜLLER"})
    hall.teach(c.Assign(chapter, 2**41), c.GoToItem(chapter, len(ITEMS)))
    for choice, (student, source) in enumerate(((first, "quetzal"), (kim, "kiwi"), (second, "axolotl"))):
        hall.hand_in(student, chapter, EXERCISE, {"type": "code", "source": source, "passes": True})
        hall.do(student, c.Vote(1, choice))
    hall.teach(c.AdvanceQuestion("answered"), SANDBOX, c.SetMode("together"))
    for student, client, value in ((second, "A", "a secret"), (kim, "B", "hello Zerberine")):
        hall.site.rooms.submit(hall.place(student), student.actor, Write(client, "x", value))
    hall.teach(c.SetMode("solo"))
    for student in (first, kim, second):
        hall.place(student)
    hall.teach(c.MergeMembers("m3", "m1"))
    return hall


@pytest.mark.parametrize("member", ["m1", "m3"])
def test_a_student_is_exported_and_erased_with_both_of_their_names(busy: Hall, member: str) -> None:
    rooms = busy.classes.store.class_room_ids(busy.id)
    logs = ((room, busy.site.rooms.log(room)[1]) for room in rooms)
    lines = log_lines(busy.classes.store, busy.id)
    exported = b"".join(json_pieces(student_export(busy.state, busy.id, member, lines, logs))).decode()
    assert [text for text in (*TYPED, "Kim", "kiwi", "hello") if text in exported] == [*TYPED]

    copies = dict(busy.state.live.copies)
    for _ in range(2):
        busy.erase(member)
    left = stored(busy)
    assert [text for text in (*TYPED, "WEISSMÜLLER", copies["m1"], copies["m3"]) if text.encode() in left] == []
    busy.restart()
    (kim,) = busy.state.people.students
    assert (len(kim.hand_ins), busy.state.lectures.room_of("m2")) == (1, copies["m2"])
    assert sorted(busy.state.lectures.polls[0].choices.values()) == [0, 1, 2]
    written = [json.loads(entry.command).get("value") for entry in busy.site.rooms.log(copies["m2"])[1]]
    assert [value[:5] for value in written if value] == ["anon_", "anon_"]
    for gone in ("m1", "m3"):
        with pytest.raises(Refused, match="removed"):
            busy.classes.access(busy.classes.link(busy.id, busy.state, "student", gone))
    busy.teach(c.GoToItem("c1", len(ITEMS)))
    assert busy.sees(busy.viewer).poll.text.startswith("student-1 ")


@pytest.mark.parametrize("writes_at_once", [1, personal_data.WRITES_AT_ONCE])
def test_a_value_that_a_student_wrote_is_also_erased_from_the_choices_of_a_question(
    hall: Hall, monkeypatch: pytest.MonkeyPatch, writes_at_once: int
) -> None:
    monkeypatch.setattr(personal_data, "WRITES_AT_ONCE", writes_at_once)
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.SetMode("together"))
    hall.site.rooms.submit(hall.place(anna), anna.actor, Write("A", "x", "call 555 0123"))
    hall.teach(c.AskQuestion(Read("B", "x")))
    assert "call 555 0123" in hall.sees(anna).poll.choices
    hall.erase("m1")
    assert b"555 0123" not in stored(hall)
    hall.restart()
    (stand_in,) = logged(hall, hall.state.lectures.stage, "value")
    assert stand_in in hall.sees(hall.viewer).poll.choices


def test_a_students_value_is_erased_from_a_chapters_sandbox_and_others_keep_their_points(hall: Hall) -> None:
    anna, ben = hall.fill(2)
    hall.teach(SANDBOX, c.SetMode("together"))
    hall.site.rooms.submit(hall.place(anna), anna.actor, Write("A", "x", "call 555 0123"))
    row, entries = hall.site.rooms.log(hall.state.lectures.stage)
    packed = pack(msgspec.structs.replace(row, clock_us=row.clock_us + 500_000), entries)
    question = {"kind": "question", "packed": packed, "operation": Read("B", "x")}
    chapter = hall.save({"kind": "sandbox", "packed": packed}, question)
    hall.teach(c.Assign(chapter, 2**41))
    (key,) = hall.state.coursework.assigned(chapter)
    hall.hand_in(ben, chapter, key, {"type": "choice", "choice": "call 555 0123"})
    hall.erase(anna.actor)
    assert b"555 0123" not in stored(hall)
    hall.restart()
    for item in hall.state.coursework.chapters[chapter].items:
        assert "555 0123" not in str(unpack(msgspec.to_builtins(item)["packed"]))
    (answered,) = hall.hand_ins.earlier(ben, chapter, key)
    right = hall.hand_ins.question(ben, chapter, key)[0]["answer"]["right"]
    assert (answered.outcome, answered.answer) == ("solved", right)
    assert hall.refused(hall.teacher, c.RestoreMember(anna.actor)) == "unknown_member"


def logged(hall: Hall, room: str, field: str) -> list[str]:
    commands = [json.loads(entry.command) for entry in hall.site.rooms.log(room)[1]]
    return [command[field] for command in commands if field in command]


@pytest.mark.parametrize("operation", [Read("B", "zelda_S4711"), Write("B", "zelda_S4711", "pear")], ids=repr)
def test_a_name_is_erased_from_a_key_whoever_uses_it(hall: Hall, operation: Read | Write) -> None:
    zelda = hall.join("Zelda Quux")
    hall.do(zelda, c.SetStudentId("S4711"))
    hall.teach(SANDBOX, c.SetMode("together"))
    room = hall.place(zelda)
    hall.site.rooms.submit(room, zelda.actor, CompareAndSet("A", operation.key, "fig", expected="Quux"))
    hall.teach(c.SetMode("watch"))
    hall.submit(Read("B", operation.key))
    packed = pack(*hall.site.rooms.log(room))
    chapter = hall.save({"kind": "question", "packed": packed, "operation": operation})
    hall.teach(c.AskQuestion(operation))
    for _ in range(2):
        hall.erase(zelda.actor)
    assert [text for text in (b"zelda", b"quux", b"s4711") if text in stored(hall).lower()] == []
    hall.restart()
    (stand_in,) = set(logged(hall, room, "key"))
    item = msgspec.to_builtins(hall.state.coursework.chapters[chapter].items[0])
    assert item["operation"]["key"] == hall.state.lectures.polls[0].asked.operation.key == stand_in
    assert "zelda" not in str(unpack(item["packed"]))


def test_a_name_is_erased_from_a_consoles_lines_but_a_lessons_own_rows_stay(hall: Hall) -> None:
    ada = hall.join("Ada Quux")
    hall.teach(c.GoToItem("cassandra", 2), c.SetMode("together"))
    room = hall.place(ada)
    line = "UPDATE shop.orders SET cake = '{}' WHERE name = 'ada';"
    hall.site.rooms.submit(room, ada.actor, EnterLine(line.format("for Quux")))
    hall.erase(ada.actor)
    hall.restart()
    (erased,) = logged(hall, room, "text")
    assert re.fullmatch(line.format(r"anon_\w+"), erased)


def test_a_teachers_words_stay_if_they_only_look_like_a_part_of_a_name(hall: Hall) -> None:
    student = hall.join("My Do")
    hall.teach(SANDBOX)
    hall.submit(Write("A", "my_list", "to do"))
    hall.erase(student.actor)
    hall.restart()
    assert [logged(hall, hall.state.lectures.stage, field) for field in ("key", "value")] == [["my_list"], ["to do"]]


@pytest.mark.slow
@pytest.mark.parametrize("steps", range(0, 36, 7))
def test_an_interrupted_erasure_can_be_finished(hall: Hall, steps: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sql_store, "_REWRITES_AT_ONCE", 1)
    anna = hall.join("Zerberine Quux")
    hall.teach(SANDBOX, c.SetMode("together"))
    hall.submit(Configure(n=3, w=2, r=2))
    room = hall.place(anna)
    hall.site.rooms.submit(room, anna.actor, Write("A", "zerberine", "call 555 0123"))
    hall.teach(c.AskQuestion(Read("B", "zerberine")))
    allowed = [nullcontext()] * steps
    with pytest.raises(IndexError):
        erase_student(hall.classes.store, hall.site.store, hall.id, hall.state, "m1", allowed.pop)
    hall.restart()
    hall.erase("m1")
    assert [text for text in (b"555 0123", b"zerberine", b"salt") if text in stored(hall).lower()] == []
    hall.restart()
    assert set(logged(hall, room, "key")) == {hall.state.lectures.polls[0].asked.operation.key}


def test_a_worker_that_has_only_read_the_class_forgets_an_erased_student(hall: Hall) -> None:
    hall.join("Anna")
    reader = hall.restart()
    assert reader.state(hall.id).people.members["m1"].name == "Anna"
    hall.restart()
    hall.erase("m1")
    assert reader.state(hall.id).people.members["m1"].name == "student-1"


def test_a_deleted_class_is_erased_from_the_file(busy: Hall) -> None:
    other = busy.open()[0]
    assert all(text.encode() in stored(busy) for text in TYPED)
    busy.classes.delete(busy.id)
    assert not any(text.encode() in stored(busy) for text in (*TYPED, busy.id))
    assert ("teacher", "unknown_class") in busy.out
    assert (busy.classes.state(other).title, busy.site.count("rooms")) == ("Quorums", 1)


def test_a_teacher_exports_and_deletes_by_http(server: Server) -> None:
    own_class, other = new_class(server), new_class(server)
    anna, _ = own_class.join("Anna"), own_class.join("Ben")
    assert "Anna" in own_class.call("GET", "members/m1").text
    assert own_class.call("DELETE", "members/m9").error["code"] == "unknown_member"
    assert own_class.ask("DELETE", "members/m1") == {"deleted": "m1"}
    assert own_class.call("GET", "assignments", token=anna).error["code"] == "removed"
    answer = own_class.call("GET", "export")
    exported = json.loads(answer.content)
    assert "no-store" in answer.headers["cache-control"]
    assert [line["event"]["name"] for line in exported["log"] if "name" in line["event"]] == ["student-1", "Ben"]
    assert (exported["class"]["id"], len(exported["rooms"])) == (own_class.id, 1)
    assert mine(server, own_class.token)[0] == {"id": own_class.id, "title": "Quorums", "members": 1}
    assert own_class.ask("DELETE") == {"deleted": own_class.id}
    listed = mine(server, own_class.token, other.token, "nonsense")
    assert [answer.get("error", {}).get("code") for answer in listed] == ["unknown_class", None, "bad_token"]
    assert call(server, "GET", f"teach/{own_class.id}").status == 404


@pytest.mark.slow
def test_a_class_of_version_1_0_is_refused_and_the_operator_can_delete_it(server: Server) -> None:
    logs = SqlLogStore(open_file(server.data_dir / "rooms.sqlite3"))
    store, old = SqlClassStore(logs), Class(server, "old-class", "CDFGHJ", "")
    room = new_class(server).ask("GET", "export")["rooms"][0]["id"]
    store.create_class(ClassRow(old.id, old.code))
    opened = json.dumps({"type": "class_opened", "title": "Old", "room": room})
    store.rewrite_class(old.id, [ClassEntry(1, 1, "owner", room, 0, opened)])
    signer = URLSafeSerializer(store.secret("class tokens"), salt="class")
    logs.close()
    for holder in (["v", 0], ["m", "m1"]):
        token = str(signer.dumps([old.id, *holder]))
        assert old.call("GET", token=token).error["code"] == "class_outdated"
        assert mine(server, token)[0]["error"]["code"] == "class_outdated"
        with Person(server) as someone:
            assert code_of(someone.enter_class(token)) == "class_outdated"
    assert old.call("POST", "members", {"code": old.code, "name": "Anna"}).error["code"] == "class_outdated"
    command = [str(CONSOLE), "classes", "delete", "--yes", old.id]
    subprocess.run(command, env=server.environment, capture_output=True, check=True)
    assert post(server, "classes/find", {"code": old.code})["error"]["code"] == "unknown_code"
