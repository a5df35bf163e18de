"""Save, delete, or restore a teacher's own chapter. Its items keep their points and their addresses. Pure.

Points are stored under an item's ``key``, which is made of its kind and its ID. Only a teacher's own items have an ID
and ``content``. The site's items have a name instead.
"""

from hashlib import sha256

from msgspec import structs

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ClassChapter, ExerciseItem, Item, LessonItem
from webapp.classroom.model.events import Event
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.own_lessons import slug_in

OWN_CHAPTERS_MAX = 30


def save(state: ClassState, class_id: str, chapter_id: str, checked: ClassChapter, version: int | None) -> list[Event]:
    """Return the events that save a chapter, or none if it hasn't changed.

    Args:
        version: The version that the teacher has edited, counted from 1. None replaces any.

    Raises:
        Refused: too_many_chapters, or stale_chapter if there's a newer version.
    """
    items = _with_ids(state, chapter_id, checked.items)
    chapter = structs.replace(checked, items=tuple(_with_slug(state, class_id, chapter_id, item) for item in items))
    if chapter_id not in state.coursework.chapters:
        _check_chapter_limit(state)
        return [events.ChapterSaved(chapter_id, chapter)]
    if chapter == state.coursework.chapters[chapter_id]:
        return []
    if version not in (None, len(state.coursework.versions[chapter_id])):
        raise Refused("stale_chapter", "version")

    new_events: list[Event] = [events.ChapterSaved(chapter_id, chapter)]
    if assignment := state.coursework.assignments.get(chapter_id):
        keys = state.coursework.keys_to_assign(chapter_id, chapter, None)
        new_events.append(events.Assigned(chapter_id, assignment.due_ms, keys=keys, opens_ms=assignment.opens_ms))
    live_item = state.live.item
    if state.live.chapter == chapter_id and isinstance(live_item, LessonItem):
        edited = chapter.find(live_item.key, 0)
        if edited and edited.content != live_item.content:
            # The class cluster belongs to the old experiment.
            new_events.append(events.LiveChanged(True, chapter_id))
    return new_events


def delete_chapter(state: ClassState, chapter_id: str) -> list[Event]:
    if chapter_id not in state.coursework.own_chapters:
        raise Refused("unknown_chapter", "chapter")
    deleted = events.ChapterSaved(chapter_id, content=None)
    if state.live.chapter == chapter_id:
        return [events.LiveChanged(is_on=False), deleted]
    return [deleted]


def restore_chapter(state: ClassState, chapter_id: str) -> list[Event]:
    if chapter_id not in state.coursework.versions:
        raise Refused("unknown_chapter", "chapter")
    if chapter_id in state.coursework.chapters:
        return []
    _check_chapter_limit(state)
    last_version = state.coursework.versions[chapter_id][-1]
    return [events.ChapterSaved(chapter_id, last_version.chapter)]


def _check_chapter_limit(state: ClassState) -> None:
    """Raise Refused("too_many_chapters") if the class can't have another chapter of its own."""
    if len(state.coursework.own_chapters) >= OWN_CHAPTERS_MAX:
        raise Refused("too_many_chapters", max=OWN_CHAPTERS_MAX)


def _with_ids(state: ClassState, chapter_id: str, items: tuple[Item, ...]) -> list[Item]:
    """Give each of the teacher's own items an ID that no different item has."""
    earlier_items = state.coursework.known_items.get(chapter_id, {})
    given_keys = {item.key for item in items if item.id}
    # An item without an ID may be one of these. The newest come first.
    unclaimed = [item for key, item in reversed(earlier_items.items()) if item.id and key not in given_keys]
    contents = [item.content for item in items]
    taken: dict[str, Item] = {}

    def can_use_id(item: Item, is_new_id: bool) -> bool:
        if item.key in taken:
            return taken[item.key].content == item.content
        if is_new_id:
            return item.key not in earlier_items and item.key not in given_keys
        # A lesson that loses its puzzle is another item, so that the old one keeps its points.
        was_graded = item.key in earlier_items and earlier_items[item.key].is_graded
        return item.is_graded or not was_graded

    def with_id(item: Item) -> Item:
        if not item.content:
            return structs.replace(item, id="")
        earlier_id = item.id or _earlier_id(item, unclaimed, contents)
        item = structs.replace(item, id=earlier_id or item.content_hash)
        while not can_use_id(item, is_new_id=item.id != earlier_id):
            next_id = sha256(item.id.encode()).hexdigest()[:16]
            item = structs.replace(item, id=next_id)
        taken[item.key] = item
        return item

    return [with_id(item) for item in items]


def _earlier_id(item: Item, candidates: list[Item], saved_contents: list[object]) -> str:
    """Recognize an item that was added again, or comes from a file without IDs. Return "" for a new one."""
    of_kind = [other for other in candidates if other.kind == item.kind]
    for other in of_kind:
        if other.content == item.content:
            return other.id
    # Only these two always have a title.
    if isinstance(item, LessonItem | ExerciseItem):
        for other in of_kind:
            if other.title == item.title and other.content not in saved_contents:
                return other.id
    return ""


def _with_slug(state: ClassState, class_id: str, chapter_id: str, item: Item) -> Item:
    """Give a teacher's own lesson the slug for its address. It keeps its earlier one, unless a copy has that, too."""
    if not (isinstance(item, LessonItem) and item.files):
        return item
    earlier = state.coursework.known_items.get(chapter_id, {}).get(item.key)
    # In version 2.0, copies of a lesson in several chapters had the same slug.
    copies = (items.get(item.key) for other_id, items in state.coursework.known_items.items() if other_id != chapter_id)
    if earlier and not any(copy and copy.name == earlier.name for copy in copies):
        return structs.replace(item, name=earlier.name)
    return structs.replace(item, name=slug_in(class_id, chapter_id, item.key))
