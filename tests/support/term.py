"""The actions of a teacher and students during a term. Each action goes to the site by HTTP, and into a ledger."""

import csv
import json
import secrets
from collections.abc import Callable, Iterable
from functools import cache
from typing import Any, TypeAlias
from uuid import UUID

import msgspec

from engine import ENGINE_VERSION
from tests.support.assignments import OWN_LESSON, log_proof, puzzle
from tests.support.classroom import chapter_of
from tests.support.http_client import Answer
from tests.support.ledger import Homework, Ledger, Record, Work
from webapp.challenges.catalog import BREAK
from webapp.classroom.own_chapters.own_lessons import parsed
from webapp.lessons.lesson import LessonFiles, cue_us
from webapp.lessons.outline import CourseChapter
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of

HOUR_MS = 3_600_000

# The teacher's own chapter. Its last lesson is in the course's first chapter, too.
OWN = "c1"
MY_QUESTION, MY_LESSON = "question-mine", "lesson-mine"
OWN_ITEMS: dict[str, Any] = {
    MY_QUESTION: {
        "kind": "question",
        "id": "mine",
        "packed": pack(row_of("five-nodes", 1, 0), []),
        "operation": {"type": "write", "client": "A", "key": "x", "value": "pear"},
    },
    MY_LESSON: OWN_LESSON | {"id": "mine"},
    "lesson-sleeping-node": {"kind": "lesson", "name": "sleeping-node"},
}

Send: TypeAlias = Callable[[str, str, Any, str | None], Answer]
"""Gets the method, the path, the body, and the token."""


def edited(items: dict[str, Any], word: str) -> dict[str, Any]:
    """Return a teacher's items with a comment in the lesson, and another value in the question."""
    changed = json.loads(json.dumps(items))
    if MY_LESSON in changed:
        changed[MY_LESSON]["files"]["yaml"] += f"# {word}\n"
    if MY_QUESTION in changed:
        changed[MY_QUESTION]["operation"]["value"] = word
    return changed


@cache
def _solution(key: str, own_slug: str, engine_version: int) -> object:
    kind, _, name = key.partition("-")
    if kind == "challenge":
        [best] = (challenge.best for challenge in BREAK if challenge.slug == name)
        return {"type": "solution", "solution": msgspec.to_builtins(best)}
    if key != MY_LESSON:
        return log_proof(*puzzle(name), engine_version)
    lesson = parsed(own_slug, LessonFiles(**OWN_LESSON["files"]))
    steps = [(cue_us(lesson.experiment.puzzle, 0, cue), cue.command) for cue in lesson.experiment.steps[-1].script]
    return log_proof(lesson.opening("puzzle", show=False), steps, engine_version)


