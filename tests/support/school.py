"""Classes without sockets, with a real store and a clock that the tests control."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec
import pytest

from engine.model.outcomes import Refused
from tests.support.classroom import chapter_of
from tests.support.rooms import Site
from webapp.assignments.hand_ins import HandIns, Proof
from webapp.classroom.jobs import PoseQuestion
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.model.commands import ClassCommand, GoToItem, RequestPlace
from webapp.classroom.model.events import HandedIn
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.checking import checked
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import JoinRequest
from webapp.classroom.people.personal_data import erase_student
from webapp.classroom.registry import Classes
from webapp.lessons.lesson import built_in
from webapp.runs.commands import RoomCommand
from webapp.runs.run import Run
from webapp.server.jobs import Answer, Job
from webapp.store.log_store import ClassEntry
from webapp.store.session_store import SessionStore
from webapp.store.sql_store import SqlClassStore

LESSONS = built_in()

# The sandbox Five nodes.
SANDBOX = GoToItem("replication", 5)

# Posing a question replays its run many times, and many tests pose the same ones.
_posed_questions: dict[bytes, bytes] = {}
_answers: dict[str, Any] = {}


def run_job(job: Job) -> Answer:
    """Run a job in this process. Its answer goes through JSON, like that of a child process."""
    if isinstance(job, PoseQuestion) and job.item.operation:
        # The seed only chooses among the course's questions.
        question = msgspec.json.encode([job.item.packed, job.item.next_operation])
        if question not in _posed_questions:
            _posed_questions[question] = _answer_of(job)
        return msgspec.json.decode(_posed_questions[question])
    return msgspec.json.decode(_answer_of(job))


def _answer_of(job: Job) -> bytes:
    return msgspec.json.encode(job.run(lambda _: None))


def run_once(job: Job) -> Any:
    """Jobs are pure, and all histories need the same few."""
    if repr(job) not in _answers:
        _answers[repr(job)] = run_job(job)
    return _answers[repr(job)]


class School:
    """Classes in a real store.

    Attributes:
        emitted: The events that they sent, each with its value and its receiver.
        out: The connections whose access has ended, each with the reason.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.emitted: list[tuple[str, Any, str]] = []
        self.out: list[tuple[str, str]] = []
        self._sites: list[Site] = []
        self.restart()

    def restart(self) -> Classes:
        """Start another process on the same store. The old one saves nothing more, as after a crash."""
        self.site = Site(self.folder)
        self.site.wall_s = self._sites[-1].wall_s if self._sites else 0.0
        self._sites.append(self.site)
        stores = SqlClassStore(self.site.store), SessionStore(self.site.store.database)
        classes = Classes(*stores, self.site.rooms, LESSONS.get, run_job, self.now_ms)
        classes.emit.append(lambda event, value, to: self.emitted.append((event, value, to)))
        classes.on_access_ended.append(lambda sid, access, refused: self._end_access(classes, sid, access, refused))
        self.classes = classes
        return classes

    def _end_access(self, classes: Classes, sid: str, access: Access, refused: Refused) -> None:
        self.out.append((sid, refused.code))
        classes.depart(access, sid)

    def now_ms(self) -> int:
        return 1_700_000_000_000 + round(1000 * self.site.wall_s)

    def open(self) -> tuple[str, Access, str]:
        """Create a class. Return its ID, its teacher's access, and its code."""
        row, token = self.classes.create("Quorums")
        assert row.code is not None
        return row.id, self.classes.access(token), row.code

    def wait(self, seconds: float = 0.3) -> None:
        """Let time pass for the class, and for the rooms that someone watches."""
        self.site.wall_s += seconds
        self.site.ticker.tick()
        self.classes.tick()

    def close(self) -> None:
        self.site.rooms.close()
        for site in self._sites[:-1]:
            site.store.close()


class Hall(School):
    """One class. Its teacher and its students are connected, and each connection is named like its actor."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.id, self.teacher, self.code = self.open()
        self.viewer = Access(self.id, "viewer", token_id=self.teacher.token_id)
        self.classes.arrive(self.teacher, "teacher")

    @property
    def state(self) -> ClassState:
        return self.classes.preload(self.id).state

    @property
    def log(self) -> list[ClassEntry]:
        return self.classes.store.class_entries(self.id)

    @property
    def run(self) -> Run:
        """The run of the class cluster."""
        return self.site.rooms.current_run(self.state.lectures.stage)

    @property
    def hand_ins(self) -> HandIns:
        return HandIns(self.classes, run_job, b"secret")

    def join(self, name: str) -> Access:
        access = self.classes.access(self.classes.join(self.id, JoinRequest(name)))
        self.classes.arrive(access, access.actor)
        return access

    def fill(self, count: int) -> list[Access]:
        return [self.join(f"Student {len(self.state.people.members) + 1}") for _ in range(count)]

    def do(self, access: Access, command: ClassCommand) -> str | None:
        self.classes.preload(self.id)
        self.classes.allow(access, f"class.{command.__struct_config__.tag}")
        return self.classes.do(access, command)

    def teach(self, *commands: ClassCommand) -> None:
        for command in commands:
            self.do(self.teacher, command)

    def submit(self, *commands: RoomCommand) -> None:
        """Send a teacher's commands to the class cluster."""
        for command in commands:
            self.classes.allow(self.teacher, f"command.{command.__struct_config__.tag}")
            self.site.rooms.submit(self.state.lectures.stage, "teacher", command)

    def refused(self, access: Access, command: ClassCommand) -> str:
        """Send a command that the class must refuse without storing anything, and return the error code."""
        log = self.log
        with pytest.raises(Refused) as refused:
            self.do(access, command)
        assert self.log == log
        return refused.value.code

    def place(self, student: Access) -> str:
        """Ask for a place, and return its room."""
        self.do(student, RequestPlace())
        room = self.state.lectures.room_of(student.actor)
        assert room is not None
        return room

    def save(self, *items: dict[str, Any], chapter_id: str | None = None) -> str:
        """Check and save a teacher's own chapter, and return its ID."""
        given = msgspec.json.decode(msgspec.json.encode(chapter_of(*items)), type=ClassChapter)
        return self.classes.save_chapter(self.teacher, chapter_id, checked(given, LESSONS.get, run_job))

    def hand_in(self, student: Access, chapter: str, key: str, proof: object) -> HandedIn | None:
        return self.hand_ins.hand_in(student, chapter, key, msgspec.convert(proof, Proof))

    def with_code(self, hand_in: HandedIn) -> HandedIn:
        return self.classes.with_code(self.id, hand_in)

    def erase(self, member: str) -> None:
        erase_student(self.classes.store, self.site.store, self.id, self.state, member)

    def sees(self, access: Access, event: str = "class") -> Any:
        """Return the value of an event that someone gets when they enter."""
        return dict(self.classes.preload(self.id).overview(access))[event]


@pytest.fixture
def hall(tmp_path: Path) -> Iterator[Hall]:
    hall = Hall(tmp_path)
    yield hall
    hall.close()
