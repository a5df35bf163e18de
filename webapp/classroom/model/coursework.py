"""A class's chapters and their assignments. A chapter consists of *items*, each with a *key*."""

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable
from itertools import count
from typing import NamedTuple

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.classroom.model import course_2_0, events
from webapp.classroom.model.chapters import (
    BUILT_IN,
    ChallengeItem,
    ClassChapter,
    ExerciseItem,
    Item,
    QuestionItem,
    course_item,
)
from webapp.classroom.model.events import ANY_CHAPTER, Event, HandedIn


class ChapterVersion(Struct, frozen=True):
    chapter: ClassChapter
    saved_ms: int


class _ReplacedItem(NamedTuple):
    item: Item
    until_ms: int


class OpenPeriod(NamedTuple):
    """A time in which an assignment was open, including both ends."""

    from_ms: int
    until_ms: int


class Assignment(Struct):
    """A chapter's assignment. It's the same one after it was withdrawn and assigned again.

    Attributes:
        changed_ms: When it was last assigned or changed.
        keys: Its items. None for a teacher's own chapter that was assigned in version 2.0, which has all of them.
        open_periods: From when to when it was open under earlier deadlines. Work from these times stays on time.
        counted: The receipts of late work that counts anyway.
        opens_ms: Before this, students don't get it.
    """

    due_ms: int
    changed_ms: int
    keys: tuple[str, ...] | None = None
    open_periods: list[OpenPeriod] = []
    counted: set[str] = set()
    opens_ms: int = 0

    def is_on_time(self, at_ms: int) -> bool:
        """Return True if work from this time meets the current deadline, or met the one that applied back then."""
        if at_ms <= self.due_ms:
            return True
        # The periods are in order, so only the first one that hadn't ended yet can contain this time.
        place = bisect_left(self.open_periods, at_ms, key=lambda period: period.until_ms)
        return place < len(self.open_periods) and self.open_periods[place].from_ms <= at_ms

    def end_period(self, wall_ms: int) -> None:
        """Remember for how long it has been open, before its deadline changes."""
        # The first period includes the work of students who were ahead.
        from_ms = self.changed_ms if self.open_periods else 0
        until_ms = min(self.due_ms, wall_ms)
        if from_ms <= until_ms:
            self.open_periods.append(OpenPeriod(from_ms, until_ms))

    @property
    def over_ms(self) -> int:
        """When students first see it as over. A deadline can be moved into the past."""
        return max(self.due_ms, self.changed_ms)


