"""The commands to a class name exactly the refusals that they can get.

Each situation below prepares a class, and yields commands with the codes that it must refuse them with.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import TypeAlias

from msgspec import structs

from engine.model.commands import Read, Write
from tests.support import ROOT
from tests.support.catalog import documented_refusals, refusal_codes
from tests.support.school import SANDBOX, Hall
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import BeTheNodeItem, ClassChapter, Item, LessonItem
from webapp.classroom.model.choices import CHOICE_MAX
from webapp.classroom.own_chapters.editing import OWN_CHAPTERS_MAX
from webapp.classroom.people.permissions import TABLE
from webapp.classroom.people.students import NAMES_MAX
from webapp.classroom.registry import TEACHER_MEGABYTES_MAX

Examples: TypeAlias = Iterator[tuple[c.ClassCommand, str]]

LONG = "a" * 300


def record(hall: Hall, *new_events: events.Event) -> None:
    hall.classes.record(hall.id, "teacher", new_events)


def save(hall: Hall, *items: Item) -> str:
    return hall.classes.save_chapter(hall.teacher, None, ClassChapter(1, "Week", items))


def managing_the_class(hall: Hall) -> Examples:
    yield c.RenameClass(" "), "empty_text"
    yield c.RenameClass(LONG), "long_text"
    yield c.ReplaceLink("forged"), "bad_token"
    outdated = structs.replace(hall.teacher, token_id="older", next_id="old")
    yield c.ReplaceLink(hall.classes.tokens.sign(outdated)), "revoked"


def managing_students(hall: Hall) -> Examples:
    yield c.ReplaceMemberLink("m9"), "unknown_member"
    yield c.EditMember("m9", "Zoe", ""), "unknown_member"
    yield c.RemoveMembers(("m9",)), "unknown_member"
    yield c.MergeMembers("m1", "m9"), "unknown_member"
    yield c.RestoreMember("m9"), "unknown_member"

    hall.teach(c.EditMember("m2", "Ben", "s2"))
    yield c.EditMember("m1", "Ada", "s2"), "id_taken"
    yield c.EditMember("m1", "Ben", ""), "name_taken"
    yield c.EditMember("m1", "Ada!", ""), "name_characters"
    yield c.EditMember("m1", "", ""), "empty_text"
    yield c.EditMember("m1", LONG, ""), "long_text"
    yield c.SetStudentId("s2"), "id_taken"
    yield c.SetStudentId(""), "empty_text"
    yield c.SetStudentId(LONG), "long_text"
    hall.teach(c.EditMember("m1", "Ada", "s1"))
    yield c.SetStudentId("s3"), "id_is_fixed"

    hall.teach(c.RemoveMembers(("m2",)))
    record(hall, *(events.MemberJoined(f"m{4 + number}", "Bot") for number in range(c.MEMBERS_MAX)))
    yield c.RestoreMember("m2"), "class_full"


def merging_students(hall: Hall) -> Examples:
    yield c.AnswerClaim("m2", is_same=True), "no_claim"

    record(hall, events.ClaimChanged("m2", "m1"), events.ClaimChanged("m3", "m1"))
    record(hall, *(events.MemberEdited("m1", f"Ada {number}", "") for number in range(NAMES_MAX - 1)))
    yield c.EditMember("m1", "Ada", ""), "too_many_names"
    yield c.MergeMembers("m2", "m1"), "too_many_names"
    yield c.AnswerClaim("m2", is_same=True), "too_many_names"

    record(hall, *(events.HandedIn(member, "c1", "question-own", 0, member, "wrong") for member in ("m2", "m3")))
    yield c.AnswerClaim("m2", is_same=True), "rival_answers"

    record(hall, events.ClaimChanged("m3", None))
    yield c.ConfirmClaims(("m2",)), "too_many_names"


def managing_chapters(hall: Hall) -> Examples:
    yield c.DeleteChapter("quorums"), "unknown_chapter"
    yield c.RestoreChapter("c1"), "unknown_chapter"
    yield c.Assign("c1", 0), "unknown_chapter"
    yield c.Assign("quorums", 0, ("challenge-unknown",)), "unknown_item"
    yield c.CountLateWork("quorums", ()), "not_assigned"
    yield c.Assign("quorums", 0, opens_ms=1), "opens_after_deadline"
    yield c.Assign(save(hall), 0), "nothing_to_assign"

    hall.teach(c.DeleteChapter("c1"))
    chapters = [save(hall) for _ in range(OWN_CHAPTERS_MAX)]
    yield c.RestoreChapter("c1"), "too_many_chapters"

    hall.teach(c.DeleteChapter(chapters[0]), c.Assign("quorums", 0))
    hall.classes.read(hall.id).teacher_bytes += TEACHER_MEGABYTES_MAX * 1_000_000
    yield c.RestoreChapter("c1"), "chapters_full"
    yield c.CountLateWork("quorums", ()), "chapters_full"


def going_live(hall: Hall) -> Examples:
    yield c.StartLive("c1"), "unknown_chapter"
    yield c.StartLive(room="unknown"), "unknown_room"
    yield c.GoToItem("c1", 0), "unknown_chapter"
    yield c.GoToItem(save(hall), 0), "unknown_item"
    yield c.GoToItem(save(hall, LessonItem(name="gone")), 0), "unknown_lesson"
    yield c.GoToStep("first"), "not_live"
    yield c.SetMode("solo"), "not_live"
    yield c.SetStage(hall.state.lectures.stage), "not_live"
    yield c.AskQuestion(), "not_live"
    yield c.AdvanceQuestion("closed"), "not_live"
    yield c.AdvanceActivity(0), "not_live"
    yield c.ShowRun(), "not_live"
    yield c.SetWhatIf(True), "not_live"
    yield c.SendRun(), "not_live"


def in_a_sandbox(hall: Hall) -> Examples:
    hall.teach(SANDBOX)
    yield c.GoToStep("first"), "not_now"
    yield c.AdvanceActivity(0), "not_now"
    yield c.AnswerMessage(0, "correct"), "not_now"
    yield c.ShowRun(), "not_now"

    yield c.SetStage("unknown"), "unknown_room"
    yield c.SetStage(hall.site.rooms.open("five-nodes", 1)), "other_class"
    hall.site.sharing.store_recording("recording", *hall.site.rooms.log(hall.state.lectures.stage))
    yield c.SetStage("recording"), "is_recording"

    # No choice could tell this value from a failure.
    hall.submit(Write("A", "x", "fail"))
    yield c.AskQuestion(Read("B", "x")), "no_outcome"
    yield c.AskQuestion(text=LONG), "long_text"
    yield c.AskQuestion(choices=("Yes", "o" * (CHOICE_MAX + 1))), "long_text"
    yield c.AskQuestion(choices=("Yes", " ")), "empty_text"
    yield c.AskQuestion(choices=("Yes",)), "bad_choices"
    yield c.AskQuestion(choices=("Yes", " Yes")), "bad_choices"
    yield c.AskQuestion(choices=("Yes", "No"), right=2), "unknown_choice"
    yield c.Vote(1, 0), "poll_closed"
    hall.teach(c.AskQuestion(text="Why?"))
    yield c.Vote(1, 4), "unknown_choice"
    yield c.AskQuestion(Read("B", "x")), "not_now"


def in_a_lesson(hall: Hall) -> Examples:
    hall.teach(c.GoToItem("replication", 0))
    yield c.GoToStep("unknown"), "unknown_step"
    yield c.SetMode("together"), "not_now"
    yield c.HandInGoal("change"), "not_now"
    hall.teach(c.GoToItem("replication", 0, "change"), c.SetMode("solo"))
    record(hall, events.MemberPlaced("m1", hall.state.lectures.stage))
    yield c.HandInGoal("change"), "not_solved"


def in_be_the_node(hall: Hall) -> Examples:
    hall.teach(c.GoToItem(save(hall, BeTheNodeItem()), 0))
    record(hall, events.GroupJoined("m1", 1, 0), events.ActivityAdvanced())
    yield c.AnswerMessage(1, "hide_record"), "unknown_choice"
    yield c.SetWhatIf(True), "not_now"
    yield c.SendRun(), "not_now"


SITUATIONS = (
    managing_the_class,
    managing_students,
    merging_students,
    managing_chapters,
    going_live,
    in_a_sandbox,
    in_a_lesson,
    in_be_the_node,
)


def test_each_docstring_names_the_refusals_that_its_command_gets(tmp_path: Path) -> None:
    codes: defaultdict[type, set[str]] = defaultdict(set)
    for situation in SITUATIONS:
        with closing(Hall(tmp_path)) as hall:
            first_student, _, _ = hall.fill(3)
            for command, code in situation(hall):
                is_for_teachers = TABLE[f"class.{command.__struct_config__.tag}"]["student"] == "teachers_only"
                assert hall.refused(hall.teacher if is_for_teachers else first_student, command) == code, command
                codes[type(command)].add(code)

    for command_type in c.CLASS_COMMANDS:
        assert "Refusals:" in str(command_type.__doc__), command_type
        assert documented_refusals(command_type) == codes[command_type], command_type


def test_each_refusal_in_the_code_is_named_by_a_command_or_common_to_all() -> None:
    documented = {code for command in c.CLASS_COMMANDS for code in documented_refusals(command)}
    deciding = ("handlers", "lecture/live", "lecture/polls", "own_chapters/editing", "people/students")
    state = ("model/be_the_node", "model/coursework", "model/lectures", "model/people", "model/state")
    files = [ROOT / "webapp" / "classroom" / f"{name}.py" for name in deciding + state]
    # Saving a chapter isn't a command.
    for code in set(refusal_codes(files)) - {"stale_chapter"}:
        assert code in documented or f"``{code}``" in str(c.__doc__)
