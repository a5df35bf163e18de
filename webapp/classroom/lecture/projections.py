"""What people in a live class see: the class, themselves, and, for teachers, the list of students. Pure."""

from collections import Counter
from collections.abc import Collection, Sequence

from msgspec import Struct

from engine.model.sentence import Sentence
from webapp.classroom.model.be_the_node import (
    NODES,
    ActivityView,
    IncomingMessage,
    Lie,
    NodeView,
    OperationResult,
    Versioned,
)
from webapp.classroom.model.chapters import QuestionItem
from webapp.classroom.model.commands import ComparedBranch, SharedOverlay, ShareView
from webapp.classroom.model.events import LECTURE_MS, Door, Mode, Phase, ShownSolution
from webapp.classroom.model.lectures import Live, Plan, Poll, SentRun
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.admission import PendingJoin
from webapp.classroom.people.permissions import Role
from webapp.lessons.question import QuestionCard, StoryEvent


class VoteCounts(Struct, frozen=True):
    """How many students made each choice in the end, and in the first of two votes. `right` is a choice's position."""

    counts: list[int]
    first_counts: list[int] | None
    right: int | None


class PollView(Struct, frozen=True):
    """The current question: one with a `card`, the prediction in a lesson's `step`, or only a teacher's `text`.

    - `choices`: The teacher's texts, or IDs from the card or lesson.
    - `votes`: How many students have voted in the open vote. Afterward, how many the `tally` counts.
    - `tally`: Null until the vote has ended. Its `right` and the reason `why` follow in the phase `answered`.
    - `possible`: In that phase, the results that can happen, if the answer is that it depends.
    """

    number: int
    phase: Phase
    text: str
    step: str | None
    card: QuestionCard | None
    choices: tuple[str, ...]
    votes: int
    tally: VoteCounts | None
    why: Sentence | None
    possible: tuple[Sentence, ...]


class ItemView(Struct, frozen=True):
    """The current item of the chapter, counted from 0. Get its picture or its challenge with HTTP.

    `started` changes whenever an item begins or starts over. After a detour, the class continues where it stopped.
    If a question `is_by_hand`, it's the worksheet with its `name`, and `started` is its seed.
    “What if?” is a sandbox at the `place` of the item that it has interrupted.
    """

    started: int
    place: int
    kind: str
    key: str
    name: str
    has_picture: bool
    is_detour: bool
    is_by_hand: bool
    is_what_if: bool


class EndedLecture(Struct, frozen=True):
    """A lecture, and the upcoming deadlines of its chapters, in order. Get its summary with HTTP."""

    id: str
    deadlines_ms: list[int]


class ClassView(Struct, frozen=True):
    """Event `class`: what everyone in the class sees. Each event replaces the one before.

    - `code`: The join code, or empty while the door is closed.
    - `is_taught`: Whether the class is live, and a teacher is connected.
    - `ended`: The lecture that has ended in the last four hours, unless the class is live again.
    - `stage`: The room of the class cluster.
    - `item`: Null until the `chapter` has begun. If that is null, too, there is only a sandbox.
    - `plan`: Null unless the class was started with `is_short`.
    - `members` and `here`: The number of students, and how many of them are connected.
    - `interrupts_vote`: Whether the class has left an open vote for “What if?”, so nothing should give its answer away.
    - `has_tried`: Whether students have had their turn in this step.
    - `scores`: How many students have solved the goal or challenge with each score, the best first.
    - `run`: Which run the class cluster replays, as in the command `show_run`.
    - `sent_run`: The run that the teacher sent last in this lecture. Null during a vote.
    """

    id: str
    title: str
    code: str
    door: Door
    has_platform: bool
    has_assignments: bool
    is_live: bool
    is_taught: bool
    ended: EndedLecture | None
    stage: str
    chapter: str | None
    item: ItemView | None
    plan: Plan | None
    step: str | None
    mode: Mode
    members: int
    here: int
    poll: PollView | None
    interrupts_vote: bool
    has_tried: bool
    scores: list[tuple[int, int]]
    activity: ActivityView | None
    run: int | None
    solution: ShownSolution | None
    sent_run: SentRun | None