class Coursework:
    """What a class can teach, what's assigned, and which answers its students have seen."""

    def __init__(self) -> None:
        self.chapters: dict[str, ClassChapter] = dict(BUILT_IN)
        self.saves = 0
        # Each save of a teacher's own chapter, even of a deleted one.
        self.versions: dict[str, list[ChapterVersion]] = {}
        # By the chapter and the key: the latest form of each item that was ever saved or assigned.
        self.known_items: dict[str, dict[str, Item]] = {}
        # By the chapter and the key: each form that an item had before an edit, the earliest first.
        self._replaced_items: dict[tuple[str, str], list[_ReplacedItem]] = {}
        # By the chapter and the key: the title that one of the site's items was first assigned with, if it's logged.
        self.titles: dict[tuple[str, str], str] = {}

        self.assignments: dict[str, Assignment] = {}
        # The assignments that were withdrawn, and those of deleted chapters.
        self.withdrawn: dict[str, Assignment] = {}
        self.deleted_assignments: dict[str, Assignment] = {}
        # The chapter and the key of each item that has had a hand-in, even if that was erased.
        self.answered: set[tuple[str, str]] = set()
        self.receipts: set[str] = set()
        # By the chapter and the item's key: the time of its latest hand-in.
        self.handed_in_ms: dict[tuple[str, str], int] = {}
        # By the chapter and the item's key: when the live class or an earlier deadline showed the answer.
        self.shown_ms: dict[tuple[str, str], int] = {}
        self.shown_live: set[tuple[str, str]] = set()

    @property
    def own_chapters(self) -> dict[str, ClassChapter]:
        return {chapter_id: chapter for chapter_id, chapter in self.chapters.items() if chapter_id in self.versions}

    @property
    def next_chapter_id(self) -> str:
        """A copied class keeps the IDs of its chapters, so some may be taken."""
        return next(f"c{number}" for number in count(self.saves + 1) if f"c{number}" not in self.versions)

    def chapter(self, chapter_id: str) -> ClassChapter:
        """Return a chapter of the course, or a teacher's own. Raises Refused("unknown_chapter")."""
        if chapter_id not in self.chapters:
            raise Refused("unknown_chapter", "chapter")
        return self.chapters[chapter_id]

    def was_shown_elsewhere(self, chapter_id: str, item: Item, wall_ms: int | None = None) -> bool:
        """Return True if another chapter has the same question, and students have seen its answer there.

        Without ``wall_ms``, a deadline only counts if a chapter or an assignment has changed since.
        """
        if not has_one_answer(item):
            return False
        shown_ms = self._shown_by_deadlines(wall_ms or 0) | self.shown_ms
        return any(
            other_id != chapter_id and self.known_items[other_id][key].content == item.content
            for (other_id, key), at_ms in shown_ms.items()
            if wall_ms is None or at_ms < wall_ms
        )

    def is_open_homework(self, item: Item, wall_ms: int) -> bool:
        """Return True if a question is in an open assignment, and gives a point until its answer is shown."""
        return any(
            other.content == item.content
            and (chapter_id, key) not in self.shown_ms
            and not self.was_shown_elsewhere(chapter_id, other, wall_ms)
            for chapter_id, assignment in self.assignments.items()
            if wall_ms <= assignment.due_ms
            for key, other in self.assigned(chapter_id).items()
        )

    def assigned(self, chapter_id: str) -> dict[str, Item]:
        """Return the items of a chapter's assignment by their keys. Without an assignment, there are none."""
        if (assignment := self.assignments.get(chapter_id)) is None:
            return {}
        if assignment.keys is None:
            return {item.key: item for item in self.chapters[chapter_id].items if item.can_be_assigned}
        return self.items(chapter_id, assignment.keys)

    def assigned_or_planned(self, chapter_id: str) -> dict[str, Item]:
        """Return the items of a chapter's assignment, or those that it would get. Raises Refused("unknown_chapter")."""
        if chapter_id in self.assignments:
            return self.assigned(chapter_id)
        chapter = self.chapter(chapter_id)
        assignable, _ = self.assignable(chapter_id, chapter)
        return {key: assignable[key] for key in self.keys_to_assign(chapter_id, chapter, None)}

    def items(self, chapter_id: str, keys: Iterable[str]) -> dict[str, Item]:
        """Return items that were ever saved or assigned in a chapter, by their keys."""
        return {key: self.known_items[chapter_id][key] for key in keys}

    def item_at(self, chapter_id: str, key: str, at_ms: int | None) -> Item:
        """Return an item as it was at a time, or as it is now (None)."""
        replaced = [] if at_ms is None else self._replaced_items.get((chapter_id, key), [])
        place = bisect_right(replaced, at_ms or 0, key=lambda earlier: earlier.until_ms)
        return replaced[place].item if place < len(replaced) else self.known_items[chapter_id][key]

    def assignable(self, chapter_id: str, chapter: ClassChapter) -> tuple[dict[str, Item], set[str]]:
        """Return the items that a chapter's assignment can have, and the keys of those that the teacher may leave out.

        Of the course, these are challenges and exercises. Its lessons and questions stay as they were first assigned.
        Of a teacher's own chapter, they're removed items with hand-ins, and questions whose answer was shown live or
        in another chapter.
        """
        current = {item.key: item for item in chapter.items if item.can_be_assigned}
        earlier = self.known_items.get(chapter_id, {})

        is_own_chapter = chapter_id in self.versions
        if is_own_chapter:
            removed = {key: item for key, item in earlier.items() if key not in current}
            removed_with_work = {key: item for key, item in removed.items() if self._has_work(chapter_id, key)}
            shown_live = {key for key in current if (chapter_id, key) in self.shown_live}
            shown_elsewhere = {key for key, item in current.items() if self.was_shown_elsewhere(chapter_id, item)}
            return current | removed_with_work, shown_live | shown_elsewhere | removed_with_work.keys()

        items = current | earlier
        extras = {key for key, item in items.items() if isinstance(item, ChallengeItem | ExerciseItem)}
        required = earlier or current
        return {key: item for key, item in items.items() if key in extras or key in required}, extras

    def _has_work(self, chapter_id: str, key: str) -> bool:
        return (chapter_id, key) in self.answered or (ANY_CHAPTER, key) in self.answered

    def keys_to_assign(self, chapter_id: str, chapter: ClassChapter, extras: Collection[str] | None) -> tuple[str, ...]:
        """Return the items of an assignment with these extras, or with those that it had (None).

        Raises:
            Refused: unknown_item if an extra isn't one of the chapter's optional items.
        """
        items, optional = self.assignable(chapter_id, chapter)
        if extras is not None and not optional.issuperset(extras):
            raise Refused("unknown_item", "extras")

        if chapter_id in self.withdrawn:
            keys_before = self.withdrawn[chapter_id].keys or ()
        else:
            keys_before = tuple(self.assigned(chapter_id))
        chosen = keys_before if extras is None else extras
        left_out = optional.difference(chosen)
        keys = tuple(key for key in items if key not in left_out)

        # A new order of the course doesn't move the columns of the results.
        is_from_course = chapter_id not in self.versions
        if is_from_course and set(keys) == set(keys_before):
            return keys_before
        return keys

    def apply(self, event: Event, wall_ms: int) -> None:
        """Apply what an event means for the chapters and the assignments, if anything."""
        match event:
            case events.ChapterSaved(chapter_id, content):
                self._save(chapter_id, content, wall_ms)
            case events.Assigned():
                self._assign(event, wall_ms)
            case HandedIn():
                self.answered.add((event.chapter, event.key))
                self.receipts.add(event.receipt)
                self.handed_in_ms[event.chapter, event.key] = event.at_ms
            case events.AnswerShown(chapter_id, key):
                self.shown_live.add((chapter_id, key))
                self.shown_ms.setdefault((chapter_id, key), wall_ms)
            case events.LateWorkCounted(chapter_id, receipts, True):
                self.assignments[chapter_id].counted.update(receipts)
            case events.LateWorkCounted(chapter_id, receipts, False):
                self.assignments[chapter_id].counted.difference_update(receipts)
            case events.DataErased(answered) if answered:
                self.answered.add(answered)

    def _save(self, chapter_id: str, content: ClassChapter | None, wall_ms: int) -> None:
        """Add a version of a teacher's own chapter, or delete it (None). Its assignment goes and returns with it."""
        self.saves += 1
        self._note_shown(wall_ms)
        if content is None:
            del self.chapters[chapter_id]
            if chapter_id in self.assignments:
                self.deleted_assignments[chapter_id] = self.assignments.pop(chapter_id)
            return
        chapter = self.chapters[chapter_id] = content.with_ids()
        self.versions.setdefault(chapter_id, []).append(ChapterVersion(chapter, wall_ms))
        known_items = self.known_items.setdefault(chapter_id, {})
        for key, item in {item.key: item for item in chapter.items}.items():
            if known_items.get(key, item) != item:
                self._replaced_items.setdefault((chapter_id, key), []).append(_ReplacedItem(known_items[key], wall_ms))
            known_items[key] = item
        if chapter_id in self.deleted_assignments:
            self.assignments[chapter_id] = self.deleted_assignments.pop(chapter_id)

    def _assign(self, event: events.Assigned, wall_ms: int) -> None:
        """Create, change, or withdraw a chapter's assignment."""
        chapter_id = event.chapter
        self._note_shown(wall_ms)
        assignment = self.assignments.pop(chapter_id, None)

        keys = event.keys
        if keys is None:
            # The event is from version 2.0, in which only the latest deadline counted.
            keys = course_2_0.assigned_keys(chapter_id, event.extras)
        elif assignment:
            assignment.end_period(wall_ms)

        if event.due_ms is None:
            if assignment:
                assignment.keys = assignment.keys or keys
                self.withdrawn[chapter_id] = assignment
            return

        if assignment is None:
            assignment = self.withdrawn.pop(chapter_id, Assignment(event.due_ms, wall_ms))
        assignment.due_ms = event.due_ms
        assignment.opens_ms = event.opens_ms
        assignment.changed_ms = wall_ms
        assignment.keys = keys
        self.assignments[chapter_id] = assignment
        self._keep_course_items(chapter_id, keys or ())
        for key in self.assigned(chapter_id):
            self.titles.setdefault((chapter_id, key), event.titles.get(key, ""))

    def _keep_course_items(self, chapter_id: str, keys: Iterable[str]) -> None:
        """Remember assigned items and their chapter, so that the class has them even if the course no longer does."""
        known_items = self.known_items.setdefault(chapter_id, {})
        for key in keys:
            if key not in known_items:
                known_items[key] = course_item(key)
        if chapter_id not in self.chapters:
            self.chapters[chapter_id] = ClassChapter(1, "", tuple(known_items.values()))

    def _note_shown(self, wall_ms: int) -> None:
        """Remember which answers deadlines have shown, before a chapter or an assignment changes."""
        self.shown_ms = self._shown_by_deadlines(wall_ms) | self.shown_ms

    def _shown_by_deadlines(self, wall_ms: int) -> dict[tuple[str, str], int]:
        """Return the answers that the current deadlines have shown by this time, like ``shown_ms``."""
        return {
            (chapter_id, item.key): assignment.over_ms
            for chapter_id, assignment in self.assignments.items()
            if wall_ms > assignment.over_ms
            for item in self.assigned(chapter_id).values()
            # Only students who have answered get to see the right answer.
            if has_one_answer(item) and (chapter_id, item.key) in self.answered
        }


def has_one_answer(item: Item) -> bool:
    """Return True for a question that's the same for all students. The course's questions have numbers for each."""
    return isinstance(item, QuestionItem) and item.operation is not None
