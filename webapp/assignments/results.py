"""What hand-ins are worth, and the files that teachers download. Pure. Fields in ``_ms`` are in ms since 1970.

An *item* is a part of a chapter, such as a lesson or a question. A student can have several hand-ins for it, and the
*decisive* one gives their result. A hand-in *counts* if it isn't late, or if the teacher counts it anyway. A solved
item is worth one point if it counts. Code for the lab is worth none, because only the student's browser checks it.
"""

import csv
import io
import math
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, partial
from typing import Literal, TypeAlias

from msgspec import Struct

from webapp.assignments.spreadsheets import safe_cell
from webapp.classroom.model.chapters import ExerciseItem, Item
from webapp.classroom.model.coursework import Coursework, has_one_answer
from webapp.classroom.model.events import HandedIn, Outcome
from webapp.classroom.model.lectures import Poll
from webapp.classroom.model.people import Member
from webapp.classroom.model.state import ClassState, ReadState
from webapp.i18n.catalog import Language, sentence
from webapp.lab.exercises import HEADER
from webapp.server.pieces import ZIP_BYTES_PER_FILE, zip_pieces

# If numbers have a decimal comma, spreadsheets expect semicolons between the cells.
DecimalMark: TypeAlias = Literal["point", "comma"]

# Why work gets no point: it misses the deadline, or only comes after students were shown the right answer.
Lateness: TypeAlias = Literal["late", "after_answer"]

# How much of an exercise's title is in its folder's name, so that paths stay short.
_FOLDER_TITLE_MAX = 40


class ItemResult(Struct, frozen=True):
    """How a student did in one item. Until they may know whether their answer is right, it's only ``answered``.

    Attributes:
        is_late: Whether it came after the deadline, or after its answer was shown.
        is_counted: Whether the teacher counts it anyway.
        receipt: The code that confirms this hand-in. It arrived at ``at_ms``.
        is_after_answer: Whether it's only late because its answer was shown.
    """

    word: Literal["answered", Outcome]
    points: int
    is_late: bool
    is_counted: bool
    receipt: str
    at_ms: int
    is_after_answer: bool = False


def is_hidden(state: ClassState, chapter: str, item: Item, now_ms: int) -> bool:
    """Return True if students may not see a question's answer yet, because it's the same for all of them."""
    was_shown = (chapter, item.key) in state.coursework.shown_ms
    return has_one_answer(item) and not was_shown and now_ms <= state.coursework.assignments[chapter].due_ms


def results(
    state: ClassState, member: Member, chapter: str, items: Mapping[str, Item], now_ms: int | None = None
) -> dict[str, ItemResult]:
    """Return a student's results in a chapter's assigned items, by their keys. Those without a hand-in are left out.

    With ``now_ms``, return what the student may know at that time.
    """
    by_key = {}
    for key, item in items.items():
        hand_in = decisive(state, member, chapter, key)
        if hand_in is None:
            continue
        lateness = _lateness(state, chapter, hand_in)
        is_late = lateness is not None
        counts = _counts(state, chapter, hand_in)
        must_hide = now_ms is not None and is_hidden(state, chapter, item, now_ms)
        word = "answered" if must_hide else hand_in.outcome
        by_key[key] = ItemResult(
            word=word,
            points=1 if word == "solved" and counts else 0,
            is_late=is_late,
            is_counted=is_late and counts,
            receipt=hand_in.receipt,
            at_ms=hand_in.at_ms,
            is_after_answer=lateness == "after_answer",
        )
    return by_key


def why_no_point(state: ClassState, member: Member, chapter: str, item: Item, now_ms: int) -> Lateness | None:
    """Return why a student's work on an item doesn't count, or wouldn't if it came now. Return None if it does."""
    if hand_in := decisive(state, member, chapter, item.key):
        return None if _counts(state, chapter, hand_in) else _lateness(state, chapter, hand_in)
    if not state.coursework.assignments[chapter].is_on_time(now_ms):
        return "late"
    was_shown = (chapter, item.key) in state.coursework.shown_ms or state.coursework.was_shown_elsewhere(
        chapter, item, now_ms
    )
    return "after_answer" if was_shown else None


def _lateness(state: ClassState, chapter: str, hand_in: HandedIn) -> Lateness | None:
    if not state.coursework.assignments[chapter].is_on_time(hand_in.at_ms):
        return "late"
    answer_shown_ms = state.coursework.shown_ms.get((chapter, hand_in.key), math.inf)
    was_shown = hand_in.was_shown_elsewhere or hand_in.at_ms > answer_shown_ms
    return "after_answer" if was_shown else None


