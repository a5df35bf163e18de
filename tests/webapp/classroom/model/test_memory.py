"""A class knows how much memory it takes, whatever its log has, and its teachers can't make that grow without end."""

import gc
import random
import tracemalloc
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import islice, pairwise

import pytest
from msgspec import json

from tests.bench.large_class import term
from tests.support.gradebook import refusal
from tests.support.school import Hall
from webapp.classroom import registry
from webapp.classroom.classroom import Classroom
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.be_the_node import MESSAGES, NODES
from webapp.classroom.model.chapters import BeTheNodeItem, ChallengeItem, ClassChapter, ExerciseItem, Item, LessonItem
from webapp.classroom.model.events import Event, read_event
from webapp.course.question_kinds import draw
from webapp.lessons.lesson import LessonFiles
from webapp.server.memory import CLASS, Memory, Reservation
from webapp.store.log_store import ClassEntry, ClassRow

pytestmark = pytest.mark.slow

NOW_MS = 1_700_000_000_000
MEMBERS = [f"m{number + 1}" for number in range(50)]
WIDE = "😀" + "a" * 19_999


def measured(log: Iterable[Event]) -> tuple[int, int]:
    """Load a class and fill its caches. Return the bytes that it takes, and its own estimate."""
    lines = [json.encode(event).decode() for event in log]
    tracemalloc.start()
    try:
        classroom = Classroom(
            ClassRow("class", None), 0, lambda *_: None, 0, Reservation(Memory(), CLASS, ""), lambda: NOW_MS
        )
        for seq, line in enumerate(lines, 1):
            classroom.apply(
                [ClassEntry(seq, NOW_MS + seq, "teacher", "", 0, line)], [read_event(line.encode().decode())]
            )
        state = classroom.state
        json.encode(
            [state.coursework.versions, state.lectures.polls, [member.name for member in state.people.students]]
        )
        assert all(
            item.path for item in state.coursework.known_items.get("c1", {}).values() if isinstance(item, ExerciseItem)
        )
        if activity := state.live.activity:
            for group in activity.groups:
                activity.run(group)
        gc.collect()
        return tracemalloc.get_traced_memory()[0], classroom.memory_bytes
    finally:
        tracemalloc.stop()


def saved(*items: Item) -> Event:
    return events.ChapterSaved("c1", ClassChapter(1, "Week", items))


def hand_ins(member: str, count: int, outcome: events.Outcome = "solved", answer: str = "") -> Iterator[Event]:
    for number in range(count):
        yield events.HandedIn(member, "c1", f"item-{number}", NOW_MS, f"{member}-{number}", outcome, answer, 2**31)


def challenges(part: object) -> list[Event]:
    return [saved(ChallengeItem(id="own", custom={"extra": [part] * 1_000}))] * 10


def random_exercises() -> Iterator[Event]:
    file = "".join(map(chr, random.Random(1).choices(range(32, 127), k=50_000)))
    return (saved(ExerciseItem(id=str(number), file=file)) for number in range(10))


def restricted(link: str) -> events.Event:
    return events.ActivityDescribed(link, events.PlatformActivity("c1", f"{link:>200}", 8.5, is_restricted=True))


def late_work() -> Iterator[Event]:
    yield events.Assigned("quorums", NOW_MS, keys=())
    yield events.LateWorkCounted("quorums", tuple(f"{number:08}" for number in range(5_000)), True)


def be_the_node() -> Iterator[Event]:
    yield saved(BeTheNodeItem())
    yield events.ItemStarted("c1", 0, BeTheNodeItem().key)
    groups = range(1, 6)
    yield from (events.GroupJoined(MEMBERS[group], group, 0) for group in groups)
    for message in MESSAGES.values():
        yield events.ActivityAdvanced()
        yield from (
            events.MessageAnswered(group, node) for group in groups for node in NODES if node not in message.lost
        )


