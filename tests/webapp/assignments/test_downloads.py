"""The table of results and the archive of code, cell by cell and file by file."""

import io
from zipfile import ZipFile

import pytest

from tests.support.gradebook import ADA, BEN, CLEO, EXERCISE, LESSON, OWN_QUESTION, Gradebook
from webapp.assignments import results
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ExerciseItem
from webapp.classroom.wording import Titles
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.lesson import built_in
from webapp.server.pieces import zip_pieces

pytestmark = pytest.mark.slow


def table(book: Gradebook, decimal: results.DecimalMark = "point") -> list[str]:
    titles = {"c1": "Week 1", "c2": "=Week 2"}
    return "".join(
        results.results_csv(lambda: book.state, titles, Titles(built_in().get).of_column, decimal, ENGLISH, 0)
    ).splitlines()


def files(book: Gradebook) -> dict[str, str]:
    with ZipFile(io.BytesIO(b"".join(results.code_archive(lambda: book.state, book.with_code)))) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def test_the_table_has_a_total_and_each_chapter_with_its_items() -> None:
    book = Gradebook(LESSON, EXERCISE)
    book.save(OWN_QUESTION, chapter="c2")
    book.assign(100, "c2")
    book.assign(100, "c1")
    book.hand_in(ADA, LESSON)
    book.hand_in(ADA, EXERCISE, "self_reported")
    book.hand_in(ADA, OWN_QUESTION, chapter="c2")
    book.hand_in(BEN, OWN_QUESTION, "wrong", chapter="c2")
    book.at(101).hand_in(BEN, LESSON)
    book.teach(c.CountLateWork("c1", (book.hand_in(CLEO, LESSON),)))
    headings, *rows = table(book, "comma")
    assert headings.split(";") == [
        "\ufeffName",
        "Student ID",
        "Total (of 2)",
        "Week 1 (of 1)",
        "Week 1: Deletes",
        "Week 1: One node",
        "'=Week 2 (of 1)",
        "'=Week 2: What does B read?",
        "Live classes attended",
        "Live answers",
        "Live answers that were right",
    ]
    assert rows == [
        "Ada;;2;1;Solved;Passes (self-reported);1;Solved;0;0;0",
        "Ben;;0;0;Solved, late;;0;Wrong;0;0;0",
        "Cleo;;1;1;Solved, late but counted;;0;;0;0;0",
    ]


def test_rows_are_sorted_by_name_in_any_case_and_safe_for_spreadsheets() -> None:
    book = Gradebook()
    book.record(events.MemberEdited(ADA, "al", "007"), events.MemberEdited(CLEO, "-Cleo", ""))
    assert table(book)[1:] == ["'-Cleo,,0,0,0,0", "al,'007,0,0,0,0", "Ben,,0,0,0,0"]


def test_a_live_answer_is_only_right_or_wrong_once_the_class_has_seen_the_answer() -> None:
    book = Gradebook()
    book.record(events.Attended(ADA))
    questions: list[tuple[int | None, events.Phase]] = [
        (0, "answered"),
        (0, "answered"),
        (0, "closed"),
        (None, "answered"),
    ]
    for right, phase in questions:
        book.record(events.QuestionAsked(("A", "B"), right=right), events.Voted(ADA, 0), events.Voted(CLEO, 1))
        book.record(events.QuestionAdvanced(phase))
    book.teach(c.MergeMembers(CLEO, BEN))
    assert table(book)[1:] == ["Ada,,0,1,4,2", "Ben,,0,0,4,0"]
    answers = results.live_answers(book.state, lambda: None)
    assert [is_right for member, _, is_right in answers if member == BEN] == [False, False, None, None]


def test_the_archive_names_each_file_after_its_student_and_marks_late_ones() -> None:
    book = Gradebook(LESSON, EXERCISE)
    book.record(events.MemberEdited(BEN, "Ben B.", "../7X"))
    book.hand_in(ADA, LESSON)
    book.hand_in(BEN, EXERCISE, "self_reported", "ben = 1")
    receipt = book.at(101).hand_in(CLEO, EXERCISE, "not_passing", "cleo = 1")
    assert files(book) == {
        "hand-ins/c1-one-node/Ben-B-7X-m2.py": "# Exercise: one-node\nben = 1",
        "hand-ins/c1-one-node/Cleo-m3-late.py": "# Exercise: one-node\ncleo = 1",
    }
    book.teach(c.CountLateWork("c1", (receipt,)), c.EditMember(CLEO, "Xenia", ""))
    assert "hand-ins/c1-one-node/Xenia-m3.py" in files(book)


def test_the_archive_has_a_teachers_own_exercise_under_a_short_name() -> None:
    book = Gradebook(ExerciseItem(id="own", title="a" * 50, file="CHECKS = []"))
    assert files(book) == {f"exercises/c1-{'a' * 40}-own.py": "CHECKS = []"}


def test_other_tasks_can_run_after_each_question_chapter_and_student() -> None:
    book = Gradebook(EXERCISE)
    book.record(events.QuestionAsked(("A", "B")))
    pauses: list[str] = []
    "".join(
        results.results_csv(
            lambda: book.state, {"c1": ""}, lambda *_: "", "point", ENGLISH, 0, lambda: pauses.append("table")
        )
    )
    b"".join(results.code_archive(lambda: book.state, book.with_code, lambda: pauses.append("archive")))
    list(zip_pieces([], lambda: pauses.append("directory")))
    assert (pauses.count("table"), pauses.count("archive")) == (1 + 1 + 3, 3 + pauses.count("directory"))
