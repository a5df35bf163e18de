"""What hand-ins are worth when deadlines move and students are merged."""

import csv
import io
from typing import Any
from zipfile import ZipFile

import pytest
from msgspec import structs

from engine.model.commands import Write
from engine.model.outcomes import Refused
from tests.support.assignments import ATTACK, BEST_ATTACK, EXERCISE, ITEMS, OWN_EXERCISE, QUESTION
from tests.support.school import SANDBOX, Hall, hall, run_job
from webapp.assignments import results
from webapp.assignments.hand_ins import CODE_BYTES_MAX, CODE_MAX, HandIns, SolutionProof
from webapp.challenges.catalog import BREAK
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import JoinRequest
from webapp.i18n.catalog import ENGLISH
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of

pytestmark = pytest.mark.slow

__all__ = ["hall"]

# A teacher's own question, and its right answer.
OWN = {"kind": "question", "packed": pack(row_of("five-nodes", 1, 0), []), "operation": Write("A", "x", "pear")}
RIGHT = {"type": "choice", "choice": "ok"}


def assign(hall: Hall, seconds: int | None) -> None:
    """Set the deadline, counted from now."""
    hall.teach(c.Assign("c1", None if seconds is None else hall.now_ms() + 1000 * seconds))


def found(hall: Hall, student: Access, chapter: str = "c1") -> dict[str, results.ItemResult]:
    return results.results(
        hall.state, hall.state.people.members[student.actor], chapter, hall.state.coursework.assigned(chapter)
    )


def why_no_point(hall: Hall, student: Access, key: str, chapter: str = "c1") -> results.Lateness | None:
    item = hall.state.coursework.assigned(chapter)[key]
    return results.why_no_point(hall.state, hall.state.people.members[student.actor], chapter, item, hall.now_ms())


def code(source: str, passes: bool) -> dict[str, Any]:
    return {"type": "code", "source": source, "passes": passes}


@pytest.mark.parametrize("is_before_the_move", [True, False])
@pytest.mark.parametrize("way", ["move", "move_twice", "past", "withdraw", "edit"])
def test_an_answer_that_was_shown_never_gives_a_point(hall: Hall, way: str, is_before_the_move: bool) -> None:
    ada, dev = hall.fill(2)
    chapter = hall.save(OWN, ITEMS[1])
    key = hall.state.coursework.chapters[chapter].items[0].key
    assign(hall, 3_600 if way == "past" else 60)
    hall.hand_in(ada, chapter, key, RIGHT)
    hall.wait(61)
    if way == "past":
        assign(hall, -3_600)
        hall.wait(1)
    assert not results.is_hidden(hall.state, "c1", hall.state.coursework.assigned("c1")[key], hall.now_ms())
    if is_before_the_move:
        hall.hand_in(dev, chapter, key, RIGHT)

    match way:
        case "move_twice":
            assign(hall, 10)
        case "withdraw":
            assign(hall, None)
        case "edit":
            hall.save(ITEMS[1], chapter_id=chapter)
            assign(hall, 10)
            hall.save(ITEMS[1], OWN | {"title": "Reworded"}, chapter_id=chapter)
    hall.wait(1)
    assign(hall, 3_600)
    hall.hand_in(dev, chapter, key, RIGHT)
    hall.hand_in(dev, chapter, ATTACK, BEST_ATTACK)
    hall.restart()
    late = found(hall, dev)
    assert (late[key].word, late[key].is_late, late[key].points, late[ATTACK].points) == ("solved", True, 0, 1)
    assert found(hall, ada)[key].points == 1


def test_an_answer_stays_shown_if_its_only_reader_is_erased(hall: Hall) -> None:
    (ada, dev), chapter = hall.fill(2), hall.save(OWN)
    (item,) = hall.state.coursework.chapters[chapter].items
    assign(hall, 60)
    hall.hand_in(ada, chapter, item.key, RIGHT)
    hall.wait(61)
    assign(hall, 3_600)
    hall.hand_in(dev, chapter, item.key, RIGHT)
    hall.erase(ada.actor)
    hall.restart()
    assert hall.state.people.members[ada.actor].hand_ins == {}
    assert found(hall, dev)[item.key].points == 0


