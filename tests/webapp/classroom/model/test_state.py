"""What each event changes in a class. tests/webapp/assignments has the events about points."""

import pytest
from msgspec import structs

from tests.support.gradebook import ADA, BEN, CLEO, EXERCISE, LESSON, Gradebook, refusal
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import BeTheNodeItem, ChallengeItem
from webapp.classroom.model.events import LECTURE_MS
from webapp.classroom.model.lectures import Bookmark, Live, Plan
from webapp.classroom.model.state import fold

QUESTION = events.QuestionAsked(("A", "B"))


def test_a_new_class_is_open_and_not_live() -> None:
    state = fold([])
    assert (state.seq, state.title, state.people.door, state.people.door_changes) == (0, "", "open", 0)
    assert (state.lectures.stage, state.live, state.platform.course) == ("", Live(), None)


def test_a_class_has_its_latest_title_and_door() -> None:
    state = fold([events.ClassNamed("Quorums"), events.DoorSet("closed"), events.DoorSet("ask")])
    assert (state.seq, state.title, state.people.door, state.people.door_changes) == (3, "Quorums", "ask", 2)


def test_a_plan_is_in_the_log_until_the_class_goes_live_again_or_ends() -> None:
    short = events.LiveChanged(True, "replication", is_short=True)
    lectures = fold([short, events.ItemStarted("quorums", 1, "lesson-tune-w-r-n", is_detour=True)]).lectures
    assert lectures.plan == Plan("replication", (1, 2, 4))
    assert [lectures.leaves_plan("replication", place) for place in (2, 3)] == [False, True]
    assert lectures.leaves_plan("quorums", 2)
    without_plan = events.LiveChanged(True, "quorums", is_short=True)
    for later in (events.LiveChanged(False), events.LiveChanged(True, "replication"), without_plan):
        assert fold([short, later]).lectures.plan is None


def test_a_replaced_link_has_its_id_or_else_a_count() -> None:
    assert fold([events.LinkReplaced("new")]).token_id == "new"
    assert fold([events.LinkReplaced(), events.LinkReplaced()]).token_id == "2"
    state = fold([events.MemberJoined(ADA, "Ada", "old"), events.MemberLinkReplaced(ADA, "new")])
    assert state.people.members[ADA].token_id == "new"


def test_a_launch_of_version_3_0_keeps_the_last_known_line_item() -> None:
    state = fold([events.Launched("first", "c1", "column"), events.Launched("second", "c1", None)])
    assert state.platform.columns == {"column": "c1"}


# Students


def test_a_student_is_found_by_name_or_id_until_they_are_removed() -> None:
    book = Gradebook()
    state = book.state
    book.record(events.MemberEdited(BEN, "Benno", "s7"))
    assert (
        state.people.named("BENNO")
        is state.people.with_id("S7")
        is state.people.student(BEN)
        is state.people.members[BEN]
    )
    assert (state.people.with_id(""), state.people.with_id("s8")) == (None, None)
    book.record(events.MemberRemoved(BEN))
    assert (state.people.named("Benno"), state.people.with_id("s7")) == (None, None)
    for member in (BEN, "m9", None):
        with refusal("unknown_member", "member"):
            state.people.student(member)


def test_only_a_student_without_an_id_or_a_platform_can_set_their_id() -> None:
    book = Gradebook()
    book.record(events.MemberEdited(ADA, "Ada", "s1"), events.MemberLinked(BEN, "user"))
    assert [book.state.people.may_set_id(member) for member in book.state.people.students] == [False, False, True]


def test_an_erased_student_is_removed_and_has_a_number_as_name() -> None:
    book = Gradebook()
    book.record(events.MemberEdited(ADA, "student-1", ""), events.MemberEdited(BEN, "student-2", ""))
    book.record(events.MemberRemoved(ADA), events.MemberRemoved(CLEO))
    assert [member.is_erased for member in book.state.people.members.values()] == [True, False, False]


