"""What hand-ins are worth, and the files that teachers download. Pure. Fields in ``_ms`` are in ms since 1970."""

import csv
import io
import math
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial
from typing import Literal, TypeAlias
from zipfile import ZIP_DEFLATED, ZipFile

from msgspec import Struct

from webapp.classroom.chapters import ExerciseItem, Item
from webapp.classroom.events import HandedIn, Outcome
from webapp.classroom.state import ClassState, Member, Poll, has_one_answer
from webapp.i18n.catalog import Language, sentence
from webapp.lab.exercises import HEADER

# If numbers have a decimal comma, spreadsheets expect semicolons between the cells.
DecimalMark: TypeAlias = Literal["point", "comma"]

# Spreadsheets run cells that start with these as formulas.
_FORMULA_START = re.compile(r'(^|[,;])(?="*[-=+@\t\r\n＝＋－＠])')

# Spreadsheets turn texts such as 3/5, 1-2, and 007 into dates or other numbers.
_CONVERTED = re.compile(r"\d+([-/:]\d+)+|0\d+")


class ItemResult(Struct, frozen=True):
    """How a student did in one item. Until they may know whether their answer is right, it's only ``answered``.

    Attributes:
        is_late: Whether it came after the deadline, or after its answer was shown.
        is_counted: Whether the teacher counts it anyway.
        receipt: The code that confirms this hand-in. It arrived at ``at_ms``.
    """

    word: Literal["answered", Outcome]
    points: int
    is_late: bool
    is_counted: bool
    receipt: str
    at_ms: int


def is_hidden(state: ClassState, chapter: str, item: Item, now_ms: int) -> bool:
    """Return True if students may not see a question's answer yet, because it's the same for all of them."""
    was_shown = (chapter, item.key) in state.shown_ms
    return has_one_answer(item) and not was_shown and now_ms <= state.assignments[chapter].due_ms


def results(
    state: ClassState, member: Member, chapter: str, items: Mapping[str, Item], now_ms: int | None = None
) -> dict[str, ItemResult]:
    """Return a student's results in a chapter's assigned items, by their keys. Those without a hand-in are left out.

    With ``now_ms``, return what the student may know at that time.
    """
    found = {}
    for key, item in items.items():
        if hand_in := decisive(state, member, chapter, key):
            is_late = _is_late(state, chapter, hand_in)
            counts = _counts(state, chapter, hand_in)
            word = "answered" if now_ms is not None and is_hidden(state, chapter, item, now_ms) else hand_in.outcome
            earned = int(word == "solved" and counts)
            found[key] = ItemResult(word, earned, is_late, is_late and counts, hand_in.receipt, hand_in.at_ms)
    return found


def _is_late(state: ClassState, chapter: str, hand_in: HandedIn) -> bool:
    was_shown = hand_in.at_ms > state.shown_ms.get((chapter, hand_in.key), math.inf)
    return was_shown or not state.assignments[chapter].is_on_time(hand_in.at_ms)


def _counts(state: ClassState, chapter: str, hand_in: HandedIn) -> bool:
    return not _is_late(state, chapter, hand_in) or hand_in.receipt in state.assignments[chapter].counted


def decisive(state: ClassState, member: Member, chapter: str, key: str) -> HandedIn | None:
    """Return the hand-in that decides: the first answer or solution. Of code, it's the last that passed, in time."""
    hand_ins = member.attempts(chapter, key)
    # The assignment may have been withdrawn while a long table was being made.
    if not hand_ins or chapter not in state.assignments:
        return None
    counts = partial(_counts, state, chapter)
    if (first := hand_ins[0].outcome) in ("solved", "wrong"):
        # A merged student can have several.
        return max((hand_in for hand_in in hand_ins if hand_in.outcome == first), key=counts)
    return max(hand_ins, key=lambda code: (code.outcome == "self_reported", counts(code), code.at_ms))


def points(found: Mapping[str, ItemResult]) -> int:
    return sum(result.points for result in found.values())


def points_max(items: Mapping[str, Item]) -> int:
    return sum(item.is_graded for item in items.values())


def assigned(state: ClassState) -> dict[str, dict[str, Item]]:
    """Return the items of all assignments, in the order of the chapters."""
    return {chapter: state.assigned(chapter) for chapter in state.chapters if chapter in state.assignments}


def by_name(state: ClassState) -> list[Member]:
    return sorted(state.students, key=lambda member: member.name.casefold())


