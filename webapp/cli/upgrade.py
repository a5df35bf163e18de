"""What this version changes for the data that another one has stored. ``quorumscope doctor`` prints it."""

from collections import Counter
from collections.abc import Collection, Iterator
from functools import partial
from pathlib import Path

import msgspec
from msgspec import ValidationError

from engine.model.outcomes import Refused
from webapp.classroom.jobs import CHALLENGES
from webapp.classroom.model import chapters
from webapp.classroom.model.chapters import Item
from webapp.classroom.model.events import read_event
from webapp.classroom.model.state import ClassState, fold
from webapp.classroom.own_chapters.checking import checked_item
from webapp.classroom.own_chapters.pictures import item_with_pictures
from webapp.classroom.people.personal_data import read_log
from webapp.course.question_kinds import ALL_KINDS
from webapp.i18n.catalog import counted
from webapp.lab.exercises import exercises
from webapp.lessons.lesson import Library, built_in
from webapp.runs.replay import replay_strictly, unpack
from webapp.runs.scenarios import is_from_other_engine
from webapp.store.opening import megabytes_missing_for_upgrade
from webapp.store.schema import REVISION, revision_of
from webapp.store.sql_store import SqlClassStore, SqlLogStore


def upgrade_effects(logs: SqlLogStore, own_lessons: Path | None) -> Iterator[str]:
    """Yield a sentence for each effect. This only reads. Raises StoreFailed, or BrokenLesson for ``own_lessons``."""
    with logs.database.connect() as connection:
        revision = revision_of(connection)
    if revision != REVISION:
        yield "The server will change tables when it starts. After that, the old version needs a backup from before."
    if missing_mb := megabytes_missing_for_upgrade(logs.database):
        yield (
            f"The disk needs {missing_mb:,} MB more free space to rebuild the logs' tables. The server works without"
            " that, but large chapters slow down other classes. It tries again at each start."
        )

    library = Library(own_lessons, base=built_in())
    lessons = {lesson.slug for lesson in library}
    old_rooms = {info.row.id: info.row for info in logs.all_rooms() if is_from_other_engine(info.row)}
    old_runs = Counter("recording" if row.is_recording else "room" for row in old_rooms.values())
    live_classes = 0
    store = SqlClassStore(logs)
    for row in store.all_classes():
        try:
            state = fold(read_event(entry.event) for entry in read_log(store, row.id))
        except Refused:
            yield f"This version can't open the class {row.id}. To delete it, run: quorumscope classes delete {row.id}"
            continue
        if state.live.is_on and state.lectures.stage in old_rooms:
            live_classes += 1
        yield from _effects_on_own_items(store, row.id, state, library, old_runs)
        if missing := _missing_assigned_items(state, lessons):
            yield f"The class {row.id} has assigned items that this site no longer has: {', '.join(missing)}."

    if old_runs:
        counts = ", ".join(counted(count, noun) for noun, count in old_runs.items())
        yield f"Runs from another engine version open with a note that they may end differently: {counts}."
    if live_classes:
        yield f"The class cluster and the students' copies will be replaced in {counted(live_classes, 'live class')}."


def _effects_on_own_items(
    store: SqlClassStore, class_id: str, state: ClassState, library: Library, old_runs: Counter[str]
) -> Iterator[str]:
    """Yield a sentence for each of a teacher's items that breaks. Count those from another engine in ``old_runs``."""
    for place, item in _own_items(state):
        if not _still_works(item_with_pictures(item, partial(store.picture, class_id)), library):
            yield f"In the class {class_id}, the {item.kind} in {place} no longer works. Tell its teacher."
        elif packed := _old_sandbox(item):
            old_runs["chapter item"] += 1
            if not _still_applies(packed):
                yield f"In the class {class_id}, part of the sandbox in {place} no longer applies. Tell its teacher."


def _missing_assigned_items(state: ClassState, lessons: Collection[str]) -> list[str]:
    items = [item for chapter in state.coursework.assignments for item in state.coursework.assigned(chapter).values()]
    return sorted({f"{item.kind} {item.name}" for item in items if _is_gone(item, lessons)})


def _own_items(state: ClassState) -> Iterator[tuple[str, Item]]:
    """Yield each item that the teacher has made, after its place."""
    for chapter_id, chapter in state.coursework.chapters.items():
        for number, item in enumerate(chapter.items, 1):
            if item.content:
                yield f"item {number} of the chapter {chapter_id}", item


def _still_works(item: Item, library: Library) -> bool:
    """Return True if the editor would accept the item today."""
    try:
        checked_item(item, library.get, lambda job: msgspec.to_builtins(job.run(lambda _progress: None)))
    except Refused, ValidationError:
        return False
    return True


def _old_sandbox(item: Item) -> str:
    """Return the packed log of a sandbox or a question if another engine has made it, and otherwise ""."""
    match item:
        case chapters.SandboxItem(packed=packed) | chapters.QuestionItem(packed=packed, operation=dict()) if packed:
            return packed if is_from_other_engine(unpack(packed)[0]) else ""
    return ""


def _still_applies(packed: str) -> bool:
    """Return True if a packed log replays with no other note than that it's from another engine."""
    return all(note.code == "other_engine" for note in replay_strictly(*unpack(packed)).notes)


def _is_gone(item: Item, lessons: Collection[str]) -> bool:
    """Return True if an item names a part of the course that this site doesn't have."""
    match item:
        case chapters.LessonItem(files=None):
            return item.name not in lessons
        case chapters.ChallengeItem(custom=None):
            return item.name not in CHALLENGES
        case chapters.QuestionItem(operation=None):
            return item.name not in ALL_KINDS
        case chapters.ExerciseItem(file=None):
            return item.name not in exercises()
    return False
