"""Random histories of a class: no token opens another person's record, and no point disappears unasked."""

import shutil
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest
from flask import Flask
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)
from msgspec import structs

from engine.model.outcomes import Refused
from tests.support.http_client import Answer
from tests.support.ledger import Ledger, Record
from tests.support.school import LESSONS, School, run_once
from tests.support.server import UNLIMITED, create_database
from tests.support.shared_computer import Pages, SharedComputer
from tests.support.term import HOUR_MS, MY_LESSON, MY_QUESTION, OWN, OWN_ITEMS, Term, edited
from webapp.app import create_app
from webapp.assignments.hand_ins import HandIns
from webapp.classroom.model import chapters
from webapp.lessons import outline
from webapp.settings import from_environment
from webapp.store.backup import read_backup, write_backup
from webapp.store.opening import open_file

pytestmark = pytest.mark.slow

# Few of each, so that the steps of a history affect each other.
NAMES = st.sampled_from(["Cam", "Dev", "Eli"])
CHAPTERS = ["replication", "quorums", OWN]
FROM_COURSE = ["lesson-sleeping-node", "lesson-read-by-majority", "lesson-one-random-node", "challenge-slow_mail"]


def set_course(course: Iterable[outline.CourseChapter]) -> None:
    """Do what a new process does with course.yaml."""
    chapters.BUILT_IN.clear()
    chapters.BUILT_IN.update({chapter.name: chapters._built_in(chapter) for chapter in course})


