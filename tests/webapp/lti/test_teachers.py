"""A teacher in Moodle's frame chooses a course's class, starts a new term, and adds chapters."""

import json
import re
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest
from itsdangerous import TimestampSigner

from tests.support.campus import ADDRESS, Campus
from tests.support.lti import register
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle import Moodle
from tests.support.moodle.model import READ_MEMBERS, SPEC, Activity, Course, Json, User
from webapp.accounts.accounts import Accounts
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import BUILT_IN, ClassChapter
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.lti import terms
from webapp.lti.platforms import Platforms
from webapp.store.platform_store import PlatformStore

pytestmark = pytest.mark.slow

SETTINGS = f"{SPEC}/lti-dl/claim/deep_linking_settings"
NEXT_YEAR = "2028-01-01T00:00:00+00:00"


class Faculty:
    """A class with the own chapter c2, and a Moodle with two installations of the tool. ``other`` is another Moodle."""

    def __init__(self, stack: ExitStack, folder: Path, **settings: str) -> None:
        self.moodle, self.other = stack.enter_context(Moodle()), stack.enter_context(Moodle())
        self.tool, self.second_tool = (self.moodle.add_tool(ADDRESS) for _ in range(2))
        self.tool.deep_link_url = self.tool.launch_url
        self.tool.custom = {"course_start": "$CourseSection.timeFrame.begin", "context_history": "$Context.id.history"}
        self.other_tool = self.other.add_tool(ADDRESS, self.tool.client_id)
        registrations = self.moodle.settings(self.tool, self.second_tool), self.other.settings(self.other_tool)
        self.campus = Campus(folder, self.moodle, settings | register(folder, *registrations))
        self.site = stack.enter_context(closing(self.campus.site))
        self.post = self.campus.post
        self.classes = self.site[Classes]
        self.id, self.token = self.add_class("Secret class", "Secret chapter")

    def add_class(self, title: str, chapter_title: str) -> tuple[str, str]:
        chapter = ClassChapter(1, chapter_title, BUILT_IN["quorums"].items[:1])
        row, token = self.classes.create(title, chapters=[("c2", chapter)])
        return row.id, token

    def state(self, class_id: str = "") -> ClassState:
        return self.classes.preload(class_id or self.id).state

    def do(self, command: commands.ClassCommand) -> None:
        self.classes.do(self.classes.access(self.token), command)

    def launch(self, claims: Json, moodle: Moodle | None = None) -> TeacherPage:
        moodle = moodle or self.moodle
        self.last_form = moodle.authorize(self.post(*moodle.login(claims)).location)
        return TeacherPage(self.post(*self.last_form), self.post)

    def open(self, activity: Activity, user: User | None = None) -> TeacherPage:
        return self.launch(self.moodle.claims(user or self.moodle.teacher, activity))

    def deep_link(self, course: Course | None = None, user: User | None = None, **settings: Any) -> TeacherPage:
        claims = self.moodle.deep_linking_claims(user or self.moodle.teacher, course or self.moodle.course, self.tool)
        return self.launch(claims | {SETTINGS: claims[SETTINGS] | settings})

    def enter(self, activity: Activity, user: User) -> str:
        """Return the class and the chapter where a student lands, or else the page that they get."""
        self.moodle.enroll(activity.course, user)
        page = self.open(activity, user)
        match = re.search(r"/class/([\w-]+).*chapter=(\w+)", page.response.location or "")
        return f"{match[1]} {match[2]}" if match else page.text

    def teach_a_term(self) -> list[Activity]:
        """Add two activities. Dev and Fay come, and get 0 for the first."""
        message = self.deep_link().connect(self.token).pick("quorums", "c2")
        activities = self.moodle.save_deep_link(self.moodle.course, self.tool, message)
        for student in (self.moodle.dev, self.moodle.fay):
            assert self.enter(activities[0], student) == f"{self.id} quorums"
        self.do(commands.Assign("quorums", self.classes.wall_ms() - 20 * terms.WEEK_MS))
        self.send_grades()
        assert self.moodle.grade(activities[0], self.moodle.fay) == 0
        # A newcomer wouldn't wait for another reading so soon.
        self.campus.now_s += 5
        return activities

    def send_grades(self) -> None:
        self.campus.now_s += 1
        self.campus.work()

    def copied(self) -> list[Activity]:
        return self.moodle.activities_of(self.moodle.copy_course(self.moodle.course))


