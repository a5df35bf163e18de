"""A class that's in use takes nothing from the memory of its network. An idle one makes room for others."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.school import School
from webapp.classroom.model.chapters import ClassChapter, QuestionItem
from webapp.classroom.model.events import ClassNamed, HandedIn
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import JoinRequest
from webapp.classroom.registry import IN_USE_S
from webapp.server.memory import REQUEST, Memory, Reservation

MEGABYTE = ClassChapter(1, "Large", (QuestionItem(title="Why?", packed="x" * 20_000),) * 50)


@pytest.fixture
def school(tmp_path: Path) -> Iterator[School]:
    with closing(School(tmp_path)) as school:
        yield school


def stored(school: School, megabytes: int, students: int = 0) -> str:
    chapters = [(f"c{number + 1}", MEGABYTE) for number in range(megabytes)]
    row, _ = school.classes.create("Quorums", chapters=chapters)
    for number in range(students):
        school.classes.join(row.id, JoinRequest(f"Student {number}"))
    return row.id


def restart(school: School) -> Memory:
    """Start a process in which a network can have about 10 MB."""
    school.restart()
    school.site.rooms.quotas.memory = memory = Memory(megabytes=68)
    school.site.rooms.quotas.address = lambda: "here"
    return memory


def enter(school: School, class_id: str, sid: str) -> None:
    school.classes.preload(class_id)
    school.classes.arrive(Access(class_id, "viewer"), sid)


def test_a_class_that_is_larger_than_a_share_still_opens(school: School) -> None:
    large = stored(school, 10)
    memory = restart(school)
    assert len(school.classes.preload(large).state.coursework.own_chapters) == 10
    school.wait(100)
    assert memory.held == 0


def test_a_small_class_opens_whatever_else_its_network_holds(school: School) -> None:
    small = stored(school, 1)
    memory = restart(school)
    Reservation(memory, REQUEST, "here").record(int(memory.share("here")))
    school.classes.preload(small)


def test_a_large_term_leaves_its_network_room_for_its_pages(school: School) -> None:
    term = stored(school, 0, students=100)
    hand_ins = [HandedIn("m1", "", f"lesson-{number}", 0, str(number), "solved") for number in range(1_000)]
    school.classes.record(term, "m1", hand_ins)
    memory = restart(school)
    enter(school, term, "student")
    assert memory.held > 400_000
    assert memory.in_use("here") == 0


def test_only_classes_that_no_one_uses_are_evicted(school: School) -> None:
    used, unused = stored(school, 1), stored(school, 1)
    memory = restart(school)
    enter(school, used, "student")
    school.classes.preload(unused)
    school.classes.use(unused)
    school.wait(IN_USE_S + 1)
    Reservation(memory, REQUEST, "here").record(int(memory.share("here")))
    school.wait()
    assert list(school.classes.loaded) == [used]


def test_a_class_is_not_evicted_between_the_steps_of_a_slow_load(school: School) -> None:
    class_id = stored(school, 1)
    school.classes.record(class_id, "teacher", [ClassNamed("Long")] * 300)
    memory = restart(school)

    def let_others_run() -> None:
        school.wait(IN_USE_S + 1)
        Reservation(memory, REQUEST, "here").record(int(memory.share("here")))
        school.wait()

    school.classes.time_slice = let_others_run
    assert school.classes.preload(class_id).state.title == "Long"


def test_a_class_counts_for_more_as_it_grows(school: School) -> None:
    memory = restart(school)
    stored(school, 2)
    school.wait()
    assert memory.held > 2_000_000