def live_answers(state: ClassState, yield_control: Callable[[], None]) -> Iterator[tuple[str, Poll, bool | None]]:
    """Yield each live answer: its student, its question, and whether it was right, if there is a right one."""
    for poll in list(state.polls):
        yield_control()
        right = poll.asked.right if poll.is_answered else None
        choices = {state.merged(member): choice for member, choice in poll.choices.items()}
        for member, choice in choices.items():
            yield member, poll, None if right is None else choice == right


def results_csv(
    state: ClassState,
    titles: Mapping[str, str],
    title_of: Callable[[Item], str],
    decimal: DecimalMark,
    words: Language,
    yield_control: Callable[[], None] = lambda: None,
) -> str:
    """Return a row for each student. It starts with a byte order mark, so that spreadsheets read it as UTF-8.

    Args:
        titles: The chapters' titles by their IDs.
    """
    chapters = assigned(state)
    answers, right_answers = Counter[str](), Counter[str]()
    for member_id, _, is_right in live_answers(state, yield_control):
        answers[member_id] += 1
        right_answers[member_id] += bool(is_right)

    @cache
    def say(code: str, **facts: str | int) -> str:
        return safe_cell(sentence(code, facts, words))

    def in_words(result: ItemResult) -> str:
        text = say(f"hand_in.result.{result.word}")
        if result.is_late:
            return say("hand_in.counted" if result.is_counted else "hand_in.late", result=text)
        return text

    def headings() -> Iterator[str]:
        yield from (say("results.name"), say("results.student_id"))
        yield say("results.points_of", title=say("results.total"), max=sum(map(points_max, chapters.values())))
        for chapter, items in chapters.items():
            yield_control()
            yield say("results.points_of", title=titles[chapter], max=points_max(items))
            yield from (say("results.column", chapter=titles[chapter], title=title_of(item)) for item in items.values())
        yield from (say("results.attended"), say("results.live_answers"), say("results.live_right"))

    def cells(member: Member) -> Iterator[str | int]:
        by_chapter = {chapter: results(state, member, chapter, items) for chapter, items in chapters.items()}
        yield from (safe_cell(member.name), safe_cell(member.student_id), sum(map(points, by_chapter.values())))
        for chapter, found in by_chapter.items():
            yield points(found)
            yield from (in_words(found[key]) if key in found else "" for key in chapters[chapter])
        yield from (len(member.attended), answers[member.id], right_answers[member.id])

    file = io.StringIO()
    writer = csv.writer(file, delimiter=";" if decimal == "comma" else ",")
    writer.writerow([*headings()])
    for member in by_name(state):
        yield_control()
        writer.writerow(cells(member))
    return f"\ufeff{file.getvalue()}"


def safe_cell(cell: str) -> str:
    """Return a text that a spreadsheet neither runs nor converts, even if it splits cells at the other separator."""
    return f"'{cell}" if _CONVERTED.fullmatch(cell) else _FORMULA_START.sub(r"\1'", cell)


def code_archive(state: ClassState, yield_control: Callable[[], None] = lambda: None) -> bytes:
    """Return a ZIP file with each student's code for ``quorumscope lab check``, in a folder for each exercise.

    A teacher's own exercises are outside of ``hand-ins``, so that they aren't checked as a student's code.
    """
    content = io.BytesIO()
    items = [(chapter, item) for chapter, items in assigned(state).items() for item in items.values()]
    with ZipFile(content, "w", ZIP_DEFLATED) as archive:
        for chapter, item in items:
            if not isinstance(item, ExerciseItem):
                continue
            folder, exercise = f"{chapter}-{item.name}", item.name
            if item.file is not None:
                folder = _file_name(chapter, item.title[:40], item.key.partition("-")[2])
                exercise = f"../../exercises/{folder}.py"
                archive.writestr(f"exercises/{folder}.py", item.file)
            for member in state.students:
                yield_control()
                if found := decisive(state, member, chapter, item.key):
                    late = "" if _counts(state, chapter, found) else "late"
                    name = _file_name(member.name, member.student_id, member.id, late)
                    # This first line chooses the checks, so a student can't.
                    archive.writestr(f"hand-ins/{folder}/{name}.py", f"{HEADER}{exercise}\n{found.answer}")
    return content.getvalue()


def _file_name(*parts: str) -> str:
    return re.sub(r"\W+", "-", " ".join(parts)).strip("-")