@pytest.fixture
def new_faculty(tmp_path: Path) -> Iterator[Callable[..., Faculty]]:
    with ExitStack() as stack:
        yield lambda **settings: Faculty(stack, tmp_path, **settings)


@pytest.fixture
def faculty(new_faculty: Callable[..., Faculty]) -> Faculty:
    return new_faculty()


# Deep linking


def test_picked_chapters_are_assigned_and_get_their_columns(faculty: Faculty) -> None:
    moodle = faculty.moodle
    page = faculty.deep_link().connect(faculty.token)
    assert faculty.state().people.door == "closed"
    late_openings = ({"chapter": ["quorums", "c2"], "opens.c2": opens} for opens in (2**42, "NaN"))
    for wrong in ({}, {"chapter": ["c9"]}, {"chapter": ["quorums", "c2"], "due.c2": "5"}, *late_openings):
        assert page.submit("add", **wrong).status == 400
    assert not faculty.state().platform.picked

    answer = page.submit("add", chapter=["quorums", "c2"], **{"due.c2": 2**41})
    assert f"form-action 'self' {moodle.url};" in answer.response.headers["Content-Security-Policy"]
    quorums, own = moodle.save_deep_link(moodle.course, faculty.tool, answer.forms[0][1]["JWT"])
    assert own.column
    assert (own.title, own.column.maximum, own.column.resource_id) == ("Secret chapter", 1, f"{faculty.id}.c2")
    access = faculty.classes.access(faculty.open(quorums).access[1])
    assert (access.class_id, access.role, bool(access.session)) == (faculty.id, "teacher", True)
    assert faculty.state().coursework.assignments["c2"].due_ms == 2**41
    assert faculty.deep_link().text.count("Already in the gradebook") == 2
    moodle.delete(quorums)
    assert faculty.deep_link().text.count("Already in the gradebook") == 1


def test_a_deep_link_gets_only_what_the_platform_accepts(faculty: Faculty) -> None:
    page = faculty.deep_link(accept_multiple="false", accept_lineitem=False, data="opaque").connect(faculty.token)
    assert page.submit("add", chapter=["quorums", "c2"]).status == 400
    _, claims = faculty.moodle.verify(page.pick("quorums"), "iss")
    assert claims[f"{SPEC}/lti-dl/claim/data"] == "opaque"
    assert "lineItem" not in claims[f"{SPEC}/lti-dl/claim/content_items"][0]
    assert faculty.deep_link(accept_types=["file"]).status == 400
    assert faculty.deep_link(deep_link_return_url="javascript:alert(1)").status == 400


def test_bad_deep_links_are_refused(faculty: Faculty, monkeypatch: pytest.MonkeyPatch) -> None:
    moodle = faculty.moodle
    page = faculty.deep_link().connect(faculty.token)
    assert faculty.post(*faculty.last_form).status_code == 400
    assert faculty.deep_link(user=moodle.dev).status == 403
    claims = moodle.deep_linking_claims(moodle.teacher, moodle.course, faculty.tool)
    assert faculty.launch(claims | {"exp": int(time.time()) - 3_600}).status == 400
    action, fields = moodle.authorize(faculty.post(*moodle.login(claims)).location)
    assert faculty.post(action, fields | {"id_token": fields["id_token"][:-8] + "AAAAAAAA"}).status_code == 400

    assert page.submit("add", chapter="c2", ticket=page.forms[0][1]["ticket"][:-8]).status == 403
    with monkeypatch.context() as later:
        later.setattr(TimestampSigner, "get_timestamp", lambda _: int(time.time()) + 3_700)
        assert page.submit("add", chapter="c2").status == 403
    page.pick("quorums")
    assert page.submit("add", chapter="c2").status == 403
    assert list(faculty.state().platform.picked) == ["quorums"]


# Terms