class RandomTerm(RuleBasedStateMachine):
    """The site's own views and a real store. A restart replaces the parts with state, because a new app is slow."""

    def __init__(self, app: Flask, pages: Pages) -> None:
        super().__init__()
        self.app = app
        self.folder = Path(tempfile.mkdtemp())
        self.school = School(self.folder)
        self.restart()
        self.term = Term(self.send, self.school.now_ms, outline.OUTLINE.chapters)
        self.library = SharedComputer(pages, self.term)
        # The person who got each token by joining. A restore doesn't change that.
        self.people: dict[str, tuple[str, str]] = {}

    def teardown(self) -> None:
        set_course(outline.OUTLINE.chapters)
        self.school.close()
        shutil.rmtree(self.folder)

    def send(self, method: str, path: str, body: object, token: str | None) -> Answer:
        self.school.site.wall_s += 1
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        with self.app.test_client().open(path, method=method, json=body, headers=headers) as answer:
            return Answer(answer.status_code, {}, answer.data)

    def pick[T](self, choices: Iterable[T]) -> T:
        """Draw a position, because tokens and receipts differ when a history is repeated."""
        listed = list(choices)
        return listed[self.data.draw(st.integers(0, len(listed) - 1))]

    @property
    def ledger(self) -> Ledger:
        return self.term.ledger

    @property
    def tokens(self) -> list[str]:
        return [token for token in self.ledger.tokens if self.ledger.opened_by(token)]

    @property
    def has_own_chapter(self) -> bool:
        return not self.ledger.homework[OWN].is_deleted

    @property
    def claimants(self) -> list[Record]:
        return [record for record in self.ledger.students if record.claim]

    @property
    def restorable(self) -> list[Record]:
        records, students = self.ledger.records, self.ledger.students
        return [record for record in records if record.into in students or (record.is_removed and not record.is_erased)]

    @property
    def late_work(self) -> list[tuple[str, str]]:
        return [
            (chapter, receipt)
            for chapter, given in self.ledger.assigned.items()
            for receipt, work in self.ledger.work.items()
            if work.key in given.keys and self.ledger.is_late(work, chapter) and not work.author.merged.is_erased
        ]

    @initialize(data=st.data(), loses_answers=st.booleans())
    def begin(self, data: st.DataObject, loses_answers: bool) -> None:
        """Begin with something to lose."""
        self.data = data
        self.term.loses_answers = loses_answers
        self.term.assign("replication", self.term.now_ms() + HOUR_MS, ["challenge-slow_mail"])
        self.term.assign(OWN, self.term.now_ms() + HOUR_MS)
        self.join("Cam", "phone")
        self.term.hand_in(self.tokens[0], OWN, MY_LESSON)
        self.back_up()
        self.join("Dev", "phone")
        self.term.hand_in(self.tokens[1], None, "lesson-read-by-majority")
        self.join("Cam", "laptop")

    # Students

    @rule(name=NAMES, browser=st.sampled_from(["phone", "laptop", "library"]))
    def join(self, name: str, browser: str) -> None:
        """A browser that joins again under the same name has never got its answer."""
        token = self.term.join(name, browser)
        assert self.people.setdefault(token, (name, browser)) == (name, browser)

    @precondition(lambda self: self.tokens)
    @rule(key=st.sampled_from(FROM_COURSE))
    def solve_in_course(self, key: str) -> None:
        self.term.hand_in(self.pick(self.tokens), None, key)

    @precondition(lambda self: self.tokens)
    @rule(key=st.sampled_from([*OWN_ITEMS, *FROM_COURSE]), is_right=st.booleans())
    def hand_in(self, key: str, is_right: bool) -> None:
        token = self.pick(self.tokens)
        if earlier := self.ledger.attempts(self.ledger.tokens[token].merged, key):
            is_right = earlier[0].is_right
        if having := [chapter for chapter, given in self.ledger.assigned.items() if key in given.keys]:
            self.term.hand_in(token, self.pick(having), key, is_right=is_right or key != MY_QUESTION)

    @precondition(lambda self: self.claimants)
    @rule(is_same=st.booleans())
    def answer_claim(self, is_same: bool) -> None:
        record, token = self.pick(self.claimants), self.pick([*self.tokens, None])
        assert record.claim is not None
        # A claim doesn't follow a merge, which may be a mistake.
        is_open = record.claim in self.ledger.students
        if is_open and (token is None or self.ledger.opened_by(token) is record.claim):
            # If several new devices have answered a question, only the teacher may choose one.
            may_have_rivals = is_same and bool(self.ledger.attempts(record, MY_QUESTION))
            self.term.answer_claim(record, None if may_have_rivals else token, is_same=is_same)
        else:
            command = {"type": "answer_claim", "member": record.id, "is_same": is_same}
            assert self.term.call("POST", "commands", {"command": command}, token).error["code"] == "no_claim"

    @rule()
    def open_pages(self) -> None:
        self.term.check_pages()

    # A shared computer. Its pages run their real scripts.

    @rule(agrees=st.booleans(), remembers=st.booleans())
    def paste_link(self, agrees: bool, remembers: bool) -> None:
        self.library.open_link(self.pick(self.term.issued), agrees=agrees, remembers=remembers)

    @precondition(lambda self: self.tokens)
    @rule(remembers=st.booleans(), arrives=st.booleans())
    def work_in_library(self, remembers: bool, arrives: bool) -> None:
        self.library.open_link(self.pick(self.tokens), agrees=True, remembers=remembers)
        self.library.solve(arrives=arrives)

    @rule(remembers=st.booleans())
    def teach_in_library(self, remembers: bool) -> None:
        self.library.open_teachers_link(remembers=remembers)

    @rule(act=st.sampled_from([SharedComputer.sign_out, SharedComputer.quit_browser, SharedComputer.solve]))
    def use_library(self, act: Any) -> None:
        act(self.library)
        self.library.check()

    @rule()
    def plant_cookie(self) -> None:
        self.library.plant_cookie(self.pick(self.term.issued))

    # The teacher

    @rule()
    def end_leak(self) -> None:
        self.term.end_leak()
        self.term.check_pages()
        self.library.check()

    @precondition(lambda self: self.claimants)
    @rule()
    def confirm_single_claims(self) -> None:
        self.term.confirm_single_claims()

    @precondition(lambda self: len(self.ledger.students) > 1)
    @rule()
    def merge(self) -> None:
        record = self.pick(self.ledger.students)
        self.term.merge(record, self.pick(other for other in self.ledger.students if other is not record))

    @precondition(lambda self: len(self.ledger.students) > 1)
    @rule(remove=st.sampled_from([Term.remove, Term.erase]))
    def remove(self, remove: Any) -> None:
        remove(self.term, self.pick(self.ledger.students))

    @precondition(lambda self: self.restorable)
    @rule()
    def bring_back(self) -> None:
        self.term.bring_back(self.pick(self.restorable))

    @rule()
    def replace_students_link(self) -> None:
        self.term.replace_link_of(self.pick(self.ledger.students))

    @rule(arrives=st.booleans())
    def replace_teachers_link(self, arrives: bool) -> None:
        self.term.replace_teachers_link(arrives=arrives)

    @rule(chapter=st.sampled_from(CHAPTERS), hours=st.sampled_from([-9, -1, 1, 9]), keeps_extras=st.booleans())
    def set_deadline(self, chapter: str, hours: int, keeps_extras: bool) -> None:
        if chapter != OWN or self.has_own_chapter:
            # Half a second, so that nothing happens exactly at a deadline.
            due_ms = self.term.now_ms() + hours * HOUR_MS + 500
            self.term.assign(chapter, due_ms, None if keeps_extras else [])

    @precondition(lambda self: self.ledger.assigned)
    @rule()
    def withdraw(self) -> None:
        self.term.assign(self.pick(self.ledger.assigned), None)

    @precondition(lambda self: self.late_work)
    @rule(counts=st.booleans())
    def count_late_work(self, counts: bool) -> None:
        self.term.count(*self.pick(self.late_work), counts=counts)

    @precondition(lambda self: self.has_own_chapter)
    @rule(keys=st.lists(st.sampled_from([*OWN_ITEMS]), min_size=1, unique=True), word=st.sampled_from(["fig", "plum"]))
    def edit(self, keys: list[str], word: str) -> None:
        self.term.save(edited({key: OWN_ITEMS[key] for key in keys}, word))
        self.term.save_in_stale_tab()

    @precondition(lambda self: self.has_own_chapter)
    @rule()
    def undo_edits(self) -> None:
        self.term.go_back_to(1 + self.pick(range(len(self.ledger.versions))))

    @rule()
    def delete_or_restore_chapter(self) -> None:
        self.term.set_deleted(is_deleted=self.has_own_chapter)

    # The world

    @rule()
    def change_connection(self) -> None:
        self.term.loses_answers = not self.term.loses_answers

    @rule()
    def wait_two_hours(self) -> None:
        self.school.wait(7_200)

    @rule()
    def restart(self) -> None:
        classes, site = self.school.restart(), self.app.extensions["site"]
        classes.lesson = lambda slug: classes.own_lesson(slug) or LESSONS.get(slug)
        classes.run_job = run_once
        site.store = self.school.site.store
        site.add(classes)
        site.add(HandIns(classes, run_once, b"secret"))

    @rule()
    def back_up(self) -> None:
        self.backup = list(write_backup(self.school.site.store.database)), deepcopy(self.ledger)

    @rule()
    def restore(self) -> None:
        lines, ledger = deepcopy(self.backup)
        self.term.restore_ledger(ledger)
        self.school.folder = Path(tempfile.mkdtemp(dir=self.folder))
        create_database(self.school.folder)
        with closing(open_file(self.school.folder / "rooms.sqlite3")) as database:
            read_backup(database, lines)
        self.restart()

    @rule(cut=st.integers(1, 8), is_reversed=st.booleans())
    def reorder_course(self, cut: int, is_reversed: bool) -> None:
        first, second, *rest = self.term.course
        lessons = [*first.lessons, *second.lessons][:: -1 if is_reversed else 1]
        first = structs.replace(first, lessons=lessons[:cut])
        second = structs.replace(second, lessons=lessons[cut:])
        self.term.course = [second, first, *rest]
        set_course(self.term.course)
        self.restart()

    @invariant()
    def the_csv_equals_the_ledger(self) -> None:
        self.term.check_csv()

    @invariant()
    def each_token_opens_its_own_record_or_none(self) -> None:
        for token in self.term.issued:
            if student := self.ledger.opened_by(token):
                assert self.school.classes.access(token).member == student.id
            else:
                with pytest.raises(Refused):
                    self.school.classes.access(token)


