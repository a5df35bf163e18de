"""Which proofs are accepted, and what's stored for them. Their jobs run in this process."""

import msgspec
import pytest

from tests.support.assignments import SLUG, log_proof, puzzle
from tests.support.gradebook import COURSE_QUESTION, EXERCISE, refusal
from tests.support.school import Hall, hall, run_job
from webapp.assignments.hand_ins import CODE_BYTES_MAX, ChoiceProof, CodeProof, HandIns, LogProof, Proof, SolutionProof
from webapp.challenges.catalog import BREAK
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ChallengeItem, ClassChapter, Item, LessonItem, QuestionItem
from webapp.classroom.model.events import ANY_CHAPTER, HandedIn
from webapp.classroom.own_chapters.own_lessons import slug_in
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import CODE_LETTERS
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of
from webapp.server.jobs import Answer, Job

pytestmark = pytest.mark.slow

__all__ = ["hall"]

LESSON = LessonItem(name=SLUG)
READING = LessonItem(name="deletes", has_puzzle=False)
CHALLENGE = ChallengeItem(name=BREAK[0].slug)
OWN_CHALLENGE = ChallengeItem(id="own", custom=msgspec.to_builtins(BREAK[0]))
WRITE = {"type": "write", "client": "A", "key": "x", "value": "pear"}
QUESTION = QuestionItem(id="own", packed=pack(row_of("five-nodes", 1, 0), []) or "", operation=WRITE)

ATTACK = SolutionProof(BREAK[0].best)
NO_ATTACK = SolutionProof(())
SOLVED_PUZZLE = LogProof(log_proof(*puzzle())["log"])


def save(hall: Hall, *items: Item) -> str:
    return hall.classes.save_chapter(hall.teacher, None, ClassChapter(1, "Week", items))


@pytest.fixture
def ada(hall: Hall) -> Access:
    """A student, with each kind of item in her assignment c1."""
    chapter = save(hall, LESSON, READING, CHALLENGE, OWN_CHALLENGE, QUESTION, COURSE_QUESTION, EXERCISE)
    hall.teach(c.Assign(chapter, hall.now_ms()))
    return hall.join("Ada")


def hand_in(hall: Hall, student: Access, item: Item, proof: Proof) -> HandedIn:
    stored = hall.hand_ins.hand_in(student, "c1", item.key, proof)
    assert stored is not None
    return stored


def try_live(hall: Hall, item: Item, chapter: str = "c1", mode: events.Mode = "solo") -> None:
    hall.classes.record(hall.id, "teacher", [events.ItemStarted(chapter, 0, item.key), events.ModeChanged(mode)])


def interrupted_by(hall: Hall, event: events.Event) -> HandIns:
    """Return hand-ins whose jobs take so long that an event happens in the meantime."""

    def run(job: Job) -> Answer:
        hall.classes.record(hall.id, "teacher", [event])
        return run_job(job)

    return HandIns(hall.classes, run, b"secret")


# For an assignment


@pytest.mark.parametrize(
    ("item", "proof", "expected"),
    [
        (LESSON, SOLVED_PUZZLE, (ANY_CHAPTER, "solved", "")),
        (CHALLENGE, ATTACK, (ANY_CHAPTER, "solved", "")),
        (OWN_CHALLENGE, ATTACK, ("c1", "solved", "")),
        (QUESTION, ChoiceProof("ok"), ("c1", "solved", "ok")),
        (QUESTION, ChoiceProof("fail"), ("c1", "wrong", "fail")),
        (EXERCISE, CodeProof("code", passes=True), ("c1", "self_reported", "code")),
        (EXERCISE, CodeProof("code", passes=False), ("c1", "not_passing", "code")),
    ],
)
def test_a_proof_is_stored_once_however_often_it_is_sent(
    hall: Hall, ada: Access, item: Item, proof: Proof, expected: tuple[str, str, str]
) -> None:
    stored = hand_in(hall, ada, item, proof)
    assert (stored.chapter, stored.outcome, stored.answer) == expected
    assert len(stored.receipt) == 8
    assert set(stored.receipt) <= set(CODE_LETTERS)
    assert hand_in(hall, ada, item, proof) == stored
    assert [hall.with_code(earlier) for earlier in hall.hand_ins.earlier(ada, "c1", item.key)] == [stored]