def test_an_answer_that_the_live_class_has_seen_gives_no_more_points(hall: Hall) -> None:
    (ada, dev), chapter = hall.fill(2), hall.save(OWN)
    assign(hall, 60)
    (key,) = hall.state.coursework.assigned(chapter)
    hall.hand_in(ada, chapter, key, RIGHT)
    hall.teach(c.GoToItem(chapter, 0))
    assert hall.state.asks_homework(hall.now_ms())
    assert not hall.state.asks_homework(hall.now_ms() + 61_000)
    hall.teach(c.AdvanceQuestion("running"))
    hall.wait()
    assert not hall.state.asks_homework(hall.now_ms())
    assert [why_no_point(hall, student, key) for student in (ada, dev)] == [None, "after_answer"]

    hall.hand_in(dev, chapter, key, RIGHT)
    assert [found(hall, student)[key].points for student in (ada, dev)] == [1, 0]
    assert found(hall, dev)[key].is_after_answer
    hall.teach(c.CountLateWork(chapter, (found(hall, dev)[key].receipt,), counts=True))
    assert why_no_point(hall, dev, key) is None


def test_only_work_after_the_deadline_is_called_late(hall: Hall) -> None:
    (ada, dev), chapter = hall.fill(2), hall.save(OWN)
    assign(hall, 60)
    (key,) = hall.state.coursework.assigned(chapter)
    hall.hand_in(ada, chapter, key, RIGHT)
    hall.wait(61)
    assert [why_no_point(hall, student, key) for student in (ada, dev)] == [None, "late"]
    hall.hand_in(dev, chapter, key, RIGHT)
    assert why_no_point(hall, dev, key) == "late"
    assign(hall, 60)
    assert why_no_point(hall, dev, key) == "after_answer"


def test_a_shown_answer_gives_no_point_in_a_copy_of_the_chapter(hall: Hall) -> None:
    ada = hall.join("Ada")
    homework = hall.save(OWN, OWN | {"operation": Write("A", "x", "plum")})
    assign(hall, 60)
    hall.teach(c.GoToItem(hall.save(OWN), 0), c.AdvanceQuestion("running"))
    hall.wait()
    for key in hall.state.coursework.assigned(homework):
        hall.hand_in(ada, homework, key, RIGHT)
    assert [result.points for result in found(hall, ada).values()] == [0, 1]


@pytest.mark.parametrize("is_copied_later", [True, False])
@pytest.mark.parametrize("way", ["live", "deadline"])
def test_a_copy_of_a_question_gives_points_until_its_answer_is_shown(
    hall: Hall, way: str, is_copied_later: bool
) -> None:
    ada, dev = hall.fill(2)
    original = hall.save(OWN)
    assign(hall, 60)
    (key,) = hall.state.coursework.assigned(original)
    hall.hand_in(ada, original, key, RIGHT)

    def assign_copy(extras: tuple[str, ...] = ()) -> str:
        copy = hall.save(OWN, ITEMS[1])
        hall.teach(c.Assign(copy, hall.now_ms() + 3_600_000, extras))
        return copy

    early_copy = assign_copy()
    hall.hand_in(ada, early_copy, key, RIGHT)
    if way == "live":
        hall.teach(c.GoToItem(original, 0), c.AdvanceQuestion("running"))
    hall.wait(1 if way == "live" else 61)

    copy = early_copy
    if is_copied_later:
        assert key not in hall.state.coursework.assigned(assign_copy())
        copy = assign_copy(extras=(key,))
    assert why_no_point(hall, dev, key, copy) == "after_answer"
    hall.hand_in(dev, copy, key, RIGHT)
    hall.restart()
    assert found(hall, ada, early_copy)[key].points == 1
    assert (found(hall, dev, copy)[key].is_late, found(hall, dev, copy)[key].points) == (True, 0)


@pytest.mark.parametrize(("students", "kinds"), [(1, ["challenge"]), (0, ["question", "challenge"])])
def test_a_question_is_not_assigned_after_students_saw_it_live(hall: Hall, students: int, kinds: list[str]) -> None:
    hall.fill(students)
    hall.teach(c.GoToItem(hall.save(OWN, ITEMS[1]), 0), c.AdvanceQuestion("answered"))
    assign(hall, 60)
    assert [item.kind for item in hall.state.coursework.assigned("c1").values()] == kinds


