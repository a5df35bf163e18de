"""The door of a class: a stranger with the code can't keep students out, and a teacher can clean up."""

import json
from pathlib import Path

import pytest

from engine.model.outcomes import Refused
from tests.support.school import SANDBOX, Hall
from webapp.app import create_app
from webapp.classroom import registry, views
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import DEVICES_MAX, EXPIRES_AFTER_S, OPEN_MAX, JoinRequest, MustWait
from webapp.classroom.people.students import NAMES_MAX
from webapp.classroom.registry import EVENTS_OF_MEMBER_MAX, LOG_OF_TEACHERS, Classes
from webapp.server.limits.retention import DAY_MS, Retention, wall_ms
from webapp.settings import ServerSettings
from webapp.store.log_store import ClassRow


def waits(hall: Hall, name: str, *, returning: bool = False, ticket: str = "", network: str = "") -> MustWait:
    with pytest.raises(MustWait) as caught:
        hall.classes.join(hall.id, JoinRequest(name, returning, ticket, network))
    return caught.value


def admitted(hall: Hall, name: str, wait: MustWait, *, returning: bool = False) -> str:
    """Let someone in, and return their ID."""
    hall.teach(c.Admit((wait.number,)))
    return hall.classes.access(hall.classes.join(hall.id, JoinRequest(name, returning, wait.ticket))).actor


def returns(hall: Hall, name: str) -> Access:
    return hall.classes.access(hall.classes.join(hall.id, JoinRequest(name, returning=True)))


def test_a_few_new_devices_get_through_a_closed_door_but_not_into_the_earlier_record(hall: Hall) -> None:
    anna, ben = hall.join("Anna"), hall.join("Ben")
    hall.teach(c.SetDoor("closed"))
    assert hall.sees(anna).code == ""
    thief, laptop, *_ = [returns(hall, "Anna") for _ in range(DEVICES_MAX)]
    assert [hall.sees(device, "own_view").name for device in (thief, laptop)] == ["Anna 2", "Anna 3"]
    for name in ("Anna", "Anna 2"):
        waits(hall, name, returning=True)
    with pytest.raises(Refused, match="door_closed"):
        returns(hall, "Bo")

    for other in (thief, laptop, ben):
        assert hall.refused(other, c.AnswerClaim(thief.actor, is_same=True)) == "no_claim"
    hall.do(anna, c.AnswerClaim(thief.actor, is_same=False))
    hall.do(anna, c.AnswerClaim(laptop.actor, is_same=True))
    assert [hall.state.people.merged(device.actor) for device in (thief, laptop)] == [thief.actor, anna.actor]
    assert hall.state.people.members[thief.actor].removed


def test_someone_who_was_removed_cannot_stay_on_another_device_or_return_under_a_classmates_name(hall: Hall) -> None:
    hall.join("Anna")
    troll = hall.join("Troll")
    hall.teach(c.SetDoor("ask"))
    returns(hall, "Troll")
    hall.teach(c.RemoveMembers((troll.actor,)))
    assert [student.name for student in hall.state.people.students] == ["Anna"]
    wait = waits(hall, "Anna", returning=True)
    hall.teach(c.Admit((wait.number,), admit=False))
    with pytest.raises(Refused, match="not_admitted"):
        hall.classes.join(hall.id, JoinRequest("Anna", True, wait.ticket))


def test_during_a_lecture_a_new_device_waits_for_the_teacher(hall: Hall) -> None:
    hall.join("Anna")
    hall.teach(SANDBOX, c.SetDoor("ask"))
    waits(hall, "Anna", returning=True)


@pytest.mark.parametrize(("name", "returning"), [("Anna", True), ("Someone", False)])
def test_a_ticket_works_only_for_the_name_that_was_admitted(hall: Hall, name: str, returning: bool) -> None:
    hall.join("Anna")
    hall.teach(SANDBOX, c.SetDoor("ask"))
    wait = waits(hall, "Dana")
    hall.teach(c.Admit((wait.number,)))
    waits(hall, name, returning=returning, ticket=wait.ticket)