def test_a_proof_must_fit_its_item(hall: Hall, ada: Access) -> None:
    mismatches: list[tuple[Item, Proof]] = [
        (LESSON, CodeProof("", passes=True)),
        (LESSON, ChoiceProof("ok")),
        (READING, SOLVED_PUZZLE),
        (EXERCISE, ATTACK),
    ]
    for item, proof in mismatches:
        with refusal("wrong_proof", "type"):
            hand_in(hall, ada, item, proof)
    with refusal("unknown_choice", "choice"):
        hand_in(hall, ada, QUESTION, ChoiceProof("maybe"))
    with refusal("not_assigned", "item"):
        hand_in(hall, ada, ChallengeItem(name=BREAK[1].slug), ATTACK)


def test_a_solution_that_does_not_win_is_not_stored(hall: Hall, ada: Access) -> None:
    assert hall.hand_ins.hand_in(ada, "c1", CHALLENGE.key, NO_ATTACK) is None
    assert hall.hand_ins.solve(ada, CHALLENGE.key, NO_ATTACK) is None
    assert hall.state.coursework.receipts == set()


def test_a_question_has_one_try(hall: Hall, ada: Access) -> None:
    hand_in(hall, ada, QUESTION, ChoiceProof("fail"))
    with refusal("already_answered", "choice"):
        hand_in(hall, ada, QUESTION, ChoiceProof("ok"))


def test_a_seed_depends_on_the_student_and_follows_their_answer_through_a_merge(hall: Hall, ada: Access) -> None:
    ben = hall.join("Ben")
    _, seed = hall.hand_ins.question(ben, "c1", QUESTION.key)
    assert seed < 2**32
    assert hall.hand_ins.question(ada, "c1", QUESTION.key)[1] != seed
    assert hand_in(hall, ben, QUESTION, ChoiceProof("ok")).seed == seed
    hall.teach(c.MergeMembers(ben.actor, ada.actor))
    assert hall.hand_ins.question(ada, "c1", QUESTION.key)[1] == seed
    # She needs her own hand-in, in case the merge is undone.
    assert hand_in(hall, ada, QUESTION, ChoiceProof("ok")).member == ada.actor


def test_code_is_stored_again_unless_it_repeats_the_last_hand_in(hall: Hall, ada: Access) -> None:
    attempts = [("a", False), ("a", True), ("b", True), ("a", True), ("a", True)]
    receipts = [hand_in(hall, ada, EXERCISE, CodeProof(source, passes)).receipt for source, passes in attempts]
    assert [receipts.index(receipt) for receipt in receipts] == [0, 1, 2, 3, 3]