def test_points_and_votes_outlast_an_operation_that_the_engine_no_longer_has(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(OWN)
    assign(hall, 60)
    (key,) = hall.state.coursework.assigned(chapter)
    hall.hand_in(ada, chapter, key, RIGHT)
    hall.teach(c.GoToItem(chapter, 0))
    hall.do(ada, c.Vote(1, 0))
    hall.teach(c.AdvanceQuestion("answered"))
    older = [structs.replace(entry, event=entry.event.replace('"type":"write"', '"type":"put"')) for entry in hall.log]
    hall.classes.store.rewrite_class(hall.id, older)
    hall.restart()
    table = "".join(
        results.results_csv(
            lambda: hall.state, {chapter: ""}, lambda _, __, key: key.partition("-")[0], "point", ENGLISH, 0
        )
    )
    assert table.splitlines()[1] == "Ada,,1,1,Solved,0,1,1"


def test_a_student_cannot_try_each_answer_on_another_device_and_confirm_the_right_one(hall: Hall) -> None:
    eli, chapter = hall.join("Eli"), hall.save(OWN)
    assign(hall, 60)
    (key,) = hall.state.coursework.assigned(chapter)
    for choice in ("fail", "ok"):
        device = hall.classes.access(hall.classes.join(hall.id, JoinRequest("Eli", returning=True)))
        hall.hand_in(device, chapter, key, RIGHT | {"choice": choice})
    hall.do(eli, c.AnswerClaim("m2", is_same=False))
    assert hall.refused(eli, c.AnswerClaim("m3", is_same=True)) == "rival_answers"
    hall.teach(c.AnswerClaim("m3", is_same=True))


def test_a_live_solution_counts_even_if_it_arrives_after_the_class_has_moved_on(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save({"kind": "challenge", "custom": BREAK[0]})
    key = hall.state.coursework.chapters[chapter].items[0].key
    hall.teach(c.GoToItem(chapter, 0), c.EndLive())
    hall.hand_ins.solve(ada, key, SolutionProof(BREAK[0].best))
    assign(hall, 60)
    assert found(hall, ada)[key].points == 1


def test_an_assignment_from_version_2_comes_back_with_all_its_items(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(OWN, ITEMS[1])
    hall.classes.record(hall.id, "teacher", [events.Assigned(chapter, 2**41)])
    key, _ = hall.state.coursework.assigned(chapter)
    hall.hand_in(ada, chapter, key, RIGHT)
    hall.teach(c.GoToItem(chapter, 0), c.AdvanceQuestion("answered"))
    for seconds in (None, 60):
        assign(hall, seconds)
    assert found(hall, ada)[key].points == 1


def test_a_deadline_that_moves_in_time_costs_no_points(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(OWN)
    (item,) = hall.state.coursework.chapters[chapter].items
    for seconds in (60, None, 60):
        assign(hall, seconds)
        hall.wait(59)
    hall.hand_in(ada, chapter, item.key, RIGHT)
    assert results.is_hidden(hall.state, chapter, item, hall.now_ms())
    assert found(hall, ada)[item.key].points == 1


def test_an_answer_that_no_one_could_see_still_gives_a_point(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(OWN)
    (item,) = hall.state.coursework.chapters[chapter].items
    for seconds in (-60, 60):
        assign(hall, seconds)
        hall.wait(1)
    hall.hand_in(ada, chapter, item.key, RIGHT)
    assert found(hall, ada)[item.key].points == 1


def test_a_hand_in_counts_from_its_arrival_and_a_late_one_if_the_deadline_moves(hall: Hall) -> None:
    students, chapter = hall.fill(2), hall.save(*ITEMS)
    assign(hall, 10)
    slow = HandIns(hall.classes, lambda job: (hall.wait(20), run_job(job))[1], b"")
    for student in students:
        slow.hand_in(student, chapter, ATTACK, SolutionProof(BREAK[0].best))
    assert [found(hall, student)[ATTACK].points for student in students] == [1, 0]
    assign(hall, None)
    with pytest.raises(Refused, match="not_assigned"):
        hall.hand_in(students[0], chapter, ATTACK, BEST_ATTACK)
    assign(hall, 10)
    assert [found(hall, student)[ATTACK].points for student in students] == [1, 1]


def test_a_solution_counts_from_its_arrival_however_long_it_takes_to_judge(hall: Hall) -> None:
    students = hall.fill(2)
    hall.save(ITEMS[1])
    assign(hall, 10)
    slow = HandIns(hall.classes, lambda job: (hall.wait(20), run_job(job))[1], b"")
    for student in students:
        slow.solve(student, ATTACK, SolutionProof(BREAK[0].best))
    assert [found(hall, student)[ATTACK].points for student in students] == [1, 0]


def test_a_chapter_of_the_course_has_only_the_extras_that_the_teacher_adds(hall: Hall) -> None:
    for extras in ((), (ATTACK, EXERCISE)):
        hall.teach(c.Assign("replication", 2**41, extras))
        items = hall.state.coursework.assigned("replication")
        assert {key for key, item in items.items() if item.kind not in ("lesson", "question")} == {*extras}
    assert hall.refused(hall.teacher, c.Assign("quorums", 2**41, (ATTACK,))) == "unknown_item"


def test_code_cannot_fill_the_disk_or_keep_code_that_passes_out(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(*ITEMS)
    assign(hall, 60)
    for passes in (False, True):
        with pytest.raises(Refused, match="too_much_code"):  # noqa: PT012
            for number in range(10):
                hall.hand_in(ada, chapter, EXERCISE, code(str(number) * CODE_MAX, passes))
        assert found(hall, ada)[EXERCISE].word == ("self_reported" if passes else "not_passing")
    with pytest.raises(Refused, match="too_much_code"):
        hall.hand_in(ada, chapter, EXERCISE, code("\0" * 5_000, True))
    assert sum(len(entry.event) for entry in hall.log if "handed_in" in entry.event) <= CODE_BYTES_MAX
    assert hall.hand_in(ada, chapter, ATTACK, BEST_ATTACK)


def test_the_archive_has_the_last_code_that_passed_in_time(hall: Hall) -> None:
    (ada, ben), chapter = hall.fill(2), hall.save(*ITEMS)
    assign(hall, 35)
    for source, passes in (("first", True), ("second", True), ("first", True), ("broken", False), ("late", True)):
        hall.hand_in(ada, chapter, EXERCISE, code(source, passes))
        hall.wait(10)
    hall.hand_in(ben, chapter, EXERCISE, code("only", False))
    with ZipFile(io.BytesIO(b"".join(results.code_archive(lambda: hall.state, hall.with_code)))) as files:
        last_lines = {name.rpartition("/")[2]: files.read(name).split()[-1] for name in files.namelist()}
    assert last_lines == {"Student-1-m1.py": b"first", "Student-2-m2-late.py": b"only"}


def test_code_in_the_archive_names_the_file_of_a_teachers_own_exercise(hall: Hall) -> None:
    ada, chapter = hall.join("Ada"), hall.save(OWN_EXERCISE, OWN_EXERCISE | {"file": '"Other"\nCHECKS = []'})
    assign(hall, 60)
    key, _ = hall.state.coursework.assigned(chapter)
    hall.hand_in(ada, chapter, key, code("mine", True))
    name = f"c1-Ada-s-log-{key.removeprefix('exercise-')}"
    with ZipFile(io.BytesIO(b"".join(results.code_archive(lambda: hall.state, hall.with_code)))) as files:
        assert files.read(f"hand-ins/{name}/Ada-m1.py").decode() == f"# Exercise: ../../exercises/{name}.py\nmine"
        assert files.read(f"exercises/{name}.py").decode() == OWN_EXERCISE["file"]


def test_a_merged_student_has_both_links_and_all_results_but_no_second_try(hall: Hall) -> None:
    (spare, ada, third), chapter = hall.fill(3), hall.save(*ITEMS)
    assign(hall, 60)
    hall.do(spare, c.SetStudentId("1001"))
    hall.classes.record(hall.id, spare.actor, [events.MemberLinked(spare.actor, "user")])
    cards = []
    for student, is_right in ((spare, False), (ada, True)):
        posed, _ = hall.hand_ins.question(student, chapter, QUESTION)
        text = next(
            choice for choice, _ in posed["card"]["choices"] if (choice == posed["answer"]["right"]) == is_right
        )
        hall.hand_in(student, chapter, QUESTION, {"type": "choice", "choice": text})
        cards.append(posed["card"])
        hall.wait()
    hall.hand_in(spare, chapter, ATTACK, BEST_ATTACK)
    assert hall.refused(hall.teacher, c.MergeMembers("m1", "m1")) == "invalid"
    hall.teach(c.MergeMembers("m1", "m2"), c.MergeMembers("m2", "m3"))
    assert hall.refused(hall.teacher, c.MergeMembers("m3", "m1")) == "unknown_member"
    assert hall.out == [("m1", "merged"), ("m2", "merged")]
    hall.restart()
    assert hall.classes.access(hall.classes.tokens.sign(spare)).member == third.member
    assert {key: result.word for key, result in found(hall, third).items()} == {ATTACK: "solved", QUESTION: "wrong"}
    assert hall.hand_ins.question(third, chapter, QUESTION)[0]["card"] == cards[0]
    assert ([member.student_id for member in hall.state.people.students], hall.state.people.users) == (
        ["1001"],
        {"user": "m3"},
    )


def test_the_table_counts_attendance_and_live_answers_but_gives_no_points_for_them(hall: Hall) -> None:
    ada, spare, ben = hall.fill(3)
    hall.teach(SANDBOX)
    hall.wait()
    for number, client in enumerate("AB", 1):
        hall.teach(c.AskQuestion(Write(client, "x", "pear")))
        for student, vote in ((ada, 0), (spare, 0), (ben, 1)):
            hall.do(student, c.Vote(number, vote))
        hall.teach(c.AdvanceQuestion("answered" if number == 1 else "closed"))
    hall.teach(c.MergeMembers(spare.actor, ada.actor))
    _, *rows = csv.reader(io.StringIO("".join(results.results_csv(lambda: hall.state, {}, str, "point", ENGLISH, 0))))
    assert rows == [["Student 1", "", "0", "1", "2", "1"], ["Student 3", "", "0", "1", "2", "0"]]