def test_a_new_term_has_the_chapters_but_no_students_or_past_deadlines(faculty: Faculty) -> None:
    moodle = faculty.moodle
    original, _ = faculty.teach_a_term()
    course = moodle.course
    for _ in range(2):
        course = moodle.copy_course(course)
        quorums, own = moodle.activities_of(course)
        assert "hasn’t set up" in faculty.enter(own, moodle.eve)
        class_id, token = faculty.open(quorums).new_term().access
        assert faculty.enter(own, moodle.eve) == f"{class_id} c2"
        faculty.send_grades()
        assert moodle.grade(quorums, moodle.eve) is None

        old, new = faculty.state().coursework, faculty.state(class_id).coursework
        [moved_ms] = {new.assignments[name].due_ms - assignment.due_ms for name, assignment in old.assignments.items()}
        assert moved_ms % terms.WEEK_MS == 0
        assert faculty.classes.save_chapter(faculty.classes.access(token), None, new.chapters["c2"]) != "c2"
    assert faculty.enter(original, moodle.dev) == f"{faculty.id} quorums"


def test_going_on_keeps_the_rows_in_a_copy_and_a_new_installation(faculty: Faculty) -> None:
    moodle = faculty.moodle
    original, _ = faculty.teach_a_term()
    faculty.deep_link(moodle.add_course("Newer, but unrelated")).submit("create")
    copy, _ = faculty.copied()
    page = faculty.open(copy)
    assert "old course, “Databases”, stop working" in page.text
    assert page.go_on().access[0] == faculty.id
    assert "hasn’t set up" in faculty.enter(original, moodle.dev)
    assert faculty.enter(copy, moodle.dev) == f"{faculty.id} quorums"

    moodle.replace_tool(faculty.tool, faculty.second_tool)
    faculty.open(copy).connect(faculty.token)
    assert faculty.enter(copy, moodle.fay) == f"{faculty.id} quorums"
    assert len(faculty.state().people.students) == 2


@pytest.mark.parametrize(
    ("sign", "is_new_term"),
    [("start_moved", False), ("students_gone", True), ("grades_gone", False), ("columns_replaced", True)],
)
def test_after_a_reset_newcomers_wait_for_one_choice(faculty: Faculty, sign: str, is_new_term: bool) -> None:
    moodle = faculty.moodle
    if sign == "students_gone":
        faculty.tool.scopes += (READ_MEMBERS,)
    quorums, _ = faculty.teach_a_term()
    if sign == "columns_replaced":
        moodle.remove_grade_items(moodle.course)
    else:
        moodle.reset_course(moodle.course, NEXT_YEAR if sign == "start_moved" else None)
    assert "may have started a new term" in faculty.enter(quorums, moodle.eve)
    assert faculty.state().platform.new_term_sign == sign

    page = faculty.open(quorums)
    class_id, _ = (page.new_term() if is_new_term else page.go_on()).access
    assert (class_id != faculty.id) == is_new_term == (faculty.state().platform.course is None)
    for student in (moodle.eve, moodle.ben):
        assert faculty.enter(quorums, student) == f"{class_id} quorums"
        faculty.send_grades()


def test_a_dropout_or_a_corrected_date_is_no_new_term(faculty: Faculty) -> None:
    moodle = faculty.moodle
    faculty.tool.scopes += (READ_MEMBERS,)
    quorums, _ = faculty.teach_a_term()
    moodle.unenroll(moodle.course, moodle.fay)
    moodle.course.start = "2027-01-04T00:00:00+00:00"
    assert faculty.enter(quorums, moodle.eve) == f"{faculty.id} quorums"


def test_an_imported_activity_never_opens_another_chapter_with_its_id(faculty: Faculty) -> None:
    moodle = faculty.moodle
    faculty.teach_a_term()
    _, own = faculty.copied()
    class_id, token = faculty.add_class("Networks", "Also c2")
    page = faculty.open(own).connect(token)
    assert "has no chapter" in faculty.enter(own, moodle.eve)
    assert faculty.state(class_id).platform.columns == {}
    page.submit("adopt").submit("assign")
    page.submit("adopt")
    assert faculty.enter(own, moodle.eve) == f"{class_id} c3"
    coursework = faculty.state(class_id).coursework
    assert [chapter.title for chapter in coursework.own_chapters.values()] == ["Also c2", "Secret chapter"]
    assert list(coursework.assignments) == ["c3"]


