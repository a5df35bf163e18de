"""Decide which events a command causes, or refuse it. Pure: ``classes`` handles rooms and tokens."""

from collections.abc import Callable
from typing import TypeAlias

from engine.outcomes import Refused
from webapp.classroom import admission, commands, events
from webapp.classroom.activities import handlers as activities
from webapp.classroom.activities.commands import ActivityCommand
from webapp.classroom.commands import COMMENT_MAX, TITLE_MAX, ClassCommand
from webapp.classroom.events import Event, QuestionAsked
from webapp.classroom.plan import LessonItem
from webapp.classroom.poll_handlers import advance, answer, asking, closing, hiding
from webapp.classroom.state import ClassState, Member
from webapp.classroom.tokens import Access
from webapp.i18n.text_validation import line
from webapp.lessons.experiment import UNSURE, Experiment

# Returns a lesson's experiment by its slug. Raises Refused("unknown_lesson").
Experiments: TypeAlias = Callable[[str], Experiment]


def decide(
    state: ClassState, access: Access, command: ClassCommand, experiments: Experiments, wall_ms: int = 0
) -> list[Event]:
    """Return the events that a command causes, or none if nothing would change. Raises Refused.

    ``wall_ms`` is when the command arrived, in ms since 1970. Only answers depend on it.
    """
    if isinstance(command, ActivityCommand):
        return activities.decide(state, access.member, command)
    if access.member is None:
        return _decide_for_staff(state, command, experiments)
    return _decide_for_student(state, _member(state, access.member), command, experiments, wall_ms)


def _decide_for_staff(state: ClassState, command: ClassCommand, experiments: Experiments) -> list[Event]:
    match command:
        case commands.RenameClass(typed):
            title = line(typed, "title", TITLE_MAX)
            return [] if title == state.title else [events.ClassRenamed(title)]
        case commands.SetBoard(board):
            return [] if board == state.board else [events.BoardChanged(board)]
        case commands.LockClass(on):
            return [] if on == state.locked else [events.ClassLocked(on)]
        case commands.PauseStudents(on):
            return [] if on == state.paused else [events.StudentsPaused(on)]
        case commands.EndClass():
            return [] if state.ended else [*closing(state), events.ClassEnded()]
        case commands.GoToStep(slug, step_id):
            return _go_to_step(state, slug, step_id, experiments)

        case _ if isinstance(command, commands.PollCommand):
            return advance(state, command)
        case commands.HideQuestion():
            return hiding(state)

        case commands.RemoveMember(member_id):
            # Without accounts, the student could come back as anyone. So the teacher decides about newcomers now.
            return [events.MemberRemoved(_member(state, member_id).id), events.WaitingRoomChanged(True)]
        case commands.SetWaitingRoom(on):
            return [] if on == state.waiting_room else [events.WaitingRoomChanged(on)]
        case commands.ReplaceCode(first):
            if first is not None and first not in state.members:
                raise Refused("unknown_member", "first")
            return [events.CodeReplaced(first)]
        case commands.RenameMember(member_id, typed):
            return _rename(state, _member(state, member_id), typed)
        case commands.BringBackMember(member_id, on):
            member = _member(state, member_id)
            if state.mode != "solo":
                raise Refused("not_solo")
            return [] if member.brought_back == on else [events.MemberBroughtBack(member.id, on)]
        case commands.SendComment(text, to):
            return [events.CommentSent(line(text, "text", COMMENT_MAX), to and _member(state, to).id)]
        case commands.LowerHand(member_id):
            return _change_hand(_member(state, member_id), False)
    raise TypeError(f"staff can't send {command!r}")


def _decide_for_student(
    state: ClassState, member: Member, command: ClassCommand, experiments: Experiments, wall_ms: int
) -> list[Event]:
    match command:
        case commands.AnswerQuestion():
            return answer(state, member.id, command, wall_ms)
        case commands.RaiseHand(up):
            return _change_hand(member, up)
        case commands.ChangeName(typed):
            return _rename(state, member, typed)
        case commands.ReportProgress(slug):
            return _report_progress(state, member, command, len(experiments(slug).steps))
    raise TypeError(f"students can't send {command!r}")


def _report_progress(state: ClassState, member: Member, command: commands.ReportProgress, steps: int) -> list[Event]:
    slug, place, reached = command.slug, command.place, command.reached
    if slug not in state.lessons_begun:
        raise Refused("lesson_not_begun", "slug")
    if place >= steps or reached >= steps:
        raise Refused("unknown_step", "place" if place >= steps else "reached")
    if command.finished and reached < steps - 1:
        raise Refused("invalid", "reached", reason=f"Expected {steps - 1}, the last step of a finished lesson")
    finished, watched = command.finished, command.watched
    # Another device may know less. And it's no help to watch a solution after finding one.
    if (known := member.lessons.get(slug)) is not None:
        finished, watched = known.finished or finished, known.watched or (watched and not known.finished)
        reached = steps - 1 if finished else reached
    progress = events.ProgressReported(member.id, slug, place, reached, steps, finished, watched)
    return [] if progress == member.lesson else [progress]


def _go_to_step(state: ClassState, slug: str | None, step_id: str | None, experiments: Experiments) -> list[Event]:
    if slug is None:
        return [] if state.slug is None else [*hiding(state), events.StepChanged()]
    experiment = experiments(slug)
    step = experiment.steps[0 if step_id is None else experiment.place(step_id)]
    moving: list[Event] = [] if (slug, step.id) == (state.slug, state.step) else [events.StepChanged(slug, step.id)]
    was_asked = any((one.asked.slug, one.asked.step) == (slug, step.id) for one in state.item_polls)
    if step.kind == "predict" and state.mode != "solo" and not was_asked:
        poll = f"{slug}/{step.id}"
        if poll in state.polls:
            poll = f"q{len(state.polls) + 1}"
        right = step.choices.index(step.right) if step.right in step.choices else None
        item = state.item and state.plan[state.item.place]
        twice = isinstance(item, LessonItem) and item.second_vote
        asked = QuestionAsked(poll, (*step.choices, UNSURE), "", slug, step.id, right=right, second_vote=twice)
        return asking(state, asked, moving)
    leaving = hiding if state.poll and state.poll.phase == "revealed" else closing
    return [*leaving(state), *moving] if moving else []


def _change_hand(member: Member, up: bool) -> list[Event]:
    return [] if (member.hand is not None) == up else [events.HandChanged(member.id, up)]


def _rename(state: ClassState, member: Member, typed: str) -> list[Event]:
    free = admission.free_name(state, typed, member)
    return [] if free == member.name else [events.MemberRenamed(member.id, free)]


def _member(state: ClassState, member_id: str) -> Member:
    member = state.members.get(member_id)
    if member is None or member.removed:
        raise Refused("unknown_member", "member")
    return member
