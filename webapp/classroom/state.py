"""Compute a class's state from its log. Pure: no clock, no randomness, no store. ``_ms`` is in ms since 1970."""

from bisect import bisect_left
from collections.abc import Collection, Iterable

from msgspec import Struct, field

from engine.model.outcomes import Refused
from webapp.classroom import course_2_0, events
from webapp.classroom.be_the_node import BeTheNode
from webapp.classroom.chapters import (
    BUILT_IN,
    BeTheNodeItem,
    ChallengeItem,
    ClassChapter,
    ExerciseItem,
    Item,
    QuestionItem,
    course_item,
)
from webapp.classroom.events import (
    ANY_CHAPTER,
    Door,
    Event,
    HandedIn,
    MemberPlaced,
    Mode,
    ModeChanged,
    Phase,
    QuestionAsked,
)
from webapp.i18n.text_validation import lookalike_key

# A student who comes back within this time is still at the same lecture.
LECTURE_MS = 4 * 3_600_000


class Merge(Struct):
    """What a merge has added to the student ``into``, apart from hand-ins."""

    into: str
    student_id: str
    attended: list[int]
    users: list[str]


class Member(Struct):
    """A student.

    Attributes:
        claim: The student who they say they are, until that's confirmed or rejected.
        claim_root: The first student of the chain of claims that they joined with, even if theirs was rejected.
        name_count: How many names they've had, also as merged students.
        client: Their latest client in Work together.
        attended: When they came to a live class.
        hand_ins: By the chapter and the item's key, the earliest first. Also those of merged students.
    """

    id: str
    name: str
    joined_ms: int
    token_id: str = ""
    student_id: str = ""
    removed: bool = False
    merge: Merge | None = None
    claim: str | None = None
    claim_root: str | None = None
    skipped_door: bool = False
    name_count: int = 1
    client: str | None = None
    attended: list[int] = []
    hand_ins: dict[tuple[str, str], list[HandedIn]] = {}

    @property
    def into(self) -> str | None:
        """The student that this one was merged into."""
        return self.merge.into if self.merge else None

    @property
    def is_erased(self) -> bool:
        return self.removed and self.name == anonymous_name(self.id)

    def attempts(self, chapter_id: str, key: str) -> list[HandedIn]:
        """Return the hand-ins for an item of a chapter, the earliest first."""
        chapters = dict.fromkeys((chapter_id, ANY_CHAPTER))
        return _by_time(hand_in for chapter in chapters for hand_in in self.hand_ins.get((chapter, key), ()))


def anonymous_name(member_id: str) -> str:
    """Return the name that replaces an erased student's."""
    return f"student-{member_id.removeprefix('m')}"


def _by_time(hand_ins: Iterable[HandedIn]) -> list[HandedIn]:
    return sorted(hand_ins, key=lambda hand_in: hand_in.at_ms)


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


class Bookmark(Struct, frozen=True):
    """Where and when the class stopped in a chapter."""

    place: int
    step: str | None
    at_ms: int


class ChapterVersion(Struct, frozen=True):
    chapter: ClassChapter
    saved_ms: int