def _counts(state: ClassState, chapter: str, hand_in: HandedIn) -> bool:
    return not _lateness(state, chapter, hand_in) or hand_in.receipt in state.coursework.assignments[chapter].counted


def decisive(state: ClassState, member: Member, chapter: str, key: str) -> HandedIn | None:
    """Return the hand-in that gives a student's result for an item, or None.

    Of answers and solutions, the first one decides. Of code, the best one does: passing matters most, then counting,
    and then being the latest.
    """
    hand_ins = member.attempts(chapter, key)
    # The assignment may have been withdrawn while a long table was being made.
    if not hand_ins or chapter not in state.coursework.assignments:
        return None

    counts = partial(_counts, state, chapter)
    first_outcome = hand_ins[0].outcome
    if hand_ins[0].is_code:
        return max(hand_ins, key=lambda code: (code.outcome == "self_reported", counts(code), code.at_ms))

    # A merged student can have several. If only a later one counts, it decides, but it can't change the outcome.
    with_same_outcome = [hand_in for hand_in in hand_ins if hand_in.outcome == first_outcome]
    return max(with_same_outcome, key=counts)


def points(item_results: Mapping[str, ItemResult]) -> int:
    return sum(result.points for result in item_results.values())


def points_max(items: Mapping[str, Item]) -> int:
    return sum(item.is_graded for item in items.values())


def assigned(state: ClassState) -> dict[str, dict[str, Item]]:
    """Return the items of all assignments, in the order of the chapters."""
    return {
        chapter: state.coursework.assigned(chapter)
        for chapter in state.coursework.chapters
        if chapter in state.coursework.assignments
    }


def assigned_keys(state: ClassState) -> dict[str, list[str]]:
    return {chapter: list(items) for chapter, items in assigned(state).items()}


def by_chapter(state: ClassState, member: Member, keys: Mapping[str, list[str]]) -> dict[str, dict[str, ItemResult]]:
    """Return a student's results in the items of ``assigned_keys``."""
    return {
        chapter: results(state, member, chapter, state.coursework.items(chapter, keys[chapter])) for chapter in keys
    }


def by_name(state: ClassState) -> list[Member]:
    return sorted(state.people.students, key=lambda member: member.name.casefold())


def live_answers(state: ClassState, yield_control: Callable[[], None]) -> Iterator[tuple[str, Poll, bool | None]]:
    """Yield each live answer: its student, its question, and whether it was right, if there is a right one."""
    for poll in list(state.lectures.polls):
        yield_control()
        right = poll.asked.right if poll.is_answered else None
        for member, choice in state.people.by_student(poll.choices).items():
            yield member, poll, None if right is None else choice == right


def results_csv(
    read_state: ReadState,
    titles: Mapping[str, str],
    title_of: Callable[[Coursework, str, str], str],
    decimal: DecimalMark,
    words: Language,
    now_ms: int,
    yield_control: Callable[[], None] = lambda: None,
) -> Iterator[str]:
    """Yield a row for each student. It starts with a byte order mark, so that spreadsheets read it as UTF-8.

    Args:
        titles: The chapters' titles by their IDs.
        title_of: Returns an item's title, by its chapter and its key.
        now_ms: A chapter that's closed to a student at this time has an empty cell instead of a 0.
    """
    chapters = assigned_keys(read_state())
    member_ids = [member.id for member in by_name(read_state())]
    answers, right_answers = _count_live_answers(read_state(), yield_control)

    def heading(code: str, **facts: str | int) -> str:
        return safe_cell(sentence(code, facts, words))

    text_cell = cache(heading)

    def in_words(result: ItemResult) -> str:
        text = text_cell(f"hand_in.result.{result.word}")
        if result.is_late:
            # This includes work after a shown answer, because teachers' spreadsheets rely on the word.
            text = text_cell("hand_in.late", result=text)
        if result.is_counted:
            text = text_cell("hand_in.counted", result=text)
        return text

    def headings() -> Iterator[str]:
        maxima = {
            chapter: points_max(read_state().coursework.items(chapter, keys)) for chapter, keys in chapters.items()
        }
        yield heading("results.name")
        yield heading("results.student_id")
        yield heading("results.points_of", title=heading("results.total"), max=sum(maxima.values()))
        for chapter, keys in chapters.items():
            yield_control()
            yield heading("results.points_of", title=titles[chapter], max=maxima[chapter])
            for key in keys:
                title = title_of(read_state().coursework, chapter, key)
                yield heading("results.column", chapter=titles[chapter], title=title)
        yield heading("results.attended")
        yield heading("results.live_answers")
        yield heading("results.live_right")

    def cells(state: ClassState, member_id: str) -> Iterator[str | int]:
        member = state.people.members[member_id]
        own_results = by_chapter(state, member, chapters)
        yield safe_cell(member.name)
        yield safe_cell(member.student_id)
        yield sum(points(item_results) for item_results in own_results.values())
        for chapter, item_results in own_results.items():
            yield points(item_results) or (0 if state.is_open(chapter, member_id, now_ms) else "")
            for key in chapters[chapter]:
                yield in_words(item_results[key]) if key in item_results else ""
        yield len(member.attended)
        yield answers[member.id]
        yield right_answers[member.id]

    delimiter = ";" if decimal == "comma" else ","
    # The headings alone can have megabytes.
    for place, text in enumerate(headings()):
        yield delimiter if place else "\ufeff"
        yield _csv_row([text], delimiter).removesuffix("\r\n")
    yield "\r\n"
    for member_id in member_ids:
        yield_control()
        yield _csv_row(cells(read_state(), member_id), delimiter)


