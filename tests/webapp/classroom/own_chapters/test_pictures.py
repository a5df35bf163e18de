"""A picture is stored and counted once, and everyone who may see it gets all of it."""

import json
from base64 import b64encode
from typing import Any

import msgspec
import pytest
import requests

from engine.model.outcomes import Refused
from tests.support.assignments import OWN_LESSON
from tests.support.classroom import chapter_of, new_class
from tests.support.school import Hall
from tests.support.server import ANSWER_WITHIN_S, Server
from webapp.classroom import registry
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.model.events import ChapterSaved
from webapp.classroom.own_chapters.own_lessons import ParsedLessons
from webapp.cli.upgrade import upgrade_effects
from webapp.lessons.lesson import LessonFiles


def url(number: int) -> str:
    """Return a picture of 80 kB."""
    return "data:image/png;base64," + b64encode(b"\x89PNG\r\n\x1a\n" + bytes([number]) * 60_000).decode()


def question(number: int) -> dict[str, Any]:
    return {"kind": "question", "name": "crashes", "picture": {"url": url(number), "alt": "A ring"}}


def lesson(number: int) -> dict[str, Any]:
    files = OWN_LESSON["files"]
    html = files["html"].replace("</section>", f'<img src="{url(number)}" alt="A ring"/></section>', 1)
    assert url(number) in html
    return OWN_LESSON | {"files": files | {"html": html}}


def test_versions_and_copies_store_no_picture_again(hall: Hall) -> None:
    hall.save(question(1), lesson(2))
    hall.save(question(2), lesson(1), chapter_id="c1")
    hall.classes.create("Next term", chapters=hall.classes.chapter_files(hall.id))
    assert (hall.site.count("pictures"), hall.site.count("class_pictures")) == (2, 4)
    assert sum(len(entry.event) for entry in hall.log) < len(url(1))
    assert hall.classes.read(hall.id).memory_bytes < len(url(1))
    assert list(upgrade_effects(hall.site.store, None)) == []


def test_a_copy_of_an_old_class_has_references_and_outlives_it(hall: Hall) -> None:
    chapter = msgspec.convert(chapter_of(question(1)), ClassChapter)
    hall.classes.record(hall.id, "teacher", [ChapterSaved("c1", chapter)])
    classes = hall.restart()
    copy, _ = classes.create("Next term", chapters=classes.chapter_files(hall.id))
    classes.delete(hall.id)
    assert "base64" not in str(classes.store.class_entries(copy.id))
    assert list(classes.chapter_files(copy.id)) == [("c1", chapter)]


def test_each_picture_counts_once_toward_the_limit(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "TEACHER_MEGABYTES_MAX", 1)
    for _ in range(3):
        hall.save(*map(question, range(10)))
        hall.restart()
    with pytest.raises(Refused, match="chapters_full"):
        hall.save(*map(question, range(10, 13)))
    assert hall.site.count("pictures") == 10


def test_a_copy_stores_no_picture_again_and_a_refused_save_leaves_nothing(hall: Hall) -> None:
    def allow_small_writes(size: int) -> None:
        if size > 10_000:
            raise Refused("disk_low")

    hall.save(question(1))
    log = hall.log
    hall.classes.create("Next term", chapters=hall.classes.chapter_files(hall.id))
    hall.classes.spare_reserve = allow_small_writes
    with pytest.raises(Refused, match="disk_low"):
        hall.save(question(2))
    assert (hall.log, hall.site.count("pictures")) == (log, 1)


def test_the_size_of_a_class_includes_its_pictures(hall: Hall) -> None:
    before = hall.classes.store.class_extent(hall.id).stored_bytes
    hall.save(question(1))
    added = hall.classes.store.class_extent(hall.id).stored_bytes - before
    assert added == pytest.approx(len(json.dumps(question(1))), rel=0.02)


def test_a_reference_is_not_a_picture(hall: Hall) -> None:
    [saved] = hall.state.coursework.chapters[hall.save(question(1))].items
    with pytest.raises(Refused, match="bad_picture"):
        hall.save(msgspec.to_builtins(saved))


def test_a_copy_fails_if_its_original_is_deleted_halfway(hall: Hall) -> None:
    hall.save(question(1))
    hall.save(question(2))
    files = hall.classes.chapter_files(hall.id)
    next(files)
    hall.classes.delete(hall.id)
    with pytest.raises(Refused, match="unknown_class"):
        next(files)


def test_all_answers_have_whole_pictures(server: Server) -> None:
    week = new_class(server)
    token = week.join("Anna")
    chapter = week.add_chapter(question(1), lesson(2))
    week.do("go_to_item", chapter=chapter, place=0)
    week.do("assign", chapter=chapter, due_ms=2**41)
    for path in ("item", f"assignments/{chapter}/question-crashes"):
        assert week.ask("GET", path, token=token)["picture"]["url"] == url(1)
    for path in (f"chapters/{chapter}", f"chapters/{chapter}?version=1", "export"):
        answer = json.dumps(week.ask("GET", path))
        assert (answer.count(url(1)), answer.count(url(2))) == (1, 1)
    slug = week.ask("GET", f"chapters/{chapter}")["items"][1]["name"]
    assert url(2) in requests.get(f"{server.address}lessons/{slug}", timeout=ANSWER_WITHIN_S).text


@pytest.mark.parametrize(("item", "stays"), [(OWN_LESSON, True), (lesson(1), False)], ids=["small", "large"])
def test_parsed_lessons_are_limited_by_their_size(item: dict[str, Any], stays: bool) -> None:
    cache = ParsedLessons()

    def get(slug: str) -> object:
        return cache.get(slug, LessonFiles(**item["files"]), lambda _: None)

    unused = get("unused")
    used = get("used")
    for number in range(25):
        get(f"other-{number}")
        assert get("used") is used
    assert (get("unused") is unused) == stays
