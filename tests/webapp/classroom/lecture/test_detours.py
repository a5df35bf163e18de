"""After “What if?” or any other detour, the class is where it was: with the same cluster, and the same votes."""

import random
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import pytest
from msgspec import structs

from engine.model.changes import NodeState
from engine.model.commands import Configure, Crash, Gossip, Read, Restart, Traffic, Write
from engine.model.outcomes import Refused
from tests.support.school import LESSONS, SANDBOX, Hall
from tests.support.seeds import each_seed
from webapp.classroom.model import commands as c
from webapp.classroom.model.chapters import BUILT_IN, LessonItem
from webapp.classroom.model.lectures import SUSPENDED_MAX
from webapp.classroom.people.access import Access
from webapp.runs.commands import Pause, RunClock

LESSON = c.GoToItem("replication", 1)
QUESTION = c.GoToItem("replication", 10)
WHAT_IF = c.SetWhatIf(True)
BACK = c.SetWhatIf(False)


def down(hall: Hall) -> list[str]:
    states = {change.id: change.fields for change in hall.run.first.present()}
    return [node for node, state in states.items() if isinstance(state, NodeState) and state.status == "down"]


def watch(hall: Hall, seconds: float) -> None:
    """Let time pass for the class cluster, which only runs while it has a viewer."""
    stage = hall.state.lectures.stage
    hall.site.rooms.join(stage, lambda _frame: None)
    for _ in range(round(seconds * 10)):
        hall.wait(0.1)
    hall.site.rooms.leave(stage)


def vote(hall: Hall, student: Access, choice: int) -> None:
    hall.do(student, c.Vote(hall.sees(student).poll.number, choice))


class Position(NamedTuple):
    """What the teacher and the students see of the lecture."""

    item: str
    step: str | None
    digest: str
    at_us: int
    is_running: bool
    stops: object
    views: list[object]


def position(hall: Hall, students: list[Access]) -> Position:
    view = hall.sees(hall.teacher)
    digest = hall.site.rooms.digest(view.stage)
    own_views = [hall.sees(student, "own_view") for student in students]
    views = [view.poll, view.mode, view.scores, hall.sees(hall.teacher, "roster").tally, *own_views]
    return Position(view.item.key, view.step, digest.digest, digest.at_us, hall.run.pace.running, hall.run.stops, views)


def test_what_if_frees_a_lessons_cluster_and_leaves_the_lesson_as_it_was(hall: Hall) -> None:
    anna, ben = students = hall.fill(2)
    hall.teach(c.GoToItem("replication", 1, "write"))
    hall.submit(Crash("n4"), Crash("n5"))
    hall.teach(c.GoToStep("guess"))
    vote(hall, anna, 1)
    number = hall.sees(anna).poll.number
    before = position(hall, students)

    hall.teach(WHAT_IF, WHAT_IF)
    view = hall.sees(anna)
    assert (view.item.kind, view.item.is_what_if, view.step, view.poll) == ("sandbox", True, None, None)
    assert (down(hall), hall.run.stops, hall.run.pace.running, view.interrupts_vote) == (["n4", "n5"], (), False, True)
    assert hall.refused(ben, c.Vote(number, 0)) == "poll_closed"
    hall.submit(Crash("n3"), Configure(w=1), RunClock())
    hall.teach(c.AskQuestion(Write("A", "x", "fig")))
    vote(hall, anna, 0)
    hall.restart()
    assert down(hall) == ["n3", "n4", "n5"]

    hall.teach(BACK, BACK)
    assert position(hall, students) == before
    assert not hall.sees(anna).interrupts_vote
    vote(hall, ben, 2)
    hall.teach(c.AdvanceQuestion("running", number))
    assert hall.sees(anna).poll.tally.counts == [0, 1, 1, 0]
    assert hall.state.lectures.progress["replication"].step == "guess"


def votes_on_screen(hall: Hall) -> tuple[str, list[int]] | None:
    poll = hall.sees(hall.viewer).poll
    return poll and (poll.phase, hall.sees(hall.teacher, "roster").tally.counts)