class Term:
    """A new class with one custom chapter.

    Attributes:
        course: The chapters that the site has now.
        loses_answers: Whether the first answer to each change gets lost, so that its sender tries again.
        issued: Every token that a student ever had, even before a restore, with its ``link_id``.
    """

    def __init__(self, send: Send, now_ms: Callable[[], int], course: Iterable[CourseChapter]) -> None:
        self.send = send
        self.now_ms = now_ms
        self.course = list(course)
        self.engine_version = ENGINE_VERSION
        self.loses_answers = False
        self.issued: dict[str, UUID] = {}
        created = json.loads(send("POST", "/classes", {"title": "Quorums"}, None).content)
        self.id, self.code = created["class_id"], created["code"]
        self.ledger = Ledger(created["token"], versions=[OWN_ITEMS])
        self.ask("POST", "chapters", chapter_of(*OWN_ITEMS.values()))
        self.own_slug = self.ask("GET", f"chapters/{OWN}")["items"][1]["name"]

    def call(self, method: str, path: str = "", body: object = None, token: str | None = None) -> Answer:
        """Send a request to the class. By default, the teacher sends it."""
        sender = self.ledger.teacher if token is None else token
        return self.send(method, f"/classes/{self.id}/{path}".rstrip("/"), body, sender)

    def ask(self, method: str, path: str = "", body: object = None, token: str | None = None) -> Any:
        self._note_shown()
        if self.loses_answers and method != "GET":
            self.call(method, path, body, token)
        answer = self.call(method, path, body, token)
        assert answer.status == 200, answer.text
        return json.loads(answer.content)

    def do(self, kind: str, token: str | None = None, **fields: object) -> None:
        """Send a command. A second try may be refused, but must do no harm."""
        self._note_shown()
        request = "POST", "commands", {"command": {"type": kind, **fields}}, token
        answer = self.call(*request)
        assert answer.status == 200, answer.text
        if self.loses_answers:
            assert self.call(*request).status < 500

    def _note_shown(self) -> None:
        """After the deadline, a student who has answered the teacher's question can tell the others what's right."""
        ledger = self.ledger
        if OWN in ledger.assigned and OWN not in ledger.open_chapters(self.now_ms()):
            ledger.shown |= {MY_QUESTION} & ledger.answered & ledger.assigned[OWN].keys

    # Access

    def join(self, name: str, browser: str = "") -> str:
        """Join, and return the token. If the name is taken, say "I've joined before"."""
        ledger, key = self.ledger, (browser or secrets.token_hex(10)).ljust(20, "-")
        earlier = ledger.named(name)
        form = {"code": self.code, "name": name, "returning": earlier is not None, "idempotency_key": key}
        token = self.ask("POST", "members", form, "")["token"]
        if ledger.joins.get(key + name) in ledger.tokens:
            assert token == ledger.joins[key + name]
            return token
        ledger.records.append(Record(f"m{len(ledger.records) + 1}", ledger.free_name(name), earlier))
        ledger.joins[key + name] = token
        return self._issue(token, ledger.records[-1])

    def _issue(self, token: str, record: Record) -> str:
        assert token not in self.ledger.tokens
        self.ledger.tokens[token] = record
        self.issued[token] = record.link_id
        return token

    def restore_ledger(self, backup: Ledger) -> None:
        """Go back to a backup. Its links work again, also if we first saw their tokens after it."""
        self.ledger = backup
        records = {record.link_id: record for record in backup.records}
        backup.tokens |= {token: records[link_id] for token, link_id in self.issued.items() if link_id in records}

    def answer_claim(self, record: Record, token: str | None = None, *, is_same: bool) -> None:
        assert record.claim is not None
        self.do("answer_claim", token, member=record.id, is_same=is_same)
        record.into = record.claim if is_same else None
        record.claim = None

    def merge(self, record: Record, into: Record) -> None:
        self.do("merge_members", member=record.id, into=into.id)
        record.into, record.claim = into, None

    def remove(self, record: Record) -> None:
        self.do("remove_members", members=[record.id])
        self.do("set_door", door="open")
        record.is_removed = True

    def erase(self, record: Record) -> None:
        self.ask("DELETE", f"members/{record.id}")
        record.is_removed = record.is_erased = True

    def bring_back(self, record: Record) -> None:
        self.do("restore_member", member=record.id)
        record.name = self.ledger.free_name(record.name)
        record.is_removed, record.into = False, None

    def replace_link_of(self, record: Record) -> str:
        self.do("replace_member_link", member=record.id)
        for device in self.ledger.records:
            if device.merged is record:
                device.replace_link()
        self.ledger.tokens = {token: known for token, known in self.ledger.tokens.items() if known.merged is not record}
        token = self.ask("GET", f"members/{record.id}/results")["token"]
        assert token not in self.issued
        return self._issue(token, record)

    def replace_teachers_link(self, *, arrives: bool = True) -> None:
        former = self.ledger.teacher
        self.ledger.teacher = self.ask("GET")["next_token"]
        if arrives:
            self.do("replace_link", next_token=self.ledger.teacher)
            self.ledger.former_teachers.append(former)

    def end_leak(self) -> None:
        """Someone with the link for teachers copies all links, and the teacher then replaces them."""
        ledger = self.ledger
        for record in ledger.students:
            self.link_of(record)
        summary = self.ask("GET")
        ledger.former_teachers += [ledger.teacher, summary["next_token"], summary["projector"]]
        ledger.teacher = self.ask("GET")["next_token"]
        self.do("replace_link", next_token=ledger.teacher, students=True)
        for record in ledger.records:
            record.replace_link()
        ledger.tokens = {}
        leaked = set(self.issued)
        assert leaked.isdisjoint([self.link_of(record) for record in ledger.students])

    def link_of(self, record: Record) -> str:
        """Return the token that a teacher can send to a student."""
        token = self.ask("GET", f"members/{record.id}/results")["token"]
        if token in self.ledger.tokens:
            return token
        return self._issue(token, record)

    def confirm_single_claims(self) -> None:
        students = self.ledger.students
        working = [record for record in students if not record.was_link_replaced]
        claims = [record.claim for record in working]
        self.call(
            "POST", "commands", {"command": {"type": "confirm_claims", "members": [record.id for record in students]}}
        )
        confirmed = [record for record in students if record.claim not in students]
        for record in working:
            if record.claim in confirmed and claims.count(record.claim) == 1:
                record.into, record.claim = record.claim, None

    # Assignments

    def assign(self, chapter: str, due_ms: int | None, extras: list[str] | None = None) -> None:
        """Give an assignment, change it, or withdraw it (None)."""
        self.do("assign", chapter=chapter, due_ms=due_ms, extras=extras)
        ledger, is_first = self.ledger, chapter not in self.ledger.homework
        given = ledger.homework.setdefault(chapter, Homework(set(), due_ms))
        given.due_ms = due_ms
        if is_first:
            given.keys = self._required(chapter)
            for work in ledger.work.values():
                work.on_time |= {chapter} & ledger.open_chapters(work.at_ms)
        if extras is not None:
            given.keys = (given.keys - self.extras(chapter)) | {*extras}
        self._follow_own_chapter()

    def _required(self, chapter: str) -> set[str]:
        if chapter == OWN:
            return {*self.ledger.versions[-1]}
        [found] = (known for known in self.course if known.name == chapter)
        check = {f"question-{name}" for name in found.questions} or {"tickets-on-call"}
        return {f"lesson-{entry.slug}" for entry in found.lessons} | check

    def extras(self, chapter: str) -> set[str]:
        """Return the assigned items that the teacher may leave out."""
        keys = self.ledger.homework[chapter].keys
        return keys - self._required(OWN) if chapter == OWN else {key for key in keys if key.startswith("challenge")}

    def _follow_own_chapter(self) -> None:
        if given := self.ledger.assigned.get(OWN):
            given.keys = self._required(OWN) | (given.keys & self.ledger.answered)

    def save(self, items: dict[str, Any]) -> None:
        versions = self.ledger.versions
        self.ask("POST", f"chapters/{OWN}?version={len(versions)}", chapter_of(*items.values()))
        if [*items.items()] != [*versions[-1].items()]:
            versions.append(items)
        self._follow_own_chapter()

    def save_in_stale_tab(self) -> None:
        stale = chapter_of({"kind": "be_the_node"})
        answer = self.call("POST", f"chapters/{OWN}?version={len(self.ledger.versions) - 1}", stale)
        assert answer.error["code"] == "stale_chapter"

    def go_back_to(self, version: int) -> None:
        expected = self.ledger.versions[version - 1]
        self.save(expected)
        assert self.ask("GET", f"chapters/{OWN}?version={version}") == self.ask("GET", f"chapters/{OWN}")

    def set_deleted(self, *, is_deleted: bool) -> None:
        self.do("delete_chapter" if is_deleted else "restore_chapter", chapter=OWN)
        self.ledger.homework[OWN].is_deleted = is_deleted
        if not is_deleted:
            self.ledger.versions.append(self.ledger.versions[-1])

    def hand_in(self, token: str, chapter: str | None, key: str, *, is_right: bool = True) -> str:
        """Hand in from an assignment, or from Course (None). Return the receipt."""
        at_ms = self.now_ms()
        path = f"assignments/{chapter}/{key}" if chapter else f"solutions/{key}"
        if key == MY_QUESTION:
            proof = {"type": "choice", "choice": "ok" if is_right else "fail"}
        else:
            proof = _solution(key, self.own_slug if key == MY_LESSON else "", self.engine_version)
        receipt = self.ask("POST", path, {"proof": proof}, token)["receipt"]
        assert receipt
        self.note_work(receipt, token, key, at_ms, is_right=is_right)
        return receipt

    def note_work(self, receipt: str, token: str, key: str, at_ms: int, *, is_right: bool = True) -> None:
        ledger = self.ledger
        on_time = ledger.open_chapters(at_ms)
        is_after_answer = key in ledger.shown or (key == MY_QUESTION and OWN not in on_time)
        ledger.work.setdefault(receipt, Work(ledger.tokens[token], key, is_right, at_ms, on_time, is_after_answer))

    def count(self, chapter: str, receipt: str, *, counts: bool = True) -> None:
        self.do("count_late_work", chapter=chapter, receipts=[receipt], counts=counts)
        work = self.ledger.work[receipt]
        work.counted = work.counted | {chapter} if counts else work.counted - {chapter}

    # Checks

    def check_csv(self) -> None:
        """Compare every cell with the ledger. Only the titles in the headings come from the site."""
        chapters = {chapter["id"]: chapter for chapter in self.ask("GET")["chapters"]}
        rows = list(csv.DictReader(self.call("GET", "results.csv").content.decode("utf-8-sig").splitlines()))
        students = sorted(self.ledger.students, key=lambda student: student.name.casefold())
        assert [row["Name"] for row in rows] == [student.name for student in students]
        for row, student in zip(rows, students, strict=True):
            differences = row.items() ^ self._expected_row(student, chapters).items()
            assert not differences, (student.name, sorted(differences), row)

    def _expected_row(self, student: Record, chapters: dict[str, Any]) -> dict[str, str]:
        ledger = self.ledger
        most = sum(len(given.keys) for given in ledger.assigned.values())
        total = sum(ledger.points(student, chapter) for chapter in ledger.assigned)
        row = {"Name": student.name, "Student ID": "", f"Total (of {most})": str(total)}
        for chapter, given in ledger.assigned.items():
            title = chapters[chapter]["title"]
            titles = {item["key"]: item["title"] for item in chapters[chapter]["assigned"]}
            assert titles.keys() == given.keys, (chapter, titles, given)
            row[f"{title} (of {len(given.keys)})"] = str(ledger.points(student, chapter))
            row |= {f"{title}: {titles[key]}": ledger.cell(student, chapter, key) for key in given.keys}
        return row | dict.fromkeys(("Live classes attended", "Live answers", "Live answers that were right"), "0")

    def check_pages(self) -> None:
        """Check that each token shows its own student's name and receipts, or nothing."""
        for token in self.ledger.former_teachers:
            assert self.call("GET", "me", token=token).status == 403
        for token in self.issued:
            answer, student = self.call("GET", "assignments", token=token), self.ledger.opened_by(token)
            assert answer.status == (200 if student else 403), answer.text
            if student is None:
                continue
            page = json.loads(answer.content)
            assert page["name"] == student.name
            for assignment in page["assignments"]:
                for result in assignment["results"].values():
                    assert self.ledger.work[result["receipt"]].author.merged is student
