"""What a student gets when they come from Moodle: only the chapters that are open to them, after one shared reading."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from click.testing import CliRunner
from flask import abort, request

from tests.support.campus import open_campus
from tests.support.connected_class import DAY_S, Term, reasons
from tests.support.gradebook_oracle import KnownClass
from tests.support.moodle.claims import LTI
from webapp.cli import main
from webapp.lti import activities
from webapp.lti.views import arrivals

pytestmark = pytest.mark.slow


@pytest.fixture
def term() -> Iterator[Term]:
    with open_campus() as campus:
        yield Term(campus)


# Restrictions


def test_a_student_gets_neither_the_chapter_nor_a_zero_of_an_activity_that_they_cannot_open(term: Term) -> None:
    moodle = term.moodle
    replication, quorums, quiz = term.add("replication", "quorums", "c1")
    assert term.enter(moodle.fay, replication) == ["replication", "quorums", "c1"]
    quorums.group = frozenset({moodle.dev.id})
    quiz.from_s = moodle.now() + 30 * DAY_S
    assert term.enter(moodle.fay, replication) == ["replication"]
    assert term.enter(moodle.dev, replication) == ["replication", "quorums"]

    term.solve(moodle.fay)
    report = term.later(8 * DAY_S)
    assert term.grades(moodle.fay, replication, quorums, quiz) == [1, None, None]
    assert term.grades(moodle.dev, replication, quorums, quiz) == [0, 0, None]
    assert (report["status"], reasons(report)) == ("arrived", ["restricted", "restricted"])


def test_a_zero_is_never_sent_on_the_strength_of_an_old_member_list(term: Term) -> None:
    [quorums] = term.add("quorums")
    term.enter(term.moodle.fay, quorums)
    term.known.assign("quorums", 60)
    term.later(0)
    quorums.group = frozenset()
    term.campus.now_s += 60
    term.campus.work()
    assert term.moodle.scores == []


def test_points_that_stay_do_not_grow_and_outlast_their_column(term: Term) -> None:
    dev = term.moodle.dev
    [first] = term.add("replication")
    term.enter(dev, first)
    term.solve(dev)
    second = term.moodle.duplicate(first)
    term.later()
    first.until_s = second.until_s = 0
    assert "two_columns" in reasons(term.later())
    term.solve(dev, "read-by-majority")
    third = term.moodle.duplicate(first)
    term.later()
    assert term.grades(dev, first, second, third) == [1, 1, None]
    term.moodle.delete(first)
    term.moodle.delete(second)
    assert (term.later()["status"], term.grades(dev, third)) == ("arrived", [1])


def test_a_restricted_activity_whose_chapter_is_unknown_holds_back_the_chapters_without_one(term: Term) -> None:
    moodle = term.moodle
    [replication] = term.add("replication")
    term.known.assign("quorums", DAY_S)
    term.known.assign("c1", DAY_S)
    quiz = moodle.add_activity(moodle.course, term.tool, "Quiz", "c1")
    quiz.from_s = moodle.now() + DAY_S
    assert term.enter(moodle.fay, replication) == ["replication"]
    term.campus.launch(moodle.claims(moodle.teacher, quiz))
    assert term.known.chapters_of(moodle.fay) == ["replication", "quorums"]


def test_while_the_member_list_fails_points_are_sent_but_no_zeros(term: Term) -> None:
    moodle = term.moodle
    replication, quorums = term.add("replication", "quorums")
    term.enter(moodle.fay, replication)
    term.solve(moodle.fay)
    moodle.intercept = lambda: abort(500) if "rlid" in request.full_path else None
    assert set(reasons(term.later(8 * DAY_S))) == {"no_member_list"}
    assert term.grades(moodle.fay, replication, quorums) == [1, None]
    moodle.delete(replication)
    assert term.enter(moodle.eve, quorums) == ["replication", "quorums"]

    moodle.intercept = lambda: None
    term.known.assign("replication", DAY_S)
    term.later()
    assert term.grades(moodle.fay, quorums) == [0]


def test_launches_wait_as_long_as_the_platform_asks(term: Term) -> None:
    moodle = term.moodle
    [quorums] = term.add("quorums")
    moodle.intercept = lambda: ("", 429, {"Retry-After": "60"}) if "services" in request.path else None
    for student in (moodle.dev, moodle.fay, moodle.eve):
        term.enter(student, quorums)
    assert [exchange.status for exchange in moodle.exchanges].count(429) == 1


def test_in_an_outage_a_newcomer_only_gets_the_restricted_chapter_that_they_came_through(term: Term) -> None:
    moodle = term.moodle
    _, quorums, quiz = term.add("replication", "quorums", "c1")
    quorums.group = quiz.group = frozenset({moodle.dev.id})
    term.later()
    moodle.intercept = lambda: abort(503) if "services" in request.path else None
    assert term.enter(moodle.dev, quorums) == ["replication", "quorums"]
    moodle.intercept = lambda: None
    term.later()
    assert term.known.chapters_of(moodle.dev) == ["replication", "quorums", "c1"]


def test_a_reading_does_not_undo_what_the_class_has_learned_since_it_began(term: Term) -> None:
    dev = term.moodle.dev
    replication, quorums = term.add("replication", "quorums")
    quorums.group = frozenset()
    term.enter(dev, replication)
    earlier = term.campus.reconciler.readings.new(term.known.id).reading
    quorums.group = frozenset({dev.id})
    quorums.custom["chapter"] = "replication"
    term.enter(dev, quorums)
    assert activities.from_reading(term.known.id, term.state, earlier, 0) == []


def test_points_are_sent_when_their_chapter_opens_and_guests_see_nothing_before(term: Term) -> None:
    moodle = term.moodle
    [replication] = term.add("replication")
    term.enter(moodle.dev, replication)
    term.later()
    term.known.assign("replication", DAY_S, opens_in_s=60)
    term.solve(moodle.dev)
    term.later(0)
    assert term.grades(moodle.dev, replication) == [None]
    guest = moodle.claims(moodle.fay, replication) | {f"{LTI}/roles": []}
    assert "sleeps through a write" not in term.campus.launch(guest).text
    term.campus.work()

    term.campus.now_s += 60
    term.campus.work()
    assert term.grades(moodle.dev, replication) == [1]
    assert "sleeps through a write" in term.campus.launch(guest).text


def test_a_picked_chapter_only_counts_once_it_is_saved(term: Term) -> None:
    opens_ms = 1000 * (term.campus.now_s + DAY_S)
    answer = term.picker().submit("add", chapter=["c1"], **{"opens.c1": opens_ms})
    term.picker().pick("quorums")
    assert term.later()["status"] == "arrived"
    assert not term.state.coursework.assignments

    term.moodle.save_deep_link(term.moodle.course, term.tool, answer.forms[0][1]["JWT"])
    term.campus.restart()
    assert reasons(term.later()) == ["hidden", "not_open"]
    assert {name: own.opens_ms for name, own in term.state.coursework.assignments.items()} == {"c1": opens_ms}

    # The deadline from the canceled form has passed.
    term.later(8 * DAY_S)
    by_hand = term.moodle.add_activity(term.moodle.course, term.tool, "Quorums", "quorums")
    assert term.enter(term.moodle.dev, by_hand) == ["c1"]


# A new term


@pytest.mark.parametrize("is_from_3_1", [False, True])
def test_new_columns_get_no_grades_until_the_teacher_has_chosen(term: Term, is_from_3_1: bool) -> None:
    moodle = term.moodle
    replication, quorums = term.add("replication", "quorums")
    term.enter(moodle.dev, replication)
    term.known.assign("quorums", 7 * DAY_S, opens_in_s=DAY_S)
    term.later(8 * DAY_S)
    if is_from_3_1:
        term.state.platform.activities.clear()
    moodle.remove_grade_items(moodle.course)
    assert term.later()["status"] == "new_term"
    assert term.grades(moodle.dev, replication, quorums) == [None, None]

    term.known = KnownClass(
        term.campus, *term.campus.page(moodle.claims(moodle.teacher, replication)).new_term().access
    )
    assignment = term.state.coursework.assignments["quorums"]
    assert assignment.due_ms - assignment.opens_ms == 6_000 * DAY_S
    term.enter(moodle.eve, replication)
    term.later(30 * DAY_S)
    # Version 3.1 didn't log the activities, so their columns stay unknown until someone opens them.
    assert term.grades(moodle.eve, replication, quorums) == [0, None if is_from_3_1 else 0]
    assert term.grades(moodle.dev, replication, quorums) == [None, None]


def test_an_outage_or_a_wait_is_never_called_a_new_term(term: Term, monkeypatch: pytest.MonkeyPatch) -> None:
    moodle = term.moodle
    [quorums] = term.add("quorums")
    term.enter(moodle.dev, quorums)
    term.later(8 * DAY_S)
    monkeypatch.setattr(arrivals, "NEWCOMER_WAIT_S", 0.1)
    may_answer = threading.Event()

    def hang() -> None:
        may_answer.wait(30)

    for fault in (lambda: abort(503), hang):
        moodle.intercept = lambda fault=fault: fault() if "services" in request.path else None
        term.campus.now_s += 5
        answer = term.campus.launch(moodle.claims(moodle.eve, quorums))
        assert (answer.status_code, "Try again in a minute" in answer.text) == (503, True)
    may_answer.set()
    monkeypatch.undo()
    assert term.enter(moodle.eve, quorums) == ["quorums"]


# A class arrives


def test_a_class_that_arrives_together_shares_one_reading(term: Term) -> None:
    moodle = term.moodle
    links = term.add("replication", "quorums", "c1")
    students = [moodle.add_user(f"Student {number}") for number in range(12)]
    for student in students:
        moodle.enroll(moodle.course, student)
    links[2].group = frozenset({students[0].id})
    term.campus.now_s += 5
    moodle.exchanges.clear()

    def launch(place: int) -> int:
        return term.campus.launch(moodle.claims(students[place], links[place % 2])).status_code

    with ThreadPoolExecutor(len(students)) as pool:
        assert set(pool.map(launch, range(len(students)))) == {303}
    read = [exchange.path.rpartition("/")[2] for exchange in moodle.exchanges if "services" in exchange.path]
    assert sorted(read) == ["lineitems", *["memberships"] * 4, *["results"] * 3]
    members = [term.state.people.users[student.id] for student in students]
    assert [term.state.is_open("c1", member, 2**42) for member in members] == [True] + [False] * 11


# One cause, one message


def test_a_scale_gets_one_message_about_its_column_and_an_override_one_about_its_cell(term: Term) -> None:
    moodle = term.moodle
    replication, quorums = term.add("replication", "quorums")
    assert replication.column
    assert quorums.column
    replication.column.use_scale(steps=3)
    term.enter(moodle.dev, replication)
    term.solve(moodle.dev)
    assert reasons(term.later()) == ["recalculated"]

    term.enter(moodle.fay, replication)
    moodle.override(quorums.column, moodle.fay, 2)
    term.later(8 * DAY_S)
    term.known.ask("POST", "gradebook")
    assert reasons(term.later()) == ["changed", "recalculated"]


def test_a_reset_is_noticed_in_a_column_with_a_scale(term: Term) -> None:
    [replication] = term.add("replication")
    assert replication.column
    replication.column.use_scale(steps=3)
    term.enter(term.moodle.dev, replication)
    term.later(8 * DAY_S)
    term.moodle.reset_course(term.moodle.course, unenroll=False)
    assert term.later()["status"] == "new_term"


def test_a_locked_column_gets_one_message(term: Term) -> None:
    [quorums] = term.add("quorums")
    assert quorums.column
    for student in (term.moodle.dev, term.moodle.fay):
        term.enter(student, quorums)
        term.moodle.lock(quorums.column, student)
    assert reasons(term.later(8 * DAY_S)) == ["all_locked"]


@pytest.mark.parametrize(
    ("is_opened", "fault", "status", "advice"),
    [
        (False, "drops_authorization", "unauthorized", "Authorization header"),
        (True, "blocks_tools", "no_keys", "/lti/jwks"),
    ],
)
def test_services_that_refuse_us_get_one_message_until_they_work(
    term: Term, monkeypatch: pytest.MonkeyPatch, is_opened: bool, fault: str, status: str, advice: str
) -> None:
    def doctor() -> str:
        return CliRunner().invoke(main, ["doctor"], env=term.campus.settings).output

    moodle = term.moodle
    replication, quorums = term.add("replication", "quorums")
    term.enter(moodle.dev, replication if is_opened else quorums)
    assert "can read the columns of “Databases”" in " ".join(doctor().split())

    with monkeypatch.context() as broken:
        broken.setattr(moodle, fault, True)
        term.solve(moodle.dev)
        for _ in range(2):
            report = term.later(DAY_S // 2)
            assert (report["status"], report["http_status"]) == (status, 401 if status == "unauthorized" else 404)
            assert set(reasons(report)) <= {"waiting"}
        assert advice in " ".join(doctor().split())
    assert (term.later()["status"], term.grades(moodle.dev, replication)) == ("arrived", [1])
