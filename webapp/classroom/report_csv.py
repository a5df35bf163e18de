"""The report as a CSV table for spreadsheets, with one row per student (RFC 4180, UTF-8)."""

import csv
import io
import re
from collections.abc import Iterator
from typing import Literal, TypeAlias

from engine.operations import OPERATION_TYPES
from webapp.classroom.report import Report, ReportedAnswer, ReportedQuestion
from webapp.i18n.catalog import sentence

# Spreadsheets run cells that start with these as formulas.
_FORMULA_START = re.compile(r'(^|[,;])(?="*[-=+@\t\r\n＝＋－＠])')

# Spreadsheets turn texts such as 3/5, 1-2, and 007 into dates or other numbers.
_CONVERTED = re.compile(r"\d+([-/:]\d+)+|0\d+")

# If numbers have a decimal comma, spreadsheets expect semicolons between the cells.
DecimalMark: TypeAlias = Literal["point", "comma"]

# A stale read is a mistake in one activity, and the goal of another.
_RESULTS = {
    "be_the_node": {"stale": "stale read", "fail": "too few answers"},
    "break_it": {"stale": "broke it", "pending": "not broken"},
    "design_it": {"ok": "customer happy", "fail": "customer unhappy"},
}

_PROGRESS = {"reached": "step reached", "steps": "steps", "finished": "finished", "watched": "watched solution"}

# A heading, and one cell per student.
_Column: TypeAlias = tuple[str, list[str] | list[int] | list[int | None]]


def report_csv(report: Report, decimal: DecimalMark = "point") -> str:
    """Return the report as CSV. It starts with a byte order mark, so that spreadsheets read it as UTF-8."""
    file = io.StringIO()
    columns = ([heading, *cells] for heading, cells in _columns(report, decimal))
    csv.writer(file, delimiter=";" if decimal == "comma" else ",").writerows(zip(*columns, strict=True))
    return f"\ufeff{file.getvalue()}"


def _columns(report: Report, decimal: DecimalMark) -> Iterator[_Column]:
    members = report.members
    yield "name", [safe(member.name) for member in members]
    yield "answered", [member.answered for member in members]
    yield "right", [member.right for member in members]
    for number, question in enumerate(report.questions, start=1):
        by_member = {answer.member: answer for answer in question.answers}
        answers = [by_member.get(member.id) for member in members]
        yield from _question_columns(f"Q{number}", question, answers, decimal)
    titles = {progress.lesson: progress.title for member in members for progress in member.lesson_progress}
    for lesson, title in sorted(titles.items()):
        lesson_progress = [
            next((one for one in member.lesson_progress if one.lesson == lesson), None) for member in members
        ]
        for field, heading in _PROGRESS.items():
            yield (
                safe(f"{title}: {heading}"),
                [int(getattr(progress, field)) if progress else None for progress in lesson_progress],
            )
    for number, activity in enumerate(report.activities, start=1):
        places = {member: place for place, group in enumerate(activity.groups, start=1) for member in group.members}
        groups = [places.get(member.id) for member in members]
        results = {
            place: _RESULTS[activity.kind].get(group.status, group.status)
            for place, group in enumerate(activity.groups, start=1)
        }
        moves = {one: count for group in activity.groups for one, count in zip(group.members, group.moves, strict=True)}
        yield f"A{number}: {sentence(f'activity.{activity.kind}', {})}, group", groups
        yield f"A{number} result", [results[group] if group else "" for group in groups]
        yield f"A{number} own moves", [moves.get(member.id) for member in members]
    for kind in OPERATION_TYPES:
        yield f"{kind}s", [member.commands.get(kind, 0) for member in members]
    yield "all commands", [sum(member.commands.values()) for member in members]
    yield "removed", [int(member.removed) for member in members]
    yield "member", [member.id for member in members]


def _question_columns(
    label: str, question: ReportedQuestion, answers: list[ReportedAnswer | None], decimal: DecimalMark
) -> Iterator[_Column]:
    mark = "," if decimal == "comma" else "."
    texts = [text.replace(".", mark) if question.kind == "number" else safe(text) for text in question.choices]
    votes = [(f"{label}: {safe(question.question)}", label, [one.choice if one else None for one in answers])]
    if question.first_counts is not None:
        first = f"{label} first vote"
        votes.append((first, first, [one.first_choice if one else None for one in answers]))
    for heading, short, choices in votes:
        yield heading, ["" if choice is None else texts[choice] for choice in choices]
        if question.right is not None:
            yield f"{short} right", [None if choice is None else int(choice == question.right) for choice in choices]


def safe(cell: str) -> str:
    """Return a text that a spreadsheet neither runs nor converts, even if it splits cells at the other separator."""
    escaped = _FORMULA_START.sub(r"\1'", cell)
    return f"'{cell}" if _CONVERTED.fullmatch(cell) else escaped
