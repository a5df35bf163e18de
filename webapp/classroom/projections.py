"""What people in a class see: the class, themselves, and, for staff, the list of students. Pure.

Of an activity, everyone sees a summary without names, and each student sees their group.
"""

from typing import Any, Literal, TypeAlias, TypeVar

from msgspec import Struct

from webapp.classroom.activities.activity import Activity, Next, OperationResult, Phase, Versioned
from webapp.classroom.activities.be_the_node import BeTheNodeGroup, BeTheNodeSummary, IncomingMessage
from webapp.classroom.activities.break_it import BreakItGroup, BreakItSummary
from webapp.classroom.activities.design_it import DesignItGroup, DesignItSummary, DesignResult
from webapp.classroom.admission import PendingJoin
from webapp.classroom.commands import ShareView
from webapp.classroom.events import Board, Control, Design, DesignScore, Kind, Mode, Response, Status, Variant
from webapp.classroom.needs import StudentNeed
from webapp.classroom.plan import Agenda, AgendaItem, ItemView
from webapp.classroom.polls import Poll, PollTally, PollView
from webapp.classroom.state import ClassState, Comment

Role: TypeAlias = Literal["owner", "assistant", "student", "viewer", "anonymous"]
_View = TypeVar("_View", bound=Struct)


class ActivityView(Struct, frozen=True):
    """The current activity.

    - `step`: Counts from 0. `phase` says what it is, and `next` says what follows it.
    - `groups`: How each group is doing, starting with group 1.
    - `open_groups`: The groups that students can still choose or leave.
    - `replay`: The group whose run is being replayed, or 0 for the reference run.
    - `is_waiting`: Whether the next step would cut students off before they have had their turn.
    - `seconds_left`: The time until the algorithm answers, if it is waiting for students.
    """

    kind: Kind
    variant: Variant
    step: int
    phase: Phase
    next: Next
    groups: tuple[Status, ...]
    open_groups: tuple[int, ...]
    replay: int | None
    is_waiting: bool
    seconds_left: int | None
    summary: BeTheNodeSummary | BreakItSummary | DesignItSummary


class GroupView(Struct, frozen=True):
    """A student's group at a `step` of the activity. `names` has the student at each position, or null."""

    step: int
    group: int
    names: tuple[str | None, ...]
    play: BeTheNodeGroup | BreakItGroup | DesignItGroup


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
    has_homework: bool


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
    slug: str | None = None
    place: int = 0
    reached: int = 0
    steps: int = 0
    finished: bool = False
    watched: bool = False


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


CLASS_VIEWS: tuple[type[Struct], ...] = (
    ClassView, PollView, PollTally, OwnView, Comment, TeacherView, Roster, RosterRow, ActivityView, GroupView,
    BeTheNodeSummary, BeTheNodeGroup, IncomingMessage, BreakItSummary, BreakItGroup, DesignItSummary, DesignItGroup,
    DesignResult, Design, DesignScore, OperationResult, Versioned, LessonProgress, StudentNeed, PendingJoin, ItemView,
    Agenda, AgendaItem,
)  # fmt: skip


def _project(view: type[_View], *sources: object, **given: Any) -> _View:
    """Create a view. Each field that isn't ``given`` comes from the source with an attribute of the same name."""
    names = [name for name in view.__struct_fields__ if name not in given]
    return view(**given, **{name: getattr(one, name) for one in sources for name in names if hasattr(one, name)})


def class_view(state: ClassState, class_id: str, code: str, here: int, seconds_left: int | None = None) -> ClassView:
    return _project(
        ClassView,
        state,
        id=class_id,
        # Another class can have the code of a class that has ended.
        code="" if state.ended else code,
        groups=len(state.group_rooms) or 1,
        origin=state.origin.room if state.origin else None,
        members=len(state.students),
        here=here,
        has_homework=bool(state.homework),
        poll=_poll_view(state.poll) if state.poll else None,
        activity=_activity_view(state.activity, seconds_left) if state.activity else None,
    )


def _poll_view(poll: Poll) -> PollView:
    """Return what the whole class may see."""
    tally, vote = poll.tally() if poll.is_shown else None, len(poll.votes)
    # The explanation is about the prepared answer, and the run may have shown another one.
    why = poll.asked.explanation if poll.phase == "revealed" and poll.asked.right in (None, poll.right) else ""
    return _project(PollView, poll, poll.asked, vote=vote, answers=len(poll.votes[-1]), tally=tally, explanation=why)


def _activity_view(activity: Activity, seconds_left: int | None) -> ActivityView:
    return _project(
        ActivityView,
        activity,
        groups=tuple(map(activity.status, activity.groups)),
        open_groups=activity.open_groups if activity.phase == "play" else (),
        is_waiting=not activity.is_over and activity.is_waiting(),
        seconds_left=seconds_left,
        summary=activity.summary(),
    )


def _group_view(state: ClassState, member: str) -> GroupView | None:
    """Return what a student sees of their group, or None if they have none."""
    if (activity := state.activity) is None or (player := activity.players.get(member)) is None:
        return None
    names = {place: state.members[each].name for place, each in activity.team(player.group).items()}
    in_order = tuple(names.get(place) for place in range(max(names, default=0) + 1))
    return _project(GroupView, activity, player, names=in_order, play=activity.play(player))


def own_view(state: ClassState, role: Role, member_id: str | None) -> OwnView:
    if member_id is None:
        return OwnView(role, None, "", state.mode, state.stage, None, None, False, False, None, None, None)
    member = state.members[member_id]
    lesson = member.lessons.get(state.slug or "")
    # This runs for every connection, and ``_project`` would be too slow.
    return OwnView(
        role=role,
        member=member.id,
        name=member.name,
        mode=state.mode_of(member),
        room=state.room_of(member),
        group=member.group,
        client=member.client,
        hand=member.hand is not None,
        brought_back=member.brought_back,
        progress=LessonProgress(lesson.place, lesson.reached, lesson.finished, lesson.watched) if lesson else None,
        answer=state.poll.votes[-1].get(member_id) if state.poll else None,
        first_answer=state.poll.votes[0].get(member_id) if state.poll else None,
        comment=member.comment,
        activity=_group_view(state, member_id),
    )


def roster(state: ClassState, here: set[str]) -> Roster:
    answers = state.poll.votes[-1] if state.poll else {}
    rows = [
        _project(RosterRow, one, one.lesson, here=one.id in here, room=state.room_of(one), answered=one.id in answers)
        for one in state.students
    ]
    return Roster(rows, state.poll.tally(prepared=True) if state.poll else None)
