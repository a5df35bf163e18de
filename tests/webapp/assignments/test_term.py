"""The story of a term, on a real server with PostgreSQL. After each part, the CSV equals the test's own ledger."""

import json
from collections.abc import Iterator
from contextlib import ExitStack
from copy import deepcopy
from pathlib import Path

import pytest
import requests
from click.testing import CliRunner

from engine import ENGINE_VERSION
from tests.support.assignments import now_ms
from tests.support.classroom import Class, call
from tests.support.http_client import Answer
from tests.support.jobs import wait_until
from tests.support.ledger import Record
from tests.support.next_version import NextVersion
from tests.support.server import UNLIMITED, Server
from tests.support.services import Postgres
from tests.support.term import HOUR_MS, MY_LESSON, MY_QUESTION, OWN, OWN_ITEMS, Term, edited
from webapp.cli import main
from webapp.lessons.outline import OUTLINE

pytestmark = pytest.mark.slow

NAMES = ["Cam", "Dev", "Eli", "Fay", "García Márquez, María Fernanda", "علی\u200cرضا"]
NAMES += [f"Student {number:02}" for number in range(7, 10)]
FIRST, SECOND = "replication", "quorums"
SLEEPING, MAJORITY, SLOW_MAIL = "lesson-sleeping-node", "lesson-read-by-majority", "challenge-slow_mail"
RANDOM_NODE = "lesson-one-random-node"