def test_a_course_of_version_3_0_keeps_both_of_its_classes(faculty: Faculty) -> None:
    moodle = faculty.moodle
    course = events.PlatformCourse(moodle.url, faculty.tool.client_id, faculty.tool.id, moodle.course.id)
    second_id, _ = faculty.add_class("Second", "Also c2")
    activities = []
    for class_id in (faculty.id, second_id):
        faculty.site[PlatformStore].index_class(course, class_id)
        faculty.classes.record(class_id, "teacher", [events.PlatformConnected(course, "Databases")])
        activities.append(moodle.add_activity(moodle.course, faculty.tool, "Own", f"{class_id}.c2"))
    next_id, _ = faculty.open(activities[0]).prove(faculty.token).submit("choose").new_term().access
    assert [faculty.enter(activity, moodle.dev) for activity in activities] == [f"{next_id} c2", f"{second_id} c2"]


def test_of_several_choices_at_once_only_one_counts(faculty: Faculty) -> None:
    first, second = faculty.deep_link(), faculty.deep_link(user=faculty.moodle.manager)
    with ThreadPoolExecutor() as pool:
        statuses = pool.map(lambda page: page.submit("create").status, [first, first, second])
    assert sorted(statuses) == [200, 409, 409]
    assert len(faculty.site[PlatformStore].indexed_classes()) == 1


def test_a_choice_changes_nothing_while_another_worker_makes_one(faculty: Faculty) -> None:
    page = faculty.deep_link().connect(faculty.token)
    store = faculty.site[PlatformStore]
    assert store.spend(f"choice {faculty.state().platform.course}", 60)
    refused = page.submit("choose").new_term()
    assert (refused.status, refused.access[0], store.indexed_classes()) == (409, page.access[0], [faculty.id])


def test_after_a_crash_halfway_the_teacher_is_asked_again(faculty: Faculty, monkeypatch: pytest.MonkeyPatch) -> None:
    quorums, _ = faculty.teach_a_term()
    record = faculty.classes.record

    def crash(class_id: str, actor: str, new_events: list[events.Event], *pictures: Any) -> None:
        if any(isinstance(event, events.PlatformConnected) for event in new_events):
            raise SystemExit
        record(class_id, actor, new_events, *pictures)

    with monkeypatch.context() as crashing:
        crashing.setattr(faculty.classes, "record", crash)
        with pytest.raises(SystemExit):
            faculty.open(quorums).submit("choose").new_term()
    assert "hasn’t set up" in faculty.enter(quorums, faculty.moodle.eve)
    class_id, _ = faculty.open(quorums).new_term().access
    assert faculty.enter(quorums, faculty.moodle.eve) == f"{class_id} quorums"


# Permissions


def test_no_claim_gives_anyone_another_teachers_class(faculty: Faculty) -> None:
    moodle, other = faculty.moodle, faculty.other
    _, own = faculty.teach_a_term()
    _, copy = faculty.copied()
    moodle.enroll(copy.course, moodle.manager, "teacher")
    lookalike = other.add_activity(other.course, faculty.other_tool, "Own", f"{faculty.id}.c2")
    pages = [
        faculty.open(own, moodle.assistant),
        faculty.open(own, moodle.admin),
        faculty.deep_link(user=moodle.manager),
        faculty.open(copy, moodle.manager),
        faculty.open(copy, moodle.manager).submit("create"),
        faculty.open(moodle.add_activity(moodle.course, faculty.second_tool, "Own", f"{faculty.id}.c2")),
        faculty.launch(other.claims(other.teacher, lookalike), other),
    ]
    state = faculty.state()
    seq = state.seq
    student = faculty.classes.link(faculty.id, state, "student", "m1")
    for page in pages:
        action, fields = page.forms[0]
        for step in ("use", "plan_term", "create", "add", "assign", "adopt", "prove"):
            answer = faculty.post(action, fields | {"step": step, "class_id": faculty.id, "link": student})
            assert 400 <= answer.status_code < 500
            assert not re.search(f"Secret|{faculty.token}", page.text + answer.text)
    action, fields = pages[4].forms[0]
    assert faculty.post(action, fields | {"step": "adopt"}).status_code == 403
    assert faculty.post(action, {"step": "choose", "token": student}).status_code == 403
    assert state.seq == seq


