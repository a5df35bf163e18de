"""Compute a class's state from its log. Pure: no clock, no randomness, no store."""

from collections.abc import Iterable
from itertools import dropwhile

from msgspec import Struct, convert, structs

from webapp.classroom import events
from webapp.classroom.activities.activity import Activity
from webapp.classroom.activities.be_the_node import BeTheNode
from webapp.classroom.activities.break_it import BreakIt
from webapp.classroom.activities.design_it import DesignIt
from webapp.classroom.events import Board, Control, Event, Kind, LinkRole, Mode, ModeChanged, ProgressReported
from webapp.classroom.homework_results import Homework
from webapp.classroom.plan import ItemView, LinkedItem, PlanItem, QuestionItem, picture_of
from webapp.classroom.polls import Poll
from webapp.i18n.text_validation import lookalike_key

ACTIVITIES: dict[Kind, type[Activity]] = {each.kind: each for each in (BeTheNode, BreakIt, DesignIt)}


class Comment(Struct, frozen=True):
    """A message from the teacher. Later messages have a higher `number`."""

    number: int
    text: str


class Member(Struct):
    """A student.

    Attributes:
        hand: The number of the event that raised the hand.
        copy: The student's own copy. It remains when the mode changes.
        lessons: The progress in each lesson.
        lesson: The progress that was reported last.
        advanced_ms: When the student last made progress, in ms since 1970.
    """

    id: str
    name: str
    student_id: str = ""
    joined_ms: int = 0
    advanced_ms: int = 0
    hand: int | None = None
    hand_ms: int = 0
    room: str | None = None
    group: int | None = None
    client: str | None = None
    copy: str | None = None
    brought_back: bool = False
    removed: bool = False
    lessons: dict[str, ProgressReported] = {}
    lesson: ProgressReported | None = None
    comment: Comment | None = None


