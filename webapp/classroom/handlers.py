"""Decide which events a command causes, or raise Refused. Pure: ``live`` and ``registry`` do the rest."""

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

    The student may have been merged into another one. ``permissions`` must have allowed it. Raises Refused.
    """
    sender = author and state.merged(author)
    activity = state.live.activity
    match command:
        case commands.RenameClass(title):
            return [events.ClassNamed(line(title, "title", TITLE_MAX))]
        case commands.SetDoor(door):
            return [] if door == state.door else [events.DoorSet(door)]

        case commands.EditMember(member_id, name, typed):
            member = state.student(member_id)
            _check_names(member.name_count + (name != member.name))
            student_id = typed.strip() and _free_id(state, typed, member)
            return [events.MemberEdited(member.id, admission.free_name(state, name, member), student_id)]
        case commands.SetStudentId(typed):
            member = state.student(sender)
            if not state.may_set_id(member):
                raise Refused("id_is_fixed", "student_id")
            # If a merge is undone, the ID stays with the student who entered it.
            owner = state.members[author or member.id]
            return [events.MemberEdited(owner.id, owner.name, _free_id(state, typed, member))]
        case commands.RemoveMembers(members):
            removed = [events.MemberRemoved(state.student(one, "members").id) for one in dict.fromkeys(members)]
            return [*removed, events.DoorSet("ask")] if removed and state.door == "open" else [*removed]
        case commands.MergeMembers(member_id, into):
            if state.student(member_id) is state.student(into, "into"):
                raise Refused("invalid", "into", reason="Expected another student")
            return _merge(state.members[member_id], state.members[into])
        case commands.RestoreMember(member_id):
            return _restore(state, member_id)
        case commands.AnswerClaim():
            return _answer_claim(state, sender, command)

        case commands.DeleteChapter(chapter_id):
            if chapter_id not in state.own_chapters:
                raise Refused("unknown_chapter", "chapter")
            ending = [events.LiveChanged(False)] if state.live.chapter == chapter_id else []
            return [*ending, events.ChapterSaved(chapter_id, None)]
        case commands.RestoreChapter(chapter_id):
            if chapter_id not in state.versions:
                raise Refused("unknown_chapter", "chapter")
            if chapter_id in state.chapters:
                return []
            editing.check_room_for_chapter(state)
            return [events.ChapterSaved(chapter_id, state.versions[chapter_id][-1].chapter)]
        case commands.Assign(chapter_id, due_ms, extras):
            keys = state.keys_to_assign(chapter_id, state.chapter(chapter_id), extras)
            if due_ms is not None and not keys:
                raise Refused("nothing_to_assign", "chapter")
            return [events.Assigned(chapter_id, due_ms, keys=keys)]
        case commands.CountLateWork(chapter_id, receipts, counts):
            if chapter_id not in state.assignments:
                raise Refused("not_assigned", "chapter")
            if not state.receipts.issuperset(receipts):
                raise Refused("invalid", "receipts", reason="Expected receipts of this class")
            return [events.LateWorkCounted(chapter_id, tuple(dict.fromkeys(receipts)), counts)]

        case commands.EndLive():
            return [events.LiveChanged(False)] if state.live.is_on else []
        case commands.Vote():
            return _vote(state, state.student(sender).id, command)
        case commands.AdvanceActivity(step) if activity:
            return list[Event](activity.advance(step))
        case commands.AnswerMessage(step, reply) if activity:
            return [*activity.answer(state.student(sender).id, step, reply)]
    raise Refused("not_now")


def _restore(state: ClassState, member_id: str) -> list[Event]:
    member = state.members.get(member_id)
    if member is None or member.is_erased:
        raise Refused("unknown_member", "member")
    if not member.removed:
        return []
    admission.check_room_for_student(state)
    id_holder = state.with_id(member.student_id)
    if member.merge:
        # If the other student was merged or removed later, that has to be undone first.
        other = state.student(member.merge.into)
        if id_holder is other and other.student_id == member.merge.student_id:
            id_holder = None
    name = admission.numbered_name(state, member.name)
    student_id = "" if id_holder else member.student_id
    return [events.MemberRestored(member.id), events.MemberEdited(member.id, name, student_id)]


def _answer_claim(state: ClassState, sender: str | None, command: commands.AnswerClaim) -> list[Event]:
    member = state.members.get(command.member)
    earlier = state.claimed_by(member) if member and not member.removed else None
    if member is None or earlier is None or sender not in (None, earlier.id):
        raise Refused("no_claim", "member")
    if not command.is_same:
        rejected = events.ClaimChanged(member.id, None)
        return [events.MemberRemoved(member.id), rejected] if member.skipped_door else [rejected]
    if sender is not None and _has_rival_answers(state, member, earlier):
        raise Refused("rival_answers", "member")
    return _merge(member, earlier)


def _has_rival_answers(state: ClassState, member: Member, earlier: Member) -> bool:
    """Return True if a third device has answered the same question. A student could confirm only the lucky one."""
    questions = {(chapter, key) for chapter, key in member.hand_ins if key.startswith("question-")}
    devices = (other for other in state.members.values() if other.claim_root == member.claim_root)
    rivals = (other for other in devices if state.merged(other.id) not in (member.id, earlier.id))
    return any(not questions.isdisjoint(rival.hand_ins) for rival in rivals)


def _merge(member: Member, other: Member) -> list[Event]:
    _check_names(member.name_count + other.name_count)
    return [events.MemberRemoved(member.id, other.id)]


def _check_names(count: int) -> None:
    if count > NAMES_MAX:
        raise Refused("too_many_names", "member", max=NAMES_MAX)


def _free_id(state: ClassState, typed: str, member: Member) -> str:
    student_id = line(typed, "student_id", STUDENT_ID_MAX)
    if state.with_id(student_id) not in (None, member):
        raise Refused("id_taken", "student_id")
    return student_id


def advance_question(state: ClassState, phase: Phase) -> list[Event]:
    """Take the question to a phase, unless there's none, or it has already got there."""
    poll = state.live.poll
    return [events.QuestionAdvanced(phase)] if poll and _PHASES.index(phase) > _PHASES.index(poll.phase) else []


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