def test_only_someone_who_edits_the_course_replaces_a_colleagues_class(faculty: Faculty) -> None:
    quorums, _ = faculty.teach_a_term()
    page = faculty.open(quorums, faculty.moodle.assistant)
    assert page.submit("preview").status == 200
    assert page.submit("prove", step="create", title="Mine").status == 403
    assert faculty.deep_link(user=faculty.moodle.manager).submit("create").access[0] != faculty.id

    assert "should have another class" in faculty.open(quorums).text
    faculty.deep_link().go_on()
    assert faculty.enter(quorums, faculty.moodle.dev) == f"{faculty.id} quorums"
    assert len(faculty.state().people.students) == 2


def test_a_non_editing_teacher_does_not_take_a_new_course(faculty: Faculty) -> None:
    moodle = faculty.moodle
    faculty.tool.scopes += (READ_MEMBERS,)
    quorums, _ = faculty.teach_a_term()
    copy, _ = faculty.copied()
    moodle.enroll(copy.course, moodle.assistant, "assistant")
    page = faculty.open(copy, moodle.assistant)
    assert ("who can edit this course" in page.text, page.forms) == (True, [])
    assert faculty.open(copy).offers("plan_term") == [faculty.id]

    moodle.remove_grade_items(moodle.course)
    faculty.open(quorums)
    assert faculty.state().platform.new_term_sign
    assert faculty.open(quorums, moodle.assistant).submit("prove", step="create", title="Mine").status == 403


def test_a_link_for_teachers_goes_to_the_worker_of_its_class(new_faculty: Callable[..., Faculty]) -> None:
    faculty = new_faculty(QUORUMSCOPE_WORKER="a")
    row, token = faculty.classes.create("On the other worker", "b")
    action, fields = faculty.deep_link().forms[0]
    form = fields | {"step": "prove", "link": token}
    answer = faculty.campus.send("POST", action, data=form)
    assert (answer.status_code, answer.location) == (307, f"/class/{row.id}/lti/teacher")
    assert not faculty.state(row.id).platform.teachers
    # If that worker is down, the proxy comes back to this one.
    assert "On the other worker" in faculty.campus.send("POST", answer.location, data=form).text


def test_replacing_the_links_ends_a_teachers_access(faculty: Faculty) -> None:
    page = faculty.deep_link().connect(f"https://localhost/teach/{faculty.id}#teacher={faculty.token} ")
    faculty.do(commands.ReplaceLink())
    for refused in (page.submit("add", chapter="c2"), faculty.deep_link().prove(faculty.token)):
        assert refused.status >= 400
        assert "Secret" not in refused.text


def test_the_limit_on_new_classes_applies_in_a_frame(new_faculty: Callable[..., Faculty]) -> None:
    faculty = new_faculty(QUORUMSCOPE_NEW_ROOMS="1/day")
    page = faculty.deep_link().submit("create")
    assert page.submit("choose").new_term().status == 429
    assert faculty.deep_link().access[0] == page.access[0]


def test_a_link_starts_no_new_term_once_its_platform_is_gone(faculty: Faculty) -> None:
    faculty.teach_a_term()
    page = TeacherPage(faculty.post("/lti/teacher", {"token": faculty.token, "step": "choose"}), faculty.post)
    faculty.site.add(Platforms(None, faculty.site[PlatformStore]))
    assert page.new_term().status >= 400
    assert [row.id for row in faculty.classes.store.all_classes()] == [faculty.id]


def test_an_instructor_needs_no_account_but_can_use_one(new_faculty: Callable[..., Faculty]) -> None:
    faculty = new_faculty(QUORUMSCOPE_ACCOUNTS="password", QUORUMSCOPE_SIGN_UP="open")
    page = faculty.deep_link()
    for proof in ("", "forged"):
        created = page.submit("create", account=proof)
        assert faculty.site[Accounts].store.account_with(created.access[0]) is None
        page = created.submit("choose")

    browser = faculty.campus.app.test_client()
    form = browser.get("/account/sign-up", ADDRESS).text
    fields = dict(re.findall(r'type="hidden" name="(.*?)" value="(.*?)"', form))
    browser.post("/account/sign-up", ADDRESS, data=fields | {"name": "ada", "password": "a long and odd phrase"})
    boot = json.loads(re.findall(r'id="boot">(.*?)</script>', browser.get("/lti/proof", ADDRESS).text)[0])
    class_id, _ = page.submit("create", account=boot["account_proof"]).access
    assert faculty.site[Accounts].store.classes_of(boot["accounts"]["signed_in"]["id"]) == [class_id]
