"""A teacher's own chapters: what's refused, their limits, and who gets their pictures when."""

import gzip
from base64 import b64decode, b64encode
from typing import Any
from urllib.parse import parse_qs

import msgspec
import pytest

from engine.model.commands import Workload
from engine.model.outcomes import Refused
from engine.model.scenario import Scripted
from tests.support.assignments import OWN_EXERCISE
from tests.support.classroom import Class, chapter_of, new_class
from tests.support.school import Hall
from tests.support.server import Server
from webapp.challenges.catalog import BREAK
from webapp.classroom import registry
from webapp.classroom.model import commands as c
from webapp.classroom.model.chapters import BUILT_IN, ITEMS_MAX, PACKED_MAX
from webapp.classroom.own_chapters.checking import NESTING_MAX, NOTES_MAX, PICTURES_MAX
from webapp.classroom.own_chapters.editing import OWN_CHAPTERS_MAX
from webapp.i18n.text_validation import PICTURE_MAX, picture
from webapp.lab.exercises import FILE_MAX
from webapp.runs.replay import pack
from webapp.runs.scenarios import entries_of, row_of

PNG = b"\x89PNG\r\n\x1a\n"
SVG = b'<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>'


def url(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{b64encode(content).decode()}"


def sandbox(rate: int = 0, until_us: int = 0) -> dict[str, Any]:
    script = [Scripted(0, Workload(rate))] if rate else []
    return {"kind": "sandbox", "packed": pack(row_of("five-masters", 1, until_us), entries_of(script))}


PICTURE = {"url": url("png", PNG), "alt": "A ring"}
POLL = {"kind": "question", "title": "Which one?", "picture": PICTURE, "notes": "Secret"}
ASKED = sandbox() | {"kind": "question", "operation": {"type": "read", "client": "B", "key": "x"}}
CUSTOM = msgspec.to_builtins({"title": "Mine", "space": BREAK[0].space, "best": BREAK[0].best})


def test_only_small_files_of_three_kinds_are_pictures() -> None:
    for good in (url("png", PNG), url("jpeg", b"\xff\xd8\xff\xe0"), url("webp", b"RIFF\n\0\0\0WEBP")):
        assert picture(good, "src") == good
    others = ["", "https://example.org/a.png", "javascript:alert(1)", url("svg+xml", SVG), url("png", SVG)]
    mislabeled = [url("jpeg", PNG), url("png", PNG).replace("image/png", "text/html")]
    damaged = [url("png", PNG) + end for end in ('" onerror="', "\n", "é")]
    for bad in (*others, *mislabeled, *damaged, url("png", PNG + bytes(PICTURE_MAX))):
        with pytest.raises(Refused, match="bad_picture"):
            picture(bad, "src")


@pytest.fixture(scope="module")
def known(server: Server) -> Class:
    return new_class(server)


@pytest.mark.parametrize(
    ("item", "code", "field"),
    [
        (POLL | {"picture": PICTURE | {"url": url("png", SVG)}}, "bad_picture", "picture"),
        (ASKED | {"picture": PICTURE | {"url": "javascript:alert(1)"}}, "bad_picture", "picture"),
        (POLL | {"picture": PICTURE | {"alt": " "}}, "no_alt_text", "alt"),
        (POLL | {"title": " "}, "empty_text", "title"),
        (POLL | {"title": "\u202eWhich?"}, "hidden_text", "title"),
        (POLL | {"notes": "a" * (NOTES_MAX + 1)}, "long_text", "notes"),
        (ASKED | {"operation": {"type": "read", "client": "Z", "key": "x"}}, "unknown_client", "client"),
        (ASKED | {"packed": ""}, "bad_log", "packed"),
        ({"kind": "sandbox", "packed": "eJw"}, "bad_log", "packed"),
        ({"kind": "lesson", "name": "no-such"}, "unknown_lesson", "slug"),
        *(
            ({"kind": kind, "name": "raft"}, "invalid", "name")
            for kind in ("sandbox", "question", "challenge", "exercise")
        ),
        ({"kind": "challenge", "custom": CUSTOM | {"best": []}}, "unsolvable", "custom"),
        ({"kind": "challenge", "custom": CUSTOM | {"title": "a" * PACKED_MAX}}, "long_text", "custom"),
        ({"kind": "challenge", "custom": CUSTOM | {"space": 1}}, "invalid", "space"),
        *(
            (OWN_EXERCISE | {"file": file}, "broken_exercise", "file")
            for file in ("", "print(1)", "def", "\0", "-" * 50_000 + "1", "a" + ".a" * 40_000)
        ),
        (OWN_EXERCISE | {"file": '"\u202eLog"\nCHECKS = []'}, "hidden_text", "title"),
    ],
)
def test_a_broken_chapter_names_its_item(known: Class, item: dict[str, Any], code: str, field: str) -> None:
    error = known.call("POST", "chapters", chapter_of(POLL, item)).error
    assert (error["code"], error["field"]) == (code, f"items[1].{field}")
    assert len(known.ask("GET")["chapters"]) == len(BUILT_IN)


def test_a_chapter_has_limits(known: Class) -> None:
    for items, code in (([POLL] * (PICTURES_MAX + 1), "too_many_pictures"), ([sandbox()] * (ITEMS_MAX + 1), "invalid")):
        assert known.call("POST", "chapters", chapter_of(*items)).error["code"] == code
    half = OWN_EXERCISE | {"file": OWN_EXERCISE["file"] + "#" * (FILE_MAX // 2)}
    assert known.call("POST", "chapters", chapter_of(half, half)).error["code"] == "long_exercises"
    nested = {"kind": "challenge", "custom": CUSTOM | {"extra": [[[]]] * 2_000}}
    assert known.call("POST", "chapters", chapter_of(nested, nested)).error["field"] == "items"


@pytest.mark.parametrize("kind", ["challenge", "question"])
def test_deeply_nested_json_is_refused(known: Class, kind: str) -> None:
    nested: list[Any] = []
    for _ in range(NESTING_MAX):
        nested = [nested]
    fields = {"custom": CUSTOM | {"extra": nested}} if kind == "challenge" else {"operation": {"extra": nested}}
    error = known.call("POST", "chapters", chapter_of({"kind": kind} | fields)).error
    assert (error["code"], error["field"]) == ("invalid", "items")
    assert "levels of nesting" in error["sentence"]


@pytest.mark.release("server")
def test_checking_a_chapter_has_limits(known: Class) -> None:
    for items, code in (([sandbox(2000, 10**12)], "too_long"), ([sandbox(2000, 10**6)] * ITEMS_MAX, "large_chapter")):
        assert known.call("POST", "chapters", chapter_of(*items)).error["code"] == code


def test_the_chapters_of_a_class_cannot_fill_the_disk(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    chapters = [hall.save(POLL) for _ in range(OWN_CHAPTERS_MAX)]
    with pytest.raises(Refused, match="too_many_chapters"):
        hall.save(POLL)
    monkeypatch.setattr(registry, "TEACHER_MEGABYTES_MAX", 1)
    large = [POLL | {"picture": PICTURE | {"url": url("png", PNG + bytes(60_000 + extra))}} for extra in range(13)]
    for items in (large[:5], large[5:10]):
        hall.save(*items, chapter_id=chapters[0])
    # A deleted chapter stays in the log.
    hall.restart()
    hall.teach(c.DeleteChapter(chapters[0]))
    with pytest.raises(Refused, match="chapters_full"):
        hall.save(*large[10:])


def test_a_chapter_can_change_or_go_while_it_is_live_but_those_of_the_course_cannot(hall: Hall) -> None:
    chapter = hall.save(POLL, sandbox())
    hall.teach(c.GoToItem(chapter, 0))
    hall.save(sandbox(), chapter_id=chapter)
    hall.restart()
    assert hall.sees(hall.viewer).item.has_picture
    assert hall.refused(hall.teacher, c.Assign(chapter, 2**41)) == "nothing_to_assign"
    hall.teach(c.DeleteChapter(chapter))
    hall.restart()
    assert not hall.sees(hall.viewer).is_live
    assert hall.save(POLL) != chapter
    assert hall.refused(hall.teacher, c.DeleteChapter("quorums")) == "unknown_chapter"
    with pytest.raises(Refused, match="unknown_chapter"):
        hall.save(POLL, chapter_id="quorums")


def test_a_chapter_is_a_file_that_another_class_can_open(server: Server) -> None:
    own_class, other = new_class(server), new_class(server)
    own_class.go_live()
    stage = own_class.ask("GET", "export")["rooms"][-1]["id"]
    packed = own_class.ask("POST", "sandbox", {"room": stage})["packed"]
    own = own_class.add_chapter(POLL, ASKED | {"packed": packed}, {"kind": "challenge", "custom": CUSTOM}, OWN_EXERCISE)
    for chapter in ("replication", own):
        file = own_class.ask("GET", f"chapters/{chapter}")
        copy = other.ask("POST", "chapters", file)["id"]
        assert other.ask("GET", f"chapters/{copy}") == file
    for place in range(3):
        other.do("go_to_item", chapter=copy, place=place)
    other.do("show_run")


def test_students_get_a_teachers_own_exercise_as_a_link(server: Server) -> None:
    week = new_class(server)
    token, chapter = week.join("Anna"), week.add_chapter(OWN_EXERCISE)
    week.do("go_to_item", chapter=chapter, place=0)
    week.do("assign", chapter=chapter, due_ms=2**41)
    live = week.ask("GET", "item", token=token)
    [assigned] = week.ask("GET", "assignments", token=token)["assignments"][0]["items"]
    assert (live["title"], live["path"]) == ("../Ada’s log", assigned["path"])
    [packed] = parse_qs(live["path"].removeprefix("lab#"))["gzip"]
    assert msgspec.json.decode(gzip.decompress(b64decode(packed))) == {"exercise": OWN_EXERCISE["file"]}


def test_students_get_a_picture_when_its_item_begins_and_never_the_notes(server: Server) -> None:
    week = new_class(server)
    token, chapter = week.join("Anna"), week.add_chapter(sandbox(), POLL)
    assert week.call("GET", "item", token=token).error["code"] == "unknown_item"
    for place, expected in enumerate((None, PICTURE)):
        week.do("go_to_item", chapter=chapter, place=place)
        item = week.ask("GET", "item", token=token)
        assert (item["picture"], "Secret" in str(item)) == (expected, False)