def test_paging_back_finds_each_step_with_the_votes_that_it_had(hall: Hall) -> None:
    steps = [step.id for step in LESSONS.get(BUILT_IN["replication"].items[1].name).experiment.steps]
    before, asks, finds, after = map(c.GoToStep, steps[steps.index("guess") - 1 :][:4])
    anna, ben = hall.fill(2)
    hall.teach(LESSON, asks)
    vote(hall, anna, 1)

    # The teacher was too fast for Ben.
    hall.teach(finds, asks)
    assert votes_on_screen(hall) == ("voting", [0, 1, 0, 0])
    assert hall.sees(anna).poll.tally is None
    hall.teach(c.AdvanceQuestion("voting_again"), before, asks)
    assert hall.sees(anna).poll.phase == "voting_again"
    vote(hall, ben, 2)
    hall.teach(finds, before)
    hall.teach(c.AdvanceQuestion("closed"), finds)
    assert votes_on_screen(hall) == ("running", [0, 1, 1, 0])

    hall.teach(c.AdvanceQuestion("answered"), after)
    assert votes_on_screen(hall) is None
    hall.restart()
    for step in (finds, asks, finds):
        hall.teach(step)
        assert votes_on_screen(hall) == ("answered", [0, 1, 1, 0])
    assert hall.refused(anna, c.Vote(1, 0)) == "poll_closed"
    assert len(hall.state.lectures.polls) == 1


def test_a_prediction_is_asked_again_if_it_was_canceled_or_had_no_votes(hall: Hall) -> None:
    anna = hall.join("Anna")
    elsewhere, asks = c.GoToStep("write"), c.GoToStep("guess")
    hall.teach(LESSON, asks, c.AdvanceQuestion("answered"), elsewhere, asks)
    assert votes_on_screen(hall) == ("voting", [0, 0, 0, 0])
    vote(hall, anna, 1)
    hall.teach(elsewhere, asks, c.AdvanceQuestion("closed"), elsewhere, asks)
    assert votes_on_screen(hall) == ("voting", [0, 0, 0, 0])


def test_a_canceled_prediction_never_comes_back(hall: Hall) -> None:
    anna = hall.join("Anna")
    asks, finds = c.GoToStep("guess"), c.GoToStep("count")
    hall.teach(LESSON, asks)
    vote(hall, anna, 0)
    hall.teach(finds, asks, c.AdvanceQuestion("closed"), c.GoToStep("write"), asks)
    vote(hall, anna, 1)
    hall.teach(finds)
    assert votes_on_screen(hall) == ("running", [0, 1, 0, 0])


