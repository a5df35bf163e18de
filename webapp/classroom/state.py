"""Compute a class's state from its log. Pure: no clock, no randomness, no store. ``_ms`` is in ms since 1970."""

from collections.abc import Iterable

from msgspec import Struct, field

from engine.model.outcomes import Refused
from webapp.classroom import events
from webapp.classroom.be_the_node import BeTheNode
from webapp.classroom.chapters import (
    BUILT_IN,
    BeTheNodeItem,
    ChallengeItem,
    Chapter,
    Item,
    QuestionItem,
    is_optional,
)
from webapp.classroom.events import Door, Event, HandedIn, MemberPlaced, Mode, ModeChanged, Phase, QuestionAsked
from webapp.i18n.text_validation import lookalike_key

# A student who comes back within this time is still at the same lecture.
LECTURE_MS = 4 * 3_600_000


class Member(Struct):
    """A student.

    Attributes:
        into: The student that this one was merged into.
        client: Their latest client in Work together.
        attended: When they came to a live class.
        hand_ins: By the chapter and the item's key, the earliest first.
    """

    id: str
    name: str
    joined_ms: int
    student_id: str = ""
    removed: bool = False
    into: str | None = None
    client: str | None = None
    attended: list[int] = []
    hand_ins: dict[tuple[str, str], list[HandedIn]] = {}


class Poll(Struct):
    """A question that was asked live, during an ``item``. It has the choices by student, for each of its votes."""

    number: int
    asked: QuestionAsked
    asked_ms: int
    item: Item | None
    phase: Phase = "voting"
    votes: list[dict[str, int]] = field(default_factory=lambda: [{}])
    is_answered: bool = False

    @property
    def choices(self) -> dict[str, int]:
        """Each student's final choice. A student who misses the second vote keeps their first."""
        return self.votes[0] | self.votes[-1]

    @property
    def is_voting(self) -> bool:
        return self.phase in ("voting", "voting_again")


class Live(Struct):
    """What the class is doing live. Each item begins with a new one.

    Attributes:
        started: The number of the event that began it.
        item: None until the chapter has begun, or if there's only a sandbox.
        origin: The room and the moment that students' copies start from.
        copies: The students' own rooms. They stay while the students watch.
        clients: The students' clients in Work together.
        solutions: Each student's best one, in the order in which they were found.
        run: Which run the class cluster replays, as in the command ``ShowRun``.
    """

    is_on: bool = False
    chapter: str | None = None
    started: int = 0
    place: int = 0
    item: Item | None = None
    step: str | None = None
    mode: Mode = "watch"
    origin: tuple[str, ModeChanged] | None = None
    copies: dict[str, str] = {}
    clients: dict[str, str] = {}
    poll: Poll | None = None
    solutions: dict[str, events.Solved] = {}
    activity: BeTheNode | None = None
    run: int | None = None
    solution: events.ShownSolution | None = None

    @property
    def cluster_mode(self) -> Mode:
        """The mode for the class's clusters. A challenge has its own board."""
        return "watch" if isinstance(self.item, ChallengeItem) else self.mode


class Progress(Struct, frozen=True):
    """Where and when the class stopped in a chapter."""

    place: int
    step: str | None
    at_ms: int


class Assignment(Struct, frozen=True):
    due_ms: int
    extras: tuple[str, ...]
    changed_ms: int

    @property
    def over_ms(self) -> int:
        """When students first see it as over. A deadline can be moved into the past."""
        return max(self.due_ms, self.changed_ms)


