"""Which of a platform's users get a row, and with which name and ID."""

from contextlib import nullcontext

import msgspec
import pytest

from tests.support.gradebook import ADA, Gradebook, refusal
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.people import personal_data
from webapp.lti import roster
from webapp.lti.launches import Context, Launch
from webapp.store.log_store import ClassEntry

LIS = "http://purl.imsglobal.org/vocab/lis/v2/"
DEV = "m4"


def launch(*roles: str) -> Launch:
    return Launch("issuer", "tool", "dev", "nonce", "LtiResourceLinkRequest", "1", Context("course"), roles)


def sign_in(book: Gradebook, name: str | None = "Dev", student_id: str = "S-1", user: str = "dev") -> tuple[str, str]:
    """Return the name and the ID that a user has after their launch."""
    book.record(*roster.sign_in(book.state, roster.User(user, ("Learner",), name, student_id)))
    member = book.state.people.student(book.state.people.users[user])
    return member.name, member.student_id


@pytest.fixture
def book() -> Gradebook:
    book = Gradebook()
    sign_in(book)
    return book


@pytest.mark.parametrize(
    ("roles", "expected"),
    [
        (["Learner"], "learner"),
        ([f"{LIS}membership#Learner", f"{LIS}institution/person#Instructor"], "learner"),
        ([f"{LIS}membership/Learner#Instructor"], "learner"),
        ([f"{LIS}membership#Instructor", f"{LIS}institution/person#Learner"], "teacher"),
        ([f"{LIS}system/person#Administrator"], "other"),
        ([f"{LIS}membership/Instructor#TeachingAssistant"], "other"),
        ([f"{LIS}membership#Mentor", f"{LIS}institution/person#Instructor"], "other"),
        ([f"{LIS}institution/person#Learner"], "other"),
        (["Learner", "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"], "other"),
        (["ContentDeveloper"], "other"),
        ([], "other"),
    ],
)
def test_the_role_in_the_course_decides(roles: list[str], expected: str) -> None:
    assert launch(*roles).role == expected
    assert roster.is_newcomer(Gradebook().state, launch(*roles)) == (expected == "learner")


def test_a_name_and_an_id_each_follow_the_platform_until_the_teacher_sets_them(book: Gradebook) -> None:
    assert sign_in(book, "Devi", "S-2") == ("Devi", "S-2")
    assert sign_in(book, None, "") == ("Devi", "S-2")
    book.teach(c.EditMember(DEV, "Devi", "T-1"))
    assert sign_in(book, "Deva", "S-3") == ("Deva", "T-1")
    book.teach(c.EditMember(DEV, "Dee", ""))
    assert sign_in(book, "Deva", "S-3") == ("Dee", "S-3")


def test_the_member_list_does_not_undo_a_schools_format_for_names(book: Gradebook) -> None:
    sign_in(book, "Test Dev")
    listed = {"user_id": "dev", "name": "Dev Test", "given_name": "Dev", "family_name": "Test"}
    assert roster.follow_member(book.state, listed) == []
    book.record(*roster.follow_member(book.state, listed | {"name": "Dev Rao", "family_name": "Rao"}))
    assert book.state.people.student(DEV).name == "Dev Rao"


def test_a_taken_name_keeps_its_number(book: Gradebook) -> None:
    assert sign_in(book, "Ada") == ("Ada 2", "S-1")
    assert roster.sign_in(book.state, roster.User("dev", name="Ada")) == []


def test_only_an_id_that_a_student_typed_is_taken_away(book: Gradebook) -> None:
    assert sign_in(book, "Fay", "S-1", "fay") == ("Fay", "")
    book.record(events.MemberEdited(ADA, "Ada", "S-2"))
    assert sign_in(book, "Fay", "S-2", "fay") == ("Fay", "S-2")
    book.teach(c.EditMember(ADA, "Ada", "S-3"))
    assert sign_in(book, "Fay", "S-3", "fay") == ("Fay", "S-2")


def test_a_log_of_version_3_0_shows_what_the_teacher_has_set(book: Gradebook) -> None:
    book.at(1).record(events.Launched("nonce", "c1", None), events.MemberEdited(DEV, "Dev", "S-2"))
    book.at(2).record(events.MemberEdited(DEV, "Dee", "S-2"))
    assert sign_in(book, "Dev", "S-3") == ("Dee", "S-3")
    book.at(3).record(events.MemberEdited(DEV, "Dee", "T-1"))
    assert sign_in(book, "Dev", "S-3") == ("Dee", "T-1")


def test_two_merged_accounts_do_not_take_turns(book: Gradebook) -> None:
    sign_in(book, "Fay", "S-2", "fay")
    book.teach(c.MergeMembers(DEV, "m5"))
    assert sign_in(book) == ("Fay", "S-2")
    assert roster.staff_events(book.state, "dev") == []


def test_staff_lose_their_row_unless_the_teacher_restores_it(book: Gradebook) -> None:
    book.record(*roster.follow_member(book.state, {"user_id": "dev", "roles": ["Instructor"]}))
    assert book.state.people.members[DEV].removed
    assert not roster.is_student(book.state, launch("Learner"))
    book.teach(c.RestoreMember(DEV))
    assert roster.staff_events(book.state, "dev") == []
    assert roster.is_student(book.state, launch("Learner"))


def test_former_staff_get_their_row_back_unless_the_teacher_removed_it(book: Gradebook) -> None:
    book.record(*roster.staff_events(book.state, "dev"))
    assert sign_in(book) == ("Dev", "S-1")
    book.teach(c.RemoveMembers((DEV,)))
    book.record(*roster.staff_events(book.state, "dev"))
    with refusal("removed", None):
        sign_in(book)


def test_the_member_list_renames_students_but_adds_none(book: Gradebook) -> None:
    for user in ("dev", "assistant", None):
        book.record(*roster.follow_member(book.state, {"user_id": user, "roles": ["Learner"], "name": "Devi"}))
    assert [member.name for member in book.state.people.students] == ["Ada", "Ben", "Cleo", "Devi"]


def test_export_and_erasure_cover_a_students_time_as_staff(book: Gradebook) -> None:
    book.record(events.StaffSeen("teacher"), events.StaffSeen("user-4711"), events.MemberLinked(ADA, "user-4711"))
    book.record(events.TeacherLinked(events.PlatformUser("issuer", "tool", "teacher")))
    texts = [msgspec.json.encode(event).decode() for event in book.log]
    log = [ClassEntry(seq, 0, "class", "", 0, text) for seq, text in enumerate(texts, start=1)]
    lines = [msgspec.json.encode(personal_data.log_line(entry)) for entry in log]
    export = personal_data.student_export(book.state, "class", ADA, lines, [])
    assert msgspec.json.encode(list(export["log"])).count(b"staff_seen") == 1

    data = personal_data.StudentData(book.state, log, ADA)
    erased = "".join(data.erased_from_class(entry, nullcontext).event for entry in log)
    assert "user-4711" not in erased
    assert erased.count("staff_seen") == 1