def test_a_prediction_that_an_upgrade_has_changed_is_asked_again(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(LESSON, c.GoToStep("guess"))
    vote(hall, anna, 0)
    poll = hall.state.live.poll
    poll.asked = structs.replace(poll.asked, choices=poll.asked.choices[::-1])
    hall.teach(c.GoToStep("write"), c.GoToStep("guess"))
    assert votes_on_screen(hall) == ("voting", [0, 0, 0, 0])


def test_a_puzzle_has_no_room_for_earlier_votes(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(LESSON, c.GoToStep("guess"))
    vote(hall, anna, 0)
    hall.teach(c.GoToStep("puzzle"), c.AdvanceQuestion("answered"), c.GoToStep("write"), c.GoToStep("puzzle"))
    assert votes_on_screen(hall) is None


def test_a_typed_question_closes_and_leaves_the_prediction_as_it_was(hall: Hall) -> None:
    anna = hall.join("Anna")
    asks, finds = c.GoToStep("guess"), c.GoToStep("count")
    hall.teach(LESSON, asks)
    vote(hall, anna, 1)
    hall.teach(finds, c.AdvanceQuestion("answered"))
    for step in (asks, finds):
        hall.teach(c.AskQuestion(text="Tea?"), step)
        assert votes_on_screen(hall) == ("answered", [0, 1, 0, 0])
    assert [poll.phase for poll in hall.state.lectures.polls] == ["answered", "closed", "closed"]


def test_a_vote_that_opens_again_loses_removed_students_and_keeps_its_cluster(hall: Hall) -> None:
    anna, ben = hall.fill(2)
    asks, finds = c.GoToStep("guess"), c.GoToStep("count")
    hall.teach(LESSON, asks)
    vote(hall, anna, 1)
    vote(hall, ben, 2)
    hall.teach(finds, c.RemoveMembers((ben.actor,)))
    assert votes_on_screen(hall) == ("running", [0, 1, 1, 0])
    hall.teach(asks)
    assert votes_on_screen(hall) == ("voting", [0, 1, 0, 0])

    # The teacher's page turns the cluster back, too.
    stage = hall.state.lectures.stage
    rewound = hall.site.sharing.rewind(stage, "teacher", 0, None, running=False)
    hall.classes.live_classes.moved(hall.teacher, stage, rewound, is_new=True)
    hall.teach(finds)
    assert hall.state.live.poll.voted_at.room == rewound


def test_what_if_can_begin_in_the_past_and_waits_there(hall: Hall) -> None:
    hall.teach(LESSON)
    watch(hall, 0.5)
    earlier_us = hall.run.now_us
    watch(hall, 0.2)
    hall.submit(Write("A", "x", "apple"))
    watch(hall, 0.5)
    hall.submit(Crash("n1"))
    hall.teach(c.SetWhatIf(True, earlier_us))
    assert (down(hall), hall.run.now_us, hall.run.pace.running) == ([], earlier_us, False)
    hall.teach(BACK, WHAT_IF)
    assert (down(hall), hall.run.pace.running) == (["n1"], True)


def test_leaving_what_if_for_another_item_keeps_only_its_lesson(hall: Hall) -> None:
    hall.teach(LESSON, WHAT_IF, SANDBOX)
    assert not any(live.is_what_if for live in hall.state.lectures.suspended)


@pytest.mark.slow
@pytest.mark.parametrize("slug", ["two-writers", "leader-or-leaderless", "say-it-in-cassandra"])
def test_every_step_of_a_lesson_has_a_what_if_that_can_run(hall: Hall, slug: str) -> None:
    chapter = hall.save({"kind": "lesson", "name": slug})
    for step in LESSONS.get(slug).experiment.steps:
        hall.teach(c.GoToItem(chapter, 0, step.id, starts_over=True))
        before = position(hall, [])
        hall.teach(WHAT_IF)
        assert hall.site.rooms.digest(hall.state.lectures.stage).digest == before.digest
        if not hall.run.scenario.has_console:
            hall.submit(Traffic("steady"))
        hall.teach(BACK)
        assert position(hall, []) == before, step.id


def test_what_if_needs_a_cluster_and_a_teacher(hall: Hall) -> None:
    anna = hall.join("Anna")
    assert hall.refused(hall.teacher, WHAT_IF) == "not_live"
    hall.teach(LESSON, c.GoToItem("replication", 8))
    assert hall.sees(anna).item.kind == "be_the_node"
    assert hall.refused(hall.teacher, WHAT_IF) == "not_now"
    assert hall.refused(anna, WHAT_IF) == "teachers_only"


def test_students_cannot_take_the_branch_of_an_open_vote_home(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(QUESTION, WHAT_IF)
    hall.submit(Crash("n1"))
    for action in ("share", "download"):
        with pytest.raises(Refused, match="predict_first"):
            hall.classes.allow(anna, action)
    assert hall.refused(hall.teacher, c.SetMode("solo")) == "not_now"
    hall.teach(BACK, c.AdvanceQuestion("answered"), WHAT_IF, c.SetMode("solo"))
    hall.classes.allow(anna, "download")


def test_an_item_is_as_the_class_left_it_until_it_starts_over(hall: Hall) -> None:
    hall.teach(SANDBOX)
    hall.submit(Crash("n1"))
    hall.teach(c.AskQuestion(Write("A", "x", "pear")), LESSON)
    hall.submit(Crash("n2"))
    hall.restart().do(hall.teacher, SANDBOX)
    assert (down(hall), hall.sees(hall.viewer).poll.phase) == (["n1"], "voting")
    hall.teach(c.AdvanceQuestion("closed"))
    assert hall.run.pace.running and not hall.run.stops
    hall.teach(SANDBOX)
    assert down(hall) == []

    hall.teach(LESSON, WHAT_IF, SANDBOX, LESSON)
    assert down(hall) == ["n2"]
    hall.teach(SANDBOX, c.GoToItem("replication", 1, "write"))
    assert (down(hall), hall.state.live.step) == ([], "write")
    hall.submit(Crash("n3"))
    hall.teach(SANDBOX, c.GoToItem("replication", 1, starts_over=True))
    assert down(hall) == []
    hall.submit(Crash("n4"))
    hall.teach(SANDBOX, c.EndLive(), c.StartLive("replication"), LESSON)
    assert down(hall) == []


def test_starting_over_forgets_the_later_items_of_a_rehearsal(hall: Hall) -> None:
    hall.teach(*(c.GoToItem("replication", place) for place in (0, 1, 2, 5)), c.GoToItem("quorums", 2), LESSON)
    assert hall.state.lectures.suspended_places("replication") == [0, 2, 5]
    hall.teach(LESSON)
    assert hall.state.lectures.suspended_places("replication") == [0]
    assert hall.state.lectures.suspended_places("quorums") == [2]


def test_an_item_that_has_moved_is_resumed_and_an_edited_one_is_not(hall: Hall) -> None:
    sandbox = {"kind": "sandbox", "name": "five-nodes"}
    poll = {"kind": "question", "title": "Tea?", "id": "tea"}
    chapter = hall.save(sandbox, poll)
    hall.teach(c.GoToItem(chapter, 0))
    hall.submit(Crash("n1"))
    hall.teach(c.GoToItem(chapter, 1), LESSON)
    hall.save(poll | {"title": "Coffee?"}, sandbox, chapter_id=chapter)
    hall.teach(c.GoToItem(chapter, 0))
    assert hall.sees(hall.viewer).poll.text == "Coffee?"
    hall.teach(c.GoToItem(chapter, 1))
    assert down(hall) == ["n1"]


def test_a_teachers_own_pause_stays_and_a_removed_student_loses_an_open_vote(hall: Hall) -> None:
    anna, ben = hall.fill(2)
    hall.teach(SANDBOX)
    hall.submit(Pause())
    hall.teach(c.AskQuestion(text="Tea?"))
    vote(hall, anna, 0)
    vote(hall, ben, 1)
    hall.teach(LESSON, c.RemoveMembers((ben.actor,)), SANDBOX)
    assert not hall.run.pace.running
    assert hall.sees(hall.teacher, "roster").tally.counts == [1, 0, 0, 0]


def test_only_the_latest_items_are_kept(hall: Hall) -> None:
    chapter = hall.save(*({"kind": "question", "title": f"Question {place}"} for place in range(SUSPENDED_MAX + 3)))
    hall.teach(*(c.GoToItem(chapter, place) for place in range(SUSPENDED_MAX + 3)))
    assert hall.state.lectures.suspended_places(chapter) == list(range(2, SUSPENDED_MAX + 2))


class RandomLecture:
    """A teacher who does anything in chapter 1, and a record of how the class left each item."""

    def __init__(self, hall: Hall, seed: int) -> None:
        self.hall = hall
        self.random = random.Random(seed)
        self.students = hall.fill(3)
        self.left: dict[int, Position] = {}
        self.returns = 0
        hall.teach(LESSON)

    def move(self) -> None:
        if self.random.random() < 1 / 3:
            self.random.choice([self.go_to_item, self.toggle_what_if])()
            return
        moves: list[Callable[[], object]] = [self.change_cluster, self.go_to_step, self.vote, self.ask]
        moves += [self.let_students_try, self.hall.restart, lambda: watch(self.hall, self.random.uniform(0.1, 1))]
        # Many of these aren't possible at every point. A detour always is.
        with suppress(Refused):
            self.random.choice(moves)()

    def change_cluster(self) -> None:
        node = f"n{self.random.randint(1, 5)}"
        commands = Crash(node), Restart(node), Write("A", "x", node), Read("B", "x"), Gossip(), Pause(), RunClock()
        self.hall.submit(self.random.choice([*commands, Traffic("steady")]))

    def go_to_step(self) -> None:
        if isinstance(item := self.hall.state.live.item, LessonItem):
            self.hall.teach(c.GoToStep(self.random.choice(LESSONS.get(item.name).experiment.steps).id))

    def vote(self) -> None:
        for student in self.students if self.hall.state.live.poll else ():
            vote(self.hall, student, self.random.randrange(2))

    def ask(self) -> None:
        asked = c.AskQuestion(text="Tea?"), c.AskQuestion(Read("B", "x"))
        self.hall.teach(self.random.choice([*asked, c.AdvanceQuestion("voting_again"), c.AdvanceQuestion("running")]))

    def let_students_try(self) -> None:
        self.hall.teach(c.SetMode(self.random.choice(["solo", "watch"])))
        self.hall.place(self.students[0])

    def go_to_item(self) -> None:
        live = self.hall.state.live
        place = self.random.choice([place for place in (1, 2, 5) if place != live.place or live.is_what_if])
        self.go(c.GoToItem("replication", place), place)

    def toggle_what_if(self) -> None:
        live = self.hall.state.live
        self.go(*((BACK, live.place) if live.is_what_if else (WHAT_IF, None)))

    def go(self, command: c.ClassCommand, place: int | None) -> None:
        """Leave for a place, or for “What if?”. The projector takes a moment to follow."""
        hall = self.hall
        live = hall.state.live
        stage = hall.state.lectures.stage
        hall.site.rooms.join(stage, lambda _frame: None)
        hall.wait(0.1)
        before = position(hall, self.students)
        hall.teach(command)
        hall.wait(0.3)
        hall.site.rooms.leave(stage)
        if not live.is_what_if:
            self.left[live.place] = before
        if place is not None and place in self.left:
            assert position(hall, self.students) == self.left.pop(place)
            self.returns += 1


@each_seed(1, fuzz=10)
def test_in_a_random_lecture_each_return_finds_the_same_digest_and_votes(tmp_path: Path, seed: int) -> None:
    hall = Hall(tmp_path)
    lecture = RandomLecture(hall, seed)
    while lecture.returns < 8:
        lecture.move()
    hall.close()
