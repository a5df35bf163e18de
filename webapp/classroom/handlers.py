"""Decide which events a command causes, or raise Refused. Pure: ``lecture`` and ``registry`` do the rest."""

from engine.model.outcomes import Refused
from webapp.classroom.lecture import polls
from webapp.classroom.model import commands, events
from webapp.classroom.model.commands import TITLE_MAX, ClassCommand
from webapp.classroom.model.events import Event
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters import editing
from webapp.classroom.people import admission, students
from webapp.i18n.text_validation import line


def decide(state: ClassState, author: str | None, command: ClassCommand) -> list[Event]:
    """Return the events that a command of a student or a teacher (None) causes, or none if nothing would change.

    The ``author`` may have been merged into another student, who is then the sender. ``permissions`` must have allowed
    the command. Raises Refused with one of the codes in the command's docstring.
    """
    sender = author and state.people.merged(author)
    activity = state.live.activity
    match command:
        case commands.RenameClass(title):
            return [events.ClassNamed(line(title, "title", TITLE_MAX))]
        case commands.SetDoor(door):
            return [] if door == state.people.door else [events.DoorSet(door)]

        case commands.EditMember():
            return students.edit_member(state, command)
        case commands.SetStudentId(typed_id):
            return students.set_own_id(state, state.people.student(sender), author, typed_id)
        case commands.RemoveMembers(member_ids):
            return students.remove_members(state, member_ids)
        case commands.MergeMembers(member_id, into):
            return students.merge_members(state, member_id, into)
        case commands.RestoreMember(member_id):
            return students.restore_member(state, member_id)
        case commands.AnswerClaim():
            return students.answer_claim(state, sender, command)
        case commands.ConfirmClaims(member_ids):
            return students.confirm_claims(state, set(member_ids))
        case commands.DisconnectPlatform():
            return admission.disconnect_platform(state, students=command.students)

        case commands.DeleteChapter(chapter_id):
            return editing.delete_chapter(state, chapter_id)
        case commands.RestoreChapter(chapter_id):
            return editing.restore_chapter(state, chapter_id)
        case commands.Assign():
            return [*assign(state, command)]
        case commands.CountLateWork():
            return _count_late_work(state, command)

        case commands.EndLive():
            return [events.LiveChanged(False)] if state.live.is_on else []
        case commands.Vote():
            return polls.vote(state, state.people.student(sender).id, command)
        case commands.AdvanceActivity(step) if activity:
            return list[Event](activity.advance(step))
        case commands.AnswerMessage(step, reply) if activity:
            return [*activity.answer(state.people.student(sender).id, step, reply)]
    raise Refused("not_now")


def assign(state: ClassState, command: commands.Assign) -> list[events.Assigned]:
    keys = state.coursework.keys_to_assign(command.chapter, state.coursework.chapter(command.chapter), command.extras)
    if command.due_ms is None:
        return [events.Assigned(command.chapter, None, keys=keys)]
    if not keys:
        raise Refused("nothing_to_assign", "chapter")

    opens_ms = command.opens_ms
    if opens_ms is None:
        assignment = state.coursework.assignments.get(command.chapter)
        opens_ms = assignment.opens_ms if assignment else 0
    if opens_ms > command.due_ms:
        raise Refused("opens_after_deadline", "opens_ms")
    return [events.Assigned(command.chapter, command.due_ms, keys=keys, opens_ms=opens_ms)]


def _count_late_work(state: ClassState, command: commands.CountLateWork) -> list[Event]:
    if command.chapter not in state.coursework.assignments:
        raise Refused("not_assigned", "chapter")
    if not state.coursework.receipts.issuperset(command.receipts):
        raise Refused("invalid", "receipts", reason="Expected receipts of this class")
    unique_receipts = tuple(dict.fromkeys(command.receipts))
    return [events.LateWorkCounted(command.chapter, unique_receipts, command.counts)]
