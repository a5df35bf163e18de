"""An item of a teacher's own chapter stays the same item when it's edited, and no other takes its place."""

from typing import Any

import msgspec
import pytest

from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.school import Hall


def exercise(title: str, body: str = "") -> dict[str, Any]:
    return {"kind": "exercise", "file": f'"{title}"\nCHECKS = []\n{body}'}


def saved(hall: Hall, *items: dict[str, Any]) -> list[dict[str, Any]]:
    """Save the chapter c1, and return its items as the editor gets them."""
    hall.save(*items, chapter_id="c1" if hall.state.coursework.own_chapters else None)
    return list(msgspec.to_builtins(hall.state.coursework.chapters["c1"].items))


@pytest.mark.parametrize("has_id", [True, False])
def test_an_edited_lesson_keeps_its_id_and_its_address(hall: Hall, has_id: bool) -> None:
    lesson = {"kind": "lesson", "files": {"html": PROSE, "yaml": EXPERIMENT}}
    (before,) = saved(hall, lesson)
    files = {"html": PROSE.replace("Try it", "Try this"), "yaml": f"{EXPERIMENT}# Week 3\n"}
    (after,) = saved(hall, (before if has_id else lesson) | {"files": files})
    assert (after["id"], after["name"]) == (before["id"], before["name"])
    shown = hall.classes.own_lesson(before["name"])
    assert shown
    assert "Try this" in shown.prose.root.itertext()


def test_a_new_item_gets_a_new_id_and_one_that_comes_back_gets_its_own(hall: Hall) -> None:
    (first,) = saved(hall, exercise("First"))
    (second,) = saved(hall, exercise("Second"))
    assert first["id"] != second["id"]
    assert saved(hall, exercise("Second"), exercise("First")) == [second, first]


def test_different_items_never_share_an_id(hall: Hall) -> None:
    (first,) = saved(hall, exercise("First"))
    items = saved(hall, exercise("First"), first | exercise("First", "# Edited"), first | exercise("Copy"))
    assert items[1]["id"] == first["id"]
    assert len({item["id"] for item in items}) == 3
