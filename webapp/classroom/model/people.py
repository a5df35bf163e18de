"""The students of a class, each with their record: their names, their attendance, and their hand-ins.

A student who joins again on another device becomes a new member with a *claim* to their earlier one. *Merging* removes
one member, and gives their work to the other. It can be undone.
"""

from collections.abc import Iterable, Mapping
from sys import intern

from msgspec import Struct, json, structs

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.events import ANY_CHAPTER, LECTURE_MS, Door, Event, HandedIn, MemberPlaced
from webapp.i18n.text_validation import lookalike_key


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
        former_names: Their names before they were renamed.
        is_staff: Whether they were removed because they work for the platform's course.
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
    former_names: tuple[str, ...] = ()
    is_named_by_teacher: bool = False
    has_id_from_teacher: bool = False
    is_staff: bool = False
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

    @property
    def is_kept_out(self) -> bool:
        """Whether they were removed, and not just merged or found to be staff."""
        return self.removed and self.merge is None and not self.is_staff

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


class People:
    """Everyone who has ever joined a class, and its door."""

    def __init__(self) -> None:
        self.door: Door = "open"
        self.door_changes = 0
        self.members: dict[str, Member] = {}
        # One copy of each pair of a chapter and an item's key, which all hand-ins share.
        self._shared_keys: dict[tuple[str, str], tuple[str, str]] = {}
        # The platform's users, each with their student.
        self.users: dict[str, str] = {}
        self.users_before_merges: dict[str, str] = {}
        # The platform's users who work for the course.
        self.staff: set[str] = set()
        # The time of the last launch or restoration. The edits that were logged with it aren't the teacher's.
        self._automatic_edits_ms: int | None = None
        self._issuer: str | None = None

    @property
    def students(self) -> list[Member]:
        """The students who haven't been removed, in the order in which they joined."""
        return [member for member in self.members.values() if not member.removed]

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

    def by_student(self, choices: Mapping[str, int]) -> dict[str, int]:
        """Return a vote with one choice for each student, by their ID after all merges."""
        return {self.merged(member_id): choice for member_id, choice in choices.items()}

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

    def apply(self, event: Event, seq: int, wall_ms: int) -> None:
        """Apply what the event with the number ``seq`` means for the people, if anything."""
        match event:
            case events.DoorSet(door):
                self.door = door
                self.door_changes += 1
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
                self._automatic_edits_ms = wall_ms
            case events.Launched():
                self._automatic_edits_ms = wall_ms
            case events.MemberEdited(member_id, name, student_id):
                self._note_teachers_edit(event, wall_ms)
                self._edit(self.members[member_id], name, student_id)
            case events.MemberRemoved(member_id, into):
                self.members[member_id].removed = True
                if into is not None:
                    self._merge(self.members[member_id], self.members[into])
            case events.MemberLinked(member_id, user):
                self.users[user] = self.merged(member_id)
                self.users_before_merges[user] = member_id
                self.staff.discard(user)
            case events.StaffSeen(user, member_id):
                self.staff.add(user)
                if member_id:
                    self.members[member_id].is_staff = True
            case events.PlatformConnected(course):
                # Another platform can have the same IDs for other people.
                if self._issuer not in (None, course.issuer):
                    self._forget_platform_users()
                self._issuer = course.issuer
            case HandedIn():
                self._hand_in(event, seq)
            case events.Attended(member_id):
                self.members[member_id].attended.append(wall_ms)
            case MemberPlaced(member_id, _, str(client)):
                self.members[member_id].client = client

    def _forget_platform_users(self) -> None:
        self.staff = set()
        self.users = {}
        self.users_before_merges = {}
        for member in self.members.values():
            if member.merge:
                member.merge.users = []

    def _hand_in(self, event: HandedIn, seq: int) -> None:
        """Add a hand-in to its student, and to each student that they were merged into."""
        chapter_and_key = event.chapter, event.key
        chapter_and_key = self._shared_keys.setdefault(chapter_and_key, chapter_and_key)
        chapter_id, key = chapter_and_key
        kept = structs.replace(event, member=intern(event.member), chapter=chapter_id, key=key)
        if event.is_code:
            without_code = structs.replace(kept, answer="")
            kept = CodeInLog(**structs.asdict(without_code), seq=seq, event_bytes=len(json.encode(event)))

        member_id: str | None = event.member
        while member_id:
            member = self.members[member_id]
            member.hand_ins.setdefault(chapter_and_key, []).append(kept)
            member_id = member.into

    def _note_teachers_edit(self, edit: events.MemberEdited, wall_ms: int) -> None:
        """Note what a teacher sets, so that the platform doesn't replace it. An ID that they clear is free again."""
        member = self.members[edit.member]
        is_renamed = edit.name != member.name
        if edit.by:
            is_by_teacher = edit.by == "teacher"
        else:
            is_by_teacher = wall_ms != self._automatic_edits_ms and (is_renamed or not self.may_set_id(member))
        if is_renamed and is_by_teacher:
            member.is_named_by_teacher = True
        if edit.student_id != member.student_id:
            member.has_id_from_teacher = is_by_teacher and edit.student_id != ""

    def _edit(self, member: Member, name: str, student_id: str) -> None:
        """Set a student's name and ID. Each student that they were merged into gets the ID, too."""
        if name != member.name:
            member.name_count += 1
            member.former_names += (member.name,)
        member.name = name
        member.student_id = student_id
        while member.merge:
            member.merge.student_id = student_id
            member = self.members[member.merge.into]
            member.student_id = student_id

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
        member.is_staff = False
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
