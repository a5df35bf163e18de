"""What people in a class see: the class, themselves, and, for staff, the list of students. Pure."""

from collections.abc import Mapping
from typing import Literal, TypeAlias

from msgspec import Struct

from webapp.classroom.activities.projections import ActivityView, GroupView
from webapp.classroom.admission import PendingJoin
from webapp.classroom.commands import ShareView
from webapp.classroom.events import Board, Control, Mode, Response
from webapp.classroom.needs import StudentNeed
from webapp.classroom.plan import ItemView
from webapp.classroom.polls import PollTally, PollView
from webapp.classroom.state import ClassState, Comment, Member

Role: TypeAlias = Literal["owner", "assistant", "student", "viewer", "anonymous"]


class ClassView(Struct, frozen=True):
    """Event `class`: what everyone in the class sees. Each event replaces the one before.

    - `stage`: The room of the class cluster.
    - `origin`: The room of the class cluster when the mode was chosen. Copies and groups started from it.
    - `members` and `here`: The number of students, and how many of them are connected.
    """

    id: str
    title: str
    code: str
    mode: Mode
    control: Control
    groups: int
    stage: str
    origin: str | None
    board: Board
    item: ItemView | None
    slug: str | None
    step: str | None
    locked: bool
    waiting_room: bool
    paused: bool
    ended: bool
    members: int
    here: int
    poll: PollView | None
    activity: ActivityView | None


class LessonProgress(Struct, frozen=True):
    """A student's latest `report_progress` in the class's lesson. Another device continues from there."""

    place: int
    reached: int
    finished: bool
    watched: bool


class OwnView(Struct, frozen=True):
    """Event `own_view`: what people in a class see about themselves. Staff and viewers have no `member`.

    - `mode`: The mode that applies to this student. It is `watch` if the teacher has brought them back.
    - `room`: Where the student works. If it is null, ask for a place with `request_place`.
    - `answer`: The student's answer in the latest vote on the current question.
    - `first_answer`: Their answer in its first vote.
    """

    role: Role
    member: str | None
    name: str
    mode: Mode
    room: str | None
    group: int | None
    client: str | None
    hand: bool
    brought_back: bool
    answer: Response | None
    first_answer: Response | None
    comment: Comment | None
    activity: GroupView | None = None
    progress: LessonProgress | None = None


class RosterRow(Struct, frozen=True):
    """A student in the list for staff.

    - `joined_ms`: When the student joined, in ms since 1970.
    - `hand`: The lowest one has been up the longest.
    - `room`: Where the student works.
    - `finished` and `watched`: As the student reported them with `report_progress`.
    """

    id: str
    name: str
    joined_ms: int
    here: bool
    hand: int | None
    room: str | None
    group: int | None
    client: str | None
    copy: str | None
    brought_back: bool
    answered: bool
    slug: str | None
    place: int
    reached: int
    steps: int
    finished: bool
    watched: bool


class Roster(Struct, frozen=True):
    """Event `roster`: the list of students, in the order in which they joined. Only staff get it.

    - `tally`: The answers to the current question so far, and its right answer.
    - `needs`: The students who need attention, the most urgent first.
    - `waiting`: The people in the waiting room, in the order in which they came.
    """

    rows: list[RosterRow]
    tally: PollTally | None
    needs: list[StudentNeed] = []
    waiting: list[PendingJoin] = []


class TeacherView(Struct, frozen=True):
    """Event `teacher_view`: where the teacher is looking, and in which room."""

    room: str
    view: ShareView


def class_view(state: ClassState, class_id: str, code: str, here: int, seconds_left: int | None = None) -> ClassView:
    return ClassView(
        id=class_id,
        title=state.title,
        # Another class can have the code of a class that has ended.
        code="" if state.ended else code,
        mode=state.mode,
        control=state.control,
        groups=len(state.group_rooms) or 1,
        stage=state.stage,
        origin=state.origin.room if state.origin else None,
        board=state.board,
        item=state.item,
        slug=state.slug,
        step=state.step,
        locked=state.locked,
        waiting_room=state.waiting_room,
        paused=state.paused,
        ended=state.ended,
        members=len(state.students),
        here=here,
        poll=None if state.poll is None else state.poll.view(),
        activity=state.activity.view(seconds_left) if state.activity else None,
    )


def own_view(state: ClassState, role: Role, member_id: str | None) -> OwnView:
    if member_id is None:
        return OwnView(role, None, "", state.mode, state.stage, None, None, False, False, None, None, None)
    member = state.members[member_id]
    lesson = member.lessons.get(state.slug or "")
    return OwnView(
        role=role,
        member=member.id,
        name=member.name,
        mode=state.mode_of(member),
        room=state.room_of(member),
        group=member.group,
        client=member.client,
        hand=member.hand is not None,
        progress=LessonProgress(lesson.place, lesson.reached, lesson.finished, lesson.watched) if lesson else None,
        brought_back=member.brought_back,
        answer=state.poll.votes[-1].get(member_id) if state.poll else None,
        first_answer=state.poll.votes[0].get(member_id) if state.poll else None,
        comment=member.comment,
        activity=state.activity.group_view(member_id) if state.activity else None,
    )


def roster(state: ClassState, here: set[str], joined_ms: Mapping[str, int]) -> Roster:
    rows = [_row(state, member, joined_ms[member.id], member.id in here) for member in state.students]
    return Roster(rows, state.poll.tally(prepared=True) if state.poll else None)


def _row(state: ClassState, member: Member, joined_ms: int, here: bool) -> RosterRow:
    lesson = member.lesson
    return RosterRow(
        id=member.id,
        name=member.name,
        joined_ms=joined_ms,
        here=here,
        hand=member.hand,
        room=state.room_of(member),
        group=member.group,
        client=member.client,
        copy=member.copy,
        brought_back=member.brought_back,
        answered=state.poll is not None and member.id in state.poll.votes[-1],
        slug=lesson.slug if lesson else None,
        place=lesson.place if lesson else 0,
        reached=lesson.reached if lesson else 0,
        steps=lesson.steps if lesson else 0,
        finished=lesson.finished if lesson else False,
        watched=lesson.watched if lesson else False,
    )