def test_a_flood_at_the_door_stores_nothing_and_pushes_no_one_else_away(hall: Hall) -> None:
    hall.join("Anna")
    hall.teach(SANDBOX, c.SetDoor("ask"))
    log, early = hall.log, waits(hall, "Ben", network="campus")
    for number in range(2 * c.WAITING_MAX):
        waits(hall, f"Bot {number}", network="bots")
    for _ in range(10):
        waits(hall, "Anna", returning=True, network="bots")
    late = waits(hall, "Cleo", network="home")
    waiting = hall.sees(hall.teacher, "roster").waiting
    assert len({request.number for request in waiting}) == len(waiting) == c.WAITING_MAX
    assert hall.log == log
    assert [admitted(hall, "Ben", early), admitted(hall, "Cleo", late)] == ["m2", "m3"]
    hall.wait(EXPIRES_AFTER_S)
    assert hall.sees(hall.teacher, "roster").waiting == []


def test_an_open_door_leaves_places_and_a_teacher_removes_many_at_once(hall: Hall) -> None:
    def add_bots(until: int) -> None:
        numbers = range(len(hall.state.people.members) + 1, until + 1)
        hall.classes.record(hall.id, "bots", [events.MemberJoined(f"m{number}", f"Bot {number}") for number in numbers])

    add_bots(OPEN_MAX - 1)
    last = hall.join("Last bot")
    zoe = admitted(hall, "Zoe", waits(hall, "Zoe"))
    add_bots(c.MEMBERS_MAX)
    with pytest.raises(Refused, match="class_full"):
        admitted(hall, "Yan", waits(hall, "Yan"))
    bots = tuple(member for member in hall.state.people.members if member != zoe)
    assert hall.refused(hall.teacher, c.RemoveMembers((*bots, "m9999"))) == "unknown_member"
    hall.teach(c.RemoveMembers(bots))
    assert ([student.name for student in hall.state.people.students], hall.out) == (["Zoe"], [(last.actor, "removed")])
    assert admitted(hall, "Last bot", waits(hall, "Last bot")) == f"m{c.MEMBERS_MAX + 1}"