class OwnView(Struct, frozen=True):
    """Event `own_view`: what people in a class see about themselves. Teachers and viewers have no `member`.

    - `mode`: What the student can do with a cluster of the class. In a challenge, that is `watch`.
    - `room`: Where the student is. If it is null, ask for a place with `request_place`.
    - `choice` and `first_choice`: Their choice in the latest vote on the current question, and in its first.
    - `was_member`: Whether a lecture has ended, and they had joined the class by then.
    """

    role: Role
    mode: Mode
    room: str | None
    member: str | None = None
    name: str = ""
    client: str | None = None
    hand: bool = False
    choice: int | None = None
    first_choice: int | None = None
    node: NodeView | None = None
    was_member: bool = False
    has_solved: bool = False


class RosterRow(Struct, frozen=True):
    """A student who is connected, or has taken part in the current item. `copy` is their own room."""

    id: str
    name: str
    here: bool
    hand: bool
    copy: str | None
    client: str | None
    voted: bool
    score: int | None


class Roster(Struct, frozen=True):
    """Event `roster`: the students, with raised hands first. Only teachers get it.

    - `tally`: The votes on the current question so far, and its right answer.
    - `best`: The name of the first student who solved a challenge with the best score.
    - `waiting`: The people at the door, in the order in which they came.
    """

    rows: list[RosterRow]
    tally: VoteCounts | None
    best: str | None
    waiting: list[PendingJoin]


class TeacherView(Struct, frozen=True):
    """Event `teacher_view`: where the teacher is looking, and in which room."""

    room: str
    view: ShareView


CLASS_VIEWS: tuple[type[Struct], ...] = (
    ClassView, ItemView, PollView, VoteCounts, QuestionCard, StoryEvent, Sentence, OwnView, TeacherView, Roster,
    RosterRow, PendingJoin, ActivityView, NodeView, IncomingMessage, OperationResult, Versioned, Lie, ShownSolution,
    EndedLecture, SharedOverlay, ComparedBranch, Plan, SentRun,
)  # fmt: skip


def class_view(state: ClassState, class_id: str, code: str, here: int, has_teacher: bool, now_ms: int) -> ClassView:
    live = state.live
    return ClassView(
        id=class_id,
        title=state.title,
        code="" if state.people.door == "closed" else code,
        door=state.people.door,
        has_platform=state.platform.course is not None,
        has_assignments=bool(state.coursework.assignments),
        is_live=live.is_on,
        is_taught=live.is_on and has_teacher,
        ended=_ended_lecture(state, now_ms),
        stage=state.lectures.stage,
        chapter=live.chapter,
        item=_item_view(live),
        plan=state.lectures.plan,
        step=live.step,
        mode=live.mode,
        members=len(state.people.students),
        here=here,
        poll=_poll_view(live.poll) if live.poll else None,
        interrupts_vote=state.lectures.interrupted_vote is not None,
        has_tried=live.origin is not None,
        scores=sorted(Counter(solution.score for solution in live.solutions.values()).items()),
        activity=live.activity.view() if live.activity else None,
        run=live.run,
        solution=live.solution,
        sent_run=state.lectures.latest_sent_run,
    )


def _item_view(live: Live) -> ItemView | None:
    item = live.item
    if item is None:
        return None
    return ItemView(
        started=live.started,
        place=live.place,
        kind=item.kind,
        key=item.key,
        name=item.name,
        has_picture=isinstance(item, QuestionItem) and item.picture is not None,
        is_detour=live.is_detour,
        is_by_hand=isinstance(item, QuestionItem) and item.is_by_hand,
        is_what_if=live.is_what_if,
    )


