"""Compute a class's state from its log. Pure: no clock, no randomness, no store. ``_ms`` is in ms since 1970.

A chapter consists of *items*, each with a *key*. The *stage* is the room of the class cluster, which everyone watches.
A student who joins again on another device becomes a new member with a *claim* to their earlier one. *Merging* removes
one member, and gives their work to the other. It can be undone.
"""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from sys import intern
from typing import NamedTuple, TypeAlias

from msgspec import Struct, field, json, structs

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
    SandboxItem,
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


class CodeInLog(HandedIn, frozen=True):
    """A hand-in without its code, of which a class can have 120 MB. It has the ``seq`` and the size of its event."""

    seq: int = 0
    event_bytes: int = 0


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
    was_link_replaced: bool = False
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

    def was_at_lecture(self, at_ms: int) -> bool:
        """Return True if they came to the live class that took place around this time."""
        return any(abs(at_ms - came_ms) <= LECTURE_MS for came_ms in self.attended)

    def attempts(self, chapter_id: str, key: str) -> list[HandedIn]:
        """Return the hand-ins for an item of a chapter, the earliest first."""
        hand_ins = self.hand_ins.get((chapter_id, key), [])
        if chapter_id != ANY_CHAPTER:
            hand_ins = hand_ins + self.hand_ins.get((ANY_CHAPTER, key), [])
        return _by_time(hand_ins)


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
        is_detour: Whether the item has left the chapter's bookmark where it was.
        origin: The room and the moment that students' copies start from.
        copies: The students' own rooms. They stay while the students watch.
        clients: The students' clients in Work together.
        solutions: Each student's best one, in the order in which they were found.
        run: Which run the class cluster replays, as in the command ``ShowRun``.
        sandboxes_left: By chapter and item: the room of each sandbox that this live class has left.
    """

    is_on: bool = False
    chapter: str | None = None
    started: int = 0
    place: int = 0
    item: Item | None = None
    is_detour: bool = False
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
    sandboxes_left: dict[tuple[str, SandboxItem], str] = {}

    @property
    def cluster_mode(self) -> Mode:
        """The mode for the class's clusters. A challenge has its own board."""
        return "watch" if isinstance(self.item, ChallengeItem) else self.mode

    @property
    def own_question(self) -> QuestionItem | None:
        """The item, if it's a teacher's own question with a right answer, and they haven't gone on to another one."""
        item = self.item
        asked = self.poll.asked.operation if self.poll else None
        if not (asked and isinstance(item, QuestionItem) and item.operation):
            return None
        # The engine may no longer have its operation.
        with suppress(Refused):
            return item if asked == item.next_operation else None
        return None


class Bookmark(Struct, frozen=True):
    """Where and when the class stopped in a chapter."""

    place: int
    step: str | None
    at_ms: int


class ChapterVersion(Struct, frozen=True):
    chapter: ClassChapter
    saved_ms: int


class OpenPeriod(NamedTuple):
    """A time in which an assignment was open, including both ends."""

    from_ms: int
    until_ms: int


