"""Signing out ends one session, and undoing a mistake can end the access that came from it."""

import pytest

from engine.model.outcomes import Refused
from tests.support.school import Hall
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.people import sessions

COURSE = events.PlatformCourse("https://moodle.example", "tool", "1", "course")
OTHER_COURSE = events.PlatformCourse("https://evil.example", "tool", "1", "course")


@pytest.fixture
def connected(hall: Hall) -> Hall:
    """m1 comes from a platform, and is merged into m2. m3 is removed, and m4 has only joined."""
    hall.fill(4)
    launch = [events.Launched("nonce", "quorums", "column"), events.MemberLinked("m1", "user")]
    hall.classes.record(hall.id, "class", [events.PlatformConnected(COURSE, "Course"), *launch])
    hall.teach(c.MergeMembers("m1", "m2"), c.RemoveMembers(("m3",)))
    return hall


@pytest.mark.parametrize(
    ("command", "revoked", "stays_connected"),
    [
        (c.ReplaceLink(), "", True),
        (c.ReplaceLink(students=True), "m1 m2 m3 m4", True),
        (c.ReplaceLink(platform=True), "", False),
        (c.DisconnectPlatform(), "", False),
        (c.DisconnectPlatform(students=True), "m1 m2", False),
    ],
)
def test_only_the_chosen_access_ends(
    connected: Hall, command: c.ClassCommand, revoked: str, stays_connected: bool
) -> None:
    state = connected.state
    before = {member.token_id for member in state.people.members.values()}
    connected.teach(command)
    assert [member.id for member in state.people.members.values() if member.token_id not in before] == revoked.split()
    assert (("m2", "unknown_student") in connected.out) == bool(revoked)
    assert bool(state.platform.course) == stays_connected


@pytest.mark.parametrize(("course", "users"), [(COURSE, {"user": "m1"}), (OTHER_COURSE, {})])
def test_only_the_same_platform_gets_its_students_back(
    connected: Hall, course: events.PlatformCourse, users: dict
) -> None:
    connected.teach(c.DisconnectPlatform())
    connected.classes.record(connected.id, "teacher", [events.PlatformConnected(course, "Course")])
    connected.teach(c.RestoreMember("m1"))
    assert connected.state.people.users == users


def test_a_sign_out_ends_one_device_in_every_process_and_after_a_restart(hall: Hall) -> None:
    first, link = hall.classes, hall.join("Anna")
    library, phone = sessions.begin(link), sessions.begin(link)
    first.arrive(library, "library")
    first.arrive(phone, "phone")
    other = hall.restart()
    other.sign_out(hall.id, [library])
    with pytest.raises(Refused, match="signed_out"):
        first.access(first.tokens.sign(sessions.begin(library)))
    first.tick()
    assert hall.out == [("library", "signed_out")]

    restarted = hall.restart()
    with pytest.raises(Refused, match="signed_out"):
        restarted.verified(library)
    assert [restarted.verified(access) for access in (phone, link)] == [phone, link]


def test_an_ended_link_has_a_successor_and_the_devices_that_it_signed_in_stay(hall: Hall) -> None:
    classes = hall.classes
    links = [classes.link(hall.id, hall.state, "teacher")]
    laptop = sessions.begin(classes.access(links[0]))
    for _ in range(2):
        classes.sign_out(hall.id, [classes.tokens.read_stub(links[-1][:-17])])
        with pytest.raises(Refused, match="link_ended"):
            classes.access(links[-1])
        links.append(classes.link(hall.id, hall.state, "teacher"))
    assert [classes.access(links[-1]).role, classes.verified(laptop).role] == ["teacher", "teacher"]
    assert len({link[-6:] for link in links}) == 1


def test_one_person_can_only_store_so_many_ended_links(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sessions, "ENDED_LINKS_MAX", 2)
    student = hall.join("Anna")
    numbers = []
    for _ in range(4):
        link = hall.classes.access(hall.classes.link(hall.id, hall.state, "student", student.member))
        numbers.append(link.link_number)
        hall.classes.sign_out(hall.id, [link])
    assert numbers == [0, 1, 2, 2]


def test_a_stub_needs_a_part_of_the_signature_and_gives_no_access(hall: Hall) -> None:
    tokens = hall.classes.tokens
    session = sessions.begin(hall.teacher)
    payload, signature, ending = tokens.sign(session).rsplit(".", 2)
    stub = f"{payload}.{signature[:10]}"
    assert tokens.read_stub(stub) == session
    for forged in ("", payload, stub[:-1], f"{payload}.{'A' * 10}", "é.é"):
        with pytest.raises(Refused, match="bad_token"):
            tokens.read_stub(forged)
    for forged in (stub, f"{stub}.{ending}", f"{payload}.{signature}", f"{payload}.{signature}.AAAAAA"):
        with pytest.raises(Refused, match="bad_token"):
            tokens.read(forged)


def test_merging_many_skips_rivals_chains_and_claims_that_the_teacher_has_not_seen(hall: Hall) -> None:
    hall.fill(8)
    claims = {"m4": "m1", "m5": "m2", "m6": "m2", "m7": "m4", "m8": "m3"}
    hall.classes.record(hall.id, "class", [events.ClaimChanged(member, earlier) for member, earlier in claims.items()])
    hall.teach(c.ConfirmClaims(("m1", "m4", "m5", "m7", "m99")))
    assert {member.id: member.into for member in hall.state.people.members.values() if member.into} == {"m4": "m1"}


def test_a_revoked_device_is_neither_merged_nor_a_rival(hall: Hall) -> None:
    hall.fill(3)
    hall.classes.record(hall.id, "class", [events.ClaimChanged(member, "m1") for member in ("m2", "m3")])
    hall.teach(c.ReplaceMemberLink("m2"), c.ConfirmClaims(("m2", "m3")))
    assert [member.into for member in hall.state.people.members.values()] == [None, None, "m1"]
