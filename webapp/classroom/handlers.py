"""Decide which events a command causes, or raise Refused. Pure: ``live`` and ``registry`` do the rest."""

from collections import Counter
from typing import get_args

from engine.model.outcomes import Refused
from webapp.classroom import admission, commands, editing, events
from webapp.classroom.commands import STUDENT_ID_MAX, TITLE_MAX, ClassCommand
from webapp.classroom.events import Event, Phase
from webapp.classroom.state import ClassState, Member
from webapp.i18n.text_validation import line

# Erasing a student searches every text for each name that they've had.
NAMES_MAX = 200

_PHASES: tuple[Phase, ...] = get_args(Phase)


def decide(state: ClassState, author: str | None, command: ClassCommand) -> list[Event]:
    """Return the events that a command of a student or a teacher (None) causes, or none if nothing would change.

    The ``author`` may have been merged into another student, who is then the sender. ``permissions`` must have allowed
    the command. Raises Refused with one of the codes in the command's docstring.
    """
    sender = author and state.merged(author)
    activity = state.live.activity
    match command:
        case commands.RenameClass(title):
            return [events.ClassNamed(line(title, "title", TITLE_MAX))]
        case commands.SetDoor(door):
            return [] if door == state.door else [events.DoorSet(door)]

        case commands.EditMember():
            return _edit_member(state, command)
        case commands.SetStudentId(typed_id):
            return _set_own_id(state, state.student(sender), author, typed_id)
        case commands.RemoveMembers(member_ids):
            return _remove_members(state, member_ids)
        case commands.MergeMembers(member_id, into):
            return _merge_members(state, member_id, into)
        case commands.RestoreMember(member_id):
            return _restore_member(state, member_id)
        case commands.AnswerClaim():
            return _answer_claim(state, sender, command)
        case commands.ConfirmClaims(member_ids):
            return _confirm_claims(state, set(member_ids))
        case commands.DisconnectPlatform(students):
            return admission.disconnect_platform(state, students=students)

        case commands.DeleteChapter(chapter_id):
            return _delete_chapter(state, chapter_id)
        case commands.RestoreChapter(chapter_id):
            return _restore_chapter(state, chapter_id)
        case commands.Assign():
            return _assign(state, command)
        case commands.CountLateWork():
            return _count_late_work(state, command)

        case commands.EndLive():
            return [events.LiveChanged(False)] if state.live.is_on else []
        case commands.Vote():
            return _vote(state, state.student(sender).id, command)
        case commands.AdvanceActivity(step) if activity:
            return list[Event](activity.advance(step))
        case commands.AnswerMessage(step, reply) if activity:
            return [*activity.answer(state.student(sender).id, step, reply)]
    raise Refused("not_now")


# Students


def _edit_member(state: ClassState, command: commands.EditMember) -> list[Event]:
    member = state.student(command.member)
    new_names = 0 if command.name == member.name else 1
    _check_names(member.name_count + new_names)
    student_id = _free_id(state, command.student_id, member) if command.student_id.strip() else ""
    name = admission.free_name(state, command.name, member)
    return [events.MemberEdited(member.id, name, student_id)]


def _set_own_id(state: ClassState, sender: Member, author: str | None, typed_id: str) -> list[Event]:
    if not state.may_set_id(sender):
        raise Refused("id_is_fixed", "student_id")
    # If a merge is undone, the ID stays with the student who entered it.
    owner = state.members[author or sender.id]
    return [events.MemberEdited(owner.id, owner.name, _free_id(state, typed_id, sender))]


def _remove_members(state: ClassState, member_ids: tuple[str, ...]) -> list[Event]:
    members = [state.student(member_id, "members") for member_id in dict.fromkeys(member_ids)]
    new_events: list[Event] = [events.MemberRemoved(member.id) for member in members]
    if members and state.door == "open":
        # Otherwise, they could just come back.
        new_events.append(events.DoorSet("ask"))
    return new_events


def _merge_members(state: ClassState, member_id: str, target_id: str) -> list[Event]:
    member = state.student(member_id)
    target = state.student(target_id, "into")
    if member is target:
        raise Refused("invalid", "into", reason="Expected another student")
    return _merge(member, target)