class Story:
    """A site with one class. ``tokens`` has the one that each student uses now."""

    def __init__(self, folder: Path, stack: ExitStack, postgres: Postgres) -> None:
        self.folder = folder
        self.stack = stack
        self.postgres = postgres
        self.server = stack.enter_context(self.empty_site("first"))
        self.term = Term(self.send, now_ms, OUTLINE.chapters)
        self.tokens: dict[str, str] = {}

    def send(self, method: str, path: str, body: object, token: str | None) -> Answer:
        return call(self.server, method, path, body, token)

    def empty_site(self, name: str) -> Server:
        self.settings = UNLIMITED | {"DATABASE_URL": self.postgres.create(name)}
        return Server(self.folder / name, **self.settings)

    def operator(self, *arguments: str | Path) -> str:
        done = CliRunner().invoke(main, [*map(str, arguments)], env=self.server.environment)
        assert done.exit_code == 0, done.output
        return done.stdout.strip()

    def record(self, name: str) -> Record:
        return self.term.ledger.tokens[self.tokens[name]]

    def check(self) -> None:
        self.term.check_csv()
        self.term.check_pages()
        assert "Traceback" not in self.server.errors

    def everyone_joins_and_works(self) -> None:
        term = self.term
        term.assign(FIRST, now_ms() + HOUR_MS, [SLOW_MAIL])
        for place, name in enumerate(NAMES):
            term.loses_answers = place % 4 == 0
            # Eli and Fay share a computer.
            token = self.tokens[name] = term.join(name, "library" if name in ("Eli", "Fay") else "")
            # Every other student starts from Course, and some are ahead of the class.
            for key in (SLEEPING, MAJORITY, SLOW_MAIL)[: 1 + place % 3]:
                term.hand_in(token, FIRST if place % 2 else None, key)
            if place % 5 == 0:
                term.hand_in(token, None, RANDOM_NODE)

    def browsers_are_cleared(self) -> None:
        term = self.term
        cookies = f"{self.server.address}classes/cookies"
        with requests.Session() as browser:
            browser.post(cookies, json={"keep": [{"token": term.ledger.teacher, "is_remembered": True}]})
            [kept] = browser.post(cookies, json={}).json()
        term.ledger.teacher = kept["token"]
        phone = self.tokens["Cam"]
        for name in ("Cam", "Dev"):
            self.tokens[name] = term.join(name)
            term.hand_in(self.tokens[name], FIRST, SLOW_MAIL)
        impostor = term.ledger.tokens[term.join("Eli")]
        self.check()
        term.answer_claim(self.record("Cam"), phone, is_same=True)
        term.answer_claim(self.record("Dev"), is_same=True)
        term.answer_claim(impostor, self.tokens["Eli"], is_same=False)
        term.erase(impostor)

    def links_are_left_on_a_shared_computer(self) -> None:
        self.tokens["Fay"] = self.term.replace_link_of(self.record("Fay"))
        self.term.replace_teachers_link()

    def the_wrong_students_are_removed_and_merged(self) -> None:
        self.term.remove(self.record("Eli"))
        self.term.merge(self.record("Fay"), self.record("Student 09"))
        self.term.hand_in(self.tokens["Fay"], FIRST, MAJORITY)
        self.check()
        self.term.bring_back(self.record("Eli"))
        self.term.bring_back(self.record("Fay"))

    def a_deadline_passes(self) -> None:
        due_ms = now_ms()
        self.term.assign(FIRST, due_ms)
        wait_until(lambda: now_ms() > due_ms)
        self.term.hand_in(self.tokens["Student 07"], None, SLOW_MAIL)
        self.term.count(FIRST, self.term.hand_in(self.tokens["Fay"], FIRST, SLOW_MAIL))

    def a_date_is_wrong(self) -> None:
        term = self.term
        term.assign(OWN, now_ms() + HOUR_MS)
        for place, name in enumerate(NAMES[1:]):
            term.hand_in(self.tokens[name], OWN, MY_QUESTION, is_right=place % 3 != 2)
            term.hand_in(self.tokens[name], OWN, MY_LESSON)
        for slip in (now_ms() - 24 * HOUR_MS, None):
            term.assign(OWN, slip)
            self.check()
        term.assign(OWN, now_ms() + HOUR_MS)
        term.count(OWN, term.hand_in(self.tokens["Cam"], OWN, MY_QUESTION))

    def the_chapter_is_edited_and_deleted(self) -> None:
        term = self.term
        term.save(edited(OWN_ITEMS, "plum"))
        term.save_in_stale_tab()
        assert call(self.server, "GET", f"lessons/{term.own_slug}").status == 200
        term.hand_in(self.tokens["Cam"], OWN, MY_LESSON)
        term.save({SLEEPING: OWN_ITEMS[SLEEPING]})
        self.check()
        term.assign(OWN, now_ms() + HOUR_MS, extras=[])
        self.check()
        term.go_back_to(2)
        term.set_deleted(is_deleted=True)
        self.check()
        term.set_deleted(is_deleted=False)

    def a_backup_is_restored(self) -> None:
        term, file = self.term, self.folder / "backup.gz"
        term.assign(SECOND, now_ms() + HOUR_MS)
        self.operator("backup", file)
        backed_up = deepcopy(term.ledger)
        lost = term.join("Gus")
        term.hand_in(lost, SECOND, RANDOM_NODE)
        term.replace_teachers_link()
        self.server.kill()

        self.server = self.empty_site("restored")
        self.operator("restore", file)
        self.stack.enter_context(self.server)
        term.ledger = backed_up
        term.ledger.teacher = self.operator("classes", "link", term.code).partition("#teacher=")[2]
        # Hal gets the number that Gus had.
        self.tokens["Hal"] = term.join("Hal")
        assert term.call("GET", "assignments", token=lost).status == 403

    def the_engine_and_the_course_change(self) -> None:
        term, later = self.term, NextVersion(self.folder / "later").with_new_engine()
        moved, before = "      - {slug: read-by-majority, challenges: [slow_mail]}\n", "      - {slug: one-random-node}"
        later.replace("webapp/content/course.yaml", moved, "")
        later.replace("webapp/content/course.yaml", before, moved + before)
        self.server.stop()
        self.server = self.stack.enter_context(Server(self.server.data_dir, **self.settings, **later.settings))
        self.check()

        term.do("go_to_item", chapter=SECOND, place=0)
        assert term.ask("GET", "item")["key"] == MAJORITY
        assert term.ask("GET", "export")["rooms"][-1]["engine_version"] == ENGINE_VERSION + 1
        term.engine_version = ENGINE_VERSION + 1
        term.assign(SECOND, now_ms() + 2 * HOUR_MS)
        for token in list(self.tokens.values())[1::2]:
            term.hand_in(token, SECOND, RANDOM_NODE)
        self.tokens["Hal"] = term.join("Hal")
        term.count(FIRST, term.hand_in(self.tokens["Hal"], FIRST, MAJORITY))
        term.answer_claim(self.record("Hal"), is_same=True)

    def the_next_term_begins(self) -> None:
        form = {"title": "Next term", "copy_of": self.term.ledger.teacher}
        created = json.loads(call(self.server, "POST", "classes", form).content)
        copy = Class(self.server, created["class_id"], created["code"], created["token"])
        chapter = copy.ask("GET")["chapters"][-1]
        assert [item["key"] for item in chapter["items"]] == [*OWN_ITEMS]
        assert chapter["due_ms"] is None
        assert copy.ask("GET", "results")["students"] == []


@pytest.fixture
def story(tmp_path: Path) -> Iterator[Story]:
    with ExitStack() as stack:
        postgres = stack.enter_context(Postgres(tmp_path / "postgres"))
        yield Story(tmp_path, stack, postgres)


@pytest.mark.release("postgresql")
def test_a_class_lasts_a_term(story: Story) -> None:
    for part in (
        story.everyone_joins_and_works,
        story.browsers_are_cleared,
        story.links_are_left_on_a_shared_computer,
        story.the_wrong_students_are_removed_and_merged,
        story.a_deadline_passes,
        story.a_date_is_wrong,
        story.the_chapter_is_edited_and_deleted,
        story.a_backup_is_restored,
        story.the_engine_and_the_course_change,
        story.the_next_term_begins,
    ):
        part()
        story.check()
    ledger = story.term.ledger
    assert len(ledger.students) == 10
    # Counted by hand, in case the ledger and the site share a mistake.
    for name, points in {"Cam": [2, 3, 1], "Eli": [3, 3, 0], "Fay": [3, 2, 1], "Hal": [1, 0, 1]}.items():
        assert [ledger.points(story.record(name).merged, chapter) for chapter in (FIRST, OWN, SECOND)] == points
