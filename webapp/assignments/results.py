"""What hand-ins are worth, and the files that teachers download. Pure. Fields in ``_ms`` are in ms since 1970."""

import csv
import io
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Literal, TypeAlias
from zipfile import ZIP_DEFLATED, ZipFile

from msgspec import Struct

from webapp.classroom.chapters import ExerciseItem, Item
from webapp.classroom.events import HandedIn, Outcome
from webapp.classroom.state import ClassState, Member, has_one_answer
from webapp.i18n.catalog import Language, sentence
from webapp.lab.exercises import HEADER

# If numbers have a decimal comma, spreadsheets expect semicolons between the cells.
DecimalMark: TypeAlias = Literal["point", "comma"]

# Spreadsheets run cells that start with these as formulas.
_FORMULA_START = re.compile(r'(^|[,;])(?="*[-=+@\t\r\n＝＋－＠])')

# Spreadsheets turn texts such as 3/5, 1-2, and 007 into dates or other numbers.
_CONVERTED = re.compile(r"\d+([-/:]\d+)+|0\d+")


class Result(Struct, frozen=True):
    """How a student did in one item. Until they may know whether their answer is right, it's only ``answered``.

    Attributes:
        is_late: Whether it came after the deadline, or after an earlier deadline at which its answer was shown.
        receipt: The code that confirms this hand-in. It arrived at ``at_ms``.
    """

    word: Literal["answered", Outcome]
    points: int
    is_late: bool
    receipt: str
    at_ms: int


def is_hidden(state: ClassState, chapter: str, item: Item, now_ms: int) -> bool:
    """Return True if students may not see a question's answer yet, because it's the same for all of them."""
    was_shown = (chapter, item.key) in state.shown_ms
    return has_one_answer(item) and not was_shown and now_ms <= state.assignments[chapter].due_ms


def results(
    state: ClassState, member: Member, chapter: str, items: Mapping[str, Item], now_ms: int | None = None
) -> dict[str, Result]:
    """Return a student's results in a chapter's assigned items, by their keys. Those without a hand-in are left out.

    With ``now_ms``, return what the student may know at that time.
    """
    found = {}
    for key, item in items.items():
        if hand_ins := member.hand_ins.get((chapter, key)):
            due_ms = state.assignments[chapter].due_ms
            one = _decisive(hand_ins, due_ms)
            is_late = one.at_ms > min(due_ms, state.shown_ms.get((chapter, key), due_ms))
            word = "answered" if now_ms is not None and is_hidden(state, chapter, item, now_ms) else one.outcome
            found[key] = Result(word, int(word == "solved" and not is_late), is_late, one.receipt, one.at_ms)
    return found


def _decisive(hand_ins: list[HandedIn], due_ms: int) -> HandedIn:
    """Return the hand-in that counts: the first answer or solution. Of code, it's the last that passed, in time."""
    if hand_ins[0].outcome in ("solved", "wrong"):
        return hand_ins[0]
    return max(hand_ins, key=lambda one: (one.outcome == "self_reported", one.at_ms <= due_ms, one.at_ms))


def points(found: Mapping[str, Result]) -> int:
    return sum(result.points for result in found.values())


def points_max(items: Mapping[str, Item]) -> int:
    return sum(item.is_graded for item in items.values())


def assigned(state: ClassState) -> dict[str, dict[str, Item]]:
    """Return the items of all assignments, in the order of the chapters."""
    return {chapter: state.assigned(chapter) for chapter in state.chapters if chapter in state.assignments}


def by_name(state: ClassState) -> list[Member]:
    return sorted(state.students, key=lambda member: member.name.casefold())


def live_answers(state: ClassState) -> dict[str, list[tuple[int, bool | None]]]:
    """Return each student's live answers: the question's number, and whether the answer was right, if it has one."""
    answers: dict[str, list[tuple[int, bool | None]]] = {member.id: [] for member in state.students}
    for poll in state.polls:
        right = poll.asked.right if poll.is_answered else None
        for member, choice in {state.merged(one): choice for one, choice in poll.choices.items()}.items():
            answers.get(member, []).append((poll.number, None if right is None else choice == right))
    return answers


