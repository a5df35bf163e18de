"""Decide which events a command causes, or refuse it. Pure: ``classes`` handles rooms and tokens."""

from collections.abc import Callable, Iterable
from typing import TypeAlias

from engine.outcomes import Refused
from webapp.classroom import admission, commands, events
from webapp.classroom.commands import CHOICE_MAX, COMMENT_MAX, QUESTION_MAX, TITLE_MAX, ClassCommand
from webapp.classroom.events import Event, QuestionAsked, QuestionClosed
from webapp.classroom.state import ClassState, Member, Poll
from webapp.classroom.tokens import Access
from webapp.lessons.experiment import UNSURE, Experiment
from webapp.text_validation import line

# Returns a lesson's experiment by its slug. Raises Refused("unknown_lesson").
Experiments: TypeAlias = Callable[[str], Experiment]

POLLS_MAX = 300


def decide(state: ClassState, access: Access, command: ClassCommand, experiments: Experiments) -> list[Event]:
    """Return the events that a command causes, or none if nothing would change. Raises Refused."""
    if access.member is None:
        return _decide_for_staff(state, command, experiments)
    return _decide_for_student(state, _member(state, access.member), command, experiments)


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
            return [] if on == state.frozen else [events.StudentsPaused(on)]
        case commands.EndClass():
            return [] if state.ended else [*closing(state), events.ClassEnded()]
        case commands.GoToStep(slug, step_id):
            return _go_to_step(state, slug, step_id, experiments)

        case commands.AskQuestion(typed, typed_choices):
            question = line(typed, "question", QUESTION_MAX)
            choices = tuple(line(choice, "choices", CHOICE_MAX) for choice in typed_choices)
            if len({choice.casefold() for choice in choices}) < len(choices):
                raise Refused("same_choices", "choices")
            return _asking(state, QuestionAsked(f"q{len(state.polls) + 1}", choices, question))
        case commands.CloseQuestion():
            _current_poll(state)
            return closing(state)
        case commands.ShowResults(right):
            poll = _current_poll(state)
            if poll.slug is not None and poll.step is not None:
                # The lesson defines the right choice, unless it has lost the step since.
                experiment = experiments(poll.slug)
                of_lesson = next((step.right for step in experiment.steps if step.id == poll.step), None)
                right = poll.choices.index(of_lesson) if of_lesson in poll.choices else None
            if right is not None and right >= len(poll.choices):
                raise Refused("unknown_choice", "right")
            return [] if (poll.phase, poll.right) == ("revealed", right) else [events.ResultsShown(poll.id, right)]
        case commands.HideQuestion():
            return [events.QuestionHidden(state.poll.id)] if state.poll else []

        case commands.RemoveMember(member_id):
            return [events.MemberRemoved(_member(state, member_id).id)]
        case commands.ReplaceCode(first):
            if first is not None and first not in state.members:
                raise Refused("unknown_member", "first")
            return [events.CodeReplaced(first)]
        case commands.RenameMember(member_id, typed):
            return _rename(state, _member(state, member_id), typed)
        case commands.CallBackMember(member_id, on):
            member = _member(state, member_id)
            if state.mode != "own_copy":
                raise Refused("nobody_alone")
            return [] if member.called_back == on else [events.MemberCalledBack(member.id, on)]
        case commands.SendComment(text, to):
            return [events.CommentSent(line(text, "text", COMMENT_MAX), to and _member(state, to).id)]
        case commands.LowerHand(member_id):
            return _change_hand(_member(state, member_id), False)
    raise TypeError(f"staff can't send {command!r}")


def _decide_for_student(
    state: ClassState, member: Member, command: ClassCommand, experiments: Experiments
) -> list[Event]:
    match command:
        case commands.AnswerQuestion(poll_id, choice):
            poll = state.poll
            if poll is None or poll.id != poll_id or poll.phase != "open":
                raise Refused("poll_closed", "poll")
            if choice >= len(poll.choices):
                raise Refused("unknown_choice", "choice")
            # Students resend an answer if they don't know whether it arrived.
            is_known = poll.answers.get(member.id) == choice
            return [] if is_known else [events.QuestionAnswered(poll.id, member.id, choice)]
        case commands.RaiseHand(up):
            return _change_hand(member, up)
        case commands.ChangeName(typed):
            return _rename(state, member, typed)
        case commands.ReportProgress(slug, place, reached, finished):
            steps = len(experiments(slug).steps)
            if place >= steps or reached >= steps:
                raise Refused("unknown_step", "place" if place >= steps else "reached")
            progress = events.ProgressReported(member.id, slug, place, reached, steps, finished)
            return [] if progress == member.lesson else [progress]
    raise TypeError(f"students can't send {command!r}")


def _go_to_step(state: ClassState, slug: str | None, step_id: str | None, experiments: Experiments) -> list[Event]:
    if slug is None:
        return [] if state.slug is None else [*closing(state), events.StepChanged()]
    experiment = experiments(slug)
    step = experiment.steps[0 if step_id is None else experiment.place(step_id)]
    moving: list[Event] = [] if (slug, step.id) == (state.slug, state.step) else [events.StepChanged(slug, step.id)]
    poll = f"{slug}/{step.id}"
    if step.kind == "predict" and state.mode != "own_copy" and poll not in state.polls:
        return _asking(state, QuestionAsked(poll, (*step.choices, UNSURE), "", slug, step.id), moving)
    return [*closing(state), *moving] if moving else []


def _asking(state: ClassState, question: QuestionAsked, first: Iterable[Event] = ()) -> list[Event]:
    """Close the current question, then ask a new one."""
    if len(state.polls) >= POLLS_MAX:
        raise Refused("too_many_polls", max=POLLS_MAX)
    return [*closing(state), *first, question]


def closing(state: ClassState) -> list[Event]:
    """Close the current question if it's open."""
    return [QuestionClosed(state.poll.id)] if state.poll and state.poll.phase == "open" else []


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


def _current_poll(state: ClassState) -> Poll:
    if state.poll is None:
        raise Refused("no_poll")
    return state.poll