class ClassState:
    """The state of a class after ``seq`` events."""

    def __init__(self) -> None:
        self.seq = 0
        self.title = ""
        self.door: Door = "open"
        # Access tokens of earlier generations are revoked.
        self.generation = 0
        self.members: dict[str, Member] = {}
        self.chapters: dict[str, Chapter] = dict(BUILT_IN)
        self.saves = 0
        self.stage = ""
        self.live = Live()
        self.progress: dict[str, Progress] = {}
        self.polls: list[Poll] = []
        self.assignments: dict[str, Assignment] = {}
        # The chapter and the key of each item that has had a hand-in, even if that was erased.
        self.answered: set[tuple[str, str]] = set()
        # By the chapter and the item's key: when a deadline showed the answer, if it has been moved since.
        self.shown_ms: dict[tuple[str, str], int] = {}
        self.platform: events.PlatformConnected | None = None
        # The platform's users, each with their student.
        self.users: dict[str, str] = {}
        self.nonces: set[str] = set()
        self.line_items: dict[str, str] = {}
        self.grades_sent: dict[tuple[str, str], tuple[int, int]] = {}

    @property
    def students(self) -> list[Member]:
        """The students who haven't been removed, in the order in which they joined."""
        return [member for member in self.members.values() if not member.removed]

    def student(self, member_id: str | None, field: str = "member") -> Member:
        """Raises Refused("unknown_member")."""
        member = self.members.get(member_id or "")
        if member is None or member.removed:
            raise Refused("unknown_member", field)
        return member

    def merged(self, member_id: str) -> str:
        """Return the ID that a student has after all merges."""
        while (member := self.members.get(member_id)) and member.into:
            member_id = member.into
        return member_id

    def named(self, name: str) -> Member | None:
        """Return the student with this name, or with one that looks the same."""
        looks = lookalike_key(name)
        return next((member for member in self.students if lookalike_key(member.name) == looks), None)

    def with_id(self, student_id: str) -> Member | None:
        """Return the student with this ID, or with one that looks the same."""
        looks = lookalike_key(student_id)
        return next((one for one in self.students if one.student_id and lookalike_key(one.student_id) == looks), None)

    def may_set_id(self, member: Member) -> bool:
        """Return True if a student has no ID yet, and doesn't come from a platform."""
        return not member.student_id and member.id not in self.users.values()

    def chapter(self, chapter_id: str) -> Chapter:
        """Raises Refused("unknown_chapter")."""
        if chapter_id not in self.chapters:
            raise Refused("unknown_chapter", "chapter")
        return self.chapters[chapter_id]

    def assigned(self, chapter_id: str) -> dict[str, Item]:
        """Return the items of a chapter's assignment by their keys. Without an assignment, there are none."""
        if (assignment := self.assignments.get(chapter_id)) is None:
            return {}
        items = (item for item in self.chapters[chapter_id].items if item.path or item.is_graded)
        return {item.key: item for item in items if not is_optional(chapter_id, item) or item.key in assignment.extras}

    def room_of(self, member_id: str) -> str | None:
        """Return the room where a student is, or None if they still need a place."""
        if self.live.cluster_mode == "solo":
            return self.live.copies.get(member_id)
        return self.stage if self.live.cluster_mode == "watch" or member_id in self.live.clients else None

    def apply(self, event: Event, wall_ms: int = 0) -> None:
        """Apply an event that was logged at ``wall_ms``."""
        self.seq += 1
        match event:
            case events.ClassNamed(title):
                self.title = title
            case events.DoorSet(door):
                self.door = door
            case events.LinkReplaced():
                self.generation += 1
            case events.ChapterSaved(chapter_id, content):
                self.saves += 1
                self._note_shown(chapter_id, wall_ms)
                if content is not None:
                    self.chapters[chapter_id] = content
                else:
                    self.assignments.pop(chapter_id, None)
                    del self.chapters[chapter_id]
            case events.MemberJoined(member_id, name):
                self.members[member_id] = Member(member_id, name, wall_ms)
            case events.MemberEdited(member_id, name, student_id):
                self.members[member_id].name, self.members[member_id].student_id = name, student_id
            case events.MemberRemoved(member_id, into):
                self._remove(self.members[member_id], into)

            case events.Assigned():
                self._assign(event, wall_ms)
            case HandedIn(member_id, chapter_id, key):
                self.members[member_id].hand_ins.setdefault((chapter_id, key), []).append(event)
                self.answered.add((chapter_id, key))
            case events.DataErased(answered) if answered:
                self.answered.add(answered)
            case events.PlatformConnected():
                self.platform = event
            case events.Launched(nonce, chapter_id, line_item):
                self.nonces.add(nonce)
                if line_item is not None:
                    self.line_items[chapter_id] = line_item
            case events.MemberLinked(member_id, user):
                self.users[user] = member_id
            case events.GradeSent(_, user, line_item, points, points_max):
                self.grades_sent[user, line_item] = points, points_max
            case _:
                self._apply_live(event, wall_ms)

    def _apply_live(self, event: Event, wall_ms: int) -> None:
        live = self.live
        match event:
            case events.LiveChanged(is_on, chapter_id):
                self.live = Live(is_on, chapter_id, self.seq)
            case events.Attended(member_id):
                self.members[member_id].attended.append(wall_ms)
            case events.ItemStarted(chapter_id, place, key, is_detour):
                item = self.chapters[chapter_id].find(key, place)
                activity = BeTheNode() if isinstance(item, BeTheNodeItem) else None
                self.live = Live(True, chapter_id, self.seq, place, item, activity=activity)
                if not is_detour:
                    self.progress[chapter_id] = Progress(place, None, wall_ms)
            case events.StepChanged(step):
                live.step, live.origin, live.solutions = step, None, {}
                self.progress[live.chapter or ""] = Progress(live.place, step, wall_ms)
            case events.StageChanged(room, run, solution):
                self.stage, live.run, live.solution, live.clients = room, run, solution, {}
                if live.poll and live.poll.asked.until_us is not None:
                    live.poll = None
            case ModeChanged(mode, seq=seq):
                live.mode, live.clients = mode, {}
                # Students keep their copies, unless the teacher has changed the cluster since.
                if mode == "solo" and not (live.origin and (live.origin[0], live.origin[1].seq) == (self.stage, seq)):
                    live.origin, live.copies = (self.stage, event), {}
            case MemberPlaced(member_id, room, None):
                live.copies[member_id] = room
            case MemberPlaced(member_id, _, str(client)):
                live.clients[member_id] = self.members[member_id].client = client
            case QuestionAsked():
                live.poll = Poll(len(self.polls) + 1, event, wall_ms, live.item)
                self.polls.append(live.poll)
            case events.QuestionAdvanced(phase) if live.poll:
                live.poll.phase = phase
                live.poll.is_answered |= phase == "answered"
                if phase == "voting_again":
                    live.poll.votes.append({})
                elif phase == "closed":
                    live.poll = None
            case events.Voted(member_id, choice) if live.poll:
                live.poll.votes[-1][member_id] = choice
            case events.Solved(member_id):
                live.solutions.pop(member_id, None)
                live.solutions[member_id] = event
            case events.ActivityAdvanced() | events.GroupJoined() | events.MessageAnswered() if live.activity:
                live.activity.apply(event)

    def _assign(self, event: events.Assigned, wall_ms: int) -> None:
        self._note_shown(event.chapter, wall_ms)
        self.assignments.pop(event.chapter, None)
        if event.due_ms is not None:
            self.assignments[event.chapter] = Assignment(event.due_ms, event.extras, wall_ms)

    def _note_shown(self, chapter_id: str, wall_ms: int) -> None:
        """Remember which answers a deadline has shown, before the chapter or its assignment changes."""
        if (before := self.assignments.get(chapter_id)) and before.over_ms < wall_ms:
            for item in self.chapters[chapter_id].items:
                # Only students who have answered get to see the right answer.
                which = chapter_id, item.key
                if has_one_answer(item) and which in self.answered:
                    self.shown_ms.setdefault(which, before.over_ms)

    def _remove(self, member: Member, into: str | None) -> None:
        member.removed, member.into = True, into
        self.live.solutions.pop(member.id, None)
        self.live.clients.pop(member.id, None)
        # Results that everyone has seen don't change.
        for vote in self.live.poll.votes if self.live.poll and self.live.poll.is_voting else ():
            vote.pop(member.id, None)
        if self.live.activity:
            self.live.activity.remove(member.id)
        if into is None:
            return
        other = self.members[into]
        other.student_id = other.student_id or member.student_id
        new = [one for one in member.attended if all(abs(one - known) > LECTURE_MS for known in other.attended)]
        other.attended = sorted(other.attended + new)
        for item, hand_ins in member.hand_ins.items():
            other.hand_ins[item] = sorted(other.hand_ins.get(item, []) + hand_ins, key=lambda one: one.at_ms)
        self.users = {user: into if one == member.id else one for user, one in self.users.items()}


def has_one_answer(item: Item) -> bool:
    """Return True for a question that's the same for all students. The course's questions have numbers for each."""
    return isinstance(item, QuestionItem) and item.operation is not None


def fold(log: Iterable[Event]) -> ClassState:
    """Return the state after these events."""
    state = ClassState()
    for event in log:
        state.apply(event)
    return state