def results_csv(
    state: ClassState, titles: Mapping[str, str], title_of: Callable[[Item], str], decimal: DecimalMark, words: Language
) -> str:
    """Return a row for each student. It starts with a byte order mark, so that spreadsheets read it as UTF-8.

    Args:
        titles: The chapters' titles by their IDs.
    """
    students, chapters, live = by_name(state), assigned(state), live_answers(state)
    found = {chapter: [results(state, one, chapter, items) for one in students] for chapter, items in chapters.items()}

    def say(code: str, **facts: str | int) -> str:
        return safe_cell(sentence(code, facts, words))

    def in_words(result: Result | None) -> str:
        text = say(f"hand_in.result.{result.word}") if result else ""
        return say("hand_in.late", result=text) if result and result.is_late else text

    def columns() -> Iterator[list[str | int]]:
        yield [say("results.name"), *(safe_cell(one.name) for one in students)]
        yield [say("results.student_id"), *(safe_cell(one.student_id) for one in students)]
        total = say("results.points_of", title=say("results.total"), max=sum(map(points_max, chapters.values())))
        yield [total, *(sum(points(rows[row]) for rows in found.values()) for row in range(len(students)))]
        for chapter, items in chapters.items():
            yield [say("results.points_of", title=titles[chapter], max=points_max(items)), *map(points, found[chapter])]
            for key, item in items.items():
                heading = say("results.column", chapter=titles[chapter], title=title_of(item))
                yield [heading, *(in_words(row.get(key)) for row in found[chapter])]
        yield [say("results.attended"), *(len(one.attended) for one in students)]
        yield [say("results.live_answers"), *(len(live[one.id]) for one in students)]
        yield [say("results.live_right"), *(sum(bool(is_right) for _, is_right in live[one.id]) for one in students)]

    file = io.StringIO()
    csv.writer(file, delimiter=";" if decimal == "comma" else ",").writerows(zip(*columns(), strict=True))
    return f"\ufeff{file.getvalue()}"


def safe_cell(cell: str) -> str:
    """Return a text that a spreadsheet neither runs nor converts, even if it splits cells at the other separator."""
    return f"'{cell}" if _CONVERTED.fullmatch(cell) else _FORMULA_START.sub(r"\1'", cell)


def code_archive(state: ClassState) -> bytes:
    """Return a ZIP file with each student's code for ``quorumscope lab check``, in a folder for each exercise.

    A teacher's own exercises are outside of ``hand-ins``, so that they aren't checked as a student's code.
    """
    content = io.BytesIO()
    items = [(chapter, item) for chapter, items in assigned(state).items() for item in items.values()]
    with ZipFile(content, "w", ZIP_DEFLATED) as archive:
        for chapter, item in items:
            if not isinstance(item, ExerciseItem):
                continue
            due_ms, folder, exercise = state.assignments[chapter].due_ms, f"{chapter}-{item.name}", item.name
            if item.file is not None:
                folder = _file_name(chapter, item.title[:40], item.key.partition("-")[2])
                exercise = f"../../exercises/{folder}.py"
                archive.writestr(f"exercises/{folder}.py", item.file)
            for member in state.students:
                if hand_ins := member.hand_ins.get((chapter, item.key)):
                    found = _decisive(hand_ins, due_ms)
                    name = _file_name(member.name, member.student_id, member.id, "late" * (found.at_ms > due_ms))
                    # This first line chooses the checks, so a student can't.
                    archive.writestr(f"hand-ins/{folder}/{name}.py", f"{HEADER}{exercise}\n{found.answer}")
    return content.getvalue()


def _file_name(*parts: str) -> str:
    return re.sub(r"\W+", "-", " ".join(parts)).strip("-")