@pytest.fixture
def new_term(tmp_path: Path) -> Iterator[Callable[[], RandomTerm]]:
    app, site = create_app(from_environment(UNLIMITED | {"QUORUMSCOPE_DATA": str(tmp_path)}), "threading")
    with closing(site), closing(Pages(app)) as pages:
        yield lambda: RandomTerm(app, pages)


@pytest.mark.release("random-runs")
@pytest.mark.hypothesis
def test_random_terms_keep_access_and_points(new_term: Callable[[], RandomTerm]) -> None:
    # A history takes a few seconds.
    fewer = settings(max_examples=settings().max_examples // 6, suppress_health_check=list(HealthCheck))
    run_state_machine_as_test(new_term, settings=fewer)


def test_work_stays_on_time_if_its_chapter_was_deleted_for_a_while(
    new_term: Callable[[], RandomTerm], request: pytest.FixtureRequest
) -> None:
    machine = new_term()
    request.addfinalizer(machine.teardown)
    term = machine.term
    for chapter in ("replication", OWN):
        term.assign(chapter, term.now_ms() + HOUR_MS)
    term.set_deleted(is_deleted=True)
    term.hand_in(term.join("Dev"), None, "lesson-sleeping-node")
    term.set_deleted(is_deleted=False)
    term.assign(OWN, term.now_ms() - HOUR_MS)
    assert term.ledger.points(term.ledger.students[0], OWN) == 1
    term.check_csv()


def test_a_restore_brings_back_a_link_that_no_one_had_seen_at_the_backup(
    new_term: Callable[[], RandomTerm], request: pytest.FixtureRequest
) -> None:
    machine = new_term()
    request.addfinalizer(machine.teardown)
    term = machine.term
    term.join("Cam", "phone")
    term.join("Cam", "laptop")
    phone, laptop = term.ledger.students
    term.merge(laptop, phone)
    term.replace_link_of(phone)
    machine.back_up()
    term.bring_back(laptop)
    seen_later = term.link_of(laptop)
    made_later = term.replace_link_of(laptop)
    machine.restore()
    assert machine.school.classes.access(seen_later).member == phone.id
    assert term.ledger.opened_by(made_later) is None
    machine.each_token_opens_its_own_record_or_none()


def test_a_day_in_the_library(new_term: Callable[[], RandomTerm], request: pytest.FixtureRequest) -> None:
    """A few random histories may miss these orders."""
    machine = new_term()
    request.addfinalizer(machine.teardown)
    term, library = machine.term, machine.library
    term.assign("replication", term.now_ms() + HOUR_MS, ["challenge-slow_mail"])
    cam, dev, eli = map(term.join, ("Cam", "Dev", "Eli"))
    library.plant_cookie(eli)
    library.solve()
    library.open_link(cam, agrees=True)
    library.open_link(dev, agrees=False)
    library.solve(arrives=False)
    library.quit_browser()
    library.plant_cookie(eli)
    library.open_link(dev, agrees=True, remembers=True)
    library.open_teachers_link(remembers=False)
    library.quit_browser()
    library.check()
    library.open_link(cam, agrees=True)
    library.quit_browser()
    library.check()
    library.open_link(cam, agrees=True)
    library.open_teachers_link(remembers=True)
    machine.end_leak()
    library.sign_out()
    library.check()
    assert [work.author.name for work in term.ledger.work.values()] == ["Cam"]
    term.check_csv()