def _restore_member(state: ClassState, member_id: str) -> list[Event]:
    """Undo a removal or a merge. A name that's taken by now gets a number, and a taken ID is cleared."""
    member = state.members.get(member_id)
    if member is None or member.is_erased:
        raise Refused("unknown_member", "member")
    if not member.removed:
        return []
    admission.check_room_for_student(state)
    id_holder = state.with_id(member.student_id)
    if member.merge:
        # If the other student was merged or removed later, that has to be undone first.
        target = state.student(member.merge.into)
        if id_holder is target and target.student_id == member.merge.student_id:
            id_holder = None  # They only have the ID because of the merge.
    name = admission.numbered_name(state, member.name)
    student_id = "" if id_holder else member.student_id
    return [events.MemberRestored(member.id), events.MemberEdited(member.id, name, student_id)]


def _answer_claim(state: ClassState, sender: str | None, command: commands.AnswerClaim) -> list[Event]:
    """Confirm or reject that a student is an earlier one. Only a teacher (None) or that earlier student can."""
    claimant = state.members.get(command.member)
    if claimant is None or claimant.removed:
        raise Refused("no_claim", "member")
    earlier = state.claimed_by(claimant)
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


def _confirm_claims(state: ClassState, member_ids: set[str]) -> list[Event]:
    """Merge each of these students who has the only claim to another. A rival may be newer than the teacher's list."""
    # A device that was signed out is no rival. It may have been a stranger's, so it isn't merged either.
    working = [member for member in state.students if not member.was_link_replaced]
    claim_counts = Counter(member.claim for member in working)
    new_events: list[Event] = []
    for member in working:
        earlier = state.claimed_by(member)
        if member.id not in member_ids or earlier is None:
            continue
        # A claim to an unconfirmed device would be a second way into the same record.
        if claim_counts[earlier.id] == 1 and state.claimed_by(earlier) is None:
            new_events += _merge(member, earlier)
    return new_events


def _has_rival_answers(state: ClassState, member: Member, earlier: Member) -> bool:
    """Return True if a third device has answered the same question. A student could confirm only the lucky one."""
    questions = {(chapter, key) for chapter, key in member.hand_ins if key.startswith("question-")}
    devices = (other for other in state.members.values() if other.claim_root == member.claim_root)
    rivals = (other for other in devices if state.merged(other.id) not in (member.id, earlier.id))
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
    if state.with_id(student_id) not in (None, member):
        raise Refused("id_taken", "student_id")
    return student_id


# Chapters and assignments


def _delete_chapter(state: ClassState, chapter_id: str) -> list[Event]:
    if chapter_id not in state.own_chapters:
        raise Refused("unknown_chapter", "chapter")
    deleted = events.ChapterSaved(chapter_id, content=None)
    if state.live.chapter == chapter_id:
        return [events.LiveChanged(is_on=False), deleted]
    return [deleted]


def _restore_chapter(state: ClassState, chapter_id: str) -> list[Event]:
    if chapter_id not in state.versions:
        raise Refused("unknown_chapter", "chapter")
    if chapter_id in state.chapters:
        return []
    editing.check_room_for_chapter(state)
    last_version = state.versions[chapter_id][-1]
    return [events.ChapterSaved(chapter_id, last_version.chapter)]


def _assign(state: ClassState, command: commands.Assign) -> list[Event]:
    keys = state.keys_to_assign(command.chapter, state.chapter(command.chapter), command.extras)
    is_withdrawal = command.due_ms is None
    if not keys and not is_withdrawal:
        raise Refused("nothing_to_assign", "chapter")
    return [events.Assigned(command.chapter, command.due_ms, keys=keys)]


def _count_late_work(state: ClassState, command: commands.CountLateWork) -> list[Event]:
    if command.chapter not in state.assignments:
        raise Refused("not_assigned", "chapter")
    if not state.receipts.issuperset(command.receipts):
        raise Refused("invalid", "receipts", reason="Expected receipts of this class")
    unique_receipts = tuple(dict.fromkeys(command.receipts))
    return [events.LateWorkCounted(command.chapter, unique_receipts, command.counts)]


# Questions


def advance_question(state: ClassState, phase: Phase) -> list[Event]:
    """Take the question to a phase, unless there's none, or it has already got there."""
    poll = state.live.poll
    if poll is None or _PHASES.index(phase) <= _PHASES.index(poll.phase):
        return []
    return [events.QuestionAdvanced(phase)]


def _vote(state: ClassState, member: str, command: commands.Vote) -> list[Event]:
    poll = state.live.poll
    if poll is None or poll.number != command.number:
        raise Refused("poll_closed", "number")
    # Students resend a vote if they don't know whether it arrived.
    if poll.votes[-1].get(member) == command.choice:
        return []
    if not poll.is_voting:
        raise Refused("poll_closed", "number")
    if command.choice >= len(poll.asked.choices):
        raise Refused("unknown_choice", "choice")
    return [events.Voted(member, command.choice)]