def test_a_claim_ends_with_a_merge_but_its_root_stays() -> None:
    book = Gradebook()
    ada, ben, cleo = book.state.people.students
    book.record(events.ClaimChanged(BEN, ADA, skipped_door=True), events.ClaimChanged(CLEO, BEN))
    assert (book.state.people.claimants(ada), book.state.people.claimed_by(cleo), ben.skipped_door) == (
        [ben],
        ben,
        True,
    )
    book.record(events.MemberRemoved(BEN, into=ADA))
    assert (ben.claim, book.state.people.claimed_by(cleo)) == (None, None)
    book.record(events.ClaimChanged(CLEO, None))
    assert (ben.claim_root, cleo.claim_root) == (ADA, ADA)


def test_merges_form_a_chain() -> None:
    book = Gradebook()
    book.teach(c.MergeMembers(CLEO, BEN), c.MergeMembers(BEN, ADA))
    assert book.state.people.identities(ADA) == [ADA, BEN, CLEO]
    assert [book.state.people.merged(member) for member in (CLEO, "m9")] == [ADA, "m9"]


@pytest.mark.parametrize(("own_id", "merged_id"), [("", "s2"), ("s1", "s1"), ("s2", "s2")])
def test_a_merge_only_lends_an_id_to_a_student_without_one(own_id: str, merged_id: str) -> None:
    book = Gradebook()
    ada = book.state.people.members[ADA]
    book.record(events.MemberEdited(ADA, "Ada", own_id), events.MemberEdited(BEN, "Ben", "s2"))
    book.record(events.MemberRemoved(BEN, into=ADA))
    assert ada.student_id == merged_id
    book.record(events.MemberRestored(BEN))
    assert ada.student_id == own_id


def test_an_id_from_after_a_merge_stays_with_the_student_who_entered_it() -> None:
    book = Gradebook()
    book.record(events.MemberRemoved(BEN, into=ADA), events.MemberEdited(BEN, "Ben", "s2"))
    assert book.state.people.members[ADA].student_id == "s2"
    book.record(events.MemberRestored(BEN))
    assert [member.student_id for member in book.state.people.students] == ["", "s2", ""]


def test_a_merge_lends_names_and_platform_users() -> None:
    book = Gradebook()
    ada = book.state.people.members[ADA]
    book.record(events.MemberLinked(BEN, "ben"), events.MemberLinked(CLEO, "cleo"))
    book.record(events.MemberEdited(BEN, "Benno", ""), events.MemberRemoved(BEN, into=ADA))
    assert (ada.name_count, book.state.people.users) == (3, {"ben": ADA, "cleo": CLEO})
    assert book.state.people.users_before_merges["ben"] == BEN
    book.record(events.MemberRestored(BEN))
    assert (ada.name_count, book.state.people.users) == (1, {"ben": BEN, "cleo": CLEO})


@pytest.mark.parametrize(("apart_ms", "lectures"), [(LECTURE_MS, 1), (LECTURE_MS + 1, 2)])
def test_a_merged_student_attends_each_lecture_once(apart_ms: int, lectures: int) -> None:
    book = Gradebook()
    ada = book.state.people.members[ADA]
    book.at(5).record(events.Attended(ADA))
    book.at(5 + apart_ms).record(events.Attended(BEN), events.MemberRemoved(BEN, into=ADA))
    assert len(ada.attended) == lectures
    book.record(events.MemberRestored(BEN))
    assert ada.attended == [5]


# The live class


def test_a_chapter_remembers_its_item_and_step_but_not_a_detour() -> None:
    book = Gradebook(EXERCISE, LESSON)
    state = book.state
    book.at(5).record(events.ItemStarted("c1", 1, LESSON.key))
    assert state.live == Live(is_on=True, chapter="c1", started=state.seq, place=1, item=LESSON)
    assert state.lectures.progress == {"c1": Bookmark(1, None, 5)}
    book.at(6).record(events.StepChanged("puzzle"), events.ItemStarted("c1", 0, EXERCISE.key, is_detour=True))
    assert state.lectures.progress == {"c1": Bookmark(1, "puzzle", 6)}


@pytest.mark.parametrize("event", [events.LiveChanged(True, "gone"), events.ItemStarted("gone", 0, LESSON.key)])
def test_a_class_is_not_live_with_a_chapter_that_is_gone(event: events.Event) -> None:
    assert fold([events.LiveChanged(True), event]).live == Live(started=2)