def _count_live_answers(state: ClassState, yield_control: Callable[[], None]) -> tuple[Counter[str], Counter[str]]:
    """Return how many live answers each student has, and how many right ones."""
    answers = Counter[str]()
    right_answers = Counter[str]()
    for member_id, _, is_right in live_answers(state, yield_control):
        answers[member_id] += 1
        if is_right:
            right_answers[member_id] += 1
    return answers, right_answers


def _csv_row(cells: Iterable[str | int], delimiter: str) -> str:
    row = io.StringIO()
    csv.writer(row, delimiter=delimiter).writerow(cells)
    return row.getvalue()


def code_archive(
    read_state: ReadState, with_code: Callable[[HandedIn], HandedIn], yield_control: Callable[[], None] = lambda: None
) -> Iterator[bytes]:
    """Yield a ZIP file with each student's code for ``quorumscope lab check``, in a folder for each exercise.

    A teacher's own exercises are outside of ``hand-ins``, so that they aren't checked as a student's code.
    """

    def files() -> Iterator[tuple[str, str]]:
        for chapter, keys in assigned_keys(read_state()).items():
            for key in keys:
                item = read_state().coursework.known_items[chapter][key]
                if isinstance(item, ExerciseItem):
                    yield from _exercise_files(read_state, chapter, item, with_code, yield_control)

    return zip_pieces(files(), yield_control)


def code_archive_bytes(state: ClassState) -> int:
    """Return how much memory ``code_archive`` holds at its end, if every student has handed in every exercise."""
    items = [item for by_key in assigned(state).values() for item in by_key.values()]
    exercises = sum(isinstance(item, ExerciseItem) for item in items)
    return ZIP_BYTES_PER_FILE * exercises * len(state.people.students)


def _exercise_files(
    read_state: ReadState,
    chapter: str,
    item: ExerciseItem,
    with_code: Callable[[HandedIn], HandedIn],
    yield_control: Callable[[], None],
) -> Iterator[tuple[str, str]]:
    """Yield each student's decisive code for an exercise. If it's a teacher's own, also yield the exercise's file."""
    if item.file is None:
        folder = f"{chapter}-{item.name}"
        name_or_path = item.name
    else:
        item_id = item.key.removeprefix("exercise-")
        folder = _file_name(chapter, item.title[:_FOLDER_TITLE_MAX], item_id)
        name_or_path = f"../../exercises/{folder}.py"
        yield f"exercises/{folder}.py", item.file

    def student_file(state: ClassState, member_id: str) -> tuple[str, str] | None:
        member = state.people.members[member_id]
        hand_in = decisive(state, member, chapter, item.key)
        if hand_in is None:
            return None
        late_mark = "" if _counts(state, chapter, hand_in) else "late"
        file_name = _file_name(member.name, member.student_id, member.id, late_mark)
        # This first line chooses the checks, so a student can't.
        return f"hand-ins/{folder}/{file_name}.py", f"{HEADER}{name_or_path}\n{with_code(hand_in).answer}"

    member_ids = [member.id for member in read_state().people.students]
    for member_id in member_ids:
        yield_control()
        if file := student_file(read_state(), member_id):
            yield file


def _file_name(*parts: str) -> str:
    """Join the words of some texts with dashes, without any character that means something in a path."""
    return re.sub(r"\W+", "-", " ".join(parts)).strip("-")