def test_one_network_can_only_send_so_many_through_an_open_door(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(views, "JOINS_PER_NETWORK", 3)
    app, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    own_class, other = (site[Classes].create("Quorums")[0] for _ in range(2))

    def joins(name: str, address: str, row: ClassRow = own_class, **more: str) -> tuple[int, dict[str, str]]:
        form = {"code": row.code, "name": name, **more}
        answer = app.test_client().post(f"/classes/{row.id}/members", json=form, environ_base={"REMOTE_ADDR": address})
        return answer.status_code, json.loads(answer.text)

    # All of these addresses are in one network. A name that's taken doesn't count.
    names = ["Bot 1", "Bot 1", "Bot 2", "Bot 3", "Bot 4"]
    assert [joins(name, f"2001:db8::{at + 1}")[0] for at, name in enumerate(names)] == [200, 409, 200, 200, 202]
    assert joins("Zoe", "192.0.2.1")[0] == joins("Zoe", "2001:db8::1", other)[0] == 200
    wait = joins("Yan", "2001:db8::1")[1]
    site[Classes].read(own_class.id).waiting.answer([int(wait["number"])], True)
    assert joins("Yan", "2001:db8::1", ticket=wait["ticket"])[0] == 200
    site[Classes].record(own_class.id, "teacher", [events.DoorSet("ask"), events.DoorSet("open")])
    assert joins("Xia", "2001:db8::1")[0] == 200
    site.close()


def test_a_live_lecture_hall_is_not_a_flood(hall: Hall) -> None:
    hall.teach(SANDBOX)
    assert hall.classes.join(hall.id, JoinRequest("Anna", is_flood=True))


def test_students_cannot_fill_the_log_for_others(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    bot, other_bot, anna = hall.fill(3)
    hall.teach(SANDBOX, c.AskQuestion(), c.Assign("replication", 2**41, ("exercise-one-node",)))
    # Joining counts as one.
    hall.classes.record(hall.id, bot.actor, [events.Voted(bot.actor, 0)] * (EVENTS_OF_MEMBER_MAX - 1))
    hall.restart()
    assert hall.refused(bot, c.Vote(1, 1)) == "member_full"
    monkeypatch.setattr(registry, "LOG_MAX", hall.state.seq + LOG_OF_TEACHERS + 1)
    hall.do(other_bot, c.Vote(1, 1))
    assert hall.refused(anna, c.Vote(1, 1)) == "log_full"
    hall.teach(c.RenameClass("Still mine"))
    # Even a log that's full for teachers takes students, their work, and their removal.
    monkeypatch.setattr(registry, "LOG_MAX", hall.state.seq)
    assert hall.hand_in(
        hall.join("Zoe"), "replication", "exercise-one-node", {"type": "code", "source": "", "passes": True}
    )
    hall.teach(c.RemoveMembers((bot.actor,)))
    monkeypatch.setattr(registry, "LOG_MAX", LOG_OF_TEACHERS + 100)
    hall.do(anna, c.Vote(1, 1))


def test_a_class_with_nothing_in_it_is_deleted_after_a_few_weeks(hall: Hall) -> None:
    hall.save({"kind": "be_the_node"})
    empty, attended = hall.open()[0], hall.open()[0]
    hall.classes.join(attended, JoinRequest("Anna"))
    assigned, teacher, _ = hall.open()
    hall.classes.do(teacher, c.Assign("replication", 2**41))
    hall.classes.close()
    hall.site.rooms.owned.unload(hall.site.rooms.owned)

    def left_after(days: int) -> set[str]:
        retention = Retention(lambda _: None, lambda: wall_ms() + days * DAY_MS)
        retention.rules = views.retention_rules(ServerSettings(keep_classes_days=400), hall.classes)
        retention.sweep()
        return {row.id for row in hall.classes.store.all_classes()}

    assert left_after(views.KEEP_EMPTY_DAYS - 1) == {hall.id, empty, attended, assigned}
    assert left_after(views.KEEP_EMPTY_DAYS + 1) == {hall.id, attended, assigned}
    assert left_after(401) == set()


def test_an_id_is_unique_and_only_a_teacher_can_change_it(hall: Hall) -> None:
    anna, ben, linked = hall.fill(3)
    hall.classes.record(hall.id, linked.actor, [events.MemberLinked(linked.actor, "user")])
    hall.do(anna, c.SetStudentId("s1001"))
    for typed in ("s1001", " S1001 ", "ѕ1001", "ｓ１００１"):
        assert hall.refused(ben, c.SetStudentId(typed)) == "id_taken"
        assert hall.refused(hall.teacher, c.EditMember(ben.actor, "Ben", typed)) == "id_taken"
    assert hall.refused(ben, c.SetStudentId("s10\u200b01")) == "hidden_text"
    for student in (anna, linked):
        assert hall.refused(student, c.SetStudentId("2002")) == "id_is_fixed"
    hall.teach(c.EditMember(anna.actor, "Anna", ""))
    hall.do(ben, c.SetStudentId("s1001"))
    assert [student.student_id for student in hall.state.people.students] == ["", "s1001", ""]


def test_a_student_has_a_limited_number_of_names_and_never_that_of_an_erased_one(hall: Hall) -> None:
    with pytest.raises(Refused, match="name_taken"):
        hall.join("student-1")
    hall.fill(2)
    hall.classes.record(hall.id, "teacher", [events.MemberEdited("m1", str(n), "") for n in range(NAMES_MAX - 1)])
    for command in (c.EditMember("m1", "Anna", ""), c.MergeMembers("m1", "m2")):
        assert hall.refused(hall.teacher, command) == "too_many_names"


def test_a_new_device_is_not_confirmed_into_the_wrong_half_of_a_merge(hall: Hall) -> None:
    eli, fay = hall.join("Eli"), hall.join("Fay")
    confirmation = c.AnswerClaim(returns(hall, "Fay").actor, is_same=True)
    hall.teach(c.MergeMembers(fay.actor, eli.actor))
    assert hall.refused(eli, confirmation) == "no_claim"
    hall.teach(c.RestoreMember(fay.actor), confirmation)
    assert hall.state.people.merged(confirmation.member) == fay.actor


@pytest.mark.parametrize("author", range(3))
def test_a_student_id_stays_with_its_author_when_merges_are_undone(hall: Hall, author: int) -> None:
    tokens = [hall.classes.join(hall.id, JoinRequest(name)) for name in ("Eli", "Fay", "Gus")]
    hall.teach(c.MergeMembers("m1", "m2"), c.MergeMembers("m2", "m3"))
    hall.classes.do(hall.classes.access(tokens[author]), c.SetStudentId("4711"))
    assert [(student.name, student.student_id) for student in hall.state.people.students] == [("Gus", "4711")]
    hall.teach(c.RestoreMember("m2"), c.RestoreMember("m1"))
    assert [place for place, student in enumerate(hall.state.people.students) if student.student_id] == [author]