JOINS = [events.MemberJoined(member, member) for member in MEMBERS]
MERGES = [events.MemberRemoved(member, into) for member, into in pairwise(MEMBERS)]
OLD_PICTURE = {"kind": "question", "title": "Which?", "picture": {"url": "data:" + "A" * 90_000, "alt": "A ring"}}
HOSTILE: dict[str, Callable[[], Iterable[Event]]] = {
    "wide texts": lambda: [saved(LessonItem(files=LessonFiles(WIDE, WIDE)))] * 10,
    "empty objects": partial(challenges, {}),
    "nested objects": partial(challenges, {"é": {"éé": [[1.5]]}}),
    "short texts": partial(challenges, "😀"),
    "small items": lambda: (saved(ExerciseItem(id=str(number), file="a")) for number in range(500)),
    "empty chapters": lambda: (events.ChapterSaved(f"c{number}", ClassChapter(1, "W", ())) for number in range(1_000)),
    "random exercises": random_exercises,
    "pictures in the log": lambda: [saved(json.decode(json.encode(OLD_PICTURE), type=Item))] * 10,
    "work, then merges": lambda: [*hand_ins("m1", 200), *MERGES],
    "merges, then work": lambda: [*MERGES, *hand_ins("m1", 200)],
    "long choices": lambda: hand_ins("m1", 200, "wrong", WIDE[:1_000]),
    "short code": lambda: (event for member in MEMBERS for event in hand_ins(member, 30, "not_passing", "a")),
    "students": lambda: (events.MemberJoined(f"m{number}", "😀" * 60, "a" * 12) for number in range(100, 1_000)),
    "polls": lambda: (
        [
            events.QuestionAsked(("A", "B")),
            events.Voted("m1", 0),
            events.QuestionAdvanced("voting_again"),
            events.Voted("m1", 0),
        ]
        * 500
    ),
    "cards": lambda: [events.QuestionAsked(("A", "B"), card=draw("crashes", 1, lambda: None).card)] * 30,
    "lectures": lambda: [events.ItemStarted("replication", 0, "lesson-one-leader"), events.LiveChanged(False)] * 500,
    "late work": late_work,
    "columns": lambda: (events.ColumnFound(f"{number:080}", "c1") for number in range(2_000)),
    "refused grades": lambda: (
        events.GradeRefused(
            "m1", f"user {number}", "a" * 200, events.Score(1, 2, 10**12), events.ScoreRefusal(500, 0.5)
        )
        for number in range(1_000)
    ),
    "grades": lambda: (events.GradeSent("m1", f"user {number}", "a" * 200, 1, 2) for number in range(1_000)),
    "activities": lambda: (restricted(f"{number:080}") for number in range(1_000)),
    "access": lambda: [restricted("1"), *(events.AccessChanged("m1", f"user {n}", "1", False) for n in range(2_000))],
    "be the node": be_the_node,
}


@pytest.mark.parametrize("name", HOSTILE)
def test_no_log_takes_much_more_than_its_estimate(name: str) -> None:
    real_bytes, estimate = measured([*JOINS, *HOSTILE[name]()])
    assert estimate >= 0.9 * real_bytes


def test_the_estimate_for_a_term_is_close() -> None:
    real_bytes, estimate = measured([JOINS[0], *islice(term(MEMBERS), 6_000)])
    assert 0.9 * real_bytes <= estimate <= 1.5 * real_bytes


def test_code_stays_in_the_log() -> None:
    assert max(measured([JOINS[0], *hand_ins("m1", 50, "self_reported", WIDE)])) < 100_000


def test_code_that_was_erased_in_the_meantime_is_empty(hall: Hall) -> None:
    member = hall.join("Ada").actor
    hall.classes.record(hall.id, member, [*hand_ins(member, 1, "self_reported", "code")])
    hall.restart()
    [hand_in] = hall.state.people.members[member].attempts("c1", "item-0")
    assert hall.with_code(hand_in).answer == "code"
    hall.erase(member)
    assert hall.with_code(hand_in).answer == ""


@pytest.mark.parametrize(
    "large",
    [
        [saved(LessonItem(files=LessonFiles(WIDE, WIDE)))],
        [events.ModeChanged("watch"), events.QuestionAsked(("A", "B"), WIDE)],
        [events.Assigned("quorums", NOW_MS, keys=("lesson-deletes",) * 1_000)],
        [events.MemberRemoved("m1", "m2"), events.MemberRestored("m1")],
    ],
)
def test_the_teachers_limit_counts_memory(hall: Hall, monkeypatch: pytest.MonkeyPatch, large: list[Event]) -> None:
    monkeypatch.setattr(registry, "TEACHER_MEGABYTES_MAX", 1)
    monkeypatch.setattr(registry, "TEACHING_BYTES", 100_000)
    hall.fill(2)
    hall.classes.record(hall.id, "m1", [*hand_ins("m1", 500)])
    classroom = hall.classes.read(hall.id)
    bytes_before = classroom.memory_bytes
    with refusal("chapters_full", None):
        for _ in range(20):
            hall.classes.record(hall.id, "teacher", large)
    assert classroom.memory_bytes - bytes_before <= 1_000_000
    hall.teach(c.RemoveMembers(("m1",)))


def test_a_class_that_is_full_of_chapters_can_still_be_taught(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    hall.classes.record(hall.id, "teacher", [saved(LessonItem(files=LessonFiles(WIDE, WIDE)))] * 20)
    monkeypatch.setattr(registry, "TEACHER_MEGABYTES_MAX", 1)
    hall.teach(c.Assign("quorums", NOW_MS), c.StartLive("quorums"), c.AskQuestion(None, "Why?"))