class Assignment(Struct):
    """A chapter's assignment. It's the same one after it was withdrawn and assigned again.

    Attributes:
        changed_ms: When it was last assigned or changed.
        keys: Its items. None for a teacher's own chapter that was assigned in version 2.0, which has all of them.
        open_periods: From when to when it was open under earlier deadlines. Work from these times stays on time.
        counted: The receipts of late work that counts anyway.
    """

    due_ms: int
    changed_ms: int
    keys: tuple[str, ...] | None = None
    open_periods: list[OpenPeriod] = []
    counted: set[str] = set()

    def is_on_time(self, at_ms: int) -> bool:
        """Return True if work from this time meets the current deadline, or met the one that applied back then."""
        if at_ms <= self.due_ms:
            return True
        # The periods are in order, so only the first one that hadn't ended yet can contain this time.
        place = bisect_left(self.open_periods, at_ms, key=lambda period: period.until_ms)
        return place < len(self.open_periods) and self.open_periods[place].from_ms <= at_ms

    def end_period(self, wall_ms: int) -> None:
        """Remember for how long it has been open, before its deadline changes."""
        # The first period includes the work of students who were ahead.
        from_ms = self.changed_ms if self.open_periods else 0
        until_ms = min(self.due_ms, wall_ms)
        if from_ms <= until_ms:
            self.open_periods.append(OpenPeriod(from_ms, until_ms))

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
        self.was_added_to_account = False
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
        # One copy of each of these pairs, which all hand-ins share.
        self._shared_keys: dict[tuple[str, str], tuple[str, str]] = {}
        self.receipts: set[str] = set()
        # By the chapter and the item's key: when the live class or an earlier deadline showed the answer.
        self.shown_ms: dict[tuple[str, str], int] = {}
        self.shown_live: set[tuple[str, str]] = set()

        self.platform: events.PlatformConnected | None = None
        self.last_course: events.PlatformCourse | None = None
        # The platform's users, each with their student.
        self.users: dict[str, str] = {}
        self.users_before_merges: dict[str, str] = {}
        self.nonces: set[str] = set()
        # By chapter: the URL that takes its points.
        self.line_items: dict[str, str] = {}
        # By user and line item: the points that were last sent, and their maximum.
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
        member_ids = [member_id]
        # The list grows while more are found.
        for known_id in member_ids:
            member_ids += merged_into.get(known_id, [])
        return member_ids

    def student(self, member_id: str | None, field: str = "member") -> Member:
        """Return a student who hasn't been removed. Raises Refused("unknown_member") for this ``field``."""
        member = self.members.get(member_id or "")
        if member is None or member.removed:
            raise Refused("unknown_member", field)
        return member

    def merged(self, member_id: str) -> str:
        """Return the ID that a student has after all merges."""
        member = self.members.get(member_id)
        if member is None:
            return member_id
        while member.merge:
            member = self.members[member.merge.into]
        return member.id

    def named(self, name: str) -> Member | None:
        """Return the student with this name, or with one that looks the same."""
        wanted = lookalike_key(name)
        return next((member for member in self.students if lookalike_key(member.name) == wanted), None)

    def with_id(self, student_id: str) -> Member | None:
        """Return the student with this ID, or with one that looks the same."""
        wanted = lookalike_key(student_id)
        for member in self.students:
            if member.student_id and lookalike_key(member.student_id) == wanted:
                return member
        return None

    def may_set_id(self, member: Member) -> bool:
        """Return True if a student has no ID yet, and doesn't come from a platform."""
        return not member.student_id and member.id not in self.users.values()

    def chapter(self, chapter_id: str) -> ClassChapter:
        """Return a chapter of the course, or a teacher's own. Raises Refused("unknown_chapter")."""
        if chapter_id not in self.chapters:
            raise Refused("unknown_chapter", "chapter")
        return self.chapters[chapter_id]

    def was_shown_elsewhere(self, chapter_id: str, item: Item, wall_ms: int | None = None) -> bool:
        """Return True if another chapter has the same question, and students have seen its answer there.

        Without ``wall_ms``, a deadline only counts if a chapter or an assignment has changed since.
        """
        if not has_one_answer(item):
            return False
        shown_ms = self._shown_by_deadlines(wall_ms or 0) | self.shown_ms
        return any(
            other_id != chapter_id and self.known_items[other_id][key].content == item.content
            for (other_id, key), at_ms in shown_ms.items()
            if wall_ms is None or at_ms < wall_ms
        )

    def asks_homework(self, wall_ms: int) -> bool:
        """Return True if the live question is in an open assignment, and gives a point until its answer is shown."""
        item = self.live.own_question
        return item is not None and any(
            other.content == item.content
            and (chapter_id, key) not in self.shown_ms
            and not self.was_shown_elsewhere(chapter_id, other, wall_ms)
            for chapter_id, assignment in self.assignments.items()
            if wall_ms <= assignment.due_ms
            for key, other in self.assigned(chapter_id).items()
        )

    def assigned(self, chapter_id: str) -> dict[str, Item]:
        """Return the items of a chapter's assignment by their keys. Without an assignment, there are none."""
        if (assignment := self.assignments.get(chapter_id)) is None:
            return {}
        if assignment.keys is None:
            return {item.key: item for item in self.chapters[chapter_id].items if item.can_be_assigned}
        return self.items(chapter_id, assignment.keys)

    def items(self, chapter_id: str, keys: Iterable[str]) -> dict[str, Item]:
        """Return items that were ever saved or assigned in a chapter, by their keys."""
        return {key: self.known_items[chapter_id][key] for key in keys}

    def assignable(self, chapter_id: str, chapter: ClassChapter) -> tuple[dict[str, Item], set[str]]:
        """Return the items that a chapter's assignment can have, and the keys of those that the teacher may leave out.

        Of the course, these are challenges and exercises. Its lessons and questions stay as they were first assigned.
        Of a teacher's own chapter, they're removed items with hand-ins, and questions whose answer was shown live or
        in another chapter.
        """
        current = {item.key: item for item in chapter.items if item.can_be_assigned}
        earlier = self.known_items.get(chapter_id, {})

        is_own_chapter = chapter_id in self.versions
        if is_own_chapter:
            removed = {key: item for key, item in earlier.items() if key not in current}
            removed_with_work = {key: item for key, item in removed.items() if self._has_work(chapter_id, key)}
            shown_live = {key for key in current if (chapter_id, key) in self.shown_live}
            shown_elsewhere = {key for key, item in current.items() if self.was_shown_elsewhere(chapter_id, item)}
            return current | removed_with_work, shown_live | shown_elsewhere | removed_with_work.keys()

        items = current | earlier
        extras = {key for key, item in items.items() if isinstance(item, ChallengeItem | ExerciseItem)}
        required = earlier or current
        return {key: item for key, item in items.items() if key in extras or key in required}, extras

    def _has_work(self, chapter_id: str, key: str) -> bool:
        return (chapter_id, key) in self.answered or (ANY_CHAPTER, key) in self.answered

    def keys_to_assign(self, chapter_id: str, chapter: ClassChapter, extras: Collection[str] | None) -> tuple[str, ...]:
        """Return the items of an assignment with these extras, or with those that it had (None).

        Raises:
            Refused: unknown_item if an extra isn't one of the chapter's optional items.
        """
        items, optional = self.assignable(chapter_id, chapter)
        if extras is not None and not optional.issuperset(extras):
            raise Refused("unknown_item", "extras")

        if chapter_id in self.withdrawn:
            keys_before = self.withdrawn[chapter_id].keys or ()
        else:
            keys_before = tuple(self.assigned(chapter_id))
        chosen = keys_before if extras is None else extras
        left_out = optional.difference(chosen)
        keys = tuple(key for key in items if key not in left_out)

        # A new order of the course doesn't move the columns of the results.
        is_from_course = chapter_id not in self.versions
        if is_from_course and set(keys) == set(keys_before):
            return keys_before
        return keys

    def room_of(self, member_id: str) -> str | None:
        """Return the room where a student is, or None if they still need a place."""
        if self.live.cluster_mode == "solo":
            return self.live.copies.get(member_id)
        if self.live.cluster_mode == "together" and member_id not in self.live.clients:
            return None
        return self.stage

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
                # Version 2.0 stored no ID, and counted the replacements instead.
                self.token_id = token_id or str(int(self.token_id) + 1)
            case events.AddedToAccount():
                self.was_added_to_account = True
            case events.ChapterSaved(chapter_id, content):
                self._save(chapter_id, content, wall_ms)
            case events.MemberJoined(member_id, name, token_id):
                self.members[member_id] = Member(member_id, name, wall_ms, token_id)
            case events.MemberLinkReplaced(member_id, token_id):
                self.members[member_id].token_id = token_id
                self.members[member_id].was_link_replaced = True
            case events.ClaimChanged(member_id, earlier, skipped_door):
                member = self.members[member_id]
                member.claim = earlier
                member.skipped_door = skipped_door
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
                self._connect(event)
            case events.PlatformDisconnected():
                self.platform = None
                self.line_items = {}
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
            case events.ItemStarted():
                self._start_item(event, wall_ms)
            case events.StepChanged(step):
                live.step = step
                live.origin = None
                live.solutions = {}
                self.progress[live.chapter or ""] = Bookmark(live.place, step, wall_ms)
            case events.StageChanged(room, run, solution):
                self.stage = room
                live.run = run
                live.solution = solution
                live.clients = {}
                # A question about the previous cluster's run ends with it.
                if live.poll and live.poll.asked.until_us is not None:
                    live.poll = None
            case ModeChanged():
                self._change_mode(event)
            case MemberPlaced(member_id, room, None):
                live.copies[member_id] = room
            case MemberPlaced(member_id, _, str(client)):
                live.clients[member_id] = self.members[member_id].client = client
            case QuestionAsked():
                live.poll = Poll(len(self.polls) + 1, event, wall_ms, live.item)
                self.polls.append(live.poll)
            case events.QuestionAdvanced(phase) if live.poll:
                live.poll.phase = phase
                if phase == "voting_again":
                    live.poll.votes.append({})
                elif phase == "answered":
                    live.poll.is_answered = True
                elif phase == "closed":
                    live.poll = None
            case events.Voted(member_id, choice) if live.poll:
                live.poll.votes[-1][intern(member_id)] = choice
            case events.Solved(member_id):
                # Remove it first, so that the new one comes last.
                live.solutions.pop(member_id, None)
                live.solutions[member_id] = event
            case events.ActivityAdvanced() | events.GroupJoined() | events.MessageAnswered() if live.activity:
                live.activity.apply(event)

    def _start_item(self, event: events.ItemStarted, wall_ms: int) -> None:
        item = self.chapters[event.chapter].find(event.key, event.place)
        activity = BeTheNode() if isinstance(item, BeTheNodeItem) else None
        left = self.live
        sandboxes_left = dict(left.sandboxes_left)
        if left.chapter and isinstance(left.item, SandboxItem):
            sandboxes_left[left.chapter, left.item] = self.stage
        if isinstance(item, SandboxItem):
            sandboxes_left.pop((event.chapter, item), None)
        self.live = Live(
            is_on=True,
            chapter=event.chapter,
            started=self.seq,
            place=event.place,
            item=item,
            is_detour=event.is_detour,
            activity=activity,
            sandboxes_left=sandboxes_left,
        )
        if not event.is_detour:
            self.progress[event.chapter] = Bookmark(event.place, None, wall_ms)

    def _change_mode(self, event: ModeChanged) -> None:
        live = self.live
        live.mode = event.mode
        live.clients = {}
        if event.mode != "solo":
            return
        # Students keep their copies, unless the teacher has changed the cluster since.
        if live.origin is not None:
            room, moment = live.origin
            if room == self.stage and moment.seq == event.seq:
                return
        live.origin = (self.stage, event)
        live.copies = {}

    def _save(self, chapter_id: str, content: ClassChapter | None, wall_ms: int) -> None:
        """Add a version of a teacher's own chapter, or delete it (None). Its assignment goes and returns with it."""
        self.saves += 1
        self._note_shown(wall_ms)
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
        """Create, change, or withdraw a chapter's assignment."""
        chapter_id = event.chapter
        self._note_shown(wall_ms)
        assignment = self.assignments.pop(chapter_id, None)

        keys = event.keys
        if keys is None:
            # The event is from version 2.0, in which only the latest deadline counted.
            keys = course_2_0.assigned_keys(chapter_id, event.extras)
        elif assignment:
            assignment.end_period(wall_ms)

        if event.due_ms is None:
            if assignment:
                assignment.keys = assignment.keys or keys
                self.withdrawn[chapter_id] = assignment
            return

        if assignment is None:
            assignment = self.withdrawn.pop(chapter_id, Assignment(event.due_ms, wall_ms))
        assignment.due_ms = event.due_ms
        assignment.changed_ms = wall_ms
        assignment.keys = keys
        self.assignments[chapter_id] = assignment
        self._keep_course_items(chapter_id, keys or ())

    def _keep_course_items(self, chapter_id: str, keys: Iterable[str]) -> None:
        """Remember assigned items and their chapter, so that the class has them even if the course no longer does."""
        known_items = self.known_items.setdefault(chapter_id, {})
        for key in keys:
            if key not in known_items:
                known_items[key] = course_item(key)
        if chapter_id not in self.chapters:
            self.chapters[chapter_id] = ClassChapter(1, "", tuple(known_items.values()))

    def _hand_in(self, event: HandedIn) -> None:
        """Add a hand-in to its student, and to each student that they were merged into."""
        chapter_and_key = event.chapter, event.key
        chapter_and_key = self._shared_keys.setdefault(chapter_and_key, chapter_and_key)
        chapter_id, key = chapter_and_key
        kept = structs.replace(event, member=intern(event.member), chapter=chapter_id, key=key)
        if event.is_code:
            without_code = structs.replace(kept, answer="")
            kept = CodeInLog(**structs.asdict(without_code), seq=self.seq, event_bytes=len(json.encode(event)))

        self.answered.add(chapter_and_key)
        self.receipts.add(event.receipt)
        member_id: str | None = event.member
        while member_id:
            member = self.members[member_id]
            member.hand_ins.setdefault(chapter_and_key, []).append(kept)
            member_id = member.into

    def _note_shown(self, wall_ms: int) -> None:
        """Remember which answers deadlines have shown, before a chapter or an assignment changes."""
        self.shown_ms = self._shown_by_deadlines(wall_ms) | self.shown_ms

    def _shown_by_deadlines(self, wall_ms: int) -> dict[tuple[str, str], int]:
        """Return the answers that the current deadlines have shown by this time, like ``shown_ms``."""
        return {
            (chapter_id, item.key): assignment.over_ms
            for chapter_id, assignment in self.assignments.items()
            if wall_ms > assignment.over_ms
            for item in self.assigned(chapter_id).values()
            # Only students who have answered get to see the right answer.
            if has_one_answer(item) and (chapter_id, item.key) in self.answered
        }

    def _connect(self, event: events.PlatformConnected) -> None:
        # Another platform can have the same IDs for other people.
        if self.last_course not in (None, event.course):
            self.users = {}
            self.users_before_merges = {}
            for member in self.members.values():
                if member.merge:
                    member.merge.users = []
        self.platform = event
        self.last_course = event.course

    def _edit(self, member: Member, name: str, student_id: str) -> None:
        """Set a student's name and ID. Each student that they were merged into gets the ID, too."""
        if name != member.name:
            member.name_count += 1
        member.name = name
        member.student_id = student_id
        while member.merge:
            member.merge.student_id = student_id
            member = self.members[member.merge.into]
            member.student_id = student_id

    def _remove(self, member: Member, into: str | None) -> None:
        """Take a student out of the class and of what it's doing live. With ``into``, merge them into that student."""
        member.removed = True
        self.live.solutions.pop(member.id, None)
        self.live.clients.pop(member.id, None)
        # Results that everyone has seen don't change.
        if self.live.poll and self.live.poll.is_voting:
            for vote in self.live.poll.votes:
                vote.pop(member.id, None)
        if self.live.activity:
            self.live.activity.remove(member.id)
        if into is not None:
            self._merge(member, self.members[into])

    def _merge(self, member: Member, target: Member) -> None:
        """Give the target what it lacks of a student's record. Note what that was, so that ``_restore`` can undo it."""
        added_id = "" if target.student_id else member.student_id
        added_lectures = [at_ms for at_ms in member.attended if not target.was_at_lecture(at_ms)]
        added_users = [user for user, member_id in self.users.items() if member_id == member.id]
        member.merge = Merge(target.id, added_id, added_lectures, added_users)
        member.claim = None

        target.name_count += member.name_count
        target.student_id = target.student_id or added_id
        target.attended = sorted(target.attended + added_lectures)
        for user in added_users:
            self.users[user] = target.id
        for chapter_and_key, hand_ins in member.hand_ins.items():
            target.hand_ins[chapter_and_key] = _by_time(target.hand_ins.get(chapter_and_key, []) + hand_ins)

    def _restore(self, member: Member) -> None:
        """Bring back a removed student. If they were merged, the other student loses what the merge had added."""
        member.removed = False
        merge = member.merge
        if merge is None:
            return
        member.merge = None

        target = self.members[merge.into]
        target.name_count -= member.name_count
        if target.student_id == merge.student_id:
            target.student_id = ""
        target.attended = [at_ms for at_ms in target.attended if at_ms not in merge.attended]
        for user in merge.users:
            self.users[user] = member.id
        for chapter_and_key, hand_ins in member.hand_ins.items():
            receipts = {hand_in.receipt for hand_in in hand_ins}
            of_both = target.hand_ins[chapter_and_key]
            target.hand_ins[chapter_and_key] = [hand_in for hand_in in of_both if hand_in.receipt not in receipts]


ReadState: TypeAlias = Callable[[], ClassState]
"""Returns a class's current state. A streamed response asks for it again for each piece, and keeps only IDs. Otherwise,
a client that doesn't read would keep the class in memory after it was unloaded."""


def has_one_answer(item: Item) -> bool:
    """Return True for a question that's the same for all students. The course's questions have numbers for each."""
    return isinstance(item, QuestionItem) and item.operation is not None


def fold(log: Iterable[Event]) -> ClassState:
    """Return the state after these events."""
    state = ClassState()
    for event in log:
        state.apply(event)
    return state