def _ended_lecture(state: ClassState, now_ms: int) -> EndedLecture | None:
    lecture = state.lectures.ended
    # Later, people who open a live screen are waiting for the next one.
    if lecture is None or now_ms - lecture.latest_ms > LECTURE_MS:
        return None
    assignments = state.coursework.assignments
    deadlines_ms = [assignments[chapter_id].due_ms for chapter_id in lecture.chapters if chapter_id in assignments]
    return EndedLecture(lecture.id, sorted(due_ms for due_ms in deadlines_ms if due_ms >= now_ms))


def _poll_view(poll: Poll) -> PollView:
    """Return a question as students see it: its counts only after the vote, and its answer only once that's shown."""
    question = poll.asked
    shows_answer = poll.phase == "answered"
    right = question.right if shows_answer else None
    return PollView(
        number=poll.number,
        phase=poll.phase,
        text=question.text,
        step=question.step,
        card=question.card,
        choices=question.choices,
        votes=len(poll.voters),
        tally=None if poll.is_voting else vote_counts(poll, right),
        why=question.why if shows_answer else None,
        possible=question.possible if shows_answer else (),
    )


def vote_counts(poll: Poll, right: int | None) -> VoteCounts:
    def counts(vote: dict[str, int]) -> list[int]:
        by_choice = Counter(vote.values())
        return [by_choice[choice] for choice in range(len(poll.asked.choices))]

    first_counts = counts(poll.votes[0]) if len(poll.votes) > 1 else None
    return VoteCounts(counts(poll.choices), first_counts, right)


def own_view(state: ClassState, role: Role, member: str | None, raised_hands: Collection[str]) -> OwnView:
    live = state.live
    if member is None:
        return OwnView(role, live.cluster_mode, state.lectures.stage)
    ended = state.lectures.ended
    return OwnView(
        role=role,
        mode=live.cluster_mode,
        room=state.lectures.room_of(member),
        member=member,
        name=state.people.members[member].name,
        client=live.clients.get(member),
        hand=member in raised_hands,
        choice=live.poll.votes[-1].get(member) if live.poll else None,
        first_choice=live.poll.votes[0].get(member) if live.poll else None,
        node=_node_view(state, member),
        was_member=ended is not None and state.people.members[member].joined_ms <= ended.latest_ms,
        has_solved=member in live.solutions,
    )


def _node_view(state: ClassState, member: str) -> NodeView | None:
    """Return what a student sees of Be the node, or None if they aren't playing it."""
    activity = state.live.activity
    if activity is None or member not in activity.players:
        return None
    player = activity.players[member]
    names = {node: state.people.members[student].name for node, student in activity.groups[player.group].items()}
    return activity.node_view(player, tuple(names.get(node) for node in NODES))


def roster(state: ClassState, here: set[str], raised_hands: Sequence[str], waiting: list[PendingJoin]) -> Roster:
    live = state.live
    votes = live.poll.voters if live.poll else ()
    scores = {member: solution.score for member, solution in live.solutions.items()}
    active_ids = here | {*raised_hands, *votes, *scores, *live.copies}
    place_in_line = {member: place for place, member in enumerate(raised_hands)}

    students = [student for student in state.people.students if student.id in active_ids]
    students.sort(key=lambda student: place_in_line.get(student.id, len(place_in_line)))
    rows = [
        RosterRow(
            id=student.id,
            name=student.name,
            here=student.id in here,
            hand=student.id in place_in_line,
            copy=live.copies.get(student.id),
            client=live.clients.get(student.id),
            voted=student.id in votes,
            score=scores.get(student.id),
        )
        for student in students
    ]

    best_id = min(scores, key=lambda member: scores[member], default=None)
    best_name = state.people.members[best_id].name if best_id and live.step is None else None
    tally = vote_counts(live.poll, live.poll.asked.right) if live.poll else None
    return Roster(rows, tally, best_name, waiting)
