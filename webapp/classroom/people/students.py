"""Keep the list of students right: rename, remove, merge, and restore them, and answer their claims. Pure."""

from collections import Counter

from engine.model.outcomes import Refused
from webapp.classroom.model import commands, events
from webapp.classroom.model.commands import STUDENT_ID_MAX
from webapp.classroom.model.events import Event
from webapp.classroom.model.people import Member
from webapp.classroom.model.state import ClassState
from webapp.classroom.people import admission
from webapp.i18n.text_validation import line

# Erasing a student searches every text for each name that they've had.
NAMES_MAX = 200


def edit_member(state: ClassState, command: commands.EditMember) -> list[Event]:
    member = state.people.student(command.member)
    new_names = 0 if command.name == member.name else 1
    _check_names(member.name_count + new_names)
    student_id = _free_id(state, command.student_id, member) if command.student_id.strip() else ""
    name = admission.free_name(state, command.name, member)
    return [events.MemberEdited(member.id, name, student_id, by="teacher")]


def set_own_id(state: ClassState, sender: Member, author: str | None, typed_id: str) -> list[Event]:
    if not state.people.may_set_id(sender):
        raise Refused("id_is_fixed", "student_id")
    # If a merge is undone, the ID stays with the student who entered it.
    owner = state.people.members[author or sender.id]
    return [events.MemberEdited(owner.id, owner.name, _free_id(state, typed_id, sender))]


def remove_members(state: ClassState, member_ids: tuple[str, ...]) -> list[Event]:
    members = [state.people.student(member_id, "members") for member_id in dict.fromkeys(member_ids)]
    # These only got in as one of them.
    devices = [other for other in state.people.students if other.skipped_door and other.claim in member_ids]
    removed_ids = dict.fromkeys(member.id for member in members + devices)
    new_events: list[Event] = [events.MemberRemoved(member_id) for member_id in removed_ids]
    if members and state.people.door == "open":
        # Otherwise, they could just come back.
        new_events.append(events.DoorSet("ask"))
    return new_events


def merge_members(state: ClassState, member_id: str, target_id: str) -> list[Event]:
    member = state.people.student(member_id)
    target = state.people.student(target_id, "into")
    if member is target:
        raise Refused("invalid", "into", reason="Expected another student")
    return _merge(member, target)


def restore_member(state: ClassState, member_id: str) -> list[Event]:
    """Undo a removal or a merge. A name that's taken by now gets a number, and a taken ID is cleared."""
    member = state.people.members.get(member_id)
    if member is None or member.is_erased:
        raise Refused("unknown_member", "member")
    if not member.removed:
        return []
    admission.check_student_limit(state)
    id_owner = state.people.with_id(member.student_id)
    if member.merge:
        # If the other student was merged or removed later, that has to be undone first.
        target = state.people.student(member.merge.into)
        if id_owner is target and target.student_id == member.merge.student_id:
            id_owner = None  # They only have the ID because of the merge.
    name = admission.numbered_name(state, member.name)
    student_id = "" if id_owner else member.student_id
    return [events.MemberRestored(member.id), events.MemberEdited(member.id, name, student_id)]


def answer_claim(state: ClassState, sender: str | None, command: commands.AnswerClaim) -> list[Event]:
    """Confirm or reject that a student is an earlier one. Only a teacher (None) or that earlier student can."""
    claimant = state.people.members.get(command.member)
    if claimant is None or claimant.removed:
        raise Refused("no_claim", "member")
    earlier = state.people.claimed_by(claimant)
    if earlier is None or sender not in (None, earlier.id):
        raise Refused("no_claim", "member")

    if not command.is_same:
        rejected = events.ClaimChanged(claimant.id, None)
        if claimant.skipped_door:
            # They only got in because of their claim.
            return [events.MemberRemoved(claimant.id), rejected]
        return [rejected]

    if sender is not None and _has_rival_answers(state, claimant, earlier):
        raise Refused("rival_answers", "member")
    return _merge(claimant, earlier)


def confirm_claims(state: ClassState, member_ids: set[str]) -> list[Event]:
    """Merge each of these students who has the only claim to another. A rival may be newer than the teacher's list."""
    # A device that was signed out isn't a rival. It may have been a stranger's, so it isn't merged either.
    working = [member for member in state.people.students if not member.was_link_replaced]
    claim_counts = Counter(member.claim for member in working)
    new_events: list[Event] = []
    for member in working:
        earlier = state.people.claimed_by(member)
        if member.id not in member_ids or earlier is None:
            continue
        # A claim to an unconfirmed device would be a second way into the same record.
        if claim_counts[earlier.id] == 1 and state.people.claimed_by(earlier) is None:
            new_events += _merge(member, earlier)
    return new_events


def _has_rival_answers(state: ClassState, member: Member, earlier: Member) -> bool:
    """Return True if a third device has answered the same question. A student could confirm only the lucky one."""
    questions = {(chapter, key) for chapter, key in member.hand_ins if key.startswith(("question-", "drills-"))}
    devices = (other for other in state.people.members.values() if other.claim_root == member.claim_root)
    rivals = (other for other in devices if state.people.merged(other.id) not in (member.id, earlier.id))
    return any(not questions.isdisjoint(rival.hand_ins) for rival in rivals)


def _merge(member: Member, target: Member) -> list[Event]:
    _check_names(member.name_count + target.name_count)
    return [events.MemberRemoved(member.id, target.id)]


def _check_names(count: int) -> None:
    if count > NAMES_MAX:
        raise Refused("too_many_names", "member", max=NAMES_MAX)


def _free_id(state: ClassState, typed: str, member: Member) -> str:
    """Return a typed student ID in its clean form. Raises Refused if it's invalid, or another student has it."""
    student_id = line(typed, "student_id", STUDENT_ID_MAX)
    if state.people.with_id(student_id) not in (None, member):
        raise Refused("id_taken", "student_id")
    return student_id