@pytest.mark.parametrize(("passes", "bytes_max"), [(True, CODE_BYTES_MAX), (False, CODE_BYTES_MAX // 2)])
def test_code_can_fill_its_limit_to_the_byte(hall: Hall, ada: Access, passes: bool, bytes_max: int) -> None:
    hand_in(hall, ada, QUESTION, ChoiceProof("ok"))
    first_bytes = len(msgspec.json.encode(hand_in(hall, ada, EXERCISE, CodeProof("a", passes))))
    longest = "a" * (bytes_max - 2 * first_bytes + 1)
    with refusal("too_much_code", "source"):
        hand_in(hall, ada, EXERCISE, CodeProof(longest + "a", passes))
    hand_in(hall, ada, EXERCISE, CodeProof(longest, passes))


def test_a_student_who_is_removed_during_the_job_hands_in_nothing(hall: Hall, ada: Access) -> None:
    with refusal("removed", "token"):
        interrupted_by(hall, events.MemberRemoved(ada.actor)).hand_in(ada, "c1", CHALLENGE.key, ATTACK)


# From the course, or live


@pytest.mark.parametrize(("item", "proof"), [(LESSON, SOLVED_PUZZLE), (CHALLENGE, ATTACK)])
def test_an_item_of_the_site_can_be_solved_before_any_chapter_has_it(hall: Hall, item: Item, proof: Proof) -> None:
    stored = hall.hand_ins.solve(hall.join("Ada"), item.key, proof)
    assert stored
    assert (stored.chapter, stored.key, stored.outcome) == (ANY_CHAPTER, item.key, "solved")


def test_nothing_else_can_be_solved(hall: Hall, ada: Access) -> None:
    # The site's library also finds the lessons of other classes.
    lesson = hall.classes.lesson(SLUG)
    foreign_slug = slug_in("other class", "c1", "lesson-own")
    for key in ("challenge-unknown", "lesson-unknown", f"lesson-{CHALLENGE.name}", f"challenge-{SLUG}", EXERCISE.key):
        with refusal("not_assigned", "item"):
            hall.hand_ins.solve(ada, key, ATTACK)
    hall.classes.lesson = {foreign_slug: lesson}.__getitem__
    with refusal("not_assigned", "item"):
        hall.hand_ins.solve(ada, f"lesson-{foreign_slug}", SOLVED_PUZZLE)


def test_a_teachers_item_counts_in_the_live_chapter_or_else_in_an_assigned_one(hall: Hall) -> None:
    student = hall.join("Ada")
    for _ in range(4):
        save(hall, CHALLENGE, OWN_CHALLENGE)

    def chapter_of_solution() -> str | None:
        stored = hall.hand_ins.solve(student, OWN_CHALLENGE.key, ATTACK)
        return stored.chapter if stored else None

    assert chapter_of_solution() == "c1"
    hall.teach(c.Assign("c2", 0))
    assert chapter_of_solution() == "c2"
    hall.teach(c.StartLive("c3"))
    assert chapter_of_solution() == "c3"
    try_live(hall, CHALLENGE, "c3")
    assert chapter_of_solution() == "c3"
    assert hall.state.live.solutions == {}
    try_live(hall, OWN_CHALLENGE, "c4")
    assert chapter_of_solution() == "c4"


def test_the_live_class_keeps_a_students_first_solution_with_their_best_score(hall: Hall, ada: Access) -> None:
    try_live(hall, CHALLENGE)
    hall.classes.record(hall.id, ada.actor, [events.Solved(ada.actor, score=99)])
    hall.hand_ins.solve(ada, CHALLENGE.key, ATTACK)
    proof = msgspec.json.encode(ATTACK.solution).decode()
    assert hall.state.live.solutions == {ada.actor: events.Solved(ada.actor, len(ATTACK.solution), proof)}
    seq = hall.state.seq
    hall.hand_ins.solve(ada, CHALLENGE.key, ATTACK)
    assert hall.state.seq == seq


def test_a_live_puzzle_counts_only_at_its_step_and_stores_its_moves_but_no_log(hall: Hall, ada: Access) -> None:
    _, moves = puzzle()
    try_live(hall, LESSON)
    hall.hand_ins.solve(ada, LESSON.key, SOLVED_PUZZLE)
    assert hall.state.live.solutions == {}
    hall.teach(c.GoToStep("puzzle"))
    hall.hand_ins.solve(ada, LESSON.key, SOLVED_PUZZLE)
    way = msgspec.json.encode([command for _, command in moves]).decode()
    assert hall.state.live.solutions == {ada.actor: events.Solved(ada.actor, len(moves), way)}


@pytest.mark.parametrize(
    ("mode", "event"),
    [("watch", events.DoorSet("ask")), ("solo", events.StepChanged("next")), ("solo", events.LiveChanged(True, "c1"))],
)
def test_a_solution_has_no_live_score_if_students_watch_or_have_moved_on(
    hall: Hall, ada: Access, mode: events.Mode, event: events.Event
) -> None:
    try_live(hall, CHALLENGE, mode=mode)
    assert interrupted_by(hall, event).solve(ada, CHALLENGE.key, ATTACK)
    assert hall.state.live.solutions == {}