class Assignment(Struct):
    """A chapter's assignment. It's the same one after it was withdrawn and assigned again.

    Attributes:
        keys: Its items. None for a teacher's own chapter that was assigned in version 2.0, which has all of them.
        open_periods: From when to when it was open under earlier deadlines. Work from these times stays on time.
        counted: The receipts of late work that counts anyway.
    """

    due_ms: int
    changed_ms: int
    keys: tuple[str, ...] | None = None
    open_periods: list[tuple[int, int]] = []
    counted: set[str] = set()

    def is_on_time(self, at_ms: int) -> bool:
        if at_ms <= self.due_ms:
            return True
        place = bisect_left(self.open_periods, at_ms, key=lambda period: period[1])
        return place < len(self.open_periods) and self.open_periods[place][0] <= at_ms

    def end_period(self, wall_ms: int) -> None:
        """Remember for how long it has been open, before its deadline changes."""
        # The first period includes the work of students who were ahead.
        from_ms = self.changed_ms if self.open_periods else 0
        until_ms = min(self.due_ms, wall_ms)
        if from_ms <= until_ms:
            self.open_periods.append((from_ms, until_ms))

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
        self.door_changes = 0
        # In the tokens of teachers and projectors.
        self.token_id = "0"
        self.members: dict[str, Member] = {}
        self.chapters: dict[str, ClassChapter] = dict(BUILT_IN)
        self.saves = 0
        # Each save of a teacher's own chapter, even of a deleted one.
        self.versions: dict[str, list[ChapterVersion]] = {}
        # By the chapter and the key: the latest form of each item that was ever saved or assigned.
        self.known_items: dict[str, dict[str, Item]] = {}
        self.stage = ""
        self.live = Live()
        self.progress: dict[str, Bookmark] = {}
        self.polls: list[Poll] = []
        self.assignments: dict[str, Assignment] = {}
        # The assignments that were withdrawn, and those of deleted chapters.
        self.withdrawn: dict[str, Assignment] = {}
        self.deleted_assignments: dict[str, Assignment] = {}
        # The chapter and the key of each item that has had a hand-in, even if that was erased.
        self.answered: set[tuple[str, str]] = set()
        self.receipts: set[str] = set()
        # By the chapter and the item's key: when the live class or an earlier deadline showed the answer.
        self.shown_ms: dict[tuple[str, str], int] = {}
        self.shown_live: set[tuple[str, str]] = set()
        self.platform: events.PlatformConnected | None = None
        # The platform's users, each with their student.
        self.users: dict[str, str] = {}
        self.users_before_merges: dict[str, str] = {}
        self.nonces: set[str] = set()
        self.line_items: dict[str, str] = {}
        self.grades_sent: dict[tuple[str, str], tuple[int, int]] = {}

    @property
    def students(self) -> list[Member]:
        """The students who haven't been removed, in the order in which they joined."""
        return [member for member in self.members.values() if not member.removed]

    @property
    def own_chapters(self) -> dict[str, ClassChapter]:
        return {chapter_id: chapter for chapter_id, chapter in self.chapters.items() if chapter_id in self.versions}

    def claimed_by(self, member: Member) -> Member | None:
        """Return the student who a student says they are, if that one is still in the class."""
        if member.claim is None:
            return None
        earlier = self.members[member.claim]
        # A claim doesn't follow a merge, because that may be a mistake.
        return None if earlier.removed else earlier

    def claimants(self, member: Member) -> list[Member]:
        """Return the students who say that they're this one."""
        return [other for other in self.students if self.claimed_by(other) is member]

    def identities(self, member_id: str) -> list[str]:
        """Return a student's ID, and those of all students who were merged into them."""
        merged_into: dict[str | None, list[str]] = {}
        for member in self.members.values():
            merged_into.setdefault(member.into, []).append(member.id)
        found = [member_id]
        # The list grows while more are found.
        for known in found:
            found += merged_into.get(known, [])
        return found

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

    def chapter(self, chapter_id: str) -> ClassChapter:
        """Raises Refused("unknown_chapter")."""
        if chapter_id not in self.chapters:
            raise Refused("unknown_chapter", "chapter")
        return self.chapters[chapter_id]

    def assigned(self, chapter_id: str) -> dict[str, Item]:
        """Return the items of a chapter's assignment by their keys. Without an assignment, there are none."""
        if (assignment := self.assignments.get(chapter_id)) is None:
            return {}
        if assignment.keys is None:
            return {item.key: item for item in self.chapters[chapter_id].items if item.can_be_assigned}
        return {key: self.known_items[chapter_id][key] for key in assignment.keys}

    def assignable(self, chapter_id: str, chapter: ClassChapter) -> tuple[dict[str, Item], set[str]]:
        """Return the items that a chapter's assignment can have, and the keys of those that the teacher may leave out.

        Of the course, these are challenges and exercises. Its lessons and questions stay as they were first assigned.
        Of a teacher's own chapter, they're questions whose answer was shown live, and removed items with hand-ins.
        """
        items = {item.key: item for item in chapter.items if item.can_be_assigned}
        known = self.known_items.get(chapter_id, {})
        if chapter_id in self.versions:
            removed = {key: item for key, item in known.items() if key not in items and self._has_work(chapter_id, key)}
            shown = {key for key in items if (chapter_id, key) in self.shown_live}
            return items | removed, shown | removed.keys()
        items |= known
        extras = {key for key, item in items.items() if isinstance(item, ChallengeItem | ExerciseItem)}
        required = known or items
        return {key: item for key, item in items.items() if key in extras or key in required}, extras

    def _has_work(self, chapter_id: str, key: str) -> bool:
        return (chapter_id, key) in self.answered or (ANY_CHAPTER, key) in self.answered

    def keys_to_assign(self, chapter_id: str, chapter: ClassChapter, extras: Collection[str] | None) -> tuple[str, ...]:
        """Return the items of an assignment with these extras, or with those that it had (None). Raises Refused."""
        items, optional = self.assignable(chapter_id, chapter)
        withdrawn = self.withdrawn.get(chapter_id)
        before = tuple(withdrawn.keys or () if withdrawn else self.assigned(chapter_id))
        if extras is not None and not optional.issuperset(extras):
            raise Refused("unknown_item", "extras")
        left_out = optional.difference(before if extras is None else extras)
        keys = tuple(key for key in items if key not in left_out)
        # A new order of the course doesn't move the columns of the results.
        return before if chapter_id not in self.versions and {*keys} == {*before} else keys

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
                self.door_changes += 1
            case events.LinkReplaced(token_id):
                self.token_id = token_id or str(int(self.token_id) + 1)
            case events.ChapterSaved(chapter_id, content):
                self._save(chapter_id, content, wall_ms)
            case events.MemberJoined(member_id, name, token_id):
                self.members[member_id] = Member(member_id, name, wall_ms, token_id)
            case events.MemberLinkReplaced(member_id, token_id):
                self.members[member_id].token_id = token_id
            case events.ClaimChanged(member_id, earlier, skipped_door):
                member = self.members[member_id]
                member.claim, member.skipped_door = earlier, skipped_door
                if earlier:
                    member.claim_root = self.members[earlier].claim_root or earlier
            case events.MemberRestored(member_id):
                self._restore(self.members[member_id])
            case events.MemberEdited(member_id, name, student_id):
                self._edit(self.members[member_id], name, student_id)
            case events.MemberRemoved(member_id, into):
                self._remove(self.members[member_id], into)

            case events.Assigned():
                self._assign(event, wall_ms)
            case HandedIn():
                self._hand_in(event)
            case events.AnswerShown(chapter_id, key):
                self.shown_live.add((chapter_id, key))
                self.shown_ms.setdefault((chapter_id, key), wall_ms)
            case events.LateWorkCounted(chapter_id, receipts, True):
                self.assignments[chapter_id].counted.update(receipts)
            case events.LateWorkCounted(chapter_id, receipts, False):
                self.assignments[chapter_id].counted.difference_update(receipts)
            case events.DataErased(answered) if answered:
                self.answered.add(answered)
            case events.PlatformConnected():
                self.platform = event
            case events.Launched(nonce, chapter_id, line_item):
                self.nonces.add(nonce)
                if line_item is not None:
                    self.line_items[chapter_id] = line_item
            case events.MemberLinked(member_id, user):
                self.users[user] = self.users_before_merges[user] = member_id
            case events.GradeSent(_, user, line_item, points, points_max):
                self.grades_sent[user, line_item] = points, points_max
            case _:
                self._apply_live(event, wall_ms)

    def _apply_live(self, event: Event, wall_ms: int) -> None:
        live = self.live
        match event:
            case events.LiveChanged(chapter=str(chapter_id)) | events.ItemStarted(chapter_id) if (
                chapter_id not in self.chapters
            ):
                # The course no longer has this chapter.
                self.live = Live(started=self.seq)
            case events.LiveChanged(is_on, chapter_id):
                self.live = Live(is_on, chapter_id, self.seq)
            case events.Attended(member_id):
                self.members[member_id].attended.append(wall_ms)
            case events.ItemStarted(chapter_id, place, key, is_detour):
                item = self.chapters[chapter_id].find(key, place)
                activity = BeTheNode() if isinstance(item, BeTheNodeItem) else None
                self.live = Live(True, chapter_id, self.seq, place, item, activity=activity)
                if not is_detour:
                    self.progress[chapter_id] = Bookmark(place, None, wall_ms)
            case events.StepChanged(step):
                live.step, live.origin, live.solutions = step, None, {}
                self.progress[live.chapter or ""] = Bookmark(live.place, step, wall_ms)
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

    def _save(self, chapter_id: str, content: ClassChapter | None, wall_ms: int) -> None:
        self.saves += 1
        self._note_shown(chapter_id, wall_ms)
        if content is None:
            del self.chapters[chapter_id]
            if chapter_id in self.assignments:
                self.deleted_assignments[chapter_id] = self.assignments.pop(chapter_id)
            return
        chapter = self.chapters[chapter_id] = content.with_ids()
        self.versions.setdefault(chapter_id, []).append(ChapterVersion(chapter, wall_ms))
        self.known_items.setdefault(chapter_id, {}).update((item.key, item) for item in chapter.items)
        if chapter_id in self.deleted_assignments:
            self.assignments[chapter_id] = self.deleted_assignments.pop(chapter_id)

    def _assign(self, event: events.Assigned, wall_ms: int) -> None:
        chapter_id, keys = event.chapter, event.keys
        self._note_shown(chapter_id, wall_ms)
        assignment = self.assignments.pop(chapter_id, None)
        if keys is None:
            # In version 2.0, only the latest deadline counted.
            keys = course_2_0.assigned_keys(chapter_id, event.extras)
        elif assignment:
            assignment.end_period(wall_ms)
        if event.due_ms is None:
            if assignment:
                assignment.keys = assignment.keys or keys
                self.withdrawn[chapter_id] = assignment
            return
        assignment = assignment or self.withdrawn.pop(chapter_id, Assignment(event.due_ms, wall_ms))
        assignment.due_ms, assignment.changed_ms, assignment.keys = event.due_ms, wall_ms, keys
        self.assignments[chapter_id] = assignment
        known = self.known_items.setdefault(chapter_id, {})
        known.update({key: course_item(key) for key in keys or () if key not in known})
        if chapter_id not in self.chapters:
            # The course no longer has this chapter, but the class keeps it.
            self.chapters[chapter_id] = ClassChapter(1, "", tuple(known.values()))

    def _hand_in(self, event: HandedIn) -> None:
        item = event.chapter, event.key
        self.answered.add(item)
        self.receipts.add(event.receipt)
        member_id: str | None = event.member
        while member_id:
            member = self.members[member_id]
            member.hand_ins.setdefault(item, []).append(event)
            member_id = member.into

    def _note_shown(self, chapter_id: str, wall_ms: int) -> None:
        """Remember which answers a deadline has shown, before the chapter or its assignment changes."""
        if (before := self.assignments.get(chapter_id)) and before.over_ms < wall_ms:
            for item in self.assigned(chapter_id).values():
                # Only students who have answered get to see the right answer.
                which = chapter_id, item.key
                if has_one_answer(item) and which in self.answered:
                    self.shown_ms.setdefault(which, before.over_ms)

    def _edit(self, member: Member, name: str, student_id: str) -> None:
        if name != member.name:
            member.name_count += 1
        member.name = name
        member.student_id = student_id
        while member.merge:
            member.merge.student_id = student_id
            member = self.members[member.merge.into]
            member.student_id = student_id

    def _remove(self, member: Member, into: str | None) -> None:
        member.removed = True
        self.live.solutions.pop(member.id, None)
        self.live.clients.pop(member.id, None)
        # Results that everyone has seen don't change.
        for vote in self.live.poll.votes if self.live.poll and self.live.poll.is_voting else ():
            vote.pop(member.id, None)
        if self.live.activity:
            self.live.activity.remove(member.id)
        if into is not None:
            self._merge(member, self.members[into])

    def _merge(self, member: Member, other: Member) -> None:
        student_id = "" if other.student_id else member.student_id
        attended = [at for at in member.attended if all(abs(at - known) > LECTURE_MS for known in other.attended)]
        users = [user for user, member_id in self.users.items() if member_id == member.id]
        member.merge, member.claim = Merge(other.id, student_id, attended, users), None
        other.name_count += member.name_count
        other.student_id = other.student_id or student_id
        other.attended = sorted(other.attended + attended)
        self.users.update(dict.fromkeys(users, other.id))
        for item, hand_ins in member.hand_ins.items():
            other.hand_ins[item] = _by_time(other.hand_ins.get(item, []) + hand_ins)

    def _restore(self, member: Member) -> None:
        merge, member.merge, member.removed = member.merge, None, False
        if merge is None:
            return
        other = self.members[merge.into]
        other.name_count -= member.name_count
        if other.student_id == merge.student_id:
            other.student_id = ""
        other.attended = [at for at in other.attended if at not in merge.attended]
        self.users.update(dict.fromkeys(merge.users, member.id))
        for item, hand_ins in member.hand_ins.items():
            receipts = {hand_in.receipt for hand_in in hand_ins}
            other.hand_ins[item] = [hand_in for hand_in in other.hand_ins[item] if hand_in.receipt not in receipts]


def has_one_answer(item: Item) -> bool:
    """Return True for a question that's the same for all students. The course's questions have numbers for each."""
    return isinstance(item, QuestionItem) and item.operation is not None


def fold(log: Iterable[Event]) -> ClassState:
    """Return the state after these events."""
    state = ClassState()
    for event in log:
        state.apply(event)
    return state
