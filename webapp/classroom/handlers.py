"""Decide which events a command causes, or raise Refused. Pure: ``live`` and ``registry`` do the rest."""

from typing import get_args

from engine.model.outcomes import Refused
from webapp.classroom import admission, commands, events
from webapp.classroom.chapters import BUILT_IN, is_optional
from webapp.classroom.commands import STUDENT_ID_MAX, TITLE_MAX, ClassCommand
from webapp.classroom.events import Event, Phase
from webapp.classroom.state import ClassState, Member
from webapp.i18n.text_validation import line

_PHASES: tuple[Phase, ...] = get_args(Phase)


def decide(state: ClassState, sender: str | None, command: ClassCommand) -> list[Event]:
    """Return the events that a command of a student or a teacher (None) causes, or none if nothing would change.

    ``permissions`` must have allowed it. Raises Refused.
    """
    activity = state.live.activity
    match command:
        case commands.RenameClass(title):
            return [events.ClassNamed(line(title, "title", TITLE_MAX))]
        case commands.ReplaceLink():
            return [events.LinkReplaced()]
        case commands.SetDoor(door):
            return [] if door == state.door else [events.DoorSet(door)]

        case commands.EditMember(member_id, name, typed):
            member = state.student(member_id)
            student_id = typed.strip() and _free_id(state, typed, member)
            return [events.MemberEdited(member.id, admission.free_name(state, name, member), student_id)]
        case commands.SetStudentId(typed):
            member = state.student(sender)
            if not state.may_set_id(member):
                raise Refused("id_is_fixed", "student_id")
            return [events.MemberEdited(member.id, member.name, _free_id(state, typed, member))]
        case commands.RemoveMembers(members):
            removed = [events.MemberRemoved(state.student(one, "members").id) for one in dict.fromkeys(members)]
            return [*removed, events.DoorSet("ask")] if removed and state.door == "open" else [*removed]
        case commands.MergeMembers(member_id, into):
            if state.student(member_id) is state.student(into, "into"):
                raise Refused("invalid", "into", reason="Expected another student")
            return [events.MemberRemoved(member_id, into)]

        case commands.DeleteChapter(chapter_id):
            if chapter_id in BUILT_IN or chapter_id not in state.chapters:
                raise Refused("unknown_chapter", "chapter")
            ending = [events.LiveChanged(False)] if state.live.chapter == chapter_id else []
            return [*ending, events.ChapterSaved(chapter_id, None)]
        case commands.Assign(chapter_id, due_ms, extras):
            items = state.chapter(chapter_id).items
            if not {*extras} <= {item.key for item in items if is_optional(chapter_id, item)}:
                raise Refused("unknown_item", "extras")
            if due_ms is not None and not any(item.path or item.is_graded for item in items):
                raise Refused("nothing_to_assign", "chapter")
            return [events.Assigned(chapter_id, due_ms, extras)]

        case commands.EndLive():
            return [events.LiveChanged(False)] if state.live.is_on else []
        case commands.Vote():
            return _vote(state, state.student(sender).id, command)
        case commands.AdvanceActivity(step) if activity:
            return list[Event](activity.advance(step))
        case commands.AnswerMessage(step, reply) if activity:
            return [*activity.answer(state.student(sender).id, step, reply)]
    raise Refused("not_now")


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