def test_a_student_needs_a_place_unless_they_only_watch() -> None:
    challenge = ChallengeItem(name="coup")
    book = Gradebook(challenge)

    def rooms() -> list[str | None]:
        return [book.state.lectures.room_of(member) for member in (ADA, BEN)]

    book.record(events.StageChanged("stage"))
    assert rooms() == ["stage", "stage"]
    book.record(events.ModeChanged("solo"), events.MemberPlaced(ADA, "copy"))
    assert rooms() == ["copy", None]
    book.record(events.ModeChanged("together"), events.MemberPlaced(BEN, "stage", "B"))
    assert rooms() == [None, "stage"]
    book.record(events.ItemStarted("c1", 0, challenge.key), events.ModeChanged("solo"))
    assert book.state.live.cluster_mode == "watch"


@pytest.mark.parametrize(
    "event", [events.ModeChanged("watch"), events.StageChanged("other"), events.MemberRemoved(ADA)]
)
def test_a_student_loses_their_client_but_the_class_remembers_it(event: events.Event) -> None:
    book = Gradebook()
    book.record(events.MemberPlaced(ADA, "stage", "B"), event)
    assert (book.state.live.clients, book.state.people.members[ADA].client) == ({}, "B")


@pytest.mark.parametrize(
    ("in_between", "seq", "copies"),
    [
        (events.ModeChanged("watch"), 1, {ADA: "copy"}),
        (events.ModeChanged("watch"), 2, {}),
        (events.StageChanged("other"), 1, {}),
        (events.StepChanged("next"), 1, {}),
    ],
)
def test_students_keep_their_copies_while_the_class_cluster_stays_the_same(
    in_between: events.Event, seq: int, copies: dict[str, str]
) -> None:
    first_try = [events.ModeChanged("solo", seq=1), events.MemberPlaced(ADA, "copy")]
    assert fold([*first_try, in_between, events.ModeChanged("solo", seq=seq)]).live.copies == copies


def test_solutions_are_in_the_order_of_their_improvements_and_belong_to_a_step() -> None:
    book = Gradebook()
    live = book.state.live
    book.record(events.Solved(ADA, 3), events.Solved(BEN, 2), events.Solved(CLEO, 2), events.Solved(ADA, 2))
    book.record(events.MemberRemoved(CLEO))
    assert list(live.solutions) == [BEN, ADA]
    book.record(events.StepChanged("next"))
    assert (live.step, live.solutions) == ("next", {})


def test_a_new_class_cluster_only_ends_a_question_about_the_old_one() -> None:
    solution = events.ShownSolution((), {"w": 2})
    replay = events.StageChanged("replay", 0, solution)
    live = fold([QUESTION, replay]).live
    assert (live.poll is not None, live.run, live.solution) == (True, 0, solution)
    assert fold([structs.replace(QUESTION, until_us=9), replay]).live.poll is None


def test_a_student_who_misses_the_second_vote_keeps_their_first() -> None:
    first_vote = [QUESTION, events.Voted(ADA, 0), events.Voted(BEN, 0)]
    state = fold(
        [*first_vote, events.QuestionAdvanced("voting_again"), events.Voted(BEN, 1), events.QuestionAdvanced("closed")]
    )
    (poll,) = state.lectures.polls
    assert (poll.number, poll.votes, poll.choices) == (1, [{ADA: 0, BEN: 0}, {BEN: 1}], {ADA: 0, BEN: 1})
    assert state.live.poll is None


@pytest.mark.parametrize(("phase", "choices"), [("voting", {}), ("voting_again", {}), ("running", {ADA: 1})])
def test_a_removed_students_vote_only_stays_if_the_class_has_seen_it(
    phase: events.Phase, choices: dict[str, int]
) -> None:
    book = Gradebook()
    book.record(QUESTION, events.Voted(ADA, 1), events.QuestionAdvanced(phase), events.MemberRemoved(ADA))
    assert book.state.lectures.polls[0].choices == choices


def test_a_removed_student_leaves_be_the_node() -> None:
    book = Gradebook(BeTheNodeItem(), LESSON)
    book.record(events.ItemStarted("c1", 0, BeTheNodeItem().key))
    book.record(events.GroupJoined(ADA, 1, 0), events.GroupJoined(BEN, 1, 1), events.MemberRemoved(ADA))
    assert book.state.live.activity
    assert book.state.live.activity.groups == {1: {"n2": BEN}}