class ClassState:
    """The state of a class after ``seq`` events."""

    def __init__(self) -> None:
        self.seq = 0
        # The number of the event that started the current assignment of places. The next such event invalidates them.
        self.assignment_seq = 0
        self.title = ""
        self.stage = ""
        self.mode: Mode = "watch"
        self.control: Control = "clients"
        self.group_rooms: tuple[str, ...] = ()
        # Copies and groups start from the state that the class cluster had then.
        self.origin: ModeChanged | None = None
        self.board: Board = "code"
        self.slug: str | None = None
        self.step: str | None = None
        self.lessons_begun: set[str] = set()
        self.locked = False
        self.waiting_room = False
        self.paused = False
        self.ended = False
        self.members: dict[str, Member] = {}
        self.plan: tuple[PlanItem, ...] = ()
        self.item: ItemView | None = None
        self.homework: dict[str, Homework] = {}
        # Including homework that was withdrawn.
        self.homework_count = 0
        self.platform: events.PlatformConnected | None = None
        self.platform_users: dict[str, str] = {}
        self.nonces: set[str] = set()
        # Both are by student and homework.
        self.links: dict[tuple[str, str], events.StudentLinked] = {}
        self.grades_sent: dict[tuple[str, str], float] = {}
        self.polls: dict[str, Poll] = {}
        # Those that were asked since the plan's current item began.
        self.item_polls: list[Poll] = []
        self.poll: Poll | None = None
        self.comments = 0
        self.activity: Activity | None = None
        # When each group of the activity last moved.
        self.moved_ms: dict[int, int] = {}
        # Time doesn't count while students can't work.
        self.resumed_ms = 0
        self.generations: dict[LinkRole, int] = {"owner": 0, "assistant": 0, "viewer": 0}

    @property
    def students(self) -> list[Member]:
        """The students who haven't been removed, in the order in which they joined."""
        return [member for member in self.members.values() if not member.removed]

    @property
    def is_predicting(self) -> bool:
        """Whether the clusters wait, because running them would answer the current question."""
        return self.poll is not None and self.poll.asked.predicts and self.poll.is_waiting

    @property
    def rooms_in_use(self) -> set[str]:
        """The class cluster, and the rooms where students work."""
        return {self.stage, *self.group_rooms, *filter(None, map(self.room_of, self.students))}

    def mode_of(self, member: Member) -> Mode:
        """Return the mode that applies to a student."""
        return "watch" if member.brought_back and self.mode == "solo" else self.mode

    def room_of(self, member: Member) -> str | None:
        """Return the room where a student works, or None if they still need a place."""
        return {"watch": self.stage, "together": member.room, "solo": member.copy}[self.mode_of(member)]

    def named(self, name: str) -> Member | None:
        """Return the student with this name, or with one that looks the same."""
        looks = lookalike_key(name)
        return next((member for member in self.students if lookalike_key(member.name) == looks), None)

    def apply(self, event: Event, wall_ms: int = 0) -> None:
        """Apply an event that was logged at ``wall_ms``, in ms since 1970."""
        self.seq += 1
        if isinstance(event, ModeChanged | events.StudentsPaused | events.StepChanged | events.ActivityEnded):
            self.resumed_ms = wall_ms
        match event:
            # The class
            case events.ClassOpened(title, room):
                self.title, self.stage = title, room
            case events.ClassRenamed(title):
                self.title = title
            case ModeChanged(mode, control=control, rooms=rooms, fresh=fresh):
                self.origin, self.mode, self.control, self.group_rooms = event, mode, control, rooms
                self.board = "stage"
                self._clear_places()
                for member in self.members.values():
                    member.group, member.client, member.brought_back = None, None, False
                    if mode == "solo" and fresh:
                        member.copy = None
            case events.StageChanged(room):
                self.stage = room
                if self.mode == "together" and not self.group_rooms:
                    # Students work in the class cluster itself.
                    self._clear_places()
            case events.GroupsMoved(rooms):
                self.group_rooms = rooms
                self._clear_places()
            case events.BoardChanged(board):
                self.board = board
            case events.StepChanged(slug, step):
                self.slug, self.step = slug, step
                if slug is not None:
                    self.lessons_begun.add(slug)
                    self.board = "stage"
            case events.ClassLocked(on):
                self.locked = on
            case events.WaitingRoomChanged(on):
                self.waiting_room = on
            case events.StudentsPaused(on):
                self.paused = on
            case events.LinksRevoked(link):
                self.generations[link] += 1
            case events.ClassEnded():
                self.ended, self.locked, self.mode = True, True, "watch"
                self.activity = None
                for member in self.members.values():
                    member.hand = None
                    member.brought_back = False

            # Activities
            case events.ActivityStarted(kind, variant):
                self.activity = ACTIVITIES[kind](variant)
            case events.ActivityEnded():
                self.activity = None
            case _ if isinstance(event, events.ActivityEvent) and self.activity:
                self.activity.apply(event)
                if isinstance(event, events.AttackMade | events.GroupJoined):
                    self.moved_ms[event.group] = wall_ms

            # Students
            case events.MemberJoined(member_id, name):
                self.members[member_id] = Member(member_id, name, joined_ms=wall_ms, advanced_ms=wall_ms)
            case events.MemberRenamed(member_id, name):
                self.members[member_id].name = name
            case events.MemberRemoved(member_id):
                self._remove([self.members[member_id]])
            case events.CodeReplaced(first) if first is not None:
                self._remove(dropwhile(lambda member: member.id != first, self.members.values()))
            case events.MemberPlaced(member_id, room, group, client):
                member = self.members[member_id]
                if self.mode == "solo":
                    member.copy = room
                else:
                    member.room, member.group, member.client = room, group, client
            case events.MemberBroughtBack(member_id, on):
                self.members[member_id].brought_back = on
                self.members[member_id].advanced_ms = wall_ms
            case events.HandChanged(member_id, up):
                member = self.members[member_id]
                # Raising a raised hand doesn't lose the place in line.
                member.hand = (member.hand or self.seq) if up else None
                member.hand_ms = wall_ms
            case events.ProgressReported(member_id, slug, reached=reached):
                member = self.members[member_id]
                if member.lesson is None or (member.lesson.slug, member.lesson.reached) != (slug, reached):
                    member.advanced_ms = wall_ms
                member.lesson = member.lessons[slug] = event
            case events.CommentSent(text, to):
                comment = Comment(self.comments, text)
                self.comments += 1
                for member in self.students if to is None else [self.members[to]]:
                    member.comment = comment

            # The plan
            case events.PlanLoaded(items):
                self.plan = convert(items, tuple[PlanItem, ...])
            case events.ItemStarted(place):
                for poll in self.item_polls if self.item and self.item.place == place else ():
                    poll.is_abandoned = not poll.is_shown
                self.item_polls = []
                item, began_ms = self.plan[place], self.item.began_ms if self.item else wall_ms
                title = "" if isinstance(item, QuestionItem) else item.title
                path = item.path if isinstance(item, LinkedItem) else ""
                alt = picture.alt if (picture := picture_of(item)) else ""
                self.item = ItemView(place, title, item.caption, self.stage, began_ms, wall_ms, path, alt)

            # Homework
            case events.HomeworkSet(name):
                self.homework[name] = Homework(event)
                self.homework_count += 1
            case events.HomeworkChanged(name, terms) if terms:
                self.homework[name].terms = terms
            case events.HomeworkChanged(name):
                del self.homework[name]
            case events.HandedIn(homework=name):
                self.homework[name].add(event)
            case events.StudentIdSet(member_id, student_id):
                self.members[member_id].student_id = student_id

            # LTI
            case events.PlatformConnected():
                self.platform = event
            case events.NonceUsed(nonce):
                self.nonces.add(nonce)
            case events.StudentLinked(member_id, user, name):
                self.platform_users[user], self.links[member_id, name] = member_id, event
                self.grades_sent.pop((member_id, name), None)
            case events.GradeSent(member_id, name, points):
                self.grades_sent[member_id, name] = points

            # Questions
            case events.QuestionAsked(poll_id):
                self.poll = self.polls[poll_id] = Poll(event, wall_ms)
                if self.item_polls and self.item and not self.item.title:
                    # The picture belongs to the question in the plan.
                    self.item = structs.replace(self.item, picture_alt="")
                self.item_polls.append(self.poll)
                if event.predicts:
                    self.board = "stage"
            case events.PollEvent(poll=poll_id):
                self.polls[poll_id].apply(event, wall_ms)
                if isinstance(event, events.QuestionHidden):
                    self.poll = None
                elif isinstance(event, events.AnswerShown) and self.item and not self.item.title:
                    # A question's caption describes the cluster before its run.
                    self.item = structs.replace(self.item, caption="")

    def _remove(self, members: Iterable[Member]) -> None:
        for member in members:
            member.removed, member.hand = True, None
            for poll in self.polls.values():
                poll.forget(member.id)
            if self.activity:
                self.activity.removed.add(member.id)

    def _clear_places(self) -> None:
        """Make students ask for a place in their new cluster. They'll get the same group and, if it's free, client."""
        self.assignment_seq = self.seq
        for member in self.members.values():
            member.room = None


def fold(log: Iterable[Event]) -> ClassState:
    """Return the state after these events."""
    state = ClassState()
    for event in log:
        state.apply(event)
    return state
